"""One question voted on slips of paper, by call and in secret, each in browsers: the votes are the same, and so is the outcome."""

from __future__ import annotations

from datetime import datetime, timedelta
from itertools import count
from secrets import randbelow
from typing import TYPE_CHECKING, Final

import pytest
from playwright.sync_api import expect

from services.tools.scenarios.format import read_scenario
from services.tools.scenarios.voters import SimulatedTrustees
from tests.conftest import THREE
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.election import read_election
from thidua.voting.tally import tally_in

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from playwright.sync_api import Page

    from services.tools.scenarios.format import Line

pytestmark = WHOLE

MORNING: Final = datetime(2023, 12, 15, 9, tzinfo=LOCAL)
UNITS: Final = ("SOA", "SOB", "SOC")
VOTES: Final = {"SOA": ("SOA", "SOB"), "SOB": ("SOB", "SOC"), "SOC": ("SOB", "SOC")}
OUTCOME: Final = {"SOA": 1, "SOB": 3, "SOC": 2}


def first_ballot(line: Line) -> bool:
    return line.type == b.BallotOpened.TYPE


def on_paper(desk: PlayedDesk, people: dict[str, Seated]) -> None:
    """The counting board hands out slips, counts twice, and signs."""
    chair, one, other = (people[unit] for unit in UNITS)
    chair.click("Bầu ban kiểm phiếu")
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


def in_secret(desk: PlayedDesk, people: dict[str, Seated]) -> None:
    """The chair prepares it; members register and vote on the voting page. The trustees' hands are programs, as ever."""
    clock = (MORNING + timedelta(seconds=second) for second in count(1))

    def program(event: s.TrusteeEvent) -> None:
        by = trustees.trustee_source_uri(event.owner).rpartition("/")[2]
        desk.decides(event, desk.cycle, next(clock), by)

    chair = people["SOA"]
    prepares(chair)
    [draft] = desk.recorded_data(s.ElectionDrafted)
    trustees = SimulatedTrustees(draft, randbelow)
    for message in trustees.key_generation_events():
        program(message)
    election = read_election(desk.recorded_data(s.ElectionFixed)[0].election)
    codes = {unit: registers(people[unit]) for unit in UNITS}
    for seat in trustees.seats:
        program(
            trustees.prove_test_decryption(
                draft.ballot, election.uuid, election.fingerprint, seat.owner
            )
        )
    # A form tells the time in minutes.
    desk.comes(MORNING + timedelta(minutes=1))
    chair.sit_down()
    assert "Người giữ khóa đã xong: 5/5" in chair.page.locator("#noi-dung").inner_text()
    chair.click("Mở bỏ phiếu: Cờ thi đua, phiếu kín")
    chair.signs()
    for unit, chosen in VOTES.items():
        casts(people[unit], codes[unit], [f"q0-{UNITS.index(one)}" for one in chosen])
    desk.comes(MORNING + timedelta(days=2))
    [closed] = desk.recorded_data(s.TallyEncrypted)
    clock = (MORNING + timedelta(days=2, seconds=second) for second in count(1))
    for owner in (1, 3, 4):
        tally = tally_in(closed.tally, closed.counted)
        program(trustees.decrypt(draft.ballot, election, tally, owner))

    # The next ballot takes the keys that are there, and waits for no round of the trustees.
    desk.comes(MORNING + timedelta(days=2, minutes=1))
    chair.sit_down()
    chair.click("Chuẩn bị phiếu kín: Bằng khen")
    chair.signs()
    assert len(desk.recorded_data(s.ElectionFixed)) == 2


def prepares(chair: Seated) -> None:
    """Draft it with what stands in the form, and see what the trustees have to do."""
    chair.click("Chuẩn bị phiếu kín: Cờ thi đua")
    chair.signs()
    assert (
        "thidua trustee init BNV/KHOI-3/2023 phieu-1 --office khoa-1"
        in chair.page.locator("#noi-dung").inner_text()
    )


def opens(chair: Seated, mode: str) -> None:
    chair.click("Mở bỏ phiếu: Cờ thi đua")
    chair.ticks("mode", mode)
    chair.signs()


def registers(voter: Seated) -> str:
    """Follow the conference's link to the voting page and register; the code that it shows is kept."""
    voter.looks()
    voter.click("đăng ký để bỏ phiếu")
    page = voter.page
    expect(page.locator("#register")).to_be_visible()
    page.locator("#enrol-key").set_input_files(voter.key_file)
    page.locator("#enrol-send").click()
    expect(page.locator("#made")).to_be_visible()
    code = page.locator("#made-code").inner_text()
    page.locator("#kept").click()
    page.locator("#enrol-send").click()
    expect(page.locator("#done")).to_be_visible()
    return code


def casts(voter: Seated, code: str, chosen: list[str]) -> None:
    """Follow the conference's main button to the voting page, and vote."""
    voter.sit_down()
    assert voter.first.startswith("Bỏ phiếu kín")
    voter.click("Bỏ phiếu kín")
    page = voter.page
    expect(page.locator("#choose")).to_be_visible()
    for option in chosen:
        page.locator(f"#{option}").click()
    page.locator("#questions [type=submit]").first.click()
    expect(page.locator("#confirm")).to_be_visible()
    page.locator("#code").fill(code)
    expect(page.locator("#ready")).to_be_visible()
    page.locator("#key").set_input_files(voter.key_file)
    page.locator("#send").click()
    expect(page.locator("#done")).to_be_visible()


@pytest.mark.parametrize("vote", [on_paper, by_call, in_secret])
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
