"""What a history has led to, compared with the log's: its derived events, and its standing versions of items."""

from collections import defaultdict, deque
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, Final

from thidua.audit.repair.comparison import FieldDifference, find_differences
from thidua.audit.repair.differences import Difference, OtherResult, OtherVersion
from thidua.audit.repair.judges import NO_HASH, Judges
from thidua.audit.repair.log_tail import LogTail, Series, series_of
from thidua.contracts.ballots import VoteCast
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.contracts.units import DeadlineExtended
lazy from thidua.contracts import Event
lazy from thidua.deciding.state import Folded

_RESTATED: Final = {
    "eligibility-determined": "rows",
    "ranking-rechecked": "units",
    "result-rechecked": "cause",
}
"""
The derived events that restate a result whenever its facts have changed, each with the field that has its finding.

A busy service restates it once for several changes, so only the last statement counts.
"""


class Results:
    """
    A comparer of a replayed history with the log *tail*, whose states are *folds*. It calls *report* with each difference.

    The log's services get the time until *end* to record what is due, as the replayed ones do.
    """

    def __init__(
        self,
        tail: LogTail,
        folds: Mapping[str, Folded[Any]],
        end: datetime,
        report: Callable[[Difference], None],
    ) -> None:
        self._tail = tail
        self._report = report
        self._restated: dict[Series, Event] = {}
        self._unmatched: defaultdict[Series, deque[int | Event]] = defaultdict(deque)
        """The log's derived events that the replay has not reached: a position, or an event that was due at the end."""
        for series, positions in tail.derived.items():
            self._unmatched[series].extend(positions)
        self._replayed_items: dict[tuple[str, ...], str] = {}
        self._logged_items: dict[tuple[str, ...], str] = {}
        Judges({name: fold.copy() for name, fold in folds.items()}, self._note_due).run_until(end)

    def compare_derived(self, would: Event) -> str:
        """Compare the replay's next derived event with the log's, and return the hash that it has there."""
        if would.data.word() in _RESTATED:
            self._restated[series_of(would)] = would
            return NO_HASH
        if not (waiting := self._unmatched[series_of(would)]):
            self._report(OtherResult(would, None))
            return NO_HASH
        has = self._read(waiting.popleft())
        if fields := _compare_content(would, has):
            self._report(OtherResult(would, has, fields))
        return has.hash

    def note_replayed(self, event: Event) -> None:
        """Note a publisher's event that the replay has recorded."""
        _note_item(event, self._replayed_items)

    def note_logged(self, event: Event) -> None:
        """Note a publisher's event that the log has recorded."""
        _note_item(event, self._logged_items)

    def compare_end(self) -> None:
        """Compare everything else, once the replay has reached the end."""
        left = [
            self._read(place)
            for (_, word, *_), waiting in self._unmatched.items()
            for place in waiting
            if word not in _RESTATED
        ]
        for event in sorted(left, key=lambda event: event.rx):
            self._report(OtherResult(None, event))
        for item, last_hash in self._replayed_items.items():
            logged_hash = self._logged_items.get(item, last_hash)
            # An event that the log lacks has been reported already.
            if logged_hash == last_hash or last_hash not in self._tail.by_hash:
                continue
            would = self._read(self._tail.by_hash[last_hash].position)
            has = self._read(self._tail.by_hash[logged_hash].position)
            if fields := _compare_content(would, has):
                self._report(OtherVersion(would, has, fields))
        for series in dict.fromkeys([*self._restated, *self._unmatched]):
            if field := _RESTATED.get(series[1] or ""):
                self._compare_last_statements(series, field)

    def _compare_last_statements(self, series: Series, field: str) -> None:
        would = self._restated.get(series)
        waiting = self._unmatched[series]
        has = self._read(waiting[-1]) if waiting else None
        findings = [(one and getattr(one.data, field)) or None for one in (would, has)]
        if fields := tuple(find_differences(findings[0], findings[1], (field,))):
            self._report(OtherResult(would, has, fields))

    def _note_due(self, event: Event) -> str:
        self._unmatched[series_of(event)].append(event)
        return event.hash

    def _read(self, place: int | Event) -> Event:
        event = self._tail.event_at(place) if isinstance(place, int) else place
        assert event is not None  # noqa: S101 - the tail has indexed it by its data
        return event


def _note_item(event: Event, last_hashes: dict[tuple[str, ...], str]) -> None:
    """Note that *event* is the last statement of its item, if a later event of its type can replace it."""
    data = event.data
    remedy = REMEDIES.get(type(data))
    if isinstance(data, VoteCast):
        last_hashes[event.subject, data.word(), data.ballot, event.unit or ""] = event.hash
    elif isinstance(remedy, Remedy) and (remedy.correctable or isinstance(data, DeadlineExtended)):
        key = (str(getattr(data, name)) for name in remedy.key)
        last_hashes[event.subject, data.word(), *key] = event.hash


def _compare_content(would: Event, has: Event) -> tuple[FieldDifference, ...]:
    stated = find_differences(would.stated, has.stated, ("stated",))
    return (*find_differences(would.data, has.data), *stated)
