"""A department's year in Chromium, by visible controls alone: what is to be done, a form, its trial, the signature, the receipt."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from hashlib import sha256
from pathlib import Path
from typing import Any, Final

import pytest
from playwright.sync_api import Page, expect

from services.tools.demo.format import read_scenario
from tests.door.evidence.signed_files import SIGNER, signed
from tests.portal.support.clicking import click_on, open_form
from tests.portal.support.sitting import open_key
from tests.shared.server.browser.actions import screenshot
from tests.shared.server.browser.threads import browser_sandbox, in_thread
from tests.support.paths import SEED
from thidua.client.door_client import DoorClient
from thidua.contracts import SERVICES
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.deciding.log_index import recorded_event
lazy from services.tools.demo.player import ScenarioPlayer
lazy from services.tools.demo.sandbox import Sandbox

pytestmark = pytest.mark.page

SIGNED: Final = "thidua.pledges.pledge-signed.v1"


@dataclass
class Desks:
    """The sandbox on the morning on which the pledge is signed, and the units' keys."""

    box: Sandbox
    player: ScenarioPlayer
    at: int

    def sit_down(self, page: Page, unit: str) -> None:
        """Open the desk of *unit* with its key open in this browser."""
        page.goto(f"{self.box.site}/ban-lam-viec/{unit}")
        self.open_key(page, unit)

    def open_key(self, page: Page, unit: str) -> None:
        """Open the key of *unit* on the page that this browser shows."""
        signer = self.player._publishers[unit]
        root = self.box.founding.root.verifying_key.spki
        open_key(page, root, signer.key, signer.kid, f"/units/{unit}")

    def play_until(self, unit: str, wire: str, **known: str) -> None:
        """Play on to the line in which *unit* says it; what was signed in a browser is not said again."""
        lines = read_scenario(SEED).lines
        at = next(
            place
            for place, line in enumerate(lines)
            if (line.publisher, line.type) == (unit, wire) and known.items() <= line.data.items()
        )
        signed = {event.unit for event in self.recorded_data(p.PledgeSigned)}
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

    def recorded_data(self, kind: type[Any]) -> list[Any]:
        """What of that kind is recorded."""
        events = (recorded_event(one) for one in self.box.entries() if one.is_recorded)
        return [event for event in events if isinstance(event.data, kind)]


@pytest.fixture(scope="module")
def desks(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Desks]:
    whole = read_scenario(SEED)
    until = next(at for at, line in enumerate(whole.lines) if line.type == SIGNED)
    scenario = replace(whole, lines=whole.lines[:until], numbers=whole.numbers[:until])
    with browser_sandbox(scenario, tmp_path_factory.mktemp("desk")) as box:
        door = DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        yield Desks(box, player, until)
        door.close()


def test_a_unit_signs_the_pledge_and_is_told_what_comes_next(
    desks: Desks, page: Page, errors: list[str], tmp_path: Path
) -> None:
    desks.sit_down(page, "LCA")
    expect(page.locator("#key a").first).to_have_text(re.compile(r"^Đã đăng nhập: Sở .+ – số 1$"))
    screenshot(page, tmp_path / "1-duties.png")
    open_form(page, "Ký giao ước")
    assert "cam kết" in page.locator("#noi-dung").inner_text()
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator(".fault").first).to_be_attached()
    expect(page.locator("#wrong")).to_be_focused()
    assert all("422" in fault for fault in errors)
    errors.clear()
    page.locator("#o-signer_role").fill("Giám đốc")
    screenshot(page, tmp_path / "2-form.png")
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator("#sign")).to_be_enabled()
    assert "Giám đốc" in page.locator("#review").inner_text()
    screenshot(page, tmp_path / "3-review.png")
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi")
    screenshot(page, tmp_path / "4-recorded.png")
    entry = page.locator("#outcome a").first.get_attribute("href")
    assert "/ban-lam-viec/ban-nop/" in entry
    [signed] = desks.recorded_data(p.PledgeSigned)
    assert signed.data == p.PledgeSigned(unit="LCA", version=1, signer_role="Giám đốc")
    click_on(page, "Về bàn làm việc")
    expect(page.locator(".tasks").first).not_to_contain_text("Ký giao ước", use_inner_text=True)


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


def stores(desks: Desks, page: Page, size: int) -> None:
    """Lào Cai sits at its desk, and what STORED asks for is known there."""
    desks.sit_down(page, "LCA")
    given: dict[str, Any] = {
        "size": size,
        "ahead": 0,
        "root": desks.box.founding.root.verifying_key.spki,
        "origin": desks.box.founding.origin,
        "subject": desks.box.scenario.first_cycle,
    }
    for name, value in given.items():
        page.evaluate(f"window.{name} = {value!r}; 0")


def test_a_file_that_waits_for_the_scanner_is_not_blamed_on_the_connection(desks, page):
    stores(desks, page, 1000)
    # No request reaches the door, whose log the other tests share.
    script = """(() => {
      const [realFetch, realNow] = [window.fetch, Date.now];
      window.fetch = (url, options) => {
        if (!`${url}`.includes("/uploads")) return realFetch(url, options);
        if (options.method === "GET") Date.now = () => realNow() + 600_000;
        const headers = { location: "/v1/evidence/uploads/1", "upload-offset": "9999" };
        return Promise.resolve(Response.json({ state: "scanning", waits: "scanner" }, { headers }));
      };
    })()"""
    page.evaluate(script)

    problem = page.evaluate(f"{STORED}.catch((error) => error.problem)")

    assert "has not yet scanned" in problem["title_en"]


@pytest.mark.usefixtures("allow_errors")
def test_a_file_reaches_the_store_over_a_line_that_is_cut_and_its_name_stays_here(
    desks: Desks, page: Page
) -> None:
    stores(desks, page, 9_000_000)

    page.evaluate(f"window.stored = {STORED}; 0")
    page.wait_for_function("() => window.have > 0")
    page.context.set_offline(True)
    page.evaluate("new Promise((done) => setTimeout(done, 1500)).then(() => 0)")
    page.context.set_offline(False)

    told = page.evaluate("stored")
    assert (told["name"], told["bytes"]) == ("Báo cáo của ông A.pdf", told["fetched"])
    [stored] = desks.recorded_data(u.EvidenceStored)
    assert stored.data.evidence.sha256 == told["sha256"]
    assert all("ông A" not in entry.raw.decode() for entry in desks.box.entries())

    page.evaluate("window.size = 1000; window.ahead = 3 * 86_400_000; 0")
    assert page.evaluate(STORED)["bytes"] < 2000, (
        "a machine whose clock is wrong goes by the door's"
    )


WAITING: Final = """(async () => {
  const [keys, handed] = await Promise.all(["keys", "handed"].map((one) => import(`/ban-lam-viec/tep/${one}.js`)));
  return handed.waitingDrafts(origin, await keys.openStoredKey(root));
})()"""


@pytest.mark.usefixtures("allow_errors")
def test_drafts_that_wait_are_asked_for_again_when_the_line_is_back(
    desks: Desks, page: Page
) -> None:
    desks.sit_down(page, "LCA")
    known = {
        "root": desks.box.founding.root.verifying_key.spki,
        "origin": desks.box.founding.origin,
    }
    for name, value in known.items():
        page.evaluate(f"window.{name} = {value!r}; 0")

    page.context.set_offline(True)
    page.evaluate(f"window.asked = {WAITING}; 0")
    page.evaluate("new Promise((done) => setTimeout(done, 1000)).then(() => 0)")
    page.context.set_offline(False)
    assert page.evaluate("asked") == []


def test_files_chosen_before_the_key_is_open_are_sent_once_it_is(
    desks: Desks, page: Page, tmp_path: Path
) -> None:
    report = tmp_path / "bao-cao.pdf"
    report.write_bytes(b"%PDF-1.7\n" + bytes(2000))

    page.goto(f"{desks.box.site}/ban-lam-viec/CBG")
    open_form(page, "Nộp báo cáo: Báo cáo năm")
    page.locator("#o-evidence").set_input_files(report)
    expect(page.locator(".files .fault").first).to_contain_text("Đăng nhập", use_inner_text=True)
    page.locator("#form button.main").first.click()
    expect(page.locator("#told")).to_contain_text("chưa gửi")
    desks.open_key(page, "CBG")
    expect(page.locator(".files li").first).to_contain_text("✓", use_inner_text=True)
    assert page.locator(".files .fault").count() == 0
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator("#review [data-sha256]").first).to_be_attached()
    page.locator("#review [data-sha256]").first.click()
    expect(page.locator("#file-status")).to_contain_text("bao-cao.pdf")
    click_on(page, "Sửa lại")
    sign(page, tmp_path / "review.png")

    [reported] = [one for one in desks.recorded_data(u.ReportSubmittedV2) if one.unit == "CBG"]
    assert [one.sha256 for one in reported.data.evidence] == [
        sha256(report.read_bytes()).hexdigest()
    ]


def test_who_asks_for_the_review_during_an_upload_gets_it_with_the_file(
    desks: Desks, page: Page
) -> None:
    page.goto(f"{desks.box.site}/ban-lam-viec/DBN")
    desks.open_key(page, "DBN")
    open_form(page, "Nộp báo cáo: Báo cáo năm")
    page.evaluate(
        "(() => { const field = document.getElementById('o-evidence'), chosen = new DataTransfer();"
        " chosen.items.add(new File(['%PDF-1.7 on its way'], 'bao-cao.pdf')); field.files = chosen.files;"
        " field.dispatchEvent(new Event('change', { bubbles: true }));"
        " document.querySelector('#form button.main').click(); })()"
    )
    expect(page.locator("#review [data-sha256]").first).to_be_attached()
    assert "bao-cao.pdf" in page.locator("#review").inner_text()


def test_a_unit_reports_with_two_files_and_scores_itself(
    desks: Desks, page: Page, tmp_path: Path
) -> None:
    desks.play_until("SLA", "thidua.units.report-submitted.v1", kind="yearly")
    report = tmp_path / "Báo cáo của chị Hoa.pdf"
    report.write_bytes(b"%PDF-1.7\n" + bytes(3000))
    annex = tmp_path / "Phụ lục.pdf"
    annex.write_bytes(b"%PDF-1.7\n" + bytes(4000))
    desks.sit_down(page, "SLA")
    page.goto(f"{desks.box.site}/ban-lam-viec/SLA")
    screenshot(page, tmp_path / "5-duties.png")
    open_form(page, "Nộp báo cáo: Báo cáo năm")
    page.locator("#o-summary").fill("Hoàn thành các chỉ tiêu năm 2020")
    page.locator("#o-evidence").set_input_files(report)
    # The first is still on its way.
    page.locator("#o-evidence").set_input_files(annex)
    expect(page.locator(".files li", has_text="✓")).to_have_count(2)
    mistake = tmp_path / "Nhầm.pdf"
    mistake.write_bytes(b"%PDF-1.7\n" + bytes(5000))
    page.locator("#o-evidence").set_input_files(mistake)
    reference = page.locator(".files li", has_text="Nhầm.pdf").locator("input").input_value()
    on_other_draft = "(text) => import('/ban-lam-viec/tep/drafts.js').then((m) => m.keepDraft('SLA/other.0', [['evidence', text]]))"
    page.evaluate(on_other_draft, reference)
    page.get_by_role("button", name="Bỏ Nhầm.pdf").click()
    expect(page.locator(".files li.help")).to_contain_text("bản nháp khác còn dùng")
    assert not desks.recorded_data(u.EvidenceDeleted)
    page.evaluate(on_other_draft, "")
    page.locator("#o-evidence").set_input_files(mistake)
    with page.expect_response(lambda r: r.request.method == "DELETE" and r.ok):
        page.get_by_role("button", name="Bỏ Nhầm.pdf").click()
    [tombstone] = desks.recorded_data(u.EvidenceDeleted)
    assert tombstone.data.sha256 == sha256(mistake.read_bytes()).hexdigest()
    screenshot(page, tmp_path / "6-report.png")
    sign(page, tmp_path / "7-report-review.png")
    [reported] = [
        one
        for one in desks.recorded_data(u.ReportSubmittedV2)
        if one.unit == "SLA" and one.data.kind == "yearly"
    ]
    assert [one.sha256 for one in reported.data.evidence] == [
        sha256(one.read_bytes()).hexdigest() for one in (report, annex)
    ]
    assert "Hoa" not in reported.data.evidence[0].name

    page.goto(f"{desks.box.site}/ban-lam-viec/SLA")
    open_form(page, "Tự chấm điểm")
    scores = next(
        line.data["marks"]
        for line in read_scenario(SEED).lines
        if (line.publisher, line.type) == ("SLA", "thidua.units.score-sheet-submitted.v1")
    )
    for place, mark in enumerate(scores):
        id_ = f"o-marks-{place}-points"
        if page.locator(f"#{id_}").input_value() == "":
            page.locator(f"#{id_}").fill(mark["points"].replace(".", ","))
        if "note" in mark:
            page.locator(f"#o-marks-{place}-note").fill(mark["note"])
    assert "Đã điền 12/12" in page.locator("#sum").inner_text()
    screenshot(page, tmp_path / "8-scores.png")
    sign(page, tmp_path / "9-scores-review.png")
    [sheet] = [one for one in desks.recorded_data(u.ScoreSheetSubmitted) if one.unit == "SLA"]
    assert [format_points(mark.points) for mark in sheet.data.marks][:3] == [
        mark["points"] for mark in scores[:3]
    ]


def test_a_signed_paper_comes_back_and_the_desk_alone_says_who_signed_it(
    desks: Desks, page: Page, tmp_path: Path
) -> None:
    paper = tmp_path / "dang-ky.pdf"
    paper.write_bytes(in_thread(signed, "Giám đốc"))
    desks.sit_down(page, "HGI")
    page.goto(str(page.evaluate("document.querySelector('a[href*=\"/paper-attached.\"]').href")))
    page.locator("#o-document").set_input_files(paper)
    expect(page.locator(".files li").first).to_contain_text("✓", use_inner_text=True)
    sign(page, tmp_path / "10-paper-review.png")

    page.goto(f"{desks.box.site}/ban-lam-viec/HGI")
    page.locator("[data-signatures]").first.click()
    expect(page.locator("#file-status")).to_contain_text(SIGNER)
    assert "nơi cấp chưa được kiểm chứng" in page.locator("#file-status").inner_text()
    screenshot(page, tmp_path / "11-who-signed.png")
    page.goto(f"{desks.box.site}/nam/{desks.box.scenario.first_cycle}/van-ban")
    assert (
        "chữ ký số nguyên vẹn, nơi cấp chưa được kiểm chứng"
        in page.locator("#noi-dung").inner_text()
    )
    assert SIGNER not in page.locator("#noi-dung").inner_text()


ANSWERED_ONCE: Final = """(() => {
  const real = window.fetch;
  window.fetch = (where, how) => {
    if (how?.method !== "HEAD") return real(where, how);
    window.fetch = real;
    return Promise.resolve(new Response("no words of the door", { status: wrong }));
  };
})()"""


@pytest.mark.parametrize(("status", "ends"), [(500, False), (400, False), (413, True)])
@pytest.mark.usefixtures("allow_errors")
def test_an_upload_goes_on_after_a_cut_connections_answer_and_ends_with_a_proxys(
    desks: Desks, page: Page, status: int, ends: bool
) -> None:
    stores(desks, page, 2000 + status)
    page.evaluate(f"window.wrong = {status}; 0")
    page.evaluate(ANSWERED_ONCE)
    told = page.evaluate(f"{STORED}.then(() => 'stored', ({{ problem }}) => problem.code)")
    assert told == ("UPLOAD_STANDS_STILL" if ends else "stored")


def sign(page: Page, picture: Path) -> None:
    """Check what was filled in, sign it, and see that it is recorded."""
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator("#sign")).to_be_enabled()
    screenshot(page, picture)
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi")
