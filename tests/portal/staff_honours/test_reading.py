"""Offices' own staff workbooks are read exactly or asked about, and ours reads back as it was written."""

from copy import deepcopy
from random import Random

import pytest

from services.portal.importing.account import Account
from services.portal.importing.grids import parse_grids
from services.portal.staff_honours.reading import (
    Reading,
    find_staff_tables,
)
from services.portal.staff_honours.workbook import write_workbook
from tests.portal.staff_honours.example import to_xlsx
from tests.portal.staff_honours.generated import staff
from tests.portal.staff_honours.reading import (
    RULES,
    exactly,
    person_with,
    read,
)
from tests.support.seeds import seeds
from thidua.honours.eligibility import Verdict
from thidua.honours.evaluation import as_of, evaluate


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(5))
def test_the_workbook_reads_back_as_it_was_written(seed):
    records = staff(Random(seed), 15, 2026, years=4, gaps=0.3)
    again, questions = read(write_workbook(records, 2026, {}, ()))
    assert questions == []
    assert [repr_of(as_of(each, RULES, 2026)) for each in again] == [
        repr_of(as_of(each, RULES, 2026)) for each in records
    ]


def repr_of(record):
    return {name: getattr(record, name) for name in record.__slots__}


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(10))
def test_forgetting_a_year_makes_a_verdict_unknown_but_never_the_opposite(seed):
    random, rules = Random(seed), RULES.model_copy(update={"quotas": ()})
    whole = staff(random, 30, 2026, years=4, gaps=0)
    partial = deepcopy(whole)
    for record in partial:
        for history in (record.classes, record.initiatives):
            history.pop(random.randrange(2023, 2026), None)
        # An award that the workbook does not show cannot be known to have used up its years.
        if "BK" not in record.titles.get(year := random.randrange(2023, 2026), ()):
            record.titles.pop(year, None)
    known, unsure = (evaluate(rules, records, 2026, 9).rows for records in (whole, partial))
    for before, after in zip(known, unsure, strict=True):
        for short, result in after.results.items():
            assert result.verdict in {before.results[short].verdict, Verdict.UNKNOWN}


def test_marks_under_years_and_titles_with_sections_for_divisions():
    first, second, division = exactly(
        Sheet=[
            ["TT", "Họ", "Tên", "Năm sinh", "", "Năm 2025", "", "", "Xếp loại 2026", ""],
            ["", "", "", "Nam", "Nữ", "Xếp loại", "LĐTT", "CSTĐ cơ sở", "HTXSNV", "HTTNV"],
            ["I", "Phòng Tổ chức"],
            [1, "Tô Văn", "A", 1980, "", "Tốt", "x", "x", "x", ""],
            [2, "Lê Thị", "B", "", "2/3/1985", "HTNV", "", "", "", "X"],
        ]
    )
    assert (first.name, first.sex, first.birth, first.division) == (
        "Tô Văn A",
        "male",
        "1980",
        "Phòng Tổ chức",
    )
    assert (first.classes, first.titles) == (
        {2025: "good", 2026: "excellent"},
        {2025: ["LĐTT", "CSTĐCS"]},
    )
    assert (second.sex, second.birth) == ("female", "02/03/1985")
    assert (second.classes, second.titles) == ({2025: "completed", 2026: "good"}, {2025: []})
    assert (division.recipient, division.classes) == ("division", {})


def test_a_sheet_for_each_year_is_matched_by_code_and_the_latest_is_the_list():
    head = ["Mã số", "Họ tên", "Đơn vị", "Xếp loại", "Danh hiệu"]
    [person, _] = exactly(
        **{
            "2025": [head, ["01", "Lê Văn Hoà", "Văn phòng", "XS", "LĐTT, CSTĐCS"]],
            "2026": [head, ["01", "Lê Văn Hòa", "Thanh tra", "Tốt"]],
        }
    )
    assert (person.division, person.classes) == ("Thanh tra", {2025: "excellent", 2026: "good"})
    assert person.titles == {2025: ["LĐTT", "CSTĐCS"]}


def test_an_award_takes_its_level_and_an_initiative_does_not_take_one_from_its_name():
    [person] = exactly(
        DS=[
            ["Mã", "Họ tên", "Xếp loại 2026", "Sáng kiến 2026"],
            ["1", "Lê A", "Tốt", "Số hóa di tích của tỉnh"],
        ],
        KT=[
            ["Mã", "Năm", "Danh hiệu", "Cấp"],
            ["1", 2024, "Chiến sĩ thi đua", "Tỉnh"],
            ["1", 2025, "Chiến sĩ thi đua", "Cơ sở"],
        ],
    )
    assert (person.titles, person.initiatives) == (
        {2024: ["CSTĐ tỉnh"], 2025: ["CSTĐCS"]},
        {2026: ["office"]},
    )


@pytest.mark.parametrize(
    ("heading", "text", "asked"),
    [
        ("Xếp loại 2025", "A", "Appraisal class"),
        ("Xếp loại 2026", "Xuất sắc", "two different classes"),
        ("Danh hiệu 2025", "Huân chương", "A person's title"),
        ("Danh hiệu", "CSTĐCS", "The year of CSTĐCS is missing"),
        ("Kỷ luật", "Nhắc nhở", "Disciplined"),
        ("Sáng kiến", "SK năm 2026 không được công nhận", "Initiative or its level"),
        ("Kỷ luật", "Không rõ có bị kỷ luật năm 2026", "Disciplined"),
        ("Số phiếu CSTĐCS", "đủ", "Write the votes"),
        ("Số phiếu CSTĐCS", "15/9", "Write the votes"),
        ("Ghi chú", "Khiển trách", "What follows from it?"),
        ("Ghi chú", "Cảnh cáo, hết hiệu lực 2024", "What follows from it?"),
        ("Ghi chú", "Đề nghị khiển trách 3/2026", "What follows from it?"),
        ("Xếp loại 2025", "HTT (Đảng viên: KHT)", "Appraisal class"),
        ("Sáng kiến", "Đã nộp hồ sơ xét duyệt", "Initiative or its level"),
        ("Sáng kiến", "Có, 1 không đạt", "Initiative or its level"),
        ("Lý do", "Bỏ trực", "was not recognised"),
        ("Năm vào ngành", "hơn 20 năm", "cannot be read"),
        ("Ghi chú", "Đang bị thanh tra", "What follows from it?"),
        ("Sở thích", "Đọc sách", "was not recognised"),
    ],
)
def test_a_cell_that_is_not_certain_is_a_question(heading, text, asked):
    _, [question] = read(
        to_xlsx({"DS": [["Họ và tên", "Xếp loại 2026", heading], ["Lê A", "Tốt", text]]})
    )
    assert asked in question.problem.en


@pytest.mark.parametrize(
    ("row", "asked"),
    [
        (["", "Lê A", ""], "Each name fits one person"),
        (["", "Lê A", 1990], "is not in the list"),
        (["1", "Lê B", ""], "is already that of Lê A"),
        (["", "Lê A", 1980], None),
    ],
)
def test_a_row_is_matched_by_code_then_by_name_and_birth(row, asked):
    head = ["Mã", "Họ tên", "Năm sinh"]
    sheets = {
        "DS": [[*head, "Xếp loại 2026"], ["1", "Lê A", 1980, "Tốt"]],
        "KT": [[*head, "Năm", "Danh hiệu"], [*row, 2025, "GK"]],
    }
    _, questions = read(to_xlsx(sheets))
    assert [asked in question.problem.en for question in questions] == [True] * bool(asked)


def test_co_authors_share_an_initiative_and_a_rejected_one_does_not_count():
    sheets = {
        "DS": [
            ["Họ tên", "Xếp loại 2026"],
            ["Lê A", "Tốt"],
            ["Lê B", "Tốt"],
            ["Lê C", "Tốt"],
            ["Tổng cộng: 3 người"],
        ],
        "SK": [
            ["Tên sáng kiến", "Tác giả", "Năm", "Kết quả"],
            ["Số hóa", "Lê A, Lê B", 2026, "Đạt"],
            ["Một cửa", "Lê C", 2026, "Không đạt"],
        ],
    }
    records, [question] = read(to_xlsx(sheets))
    assert "Each name fits one person" in question.problem.en
    assert [record.initiatives for record in records] == [{2026: ["office"]}] * 2 + [{2026: []}]


def test_a_row_with_only_a_text_is_not_taken_for_a_person():
    records, [question] = read(
        to_xlsx({"DS": [["Họ tên", "Xếp loại 2026"], ["Lê A", "Tốt"], ["Hết danh sách"]]})
    )
    assert (len(records), "Is it a person or a heading?" in question.problem.en) == (1, True)


@pytest.mark.parametrize(
    ("result", "counted", "questions"),
    [
        ("Không công nhận", [], 0),
        ("Đạt cấp tỉnh", ["province"], 0),
        ("Đạt", ["office"], 0),
        ("", [], 1),
        ("Chờ xét cấp tỉnh", [], 1),
    ],
)
def test_an_initiative_beside_the_class_follows_its_result(result, counted, questions):
    rows = [
        ["Họ tên", "Xếp loại", "Tên sáng kiến", "Kết quả công nhận"],
        ["Lê A", "Tốt", "Số hóa", result],
    ]
    [record], asked = read(to_xlsx({"2026": rows}))
    assert (record.classes, record.initiatives, len(asked)) == (
        {2026: "good"},
        {2026: counted},
        questions,
    )


def test_the_figures_in_the_name_of_an_initiative_are_not_its_year_or_number():
    [person] = exactly(
        **{
            "2026": [
                ["Họ tên", "Xếp loại", "Tên sáng kiến"],
                ["Lê A", "Tốt", "5 giải pháp cho giai đoạn 2021-2025"],
            ]
        }
    )
    assert person.initiatives == {2026: ["office"]}


@pytest.mark.parametrize(
    ("heading", "text", "field", "expected"),
    [
        ("Thời gian công tác", "18 tháng", "since", 2025),
        ("Thời gian công tác (tháng)", 18, "since", 2025),
        ("Thời gian công tác (tháng)", "18 năm", "since", 2008),
        ("Thâm niên", "14 năm 11 tháng", "since", 2012),
        ("Thâm niên", "14,5", "since", 2012),
        ("Thâm niên", "từ 09/2005 đến nay", "since", 2005),
        ("Danh hiệu", "CSTĐCS năm học 2024-2025", "titles", {2025: ["CSTĐCS"]}),
        ("Danh hiệu", "CSTĐCS năm học 2023-24, 2024-25", "titles", {2024: ["CSTĐCS"], 2025: ["CSTĐCS"]}),
        ("Danh hiệu", "CSTĐCS 2024-2025", "titles", {2024: ["CSTĐCS"], 2025: ["CSTĐCS"]}),
        ("Danh hiệu", "GK 2025 (QĐ 12/QĐ-SYT ngày 5/1/2026)", "titles", {2025: ["GK"]}),
        ("Kỷ luật 2026", "Khiển trách theo NĐ 112/2020", "disciplined", [2026]),
        ("Kỷ luật (theo NĐ 112/2020)", "x", "disciplined", [2026]),
        ("Kỷ luật", "Cảnh cáo, QĐ 5 ngày 2/3/2024", "disciplined", [2024]),
        ("Sáng kiến 2026", "1 cấp tỉnh, 2 cấp cơ sở", "initiatives", {2026: ["province", "office", "office"]}),
        ("Sáng kiến 2026", "1. Số hóa hồ sơ\n2. Một cửa điện tử (cấp tỉnh)", "initiatives", {2026: ["office", "province"]}),
    ],
)  # fmt: skip
def test_a_value_is_read_with_all_its_words(heading, text, field, expected):
    assert getattr(person_with(heading, text), field) == expected


def test_two_joined_years_are_one_in_a_workbook_of_school_years():
    person = person_with("Danh hiệu", "CSTĐCS 2024-2025", year="2025-2026")
    assert person.titles == {2025: ["CSTĐCS"]}


@pytest.mark.parametrize(
    ("heading", "text", "asked"),
    [
        ("Thâm niên", "14 năm rưỡi", "“rưỡi” in"),
        ("Kỷ luật", "Khiển trách theo NĐ 112/2020", "For which year"),
        ("Kỷ luật 2026", "Khiển trách năm 2023", "For which year"),
        ("Sáng kiến 2026", "Bồi dưỡng cán bộ cấp tỉnh", "Initiative or its level"),
        ("Sáng kiến 2021-2025", "2", "covers several years"),
        ("Danh hiệu của giáo viên", "CSTĐCS 2024-2025", "one school year or two"),
        ("Tự xếp loại 2025", "Tốt", "“Tự” in the heading"),
    ],
)
def test_words_that_may_change_a_value_are_one_question_for_all_rows(heading, text, asked):
    rows = [["Họ và tên", "Xếp loại 2026", heading], ["Lê A", "Tốt", text], ["Lê B", "Tốt", text]]
    _, [question] = read(to_xlsx({"DS": rows}))
    assert asked in question.problem.en


def test_the_preview_says_how_a_cell_was_read():
    account = Account(parse_grids("Họ tên\tThâm niên\nLê A\t18 tháng".encode()), {})
    Reading(account, find_staff_tables(account, RULES), RULES, 2026)
    assert {place: word.vi for place, [word] in account.readings.items()} == {(0, 1, 1): "1,5 năm"}


@pytest.mark.parametrize(
    ("written", "names", "questions"),
    [
        (["Ông Thị Lan", "Lê Văn An"], ["Ông Thị Lan", "Lê Văn An"], 0),
        (["Ông Lê An", "Bà Ông Mai", "Ông Thị Lan"], ["Lê An", "Ông Mai", "Ông Thị Lan"], 0),
        (["Ông Ích Khiêm", "Lê Văn An"], ["Ông Ích Khiêm", "Lê Văn An"], 1),
        (["Lê An (đã nghỉ)", "Lê Ba (đã nghỉ)"], ["Lê An", "Lê Ba"], 1),
    ],
)
def test_no_part_of_a_name_is_dropped_without_a_question(written, names, questions):
    rows = [["Họ tên", "Xếp loại 2026"], *([name, "Tốt"] for name in written)]
    records, asked = read(to_xlsx({"DS": rows}))
    assert ([record.name for record in records], len(asked)) == (names, questions)


@pytest.mark.parametrize("second", [["Lê A", "5/3/1985", "Tốt", ""], ["Lê A", 1985, "", "Tốt"]])
def test_a_person_in_two_rows_is_a_question(second):
    rows = [["Họ tên", "Ngày sinh", "Xếp loại 2026", "Xếp loại 2025"], ["Lê A", "5/3/1985", "Tốt"]]
    content = to_xlsx({"DS": [*rows, second, ["Lê A", "6/3/1986", "Tốt"]]})
    _, [question] = read(content)
    for answer, count in ((next(iter(question.options)), 2), ("moi", 3)):
        records, asked = read(content, {question.key: answer})
        assert (len(records), asked) == (count, [])


def test_a_staff_code_matches_without_its_leading_zeros_unless_the_name_differs():
    records = exactly(
        DS=[["Mã", "Họ tên", "Xếp loại 2026"], ["007", "Lê A", "Tốt"], ["07", "Lê B", "Tốt"]],
        Cu=[["Mã", "Họ tên", "Xếp loại 2025"], [7, "Lê A", "XS"]],
    )
    assert [(record.code, record.classes.get(2025)) for record in records] == [
        ("007", "excellent"),
        ("07", None),
    ]
