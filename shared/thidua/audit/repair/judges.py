"""The three judges on a history that no log holds, and so without signatures, chains of keys or entries."""

from collections.abc import Callable, Iterable, Mapping
from datetime import date, datetime
from types import SimpleNamespace
from typing import Any, Final, cast

from thidua.clock import to_ms
from thidua.contracts import Event, EventData, service_of
from thidua.contracts.envelope import as_event, read_logged_envelope
from thidua.deciding import DerivedEvent, Refused
from thidua.deciding.batch import DUE_ROUNDS
from thidua.deciding.derived_events import Voice, derived_payload
from thidua.deciding.duties import last_day
from thidua.deciding.log_index import service_key_id
from thidua.deciding.state import Folded, touched
from thidua.refusals import Code
from thidua.signing.chain_head import ChainHead
lazy from thidua.deciding.registry import Key

NO_HASH: Final = "A" * 43
"""Stands for the hash of a derived event that the log does not have."""


class Judges:
    """
    The judges with the states *folds*. *on_derived* receives each derived event, and returns its hash.

    A derived event's true hash depends on its time and on its service's chain, which a restore changes.
    """

    def __init__(
        self, folds: Mapping[str, Folded[Any]], on_derived: Callable[[Event], str]
    ) -> None:
        self.folds = folds
        self.derived_count = 0
        self._on_derived = on_derived
        self._changed: set[str] | None = None
        """The clusters that may have derived events due, or ``None`` for all of them."""
        self._deadlines: dict[tuple[str, str], datetime] = {}

    def apply(self, event: Event) -> None:
        """Change the states by a recorded event."""
        for subject in touched(event):
            if "/" not in subject:
                self._changed = None
            elif self._changed is not None:
                self._changed.add(_cluster_of(subject))
        for fold in self.folds.values():
            if event.onbehalfof or event.data.TYPE.encode() in fold.wanted:
                fold.apply(event)
            else:
                fold.pass_by(event.subject)

    def decide(self, event: Event) -> str | None:
        """Judge an event as its service does, and return the code of its refusal. A recorded event changes the states."""
        service = service_of(event.type) or ""
        fold = self.folds[service]
        key = self._find_key(event.kid)
        if key is None:
            return Code.KEY_UNKNOWN
        if key.status != "active" or key.has_expired(event.rx):
            return Code.KEY_EXPIRED
        if not key.may_sign(event.type):
            return Code.KEY_PREPARES
        if event.since > fold.version():
            return Code.TYPE_UNKNOWN
        self.wake(service, event.subject, event.rx)
        judgement = fold.judge.judge(event, fold.view(), event.rx)
        if isinstance(judgement, Refused):
            return judgement.code
        self.apply(event)
        self._record(service, judgement.follows, event.rx, event.hash)
        return None

    def find_last_day(self, event: Event) -> date | None:
        """Return the last day of the task that an event fulfils, as its office's desk would show it now."""
        fold = self.folds[service_of(event.type) or ""]
        if event.subject not in fold.subjects():
            return None
        source = f"/units/{event.unit}" if event.unit else event.source
        tasks = fold.judge.offers(fold.view(), event.subject, source, event.rx)
        days = (last_day(task.due) for task in tasks if _task_of(task.data) == _task_of(event.data))
        return next(filter(None, days), None)

    def wake(self, service: str, subject: str, now: datetime) -> None:
        """Record the derived events that one service owes in one subject."""
        fold = self.folds[service]
        for _ in range(DUE_ROUNDS):
            if not (due := fold.judge.due(fold.view(), subject, now)):
                return
            self._record(service, due, now, "")

    def run_until(self, end: datetime) -> None:
        """Record all derived events that are due by *end*, those of a deadline at its own time."""
        self._note_deadlines(self._changed_years())
        while self._deadlines:
            year = min(self._deadlines, key=self._deadlines.__getitem__)
            if (deadline := self._deadlines[year]) > end:
                break
            before = self.derived_count
            self.wake(*year, deadline)
            self._wake_changed(deadline)
            if self.derived_count == before:
                self._deadlines.pop(year, None)
        self._wake_changed(end)

    def _wake_changed(self, now: datetime) -> None:
        while years := self._changed_years():
            self._changed = set()
            for service, subject in years:
                self.wake(service, subject, now)
            self._note_deadlines(years)
        self._changed = set()

    def _changed_years(self) -> list[tuple[str, str]]:
        """Return each service with each year of a changed cluster, because a judge also reads the neighbouring years."""
        if self._changed == set():
            return []
        subjects = [
            subject
            for subject in sorted(self.folds["units"].subjects())
            if self._changed is None or _cluster_of(subject) in self._changed
        ]
        return [(service, subject) for service in self.folds for subject in subjects]

    def _note_deadlines(self, years: Iterable[tuple[str, str]]) -> None:
        for service, subject in years:
            fold = self.folds[service]
            self._deadlines.pop((service, subject), None)
            if (deadline := fold.judge.next_deadline(fold.view(), subject)) is not None:
                self._deadlines[service, subject] = deadline

    def _find_key(self, kid: str) -> Key | None:
        registries = self.folds["units"].registries.values()
        keys = (registry.event_key(kid) for registry in registries)
        return next((key for key in keys if key is not None), None)

    def _record(
        self, service: str, derived_events: Iterable[DerivedEvent], now: datetime, cause: str
    ) -> None:
        author = cast("Voice", SimpleNamespace(service=service, origin="replay.invalid/p0"))
        for derived in derived_events:
            # Through its payload, so that it has the newest version of its type, as in the log.
            payload = derived_payload(
                author,
                derived,
                cause=derived.cause or cause or NO_HASH,
                ordinal=0,
                rx_ms=to_ms(now),
                after=ChainHead(),
            )
            kid = service_key_id(service)
            event = as_event(read_logged_envelope(payload), event_hash=NO_HASH, kid=kid, rx=now)
            self.derived_count += 1
            self.apply(event._replace(hash=self._on_derived(event)))


def _task_of(data: EventData) -> tuple[object, ...]:
    return data.word(), *map(vars(data).get, ("unit", "kind", "period"))


def _cluster_of(subject: str) -> str:
    return subject.rpartition("/")[0]
