"""The client for a program's own unit tests."""

import shutil
import tempfile
import weakref
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Unpack

from thidua import reads
from thidua.client import typed_reads as routes
from thidua.client.client import Attributes, Client
from thidua.client.identity import Identity
from thidua.contracts.units import LogRestored
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, SigningKey
from thidua.testing.fake_site import ORIGIN, FakeSite
from thidua.testing.feed_events import feed_event
lazy from thidua.client.feed import FeedEvent
lazy from thidua.client.results import Result
lazy from thidua.contracts import EventData


class FakeClient(Client):
    """
    The real client with a throwaway key, a temporary outbox and a site in memory. It reads no settings.

    Events are validated as usual, but a year's rules are not applied: only a derived event and another unit's event
    are refused. A file is checked as a door does by default. For an async program, pass it to ``thidua.AsyncClient``.
    """

    def __init__(self, unit: str = "LCA") -> None:
        folder = Path(tempfile.mkdtemp(prefix="thidua-fake-"))
        # The folder outlives close(), which the code under test may call between a test's steps.
        weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        key_file = folder / "key.pem"
        key_file.write_bytes(SigningKey.generate(Algorithm.ES256).to_pem())
        settings = {
            "origin": ORIGIN,
            "url": "http://thidua.invalid",
            "source": f"/units/{unit}",
            "kid": f"{unit}/test",
            "key_file": str(key_file),
            "outbox": str(folder),
        }
        super().__init__(Identity(settings))
        self._site = FakeSite()
        self._transport = self._site
        self._upload_patience = 0.0

    @property
    def recorded(self) -> list[FeedEvent[Any]]:
        """This client's recorded events in order, each with its ``id``, ``subject`` and ``data``."""
        return list(self._site.recorded)

    def publish(
        self, event: EventData, subject: str, *, again: bool = False, **attributes: Any
    ) -> Result:
        """Do what the real client does. After :meth:`refuse_next`, a call without an ID is never a repeat."""
        is_awaited = bool(self._site.refusals) and attributes.get("event_id") is None
        return super().publish(event, subject, again=again or is_awaited, **attributes)

    def refuse_next(self, code: Code | str, **facts: object) -> None:
        """Refuse the next event that is sent, and any trial before it. Raise ``ValueError`` for an unknown code."""
        self._site.refusals.append(problem(Code(code), facts))

    @contextmanager
    def outage(self) -> Iterator[None]:
        """Make the site unreachable within a ``with`` block."""
        self._site.is_down = True
        try:
            yield
        finally:
            self._site.is_down = False

    def answer(self, path: str, data: object) -> None:
        """Set the JSON data that ``read(path)`` returns."""
        self._site.answers[path.rstrip("/")] = data

    def answer_year(
        self,
        subject: str,
        *,
        reports: Iterable[reads.Report] = (),
        ranking: reads.Ranking | None = None,
        ballots: Iterable[reads.Ballot] = (),
        officers: reads.Officers | None = None,
        pledge: reads.Pledge | None = None,
    ) -> None:
        """Set all that the typed reads return for the year *subject*. What is not given is empty, or ``None``."""
        reports = tuple(reports)
        for unit in {self.unit, *(report.unit for report in reports)}:
            own = tuple(report for report in reports if report.unit == unit)
            self._answer_typed(routes.REPORTS, own, subject=subject, unit=unit)
        self._answer_typed(routes.RANKING, ranking, subject=subject)
        self._answer_typed(routes.BALLOTS, tuple(ballots), subject=subject)
        self._answer_typed(routes.OFFICERS, officers or reads.Officers(), subject=subject)
        self._answer_typed(routes.PLEDGE, pledge, subject=subject)

    def answer_tasks(self, *tasks: reads.Task, unit: str | None = None) -> None:
        """Set what ``read_tasks`` returns for a *unit*, by default this client's."""
        self._answer_typed(routes.TASKS, tasks, unit=unit or self.unit)

    def answer_unit(self, unit: reads.Unit) -> None:
        """Set what ``read_unit`` returns for this unit."""
        self._answer_typed(routes.UNIT, unit, unit=unit.unit)

    def _answer_typed(self, route: routes.Route[Any], data: object, **parts: str) -> None:
        self.answer(route.path(**parts), route.dump(data))

    def restore(self, position: int, *, declared: bool = True) -> None:
        """
        Lose the events after *position*, as a restore from a backup does. The next flush reports this client's as lost.

        Unless the restore is *declared*, the log does not record it; deliver ``LogRestored`` to do that later.
        """
        self._site.lose_after(position)
        if declared:
            restored = LogRestored(position=position, reason="Khôi phục từ bản sao lưu")
            self.deliver(restored, "BO", source="/authorities/BO")

    def deliver[DataT: EventData](
        self,
        data: DataT,
        subject: str,
        *,
        source: str | None = None,
        units: Collection[str] | None = None,
        **attributes: Unpack[Attributes],
    ) -> FeedEvent[DataT]:
        """Add the event of a service or another office to the feed, and return it. The keywords are those of ``feed_event``."""
        return self._site.deliver(
            lambda position: feed_event(
                data, subject, source=source, units=units, position=position, **attributes
            )
        )

    def follow(self, *types: type[EventData], **options: Any) -> Iterator[FeedEvent[Any]]:
        """Yield the matching recorded and delivered events, and never wait for more."""
        options["wait"] = False
        return super().follow(*types, **options)
