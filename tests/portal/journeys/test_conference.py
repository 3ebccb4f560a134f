"""A short year's conference in the browser: the chair is away, the deputy's unit has merged, and two units are equal to the last."""

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Final

from playwright.sync_api import Page, expect

from services.tools.demo.format import Line, Scenario, read_scenario
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from tests.support.paths import TIE_FOR_ONE_PLACE
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import units as u

pytestmark = WHOLE

MORNING: Final = datetime(2025, 12, 25, 8, tzinfo=LOCAL)
DEPUTY: Final = b.OfficerCarriedOver(
    office="deputy", unit="LCI", elected_on=MORNING.date(), basis="Công văn của Bộ"
)

HALF: Final = {"num": 1, "den": 2, "op": "more-than"}


def by_half() -> Scenario:
    """The year with a threshold that two of three members reach."""
    year = read_scenario(TIE_FOR_ONE_PLACE)
    lines = []
    for line in year.lines:
        data = line.data
        if line.type == u.RulebookAdopted.TYPE:
            questions = [{**one, "threshold": HALF} for one in data["voting"]["questions"]]
            data = {**data, "voting": {**data["voting"], "questions": questions}}
        lines.append(line.model_copy(update={"data": data}))
    return replace(year, lines=tuple(lines))


def opening(line: Line) -> bool:
    return line.type == b.ConferenceOpened.TYPE


def test_a_deputy_named_that_morning_leads_a_conference_that_decides_a_tie(
    new_page: Callable[[], Page], tmp_path: Path
) -> None:
    with PlayedDesk(tmp_path, by_half(), opening) as desk:
        other, deputy = (Seated(desk, new_page(), code) for code in ("TNN", "LCI"))
        other.sit_down()
        assert "Bầu Cụm phó 2025" in other.page.locator("#noi-dung").inner_text()

        desk.decides(DEPUTY, desk.cycle, MORNING)
        deputy.sit_down()
        deputy.types("chair_absent", "Cụm trưởng đi công tác")
        deputy.page.locator('[name="attends/PTO"]').select_option("absent")
        deputy.takes_step("Ký và khai mạc")
        assert "Có mặt 2/3" in deputy.stage
        deputy.takes_step("Ký thông qua")

        deputy.ticks("unit/PTO", "yes")
        for _ in ("first round", "second round"):
            deputy.takes_step("Ký và mở biểu quyết")
            for one in (deputy, other):
                one.looks()
                one.click("Biểu quyết")
                one.ticks("marks/TNN", "yes")
                one.ticks("marks/LCI", "yes")
                one.votes()
            assert "Mọi đơn vị có mặt đã bỏ phiếu" in other.stage
            deputy.looks()
            deputy.takes_step("Ký và công bố kết quả")
            # The page tells by itself what has happened.
            expect(other.page.locator("#stage")).to_contain_text("Kết quả", use_inner_text=True)

        assert "hội nghị quyết định" in deputy.stage
        deputy.ticks("unit/TNN", "yes")
        deputy.takes_step("Ký kết quả phân định")
        assert "✓ Thái Nguyên" in deputy.stage
        deputy.click("Bế mạc", "#programme")
        deputy.takes_step("Ký và bế mạc")
        assert "đã bế mạc" in deputy.stage
        assert "còn biên bản" in deputy.page.locator("#noi-dung").inner_text()
