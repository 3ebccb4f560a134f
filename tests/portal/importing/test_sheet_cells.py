"""Every kind of workbook gives its cells' comments and its formulas' stored results. LibreOffice 7.4 saved the files in ``saved``."""

import io
import zipfile
from decimal import Decimal
from pathlib import Path

import pytest
import xlsxwriter

from services.portal.importing.grids import parse_grids

SAVED = Path(__file__).with_name("saved")
every_kind = pytest.mark.parametrize("kind", ["xlsx", "xls", "ods"])


@every_kind
def test_a_comment_stays_with_its_cell(kind):
    other, staff = parse_grids((SAVED / f"ghi-chu.{kind}").read_bytes())
    assert other.comments == ()
    assert staff.comments == ((1, 0, "Plain text"), (2, 0, "Bị khiển trách\ntháng 6"))


@every_kind
def test_a_formula_gives_its_stored_result_and_not_its_display(kind):
    cell = parse_grids((SAVED / f"ghi-chu.{kind}").read_bytes())[1].cell(2, 1)
    assert (cell.displayed, cell.parse_number()) == ("28,4", Decimal("28.44"))


def test_a_computed_percentage_keeps_its_sign_and_its_decimals():
    book = xlsxwriter.Workbook(file := io.BytesIO())
    book.add_worksheet().write_formula(0, 0, "=1", book.add_format({"num_format": "0%"}), 0.9746)
    book.close()
    cell = parse_grids(file.getvalue())[0].cell(0, 0)
    assert (cell.text, cell.displayed) == ("97.46%", "97%")


def test_a_thread_of_excel_365_is_read_instead_of_its_copy_for_older_versions():
    thread = '<threadedComment ref="A3"><text>{}</text></threadedComment>'
    link = b'<Relationship Id="t" Type="x/threadedComment" Target="../threadedComments/t.xml"/>'
    source = zipfile.ZipFile(SAVED / "ghi-chu.xlsx")
    with source, zipfile.ZipFile(file := io.BytesIO(), "w") as target:
        for name in source.namelist():
            end = b"</Relationships>"
            target.writestr(name, source.read(name).replace(end, link * ("sheet2" in name) + end))
        replies = thread.format("Kỷ luật?") + thread.format("Đúng")
        target.writestr(
            "xl/threadedComments/t.xml", f"<ThreadedComments>{replies}</ThreadedComments>"
        )
    assert parse_grids(file.getvalue())[1].comments[1] == (2, 0, "Kỷ luật?\nĐúng")
