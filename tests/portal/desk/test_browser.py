"""A department's year in Chromium, by visible controls alone: what is to be done, a form, its trial, the signature, the receipt."""

from __future__ import annotations

from dataclasses import dataclass, replace
from hashlib import sha256
from typing import TYPE_CHECKING, Any, Final

import pytest

from services.tools.scenarios.format import read_scenario
from services.tools.scenarios.sandbox import sandbox
from tests.conftest import SEED
from tests.door.evidence.signed_files import SIGNER, signed
from tests.portal.desk.sitting import open_key
from tests.shared.browser.chromium import Browser
from thidua.client.door_client import DoorClient
from thidua.contracts import SERVICES
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.deciding.log_index import recorded_event

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from services.tools.scenarios.player import Player
    from services.tools.scenarios.sandbox import Sandbox

pytestmark = pytest.mark.page

SIGNED: Final = "thidua.pledges.pledge-signed.v1"


@dataclass
class Desks:
    """The sandbox on the morning on which the pledge is signed, and the units' keys."""

    box: Sandbox
    player: Player
    at: int

    def sit_down(self, browser: Browser, unit: str) -> None:
        """Open the desk of *unit* with its key open in this browser."""
        browser.open(f"{self.box.site}/ban-lam-viec/{unit}")
        self.open_key(browser, unit)

    def open_key(self, browser: Browser, unit: str) -> None:
        """Open the key of *unit* on the page that this browser shows."""
        signer = self.player._publishers[unit]
        root = self.box.founding.root.verifying_key.spki
        open_key(browser, root, signer.key, signer.kid, f"/units/{unit}")

    def play_until(self, unit: str, wire: str, **known: str) -> None:
        """Play on to the line in which *unit* says it; what was signed in a browser is not said again."""
        lines = read_scenario(SEED).lines
        at = next(
            place
            for place, line in enumerate(lines)
            if (line.publisher, line.type) == (unit, wire) and known.items() <= line.data.items()
        )
        signed = {event.unit for event in self.said(p.PledgeSigned)}
        rest = [
            line
            for line in lines[self.at : at]
            if line.type != SIGNED or line.publisher not in signed
        ]
        for signer in self.player._publishers.values():
            signer.heads |= {name: self.player.door.head(signer.kid, name) for name in SERVICES}
        self.player.scenario = replace(
            self.player.scenario, lines=tuple(rest), numbers=tuple(range(len(rest)))
        )
        self.player.play()
        self.at = at

    def said(self, kind: type[Any]) -> list[Any]:
        """What of that kind is recorded."""
        events = (recorded_event(one) for one in self.box.entries() if one.is_recorded)
        return [event for event in events if isinstance(event.data, kind)]


@pytest.fixture(scope="module")
def desks(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Desks]:
    whole = read_scenario(SEED)
    until = next(at for at, line in enumerate(whole.lines) if line.type == SIGNED)
    scenario = replace(whole, lines=whole.lines[:until], numbers=whole.numbers[:until])
    with sandbox(scenario, tmp_path_factory.mktemp("desk"), port=0) as box:
        door = DoorClient(box.system.url("door"))
        player = box.player(door)
        player.play()
        yield Desks(box, player, until)
        door.close()


def test_a_unit_signs_the_pledge_and_is_told_what_comes_next(
    desks: Desks, clean: Browser, tmp_path: Path
) -> None:
    browser = clean
    desks.sit_down(browser, "LCA")
    browser.until("document.querySelector('#key a')?.textContent.includes('LCA/1')")
    browser.picture(tmp_path / "1-duties.png")
    click_on(browser, "Ký giao ước")
    assert "cam kết" in browser.text()
    click_on(browser, "Kiểm tra và xem lại")
    browser.until("document.querySelector('.fault')")
    assert browser.focus == "wrong"
    assert all("422" in fault for fault in browser.faults)
    browser.faults.clear()
    browser.click("o-signer_role")
    browser.type("Giám đốc")
    browser.picture(tmp_path / "2-form.png")
    click_on(browser, "Kiểm tra và xem lại")
    browser.until("document.getElementById('sign')?.disabled === false")
    assert "Giám đốc" in browser.text("review")
    browser.picture(tmp_path / "3-review.png")
    browser.click("sign")
    browser.until("document.getElementById('outcome').textContent.includes('Đã ghi')")
    browser.picture(tmp_path / "4-recorded.png")
    entry = browser.run("document.querySelector('#outcome a').getAttribute('href')")
    assert entry.startswith("/su-kien/")
    [signed] = desks.said(p.PledgeSigned)
    assert signed.data == p.PledgeSigned(unit="LCA", version=1, signer_role="Giám đốc")
    click_on(browser, "Về bàn làm việc")
    browser.until("!document.querySelector('.tasks').innerText.includes('Ký giao ước')")


STORED: Final = """(async () => {
  const [keys, uploading] = await Promise.all(["keys", "uploading"].map((one) => import(`/ban-lam-viec/tep/${one}.js`)));
  const signer = await keys.openStoredKey(root);
  const [now, wrong] = [Date.now, ahead];
  Date.now = () => now() + wrong;
  const file = new File(["%PDF-1.4\\n", "x".repeat(size), "\\n%%EOF\\n"], "Báo cáo của ông A.pdf");
  const place = { door: "", origin, unit: "LCA", subject };
  const stored = await uploading.storeFile(place, file, signer, (have) => { window.have = have; });
  const fetched = await uploading.fetchFile(place, stored.sha256, signer);
  return { ...stored, fetched: fetched.size };
})()"""


def stores(desks: Desks, browser: Browser, size: int) -> None:
    """Lào Cai sits at its desk, and what STORED asks for is known there."""
    desks.sit_down(browser, "LCA")
    given: dict[str, Any] = {
        "size": size,
        "ahead": 0,
        "root": desks.box.founding.root.verifying_key.spki,
        "origin": desks.box.founding.origin,
        "subject": desks.box.scenario.cycle,
    }
    for name, value in given.items():
        browser.run(f"window.{name} = {value!r}; 0")


def test_a_file_reaches_the_store_over_a_line_that_is_cut_and_its_name_stays_here(
    desks: Desks, browser: Browser
) -> None:
    stores(desks, browser, 9_000_000)
    browser.call("Network.enable")
    line = {"latency": 0, "downloadThroughput": -1, "uploadThroughput": -1}
    browser.run(f"window.stored = {STORED}; 0")
    browser.until("window.have > 0")
    browser.call("Network.emulateNetworkConditions", offline=True, **line)
    browser.run("new Promise((done) => setTimeout(done, 1500)).then(() => 0)")
    browser.call("Network.emulateNetworkConditions", offline=False, **line)

    told = browser.run("stored")
    assert (told["name"], told["bytes"]) == ("Báo cáo của ông A.pdf", told["fetched"])
    [stored] = desks.said(u.EvidenceStored)
    assert stored.data.evidence.sha256 == told["sha256"]
    assert all("ông A" not in entry.raw.decode() for entry in desks.box.entries())

    browser.run("window.size = 1000; window.ahead = 3 * 86_400_000; 0")
    assert browser.run(STORED)["bytes"] < 2000, "a machine whose clock is wrong goes by the door's"


WAITING: Final = """(async () => {
  const [keys, handed] = await Promise.all(["keys", "handed"].map((one) => import(`/ban-lam-viec/tep/${one}.js`)));
  return handed.waitingDrafts(origin, await keys.openStoredKey(root));
})()"""


def test_drafts_that_wait_are_asked_for_again_when_the_line_is_back(
    desks: Desks, browser: Browser
) -> None:
    desks.sit_down(browser, "LCA")
    known = {
        "root": desks.box.founding.root.verifying_key.spki,
        "origin": desks.box.founding.origin,
    }
    for name, value in known.items():
        browser.run(f"window.{name} = {value!r}; 0")
    browser.call("Network.enable")
    line = {"latency": 0, "downloadThroughput": -1, "uploadThroughput": -1}
    browser.call("Network.emulateNetworkConditions", offline=True, **line)
    browser.run(f"window.asked = {WAITING}; 0")
    browser.run("new Promise((done) => setTimeout(done, 1000)).then(() => 0)")
    browser.call("Network.emulateNetworkConditions", offline=False, **line)
    assert browser.run("asked") == []


def test_files_chosen_before_the_key_is_open_are_sent_once_it_is(
    desks: Desks, clean: Browser, tmp_path: Path
) -> None:
    report = tmp_path / "bao-cao.pdf"
    report.write_bytes(b"%PDF-1.7\n" + bytes(2000))
    clean.profile("CBG")
    clean.open(f"{desks.box.site}/ban-lam-viec/CBG")
    click_on(clean, "Nộp báo cáo: Báo cáo năm")
    clean.choose_file("o-evidence", report)
    clean.until("document.querySelector('.files .fault')?.innerText.includes('Mở khóa')")
    clean.run("document.querySelector('#form button.main').id = 'check'")
    clean.click("check")
    clean.until("document.getElementById('told').textContent.includes('chưa gửi')")
    desks.open_key(clean, "CBG")
    clean.until("document.querySelector('.files li')?.innerText.includes('✓')")
    assert clean.run("document.querySelectorAll('.files .fault').length") == 0
    click_on(clean, "Kiểm tra và xem lại")
    clean.until("document.querySelector('#review [data-sha256]')")
    clean.run("document.querySelector('#review [data-sha256]').id = 'read'")
    clean.click("read")
    clean.until("document.getElementById('told').textContent.includes('bao-cao.pdf')")
    click_on(clean, "Sửa lại")
    sign(clean, tmp_path / "review.png")
    clean.tab(0)
    [reported] = [one for one in desks.said(u.ReportSubmittedV2) if one.unit == "CBG"]
    assert [one.sha256 for one in reported.data.evidence] == [
        sha256(report.read_bytes()).hexdigest()
    ]


def test_who_asks_for_the_review_during_an_upload_gets_it_with_the_file(
    desks: Desks, clean: Browser
) -> None:
    clean.profile("DBN")
    clean.open(f"{desks.box.site}/ban-lam-viec/DBN")
    desks.open_key(clean, "DBN")
    click_on(clean, "Nộp báo cáo: Báo cáo năm")
    clean.run(
        "(() => { const field = document.getElementById('o-evidence'), chosen = new DataTransfer();"
        " chosen.items.add(new File(['%PDF-1.7 on its way'], 'bao-cao.pdf')); field.files = chosen.files;"
        " field.dispatchEvent(new Event('change', { bubbles: true }));"
        " document.querySelector('#form button.main').click(); })()"
    )
    clean.until("document.querySelector('#review [data-sha256]')")
    assert "bao-cao.pdf" in clean.text("review")


def test_a_unit_reports_with_two_files_and_scores_itself(
    desks: Desks, clean: Browser, tmp_path: Path
) -> None:
    desks.play_until("SLA", "thidua.units.report-submitted.v1", kind="yearly")
    report = tmp_path / "Báo cáo của chị Hoa.pdf"
    report.write_bytes(b"%PDF-1.7\n" + bytes(3000))
    annex = tmp_path / "Phụ lục.pdf"
    annex.write_bytes(b"%PDF-1.7\n" + bytes(4000))
    browser = clean
    desks.sit_down(browser, "SLA")
    browser.open(f"{desks.box.site}/ban-lam-viec/SLA")
    browser.picture(tmp_path / "5-duties.png")
    click_on(browser, "Nộp báo cáo: Báo cáo năm")
    browser.click("o-summary")
    browser.type("Hoàn thành các chỉ tiêu năm 2020")
    browser.choose_file("o-evidence", report)
    # The first is still on its way.
    browser.choose_file("o-evidence", annex)
    browser.until("document.querySelector('.files').innerText.split('✓').length === 3")
    browser.picture(tmp_path / "6-report.png")
    sign(browser, tmp_path / "7-report-review.png")
    [reported] = [
        one
        for one in desks.said(u.ReportSubmittedV2)
        if one.unit == "SLA" and one.data.kind == "yearly"
    ]
    assert [one.sha256 for one in reported.data.evidence] == [
        sha256(one.read_bytes()).hexdigest() for one in (report, annex)
    ]
    assert "Hoa" not in reported.data.evidence[0].name

    browser.open(f"{desks.box.site}/ban-lam-viec/SLA")
    click_on(browser, "Tự chấm điểm")
    scores = next(
        line.data["marks"]
        for line in read_scenario(SEED).lines
        if (line.publisher, line.type) == ("SLA", "thidua.units.score-sheet-submitted.v1")
    )
    for place, mark in enumerate(scores):
        id_ = f"o-marks-{place}-points"
        if browser.run(f"document.getElementById({id_!r}).value") == "":
            browser.click(id_)
            browser.type(mark["points"].replace(".", ","))
        if "note" in mark:
            browser.click(f"o-marks-{place}-note")
            browser.type(mark["note"])
    assert "Đã điền 12/12" in browser.text("sum")
    browser.picture(tmp_path / "8-scores.png")
    sign(browser, tmp_path / "9-scores-review.png")
    [sheet] = [one for one in desks.said(u.ScoreSheetSubmitted) if one.unit == "SLA"]
    assert [format_points(mark.points) for mark in sheet.data.marks][:3] == [
        mark["points"] for mark in scores[:3]
    ]


def test_a_signed_paper_comes_back_and_the_desk_alone_says_who_signed_it(
    desks: Desks, clean: Browser, tmp_path: Path
) -> None:
    paper = tmp_path / "dang-ky.pdf"
    paper.write_bytes(signed("Giám đốc"))
    desks.sit_down(clean, "HGI")
    clean.open(str(clean.run("document.querySelector('a[href*=\"/paper-attached.\"]').href")))
    clean.choose_file("o-document", paper)
    clean.until("document.querySelector('.files li')?.innerText.includes('✓')")
    sign(clean, tmp_path / "10-paper-review.png")

    clean.open(f"{desks.box.site}/ban-lam-viec/HGI")
    clean.run("document.querySelector('[data-signatures]').id = 'who'")
    clean.click("who")
    clean.until(f"document.getElementById('told').textContent.includes({SIGNER!r})")
    assert "nơi cấp chưa được kiểm chứng" in clean.text("told")
    clean.picture(tmp_path / "11-who-signed.png")
    clean.open(f"{desks.box.site}/nam/{desks.box.scenario.cycle}/van-ban")
    assert "chữ ký số nguyên vẹn, nơi cấp chưa được kiểm chứng" in clean.text()
    assert SIGNER not in clean.text()


ANSWERED_ONCE: Final = """(() => {
  const real = window.fetch;
  window.fetch = (where, how) => {
    if (how?.method !== "HEAD") return real(where, how);
    window.fetch = real;
    return Promise.resolve(new Response("no words of the door", { status: wrong }));
  };
})()"""


@pytest.mark.parametrize(("status", "ends"), [(500, False), (400, False), (413, True)])
def test_an_upload_goes_on_after_a_cut_connections_answer_and_ends_with_a_proxys(
    desks: Desks, browser: Browser, status: int, ends: bool
) -> None:
    stores(desks, browser, 2000 + status)
    browser.run(f"window.wrong = {status}; 0")
    browser.run(ANSWERED_ONCE)
    told = browser.run(f"{STORED}.then(() => 'stored', ({{ problem }}) => problem.code)")
    assert told == ("UPLOAD_STANDS_STILL" if ends else "stored")


def sign(browser: Browser, picture: Path) -> None:
    """Check what was filled in, sign it, and see that it is recorded."""
    click_on(browser, "Kiểm tra và xem lại")
    browser.until("document.getElementById('sign')?.disabled === false")
    browser.picture(picture)
    browser.click("sign")
    browser.until("document.getElementById('outcome').textContent.includes('Đã ghi')")


def click_on(browser: Browser, words: str) -> None:
    """Click the link or button with these words, and wait for the page it leads to."""
    found = browser.run(
        f"(() => {{ const all = [...document.querySelectorAll('main a, main button')]"
        f".filter((one) => one.checkVisibility() && one.textContent.trim() === {words!r});"
        " if (all.length) all[0].id ||= 'clicked'; return all[0]?.id; })()"
    )
    assert found, (words, browser.text())
    browser.run("window.stays = true")
    browser.click(found)
    browser.until("window.stays === undefined && document.readyState === 'complete'")
