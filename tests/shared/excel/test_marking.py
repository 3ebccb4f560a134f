"""The user gets the own workbook back: the same cells and formats, and what is wrong beside each row."""

import io
from typing import Any

import openpyxl
import pytest
from openpyxl.drawing.image import Image as Picture
from openpyxl.styles import Font
from PIL import Image

from tests.shared.excel.formatted_forms import (
    formatted_last_row,
    formatted_rows,
    linked_column,
    unused_styles,
    wrong_score,
)
from tests.shared.excel.workbooks import FIRST, column_of, edited, score_sheet, sheet_of, with_part
from thidua.excel import marking
from thidua.excel.checking import check
from thidua.excel.container import unpacked
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.marking import COLUMN, LIST, marked
from thidua.excel.template import HEADING_ROW

WRONG = score_sheet(
    {0: {"Điểm tự chấm": 99}, 5: {"Giải trình": "=HYPERLINK(1)", "Điểm tự chấm": "x"}}
)


def opened(raw: bytes | None) -> Any:
    assert raw is not None
    return openpyxl.load_workbook(io.BytesIO(raw))


def test_each_row_at_fault_says_so_beside_it_and_others_say_nothing() -> None:
    sheet = sheet_of(opened(marked(check(WRONG))), "tu-cham")
    at = column_of(sheet, COLUMN)
    said = {row: sheet.cell(row, at).value for row in range(FIRST, FIRST + 12)}
    assert {row for row, words in said.items() if words} == {FIRST, FIRST + 5}
    assert "0 đến 10" in said[FIRST]
    assert "Điểm tự chấm (G4)" in said[FIRST]


def test_all_faults_stand_in_a_list_with_code_and_place() -> None:
    report = check(WRONG)
    listed = opened(marked(report))[LIST]
    assert [listed.cell(row, 1).value for row in range(2, 2 + len(report.faults))] == [
        fault.code for fault in report.faults
    ]
    assert all(cell.data_type in {"s", "n"} for row in listed.iter_rows() for cell in row)


def test_the_pictures_of_an_uploaded_workbook_are_left_out() -> None:
    picture = io.BytesIO()
    Image.new("1", (8, 8)).save(picture, "PNG")
    raw = edited(WRONG, lambda book: sheet_of(book, "tu-cham").add_image(Picture(picture)))
    assert "xl/media/image1.png" in unpacked(raw)
    assert "xl/media/image1.png" not in unpacked(marked(check(raw)))


def test_the_users_formats_values_and_drop_downs_stay() -> None:
    def style(book: Any) -> None:
        cell = sheet_of(book, "tu-cham").cell(FIRST + 2, 9)
        cell.font, cell.number_format = Font(bold=True, color="123456"), "0.00"

    raw = edited(WRONG, style)
    before = sheet_of(opened(raw), "tu-cham")
    after = sheet_of(opened(marked(check(raw))), "tu-cham")
    assert after.cell(FIRST + 2, 9).font.color.rgb == "00123456"
    assert after.cell(FIRST + 2, 9).number_format == "0.00"
    lists = [rule.formula1 for rule in after.data_validations.dataValidation]
    assert lists == [rule.formula1 for rule in before.data_validations.dataValidation]
    assert lists == ["ds_unit"]
    at = column_of(after, COLUMN)
    for row in before.iter_rows(max_col=at - 1):
        assert [cell.value for cell in row] == [
            after.cell(cell.row, cell.column).value for cell in row
        ]


def test_a_marked_workbook_that_was_mended_is_good_and_loses_its_marks() -> None:
    def mend(book: Any) -> None:
        sheet = sheet_of(book, "tu-cham")
        for line in (0, 5):
            sheet.cell(FIRST + line, column_of(sheet, "Điểm tự chấm")).value = 10
            sheet.cell(FIRST + line, column_of(sheet, "Giải trình")).value = None

    first = marked(check(WRONG))
    assert first is not None
    report = check(edited(first, mend))
    assert report.faults == ()
    book = opened(marked(report))
    sheet = sheet_of(book, "tu-cham")
    at = column_of(sheet, COLUMN)
    assert {sheet.cell(row, at).value for row in range(HEADING_ROW + 1, FIRST + 12)} == {None}
    assert LIST not in book.sheetnames


def test_formulas_keep_their_results_in_a_marked_workbook() -> None:
    cells = {f"G{FIRST}": b"<f>4+5.5</f><v>9.5</v>", f"G{FIRST + 1}": b"<f>1&amp;0</f><v>99</v>"}

    def with_formulas(xml: bytes) -> bytes:
        for cell, formula in cells.items():
            value = xml.index(b"<v>", xml.index(f'<c r="{cell}"'.encode()))
            xml = xml[:value] + formula + xml[xml.index(b"</v>", value) + 4 :]
        return xml

    raw = with_part(score_sheet(), "xl/worksheets/sheet1.xml", with_formulas)
    faults = check(raw).faults
    assert [fault.cell for fault in faults] == [f"G{FIRST + 1}"]
    again = marked(check(raw))
    assert again is not None
    assert check(again).faults == faults
    assert sheet_of(opened(again), "tu-cham")[f"G{FIRST}"].value == "=4+5.5"


@pytest.mark.parametrize(
    ("part", "old", "new"),
    [
        ("xl/worksheets/sheet1.xml", b' s="', b' s="9999'),
        ("xl/styles.xml", b"<font>", b'<font charset="x">'),
        ("[Content_Types].xml", b"sheet.main+xml", b"sheet.other+xml"),
    ],
)
def test_a_workbook_that_cannot_be_written_anew_is_called_damaged(
    part: str, old: bytes, new: bytes
) -> None:
    report = check(with_part(WRONG, part, lambda given: given.replace(old, new)))
    with pytest.raises(WorkbookError) as caught:
        marked(report)
    assert caught.value.fault.code is SheetCode.FILE_DAMAGED


@pytest.mark.parametrize("form", [formatted_last_row, linked_column, unused_styles, formatted_rows])
def test_formatting_outside_the_filled_cells_does_not_grow_the_annotated_copy(form: Any) -> None:
    plain, report = check(wrong_score()), check(form())
    assert report.faults == plain.faults
    copy = marked(report)
    assert sum(map(len, unpacked(copy).values())) < 300_000
    assert check(copy).faults == plain.faults
    cells = (sheet_of(opened(raw), "tu-cham").cell(HEADING_ROW, 1) for raw in (copy, wrong_score()))
    assert (
        len({(cell.font.b, cell.fill.fgColor.rgb, cell.border.left.style) for cell in cells}) == 1
    )


def test_a_value_below_many_empty_rows_is_still_read() -> None:
    report = check(formatted_rows(2000, last=b'<row r="2100"><c r="G2100"><v>1</v></c></row>'))
    assert 2100 in {fault.row for fault in report.faults}


def test_a_fault_of_our_own_is_never_called_damage(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(marking, "_PINK")
    with pytest.raises(NameError):
        marked(check(WRONG))
