"""The read model of events recorded from paper, on a unit's behalf or by the authority, and of the responses to them."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, Literal

from services.reporting.columns import (
    code,
    day,
    document,
    event_hash,
    flag,
    moment,
    position,
    read_model,
    text,
)
from services.reporting.projection import Projection
from services.reporting.projections.corrections import item_name
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.deciding._recording import concerns, is_file
from thidua.deciding._recording_state import REPLACES_RECORD, SUBMITTED_ONCE, signer_code

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Row, Rows
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import EventData

State = Literal["recorded", "confirmed", "disputed", "upheld", "rejected"]

paper_records = read_model(
    "paper_records",
    "Các nội dung nhập từ văn bản giấy",
    "Events recorded from paper",
    position(key=True),
    code("subject", index=True),
    code("recorder", "bên nhập", "recorder"),
    code("unit", "đơn vị được nhập thay", "represented unit"),
    text("document", "văn bản gốc: mã băm của tệp, hoặc số và ngày", "source document: its file's hash, or its number and date"),
    day("stated", "ngày nhận do bên nhập khai", "date that the recorder states"),
    flag("own_unit", "có liên quan đến chính bên nhập không", "whether it concerns the recorder's own unit"),
    moment("rx"),
    event_hash(),
    appended=True,
)  # fmt: skip
record_responses = read_model(
    "record_responses",
    "Xác nhận, kiến nghị và trả lời về nội dung nhập thay",
    "Confirmations and disputes of records, and their answers",
    position(key=True),
    code("subject", index=True),
    event_hash("record", "mã băm của nội dung nhập thay", "hash of the record"),
    code("state"),
    text("source"),
    text("reason"),
    document("evidence"),
    moment("rx"),
    appended=True,
)
recorded_items = read_model(
    "recorded_items",
    "Các nội dung chỉ nộp một lần đang do bên khác nhập thay",
    "Once-only items whose current version is a record",
    code("subject", key=True),
    code("item", "loại sự kiện và các trường xác định", "event type and key fields", key=True),
    code("unit"),
)

RECORDS = Projection(
    "records", "Nhập thay", "Records from paper", 1, paper_records, record_responses, recorded_items
)

_PLEDGE_ANSWERS: Final = (p.PledgeSigned.word(), p.PledgeDeclined.word())


@RECORDS.adjusts(*SUBMITTED_ONCE)
def _as_correction_of_record(entry: ProjectedEntry, data: EventData, rows: Rows) -> ProjectedEntry:
    """Mark a unit's own submission as the correction of what was recorded for it, as the judges do."""
    if entry.onbehalfof or entry.correction is not None:
        return entry
    recorded = rows.get(recorded_items, entry.subject, item_name(data))
    replaces = recorded is not None and recorded["unit"] == entry.unit
    return entry._replace(correction=REPLACES_RECORD) if replaces else entry


@RECORDS.on_all
def _on_entry(entry: ProjectedEntry, data: EventData | None, rows: Rows) -> None:
    if entry.document is None or data is None or entry.outcome != "recorded":
        return
    recorder = signer_code(entry.source)
    rows.put(
        paper_records,
        position=entry.position,
        subject=entry.subject,
        recorder=recorder,
        unit=entry.onbehalfof,
        document=entry.document,
        stated=entry.day.isoformat(),
        own_unit=entry.source.startswith("/units/") and concerns(data, recorder),
        rx=entry.rx,
        hash=entry.hash,
    )


@RECORDS.on(*SUBMITTED_ONCE, fills=False)
def _on_submission(entry: ProjectedEntry, data: EventData, rows: Rows) -> None:
    if entry.onbehalfof:
        rows.put(recorded_items, subject=entry.subject, item=item_name(data), unit=entry.onbehalfof)
    else:
        rows.delete(recorded_items, entry.subject, item_name(data))


@RECORDS.on_withdrawn(*SUBMITTED_ONCE)
def _on_submission_withdrawn(entry: ProjectedEntry, item: EventData, rows: Rows) -> None:
    rows.delete(recorded_items, entry.subject, item_name(item))


@RECORDS.on(p.PledgeDraftedV2, fills=False)
def _on_pledge_drafted(entry: ProjectedEntry, data: p.PledgeDraftedV2, rows: Rows) -> None:
    for row in rows.where(recorded_items, subject=entry.subject) if data.version > 1 else ():
        if row["item"].startswith(_PLEDGE_ANSWERS):
            rows.delete(recorded_items, entry.subject, row["item"])


@RECORDS.on(r.RecordConfirmed, r.RecordDisputed, r.DisputeAnswered)
def _on_response(entry: ProjectedEntry, data: EventData, rows: Rows) -> None:
    fields = dict(data)
    own_state = "disputed" if isinstance(data, r.RecordDisputed) else "confirmed"
    rows.put(
        record_responses,
        position=entry.position,
        subject=entry.subject,
        record=fields["record"],
        state=fields.get("outcome", own_state),
        source=entry.source,
        reason=fields.get("reason"),
        evidence=list(fields.get("evidence", ())),
        rx=entry.rx,
    )


@dataclass(frozen=True, slots=True)
class RecordResponse:
    """A unit's confirmation or dispute of a record, or the answer to the dispute; ``source`` signed it."""

    position: int
    state: State
    source: str
    reason: str | None
    evidence: list[str]
    rx: str


@dataclass(frozen=True, slots=True)
class Record:
    """
    The provenance of the log entry at ``position``, which ``recorder`` entered from paper and signed.

    ``unit`` is the represented unit, or ``None`` for the authority's own decision. ``document`` is a file's
    hash if ``is_file``, and otherwise the paper's number and date. ``stated`` is the recorder's statement, and
    ``rx`` the arrival time. ``own_unit`` is true if the event concerns the recorder's own unit.
    """

    position: int
    hash: str
    subject: str
    recorder: str
    unit: str | None
    document: str
    is_file: bool
    stated: str
    rx: str
    own_unit: bool
    state: State
    responses: tuple[RecordResponse, ...]


def records_of(read: ReadSnapshot, subject: str) -> dict[int, Record]:
    """Return the records of a cycle or registry by position, in log order."""
    return _with_responses(read, read.rows(paper_records, subject=subject))


def records_at(read: ReadSnapshot, positions: Collection[int]) -> dict[int, Record]:
    """Return the records among the log entries at *positions*, by position."""
    names = [column.name for column in paper_records.columns]
    found = read.values(paper_records, *names, position=set(positions)) if positions else []
    return _with_responses(read, [dict(zip(names, values, strict=True)) for values in found])


def open_disputes(read: ReadSnapshot, cycle: str) -> list[Record]:
    """Return the cycle's records whose dispute is unanswered."""
    if not read.rows(record_responses, subject=cycle):
        return []
    return [record for record in records_of(read, cycle).values() if record.state == "disputed"]


def recorders_for(read: ReadSnapshot, cycle: str, unit: str) -> set[str]:
    """Return the codes of those who recorded something for *unit* in the cycle."""
    rows = read.rows(paper_records, subject=cycle)
    return {row["recorder"] for row in rows if row["unit"] == unit}


def _with_responses(read: ReadSnapshot, rows: Iterable[Row]) -> dict[int, Record]:
    rows = list(rows)
    responses: dict[str, list[RecordResponse]] = {}
    for row in read.preload(record_responses, "subject", {row["subject"] for row in rows}):
        response = RecordResponse(**{name: row[name] for name in RecordResponse.__slots__})
        responses.setdefault(row["record"], []).append(response)
    records = {}
    for row in rows:
        history = tuple(responses.get(row["hash"], ()))
        records[row["position"]] = Record(
            **row,
            is_file=is_file(row["document"]),
            state=history[-1].state if history else "recorded",
            responses=history,
        )
    return records
