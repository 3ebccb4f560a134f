"""
Whether an event that was resent after a restore has the effect that it had when it was first received.

Later entries can change the answer, such as an extension or a ranking, so it is given only at the end of the log.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from itertools import pairwise
from typing import TYPE_CHECKING, Any, NamedTuple

from thidua.audit._caveats import short_type
from thidua.audit._lost_order import owner_of
from thidua.audit._result_order import ResultOrder
from thidua.audit._timing_review import changes_days_late
from thidua.clock import from_ms, to_ms
from thidua.contracts import units as u
from thidua.deciding._rule_versions import POINTS_COMPUTED_SINCE, REPORTS_OF_ONE_DAY_EQUAL_SINCE
from thidua.deciding.log_index import judged_by

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from thidua.contracts import Event
    from thidua.deciding.state import Folded
    from thidua.log.entry import Entry


class _Place(NamedTuple):
    """Where and when the log has an event."""

    position: int
    rx_ms: int
    hash: str
    kid: str


@dataclass(slots=True)
class _Watched:
    """A recorded event, and those of its possible first arrivals that have made no difference so far."""

    entry: Entry
    event: Event
    same_at: set[int]
    preceding: tuple[_Place, ...]
    """The earlier events that it may have replaced."""
    is_settled: bool = False


@dataclass(slots=True)
class _Year:
    items: dict[tuple[str, ...], dict[str, _Place]] = field(default_factory=dict)
    tie_steps: dict[int, list[str]] = field(default_factory=dict)
    reports: list[tuple[u.ReportSubmittedV3, _Watched]] = field(default_factory=list)


class Effects:
    """An observer of recorded events. *received* gives the times at which the door signed for an event or its original."""

    def __init__(
        self, folds: Mapping[str, Folded[Any]], received: Callable[[str], list[int]]
    ) -> None:
        self._folds = folds
        self._received = received
        self._order = ResultOrder(received)
        self._years: defaultdict[str, _Year] = defaultdict(_Year)
        self._watched: dict[str, _Watched] = {}

    def observe(self, entry: Entry, event: Event, originals: Sequence[str]) -> None:
        """Note the next recorded event, which has the same content as the kept *originals*."""
        year = self._years[event.subject]
        place = _Place(entry.position, entry.rx_ms, event.hash, event.kid)
        self._order.observe(entry, event, may_be_reentry=bool(originals))
        self._observe_results(year, entry, event)
        if event.source.startswith("/services/") and not self._received(event.hash):
            return
        item = year.items.setdefault(_item_of(event), {})
        of_originals = {ms for name in originals for ms in self._received(name)}
        if times := of_originals.union(self._received(event.hash)):
            watched = _Watched(entry, event, times, tuple(item.values()))
            self._watched[event.hash] = watched
            if isinstance(event.data, u.ReportSubmittedV3):
                year.reports.append((event.data, watched))
            else:
                self._compare_days_late(watched)
        # Of a key's events the latest also arrived last, unless it stands for an original.
        item[event.hash if of_originals else event.kid] = place

    def finish(self) -> None:
        """Judge the reports that no ranking has used yet."""
        for year in self._years.values():
            self._settle_unranked_reports(year)

    def is_same(
        self, name: str, received_ms: int, kept: int, *, is_reentered: bool = False
    ) -> bool:
        """Return whether the recorded event *name* had the same effect at *received_ms*, before a restore to entry *kept*."""
        watched = self._watched.get(name)
        if watched is None or received_ms not in watched.same_at:
            return False
        # A key's chain keeps its resent events in order, but not what is entered again.
        replaces_later_event = any(
            self._first_arrival(other) > received_ms
            for other in watched.preceding
            if is_reentered or other.kid != watched.event.kid
        )
        return not replaces_later_event and self._order.is_unchanged(
            watched.entry, watched.event, received_ms, kept, is_reentered=is_reentered
        )

    def _first_arrival(self, place: _Place) -> int:
        return min([place.rx_ms, *self._received(place.hash)])

    def _observe_results(self, year: _Year, entry: Entry, event: Event) -> None:
        data = event.data
        if isinstance(data, u.RulebookAdoptedV5):
            year.tie_steps[data.version] = [rule.by for rule in data.ties]
        elif isinstance(data, u.RankingConsolidatedV3):
            tied = _tied_until_report_date(data, year.tie_steps.get(data.rulebook, []))
            for report, watched in year.reports:
                self._settle(report, watched, could_tie=report.unit in tied)
        elif short_type(data.TYPE) == "cross-check-recorded":
            if _judge_version(entry) < POINTS_COMPUTED_SINCE:
                # These versions fixed the points for punctuality at the cross-check.
                for _, watched in year.reports:
                    self._compare_days_late(watched)
        elif isinstance(data, u.CycleClosed):
            # The state of a closed year, with its deadlines, is put to rest.
            self._settle_unranked_reports(year)
            year.items.clear()

    def _settle_unranked_reports(self, year: _Year) -> None:
        could_tie = not year.tie_steps or any(
            "report-date" in steps for steps in year.tie_steps.values()
        )
        for report, watched in year.reports:
            if not watched.is_settled:
                self._settle(report, watched, could_tie=could_tie)

    def _settle(self, report: u.ReportSubmittedV3, watched: _Watched, *, could_tie: bool) -> None:
        watched.is_settled = True
        event = watched.event
        if event.correction is not None and event.onbehalfof is None:
            return  # A unit's own correction keeps the report's date.
        self._compare_days_late(watched)
        if not could_tie or report.kind != "yearly":
            return
        if _judge_version(watched.entry) < REPORTS_OF_ONE_DAY_EQUAL_SINCE:
            watched.same_at &= {to_ms(event.rx)}
        watched.same_at = {
            ms for ms in watched.same_at if event._replace(rx=from_ms(ms)).day == event.day
        }

    def _compare_days_late(self, watched: _Watched) -> None:
        fold = self._folds.get(judged_by(watched.entry))
        watched.same_at = {
            ms for ms in watched.same_at if not changes_days_late(fold, watched.event, from_ms(ms))
        }


def _judge_version(entry: Entry) -> int:
    return int(entry.by.partition("/")[2])


def _item_of(event: Event) -> tuple[str, ...]:
    """Return a name that is shared by the events of a year that can replace or withdraw each other."""
    kind = short_type(event.data.TYPE)
    fields = dict(event.data)
    if kind.endswith("-event-withdrawn"):
        kind = short_type(fields["event"])
        fields = fields["item"]
    elif kind == "report-withdrawn":
        kind = "report-submitted"
    period = fields.get("kind") if kind == "report-submitted" else ""
    return str(fields.get("ballot") or kind), owner_of(kind, fields, event), str(period)


def _tied_until_report_date(ranking: u.RankingConsolidatedV3, steps: list[str]) -> set[str]:
    """Return the units that neither the total nor a step before the report's date separates from a neighbour."""
    if "report-date" not in steps:
        return set()
    earlier = {None, *steps[: steps.index("report-date")]}
    tied: set[str] = set()
    for above, row in pairwise(ranking.rows):
        if row.tie not in earlier:
            tied.update((above.unit, row.unit))
    return tied
