"""A merged cell of a staff workbook says the same for each row that it covers, and nothing is counted twice."""

import pytest

from tests.portal.staff_honours.reading import read, read_and_confirm
from tests.portal.support.table_files import rows_of, xlsx

LIST = "Mã|Họ tên|Xếp loại 2026\n1|Lê A|Tốt\n2|Lê B|Tốt"


def workbook(*tables):
    return xlsx(*map(rows_of, tables))


@pytest.mark.parametrize(
    ("headings", "cells", "field", "expected"),
    [
        ("Năm|Danh hiệu|Cấp khen", "2025|Chiến sĩ thi đua|Cấp tỉnh", "titles", {2025: ["CSTĐ tỉnh"]}),
        ("Năm|Hình thức kỷ luật|Ghi chú", "2024|Khiển trách|Đã báo cáo", "disciplined", [2024]),
        ("Hình thức kỷ luật|Số QĐ|Ngày ký", "Khiển trách|12|02/03/2024", "disciplined", [2024]),
        ("Tên sáng kiến|Năm|Cấp công nhận", "Số hóa hồ sơ|2026|Cấp tỉnh", "initiatives", {2026: ["province"]}),
        ("Tên sáng kiến|Năm|Kết quả", "Số hóa hồ sơ|2026|Không công nhận", "initiatives", {}),
        ("Xếp loại 2025|Số SK 2025|Chức vụ", "Tốt|2|Kế toán", "initiatives", {2025: ["office"] * 2}),
    ],
)  # fmt: skip
@pytest.mark.parametrize("merged", [{0}, {1}, {2}, {0, 1, 2}], ids=str)
def test_a_cell_merged_across_persons_counts_for_each(headings, cells, field, expected, merged):
    below = "|".join("^" if n in merged else text for n, text in enumerate(cells.split("|")))
    log = f"Mã|Họ tên|{headings}\n1|Lê A|{cells}\n2|Lê B|{below}"
    records, questions = read_and_confirm(workbook(LIST, log))
    assert ([getattr(each, field) for each in records], questions) == ([expected] * 2, [])


@pytest.mark.parametrize("code", ["Mã", "STT"])
def test_the_rows_of_a_merged_name_are_one_person(code):
    table = f"{code}|Họ tên|Xếp loại 2026|Danh hiệu 2025|Số SK\n1|Lê A|Tốt|CSTĐCS|2\n^|^|^|BK|^"
    [person], questions = read(workbook(table))
    assert (person.titles, person.initiatives, questions) == (
        {2025: ["CSTĐCS", "BK"]},
        {2026: ["office"] * 2},
        [],
    )


@pytest.mark.parametrize(
    "table",
    [
        "Họ tên|Xếp loại 2025|Xếp loại 2026|Số SK 2025|Số SK 2026\nLê A|Tốt|<|1|<",
        "Mã|Họ tên|Năm|Xếp loại|Số SK\n1|Lê A|2025|Tốt|1\n^|^|2026|^|^",
    ],
)
@pytest.mark.parametrize(("answer", "later"), [("tung-nam", ["office"]), ("nam-dau", [])])
def test_an_achievement_merged_across_years_is_a_question(table, answer, later):
    _, [question] = read(workbook(table))
    [person], left = read(workbook(table), {question.key: answer})
    assert (person.classes, left) == ({2025: "good", 2026: "good"}, [])
    assert person.initiatives == {2025: ["office"], 2026: later}
