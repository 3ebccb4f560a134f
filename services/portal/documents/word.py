"""Official papers as Word files, laid out as Nghị định 30/2020/NĐ-CP, Phụ lục I, asks; equal content gives equal bytes."""

from __future__ import annotations

import io
from typing import TYPE_CHECKING, Any, Final

from docx import Document
from docx.enum.table import WD_TABLE_ALIGNMENT
from docx.enum.text import WD_ALIGN_PARAGRAPH, WD_LINE_SPACING
from docx.shared import Length, Mm, Pt, RGBColor

from services.portal.documents import blocks as a
from services.portal.documents.packing import clean, timeless
from services.portal.documents.sheet import WIDTH, blank, element

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from docx.document import Document as Word
    from docx.section import Section
    from docx.table import Table, _Cell
    from docx.text.paragraph import Paragraph

    from services.portal.documents.footing import Footing

_HEADS: Final = (Mm(64), WIDTH - Mm(64))
_CENTRE: Final = WD_ALIGN_PARAGRAPH.CENTER
_LEFT: Final = WD_ALIGN_PARAGRAPH.LEFT
_RED: Final = RGBColor(0x8B, 0x1A, 0x1A)


def to_word(paper: a.Paper, footing: Footing) -> bytes:
    """The ``.docx``; equal bytes for an equal *paper* and *footing*."""
    drawn = _Drawing(paper, footing)
    for block in paper.blocks:
        drawn.draw(block)
    return drawn.to_bytes()


class _Drawing:
    """One paper on its way into a file, from top to bottom."""

    def __init__(self, paper: a.Paper, footing: Footing) -> None:
        self._word: Word = Document(io.BytesIO(blank()))
        about = self._word.core_properties
        about.title, about.created, about.modified = clean(paper.title), paper.made, paper.made
        self._feet(self._word.sections[0], footing.lines(paper.source), footing.mark)

    def draw(self, block: a.Block) -> None:
        """Add *block* at the end."""
        match block:
            case a.Head():
                self._head(block)
            case a.Notice(text):
                _put(self._word.add_paragraph(), text, size=11, italic=True, red=True)
            case a.Title(kind, subject):
                self._word.add_paragraph(clean(kind), "Title")
                self._word.add_paragraph(clean(subject), "Subtitle")
                _ruled(self._word.add_paragraph(), Mm(55))
            case a.To():
                for line in block.lines:
                    _put(self._word.add_paragraph(), line)
                self._gap()
            case a.Bases() | a.Items():
                for line in block.lines:
                    self._line(line).runs[0].italic = isinstance(block, a.Bases) or None
            case a.Heading(text, centred):
                heading = self._word.add_paragraph(clean(text), "Heading 1")
                heading.alignment = _CENTRE if centred else _LEFT
            case a.Line(text):
                self._line(text)
            case a.Signs():
                self._signs(block)
            case a.Table():
                self._rows(block)
            case a.Signatures(places, recipients):
                self._signatures(places, recipients)
            case a.Annex(title, about):
                self._word.add_paragraph(
                    clean(title), "Title"
                ).paragraph_format.page_break_before = True
                self._word.add_paragraph(clean(about), "Subtitle")
                _put(self._word.add_paragraph(), block.reference, italic=True)

    def _head(self, head: a.Head) -> None:
        # Number and day have a row of their own: they are level however long the issuer's name is.
        (left, right), (number, day) = (row.cells for row in self._table(2, _HEADS).rows)
        issuer = left.paragraphs[0]
        if head.parent:
            _put(issuer, head.parent.upper(), size=12)
            issuer = left.add_paragraph()
        _put(issuer, head.issuer.upper(), size=12, bold=True)
        _rule(left, Mm(20))
        _put(number.paragraphs[0], head.number)
        if head.about is not None:
            _put(number.add_paragraph(), f"V/v {head.about}", size=12)
        _put(right.paragraphs[0], a.STATE.upper(), size=12, bold=True)
        _put(right.add_paragraph(), a.MOTTO, bold=True)
        _rule(right, Mm(19))
        _put(day.paragraphs[0], head.place, italic=True)
        self._gap()

    def _line(self, text: str) -> Paragraph:
        line = self._word.add_paragraph(clean(text), "Body Text")
        if text.endswith(":"):
            line.paragraph_format.keep_with_next = True
        if a.DOTS in text:
            # Justified, the words before a blank that stands on the next line would drift apart.
            line.alignment = _LEFT
        return line

    def _signs(self, signs: a.Signs) -> None:
        one = len(signs.texts) == 1
        line = self._line(signs.label + (" " if one else ""))
        for text in signs.texts:
            line = line if one else self._line("- ")
            line.alignment = _LEFT
            line.add_run(clean(text)).font.size = Pt(11)

    def _rows(self, table: a.Table) -> None:
        above: Any = self._word.paragraphs[-1].style
        if above.name != "Heading 1":
            self._word.add_paragraph(clean(table.caption), "Caption")
        widths = [Mm(each.width) for each in table.columns]
        made: Any = self._table(1, widths, "Table Grid")
        for cell, column in zip(made.rows[0].cells, table.columns, strict=True):
            _put(cell.paragraphs[0], column.heading, size=12, bold=True)
        _mark_row(made, "w:tblHeader")
        for row in table.rows or [("…",) * len(widths)]:
            cells = made.add_row().cells
            _mark_row(made, "w:cantSplit")
            for cell, column, text in zip(cells, table.columns, row, strict=True):
                _put(cell.paragraphs[0], text, size=12)
                if not column.figures:
                    cell.paragraphs[0].alignment = _LEFT
        _fit(made, widths)
        self._gap()

    def _signatures(self, places: Sequence[a.Signature], recipients: Sequence[str]) -> None:
        self._keep_with_next()
        pairs = [places[first : first + 2] for first in range(0, len(places), 2)]
        if not pairs:
            return
        # One table: LibreOffice keeps its rows together, but not one table with the next.
        table: Any = self._table(0, (WIDTH // 2, WIDTH - WIDTH // 2))
        for at, pair in enumerate(pairs):
            cells = table.add_row().cells
            _mark_row(table, "w:cantSplit")
            # One place alone stands on the right, where who answers for the paper signs.
            for cell, one in zip(cells[-len(pair) :], pair, strict=True):
                _signature(cell, one)
                cell.paragraphs[0].paragraph_format.space_before = Pt(14 if at else 0)
        if recipients:
            _recipients(table.rows[-1].cells[0], recipients)

    def _keep_with_next(self) -> None:
        """The last paragraphs stay on the sheet of what follows: no sheet has signatures alone."""
        for line in self._word.paragraphs[-2:]:
            line.paragraph_format.keep_with_next = True

    def to_bytes(self) -> bytes:
        """The file."""
        made = io.BytesIO()
        self._word.save(made)
        return timeless(made.getvalue())

    def _table(self, rows: int, widths: Sequence[int], style: str | None = None) -> Table:
        made: Table = self._word.add_table(rows, len(widths), style)
        made.alignment = WD_TABLE_ALIGNMENT.CENTER
        made.autofit = False
        _fit(made, widths)
        return made

    def _gap(self) -> None:
        """What stands after a table may not be a table."""
        _put(self._word.add_paragraph(), "", size=6)

    @staticmethod
    def _feet(section: Section, foot: Iterable[str], mark: str | None) -> None:
        _field(section.header.paragraphs[0], "PAGE")
        section.first_page_header.is_linked_to_previous = False
        for each in (section.footer, section.first_page_footer):
            lines = [*foot, mark] if mark else foot
            for place, text in enumerate(lines):
                line = each.add_paragraph(style="Footer") if place else each.paragraphs[0]
                _put(line, text, size=10, bold=text is mark, red=text is mark)
            # A long foot pushes the text up and would touch it.
            each.paragraphs[0].paragraph_format.space_before = Pt(6)


def _put(
    line: Paragraph,
    text: str,
    *,
    size: int = 13,
    bold: bool = False,
    italic: bool = False,
    left: bool = False,
    red: bool = False,
) -> None:
    """Words without room after them, centred unless *left*."""
    run = line.add_run(clean(text))
    run.font.size, run.bold, run.italic = Pt(size), bold or None, italic or None
    if red:
        run.font.color.rgb = _RED
    line.alignment = _LEFT if left else _CENTRE
    line.paragraph_format.space_after = Pt(0)


def _signature(cell: _Cell, one: a.Signature) -> None:
    for place, role in enumerate(one.roles):
        _put(cell.add_paragraph() if place else cell.paragraphs[0], role.upper(), bold=True)
    _put(cell.add_paragraph(), one.hand, size=12, italic=True)
    for _ in range(one.names):
        name = cell.add_paragraph()
        _put(name, a.DOTS)
        name.paragraph_format.space_before = Pt(40)
    for line in cell.paragraphs:
        line.paragraph_format.keep_with_next = True


def _recipients(cell: _Cell, lines: Sequence[str]) -> None:
    """To whom the paper goes, in the row of the signatures: no sheet has this alone."""
    line = cell.add_paragraph() if cell.text else cell.paragraphs[0]
    _put(line, a.RECIPIENTS, size=12, bold=True, italic=True, left=True)
    for text in lines:
        _put(cell.add_paragraph(), text, size=11, left=True)


def _rule(cell: _Cell, indent: Length) -> None:
    _ruled(cell.add_paragraph(), indent)


def _ruled(line: Paragraph, indent: Length) -> None:
    """Make of an empty paragraph a solid line, shorter than its room by *indent* on each side."""
    form = line.paragraph_format
    form.left_indent = form.right_indent = indent
    form.space_after = Pt(4)
    form.line_spacing_rule, form.line_spacing = WD_LINE_SPACING.EXACTLY, Pt(3)
    borders = element("w:pBdr")
    borders.append(element("w:bottom", val="single", sz="6", space="0", color="auto"))
    # Word wants the borders before spacing and indents.
    form.element.get_or_add_pPr().insert_element_before(
        borders, "w:spacing", "w:ind", "w:jc", "w:rPr"
    )


def _field(line: Paragraph, code: str) -> None:
    """The page's own number, and the like, which Word works out."""
    field = element("w:fldSimple", instr=code)
    line.paragraph_format.element.append(field)


def _mark_row(table: Table, name: str) -> None:
    """Mark the last row."""
    row = table.rows[-1].cells[0].paragraphs[0].paragraph_format.element.getparent().getparent()
    row.get_or_add_trPr().append(element(name))


def _fit(table: Table, widths: Sequence[int]) -> None:
    for row in table.rows:
        for cell, width in zip(row.cells, widths, strict=True):
            cell.width = Length(width)
    for column, width in zip(table.columns, widths, strict=True):
        column.width = Length(width)
