"""
The replay of the history that would have been: the backup's entries, the lost events at their first arrival, and the rest.

The lost events' services record each derived event as soon as it is due. Afterwards they do so when the log's
did, because a real service can be late, and then decides by a later state.
"""

from collections import deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any, NamedTuple

from thidua.audit.repair.citations import cited_position, translate
from thidua.audit.repair.differences import (
    Difference,
    OtherResult,
    OtherTarget,
    UnexplainedDecision,
    find_other_decision,
)
from thidua.audit.repair.judges import Judges
from thidua.audit.repair.log_tail import Logged, LogTail, content_of, is_derived
from thidua.audit.repair.results import Results
from thidua.audit.spilling_fold import SWEEP_INTERVAL, SpillingFold
from thidua.client.receipts import hash_in
from thidua.clock import from_ms
from thidua.contracts.units import LogRestored
from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.log.entry import Entry, read_entry
from thidua.refusals import Code
lazy from thidua.audit.repair.lost_events import Branch, FirstArrival
lazy from thidua.audit.repair.reentries import Reentries
lazy from thidua.contracts import Event
lazy from thidua.deciding.state import Folded


class Gap(NamedTuple):
    """The lost positions between two receipts. The replay's derived events fill all but ``unexplained`` of them."""

    first: int
    last: int
    unexplained: int


@dataclass(slots=True)
class Replayed:
    """A replay's first ``difference``, and by an event's hash its entry (``returned``) and its deadline (``last_days``)."""

    difference: Difference | None = None
    later_results: list[OtherResult] = field(default_factory=list)
    """The results that differ after that. A small loss in one restore must not hide an election in the next."""
    follows_gap: bool = False
    """Whether a gap precedes the difference or, if there is none, the end."""
    gaps: list[Gap] = field(default_factory=list)
    returned: dict[str, Logged] = field(default_factory=dict)
    last_days: dict[str, date | None] = field(default_factory=dict)
    position: int = 0
    """The entry that the replay has reached."""
    failure: dict[str, object] | None = None


class Replay:
    """One replay of the lost *branches* and the log's *tail*, whose final states are *folds*. It fills in *outcome*."""

    def __init__(
        self,
        branches: Sequence[Branch],
        tail: LogTail,
        folds: Mapping[str, Folded[Any]],
        reentries: Reentries,
        outcome: Replayed,
    ) -> None:
        self._branches = deque(branches)
        self._first_branch = branches[0]
        self._tail = tail
        self._reentries = reentries
        self._end = from_ms(max(tail.end_ms, *(one.rx_ms for one in branches[-1].arrivals)))
        self._results = Results(tail, folds, self._end, self._report)
        self._folds = {name: SpillingFold(fold.judge) for name, fold in folds.items()}
        self._judges = Judges(self._folds, self._results.compare_derived)
        self._outcome = outcome
        self._new_hashes: dict[str, str] = {}

    def run(self, delayed: Sequence[Event]) -> None:
        """Replay the history. The *delayed* events were not lost, but their deadlines are needed too."""
        for position, raw in self._tail.tiles.entries(0, self._tail.kept):
            entry = read_entry(position, raw)
            self._sweep(entry)
            if entry.is_recorded:
                self._judges.apply(recorded_event(entry))
        for entry, event in self._tail.read():
            while self._branches and self._branches[0].kept < entry.position:
                self._replay_branch(self._branches.popleft())
                for one in delayed:
                    self._note_last_day(one)
            self._sweep(entry)
            if event is not None:
                self._replay_entry(entry, event)
        self._judges.run_until(self._end)
        self._results.compare_end()

    def _report(self, difference: Difference | None) -> None:
        if self._outcome.difference is None:
            self._outcome.difference = difference
        elif isinstance(difference, OtherResult):
            # Other later differences may only be consequences of the first.
            self._outcome.later_results.append(difference)

    def _note_last_day(self, event: Event) -> None:
        if not self._outcome.last_days.get(event.hash):
            self._outcome.last_days[event.hash] = self._judges.find_last_day(event)

    def _sweep(self, entry: Entry) -> None:
        self._outcome.position = entry.position
        if entry.position % SWEEP_INTERVAL == 0:
            for fold in self._folds.values():
                fold.sweep(from_ms(entry.rx_ms))

    def _replay_branch(self, branch: Branch) -> None:
        filled = known = branch.kept
        derived_before = self._judges.derived_count
        first_hashes = {arrival.position: arrival.hash for arrival in branch.arrivals}
        for arrival in branch.arrivals:
            self._judges.run_until(from_ms(arrival.rx_ms))
            filled += self._judges.derived_count - derived_before + 1
            derived_before = self._judges.derived_count
            if arrival.position is not None and arrival.position > filled:
                gap = Gap(known + 1, arrival.position - 1, arrival.position - filled)
                self._outcome.gaps.append(gap)
                self._outcome.follows_gap |= not self._outcome.difference
                filled = arrival.position
            known = arrival.position or known
            if arrival.event is not None and arrival.refusal != Code.DUPLICATE_ID:
                position = self._locate_cited_entry(arrival.event, branch.kept, first_hashes)
                self._replay_lost_event(arrival, arrival.event, position, branch)
            self._judges.run_until(from_ms(arrival.rx_ms))

    def _locate_cited_entry(
        self, event: Event, kept: int, first_hashes: Mapping[int | None, str]
    ) -> int | None:
        """Return where the log has the entry whose position a lost event cites, if it cites one."""
        cited = cited_position(event)
        if cited is None or cited <= kept:
            return cited
        target = self._outcome.returned.get(first_hashes.get(cited, ""))
        resent = self._tail.by_hash.get(event.hash)
        if target is None or (resent is not None and target.position != cited):
            self._report(OtherTarget(event, cited))
            return cited
        return target.position

    def _replay_lost_event(
        self, arrival: FirstArrival, event: Event, cited: int | None, branch: Branch
    ) -> None:
        event, payload = translate(event, arrival.payload, self._new_hashes, cited)
        logged = self._tail.by_hash.get(arrival.hash)
        self._note_last_day(event)
        refusal, standing = self._decide_with_reentry(event, content_of(payload), logged)
        # A later branch did not see the events that the first one lost.
        is_known = arrival.position is not None and branch is self._first_branch
        if is_known and refusal != arrival.refusal:
            self._report(UnexplainedDecision(event, arrival.refusal, refusal))
        self._report(find_other_decision(event, refusal, standing))
        if standing is not None:
            self._outcome.returned[arrival.hash] = standing

    def _replay_entry(self, entry: Entry, event: Event) -> None:
        if entry.by == GENESIS or (entry.is_recorded and isinstance(event.data, LogRestored)):
            self._judges.apply(event)
            return
        if is_derived(entry, event):
            self._judges.wake(judged_by(entry), event.subject, event.rx)
            return
        if entry.is_recorded:
            self._results.note_logged(event)
        logged = self._tail.by_hash[hash_in(entry)]
        if logged.hash in self._reentries.taken or logged.refusal == Code.DUPLICATE_ID:
            return
        refusal, standing = self._decide_with_reentry(event, logged.content, logged)
        self._report(find_other_decision(event, refusal, standing))
        if standing is not None and standing is not logged:
            self._outcome.returned[logged.hash] = standing

    def _decide_with_reentry(
        self, event: Event, content: bytes, logged: Logged | None
    ) -> tuple[str | None, Logged | None]:
        """
        Judge an event whose own entry is *logged*. Return its refusal, and the entry that stands for it.

        If the log lacks or refused an event that the replay records, its office may have entered it again.
        """
        reentry = None
        if logged is None or logged.refusal is not None:
            reentry = self._reentries.find(content, event.rx, logged)
        if reentry is None:
            return self._decide(event), logged
        # Later events then know it by the same hash in both histories.
        if (refusal := self._decide(event._replace(hash=reentry.hash))) is not None:
            return refusal, logged
        self._reentries.take(reentry)
        self._new_hashes[event.hash] = reentry.hash
        return None, reentry

    def _decide(self, event: Event) -> str | None:
        refusal = self._judges.decide(event)
        if refusal is None:
            self._results.note_replayed(event)
        return refusal
