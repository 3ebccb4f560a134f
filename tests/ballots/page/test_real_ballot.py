"""The seed year's conference votes on the flag by secret ballot, in a members-only installation; one unit does all of its part in Chromium."""

import re
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path
from secrets import randbelow
from typing import Any, Final

import httpx
import pytest
from playwright.sync_api import Page, expect

from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import Sandbox
from services.tools.demo.voters import SimulatedTrustees, Voters
from tests.ballots.secret_ballots.phieu_kin import draft
from tests.portal.support.joining import issue, join
from tests.portal.support.sitting import PASSPHRASE
from tests.shared.server.browser.actions import screenshot
from tests.shared.server.browser.threads import browser_sandbox
from tests.support.paths import SEED
from tests.support.waiting import wait_until
from thidua.client.door_client import DoorClient
from thidua.client.receipts import parse_receipt
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.deciding.log_index import recorded_event
from thidua.voting.ballots import read_ballot
from thidua.voting.election import read_election
from thidua.voting.tally import tally_in
lazy from services.tools.demo.player import ScenarioPlayer
lazy from thidua.contracts import EventData

# The browser logs each 401 response as an error.
pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]

CYCLE: Final = "BVHTTDL/BGPB/2020"
NAME: Final = "phieu-kin"
OPENED: Final = "thidua.ballots.ballot-opened.v1"
MORNING: Final = datetime.fromisoformat("2020-11-21T08:50:00+07:00")
CLOSES: Final = datetime.fromisoformat("2020-11-21T10:00:00+07:00")
BY_HAND: Final = dict.fromkeys(("LCH", "LSN", "SLA", "HGI", "DBN"), (0, 1, 1, 0))


@dataclass
class Conference:
    """The sandbox on the morning of the conference, and everybody's hands but those of who sits at the page."""

    box: Sandbox
    player: ScenarioPlayer
    now: datetime = MORNING
    told: list[Any] = field(default_factory=list)

    def say(self, publisher: str, data: EventData, subject: str = CYCLE) -> None:
        """Publish, a second later than the last time; it must be recorded."""
        self.now += timedelta(seconds=1)
        signer = self.player._publishers[publisher]
        # The page may have signed with the same key in between.
        signer.heads["ballots"] = self.player.door.head(signer.kid, "ballots")
        jws = signer.sign(data.TYPE, subject, data.model_dump(mode="json"), time=self.now)
        reply = self.player.send_until_accepted(jws, self.now)
        assert reply.outcome == "recorded", reply.document
        signer.entered(data.TYPE, jws)

    def events(self, kind: type[EventData]) -> list[Any]:
        """What of that kind is recorded."""
        recorded = [entry for entry in self.box.entries() if entry.is_recorded]
        found = [recorded_event(entry) for entry in recorded]
        return [event for event in found if isinstance(event.data, kind)]

    def read(self, url: str) -> str:
        """Return a page as a member receives it."""
        return httpx.get(url, headers={"thidua-access": self.box.root_publisher.session()}).text

    @property
    def page(self) -> str:
        """The page of the ballot."""
        return f"{self.box.site}/bo-phieu?nam={CYCLE}&phieu={NAME}"


@pytest.fixture(scope="module")
def conference(tmp_path_factory: pytest.TempPathFactory) -> Any:
    whole = read_scenario(SEED)
    until = next(at for at, line in enumerate(whole.lines) if line.type == OPENED)
    scenario = replace(whole, lines=whole.lines[:until], numbers=whole.numbers[:until])
    with ExitStack() as stack:
        stack.enter_context(pytest.MonkeyPatch.context()).setenv("THIDUA_ACCESS", "members")
        box = stack.enter_context(browser_sandbox(scenario, tmp_path_factory.mktemp("page")))
        door = DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        yield Conference(box, player)
        door.close()


def test_a_unit_registers_votes_and_votes_again_in_the_browser_and_is_counted(
    conference: Conference, page: Page, tmp_path: Path
) -> None:
    say = conference.say
    drafted = draft(conference="tong-ket-2020")
    say("LCH", drafted)
    trustees = SimulatedTrustees(drafted, randbelow)
    for message in trustees.key_generation_events():
        say(trustees.trustee_source_uri(message.owner).rsplit("/", 1)[-1], message)
    [fixed] = conference.events(s.ElectionFixed)
    election = read_election(fixed.data.election)
    key = tmp_path / "LCA.pem"
    key.write_bytes(conference.player._publishers["LCA"].key.to_pem())

    code = registered(page, conference, key)
    voters = Voters(NAME, drafted.uuid, randbelow)
    for unit in BY_HAND:
        say(unit, voters.register(unit))
    for seat in trustees.seats:
        passed = trustees.prove_test_decryption(
            NAME, election.uuid, election.fingerprint, seat.owner
        )
        say(seat.source.rsplit("/", 1)[-1], passed)
    opening = {
        "ballot": NAME,
        "conference": "tong-ket-2020",
        "about": "co-bo",
        "for_year": None,
    }
    opening |= {"mode": "secret", "nominees": drafted.nominees, "closes": CLOSES}
    say("LCH", b.BallotOpened.model_validate(opening))
    for unit, choice in BY_HAND.items():
        say(unit, voters.vote(unit, election, [choice]))
    page.goto(conference.page)
    first = cast(page, conference, ["q0-blank"])
    page.reload()
    page.locator("#again").click()
    second = cast(page, conference, ["q0-0", "q0-1", "q0-2"])
    confirmed(page, conference, second, tmp_path)

    mine = [event for event in conference.events(s.SecretVoteCast) if event.unit == "LCA"]
    assert [event.data.tracker for event in mine] == [first, second]
    assert [event.data.sequence for event in mine] == [1, 2]
    assert read_ballot(election, mine[1].data.vote).tracker == second
    [said] = conference.events(s.TrackerChecked)
    assert (said.unit, said.data) == ("LCA", s.TrackerChecked(ballot=NAME, tracker=second))

    conference.now = CLOSES + timedelta(minutes=1)
    say("BVHTTDL", u.ClockAdvanced(to=conference.now + timedelta(minutes=1)), "BVHTTDL")
    [closed] = wait_until(lambda: conference.events(s.TallyEncrypted), "the encrypted tally")
    tally = tally_in(closed.data.tally, closed.data.counted)
    for owner in (1, 3, 5):
        part = trustees.decrypt(NAME, election, tally, owner)
        say(trustees.trustee_source_uri(owner).rsplit("/", 1)[-1], part)
    [result] = conference.events(s.ResultPublished)
    assert (result.data.counted, result.data.result) == (6, ((0, 6, 6, 1),))
    shown_as_checked(conference, "1/6")
    conference.box.replay_decisions(conference.box.entries())
    nothing_kept(
        conference, [code, code.replace("-", ""), "-----BEGIN", *key.read_text().split("\n")[1:3]]
    )


def test_an_invitee_can_read_only_once_its_key_is_confirmed(
    conference: Conference, new_page: Callable[[], Page]
) -> None:
    inviter, invitee, site = new_page(), new_page(), conference.box.site
    inviter.goto(f"{site}/ban-lam-viec/BVHTTDL/moi")
    sign_in(inviter, conference.box.system.folder / "keys" / "BVHTTDL.pem")
    expect(inviter.locator("#invite")).to_be_visible()
    expect(inviter.locator("#ready")).to_be_hidden()
    inviter.get_by_label("Cao Bằng").check()
    join(invitee, *issue(inviter, 1))
    expect(invitee.locator("#waiting")).to_be_visible()
    assert invitee.request.get(f"{site}/v1/units").status == 401
    wait_until(lambda: "heard" in conference.read(inviter.url), "the request for confirmation")
    inviter.reload()
    expect(inviter.locator("#ready")).to_be_hidden()
    inviter.locator("[name=heard]").fill(invitee.locator("#check-code").inner_text())
    inviter.get_by_role("button", name="Ký xác nhận").click()
    invitee.locator("#next").click()
    expect(invitee.get_by_role("button", name="Đăng xuất")).to_be_visible()
    assert invitee.url.endswith("/ban-lam-viec/CBG")


def sign_in(page: Page, key: Path) -> None:
    page.locator("#file-key").set_input_files(key)
    page.locator("#file-words").fill(PASSPHRASE)
    page.locator("#file [type=submit]").click()


def registered(page: Page, conference: Conference, key: Path) -> str:
    page.goto(conference.page.partition("?")[0])
    page.wait_for_url("**/dang-nhap?*")
    expect(page.locator("#ready")).to_be_hidden()
    sign_in(page, key)
    expect(page.locator("#list")).to_be_visible()
    page.locator("#running a").first.click()
    expect(page.locator("#register")).to_be_visible()
    setup = page.evaluate("fetch(`/bo-phieu/cuoc.json${location.search}`).then((r) => r.json())")
    assert setup["root"] == conference.box.founding.root.verifying_key.spki
    expect(page.locator("#sandbox")).to_be_visible()
    assert "Cờ thi đua" in page.locator("#name").inner_text()
    page.locator("#enrol-send").click()
    page.locator("#made summary").click()
    code = page.locator("#made-code").inner_text()
    assert [event.unit for event in conference.events(s.CredentialRegistered)] == ["LCA"]
    return code


def cast(page: Page, conference: Conference, marked: list[str]) -> str:
    expect(page.locator("#choose")).to_be_visible()
    for option in marked:
        page.locator(f"#{option}").click()
    page.locator("#questions [type=submit]").first.click()
    expect(page.locator("#confirm")).to_be_visible()
    page.locator("#send").click()
    expect(page.locator("#done")).to_be_visible()
    link = page.evaluate("document.querySelector('#receipt a').href")
    # The pages follow the log; the door has answered before.
    wait_until(lambda: "đã ghi nhận" in conference.read(link), "the receipt's page knows the vote")
    link = page.evaluate("document.querySelector('#receipt a[download]').href")
    signed = parse_receipt(conference.read(link))
    assert signed.receipt.tracker == page.locator("#tracker").inner_text()
    return page.locator("#tracker").inner_text()


def found(page: Page, conference: Conference, tracker: str) -> None:
    """Come back and look for the vote."""
    page.goto(conference.page)
    page.locator("#find").click()
    expect(page.locator("#sought")).to_have_value(tracker)
    expect(page.locator("#found")).to_be_visible()


def confirmed(page: Page, conference: Conference, tracker: str, folder: Path) -> None:
    """Come back, look for the vote and say that it was found; the second time it is known."""
    found(page, conference, tracker)
    assert "được tính" in page.locator("#found-title").inner_text()
    page.locator("#affirm-send").click()
    expect(page.locator("#done")).to_be_visible()
    assert "Đã ghi xác nhận" in page.locator("#done-title").inner_text()
    screenshot(page, folder / "da-xac-nhan.png")
    found(page, conference, tracker)
    assert "không cần làm gì thêm" in page.locator("#found").inner_text()


def shown_as_checked(conference: Conference, figure: str) -> None:
    """The ballot's page and its counting minutes say of how many votes that count it was said."""
    page = f"{conference.box.site}/nam/{CYCLE}/bo-phieu/{NAME}"
    words = f"tìm thấy trong hòm: {figure}"
    for path in (page, f"{page}/bien-ban"):
        wait_until(lambda path=path: words in plain(conference.read(path)), f"{words} on {path}")


def plain(markup: str) -> str:
    """What is read on a page."""
    return " ".join(re.sub(r"<[^>]+>", "", markup).split())


def nothing_kept(conference: Conference, secrets: list[str]) -> None:
    """Neither what stands in files under the sandbox nor the log holds a secret of the voter."""
    folder = conference.box.system.folder
    files = [path for path in folder.rglob("*") if path.is_file() and "keys" not in path.parts]
    assert files
    whole = b"\n".join(path.read_bytes() for path in files)
    whole += b"\n".join(entry.raw for entry in conference.box.entries())
    for secret in secrets:
        assert secret.encode() not in whole
