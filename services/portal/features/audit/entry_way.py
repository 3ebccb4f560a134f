"""An entry's way through the system: its service, its cause, the events derived from it, and the results around it."""

import json
from dataclasses import dataclass
from typing import Final

from services.portal.core.sealed_entries import read_archived_entry_bytes
from services.reporting.read_models.log.derived_entries import SERVICE_SOURCES, derived_positions
from services.reporting.read_models.log.timeline import (
    TimelineEntry,
    find_timeline_entry,
    timeline_entries_at_positions,
)
from services.reporting.read_models.year.cycles import cycles
from thidua.contracts import SERVICES, service_of
from thidua.log import read_entry
from thidua.signing.jws import payload_of
lazy from services.portal.core.routing import Site
lazy from services.reporting.engine.snapshot import ReadSnapshot

SEARCHED_ENTRIES: Final = 500
"""
How far after an entry its derived events are looked for, because no table has an event's cause.

Another service derives its events when it has read the entry, so other clusters' entries can lie between.
"""


@dataclass(frozen=True, slots=True)
class EntryWay:
    """What the log proves about the way of one entry."""

    service: str | None
    """The service that decided, or ``None`` for one of the entries with which the log was created."""
    is_derived: bool
    cause: TimelineEntry | None
    """The entry that a sealed derived event names as its cause."""
    is_cause_adjacent: bool
    """Whether only events with the same cause lie between. An event that waited for a deadline also names a cause."""
    derived: list[TimelineEntry]
    results_before: int | None
    """The ``as_of`` position of the year's results without the entry, or ``None`` if the site cannot show them."""
    results_after: int | None


def trace_entry(site: Site, read: ReadSnapshot, entry: TimelineEntry) -> EntryWay:
    """Return the way of an entry, as far as the snapshot *read* and the archive have it."""
    position = entry.position
    causes = _read_causes(site, read, position - 1, position + SEARCHED_ENTRIES)
    cause = None
    if position in causes:
        cause = find_timeline_entry(read, event=causes[position])
    following = [later for later, named in causes.items() if named == entry.hash]
    derived = timeline_entries_at_positions(read, following)
    return EntryWay(
        service=_deciding_service(site, entry),
        is_derived=entry.outcome == "recorded" and entry.source in SERVICE_SOURCES,
        cause=cause,
        is_cause_adjacent=cause is not None and _is_adjacent(site, read, cause, position),
        derived=[derived[later] for later in following],
        results_before=_results_position(site, read, entry, position - 1),
        results_after=_results_position(site, read, entry, position),
    )


def _deciding_service(site: Site, entry: TimelineEntry) -> str | None:
    raw = read_archived_entry_bytes(site.archive, entry.position)
    if raw is None:
        return service_of(entry.type)
    writer = read_entry(entry.position, raw).by.partition("/")[0]
    return writer if writer in SERVICES else None


def _read_causes(site: Site, read: ReadSnapshot, after: int, until: int) -> dict[int, str]:
    """
    Return the hash that each sealed derived event in a range names as its cause, by position.

    Any publisher can write a ``cause`` into its event, but only a service's is checked by an audit.
    """
    positions = derived_positions(read, after, until)
    if not positions:
        return {}
    causes = {}
    for position, raw in site.archive.tile_folder().entries(min(positions) - 1, max(positions)):
        if position in positions:
            event = json.loads(payload_of(read_entry(position, raw).jws or b""))
            if event.get("cause"):
                causes[position] = event["cause"]
    return causes


def _is_adjacent(site: Site, read: ReadSnapshot, cause: TimelineEntry, position: int) -> bool:
    distance = position - cause.position
    if distance > SEARCHED_ENTRIES:
        return False
    causes = _read_causes(site, read, cause.position, position)
    return list(causes.values()).count(cause.hash) == distance


def _results_position(
    site: Site, read: ReadSnapshot, entry: TimelineEntry, position: int
) -> int | None:
    """Return *position* if the entry's year has a page there that ``as_of`` can build."""
    year = read.first(cycles, cycle=entry.subject)
    if entry.outcome != "recorded" or year is None or position < year["opened_at"]:
        return None
    return position if site.read_models.can_rebuild(position) else None
