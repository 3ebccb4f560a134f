"""The read model of refused events: log position, publisher, reason and suggested fix, but never the event's data."""

from dataclasses import dataclass
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    define_table,
    event_hash_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.keys.keys import keys
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from thidua.refusals import Code, problem
from thidua.words.terms import CLUSTER, Terms
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

refusals = define_table(
    "refusals",
    "Sự kiện bị từ chối",
    "Refused events",
    position_column(key=True),
    code_column("outcome"),
    code_column("code"),
    json_column("facts"),
    text_column("source"),
    code_column("kid"),
    code_column("type"),
    code_column("subject"),
    text_column("id"),
    text_column("by", "dịch vụ xét", "judging service"),
    timestamp_column("rx"),
    event_hash_column(),
    appended=True,
)

REFUSED = Projection("refused", "Sự kiện bị từ chối", "Refused events", 1, refusals)


@REFUSED.on_refused
def _on_refused_entry(entry: ProjectedEntry, _: EventData | None, rows: BufferedRows) -> None:
    key = rows.get(keys, entry.kid)
    rows.put(
        refusals,
        position=entry.position,
        outcome=entry.outcome,
        code=entry.code,
        facts=entry.facts,
        source=entry.source or (key["owner"] if key else None),
        kid=entry.kid,
        type=entry.type,
        subject=entry.subject,
        id=entry.id,
        by=entry.by,
        rx=entry.rx,
        hash=entry.hash,
    )


@dataclass(frozen=True, slots=True)
class RefusedEvent:
    """
    An event that a service refused.

    ``outcome`` is ``said`` if the event failed schema validation, in which case the log stores its hash but
    not its content. ``problem`` is the RFC 9457 document, with title, detail and fix in Vietnamese and
    English.
    """

    position: int
    outcome: str
    code: str
    source: str | None
    kid: str
    type: str
    subject: str
    id: str
    by: str
    rx: str
    hash: str
    problem: dict[str, Any]


def refused_events(
    read: ReadSnapshot,
    *,
    subject: str | None = None,
    unit: str | None = None,
    types: set[str] | None = None,
    most: int = 100,
    before: int | None = None,
) -> list[RefusedEvent]:
    """Return the most recent refused events, newest first, optionally only those of a *subject*, a sending *unit* or some *types*."""
    given = {"subject": subject, "source": unit and f"/units/{unit}", "type": types}
    filters: dict[str, Any] = {name: value for name, value in given.items() if value is not None}
    rows = read.newest_rows(refusals, "position", most=most, before=before, **filters)
    terms = {
        row_subject: _terminology_for_subject(read, row_subject)
        for row_subject in {row["subject"] for row in rows}
    }
    return [_build_refused_event(row, terms[row["subject"]]) for row in rows]


def find_refused_event(read: ReadSnapshot, position: int) -> RefusedEvent | None:
    """Return the refused event at a log position, or ``None`` if there is none."""
    row = read.first(refusals, position=position)
    return (
        None
        if row is None
        else _build_refused_event(row, _terminology_for_subject(read, row["subject"]))
    )


def _terminology_for_subject(read: ReadSnapshot, subject: str) -> Terms:
    """Return the terminology of the cluster that an event concerns."""
    return read_cluster_terminology(read, subject) if "/" in subject else CLUSTER


def _build_refused_event(row: Row, terms: Terms) -> RefusedEvent:
    fields = {name: row[name] for name in RefusedEvent.__slots__ if name in row}
    is_known_code = row["code"] in Code.__members__
    problem_details = (
        problem(Code(row["code"]), row["facts"], event=row["hash"], terms=terms)
        if is_known_code
        else {}
    )
    return RefusedEvent(**fields, problem=problem_details)
