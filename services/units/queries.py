"""The typed interface through which other services read the units service's state."""

from collections.abc import Iterable
from datetime import datetime
from decimal import Decimal
from typing import NamedTuple, TypeAlias

from services.units.domain import JUDGE, Cycle
from services.units.domain.event_context import CycleContext, cycle_context
from services.units.domain.keys.invitations import needs_confirmation
from services.units.domain.offers import available_actions_in_scope
from services.units.domain.reports import deadlines_in_force
from services.units.domain.scoring.entrants import entrants_at_closing
from services.units.domain.scoring.score_checks import verified_scores
from services.units.domain.scoring.standings import rank, scoring_version
from services.units.domain.year import is_registration_needed
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import CrossCheckPlanned, RankingConsolidatedV3, RankingRechecked
from thidua.deciding.offers import NOTHING, hypothetical_event
from thidua.deciding.registry import Frame
from thidua_server.rules.joining import joining_days
from thidua_server.rules.opaque_state import OpaqueState, unwrap
from thidua_server.rules.points import (
    Exemption,
    Reporting,
    Score,
    computed_points,
    points_of,
    sum_for_unit,
)
lazy from services.units.domain.scoring.adjustments import Adjustment
lazy from thidua.contracts import Event
lazy from thidua.contracts.classes import ClassesAdopted
lazy from thidua.contracts.rulebook import CriterionV3
lazy from thidua.deciding.state import Folded

__all__ = [
    "JUDGE",
    "Standings",
    "State",
    "UnitPoints",
    "adopted_classes",
    "available_actions_in_scope",
    "awaits_approval",
    "classes_by_unit",
    "counted_scores",
    "criteria_in_use",
    "cross_check_plan",
    "cross_check_teams_by_unit",
    "exemptions",
    "is_ranking_outdated",
    "is_scoring_closed",
    "needs_confirmation",
    "needs_registration",
    "prescribed_points",
    "published_ranking",
    "scored_units",
    "standings",
    "unit_points",
    "years_affected",
]

State: TypeAlias = OpaqueState["Cycle"]


class Standings(NamedTuple):
    """A provisional ranking, and each ranked unit's score by criterion; its ``points`` are ``None`` if it is missing."""

    ranking: RankingConsolidatedV3
    scores: dict[str, dict[str, Score]]


def standings(
    state: State, subject: str, at: datetime, draft: Iterable[Event] = ()
) -> Standings | None:
    """
    Return the ranking that closing would calculate at the time *at*, or ``None`` if there is no rulebook.

    The events of *draft* are applied to a copy of the state without being judged. Missing points count as
    zero, and open protests, claims and disputes are ignored.
    """
    drafted = unwrap(state).branch()
    drafted.apply_all(draft)
    context = _build_cycle_context(drafted, subject, at)
    rulebook = context.frame.rulebook
    if rulebook is None:
        return None
    entrants, _ = entrants_at_closing(context)
    scores = {unit: verified_scores(context, unit) for unit in entrants.ranked}
    return Standings(rank(context, rulebook, entrants), scores)


def deducted_points(state: State, subject: str, unit: str) -> Decimal:
    """Return the points that the authority has deducted from a unit."""
    deductions = unwrap(state).cycle(subject).deductions
    return sum((points for (owner, _), points in deductions.items() if owner == unit), Decimal(0))


class UnitPoints(NamedTuple):
    """A unit's points so far; ``verified`` is ``None`` before its cross-check, and ``adjustments`` are keyed by name."""

    self_score: Decimal
    verified: Decimal | None
    bonus: Decimal
    minus: Decimal
    adjustments: dict[str, Adjustment]


def unit_points(state: State, subject: str, unit: str) -> UnitPoints:
    """Return a unit's self-assessed points, verified points, bonuses and penalties in a cycle."""
    fold = unwrap(state)
    cycle, version = fold.cycle(subject), fold.version()
    own, verified = Decimal(0), None
    if cycle.frame.rulebook is not None:
        table, marks = cycle.frame.rulebook.scoring, cycle.sheets.get(unit, {})
        own = sum_for_unit(table, unit, {code: mark.points for code, mark in marks.items()})
        if unit in cycle.checks:
            scores = counted_scores(state, subject, unit)
            verified = sum_for_unit(table, unit, points_of(scores))
    return UnitPoints(
        own,
        verified,
        cycle.adjusted_points(unit, "bonus", version),
        cycle.adjusted_points(unit, "minus", version),
        {name: item for (owner, name), item in cycle.adjustments.items() if owner == unit},
    )


def counted_scores(state: State, subject: str, unit: str) -> dict[str, Score]:
    """Return the score that counts for each criterion that the cluster has scored for *unit*."""
    fold = unwrap(state)
    cycle = fold.cycle(subject)
    if cycle.frame.rulebook is None or unit not in cycle.checks:
        return {}
    registry = fold.view().registry(subject)
    return cycle.verified_scores(
        cycle.frame.rulebook.scoring, unit, registry, scoring_version(fold.view(), subject)
    )


def criteria_in_use(state: State, subject: str) -> set[str]:
    """Return the codes of the criteria under which points or protests are recorded."""
    return unwrap(state).cycle(subject).criteria_in_use()


def prescribed_points(
    state: State, subject: str, unit: str, line: CriterionV3, value: Decimal | None
) -> Decimal | None:
    """Return the points that a criterion gives *unit* for the date of its report or for a measured *value*."""
    fold = unwrap(state)
    cycle = fold.cycle(subject)
    if cycle.frame.rulebook is None:
        return None
    return computed_points(
        cycle.frame.rulebook.scoring, line, value, reporting(state, subject, unit)
    )


def reporting(state: State, subject: str, unit: str) -> Reporting:
    """Return the days of a unit's reports, with the facts that turn them into points."""
    view = unwrap(state).view()
    return view.cycle(subject).reporting(
        unit, view.registry(subject), scoring_version(view, subject)
    )


def exemptions(state: State, subject: str) -> list[Exemption]:
    """Return the exemptions of new members that the cycle's next ranking would apply."""
    view = unwrap(state).view()
    cycle = view.cycle(subject)
    registry = view.registry(subject)
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return []
    return [
        exemption
        for unit in joining_days(registry, cycle.frame)
        for exemption in cycle.reporting(unit, registry, view.version).exemptions(rulebook, unit)
    ]


def years_affected(before: State, after: State, subject: str) -> list[str]:
    """Return *subject* if it is a year, and its authority's other years whose new members or their deadlines differ."""
    old = unwrap(before).view().registry(subject)
    new = unwrap(after).view().registry(subject)
    years = set()
    if parse_subject(subject).is_cycle:
        years.add(subject)
    if old is new:
        return sorted(years)
    ruled = {*new.regulations, *(year for year, _ in new.group_regulations)}
    # A school year is named after the calendar year in which it begins.
    candidates = {
        f"{new.authority}/{membership.cluster}/{year}"
        for membership in (*old.memberships, *new.memberships)
        for year in ruled & {membership.valid_from.year - 1, membership.valid_from.year}
    }
    for frame in map(Frame, candidates):
        joined = joining_days(new, frame)
        is_redated = joined and deadlines_in_force(old, frame) != deadlines_in_force(new, frame)
        if is_redated or joined != joining_days(old, frame):
            years.add(frame.subject)
    return sorted(years)


def published_ranking(state: State, subject: str) -> RankingConsolidatedV3 | None:
    """Return the cycle's latest ranking, even if scoring was reopened since."""
    return unwrap(state).cycle(subject).ranking


def adopted_classes(state: State, subject: str) -> ClassesAdopted | None:
    """Return the cycle's performance classes, or ``None`` if it has none."""
    return unwrap(state).cycle(subject).classes


def classes_by_unit(state: State, subject: str) -> dict[str, str]:
    """Return each unit's performance class, by a decision or else by its published total."""
    cycle = unwrap(state).cycle(subject)
    ranking = published_ranking(state, subject)
    if cycle.classes is None or ranking is None:
        return dict(cycle.classed)
    reached = {row.unit: name for row in ranking.rows if (name := cycle.classes.reached(row.total))}
    return {**reached, **cycle.classed}


def is_ranking_outdated(state: State, subject: str, at: datetime) -> bool:
    """Return whether scoring is closed, and the facts give a ranking other than the published one."""
    fold = unwrap(state)
    cycle, due = fold.cycle(subject), JUDGE.due(fold.view(), subject, at)
    compared = [own.data.units for own in due if isinstance(own.data, RankingRechecked)]
    return cycle.scoring_closed and bool(compared[0] if compared else cycle.outdated_units)


def awaits_approval(state: State, subject: str, unit: str, adjustment: str) -> bool:
    """Return whether an officer gave its own unit this bonus, and no second party has approved it."""
    return (unit, adjustment) in unwrap(state).cycle(subject).unapproved_bonuses()


def is_scoring_closed(state: State, subject: str) -> bool:
    """Return whether the cycle's scoring is closed."""
    return unwrap(state).cycle(subject).scoring_closed


def cross_check_plan(state: State, subject: str) -> CrossCheckPlanned | None:
    """Return the cycle's cross-check plan, or ``None`` if there is none yet."""
    return unwrap(state).cycle(subject).plan


def cross_check_teams_by_unit(state: State, subject: str) -> dict[str, str]:
    """Return, for each unit that has been cross-checked, the team that checked it."""
    return unwrap(state).cycle(subject).checking_teams


def scored_units(state: State, subject: str) -> set[str]:
    """Return the units that have scored themselves or have been scored."""
    cycle = unwrap(state).cycle(subject)
    return {*cycle.sheets, *cycle.checks}


def needs_registration(state: State, subject: str, at: datetime) -> bool:
    """Return whether a member that does not register now may lose its eligibility or its cross-check."""
    return is_registration_needed(_build_cycle_context(unwrap(state), subject, at))


def _build_cycle_context(state: Folded[Cycle], subject: str, at: datetime) -> CycleContext:
    context = cycle_context(hypothetical_event("", subject, at, NOTHING), state.view(), at)
    return context._replace(version=scoring_version(context.view, subject))
