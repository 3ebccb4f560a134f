"""The periodic job that composes mails from the queued notices of events and from approaching deadlines."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta

import structlog

from services.common.failing_items import FailingItems
from services.notifications.cluster_roles import running_cycles
from services.notifications.deadlines import is_digest_due, still_owed, write_digests
from services.notifications.news import ready_subjects, waiting_subjects, write_news
from services.reporting.engine.snapshot import ReadSnapshot, read_snapshot
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.registry.unit_queries import units_ended_by
from thidua.clock import local_day
from thidua.deciding.registry import Frame
lazy from services.archive.event_source import EventSource
lazy from services.notifications.letters import Letter
lazy from services.notifications.outbox import MailKind
lazy from services.notifications.store import Store

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class Mailer:
    """
    The composer of mails about events and of the daily mails about deadlines.

    Mail about a cycle's events is held back until the cycle has had no new notice for the duration *quiet*.
    """

    store: Store
    source: EventSource
    quiet: timedelta
    is_sandbox: bool
    _failing: FailingItems[str] = field(default_factory=lambda: FailingItems(str), init=False)

    @contextmanager
    def reading(self) -> Iterator[ReadSnapshot]:
        """Open a snapshot of the read models in which text that an authority has withheld is hidden."""
        with read_snapshot(self.source.engine) as read:
            read.mask = self.source.mask(read)
            yield read

    def log_time(self, read: ReadSnapshot, now: datetime) -> datetime:
        """Return the time against which to compare deadlines: *now*, or in a sandbox (test) log the arrival of its last entry."""
        return (last_arrival_time(read) if self.is_sandbox else None) or now

    def ended_units(self, now: datetime) -> set[str]:
        """Return the units that have been dissolved, merged or split by now. Whoever reads their mail is no longer a member."""
        with read_snapshot(self.source.engine) as read:
            return set(units_ended_by(read, local_day(self.log_time(read, now))))

    def recheck(self, kind: MailKind, letter: Letter, now: datetime) -> Letter | None:
        """Return a queued mail as it should be sent *now*, or ``None`` if it asks only for what is no longer owed."""
        if kind not in {"reminder", "digest"}:
            return letter
        with self.reading() as read:
            return still_owed(read, kind, letter, self.log_time(read, now))

    def write_due_mails(self, now: datetime) -> None:
        """Queue the mails about events that have been held back long enough, and today's deadline mails if they are due."""
        subjects = ready_subjects(self.store, now, self.quiet)
        if not (subjects or self.is_sandbox or is_digest_due(self.store, now)):
            return
        sealed = self.source.archive.position
        with self.reading() as read:
            log_time = self.log_time(read, now)
            today = local_day(log_time)
            # Read models that are being rebuilt show an earlier state, in which finished work is missing.
            is_daily_run = read.position >= sealed and is_digest_due(self.store, log_time)
            if not (subjects or is_daily_run):
                return
            running = {one.cycle for one in running_cycles(read)}
            errors = [
                self._try_news(read, subject, now, today if subject in running else None)
                for subject in subjects
            ]
            # A seat is also vacated by the registry, by last year's conference, or by the passing of a day.
            others = running.difference(subjects, waiting_subjects(self.store))
            errors += [
                self._try_news(read, cycle, now, today)
                for cycle in sorted(others)
                if is_daily_run or any(_may_vacate_seat(one, cycle) for one in subjects)
            ]
            if is_daily_run:
                errors += self._try_digests(read, log_time, now)
        if first := next(filter(None, errors), None):
            raise first

    def _try_digests(
        self, read: ReadSnapshot, log_time: datetime, now: datetime
    ) -> list[Exception]:
        """Write today's deadline mails, and return the errors of the cycles that were left out."""
        errors = write_digests(self.store, read, log_time, now)
        for cycle, error in errors.items():
            if self._failing.move_back(
                f"digest {local_day(log_time)} {cycle}", type(error).__name__
            ):
                log.error("digest_not_written", subject=cycle, error=type(error).__name__)
        return list(errors.values())

    def _try_news(
        self, read: ReadSnapshot, subject: str, now: datetime, today: date | None
    ) -> Exception | None:
        """Write the mails about one cycle or registry, and return any error, which must not stop the others' mail."""
        try:
            write_news(self.store, read, subject, now, today)
        except Exception as error:  # noqa: BLE001 - raised once the other subjects have had their turn
            if self._failing.move_back(subject, type(error).__name__):
                log.error("news_not_written", subject=subject, error=type(error).__name__)  # noqa: TRY400 - the task logs the traceback
            return error
        self._failing.forget(subject)
        return None


def _may_vacate_seat(subject: str, cycle: str) -> bool:
    frame = Frame(cycle)
    return subject in {frame.authority, frame.before}
