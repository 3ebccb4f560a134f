"""Given-when-then tests for a service's decision logic (its judge), without a log or a broker."""

import hashlib
from base64 import urlsafe_b64encode
from collections.abc import Callable
from copy import copy
from datetime import UTC, date, datetime, timedelta
from functools import cache, wraps

from thidua.contracts import Event, EventData, upcast
from thidua.deciding import DerivedEvent, Judge, Judgement, Recorded
from thidua.deciding.state import Folded


def local(text: str) -> datetime:
    """Parse a local time (+07:00) such as ``2020-11-21 08:00`` into a UTC datetime."""
    return (datetime.fromisoformat(text) - timedelta(hours=7)).replace(tzinfo=UTC)


class Story[S]:
    """
    A test scenario: a history of events against which a judge decides on the next one.

    >>> story = Story(JUDGE, authority="BVHTTDL", cycle="BVHTTDL/BGPB/2020")  # doctest: +SKIP
    >>> story.given("2020-03-12 08:00", "/units/LCA", ParticipationRegistered(...))  # doctest: +SKIP
    >>> assert story.when("2020-03-25 00:10", "/units/CBG", ...) == Refused(...)  # doctest: +SKIP
    """

    def __init__(self, judge: Judge[S], *, authority: str, cycle: str) -> None:
        self.judge = judge
        self.fold: Folded[S] = Folded(judge)
        self.authority = authority
        self.cycle = cycle
        self.events: list[Event] = []
        self._event_count = 0

    def branch(self) -> Story[S]:
        """Return an independent copy of the story, which can be continued without affecting this one."""
        other = copy(self)
        other.fold = self.fold.copy()
        other.events = [*self.events]
        return other

    def event(
        self,
        at: str | datetime,
        source: str,
        data: EventData,
        subject: str | None = None,
        cause: str | None = None,
    ) -> Event:
        """Build an event that arrives at the local time *at*, with a fake hash that is unique within the story."""
        self._event_count += 1
        rx = local(at) if isinstance(at, str) else at
        newest = upcast(data)
        digest = hashlib.sha256(f"{self._event_count} {newest.TYPE}".encode()).digest()
        event_subject = subject or (self.cycle if data.SCOPE == "cycle" else self.authority)
        fake_hash = urlsafe_b64encode(digest).rstrip(b"=").decode()
        return Event(
            hash=fake_hash,
            id=f"e-{self._event_count}",
            source=source,
            subject=event_subject,
            time=rx,
            rx=rx,
            kid=f"{source.rsplit('/', 1)[1]}/1",
            data=newest,
            cause=cause,
            type=data.TYPE,
        )

    def given(
        self,
        at: str | datetime,
        source: str,
        data: EventData,
        subject: str | None = None,
        *,
        correction: str | None = None,
        onbehalfof: str | None = None,
        document: str | None = None,
        stated: date | None = None,
    ) -> Event:
        """Add an event to the test's history without applying the decision rules. The event may belong to another service."""
        event = self.event(at, source, data, subject)._replace(
            correction=correction, onbehalfof=onbehalfof, document=document, stated=stated
        )
        self._record_event(event)
        return event

    def when(
        self,
        at: str | datetime,
        source: str,
        data: EventData,
        subject: str | None = None,
        *,
        correction: str | None = None,
        onbehalfof: str | None = None,
        document: str | None = None,
        stated: date | None = None,
    ) -> Judgement:
        """
        Submit an event to the service's decision rules and return the decision.

        As in the real service, events that the service must generate by that time are recorded first. If the
        submitted event is accepted, it is added to the history together with the events that it triggers.
        """
        event = self.event(at, source, data, subject)._replace(
            correction=correction, onbehalfof=onbehalfof, document=document, stated=stated
        )
        self.due(event.subject, event.rx)
        judgement = self.judge.judge(event, self.fold.view(), event.rx)
        if isinstance(judgement, Recorded):
            self._record_event(event)
            for derived in judgement.follows:
                self._record_event(
                    self._build_derived_event(derived, event.rx, derived.cause or event.hash)
                )
        return judgement

    def due(self, subject: str | None = None, at: str | datetime | None = None) -> list[EventData]:
        """Record and return the events that the service must generate by itself for a subject, up to the given time."""
        due_subject = subject or self.cycle
        rx = local(at) if isinstance(at, str) else (at or self.events[-1].rx)
        recorded: list[EventData] = []
        owed: tuple[DerivedEvent, ...] = ()
        for _ in range(100):
            owed = self.judge.due(self.fold.view(), due_subject, rx)
            if not owed:
                return recorded
            for derived in owed:
                self._record_event(self._build_derived_event(derived, rx, derived.cause))
                recorded.append(derived.data)
        msg = f"{due_subject} still owes events after 100 rounds: {owed}"
        raise AssertionError(msg)

    @property
    def state(self) -> S:
        """The service's current state for the cycle that the test scenario covers."""
        return self.fold.cycle(self.cycle)

    def told(self, kind: type[EventData]) -> list[EventData]:
        """Return the data of all recorded events of one type, in order."""
        return [event.data for event in self.events if isinstance(event.data, kind)]

    def _build_derived_event(self, derived: DerivedEvent, rx: datetime, cause: str) -> Event:
        return self.event(
            rx, f"/services/{self.judge.service}", derived.data, derived.subject, cause
        )._replace(stated=derived.stated)

    def _record_event(self, event: Event) -> None:
        self.fold.apply(event)
        self.events.append(event)


def told_once[**P, S](tell: Callable[P, Story[S]]) -> Callable[P, Story[S]]:
    """
    Decorate a function that builds a test scenario, so that it runs once and each caller gets a copy of the result.

    A call with any argument other than ``None`` bypasses the cache and builds a new scenario.
    """
    cached = cache(tell)

    @wraps(tell)
    def copy_cached_story(*args: P.args, **kwargs: P.kwargs) -> Story[S]:
        if any(argument is not None for argument in (*args, *kwargs.values())):
            return tell(*args, **kwargs)
        return cached().branch()

    return copy_cached_story
