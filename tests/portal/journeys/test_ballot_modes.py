"""One question voted on slips of paper and by call, each in browsers: the votes are the same, and so is the outcome."""

from collections.abc import Callable
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final

import pytest
lazy from playwright.sync_api import Page

from services.tools.demo.format import read_scenario
from tests.portal.journeys.first_ballot import first_ballot, opens
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from tests.support.paths import THREE
from thidua.clock import LOCAL
from thidua.contracts import ballots as b

pytestmark = WHOLE

MORNING: Final = datetime(2023, 12, 15, 9, tzinfo=LOCAL)
UNITS: Final = ("SOA", "SOB", "SOC")
VOTES: Final = {"SOA": ("SOA", "SOB"), "SOB": ("SOB", "SOC"), "SOC": ("SOB", "SOC")}
OUTCOME: Final = {"SOA": 1, "SOB": 3, "SOC": 2}


def on_paper(desk: PlayedDesk, people: dict[str, Seated]) -> None:
    """The counting board hands out slips, counts twice, and signs."""
    chair, one, other = (people[unit] for unit in UNITS)
    chair.click("Bầu ban kiểm phiếu")
    for place, unit in enumerate(("SOB", "SOC", "SOA")):
        chair.page.locator(f'[name="members/{place}/unit"]').select_option(unit)
    chair.ticks("members/0/head", "yes")
    chair.signs()
    opens(chair, "paper")
    one.click(one.first)
    one.signs()
    for _ in ("sealed", "opened"):
        one.goes_on(one.first)
    for member in (one, other):
        member.click(member.first)
        for field in ("returned", "valid"):
            member.types(field, "3")
        for unit, votes in OUTCOME.items():
            member.types(f"marks-{unit}-yes", str(votes))
        member.signs()
    for member in (one, other):
        member.goes_on(member.first)


def by_call(desk: PlayedDesk, people: dict[str, Seated]) -> None:
    """Each votes under its own name."""
    opens(people["SOA"], "roll-call")
    for unit, chosen in VOTES.items():
        people[unit].click(people[unit].first)
        for nominee in chosen:
            people[unit].ticks(f"marks/{nominee}", "yes")
        people[unit].votes()
    desk.comes(MORNING + timedelta(minutes=20))


@pytest.mark.parametrize("vote", [on_paper, by_call])
def test_a_ballot_ends_the_same_however_it_is_held(
    new_page: Callable[[], Page],
    tmp_path: Path,
    vote: Callable[[PlayedDesk, dict[str, Seated]], None],
) -> None:
    with PlayedDesk(tmp_path, read_scenario(THREE), first_ballot) as desk:
        people = {unit: Seated(desk, new_page(), unit) for unit in UNITS}
        for one in people.values():
            one.sit_down()
        vote(desk, people)
        people["SOA"].sit_down()
        shown = people["SOA"].stage
        again = "(bỏ phiếu lại)"
        assert f"Cờ thi đua = SOA 1/3 {again} ✓ SOB 3/3 = SOC 2/3 {again}" in shown
        [decided] = desk.recorded_data(b.OutcomeDecided)
        assert decided.passed == ("SOB",)
