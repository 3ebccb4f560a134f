"""The page of awards tells ad hoc and thematic commendations beside the yearly ones, and how soon each was published."""

from collections.abc import Callable
from datetime import date
from pathlib import Path

import pytest
lazy import httpx
lazy from fastapi import FastAPI

from tests.ballots.commendation_events import DECIDED, RESCUE, TURNED_DOWN
from tests.portal.support.story_sites import told
from tests.units.year_2020 import MINISTRY

ANEW = {"commendation": "kt-lca-2", "name_vi": "Thư viện <b>tỉnh</b>"}


@pytest.mark.everyday("commendations")
async def test_a_commendation_stands_with_its_deed_its_decision_and_the_days_it_took(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    today = DECIDED.model_copy(update={"decided_on": date(2020, 11, 21)})
    late = DECIDED.model_copy(update={**ANEW, "decided_on": date(2020, 11, 19)})
    waiting = RESCUE.model_copy(update={"commendation": "kt-lca-3", "name_vi": "Đội chiếu phim"})
    awards, unit, paper = await told(
        tmp_path,
        visit,
        ("/units/LCA", RESCUE),
        (MINISTRY, today),
        ("/units/LCA", RESCUE.model_copy(update=ANEW)),
        (MINISTRY, late),
        ("/units/LCA", waiting),
        (MINISTRY, TURNED_DOWN.model_copy(update={"commendation": "kt-lca-3"})),
        under=(
            "/khen-thuong",
            "/don-vi/LCA",
            f"/van-ban/quyet-dinh-dot-xuat/{RESCUE.commendation}",
        ),
    )
    assert "Khen thưởng đột xuất, theo chuyên đề: 2 trong 3 đề nghị." in awards
    assert "Tiền thưởng: 5.960.000 đồng." in awards
    assert RESCUE.reason in awards
    assert "công bố trong ngày" in awards
    assert "công bố sau 2 ngày" in awards
    assert f"Không tặng {TURNED_DOWN.reason}" in awards
    assert "Thư viện <b>tỉnh</b>: Bằng khen của Bộ trưởng, Đã tặng" in unit
    assert "Tặng Bằng khen của Bộ trưởng cho Đội cứu hộ Sa Pa" in paper
    assert "Đội chiếu phim" not in paper


async def test_a_year_without_any_says_nothing_of_them(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    for page in await told(tmp_path, visit, under=("/khen-thuong", "/don-vi/LCA")):
        assert "chuyên đề" not in page
