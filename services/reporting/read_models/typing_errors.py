"""Typing errors: corrections that changed no outcome, and that the papers do not mention."""

from dataclasses import dataclass, fields

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    define_table,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.entries import timeline
from thidua.contracts import ballots as b
from thidua.contracts import units as u
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

typing_errors = define_table(
    "typing_errors",
    "Lỗi đánh máy đã khai",
    "Stated typing errors",
    code_column("cycle", key=True),
    position_column(key=True),
    timestamp_column("rx"),
    text_column("source"),
    text_column("original", "bản gốc đã ký", "the signed original"),
    json_column("values", "giá trị trước và sau", "the values before and after"),
    position_column("confirmed_at", "vị trí của lời xác nhận", "position of the confirmation"),
    boolean_column(
        "filed_originals_right", "văn bản đã nộp ghi đúng", "the filed papers are right"
    ),
)

TYPING_ERRORS = Projection("typing_errors", "Lỗi đánh máy", "Typing errors", 1, typing_errors)


@TYPING_ERRORS.on(u.TypingErrorStated)
def _on_stated(entry: ProjectedEntry, data: u.TypingErrorStated, rows: BufferedRows) -> None:
    rows.put(
        typing_errors,
        cycle=entry.subject,
        position=entry.position,
        rx=entry.rx,
        source=entry.source,
        original=data.original,
        values=[value.model_dump() for value in data.values],
        filed_originals_right=False,
    )


@TYPING_ERRORS.on(b.TypingErrorConfirmed)
def _on_confirmed(entry: ProjectedEntry, data: b.TypingErrorConfirmed, rows: BufferedRows) -> None:
    if stated := rows.where(typing_errors, cycle=entry.subject, source=entry.source):
        rows.upsert(
            typing_errors,
            entry.subject,
            max(row["position"] for row in stated),
            confirmed_at=entry.position,
            filed_originals_right=data.filed_originals_right,
        )


@dataclass(frozen=True, slots=True)
class TypingError:
    """
    What *source* stated at *rx*. Each of the *values* has a ``label``, and its text ``before`` and ``after``.

    Its corrections lie between *position* and *confirmed_at*. Without the latter they are ordinary corrections.
    """

    position: int
    rx: str
    source: str
    original: str
    values: list[dict[str, str | None]]
    confirmed_at: int | None
    filed_originals_right: bool


def list_typing_errors(read: ReadSnapshot, cycle: str) -> list[TypingError]:
    """Return a year's typing errors in log order."""
    rows = read.rows(typing_errors, cycle=cycle)
    return [TypingError(**{x.name: row[x.name] for x in fields(TypingError)}) for row in rows]


def typing_error_positions(read: ReadSnapshot, cycle: str) -> set[int]:
    """Return the positions of the entries, in the year or its registry, that corrected a confirmed typing error."""
    return {
        position
        for error in list_typing_errors(read, cycle)
        for subject in (cycle, cycle.partition("/")[0])
        for (position,) in read.values(timeline, "position", subject=subject, source=error.source)
        if error.position <= position <= (error.confirmed_at or 0)
    }
