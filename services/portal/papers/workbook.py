"""
Excel rendering of the official documents that are lists.

The output is reproducible. Each sheet uses the column widths of the table on it.
"""

import io
import re
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from itertools import accumulate, pairwise, zip_longest
from typing import Any, Final

import xlsxwriter

from services.portal.papers import blocks as a
from services.portal.papers.packing import strip_timestamps, xml_safe
from services.portal.papers.row_heights import estimate_text_height, split_to_rows
lazy from services.portal.papers.provenance import Provenance

_LETTERHEAD_WIDTHS: Final = (64, 96)
"""The column widths in millimetres of a sheet without a table: issuer on the left, state motto on the right."""
_QR_SCALE: Final = 0.25
_A4: Final = 9
_MARGINS: Final = {"left": 1.18, "right": 0.79, "top": 0.79, "bottom": 0.79}
"""The page margins in inches: 30 and 20 mm, as the decree requires."""
_PIXELS_PER_MM: Final = 96 / 25.4
_GAP: Final = 12
_FONT_SIZE: Final = 13
_MAX_PAGE_HEIGHT: Final = 257 * 72 / 25.4 / 0.7
"""The content height in points that fits on one A4 page when printed at 70 %."""
_SIGNATURE_HEIGHT: Final = 55
"""The row height in points for a handwritten signature."""
_RED: Final = "#8B1A1A"
_MAX_DIGITS: Final = 15
_FIGURE: Final = re.compile(r"-?(\d{1,3}(?:\.\d{3})+|\d+)(?:,(\d+))?")


def to_workbook(paper: a.OfficialDocument, footing: Provenance) -> bytes:
    """Render a document as ``.xlsx``; the same arguments always give the same bytes."""
    buffer = io.BytesIO()
    book = xlsxwriter.Workbook(buffer, {"in_memory": True})
    # Drop the time zone, because the library writes every timestamp as if it were UTC.
    created = paper.made.replace(tzinfo=None)
    details = xml_safe(footing.details(paper.source))
    book.set_properties({"title": xml_safe(paper.title), "created": created, "comments": details})
    with_table = None
    for number, blocks in enumerate(_split_into_sheets(paper.blocks), 1):
        sheet = _SheetWriter(book, f"Trang {number}", blocks, footing.sandbox_warning)
        for block in blocks:
            sheet.append_block(block)
        sheet.finish_sheet(footing, paper.remark)
        if sheet.has_table:
            with_table = with_table or sheet
    if with_table:
        with_table.open_first()
    book.close()
    return strip_timestamps(buffer.getvalue())


def _split_into_sheets(blocks: Iterable[a.Block]) -> Iterator[list[a.Block]]:
    """
    Divide a document's content among worksheets.

    Each annex starts a new sheet. So does a second table, because it needs different column widths.
    """
    current: list[a.Block] = []
    for block in blocks:
        further = isinstance(block, a.Table) and any(isinstance(item, a.Table) for item in current)
        if current and (further or isinstance(block, a.Annex)):
            # The next sheet begins with the table's caption, so the same heading would stay behind alone.
            if isinstance(block, a.Table) and current[-1] == a.Heading(block.caption):
                current.pop()
            yield current
            current = []
        current.append(block)
    yield current


class _SheetWriter:
    """A writer that appends a document's blocks to one worksheet."""

    def __init__(self, book: Any, name: str, blocks: Iterable[a.Block], mark: str | None) -> None:
        table = next((item for item in blocks if isinstance(item, a.Table)), None)
        self.has_table = table is not None
        self._widths = tuple(item.width for item in table.columns) if table else _LETTERHEAD_WIDTHS
        self._book, self._mark = book, mark
        self._formats: dict[object, Any] = {}
        self._row, self._estimate_text_height, self._heading = 0, 0.0, 0
        self._sheet = book.add_worksheet(name)
        for index, width in enumerate(self._widths):
            self._sheet.set_column_pixels(index, index, round(width * _PIXELS_PER_MM))
        self._sheet.set_paper(_A4)
        self._sheet.set_margins(**_MARGINS)
        self._sheet.center_horizontally()
        self._sheet.set_footer(
            '&C&"Times New Roman,Regular"&10' + "\n".join(filter(None, (mark, "Trang &P/&N")))
        )

    def append_block(self, block: a.Block) -> None:
        """Append *block* to the sheet."""
        match block:
            case a.Letterhead():
                self._write_letterhead(block)
            case a.DraftingInstruction(text):
                self._write_paragraph(
                    text, font_size=11, italic=True, font_color=_RED, align="center"
                )
            case a.Title(kind, subject) | a.Annex(kind, subject):
                self._write_paragraph(kind, bold=True, font_size=14, align="center")
                self._write_paragraph(subject, bold=True, font_size=14, align="center")
                self._write_paragraphs(
                    [block.reference] if isinstance(block, a.Annex) else [],
                    italic=True,
                    align="center",
                )
                self._end_row(_GAP)
            case a.Addressees():
                self._write_paragraphs(block.lines, align="center")
            case a.LegalBases():
                self._write_paragraphs(block.lines, italic=True)
            case a.Heading(text, centred):
                self._write_paragraph(text, bold=True, align="center" if centred else "left")
            case a.Subheading(text):
                self._write_paragraph(text, bold=True)
            case a.Paragraph(text, label):
                self._write_paragraphs(xml_safe(f"{label} {text}" if label else text).split("\n"))
            case a.Note(text):
                self._write_paragraph(text, font_size=10, italic=True)
            case a.BulletList():
                self._write_paragraphs(block.lines)
            case a.CodeList(label, texts):
                self._write_paragraphs((label, *texts))
            case a.Table():
                self._write_table(block)
            case a.Signatures():
                self._write_signatures(block)
                self._write_recipients(block.recipients)

    def _write_recipients(self, recipients: Sequence[str]) -> None:
        if recipients:
            self._write_paragraph(a.RECIPIENTS, font_size=12, bold=True, italic=True)
            self._write_paragraphs(recipients, font_size=11)

    def finish_sheet(self, footing: Provenance, remark: str) -> None:
        """Add the footer lines and configure the print layout."""
        self._end_row(_GAP)
        if (image := footing.qr_image()) is not None:
            options = {"image_data": image, "x_scale": _QR_SCALE, "y_scale": _QR_SCALE}
            self._sheet.insert_image(self._row, 0, "qr.png", options)
        self._write_paragraph(
            f"{remark} {footing.footer}".lstrip(), font_size=9, italic=True, align="center"
        )
        if self._mark:
            self._write_paragraph(
                self._mark, font_size=10, bold=True, font_color=_RED, align="center"
            )
        # Shrink a slightly overlong sheet to one page, so that no signature ends up alone on a page.
        is_short = self._estimate_text_height < _MAX_PAGE_HEIGHT
        self._sheet.fit_to_pages(1, 1 if is_short else 0)
        if self._heading and not is_short:
            self._sheet.repeat_rows(self._heading)

    def open_first(self) -> None:
        """Show this sheet when the file is opened."""
        self._sheet.activate()

    def _write_letterhead(self, head: a.Letterhead) -> None:
        plain: dict[str, Any] = {"font_size": 12}
        bold: dict[str, Any] = {"font_size": 12, "bold": True}
        left = [
            *([(head.parent.upper(), plain)] if head.parent else []),
            (head.issuer.upper(), bold),
        ]
        one_line = {"text_wrap": False, "shrink": True}
        right = [
            (a.STATE.upper(), {**bold, **one_line}),
            (a.MOTTO, {"bold": True, "underline": 1, **one_line}),
        ]
        split = self._column_at(_LETTERHEAD_WIDTHS[0])
        self._write_side_by_side((left, right), [split])
        about = [] if head.about is None else [(f"V/v {head.about}", plain)]
        self._write_side_by_side(
            ([(head.number, {}), *about], [(head.place, {"italic": True, **one_line})]), [split]
        )
        self._end_row(_GAP)

    def _write_signatures(self, block: a.Signatures) -> None:
        width = sum(self._widths)
        splits = {self._column_at(width * n // block.per_row) for n in range(1, block.per_row)}
        count = len(splits) + 1
        for first in range(0, len(block.places), count):
            self._end_row(_GAP)
            row = block.places[first : first + count]
            # Blank lines keep the names level when one signer has more roles.
            roles = max(len(one.roles) for one in row)
            fields = [_signature_lines(one, roles) for one in row]
            # A single signature goes on the right, where the responsible official signs.
            self._write_side_by_side([*[()] * (count - len(row)), *fields], sorted(splits))
        self._end_row(_GAP)

    def _write_side_by_side(
        self, blocks: Sequence[Sequence[tuple[str, dict[str, Any]]]], splits: Sequence[int]
    ) -> None:
        """Write blocks of lines side by side. Each after the first starts at its column in *splits*."""
        spans = list(pairwise((0, *splits, len(self._widths))))
        for lines in zip_longest(*blocks):
            heights = [
                self._write_merged_cells(
                    xml_safe(line[0]), first, end - 1, align="center", **line[1]
                )
                for line, (first, end) in zip(lines, spans, strict=True)
                if line is not None
            ]
            self._end_row(max(heights))

    def _end_row(self, height: float) -> None:
        """Set the current row's height in points and move to the next row."""
        self._sheet.set_row(self._row, height)
        self._estimate_text_height += height
        self._row += 1

    def _column_at(self, millimetres: int) -> int:
        """Return the column whose left edge is nearest to *millimetres*."""
        begins = list(accumulate(self._widths))[:-1]
        return 1 + min(range(len(begins)), key=lambda index: abs(begins[index] - millimetres))

    def _write_table(self, table: a.Table) -> None:
        self._write_paragraph(table.caption, bold=True, align="center")
        head = self._create_cell_format(border=1, bold=True, font_size=12, align="center")
        for index, column in enumerate(table.columns):
            self._sheet.write_string(self._row, index, xml_safe(column.heading), head)
        self._heading = self._row
        # Bold text is wider, so measure it one size larger.
        self._end_row(
            max(estimate_text_height(item.heading, item.width, 13) for item in table.columns)
        )
        for row in (part for whole in table.rows for part in self._split_row(whole)):
            for index, (column, text) in enumerate(zip(table.columns, row, strict=True)):
                self._write_cell(index, xml_safe(text), figures=column.figures)
            heights = (
                estimate_text_height(text, width, 12)
                for text, width in zip(row, self._widths, strict=True)
            )
            self._end_row(max(*heights, table.row_height * 72 / 25.4))
        self._end_row(_GAP)

    def _split_row(self, row: Sequence[str]) -> Iterator[Sequence[str]]:
        """Return a table's row, followed by the rows that continue its overlong texts."""
        columns = (
            split_to_rows(text, width, 12) for text, width in zip(row, self._widths, strict=True)
        )
        return zip_longest(*columns, fillvalue="")

    def _write_cell(self, index: int, text: str, *, figures: bool) -> None:
        cell_format = {"border": 1, "font_size": 12, "align": "center" if figures else "left"}
        number = _parse_number(text) if figures else None
        if number is None:
            self._sheet.write_string(
                self._row, index, text, self._create_cell_format(**cell_format)
            )
        else:
            style = self._create_cell_format(**cell_format, num_format=number[1])
            self._sheet.write_number(self._row, index, float(number[0]), style)

    def _write_paragraphs(self, texts: Iterable[str], **cell_format: Any) -> None:
        for text in texts:
            self._write_paragraph(text, **cell_format)

    def _write_paragraph(self, text: str, **cell_format: Any) -> None:
        """Write a paragraph across all columns."""
        size = cell_format.get("font_size", _FONT_SIZE)
        for part in split_to_rows(xml_safe(text), sum(self._widths), size):
            self._end_row(self._write_merged_cells(part, 0, len(self._widths) - 1, **cell_format))

    def _write_merged_cells(
        self, text: str, first: int, last: int, height: int = 0, **cell_format: Any
    ) -> float:
        """Write text into merged cells of the current row, and return the row height that it needs, in points."""
        style = self._create_cell_format(**cell_format)
        if last > first:
            self._sheet.merge_range(self._row, first, self._row, last, "", style)
        self._sheet.write_string(self._row, first, text, style)
        size, room = cell_format.get("font_size", _FONT_SIZE), sum(self._widths[first : last + 1])
        return max(
            estimate_text_height("" if "shrink" in cell_format else text, room, size), height
        )

    def _create_cell_format(self, **cell_format: Any) -> Any:
        usual = {
            "font_name": "Times New Roman",
            "font_size": _FONT_SIZE,
            "text_wrap": True,
            "valign": "top",
        }
        key = tuple(cell_format.items())
        if key not in self._formats:
            self._formats[key] = self._book.add_format({**usual, **cell_format})
        return self._formats[key]


def _signature_lines(signature: a.Signature, role_lines: int) -> list[tuple[str, dict[str, Any]]]:
    blanks = ("",) * (role_lines - len(signature.roles))
    return [
        *((role.upper(), {"bold": True}) for role in (*signature.roles, *blanks)),
        (signature.instruction, {"font_size": 12, "italic": True}),
        *(
            (name, {"valign": "bottom", "height": _SIGNATURE_HEIGHT})
            for name in signature.name_lines
        ),
    ]


def _parse_number(text: str) -> tuple[Decimal, str] | None:
    """Parse a Vietnamese-formatted number into its value and Excel number format; return ``None`` for other text."""
    match = _FIGURE.fullmatch(text)
    if match is None or len(re.sub(r"\D", "", text)) > _MAX_DIGITS:
        return None
    whole, places = match[1], match[2] or ""
    number_format = ("#,##0" if "." in whole else "0") + ("." + "0" * len(places) if places else "")
    return Decimal(text.replace(".", "").replace(",", ".")), number_format
