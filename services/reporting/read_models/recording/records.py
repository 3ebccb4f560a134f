"""The read model of events that were entered from paper documents, and of the units' confirmations and disputes of them."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import date
from typing import Final, Literal

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    date_column,
    define_table,
    event_hash_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.corrections import latest_event_per_item, recorded_item_key
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.recording.offices import credited_office, is_office_among
from thidua.clock import local_day, parse_instant
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.deciding.recording_state import REPLACES_RECORD, SUBMITTED_ONCE, signer_code
from thidua_server.rules.recording import is_event_about_unit, is_file_hash, units_concerned
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

State = Literal["recorded", "confirmed", "disputed", "upheld", "rejected"]

paper_records = define_table(
    "paper_records",
    "Các nội dung nhập từ văn bản giấy",
    "Events recorded from paper",
    position_column(key=True),
    code_column("subject", index=True),
    code_column("recorder", "bên nhập", "recorder"),
    code_column("unit", "đơn vị được nhập thay", "represented unit"),
    text_column("document", "văn bản gốc: mã băm của tệp, hoặc số và ngày", "source document: its file's hash, or its number and date"),
    date_column("stated", "ngày nhận do bên nhập khai", "date that the recorder states"),
    boolean_column("own_unit", "có liên quan đến chính bên nhập không", "whether it concerns the recorder's own unit"),
    timestamp_column("rx"),
    event_hash_column(),
    code_column("kid"),
    appended=True,
)  # fmt: skip
record_responses = define_table(
    "record_responses",
    "Xác nhận, kiến nghị và trả lời về nội dung nhập thay",
    "Confirmations and disputes of records, and their answers",
    position_column(key=True),
    code_column("subject", index=True),
    event_hash_column("record", "mã băm của nội dung nhập thay", "hash of the record"),
    code_column("state"),
    text_column("source"),
    text_column("reason"),
    json_column("evidence"),
    timestamp_column("rx"),
    appended=True,
)
recorded_items = define_table(
    "recorded_items",
    "Các nội dung chỉ nộp một lần đang do bên khác nhập thay",
    "Once-only items whose current version is a record",
    code_column("subject", key=True),
    code_column(
        "item", "loại sự kiện và các trường xác định", "event type and key fields", key=True
    ),
    code_column("unit"),
)

RECORDS = Projection(
    "records", "Nhập thay", "Records from paper", 3, paper_records, record_responses, recorded_items
)

_PLEDGE_ANSWERS: Final = (p.PledgeSigned.word(), p.PledgeDeclined.word())


@RECORDS.register_entry_adjuster(*SUBMITTED_ONCE)
def _treat_as_correction_of_paper_record(
    entry: ProjectedEntry, data: EventData, rows: BufferedRows
) -> ProjectedEntry:
    """Treat a unit's own submission as a correction of the event entered earlier on its behalf, as the decision rules do."""
    if entry.onbehalfof or entry.correction is not None:
        return entry
    recorded = rows.get(recorded_items, entry.subject, recorded_item_key(data))
    replaces = recorded is not None and recorded["unit"] == entry.unit
    return entry._replace(correction=REPLACES_RECORD) if replaces else entry


@RECORDS.on_all
def _store_paper_record_details(
    entry: ProjectedEntry, data: EventData | None, rows: BufferedRows
) -> None:
    if entry.document is None or data is None or entry.outcome != "recorded":
        return
    recorder = signer_code(entry.source)
    is_about_itself = (
        is_event_about_unit(data, recorder)
        if entry.source.startswith("/units/")
        else entry.onbehalfof is not None
        and is_office_among(rows, recorder, entry.kid, units_concerned(data))
    )
    rows.put(
        paper_records,
        position=entry.position,
        subject=entry.subject,
        recorder=recorder,
        unit=entry.onbehalfof,
        document=entry.document,
        stated=entry.effective_date.isoformat(),
        own_unit=is_about_itself,
        rx=entry.rx,
        hash=entry.hash,
        kid=entry.kid,
    )


@RECORDS.on(*SUBMITTED_ONCE)
def _on_submission(entry: ProjectedEntry, data: EventData, rows: BufferedRows) -> None:
    if entry.onbehalfof:
        rows.put(
            recorded_items,
            subject=entry.subject,
            item=recorded_item_key(data),
            unit=entry.onbehalfof,
        )
    else:
        rows.delete(recorded_items, entry.subject, recorded_item_key(data))


@RECORDS.on_withdrawn(*SUBMITTED_ONCE)
def _on_submission_withdrawn(entry: ProjectedEntry, item: EventData, rows: BufferedRows) -> None:
    rows.delete(recorded_items, entry.subject, recorded_item_key(item))


@RECORDS.on(p.PledgeDraftedV3)
def _on_pledge_drafted(entry: ProjectedEntry, data: p.PledgeDraftedV3, rows: BufferedRows) -> None:
    if data.version <= 1:
        return
    for row in rows.where(recorded_items, subject=entry.subject):
        if row["item"].startswith(_PLEDGE_ANSWERS):
            rows.delete(recorded_items, entry.subject, row["item"])


@RECORDS.on(r.RecordConfirmed, r.RecordDisputed, r.DisputeAnswered)
def _on_record_confirmed_or_disputed(
    entry: ProjectedEntry, data: EventData, rows: BufferedRows
) -> None:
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
    """A unit's confirmation or dispute of an event entered on its behalf, or the answer to a dispute; ``source`` signed it."""

    position: int
    state: State
    source: str
    reason: str | None
    evidence: list[str]
    rx: str


@dataclass(frozen=True, slots=True)
class Record:
    """
    The details of a log entry that was entered from a paper document: the entry at ``position``, signed by ``recorder``.

    ``unit`` is the unit on whose behalf it was entered, or ``None`` for the authority's own decision.
    ``document`` is a file's hash if ``is_file_hash`` is true, and otherwise the paper's number and date.
    ``stated`` is the date that the recorder gave for the act, and ``rx`` is the arrival time. ``own_unit`` is
    true if the event concerns the recorder's own unit. ``office`` names the office that used the authority's key.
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
    office: str | None = None


def read_paper_records(read: ReadSnapshot, subject: str) -> dict[int, Record]:
    """Return the entries of a cycle or registry that were entered from paper documents, keyed by log position, in log order."""
    return _records_with_responses(read, read.rows(paper_records, subject=subject))


def paper_records_at_positions(read: ReadSnapshot, positions: Collection[int]) -> dict[int, Record]:
    """Return those log entries at *positions* that were entered from paper documents, keyed by position."""
    return _records_with_responses(read, read.preload(paper_records, "position", positions))


def day_of_entry(read: ReadSnapshot, position: int) -> date:
    """Return the day that the entry at *position* states, if it was entered from paper, or else the day of its arrival."""
    if record := read.first(paper_records, position=position):
        return date.fromisoformat(record["stated"])
    [entry] = read.rows(timeline, position=position)
    return local_day(parse_instant(entry["rx"]))


def open_disputes(read: ReadSnapshot, cycle: str) -> list[Record]:
    """Return a cycle's records whose dispute has no answer, or was upheld while the record is still in force."""
    if not read.rows(record_responses, subject=cycle):
        return []
    records = read_paper_records(read, cycle).values()
    upheld = {record.position for record in records if record.state == "upheld"}
    # An upheld report is always out of force, and its withdrawal is not part of the item's history.
    if upheld:
        upheld &= {
            row["position"]
            for row in latest_event_per_item(read, cycle)
            if not row["item"].startswith(u.ReportSubmittedV3.word())
        }
    return [record for record in records if record.state == "disputed" or record.position in upheld]


def find_recorders_for_unit(read: ReadSnapshot, cycle: str, unit: str) -> set[str]:
    """Return the codes of those who entered events on behalf of *unit* in the cycle."""
    rows = read.rows(paper_records, subject=cycle)
    return {row["recorder"] for row in rows if row["unit"] == unit}


def _records_with_responses(read: ReadSnapshot, rows: Iterable[Row]) -> dict[int, Record]:
    rows = list(rows)
    responses: dict[str, list[RecordResponse]] = {}
    for row in read.preload(record_responses, "subject", {row["subject"] for row in rows}):
        response = RecordResponse(**{name: row[name] for name in RecordResponse.__slots__})
        responses.setdefault(row["record"], []).append(response)
    records = {}
    for row in rows:
        history = tuple(responses.get(row["hash"], ()))
        records[row["position"]] = Record(
            **{name: value for name, value in row.items() if name != "kid"},
            is_file=is_file_hash(row["document"]),
            state=history[-1].state if history else "recorded",
            responses=history,
            office=credited_office(read, row["recorder"], row["kid"], row["position"]),
        )
    return records
