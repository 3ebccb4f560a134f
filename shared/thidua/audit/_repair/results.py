"""What a history has led to, compared with the log's: its derived events, its standing versions of items, and its states."""

from __future__ import annotations

from collections import defaultdict, deque
from itertools import chain, islice
from typing import TYPE_CHECKING, Any, Final

from thidua.audit._repair.comparison import RESTATED, find_differences
from thidua.audit._repair.differences import (
    DifferenceFoundError,
    OtherResult,
    OtherState,
    OtherVersion,
)
from thidua.audit._repair.judges import NO_HASH, Judges
from thidua.audit._repair.log_tail import series_of
from thidua.clock import local_day
from thidua.contracts.remedies import REMEDIES, Remedy

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from datetime import date, datetime

    from thidua.audit._repair.comparison import FieldDifference
    from thidua.audit._repair.log_tail import LogTail, Series
    from thidua.contracts import Event
    from thidua.deciding.state import Folded

MOST_FIELDS: Final = 3
"""The number of differing fields that a finding names."""


class Results:
    """
    A comparer of a replayed history with the log *tail*, whose states are *folds*. Its methods raise :class:`DifferenceFoundError`.

    The log's services get the time until *end* to record what is due, as the replayed ones do.
    """

    def __init__(self, tail: LogTail, folds: Mapping[str, Folded[Any]], end: datetime) -> None:
        self._tail = tail
        self._arrivals: set[date] = set()
        self._unmatched: defaultdict[Series, deque[int | Event]] = defaultdict(deque)
        """The log's derived events that the replay has not reached: a position, or an event that was due at the end."""
        for series, positions in tail.derived.items():
            self._unmatched[series].extend(positions)
        self._replayed_items: dict[tuple[str, ...], str] = {}
        self._logged_items: dict[tuple[str, ...], str] = {}
        self._log = Judges({name: fold.copy() for name, fold in folds.items()}, self._note_due)
        self._log.run_until(end)

    def note_arrival(self, moment: datetime) -> None:
        """Note a time that the states may hold in one history, and not in the other."""
        self._arrivals.update((moment, local_day(moment)))

    def compare_derived(self, would: Event) -> str:
        """Compare the replay's next derived event with the log's, and return the hash that it has there."""
        if would.data.word() in RESTATED:
            self.note_arrival(would.rx)
            return NO_HASH
        if not (waiting := self._unmatched[series_of(would)]):
            raise DifferenceFoundError(OtherResult(would, None, None))
        position, has = self._read(waiting.popleft())
        if fields := _compare_content(would, has):
            raise DifferenceFoundError(OtherResult(would, has, position, fields))
        if would.rx != has.rx:
            self.note_arrival(would.rx)
            self.note_arrival(has.rx)
        return has.hash

    def note_replayed(self, event: Event) -> None:
        """Note a publisher's event that the replay has recorded."""
        _note_item(event, self._replayed_items)

    def note_logged(self, event: Event) -> None:
        """Note a publisher's event that the log has recorded."""
        _note_item(event, self._logged_items)

    def compare_end(self, replay: Judges) -> None:
        """Compare everything else, once the *replay* has reached the end."""
        left = [
            self._read(waiting[0])
            for (_, word, _, _), waiting in self._unmatched.items()
            if waiting and word not in RESTATED
        ]
        if left:
            position, has = min(left, key=lambda pair: pair[0] or self._tail.size + 1)
            raise DifferenceFoundError(OtherResult(None, has, position))
        # The judges keep only what later decisions need, and so not, for example, the text of a report.
        for item, last_hash in self._replayed_items.items():
            if self._logged_items[item] == last_hash:
                continue
            would = self._recorded_event(last_hash)
            has = self._recorded_event(self._logged_items[item])
            if fields := _compare_content(would, has):
                raise DifferenceFoundError(OtherVersion(would, has, fields))
        for service, subject, would_state, has_state in self._pair_states(replay):
            differences = find_differences(would_state, has_state, self._arrivals)
            if fields := tuple(islice(differences, MOST_FIELDS)):
                raise DifferenceFoundError(OtherState(service, subject, fields))

    def _pair_states(self, replay: Judges) -> Iterator[tuple[str, str, object, object]]:
        # Every service has the same registries.
        for authority in {**replay.registries, **self._log.registries}:
            would = replay.folds["units"].registry(authority)
            has = self._log.folds["units"].registry(authority)
            yield "units", authority, would, has
        for service, fold in replay.folds.items():
            logged = self._log.folds[service]
            for subject in sorted({*fold.subjects(), *logged.subjects()}):
                yield service, subject, fold.cycle(subject), logged.cycle(subject)

    def _note_due(self, event: Event) -> str:
        self._unmatched[series_of(event)].append(event)
        self.note_arrival(event.rx)
        return event.hash

    def _read(self, place: int | Event) -> tuple[int | None, Event]:
        if not isinstance(place, int):
            return None, place
        event = self._tail.event_at(place)
        assert event is not None  # noqa: S101 - the tail has indexed it by its data
        return place, event

    def _recorded_event(self, name: str) -> Event:
        return self._read(self._tail.by_hash[name].position)[1]


def _note_item(event: Event, last_hashes: dict[tuple[str, ...], str]) -> None:
    """Note that *event* is the last statement of its item, if a later event of its type can replace it."""
    remedy = REMEDIES.get(type(event.data))
    if isinstance(remedy, Remedy) and remedy.correctable:
        key = (str(getattr(event.data, name)) for name in remedy.key)
        last_hashes[event.subject, event.data.word(), *key] = event.hash


def _compare_content(would: Event, has: Event) -> tuple[FieldDifference, ...]:
    differences = chain(
        find_differences(would.data, has.data),
        find_differences({"stated": would.stated}, {"stated": has.stated}),
    )
    return tuple(islice(differences, MOST_FIELDS))
