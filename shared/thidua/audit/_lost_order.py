"""
Whether the events that a restore lost came back in their first order.

Any two events of a year or registry could affect each other, so only the pairs in ``COMMUTING`` may change places.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from thidua.audit._caveats import CLOCK_TOLERANCE_MS
from thidua.audit._result_order import Act, act_of, earliest_arrival, is_chained, latest_arrival

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from thidua.audit._causes import Cause
    from thidua.contracts import Event
    from thidua.log.entry import Entry

COMMUTING: Final = (
    ("participation-registered", "pledge-signed", "pledge-declined"),
    (
        "report-submitted", "report-withdrawn", "period-reported", "target-result-reported", "example-reported",
        "score-sheet-submitted", "bonus-claimed",
    ),
    ("dossier-submitted",),
    ("vote-cast", "vote-corrected", "written-opinion-received"),
    ("slips-issued", "box-sealed", "written-opinion-received"),
    ("count-recorded", "count-signed"),
    ("trustee-committed",), ("trustee-published",), ("trustee-shares-sealed",), ("trustee-key-confirmed",),
    ("trustee-drill-passed", "credential-registered"),
    ("secret-vote-cast", "tracker-checked"),
    ("partially-decrypted", "tracker-checked"),
)  # fmt: skip
"""
Two events of one group give the same results in either order, if their owners differ and both are recorded.

``tests/audit/test_commuting.py`` replays each pair. ``make golden`` gives these lists to the JavaScript verifier.
"""
OWN_ACTS: Final = frozenset(
    {
        "vote-cast", "vote-corrected", "secret-vote-cast", "credential-registered", "tracker-checked",
        "count-recorded", "key-rotated", "invitation-accepted",
    }
)  # fmt: skip
"""The events that name no owner, because they belong to their sender."""


class Sent(NamedTuple):
    """A recorded event of an office."""

    position: int
    act: Act
    type: str
    sender: str
    owner: str


class Pair(NamedTuple):
    """Two lost events in the log's order. Unless ``is_reversed``, their first order is unknown."""

    first: Sent
    second: Sent
    is_reversed: bool


class _Lost(NamedTuple):
    """A lost event, with the bounds of its first arrival, and its first position if a receipt shows it."""

    sent: Sent
    earliest_ms: int
    latest_ms: int
    lost_position: int | None


def owner_of(kind: str, fields: Mapping[str, Any], event: Event) -> str:
    """Return whose item an event states, or an empty string for a common one, such as the rulebook."""
    for name in ("member", "unit", "nominee", "owner"):
        if fields.get(name):
            return str(fields[name])
    if kind in OWN_ACTS:
        return event.unit or event.source
    return ""


class LostOrder:
    """
    An observer of recorded events.

    For an event or its original, *received* gives the times at which the door signed for it, and *lost_position*
    the position on its first receipt that the log contradicts.
    """

    def __init__(
        self, received: Callable[[str], list[int]], lost_position: Callable[[str], int | None]
    ) -> None:
        self._received = received
        self._lost_position = lost_position
        self._sent: defaultdict[str, list[Sent]] = defaultdict(list)

    def observe(self, entry: Entry, event: Event, *, may_be_reentry: bool) -> None:
        """Note the next recorded event."""
        act = act_of(entry, event, may_be_reentry=may_be_reentry)
        if event.source.startswith("/services/") or act.kind == "log-restored":
            return
        owner = owner_of(act.kind, dict(event.data), event)
        year = self._sent[event.subject]
        year.append(Sent(entry.position, act, event.data.TYPE, event.source, owner))
        # Memory must not grow with the years that no receipt puts in question.
        if act.kind == "cycle-closed" and not any(
            one.act.may_be_reentry or self._has_moved(one.act) for one in year
        ):
            year.clear()

    def doubtful_pairs(self, subject: str, restore: Cause) -> list[Pair]:
        """Pair each lost event of *subject* with the nearest one that has, or may have, got ahead of it."""
        lost = [
            self._as_lost(sent, restore)
            for sent in self._sent.get(subject, ())
            if sent.position > restore.kept
            and (self._has_moved(sent.act) or sent.act.signed_ms < restore.restored_ms)
        ]
        pairs = []
        for index, second in enumerate(lost):
            if second.earliest_ms == second.sent.act.rx_ms and second.lost_position is None:
                continue  # It first arrived where the log has it, and so after all that precede it.
            for first in reversed(lost[:index]):
                if not _may_precede(first, second):
                    pairs.append(Pair(first.sent, second.sent, _came_before(second, first)))
                    break
        return pairs

    def _has_moved(self, act: Act) -> bool:
        is_later = latest_arrival(act, self._received) < act.rx_ms
        return is_later or self._lost_position(act.hash) is not None

    def _as_lost(self, sent: Sent, restore: Cause) -> _Lost:
        act = sent.act
        latest_ms = latest_arrival(act, self._received)
        earliest_ms = earliest_arrival(act, self._received)
        if act.rx_ms < min(restore.restored_ms, act.signed_ms + CLOCK_TOLERANCE_MS):
            # The log still has its prompt arrival from before the restore, as for an event that waited in the backup.
            earliest_ms = latest_ms
        return _Lost(sent, earliest_ms, latest_ms, self._lost_position(act.hash))


def _may_precede(first: _Lost, second: _Lost) -> bool:
    return (
        _came_before(first, second)
        or is_chained(first.sent.act, second.sent.act)
        or _commute(first.sent, second.sent)
    )


def _came_before(one: _Lost, other: _Lost) -> bool:
    if one.lost_position is None or other.lost_position is None:
        return one.latest_ms < other.earliest_ms
    # Times alone miss a service that was behind, and positions alone could be of two lost histories.
    return one.lost_position < other.lost_position and one.latest_ms <= other.latest_ms


def _commute(one: Sent, other: Sent) -> bool:
    return one.owner != other.owner and any(
        one.act.kind in group and other.act.kind in group for group in COMMUTING
    )
