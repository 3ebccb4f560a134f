"""
Available actions and tasks of a publisher, computed from the services' decision rules (judges) so that no rule is duplicated.

A service lists candidate events with complete data, and its judge decides which of them it would record.
Pages, reminders and commands use this module to show a user what to do next.
"""

from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any, Final

from thidua.contracts import CONTRACTS, Event, EventData, taken_by, wire_names
from thidua.deciding.judge import Judge, Recorded, Refused, View
from thidua.deciding.recording_state import SUBMITTED_ONCE
from thidua.refusals import Code
lazy from thidua.contracts.base import Deadline

TEXT: Final = "(chưa điền)"
"""Placeholder for text that the user has yet to enter."""
HASH: Final = "0" * 64
"""Placeholder for the hash of a document that the user has yet to choose."""
NOTHING: Final = EventData.model_construct()
"""Empty event data, for an event of which only the source, subject and time are known."""
_PROOF_REFUSALS: Final = frozenset(
    {Code.BALLOT_INVALID, Code.KEY_INVALID, Code.POSSESSION_UNPROVEN}
)
"""
Refusal codes for proofs that only the publisher's key can produce.

Judges check these proofs last, so such a refusal means that the rest of the candidate is valid.
"""


@dataclass(frozen=True, slots=True)
class Offer:
    """
    An action available to a publisher: a prefilled event and the fields that the user must fill in.

    ``data`` is complete, so the judge can check it unchanged. The fields named in ``asked`` are user input;
    they are prefilled from the log where possible, otherwise with an example. Changing any other field gives
    a different action or a refusal, except that names of new objects can be chosen freely. ``due`` is the
    task's deadline or the time at which the action ends for everyone, and ``None`` if there is no limit.
    """

    data: EventData
    subject: str
    asked: frozenset[str] = frozenset()
    due: Deadline | datetime | None = None
    is_required: bool = False


def offers[S](
    judge: Judge[S], view: View[S], subject: str, source: str, rx: datetime
) -> tuple[Offer, ...]:
    """
    Return the actions that the decision rules (*judge*) would accept from the publisher *source* at time *rx*.

    *subject* is an authority's registry or a cycle that exists in the log. An action may target another
    subject: the next cycle has no events yet, so it is opened from the registry. If several candidates differ
    only in the fields that the user fills in, the first accepted one is returned. Its ``data`` has the event
    version that the current rules accept, so it can be published.
    """
    accepted: dict[tuple[object, ...], Offer] = {}
    for candidate in judge.offers(view, subject, source, rx):
        identity = _action_identity_key(candidate)
        if identity in accepted or not (tried := try_candidate(judge, view, candidate, source, rx)):
            continue
        offer, refusal = tried
        if refusal is None:
            accepted[identity] = offer
    return tuple(accepted.values())


def try_candidate[S](
    judge: Judge[S], view: View[S], candidate: Offer, source: str, rx: datetime
) -> tuple[Offer, Refused | None] | None:
    """
    Return *candidate* with its refusal, or else in the form in which it can be published.

    Return ``None`` if the rules in force lack its type, or if it was already entered on the unit's behalf.
    """
    if not _is_event_type_supported(candidate.data, view.version):
        return None
    data = taken_by(candidate.data, view.version)
    event = hypothetical_event(source, candidate.subject, rx, candidate.data)._replace(
        type=data.TYPE
    )
    if _replaces_record(event, view):
        return None
    judgement = (judge.verdict or judge.judge)(event, view, rx)
    if not isinstance(judgement, Recorded) and not (
        candidate.asked and judgement.code in _PROOF_REFUSALS
    ):
        return candidate, judgement
    if candidate.is_required or isinstance(candidate.due, datetime):
        return replace(candidate, data=data), None
    return replace(candidate, data=data, due=None), None


def hypothetical_event(source: str, subject: str, rx: datetime, data: EventData) -> Event:
    """
    Build a hypothetical event in which *source* publishes *data* at time *rx*, to test whether it would be accepted.

    If *data* names a key, the event is treated as signed with that key.
    """
    return Event("", "", source, subject, rx, rx, getattr(data, "kid", ""), data)


def as_optional(offers: Iterable[Offer]) -> Iterator[Offer]:
    """Return the *offers* for a publisher that may, but need not, perform another publisher's tasks."""
    return (replace(offer, is_required=False) for offer in offers)


def free_name(stem: str, taken: Container[str]) -> str:
    """Return the first name of the form ``<stem>-<number>`` that is not *taken*."""
    number = 1
    while (name := f"{stem}-{number}") in taken:
        number += 1
    return name


def _replaces_record(event: Event, view: View[Any]) -> bool:
    """
    Return whether a unit's *event* repeats a submission that someone already entered on its behalf.

    Such an event is accepted, but the unit is no longer required to send it.
    """
    is_once_only = type(event.data) in SUBMITTED_ONCE
    return is_once_only and view.cycle(event.subject).frame.recording.replaces_record(event)


def _action_identity_key(offer: Offer) -> tuple[object, ...]:
    """Return an action's identity: its event type, its subject and the fields that are not user input."""
    fixed_values = (str(value) for name, value in offer.data if name not in offer.asked)
    return type(offer.data), offer.subject, *fixed_values


def _is_event_type_supported(data: EventData, version: int) -> bool:
    """Return whether *version* of the decision rules accepts the event type of *data*, in any of that type's versions."""
    return version >= data.SINCE or any(
        version >= CONTRACTS[name].data.SINCE for name in wire_names(type(data))
    )
