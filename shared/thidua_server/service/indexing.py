"""
Access to the log through its index, so that a service can start without reading every entry.

The service loads the last position of each subject and signing key, then reads only the subjects that it
needs. A log that was created by an earlier release or restored from a backup is indexed first, once, page by
page.
"""

from collections.abc import AsyncIterator, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from thidua.contracts import CONTRACTS, EventData
from thidua.contracts.envelope import outline
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.deciding.state import touched
from thidua.errors import LogCorruptError, RetryError
from thidua.signing import parse_jws
from thidua_server.redis_log.entry_index import EntryIndex, Place
lazy from thidua.log import Entry
lazy from thidua_server.redis_log.redis_log import RedisLog

PAGE: Final = 1000
_MULTI_SUBJECT_TYPES: Final = frozenset(
    name.encode()
    for name, contract in CONTRACTS.items()
    if contract.data.touches is not EventData.touches
)


class Standing(NamedTuple):
    """
    A snapshot of the end of a log.

    It holds the last position, the latest arrival time, and the last entry of each subject and of each
    signing key.
    """

    position: int
    clock_ms: int
    heads: Mapping[str, int]
    chains: Mapping[str, str]


async def standing(log: RedisLog, index: EntryIndex) -> Standing | None:
    """Return a snapshot of the end of the log without replaying it, or ``None`` if the index cannot be completed."""
    while (position := await complete(log, index)) is not None:
        heads, chains = await log.heads(), await log.chains()
        clock_ms = (await index.indexed()).clock_ms
        if (await log.outline()).written == position:
            return Standing(position, clock_ms, heads, chains)
    return None


async def entries_under(
    log: RedisLog,
    index: EntryIndex,
    subjects: Iterable[str],
    until: int,
    *,
    heads: Mapping[str, int] | None = None,
) -> AsyncIterator[Entry]:
    """
    Yield, in log order, the entries of the accepted events about the given subjects.

    The argument *until* is the last log position to include. Raise ``LogCorruptError`` if an indexed entry is
    missing from the log. Raise ``RetryError`` if the index of a subject ends before its position in *heads*,
    as it can after a failover.
    """
    positions: set[int] = set()
    for subject in subjects:
        indexed = await index.under(subject)
        if heads is not None and max(indexed, default=0) < heads[subject]:
            raise RetryError(f"the index of {subject} ends before position {heads[subject]}")
        positions.update(indexed)
    wanted = sorted(position for position in positions if position <= until)
    for first in range(0, len(wanted), PAGE):
        for entry in await read_all(log, wanted[first : first + PAGE]):
            yield entry


async def read_all(log: RedisLog, positions: Sequence[int]) -> list[Entry]:
    """Return the entries at the given positions, raising ``LogCorruptError`` if one is missing."""
    entries = await log.read_at(positions)
    if len(entries) != len(positions):
        missing = min(set(positions) - {entry.position for entry in entries})
        raise LogCorruptError(missing, "an entry", "nothing")
    return entries


async def complete(log: RedisLog, index: EntryIndex) -> int | None:
    """
    Index all entries that are not indexed yet and return the log's last position.

    Pages are indexed atomically, so the work survives a crash and several processes may do it at once. Return
    ``None`` if this Redis user may not write the index or if the index is ahead of the log.
    """
    indexed = (await index.indexed()).position
    while indexed != (written := (await log.outline()).written):
        page = await log.read(indexed, PAGE) if indexed < written else []
        if not page:
            return None
        latest_arrival = max(entry.rx_ms for entry in page)
        new_position = await index.note(
            indexed, latest_arrival, [place_of(entry) for entry in page]
        )
        if new_position is None:
            return None
        indexed = new_position
    return indexed


def place_of(entry: Entry) -> Place:
    """Return the index keys of a log entry: its receiving service and signing key, and the subjects that it changes."""
    service = judged_by(entry)
    if entry.said is not None:
        return Place(f"{service}/{entry.said['kid']}", ())
    parsed = parse_jws(entry.jws or b"")
    chain = f"{service}/{parsed.kid}"
    if not entry.is_recorded:
        return Place(chain, ())
    summary = outline(parsed.payload, _MULTI_SUBJECT_TYPES)
    return Place(chain, touched(recorded_event(entry)) if summary is None else (summary.subject,))
