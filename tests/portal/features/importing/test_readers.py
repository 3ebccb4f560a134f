"""The same content is read from every layout and file format, and what is not understood is a question at its cell."""

import io
import zipfile
from decimal import Decimal

import pytest

from services.portal.importing.account import Account
from services.portal.importing.answers import COLUMN_NAMES
from services.portal.importing.grids import parse_grids
from tests.portal.features.importing.reading import (
    answered,
    asked,
    every_format,
    exactly,
    first_row_as_data,
)
from tests.portal.support.imports import (
    account_of,
    questions,
    read_awards,
    read_criteria,
    read_scores,
    read_targets,
    read_units,
    registry_with,
    table_of,
    unread_texts,
)
from tests.portal.support.table_files import LETTERHEAD, docx, html, pasted, rows_of, xlsx
from thidua.excel.faults import SheetCode, WorkbookError

pytestmark = pytest.mark.slow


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
    "the numbers 1.10 and 1.20, which Excel stores as 1.1 and 1.2": (
        "Mã | Tiêu chí | Điểm\n" + "\n".join(f"1.{n} | Việc {n} | 1" for n in range(1, 22)),
        " ".join(f"1.{n}=1" for n in range(1, 22)),
    ),
    "more criteria than a table may have groups": (
        "STT | Tiêu chí | Điểm\n" + "\n".join(f"{n} | Việc {n} | 5" for n in range(1, 21)),
        " ".join(f"A.{n}=5" for n in range(1, 21)),
    ),
    "decimal numbers that repeat a roman one": (
        "STT | Tiêu chí | Điểm\nPhần I | Một | 5\n1.1 | A | 5\nPhần II | Hai | 6\n2.1 | B | 6",
        "§ I.1=5 § II.1=6",
    ),
    "running numbers under a roman one": (
        "TT | Nội dung | Điểm chuẩn\nI | Nhiệm vụ | 15\n1.1 | Kế hoạch | 7\n1.2 | Báo cáo | 3\n2.1 | Sáng kiến | 5",
        "§ I.1.1=7 I.1.2=3 I.2.1=5",
    ),
    "names that begin like bonus and minus points": (
        "TT | Nội dung | Điểm chuẩn\n1 | Điểm công tác Đảng | 20\n2 | Điểm phát triển đảng viên | 30",
        "1=20 2=30",
    ),
    "maxima in words": (
        "TT | Nội dung | Khung điểm\n1 | Kế hoạch | 0-5\n2 | Báo cáo | 10 điểm (tối đa)\n3 | Sáng kiến | Không quá 15",
        "1=5 2=10 3=15",
    ),
    "a total without a label": (
        "Nội dung | Thang điểm\n | 100\nI. NHIỆM VỤ | 60\nII. PHONG TRÀO | 40\nTỔNG SỐ ĐIỂM | 100",
        "I=60 II=40",
    ),
    "a section that caps its rows": (
        "TT | Nội dung | Điểm\nI | Sáng kiến | Tối đa 10\n1 | Cấp tỉnh | 8\n2 | Cấp cơ sở | 6\nII | Khác | 90\n | Tổng cộng | 100",
        "I=10 I.1=8 I.2=6 II=90",
    ),
    "levels under a row without a maximum": (
        "TT | Nội dung | Điểm\n1 | Báo cáo |\n- | Đúng hạn | 5\n- | Trễ hạn | 3\n- | Không nộp | 0\n2 | Họp | 4",
        "1=5 2=4",
    ),
    "levels in merged rows": (
        "TT | Nội dung | Cách chấm | Điểm\n1 | Báo cáo | Đúng hạn | 5\n^ | ^ | Trễ hạn | 3\n^ | ^ | Không nộp | 0\n2 | Họp | Đủ | 4",
        "1=5 2=4",
    ),
    "the table inside a consolidated sheet": (
        "TT | Nội dung | Điểm chuẩn | Sở Tài chính | <\n^ | ^ | ^ | Tự chấm | Khối chấm\n1 | Báo cáo | 5 | 5 | 4\n | Xếp hạng | | | 1",
        "1=5",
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
    account = account_of(save(rows_of(table)))
    assert outline(read_criteria(account)) == expected
    assert unread_texts(account) == (["5", "4", "1"] if "Khối chấm" in table else [])


def read_table(name):
    return exactly(read_criteria, xlsx(rows_of(SCORING_TABLES[name][0])))


def test_levels_and_remarks_become_guidance_and_bonus_points_a_cap():
    guidance = [
        c.guidance for c in read_table("dashes that are parts, levels and remarks").criteria
    ]
    assert guidance[2:] == ["- Đạt 100%: 20\n- Đạt 80%: 15", "- Vắng một lần trừ 1 điểm"]
    reading = read_table("bonus and penalty parts")
    assert (reading.total, reading.bonus_cap) == (950, 50)
    assert read_table("a section that caps its rows").capped == ("I",)


def test_words_automatic_numbering_and_a_table_that_continues():
    first = rows_of("STT | Nội dung | Điểm\n#0 | Một | 3\n#1 | A | 1\n#1 | B | 2\n#2 | C | 2")
    second = rows_of("#0 | Hai | 1.000\n#1 | D | 1.000")
    reading = exactly(read_criteria, docx(LETTERHEAD, first, "Trang sau", second))
    assert outline(reading) == "§ I.1=1 I.2=2 I.2.a=2 § II.1=1000"


@pytest.mark.parametrize("save", [docx, html])
def test_the_paragraphs_above_tables_are_their_sections(save):
    def table(*rows):
        return rows_of("\n".join(("TT | Nội dung | Điểm chuẩn", *rows)))

    raw = save(
        *("I. NHIỆM VỤ (60 điểm)", table("1 | Kế hoạch | 40", "2 | Báo cáo | 20")),
        *("II. PHONG TRÀO (40 điểm)", table("1 | Phát động | 40")),
        *("III. ĐIỂM THƯỞNG", table("3 | Sáng kiến | 5")),
        *("IV. ĐIỂM TRỪ", table("4 | Vắng họp | 3")),
    )
    reading = exactly(read_criteria, raw)
    assert (outline(reading), reading.bonus_cap) == ("§ I.1=40 I.2=20 § II.1=40", 5)


def test_struck_cells_and_the_hidden_ones_that_the_user_leaves_out_are_not_read():
    table = "TT | Nội dung | Điểm chuẩn | Điểm chuẩn\n1 | A | 30 | 40\n~2 | ~Cũ | ~1 | ~1\n2 | B | 70 | ~5~60"
    file = xlsx(rows_of(table), hidden_columns="C")
    assert outline(answered(read_criteria, file, "-")) == "1=40 2=60"


def test_two_columns_that_could_be_the_maximum_are_a_question_and_its_answer_fits_the_next_file():
    header = "TT | Nội dung | Điểm chuẩn | Điểm chuẩn\n"
    account = account_of(pasted(rows_of(f"{header}1 | A | 30 | 40")))
    read_criteria(account)
    assert questions(account) == ["Ô D1: Chưa rõ cột “Điểm chuẩn” ghi gì."]
    answers = {account.doubts[0].key: "maximum"}
    for _ in ("the other column has no answer", "it has the same answer"):
        account = account_of(pasted(rows_of(f"{header}1 | A | 30 | 40")), answers)
        read_criteria(account)
        [question] = questions(account)
        assert question.startswith("Ô C1: Chưa rõ cột “Điểm chuẩn” ghi gì.")
        answers[account.doubts[0].key] = "maximum"
    answers[account.doubts[0].key] = "-"
    account = account_of(xlsx(rows_of(f"{header}1 | B | 1 | 2")), answers)
    assert (outline(read_criteria(account)), unread_texts(account)) == ("1=2", ["1"])


@pytest.mark.parametrize(("answer", "expected"), [("muc", "1=5"), ("phan", "§ 1.1=5 1.2=3")])
def test_the_user_says_whether_falling_points_are_levels_or_parts(answer, expected):
    raw = pasted(rows_of("TT | Nội dung | Điểm\n1 | Báo cáo |\n- | Loại A | 5\n- | Loại B | 3"))
    assert outline(answered(read_criteria, raw, answer)) == expected


def test_a_value_is_edited_and_a_row_left_out_on_the_page():
    raw = pasted(rows_of("TT | Nội dung | Điểm\n1 | A | bốn\n2 | B |\n3 | C | 1"))
    assert (
        outline(exactly(read_criteria, raw, answers={"o/0/1/2": "4", "dong/0/2": "-"})) == "1=4 3=1"
    )


def test_a_further_sheet_with_other_criteria_is_imported_unless_it_is_left_out():
    one, two = (rows_of(f"TT | Nội dung | Điểm\n{n} | Việc {n} | {n}") for n in (1, 2))
    assert outline(exactly(read_criteria, xlsx(one, two), answers={"bang/1": "-"})) == "1=1"
    assert outline(exactly(read_criteria, xlsx(one, two))) == "1=1 2=2"


@pytest.mark.parametrize(
    "text",
    [
        "TT\nNội dung\nĐiểm chuẩn\n1\nKế hoạch\n20\n2\nBáo cáo\n- Nộp đủ\n- Dự đủ\n30\n3\nSáng kiến\n50",
        "TT Nội dung Điểm chuẩn\n1 Kế hoạch 20\n2 Báo cáo 30\n3 Sáng kiến 50",
    ],
)
def test_rows_pasted_without_tabs_get_their_columns_back(text):
    assert outline(exactly(read_criteria, text.encode())) == "1=20 2=30 3=50"


@pytest.mark.parametrize(
    ("rows", "error"),
    [
        (
            "I | Một | 10\n1 | A | 4\n2 | B | 5",
            "ô C2: Ghi 10 điểm, nhưng các tiêu chí cộng lại được 9",
        ),
        ("I | Một | 8\n1 | A | 4\n2 | B | 5", "ô C2: Ghi 8 điểm"),
        ("1 | A | 4\n | Tổng cộng | 5", "ô C3: Ghi 5 điểm"),
        (
            " | Chuyên môn | 9\n | Kế hoạch | 4\n | Báo cáo | 5",
            "ô B2: “Chuyên môn” bằng các dòng bên cạnh",
        ),
        ("1 | A | bốn", "ô C2: Không đọc được “bốn”"),
        ("1 | A | 1,125", "ô C2: Không đọc được"),
        ("1 | A | 4\n2 | B |", "ô C3: “B” chưa có điểm"),
        ("1 | A | 4\n1 | B | 4", "ô A3: Số 1 đã dùng ở dòng 2"),
        ("1 | | 4", "ô B2: Thiếu tên"),
        ("1 | A | =SUM(D1:D2)", "ô C2: Công thức chưa có kết quả"),
    ],
)
def test_a_question_about_a_scoring_table_names_its_cell(rows, error):
    raw = xlsx(rows_of(f"STT | Tiêu chí | Điểm\n{rows}"))
    [found] = asked(read_criteria, raw)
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
    "members between commas": "Cụm thi đua | Thành viên\nCụm số 1 | Xã Tân Thành, Xã Thành Tân\nCụm số 2 | Tổng công ty Điện",
    "members on lines": "Cụm thi đua | Thành viên\nCụm số 1 | Xã Tân Thành¶Xã Thành Tân\nCụm số 2 | Tổng công ty Điện",
    "columns for the officers": """
TT | Cụm thi đua | Cụm trưởng | Cụm phó | Thành viên
1 | Cụm số 1 | Xã Tân Thành | Xã Thành Tân |
2 | Cụm số 2 | | | Tổng công ty Điện""",
    "numbered clusters": "TT | Đơn vị\n1 | Cụm số 1\n- | Xã Tân Thành\n- | Xã Thành Tân\n2 | Cụm số 2\n- | Tổng công ty Điện",
    "members after the cluster's name": "Cụm số 1, gồm: Xã Tân Thành, Xã Thành Tân.\nCụm số 2: Tổng công ty Điện",
    "offices before the names": "Cụm số 1\n- Cụm trưởng: Xã Tân Thành\n- Thành viên: Xã Thành Tân\nCụm số 2\n- Tổng công ty Điện",
    "plain lines": "Cụm số 1\n1. Xã Tân Thành\n2. Xã Thành Tân\nCụm số 2\n1. Tổng công ty Điện",
}


def read_list(raw, registry=None):
    return exactly(read_units, raw, registry)


def memberships(reading):
    return [(reading.clusters.get(unit.cluster), unit.name) for unit in reading.units]


@every_format
@pytest.mark.parametrize("table", UNIT_LISTS.values(), ids=UNIT_LISTS)
def test_a_unit_list_is_read_in_every_layout(table, save):
    reading = read_list(save(rows_of(table)))
    assert memberships(reading) == MEMBERS
    assert [unit.code for unit in reading.units] == [
        "XA-TAN-THANH",
        "XA-THANH-TAN",
        "TC-TY-DIEN",
    ]
    assert [*reading.clusters] == ["CUM-1", "CUM-2"]
    assert (reading.units[0].office == "chair") == ("Cụm trưởng" in table)


def test_a_first_row_that_looks_like_a_header_by_one_word_is_a_question():
    raw = pasted(rows_of("Xã A | Cụm trưởng\nXã B |"))
    account = account_of(raw, {"dong/0/0": "so-lieu"})
    assert asked(read_units, raw) == ["Ô A1: Dòng này là tên các cột hay là số liệu?"]
    assert [unit.name for unit in read_units(account).units] == ["Xã A", "Xã B"]


@pytest.mark.parametrize(
    "table", ["Phường Xã | Mã PX\nXã Bình An | 90001", "Phường Xã\nXã Bình An"]
)
def test_only_the_user_knows_whether_a_row_of_unknown_words_has_the_headings(table):
    raw = pasted(rows_of(table))
    account = account_of(raw)
    read_units(account)
    [doubt] = [one for one in account.doubts if one.key == "dong/0/0"]
    assert (doubt.problem.en, doubt.guess) == ("Does this row hold headings or data?", "")
    for answer, names in ((COLUMN_NAMES, []), ("so-lieu", ["Phường Xã"])):
        units = read_units(account_of(raw, {doubt.key: answer})).units
        assert [unit.name for unit in units] == [*names, "Xã Bình An"]


def test_a_list_pasted_from_a_pdf_has_neither_its_header_nor_its_numbers_in_the_names():
    raw = "STT Tên đơn vị\nI Cụm số 1\n1 Sở Nội vụ\n2 Sở Y tế".encode()
    assert memberships(read_list(raw)) == [("Cụm số 1", "Sở Nội vụ"), ("Cụm số 1", "Sở Y tế")]


def test_a_sheet_or_a_word_table_per_cluster():
    one, two = rows_of("Đơn vị\nXã Tân Thành\nXã Thành Tân"), rows_of("Đơn vị\nTổng công ty Điện")
    assert memberships(read_list(xlsx(one, two, names=["Cụm số 1", "Cụm số 2"]))) == MEMBERS
    assert (
        memberships(read_list(docx("1. Cụm số 1, gồm 2 đơn vị:", one, "2. Cụm số 2", two)))
        == MEMBERS
    )


def test_registered_units_are_recognised_and_their_codes_not_reused():
    registry = registry_with(LCA="Sở VHTTDL Lào Cai", **{"XA-A": "Xã Á"})
    raw = "Tên đơn vị\nSở Văn hoá, Thể thao và Du lịch tỉnh Lào Cai\nXã A".encode()
    reading = answered(read_units, raw, "moi", registry)
    assert [(unit.code, unit.is_new) for unit in reading.units] == [
        ("LCA", False),
        ("XA-A-2", True),
    ]


@pytest.mark.parametrize(
    ("rows", "error"),
    [
        ("Xã A | | Cụm 1\nXã A | | Cụm 2", "Ô A3: “Xã A” đã có ở dòng 2"),
        ("Xã A | X1 | Cụm 1\nXã B | x1 | Cụm 1", "Ô B3: “x1” đã có ở dòng 2"),
        ("Xã A | LCA | Cụm 1", "Ô B2: Sổ đã có “Sở Lào Cai”, mã LCA"),
        ("Xã A | | Cụm 1\nTổng cộng: 2 đơn vị | |", "Ô A3: Tệp ghi 2 đơn vị"),
        ("Kho bạc, Bưu điện | | Cụm 1", "Ô A2: “Kho bạc, Bưu điện” là một hay nhiều"),
        ("Xã A | X1 | Cụm 1\n | X2 | Cụm 1", "Ô A3: Thiếu tên"),
    ],
)
def test_a_question_about_a_unit_list_names_its_cell(rows, error):
    raw = pasted(rows_of(f"Đơn vị | Mã | Cụm\n{rows}"))
    [found] = asked(read_units, raw, registry_with(LCA="Sở Lào Cai"))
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
    raw = text.encode()
    reading = exactly(read_units, raw, answers=first_row_as_data(read_units, raw))
    assert [unit.name for unit in reading.units] == names


def test_semicolons_between_a_clusters_members_do_not_separate_columns():
    text = "TT,Cụm thi đua,Đơn vị\nI,Cụm 1,Xã A; Xã B\nII,Cụm 2,Xã C; Xã D"
    names = [unit.name for unit in read_list(text.encode()).units]
    assert names == ["Xã A", "Xã B", "Xã C", "Xã D"]


def test_decimal_commas_in_every_line_do_not_separate_columns():
    [grid] = parse_grids("Xã A;1,5\nXã B;2,5\nTổng 4,0".encode())
    assert grid.rows[0] == ("Xã A", "1,5")


def test_a_comma_in_the_title_does_not_turn_decimal_commas_into_separators():
    [grid] = parse_grids("Điểm quý I,II\nXã A;1,5\nXã B;2,5".encode())
    assert grid.rows[1] == ("Xã A", "1,5")


def test_a_legacy_font_is_converted():
    assert read_list("Së V¨n hãa Lµo Cai".encode()).units[0].name == "Sở Văn hóa Lào Cai"
    raw = docx(
        rows_of(
            "STT | Teân ñôn vò\n1 | Sôû Noäi vuï\n2 | Ban Daân toäc\n3 | Thanh tra tænh\n4 | Quaän 1"
        )
    )
    assert [unit.name for unit in read_list(raw).units] == [
        "Sở Nội vụ",
        "Ban Dân tộc",
        "Thanh tra tỉnh",
        "Quận 1",
    ]


@every_format
def test_targets_are_read_with_their_direction_and_measure(save):
    table = """
STT | Chỉ tiêu | ĐVT | Kế hoạch năm 2026
I | Du lịch | |
1 | Tổng số lượt khách | lượt | 1.200.000
 | - Quốc tế | lượt | từ 5.000 trở lên
2 | Gia đình văn hóa | | 92,5%
3 | Số vụ vi phạm | vụ | không quá 0
4 | Khách du lịch | lượt | 1,5 triệu
5 | Thu ngân sách | đồng | 20 tỷ
6 | Tỷ lệ hộ nghèo dưới | % | 3
7 | Số vụ tai nạn tối đa | vụ | 4
8 | Tỷ lệ trễ hạn (không quá) | % | 2
9 | Tỷ lệ thất nghiệp | % | 5 (tối đa)
10 | Trẻ em dưới 5 tuổi được tiêm | % | không dưới 95"""
    assert exactly(read_targets, save(rows_of(table))) == [
        *("at-least 1200000 lượt", "at-least 5000 lượt", "at-least 92.5 %", "at-most 0 vụ"),
        *("at-least 1500000 lượt", "at-least 20000000000 đồng"),
        *("at-most 3 %", "at-most 4 vụ", "at-most 2 %", "at-most 5 %", "at-least 95 %"),
    ]


def test_hidden_struck_raised_and_symbol_text_in_word_is_read_as_it_is_seen():
    rows = "A | lớp | {3}4\nB | lớp | ~5~8\nC | m[2] | 5[2]\nD | % | § 2"
    assert exactly(read_targets, docx(rows_of(f"Chỉ tiêu | ĐVT | Mức phấn đấu\n{rows}"))) == [
        *("at-least 4 lớp", "at-least 8 lớp", "at-least 5 m²", "at-most 2 %")
    ]


@pytest.mark.parametrize(
    "row",
    [
        "A | lượt | 5 đoàn",
        "A | lượt | 10[6]",
        "A | % | 5-7",
        "A | % |",
        "Giữ dưới ngưỡng cho phép | % | 5",
    ],
)
def test_a_target_that_is_understood_in_part_is_a_question(row):
    [question] = asked(read_targets, docx(rows_of(f"Chỉ tiêu | ĐVT | Mức phấn đấu\n{row}")))
    assert question[:12] in {"Bảng 1, ô C2", "Bảng 1, ô A2"}


@every_format
@pytest.mark.parametrize(
    "table",
    [
        "Đơn vị | Năm | Danh hiệu\nXã A | 2022 | Cờ thi đua\n^ | 2023 | Bằng khen\nXã B | 2022-2023 | Giấy khen",
        "Đơn vị | Năm 2022 | 2023\nXã A | Cờ thi đua | Bằng khen\nXã B | - | Giấy khen",
        "Đơn vị | 2021 | 2022 | 2023\nXã A | Không | Cờ¶thi đua | Bằng khen\nXã B | 0 | | Giấy khen",
        "Tập thể | Hình thức\nNăm 2022 | <\nXã A | Cờ thi đua\nNăm 2023 | <\nXã A | Bằng khen\nXã B | Giấy khen",
    ],
)
def test_awards_are_read_by_row_by_column_or_by_section(table, save):
    assert exactly(read_awards, save(rows_of(table))) == [
        ("XA", 2022, "Cờ thi đua"),
        ("XA", 2023, "Bằng khen"),
        ("XB", 2023, "Giấy khen"),
    ]


def test_an_award_is_for_the_year_in_the_title_and_not_that_of_the_decision():
    titles = "DANH SÁCH KHEN THƯỞNG NĂM 2018 | <\n(Kèm theo Quyết định số 12/QĐ ngày 10 tháng 01 năm 2019) | <"
    raw = xlsx(rows_of(f"{titles}\nĐơn vị | Danh hiệu\nXã A | Cờ thi đua"))
    assert exactly(read_awards, raw) == [("XA", 2018, "Cờ thi đua")]


def scoring_table():
    return table_of(read_table("roman and decimal, with titles, totals and signatures"))


@every_format
@pytest.mark.parametrize(
    "table",
    [
        "STT | Nội dung | Điểm chuẩn | Đơn vị tự chấm\nI | Chính trị | 60 | 57,5\n1 | Báo cáo | 22,5 | 20\n"
        "2 | Cộng tác | 37,5 | 37,5\nII | Thi đua | 40 | 0\n1 | Phát động | 40 | 0\nTổng | < | 100 | 57,5"
        + SIGNED,
        "Tiêu chí | Điểm\nPhát động | 0\nCộng tác viên | 37,5\ntổng hợp báo cáo | 20",
        "Mã | Điểm chuẩn | Điểm đạt | Cụm chấm\nI.1 | 22,5 | 20 |\nI.2 | 37,5 | 37,5 |\nII.1 | 40 | 0 |",
        "Mã tiêu chí | Điểm tự chấm\nI.1 | 20\nI.2 | 37,5\nII.1 | 0",
    ],
)
def test_scores_are_matched_by_name_or_number(table, save):
    found = exactly(read_scores, save(rows_of(table)), scoring_table(), signer="TC")
    assert found == {"tu-cham/TC/I.1": 20, "tu-cham/TC/I.2": Decimal("37.5"), "tu-cham/TC/II.1": 0}


SHEET = """
BẢNG TỔNG HỢP ĐIỂM NĂM 2025 CỤM THI ĐUA SỐ 1
TT | Nội dung | Điểm chuẩn | Sở Tài chính | Sở KH&CN
I.1 | Tổng hợp báo cáo | 22,5 | 20 | 21
I.2 | Cộng tác viên | 37,5 | 30 | 31
II.1 | Phát động | 40 | 39 | 40
 | Điểm trừ | | 2 |
 | Tổng cộng | 100 | 87 | 92
 | Xếp hạng | | 2 | 1"""


@pytest.mark.parametrize(
    ("old", "new", "question"),
    [
        ("| 39 |", "| 41 |", "Ô D5: Tiêu chí II.1 được từ 0 đến 40"),
        ("| 39 |", "| 39 (tạm) |", "Ô D5: Không đọc được"),
        ("Phát động", "Việc khác", "Ô B5: “Việc khác” là tiêu chí nào"),
        ("| 40 | 39", "| 45 | 39", "Ô C5: Trong bảng chấm điểm của năm"),
        ("| 87 |", "| 89 |", "Ô D7: TC: Tệp ghi 89 điểm, nhưng các tiêu chí cộng lại được 87"),
        ("| 2 | 1", "| 1 | 1", "Ô D8: TC: Tệp ghi hạng 1, nhưng theo điểm là hạng 2"),
        ("2025", "2024", "Ô A1: “BẢNG TỔNG HỢP ĐIỂM NĂM 2024"),
        ("SỐ 1", "SỐ 2", "Ô A1: Tiêu đề có vẻ ghi tên khác"),
        ("Sở KH&CN", "Phòng Xây dựng", "Ô E2: Cột “Phòng Xây dựng” là điểm của đơn vị nào?"),
    ],
)
def test_a_score_sheet_that_differs_from_the_year_raises_one_question(old, new, question):
    [found] = asked(read_scores, pasted(rows_of(SHEET.replace(old, new))), scoring_table())
    assert found.startswith(question)


def test_each_workbook_belongs_to_the_unit_that_it_names_or_that_the_user_chooses():
    def workbook(title, points):
        return xlsx(
            rows_of(f"{title}\nTiêu chí | Tự chấm | Giải trình\nPhát động | {points} | Số {points}")
        )

    files = {"SXD.xlsx": workbook("Tự chấm", 1), "a.xlsx": workbook("Đơn vị: Sở Tài chính", 2), "b.xlsx": workbook("Tự chấm", 3)}  # fmt: skip
    assert answered(read_scores, files, "KH", scoring_table()) == {
        key: value
        for points, unit in enumerate(("XD", "TC", "KH"), 1)
        for key, value in (
            (f"tu-cham/{unit}/II.1", points),
            (f"ghi-chu/{unit}/II.1", f"Số {points}"),
        )
    }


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


def test_a_minimum_and_a_maximum_column_are_both_read():
    rows = "Chỉ tiêu | ĐVT | Tối thiểu | Tối đa\nChe phủ | % | 42,5 | -\nTai nạn | vụ | | 0\nThu | tỷ | | ít nhất 3"
    found = exactly(read_targets, xlsx(rows_of(rows)))
    assert found == ["at-least 42.5 %", "at-most 0 vụ", "at-least 3 tỷ"]
    [question] = asked(read_targets, xlsx(rows_of(rows.replace("| -", "| 50"))))
    assert "D2: Cột “Tối đa”: sổ không đọc" in question


def test_clusters_side_by_side_are_all_read_and_a_mark_after_a_name_is_a_question():
    rows = "STT | KHỐI THAM MƯU II | STT | Khối Sản xuất\n1 | Vụ Một (KT) | 1 | Công ty Ba (KT)\n2 | Vụ Hai | |"
    found = answered(read_units, xlsx(rows_of(rows)), "chair")
    assert [(found.clusters[unit.cluster], unit.name, unit.office) for unit in found.units] == [
        ("Khối tham mưu II", "Vụ Một", "chair"),
        ("Khối tham mưu II", "Vụ Hai", ""),
        ("Khối Sản xuất", "Công ty Ba", "chair"),
    ]


@pytest.mark.parametrize(
    ("one", "two", "expected"),
    [("I. ", "II. ", "§ I.1=30 I.2=40 § II.1=30"), ("1. ", "2. ", "§ A.1=30 A.2=40 § B.1=30")],
)
def test_a_column_of_groups_gives_the_headings(one, two, expected):
    rows = f"""Nhóm tiêu chí | Tiêu chí | Điểm nhóm | Điểm tối đa
{one}Chuyên môn | 1. Tham mưu | 70 | 30
^ | 2. Kiểm tra | ^ | 40
{two}Phong trào | 1. Phát động | 30 | 30
Tổng | | 100 | 100"""
    assert outline(exactly(read_criteria, xlsx(rows_of(rows)))) == expected


def test_a_name_continues_in_the_next_row_and_a_footnote_goes_to_its_mark():
    rows = """TT | Nội dung | Điểm
1 | Phong trào do | 25
 | Tỉnh phát động |
2 | Tiết kiệm | 25 (*)
3 | Báo cáo | 15
 | Tổng điểm | 65
(*) Trừ đơn vị tự chủ | |"""
    expected = [
        ("Phong trào do Tỉnh phát động", None),
        ("Tiết kiệm", "(*) Trừ đơn vị tự chủ"),
        ("Báo cáo", None),
    ]
    found = exactly(read_criteria, xlsx(rows_of(rows))).criteria
    assert [(line.name_vi, line.guidance) for line in found] == expected
    found = answered(read_criteria, xlsx(rows_of(rows.replace(" do", ""))), "ten").criteria
    assert found[0].name_vi == "Phong trào Tỉnh phát động"
    [question] = asked(read_criteria, xlsx(rows_of(rows.replace("25 (*)", "25"))))
    assert question.endswith("(*) Trừ đơn vị tự chủ")


def workbook_of(*sheets):
    """Return the account of a workbook with these sheets."""
    return lambda answers=None: Account(
        [parse_grids(xlsx(rows_of(rows)))[0] for rows in sheets], answers or {}
    )


def test_a_table_continues_on_the_next_sheet_and_a_score_may_repeat_its_maximum():
    header = "TT | Nội dung | Điểm chuẩn | Tự chấm\n"
    account = workbook_of(f"{header}1 | Kế hoạch | 60 | 55/60", f"{header}2 | Báo cáo | 40 | 38")()
    assert read_scores(account, signer="TC") == {"tu-cham/TC/1": 55, "tu-cham/TC/2": 38}
    assert questions(account) == []


def test_the_answer_about_a_column_of_self_scores_does_not_apply_to_agreed_scores():
    rows = "\nTT | Nội dung | Điểm chuẩn | Sở Tài chính | Sở Xây dựng | Lạ\n1 | Kế hoạch | 60 | 1 | 2 | "
    open_with = workbook_of(f"ĐIỂM TỰ CHẤM{rows}3", f"ĐIỂM THỐNG NHẤT{rows}4")
    read_scores(account := open_with())
    own, agreed = account.doubts
    assert next(iter(own.options)) == "tu-cham/KH"
    found = read_scores(open_with({own.key: "tu-cham/KH", agreed.key: "cum-cham/KH"}))
    assert (found["tu-cham/KH/1"], found["cum-cham/KH/1"]) == (3, 4)


def test_an_unknown_column_is_asked_about_before_the_sums_and_ranks():
    rows = """Đơn vị | I. Chính trị | < | < | II. Thi đua | Tổng | Xếp hạng
^ | Mục đầu | Cộng tác viên | Cộng | Phát động | ^ | ^
Sở Tài chính | 20 | 30 | 50 | 39 | 89 | 1
Sở Xây dựng | 10 | 31 | 41 | 40 | 81 | 2"""
    found = answered(read_scores, xlsx(rows_of(rows)), "I.1", scoring_table())
    assert found["cum-cham/XD/I.1"] == 10
    wrong = rows.replace("Mục đầu", "Tổng hợp báo cáo").replace("| 50", "| 51")
    [question] = asked(read_scores, xlsx(rows_of(wrong)), scoring_table())
    assert "cộng lại được 50. Nếu số sai là điểm của một tiêu chí" in question


@pytest.mark.parametrize(
    "table",
    [
        "Đơn vị | Năm 2023 | Năm 2024\nXã A | Cờ thi đua |\nXã B | ^ | Bằng khen\n^ | ^ | Giấy khen",
        "Đơn vị | Năm | Cờ thi đua | Bằng khen | Giấy khen\nXã A | 2023 | x | |\nXã B | ^ | ^ | |\n^ | 2024 | | x | x",
    ],
)
def test_an_award_merged_across_units_is_given_once_to_each(table):
    assert exactly(read_awards, xlsx(rows_of(table))) == [
        *(("XA", 2023, "Cờ thi đua"), ("XB", 2023, "Cờ thi đua")),
        *(("XB", 2024, "Bằng khen"), ("XB", 2024, "Giấy khen")),
    ]


@pytest.mark.parametrize(("answer", "years"), [("tung-nam", [2023, 2024]), ("nam-dau", [2023])])
def test_an_award_merged_across_years_is_a_question(answer, years):
    raw = xlsx(rows_of("Đơn vị | Năm 2023 | Năm 2024\nXã A | Cờ thi đua | <"))
    assert answered(read_awards, raw, answer) == [("XA", year, "Cờ thi đua") for year in years]
