"""The read model of log entries whose text an authority has hidden, files it has removed, and uploads that events refer to."""

from collections.abc import Iterable
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    define_table,
    digest_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
from thidua.contracts.citations import cited_files_by_owner
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

withheld_entries = define_table(
    "withheld_entries",
    "Các mục đã ẩn phần chữ",
    "Entries whose free text is withheld",
    code_column("authority", key=True),
    position_column("entry", "mục bị ẩn", "log position of the withheld entry", key=True),
    text_column("reason"),
    timestamp_column("rx"),
    position_column(),
)
files_taken_down = define_table(
    "files_taken_down",
    "Các tệp đã gỡ",
    "Files that were taken down",
    code_column("authority", key=True),
    digest_column("sha256", "mã băm tệp", "SHA-256 of the file", key=True),
    text_column("reason"),
    timestamp_column("rx"),
    position_column(),
)
cited_files = define_table(
    "cited_files",
    "Các tệp đã được dẫn trong một sự kiện",
    "Files that a recorded event cites",
    digest_column("sha256", "mã băm tệp", "SHA-256 of the file", key=True),
    code_column("unit", key=True),
    code_column("subject", key=True),
)

TAKEDOWNS = Projection(
    "takedowns", "Ẩn nội dung, gỡ tệp", "Takedowns", 1, withheld_entries, files_taken_down
)
CITATIONS = Projection("citations", "Tệp được dẫn", "Cited files", 1, cited_files)


@TAKEDOWNS.on(u.TextWithheld)
def _on_text_withheld(entry: ProjectedEntry, data: u.TextWithheld, rows: BufferedRows) -> None:
    details = {"reason": data.reason, "rx": entry.rx, "position": entry.position}
    rows.put(withheld_entries, authority=entry.authority, entry=data.position, **details)


@TAKEDOWNS.on_withdrawn(u.TextWithheld)
def _on_text_shown_again(entry: ProjectedEntry, item: u.TextWithheld, rows: BufferedRows) -> None:
    rows.delete(withheld_entries, entry.authority, item.position)


@TAKEDOWNS.on(u.FileTakenDown)
def _on_file_taken_down(entry: ProjectedEntry, data: u.FileTakenDown, rows: BufferedRows) -> None:
    details = {"reason": data.reason, "rx": entry.rx, "position": entry.position}
    rows.put(files_taken_down, authority=entry.authority, sha256=data.file, **details)


@TAKEDOWNS.on_withdrawn(u.FileTakenDown)
def _on_file_allowed_again(
    entry: ProjectedEntry, item: u.FileTakenDown, rows: BufferedRows
) -> None:
    rows.delete(files_taken_down, entry.authority, item.file)


@CITATIONS.on_all
def _record_file_citations(
    entry: ProjectedEntry, data: EventData | None, rows: BufferedRows
) -> None:
    if entry.outcome == "recorded" and data is not None:
        for unit, sha256 in cited_files_by_owner(data, entry.source, entry.document):
            rows.put(cited_files, sha256=sha256, unit=unit, subject=entry.subject)


def withheld_positions(read: ReadSnapshot) -> list[tuple[str, int]]:
    """Return an (authority, log position) pair for each entry whose text an authority has hidden, as ``load_mask`` expects."""
    return read.values(withheld_entries, "authority", "entry")


def is_file_attached_to_an_event(read: ReadSnapshot, sha256: str, unit: str) -> bool:
    """Return whether an event in the log refers to a unit's uploaded file. The file is private until one does."""
    return any(row["unit"] == unit for row in read.rows(cited_files, sha256=sha256))


def read_entry_takedowns(
    read: ReadSnapshot, subject: str, entry: int, files: Iterable[str]
) -> dict[str, Any]:
    """Return the order that hides a log entry's text (``withholding``), if any, and its removed files (``files_taken_down``)."""
    authority = subject.partition("/")[0]
    rows = (read.first(files_taken_down, authority=authority, sha256=sha256) for sha256 in files)
    return {
        "withholding": read.first(withheld_entries, authority=authority, entry=entry),
        "files_taken_down": [row for row in rows if row is not None],
    }
