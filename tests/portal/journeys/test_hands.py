"""A conference of seven with one absent votes by a show of hands; the secretary and a member each mend a mistake."""

from __future__ import annotations

from datetime import datetime
from typing import TYPE_CHECKING

from services.tools.scenarios.format import read_scenario
from tests.conftest import SEED
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated, with_rules
from tests.portal.site.test_screens import Visitor, says
from thidua.clock import LOCAL
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from playwright.sync_api import Page

pytestmark = WHOLE


def flags(chair: Seated, member: Seated, visitor: Visitor, errors: list[str]) -> None:
    """Names are chosen: one hand too many is named, and a member moves another."""
    chair.click("Ghi biểu quyết giơ tay")
    assert "Cao Bằng" not in chair.page.locator("#o-voters").inner_text()
    for nominee in ("LCA", "LCH", "LSN"):
        chair.click("Tất cả tán thành", f"#o-yes-{nominee}", leaves=False)
    chair.ticks("yes/SLA", "HGI")
    chair.click("Kiểm tra và xem lại")
    assert "Hà Giang: Được chọn tối đa 3" in chair.page.locator("#wrong").inner_text()
    assert "422" in errors.pop()
    visitor.looks("one hand too many")
    chair.ticks("yes/LSN", "HGI")
    chair.click("Kiểm tra và xem lại")
    visitor.looks("the review")
    chair.signs(checks=False)
    assert "Lạng Sơn 5 " in chair.stage
    assert "6/7 đơn vị tham gia" in chair.stage

    member.sit_down()
    assert "tán thành Lào Cai, Lai Châu, Lạng Sơn." in member.page.locator("#hand").inner_text()
    beside_member = Visitor(member.page, member.desk, visitor.found)
    beside_member.looks("a member's own hand")
    member.click("Chưa đúng")
    member.ticks("marks/LCH", "yes")
    member.ticks("marks/SLA", "yes")
    member.types("reason", "Thư ký ghi nhầm")
    member.signs()
    assert "Chưa kể 1 đơn vị" in member.stage
    beside_member.looks_from_afar(f"/ban-lam-viec/{member.code}/hoi-nghi/{member.desk.cycle}")


def certificates(chair: Seated, visitor: Visitor) -> None:
    """Each nominee is answered, by five of the six; a hand against was overlooked."""
    chair.click("Ghi biểu quyết giơ tay")
    chair.ticks("voters", "LSN")
    chair.click("Tất cả tán thành", "#o-yes-DBN", leaves=False)
    chair.signs()
    chair.click("Ghi lại biểu quyết giơ tay")
    chair.ticks("yes/DBN", "HGI")
    chair.click("Có đơn vị không tán thành", "#o-yes-DBN", leaves=False)
    chair.ticks("no/DBN", "HGI")
    chair.types("reason", "Ghi nhầm một đơn vị")
    visitor.looks("hands recorded anew")
    chair.signs()


def opens(chair: Seated, title: str) -> None:
    chair.looks()
    chair.click(f"Mở bỏ phiếu: {title}")
    chair.ticks("mode", "roll-call")
    chair.signs()


def test_the_secretary_records_hands_and_mistakes_are_mended_before_the_outcome(
    new_page: Callable[[], Page], errors: list[str], tmp_path: Path
) -> None:
    year = with_rules(read_scenario(SEED), by_hands=["co-bo", "bang-khen-bo"])
    with PlayedDesk(tmp_path, year, says("ballot-opened")) as desk:
        chair, member = (Seated(desk, new_page(), code) for code in ("LCH", "SLA"))
        visitor = Visitor(chair.page, desk)
        chair.sit_down()
        chair.click("Điểm danh")
        chair.ticks("absent", "CBG")
        chair.signs()

        opens(chair, "Cờ")
        flags(chair, member, visitor, errors)
        desk.comes(datetime(2020, 11, 21, 9, 20, tzinfo=LOCAL))
        opens(chair, "Bằng khen")
        certificates(chair, visitor)
        desk.comes(datetime(2020, 11, 21, 9, 40, tzinfo=LOCAL))

        assert desk.recorded_data(b.OutcomeDecided)[0].votes == {
            "LCA": 6,
            "LCH": 5,
            "LSN": 5,
            "SLA": 2,
        }
        assert desk.recorded_data(b.TallyPublished)[1].marks["DBN"] == b.Answers(yes=4, no=1)
        assert visitor.found == {}
