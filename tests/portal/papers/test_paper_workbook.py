"""Lists as workbooks: figures that can be added up, any text as text, and bytes that no clock has a say in."""

import io
import time
from datetime import UTC, datetime
from typing import Any

import openpyxl
import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from services.portal.papers import blocks as a
from services.portal.papers.packing import xml_safe
from services.portal.papers.provenance import SANDBOX_MARK, Provenance
from services.portal.papers.workbook import to_workbook

MADE = datetime(2020, 11, 21, 2, 0, tzinfo=UTC)


def made(text: str = "Sở", figure: str = "1", rows: int = 1, *, sandbox: bool = False) -> bytes:
    columns = (
        a.Column("TT", 10, figures=True),
        a.Column(text, 100),
        a.Column("Điểm", 50, figures=True),
    )
    blocks = (
        a.Letterhead(text, text, text, text),
        a.DraftingInstruction(text),
        a.Title("DANH SÁCH", text),
        a.Addressees((text,)),
        a.LegalBases((text, text)),
        a.Heading(text),
        a.BulletList((text, text)),
        a.CodeList(text, ("ab" * 32,)),
        a.Table(text, columns, (("1", text, figure),) * rows),
        a.Signatures((a.Signature((text,), 2), a.Signature((text,))), (text,)),
        a.Annex(text, text),
        a.Table(text, columns[:2], (("1", text),)),
    )
    return to_workbook(
        a.OfficialDocument(text[:100], MADE, blocks, text), Provenance(7, None, sandbox)
    )


def opened(raw: bytes) -> Any:
    return openpyxl.load_workbook(io.BytesIO(raw))


def cells(raw: bytes) -> list[Any]:
    return [
        cell
        for sheet in opened(raw)
        for row in sheet.iter_rows()
        for cell in row
        if cell.value is not None
    ]


def test_a_figure_is_a_number_that_shows_as_the_paper_writes_it() -> None:
    shown = {
        "97,0": (97.0, "0.0"),
        "12": (12, "0"),
        "-0,25": (-0.25, "0.00"),
        "11.920.000": (11_920_000, "#,##0"),
        "1.234,5": (1234.5, "#,##0.0"),
        "2020": (2020, "0"),
        "–": ("–", "General"),
        "5/7": ("5/7", "General"),
        "1.23": ("1.23", "General"),
        "1234567890123456": ("1234567890123456", "General"),
    }
    for text, (value, form) in shown.items():
        [cell] = [
            one
            for one in opened(made(figure=text)).active["C"]
            if one.border.left.style and one.row > 1
        ][1:]
        assert (cell.value, cell.number_format) == (value, form), text


def test_equal_content_gives_equal_bytes_whatever_the_clock_says(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    found = made()
    monkeypatch.setattr(time, "time", lambda: 2_000_000_000.0)
    monkeypatch.setattr(time, "localtime", lambda *_: time.gmtime(2_000_000_000))
    assert made() == found
    assert made("Sở khác") != found


def test_an_annex_is_a_sheet_of_its_own_and_every_sheet_says_where_its_figures_come_from() -> None:
    book = opened(made(sandbox=True))
    assert book.sheetnames == ["Trang 1", "Trang 2"]
    assert book.properties.description.startswith("Số liệu đến vị trí 7; Sở.")
    for sheet in book:
        texts = [cell for row in sheet.values for cell in row]
        assert "Lập từ Sổ thi đua." in texts
        assert SANDBOX_MARK in texts
        assert SANDBOX_MARK in sheet.oddFooter.center.text


def test_a_short_list_is_printed_on_one_page_and_a_long_one_repeats_its_heading() -> None:
    short, long = (opened(made(rows=rows)).worksheets[0] for rows in (5, 200))
    assert (short.page_setup.fitToHeight or 1, short.print_title_rows) == (1, None)
    assert long.page_setup.fitToHeight == 0
    heading = int(long.print_title_rows.strip("$").partition(":")[0])
    assert long.cell(heading, 1).value == "TT"


@settings(max_examples=25, deadline=None)
@given(st.text(alphabet=st.characters(), min_size=1, max_size=40))
@example("=1+1")
@example("{=1+1}")
@example("https://example.org")
@example("\x00\x0b\x1f\x7f\x85\ufffe\uffff\ud800")
@example("_x0041_ ]]><c>&amp;</t>\r\n")
def test_any_text_stays_text(text: str) -> None:
    found = cells(made(text))
    assert [cell for cell in found if cell.data_type == "f"] == []
    assert [cell for cell in found if cell.hyperlink] == []
    assert xml_safe(text) in [cell.value for cell in found]


@pytest.mark.parametrize("separator", ["\n", " ", ""])
def test_a_text_too_high_for_a_row_continues_in_further_rows(separator):
    text = separator.join(f"Kế-hoạch-số-{number}/KH" for number in range(300))
    table = a.Table("Bảng", (a.Column("TT", 10), a.Column("Ghi chú", 40)), (("1", text), ("2", "")))
    paper = a.OfficialDocument("Bảng", MADE, (table, a.Note(text)), "")

    [sheet] = opened(to_workbook(paper, Provenance(7, None, sandbox=False))).worksheets

    assert max(row.height for row in sheet.row_dimensions.values()) <= 409
    numbers, notes = ([str(cell.value or "") for cell in sheet[name]] for name in "AB")
    first, second = numbers.index("1"), numbers.index("2")
    assert separator.join(notes[first:second]) == text
    assert text in separator.join(numbers[second + 2 :])
