"""Text beside a value that can change its meaning is applied or asked about."""

import pytest

from services.portal.features.importing import awards
from tests.portal.support.imports import (
    account_of,
    questions,
    read_awards,
    read_criteria,
    read_targets,
    read_units,
    registry_with,
    reviewed,
    unread_texts,
)
from tests.portal.support.table_files import docx


def read(reader, *lines, answers=None):
    account = account_of("\n".join(lines).replace("|", "\t").encode(), answers)
    return reader(account), questions(account)


def offices(account):
    return [(unit.name, unit.office) for unit in read_units(account).units]


TARGETS = "TT|Chỉ tiêu|ĐVT|Kế hoạch|Ghi chú"


@pytest.mark.parametrize(
    ("note", "sense"),
    [("Không quá", "at-most"), ("(tối đa)", "at-most"), ("Tỷ lệ do Sở tính", "at-least")],
)
def test_a_targets_remark_gives_its_direction(note, sense):
    account = account_of(f"{TARGETS}\n1|Điều tra|vụ|3|{note}".replace("|", "\t").encode())
    assert read_targets(account) == [f"{sense} 3 vụ"]
    assert unread_texts(account) == ([note] if sense == "at-least" else [])


@pytest.mark.parametrize(
    "rest",
    [
        "3|Cả năm không quá mức này",
        "≥ 3|Tối đa",
        "3|Tính bằng triệu",
        "3|\nGhi chú: chỉ tiêu 1 là mức tối đa",
    ],
)
def test_a_remark_that_may_change_a_target_is_a_question(rest):
    assert len(read(read_targets, TARGETS, f"1|Đầu tư|đồng|{rest}")[1]) == 1


@pytest.mark.parametrize(
    "office", [" - Phó trưởng khối", " (PHÓ CỤM TRƯỞNG)", ", khối phó thường trực"]
)
def test_a_deputys_title_is_not_part_of_the_name(office):
    assert read(offices, "TT|Đơn vị", f"1|Xã An{office}") == ([("Xã An", "deputy")], [])


def test_a_cross_under_a_deputys_title_makes_no_chair():
    assert read(offices, "TT|Đơn vị|Phó trưởng khối", "1|Xã An|x") == ([("Xã An", "deputy")], [])


@pytest.mark.parametrize(
    "row", ["Xã An trưởng khối|", "Xã An (phó)|", "Xã An (Cụm trưởng)|Cụm phó", "Xã An|KT"]
)
def test_an_office_that_had_no_effect_is_a_question(row):
    assert len(read(offices, "TT|Đơn vị|Ghi chú", f"1|{row}")[1]) == 1


def test_lists_side_by_side_keep_their_order_and_their_offices():
    lines = (
        "TT|Đơn vị|Ghi chú|TT|Đơn vị|Ghi chú",
        "1|Xã An||3|Xã Cao|Cụm phó",
        "2|Xã Ba|Cụm trưởng|4|Xã Du|",
    )
    assert read(offices, *lines) == (
        [("Xã An", ""), ("Xã Ba", "chair"), ("Xã Cao", "deputy"), ("Xã Du", "")],
        [],
    )


@pytest.mark.parametrize("start", ["", "Ghi chú: "])
def test_a_footnote_below_the_table_is_guidance(start):
    table = [["TT", "Tiêu chí", "Điểm tối đa"], ["1", "Thu (*)", "60"], ["2", "Chi", "40"]]
    account = account_of(docx(table, f"{start}(*) Nợ thuế thì không chấm."))
    guidance = [criterion.guidance for criterion in read_criteria(account).criteria]
    assert (guidance, questions(account)) == (["(*) Nợ thuế thì không chấm.", None], [])


def test_headings_may_have_their_maximum_in_a_column_of_their_own():
    header = "TT|Tiêu chí|ĐVT|Điểm nhóm|Điểm tối đa|ĐV chấm"
    table, asked = read(
        read_criteria, header, "I|Kinh tế||60||", "1|Thu|tỷ||60|55", "II|Điểm thưởng||5||"
    )
    assert (table.total, table.bonus_cap) == (60, 5)
    assert [question.split()[-1] for question in asked] == ["tỷ", "55"]


def test_a_remark_may_follow_the_points_in_a_name():
    table, asked = read(read_criteria, "1. Thu: 35 điểm (trễ hạn trừ 2 điểm).", "2. Chi: 15 điểm.")
    assert (table.total, table.criteria[0].guidance, asked) == (50, "(trễ hạn trừ 2 điểm).", [])


def notes(reader, text):
    account = account_of(text.replace("|", "\t").encode())
    reader(account)
    return " ".join(note.en for note in account.notes)


HISTORY = "Năm|Danh hiệu|Quyết định\n2022, 2023|Cờ thi đua|8/QĐ ngày 10/2/2023; 9/QĐ ngày 5/2/2024"


def test_one_units_history_takes_the_unit_from_its_title_and_a_decision_for_each_year():
    text = f"Đơn vị: Xã B\n{HISTORY}"
    found, asked = read(lambda a: awards.read_awards(a, registry_with(XA="Xã A", XB="Xã B")), text)
    assert [(a.unit, a.year, a.decision, str(a.decided_on)) for a in found] == [
        ("XB", 2022, "8/QĐ", "2023-02-10"),
        ("XB", 2023, "9/QĐ", "2024-02-05"),
    ]
    assert asked == []
    other = reviewed(read_awards, text.replace("|", "\t").encode(), {"bang/0/don-vi": "XA"})
    assert {unit for unit, *_ in other.result} == {"XA"}


@pytest.mark.parametrize("title", ["", "Đơn vị: Xã Z\n"])
def test_awards_of_no_known_unit_ask_for_the_unit(title):
    account = account_of(f"{title}{HISTORY}".replace("|", "\t").encode())
    assert read_awards(account) == []
    [question] = account.doubts
    found, _ = read(read_awards, title + HISTORY, answers={question.key: "XA"})
    assert [award[:2] for award in found] == [("XA", 2022), ("XA", 2023)]


@pytest.mark.parametrize("limit", ["<", "dưới", ">", "trên", "<=", "không dưới"])
def test_a_strict_limit_is_noted_as_including_its_figure(limit):
    said = notes(read_targets, f"{TARGETS}\n1|Điều tra|vụ|{limit} 5|")
    assert ("equal to the figure" in said) == (limit not in {"<=", "không dưới"})


def test_rewritten_codes_of_criteria_are_noted():
    table = "Mã|Nhóm tiêu chí|Tiêu chí|Điểm tối đa\n{0}1|Chuyên môn|Chất lượng|60\n{0}2||Tiến độ|40"
    assert "TC1 → A.1, TC2 → A.2" in notes(read_criteria, table.format("TC"))
    assert "rewritten" not in notes(read_criteria, table.format(""))
