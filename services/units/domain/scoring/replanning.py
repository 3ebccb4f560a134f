"""The cross-check plans that are suggested, at first and after the members have changed. A checked unit keeps its team."""

from services.units.domain.event_context import CycleContext
from thidua.contracts import units as u
from thidua.deciding.offers import free_name
from thidua.deciding.registry import heirs


def needs_new_plan(context: CycleContext) -> bool:
    """Return whether a member that takes part cannot be scored until the chair makes or revises the plan."""
    cycle = context.cycle
    unscored = set(context.scored_members) - cycle.checks.keys()
    if cycle.plan is None:
        return bool(unscored) and not context.allows_agreed_scores
    planned = {unit for team in cycle.plan.teams for unit in team.checks}
    return bool(unscored - planned) or _is_plan_stuck(cycle.plan, context)


def first_plan(context: CycleContext) -> u.CrossCheckPlanned | None:
    """Return a plan in which two teams check each other's units, or ``None`` if nobody can be checked."""
    # Those who take part are divided first, so that no team depends on members that have not answered.
    taking_part = context.scored_members
    half = len(taking_part) // 2
    first = list(taking_part[:half])
    second = list(taking_part[half:])
    for unit in context.members:
        if unit not in taking_part:
            min(first, second, key=len).append(unit)
    to_check = _units_to_check(context)
    teams = []
    for number, (crew, others) in enumerate(((first, second), (second, first)), 1):
        checks = tuple(unit for unit in others if unit in to_check)
        if crew and checks:
            name = f"doan-{number}"
            teams.append(u.Team(team=name, lead=crew[0], members=tuple(crew), checks=checks))
    if not teams:
        return None
    return u.CrossCheckPlanned(teams=tuple(teams), starts=context.day, ends=context.day)


def _units_to_check(context: CycleContext) -> list[str]:
    """Return the members that a plan may cover. Those without a sheet are included, so that a later one needs no new plan."""
    return [unit for unit in context.members if context.cycle.can_be_scored(unit, context.version)]


def _is_plan_stuck(plan: u.CrossCheckPlanned, context: CycleContext) -> bool:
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
    # A single team cannot check its own members, so the others form a second one.
    free = [unit for unit in present if all(unit not in crew for crew in crews.values())]
    if len(crews) == 1 and free:
        crews[free_name("doan", crews)] = free
    checks: dict[str, list[str]] = {name: [] for name in crews}
    for unit in _units_to_check(context):
        before = [team.team for team in plan.teams if unit in successors(team.checks)]
        eligible = [name for name in (*before, *crews) if crews[name] and unit not in crews[name]]
        if (name := checked.get(unit) or next(iter(eligible), "")) in checks:
            checks[name].append(unit)
    leads = {team.team: team.lead for team in plan.teams if team.lead in crews[team.team]}
    teams = tuple(
        u.Team(
            team=name,
            lead=leads.get(name, crew[0]),
            members=tuple(crew),
            checks=tuple(checks[name]),
        )
        for name, crew in crews.items()
        if crew and checks[name]
    )
    return plan.model_copy(update={"teams": teams or plan.teams})


def _present_scorers(plan: u.CrossCheckPlanned, context: CycleContext) -> tuple[str, ...]:
    planned = (unit for team in plan.teams for unit in team.members)
    scorers = dict.fromkeys(
        (*context.members, *(planned if context.allows_outside_scorers else ()))
    )
    units = context.registry.units
    return tuple(unit for unit in scorers if unit in units and units[unit].exists(context.day))
