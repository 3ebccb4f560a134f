"""Accepting every default loses nobody and grants nothing, however a list is divided and its blanks are marked."""

import random
from itertools import pairwise

import pytest

from services.portal.importing.answers import IGNORE, YES
from services.portal.importing.source_view import SourceView
from services.portal.importing.summary import summarise
from services.portal.staff_honours.table_contents import describe_grants
from tests.portal.features.importing.known_files import (
    FILES,
    listed_awards,
    staff,
    units,
)
from tests.portal.support.imports import (
    MEMBERS,
    read_awards,
    read_criteria,
    read_scores,
    read_targets,
    reviewed,
    table_of,
)
from tests.portal.support.table_files import docx, rows_of, xlsx
from tests.support.seeds import seeds
from thidua.honours.records import Record
from thidua.words.codes import Word
from thidua.words.years import CALENDAR

MARKS = ("-", "–", "--", "/", "\\", "…", "...", "_", "☐", "□")
STAFF = "TT|Mã|Họ tên|Xếp loại 2026\n1|A|Lê An|Tốt\n2|B|Hồ Bé|Tốt"
SAMPLES = {
    **FILES,
    "staff under headings": (
        staff,
        "NĂM 2025\nTT|Họ tên|Sáng kiến\nI|Hoàn thành tốt\na|Tổ Một\n1|Lê An|x\n2|Hồ Bé|x\n3|Vũ Cao\n4|Đỗ Em|x",
    ),
    "awards under headings": (
        listed_awards,
        "NĂM 2023\nTT|Đơn vị\nI|Cờ thi đua\n1|Xã An\n2|BV Phổi\nII|Bằng khen\n1|Xã An",
    ),
    "staff with blanks": (
        staff,
        """TT|Mã|Họ tên|Nữ|Ngày sinh|Chức vụ|Phòng|Xếp loại 2026|Sáng kiến 2026|Danh hiệu 2025|CSTĐCS 2024|Kỷ luật|Số phiếu|Ghi chú
        1|A|Lê An||1980|Kế toán|Văn phòng|Tốt|x|LĐTT|x||9
        2||Hồ Bé|x||||Tốt
        3||Vũ Cao|||||HTNV||LĐTT||Khiển trách""",
    ),
}


def accepted(read, file, answers=None):
    """Return the review after pressing the button until the import ends or needs a choice."""
    review = reviewed(read, file, answers)
    while review.confirmed != review.answers:
        review = reviewed(read, file, review.confirmed)
    return review


def book(**sheets):
    return xlsx(*map(rows_of, sheets.values()), names=list(sheets))


def persons(review, field):
    assert review.is_complete, [doubt.problem.en for doubt in review.doubts.values()]
    return [each[field] for each in review.result if each["recipient"] == "individual"]


def required(review):
    """Return the message of the only highlight, which must have no default."""
    [doubt] = review.doubts.values()
    assert not doubt.guess
    return doubt.problem.en


def facts(value):
    """Return a result without the places of its cells, and without the years that are only known to have nothing."""
    if hasattr(value, "_asdict"):
        value = value._asdict()
    if isinstance(value, dict):
        return {key: facts(each) for key, each in value.items() if key != "fields" and each != []}
    return list(map(facts, value)) if isinstance(value, list | tuple) else value


def divided(draw, rows, header_end):
    width = max(map(len, rows))
    head = [row + [""] * (width - len(row)) for row in rows[:header_end]]
    body = [
        [text or draw.choice(MARKS) for text in row + [""] * (width - len(row))]
        for row in rows[header_end:]
    ]
    cuts = sorted(draw.sample(range(1, len(body)), min(len(body) - 1, draw.randint(1, 2))))
    first, *rest = (body[start:end] for start, end in pairwise([0, *cuts, len(body)]))
    save, repeated = draw.choice([(xlsx, head), (docx, head), (docx, [])])
    return save(head + first, *(repeated + part for part in rest))


@pytest.mark.search
@pytest.mark.parametrize(("read", "source"), SAMPLES.values(), ids=SAMPLES)
def test_a_divided_list_with_marks_for_none_gives_the_same_records_or_needs_a_choice(read, source):
    # A workbook stores the code 007 as a number, and a document as text.
    source = source.replace("|00", "|")
    whole = accepted(read, xlsx(rows_of(source)))
    finished = 0
    for seed in seeds(8):
        review = accepted(
            read, divided(random.Random(seed), rows_of(source), whole.account.tables[0].header.end)
        )
        if review.is_complete:
            assert facts(review.result) == facts(whole.result), seed
            finished += 1
    assert finished


def test_a_sheet_for_each_division_is_one_list_beside_a_longer_one_of_initiatives():
    sheets = {
        "SK": "Mã|Họ tên|Tên sáng kiến\nA|Lê An|Số hóa\nA|Lê An|Một cửa\nC|Vũ Cao|Lưu trữ",
        "Văn phòng": STAFF,
        "Tổ Toán": "TT|Mã|Họ tên|Xếp loại 2026\n1|C|Vũ Cao|Tốt",
    }
    assert persons(reviewed(staff, book(**sheets)), "division") == [
        "Văn phòng",
        "Văn phòng",
        "Tổ Toán",
    ]


@pytest.mark.parametrize(
    ("read", "first", "second", "cause"),
    [
        (staff, STAFF, f"{STAFF}\n3|C|Vũ Cao|Tốt", "both have"),
        (staff, STAFF, "Mã|Họ tên\nA|Lê An", "Nothing is taken"),
        (units, "Đơn vị\nXã An", "Đơn vị\nXã An\nXã Ba", "both have"),
        (units, "NĂM 2025\nĐơn vị\nXã An", "NĂM 2026\nĐơn vị\nXã Ba", "different years"),
        (units, "DỰ KIẾN\nĐơn vị\nXã An", "Đơn vị\nXã Ba", "dự kiến"),
        (read_criteria, "Nội dung|Điểm\nThu|6", "Nội dung|Điểm\nThu|7", "both have"),
    ],
)
def test_the_user_decides_about_sheets_that_may_not_be_one_list(read, first, second, cause):
    assert cause in required(accepted(read, book(Sheet1=first, Sheet2=second)))


def test_the_summary_names_those_whom_the_user_leaves_out():
    file = book(DS=STAFF, SK="Mã|Họ tên|Tên sáng kiến\nC|Vũ Cao|Số hóa")
    [key] = accepted(staff, file).doubts
    for answers in ({key: "-"}, {"bang/1": "-"}):
        _, summary = summarise(accepted(staff, file, answers).account)
        assert [each.text for each in summary.left_out] == ["Vũ Cao"]


def scores(account):
    criteria = reviewed(read_criteria, book(S="Nội dung|Điểm\nThu|5\nChi|5")).result
    return read_scores(account, table_of(criteria))


@pytest.mark.parametrize(
    ("read", "source", "rows", "columns"),
    [
        (read_criteria, "Nội dung|Điểm\nThu|6\nChi|4", [2], ""),
        (read_criteria, "1|Thu|6\n2|Chi|4\n3|Họp|2", [1], ""),
        (scores, "Nội dung|Sở Tài chính\nThu|4\nChi|3", [3], ""),
        (scores, "Đơn vị|Thu|Chi|Điểm thưởng\nSở Tài chính|4|3|1", [], "D"),
        (read_awards, "Đơn vị|Năm|Danh hiệu\nXã A|2020|Cờ\nXã B|2020|Cờ", [3], ""),
        (staff, "Họ tên|Xếp loại 2026|Kỷ luật\nLê An|Tốt|Khiển trách", [], "C"),
    ],
)
def test_only_the_user_leaves_out_hidden_data(read, source, rows, columns):
    file = xlsx(rows_of(source), hidden_rows=rows, hidden_columns=columns)
    review = accepted(read, file)
    assert "hidden" in required(review)
    [key] = review.doubts
    whole = facts(accepted(read, xlsx(rows_of(source))).result)
    assert facts(accepted(read, file, {key: YES}).result) == whole
    without = accepted(read, file, {key: IGNORE})
    assert without.is_complete
    assert facts(without.result) != whole


def test_hidden_cells_without_data_need_no_choice():
    rows = rows_of("BẢNG ĐIỂM\nNội dung|Điểm|Ghi chú\nThu|6|/\n-|-\nChi|4")
    review = reviewed(read_criteria, xlsx(rows, hidden_rows=[1, 4], hidden_columns="C"))
    assert (review.result.total, review.doubts) == (10, {})


@pytest.mark.parametrize(
    ("heading", "mark"),
    [("CSTĐCS", "o"), ("CSTĐCS", "Ko"), ("Danh hiệu", "Ko"), ("Danh hiệu", "(Ko)")],
)
def test_an_unknown_mark_is_highlighted_and_is_no_award(heading, mark):
    file = book(DS=f"Họ tên|Xếp loại 2026|{heading} 2025\nLê An|Tốt|{mark}")
    assert len(reviewed(staff, file).doubts) == 1
    assert persons(accepted(staff, file), "titles") == [{2025: []}]


def test_one_choice_reads_the_hidden_sheets_or_names_those_in_them():
    sheets = [rows_of(f"Họ tên|Xếp loại 2026\n{name}|Tốt") for name in ("Lê An", "Hồ Bé", "Vũ Cao")]
    file = xlsx(*sheets, hidden_sheets=[1, 2])
    review = accepted(staff, file)
    assert "hidden sheets" in required(review)
    [key] = review.doubts
    assert persons(accepted(staff, file, {key: YES}), "name") == ["Lê An", "Hồ Bé", "Vũ Cao"]
    review = accepted(staff, file, {key: IGNORE, "bang/2": YES})
    assert persons(review, "name") == ["Lê An", "Vũ Cao"]
    assert [one.text for each in summarise(review.account) for one in each.left_out] == ["Hồ Bé"]


@pytest.mark.parametrize(("heading", "choices"), [("Kỷ luật", 1), ("Bảng điểm số", 0)])
def test_only_a_templates_own_hidden_columns_need_no_choice(heading, choices):
    file = xlsx(rows_of(f"Họ tên|{heading}\nLê An|1"), [["Hướng dẫn: sổ"]], hidden_columns="B")
    assert len(accepted(staff, file).doubts) == choices


@pytest.mark.parametrize(
    ("heading", "text", "cause"),
    [
        ("Xếp loại 2025", "92,5", "but the cells say"),
        ("Ngày sinh", "12/05/2025", "but the cells say"),
        ("Danh hiệu 2025", "Ko có", "title"),
    ],
)
def test_a_text_that_does_not_fit_its_column_is_neither_dropped_nor_granted(heading, text, cause):
    file = book(DS=f"Họ tên|Xếp loại 2026|{heading}\nLê An|Tốt|{text}")
    assert cause in required(accepted(staff, file))


def test_the_headings_in_a_list_of_proposals_give_no_title():
    file = docx(
        "DANH SÁCH ĐỀ NGHỊ NĂM 2026",
        "I. Chiến sĩ thi đua cơ sở",
        rows_of("TT|Họ tên|Xếp loại|Sáng kiến\n1|Lê An|Tốt|x"),
        "II. Lao động tiên tiến",
        rows_of("TT|Họ tên|Xếp loại\n1|Hồ Bé|Tốt"),
    )
    for answers in ({}, {"bang/0": IGNORE}):
        assert "đề nghị" in required(accepted(staff, file, answers))
    review = accepted(staff, file, {"bang/0": YES})
    assert persons(review, "titles") == [{2026: []}] * 2
    assert persons(review, "proposed") == [{2026: ["CSTĐCS"]}, {2026: ["LĐTT"]}]


@pytest.mark.parametrize(("answer", "held"), [("de-nghi", []), ("da-tang", ["CSTĐCS"])])
def test_the_user_says_whether_a_column_in_a_list_of_proposals_was_awarded(answer, held):
    file = book(DS="ĐỀ NGHỊ NĂM 2025\nHọ tên|Danh hiệu 2024|Danh hiệu\nLê An|LĐTT|CSTĐCS")
    [key] = accepted(staff, file, {"bang/0": YES}).doubts
    review = accepted(staff, file, {"bang/0": YES, key: answer})
    assert persons(review, "titles") == [{2024: ["LĐTT"], 2025: held}]


@pytest.mark.parametrize("line", ["Điểm trừ|Tối đa 10", "Điểm trừ (tối đa 10)"])
def test_a_limit_on_all_minus_points_is_said_not_to_be_stored(line):
    review = reviewed(read_criteria, book(S=f"TT|Nội dung|Điểm\nI|Thu|60\nII|{line}"))
    assert any("10" in note.en and "not stored" in note.en for note in review.account.notes)


def test_a_heading_and_a_sheets_name_fill_fields_of_criteria():
    file = book(**{"Chuyên môn": "TT|Nội dung|Điểm\nI|Theo báo cáo\n1|Thu|6"})
    label, heading = reviewed(read_criteria, file).account.settled
    [line] = reviewed(read_criteria, file, {label: "group", heading: "guidance"}).result.criteria
    assert (line.section, line.guidance) == ("A. Chuyên môn", "Theo báo cáo")


@pytest.mark.parametrize(
    ("sheets", "answers"),
    [
        (
            {
                "S": "TT|Nội dung|Cụm chấm\nA|Sở Tài chính\nI|Thu|4\nII|Chi|3\nB|Sở Xây dựng\nI|Thu|2"
            },
            {},
        ),
        (
            {
                "Thu": "TT|Đơn vị|Cụm chấm\n1|Sở Tài chính|4\n2|Sở Xây dựng|2",
                "Chi": "TT|Đơn vị|Cụm chấm\n1|Sở Tài chính|3",
            },
            {"bang/0/ten": "name", "bang/1/ten": "name"},
        ),
    ],
)
def test_a_heading_or_a_sheets_name_gives_the_unit_or_criterion_of_scores(sheets, answers):
    review = reviewed(scores, book(**sheets), answers)
    found = {key.partition("/")[2]: points for key, points in review.result.items()}
    assert (found, review.doubts) == ({"TC/1": 4, "TC/2": 3, "XD/1": 2}, {})


def test_the_rest_of_a_word_table_may_have_another_grid():
    file = docx(rows_of("TT|Nội dung|Điểm\n1|Thu|60"), rows_of("2|Chi|<|30\n3|Họp|<|10"))
    review = reviewed(read_criteria, file)
    assert (review.result.total, review.doubts) == (100, {})


def test_sheets_of_criteria_that_each_start_at_one_are_sections():
    lines = {"Chuyên môn": "Thu|60", "Phong trào": "Họp|40", "Điểm thưởng": "Mô hình|5"}
    review = reviewed(
        read_criteria, book(**{name: f"TT|Nội dung|Điểm\n1|{line}" for name, line in lines.items()})
    )
    assert (review.result.total, review.result.bonus_cap, review.doubts) == (100, 5, {})


@pytest.mark.parametrize(
    ("source", "cause"),
    [
        ("Đơn vị|Chuyên môn|Phong trào|Điểm thưởng\nSở Tài chính|9|8|1", "only their sum"),
        ("Đơn vị|Thu|Văn nghệ\nSở Tài chính|4|3", "Which criterion"),
        ("Nội dung|Sở Tài chính|Bên A\nThu|4|3", "Whose scores"),
        ("Nội dung|Sở Tài chính|Bên A\nThu|4|3 điểm", "not recognised"),
    ],
)
def test_only_the_user_leaves_out_points(source, cause):
    criteria = (
        "TT|Nội dung|Điểm\nI|Chuyên môn|10\n1|Thu|5\n2|Chi|5\nII|Phong trào|10\n1|Họp|5\n2|Thi|5"
    )
    table = table_of(reviewed(read_criteria, book(S=criteria)).result)
    assert cause in required(accepted(lambda account: read_scores(account, table), book(S=source)))


@pytest.mark.parametrize(
    ("heading", "field", "value"),
    [
        ("Hoàn thành xuất sắc nhiệm vụ (01 người)", "classes", {2025: "excellent"}),
        ("Không hoàn thành nhiệm vụ", "classes", {2025: "failed"}),
        ("Danh hiệu “Chiến sĩ thi đua cơ sở”: 1 cá nhân", "titles", {2025: ["CSTĐCS"]}),
        ("Lao động tiên tiến năm 2023", "titles", {2023: ["LĐTT"]}),
        ("Khiển trách", "sanctions", {2025: "reprimand"}),
    ],
)
def test_a_heading_fills_its_field_until_the_next_of_its_style(heading, field, value):
    source = f"NĂM 2025\nTT|Họ tên\nI|{heading}\na|Tổ Một\n1|Lê An\n2|Lê Ba\nII|Văn phòng (1 người)\n1|Hồ Bé"
    review = reviewed(staff, book(DS=source))
    assert persons(review, field) == [value, value, {}]
    assert persons(review, "division") == ["Tổ Một", "Tổ Một", "Văn phòng"]


def test_the_user_chooses_the_field_of_a_heading_a_sheet_and_a_columns_second_part():
    file = book(Nữ="TT|Họ tên|Xếp loại 2026\nI|Kế toán\n1|Lê An, 1980|Tốt")
    [key] = [
        key
        for key, one in reviewed(staff, file).account.settled.items()
        if "heading" in one.problem.en
    ]
    review = reviewed(staff, file, {key: "post", "bang/0/ten": "sex", "cot-cua/0/1/tach": "birth"})
    found = [persons(review, field)[0] for field in ("name", "post", "sex", "birth", "division")]
    assert found == ["Lê An", "Kế toán", "female", "1980", ""]


def test_a_sheet_that_is_named_after_an_award_gives_it():
    file = book(**{"Cờ thi đua": "Đơn vị|Năm\nXã A|2020", "Bằng khen": "Đơn vị|Năm\nXã B|2020"})
    assert reviewed(read_awards, file).result == [
        ("XA", 2020, "Cờ thi đua"),
        ("XB", 2020, "Bằng khen"),
    ]


def test_a_column_of_posts_and_divisions_is_split():
    source = "Họ tên|Chức vụ, đơn vị công tác\nLê An|Bác sĩ, Tổ trưởng, Khoa Nội\nHồ Bé|Trưởng khoa Nội\nVũ Cao|Giám đốc"
    review = reviewed(staff, book(DS=source))
    assert persons(review, "division") == ["Khoa Nội", "Khoa Nội", ""]
    assert persons(review, "post") == ["Bác sĩ, Tổ trưởng", "Trưởng khoa Nội", "Giám đốc"]


def test_an_initiative_has_its_titles_year_and_its_grade_is_no_class():
    table = "Mã|Họ tên|Tên sáng kiến|Xếp loại\nA|Lê An|Số hóa|Xuất sắc"
    title = "SÁNG KIẾN NĂM 2023¶(Kèm theo Quyết định số 15/QĐ-SNV ngày 20/01/2024)"
    review = reviewed(staff, book(DS=STAFF, Sheet2=f"{title}\n{table}"))
    assert persons(review, "initiatives") == [{2023: ["office"]}, {}]
    assert persons(review, "classes") == [{2026: "good"}] * 2
    assert "Xếp loại" in required(accepted(staff, book(DS=STAFF, Sheet2=table)))


@pytest.mark.parametrize(
    ("source", "cause"),
    [
        (f"{STAFF}\n3|C|Phòng Tài vụ|Tốt\n4|D|12 người|Tốt", "one person's name"),
        (f"{STAFF}\n3|A|Vũ Cao|Tốt\n4|A|Đỗ Em|Tốt", "is already that of"),
        ("NĂM 2024\nHọ tên|Xếp loại\nLê An|Tốt", "different years"),
        ("Họ tên|Xếp loại 2024\nLê An|Tốt", "another year"),
        ("Họ tên|Năm|Xếp loại\nLê An|2016|Tốt\nHồ Bé|2015|Tốt", "another year"),
        ("Họ tên|Ngày sinh\nLê An|3/5/1980\nHồ Bé|3/25/1980", "month first"),
        ("Họ tên|Ngày sinh\nLê An|31/2/1980\nHồ Bé|1/2/2025", "like a birth date"),
        ("Họ tên|Sáng kiến\nLê An|✗", "Initiative"),
    ],
)
def test_results_that_cannot_be_right_are_one_highlight(source, cause):
    [shown] = SourceView(reviewed(staff, book(**{"2026": source})), Word("", "")).doubts
    assert cause in shown.control.problem.en


def test_birth_dates_are_read_in_the_order_that_the_user_chose():
    file = book(
        DS="Họ tên|Ngày sinh\nLê An|3/5/1980\nLê Ba|1980/03/05\nLê Ca|29285\nHồ Bé|3/25/1980"
    )
    [key] = accepted(staff, file).doubts
    assert persons(accepted(staff, file, {key: "thang"}), "birth") == [
        *["05/03/1980"] * 3,
        "25/03/1980",
    ]


@pytest.mark.parametrize("end", [" của UBND tỉnh", "; UBND tỉnh", "¶UBND tỉnh"])
def test_a_cited_decision_gives_its_number_date_and_issuer(end):
    file = book(S=f"Đơn vị|Năm|Danh hiệu|Số QĐ\nXã An|2023|Cờ|15/QĐ-UBND ngày 20/01/2024{end}")
    [award] = reviewed(listed_awards, file).result
    assert (award.decision, str(award.decided_on), award.issuer) == (
        "15/QĐ-UBND",
        "2024-01-20",
        "UBND tỉnh",
    )


def test_the_summary_counts_what_is_granted():
    author = Record("individual", "Lê An", initiatives={2026: ["office"]}, titles={2025: ["GK"]})
    records = [
        author,
        Record("individual", "Hồ Bé", initiatives={2026: []}),
        Record("division", "Kho"),
    ]
    assert [each.en for each in describe_grants(records, 2026, CALENDAR)] == [
        "Classes for 2026: 2 unknown.",
        "1 of 2 persons have an initiative in 2026.",
        "Persons who hold a title: GK 1/2.",
    ]


@pytest.mark.parametrize(
    ("sheet", "division"), [("P. Năng lượng", "P. Năng lượng"), ("2. KHTC (1)", "KHTC")]
)
def test_sheets_name_divisions_although_their_headings_are_worded_differently(sheet, division):
    signed = "\n|NGƯỜI LẬP BIỂU\n|Đỗ Thị Nga"
    sheets = {
        "Văn phòng": "STT|Họ và tên|Xếp loại 2026|Ghi chú\n1|Lê An|Tốt" + signed,
        sheet: "TT|Họ tên|Xếp loại 2026\n1|Hồ Bé|Tốt" + signed,
    }
    review = accepted(staff, book(**sheets))
    assert "named after divisions" in required(review)
    review = accepted(staff, book(**sheets), dict.fromkeys(review.doubts, "yes"))
    assert persons(review, "division") == ["Văn phòng", division]


@pytest.mark.parametrize(("remark", "highlights"), [("", 0), (", trừ người nghỉ hưu", 1)])
def test_a_title_that_fills_a_field_is_highlighted_only_for_an_exception(remark, highlights):
    title = f"NĂM 2026\nI. Hoàn thành tốt nhiệm vụ: 01 đồng chí{remark}"
    review = reviewed(staff, book(Sheet1=f"{title}\nTT|Họ tên|Chức vụ\n1|Lê An|Kế toán"))
    assert len(review.doubts) == highlights


def test_sheets_named_after_units_hold_each_units_own_targets():
    first, second, *_ = MEMBERS
    rows = "TT|Chỉ tiêu|Đơn vị tính|Mức phấn đấu\n1|Giải ngân|%|"
    file = book(**{MEMBERS[first]: f"{rows}95", MEMBERS[second]: f"{rows}90"})
    review = reviewed(read_targets, file)
    assert not review.doubts
    assert review.result == [f"at-least 95 % @{first}", f"at-least 90 % @{second}"]


def split(read, file, field):
    [key] = (key for key in reviewed(read, file).account.settled if "tach" in key)
    review = reviewed(read, file, {key: field})
    assert review.is_complete, [doubt.problem.en for doubt in review.doubts.values()]
    return review.result


def test_a_column_of_criteria_and_guidance_is_split():
    file = book(Sheet1="TT|Nội dung|Điểm\n1|Thu (theo quyết toán)|6\n2|Chi (theo báo cáo)|4")
    lines = split(read_criteria, file, "guidance").criteria
    assert [(line.name_vi, line.guidance) for line in lines] == [
        ("Thu", "theo quyết toán"),
        ("Chi", "theo báo cáo"),
    ]


def test_a_column_of_units_and_criteria_is_split():
    file = book(Sheet1="TT|Đơn vị|Cụm chấm\n1|Sở Tài chính - Thu|4\n2|Sở Xây dựng - Chi|2")
    found = split(scores, file, "name")
    assert {key.partition("/")[2]: points for key, points in found.items()} == {
        "TC/1": 4,
        "XD/2": 2,
    }
