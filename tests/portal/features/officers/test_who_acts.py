"""Board and conference pages say who may act where an office is empty or its holder away."""

from __future__ import annotations

import re
from datetime import date
from typing import TYPE_CHECKING

import pytest

from services.reporting.database import open_engine
from tests.empty_read_models import start_projector
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, Entries, unit
from tests.reporting.year import founding, spring
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.testing.story import local

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence
    from pathlib import Path

    import httpx
    from fastapi import FastAPI

DAY = date(2020, 11, 21)


def merged(*units: str, into: str = "DBN") -> u.UnitMerged:
    return u.UnitMerged(units=units, into=into, on=DAY, basis="NQ sắp xếp")


async def told(
    folder: Path,
    visit: Callable[[FastAPI], httpx.AsyncClient],
    *events: tuple[str, object],
    under: Sequence[str] = ("", "/bo-phieu"),
    after: Sequence[Callable[[Entries], None]] = (spring,),
) -> list[str]:
    """What pages of the year say after these seasons of 2020 and these *events* of the conference's day."""
    log = Entries()
    founding(log)
    for service in ("units", "ballots", "pledges"):
        activated = u.JudgeActivatedV2(service=service, version=2, at_once=True)
        log.publish_event(MINISTRY, activated)
    log.judge = 2
    for season in after:
        season(log)
    for source, data in events:
        log.publish_event(source, data, at="2020-11-21 08:00")
    engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as reader:
        pages = [
            Page.read((await reader.get(f"/nam/{CYCLE}{address}")).text).text for address in under
        ]
    engine.dispose()
    return [re.sub(r" ([.,:)])", r"\1", page) for page in pages]


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ((), "Khi Cụm trưởng vắng, Cụm phó làm thay: Sở VHTTDL Lào Cai."),
        (
            ((MINISTRY, merged("LCH")),),
            "Hiện điều hành cụm: Sở VHTTDL Lào Cai, thay Sở VHTTDL Lai Châu.",
        ),
        (
            ((MINISTRY, merged("LCH", "LCA")),),
            "Hiện điều hành cụm: Sở VHTTDL Điện Biên, thay Sở VHTTDL Lai Châu.",
        ),
        (
            tuple(
                (MINISTRY, u.UnitDissolved(unit=code, on=DAY, basis="NQ 202"))
                for code in ("LCH", "LCA")
            ),
            "Hiện không có đơn vị điều hành cụm: cơ quan chủ trì giao một đơn vị thành viên làm Cụm trưởng.",
        ),
    ],
    ids=["both there", "chair merged", "both merged", "both dissolved"],
)
async def test_pages_say_who_leads_now(
    events: tuple[tuple[str, object], ...],
    expected: str,
    tmp_path: Path,
    visit: Callable[[FastAPI], httpx.AsyncClient],
) -> None:
    for page in await told(tmp_path, visit, *events):
        assert expected in page


async def test_the_conference_page_names_the_deputy_who_took_over_and_why(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    starts = local("2020-11-21 08:00")
    _, page = await told(
        tmp_path,
        visit,
        (unit("LCH"), b.ConferenceConvened(conference="tk", starts=starts, place="Lai Châu")),
        (unit("LCH"), b.ConferenceOpened(conference="tk")),
        (unit("LCA"), b.ConferenceTakenOver(conference="tk", chair_absent="Đi công tác")),
    )
    assert "chủ trì: Sở VHTTDL Lào Cai (Cụm trưởng vắng: Đi công tác)" in page
