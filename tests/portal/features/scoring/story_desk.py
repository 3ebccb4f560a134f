"""The pages and forms of a site on a scoring story."""

import re

import httpx

from services.reporting.engine.database import open_engine
from tests.portal.support.sites import site_on
from tests.reporting.archives import archive_in
from tests.reporting.story_models import log_of
from tests.support.empty_read_models import start_projector

YEAR = "/nam/BVHTTDL/BGPB/2020"


def visitor_of(story, home, log=None):
    log = log or log_of(story)
    archive = archive_in(home / "sealed")
    archive.seal(log.raw)
    archive.stop()
    engine = open_engine(f"sqlite:///{home}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log.raw)
    transport = httpx.ASGITransport(site_on(engine, home / "sealed"))
    return httpx.AsyncClient(transport=transport, base_url="http://site")


async def page(visitor, path, typed=None):
    answer = await visitor.request("POST" if typed else "GET", path, data=typed)
    assert answer.status_code == 200, answer.text
    return " ".join(answer.text.split())


async def form_path(visitor, code, event):
    home = f"/ban-lam-viec/{code}"
    # An authority's tasks are listed on the page of their year.
    path = f"{home}/dieu-hanh/BVHTTDL/BGPB/2020" if code == "BVHTTDL" else home
    return re.search(rf'href="([^"]+/{event}\.[^"]+)"', await page(visitor, path))[1]
