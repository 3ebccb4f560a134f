"""A *khối* is led by its *Trưởng khối*: our own words follow the kind of cluster, what others wrote does not."""

from collections.abc import Callable
from datetime import date

lazy import httpx
lazy from fastapi import FastAPI
lazy from sqlalchemy import Engine

from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, Entries
from tests.reporting.year import founding
from tests.support.empty_read_models import start_projector
from thidua.contracts import ballots as b
from thidua.contracts import units as u


async def test_the_offices_of_a_block_have_its_names(
    engine: Engine, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    log = Entries()
    founding(log)
    named = u.ClusterFormed(
        cluster="BGPB",
        name_vi="Khối thi đua các cơ quan văn hóa",
        valid_from=date(2020, 1, 1),
        basis="QĐ 1 về các cụm",
    )
    log.publish_event(MINISTRY, named)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-01-10 08:00")
    carried = b.OfficerCarriedOver(
        office="chair", unit="LCA", elected_on=date(2019, 12, 1), basis="Biên bản của cụm"
    )
    log.publish_event(MINISTRY, carried)
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as client:
        year = Page.read((await client.get(f"/nam/{CYCLE}")).text)
        cluster = Page.read((await client.get("/cum/BVHTTDL/BGPB")).text)
        english = Page.read((await client.get("/en/cum/BVHTTDL/BGPB")).text)
    assert "Trưởng khối : Sở VHTTDL Lào Cai" in year.text or "Trưởng khối: Sở" in year.text
    assert "Cụm trưởng" not in year.text.partition("Mới nhất")[0]
    assert "Trưởng khối" in cluster.text
    assert "Biên bản của cụm" in cluster.text
    assert "QĐ 1 về các cụm" in cluster.text
    assert "Chair" in english.text
