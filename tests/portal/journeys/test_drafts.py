"""A report that a clerk prepares and the head signs, each with a browser and a key of their own; it goes back once."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

import pytest

from services.tools.scenarios.format import read_scenario
from services.tools.scenarios.sandbox import sandbox
from tests.conftest import SEED
from tests.portal.journeys.person import PASSPHRASE
from thidua.client.door_client import DoorClient
from thidua.client.key_request import KeyRequest
from thidua.contracts.units import ReportSubmittedV2
from thidua.deciding.log_index import recorded_event
from thidua.signing import Algorithm, SigningKey

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from services.tools.scenarios.player import Player
    from services.tools.scenarios.sandbox import Sandbox
    from tests.shared.browser.chromium import Browser

pytestmark = pytest.mark.desk

DESK: Final = "/ban-lam-viec/SLA"
CLERK: Final = "SLA/van-thu"


@dataclass(frozen=True)
class Somebody:
    """A person of Sơn La with a browser profile and a key file."""

    browser: Browser
    site: str
    name: str

    def sits_down(self, key: Path) -> None:
        """Open the key file, then the desk."""
        self.browser.profile(self.name)
        self.browser.open(f"{self.site}/ban-lam-viec/khoa")
        self.browser.until("document.getElementById('ready')?.hidden")
        self.browser.choose_file("file-key", key)
        self.browser.click("file-words")
        self.browser.type(PASSPHRASE)
        self.browser.click_submit("file")
        self.browser.shows("open")
        self.at_the_desk()

    def at_the_desk(self) -> None:
        """Look at what is to be done."""
        self.browser.profile(self.name)
        self.browser.open(f"{self.site}{DESK}")
        self.browser.until("document.querySelector('#key a')?.textContent.includes('SLA/')")

    def clicks(self, words: str) -> None:
        """Click the first link or button that shows *words*."""
        found = self.browser.run(
            "(() => { document.getElementById('chosen')?.removeAttribute('id');"
            " const one = [...document.querySelectorAll('main a, main button, main summary')]"
            f".find((each) => each.checkVisibility() && each.textContent.trim().startsWith({words!r}));"
            " if (one) one.id ||= 'chosen'; return one?.id; })()"
        )
        assert found, (words, self.browser.text())
        self.browser.click(found)

    def goes_to(self, words: str) -> None:
        """Click what leads to another page."""
        self.browser.run("window.stays = true")
        self.clicks(words)
        self.browser.until("window.stays === undefined && document.readyState === 'complete'")

    def writes(self, id_: str, text: str) -> None:
        """Write a text in the place of what stands in a field."""
        self.browser.click(id_)
        self.browser.run(f"document.getElementById({id_!r}).select()")
        self.browser.type(text)

    def hands_over(self) -> None:
        """Leave it to whoever signs."""
        self.clicks("Chuyển người ký")
        self.reads("handing-outcome", "✓ Đã chuyển")

    def sees_what_waits(self, picture: Path) -> None:
        """Open what the clerk has handed over."""
        self.reads("to-sign", f"{CLERK} soạn")
        self.browser.picture(picture)
        self.goes_to("Xem")
        self.reads("came", f"Người soạn: {CLERK}")

    def reads(self, id_: str, words: str) -> None:
        """Return when the words can be read there."""
        self.browser.until(f"document.getElementById({id_!r})?.innerText.includes({words!r})")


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
    with sandbox(begun, tmp_path / "box", port=0) as box:
        door = DoorClient(box.system.url("door"))
        player = box.player(door)
        player.play()
        (tmp_path / "van-thu.pem").write_bytes(registered(player, box.founding.origin))
        yield box
        door.close()


def test_a_clerk_prepares_the_head_returns_it_once_and_signs(
    clean: Browser, box: Sandbox, tmp_path: Path
) -> None:
    clerk, head = (Somebody(clean, box.site, name) for name in ("clerk", "head"))
    clerk.sits_down(tmp_path / "van-thu.pem")
    clerk.goes_to("Nộp báo cáo: Báo cáo năm")
    clerk.writes("o-summary", "Hoàn thành 11/12 chỉ tiêu")
    clerk.goes_to("Kiểm tra và xem lại")
    clerk.reads("outcome", "chỉ để soạn")
    assert clean.run("document.getElementById('sign').disabled")
    clean.picture(tmp_path / "1-clerk.png")
    clerk.hands_over()

    clean.profile("head")
    clean.open(f"{box.site}{DESK}")
    head.reads("unseen", "Mở khóa thì thấy")
    head.sits_down(box.system.folder / "keys" / "SLA.pem")
    clean.until("!document.getElementById('unseen').checkVisibility()")
    head.sees_what_waits(tmp_path / "2-to-sign.png")
    clean.picture(tmp_path / "3-head.png")
    head.clicks("Trả lại người soạn")
    head.writes("reason", "Xem lại số chỉ tiêu")
    clean.click("send-back")
    head.reads("handing-outcome", "✓ Đã trả lại")

    clerk.at_the_desk()
    clerk.reads("to-sign", "Xem lại số chỉ tiêu")
    clean.picture(tmp_path / "4-returned.png")
    clerk.goes_to("Sửa")
    clerk.reads("came", "Xem lại số chỉ tiêu")
    clerk.writes("o-summary", "Hoàn thành 12/12 chỉ tiêu, ĐT 0212 3852 100")
    clerk.hands_over()

    head.at_the_desk()
    head.sees_what_waits(tmp_path / "5-to-sign.png")
    changed = clean.text().partition("Đã sửa so với lần xem trước")[2]
    assert re.search(r"11/12 chỉ tiêu.*→.*12/12 chỉ tiêu", changed), clean.text()
    clean.picture(tmp_path / "6-changed.png")
    clean.until("!document.getElementById('sign').disabled")
    clean.click("sign")
    head.reads("outcome", "dữ liệu cá nhân")
    clean.click("nobodys")
    clean.click("sign")
    head.reads("outcome", "Đã ghi")
    said = [recorded_event(one) for one in box.entries()[-10:] if one.is_recorded]
    report = [one.data for one in said if isinstance(one.data, ReportSubmittedV2)][-1]
    assert report.summary == "Hoàn thành 12/12 chỉ tiêu, ĐT 0212 3852 100"

    for person in (head, clerk):
        person.at_the_desk()
        # What was signed leaves no copy in either browser.
        clean.until("!Object.keys(localStorage).some((name) => name.includes('report-submitted'))")
        assert not clean.sees("to-sign")
    # The clerk's browser has asked what became of its draft: Chromium notes the 410.
    assert all("410" in fault for fault in clean.faults), clean.faults
    clean.faults.clear()


def registered(player: Player, origin: str) -> bytes:
    """The file of a new key that only prepares, registered by the head's."""
    key = SigningKey.generate(Algorithm.ES256)
    asked = KeyRequest.of(key, origin=origin, owner="/units/SLA", kid=CLERK, use="prepare")
    head = player._publishers["SLA"]
    head.heads["units"] = player.door.head(head.kid, "units")
    data = asked.key.model_dump(mode="json")
    now = player.scenario.lines[-1].arrival
    jws = head.sign(asked.key.TYPE, player.scenario.setup.authority.code, data, time=now)
    told = player.deliver(jws, now)
    assert told.outcome == "recorded", told
    return key.to_pem()
