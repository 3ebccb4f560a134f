"""Uploads of the usual size, of ten times that size, and beyond the parsers' limits, each with its name."""

import io
import zipfile
from collections.abc import Iterator

from tests.shared.excel import formatted_forms as forms
from tests.shared.excel.workbooks import with_part
lazy from tests.door.evidence.signed_files import plain, stamped


def large_forms() -> Iterator[tuple[str, bytes]]:
    """Yield score sheets that have one wrong score, the most expensive last."""
    yield "form", forms.wrong_score()
    yield "form, formatted last row", forms.formatted_last_row()
    yield "form, linked column", forms.linked_column()
    yield "form, 20,000 styles", forms.unused_styles()
    yield "form, 29,000 empty rows", forms.formatted_rows()
    yield "form, 200,000 empty rows", forms.formatted_rows(200_000)
    yield "form, 300,000 conditional formats", _many_rules()


def large_tables() -> Iterator[tuple[str, bytes]]:
    """Yield tables to import, just below the limit of rows and ten times above it."""
    for rows in (4_900, 50_000):
        yield f"CSV, {rows:,} rows", ("Sở Văn hóa;Cụm 1;12,5;ghi chú\n" * rows).encode()
        yield f"Word table, {rows:,} rows", _word_table(rows)


def large_pdfs() -> Iterator[tuple[str, bytes]]:
    """Yield PDFs with six valid signatures."""
    for pages in (30, 300, 3_000):
        yield f"PDF, {pages:,} pages, 6 signatures", _signed(pages, 6)
    yield "PDF, 50 MB, 6 signatures", _signed(30, 6, 50_000_000)


def _word_table(rows: int) -> bytes:
    cell = "<w:tc><w:p><w:r><w:t>Tiêu chí</w:t></w:r></w:p></w:tc>"
    namespace = "http://schemas.openxmlformats.org/wordprocessingml/2006/main"
    table = f"<w:tbl>{f'<w:tr>{cell * 6}</w:tr>' * rows}</w:tbl>"
    target = io.BytesIO()
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as archive:
        document = f'<w:document xmlns:w="{namespace}"><w:body>{table}</w:body></w:document>'
        archive.writestr("word/document.xml", document)
    return target.getvalue()


def _signed(pages: int, signatures: int, content_bytes: int = 0) -> bytes:
    content = plain(pages, content_bytes)
    for number in range(signatures):
        content = stamped(content, f"signature{number}")
    return content


def _many_rules() -> bytes:
    rule = b'<conditionalFormatting sqref="A1"><cfRule type="expression" priority="1"/></conditionalFormatting>'
    end = b"</sheetData>"
    return with_part(
        forms.wrong_score(),
        "xl/worksheets/sheet1.xml",
        lambda xml: xml.replace(end, end + rule * 300_000),
    )
