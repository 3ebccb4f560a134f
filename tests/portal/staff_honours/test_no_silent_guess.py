"""Nothing that can give a title is guessed, and the cells with one cause share one question."""

import re

import pytest

from tests.portal.staff_honours.example import DETAILS, YEAR, to_xlsx
from tests.portal.staff_honours.reading import exactly, read, reviewed_staff
from thidua.honours.records import Entry

HEAD = ["Mã", "Họ tên", "Xếp loại 2026"]
YEARS = ["Họ tên", "Xếp loại 2024", "Xếp loại 2025", "Xếp loại 2026"]


def beside(heading, *texts):
    rows = ([str(n), f"Lê {chr(64 + n)}", "Tốt", text] for n, text in enumerate(texts, 1))
    return [[*HEAD, heading], *rows]


def answered(answer, **sheets):
    """Return the records after the only question got an answer."""
    content = to_xlsx(sheets)
    _, [question] = read(content)
    records, left = read(content, {question.key: answer})
    assert left == []
    return records


@pytest.mark.parametrize(
    ("answer", "classes"),
    [("trai", ["good"] * 3), ("tren", ["good", "completed", "excellent"])],
)
def test_a_ditto_in_a_row_of_years_is_one_question(answer, classes):
    rows = [YEARS, ["Lê A", "Tốt", "HTNV", "XS"], ["Lê B", "Tốt", "nt", "nt"]]
    assert list(answered(answer, DS=rows)[1].classes.values()) == classes


def test_a_ditto_that_can_mean_only_one_text_is_no_question():
    rows = [YEARS, ["Lê A", "XS", "XS", "XS"], ["Lê B", "nt", "nt", "nt"]]
    assert list(exactly(DS=rows)[1].classes.values()) == ["excellent"] * 3


@pytest.mark.parametrize("texts", [("nt",), ("x", "", "nt")])
def test_a_ditto_below_a_blank_or_a_heading_is_a_question(texts):
    assert answered("trong", DS=beside("CSTĐCS 2025", *texts))[-1].titles == {}


def test_the_level_beside_an_initiative_follows_the_answer_about_its_ditto():
    rows = [
        ["Họ tên", "Xếp loại 2026", "Sáng kiến 2025", "Cấp 2025", "Sáng kiến 2026", "Cấp 2026"],
        ["Lê A", "Tốt", 1, "Tỉnh", 1, "Tỉnh"],
        ["Lê B", "Tốt", 1, "Cơ sở", 1, "nt"],
    ]
    assert answered("trai", DS=rows)[1].initiatives == {2025: ["office"], 2026: ["office"]}


def test_an_edited_ditto_is_no_question():
    content = to_xlsx({"DS": [YEARS, ["Lê A", "Tốt", "HTNV"], ["Lê B", "Tốt", "nt"]]})
    records, asked = read(content, {"o/0/2/2": "HTNV"})
    assert (records[1].classes[2025], asked) == ("completed", [])


async def test_the_preview_shows_a_ditto_as_written_with_its_reading(clerk):
    await clerk.open(to_xlsx({"DS": beside("Chức vụ", "Kế toán", "-nt-")}))
    await clerk.review({"xem-tep": "yes"})
    assert 'data-read="= Kế toán">-nt-</td>' in clerk.page


@pytest.mark.parametrize(
    ("heading", "text", "title", "entry"),
    [
        ("Phiếu bầu", "9/15", "CSTĐCS", Entry(votes=9)),
        ("Xác nhận", "x", "GK", Entry(attested=True)),
    ],
)
def test_a_column_of_entries_that_names_no_title_is_one_question(heading, text, title, entry):
    rows = beside(heading, text, text)
    assert [each.entries for each in answered(title, DS=rows)] == [{title: entry}] * 2
    assert [each.entries for each in answered("(khac)", DS=rows)] == [{}] * 2


async def test_the_page_shows_the_title_of_the_guides_column_of_votes_and_lets_it_change(clerk):
    rows = [["Mã", "Họ tên", f"Xếp loại {YEAR}", "Số phiếu"], ["G1", "Lê A", "XS", 9]]
    await clerk.open(to_xlsx({"DS": rows}), DETAILS)
    assert clerk.table["G1"]["CSTĐCS"] == "Tặng"
    await clerk.review({"xem-tep": "yes"})
    [key] = re.findall(r'<select\s+data-answer="(cot-cua/[^"]*/individual)"', clerk.page)
    await clerk.answer({key: "(khac)"})
    assert clerk.table["G1"]["CSTĐCS"] != "Tặng"


@pytest.mark.parametrize(("votes", "is_noted"), [("9/15", True), ("9/9", False)])
async def test_the_page_says_if_votes_are_out_of_another_total(clerk, votes, is_noted):
    rows = [["Họ tên", f"Xếp loại {YEAR}", "Số phiếu CSTĐCS"], ["Lê A", "XS", votes]]
    await clerk.open(to_xlsx({"DS": rows}), DETAILS)
    assert ("số phiếu trên tổng số" in clerk.page) == is_noted


async def test_the_page_names_the_columns_that_it_does_not_use(clerk):
    await clerk.open(to_xlsx({"DS": beside("Đề nghị", "CSTĐCS")}))
    await clerk.review({"xem-tep": "yes"})
    assert "cột D, Đề nghị" in clerk.page


@pytest.mark.parametrize("level", ["office", "province"])
def test_the_level_of_a_city_is_one_question_while_cities_could_be_districts(level):
    records = answered(level, DS=beside("Sáng kiến 2025", "Thành phố", "Thành phố"))
    assert [each.initiatives for each in records] == [{2025: [level]}] * 2


@pytest.mark.parametrize(("answer", "counted"), [("province", ["province"]), ("none", [])])
def test_an_initiative_with_unknown_words_can_be_denied(answer, counted):
    [person] = answered(answer, DS=beside("Sáng kiến 2026", "Thư ký đề tài cấp tỉnh"))
    assert person.initiatives == {2026: counted}


@pytest.mark.parametrize(
    ("answer", "left"),
    [("CSTĐCS 2025", ["LĐTT"]), ("LĐTT, CSTĐCS 2025", []), ("no", ["LĐTT", "CSTĐCS"])],
)
def test_a_remark_can_revoke_a_title_that_is_listed_elsewhere(answer, left):
    log = [["Mã", "Năm", "Danh hiệu"], ["1", 2025, "LĐTT, CSTĐCS"]]
    [person] = answered(answer, DS=beside("Ghi chú", "Đã thu hồi danh hiệu"), KT=log)
    assert person.titles == {2025: left}


def test_the_awards_of_other_bodies_are_only_kept_unless_the_user_names_a_title():
    rows = beside("Khen thưởng 2025", "HCLĐ hạng Ba", "BK Công đoàn")
    _, [_, second] = reviewed_staff(DS=rows)
    records, _ = reviewed_staff({second.key: "BK"}, DS=rows)
    assert [each.titles for each in records] == [{2025: ["(HCLĐ hạng Ba)"]}, {2025: ["BK"]}]


def test_a_remark_can_deny_an_initiative():
    rows = [[*HEAD, "Sáng kiến", "Ghi chú"], ["1", "Lê A", "Tốt", 1, "Không được công nhận"]]
    [person] = answered("sáng kiến cấp cơ sở 2026", DS=rows)
    assert person.initiatives == {2026: []}


@pytest.mark.parametrize("degree", ["BSCKII. ", "PGS.TS. ", "Th.S ", "ThS.BS.", "BS. CK1 "])
def test_a_degree_stays_in_a_name_and_does_not_keep_it_from_matching(degree):
    [person] = exactly(
        DS=[HEAD, ["1", f"{degree}Lê A", "Tốt"]],
        KT=[["Mã", "Họ tên", "Năm", "Danh hiệu"], ["1", "Lê A", 2025, "GK"]],
    )
    assert (person.name, person.titles) == (f"{degree}Lê A", {2025: ["GK"]})


@pytest.mark.parametrize(
    ("heading", "answer", "shared"),
    [("Đồng tác giả", None, ["office"]), ("Cộng sự", "yes", ["office"]), ("Cộng sự", "no", [])],
)
def test_helpers_share_an_initiative_only_as_authors_or_by_an_answer(heading, answer, shared):
    log = [["Tên đề tài", "Chủ nhiệm", heading, "Năm", "Kết quả"], ["Số hóa", "Lê A", "Lê B, Lê C", 2026, "Khá"]]  # fmt: skip
    sheets = {"DS": beside("Chức vụ", "", "", ""), "SK": log}
    _, [*helpers, _] = reviewed_staff(**sheets)
    assert [each.guess for each in helpers] == ["no"] * bool(answer)
    records, _ = reviewed_staff({each.key: answer for each in helpers}, **sheets)
    assert [each.initiatives[2026] for each in records] == [["office"], shared, shared]


def test_the_grounds_of_a_sanction_are_not_needed():
    log = [["Mã", "Hình thức", "Ngày QĐ", "Lý do"], ["1", "Cảnh cáo", "2/4/2025", "Bỏ trực"]]
    [person] = exactly(DS=beside("Chức vụ", ""), KL=log)
    assert person.disciplined == [2025]


def test_the_rows_under_a_heading_of_collectives_are_divisions():
    rows = [
        ["TT", "Họ tên", "Xếp loại 2026"],
        ["A", "TẬP THỂ"],
        [1, "Văn phòng Sở", "Tốt"],
        ["B", "CÁ NHÂN"],
        [1, "Lê An", "Tốt"],
    ]
    records, doubts = read(to_xlsx({"DS": rows}))
    assert ({(one.recipient, one.name, one.classes[2026]) for one in records}, doubts) == (
        {("division", "Văn phòng Sở", "good"), ("individual", "Lê An", "good")},
        [],
    )


def test_an_unnumbered_row_below_a_total_is_highlighted_and_is_nobody():
    rows = [
        ["TT", "Họ tên", "HTTNV 2026"],
        [1, "Lê An", "x"],
        [2, "Hồ Ba", "x"],
        ["", "Tổng cộng", 2],
        ["", "Tỷ lệ %", 100],
    ]
    records, [doubt] = read(to_xlsx({"DS": rows}))
    assert ([one.name for one in records], doubt.guess) == (["Lê An", "Hồ Ba"], "tong")
