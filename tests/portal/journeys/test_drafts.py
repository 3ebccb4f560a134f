"""A report that a clerk prepares and the head signs, each with a browser and a key of their own; it goes back once."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

import pytest
from playwright.sync_api import Locator, Page, expect

from services.tools.demo.format import read_scenario
from tests.portal.journeys.person import PASSPHRASE
from tests.portal.support.clicking import open_form
from tests.shared.server.browser.actions import follow, screenshot
from tests.shared.server.browser.threads import browser_sandbox
from tests.support.paths import SEED
from thidua.client.door_client import DoorClient
from thidua.client.key_request import KeyRequest
from thidua.contracts.units import ReportSubmittedV2
from thidua.deciding.log_index import recorded_event
from thidua.signing import Algorithm, SigningKey
lazy from services.tools.demo.player import ScenarioPlayer
lazy from services.tools.demo.sandbox import Sandbox

pytestmark = pytest.mark.desk

DESK: Final = "/ban-lam-viec/SLA"
CLERK: Final = "SLA/van-thu"


@dataclass(frozen=True)
class Somebody:
    """A person of Sơn La with a browser profile and a key file."""

    page: Page
    site: str

    def sits_down(self, key: Path) -> None:
        """Open the key file, then the desk."""
        self.page.goto(f"{self.site}/ban-lam-viec/khoa")
        expect(self.page.locator("#ready")).to_have_js_property("hidden", True)
        self.page.locator("#file-key").set_input_files(key)
        self.page.locator("#file-words").fill(PASSPHRASE)
        self.page.locator("#file [type=submit]").first.click()
        expect(self.page.locator("#open")).to_be_visible()
        self.at_the_desk()

    def at_the_desk(self) -> None:
        """Look at what is to be done."""
        self.page.goto(f"{self.site}{DESK}")
        expect(self.page.locator("#key a").first).to_contain_text("Đã đăng nhập:")

    def control(self, words: str, within: str = "main") -> Locator:
        """Locate the first visible link or button that starts with *words*."""
        controls = self.page.locator(within).locator("a, button, summary")
        return controls.filter(has_text=re.compile(rf"^\s*{re.escape(words)}"), visible=True).first

    def clicks(self, words: str) -> None:
        self.control(words).click()

    def goes_to(self, words: str, within: str = "main") -> None:
        follow(self.control(words, within))

    def writes(self, id_: str, text: str) -> None:
        self.page.locator(f"#{id_}").fill(text)

    def hands_over(self) -> None:
        """Leave it to whoever signs."""
        self.clicks("Chuyển người ký")
        self.reads("handing-outcome", "✓ Đã chuyển")

    def sees_what_waits(self, picture: Path) -> None:
        """Open what the clerk has handed over."""
        self.reads("to-sign", "Văn thư soạn")
        screenshot(self.page, picture)
        self.goes_to("Xem", "#to-sign")
        self.reads("came", "Người soạn: Văn thư")

    def reads(self, id_: str, words: str) -> None:
        """Return when the words can be read there."""
        expect(self.page.locator(f"#{id_}")).to_contain_text(words, use_inner_text=True)


@pytest.fixture
def box(tmp_path: Path) -> Iterator[Sandbox]:
    """The seed year on the day on which Sơn La is to send its yearly report; the clerk's key is registered."""
    year = read_scenario(SEED)
    until = next(
        place
        for place, line in enumerate(year.lines)
        if line.publisher == "SLA" and line.data.get("kind") == "yearly"
    )
    begun = replace(year, lines=year.lines[:until], numbers=year.numbers[:until])
    with browser_sandbox(begun, tmp_path / "box") as box:
        door = DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        (tmp_path / "van-thu.pem").write_bytes(registered(player, box.founding.origin))
        yield box
        door.close()


def test_a_clerk_prepares_the_head_returns_it_once_and_signs(
    new_page: Callable[[], Page], errors: list[str], box: Sandbox, tmp_path: Path
) -> None:
    clerk, head = Somebody(new_page(), box.site), Somebody(new_page(), box.site)
    clerk.sits_down(tmp_path / "van-thu.pem")
    open_form(clerk.page, "Nộp báo cáo: Báo cáo năm")
    clerk.writes("o-summary", "Hoàn thành 11/12 chỉ tiêu")
    clerk.goes_to("Kiểm tra và xem lại")
    clerk.reads("outcome", "chỉ để soạn")
    assert clerk.page.locator("#sign").is_disabled()
    screenshot(clerk.page, tmp_path / "1-clerk.png")
    clerk.hands_over()

    head.page.goto(f"{box.site}{DESK}")
    head.reads("unseen", "Đăng nhập để xem")
    head.sits_down(box.system.folder / "keys" / "SLA.pem")
    expect(head.page.locator("#unseen")).to_be_hidden()
    head.sees_what_waits(tmp_path / "2-to-sign.png")
    screenshot(head.page, tmp_path / "3-head.png")
    head.clicks("Trả lại người soạn")
    head.writes("reason", "Xem lại số chỉ tiêu")
    head.page.locator("#send-back").click()
    head.reads("handing-outcome", "✓ Đã trả lại")

    clerk.at_the_desk()
    clerk.reads("to-sign", "Xem lại số chỉ tiêu")
    screenshot(clerk.page, tmp_path / "4-returned.png")
    clerk.goes_to("Sửa", "#to-sign")
    clerk.reads("came", "Xem lại số chỉ tiêu")
    clerk.writes("o-summary", "Hoàn thành 12/12 chỉ tiêu, ĐT 0212 3852 100")
    clerk.hands_over()

    head.at_the_desk()
    head.sees_what_waits(tmp_path / "5-to-sign.png")
    shown = head.page.locator("#noi-dung").inner_text()
    changed = shown.partition("Đã sửa so với lần xem trước")[2]
    assert re.search(r"11/12 chỉ tiêu.*→.*12/12 chỉ tiêu", changed), shown
    screenshot(head.page, tmp_path / "6-changed.png")
    expect(head.page.locator("#sign")).to_be_enabled()
    head.page.locator("#sign").click()
    head.reads("outcome", "hoặc phải công khai theo quy định")
    head.page.locator("#nobodys").click()
    head.page.locator("#sign").click()
    head.reads("outcome", "Đã ghi")
    said = [recorded_event(one) for one in box.entries()[-10:] if one.is_recorded]
    report = [one.data for one in said if isinstance(one.data, ReportSubmittedV2)][-1]
    assert report.summary == "Hoàn thành 12/12 chỉ tiêu, ĐT 0212 3852 100"

    for person in (head, clerk):
        person.at_the_desk()
        # What was signed leaves no copy in either browser.
        person.page.wait_for_function(
            "() => !Object.keys(localStorage).some((name) => name.includes('report-submitted'))"
        )
        expect(person.page.locator("#to-sign")).to_be_hidden()
    # The clerk's browser has asked what became of its draft: Chromium notes the 410.
    assert all("410" in fault for fault in errors), errors
    errors.clear()


def registered(player: ScenarioPlayer, origin: str) -> bytes:
    """The file of a new key that only prepares, registered by the head's."""
    key = SigningKey.generate(Algorithm.ES256)
    asked = KeyRequest.of(key, origin=origin, owner="/units/SLA", kid=CLERK, use="prepare")
    head = player._publishers["SLA"]
    head.heads["units"] = player.door.head(head.kid, "units")
    data = asked.key.model_dump(mode="json")
    now = player.scenario.lines[-1].arrival_time
    jws = head.sign(asked.key.TYPE, player.scenario.setup.authority.code, data, time=now)
    told = player.send_until_accepted(jws, now)
    assert told.outcome == "recorded", told
    return key.to_pem()
