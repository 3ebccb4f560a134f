"""The withdrawals that a service derives when the dispute of a record is upheld, from judge version 4."""

from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, Final

from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_type
from thidua.deciding.frozen import replace
from thidua.deciding.judge import DerivedEvent, Judge, Refused, View
from thidua.deciding.offers import hypothetical_event
lazy from thidua.contracts import EventData
lazy from thidua.deciding.recording_state import UpheldDispute
lazy from thidua.deciding.steps import StepKey

_WITHDRAWALS: Final = {
    "units": u.CycleEventWithdrawn,
    "ballots": b.BallotEventWithdrawn,
    "pledges": p.PledgeEventWithdrawn,
}

Removal = Callable[["EventData", View[Any], str, datetime], tuple[DerivedEvent, ...]]
"""A function that returns the events that carry out a withdrawal in a cycle, or none if it has to wait."""


def withdrawal_of(service: str, key: StepKey, reason: str) -> EventData | None:
    """Return the event that takes the item *key* out of force, or ``None`` if it can only be replaced."""
    kind, item = key[0], dict(key[1])
    if kind == u.ReportSubmittedV3.word():
        return u.ReportWithdrawn.model_validate({**item, "reason": reason})
    if kind == b.VoteRecorded.word():
        kind = b.BallotOpened.word()
    withdrawal = _WITHDRAWALS[service](event=kind, item=item, reason=reason)
    return withdrawal if withdrawn_event_type(withdrawal) else None


def remove_as_authority(
    judge: Judge[Any], data: EventData, view: View[Any], subject: str, rx: datetime
) -> tuple[DerivedEvent, ...]:
    """Return the events of a withdrawal, or none until *judge* would accept it from the authority."""
    source = f"/authorities/{view.registry(subject).authority}"
    judgement = judge.judge(hypothetical_event(source, subject, rx, data), view, rx)
    return (
        () if isinstance(judgement, Refused) else (DerivedEvent(data, subject), *judgement.follows)
    )


def derived_withdrawals(
    service: str,
    remove: Removal,
    upheld: Mapping[str, UpheldDispute],
    view: View[Any],
    subject: str,
    rx: datetime,
) -> tuple[DerivedEvent, ...]:
    """Return the events that remove the first record in *upheld* that is still in force and can be removed now."""
    if not upheld:
        return ()
    for key, step in view.cycle(subject).frame.recording.steps.items():
        dispute = upheld.get(step.event)
        # Content that the unit signed stays, even if the authority's later change of its date is disputed.
        if dispute is None or step.signed is not None:
            continue
        withdrawal = withdrawal_of(service, key, dispute.reason)
        if withdrawal is not None and (events := remove(withdrawal, view, subject, rx)):
            return tuple(replace(derived, cause=dispute.answer) for derived in events)
    return ()
