"""The decision of which alert each recipient gets, and when. Nothing here performs I/O."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Literal

lazy from services.caretaker.health.problems import Problem


@dataclass(frozen=True, slots=True)
class Incident:
    """
    A problem over time. It is confirmed once it has lasted for the grace period.

    It ends only after it has been absent for as long, so a process that keeps crashing is one incident.
    """

    summary: str
    remedy: str
    since: datetime
    is_confirmed: bool = False
    absent_since: datetime | None = None


Incidents = dict[str, Incident]
"""Incidents by the key of their problem."""


@dataclass(frozen=True, slots=True)
class RecipientState:
    """The incidents that a recipient knows to be open, those that it has yet to hear of, and its last delivery."""

    known: Incidents = field(default_factory=dict)
    unsent: Incidents = field(default_factory=dict)
    delivered_at: datetime | None = None
    noticed: frozenset[str] = frozenset()
    """The keys of the changes of which it has been told."""


@dataclass(frozen=True, slots=True)
class Alert:
    """
    A message to one recipient: all open incidents, and those that have ended since its last message.

    A notice instead lists changes, which are reported once and do not end.
    """

    kind: Literal["problem", "reminder", "recovery", "notice", "test"]
    open: Incidents = field(default_factory=dict)
    ended: Incidents = field(default_factory=dict)


def track_incidents(
    incidents: Mapping[str, Incident], problems: Iterable[Problem], now: datetime, grace: timedelta
) -> Incidents:
    """Return the incidents after a check at *now* that found *problems*."""
    present: Incidents = {}
    for problem in problems:
        earlier = incidents.get(problem.key) or Incident("", "", now)
        is_confirmed = earlier.is_confirmed or _has_elapsed(grace, earlier.since, now)
        present[problem.key] = Incident(
            problem.summary, problem.remedy, earlier.since, is_confirmed
        )
    absent = {
        key: replace(incident, absent_since=incident.absent_since or now)
        for key, incident in incidents.items()
        if key not in present
    }
    recent = {
        key: incident
        for key, incident in absent.items()
        if not _has_elapsed(grace, incident.absent_since or now, now)
    }
    # Processes recover one after another; ending their incidents together makes one message.
    return present | recent | (confirmed(absent) if confirmed(recent) else {})


def confirmed(incidents: Mapping[str, Incident]) -> Incidents:
    return {key: incident for key, incident in incidents.items() if incident.is_confirmed}


def next_alert(
    state: RecipientState, incidents: Mapping[str, Incident], now: datetime, reminder: timedelta
) -> Alert | None:
    """Return the alert that is due for a recipient, if any."""
    current = confirmed(incidents)
    ended = {key: item for key, item in (state.known | state.unsent).items() if key not in current}
    if current.keys() - state.known.keys():
        return Alert("problem", current, ended)
    if ended:
        return Alert("problem" if current else "recovery", current, ended)
    if current and _has_elapsed(reminder, state.delivered_at or now, now):
        return Alert("reminder", current)
    return None


def next_notice(state: RecipientState, changes: Mapping[str, Incident]) -> Alert | None:
    """Return the notice of the changes of which a recipient has not been told, if any."""
    new = {key: change for key, change in changes.items() if key not in state.noticed}
    return Alert("notice", new) if new else None


def after_delivery(state: RecipientState, alert: Alert, now: datetime) -> RecipientState:
    if alert.kind == "notice":
        return replace(state, noticed=state.noticed.union(alert.open))
    return RecipientState(known=alert.open, delivered_at=now, noticed=state.noticed)


def after_failure(state: RecipientState, alert: Alert) -> RecipientState:
    """Remember the undelivered incidents, so that the recipient hears of them even if they end first."""
    if alert.kind == "notice":
        return state
    new = {key: incident for key, incident in alert.open.items() if key not in state.known}
    return replace(state, unsent=state.unsent | new)


def _has_elapsed(period: timedelta, since: datetime, now: datetime) -> bool:
    # A clock that was set back is itself a problem, and must not postpone the alert.
    return abs(now - since) >= period
