"""The required and optional tasks of a unit or authority, derived from the events that it may submit now."""

import hashlib
from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import partial
from math import inf
from typing import Any, Final, NamedTuple

from services.ballots import queries as ballots
from services.portal.core.ledger.base_salary import with_new_salary_required
from services.units import queries as units
from thidua.clock import local_day
from thidua.contracts import SERVICES, EventData, service_of
from thidua.contracts.declared import ABOUT, BY_WORD
from thidua.contracts.units import ClusterOrganised, UnitRegisteredV2
from thidua.deciding import duties
from thidua.deciding.offers import Offer, offers
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.deciding import Judge, View

_SCOPE_BY_NAME: Final[dict[str, str]] = {}
"""The scopes of the tasks listed so far. A task's name is a hash of its subject, so an entry never becomes stale."""
_MAX_REMEMBERED_SCOPES: Final = 100_000


class OriginalEvent(NamedTuple):
    """A recorded event that is to be corrected or withdrawn, with its source document and stated date if it has them."""

    position: int
    data: EventData
    document: str | None = None
    stated: str | None = None


@dataclass(frozen=True, slots=True)
class Task:
    """
    An event that a unit or authority may submit now.

    Its ``name`` stays the same until the event is submitted. ``until`` is the deadline, or ``None`` if there
    is none.
    """

    name: str
    source: str
    offer: Offer
    until: datetime | None
    original: OriginalEvent | None = None
    """The recorded event that the task corrects or withdraws."""
    is_due: bool = False
    """Whether the progress board expects the task now, even if it has no deadline."""
    represented: str | None = None
    """The unit on whose behalf ``source`` records the event, or the authority if it records its own decision from paper."""
    season: date | None = None
    """The first day of the task's season, while that day has not come."""
    blocks: tuple[Task, ...] = ()
    """The user's tasks that depend on this one now."""

    @property
    def is_asked(self) -> bool:
        """Whether the task is required, and its season has come."""
        return self.offer.is_required and self.season is None

    @property
    def onbehalfof(self) -> str | None:
        """The unit on whose behalf the task is done, or ``None`` if the user acts for itself."""
        return None if self.source == f"/authorities/{self.represented}" else self.represented

    @property
    def is_correction(self) -> bool:
        """Whether the task corrects an earlier event by publishing it again with different values."""
        return self.original is not None and self.original.data.word() == self.event_name

    @property
    def event_name(self) -> str:
        """The short name of the event type, such as ``pledge-signed``."""
        return self.offer.data.word()

    @property
    def scope(self) -> str:
        """The cycle or registry under which the task is listed."""
        data, subject = self.offer.data, self.offer.subject
        if isinstance(data, ClusterOrganised):
            return f"{subject}/{data.cluster}/{data.year}"
        return subject

    @property
    def last_day(self) -> date | None:
        """The last full day for submission; ``None`` if the deadline is a time of day or there is none."""
        return duties.last_day(self.offer.due)

    def is_late(self, now: datetime) -> bool:
        """Return whether the deadline has passed."""
        return self.until is not None and self.until <= now


def publisher_source_uri(ledger: Ledger, code: str) -> str | None:
    """Return the event ``source`` (publisher identifier) for a unit or authority code, or ``None`` if it is unknown."""
    return duties.source_of(next(iter(ledger.folds.values())), code)


def available_tasks(
    ledger: Ledger,
    source: str,
    at: datetime,
    scope: str | None = None,
    event: str | None = None,
    *,
    only: Callable[[Offer], bool] = lambda _: True,
    services: Container[str] = SERVICES,
) -> tuple[Task, ...]:
    """
    Return the tasks available to *source* at a given time, required tasks first and ordered by deadline.

    If *scope* is given, only the tasks of that cycle or registry are computed. A registry task that concerns
    one cluster counts as a task of that cluster's cycle. Always pass a scope for an authority, which may have
    hundreds of cycles. If *event* gives the short name of an event type, tasks of other types may be left
    out. The function *only* selects actions before they are judged, which costs more than building them.
    Only the given *services* are asked.
    """

    def is_wanted(offer: Offer) -> bool:
        return ABOUT[offer.data.TYPE].is_task and event in {None, offer.data.word()} and only(offer)

    folds = ledger.folds.values()
    scopes = [scope] if scope else duties.subjects_of(next(iter(folds)), source, local_day(at))
    kind = BY_WORD.get(event or "")
    service = service_of(kind.TYPE) if kind else None
    judges = [
        (fold, _limit_candidates(fold.judge, is_wanted, scoped=bool(scope), kind=kind))
        for fold in folds
        if service in {None, fold.judge.service} and fold.judge.service in services
    ]
    actions = [
        with_new_salary_required(ledger, offer, local_day(at))
        for subject in scopes
        for fold, judge in judges
        for offer in offers(judge, fold.view(), subject, source, at)
    ]
    return _actions_to_tasks(source, actions)


def task_of_offer(source: str, offer: Offer) -> Task:
    """Return the task in which *source* publishes an offered event."""
    name = _task_name(offer)
    if offer.data.word() == UnitRegisteredV2.word():
        # These fields suit only one ministry's departments, so the form keeps their defaults.
        offer = replace(offer, asked=offer.asked - {"kind", "province"})
    return Task(name, source, offer, duties.over_at(offer.due))


def _actions_to_tasks(source: str, actions: Iterable[Offer]) -> tuple[Task, ...]:
    found = sort_by_urgency(
        task_of_offer(source, offer) for offer in actions if ABOUT[offer.data.TYPE].is_task
    )
    if len(_SCOPE_BY_NAME) > _MAX_REMEMBERED_SCOPES:
        _SCOPE_BY_NAME.clear()
    _SCOPE_BY_NAME.update({task.name: task.scope for task in found})
    return found


def sort_by_urgency(unordered: Iterable[Task]) -> tuple[Task, ...]:
    """
    Return the tasks with the required ones first, by deadline, and the undated ones after those.

    A task stands before whatever it blocks, and after all others until its season.
    """

    def urgency_key(task: Task) -> tuple[bool, bool, float, bool, bool]:
        deadlines = (one.until.timestamp() for one in (task, *task.blocks) if one.until)
        return (
            not task.offer.is_required,
            task.season is not None,
            min(deadlines, default=inf),
            not task.blocks,
            not task.is_due,
        )

    return tuple(sorted(unordered, key=urgency_key))


def cached_task_scope(name: str) -> str | None:
    """Return the cycle or registry of the task with this name, or ``None`` if this process has not listed that task yet."""
    return _SCOPE_BY_NAME.get(name)


def _limit_candidates(
    judge: Judge[Any],
    is_wanted: Callable[[Offer], bool],
    *,
    scoped: bool,
    kind: type[EventData] | None = None,
) -> Judge[Any]:
    """
    Return a copy of a service's decision rules (*judge*) that suggests only the actions for which *is_wanted* is true.

    If *scoped* is true, the registry actions that concern a cluster are listed under that cluster's cycle.
    If only one event type is wanted, passing it as *kind* avoids building most of the others.
    """
    candidates = judge.offers
    if scoped and judge.service == units.JUDGE.service:
        candidates = units.available_actions_in_scope
    elif kind and judge.service == ballots.JUDGE.service:
        candidates = partial(ballots.available_actions, kind=kind)

    def wanted_candidates(
        view: View[Any], scope: str, source: str, at: datetime
    ) -> Iterator[Offer]:
        return filter(is_wanted, candidates(view, scope, source, at))

    return replace(judge, offers=wanted_candidates)


def newly_available_tasks(before: Iterable[Task], after: Iterable[Task]) -> tuple[Task, ...]:
    """Return the tasks that are available after an event but were not before it."""
    earlier_names = {task.name for task in before}
    return tuple(task for task in after if task.name not in earlier_names)


def task_name(event: str, subject: str, fixed_fields: Mapping[str, object]) -> str:
    """Return a task name made of the event type and a short hash of the subject and fixed fields."""
    fields = (f"{name}={value}" for name, value in fixed_fields.items())
    digest = hashlib.sha256("\0".join((subject, *fields)).encode()).hexdigest()
    return f"{event}.{digest[:8]}"


def _task_name(offer: Offer) -> str:
    fixed_fields = {name: value for name, value in offer.data if name not in offer.asked}
    return task_name(offer.data.word(), offer.subject, fixed_fields)
