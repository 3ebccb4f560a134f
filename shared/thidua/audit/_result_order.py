"""
Whether a resent event is still on the same side of every result that followed the backup.

The verifier does not ask which events a result depends on: any event of its year, or of the registry, could.
"""

from __future__ import annotations

from collections import OrderedDict, defaultdict
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NamedTuple

from thidua.audit._caveats import CLOCK_TOLERANCE_MS, short_type
from thidua.clock import to_ms

if TYPE_CHECKING:
    from collections.abc import Callable

    from thidua.contracts import Event
    from thidua.log.entry import Entry

RESULT_TYPES: Final = frozenset(
    {
        "ranking-consolidated",
        "ballot-opened", "election-opened",
        "roll-call-closed", "box-opened", "ballot-closed", "ballot-voided", "tie-decided", "title-agreed",
        "award-decided", "award-refused", "award-downgraded", "award-revoked",
        "commendation-decided", "commendation-refused", "commendation-revoked",
    }
)  # fmt: skip
"""Rankings, the openings and ends of ballots, and awards. ``make golden`` gives these lists to the JavaScript verifier."""
VOTE_TYPES: Final = frozenset(
    {"vote-cast", "secret-vote-cast", "hands-recorded", "written-opinion-received"}
)
RECORDED_AFTER_CLOSING: Final = frozenset({"written-opinion-received", "attendance-recorded"})
"""The events that count for a ballot only until its closing, but are not refused afterwards."""
_MAX_CAUSES: Final = 1_000


class Act(NamedTuple):
    """An event that an office signed. Events of one ``chain`` can only be recorded in the order of their signing."""

    hash: str
    kind: str
    chain: tuple[str, str]
    rx_ms: int
    signed_ms: int
    may_be_reentry: bool


class _Result(NamedTuple):
    """A result, which came about at a deadline, or else once all its ``acts`` had arrived."""

    position: int
    ballot: str | None
    rx_ms: int
    acts: tuple[Act, ...]
    deadline_ms: int | None


@dataclass(slots=True)
class _OpenBallot:
    closes_ms: int | None = None
    acts: list[Act] = field(default_factory=list)


class ResultOrder:
    """An observer of recorded events. *received* gives the times at which the door signed for an event or its original."""

    def __init__(self, received: Callable[[str], list[int]]) -> None:
        self._received = received
        self._results: defaultdict[str, list[_Result]] = defaultdict(list)
        """The results by year, and by authority."""
        self._ballots: defaultdict[tuple[str, str], _OpenBallot] = defaultdict(_OpenBallot)
        self._causes: OrderedDict[str, tuple[Act, ...]] = OrderedDict()
        """The acts behind each of the latest entries. A result follows its cause closely."""

    def observe(self, entry: Entry, event: Event, *, may_be_reentry: bool) -> None:
        """Note the next recorded event."""
        kind = short_type(event.data.TYPE)
        fields = dict(event.data)
        name = fields.get("ballot")
        ballot = _OpenBallot()
        if name:
            ballot = self._ballots[event.subject, name]
        if fields.get("closes"):
            ballot.closes_ms = to_ms(fields["closes"])
        deadline_ms = None
        if not event.source.startswith("/services/"):
            act = act_of(entry, event, may_be_reentry=may_be_reentry)
            acts: tuple[Act, ...] = (act,)
            ballot.acts.append(act)
        elif kind in {"ballot-closed", "ballot-voided"}:
            acts, deadline_ms = self._end_of(ballot, entry, event)
            self._ballots.pop((event.subject, str(name)))
        else:
            acts = self._causes.get(event.cause or "", ())
        self._causes[event.hash] = acts
        if len(self._causes) > _MAX_CAUSES:
            self._causes.popitem(last=False)
        if kind in RESULT_TYPES:
            result = _Result(entry.position, name, entry.rx_ms, acts, deadline_ms)
            self._results[event.subject].append(result)
            self._results[event.subject.partition("/")[0]].append(result)

    def _end_of(
        self, ballot: _OpenBallot, entry: Entry, event: Event
    ) -> tuple[tuple[Act, ...], int | None]:
        """Return the acts, or the deadline, by which the service ended a ballot."""
        if ballot.closes_ms is not None and ballot.closes_ms <= entry.rx_ms:
            return (), ballot.closes_ms
        causes = tuple(
            act for act in self._causes.get(event.cause or "", ()) if act.rx_ms == entry.rx_ms
        )
        # Each vote or signature was needed, whichever of them came last this time.
        kinds = {act.kind for act in causes}
        return (*causes, *(act for act in ballot.acts if act.kind in kinds)), None

    def is_unchanged(
        self, entry: Entry, event: Event, received_ms: int, kept: int, *, is_reentered: bool
    ) -> bool:
        """Return whether *event*, first received at *received_ms*, is known to have kept its side of each result after entry *kept*."""
        kind = short_type(event.data.TYPE)
        own = Act(event.hash, kind, _chain(entry, event), received_ms, 0, is_reentered)
        for result in self._results.get(event.subject, ()):
            if result.position <= kept or any(act.hash == event.hash for act in result.acts):
                continue
            if kind in VOTE_TYPES and result.ballot != dict(event.data)["ballot"]:
                continue
            has_kept_side = self._first_followed
            if entry.position < result.position:
                has_kept_side = self._first_preceded
            if not has_kept_side(own, result):
                return False
        return True

    def _first_preceded(self, own: Act, result: _Result) -> bool:
        if result.deadline_ms is not None:
            return own.rx_ms < result.deadline_ms
        return any(
            own.rx_ms < earliest_arrival(act, self._received) or is_chained(own, act)
            for act in result.acts
        )

    def _first_followed(self, own: Act, result: _Result) -> bool:
        if result.deadline_ms is not None:
            # The lost entries may have extended the ballot.
            return result.deadline_ms < own.rx_ms and own.kind not in RECORDED_AFTER_CLOSING
        if not result.acts:
            return result.rx_ms < own.rx_ms
        return all(
            latest_arrival(act, self._received) < own.rx_ms or is_chained(own, act)
            for act in result.acts
        )


def act_of(entry: Entry, event: Event, *, may_be_reentry: bool) -> Act:
    """Return what the order of a recorded event depends on."""
    kind = short_type(event.data.TYPE)
    return Act(
        event.hash, kind, _chain(entry, event), entry.rx_ms, to_ms(event.time), may_be_reentry
    )


def latest_arrival(act: Act, received: Callable[[str], list[int]]) -> int:
    """Return the time by which an act is known to have first arrived."""
    return min([act.rx_ms, *received(act.hash)])


def earliest_arrival(act: Act, received: Callable[[str], list[int]]) -> int:
    """Return the time before which an act cannot have arrived. Without its first receipt, only its signing shows that."""
    latest = latest_arrival(act, received)
    if latest < act.rx_ms:
        return latest
    if received(act.hash):
        return min(latest, act.signed_ms)
    return min(latest, act.signed_ms - CLOCK_TOLERANCE_MS)


def _chain(entry: Entry, event: Event) -> tuple[str, str]:
    return event.kid, entry.by.partition("/")[0]


def is_chained(own: Act, other: Act) -> bool:
    """Return whether one key's chain keeps two acts in their first order."""
    return own.chain == other.chain and not own.may_be_reentry and not other.may_be_reentry
