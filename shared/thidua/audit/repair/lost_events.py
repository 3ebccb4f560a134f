"""The events that a restore lost, in the order in which the first log had them."""

from collections import Counter
from collections.abc import Container, Iterable, Mapping
from typing import NamedTuple

from thidua.audit.repair.log_tail import content_of
lazy from thidua.audit.causes import Cause
lazy from thidua.contracts import Event


class FirstArrival(NamedTuple):
    """
    An event as it arrived before ``restore``. ``event`` is ``None`` if the event is malformed or not read yet.

    ``position`` and ``refusal`` are those of its first entry. They are unknown unless a receipt states them.
    """

    hash: str
    rx_ms: int
    restore: Cause
    event: Event | None = None
    payload: bytes = b""
    position: int | None = None
    refusal: str | None = None


class Branch(NamedTuple):
    """The lost entries that followed the first ``kept`` entries of the log, without another restore in between."""

    kept: int
    arrivals: list[FirstArrival]


def split_into_branches(arrivals: Iterable[FirstArrival]) -> list[Branch]:
    """Put the arrivals into their first order. A backup that was restored twice has lost two branches."""
    branches: list[Branch] = []
    taken: set[int | None] = set()
    for arrival in sorted(arrivals, key=_time_and_position):
        is_new = not branches or branches[-1].kept != arrival.restore.kept
        if is_new or (arrival.position is not None and arrival.position in taken):
            branches.append(Branch(arrival.restore.kept, []))
            taken.clear()
        branches[-1].arrivals.append(arrival)
        taken.add(arrival.position)
    ordered = (Branch(branch.kept, _in_first_order(branch.arrivals)) for branch in branches)
    return sorted(ordered, key=lambda branch: branch.kept)


def _time_and_position(arrival: FirstArrival) -> tuple[int, bool, int]:
    return arrival.rx_ms, arrival.position is None, arrival.position or 0


def _in_first_order(by_time: list[FirstArrival]) -> list[FirstArrival]:
    """
    Order arrivals by their positions, which differ from their times if a service was behind.

    One without a position follows every entry that had arrived by then.
    """
    followers: Counter[int] = Counter()
    reached = 0
    ranked = []
    for arrival in by_time:
        if arrival.position is None:
            followers[reached] += 1
            ranked.append(((reached, followers[reached]), arrival))
        else:
            reached = max(reached, arrival.position)
            ranked.append(((arrival.position, 0), arrival))
    return [arrival for _, arrival in sorted(ranked, key=lambda pair: pair[0])]


def drop_repetitions(
    arrivals: Iterable[FirstArrival], recorded: Container[str]
) -> list[FirstArrival]:
    """
    Return each lost event once, at its first arrival, in order of time.

    A second restore also loses what was resent or entered again after the first.
    *recorded* has the hashes of the events that the log has recorded.
    """
    first: dict[str, FirstArrival] = {}
    # Two receipts for one arrival must not look like two branches.
    each_once: dict[tuple[str, int], FirstArrival] = {}
    for arrival in sorted(arrivals, key=_time_and_position):
        first.setdefault(arrival.hash, arrival)
        each_once.setdefault((arrival.hash, arrival.rx_ms), arrival)
    branches = {
        (arrival.hash, arrival.rx_ms): number
        for number, branch in enumerate(split_into_branches(each_once.values()))
        for arrival in branch.arrivals
    }
    awaited: list[FirstArrival] = []
    distinct = []
    for arrival in first.values():
        originals = (one for one in awaited if _is_entered_again(one, arrival, branches))
        original = next(originals, None)
        if original is not None and arrival.refusal is None:
            awaited.remove(original)
            # The repetition may be lost and repeated in its turn.
            awaited.append(arrival)
            continue
        distinct.append(arrival)
        if arrival.hash not in recorded and arrival.refusal is None:
            awaited.append(arrival)
    return distinct


def _is_entered_again(
    original: FirstArrival, later: FirstArrival, branches: Mapping[tuple[str, int], int]
) -> bool:
    # If a backup is restored twice, the first announcement is lost too. Only the positions then show that restore.
    is_other_branch = (
        original.restore.restored_ms <= later.rx_ms
        or branches[original.hash, original.rx_ms] != branches[later.hash, later.rx_ms]
    )
    return is_other_branch and content_of(original.payload) == content_of(later.payload)
