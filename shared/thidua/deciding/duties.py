"""A publisher's tasks and available actions across all services and years, ordered by deadline."""

from collections.abc import Collection, Iterator
from datetime import date, datetime, timedelta
from typing import Any, Final

from thidua.clock import end_of_local_day, local_day, start_of_local_day
from thidua.deciding.offers import Offer, offers
lazy from thidua.contracts.base import Deadline
lazy from thidua.deciding.registry import Registry
lazy from thidua.deciding.state import Folded

YEARS: Final = 2
"""Number of years for which a past cycle is still checked: its awards are decided a year later and corrected after that."""
_DAY: Final = timedelta(days=1)


def everything(folds: Collection[Folded[Any]], source: str, at: datetime) -> tuple[Offer, ...]:
    """
    Return every action that the publisher *source* can take at time *at*, required tasks first.

    *folds* holds the current state of each service.
    """
    actions = [
        offer
        for subject in subjects_of(next(iter(folds)), source, local_day(at))
        for fold in folds
        for offer in offers(fold.judge, fold.view(), subject, source, at)
    ]
    return tuple(sorted(actions, key=_sort_key_by_urgency))


def source_of(fold: Folded[Any], code: str) -> str | None:
    """Return the event ``source`` of a unit or authority code, or ``None`` if the code is unknown."""
    authorities = _list_authorities(fold)
    if code in authorities:
        return f"/authorities/{code}"
    known = any(code in fold.registry(authority).units for authority in authorities)
    return f"/units/{code}" if known else None


def subjects_of(fold: Folded[Any], source: str, day: date) -> Iterator[str]:
    """
    Yield the event subjects in which the publisher *source* may have something to do on *day*.

    The subjects are its authority's registry and the cluster years (cycles) that concern it.
    """
    for authority in _list_authorities(fold):
        clusters = _clusters_of_source(fold.registry(authority), source)
        if clusters is None:
            continue
        yield authority
        outside = _allows_outside_scorers(fold.registry(authority))
        for subject in sorted(fold.subjects(), reverse=True):
            owner, cluster, year = subject.split("/")
            if owner != authority or int(year) < day.year - YEARS:
                continue
            if cluster in clusters or (outside and _is_planned_scorer(fold, subject, source)):
                yield subject


def _allows_outside_scorers(registry: Registry) -> bool:
    regulations = (*registry.regulations.values(), *registry.group_regulations.values())
    return any(regulation.outside_scorers for regulation in regulations)


def _is_planned_scorer(fold: Folded[Any], subject: str, source: str) -> bool:
    """Return whether *source* is in a cross-check team of the cycle. Only the units service's state has the plan."""
    plan = fold.cycle(subject).plan if fold.judge.service == "units" else None
    unit = source.removeprefix("/units/")
    return plan is not None and any(unit in team.members for team in plan.teams)


def over_at(due: Deadline | datetime | None) -> datetime | None:
    """Return the moment at which the deadline *due* expires, or ``None`` if there is no deadline."""
    if due is None or isinstance(due, datetime):
        return due
    return start_of_local_day(due.date) if due.kind == "before" else end_of_local_day(due.date)


def last_day(due: Deadline | datetime | None) -> date | None:
    """
    Return the last day on which the deadline *due* is still met.

    Return ``None`` if there is no deadline, or if it is an exact time rather than a day.
    """
    expiry = None if isinstance(due, datetime) else over_at(due)
    return None if expiry is None else local_day(expiry) - _DAY


def _list_authorities(fold: Folded[Any]) -> tuple[str, ...]:
    """Return the log's authorities, starting with the one that initialised it; empty before genesis."""
    founder = fold.root_authority
    return tuple(dict.fromkeys((founder, *fold.registry(founder).authorities))) if founder else ()


def _clusters_of_source(registry: Registry, source: str) -> Collection[str] | None:
    """
    Return the clusters that concern the publisher *source*, or ``None`` if the publisher is unknown.

    For an authority, these are all its clusters. For a unit, they are the clusters of the unit and of its
    predecessors.
    """
    if source == f"/authorities/{registry.authority}":
        return registry.clusters
    unit = registry.units.get(source.removeprefix("/units/"))
    if unit is None:
        return None
    codes = {unit.code, *unit.predecessors}
    return {membership.cluster for membership in registry.memberships if membership.unit in codes}


def _sort_key_by_urgency(offer: Offer) -> tuple[bool, float]:
    expiry = over_at(offer.due)
    return not offer.is_required, float("inf") if expiry is None else expiry.timestamp()
