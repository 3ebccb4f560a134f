"""Cells, rows and columns with the same cause get one question, whose answer applies to them all."""

import pytest

from services.portal.importing.source_view import SourceView
from tests.portal.support.imports import (
    account_of,
    questions,
    read_awards,
    read_criteria,
    read_scores,
    read_units,
    reviewed,
    table_of,
    unread_texts,
)
from tests.portal.support.table_files import pasted, rows_of, xlsx

TABLE = "TT|Nội dung|Điểm chuẩn\n1|Thu ngân sách|60"
SIDES = "Tự chấm|Khối chấm"


def scores(account):
    table = table_of(read_criteria(account_of(pasted(rows_of(TABLE)))))
    return {key: int(value) for key, value in read_scores(account, table).items()}


def units(account):
    return [unit.name for unit in read_units(account).units]


def answered(read, source, answer=None):
    """Return the result after the only question gets *answer*, or else its guess."""
    raw = source if isinstance(source, bytes) else pasted(rows_of(source))
    read(account := account_of(raw))
    assert len(questions(account)) == 1, questions(account)
    [question] = account.doubts
    key = question.key if question.options or question.is_typed else question.edit
    key = key or SourceView.key_of(question.problem.place)
    result = read(account := account_of(raw, {key: answer or question.guess}))
    # What the user leaves out is then shown for confirmation.
    assert not unread_texts(account) or (answer or question.guess) == "-"
    return result


def exactly(read, source):
    result = read(account := account_of(pasted(rows_of(source))))
    assert questions(account) == []
    return result


def by_unit(names, lower, values):
    upper = "".join(f"|{name}" + "|" * lower.count("|") for name in names)
    return (
        f"TT|Nội dung|Điểm chuẩn{upper}\n||{f'|{lower}' * len(names)}\n1|Thu ngân sách|60|{values}"
    )


BOTH = ("Sở Tài chính", "Sở Xây dựng")
FOUR = {"tu-cham/TC/1": 55, "cum-cham/TC/1": 54, "tu-cham/XD/1": 53, "cum-cham/XD/1": 52}


def test_an_unknown_unit_is_asked_about_once_for_both_its_columns():
    source = by_unit(("Sở Tài chính", "Xây dựng và Nhà ở"), SIDES, "55|54|53|52")
    assert answered(scores, source, "XD") == FOUR


@pytest.mark.parametrize("heading", ["Chênh lệch", "Tỷ lệ (%)", "%", "+/-"])
def test_a_difference_or_percentage_beside_each_units_scores_is_not_needed(heading):
    account = account_of(pasted(rows_of(by_unit(BOTH, f"{SIDES}|{heading}", "55|54|1|53|52|1"))))
    assert (scores(account), unread_texts(account)) == (FOUR, ["1"])


@pytest.mark.parametrize(
    ("lower", "values", "answer"),
    [
        (f"{SIDES}|Hệ số", "55|54|1|53|52|1", "-"),
        ("Tự chấm|Hội nghị", "55|54|53|52", "cum-cham"),
        ("Tự chấm|Khối chấm sơ bộ", "55|54|53|52", None),
    ],
)
def test_the_same_words_under_each_unit_are_one_question(lower, values, answer):
    assert answered(scores, by_unit(BOTH, lower, values), answer) == FOUR


def test_one_edit_reaches_every_cell_with_the_same_unreadable_text():
    source = by_unit(BOTH, SIDES, "tối đa|54|tối đa|52")
    assert answered(scores, source, "60") == FOUR | {"tu-cham/TC/1": 60, "tu-cham/XD/1": 60}


def test_a_question_about_a_column_offers_the_whole_menu_and_the_likely_meaning_first():
    read_units(account := account_of(pasted(rows_of("Đơn vị|Mã đơn vị mới\nXã A|XA"))))
    [question] = account.doubts
    assert question.options.keys() == {"-", *account.tables[0].fields}
    # A code is permanent, so a doubtful column is not one until the user says so.
    assert (next(iter(question.options)), question.guess) == ("code", "")


@pytest.mark.parametrize(
    "source",
    [
        "TT|Đơn vị\n1|Sở Văn hóa, Thể thao\n|và Du lịch\n2|Sở Y tế\n3|Sở Nội vụ",
        "TT|Đơn vị\n1|Sở Văn hóa, Thể thao\nvà Du lịch\n2|Sở Y tế\n3|Sở Nội vụ",
        "TT|Đơn vị|Địa chỉ\n1|Sở Văn hóa, Thể thao\nvà Du lịch|Phố Mới\n2|Sở Y tế|Phố Cũ\n3|Sở Nội vụ|Phố Cũ",
        "1. Sở Văn hóa, Thể thao\nvà Du lịch\n2. Sở Y tế\n3. Sở Nội vụ",
    ],
)
def test_a_name_that_breaks_over_two_lines_is_joined(source):
    assert answered(units, source) == ["Sở Văn hóa, Thể thao và Du lịch", "Sở Y tế", "Sở Nội vụ"]


@pytest.mark.parametrize("inner", ["I", "1"])
def test_parts_that_group_clusters_need_no_question(inner):
    source = f"TT|Đơn vị\nA|CÁC CỤM THI ĐUA\n{inner}|Cụm số 1\n-|Xã An\nB|CÁC KHỐI THI ĐUA\n{inner}|Khối thi đua kinh tế\n-|Sở Y tế"
    assert exactly(units, source) == ["Xã An", "Sở Y tế"]


def test_rows_beside_an_empty_first_column_are_not_headings():
    rows = "".join(f"\n||Xã A|Cờ thi đua năm {year}" for year in range(2011, 2016))
    assert len(exactly(read_awards, f"STT|Ghi chú|Đơn vị|Danh hiệu{rows}")) == 5


def test_an_unknown_name_in_many_rows_is_one_question():
    source = "Đơn vị|Năm|Danh hiệu\nXã B mới|2022|Cờ\nXã B mới|2023|Cờ"
    first = reviewed(read_awards, pasted(rows_of(source)))
    [key] = first.account.settled
    review = reviewed(read_awards, pasted(rows_of(source)), {key: "XB"})
    assert (len(first.doubts), review.doubts) == (1, {})
    assert review.result == [("XB", 2022, "Cờ"), ("XB", 2023, "Cờ")]


def test_many_unknown_names_are_left_out_by_one_confirmation():
    rows = "".join(f"\nTrường số {number}|2022|Cờ" for number in range(9))
    source = f"Đơn vị|Năm|Danh hiệu\nXã A|2022|Cờ{rows}"
    assert not reviewed(read_awards, pasted(rows_of(source))).is_complete
    assert answered(read_awards, source, "-") == [("XA", 2022, "Cờ")]


def test_a_column_of_wrong_totals_is_one_choice_for_each_unit():
    source = "Đơn vị|Thu ngân sách|Tổng điểm\nSở Tài chính|50|51\nSở Xây dựng|55|57"
    shown = SourceView(reviewed(scores, pasted(rows_of(source))), None).doubts
    assert [(one.control.problem.place.text, one.chosen) for one in shown] == [
        ("51", ""),
        ("57", ""),
    ]


def test_a_list_of_awards_without_a_year_is_asked_for_one():
    source = "Đơn vị|Danh hiệu\nXã A|Cờ\nXã B|Cờ"
    assert answered(read_awards, source, "2021-2022") == [("XA", 2022, "Cờ"), ("XB", 2022, "Cờ")]


def test_a_sheet_about_something_else_is_one_question():
    other = "STT|Mã số|Hình thức khen thưởng|Mức|Hạng\n1|71|Huân chương|5|A\n2|72|Bằng khen|1|B"
    raw = xlsx(rows_of("TT|Đơn vị|Cụm\n1|Xã An|1"), rows_of(other))
    assert answered(units, raw, "-") == ["Xã An"]
