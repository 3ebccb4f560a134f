"""The user can overrule any row's role, split a cell into rows, and give a value that the table lacks."""

from services.portal.importing.summary import summarise
from tests.portal.support.imports import read_awards, read_units, reviewed
from tests.portal.support.table_files import pasted, rows_of, xlsx


def units(source, answers=None):
    review = reviewed(read_units, xlsx(rows_of(source)), answers)
    clusters = review.result.clusters
    return [(unit.name, clusters.get(unit.cluster, "")) for unit in review.result.units], review


def test_a_split_cell_gives_one_row_for_each_part_and_later_rows_keep_their_answers():
    source = "Cụm|Đơn vị\nCụm 1|An, Bình\nCụm 2|Cát\nCụm 2|Dương"
    answers = {"dong/0/2": "-", "o/0/3/1": "Đông"}
    found, review = units(source, answers | {"tach/0/1/1": "phay", "o/0/1-2/1": "Bình Minh"})
    assert found == [("An", "Cụm 1"), ("Bình Minh", "Cụm 1"), ("Đông", "Cụm 2")]
    assert review.result.units[1].cell.address(english=True) == "Sheet1, cell B2.2"


def test_a_whole_column_is_split_at_once():
    found, _ = units("Cụm|Đơn vị\nCụm 1|An, Bình\nCụm 2|Cát, Dương", {"tach/0/*/1": "phay"})
    assert [name for name, _ in found] == ["An", "Bình", "Cát", "Dương"]


def test_a_value_for_all_rows_counts_for_each_and_can_differ_in_one():
    file = pasted(rows_of("Đơn vị|Năm\nXã A|2020\nXã B|2021"))
    review = reviewed(read_awards, file, {"them/0/title": "Cờ thi đua", "o/0/2/2": "Bằng khen"})
    assert review.result == [("XA", 2020, "Cờ thi đua"), ("XB", 2021, "Bằng khen")]
    assert not review.doubts


def test_the_row_of_column_names_can_be_any_row_or_none():
    source = "Đơn vị\nTên gọi\nXã An"
    assert units(source, {"dong/0/1": "tieu-de"})[0] == [("Xã An", "")]
    assert len(units(source, {"dong/0/0": "so-lieu"})[0]) == 3


def test_the_summary_names_the_title_and_each_row_and_column_that_is_left_out():
    source = "DANH SÁCH ĐƠN VỊ\nTT|Đơn vị|Địa chỉ\n1|Xã An|Phố Mới\n2|Xã Ba|Phố Cũ\n|Tổng cộng"
    _, review = units(source, {"dong/0/3": "-"})
    [summary] = summarise(review.account)
    assert summary.title == "DANH SÁCH ĐƠN VỊ"
    assert [(one.place.en, one.text) for one in summary.left_out] == [
        ("row 4", "Xã Ba"),
        ("row 5", "Tổng cộng"),
        ("column C", "Địa chỉ"),
    ]


def test_values_are_doubted_only_once_the_columns_are_confirmed():
    file = pasted(rows_of("Đơn vị|Năm|Danh hiệu|Xyz\nXã A|năm ngoái|Cờ thi đua|1"))
    first = reviewed(read_awards, file)
    assert [doubt.is_structural for doubt in first.doubts.values()] == [True]
    assert not first.is_complete
    second = reviewed(read_awards, file, first.confirmed)
    assert [doubt.is_structural for doubt in second.doubts.values()] == [False]
