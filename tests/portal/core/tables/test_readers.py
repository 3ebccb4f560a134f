"""The same content is read from every layout and file format, and errors name their cell."""

from __future__ import annotations

import io
import zipfile
from datetime import date
from decimal import Decimal

import pytest

from services.portal.core.tables import criteria
from services.portal.core.tables.grids import parse_grids
from services.portal.core.tables.tables import default_table_indexes, find_tables
from services.portal.features.importing import awards, targets, units
from services.portal.features.recording.score_sheets import read_scores
from tests.portal.support.table_files import FORMATS, LETTERHEAD, docx, pasted, rows_of, xlsx
from thidua.contracts.rulebook import ScoringTableV4
from thidua.deciding.registry import Name, Registry, Unit
from thidua.excel.faults import SheetCode, WorkbookError

every_format = pytest.mark.parametrize("save", FORMATS.values(), ids=FORMATS)


def tables_in(raw, fields):
    found = find_tables(parse_grids(raw), fields)
    return [found[index] for index in default_table_indexes(found, fields, one_sheet=False)]


def errors(reading):
    return [problem.describe(False) for problem in reading.problems if problem.is_error]


def registry_with(**names):
    day = date(2020, 1, 1)
    known = {c: Unit(c, "other", c, day, (Name(n, n, None, day),)) for c, n in names.items()}
    return Registry("TINH", units=known)


SIGNED = """
 | Tỉnh A, ngày 5 tháng 1 năm 2026 |
NGƯỜI LẬP BIỂU | | THỦ TRƯỞNG ĐƠN VỊ
(Ký, ghi rõ họ tên) | | (Ký tên, đóng dấu)
Chuyên viên tổng hợp | | Phó Giám đốc"""
SCORING_TABLES = {
    "roman and decimal, with titles, totals and signatures": (
        """
BẢNG TIÊU CHÍ CHẤM ĐIỂM THI ĐUA | < | <
(Kèm theo Quy chế số 01) | < | <
STT | Nội dung tiêu chí | Điểm chuẩn
(1) | (2) | (3)
I | NHIỆM VỤ CHÍNH TRỊ | 60
1 | Tổng hợp báo cáo | 22,5
2 | Cộng tác viên | 37,5
 | Cộng I | 60
II | THI ĐUA | 40
1 | Phát động | 40
Tổng cộng | < | 100"""
        + SIGNED,
        "§ I.1=22.5 I.2=37.5 § II.1=40",
    ),
    "a header of two rows": (
        """
TT | Tiêu chí | Điểm | < | Ghi chú
^ | ^ | Tự chấm | Tối đa | ^
1 | Chuyên môn | | 70 |
1.1 | Kế hoạch | | 30 | Trễ trừ 1
1.2 | Kết quả | | 40 |
2.1 | Đoàn kết | | 30 |""",
        "§ 1.1=30 1.2=40 2.1=30",
    ),
    "numbers in the names, points in the headings": (
        """
Nội dung | Thang điểm
A. Chuyên môn (30 điểm) | <
I. Kế hoạch |
1. Đúng hạn | 10 điểm
2. Chất lượng | 20 điểm
a) Đủ mục | 5
đ) Có số liệu | 15
B. Khác | 70""",
        "§ A.I=30 A.I.1=10 A.I.2=20 A.I.2.a=5 A.I.2.đ=15 B=70",
    ),
    "dashes that are parts, levels and remarks": (
        """
STT | Tiêu chuẩn | Điểm tối đa
1 | Báo cáo | 10
 | - Sáu tháng | 4
 | - Cả năm | 6
2 | Kế hoạch | 20
 | - Đạt 100% | 20
 | - Đạt 80% | 15
3 | Hội họp | 5
 | - Vắng một lần trừ 1 điểm |""",
        "§ 1.1=4 1.2=6 2=20 3=5",
    ),
    "bonus and penalty parts": (
        """
STT | Nội dung | Điểm
I | Nhiệm vụ | 950
II | Điểm thưởng | 50
1 | Mô hình mới | 50
III | Điểm trừ |
1 | Nộp muộn | -8
 | Tổng điểm (I+II) | 1000""",
        "I=950",
    ),
    "no header and no numbers": (
        "CHUYÊN MÔN | 60\nKế hoạch | 20\nKết quả | 40\nPHONG TRÀO | 40\nPhát động | 40",
        "§ A.1=20 A.2=40 § B.1=40",
    ),
    "a tenth criterion, which Excel stores as the first": (
        "Mã | Tiêu chí | Điểm\n" + "\n".join(f"1.{n} | Việc {n} | 1" for n in range(1, 12)),
        " ".join(f"1.{n}=1" for n in range(1, 12)),
    ),
    "more criteria than a table may have groups": (
        "STT | Tiêu chí | Điểm\n" + "\n".join(f"{n} | Việc {n} | 5" for n in range(1, 21)),
        " ".join(f"A.{n}=5" for n in range(1, 21)),
    ),
    "decimal numbers that repeat a roman one": (
        "STT | Tiêu chí | Điểm\nPhần I | Một | 5\n1.1 | A | 5\nPhần II | Hai | 6\n2.1 | B | 6",
        "§ I.1=5 § II.1=6",
    ),
}


def outline(reading):
    """Return the codes and maxima, with a section sign where a section starts."""
    return " ".join(
        f"{'§ ' * bool(c.section)}{c.code}={c.maximum.normalize():f}" for c in reading.criteria
    )


@every_format
@pytest.mark.parametrize(("table", "expected"), SCORING_TABLES.values(), ids=SCORING_TABLES)
def test_a_scoring_table_is_read_in_every_layout(table, expected, save):
    reading = criteria.read_criteria(tables_in(save(rows_of(table)), criteria.FIELDS))
    assert (errors(reading), outline(reading)) == ([], expected)


def read_table(name):
    raw = xlsx(rows_of(SCORING_TABLES[name][0]))
    return criteria.read_criteria(tables_in(raw, criteria.FIELDS))


def test_levels_and_remarks_become_guidance_and_bonus_points_a_cap():
    guidance = [
        c.guidance for c in read_table("dashes that are parts, levels and remarks").criteria
    ]
    assert guidance[2:] == ["- Đạt 100%: 20\n- Đạt 80%: 15", "- Vắng một lần trừ 1 điểm"]
    reading = read_table("bonus and penalty parts")
    assert (reading.total, reading.bonus_cap) == (950, 50)


def test_words_automatic_numbering_and_a_table_that_continues():
    first = rows_of("STT | Nội dung | Điểm\n#0 | Một | 3\n#1 | A | 1\n#1 | B | 2\n#2 | C | 2")
    second = rows_of("#0 | Hai | 1.000\n#1 | D | 1.000")
    raw = docx(LETTERHEAD, first, "Trang sau", second)
    reading = criteria.read_criteria(tables_in(raw, criteria.FIELDS))
    assert outline(reading) == "§ I.1=1 I.2=2 I.2.a=2 § II.1=1000"


@pytest.mark.parametrize(
    ("rows", "error"),
    [
        (
            "I | Một | 10\n1 | A | 4\n2 | B | 5",
            "ô C2: Ghi 10 điểm, nhưng các tiêu chí cộng lại được 9",
        ),
        ("1 | A | 4\n | Tổng cộng | 5", "ô C3: Ghi 5 điểm"),
        ("1 | A | bốn", "ô C2: Không đọc được “bốn”"),
        ("1 | A | 1,125", "ô C2: Không đọc được"),
        ("1 | A | 4\n2 | B |", "ô C3: Tiêu chí này chưa có điểm"),
        ("1 | A | 4\n1 | B | 4", "ô A3: Số 1 đã dùng ở dòng 2"),
        ("1 | | 4", "ô B2: Thiếu tên"),
        ("1 | A | =SUM(D1:D2)", "ô C2: Công thức chưa có kết quả"),
    ],
)
def test_an_error_in_a_scoring_table_names_its_cell(rows, error):
    raw = xlsx(rows_of(f"STT | Tiêu chí | Điểm\n{rows}"))
    [found] = errors(criteria.read_criteria(tables_in(raw, criteria.FIELDS)))
    assert found.startswith(f"Sheet1, {error}")


MEMBERS = [
    ("Cụm số 1", "Xã Tân Thành"),
    ("Cụm số 1", "Xã Thành Tân"),
    ("Cụm số 2", "Tổng công ty Điện"),
]
UNIT_LISTS = {
    "a merged cluster column": """
DANH SÁCH CÁC CỤM THI ĐUA NĂM 2026 | < | < | <
STT | Cụm thi đua | Tên đơn vị | Ghi chú
1 | Cụm số 1 | Xã Tân Thành | Cụm trưởng
2 | ^ | Xã Thành Tân |
3 | Cụm số 2 | Tổng công ty Điện |
Tổng cộng: 3 đơn vị | < | < | <"""
    + SIGNED,
    "section rows": """
TT | Cơ quan, đơn vị
I | Cụm số 1 (02 đơn vị)
1 | Xã Tân Thành (Cụm trưởng)
2 | Xã Thành Tân
II. Cụm số 2: 01 đơn vị | <
1 | Tổng công ty Điện""",
    "all members in one cell": """
Tên cụm | Đơn vị thành viên
Cụm số 1 | 1. Xã Tân Thành¶2. Xã Thành Tân
Cụm số 2 | Tổng công ty Điện.""",
    "plain lines": "Cụm số 1\n1. Xã Tân Thành\n2. Xã Thành Tân\nCụm số 2\n1. Tổng công ty Điện",
}


def read_list(raw, registry=None):
    registry = registry or Registry("TINH")
    return units.read_units(tables_in(raw, units.FIELDS), registry, {"TINH", *registry.units})


def memberships(reading):
    return [(reading.clusters.get(unit.cluster), unit.name) for unit in reading.units]


@every_format
@pytest.mark.parametrize("table", UNIT_LISTS.values(), ids=UNIT_LISTS)
def test_a_unit_list_is_read_in_every_layout(table, save):
    reading = read_list(save(rows_of(table)))
    assert (errors(reading), memberships(reading)) == ([], MEMBERS)
    assert [unit.code for unit in reading.units] == [
        "XA-TAN-THANH",
        "XA-THANH-TAN",
        "T-CONG-TY-DIEN",
    ]
    assert [*reading.clusters] == ["CUM-1", "CUM-2"]


def test_a_sheet_or_a_word_table_per_cluster():
    one, two = rows_of("Đơn vị\nXã Tân Thành\nXã Thành Tân"), rows_of("Đơn vị\nTổng công ty Điện")
    assert memberships(read_list(xlsx(one, two, names=["Cụm số 1", "Cụm số 2"]))) == MEMBERS
    assert (
        memberships(read_list(docx("1. Cụm số 1, gồm 2 đơn vị:", one, "2. Cụm số 2", two)))
        == MEMBERS
    )


def test_registered_units_are_recognised_and_their_codes_not_reused():
    registry = registry_with(LCA="Sở VHTTDL Lào Cai", **{"XA-A": "Xã Á"})
    reading = read_list("Sở Văn hoá, Thể thao và Du lịch tỉnh Lào Cai\nXã A".encode(), registry)
    assert [(unit.code, unit.is_new) for unit in reading.units] == [
        ("LCA", False),
        ("XA-A-2", True),
    ]


@pytest.mark.parametrize(
    ("rows", "error"),
    [
        ("Xã A | | Cụm 1\nXã A | | Cụm 2", "Ô A3: “Xã A” đã có ở dòng 2"),
        ("Xã A | X1 | Cụm 1\nXã B | x1 | Cụm 1", "Ô B3: “x1” đã có ở dòng 2"),
        ("Xã A | LCA | Cụm 1", "Ô B2: Mã LCA đã dùng cho “Sở Lào Cai”"),
        ("Xã A | X1 | Cụm 1\n | X2 | Cụm 1", "Ô A3: Thiếu tên"),
    ],
)
def test_an_error_in_a_unit_list_names_its_cell(rows, error):
    raw = pasted(rows_of(f"Đơn vị | Mã | Cụm\n{rows}"))
    [found] = errors(read_list(raw, registry_with(LCA="Sở Lào Cai")))
    assert found.startswith(error)


@pytest.mark.parametrize(
    ("text", "names"),
    [
        (
            "Sở Văn hóa, Du lịch A\nSở Văn hóa, Du lịch B",
            ["Sở Văn hóa, Du lịch A", "Sở Văn hóa, Du lịch B"],
        ),
        ("STT, Đơn vị, Cụm\n1, Xã A, Cụm 1", ["Xã A"]),
        ("STT,Đơn vị\n1,Xã\tA\n2,Xã B", ["Xã A", "Xã B"]),
    ],
)
def test_a_comma_or_tab_inside_a_name_is_not_a_separator(text, names):
    assert [unit.name for unit in read_list(text.encode()).units] == names


def test_a_legacy_font_is_converted():
    assert read_list("Së V¨n hãa Lµo Cai".encode()).units[0].name == "Sở Văn hóa Lào Cai"


@every_format
def test_targets_are_read_with_their_direction_and_measure(save):
    table = """
STT | Chỉ tiêu | ĐVT | Kế hoạch năm 2026
I | Du lịch | |
1 | Tổng số lượt khách | lượt | 1.200.000
 | - Quốc tế | lượt | từ 5.000 trở lên
2 | Gia đình văn hóa | | 92,5%
3 | Số vụ vi phạm | vụ | không quá 0"""
    reading = targets.read_targets(tables_in(save(rows_of(table)), targets.FIELDS))
    assert [(t.name_vi, t.sense, t.value, t.measure) for t in reading.targets] == [
        ("Tổng số lượt khách", "at-least", 1_200_000, "lượt"),
        ("Tổng số lượt khách: Quốc tế", "at-least", 5000, "lượt"),
        ("Gia đình văn hóa", "at-least", Decimal("92.5"), "%"),
        ("Số vụ vi phạm", "at-most", 0, "vụ"),
    ]


@every_format
@pytest.mark.parametrize(
    "table",
    [
        "Đơn vị | Năm | Danh hiệu\nXã A | 2022 | Cờ thi đua\n^ | 2023 | Bằng khen\nXã B | 2023-2024 | Giấy khen",
        "Đơn vị | Năm 2022 | 2023\nXã A | Cờ thi đua | Bằng khen\nXã B | - | Giấy khen",
        "Tập thể | Hình thức\nNăm 2022 | <\nXã A | Cờ thi đua\nNăm 2023 | <\nXã A | Bằng khen\nXã B | Giấy khen",
    ],
)
def test_awards_are_read_by_row_by_column_or_by_section(table, save):
    tables = tables_in(save(rows_of(table)), awards.FIELDS)
    reading = awards.read_awards(tables, registry_with(XA="Xã A", XB="Xã B"))
    assert [award[:3] for award in reading.awards] == [
        ("XA", 2022, "Cờ thi đua"),
        ("XA", 2023, "Bằng khen"),
        ("XB", 2023, "Giấy khen"),
    ]


def scoring_table():
    reading = read_table("roman and decimal, with titles, totals and signatures")
    return ScoringTableV4(total=reading.total, step=Decimal("0.5"), criteria=reading.criteria)


@every_format
@pytest.mark.parametrize(
    "table",
    [
        "STT | Nội dung | Điểm chuẩn | Đơn vị tự chấm\nI | Chính trị | 60 | 57,5\n1 | Báo cáo | 22,5 | 20\n"
        "2 | CTV | 37,5 | 37,5\nII | Thi đua | 40 | 0\n1 | Phát động | 40 | 0\nTổng | < | 100 | 57,5"
        + SIGNED,
        "Tiêu chí | Điểm\nPhát động | 0\nCộng tác viên | 37,5\ntổng hợp báo cáo | 20",
        "Mã tiêu chí | Điểm tự chấm\nI.1 | 20\nI.2 | 37,5\nII.1 | 0",
    ],
)
def test_scores_are_matched_by_name_or_number(table, save):
    reading = read_scores(parse_grids(save(rows_of(table))), scoring_table())
    assert (errors(reading), reading.points) == ([], {"I.1": 20, "I.2": Decimal("37.5"), "II.1": 0})


def test_a_score_above_the_maximum_or_for_an_unknown_criterion_is_an_error():
    grids = parse_grids(pasted(rows_of("Tiêu chí | Điểm\nPhát động | 41\nViệc khác | 1")))
    assert [text[:4] for text in errors(read_scores(grids, scoring_table()))] == ["Ô B2", "Ô A3"]


@pytest.mark.parametrize(
    ("document", "code"),
    [
        ('<!DOCTYPE d [<!ENTITY a "b">]><d/>', SheetCode.FILE_UNSAFE),
        ("<d>" * 200 + "</d>" * 200, SheetCode.FILE_UNSAFE),
        (
            '<d><tbl><tr><tc><tcPr><gridSpan val="9999"/></tcPr></tc></tr></tbl></d>',
            SheetCode.SHEET_TOO_LARGE,
        ),
        ("<d>", SheetCode.FILE_DAMAGED),
    ],
    ids=["doctype", "deep", "wide", "truncated"],
)
def test_a_word_file_is_read_within_the_limits_of_workbooks(document, code):
    target = io.BytesIO()
    with zipfile.ZipFile(target, "w") as archive:
        archive.writestr("word/document.xml", document)
    with pytest.raises(WorkbookError) as raised:
        parse_grids(target.getvalue())
    assert raised.value.fault.code is code
