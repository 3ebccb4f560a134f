"""Which members a ranking includes, and why it leaves the others out."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple

from services.units.domain.topic import SharedState
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Registry, cycle_date_range, members_since
from thidua.deciding.rule_versions import (
    CLOSING_DAY_IRRELEVANT_SINCE,
    PARTLY_SCORED_LEAVER_LEFT_OUT_SINCE,
    SCORED_WITHOUT_REGISTRATION_SINCE,
    UNIT_WITHOUT_SHEET_LEFT_OUT_SINCE,
)
lazy from services.units.domain.event_context import CycleContext
lazy from services.units.domain.state import Cycle
lazy from thidua.contracts import Event
lazy from thidua.contracts.topics.scoring import LeftOutReason


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    scored_on: Mapping[str, date] = field(default_factory=dict, compare=False)
    """The earliest date on which each unit was given the cluster's scores; withdrawing them keeps it."""


class Entrants(NamedTuple):
    """The units to rank and the other members; ``reasons`` is empty before judge version 4."""

    ranked: tuple[str, ...]
    left_out: tuple[str, ...]
    reasons: dict[str, LeftOutReason]


def note_scored(cycle: Cycle, before: Cycle, event: Event) -> Cycle:
    """Return *cycle* with the date of *event* noted for each unit whose scores it recorded."""
    if cycle.checks is before.checks:
        return cycle
    days = {
        unit: min(event.day, cycle.scored_on.get(unit, date.max))
        for unit, check in cycle.checks.items()
        if check is not before.checks.get(unit)
    }
    return replace(cycle, scored_on={**cycle.scored_on, **days})


def scored_as_members(registry: Registry, cycle: Cycle) -> frozenset[str]:
    """Return the units that had not left the cluster when they were scored. Leaving later does not undo their year."""
    return frozenset(
        unit
        for unit, day in cycle.scored_on.items()
        if unit in members_since(registry, cycle.frame, day)
    )


def entrants_by_facts(context: CycleContext) -> Entrants:
    """Return whom the year's ranking includes, from judge version 4. No date of entry or of closing matters."""
    registry = context.registry
    cycle = context.cycle
    first, last = cycle_date_range(registry, cycle.frame)
    remaining = members_since(registry, cycle.frame, last)
    leavers = scored_as_members(registry, cycle).difference(remaining)
    staying = {*remaining, *(unit for unit in leavers if not _left_partly_scored(context, unit))}
    members = members_since(registry, cycle.frame, first)
    reasons: dict[str, LeftOutReason] = {}
    for unit in members:
        if unit not in staying:
            reasons[unit] = "left"
        elif _lacks_registration(context, unit):
            reasons[unit] = "not-registered"
        elif unit not in cycle.checks:
            reasons[unit] = "not-scored"
    return Entrants(tuple(unit for unit in members if unit not in reasons), tuple(reasons), reasons)


def _left_partly_scored(context: CycleContext, unit: str) -> bool:
    """Return whether a former member is left out because some of its points are missing, from judge version 11."""
    cycle, rulebook = context.cycle, context.frame.rulebook
    if context.version < PARTLY_SCORED_LEAVER_LEFT_OUT_SINCE or rulebook is None:
        return False
    # The activation must not outdate a published ranking that gives another reason.
    published = cycle.ranking if cycle.scoring_closed else None
    if published is not None and published.left_out_reasons.get(unit) != "left":
        return False
    if unit not in cycle.checks:
        return True
    scores = cycle.verified_scores(rulebook.scoring, unit, context.registry, context.version)
    return any(score.points is None for score in scores.values())


def _lacks_registration(context: CycleContext, unit: str) -> bool:
    cycle = context.cycle
    if cycle.takes_part_in_scoring(unit, context.version):
        return False
    if cycle.is_registration_optional(context.version):
        return cycle.was_left_out_as_unregistered(unit)
    return True


def entrants_at_closing(context: CycleContext) -> tuple[Entrants, list[str]]:
    """Return whom a closing would rank, and the units whose missing scores it has to wait for."""
    cycle, absent = context.cycle, _without_sheet_after_plan(context)
    if context.version < CLOSING_DAY_IRRELEVANT_SINCE:
        ranked = tuple(unit for unit in context.scored_members if unit not in absent)
        left_out = tuple(unit for unit in context.members if unit not in ranked)
        awaited = [unit for unit in ranked or context.members if unit not in cycle.checks]
        return Entrants(ranked, left_out, {}), awaited
    entrants = entrants_by_facts(context)
    if not entrants.ranked:
        expected = context.members
        if context.version >= SCORED_WITHOUT_REGISTRATION_SINCE:
            expected = context.scored_members or expected
        return entrants, [unit for unit in expected if unit not in cycle.checks]
    # A unit that an earlier closing left out does not hold up the next one.
    absent |= set(cycle.ranking.left_out if cycle.ranking else ()) - cycle.sheets.keys()
    unscored = (unit for unit, reason in entrants.reasons.items() if reason == "not-scored")
    taking_part = (unit for unit in unscored if cycle.takes_part_in_scoring(unit, context.version))
    return entrants, [unit for unit in taking_part if unit not in absent]


def entrants_of_next_version(context: CycleContext) -> Entrants:
    """Return whom the ranking includes that replaces the published one while scoring stays closed."""
    ranking = context.cycle.ranking
    if ranking is None or context.version >= CLOSING_DAY_IRRELEVANT_SINCE:
        return entrants_by_facts(context)
    return Entrants(tuple(row.unit for row in ranking.rows), ranking.left_out, {})


def _without_sheet_after_plan(context: CycleContext) -> set[str]:
    """Return the units that had submitted no score sheet when their planned cross-check ended. Judge version 1 waits for them."""
    plan = context.cycle.plan
    if (
        context.version < UNIT_WITHOUT_SHEET_LEFT_OUT_SINCE
        or plan is None
        or context.day <= plan.ends
    ):
        return set()
    return {unit for team in plan.teams for unit in team.checks} - context.cycle.sheets.keys()
