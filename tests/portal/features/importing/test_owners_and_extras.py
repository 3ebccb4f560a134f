"""A figure reaches the unit, criterion and kind of points that its headings name."""

import pytest

from services.portal.features.importing.year_imports import _reuse_existing_codes
from services.portal.importing.summary import summarise
from tests.portal.support.imports import (
    account_of,
    questions,
    read_criteria,
    read_scores,
    read_targets,
    read_units,
    table_of,
    targets_of,
    unread_texts,
)
from tests.portal.support.table_files import docx, pasted, rows_of, xlsx

TARGETS = "TT|Chỉ tiêu|ĐVT|Kế hoạch\n"
BY_HEADING = f"{TARGETS}I|Sở Tài chính\n1|Thu|%|90\nII|Sở XD\n1|Thu|%|80"
TABLE = "TT|Nội dung|Điểm chuẩn\n1|Kinh tế|60\n1.1|Thu|40\n1.2|Cải cách hành chính|20\n2|Thi đua|40\n2.1|Báo cáo|40"


def opened(text, answers=None):
    return account_of(pasted(rows_of(text)), answers)


def scores(account):
    found = read_scores(account, table_of(read_criteria(opened(TABLE))))
    return {key: int(value) for key, value in found.items() if not isinstance(value, str)}


@pytest.mark.parametrize(
    "text",
    [
        BY_HEADING,
        f"{TARGETS}I|Sở Tài chính\nA|Ngân sách\n1|Thu|%|90\nII|Sở XD\n-|Thu|%|80",
        "Đơn vị|Chỉ tiêu|ĐVT|Kế hoạch\nSở Tài chính|Thu|%|90\nSở Xây dựng|Thu|%|80",
        "TT|Chỉ tiêu|ĐVT|Sở Tài chính|Sở Xây dựng|Sở KHCN\n1|Thu|%|90|80|-",
        "TT|Chỉ tiêu|ĐVT|Sở Tài chính||Sở Xây dựng\n|||TH 2024|KH 2025|TH 2024|KH 2025\n1|Thu|%|1|90|2|80",
    ],
)
def test_targets_apply_to_the_unit_that_the_table_names(text):
    found = read_targets(account := opened(text))
    assert found == ["at-least 90 % @TC", "at-least 80 % @XD"]
    assert unread_texts(account) == (["1", "2"] if "TH 2024" in text else [])


@pytest.mark.parametrize("heading", ["Sở Y tế", "Văn hóa"])
def test_a_heading_that_is_no_member_does_not_continue_the_unit_above(heading):
    read_targets(account := opened(f"{BY_HEADING}\nIII|{heading}\n1|Chi|%|70"))
    assert ["cho đơn vị nào" in question for question in questions(account)] == [True]


def test_a_heading_that_is_not_kept_is_shown_as_ignored_and_a_bare_figure_has_a_note():
    read_targets(account := opened(f"{TARGETS}I|Kinh tế\n1|Thu|%|90"))
    assert "Đề mục" in account.marks[0, 1, 1].vi
    assert ["ít nhất" in note.vi for note in account.notes] == [True]


def test_namesakes_keep_their_own_units_and_codes_in_a_second_import():
    first = targets_of(opened(BY_HEADING))
    assert _reuse_existing_codes(first[::-1], first, ["TC", "XD"]) == first[::-1]


def pairs(extra, *rows):
    header = (
        f"TT|Nội dung|Điểm chuẩn|Đơn vị tự chấm||Khối chấm\n|||Điểm đạt|{extra}|Điểm đạt|{extra}"
    )
    return opened("\n".join(["Sở Tài chính", header, *rows]))


def test_a_column_of_bonuses_adds_up():
    account = pairs(
        "Điểm thưởng", "1|Thu|40|39|2|38|1", "2|Báo cáo|40|37|1|36|1", "|Cộng|80|76|3|74|2"
    )
    found = scores(account)
    assert [found[key] for key in sorted(found)] == [38, 36, 2, 39, 37, 3]
    assert questions(account) == []


@pytest.mark.parametrize(("lost", "asked"), [(2, 0), (1, 1)])
def test_a_deduction_is_a_question_unless_its_own_score_reflects_it(lost, asked):
    found = scores(account := pairs("Điểm trừ", f"1|Thu|40|39|1|38|{lost}"))
    assert (sorted(found.values()), len(questions(account))) == ([38, 39], asked)


def test_a_units_bonus_column_is_not_its_score():
    header = "TT|Nội dung|Điểm chuẩn|Sở Tài chính||Sở Xây dựng\n|||Điểm thưởng|Điểm đạt|Điểm thưởng|Điểm đạt"
    found = scores(account := opened(f"{header}\n1|Thu|40|2|39||38"))
    assert ([found[key] for key in sorted(found)], questions(account)) == ([39, 2, 38], [])


@pytest.mark.parametrize(
    "text",
    [
        "Đơn vị|TC 1.1 (40đ)|TC1.2 (20đ)\nSở Tài chính|39|19",
        "Sở Tài chính tự chấm\nTT|Nội dung|Điểm đạt/Điểm chuẩn\n1|Thu|39/40\n2|CCHC|19/20",
    ],
)
def test_criteria_are_matched_by_code_or_initials(text):
    account = opened(text)
    found = {key[-3:]: value for key, value in scores(account).items()}
    assert (found, questions(account)) == ({"1.1": 39, "1.2": 19}, [])


@pytest.mark.parametrize("name", ["Việc khác", "Thi đua"])
def test_a_line_that_is_no_criterion_can_be_given_one(name):
    text = f"Sở Tài chính tự chấm\nTT|Nội dung|Điểm đạt\n2|{name}|19"
    scores(account := opened(text))
    assert scores(opened(text, {account.doubts[0].key: "1.2"})) == {"tu-cham/TC/1.2": 19}


def test_a_table_titled_with_another_unit_continues_no_members_sheet():
    first, second = (rows_of(f"TT|Nội dung|Tự chấm\n{row}") for row in ("1|Thu|39", "2|Báo cáo|30"))
    account = account_of(docx("Sở Tài chính", first, "Sở Y tế", second))
    assert scores(account) == {"tu-cham/TC/1.1": 39}
    assert [(doubt.key, doubt.guess) for doubt in account.doubts] == [("bang/1/don-vi", "")]


def test_an_abbreviated_chair_can_be_its_member():
    text = "Cụm|Cụm trưởng|Thành viên\nCụm 1|Sở KH&CN|Sở Khoa học và Công nghệ; Sở Y tế"
    read_units(account := opened(text))
    found = read_units(opened(text, {account.doubts[0].key: "mot"})).units
    assert [(unit.name, unit.office) for unit in found] == [
        ("Sở Khoa học và Công nghệ", "chair"),
        ("Sở Y tế", ""),
    ]


@pytest.mark.parametrize("remark", ["Miền núi", "Đã sáp nhập"])
def test_a_remark_is_quoted_in_the_summary_beside_its_unit(remark):
    read_units(account := opened(f"TT|Đơn vị|Ghi chú\n1|Xã An|{remark}"))
    [summary] = summarise(account)
    assert [one.text for one in summary.remarks] == [f"Xã An: {remark}"]
    assert unread_texts(account) == [remark]


def test_a_target_merged_across_units_is_that_of_each():
    account = account_of(xlsx(rows_of("TT|Chỉ tiêu|ĐVT|Sở Tài chính|Sở Xây dựng\n1|Thu|%|90|<")))
    found = read_targets(account)
    assert (found, questions(account)) == (["at-least 90 % @TC", "at-least 90 % @XD"], [])


def test_only_the_user_leaves_out_the_minus_points_of_a_self_score():
    rows = "TT|Nội dung|Điểm chuẩn|Tự chấm\nI|Thu|40|39\nII|Điểm trừ||2"
    scores(account := opened(f"Sở Tài chính tự chấm\n{rows}"))
    [doubt] = account.doubts
    assert (doubt.problem.place.text, doubt.guess) == ("2", "")
    assert "the cluster enters them" in doubt.problem.en
