"""Each guess about a row or a column, on an example for it and one against it."""

from decimal import Decimal

import pytest

from services.portal.features.importing import (
    awards,
    criteria,
    outline,
    score_layouts,
    targets,
    units,
)
from services.portal.importing.finding import find_tables
from tests.portal.support.imports import account_of
from tests.portal.support.table_files import pasted, rows_of


def rows(reader, source, *refine):
    [table] = find_tables(account_of(pasted(rows_of(source))), reader.FIELDS, *refine)
    return list(table.rows())


def lines(*points, name="Việc"):
    return [outline.Item(name, None, None, None, points=Decimal(each)) for each in points]


def test_a_row_without_the_lists_kind_of_number_is_odd():
    found = rows(units, "TT|Đơn vị\n1|Xã An\n2|Xã Ba\n|và Du lịch\n2.1|Thôn Một\nB|Miền núi")
    style = units._ListStyle.of(found[0].table, found)
    assert list(map(style.is_odd, found)) == [False, False, True, True, True]


@pytest.mark.parametrize(("second", "cluster"), [("Cụm 1", ""), ("", "Cụm 1")])
def test_a_blank_cluster_is_none_only_where_the_others_repeat_theirs(second, cluster):
    found = rows(units, f"TT|Đơn vị|Cụm\n1|Xã An|Cụm 1\n2|Xã Ba|{second}\n3|Xã Cát|")
    assert (
        units._cluster_of_row(found[2], "Cụm 1", is_repeated=units._repeats_cluster(found))
        == cluster
    )


def test_the_first_cross_gives_the_cluster():
    found = rows(
        units, "Đơn vị|Cụm 1|Cụm 2\nXã An|x|x\nXã Ba||x\nXã Cát||", units._find_member_columns
    )
    assert list(map(units._crossed_cluster, found)) == ["Cụm 1", "Cụm 2", ""]


def test_a_title_inside_a_list_stands_alone():
    found = rows(units, "TT|Đơn vị\n1|Bảng Lảng\n|Danh sách bổ sung")
    assert list(map(units._is_title, found)) == [False, True]


@pytest.mark.parametrize(
    ("lower", "expected"),
    [
        ("Điểm", (None, True, False)),
        ("Tự chấm", ("tu-cham", False, False)),
        ("%", (None, False, True)),
    ],
)
def test_the_heading_under_a_unit_is_a_side_plain_or_derived(lower, expected):
    heading = score_layouts._UnitHeading(["Xã An", lower], ["Xã An"])
    assert (heading.side, heading.is_plain, heading.is_derived) == expected


def test_sides_between_criteria_leave_their_column_to_the_names():
    texts = ["Thu", "Tự chấm", "Cụm chấm"]
    assert score_layouts._are_sides(texts, has_names=False)
    assert not score_layouts._are_sides(texts, has_names=True)


@pytest.mark.parametrize(("numbers", "expected"), [(["1"], True), (["1", "2"], False)])
def test_numbers_count_the_units_if_there_are_more_criteria(numbers, expected):
    texts = {0: numbers, 1: ["Xã An"], 2: ["Thu", "Chi"]}
    assert (
        score_layouts._numbers_count_units(texts, {"number": 0, "unit": 1, "name": 2}) == expected
    )


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        ({"cum-cham": 2}, "maximum"),
        ({"maximum": 0, "cum-cham": 2}, "tu-cham"),
        ({"cum-cham": 0}, None),
    ],
)
def test_plain_points_take_their_meaning_from_their_neighbours(others, expected):
    assert score_layouts._meaning_of_plain_points("Điểm đạt", {"diem": 1, **others}) == expected


def test_a_sentence_after_a_lines_only_points_is_guidance():
    text = "Báo cáo (5 điểm). Nộp đủ"
    assert outline._split_details(text, needs_points=True) == ("Báo cáo (5 điểm)", ["Nộp đủ"])
    assert outline._split_details(text, needs_points=False) == (text, [])


@pytest.mark.parametrize(("parts", "kind"), [(("3",), ""), ((), "total")])
def test_a_numbered_total_of_something_is_a_criterion(parts, kind):
    assert outline._kind_of_line("Tổng điểm chỉ số cải cách", parts, None) == kind


def test_words_alone_in_the_column_of_numbers_are_a_name():
    found = rows(criteria, "TT|Nội dung|Điểm\n1|Thu|5\nPhong trào\n2")[1:]
    assert [
        outline._starts_with_name(row, row.cell(outline.MAXIMUM), is_alone=True) for row in found
    ] == [True, False]


@pytest.mark.parametrize(("points", "expected"), [([10, 5], True), ([6, 4], False)])
def test_numbered_levels_start_at_the_maximum(points, expected):
    assert criteria._start_at_maximum(*lines(10), points, 2) == expected


@pytest.mark.parametrize(("points", "expected"), [([5, 0], True), ([5, 5, 0], False), ([5], False)])
def test_levels_below_the_criterions_own_fall_to_nothing(points, expected):
    assert criteria._fall_to_nothing(10, points) == expected


@pytest.mark.parametrize(
    ("points", "expected"), [([10, 7], True), ([-1], True), ([6, 4], False), ([10], False)]
)
def test_rows_that_add_up_are_no_alternatives(points, expected):
    assert criteria._are_alternatives(10, lines(*points), lines(*points)) == expected


@pytest.mark.parametrize(("name", "expected"), [("Đạt 90%", True), ("Việc", False)])
def test_beside_a_total_only_their_wording_suggests_levels(name, expected):
    assert criteria._read_like_levels(lines(6, 4, name=name), has_totals=True) == expected


def test_a_heading_of_targets_has_no_value_and_a_measure_only_above_details():
    found = rows(targets, "TT|Chỉ tiêu|ĐVT|Kế hoạch\nI|Kinh tế\n1|Khách|lượt\n2|Thu|đồng|5")
    assert [targets._may_be_heading(row, has_details=True) for row in found] == [True, True, False]
    assert not targets._may_be_heading(found[1], has_details=False)
    assert list(map(targets._looks_like_section, found)) == [True, False, False]


def test_a_year_or_an_award_alone_heads_the_rows_below():
    found = rows(awards, "NĂM 2021\nTT|Đơn vị\nI|Cờ thi đua\n1|Xã An\n|Năm 2020")
    assert [bool(awards._heading_in(row)) for row in found] == [True, False, True]
    assert awards._titled_year(found[0].table) == "2021"
