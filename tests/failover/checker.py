"""The comparison of what publishers and auditors were given with the final log. Every function is pure."""

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import reduce
from itertools import pairwise
from typing import NamedTuple

from thidua.signing import parse_jws
from thidua.tlog.merkle import leaf_hash, node_hash
lazy from thidua.log import Entry


class Acknowledgement(NamedTuple):
    """A door's statement that an event is in the log at a position, as ``recorded`` or ``refused``."""

    event_hash: str
    position: int
    outcome: str


class SignedRoot(NamedTuple):
    """The content of a checkpoint."""

    size: int
    root: bytes


class LoggedEvent(NamedTuple):
    event_hash: str
    event_id: str
    outcome: str


@dataclass(frozen=True, slots=True)
class Violations:
    """The broken promises."""

    lost: tuple[Acknowledgement, ...]
    """Acknowledgements that the log contradicts: the event is absent, elsewhere, or has another outcome."""
    doubled: tuple[int, ...]
    """The positions of entries that repeat an earlier event, even one that was signed again."""
    forked: tuple[int, ...]
    """The sizes for which a checkpoint has a root that the log does not have."""


def find_violations(
    entries: Sequence[Entry],
    acknowledgements: Iterable[Acknowledgement],
    checkpoints: Iterable[SignedRoot],
) -> Violations:
    """Compare *acknowledgements* and *checkpoints* with the whole log, in which no two events should share an id."""
    events = {entry.position: logged_event(entry) for entry in entries}
    in_log = {
        Acknowledgement(event.event_hash, position, event.outcome)
        for position, event in events.items()
    }
    positions_by_id = defaultdict(list)
    for position, event in events.items():
        positions_by_id[event.event_id].append(position)
    true_roots = set(_roots(entries))
    return Violations(
        lost=tuple(sorted(set(acknowledgements) - in_log)),
        doubled=tuple(sorted(later for _, *rest in positions_by_id.values() for later in rest)),
        forked=tuple(sorted({size for size, _ in set(checkpoints) - true_roots})),
    )


def logged_event(entry: Entry) -> LoggedEvent:
    outcome = "recorded" if entry.is_recorded else "refused"
    if entry.said is not None:
        return LoggedEvent(entry.said["hash"], entry.said["id"], outcome)
    jws = parse_jws(entry.jws)
    return LoggedEvent(jws.hash, json.loads(jws.payload)["id"], outcome)


def longest_pause(progress: Iterable[tuple[float, float]], start: float) -> float | None:
    """
    Return the longest time after *start* for which a publisher could not write, or ``None`` if it never resumed.

    *progress* holds the times at which each of its events was created and acknowledged. Only an event created
    after *start* shows that writing has resumed.
    """
    later = [(created, done) for created, done in progress if done >= start]
    resumed = min((done for created, done in later if created >= start), default=None)
    if resumed is None:
        return None
    times = sorted(done for _, done in later)
    return max([resumed - start, *(after - before for before, after in pairwise(times))])


def _roots(entries: Sequence[Entry]) -> Iterator[SignedRoot]:
    """Yield the Merkle root of every prefix of the log."""
    subtrees = []
    for size, entry in enumerate(entries, 1):
        subtrees.append(leaf_hash(entry.raw))
        while len(subtrees) > size.bit_count():
            subtrees[-2:] = [node_hash(*subtrees[-2:])]
        root = reduce(lambda right, left: node_hash(left, right), reversed(subtrees))
        yield SignedRoot(size, root)
