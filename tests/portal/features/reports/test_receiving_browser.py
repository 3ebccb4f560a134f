"""Senders and receivers in two clusters and two years, in a browser without the functions that old ones lack."""

import json
import zipfile

import pytest
from playwright.sync_api import expect

from tests.portal.support.sitting import open_key
from tests.portal.support.two_clusters import FIRST, OLD_SCORE_DRAFT, OLD_SCORE_FORM, two_clusters
from tests.shared.server.browser.actions import follow
from tests.shared.server.browser.threads import browser_sandbox
from tests.support.clock import unix_time
from thidua.client.door_client import DoorClient
from thidua_server.service.embedded_redis import LOOPBACK

pytestmark = pytest.mark.desk

DESK = "/ban-lam-viec"
OLD_BROWSER = """
delete HTMLFormElement.prototype.requestSubmit; delete AbortSignal.timeout;
delete String.prototype.isWellFormed; delete Array.prototype.toSorted;
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with browser_sandbox(two_clusters(), tmp_path_factory.mktemp("receiving")) as box:
        door = DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        yield box, player._publishers
        door.close()


@pytest.fixture
def sit_down(site, page):
    """Provide a function that opens a page with the key of a unit or authority unlocked."""
    box, publishers = site
    page.add_init_script(OLD_BROWSER)

    def open_as(code, path=None):
        page.goto(f"{box.site}{DESK}/{code}")
        signer = publishers[code]
        open_key(page, box.founding.root.verifying_key.spki, signer.key, signer.kid, signer.source)
        if path:
            page.goto(f"{box.site}{path}")

    return open_as


def open_task(page, event):
    page.goto(page.locator(f'a[href*="/{event}."]').last.evaluate("link => link.href"))


def attach_and_sign(page, file):
    page.locator(".files input[type=file]").first.set_input_files(file)
    expect(page.locator(".files li").first).to_contain_text("✓")
    review_and_sign(page)


def review_and_sign(page):
    follow(page.locator("#form button.main"))
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi")


def download(page, control):
    with page.expect_download() as started:
        control.click()
    return started.value


@pytest.mark.usefixtures("allow_errors")
def test_each_submission_is_opened_by_its_receiver_and_not_by_another_cluster(
    page, sit_down, tmp_path
):
    report, dossier = tmp_path / "Nguyen Van A.pdf", tmp_path / "to-trinh.pdf"
    report.write_bytes(b"%PDF-1.7 report")
    dossier.write_bytes(b"%PDF-1.7 dossier")
    sit_down("SOB")
    open_task(page, "report-submitted")
    attach_and_sign(page, report)
    follow(page.locator("#receipt"))
    receipt = page.url
    sit_down("SOD")
    open_task(page, "dossier-submitted")
    attach_and_sign(page, dossier)

    page.goto(receipt)
    page.locator("a.file").click()
    expect(page.locator("#file-status")).not_to_contain_text("Đang lấy")
    expect(page.locator("#file-status")).to_contain_text("không", ignore_case=True)

    sit_down("SOA", f"/nam/{FIRST}/2024/don-vi/SOB")
    opened = download(page, page.locator("a.file"))
    assert opened.suggested_filename.startswith("SOB - Báo cáo ")
    assert opened.suggested_filename.endswith(" - 2024.pdf")
    assert opened.path().read_bytes() == report.read_bytes()
    sit_down("SOA", f"{DESK}/bao-cao/{FIRST}/2024")
    with zipfile.ZipFile(download(page, page.locator("[data-archive]")).path()) as archive:
        text, attachment = archive.namelist()
        assert attachment == text.replace(".docx", "-tep-1.pdf")
        assert archive.read(attachment) == report.read_bytes()

    sit_down("BNV", f"{DESK}/BNV/ho-so")
    opened = download(page, page.locator('a.file[data-file^="SOD"]'))
    assert opened.path().read_bytes() == dossier.read_bytes()
    # This dossier is late, so it cannot qualify.
    page.get_by_label("SOD, Kết quả").select_option("received")
    follow(page.get_by_role("button", name="Chọn “Đủ điều kiện”"))
    follow(page.locator("#form button.main"))
    page.get_by_label("Các giá trị này đều đúng").check()
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("(11)")


def test_over_plain_http_a_page_warns_and_still_restores_an_old_draft(site, page):
    address = site[0].site.replace(LOOPBACK, "so.example.vn")
    page.goto(f"{address}{DESK}/SOA")
    expect(page.locator("#browser-warning")).to_contain_text("https")
    draft = {"id": "draft-1", "at": unix_time() * 1000, "fields": list(OLD_SCORE_DRAFT.items())}
    page.evaluate(
        "([key, draft]) => localStorage.setItem(key, draft)",
        [f"thidua/draft/SOA/{OLD_SCORE_FORM}", json.dumps(draft)],
    )
    open_task(page, "score-sheet-submitted")
    expect(page.locator("#told")).to_contain_text("Đã lưu nháp")
    page.locator("#o-marks-0-points").fill("15")
    page.wait_for_function("""() => Object.values(localStorage).join().includes('"15"')""")

    page.goto(f"{address}{DESK}/SOA/{OLD_SCORE_FORM}")
    expect(page.locator("#leftovers")).to_contain_text("ba đợt thi đua")
    expect(page.locator("#o-marks-0-points")).to_have_value("15")
    expect(page.locator("#o-marks-1-note")).to_have_value("Theo báo cáo số 12")
    stored = page.evaluate("Object.entries(localStorage)")
    assert [json.loads(text)["id"] for key, text in stored if "/draft/" in key] == ["draft-1"]


def test_a_browser_inside_a_chat_app_is_told_before_typing(site, browser):
    with browser.new_context(
        user_agent="Mozilla/5.0 (iPhone) Mobile/15E148 Zalo iOS/502"
    ) as context:
        page = context.new_page()
        page.goto(f"{site[0].site}{DESK}/SOA")
        expect(page.locator("#browser-warning")).to_contain_text("Mở bằng trình duyệt")
