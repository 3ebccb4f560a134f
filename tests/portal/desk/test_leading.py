"""The page from which a cluster is led: whom to remind, with what words; what closing would bring; protests that wait."""

from __future__ import annotations

from typing import TYPE_CHECKING

from tests.portal.desk.stopped import stopped_before
from tests.portal.pages.html import Page

if TYPE_CHECKING:
    from collections.abc import Callable

    import pytest

    from services.tools.scenarios.format import Line


def cbg_registers(line: Line) -> bool:
    return line.publisher == "CBG" and line.type.endswith("participation-registered.v1")


def chair_answers(line: Line) -> bool:
    return line.type.endswith("protest-resolved.v1")


def chair_closes(line: Line) -> bool:
    return line.type.endswith("scoring-closed.v1")


async def led_by(
    unit: str, factory: pytest.TempPathFactory, before: Callable[[Line], bool], language: str = ""
) -> str:
    """The page of *unit* before a line of the seed year."""
    year = stopped_before(factory.getbasetemp() / before.__name__, before)
    async with year.visitor() as visitor:
        path = f"{language}/ban-lam-viec/{unit}/dieu-hanh/BVHTTDL/BGPB/2020"
        answer = await visitor.get(path)
    assert answer.status_code == 200
    assert Page.read(answer.text).faults == []
    return " ".join(answer.text.split())


async def test_who_is_late_is_named_with_a_text_to_send(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await led_by("LCH", tmp_path_factory, cbg_registers)
    assert "Kính gửi: Sở VHTTDL Cao Bằng, Sở VHTTDL Điện Biên. Nội dung: Đăng ký thi đua" in page
    assert "đến hết ngày 24/03/2020" in page
    assert "Nộp báo cáo: Báo cáo năm" in page.partition("Chưa gấp")[2]
    await led_by("LCH", tmp_path_factory, cbg_registers, "/en")


async def test_a_protest_waits_for_the_chair_and_holds_up_the_closing(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await led_by("LCH", tmp_path_factory, chair_answers)
    assert "/protest-resolved." in page
    assert "Chưa khóa được" in page
    assert "không điều hành cụm" in await led_by("CBG", tmp_path_factory, chair_answers)


async def test_what_closing_brings_is_seen_before_it_is_signed(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await led_by("LCH", tmp_path_factory, chair_closes)
    ranking = page.partition("Nếu khóa chấm điểm lúc này")[2]
    assert ranking.index("Lào Cai") < ranking.index("Lai Châu") < ranking.index("Lạng Sơn")
