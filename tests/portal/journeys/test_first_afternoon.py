"""
One secretary enters last year into an empty ``thidua serve``, from the office's own files and by visible links only.

Set ``THIDUA_SCREENSHOTS`` to a folder to save a picture of each screen.
"""

import json
import re
import subprocess
import zipfile
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import expect

from tests.portal.journeys import office_files as office
from tests.portal.journeys.user import POLLING, User, set_up
from tests.support.clock import this_year
from tests.support.waiting import PATIENCE
from tests.tools.running.running import Served, thidua

pytestmark = pytest.mark.page

YEAR = this_year() - 1
AIMS = {"last year": (40, 4), "correction": (5, 1), "second year": (7, 1)}
"""
The most clicks and signatures for each task. Choosing a file or an option counts as a click.

The second year has no deadlines, and one of its clicks confirms that.
"""
BASIS = f"Quyết định số 215/QĐ-UBND ngày 10/02/{YEAR}"
SECOND_VERIFIER = Path(__file__).parents[3] / "shared" / "verifiers" / "verify.mjs"
FIRST, SECOND, THIRD, *_ = office.RANKING
VOTES = {
    "Cờ thi đua": {FIRST: 10},
    "Bằng khen": {SECOND: 9, THIRD: 6},
    "Bầu Khối trưởng": {FIRST: 10},
    "Bầu Khối phó": {THIRD: 10},
}


def enter_until_ranking(user):
    user.click("Nhập từ Excel, Word")
    user.import_file("units", office.unit_list())
    user.fill(user.page.locator("#o-basis"), BASIS)
    user.click("Tiếp tục")
    user.sign("units")
    user.click("Tiếp tục")
    user.wait_for_text(f"Nhập lại năm {YEAR}")
    user.look("home")

    user.click(f"Nhập lại năm {YEAR}")
    # A test can fill in the page and leave it before its scripts have arrived.
    expect(user.page.locator("body.workspace.ready")).to_be_attached()
    user.fill("Văn bản căn cứ", BASIS)
    user.fill("Ngày thông qua quy chế", f"5/3/{YEAR}")
    user.choose(user.main.locator('[name="lanh-dao/0"]'), office.UNITS[0])
    user.choose(user.main.locator('[name="lanh-dao/1"]'), office.UNITS[1])
    user.fill("Tên gọi đơn vị đứng đầu", "Khối trưởng")
    user.fill("Tên gọi cấp phó", "Khối phó")
    user.main.get_by_label(re.compile("^Bằng khen.*không bỏ phiếu")).uncheck()
    user.effort["clicks"] += 1
    user.fill_draft_from("scoring-table", office.scoring_table(YEAR))
    user.look("rules", audit=True)
    user.click("Điểm")
    user.fill_draft_from("sheet", office.consolidated_sheet(YEAR))
    user.fill("Chốt điểm và xếp hạng ngày", f"10/12/{YEAR}")
    assert_grid(user, office.total)
    user.look("scores", audit=True)


def assert_grid(user, total):
    """Check the agreed totals of the Scores tab, whose units are in the order of its headings."""
    units = user.main.locator("thead tr").first.get_by_role("link").all_inner_texts()
    assert sorted(units) == sorted(office.UNITS)
    cells = user.main.locator("tr.total").first.locator("td")
    for place, unit in enumerate(units, 1):
        expect(cells.nth(2 * place)).to_have_text(f"{total(unit).normalize():f}".replace(".", ","))


def enter_conference(user):
    user.click("Hội nghị")
    user.fill("Ngày họp", f"18/12/{YEAR}")
    user.fill("Địa điểm", "Hội trường Sở Tài chính")
    for question, votes in VOTES.items():
        for unit, count in votes.items():
            user.fill(
                user.main.get_by_label(re.compile(f"^{question}.*: {unit}, tán thành")).last,
                str(count),
            )
    expect(user.main.get_by_text("✓ Đạt")).to_have_count(5)
    user.submit("conference", f"Biên bản số 9/BB-KTĐ ngày 18/12/{YEAR}")

    user.click("Biên bản hội nghị")
    user.wait_for_text(f"{THIRD} làm Khối phó năm {YEAR + 1}")
    user.look("minutes")
    text = user.page.locator("article").inner_text()
    for passage in (
        f"ngày 18 tháng 12 năm {YEAR}",
        "10/10 đơn vị",
        f"cho 01 đơn vị: {FIRST}",
        "Sở Nội vụ",
    ):
        assert passage in text
    user.page.go_back()
    user.effort["clicks"] += 1


def send_proposals(user, folder):
    user.click("Khen thưởng")
    user.click("Tải dự thảo tờ trình")
    signer = user.main.locator("#to-trinh").get_by_label(f"Người ký: {office.UNITS[0]}")
    user.fill(signer, "Bà Zxq Thị A")
    # The browser keeps the name.
    user.page.reload()
    with user.page.expect_download() as download:
        user.main.locator("#to-trinh").get_by_role("button", name="Tải bản Word").click()
    user.page.go_back()
    user.effort["clicks"] += 2
    draft = folder / download.value.suggested_filename
    download.value.save_as(draft)
    with zipfile.ZipFile(draft) as document:
        text = re.sub("<[^>]+>", "", document.read("word/document.xml").decode())
    assert all(
        part in text for part in ("TỜ TRÌNH", "Cờ thi đua", "Bằng khen", FIRST, SECOND, THIRD)
    )
    assert office.RANKING[-1] not in text
    assert "Zxq Thị A" in text

    user.attach("Tờ trình đã ký", draft)
    expect(user.page.locator("#to-review")).to_be_enabled()
    user.fill("Ngày gửi", f"22/12/{YEAR}")
    user.submit("awards")


def correct_a_score(user):
    unit = office.RANKING[-1]
    user.click("Điểm")
    user.fill(user.main.get_by_label(re.compile(f"^{unit}, .*Khối chấm")).first, "280")
    user.submit("correction", "Gõ nhầm so với bảng gốc")
    lost = office.points(unit, 300)[1] - 280
    assert_grid(user, lambda other: office.total(other) - lost * (other == unit))


def open_next_year(user):
    user.click(re.compile(f"(Mở năm|Năm) {YEAR + 1}"))
    user.click("Quy chế")
    user.submit("second-year", BASIS)
    expect(
        user.main.locator('[name="lanh-dao/0"] :checked, [data-slot="lanh-dao/0"]').first
    ).to_contain_text(FIRST)


def invite(secretary, unit):
    secretary.click("Tiến độ")
    secretary.click(office.AUTHORITY)
    secretary.look("home-running", audit=True)
    secretary.click("Mời đơn vị")
    secretary.tick(unit)
    secretary.click("Ký và lập giấy mời")
    return secretary.page.locator(".invitation code").inner_text()


def score_itself_on_a_phone(unit, link):
    unit.page.set_viewport_size({"width": 360, "height": 740})
    unit.page.goto(link)
    unit.make_key()
    unit.look("unit-home", audit=True)
    year = unit.main.locator("section", has_text=f"năm {YEAR + 1}")
    year.locator('a[href*="/diem?viec=tu-cham"]', has_text="Tự chấm điểm").first.click()
    expect(unit.page.locator("body.ready")).to_be_attached()
    for field in unit.main.get_by_label(re.compile(r"\d: tự chấm$")).all():
        unit.fill(field, "50")
    unit.fill(unit.main.get_by_label(re.compile("Có mô hình mới.*: tự chấm")).first, "15")
    unit.fill(
        unit.main.get_by_label(re.compile("Có mô hình mới.*: lý do")).first,
        "Mô hình một cửa điện tử",
    )
    total = unit.main.locator("tr.total").first
    expect(total).to_contain_text("365")
    assert unit.page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0
    task = unit.page.url
    expect(unit.page.locator(":is(#sign, #to-review):visible")).to_be_enabled()
    # Before the season of the scores, a review asks whether they belong to this year.
    if unit.page.locator("#to-review").is_visible():
        unit.click("Xem lại và ký")
        unit.sign("self-score")
    else:
        unit.page.locator("#sign").click()
        expect(unit.page.locator("#receipt")).to_be_visible()
    unit.page.goto(task)
    expect(total).to_contain_text("365")
    expect(unit.page.locator("#sign")).to_be_disabled()


def assert_log_verifies(served):
    archive, policy = served.data / "archive" / "archive", served.folder / "policy.txt"
    keys = json.loads((served.data / "secrets" / "founding" / "founded.json").read_bytes())
    policy.write_text(f"#root {keys['root_spki']}\nlog {keys['archive_vkey']}\nquorum none\n")
    position = httpx.get(f"{served.url}/v1/status", timeout=PATIENCE).json()["position"]
    served.wait_until_verifiable(position)
    served.kill_all()
    first = thidua("verify", archive, "--policy", policy)
    second = subprocess.run(
        ["node", SECOND_VERIFIER, archive, policy], capture_output=True, text=True, check=False
    )
    for result in (first, second):
        assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.usefixtures("allow_errors")
def test_a_secretary_enters_and_corrects_last_year_and_a_unit_scores_itself_in_the_next(
    new_page, errors, tmp_path, record_property
):
    with Served(tmp_path) as served:
        served.start()
        secretary, effort = User(new_page()), {}
        set_up(secretary, served.setup_link())
        enter_until_ranking(secretary)
        enter_conference(secretary)
        send_proposals(secretary, tmp_path)
        effort["last year"] = secretary.spent()
        correct_a_score(secretary)
        effort["correction"] = secretary.spent()
        open_next_year(secretary)
        effort["second year"] = secretary.spent()
        record_property("clicks and signatures", effort)
        for task, (clicks, signatures) in effort.items():
            assert (clicks <= AIMS[task][0], signatures <= AIMS[task][1]) == (True, True), effort

        score_itself_on_a_phone(User(new_page()), invite(secretary, office.RANKING[4]))
        assert [error for error in errors if not POLLING.search(error)] == []
        assert_log_verifies(served)
