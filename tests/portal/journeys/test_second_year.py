"""A short second year, begun from the first: its chair is away, the deputy presides, and two units are equal to the last."""

from collections.abc import Callable
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, Final

lazy from playwright.sync_api import Page

from services.portal.core.desk.request_context import ROOT
from services.tools.demo.format import Line, read_scenario
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from tests.support.paths import THREE
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import units as u

pytestmark = WHOLE

YEAR: Final = "BNV/KHOI-3/2024"
DESK: Final = "Về bàn làm việc"
FIGURES: Final = {"titles-0-multiple": "8", "titles-1-multiple": "1", "reward_step": "10000"}
"""A new law is in force: its figures are asked for, and nobody signs last year's."""
POINTS: Final = {"SOA": ("27", "19"), "SOB": ("24", "18"), "SOC": ("25", "20")}
"""SOA loses a point at the cross-check; then it and SOC are equal, and the rulebook looks at the points of group A."""
LATER: Final = timedelta(days=352)
"""From a day of the first year to the same of the second, a little earlier: one unit was late."""
BY_PROGRAMS: Final = frozenset(
    {
        u.ParticipationRegistered.TYPE, u.ReportSubmitted.TYPE, u.ScoreSheetSubmitted.TYPE,
        u.CrossCheckPlanned.TYPE, u.CrossCheckRecorded.TYPE, u.ScoringClosed.TYPE, b.ConferenceConvened.TYPE,
    }
)  # fmt: skip
"""What other tests say in the browser."""
OF_CHAIR: Final = frozenset(
    {u.CrossCheckPlanned.TYPE, u.ScoringClosed.TYPE, b.ConferenceConvened.TYPE}
)
MORNING: Final = datetime(2024, 12, 2, 8, tzinfo=LOCAL)


def next_regulation(line: Line) -> bool:
    return line.type == u.RegulationIssued.TYPE and line.data["year"] == 2024


def a_year_later(line: Line) -> Line:
    """What was said in the first year, as it is said in the second, which SOB leads."""
    data: dict[str, Any] = dict(line.data)
    if line.type == u.ScoreSheetSubmitted.TYPE:
        marks = zip(data["marks"], POINTS[line.publisher], strict=True)
        data["marks"] = [{**mark, "points": points} for mark, points in marks]
    if line.type == u.CrossCheckPlanned.TYPE:
        data |= {"starts": "2024-11-07", "ends": "2024-11-08"}
    if line.type == b.ConferenceConvened.TYPE:
        data["starts"] = MORNING.isoformat()
    publisher = "SOB" if line.type in OF_CHAIR else line.publisher
    changed = {"publisher": publisher, "subject": YEAR, "time": line.time + LATER, "data": data}
    return line.model_copy(update=changed)


def open_cycle(authority: Seated) -> None:
    """Open the page that lists the authority's tasks in the second year."""
    authority.page.goto(authority.desk.url(f"{ROOT}/{authority.code}/dieu-hanh/{YEAR}"))


def set_up(authority: Seated) -> None:
    """The authority takes over last year's regulation, and opens the year."""
    authority.sits_at(f"{ROOT}/{authority.code}")
    authority.click("Quy định", "nav.sections")
    authority.click("Ban hành", 'tr:has(th:text-is("2024")) [data-head="Quy định thi đua"]')
    assert "Giữ như năm 2023" in authority.page.locator("#noi-dung").inner_text()
    for field, figure in {"basis": "Quy chế thử năm 2024", **FIGURES}.items():
        authority.types(field, figure)
    authority.signs(back=DESK)
    open_cycle(authority)
    authority.click("Mở năm thi đua: 2024")
    authority.signs(back=DESK)


def agree(chair: Seated) -> None:
    """The chair takes over last year's rulebook; from now on there is one certificate."""
    chair.sits_at(f"{ROOT}/{chair.code}")
    chair.click("Quy chế và bảng điểm")
    chair.types("basis", "Quy chế khối năm 2024")
    chair.click("Quy định bỏ phiếu", leaves=False)
    chair.types("voting-questions-1-places", "1")
    chair.signs(back=DESK)


def vote(desk: PlayedDesk, deputy: Seated, other: Seated, until: datetime) -> None:
    """Whoever is there agrees to both nominees."""
    deputy.takes_step("Ký và mở biểu quyết")
    for one in (deputy, other):
        one.looks()
        one.click("Biểu quyết: Bằng khen")
        for nominee in ("SOA", "SOC"):
            one.ticks(f"marks/{nominee}", "yes")
        one.votes()
    desk.comes(until)
    deputy.looks()


def test_a_second_year_begins_from_the_first_and_its_deputy_sees_it_through_a_tie(
    new_page: Callable[[], Page], tmp_path: Path
) -> None:
    first = read_scenario(THREE)
    with PlayedDesk(tmp_path, first, next_regulation) as desk:
        authority, other, chair, deputy = (
            Seated(desk, new_page(), code) for code in ("BNV", "SOA", "SOB", "SOC")
        )
        set_up(authority)
        desk.play_rest(said=2)
        open_cycle(authority)
        authority.click("Công nhận")
        authority.types("decision", "QĐ 1/QĐ-BNV")
        authority.signs(back=DESK)
        agree(chair)
        own = [one for one in first.lines if one.type in BY_PROGRAMS and one.expect is None]
        desk.publish_lines([a_year_later(one) for one in own])
        desk.comes(MORNING)

        deputy.sit_down(YEAR)
        deputy.types("chair_absent", "Cụm trưởng đi công tác")
        deputy.page.locator('[name="attends/SOB"]').select_option("absent")
        deputy.takes_step("Ký và khai mạc")
        assert "Có mặt 2/3, đủ số để biểu quyết" in deputy.stage
        deputy.takes_step("Ký thông qua")
        deputy.click("Để sau")
        other.sit_down(YEAR)

        vote(desk, deputy, other, MORNING + timedelta(minutes=20))
        assert "Bỏ phiếu lại giữa: SOA, SOC" in deputy.stage
        vote(desk, deputy, other, MORNING + timedelta(minutes=40))
        assert "✓ SOA" in deputy.stage
        assert "xếp hạng" in deputy.stage
        deputy.click("Bế mạc", "#programme")
        deputy.takes_step("Ký và bế mạc")
        assert "đã bế mạc" in deputy.stage

        open_cycle(authority)
        authority.click("Kết thúc năm thi đua")
        authority.signs(back=DESK)
        assert len(desk.recorded_data(u.CycleClosed)) == 1
