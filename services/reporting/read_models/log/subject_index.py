"""
An index from each cycle or registry (an event's *subject*) to the log positions of its recorded entries.

It is built from the timeline read model.
"""

from array import array
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Text, case, cast, func, select

from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.parked import parked
from thidua.clock import parse_instant
from thidua.contracts import wire_names
from thidua.deciding.state import touching
lazy from services.reporting.engine.snapshot import ReadSnapshot


class SubjectIndex(NamedTuple):
    """
    The log positions of each subject's recorded entries, up to ``position``.

    ``hash`` is the hash of the event at ``position``, and ``clock`` is the latest arrival time up to there.
    ``touching`` lists the entries that can affect subjects other than their own.
    """

    position: int
    hash: str
    clock: datetime
    under: Mapping[str, Sequence[int]]
    touching: Sequence[int]


def subject_index(read: ReadSnapshot, until: int) -> SubjectIndex | None:
    """
    Return the index of log positions by subject, up to position *until* or as far as the read models have advanced.

    Return ``None`` if a log entry is missing from the read models.
    """
    last = read.first(timeline, position=min(read.position, until))
    if last is None or read.count(parked):
        return None
    columns = read.table(timeline).c
    # ``+ 0`` makes SQLite use the subject or type index instead of the primary key, which avoids a sort.
    in_range, recorded = columns.position + 0 <= last["position"], columns.outcome == "recorded"
    # Aggregate to one string per subject: fetching one row per entry is several times slower.
    positions = func.aggregate_strings(case((recorded, cast(columns.position, Text))), " ")
    by_subject = (
        select(columns.subject, func.max(columns.rx), positions)
        .where(in_range)
        .group_by(columns.subject)
    )
    positions_by_subject, clock = {}, last["rx"]
    for subject, latest, position_list in read.connection.execute(by_subject):
        clock = max(clock, latest)
        if position_list:
            positions_by_subject[subject] = array("I", map(int, position_list.split()))
    cross_subject_query = select(columns.position).where(
        in_range, recorded, columns.type.in_(wire_names(*touching()))
    )
    cross_subject_positions = read.connection.execute(cross_subject_query).scalars().all()
    return SubjectIndex(
        last["position"],
        last["hash"],
        parse_instant(clock),
        positions_by_subject,
        cross_subject_positions,
    )
