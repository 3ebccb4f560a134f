"""The pages of good examples and inspections say what was told, who took it over, and what was mended."""

from collections.abc import Callable
from pathlib import Path

import pytest
lazy import httpx
lazy from fastapi import FastAPI

from tests.pledges.inspection_events import FOUND, MENDED, PLAN
from tests.pledges.movement_events import HOMESTAY, LEARNED, NOTED
from tests.portal.support.story_sites import told
from tests.units import year_2020 as year


@pytest.mark.everyday("movement")
async def test_an_example_stands_with_who_followed_it_and_who_took_it_over(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    other = HOMESTAY.model_copy(
        update={"example": "lca-2", "name_vi": "Chợ <b>phiên</b>", "field": "Di sản"}
    )
    events = (
        ("/units/LCA", other),
        ("/units/LCA", HOMESTAY),
        (year.CHAIR, NOTED),
        ("/units/HGI", LEARNED),
    )
    every, heritage, nothing, own, learner, neither = await told(
        tmp_path, visit, *events,
        under=("/dien-hinh", "/dien-hinh?field=Di+s%E1%BA%A3n", "/dien-hinh?place=Nowhere", "/don-vi/LCA", "/don-vi/HGI", "/don-vi/CBG"),
    )  # fmt: skip
    assert every.index(HOMESTAY.name_vi) < every.index("Chợ <b>phiên</b>")
    assert "2 điển hình; đơn vị khác đã học tập: 1." in every
    assert "Nhân rộng Mời các đơn vị đến xem." in every
    assert "Đơn vị đã học tập: 1" in every
    assert "Áp dụng cho Lô Lô Chải." in every
    assert "Chợ <b>phiên</b>" in heritage
    assert HOMESTAY.name_vi not in heritage
    assert "Chưa có điển hình nào phù hợp." in nothing
    assert f"{HOMESTAY.name_vi}: của đơn vị" in own
    assert f"{HOMESTAY.name_vi}: học tập từ Sở VHTTDL Lào Cai" in learner
    assert HOMESTAY.name_vi not in neither


async def test_a_units_yearly_report_names_what_spread_and_what_was_mended(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    events = (
        ("/units/LCA", HOMESTAY),
        ("/units/HGI", LEARNED),
        (year.CHAIR, PLAN),
        ("/units/SLA", FOUND),
        ("/units/CBG", MENDED),
    )
    reports = [f"/van-ban/bao-cao-nam/{unit}" for unit in ("LCA", "HGI", "CBG", "DBN")]
    own, learned, mended, other = await told(tmp_path, visit, *events, under=reports)
    assert (
        "Mọi hộ đều có thu nhập. Đơn vị khác đã học tập: Sở Văn hóa, Thể thao và Du lịch Hà Giang."
        in own
    )
    assert (
        "Học tập Sở Văn hóa, Thể thao và Du lịch Lào Cai, “Làng du lịch cộng đồng Tả Van”: Áp dụng"
        in learned
    )
    assert "Hồ sơ chưa xếp theo tiêu chí. Đã khắc phục: Đã xếp lại." in mended
    assert "nhân rộng điển hình tiên tiến" not in other


@pytest.mark.everyday("inspections")
async def test_an_inspection_stands_with_what_was_found_and_what_was_mended(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    planned, found, mended = (year.CHAIR, PLAN), ("/units/SLA", FOUND), ("/units/CBG", MENDED)
    [page] = await told(tmp_path, visit, planned, under=("/kiem-tra",))
    assert "chưa có kết quả" in page
    again = tmp_path / "again"
    again.mkdir()
    [page] = await told(again, visit, planned, found, under=("/kiem-tra",))
    assert "Hồ sơ chưa xếp theo tiêu chí." in page
    assert "○ chưa" in page
    assert "Còn hạn chế chưa khắc phục: Sở VHTTDL Cao Bằng." in page
    later = tmp_path / "later"
    later.mkdir()
    [page] = await told(later, visit, planned, found, mended, under=("/kiem-tra",))
    assert "✓ Đã xếp lại." in page
    assert "Không còn hạn chế nào chưa khắc phục." in page
