"""The entries that a restore lost and their publishers sent again."""

from collections.abc import Sequence
from typing import NamedTuple

from services.reporting.read_models.log.entries import timeline
from thidua.contracts import wire_names
from thidua.contracts.units import LogRestored
lazy from services.reporting.engine.snapshot import ReadSnapshot


class AnnouncedRestore(NamedTuple):
    """The last position that a restore kept, and the time of its announcement in the log's format."""

    kept: int
    time: str


def list_restores(read: ReadSnapshot) -> list[AnnouncedRestore]:
    """Return the restores that the log announces, in no particular order."""
    types = set(wire_names(LogRestored))
    rows = read.values(timeline, "facts", "time", "rx", type=types, outcome="recorded")
    # The restore command may give its entry the log's old arrival time, and a desk's clock may be slow.
    return [AnnouncedRestore(facts["position"], max(time, rx)) for facts, time, rx in rows]


def resent_positions(
    read: ReadSnapshot, restores: Sequence[AnnouncedRestore], source: str, subjects: set[str]
) -> list[int]:
    """
    Return the positions of a publisher's events that were signed before a restore and recorded after it.

    The authority may announce a restore after units have resent, so "after" counts from the last entry kept.
    """
    rows = read.values(
        timeline, "position", "time", subject=subjects, source=source, outcome="recorded"
    )
    return sorted(
        position
        for position, signed in rows
        if any(position > restore.kept and signed < restore.time for restore in restores)
    )
