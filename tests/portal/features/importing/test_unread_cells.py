"""Filled cells, headings and sheets' names that are not read need a choice."""

import random

import pytest

from services.portal.staff_honours.reading import Reading, find_staff_tables
from services.portal.staff_honours.workbook import write_workbook
from tests.portal.features.importing.known_files import FILES, RULES, staff, units
from tests.portal.staff_honours import generated
from tests.portal.staff_honours.example import edited, to_xlsx
from tests.portal.support.imports import (
    account_of,
    choices,
    read_awards,
    read_criteria,
    reviewed,
    unread_texts,
)
from tests.portal.support.table_files import pasted, rows_of
from tests.support.seeds import seeds

pytestmark = pytest.mark.slow

HEADINGS = ("Ghi chú", "Ý kiến lãnh đạo", "Kết luận của Hội đồng", "Đề nghị", "Zorg", "")
WORDS = ("không", "xét", "đang", "chờ", "zorg", "đã", "rút", "hồ sơ", "lần", "sau")
STAFF = "STT|Họ và tên|Xếp loại 2026|{}\n1|Lê Văn An|HTTNV|{}\n2|Hồ Thị Bé|HTTNV|{}"
AWARDS = "STT|Đơn vị|Năm|{}\n{}\n1|Xã A|2024|Cờ thi đua"


def review_of(read, source, answers=None):
    return reviewed(read, pasted(rows_of(source)), answers)


def carelessly(read, file):
    """Return the review at which pressing the button ends or stops."""
    review = reviewed(read, file)
    while review.doubts and not choices(review):
        review = reviewed(read, file, review.confirmed)
    return review


@pytest.mark.search
@pytest.mark.parametrize("heading", HEADINGS)
@pytest.mark.parametrize(("read", "source"), FILES.values(), ids=FILES)
def test_a_column_of_arbitrary_remarks_is_kept_or_needs_a_choice(read, source, heading):
    read(account := account_of(pasted(rows_of(source))))
    table = account.tables[0]
    items = [row.index for row in table.body if table.role_of(row.index) == "so-lieu"]
    for seed in seeds(1):
        draw = random.Random(f"{seed}{heading}{source}")
        remark, at = " ".join(draw.sample(WORDS, 3)), draw.choice(items)
        rows = [[*row, *[""] * (table.grid.width + 1 - len(row))] for row in rows_of(source)]
        rows[table.header.top][-1], rows[at][-1] = heading, remark
        review = carelessly(read, pasted(rows))
        places = (one.problem.place for one in choices(review))
        is_asked = any(place and place.column == len(rows[0]) - 1 for place in places)
        assert is_asked or remark in repr(review.result), (seed, remark, at)


def test_a_column_is_one_choice_with_its_distinct_values_and_their_rows():
    more = "\n3|Tô Văn Cư|HTTNV|-\n4|Vũ Thị Dư|HTTNV|Không xét\n5|Hà Văn Em|HTTNV|"
    [choice] = choices(review_of(staff, STAFF.format("Ghi chú", "Đi học", "Không xét") + more))
    rows = {text: [cell.row for cell in cells] for text, cells in choice.unread.items()}
    assert rows == {"Đi học": [1], "Không xét": [2, 4]}


def test_a_confirmation_lapses_when_a_value_changes():
    source = STAFF.format("Ghi chú", "", "Đi học")
    [choice] = choices(review_of(staff, source))
    assert review_of(staff, source, {choice.key: "co"}).is_complete
    for cell in ("o/0/2/3", "o/0/1/3"):
        assert not review_of(staff, source, {choice.key: "co", cell: "Không xét"}).is_complete


@pytest.mark.parametrize("answers", [{"dong/0/2": "-"}, {"o/0/2/3": ""}])
def test_leaving_out_or_correcting_the_row_settles_its_remark(answers):
    assert not review_of(staff, STAFF.format("Ghi chú", "", "Không xét"), answers).doubts


def test_a_remembered_column_that_is_left_out_still_needs_its_confirmation():
    source = STAFF.format("Hình thức xử lý", "", "Khiển trách")
    review = review_of(staff, source, review_of(staff, source).confirmed)
    assert [list(one.unread) for one in choices(review)] == [["Khiển trách"]]


def test_a_remark_after_a_name_needs_a_choice():
    [choice] = choices(review_of(staff, STAFF.format("", "", "").replace("Bé", "Bé (đi học)")))
    assert list(choice.unread) == ["Hồ Thị Bé (đi học)"]


def test_the_products_own_workbook_is_asked_only_about_a_column_that_somebody_added():
    own = write_workbook(generated.staff(random.Random(0), 3, 2026), 2026, {}, ())
    assert not reviewed(staff, own).doubts

    def add_remark(book):
        sheet = book["Cá nhân"]
        column = sheet.max_column + 1
        sheet.cell(1, column, "Ghi chú")
        sheet.cell(2, column, "Không xét")

    [choice] = choices(reviewed(staff, edited(own, add_remark)))
    assert list(choice.unread) == ["Không xét"]


def test_a_serious_remark_has_only_its_own_question():
    source = STAFF.format("Ghi chú", "", "Bị kỷ luật khiển trách")
    [choice] = choices(review_of(staff, source))
    assert not review_of(staff, source, {choice.key: "2026"}).doubts


@pytest.mark.parametrize(
    ("read", "source", "expected"),
    [
        (staff, STAFF.format("Số CCCD", "0123", "0456"), []),
        (staff, STAFF.format("Bậc lương", "3", "4"), ["3", "4"]),
        (units, "TT|Đơn vị|Số điện thoại liên hệ\n1|Xã An|0912", []),
        (units, "TT|Đơn vị|Ý kiến lãnh đạo\n1|Xã An|Rút", ["Rút"]),
        (read_criteria, "TT|Nội dung|Điểm chuẩn|Ghi chú\n1|Thu|60|Thiếu thì trừ", []),
        (staff, STAFF.format("", "", "").replace("\n1", "\nI|Phòng Dược\n1"), []),
        (staff, STAFF.format("", "", "").replace("\n1", "\nI|Diện chờ xét\n1"), ["Diện chờ xét"]),
        (read_awards, AWARDS.format("Danh hiệu", "I|Năm 2024"), []),
    ],
)
def test_only_identity_details_guidance_and_known_headings_need_no_choice(read, source, expected):
    read(account := account_of(pasted(rows_of(source))))
    assert unread_texts(account) == expected


@pytest.mark.parametrize(
    "source",
    [
        AWARDS.format("Danh hiệu", "I|Đang đề nghị"),
        AWARDS.format("Danh hiệu", "I|Năm 2024, chờ duyệt"),
        AWARDS.format("Danh hiệu đề nghị", ""),
        AWARDS.format("Danh hiệu", "") + "\nGhi chú: đã thu hồi cờ của Xã A",
    ],
)
def test_words_over_or_under_awards_that_are_not_understood_need_a_choice(source):
    assert choices(carelessly(read_awards, pasted(rows_of(source))))


@pytest.mark.parametrize(
    ("read", "source"),
    [(staff, STAFF.format("", "", "")), (read_awards, AWARDS.format("Danh hiệu", ""))],
)
@pytest.mark.parametrize(
    ("name", "count"), [("Sheet1", 0), ("DS", 0), ("Danh sách khen thưởng", 0), ("Chờ duyệt", 1)]
)
def test_a_sheets_name_that_is_not_understood_needs_a_choice(read, source, name, count):
    assert len(choices(reviewed(read, to_xlsx({name: rows_of(source)})))) == count


@pytest.mark.parametrize(
    ("answer", "expected"),
    [("moi-lan", [(5, None), (2, None)]), ("toi-da", [(None, 5), (None, 2)])],
)
def test_items_with_text_beside_them_are_one_choice(answer, expected):
    source = """TT|Nội dung|Điểm chuẩn|Cách chấm
    I|Nhiệm vụ|100
    II|ĐIỂM TRỪ
    1|Báo cáo trễ|-5|Mỗi lần
    2|Vắng họp|-2|Theo biên bản
    3|Vi phạm khác|-9"""
    [choice] = choices(review_of(read_criteria, source))
    review = review_of(read_criteria, source, {choice.key: answer})
    found = [(item.points, item.maximum) for item in review.result.adjustment_items]
    assert (found, review.doubts) == ([*expected, (None, 9)], {})


@pytest.mark.parametrize("part", ["ĐIỂM THƯỞNG", "ĐIỂM TRỪ"])
@pytest.mark.parametrize("line", range(5))
def test_a_remark_beside_bonus_or_minus_points_needs_a_choice(part, line):
    lines = [
        f"II|{part}|10",
        "1|Về báo cáo|",
        "1.1|Báo cáo tháng|Tối đa 5",
        "1.2|Mỗi báo cáo quý|2",
        "2|Trường hợp khác|",
    ]
    lines[line] += "|Năm nay không áp dụng"
    source = "\n".join(["TT|Nội dung|Điểm chuẩn|Ghi chú", "I|Nhiệm vụ|100", *lines])
    [choice] = choices(review_of(read_criteria, source))
    assert list(choice.unread) == ["Năm nay không áp dụng"]
    assert review_of(read_criteria, source, {choice.key: "co"}).is_complete


@pytest.mark.parametrize("answers", [{}, {"dong/0/0": "-"}])
@pytest.mark.parametrize(
    "title",
    [
        "DANH SÁCH TẬP THỂ KHỐI GIỚI THIỆU ĐỂ BỘ XEM XÉT",
        "DANH SÁCH TRÌNH BỘ KHEN THƯỞNG",
        "DANH SÁCH KHEN THƯỞNG CHỜ PHÊ DUYỆT",
        "KẾT QUẢ BÌNH XÉT, SUY TÔN CỦA KHỐI",
    ],
)
def test_a_title_over_awards_that_is_not_understood_needs_a_choice(title, answers):
    source = f"{title}\n{AWARDS.format('Danh hiệu', '')}"
    [choice] = choices(review_of(read_awards, source, answers))
    assert list(choice.unread) == [title]
    assert "các dòng bên dưới vẫn được nhập" in choice.problem.vi
    assert review_of(read_awards, source, answers | {choice.key: "co"}).is_complete


def test_a_title_that_only_names_a_list_of_awards_needs_no_choice():
    source = f"DANH SÁCH KHEN THƯỞNG NĂM 2024\n{AWARDS.format('Danh hiệu', '')}"
    assert not review_of(read_awards, source).doubts


def test_a_title_that_proposes_awards_says_that_they_may_not_have_been_given():
    source = f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG\n{AWARDS.format('Danh hiệu', '')}"
    [choice] = choices(review_of(read_awards, source))
    assert "có thể chưa được tặng" in choice.problem.vi
    assert review_of(read_awards, source, {choice.key: "co"}).is_complete


@pytest.mark.parametrize("number", ["I|", ""])
@pytest.mark.parametrize(
    ("read", "source"),
    [
        (read_awards, AWARDS.format("Danh hiệu", "{}") + "\nII|Năm 2023\n1|Xã B|2023|Cờ thi đua"),
        (
            staff,
            "STT|Họ và tên|Xếp loại 2026\n{}\n1|Lê Văn An|HTTNV\nII|Phòng Dược\n1|Hồ Thị Bé|HTTNV",
        ),
    ],
)
def test_leaving_out_a_heading_does_not_settle_the_rows_under_it(read, source, number):
    source = source.format(f"{number}Hồ sơ còn ở trên Bộ")
    answers = {"dong/0/1": "-", "dong/0/3": "de-muc"}
    [choice] = choices(review_of(read, source, answers))
    assert list(choice.unread) == ["Hồ sơ còn ở trên Bộ"]
    if number:
        assert not review_of(read, source, answers | {"dong/0/2": "-"}).doubts


def test_a_person_who_is_left_out_is_no_heading():
    assert not review_of(staff, STAFF.format("", "", ""), {"dong/0/1": "-"}).doubts


@pytest.mark.parametrize(
    ("read", "source"),
    [(staff, STAFF.format("", "", "")), (read_awards, AWARDS.format("Danh hiệu", ""))],
)
@pytest.mark.parametrize("total", ["|Tổng cộng|5", "Tổng số: 5 người"])
def test_a_total_row_of_a_list_needs_a_choice(read, source, total):
    [choice] = choices(review_of(read, f"{source}\n{total}"))
    assert choice.problem.place.text == total.replace("|", " ").strip()


@pytest.mark.parametrize(
    ("held", "saved", "expected"),
    [
        (2027, None, ["x"]),
        (2027, 2026, ["x"]),
        (2025, None, ["x"]),
        (2025, 2025, []),
        (2026, None, []),
    ],
)
def test_a_hold_of_another_year_needs_a_choice_unless_the_workbook_was_saved_for_it(
    held, saved, expected
):
    account = account_of(pasted(rows_of(STAFF.format(f"Tạm dừng xét {held}", "", "x"))))
    Reading(account, find_staff_tables(account, RULES), RULES, 2026, saved_year=saved)
    assert unread_texts(account) == expected
