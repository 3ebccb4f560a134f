"""A unit merges in the middle of its work: whoever takes over finds that work on its own desk, and does it there."""

from collections.abc import Callable
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final

lazy from playwright.sync_api import Page

from services.portal.core.desk.request_context import ROOT
from services.tools.demo.format import Line, read_scenario
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from tests.support.paths import SEED, THREE
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import units as u

pytestmark = WHOLE

DESK: Final = "Về bàn làm việc"


def merges(desk: PlayedDesk, unit: str, into: str, eve: datetime) -> None:
    """On the *eve* the authority says that *unit* goes over into another, and the next day comes."""
    next_day = eve + timedelta(days=1)
    basis = "Nghị quyết về sắp xếp đơn vị"
    merged = u.UnitMerged(units=(unit,), into=into, on=next_day.date(), basis=basis)
    desk.decides(merged, desk.authority, eve)
    desk.comes(next_day)


def slips_are_issued(line: Line) -> bool:
    return line.type == b.SlipsIssued.TYPE


def first_check(line: Line) -> bool:
    return line.type == u.CrossCheckRecorded.TYPE


def test_the_heir_of_a_member_of_the_counting_board_hands_out_its_slips(
    new_page: Callable[[], Page], tmp_path: Path
) -> None:
    with PlayedDesk(tmp_path, read_scenario(SEED), slips_are_issued) as desk:
        merges(desk, "SLA", "LSN", datetime(2020, 11, 21, 9, 1, tzinfo=LOCAL))
        heir = Seated(desk, new_page(), "LSN")
        heir.sit_down()
        heir.page.get_by_text("Chi tiết và việc khác").click()
        assert (
            "Sơn La (nay là Lạng Sơn) (trưởng ban)" in heir.page.locator("#noi-dung").inner_text()
        )
        heir.click(heir.first)
        heir.signs()
        [slips] = desk.recorded_data(b.SlipsIssued)
        assert slips.ballot == "phieu-1"


def test_a_team_that_merged_away_is_planned_anew_and_its_heir_checks(
    new_page: Callable[[], Page], tmp_path: Path
) -> None:
    with PlayedDesk(tmp_path, read_scenario(THREE), first_check) as desk:
        merges(desk, "SOB", "SOC", datetime(2023, 11, 20, 9, tzinfo=LOCAL))
        chair, heir = (Seated(desk, new_page(), unit) for unit in ("SOA", "SOC"))
        chair.sits_at(f"{ROOT}/SOA")
        chair.click("Kế hoạch chấm điểm chéo")
        chair.signs(back=DESK)
        plan = desk.recorded_data(u.CrossCheckPlanned)[-1]
        assert [(one.team, one.members, one.checks) for one in plan.teams] == [
            ("t1", ("SOA",), ("SOC",)),
            ("t2", ("SOC",), ("SOA",)),
        ]

        heir.sits_at(f"{ROOT}/SOC")
        heir.click("Chấm chéo")
        heir.signs(back=DESK)
        assert [one.unit for one in desk.recorded_data(u.CrossCheckRecordedV2)] == ["SOA"]
