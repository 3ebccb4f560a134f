"""A scoring table as provinces write it: mixed numbering, three columns of points, and rules between the criteria."""

import pytest

from tests.portal.features.importing.reading import answered, asked, every_format, exactly
from tests.portal.support.imports import account_of, choices, read_criteria, reviewed
from tests.portal.support.table_files import rows_of, xlsx

HEADER = """
STT | NỘI DUNG | ĐIỂM | < | <
^ | ^ | Chuẩn | Thưởng | Trừ
"""
TABLE = (
    HEADER
    + """ | TỔNG ĐIỂM | 40 | 5 |
1 | Công tác chuyên môn | 30 | |
a | Hồ sơ địa chính | 20 | |
a1 | Lập hồ sơ | 12 | |
a1.1 | Lập đủ sổ | 7 | |
- | Thiếu một sổ | | | 0,5
- | Thiếu chữ ký. | | | 0,5
 | Tổng điểm trừ không quá 7 điểm | | |
a1.2 | Cập nhật sổ | 5 | 1 |
 | Lưu ý: tính đến ngày 31/10. | | |
a.2 | Thống kê | 8 | |
a.2.1 | Nộp muộn | | | 1
a.2.2 | Nộp sai mẫu thì trừ 2 điểm | | |
a.2.3 | Nộp trước hạn | | 0,5 |
b. | Tiếp dân | 6 | |
b1 | Có lịch tiếp dân | 2 | |
^ | Không có lịch | 0 | |
b2 | Trả lời đơn đúng hạn | 4 | |
^ | Muộn một lần | 2 | |
^ | Muộn nhiều lần | 0 | |
C | Thanh tra | 4 | |
 | (Điểm trừ tối đa bằng điểm chuẩn của mục này) | | |
2 | Phong trào | 10 | | 10"""
)


def outline(reading):
    return " ".join(f"{line.code}={line.maximum.normalize():f}" for line in reading.criteria)


@every_format
def test_a_provincial_table_needs_no_answer(save):
    reading = exactly(read_criteria, save(rows_of(TABLE)))

    assert outline(reading) == (
        "1.a=20 1.a.1=12 1.a.1.1=7 1.a.1.2=5 1.a.2=8 1.b=6 1.b.1=2 1.b.2=4 1.c=4 2=10"
    )
    assert (reading.total, reading.bonus_cap) == (40, 5)
    # A spreadsheet stores a figure without its decimal comma.
    guidance = {x.code: x.guidance.replace("0.5", "0,5") for x in reading.criteria if x.guidance}
    assert {code: text.split("\n") for code, text in guidance.items()} == {
        "1.a.1.1": [
            "- Thiếu một sổ (điểm trừ: 0,5)",
            "- Thiếu chữ ký (điểm trừ: 0,5)",
            "- Tổng điểm trừ không quá 7 điểm",
        ],
        "1.a.1.2": ["Điểm thưởng: 1", "Lưu ý: tính đến ngày 31/10."],
        "1.a.2": [
            "- Nộp muộn (điểm trừ: 1)",
            "- Nộp sai mẫu thì trừ 2 điểm",
            "- Nộp trước hạn (điểm thưởng: 0,5)",
        ],
        "1.b.1": ["- Không có lịch: 0"],
        "1.b.2": ["- Muộn một lần: 2", "- Muộn nhiều lần: 0"],
        "1.c": ["- (Điểm trừ tối đa bằng điểm chuẩn của mục này)"],
        "2": ["Điểm trừ: 10"],
    }


def test_a_numbered_line_that_is_no_rule_still_needs_its_maximum():
    table = HEADER + "1 | Chuyên môn | 10 | |\na | Hồ sơ | 10 | |\nb | Tiếp dân | | |"

    [question] = asked(read_criteria, xlsx(rows_of(table)))

    assert "“Tiếp dân” chưa có điểm tối đa" in question


@pytest.mark.parametrize(
    ("numbers", "codes"),
    [
        ("A a b B", "A.a=1 A.b=1 B=1"),
        ("A a b C", "A.a=1 A.b=1 A.c=1"),
        ("B a b C", "B.a=1 B.b=1 C=1"),
        ("1 d Đ e", "1.d=1 1.đ=1 1.e=1"),
        ("1 b B1 b.2", "1.b=2 1.b.1=1 1.b.2=1"),
    ],
)
def test_a_letter_in_the_wrong_case_continues_its_list(numbers, codes):
    leaves = {pair.partition("=")[0].rpartition(".")[2] for pair in codes.split() if "=1" in pair}
    rows = [
        [
            number,
            f"Việc {place}",
            "1" if place and number[-1].lower() in {x.lower() for x in leaves} else "",
        ]
        for place, number in enumerate(numbers.split())
    ]

    assert outline(exactly(read_criteria, xlsx([["TT", "Tiêu chí", "Điểm chuẩn"], *rows]))) == codes


def test_rows_below_the_fifth_level_become_guidance():
    numbers = ("A", "I", "1", "a", "a1", "a1.1", "a1.2")
    rows = [[one, f"Việc {one}", "1" if "." in one else "2"] for one in numbers]

    reading = exactly(read_criteria, xlsx([["TT", "Tiêu chí", "Điểm chuẩn"], *rows]))

    assert reading.criteria[-1].code == "A.I.1.a.1"
    assert reading.criteria[-1].guidance == "- Việc a1.1: 1\n- Việc a1.2: 1"


def plain(body):
    return xlsx(rows_of(f"TT | Tiêu chí | Điểm tối đa\n{body}"))


@pytest.mark.parametrize("labels", ["(1) | (2) | (4)", "(1) | (2) | (ó)", "-1 | -2 | -4"])
def test_column_labels_in_brackets_are_no_criterion_even_if_one_is_wrong(labels):
    reading = exactly(read_criteria, plain(f"{labels}\nI | Chuyên môn | 5\n1 | Hồ sơ | 5"))
    assert outline(reading) == "I.1=5"


def test_a_level_that_ends_in_its_points_is_guidance():
    body = "1 | Thu ngân sách | 2,5\n | Đủ dự toán: 2,5 |\n | Hụt dự toán: 0 |"
    [criterion] = exactly(read_criteria, plain(body)).criteria
    assert (criterion.name_vi, criterion.guidance) == (
        "Thu ngân sách",
        "- Đủ dự toán: 2,5\n- Hụt dự toán: 0",
    )


def test_sentences_between_criteria_are_one_question():
    body = "1 | Hồ sơ | 5\n | Xem sổ lưu |\n2 | Tiếp dân | 5\n | Xem lịch trực |"
    reading = answered(read_criteria, plain(body), "huong-dan")
    assert [line.guidance for line in reading.criteria] == ["- Xem sổ lưu", "- Xem lịch trực"]


def test_a_repeated_number_is_one_question_for_all_the_rows_under_it():
    part = "1 | Hồ sơ | 5\na | Lập sổ | 2\nb | Lưu sổ | 3"
    assert len(asked(read_criteria, plain(f"{part}\n{part}"))) == 1


def test_a_heading_may_include_the_bonus_that_stands_under_it():
    raw = plain("I | Khối xã | 25\n1 | Hồ sơ | 20\n2 | Điểm cộng | 5\n2.1 | Nộp sớm | 5")
    account = account_of(raw)
    read_criteria(account)
    assert next(iter(account.doubts[0].options)) == "bonus"
    reading = answered(read_criteria, raw, "bonus")
    assert (outline(reading), reading.total, reading.bonus_cap) == ("I.1=20", 20, 5)


@pytest.mark.parametrize(
    ("rule", "fixed"),
    [
        ("Nộp sớm được 05 điểm, nộp muộn 0 điểm", [5]),
        ("Sớm một tuần được 02 điểm; sớm một tháng được 05 điểm", [None]),
    ],
)
@pytest.mark.parametrize("line", ["1 | Báo cáo | 5 | {}", "1 | Báo cáo | 5 |\n- | {} | |"])
def test_a_bonus_with_levels_has_only_a_ceiling(line, rule, fixed):
    table = "TT | Tiêu chí | Điểm tối đa | Cách chấm\nI | Hồ sơ | 20 |\nII | Điểm thưởng | 5 |"
    file = xlsx(rows_of(f"{table}\n{line.format(rule)}"))
    answers = {one.key: "toi-da" for one in choices(reviewed(read_criteria, file))}
    reading = exactly(read_criteria, file, answers=answers)
    assert ([item.points for item in reading.adjustment_items], reading.bonus_cap) == (fixed, 5)


def test_a_bonus_whose_name_is_too_long_for_an_item_has_a_note():
    account = account_of(plain(f"I | Hồ sơ | 20\nII | Điểm thưởng | 5\n1 | {'Nộp sớm ' * 50} | 5"))
    assert read_criteria(account).adjustment_items == ()
    assert any("does not become an item" in note.en for note in account.notes)
