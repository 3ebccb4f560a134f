"""Forms are read although offices add totals and signatures, and spreadsheets lose zeros."""

import csv
import io
import struct
from pathlib import Path

import pytest

from tests.shared.excel.workbooks import found, rules_2020
from thidua.excel.book import open_book
from thidua.excel.cells import CellFaultError
from thidua.excel.checking import check
from thidua.excel.columns import chosen
from thidua.excel.forms import FORMS
from thidua.excel.wording import comparable_unit
from thidua.excel.xls_formulas import has_numeric_result

SAVED = Path(__file__).parent / "saved"


def with_footer(*rows):
    target = io.StringIO()
    csv.writer(target).writerows(rows)
    text = (SAVED / "tu-cham.csv").read_text("utf-8") + target.getvalue()
    return check(text.encode(), known=lambda kind, _: rules_2020(kind, "LCA"))


def test_totals_notes_and_signatures_under_a_form_are_not_rows_of_data():
    report = with_footer(
        ["Tổng cộng", "", "", "", "100", "", "100"],
        ["Sở VHTTDL Lào Cai", "", "Tổng điểm", "", "100", "", "100"],
        ["Ghi chú: chấm đến 31/10"],
        ["", "", "", "", "Lào Cai, ngày 02 tháng 11 năm 2020"],
        ["NGƯỜI LẬP BIỂU", "", "", "", "THỦ TRƯỞNG ĐƠN VỊ"],
        ["Chuyên viên", "", "", "", "Giám đốc Sở"],
    )
    assert found(report) == []
    assert [draft.data for draft in report.drafts] == [with_footer().drafts[0].data]


def test_a_row_of_data_is_not_lost_among_them():
    assert found(with_footer(["Tổng công ty Điện", "", "", "", "100", "", "100"])) != []
    assert (
        found(with_footer(["NGƯỜI LẬP BIỂU"], ["Sở VHTTDL Lào Cai", "", "Khác", "", "", "", "1"]))
        != []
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
    raw = (SAVED / "nhu-hien.xls").read_bytes()
    sheet = next(sheet for sheet in open_book(raw).sheets if sheet.facts.results)
    results = (sheet.raw(*cell) for cell in sorted(sheet.facts.results))
    number = next(result for result in results if isinstance(result, float))
    zeroed = raw.replace(struct.pack("<d", number), bytes(8))
    assert zeroed != raw
    # The file's text formulas have no stored result either way.
    broken = [sheet.facts.broken for sheet in open_book(raw).sheets]
    assert [sheet.facts.broken for sheet in open_book(zeroed).sheets] == broken


@pytest.mark.parametrize(
    ("formula", "tokens", "is_number"),
    [
        ("B1-5", "4400000100 1e0500 04", True),
        ("SUM(B1:B2)", "250000010001000100 19100000", True),
        (
            "IF(B1>0,2,0)",
            "4400000100 1e0000 0d 19020700 1e0200 19080a00 1e0000 19080300 42030100",
            True,
        ),
        ("ROUND(B1,1)", "4400000100 1e0100 411b00", True),
        ('IF(B1,"a",0)', "4400000100 17010061 1e0000 42030100", False),
        ('"a"&1', "17010061 1e0100 08", False),
        ("+B1", "4400000100 12", False),
        ("damaged", "ff03", False),
    ],
)
def test_only_a_formula_that_cannot_give_text_counts_as_zero(formula, tokens, is_number):
    assert has_numeric_result(bytes.fromhex(tokens)) is is_number, formula
