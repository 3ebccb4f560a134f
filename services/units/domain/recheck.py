"""
The comparison of a published ranking with the one that the facts now give.

No rule has to know which events affect a ranking: whatever changes it is recorded as ``ranking-rechecked``.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import TYPE_CHECKING, Final

from services.units.domain.event_context import RegistryContext, cycle_context
from services.units.domain.registry.remedies import clusters_with_changed_membership
from services.units.domain.scoring.entrants import FROM_FACTS_SINCE
from services.units.domain.scoring.standings import last_year_as_chair_by_unit, ranking_by_facts
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event
from thidua.contracts import units as u
from thidua.deciding import Own, View, role_required
from thidua.deciding.evolve import evolve_registry
from thidua.deciding.frozen import replace
from thidua.deciding.offers import NOTHING, said
from thidua.deciding.registry import Registry
from thidua.deciding.state import registry_of

if TYPE_CHECKING:
    from services.units.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """The last comparison: the units whose line differs, and the hash of the event that says so, or of the ranking."""

    outdated_units: tuple[str, ...] = ()
    compared_in: str = ""
    ranked_at: datetime | None = field(default=None, compare=False)
    compared_with: list[object] = field(default_factory=list, init=False, repr=False, compare=False)
    """The facts outside this cycle for which ``outdated_units`` was verified; empty in a copy."""


def due_recheck(view: View[Cycle], subject: str, rx: datetime) -> tuple[Own, ...]:
    """Return the event that marks an open year's ranking as outdated or as current again, if one is due."""
    if view.version < u.RankingRechecked.SINCE or "/" not in subject:
        return ()
    cycle = view.cycle(subject)
    frame = cycle.frame
    if frame.closed or frame.rulebook is None or not cycle.scoring_closed:
        return ()
    # Cached, because this runs after every event of every service.
    chairs = last_year_as_chair_by_unit(frame, frame.rulebook, view)
    outside = [view.registry(subject), view.version, chairs]
    if cycle.compared_with == outside:
        return ()
    due = tuple(_recheck(view, cycle, _ranking_now(view, subject, rx), cycle.compared_in))
    if not due:
        cycle.compared_with[:] = outside
    return due


def rechecks_of_closed_years(context: RegistryContext, follows: tuple[Own, ...]) -> Iterator[Own]:
    """
    Yield the marks that an accepted registry event and its derived events put on the rankings of closed years.

    The service does not watch closed years for due events. Of their inputs, only the members can still change.
    """
    if context.version < u.RankingRechecked.SINCE:
        return
    view, rx = context.view, context.rx
    changed: dict[str, Registry] = {}
    copies = (
        context.event._replace(data=own.data, subject=own.subject, correction=None)
        for own in follows
    )
    for event in (context.event, *copies):
        registry = changed.get(event.subject) or view.registry(event.subject)
        changed[event.subject] = evolve_registry(registry, event)
    after = _ViewAfter(view, changed, view.version)
    for authority, registry in changed.items():
        years = sorted({*registry.regulations, *(year for year, _ in registry.group_regulations)})
        for cluster in clusters_with_changed_membership(view.registry(authority), registry):
            for subject in (f"{authority}/{cluster}/{year}" for year in years):
                cycle = view.cycle(subject)
                if cycle.frame.closed and cycle.scoring_closed:
                    now = _ranking_now(after, subject, rx)
                    # A year that was closed under earlier rules is not marked just because the rules changed.
                    if now != _ranking_now(view, subject, rx):
                        yield from _recheck(view, cycle, now)


@dataclass(frozen=True)
class _ViewAfter:
    """A view in which some registries are replaced."""

    before: View[Cycle]
    changed: Mapping[str, Registry]
    version: int

    def registry(self, subject: str) -> Registry:
        return self.changed.get(registry_of(subject)) or self.before.registry(subject)

    def cycle(self, subject: str) -> Cycle:
        return self.before.cycle(subject)


def _ranking_now(view: View[Cycle], subject: str, rx: datetime) -> u.RankingConsolidatedV3 | None:
    return ranking_by_facts(cycle_context(said("", subject, rx, NOTHING), view, rx))


def _recheck(
    view: View[Cycle], cycle: Cycle, now: u.RankingConsolidatedV3 | None, cause: str = ""
) -> Iterator[Own]:
    if cycle.ranking is None or now is None:
        return
    units = _units_that_differ(cycle.ranking, now, lists_all=_lists_every_member(view, cycle))
    if units != cycle.outdated_units:
        rechecked = u.RankingRechecked(version=cycle.ranking.version, units=units)
        yield Own(rechecked, cycle.frame.subject, cause)


def _lists_every_member(view: View[Cycle], cycle: Cycle) -> bool:
    """Return whether the ranking was made under judge version 4 or later. Its content does not tell if it leaves nobody out."""
    registry = view.registry(cycle.frame.subject)
    root = view.registry(registry.genesis) if registry.genesis else registry
    return cycle.ranked_at is not None and all(
        at <= cycle.ranked_at
        for (service, version), at in root.activated.items()
        if service == "units" and version == FROM_FACTS_SINCE
    )


def _units_that_differ(
    published: u.RankingConsolidatedV3, now: u.RankingConsolidatedV3, *, lists_all: bool
) -> tuple[str, ...]:
    old, new = _lines(published), _lines(now)
    differing = {unit for unit in {*old, *new} if old.get(unit) != new.get(unit)}
    if not lists_all:
        # Before judge version 4, a ranking gave no reasons and did not list the units that had left.
        differing -= {
            unit
            for unit, reason in now.left_out_reasons.items()
            if unit in published.left_out or (reason == "left" and unit not in old)
        }
    return tuple(sorted(differing))


def _lines(ranking: u.RankingConsolidatedV3) -> dict[str, object]:
    return {unit: ranking.left_out_reasons.get(unit, "") for unit in ranking.left_out} | {
        row.unit: (row.rank, row.base, row.bonus, row.minus, row.total) for row in ranking.rows
    }


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    if isinstance(event.data, u.RankingRechecked):
        return replace(cycle, outdated_units=event.data.units, compared_in=event.hash)
    return replace(cycle, outdated_units=(), compared_in=event.hash, ranked_at=event.rx)


TOPIC: Final = Topic(
    (u.RankingRechecked,),
    decide=lambda data, _context: role_required(data.ROLES, frozenset()),
    evolve=_evolve,
    follows=(u.RankingConsolidatedV3,),
)
