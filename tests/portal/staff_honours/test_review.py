"""The review page shows each guess about a staff workbook, and the user can overrule all of them."""

import io
import re

import openpyxl
import pytest

from services.portal.importing.account import Account
from services.portal.importing.cells import Grid
from services.portal.staff_honours.reading import Reading, find_staff_tables
from services.portal.staff_honours.workbook import write_workbook
from tests.portal.features.workspace.office import text_of
from tests.portal.staff_honours.example import (
    DETAILS,
    YEAR,
    Clerk,
    edited,
    publish,
    rules,
    to_xlsx,
    workbook,
)
from tests.portal.staff_honours.reading import RULES, exactly, read, reviewed_staff
from thidua.honours.records import Record

HEAD = ["STT", "Họ và tên", "Xếp loại 2026"]
REVIEW = {"xem-tep": "yes"}


def reading_of(rows, answers=(), **more):
    account = Account(
        [Grid("DS", tuple(tuple(map(str, row)) for row in rows), **more)], dict(answers)
    )
    records = Reading(account, find_staff_tables(account, RULES), RULES, 2026).records
    account.close()
    return account, records


def divisions(records):
    return {each.name: each.division for each in records if each.recipient == "individual"}


def saved_rows(content, sheet="Cá nhân"):
    head, *rows = openpyxl.load_workbook(io.BytesIO(content))[sheet].values
    return [dict(zip(head, row, strict=True)) for row in rows]


@pytest.mark.parametrize(
    "heading",
    [
        ["II", "Trạm Kiểm dịch"],
        ["B", "Trạm Kiểm dịch"],
        ["II. Trạm Kiểm dịch"],
        ["", "Trạm Kiểm dịch"],
    ],
)
def test_a_row_in_another_style_is_a_heading_and_one_with_the_next_number_a_person(heading):
    rows = [HEAD, [1, "Lê An", "Tốt"], [2, "Phòng Thị Hoa"], [3, "Lê Ba", "Tốt"], heading, [1, "Hồ Bé", "Tốt"]]  # fmt: skip
    assert divisions(exactly(DS=rows)) == {
        **dict.fromkeys(("Lê An", "Phòng Thị Hoa", "Lê Ba"), ""),
        "Hồ Bé": "Trạm Kiểm dịch",
    }


@pytest.mark.parametrize(
    ("heading", "numbers"), [(["I", "Hạt Một", "Tốt"], (1, 2)), ([1, "Hạt Một"], ("1.1", "1.2"))]
)
def test_a_heading_that_may_be_a_person_is_in_doubt(heading, numbers):
    rows = [HEAD, heading, [numbers[0], "Lê An", "Tốt"], [numbers[1], "Hồ Bé", "Tốt"]]
    records, [doubt] = reviewed_staff(DS=rows)
    assert (doubt.key, set(divisions(records).values())) == ("dong/0/1", {"Hạt Một"})


def test_the_users_roles_outweigh_the_numbers():
    rows = [HEAD, [1, "Hạt Một", "Tốt"], ["II", "Lê An"], [2, "Hồ Bé", "Tốt"], [3, "Hồ Ba", "Tốt"]]
    roles = {"dong/0/1": "de-muc", "dong/0/2": "so-lieu", "dong/0/4": "-"}
    records, doubts = reviewed_staff(roles, DS=rows)
    assert (divisions(records), doubts) == (dict.fromkeys(("Lê An", "Hồ Bé"), "Hạt Một"), [])


def test_those_under_a_heading_of_leavers_are_left_out_until_the_user_counts_them():
    rows = [
        HEAD, ["I", "Đã nghỉ việc, không xét"], ["a", "Tổ Một"], [1, "Lê An", "Tốt"],
        ["II", "Văn phòng"], [1, "Hồ Bé", "Tốt"],
    ]  # fmt: skip
    records, [doubt] = reviewed_staff(DS=rows)
    assert divisions(records) == {"Hồ Bé": "Văn phòng"}
    records, _ = reviewed_staff({doubt.key: "nhom"}, DS=rows)
    assert divisions(records) == {"Lê An": "Tổ Một", "Hồ Bé": "Văn phòng"}


def test_a_split_cell_moves_no_key_and_counts_no_copy_twice():
    rows = [[*HEAD, "Danh hiệu 2025", "Số SK"], [1, "Lê An", "Tốt", "LĐTT; GK", 1], [2, "Hồ Bé", "Tốt"]]  # fmt: skip
    (_, whole), (account, split) = reading_of(rows), reading_of(rows, {"tach/0/1/3": "cham-phay"})
    assert (split, account.doubts) == (whole, [])


@pytest.mark.parametrize(
    ("title", "is_doubted"),
    [
        ("XẾP LOẠI THÁNG 4/2026", True),
        ("XẾP LOẠI QUÝ III NĂM 2026", True),
        ("XẾP LOẠI ĐẢNG VIÊN NĂM 2026", True),
        ("DỰ KIẾN XẾP LOẠI NĂM 2026", True),
        ("Hà Nội, ngày 5 tháng 12 năm 2026", False),
        ("VĂN PHÒNG ĐĂNG KÝ ĐẤT ĐAI", False),
    ],
)
def test_the_user_decides_about_a_table_whose_title_qualifies_it(title, is_doubted):
    _, doubts = reviewed_staff(DS=[[title], HEAD, [1, "Lê An", "Tốt"]])
    assert [(doubt.key, doubt.guess) for doubt in doubts] == [("bang/0", "")] * is_doubted


@pytest.mark.parametrize("words", ["tháng 4/2026", "T4/2026"])
def test_the_user_decides_about_a_months_column(words):
    rows = [[*HEAD[:2], f"Xếp loại {words}"], [1, "Lê An", "Tốt"]]
    _, [doubt] = reviewed_staff(DS=rows)
    assert (doubt.guess, doubt.is_structural) == ("", True)
    for answer, classes in (("-", {}), ("class", {2026: "good"})):
        [person], [] = reviewed_staff({doubt.key: answer}, DS=rows)
        assert person.classes == classes


def test_each_value_is_one_control_that_can_be_overruled():
    cells = ["Tốt", "Nam", "LĐTT", "cấp tỉnh", "Khiển trách", "x"]
    head = [*HEAD, "Giới tính", "Danh hiệu 2025", "Sáng kiến", "Kỷ luật", "Tạm dừng xét"]
    rows = [head, [1, "Lê An", *cells], [2, "Hồ Bé", *cells]]
    values = [c for key, c in reading_of(rows)[0].settled.items() if key.startswith("gia-tri/")]
    assert [(c.problem.place.text, len(c.others)) for c in values] == [(text, 1) for text in cells]
    meanings = ["completed", "female", "GK", "office", "no", "no"]
    _, records = reading_of(rows, zip((c.key for c in values), meanings, strict=True))
    assert records["0.2"] == Record(
        "individual", "Hồ Bé", sex="female",
        classes={2026: "completed"}, titles={2025: ["GK"]}, initiatives={2026: ["office"]},
    )  # fmt: skip


def test_a_blank_states_no_sex():
    rows = [[*HEAD, "Nữ"], [1, "Lê An", "Tốt"], [2, "Hồ Bé", "Tốt", "x"]]
    assert [each.sex for each in exactly(DS=rows)] == ["", "female"]


@pytest.mark.parametrize(
    ("answers", "summary"),
    [
        ({}, "xếp loại năm 2025; sáng kiến năm 2024"),
        ({"bang/0/nam": "2026"}, "xếp loại năm 2026; sáng kiến năm 2024"),
        ({"cot-cua/0/3/nam": "2023"}, "xếp loại năm 2025; sáng kiến năm 2023"),
    ],
)
def test_the_years_of_a_table_and_a_column_can_be_changed_and_are_in_the_summary(answers, summary):
    head = ["STT", "Họ tên", "Xếp loại", "Sáng kiến 2024"]
    rows = [["NĂM 2025"], head, ["I", "Văn phòng"], [1, "Lê An", "Tốt", 1], [2, "Hồ Bé", "Tốt"]]
    account, records = reading_of(rows, answers)
    assert account.contents[0].vi == f"2 người thuộc 1 phòng, ban; {summary}"
    person = records["0.3"]
    assert [*person.classes, *person.initiatives] == list(map(int, re.findall(r"\d{4}", summary)))


async def test_changing_the_decided_year_does_not_move_an_undated_table(clerk):
    await clerk.open(to_xlsx({"DS": [["Họ tên", "Xếp loại"], ["Lê An", "Tốt"]]}))
    await clerk.answer({"qd/year": str(YEAR - 1)})
    [question] = clerk.questions
    assert "Bảng không ghi năm" in question
    assert (await clerk.confirm()).questions == [question]
    await clerk.answer({"bang/0/nam": str(YEAR - 1)})
    assert clerk.table["Lê An"]["LĐTT"] == "Tặng"


def test_a_comment_about_discipline_is_quoted_in_full_and_the_user_decides():
    text = "Theo biên bản họp. " * 20 + "Bị khiển trách tháng 6"
    rows = [HEAD, [1, "Lê An", "Tốt"], [2, "Hồ Bé", "Tốt"]]
    comments = ((1, 1, "Nghỉ hưu từ 01/01"), (2, 1, text))
    account, records = reading_of(rows, comments=comments)
    [doubt] = account.doubts
    assert (text in doubt.problem.vi, doubt.guess, records) == (True, "", reading_of(rows)[1])
    _, records = reading_of(rows, {doubt.key: "2026"}, comments=comments)
    assert [each.disciplined for each in records.values()] == [[], [2026]]


async def test_edits_enter_the_saved_and_the_frozen_workbook_which_verifies(clerk, audit):
    await clerk.open(workbook(), DETAILS)
    await clerk.review(REVIEW)
    result = clerk.page.partition('id="bang-ket-qua"')[2]
    assert re.search(r"Zxq Thị C(?:(?!</tr>).)*Nghỉ thai sản 6 tháng", result, re.DOTALL)
    division = re.search(r'data-cell="(sua/[^"]*/name)">Phòng B<', result)[1]
    typed = {
        "name": "Ông Ích Khiêm (B)", "code": "T5", "sex": "female", "birth": "2/3/1975", "post": "Thủ quỹ",
        "division": "Kho", f"class-{YEAR}": "good", f"class-{YEAR - 1}": "htxsnv", f"titles-{YEAR - 1}": "LĐTT, giấy khen",
        f"initiatives-{YEAR - 2}": "cấp tỉnh", f"disciplined-{YEAR - 3}": "x",
    }  # fmt: skip
    edits = {f"sua/0.6/{field}": text for field, text in typed.items()}
    edits |= {division: "Phòng C", f"xet/{YEAR}/0.10/hold": "yes"}
    assert all(f'"{key}"' in result for key in edits)
    await clerk.answer(edits)
    table, saved = clerk.table, await clerk.download("luu")
    assert (table["T5"]["LĐTT"], table["S09"]["LĐTT"]) == ("Tặng", "Tạm dừng xét")
    frozen, _ = await clerk.sign()
    assert audit(frozen) == ("HOLDS", [])
    assert "Ông Ích Khiêm (B)" in str(saved_rows(frozen, f"Chốt {YEAR}"))
    for content in (saved, frozen):
        rows = saved_rows(content)
        assert list(rows[4].values())[:6] == [
            "T5",
            typed["name"],
            "Nữ",
            "02/03/1975",
            "Thủ quỹ",
            "Kho",
        ]
        history = (f"Danh hiệu {YEAR - 1}", f"Sáng kiến {YEAR - 2}", f"Kỷ luật {YEAR - 3}")
        assert [rows[4][heading] for heading in history] == ["LĐTT; GK", "cấp tỉnh", "x"]
        assert rows[-1]["Phòng, ban"] == "Phòng C"
    assert (await (await clerk.open(frozen)).show(1)).table == table
    assert 'data-events="[]"' in (await clerk.post("ky")).text

    def appraise_next_year(book):
        head, *rows = book["Cá nhân"].rows
        column = [cell.value for cell in head].index(f"Xếp loại {YEAR + 1}")
        rows[8][column].value = "Tốt"

    await clerk.open(edited(frozen, appraise_next_year))
    assert clerk.table["S09"]["LĐTT"] == "Tặng", text_of(clerk.page)


@pytest.mark.parametrize(
    ("field", "text"),
    [
        ("name", " "), ("code", "b"), ("birth", "hôm qua"), ("class-2026", "A"),
        ("titles-2025", "Huân chương"), ("initiatives-2026", "Số hóa"), ("disciplined-2025", "có lẽ"),
    ],
)  # fmt: skip
def test_an_edit_that_cannot_be_read_changes_nothing_and_is_highlighted(field, text):
    rows = [["Mã", *HEAD[1:]], ["A", "Lê An", "Tốt"], ["B", "Hồ Bé", "Tốt"]]
    account, records = reading_of(rows, {f"sua/0.1/{field}": text})
    assert [doubt.key for doubt in account.doubts] == [f"sua/0.1/{field}"]
    assert records == reading_of(rows)[1]


def test_our_workbook_raises_no_doubt_about_names_until_somebody_changes_them():
    names = ["Lê An", "Lê An", "Ông Ích Khiêm", "Hồ Bé (B)", "Tô Ba - Ka"]
    records = [Record("individual", name, on_hold=name == "Lê An") for name in names]
    content = write_workbook([*records, Record("division", "Kho")], 2026, {}, ())
    again, doubts = read(content)
    assert (again[:-1], doubts) == (records, [])
    _, doubts = read(edited(content, lambda book: book["Cá nhân"].append(["", "Vũ Tư"])))
    assert doubts


@pytest.mark.parametrize("is_unverified", [True, False])
async def test_signing_under_the_templates_conditions_needs_a_tick(authority, is_unverified):
    office, own = authority.unit("SVH"), rules("SVH")
    titles = tuple(title.model_copy(update={"unverified": is_unverified}) for title in own.titles)
    publish(office, own.model_copy(update={"titles": titles}))
    clerk = await Clerk(office).open(workbook(), DETAILS)
    review = (await clerk.post("ky")).text
    ticks = " ".join(re.findall(r"data-question>([^<]*)", review))
    assert ("đúng với quy chế của cơ quan" in ticks) == is_unverified
    assert ("CSTĐCS (80% phiếu Hội đồng)" in review) == is_unverified
    assert "không tặng các danh hiệu đó" in ticks
