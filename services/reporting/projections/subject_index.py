"""Where the recorded entries of each subject stand, by the timeline."""

from __future__ import annotations

from array import array
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy import Text, case, cast, func, select

from services.reporting.projections.parked import parked
from services.reporting.projections.timeline import timeline
from thidua.clock import parse_instant
from thidua.contracts import wire_names
from thidua.deciding.state import touching

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from datetime import datetime

    from services.reporting.reading import Reading


class SubjectIndex(NamedTuple):
    """
    Positions up to ``position``, where the event ``hash`` stands; ``clock`` is the latest arrival until there.

    ``touching`` are the entries that may change other subjects than their own.
    """

    position: int
    hash: str
    clock: datetime
    under: Mapping[str, Sequence[int]]
    touching: Sequence[int]


def subject_index(read: Reading, until: int) -> SubjectIndex | None:
    """The index as far as the read models are, at most *until* a position; ``None`` when they lack an entry."""
    last = read.one(timeline, position=min(read.position, until))
    if last is None or read.count(parked):
        return None
    here = read.table(timeline).c
    # By a sum, so that SQLite goes through the index of subjects or types and has nothing to sort.
    so_far, recorded = here.position + 0 <= last["position"], here.outcome == "recorded"
    # One text for each subject: a row for each entry would take several times as long.
    positions = func.aggregate_strings(case((recorded, cast(here.position, Text))), " ")
    each = select(here.subject, func.max(here.rx), positions).where(so_far).group_by(here.subject)
    under, clock = {}, last["rx"]
    for subject, latest, told in read.connection.execute(each):
        clock = max(clock, latest)
        if told:
            under[subject] = array("I", map(int, told.split()))
    others = select(here.position).where(so_far, recorded, here.type.in_(wire_names(*touching())))
    found = read.connection.execute(others).scalars().all()
    return SubjectIndex(last["position"], last["hash"], parse_instant(clock), under, found)
