"""Pages say into which class points or a decision put a unit, and nothing where the cluster has no classes."""

from collections.abc import Callable
from decimal import Decimal
from pathlib import Path
from typing import Final

lazy import httpx
lazy from fastapi import FastAPI

from tests.portal.support.story_sites import told
from tests.reporting.year import autumn, spring
from tests.units import year_2020 as year
from thidua.contracts import classes as c

PAGES: Final = ("/xep-hang", "/don-vi/CBG", "/don-vi/LCA")
CLASSES: Final = c.ClassesAdopted(
    basis="Quy chế của Cụm",
    classes=(
        c.UnitClass(name_vi="Xuất sắc", least=Decimal(97)),
        c.UnitClass(name_vi="Tốt", least=Decimal(95)),
        c.UnitClass(name_vi="<b>Khá</b>"),
    ),
)
CLASSED: Final = c.UnitClassed(
    unit="CBG", unit_class="<b>Khá</b>", reason="Hội nghị thống nhất sau khi xem xét"
)


async def test_ranking_and_units_page_name_the_class_and_why(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    ranking, decided, by_points = await told(
        tmp_path,
        visit,
        (year.CHAIR, CLASSES),
        (year.CHAIR, CLASSED),
        under=PAGES,
        after=(spring, autumn),
    )
    assert "Xuất sắc: 3/7 đơn vị được xếp loại." in ranking
    assert "Tốt (từ 95,0 điểm): Sở VHTTDL Sơn La, Sở VHTTDL Hà Giang" in ranking
    assert "Sở VHTTDL Cao Bằng: <b>Khá</b>. Lý do: Hội nghị thống nhất" in ranking
    assert "Xếp loại: <b>Khá</b>, theo quyết định" in decided
    assert "Xếp loại: Xuất sắc, theo điểm" in by_points


async def test_a_cluster_without_classes_sees_nothing_of_them(
    tmp_path: Path, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    for page in await told(tmp_path, visit, under=PAGES, after=(spring, autumn)):
        assert "ếp loại" not in page
