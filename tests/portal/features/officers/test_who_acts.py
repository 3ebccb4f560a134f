"""Board and conference pages say who may act where an office is empty or its holder away."""

from collections.abc import Callable
from pathlib import Path

import pytest
lazy import httpx
lazy from fastapi import FastAPI

from tests.portal.support.story_sites import DAY, told
from tests.reporting.entries import MINISTRY, unit
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import units as u


def merged(*units: str, into: str = "DBN") -> u.UnitMerged:
    return u.UnitMerged(units=units, into=into, on=DAY, basis="NQ sắp xếp")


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
