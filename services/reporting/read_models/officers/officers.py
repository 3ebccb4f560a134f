"""The read model of each year's chair and deputies: when they were elected or appointed, recognised or refused, and when a term was ended."""

from dataclasses import dataclass
from datetime import date
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    integer_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
from thidua.contracts.base import next_year
from thidua.contracts.subject import parse_subject
from thidua.deciding.evolve import with_officer
from thidua.deciding.officers import STATUS_AFTER, OfficerDecision
from thidua.deciding.registry import Frame, Officer
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

officer_steps = define_table(
    "officer_steps",
    "Cụm trưởng, Cụm phó qua các bước",
    "Status changes of chairs and deputies",
    code_column("cycle", key=True),
    code_column("office", key=True),
    position_column(key=True),
    code_column("unit"),
    code_column("status"),
    date_column("on"),
    text_column("basis"),
    code_column("ballot"),
    integer_column("votes", "số phiếu", "votes"),
    code_column("elected_in", "năm thi đua bầu ra", "cycle of the election"),
    timestamp_column("rx"),
    event_hash_column(),
)

undone_namings = define_table(
    "undone_namings",
    "Việc bầu, cử Cụm trưởng, Cụm phó đã bị hủy",
    "Withdrawn appointments and annulled elections",
    code_column("cycle", key=True),
    position_column(key=True),
    code_column("office"),
    code_column("unit"),
    event_hash_column(),
)

OFFICERS = Projection(
    "officers", "Cụm trưởng, Cụm phó", "Officers", 5, officer_steps, undone_namings
)


@OFFICERS.on(b.OfficerCarriedOver)
def _on_incumbent_officer_registered(
    entry: ProjectedEntry, data: b.OfficerCarriedOver, rows: BufferedRows
) -> None:
    on, basis = format_log_time(data.elected_on), data.basis
    _put_officer_status_change(
        entry, rows, entry.subject, data.office, data.unit, "carried-over", on=on, basis=basis
    )


@OFFICERS.on(b.ChairElected, b.DeputyElected)
def _on_officer_elected(entry: ProjectedEntry, data: b.Elected, rows: BufferedRows) -> None:
    office = "chair" if isinstance(data, b.ChairElected) else "deputy"
    cycle = next_year(entry.subject, data.for_year)
    columns = {"ballot": data.ballot, "votes": data.votes, "elected_in": entry.subject}
    _put_officer_status_change(
        entry,
        rows,
        cycle,
        office,
        data.unit,
        "elected",
        on=entry.effective_date.isoformat(),
        **columns,
    )


@OFFICERS.on(b.OfficerElectionRedated)
def _on_election_redated(
    entry: ProjectedEntry, data: b.OfficerElectionRedated, rows: BufferedRows
) -> None:
    cycle = next_year(entry.subject, data.for_year)
    for step in rows.where(officer_steps, cycle=cycle, hash=data.election):
        rows.put(officer_steps, **{**step, "on": data.elected_on.isoformat()})


@OFFICERS.on(b.OutcomeDecided)
def _on_count_retyped(entry: ProjectedEntry, data: b.OutcomeDecided, rows: BufferedRows) -> None:
    """Restate the winners' votes. A mistyped count gets a new outcome, but no second election."""
    for step in rows.where(officer_steps, elected_in=entry.subject, ballot=data.ballot):
        rows.put(officer_steps, **{**step, "votes": data.votes[step["unit"]]})


@OFFICERS.on(b.OfficerRecognised)
def _on_officer_recognised(
    entry: ProjectedEntry, data: b.OfficerRecognised, rows: BufferedRows
) -> None:
    on, basis = format_log_time(data.decided_on), data.decision
    _put_officer_status_change(
        entry, rows, entry.subject, data.office, data.unit, "recognised", on=on, basis=basis
    )


@OFFICERS.on(b.RecognitionRefused)
def _on_recognition_refused(
    entry: ProjectedEntry, data: b.RecognitionRefused, rows: BufferedRows
) -> None:
    on, basis = format_log_time(data.decided_on), data.reason
    _put_officer_status_change(
        entry, rows, entry.subject, data.office, data.unit, "refused", on=on, basis=basis
    )


@OFFICERS.on(b.OfficerTermEnded)
def _on_term_ended(entry: ProjectedEntry, data: b.OfficerTermEnded, rows: BufferedRows) -> None:
    on = format_log_time(data.ended_on)
    _put_officer_status_change(
        entry, rows, entry.subject, data.office, data.unit, "ended", on=on, basis=data.decision
    )


@OFFICERS.on(b.OfficerElectionAnnulled)
def _on_election_annulled(
    entry: ProjectedEntry, data: b.OfficerElectionAnnulled, rows: BufferedRows
) -> None:
    cycle = next_year(entry.subject, data.for_year)
    _note_undone_naming(entry, rows, cycle, data.office, data.unit, "elected")
    _delete_officer_status_changes(rows, cycle, data.office, data.unit, "elected")


@OFFICERS.on_withdrawn(*STATUS_AFTER)
def _on_decision_withdrawn(
    entry: ProjectedEntry, item: OfficerDecision, rows: BufferedRows
) -> None:
    status = STATUS_AFTER[type(item)]
    if isinstance(item, b.OfficerCarriedOver):
        _note_undone_naming(entry, rows, entry.subject, item.office, item.unit, status)
    _delete_officer_status_changes(rows, entry.subject, item.office, item.unit, status)


def _note_undone_naming(
    entry: ProjectedEntry, rows: BufferedRows, cycle: str, office: str, unit: str, status: str
) -> None:
    if _status_change_positions_since(rows, cycle, office, unit, status):
        key = {"cycle": cycle, "position": entry.position}
        rows.put(undone_namings, **key, office=office, unit=unit, hash=entry.hash)


def _status_change_positions_since(
    rows: BufferedRows, cycle: str, office: str, unit: str, status: str
) -> list[int]:
    """
    Return the log positions of an officer's status changes since the officer last entered the given status.

    The change to that status is included.
    """
    steps = rows.where(officer_steps, cycle=cycle, office=office, unit=unit)
    first = max((step["position"] for step in steps if step["status"] == status), default=None)
    return (
        []
        if first is None
        else sorted(step["position"] for step in steps if step["position"] >= first)
    )


def _delete_officer_status_changes(
    rows: BufferedRows, cycle: str, office: str, unit: str, status: str
) -> None:
    for step in _status_change_positions_since(rows, cycle, office, unit, status):
        rows.delete(officer_steps, cycle, office, step)


def _put_officer_status_change(
    entry: ProjectedEntry,
    rows: BufferedRows,
    cycle: str,
    office: str,
    unit: str,
    status: str,
    **columns: object,
) -> None:
    if entry.correction is not None:
        for original in _status_change_positions_since(rows, cycle, office, unit, status)[:1]:
            rows.upsert(officer_steps, cycle, office, original, **columns, **entry.dated("rx"))
        return
    rows.put(
        officer_steps,
        cycle=cycle,
        office=office,
        position=entry.position,
        unit=unit,
        status=status,
        rx=entry.effective_time,
        hash=entry.hash,
        **columns,
    )


@dataclass(frozen=True, slots=True)
class OfficerStep:
    """One status change of a chair or deputy in a year. ``basis`` is the decision, or the reason for a refusal."""

    cycle: str
    office: str
    unit: str
    status: str
    on: str | None
    basis: str | None
    ballot: str | None
    votes: int | None
    elected_in: str | None
    rx: str
    hash: str
    position: int


def read_officers_as_cycle_state(read: ReadSnapshot, cycle: str) -> Frame:
    """Return a year's chair and deputies in the form that the decision rules use."""
    frame = Frame(cycle)
    for step in list_officer_steps(read, cycle):
        status: Any = step.status  # this read model uses the same status codes as the judges
        day = date.fromisoformat(step.on) if step.on else None
        ended_on = day if status == "ended" else None
        officer = Officer(step.unit, status, step.hash, ended_on=ended_on, day=day)
        frame = with_officer(frame, step.office, officer)
    return frame


def list_officer_steps(read: ReadSnapshot, cycle: str) -> list[OfficerStep]:
    """Return the recorded steps of a year's officers, in log order."""
    steps = [
        OfficerStep(**{name: row[name] for name in OfficerStep.__slots__})
        for row in read.rows(officer_steps, cycle=cycle)
    ]
    return sorted(steps, key=lambda step: step.position)


def recognitions_of_day(read: ReadSnapshot, authority: str, day: str) -> list[str]:
    """Return the decision of each recognition that is dated *day* in any of an authority's cycles."""
    rows = read.rows(officer_steps, status="recognised", on=day)
    return [
        row["basis"]
        for row in rows
        if row["basis"] and parse_subject(row["cycle"]).authority == authority
    ]


def list_elected_units(read: ReadSnapshot, cycle: str) -> list[str]:
    """Return the units that were elected to an office of *cycle*, unless the election was annulled."""
    return [row["unit"] for row in read.rows(officer_steps, cycle=cycle, status="elected")]
