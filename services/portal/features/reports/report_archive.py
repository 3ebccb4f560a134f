"""
All reports of a cycle as one ZIP file.

The server writes each report's public text as a Word file. The browser adds the attachments, because
downloading them requires the user's signing key.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from typing import Final

from services.portal.core.field_names import event_field
from services.portal.papers.blocks import Block, Heading, OfficialDocument, Paragraph, Title
from services.portal.papers.packing import reproducible_zip
from thidua.clock import parse_instant
from thidua.text import search_form
lazy from services.portal.core.desk.submissions import Submission
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.portal.papers.provenance import Provenance
lazy from services.portal.papers.word import to_word  # keeps the Word library out of startup

_MAX_STEM_LENGTH: Final = 120
"""The longest file name without extension; Windows limits a whole path to 260 characters."""


def file_stem(text: str) -> str:
    """Return *text* as an ASCII file name, which the ZIP reader of every Windows version shows correctly."""
    return "-".join(re.findall(r"[a-z0-9]+", search_form(text)))[-_MAX_STEM_LENGTH:]


def attachments(reports: Sequence[Submission], stored: Collection[str]) -> list[dict[str, str]]:
    """Return the hash and the file name, without extension, of each stored file that is attached to a report."""
    return [
        {"stem": f"{stem}-tep-{number}", "sha256": file.sha256}
        for stem, report in _with_unique_file_names(reports)
        for number, file in enumerate(report.files, 1)
        if file.sha256 in stored
    ]


def zip_report_documents(
    reports: Sequence[Submission], stored: Collection[str], formatter: Formatter, footer: Provenance
) -> bytes:
    """Return a ZIP archive with one Word file for each report."""
    files = []
    for stem, report in _with_unique_file_names(reports):
        blocks = tuple(_report_blocks(report, stored, formatter))
        paper = OfficialDocument(report.title, parse_instant(report.entry.rx), blocks)
        files.append((f"{stem}.docx", to_word(paper, footer)))
    return reproducible_zip(files)


def _with_unique_file_names(reports: Sequence[Submission]) -> Iterator[tuple[str, Submission]]:
    """Yield each report with a unique file name; two units' names can differ only by diacritics."""
    stems = [file_stem(report.title) for report in reports]
    for stem, report in zip(stems, reports, strict=True):
        yield (stem if stems.count(stem) == 1 else f"{stem}-{report.entry.position}"), report


def _report_blocks(
    report: Submission, stored: Collection[str], formatter: Formatter
) -> Iterator[Block]:
    entry = report.entry
    yield Title(report.kind.upper(), formatter.full_name(entry.unit or ""))
    yield Paragraph(
        f"{formatter.cycle_name(entry.subject)}. Nhận ngày {formatter.format_date(report.submitted)}."
    )
    yield Paragraph(f"{entry.vi}.")
    if report.is_empty:
        yield Paragraph("Báo cáo chưa có nội dung.")
    summary = event_field(report.data, "summary")
    for field in report.fields:
        if field.text and field.text != summary:
            continue
        yield Heading(field.label)
        yield from (Paragraph(text) for text in field.text.splitlines() if text.strip())
        yield from (Paragraph(f"{part.label}: {part.text}") for part in field.parts)
        for file in field.files:
            yield Paragraph(
                file.label if file.sha256 in stored else f"{file.label}: chưa có trong kho"
            )
