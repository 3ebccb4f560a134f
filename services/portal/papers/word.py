"""Reproducible Word rendering of official documents, laid out as Nghị định 30/2020/NĐ-CP, Phụ lục I requires."""

import io
import re
from collections.abc import Sequence
from copy import deepcopy
from dataclasses import replace
from typing import Any, Final

from docx import Document
from docx.enum.table import WD_TABLE_ALIGNMENT
from docx.enum.text import WD_ALIGN_PARAGRAPH, WD_LINE_SPACING
from docx.oxml.ns import qn
from docx.shared import Length, Mm, Pt, RGBColor
from docx.text.paragraph import Paragraph
lazy from docx.document import Document as Word
lazy from docx.section import Section
lazy from docx.table import Table, _Cell

from services.portal.papers import blocks as a
from services.portal.papers.packing import strip_timestamps, xml_safe
from services.portal.papers.provenance import MAX_PROPERTY_LENGTH, Provenance
from services.portal.papers.word_template import WIDTH, blank_document, create_xml_element
from thidua_server.rules.body_names import DOTS

_LETTERHEAD_WIDTHS: Final = (Mm(64), WIDTH - Mm(64))
_QR_SIDE: Final = Mm(16)
_PAIR: Final = 2
_ROWS_KEPT_TOGETHER: Final = 2
_CENTRE: Final = WD_ALIGN_PARAGRAPH.CENTER
_LEFT: Final = WD_ALIGN_PARAGRAPH.LEFT
_LOCALITY: Final = re.compile(
    r"\b(?:TỈNH|THÀNH PHỐ|ĐẶC KHU|HUYỆN|QUẬN|THỊ XÃ|PHƯỜNG|XÃ(?! HỘI))(?: \S+){1,3}$"
)
_RED: Final = RGBColor(0x8B, 0x1A, 0x1A)


def to_word(paper: a.OfficialDocument, footing: Provenance) -> bytes:
    """Render a document as ``.docx``; the same arguments always give the same bytes."""
    writer = _WordWriter(paper, footing)
    for block in paper.blocks:
        writer.append_block(block)
    return writer.to_bytes()


class _WordWriter:
    """A writer that appends a document's blocks to a Word file."""

    def __init__(self, paper: a.OfficialDocument, footing: Provenance) -> None:
        self._word: Word = Document(io.BytesIO(blank_document()))
        about = self._word.core_properties
        about.created = about.modified = paper.made
        about.title = xml_safe(paper.title)[:MAX_PROPERTY_LENGTH]
        about.comments = xml_safe(footing.details(paper.source))
        self._add_header_and_footer(self._word.sections[0], footing, paper.remark)

    def append_block(self, block: a.Block) -> None:
        """Append *block* to the document."""
        match block:
            case a.Letterhead():
                self._add_letterhead(block)
            case a.DraftingInstruction(text):
                _add_formatted_text(
                    self._word.add_paragraph(), text, size=11, italic=True, red=True
                )
            case a.Title(kind, subject):
                self._word.add_paragraph(xml_safe(kind), "Title")
                self._word.add_paragraph(xml_safe(subject), "Subtitle")
                _format_as_horizontal_rule(self._word.add_paragraph(), Mm(55))
            case a.Addressees():
                _add_formatted_text(self._word.add_paragraph(), "\n".join(block.lines))
                self._add_spacer_paragraph()
            case a.LegalBases() | a.BulletList():
                self._add_body_text("\n".join(block.lines), italic=isinstance(block, a.LegalBases))
            case a.Heading():
                self._add_heading(block)
            case a.Subheading(text):
                subheading = self._add_body_paragraph(text)
                subheading.runs[0].bold = subheading.paragraph_format.keep_with_next = True
            case a.Paragraph(text, label):
                self._add_body_text(text, label)
            case a.Note(text):
                self._add_spacer_paragraph()
                _add_formatted_text(
                    self._word.add_paragraph(), text, size=10, italic=True, left=True
                )
            case a.CodeList():
                self._add_code_list(block)
            case a.Table():
                self._add_data_table(block)
            case a.Signatures():
                self._add_signatures(block)
            case a.Annex():
                self._add_annex_title(block)

    def _end_page(self) -> None:
        """Shrink the empty paragraph after a page's last table, which could otherwise fall on a page of its own."""
        *_, last = self._word.iter_inner_content()
        line = last if isinstance(last, Paragraph) else self._word.add_paragraph()
        if not line.text:
            form = line.paragraph_format
            form.space_before = form.space_after = Pt(0)
            form.line_spacing_rule, form.line_spacing = WD_LINE_SPACING.EXACTLY, Pt(1)

    def _add_annex_title(self, annex: a.Annex) -> None:
        # Each annex numbers its own pages (Phụ lục I, Phần I, Mục III.1.đ), so it is a section.
        self._end_page()
        section = self._word.add_section()._sectPr  # noqa: SLF001 - python-docx has no public way
        self._end_page()
        if not section.xpath("w:pgNumType"):
            section.pgMar.addnext(create_xml_element("w:pgNumType", start="1"))
        self._word.add_paragraph(xml_safe(annex.title), "Title")
        self._word.add_paragraph(xml_safe(annex.about), "Subtitle")
        reference = self._word.add_paragraph()
        _add_formatted_text(reference, annex.reference, italic=True)
        reference.paragraph_format.space_after = Pt(10)

    def _add_heading(self, heading: a.Heading) -> None:
        line = self._word.add_paragraph(xml_safe(heading.text), "Heading 1")
        line.alignment = _CENTRE if heading.centred else _LEFT
        if heading.centred:
            line.paragraph_format.first_line_indent = Mm(0)

    def _add_letterhead(self, head: a.Letterhead) -> None:
        # The number and date get their own row, so that they stay level however long the issuer's name is.
        (left, right), (number, day) = (
            row.cells for row in self._create_table(2, _LETTERHEAD_WIDTHS).rows
        )
        issuer = left.paragraphs[0]
        if head.parent:
            _add_formatted_text(issuer, _name_in_capitals(head.parent), size=12)
            issuer = left.add_paragraph()
        _add_formatted_text(issuer, _name_in_capitals(head.issuer), size=12, bold=True)
        _add_horizontal_rule(left, Mm(20))
        _add_formatted_text(number.paragraphs[0], head.number)
        if head.about is not None:
            _add_formatted_text(number.add_paragraph(), f"V/v {head.about}", size=12)
        _add_formatted_text(right.paragraphs[0], a.STATE.upper(), size=12, bold=True)
        _add_formatted_text(right.add_paragraph(), a.MOTTO, bold=True)
        _add_horizontal_rule(right, Mm(19))
        _add_formatted_text(day.paragraphs[0], head.place, italic=True)
        self._add_spacer_paragraph()

    def _add_body_text(self, text: str, label: str = "", *, italic: bool = False) -> None:
        # Each line is a paragraph, because Word stretches a justified line that ends in a line break.
        for index, line in enumerate(xml_safe(text).split("\n")):
            self._add_body_paragraph(line, "" if index else label, italic=italic)

    def _add_body_paragraph(self, text: str, label: str = "", *, italic: bool = False) -> Paragraph:
        line = self._word.add_paragraph(style="Body Text")
        if label:
            line.add_run(f"{label} ").bold = True
        line.add_run(xml_safe(text)).italic = italic or None
        if text.endswith(":"):
            line.paragraph_format.keep_with_next = True
        if DOTS in text:
            # Justification would stretch the words before a blank that wraps to the next line.
            line.alignment = _LEFT
        return line

    def _add_code_list(self, signs: a.CodeList) -> None:
        is_single = len(signs.texts) == 1
        line = self._add_body_paragraph(signs.label + (" " if is_single else ""))
        for text in signs.texts:
            line = line if is_single else self._add_body_paragraph("- ")
            line.alignment = _LEFT
            line.add_run(xml_safe(text)).font.size = Pt(11)

    def _add_data_table(self, table: a.Table) -> None:
        above: Any = self._word.paragraphs[-1].style
        if above.name != "Heading 1" and not table.is_introduced:
            self._word.add_paragraph(xml_safe(table.caption), "Caption")
        elif not self._word.paragraphs[-1].text:
            # The table would touch the rule below a title.
            self._add_spacer_paragraph()
        widths = [Mm(each.width) for each in table.columns]
        grid: Any = self._create_table(1, widths, "Table Grid")
        for cell, column in zip(grid.rows[0].cells, table.columns, strict=True):
            _add_formatted_text(cell.paragraphs[0], column.heading, size=12, bold=True)
            cell.paragraphs[0].paragraph_format.keep_with_next = True
        _set_last_row_property(grid, "w:tblHeader")
        rows = table.rows or [("…",) * len(widths)]
        has_total = table.has_total and bool(table.rows)
        _add_rows(grid, table, rows[: len(rows) - has_total], bold=False)
        if has_total:
            _add_rows(grid, table, rows[-1:], bold=True)
        self._add_spacer_paragraph()
        if table.has_total:
            # A total stays with a row above it, and with the text that is signed below it.
            last = (cell.paragraphs[0] for row in grid.rows[-2:] for cell in row.cells)
            for line in (*last, self._word.paragraphs[-1]):
                line.paragraph_format.keep_with_next = True

    def _add_signatures(self, block: a.Signatures) -> None:
        self._keep_with_next()
        places, width = block.places, block.per_row
        rows = [places[first : first + width] for first in range(0, len(places), width)]
        if not rows:
            return
        # Use one table: LibreOffice keeps a table's rows together, but not one table with the next.
        table: Any = self._create_table(0, (WIDTH // width,) * width)
        for at, row in enumerate(rows):
            cells = table.add_row().cells
            _set_last_row_property(table, "w:cantSplit")
            # A single signature goes on the right, where the responsible official signs.
            for cell, signature in zip(cells[-len(row) :], row, strict=True):
                # Blank lines keep the names level when one signer has more roles.
                blanks = ("",) * (max(len(one.roles) for one in row) - len(signature.roles))
                level = replace(signature, roles=(*signature.roles, *blanks))
                _write_signature_field(cell, level, is_narrow=width > _PAIR)
                cell.paragraphs[0].paragraph_format.space_before = Pt(14 if at else 0)
                # Many rows that moved to the next page together would leave this one half empty.
                for line in cell.paragraphs:
                    line.paragraph_format.keep_with_next = len(rows) <= _ROWS_KEPT_TOGETHER
        if block.recipients:
            _add_recipients(table.rows[-1].cells[0], block.recipients)

    def _keep_with_next(self) -> None:
        """Keep the last paragraphs on the same page as what follows, so that no page holds only signatures."""
        for line in self._word.paragraphs[-2:]:
            line.paragraph_format.keep_with_next = True

    def to_bytes(self) -> bytes:
        """Return the finished ``.docx`` file."""
        self._end_page()
        buffer = io.BytesIO()
        self._word.save(buffer)
        return strip_timestamps(buffer.getvalue())

    def _create_table(self, rows: int, widths: Sequence[int], style: str | None = None) -> Table:
        grid: Table = self._word.add_table(rows, len(widths), style)
        grid.alignment = WD_TABLE_ALIGNMENT.CENTER
        grid.autofit = False
        _set_column_widths(grid, widths)
        return grid

    def _add_spacer_paragraph(self) -> None:
        """Add a small empty paragraph, because a table may not directly follow another table."""
        _add_formatted_text(self._word.add_paragraph(), "", size=6)

    @staticmethod
    def _add_header_and_footer(section: Section, footing: Provenance, remark: str) -> None:
        _add_computed_field(section.header.paragraphs[0], "PAGE")
        section.first_page_header.is_linked_to_previous = False
        for footer in (section.footer, section.first_page_footer):
            line = footer.paragraphs[0]
            _add_formatted_text(line, f"{remark} {footing.footer}".lstrip(), size=9, italic=True)
            # Without this space, the footer would touch the body text.
            line.paragraph_format.space_before = Pt(6)
            if footing.sandbox_warning:
                mark = footer.add_paragraph(style="Footer")
                _add_formatted_text(mark, footing.sandbox_warning, size=10, bold=True, red=True)
        if (image := footing.qr_image()) is not None:
            section.first_page_footer.paragraphs[0].add_run().add_picture(image, _QR_SIDE)


def _add_rows(grid: Any, table: a.Table, rows: Sequence[Sequence[str]], *, bold: bool) -> None:
    """Add *rows* as copies of one blank row, because formatting each cell would take ten times as long."""
    blank = grid.add_row()
    blank.height = Mm(table.row_height) or None
    _set_last_row_property(grid, "w:cantSplit")
    for cell, column in zip(blank.cells, table.columns, strict=True):
        _add_formatted_text(cell.paragraphs[0], "", size=12, bold=bold, left=not column.figures)
    for texts in rows:
        row = deepcopy(blank._tr)  # noqa: SLF001 - python-docx has no public way
        for run, text in zip([*row.iter(qn("w:r"))], texts, strict=True):
            if text:
                _fill_empty_run(run, xml_safe(text))
        blank._tr.addprevious(row)  # noqa: SLF001 - python-docx has no public way
    blank._tr.getparent().remove(blank._tr)  # noqa: SLF001 - python-docx has no public way


def _fill_empty_run(run: Any, text: str) -> None:
    """Write the same XML as ``run.text = text``, which takes several times as long as a plain text needs."""
    if text and text.isprintable() and text == text.strip():
        content = run.makeelement(qn("w:t"))
        content.text = text
        run.append(content)
    else:
        run.text = text


def _name_in_capitals(name: str) -> str:
    """Return a body's name in capitals, such that a line breaks before its locality and not inside it."""
    return _LOCALITY.sub(lambda found: found[0].replace(" ", "\N{NO-BREAK SPACE}"), name.upper())


def _add_formatted_text(
    line: Paragraph,
    text: str,
    *,
    size: int = 13,
    bold: bool = False,
    italic: bool = False,
    left: bool = False,
    red: bool = False,
) -> None:
    """
    Add formatted text to a Word paragraph and remove the spacing after the paragraph.

    The paragraph is centred unless the argument *left* is true.
    """
    run = line.add_run(xml_safe(text))
    run.font.size, run.bold, run.italic = Pt(size), bold or None, italic or None
    if red:
        run.font.color.rgb = _RED
    line.alignment = _LEFT if left else _CENTRE
    line.paragraph_format.space_after = Pt(0)


def _write_signature_field(cell: _Cell, signature: a.Signature, *, is_narrow: bool) -> None:
    for place, role in enumerate(signature.roles):
        _add_formatted_text(
            cell.add_paragraph() if place else cell.paragraphs[0],
            role.upper() if is_narrow else _name_in_capitals(role),
            size=12 if is_narrow else 13,
            bold=True,
        )
    _add_formatted_text(cell.add_paragraph(), signature.instruction, size=12, italic=True)
    for text in signature.name_lines:
        name = cell.add_paragraph()
        _add_formatted_text(name, text, bold=text != DOTS)
        name.paragraph_format.space_before = Pt(40)


def _add_recipients(cell: _Cell, lines: Sequence[str]) -> None:
    """Add the distribution list to the signature row, so that it never appears alone on a page."""
    line = cell.add_paragraph() if cell.text else cell.paragraphs[0]
    _add_formatted_text(line, a.RECIPIENTS, size=12, bold=True, italic=True, left=True)
    for text in lines:
        _add_formatted_text(cell.add_paragraph(), text, size=11, left=True)


def _add_horizontal_rule(cell: _Cell, indent: Length) -> None:
    _format_as_horizontal_rule(cell.add_paragraph(), indent)


def _format_as_horizontal_rule(line: Paragraph, indent: Length) -> None:
    """Turn an empty paragraph into a horizontal rule, indented by *indent* on each side."""
    form = line.paragraph_format
    form.left_indent = form.right_indent = indent
    form.space_after = Pt(4)
    form.line_spacing_rule, form.line_spacing = WD_LINE_SPACING.EXACTLY, Pt(3)
    borders = create_xml_element("w:pBdr")
    borders.append(create_xml_element("w:bottom", val="single", sz="6", space="0", color="auto"))
    # Word requires the borders to precede spacing and indents.
    form.element.get_or_add_pPr().insert_element_before(
        borders, "w:spacing", "w:ind", "w:jc", "w:rPr"
    )


def _add_computed_field(line: Paragraph, code: str) -> None:
    """Add a field that Word computes, such as the page number."""
    field = create_xml_element("w:fldSimple", instr=code)
    line.paragraph_format.element.append(field)


def _set_last_row_property(table: Table, name: str) -> None:
    """Add the property *name* to a table's last row."""
    row = table.rows[-1].cells[0].paragraphs[0].paragraph_format.element.getparent().getparent()
    row.get_or_add_trPr().append(create_xml_element(name))


def _set_column_widths(table: Table, widths: Sequence[int]) -> None:
    for row in table.rows:
        for cell, width in zip(row.cells, widths, strict=True):
            cell.width = Length(width)
    for column, width in zip(table.columns, widths, strict=True):
        column.width = Length(width)
