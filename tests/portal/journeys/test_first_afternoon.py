"""
One secretary enters last year into an empty ``thidua serve``, from the office's own files and by visible links only.

Set ``THIDUA_SCREENSHOTS`` to a folder to save a picture of each screen.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import zipfile
from collections import Counter
from decimal import Decimal
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import expect

from tests.portal.journeys import office_files as office
from tests.portal.screenshots import capture
from tests.portal.support.table_files import docx
from tests.shared.browser.axe import barriers
from tests.tools.serve.running import NAME, Served, thidua
from thidua.clock import WallClock, local_day
from thidua.testing.waiting import PATIENCE, wait_until

pytestmark = pytest.mark.page

YEAR = local_day(WallClock().now()).year - 1
MAX_CONFIRMATIONS = 15
PASSPHRASE = "bốn từ dễ nhớ"
BASIS = f"Quyết định số 34/QĐ-BVHTTDL ngày 05/01/{YEAR}"
SECOND_VERIFIER = Path(__file__).parents[3] / "shared" / "verifiers" / "verify.mjs"
CODES = re.compile(r"co-bo|bang-khen|truong-hoc|[0-9a-f]{64}|thidua\.\w+\.")
POLLING = re.compile(r"status of 503|status of 404 .*/tham-gia/\w+\.json")
"""The failed requests of pages that wait for the site to start, or for a new invitation to appear."""
CHAIR, CHAIR_BONUS = "Lai Châu", Decimal("1.5")
VOTES = {
    "Cờ thi đua của Bộ": {"Lào Cai": 7},
    "Bằng khen của Bộ trưởng": {"Lai Châu": 7, "Hà Giang": 6, "Cao Bằng": 3},
    "Bầu Cụm trưởng": {"Lào Cai": 7},
    "Bầu Cụm phó": {"Hà Giang": 7},
}


class User:
    """A person at one browser. ``effort`` counts what they do."""

    def __init__(self, page):
        self.page, self.main, self.effort = page, page.locator("main"), Counter()

    def click(self, name):
        controls = self.main.get_by_role("link", name=name)
        controls.or_(self.main.get_by_role("button", name=name)).first.click()
        self.page.wait_for_load_state()
        self.effort["clicks"] += 1

    def fill(self, field, text):
        self._field(field).fill(text)
        self.effort["typed fields"] += 1

    def choose(self, field, label):
        self._field(field).select_option(label=label)
        self.effort["clicks"] += 1

    def tick(self, field):
        self._field(field).check()
        self.effort["clicks"] += 1

    def attach(self, field, files):
        self._field(field).set_input_files(files)
        self.effort["file choices"] += 1

    def _field(self, field):
        return self.main.get_by_label(field).first if isinstance(field, str) else field

    def make_key(self):
        self.fill(self.page.locator("#first"), PASSPHRASE)
        self.fill(self.page.locator("#second"), PASSPHRASE)
        self.click("Tạo khóa")
        self.effort["confirmations"] += 1
        expect(self.page.locator("#joined")).to_be_visible()
        if self.page.locator("#must-save").is_visible():
            self.look("first-key", audit=True)
            self.click("Tải tệp khóa")
        self.click("Tiếp tục")

    def sign(self, screen):
        self.look(f"{screen}-review")
        self.click("Ký và nộp")
        self.effort["confirmations"] += 1
        expect(self.page.locator("#after")).to_be_visible()

    def submit(self, screen):
        self.look(screen, audit=True)
        self.click("Kiểm tra và xem lại")
        self.sign(screen)

    def cite(self, day, reference):
        self.fill(self.page.locator("#o-stated"), f"{day}/{YEAR}")
        self.fill("Số và ngày của văn bản gốc", f"{reference} ngày {day}/{YEAR}")

    def look(self, screen, *, audit=False):
        """Check that the screen shows no codes and, if *audit* is set, that it is accessible."""
        if folder := os.environ.get("THIDUA_SCREENSHOTS"):
            capture(self.page, Path(folder), screen)
        assert not audit or barriers(self.page) == [], screen
        assert CODES.findall(self.main.inner_text()) == [], screen

    def wait_for_text(self, text):
        """Reload until the page has *text*: the read models follow the log with a delay."""
        wait_until(lambda: text in self.main.inner_text() or (self.page.reload() and False), text)


def set_up(user, link):
    user.page.goto(link)
    user.fill(user.page.get_by_label("Tên cơ quan chủ trì"), NAME)
    user.click("Tiếp tục")
    user.make_key()
    user.look("checklist-empty", audit=True)

    user.click("Tiếp theo: Nhập danh sách đơn vị")
    user.attach(user.page.locator("#tep"), office.unit_list())
    user.click("Đọc và xem trước")
    user.fill("Căn cứ", BASIS)
    user.look("units", audit=True)
    user.click("Tiếp tục: xem lại và ký")
    user.sign("units")

    user.click("Tiếp tục thiết lập")
    user.click("Tiếp theo: Mở năm thi đua")
    user.tick("năm trước, nhập")
    user.click("Tiếp tục")
    user.choose("Cụm trưởng", office.unit_name(CHAIR))
    user.choose("Cụm phó", office.unit_name("Lào Cai"))
    user.fill("Căn cứ", BASIS)
    user.fill("Số lượng mỗi cụm", "1")
    user.submit("year")

    user.click("Tiếp tục thiết lập")
    user.click("Tiếp theo: Nhập bảng chấm điểm")
    user.attach(user.page.locator("#tep"), office.scoring_table())
    user.click("Đọc và xem trước")
    expect(user.main).to_contain_text(re.compile(r"Tiêu chí được chấm\s*40\s*Tổng điểm\s*100"))
    user.click("Tiếp tục: xem lại và ký")
    user.sign("scoring-table")
    user.click("Tiếp tục thiết lập")
    user.look("checklist-prepared")


def record_until_ranking(user):
    page = user.page
    user.click("Tiếp theo: Đăng ký thi đua và ký giao ước")
    user.cite("20/3", "Giao ước")
    for name, text in {"name_vi": "Lượt khách tăng", "measure": "%", "value": "8"}.items():
        user.fill(page.locator(f'[name="pledge/targets/0/{name}"]'), text)
    user.submit("pledge")

    user.click("Tiếp theo: Báo cáo năm")
    user.cite("30/10", "Sổ văn bản đến")
    report = office.upload("Báo cáo Cao Bằng.docx", docx("BÁO CÁO TỔNG KẾT"))
    user.attach(page.locator("tbody [type=file]").first, report)
    for on_paper in page.locator('[type=checkbox][name$="/received"]').all()[1:]:
        user.tick(on_paper)
    expect(user.main).to_contain_text("✓ đã lưu")
    user.submit("reports")

    user.click("Tiếp theo: Bảng tự chấm điểm")
    user.fill("Ngày nhận văn bản", f"30/10/{YEAR}")
    user.attach("Các tệp tự chấm", [office.score_workbook(name) for name in office.PROVINCES])
    user.submit("workbooks")

    user.click("Tiếp theo: Chấm chéo và chốt điểm")
    user.cite("10/11", "Biên bản chấm điểm")
    row = page.locator("tbody tr", has_text=CHAIR)
    user.fill(row.locator('[name$="/bonus"]'), vietnamese(CHAIR_BONUS))
    user.fill(row.locator('[name$="/reason"]'), "Làm Cụm trưởng")
    user.submit("closing")


def vietnamese(points):
    return f"{points:.1f}".replace(".", ",")


def assert_ranking(table):
    totals = {
        name: 100 - Decimal(lost) / 2 + CHAIR_BONUS * (name == CHAIR)
        for name, lost in office.LOST_HALF_POINTS.items()
    }
    rows = [
        re.compile(rf"^\s*{rank}\s*Sở VHTTDL {name}.*{vietnamese(totals[name])}", re.DOTALL)
        for rank, name in enumerate(sorted(totals, key=totals.get, reverse=True), 1)
    ]
    expect(table.locator("tbody tr")).to_have_text(rows)


def record_conference(user):
    user.click("Tiếp theo: Ghi kết quả hội nghị")
    user.fill("Ngày họp", f"21/11/{YEAR}")
    user.fill("Địa điểm", "Hội trường tỉnh Lai Châu")
    for question, votes in VOTES.items():
        heading = user.page.get_by_role("heading", name=question)
        card = user.main.locator(".card", has=heading)
        for name, count in votes.items():
            user.fill(card.get_by_label(f"{name}: Tán thành"), str(count))
    user.submit("conference")

    user.click("Biên bản hội nghị")
    user.wait_for_text(f"Hà Giang làm Cụm phó năm {YEAR + 1}")
    user.look("minutes")
    minutes = user.page.locator("article")
    assert_ranking(minutes.locator("table").first)
    text = minutes.inner_text()
    assert text.count(BASIS) == 1
    for passage in (
        f"ngày 21 tháng 11 năm {YEAR}",
        "Đại diện 7/7 đơn vị",
        f"Cờ thi đua của Bộ cho 01 đơn vị: {office.unit_name('Lào Cai')};",
        f"cho 02 đơn vị: {office.unit_name('Lai Châu')}; {office.unit_name('Hà Giang')};",
        "nhập thay",
    ):
        assert passage in text
    user.page.go_back()
    user.effort["clicks"] += 1


def send_proposals(user, folder):
    user.click("Gửi hồ sơ đề nghị")
    with user.page.expect_download() as download:
        user.click("Tải dự thảo tờ trình")
    draft = folder / download.value.suggested_filename
    download.value.save_as(draft)
    with zipfile.ZipFile(draft) as document:
        text = re.sub("<[^>]+>", "", document.read("word/document.xml").decode())
    assert all(part in text for part in ("TỜ TRÌNH", NAME, "Cờ thi đua của Bộ", "Bằng khen"))
    proposed = {name for name in office.PROVINCES if office.unit_name(name) in text}
    assert proposed == {"Lào Cai", "Lai Châu", "Hà Giang"}

    user.attach(user.page.locator("#o-submission"), draft)
    user.fill("Ngày gửi", f"25/11/{YEAR}")
    expect(user.main).to_contain_text("✓ đã lưu")
    user.submit("proposals")
    user.click("Về trang thiết lập")
    user.wait_for_text("Đã nhập xong năm này")
    user.look("checklist-finished")


def invite(secretary, province):
    secretary.click("Mời đơn vị và đồng nghiệp")
    secretary.tick(province)
    secretary.look("invite", audit=True)
    secretary.click("Ký và lập giấy mời")
    return secretary.page.locator(".invitation code").inner_text()


def dispute_own_scores(unit, link):
    unit.page.goto(link)
    unit.make_key()
    unit.look("unit-home", audit=True)
    expect(unit.main).not_to_contain_text("Vào hội nghị")
    unit.click("Xem, xác nhận nội dung được nhập thay")
    unit.look("unit-records", audit=True)
    row = unit.main.locator("tbody tr", has_text="tự chấm điểm")
    row.get_by_role("link", name="Kiến nghị").click()
    unit.page.wait_for_load_state()
    unit.fill(unit.main.locator('[name="reason"]'), "Đơn vị đã gửi bản sửa ngày 02/11")
    unit.submit("dispute")


def assert_log_verifies(served):
    archive, policy = served.data / "archive" / "archive", served.folder / "policy.txt"
    keys = json.loads((served.data / "secrets" / "founding" / "founded.json").read_bytes())
    policy.write_text(f"#root {keys['root_spki']}\nlog {keys['archive_vkey']}\nquorum none\n")
    position = httpx.get(f"{served.url}/v1/units", timeout=PATIENCE).json()["position"]
    wait_until(
        lambda: int((archive / "checkpoint").read_text().split("\n")[1]) >= position,
        "the archive to seal the whole log",
    )
    served.kill_all()
    first = thidua("verify", archive, "--policy", policy)
    second = subprocess.run(
        ["node", SECOND_VERIFIER, archive, policy], capture_output=True, text=True, check=False
    )
    for result in (first, second):
        assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.usefixtures("allow_errors")
def test_one_secretary_enters_last_year_and_a_unit_joins_and_disputes_an_entry(
    new_page, errors, tmp_path, record_property
):
    with Served(tmp_path) as served:
        served.start()
        secretary = User(new_page())
        set_up(secretary, served.setup_link())
        record_until_ranking(secretary)
        record_conference(secretary)
        send_proposals(secretary, tmp_path)
        secretary.click("Xem bảng xếp hạng")
        assert_ranking(secretary.main.get_by_role("table", name="Bảng xếp hạng"))
        expect(secretary.main).not_to_contain_text("đang có kiến nghị")
        secretary.look("ranking")
        record_property("effort", dict(secretary.effort))
        assert secretary.effort["confirmations"] <= MAX_CONFIRMATIONS

        secretary.page.go_back()
        dispute_own_scores(User(new_page()), invite(secretary, "Sơn La"))
        secretary.click(NAME)
        secretary.wait_for_text("1 kiến nghị chờ trả lời")
        secretary.look("authority-home")
        secretary.click("1 kiến nghị chờ trả lời")
        expect(secretary.main).to_contain_text("Trả lời Sở VHTTDL Sơn La")
        secretary.look("disputes")
        secretary.click("Xem bảng xếp hạng")
        secretary.wait_for_text("Kết quả đang có kiến nghị")
        expect(secretary.main).to_contain_text("Sơn La")
        secretary.look("ranking-contested")
        assert [error for error in errors if not POLLING.search(error)] == []
        assert_log_verifies(served)
