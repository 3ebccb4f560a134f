"""The steps in which a secretary enters the school year 2025–2026 of an invented bloc of nine schools, from its own files."""

import re
from pathlib import Path

from playwright.sync_api import expect

FILES = Path(__file__).with_name("school_bloc_files")
AUTHORITY = "Sở Giáo dục và Đào tạo tỉnh Vân Sơn"
BASIS = "Quy chế số 02/QC-KTĐ ngày 25/9/2025"
FLAG, MERIT = "Cờ thi đua của UBND tỉnh", "Bằng khen của Chủ tịch UBND tỉnh"
VOTES = {
    FLAG: {"Chuyên Vân Sơn": 9},
    MERIT: {"Bình Khê": 9, "Số 1 Kim Giang": 7, "Hòa Phong": 2},
    "Bầu Khối trưởng": {"Chuyên Vân Sơn": 9},
    "Bầu Khối phó": {"Hòa Phong": 8},
}


def enter_year(user, link):
    """Set an empty server up from its *link*, and sign the year up to the end of the conference."""
    enter_schools(user, link)
    enter_rules(user)
    user.click("Điểm")
    user.fill_draft_from("school-sheet", FILES / "tong-hop-diem.xlsx")
    user.fill("Chốt điểm và xếp hạng ngày", "5/6/2026")
    user.look("school-scores")
    enter_conference(user)
    user.click("Xem lại và ký")
    # The secretary's own school is among those that she scores.
    user.attach("cần có tệp văn bản gốc", FILES / "tong-hop-diem.xlsx")
    user.sign("school-year", "Biên bản số 05/BB-KTĐ ngày 12/6/2026")
    user.click("Về năm thi đua")


def cell(user, key):
    return user.main.locator(f'[name="{key}"]')


def enter_schools(user, link):
    user.page.goto(link)
    user.fill(user.page.get_by_label("Tên cơ quan chủ trì"), AUTHORITY)
    user.fill(user.page.get_by_label("Cơ quan giữ sổ"), "Trường THPT Bình Khê")
    user.click("Tiếp tục")
    user.make_key()
    user.click("Nhập từ Excel, Word")
    user.attach(user.page.locator("#tep"), FILES / "danh-sach-don-vi.docx")
    expect(user.page.locator("#tiep")).to_be_enabled()
    user.fill(user.page.locator("#o-basis"), BASIS)
    user.fill(user.page.locator("#o-valid_from"), "01/09/2025")
    user.page.locator("#tiep").click()
    user.sign("schools")
    user.click("Tiếp tục")
    user.wait_for_text("Nhập lại năm")


def enter_rules(user):
    # The home page links only to the years around today, and the files are of a fixed one.
    offered = user.main.get_by_role("link", name="Nhập lại năm").first.evaluate("link => link.href")
    user.page.goto(re.sub(r"\d{4}/quy-che", "2025/quy-che", offered))
    user.choose("Năm thi đua tính theo", "Năm học 2025–2026")
    user.fill("Văn bản căn cứ", BASIS)
    user.fill("Ngày thông qua quy chế", "25/9/2025")
    for place, school in enumerate(("Bình Khê", "Chuyên Vân Sơn")):
        officer = cell(user, f"lanh-dao/{place}")
        user.choose(officer, officer.locator("option", has_text=school).inner_text())
    user.fill("Tên gọi đơn vị đứng đầu", "Khối trưởng")
    user.fill("Tên gọi cấp phó", "Khối phó")
    leadership = user.main.get_by_label("Cách chọn lãnh đạo năm sau")
    user.choose(leadership, leadership.locator("option", has_text="bầu").first.inner_text())
    user.fill(cell(user, "danh-hieu/tap-the-xuat-sac/ten"), "")
    for row, title, places in (("+", FLAG, "1"), ("+1", MERIT, "2")):
        user.fill(cell(user, f"danh-hieu/{row}/ten"), title)
        user.fill(cell(user, f"danh-hieu/{row}/cap"), "Chủ tịch Ủy ban nhân dân tỉnh Vân Sơn")
        user.fill(f"{title}: số lượng", places)
    user.click("Nhập từ tệp")
    user.attach(user.page.locator("#tep"), FILES / "bang-tieu-chi.docx")
    # The sentence about the awards is the one thing that the import does not apply.
    expect(user.main).to_contain_text("Chưa hiểu “Khối đề nghị 01 Cờ thi đua")
    user.look("school-table")
    user.page.locator("#tiep").click()
    expect(user.page.locator("body.workspace.ready")).to_be_attached()
    user.look("school-rules", audit=True)


def enter_conference(user):
    user.click("Hội nghị")
    user.fill("Ngày họp", "12/6/2026")
    user.fill("Địa điểm", "Trường THPT Bình Khê")
    for question, votes in VOTES.items():
        for school, count in votes.items():
            label = re.compile(f"^{question}.*: .*{school}, tán thành")
            user.fill(user.main.get_by_label(label).last, str(count))
    for school in ("Hòa Phong", "PTDTNT"):
        user.tick(user.main.get_by_label(re.compile(f"^(?=.*Giấy khen).*{school}")))
    expect(user.main.get_by_text("✓ Đạt")).to_have_count(5)
