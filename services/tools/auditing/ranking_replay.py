"""The entries at which a year's facts came to give another ranking, found by replaying them through the units' judge."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from services.units.domain import JUDGE
from services.units.domain.recheck import ranking_lines, ranking_now
from thidua.contracts import units as u
from thidua.deciding.state import Folded
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent
lazy from services.units.domain.state import Cycle


class RankingChange(NamedTuple):
    """
    The ``ranking`` that the facts gave after the entry at ``position``, and the ``units`` whose lines that changed.

    ``cause`` is that entry, or the office's event from which a service derived it. Without ``units``, it reopened scoring.
    """

    position: int
    cause: RecordedEvent[Any]
    units: frozenset[str]
    ranking: u.RankingConsolidatedV3


def replay_ranking(facts: CycleEvents) -> Iterator[RankingChange]:
    """Yield each change that followed the year's first ranking."""
    cycle = facts.cycle
    fold: Folded[Cycle] = Folded(JUDGE)
    inputs: set[str] = set()
    lines = None
    for one in facts.with_other_years():
        was_closed = fold.cycle(cycle).scoring_closed
        changed = fold.apply(one.event)
        if fold.cycle(cycle).ranking is None or (inputs and inputs.isdisjoint(changed)):
            continue
        inputs = set()
        ranking = ranking_now(fold.view(inputs), cycle, one.event.rx)
        if ranking is None:
            continue
        before, lines = lines, ranking_lines(ranking)
        if before is None:
            continue
        units = frozenset(unit for unit in {*before, *lines} if before.get(unit) != lines.get(unit))
        if units or (was_closed and not fold.cycle(cycle).scoring_closed):
            yield RankingChange(one.position, _signed_cause(facts, one), units, ranking)


def _signed_cause(facts: CycleEvents, event: RecordedEvent[Any]) -> RecordedEvent[Any]:
    while event.event.source.startswith("/services/"):
        cause = facts.find_by_hash(event.event.cause)
        if cause is None:
            break
        event = cause
    return event
