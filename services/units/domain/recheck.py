"""
The comparison of a published ranking with the one that the facts now give.

No rule has to know which events affect a ranking: whatever changes it is recorded as ``ranking-rechecked``.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Final

from services.units.domain.event_context import RegistryContext, cycle_context
from services.units.domain.registry.remedies import clusters_with_changed_membership
from services.units.domain.scoring.standings import (
    depends_on_earlier_years,
    ranking_by_facts,
    scoring_version,
)
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import next_year
from thidua.deciding import DerivedEvent, View
from thidua.deciding.evolve import evolve_registry
from thidua.deciding.frozen import replace
from thidua.deciding.offers import NOTHING, hypothetical_event
from thidua.deciding.registry import (
    Frame,
    Registry,
    active_members,
    members_since,
    regulation_in_force,
)
from thidua.deciding.rule_versions import RANKING_LISTS_EVERY_MEMBER_SINCE, RESULTS_RECOUNTED_SINCE
from thidua.deciding.state import registry_of
from thidua_server.rules.topic import only_generated
lazy from services.units.domain.state import Cycle

AWARDED_WITHIN_YEARS: Final = 2
"""How long after a year its awards are expected. Without a limit, each new base salary would load every closed year."""


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The last comparison: the units whose line differs, and the hash of the event that says so, or of the ranking.

    The days of votes and awards and the ``candidates`` for an office tell which changes concern a closed year.
    """

    outdated_units: tuple[str, ...] = ()
    compared_in: str = ""
    ranked_at: datetime | None = field(default=None, compare=False)
    voted_on: frozenset[date] = field(default=frozenset(), compare=False)
    candidates: frozenset[str] = field(default=frozenset(), compare=False)
    awarded_on: frozenset[date] = field(default=frozenset(), compare=False)
    compared_with: list[object] = field(default_factory=list, init=False, repr=False, compare=False)
    """The facts outside this cycle for which ``outdated_units`` was verified; empty in a copy."""


def due_recheck(view: View[Cycle], subject: str, rx: datetime) -> tuple[DerivedEvent, ...]:
    """Return the event that marks an open year's ranking as outdated or as current again, if one is due."""
    if view.version < u.RankingRechecked.SINCE or "/" not in subject:
        return ()
    cycle = view.cycle(subject)
    frame = cycle.frame
    if frame.closed or frame.rulebook is None or not cycle.scoring_closed:
        return ()
    # Cached, because this runs after every event of every service.
    outside = [view.registry(subject), view.version]
    if cycle.compared_with == outside:
        return ()
    now = ranking_now(view, subject, rx)
    due = tuple(_recheck(view, cycle, now, cycle.compared_in))
    if not due and not (now and depends_on_earlier_years(frame.rulebook, now)):
        cycle.compared_with[:] = outside
    return due


def rechecks_of_closed_years(
    context: RegistryContext, follows: tuple[DerivedEvent, ...]
) -> Iterator[DerivedEvent]:
    """
    Yield the marks that an accepted registry event and its derived events put on the rankings of closed years.

    No service watches closed years for due events. Of a ranking's inputs, only the members can still change.
    From judge version 5, the comparison is also recorded if the year's votes or awards may have changed,
    which makes the ballots service compare those.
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
        before, follows_results = view.registry(authority), view.version >= RESULTS_RECOUNTED_SINCE
        regrouped = clusters_with_changed_membership(before, registry)
        amended = _amended_years(before, registry) if follows_results else set()
        # All years are read before any is compared, because loading one from the log restarts the decision.
        cycles = [
            view.cycle(f"{authority}/{cluster}/{year}")
            for cluster in (sorted(registry.clusters) if amended else regrouped)
            for year in (years if cluster in regrouped else sorted(amended))
        ]
        for cycle in cycles:
            if not (cycle.frame.closed and cycle.scoring_closed and cycle.ranking):
                continue
            subject = cycle.frame.subject
            now, marks = ranking_now(after, subject, rx), []
            # A year that was closed under earlier rules is not marked just because the rules changed.
            if now != ranking_now(view, subject, rx):
                marks = [*_recheck(view, cycle, now)]
            if follows_results and not marks and _basis(before, cycle) != _basis(registry, cycle):
                same = u.RankingRechecked(version=cycle.ranking.version, units=cycle.outdated_units)
                marks = [DerivedEvent(same, subject)]
            yield from marks


def _amended_years(before: Registry, after: Registry) -> set[int]:
    """Return the years whose regulation differs between two registries, or the base salary for their awards."""
    old, new = (
        {**{(year, None): one for year, one in each.regulations.items()}, **each.group_regulations}
        for each in (before, after)
    )
    changes = {day for day, _ in set(before.salaries).symmetric_difference(after.salaries)}

    def is_repriced(year: int) -> bool:
        first, last = date(year, 1, 1), date(year + AWARDED_WITHIN_YEARS, 12, 31)
        days = (max(day, first) for day in changes if day <= last)
        return any(before.salary(day) != after.salary(day) for day in days)

    return {key[0] for key in (*old, *new) if is_repriced(key[0]) or old.get(key) != new.get(key)}


def _basis(registry: Registry, cycle: Cycle) -> tuple[object, ...]:
    """Return the facts in *registry* on which a year's votes and awards depend."""
    frame = cycle.frame
    if not cycle.voted_on:
        return ()
    term = Frame(next_year(frame.subject, frame.year + 1))
    members = members_since(registry, frame, date.min)
    return (
        regulation_in_force(registry, frame),
        [registry.organised(frame.cluster, one.year) for one in (frame, term)],
        [registry.salary(day) for day in sorted(cycle.awarded_on)],
        [registry.units[unit].valid_from for unit in members],
        members_since(registry, frame, date.max),
        [
            (
                registry.members(frame.cluster, day),
                active_members(registry, frame, day, RESULTS_RECOUNTED_SINCE),
                members_since(registry, frame, day),
                cycle.candidates.intersection(members_since(registry, term, day)),
            )
            for day in sorted(cycle.voted_on)
        ],
    )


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


def ranking_now(view: View[Cycle], subject: str, rx: datetime) -> u.RankingConsolidatedV3 | None:
    """Return the ranking that the facts give, under the rules of the published one."""
    context = cycle_context(hypothetical_event("", subject, rx, NOTHING), view, rx)
    return ranking_by_facts(context._replace(version=scoring_version(view, subject)))


def _recheck(
    view: View[Cycle], cycle: Cycle, now: u.RankingConsolidatedV3 | None, cause: str = ""
) -> Iterator[DerivedEvent]:
    if cycle.ranking is None or now is None:
        return
    units = _units_that_differ(cycle.ranking, now, lists_all=_lists_every_member(view, cycle))
    if units != cycle.outdated_units:
        rechecked = u.RankingRechecked(version=cycle.ranking.version, units=units)
        yield DerivedEvent(rechecked, cycle.frame.subject, cause)


def is_published_ranking(view: View[Cycle], cycle: Cycle, now: u.RankingConsolidatedV3) -> bool:
    """Return whether *now* is the published ranking, apart from what judge version 4 began to say about unranked units."""
    last = cycle.ranking
    return (
        last is not None
        and last.rulebook == now.rulebook
        # The rows of a ranking that was published in an older event version are of another class.
        and [*map(dict, last.rows)] == [*map(dict, now.rows)]
        and not _units_that_differ(last, now, lists_all=_lists_every_member(view, cycle))
    )


def _lists_every_member(view: View[Cycle], cycle: Cycle) -> bool:
    """Return whether the ranking was made under judge version 4 or later. Its content does not tell if it leaves nobody out."""
    registry = view.registry(cycle.frame.subject)
    root = view.registry(registry.genesis) if registry.genesis else registry
    return cycle.ranked_at is not None and all(
        at <= cycle.ranked_at
        for (service, version), at in root.activated.items()
        if service == "units" and version == RANKING_LISTS_EVERY_MEMBER_SINCE
    )


def _units_that_differ(
    published: u.RankingConsolidatedV3, now: u.RankingConsolidatedV3, *, lists_all: bool
) -> tuple[str, ...]:
    old, new = ranking_lines(published), ranking_lines(now)
    differing = {unit for unit in {*old, *new} if old.get(unit) != new.get(unit)}
    if not lists_all:
        # Before judge version 4, a ranking gave no reasons and did not list the units that had left.
        differing -= {
            unit
            for unit, reason in now.left_out_reasons.items()
            if unit in published.left_out or (reason == "left" and unit not in old)
        }
    return tuple(sorted(differing))


def ranking_lines(ranking: u.RankingConsolidatedV3) -> dict[str, object]:
    """Return what a ranking says about each unit. A ranking is outdated if one of these differs."""
    return {unit: ranking.left_out_reasons.get(unit, "") for unit in ranking.left_out} | {
        row.unit: (row.rank, row.base, row.bonus, row.minus, row.total) for row in ranking.rows
    }


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match data := event.data:
        case u.RankingRechecked():
            return replace(cycle, outdated_units=data.units, compared_in=event.hash)
        case u.RankingConsolidatedV3():
            return replace(cycle, outdated_units=(), compared_in=event.hash, ranked_at=event.rx)
        case b.AwardDecidedV2() | b.AwardDowngraded():
            return replace(cycle, awarded_on=cycle.awarded_on | {data.decided_on})
        case b.BallotOpened(for_year=int()):
            candidates = cycle.candidates.union(data.nominees)
            return replace(cycle, candidates=candidates, voted_on=cycle.voted_on | {event.day})
        case _:
            return replace(cycle, voted_on=cycle.voted_on | {event.day})


TOPIC: Final[Topic[u.RankingRechecked]] = Topic[u.RankingRechecked](
    rules=only_generated(u.RankingRechecked),
    evolve=_evolve,
    follows=(
        u.RankingConsolidatedV3,
        b.ConferenceOpened,
        b.BallotOpened,
        b.TitleAgreed,
        b.AwardDecidedV2,
        b.AwardDowngraded,
    ),
)
