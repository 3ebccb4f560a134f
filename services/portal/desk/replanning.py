"""Replanning of cross-checks when a merger leaves a team without members."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.desk.dry_run import try_event
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.deciding.offers import Offer
from thidua.deciding.registry import heirs

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence
    from datetime import datetime

    from services.portal.desk.ledger import Ledger


def with_cross_check_replanning_actions(
    ledger: Ledger, source: str, offers: Sequence[Offer], at: datetime
) -> Iterator[Offer]:
    """
    Yield the available actions, adding one to plan new cross-check teams if a merger has left a team empty.

    The added action comes first. It is needed because both plans that the units service suggests would be
    refused. The existing plan is refused after a merger. The default plan of two new teams is refused once
    any unit has been checked.
    """
    revised = {}
    for subject in dict.fromkeys(offer.subject for offer in offers if "/" in offer.subject):
        plan = _revised_cross_check_plan(ledger, subject, at)
        if plan is not None and try_event(ledger, source, subject, plan, at).refused is None:
            asked = frozenset(u.CrossCheckPlanned.model_fields)
            revised[subject] = Offer(plan, subject, asked, owed=True)
    yield from revised.values()
    for offer in offers:
        if offer.subject not in revised or not isinstance(offer.data, u.CrossCheckPlanned):
            yield offer


def _revised_cross_check_plan(
    ledger: Ledger, subject: str, at: datetime
) -> u.CrossCheckPlanned | None:
    """
    Return the cross-check plan with merged units replaced by their successors.

    Return ``None`` if the plan does not need to change.
    """
    plan, checked = ledger.cross_check_plan_and_teams(subject)
    registry, day = ledger.registry(subject.partition("/")[0]), local_day(at)
    members = tuple(
        unit for unit in ledger.members(subject, day) if registry.units[unit].exists(day)
    )
    if plan is None or not any(
        _is_team_unable_to_finish(team, members, checked) for team in plan.teams
    ):
        return None
    successors = {}
    for unit in {code for team in plan.teams for code in (*team.members, *team.checks)}:
        candidates = [heir for heir in heirs(registry, unit, day) if heir in members]
        if len(candidates) == 1:
            successors[unit] = candidates[0]
    return plan.model_copy(
        update={"teams": _rebuild_teams(plan.teams, checked, members, successors)}
    )


def _is_team_unable_to_finish(
    team: u.Team, members: Collection[str], checked: Mapping[str, str]
) -> bool:
    waiting = (unit for unit in team.checks if unit in members and unit not in checked)
    return not any(unit in members for unit in team.members) and any(waiting)


def _rebuild_teams(
    teams: Sequence[u.Team],
    checked: Mapping[str, str],
    members: Collection[str],
    successors: Mapping[str, str],
) -> tuple[u.Team, ...]:
    """
    Return the cross-check teams adjusted for mergers.

    Current members stay in their teams, and a successor joins its predecessor's team. Each unit is checked by
    the same team as before if possible.
    """
    crews = {team.team: [unit for unit in team.members if unit in members] for team in teams}
    placed = {unit for crew in crews.values() for unit in crew}
    for team in teams:
        for unit in team.members:
            heir = successors.get(unit)
            if heir is not None and heir not in placed:
                crews[team.team].append(heir)
                placed.add(heir)
    checks: dict[str, list[str]] = {team.team: [] for team in teams}
    wanted = [
        (successors[unit], team.team)
        for team in teams
        for unit in team.checks
        if unit in successors
    ]
    for unit in dict.fromkeys(unit for unit, _ in wanted):
        previous_teams = [team for code, team in wanted if code == unit]
        eligible = [
            name for name in (*previous_teams, *crews) if crews[name] and unit not in crews[name]
        ]
        if name := checked.get(unit, next(iter(eligible), "")):
            checks[name].append(unit)
    return tuple(
        team.model_copy(
            update={
                "lead": team.lead if team.lead in crew else crew[0],
                "members": tuple(crew),
                "checks": tuple(checks[team.team]),
            }
        )
        for team in teams
        if (crew := crews[team.team]) and checks[team.team]
    )
