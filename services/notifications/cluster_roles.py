"""Queries that find the running years, and who may manage a unit's mail addresses."""

from datetime import date, datetime

from services.reporting.read_models.keys.keys import keys
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.registry.members import list_clusters_of_unit
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.year.audiences import list_active_members
from services.reporting.read_models.year.cycles import Cycle, all_cycles, cycles
from thidua.clock import local_day, parse_instant
from thidua.contracts import wire_names
from thidua.contracts.recording import RecordingEnded, RecordingGranted
lazy from services.reporting.engine.snapshot import ReadSnapshot


def running_cycles(read: ReadSnapshot) -> list[Cycle]:
    """Return the cycles that are opened and not closed."""
    return [cycle for cycle in all_cycles(read) if cycle.opened and not cycle.closed]


def opening_day(read: ReadSnapshot, cycle: str) -> date | None:
    """Return the day on which the event that opened a cycle arrived in the log, ignoring the date of any paper document."""
    row = read.first(cycles, cycle=cycle)
    entry = row and row["opened_at"] and read.first(timeline, position=row["opened_at"])
    return local_day(parse_instant(entry["rx"])) if entry else None


def subject_name(read: ReadSnapshot, subject: str) -> str:
    """Return the display name of an event's subject: the cluster and year of a cycle, or the name of an authority."""
    cluster, _, year = subject.rpartition("/")
    if not cluster:
        return get_name_lookup(read).authority_or_cluster_name(subject)
    return f"{get_name_lookup(read).authority_or_cluster_name(cluster)}, năm {read_cluster_terminology(read, subject).year(int(year))}"


def represented_by(read: ReadSnapshot, cycle: str, recorder: str) -> set[str]:
    """Return the units on whose behalf *recorder* may enter events in a cycle."""
    grants, ends = wire_names(RecordingGranted), wire_names(RecordingEnded)
    changes = read.values(
        timeline,
        "position",
        "type",
        "facts",
        subject=cycle,
        outcome="recorded",
        type={*grants, *ends},
    )
    units: set[str] = set()
    for _, wire_type, facts in sorted(changes):
        if facts["recorder"] == recorder:
            units = units | {*facts["units"]} if wire_type in grants else units - {*facts["units"]}
    return units


def units_in_care_of(read: ReadSnapshot, cycle: str, code: str, now: datetime) -> set[str]:
    """
    Return the units that the unit or authority *code* looks after in a cycle.

    For the cluster's chair and deputies, these are all members. For anyone else, they are the units on whose
    behalf it may enter events.
    """
    today = local_day(now)
    if code in acting_officers(read, cycle, today).units:
        return set(list_active_members(read, cycle, today))
    return represented_by(read, cycle, code)


def managed_owners(read: ReadSnapshot, code: str, now: datetime) -> list[str]:
    """
    Return the codes of the units whose mail addresses *code* may read and change, starting with *code* itself.

    The others are units that have no signing key and that *code* looks after, as a cluster officer or by
    entering events on their behalf.
    """
    clusters = list_clusters_of_unit(read, code)
    units = {
        unit
        for cycle in running_cycles(read)
        if cycle.authority == code or (cycle.authority, cycle.cluster) in clusters
        for unit in units_in_care_of(read, cycle.cycle, code, now)
    }
    owners = {f"/units/{unit}" for unit in units}
    with_key = {owner for (owner,) in read.values(keys, "owner", owner=owners, status="active")}
    without_key = {unit for unit in units if f"/units/{unit}" not in with_key}
    return [code, *get_name_lookup(read).sort_by_name(without_key - {code})]
