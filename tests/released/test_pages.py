"""Until the rebuild after an upgrade has finished, pages are served from the old read models."""

import json
from pathlib import Path

import httpx
import pytest

from services.reporting.engine.database import open_engine
from services.reporting.projector.fingerprint import projection_versions
from tests.portal.site.crawler import EVERY, crawled
from tests.portal.support.sites import site_on
from tests.released.breaks import covers
from tests.released.frozen import listed_name
from tests.released.opened import unpacked
from thidua.tlog.prints import releases

pytestmark = pytest.mark.system


async def test_every_page_is_there_while_its_read_models_are_replaced(
    release: str, tmp_path: Path
) -> None:
    folder = unpacked("data", tmp_path, release)
    engine = open_engine(f"sqlite:///{folder}/reporting.sqlite3")
    site = httpx.ASGITransport(app=site_on(engine, folder / "archive"))
    async with httpx.AsyncClient(transport=site, base_url="http://site") as reader:
        pages = await crawled(reader, few=EVERY)
        outcome = await reader.get("/v1/outcome?cycle=BVHTTDL/BGPB/2020")
        prints = await reader.get("/v1/fingerprints")
    engine.dispose()

    assert len(pages) > 100
    outdated = releases()[listed_name(release)] != projection_versions()
    assert ("Số liệu đang được tính lại sau khi nâng cấp" in pages["/kiem-tra"].text) is outdated
    assert covers(outcome.json(), json.loads((folder / "served.json").read_bytes())["outcome"])
    assert (prints.status_code, prints.json().get("code")) == (
        (503, "BUSY") if outdated else (200, None)
    )
