"""
The rules that keep an event from replacing a value that its signer has not seen.

An event that waited, as in an outbox, does not replace a value that was signed after it. An event that names the
entry it ``replaces`` replaces no other.
"""

from datetime import datetime, timedelta
from typing import Any, Final

from thidua.clock import format_ms, to_ms
from thidua.contracts import Scope
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.deciding.judge import Refused, View
from thidua.deciding.rule_versions import (
    LATE_DELIVERY_REFUSED_SINCE,
    LATE_REGISTRY_DELIVERY_REFUSED_SINCE,
    OWN_OLDER_EVENT_REFUSED_SINCE,
)
from thidua.deciding.steps import InForce, Signing, removed_key, step_key
from thidua.refusals import Code
lazy from thidua.contracts import Event, EventData

REPLACEABLE: Final[tuple[type[EventData], ...]] = (
    u.ReportSubmittedV3,
    u.PeriodReportedV2,
    u.ScoreSheetSubmittedV3,
    p.TargetResultReportedV2,
)
"""The submissions that a unit's program and its clerks may each send, and of which only one is in force."""
_REPLACED_WHEN_SENT_AGAIN: Final = frozenset(REPLACEABLE) | {
    kind
    for kind, remedy in REMEDIES.items()
    if isinstance(remedy, Remedy) and remedy.correctable and kind in remedy.superseded_by
}
_CLOCK_STEP: Final = timedelta(minutes=5)
"""How far a signer's clock may be set back between two of its events."""


def check_replacement(event: Event, view: View[Any]) -> Refused | None:
    """Refuse *event* if it would replace or withdraw a newer value, or another one than it names."""
    in_force = _version_in_force(event, view)
    if event.replaces is not None and (in_force is None or in_force.event != event.replaces):
        return Refused(Code.ENTRY_REPLACED)
    is_registry = event.data.SCOPE is Scope.REGISTRY
    if is_registry and view.version < LATE_REGISTRY_DELIVERY_REFUSED_SINCE:
        return None
    if in_force is None or not _supersedes(event):
        return None
    return check_not_overtaken(event, in_force.signing, view)


def replaced_event(event: Event, view: View[Any]) -> str | None:
    """Return the hash of the event that *event* would take out of force, if there is one."""
    in_force = _version_in_force(event, view)
    remedy = REMEDIES.get(type(event.data))
    is_sent_again = isinstance(remedy, Remedy) and type(event.data) in remedy.superseded_by
    if in_force is None or not (is_sent_again or _supersedes(event)):
        return None
    return in_force.event


def check_not_overtaken(event: Event, in_force: Signing | None, view: View[Any]) -> Refused | None:
    """Refuse *event* if it was signed before the value *in_force*."""
    # An event without a key only asks what could be signed now.
    if view.version < LATE_DELIVERY_REFUSED_SINCE or in_force is None or not event.kid:
        return None
    if event.time >= in_force.at:
        return None
    if view.version >= OWN_OLDER_EVENT_REFUSED_SINCE and in_force.at > event.rx:
        # The log's clock has been corrected since, so that time says nothing.
        return None
    if event.kid == in_force.kid and _is_clock_set_back(event, in_force, view):
        return None
    return _overtaken(event, in_force.at)


def check_same_ballot(event: Event, ballot: str, view: View[Any]) -> Refused | None:
    """Refuse a vote from before a restore in a *ballot* from after it, which may have a lost one's name and another question."""
    if view.version < OWN_OLDER_EVENT_REFUSED_SINCE or not event.kid:
        return None
    steps = view.cycle(event.subject).frame.recording.steps
    opening = steps.get((b.BallotOpened.word(), (("ballot", ballot),)))
    if opening is None or opening.signing is None:
        return None
    opened = opening.signing.at
    if any(event.time < restored <= opened for restored in _restore_times(event, view)):
        return _overtaken(event, opened)
    return None


def _overtaken(event: Event, in_force: datetime) -> Refused:
    times = {"given": event.time, "expected": in_force}
    return Refused(Code.NEWER_IN_FORCE, {name: format_ms(to_ms(at)) for name, at in times.items()})


def _restore_times(event: Event, view: View[Any]) -> list[datetime]:
    root = view.registry(view.registry(event.subject).genesis or event.subject)
    return [time for _, time in root.restores]


def _is_clock_set_back(event: Event, in_force: Signing, view: View[Any]) -> bool:
    """
    Return whether *event* follows its own key's value *in_force*, although its time is earlier.

    One key's events arrive in the order of signing, unless a person resends one that a restore has lost.
    """
    if view.version < OWN_OLDER_EVENT_REFUSED_SINCE:
        return True
    may_be_resent = any(event.time < restored for restored in _restore_times(event, view))
    return not may_be_resent and in_force.at - event.time <= _CLOCK_STEP


def _version_in_force(event: Event, view: View[Any]) -> InForce | None:
    """Return the latest version of the item that *event* is about."""
    word, fields = removed_key(event.data) or step_key(event.data)
    if event.data.SCOPE is Scope.REGISTRY:
        return view.registry(event.subject).in_force.get((word, fields))
    if word == u.ReportWithdrawn.word():
        # Undoing a report's withdrawal replaces the report that the withdrawal had restored.
        word = u.ReportSubmittedV3.word()
    step = view.cycle(event.subject).frame.recording.steps.get((word, fields))
    return None if step is None else InForce(step.event, step.signing)


def _supersedes(event: Event) -> bool:
    """Return whether *event* takes its item's earlier version out of force, instead of adding to it."""
    data = event.data
    return (
        data.SCOPE is Scope.REGISTRY
        or event.correction is not None
        or removed_key(data) is not None
        or type(data) in _REPLACED_WHEN_SENT_AGAIN
    )
