"""A conference of seven with one absent votes by a show of hands; the secretary and a member each mend a mistake."""

from collections.abc import Callable
from datetime import datetime
from pathlib import Path

lazy from playwright.sync_api import Page

from services.tools.demo.format import read_scenario
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated, with_rules
from tests.portal.site.screens import Visitor, says
from tests.support.paths import SEED
from thidua.clock import LOCAL
from thidua.contracts import ballots as b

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
    assert "Đã bỏ phiếu 6/7" in chair.stage
    assert chair.page.locator("#hands li", has_text="Lạng Sơn.").count() == 5

    member.sit_down()
    own = member.page.locator(".own-vote li > span")
    assert own.all_inner_texts() == [f"Tán thành {x}." for x in ("Lào Cai", "Lai Châu", "Lạng Sơn")]
    beside_member = Visitor(member.page, member.desk, visitor.found)
    beside_member.looks("a member's own hand")
    member.click("Thay đổi Lai Châu")
    member.votes()
    # Her first own vote counts, so another change is a correction.
    member.click("Thay đổi Lạng Sơn")
    member.ticks("marks/LSN", "yes")
    member.ticks("marks/SLA", "yes")
    member.click("Đánh dấu nhầm", leaves=False)
    beside_member.looks("a correction")
    member.votes()
    assert [one.reason for one in member.desk.recorded_data(b.VoteCorrected)] == ["Đánh dấu nhầm"]
    assert own.all_inner_texts() == [f"Tán thành {x}." for x in ("Lào Cai", "Lạng Sơn", "Sơn La")]
    assert member.page.locator("#hands li").count() == 5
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
    seed = read_scenario(SEED)
    voting = next(filter(says("rulebook-adopted"), seed.lines)).data["voting"]
    first_counts = [question | {"repeat": "first"} for question in voting["questions"]]
    year = with_rules(
        seed, by_hands=["co-bo", "bang-khen-bo"], voting=voting | {"questions": first_counts}
    )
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
