"""
Dry runs, which show whether an event would be accepted before it is signed.

The services' real decision rules (judges) run on a copy of their state, and nothing is written.
"""

import hashlib
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Final

from thidua.contracts import Event, EventData, service_of, upcast
from thidua.deciding import DerivedEvent, Refused
from thidua.deciding.late_deliveries import replaced_event
from thidua.deciding.log_index import service_source
from thidua.deciding.state import touched
from thidua.signing.base64url import encode_base64url
lazy from services.portal.core.ledger.ledger import Ledger

MAX_DERIVED_EVENTS: Final = 2000
"""The limit on derived events per dry run. No real cycle reaches it, so exceeding it indicates a loop in a judge."""


@dataclass(frozen=True, slots=True)
class DryRunResult:
    """
    The result of a dry run: the resulting state and derived events.

    If the event would be refused, ``refused`` is set and the state is unchanged.
    """

    ledger: Ledger
    event: Event
    follows: tuple[Event, ...] = ()
    refused: Refused | None = None


def try_event(
    ledger: Ledger,
    source: str,
    subject: str,
    data: EventData,
    at: datetime,
    **attributes: str | None,
) -> DryRunResult:
    """
    Simulate the submission of an event at the given time, without writing to the log.

    The argument *source* is the publisher. The event's *data* may use an older schema version. *attributes*
    are the optional envelope attributes, as they are signed.
    """
    stated = attributes.get("stated")
    event = _unsigned_event(source, subject, data, at, "tried")._replace(
        kid=ledger.signing_kid,
        correction=attributes.get("correction"),
        onbehalfof=attributes.get("onbehalfof"),
        document=attributes.get("document"),
        stated=date.fromisoformat(stated) if stated else None,
    )
    return run_event(ledger, event)


def run_event(ledger: Ledger, event: Event) -> DryRunResult:
    """Simulate the arrival of a complete event, without writing to the log."""
    data, at = event.data, event.rx
    service = service_of(data.TYPE) or ""
    before = ledger.with_events_applied(())
    due = _apply_due_events(before, service, event.subject, at, "before")
    fold = before.folds[service]
    judgement = fold.judge.judge(event, fold.view(), at)
    if isinstance(judgement, Refused):
        return DryRunResult(ledger, event, refused=judgement)
    events = [event, *_derived_events(service, judgement.follows, at, event.hash)]
    after = before.with_events_applied(events)
    open_subjects = deque(dict.fromkeys(name for item in (*due, *events) for name in touched(item)))
    seen = 0
    while open_subjects:
        name = open_subjects.popleft()
        for other in after.folds:
            more = _apply_due_events(after, other, name, at, f"after {seen}")
            seen += len(more)
            events += more
            open_subjects += (
                item for event in more for item in touched(event) if item not in open_subjects
            )
        if seen > MAX_DERIVED_EVENTS:
            msg = f"the judges owe more than {MAX_DERIVED_EVENTS} events after {data.TYPE}"
            raise RuntimeError(msg)
    return DryRunResult(after, event, tuple(events[1:]))


def entry_to_name(ledger: Ledger, event: Event) -> str | None:
    """Return the hash that *event* gives as ``replaces``, so that it undoes no change that is recorded before it."""
    view = ledger.folds[service_of(event.data.TYPE) or ""].view()
    replaced = replaced_event(event, view)
    return replaced if event._replace(replaces=replaced).since <= view.version else None


def try_in_order(
    ledger: Ledger, source: str, subject: str, events: Sequence[EventData], at: datetime
) -> list[bool]:
    """
    Simulate several events of one service in order, and return for each whether it would be accepted.

    Unlike :func:`try_event`, this copies no state and ignores timers and the other services' reactions.
    """
    service = service_of(events[0].TYPE) or ""
    fold, results = ledger.folds[service].branch(), []
    for index, data in enumerate(events):
        event = _unsigned_event(source, subject, data, at, f"tried {index}")
        judgement = fold.judge.judge(event, fold.view(), at)
        results.append(not isinstance(judgement, Refused))
        if not isinstance(judgement, Refused) and index + 1 < len(events):
            fold.apply_all([event, *_derived_events(service, judgement.follows, at, event.hash)])
    return results


def _apply_due_events(
    ledger: Ledger, service: str, subject: str, at: datetime, seed: str
) -> list[Event]:
    """
    Apply and return the events that a service would now generate by itself, such as closing an expired ballot.

    The argument *ledger* is modified, so the caller must pass a copy.
    """
    fold = ledger.folds[service]
    applied: list[Event] = []
    while owed := fold.judge.due(fold.view(), subject, at):
        events = _derived_events(service, owed, at, f"{seed} {len(applied)}")
        for event in events:
            for other_fold in ledger.folds.values():
                other_fold.apply(event)
        applied += events
        if len(applied) > MAX_DERIVED_EVENTS:
            msg = f"{service} owes more than {MAX_DERIVED_EVENTS} events for {subject}"
            raise RuntimeError(msg)
    return applied


def _derived_events(
    service: str, owned: tuple[DerivedEvent, ...], at: datetime, cause: str
) -> list[Event]:
    return [
        _unsigned_event(
            service_source(service), own.subject, own.data, at, f"{own.cause or cause} {place}"
        )._replace(stated=own.stated)
        for place, own in enumerate(owned)
    ]


def _unsigned_event(source: str, subject: str, data: EventData, at: datetime, seed: str) -> Event:
    """Build an unsigned event with a synthetic hash derived from the seed, source, subject and type."""
    name = f"{seed} {source} {subject} {data.TYPE}".encode()
    digest = encode_base64url(hashlib.sha256(name).digest())
    return Event(digest, digest, source, subject, at, at, "", upcast(data), None, data.TYPE)
