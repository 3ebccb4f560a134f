"""What would come of an event if it were signed now: judged by the judges themselves on a branch, and nothing is written."""

from __future__ import annotations

import hashlib
from collections import deque
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from thidua.contracts import Event, service_of, upcast
from thidua.deciding import Refused
from thidua.deciding.log_index import own_source
from thidua.deciding.state import touched
from thidua.signing.base64url import encode_base64url

if TYPE_CHECKING:
    from datetime import datetime

    from services.portal.desk.ledger import Ledger
    from thidua.contracts import EventData
    from thidua.deciding import Own

MOST_FOLLOWING: Final = 2000
"""More than any year's services say after one event; a judge that owes on and on has a fault."""


@dataclass(frozen=True, slots=True)
class Tried:
    """
    What the judge would say, and the log as it would be then, with all that follows.

    ``refused`` is there when it would be refused; then the log is as it was.
    """

    ledger: Ledger
    follows: tuple[Event, ...] = ()
    refused: Refused | None = None


def try_event(ledger: Ledger, source: str, subject: str, data: EventData, at: datetime) -> Tried:
    """Judge *data* as *source* would say it *at* a moment; it may be of a former version of its type."""
    service = service_of(data.TYPE) or ""
    before = ledger.after(())
    due = _settle(before, service, subject, at, "before")
    event = _event(source, subject, data, at, "tried")
    fold = before.folds[service]
    judgement = fold.judge.judge(event, fold.view(), at)
    if isinstance(judgement, Refused):
        return Tried(ledger, refused=judgement)
    told = [event, *_own(service, judgement.follows, at, event.hash)]
    after = before.after(told)
    open_subjects = deque(dict.fromkeys(name for one in (*due, *told) for name in touched(one)))
    seen = 0
    while open_subjects:
        name = open_subjects.popleft()
        for other in after.folds:
            more = _settle(after, other, name, at, f"after {seen}")
            seen += len(more)
            told += more
            open_subjects += (
                one for event in more for one in touched(event) if one not in open_subjects
            )
        if seen > MOST_FOLLOWING:
            msg = f"the judges owe more than {MOST_FOLLOWING} events after {data.TYPE}"
            raise RuntimeError(msg)
    return Tried(after, tuple(told[1:]))


def _settle(ledger: Ledger, service: str, subject: str, at: datetime, seed: str) -> list[Event]:
    """Record on *ledger*, a branch, what a service owes for *subject*; those events."""
    fold = ledger.folds[service]
    said: list[Event] = []
    while owed := fold.judge.due(fold.view(), subject, at):
        events = _own(service, owed, at, f"{seed} {len(said)}")
        for event in events:
            for one in ledger.folds.values():
                one.apply(event)
        said += events
        if len(said) > MOST_FOLLOWING:
            msg = f"{service} owes more than {MOST_FOLLOWING} events for {subject}"
            raise RuntimeError(msg)
    return said


def _own(service: str, owned: tuple[Own, ...], at: datetime, cause: str) -> list[Event]:
    return [
        _event(own_source(service), own.subject, own.data, at, f"{own.cause or cause} {place}")
        for place, own in enumerate(owned)
    ]


def _event(source: str, subject: str, data: EventData, at: datetime, seed: str) -> Event:
    """An event that nobody signed: its hash is made up of what it says."""
    name = f"{seed} {source} {subject} {data.TYPE}".encode()
    digest = encode_base64url(hashlib.sha256(name).digest())
    return Event(digest, digest, source, subject, at, at, "", upcast(data), None, data.TYPE)
