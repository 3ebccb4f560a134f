"""
The read model of who currently leads a cluster and presides over its conferences.

It applies the same rules as the services that validate events.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from services.reporting.engine.columns import (
    code_column,
    define_table,
    integer_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.officers.officers import (
    list_officer_steps,
    officer_steps,
    read_officers_as_cycle_state,
    undone_namings,
)
from services.reporting.read_models.registry.members import read_registry
from services.reporting.read_models.registry.units import memberships, units
from services.reporting.read_models.rulebook.cluster_rules import extensions
from services.reporting.read_models.rulebook.rules import cycle_regulation, find_rulebook, rulebooks
from services.reporting.read_models.year.cycles import cycles as cycle_rows
from services.reporting.read_models.year.cycles import find_cycle
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.dated_officers import has_later_steps
from thidua.deciding.officers import ActingOfficers, officers_on, years_as_of
from thidua.deciding.registry import Frame, Registry
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

presiding = define_table(
    "presiding",
    "Đơn vị chủ trì hội nghị",
    "Who presides over a conference",
    code_column("cycle", key=True),
    code_column("conference", key=True),
    code_column("unit"),
    text_column("chair_absent", "lý do Cụm trưởng vắng", "why the chair is absent"),
    position_column(),
)
judge_versions = define_table(
    "judge_versions",
    "Phiên bản xét đang áp dụng",
    "Judge versions in force",
    code_column("service", "dịch vụ xét", "deciding service", key=True),
    integer_column("version", "phiên bản", "version"),
    position_column(),
)

LEADING = Projection(
    "leading",
    "Đơn vị điều hành, chủ trì",
    "Leading and presiding units",
    2,
    presiding,
    judge_versions,
)
LEADING.delete_when_withdrawn(b.ConferenceOpened, presiding)
LEADING.copy(u.JudgeActivatedV2, judge_versions)


@LEADING.on(b.ConferenceOpened)
def _on_conference_opened(
    entry: ProjectedEntry, data: b.ConferenceOpened, rows: BufferedRows
) -> None:
    _put_presiding_unit(entry, rows, data.conference, data.chair_absent)


@LEADING.on(b.ConferenceTakenOver)
def _on_presiding_unit_changed(
    entry: ProjectedEntry, data: b.ConferenceTakenOver, rows: BufferedRows
) -> None:
    _put_presiding_unit(entry, rows, data.conference, data.chair_absent)


def _put_presiding_unit(
    entry: ProjectedEntry, rows: BufferedRows, conference: str, absent: str | None
) -> None:
    rows.put(
        presiding,
        cycle=entry.subject,
        conference=conference,
        unit=entry.unit,
        chair_absent=absent,
        position=entry.position,
    )


def read_judge_version(read: ReadSnapshot) -> int:
    """Return the version of the rules that decides who sits and votes at a conference."""
    row = read.first(judge_versions, service="ballots")
    if row is None:
        return 1
    return int(row["version"])


def preload_officers(read: ReadSnapshot, cycles: Sequence[str]) -> None:
    """Load what decides the officers of several cycles, with one query per table."""
    frames = [Frame(cycle) for cycle in cycles]
    read.preload(officer_steps, "cycle", [*cycles, *(frame.before for frame in frames)])
    for table in (cycle_rows, extensions, undone_namings, rulebooks):
        read.preload(table, "cycle", cycles)
    members = read.preload(memberships, "cluster", {frame.cluster for frame in frames})
    read.preload(units, "unit", {row["unit"] for row in members})


def officers_day(read: ReadSnapshot, frame: Frame) -> date:
    """
    Return the day of the last log entry, or that on which the year's last officer step arrived, if that is later.

    Arrival times rise only within a service, or within a sandbox's subject. An entry such as ``log-restored``
    can therefore be older than a step that the log already holds.
    """
    day = snapshot_day(read)
    if not has_later_steps(frame, day):
        return day
    last_step = list_officer_steps(read, frame.subject)[-1]
    return max(day, local_day(parse_instant(last_step.rx)))


def acting_officers(read: ReadSnapshot, cycle: str, day: date | None = None) -> ActingOfficers:
    """Return the acting chair and deputies of *cycle* on *day*, by default on :func:`officers_day`."""
    version = read_judge_version(read)
    registry, frame, before = _read_years(read, cycle)
    day = day or officers_day(read, frame)
    frame, before = years_as_of(registry, frame, before, day, version)
    return officers_on(registry, frame, before, day, version)


def read_seat_facts(read: ReadSnapshot, cycle: str) -> tuple[Registry, Frame, Frame]:
    """Return what the standing of a year's seats follows from: the registry, that year and the one before."""
    registry, frame, before = _read_years(read, cycle)
    rulebook = find_rulebook(read, cycle)
    year = find_cycle(read, cycle)
    closed_on = local_day(parse_instant(year.closed)) if year and year.closed else None
    frame = replace(frame, rulebook=rulebook.rules if rulebook else None, closed_on=closed_on)
    return registry, frame, before


def _read_years(read: ReadSnapshot, cycle: str) -> tuple[Registry, Frame, Frame]:
    rows = read.rows(undone_namings, cycle=cycle)
    undone = tuple((row["office"], row["unit"], row["hash"]) for row in rows)
    frame = replace(read_officers_as_cycle_state(read, cycle), undone=undone)
    registry = read_registry(read, cycle)
    if regulation := cycle_regulation(read, cycle):
        registry = replace(registry, regulations={frame.year: regulation})
    return registry, frame, read_officers_as_cycle_state(read, frame.before)


def presiding_units(read: ReadSnapshot, cycle: str) -> dict[str, tuple[str | None, str | None]]:
    """Return the latest presiding unit and reason for the chair's absence, by conference code."""
    return {
        row["conference"]: (row["unit"], row["chair_absent"])
        for row in read.rows(presiding, cycle=cycle)
    }
