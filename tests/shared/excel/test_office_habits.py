"""Forms are read although offices add totals and signatures, and spreadsheets lose zeros."""

from __future__ import annotations

import csv
import io
from pathlib import Path

import pytest

from tests.shared.excel.workbooks import found, rules_2020
from thidua.excel._xls_formulas import gives_number
from thidua.excel.book import open_book
from thidua.excel.cells import CellFaultError
from thidua.excel.checking import check
from thidua.excel.columns import chosen
from thidua.excel.forms import FORMS
from thidua.excel.wording import comparable_unit

SAVED = Path(__file__).parent / "saved"


def with_footer(*rows):
    target = io.StringIO()
    csv.writer(target).writerows(rows)
    text = (SAVED / "tu-cham.csv").read_text("utf-8") + target.getvalue()
    return check(text.encode(), known=lambda kind, _: rules_2020(kind, "LCA"))


def test_totals_notes_and_signatures_under_a_form_are_not_rows_of_data():
    report = with_footer(
        ["Tổng cộng", "", "", "", "100", "100"],
        ["Sở VHTTDL Lào Cai", "", "Tổng điểm", "", "100", "100"],
        ["Ghi chú: chấm đến 31/10"],
        ["", "", "", "", "Lào Cai, ngày 02 tháng 11 năm 2020"],
        ["NGƯỜI LẬP BIỂU", "", "", "", "THỦ TRƯỞNG ĐƠN VỊ"],
        ["Chuyên viên", "", "", "", "Giám đốc Sở"],
    )
    assert found(report) == []
    assert [draft.data for draft in report.drafts] == [with_footer().drafts[0].data]


def test_a_row_of_data_is_not_lost_among_them():
    assert found(with_footer(["Tổng công ty Điện", "", "", "", "100", "100"])) != []
    assert (
        found(with_footer(["NGƯỜI LẬP BIỂU"], ["Sở VHTTDL Lào Cai", "", "Khác", "", "", "1"])) != []
    )


def test_thanh_is_part_of_a_name_unless_it_means_city():
    assert comparable_unit("Xã Tân Thành") != comparable_unit("Xã Thành Tân")
    assert comparable_unit("Sở Du lịch thành phố Huế") == comparable_unit("Sở DL Huế")


def test_a_tenth_criterion_that_was_saved_as_the_first_is_found_by_its_name():
    rules = rules_2020("tu-cham", "LCA")
    codes = zip(rules.criteria, ("1.1", "1.10", "1.2"), strict=False)
    rules = rules.model_copy(
        update={"criteria": tuple(c.model_copy(update={"code": code}) for c, code in codes)}
    )
    column = next(column for column in FORMS["tu-cham"].columns if column.choice == "criterion")
    assert chosen(column, "criterion", rules, rules.criteria[1].name, "1.1") == "1.10"
    with pytest.raises(CellFaultError):
        chosen(column, "criterion", rules, rules.criteria[2].name, "1.1")


def test_a_formula_that_gives_zero_has_a_result_in_an_xls_from_libreoffice():
    """
    LibreOffice converted a sheet with ``=5-5``, ``=SUM(B1:B2)``, ``=IF(B1>0,2,0)``, ``=ROUND(B1,1)`` and
    ``=B5*2`` filled down in A1 to A7. It stored the same zero for the text of ``="a"&"b"`` in A8.
    """
    [sheet] = open_book((SAVED / "cong-thuc-bang-0.xls").read_bytes()).sheets
    assert [row[0] for row in sheet.cells[:7]] == [0] * 7
    assert [*sheet.facts.broken] == [(8, 1)]


@pytest.mark.parametrize("tokens", [b"", b"\x44\0\0\0\0", b"\x17\x01\0a", b"\xff\x03"])
def test_a_reference_a_text_or_a_damaged_formula_may_not_be_a_number(tokens):
    assert not gives_number(tokens)
