"""The query that summarises how many of a cycle's events were entered by others on the units' behalf."""

from collections.abc import Container
from dataclasses import dataclass

from sqlalchemy import select

from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.recording.offices import credited_office
from services.reporting.read_models.recording.records import open_disputes, paper_records
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class RecordSummary:
    """
    A summary of the events entered on units' behalf in a cycle: who entered them, and which units have an open dispute.

    ``is_everything`` is true if no other unit signed any event itself. ``offices`` names, by the authority's
    code, the offices that used its keys.
    """

    recorders: list[str]
    disputing: list[str]
    is_everything: bool
    offices: dict[str, str]


def record_summary(
    read: ReadSnapshot, cycle: str, among: Container[int] | None = None
) -> RecordSummary | None:
    """
    Return a summary of the events entered on units' behalf in a cycle, or ``None`` if there are none.

    With *among*, it names only the recorders of the entries at those positions, who may be nobody.
    """
    rows = read.rows(paper_records, subject=cycle)
    if not rows:
        return None
    if among is not None:
        rows = [row for row in rows if row["position"] in among]
    recorders = sorted({row["recorder"] for row in rows})
    offices: dict[str, list[str]] = {}
    for row in rows:
        if name := credited_office(read, row["recorder"], row["kid"], row["position"]):
            offices.setdefault(row["recorder"], []).append(name)
    columns = read.table(timeline).c
    signed_by_others = select(columns.position).where(
        columns.subject == cycle,
        columns.outcome == "recorded",
        columns.source.startswith("/units/"),
        columns.source.not_in([f"/units/{recorder}" for recorder in recorders]),
    )
    return RecordSummary(
        recorders,
        sorted({record.unit or "" for record in open_disputes(read, cycle)}),
        any(row["unit"] for row in rows)
        and read.connection.execute(signed_by_others.limit(1)).first() is None,
        {code: ", ".join(dict.fromkeys(names)) for code, names in offices.items()},
    )
