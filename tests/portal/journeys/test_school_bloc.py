"""A bloc of schools gets its ranking, classes and awards from its own files, with nothing retyped."""

import re

import pytest
from playwright.sync_api import expect

from tests.portal.journeys import school_bloc
from tests.portal.journeys.user import POLLING, User
from tests.support.waiting import wait_until
from tests.tools.running.running import Served

pytestmark = pytest.mark.page

RANKING = [
    ["1", "Chuyên Vân Sơn", "923,5", "40,0", "0,0", "963,5", "Xuất sắc"],
    ["2", "Bình Khê", "912,5", "20,0", "0,0", "932,5", "Xuất sắc"],
    ["3", "Số 1 Kim Giang", "908,0", "10,0", "0,0", "918,0", "Xuất sắc"],
    ["4", "Hòa Phong", "884,5", "10,0", "0,0", "894,5", "Tốt"],
    ["5", "PTDTNT THPT tỉnh", "883,5", "0,0", "0,0", "883,5", "Tốt"],
    ["6", "Đông Lâm", "871,5", "0,0", "2,0", "869,5", "Tốt"],
    ["7", "Tân Lộc", "862,0", "0,0", "10,0", "852,0", "Tốt"],
    ["8", "Số 2 Kim Giang", "843,0", "0,0", "4,0", "839,0", "Khá"],
    ["9", "Nậm Sài", "817,0", "10,0", "2,0", "825,0", "Khá"],
]
PRIZE, MODEL = "Có học sinh đạt giải quốc gia", "Có mô hình mới được Sở công nhận"
LATE = "Nộp báo cáo chậm (trừ 2 điểm/lần)"
DETAILS = [
    ["Chuyên Vân Sơn", PRIZE, "30,0", ""],
    ["Chuyên Vân Sơn", MODEL, "10,0", ""],
    ["Bình Khê", PRIZE, "10,0", ""],
    ["Bình Khê", MODEL, "10,0", ""],
    ["Số 1 Kim Giang", PRIZE, "10,0", ""],
    ["Hòa Phong", MODEL, "10,0", ""],
    ["Đông Lâm", LATE, "", "2,0"],
    ["Tân Lộc", "Có viên chức bị kỷ luật (trừ 10 điểm/người)", "", "10,0"],
    ["Số 2 Kim Giang", LATE, "", "4,0"],
    ["Nậm Sài", MODEL, "10,0", ""],
    ["Nậm Sài", LATE, "", "2,0"],
    ["Tổng cộng", "", "90,0", "18,0"],
]


def short(text):
    return re.sub(r"Trường (THCS ?(&|và) ?)?(THPT )?", "", text).strip()


def rows_of(page, heading):
    rows = page.locator("article table", has_text=heading).locator("tr").all()[1:]
    return [[*map(short, row.locator("th, td").all_inner_texts())] for row in rows]


@pytest.mark.usefixtures("allow_errors")
def test_the_files_of_a_school_bloc_give_its_ranking_and_its_awards(new_page, errors, tmp_path):
    with Served(tmp_path) as served:
        served.start()
        user = User(page := new_page())
        school_bloc.enter_year(user, served.setup_link())
        year = page.url

        user.click("Biên bản hội nghị")
        user.wait_for_text("Hòa Phong làm Khối phó năm học 2026–2027")
        minutes = short(page.locator("article").inner_text())
        for passage in (
            "ngày 12 tháng 6 năm 2026",
            "cho 01 đơn vị: Chuyên Vân Sơn",
            "cho 02 đơn vị: Bình Khê; Số 1 Kim Giang",
            "Giấy khen cho 02 đơn vị: Hòa Phong; PTDTNT THPT tỉnh",
            "Chuyên Vân Sơn làm Khối trưởng năm học 2026–2027",
        ):
            assert passage in minutes, minutes

        page.goto(re.sub("bien-ban-hoi-nghi.*", "xep-hang/ca-nam", page.url))
        user.look("school-ranking")
        assert rows_of(page, "Xếp loại") == RANKING
        assert rows_of(page, "Nội dung") == DETAILS
        [request_for_source] = (error for error in errors if not POLLING.search(error))
        assert "status of 422" in request_for_source

        page.goto(year)
        correct_five_values(user)


def sign_as_typing_error(user):
    user.click("Xem lại và ký")
    # A checkbox on the review, or a button where an ordinary correction would first need a file.
    user.main.locator('[name="ky/go-nham"], [data-key="ky/go-nham"]').click()
    user.effort["clicks"] += 1
    expect(user.main.get_by_label("của bản gốc đã ký")).to_be_visible()
    user.sign("school-typing-error", "Biên bản số 05/BB-KTĐ")
    user.click("Về năm thi đua")
    wait_until(
        lambda: (
            "Kết quả cần xem lại" not in user.main.inner_text() or (user.page.reload() and False)
        ),
        "the read models to reach the end of the correction",
    )
    return user.spent()


def correct_five_values(user):
    def field(pattern):
        return user.main.get_by_label(re.compile(pattern)).last

    user.spent()
    user.click("Điểm")
    user.fill(
        user.main.locator('[name^="cum-cham/"][name$="/I.1.1"][aria-label*="Đông Lâm"]'), "77,5"
    )
    efforts = [sign_as_typing_error(user)]

    user.click("Hội nghị")
    user.fill("Ngày họp", "13/6/2026")
    efforts.append(sign_as_typing_error(user))

    user.choose(field("Nậm Sài: dự họp"), "Vắng")
    for question, votes in school_bloc.VOTES.items():
        for school, count in votes.items():
            if right := {9: "8", 7: "6"}.get(count):
                user.fill(field(f"^{question}.*: .*{school}, tán thành"), right)
    efforts.append(sign_as_typing_error(user))

    user.click("Quy chế")
    user.fill(
        user.main.locator('input[value="Trường PTDTNT THPT tỉnh"]').first,
        "Trường PTDTNT THPT tỉnh Vân Sơn",
    )
    efforts.append(sign_as_typing_error(user))
    # A tick confirms the attendance, and another the short name that follows the new one.
    assert efforts == [(5, 1), (5, 1), (6, 1), (6, 1)]

    user.click("Điểm")
    user.fill(
        user.main.locator(f'[name^="cum-cham/"][aria-label*="Hòa Phong"][aria-label*="{PRIZE}"]'),
        "30",
    )
    user.click("Xem lại và ký")
    expect(user.page.locator("#sign")).to_be_enabled()
    expect(user.main).not_to_contain_text("Tôi gõ nhầm")
    user.sign("school-change", "Bổ sung điểm thưởng")
    user.click("Về năm thi đua")
    user.wait_for_text("Kết quả cần xem lại")
    user.click("Xem bảng xếp hạng đã công bố")
    for text in ("924,5", "870,5", "PTDTNT THPT tỉnh Vân Sơn"):
        user.wait_for_text(text)
