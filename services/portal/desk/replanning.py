"""The cross-checks after a merger: where a team has nobody left, its plan is owed anew, with the units that took over."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.desk.trial import try_event
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.deciding.offers import Offer
from thidua.deciding.registry import heirs

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence
    from datetime import datetime

    from services.portal.desk.ledger import Ledger


def with_plans_anew(
    ledger: Ledger, source: str, offers: Sequence[Offer], at: datetime
) -> Iterator[Offer]:
    """
    *offers*, before them a duty to plan again for each year in which a unit waits for a team that is gone.

    The judge's own offer is the plan that stands, which it refuses after a merger, or two new teams, which it refuses once
    one of the former has checked anybody.
    """
    anew = {}
    for subject in dict.fromkeys(one.subject for one in offers if "/" in one.subject):
        plan = _planned(ledger, subject, at)
        if plan is not None and try_event(ledger, source, subject, plan, at).refused is None:
            asked = frozenset(u.CrossCheckPlanned.model_fields)
            anew[subject] = Offer(plan, subject, asked, owed=True)
    yield from anew.values()
    for one in offers:
        if one.subject not in anew or not isinstance(one.data, u.CrossCheckPlanned):
            yield one


def _planned(ledger: Ledger, subject: str, at: datetime) -> u.CrossCheckPlanned | None:
    """The plan of a year with heirs in their units' places; ``None`` while every unit has a team that can check it."""
    plan, checked = ledger.cross_checks(subject)
    authority, cluster, _ = subject.split("/")
    registry, day = ledger.registry(authority), local_day(at)
    members = registry.members(cluster, day)
    if plan is None or not any(_is_stuck(team, members, checked) for team in plan.teams):
        return None
    took_over = {}
    for unit in {one for team in plan.teams for one in (*team.members, *team.checks)}:
        found = [heir for heir in heirs(registry, unit, day) if heir in members]
        if len(found) == 1:
            took_over[unit] = found[0]
    return plan.model_copy(update={"teams": _teams(plan.teams, checked, members, took_over)})


def _is_stuck(team: u.Team, members: Collection[str], checked: Mapping[str, str]) -> bool:
    waiting = (unit for unit in team.checks if unit in members and unit not in checked)
    return not any(unit in members for unit in team.members) and any(waiting)


def _teams(
    teams: Sequence[u.Team],
    checked: Mapping[str, str],
    members: Collection[str],
    took_over: Mapping[str, str],
) -> tuple[u.Team, ...]:
    """Whoever is in a team stays there, an heir comes to its unit's; each unit is checked by its team, else by another."""
    crews = {team.team: [unit for unit in team.members if unit in members] for team in teams}
    placed = {unit for crew in crews.values() for unit in crew}
    for team in teams:
        for unit in team.members:
            heir = took_over.get(unit)
            if heir is not None and heir not in placed:
                crews[team.team].append(heir)
                placed.add(heir)
    checks: dict[str, list[str]] = {team.team: [] for team in teams}
    wanted = [
        (took_over[unit], team.team) for team in teams for unit in team.checks if unit in took_over
    ]
    for unit in dict.fromkeys(unit for unit, _ in wanted):
        own = [team for one, team in wanted if one == unit]
        able = [name for name in (*own, *crews) if crews[name] and unit not in crews[name]]
        if name := checked.get(unit, next(iter(able), "")):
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
