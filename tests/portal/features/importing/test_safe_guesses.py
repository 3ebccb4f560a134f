"""A guess errs on the safe side, one cause is one highlight, and the resulting records can be edited."""

import io
from decimal import Decimal

import pytest
import xlsxwriter

from services.portal.features.importing import awards, criteria
from services.portal.features.importing.score_layouts import ScoreLayouts
from services.portal.features.importing.scores import Scores
from tests.portal.support.imports import (
    MEMBERS,
    read_awards,
    read_criteria,
    read_scores,
    read_units,
    registry_with,
    reviewed,
    table_of,
)
from tests.portal.support.table_files import rows_of, xlsx
from thidua.excel.rules import Named


def review(read, source, answers=None):
    return reviewed(read, xlsx(rows_of(source)), answers)


def members(account):
    found = read_units(account)
    return [(unit.name, found.clusters.get(unit.cluster), unit.office) for unit in found.units]


@pytest.mark.parametrize(("on", "off"), [("☑", "☐"), ("☒", "□"), ("x", "-")])
def test_an_empty_box_gives_no_award_membership_or_office(on, off):
    won = review(read_awards, f"Đơn vị|Năm|Cờ thi đua|Bằng khen\nXã A|2020|{on}|{off}")
    assert (won.result, won.doubts) == ([("XA", 2020, "Cờ thi đua")], {})
    listed = review(members, f"Đơn vị|Cụm 1|Cụm 2|Cụm trưởng\nXã An|{off}|{on}|{off}")
    assert (listed.result, listed.doubts) == ([("Xã An", "Cụm 2", "")], {})


def test_an_unknown_award_counts_only_if_the_user_says_so():
    source = "Đơn vị|Năm|Danh hiệu\nXã A|2020|Cờ thi đua\nXã B|2020|Dẫn đầu"
    first = review(read_awards, source)
    assert len(first.result) == 1
    assert len(review(read_awards, source, dict.fromkeys(first.doubts, "yes")).result) == 2


def test_the_only_table_is_not_imported_unasked_if_its_title_says_proposed():
    found = review(read_awards, "DANH SÁCH ĐỀ NGHỊ NĂM 2020\nĐơn vị|Danh hiệu\nXã A|Cờ thi đua")
    assert ({key: one.guess for key, one in found.doubts.items()}, found.is_complete) == (
        {"bang/0": ""},
        False,
    )


@pytest.mark.parametrize("name", ["Tống Trân", "Công Chung"])
def test_a_name_like_a_total_is_an_item(name):
    assert [unit for unit, *_ in review(members, f"TT|Đơn vị\n1|Xã An\n2|{name}").result] == [
        "Xã An",
        name,
    ]


def test_a_heading_beside_an_empty_name_is_not_called_by_its_numeral():
    source = "TT|Tên cũ|Tên đơn vị\nI|Cụm phía Bắc|\n1|Xã A|Xã An\nII|Cụm phía Nam|\n1|Xã B|Xã Ba"
    assert [cluster for _, cluster, _ in review(members, source).result] == [
        "Cụm phía Bắc",
        "Cụm phía Nam",
    ]


def test_a_counted_list_in_one_cell_is_several_units():
    found = review(members, "Cụm|Đơn vị\nCụm 1|03 đơn vị: PA01, PA02, Đông Hà")
    assert ([unit for unit, *_ in found.result], found.doubts) == (["PA01", "PA02", "Đông Hà"], {})


def test_a_column_of_figures_under_the_heading_of_names_is_highlighted_and_not_used():
    found = review(members, "Đơn vị|Địa chỉ\n1|Xã An\n2|Xã Ba")
    assert "cells say “1”" in next(iter(found.doubts.values())).problem.en
    assert found.result == []


def test_a_merged_score_is_one_highlight_that_names_the_merged_cell():
    source = "TT|Nội dung|Điểm chuẩn|Sở Tài chính|Sở Xây dựng\n1|Thu|60|55|<\n2|Chi|40|30|35\n|Tổng|100|85|90"
    found = review(read_scores, source)
    [doubt] = found.doubts.values()
    assert ("merged" in doubt.problem.en, found.result["cum-cham/XD/1"]) == (True, 55)


def test_the_records_of_units_and_awards_can_be_edited():
    source = "Cụm|Đơn vị\nCụm 1|Xã An"
    [unit] = review(read_units, source).result.units
    edits = dict(
        zip((one.key for one in unit.fields), ("Xã Ân", "Ân", "AN1", "Cụm 2", "chair"), strict=True)
    )
    found = review(read_units, source, edits).result
    assert (*found.units[0][:3], found.units[0].office, *found.clusters.values()) == (
        "AN1",
        "Xã Ân",
        "Ân",
        "chair",
        "Cụm 2",
    )

    def read(account):
        return awards.read_awards(account, registry_with(XA="Xã A"))

    source = "Đơn vị|Năm|Danh hiệu\nXã A|2020|Cờ"
    keys = [one.key for one in review(read, source).result[0].fields]
    edits = dict(zip(keys, ("2021", "Cờ của Bộ", "1/QĐ", "5/1/2022", "Bộ"), strict=True))
    [award] = review(read, source, edits).result
    assert (award.year, award.title, award.decision, str(award.decided_on), award.issuer) == (
        2021,
        "Cờ của Bộ",
        "1/QĐ",
        "2022-01-05",
        "Bộ",
    )
    assert list(review(read, source, {keys[0]: "xưa"}).doubts) == [keys[0]]


def computed(step, *lines):
    """Return the review of two units' scores, which formulas compute and display with one decimal."""
    book = xlsxwriter.Workbook(file := io.BytesIO())
    sheet, style = book.add_worksheet(), book.add_format({"num_format": "0.0"})
    sheet.write_row(0, 0, ["TT", "Tiêu chí", "Điểm tối đa", MEMBERS["TC"], MEMBERS["XD"]])
    for row, points in enumerate(lines, 1):
        sheet.write_row(row, 0, [row, f"Mục {'AB'[row - 1]}", 50])
        for column, value in enumerate(points, 3):
            sheet.write_formula(row, column, f"={value}", style, value)
    book.close()

    def read(account):
        named = [Named(code=code, name=name) for code, name in MEMBERS.items()]
        [scored] = ScoreLayouts(account, named, None).sheets()
        scores = Scores(
            account, table_of(criteria.read_criteria(scored.source)), lambda *_: None, Decimal(step)
        )
        scores.read(scored)
        scores.rounding.report(account, scores.totals, str)
        return [scores.totals[unit, "cum-cham"] for unit in ("TC", "XD")]

    return reviewed(read, file.getvalue())


def test_computed_scores_keep_the_order_of_their_stored_totals():
    found = computed("0.01", (28.44, 28.45), (28.44, 28.35))
    assert (found.result, found.doubts) == ([Decimal("56.88"), Decimal("56.80")], {})
    assert "another order for: TC – XD" in " ".join(note.en for note in found.account.notes)


def test_rounding_to_the_rules_step_must_be_accepted_if_it_changes_the_order():
    found = computed("0.5", (28.24, 28.26), (28.24, 28.01))
    [doubt] = found.doubts.values()
    assert (found.result, doubt.guess) == ([56, Decimal("56.5")], "")
    assert "changes the order of: TC – XD" in doubt.problem.en


def test_a_row_that_the_user_calls_a_heading_groups_the_criteria_below_it():
    source = "TT|Nội dung|Điểm\n|Nhiệm vụ chung|\n|Thu|6\n|Chi|4"
    found = review(read_criteria, source, {"dong/0/1": "de-muc"})
    assert (found.result.total, found.doubts) == (10, {})
    assert found.account.tables[0].headings == {1}


def test_lists_side_by_side_each_have_the_cluster_in_their_own_title():
    source = "Khối văn xã|<|Khối nội chính|<\nTT|Tên đơn vị|TT|Tên đơn vị\n1|Sở Y tế|1|Sở Tư pháp"
    assert review(members, source).result == [
        ("Sở Y tế", "Khối văn xã", ""),
        ("Sở Tư pháp", "Khối nội chính", ""),
    ]


def test_a_column_of_words_is_doubted_as_the_ordinal_numbers_and_not_row_by_row():
    found = review(members, "Đơn vị|Mức\nXã An|Hoàn thành tốt\nXã Ba|Hoàn thành tốt")
    assert [key[:4] for key in found.doubts] == ["cot/"]


def test_a_date_after_a_decisions_number_is_its_date():
    source = "Đơn vị|Năm|Danh hiệu|Số QĐ\nXã A|2022|Cờ|45/QĐ-UBND 12/01/2023"
    [award] = review(
        lambda account: awards.read_awards(account, registry_with(XA="Xã A")), source
    ).result
    assert (award.decision, str(award.decided_on)) == ("45/QĐ-UBND", "2023-01-12")


def test_a_remark_in_brackets_is_highlighted_and_kept_out_of_a_name():
    found = review(members, "Đơn vị\nXã An (mới bổ sung)")
    assert (found.result[0][0], len(found.doubts)) == ("Xã An", 1)
