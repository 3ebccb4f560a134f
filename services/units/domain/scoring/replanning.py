"""The cross-check plan that is suggested after the members have changed. A checked unit keeps its team."""

from __future__ import annotations

from services.units.domain.event_context import CycleContext
from thidua.contracts import units as u
from thidua.deciding.registry import heirs


def is_plan_stuck(plan: u.CrossCheckPlanned, context: CycleContext) -> bool:
    """Return whether a team that still has a unit to check has lost all of its members."""
    present = _present_scorers(plan, context)
    return any(
        not any(unit in present for unit in team.members)
        and any(unit in present and unit not in context.cycle.checks for unit in team.checks)
        for team in plan.teams
    )


def revised_plan(plan: u.CrossCheckPlanned, context: CycleContext) -> u.CrossCheckPlanned:
    """
    Return the plan adjusted to the current members.

    Current members stay in their teams, and a successor joins its predecessor's team. Each unit is checked by
    the same team as before, or as its predecessor, if possible.
    """
    present, checked = _present_scorers(plan, context), context.cycle.checking_teams

    def successors(units: tuple[str, ...]) -> list[str]:
        found = (heirs(context.registry, unit, context.day) for unit in units)
        return [heir for each in found for heir in each if heir in present]

    crews = {team.team: [unit for unit in team.members if unit in present] for team in plan.teams}
    for team in plan.teams:
        # A team that has checked a unit must remain, so it takes any free member if it has no other.
        for unit in (*successors(team.members), *present):
            is_wanted = unit in successors(team.members) or not crews[team.team]
            is_checked_by_it = checked.get(unit) == team.team
            if is_wanted and not is_checked_by_it and all(unit not in c for c in crews.values()):
                crews[team.team].append(unit)
    checks: dict[str, list[str]] = {team.team: [] for team in plan.teams}
    for unit in context.scored_members:
        before = [team.team for team in plan.teams if unit in successors(team.checks)]
        eligible = [name for name in (*before, *crews) if crews[name] and unit not in crews[name]]
        if (name := checked.get(unit) or next(iter(eligible), "")) in checks:
            checks[name].append(unit)
    teams = tuple(
        team.model_copy(
            update={
                "lead": team.lead if team.lead in crew else crew[0],
                "members": tuple(crew),
                "checks": tuple(checks[team.team]),
            }
        )
        for team in plan.teams
        if (crew := crews[team.team]) and checks[team.team]
    )
    return plan.model_copy(update={"teams": teams or plan.teams})


def _present_scorers(plan: u.CrossCheckPlanned, context: CycleContext) -> tuple[str, ...]:
    planned = (unit for team in plan.teams for unit in team.members)
    scorers = dict.fromkeys(
        (*context.members, *(planned if context.allows_outside_scorers else ()))
    )
    units = context.registry.units
    return tuple(unit for unit in scorers if unit in units and units[unit].exists(context.day))
