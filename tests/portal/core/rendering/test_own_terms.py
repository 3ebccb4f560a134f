"""The desk of a *khối* speaks of a *khối*, also where the same log holds a *cụm*."""

import json
import re
from pathlib import Path

import httpx
import pytest

from services.reporting.engine.database import open_engine
from services.tools.demo.command import resolve_scenario_path
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.reporting.archives import archive_in
from tests.support.empty_read_models import start_projector
from tests.support.played import played

DESK = "/ban-lam-viec"
LINES = resolve_scenario_path(Path("khoi-xa")).read_text(encoding="utf-8").splitlines()


def first(kind):
    return next((at, json.loads(one)) for at, one in enumerate(LINES) if f".{kind}." in one)


def visitor(folder, lines):
    (folder / "year.jsonl").write_text("\n".join(lines), encoding="utf-8")
    log = played(folder / "year.jsonl", folder)[1]
    archive = archive_in(folder / "sealed")
    archive.seal(log)
    archive.stop()
    projector = start_projector(open_engine(f"sqlite:///{folder}/read.sqlite3"))
    projector.apply(log)
    site = site_on(projector.engine, folder / "sealed")
    return httpx.AsyncClient(transport=httpx.ASGITransport(site), base_url="http://site")


async def page(client, path):
    return Page.read((await client.get(path)).raise_for_status().text)


def foreign(text):
    return re.findall(".{,30}[Cc]ụm.{,30}", text)


@pytest.mark.system
async def test_the_chair_of_a_khoi_reads_its_own_terms_beside_a_cum(tmp_path):
    (at, formed), (until, drafted) = first("cluster-formed"), first("pledge-drafted")
    formed["data"] |= {"cluster": "KHAC", "name_vi": "Cụm thi đua số 2"}
    home = f"{DESK}/{drafted['publisher']}"

    async with visitor(tmp_path, [*LINES[:at], json.dumps(formed), *LINES[at:until]]) as client:
        tasks = {one for one in (await page(client, home)).links if one.startswith(f"{home}/")}
        found = {path: foreign((await page(client, path)).text) for path in (home, *tasks)}

    assert tasks
    assert {path: words for path, words in found.items() if words} == {}


@pytest.mark.system
async def test_guides_speak_of_a_khoi_and_no_desk_links_to_a_year_that_is_not_opened(tmp_path):
    async with visitor(tmp_path, LINES) as client:
        assert foreign((await page(client, f"{DESK}/chu-ky")).text) == []
        desk = await page(client, f"{DESK}/{first('cluster-formed')[1]['publisher']}")
        years = [
            await page(client, link) for link in desk.links if re.search(r"/nam/.*\d{4}$", link)
        ]
        papers = [link for year in years for link in year.links if link.endswith("/van-ban")]
        assert {(await client.get(one)).status_code for one in papers} == {200}
