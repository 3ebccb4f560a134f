"""Wherever a reader guesses or rewrites, the page says so or asks."""

import pytest

from tests.portal.support.imports import (
    account_of,
    questions,
    read_awards,
    read_criteria,
    read_scores,
    read_targets,
    read_units,
    reviewed,
    targets_of,
)

ACROSS = "Đơn vị|1. Kế hoạch (60 điểm)|2. Báo cáo (40 điểm)\nSở Tài chính|50|30\nSở Xây dựng|55|35"
NAMES = [
    (lambda a: read_units(a).units[-1].name, "TT|Tên đơn vị\n1|Sở Y tế\n2|{}", "Sở Nội vụ"),
    (lambda a: read_criteria(a).criteria[-1].name_vi, "TT|Nội dung|Điểm\n1|{}|9", "Báo cáo"),
    (lambda a: targets_of(a)[-1].name_vi, "Chỉ tiêu|ĐVT|Kế hoạch\n{}|bài|3", "Sáng kiến"),
    (lambda a: read_awards(a)[-1][2], "Đơn vị|Năm|Danh hiệu\nXã A|2023|{}", "Cờ thi đua"),
]


def opened(text, answers=None):
    return account_of(text.replace("|", "\t").encode(), answers)


def notes(account):
    return " ".join(note.vi for note in account.notes)


def test_an_item_keeps_its_own_kind_and_the_split_is_listed():
    text = "Tên cụm|Thành viên\nCụm 1|Các phường: Thanh Miếu, Vân Phú; xã Hy Cương"
    account, names = opened(text), ["Phường Thanh Miếu", "Phường Vân Phú", "Xã Hy Cương"]
    assert ([unit.name for unit in read_units(account).units], questions(account)) == (names, [])
    assert all(name in notes(account) for name in names)
    read_units(account := opened(f"{text}, Chu Hóa"))
    assert ["Chu Hóa" in question for question in questions(account)] == [True]


@pytest.mark.parametrize(("read", "text", "name"), NAMES)
def test_a_name_loses_the_closing_mark_and_another_sign_is_a_question(read, text, name):
    account = opened(text.format(f"{name}./."))
    assert (read(account), questions(account)) == (name, [])
    read(account := opened(text.format(f"{name} /")))
    assert ["kết thúc bằng" in question for question in questions(account)] == [True]


def test_a_scorer_that_the_file_does_not_name_can_be_changed():
    account = opened(ACROSS)
    assert (read_scores(account)["cum-cham/TC/1"], questions(account)) == (50, [])
    [key] = [key for key, control in account.settled.items() if "tu-cham" in control.options]
    assert read_scores(opened(ACROSS, {key: "tu-cham"}))["tu-cham/TC/1"] == 50


def test_two_rows_for_one_unit_ask_which_counts():
    text = f"{ACROSS}\nSở Tài chính|51|31"
    read_scores(account := opened(text))
    assert ["Lấy dòng nào" in question for question in questions(account)] == [True]
    for row, points in (("1", 50), ("3", 51)):
        again = opened(text, {account.doubts[0].key: row})
        assert (read_scores(again)["cum-cham/TC/1"], questions(again)) == (points, [])


def test_a_remark_that_names_a_member_asks_whose_target_it_is():
    text = "Chỉ tiêu|ĐVT|Kế hoạch|Ghi chú\nSáng kiến|bài|3|Sở KH&CN"
    read_targets(account := opened(text))
    [question] = account.doubts
    assert read_targets(opened(text, {question.key: "KH"})) == ["at-least 3 bài @KH"]


def test_a_bonus_row_that_is_left_out_is_not_marked_as_used():
    account = opened(
        "TT|Nội dung|Điểm\nI|Kế hoạch|90\nII|Điểm thưởng|10\n1|Mô hình|4\n2|Sáng kiến|tùy mức"
    )
    assert [item.name_vi for item in read_criteria(account).adjustment_items] == ["Mô hình"]
    assert [account.marks[0, row, 1] is None for row in (3, 4)] == [True, False]
    assert "Sáng kiến" in notes(account)


def test_an_office_written_in_initials_is_a_choice():
    text = "TT|Tên đơn vị|Chức danh\n1|Sở Y tế|KT\n2|Sở Nội vụ|"
    read_units(account := opened(text))
    again = opened(text, {account.doubts[0].key: "chair"})
    assert ([unit.office for unit in read_units(again).units], questions(again)) == (
        ["chair", ""],
        [],
    )


def test_a_sheet_for_part_of_the_year_is_left_out_only_by_the_user():
    whole = f"ĐIỂM KHỐI CHẤM\n{ACROSS}".replace("|", "\t")
    half = whole.replace("CHẤM", "CHẤM 6 THÁNG").replace("50", "20")
    files = {"a.csv": half.encode(), "b.csv": whole.encode()}
    assert reviewed(read_scores, files).doubts["bang/0"].guess == ""
    review = reviewed(read_scores, files, {"bang/0": "-"})
    assert (review.result["cum-cham/TC/1"], review.is_complete) == (50, True)
