"""The client for a program's own unit tests."""

from __future__ import annotations

import shutil
import tempfile
import weakref
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any, Unpack

from thidua.client._client import Client, _Attributes
from thidua.client.identity import Identity
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, SigningKey
from thidua.testing._fake_site import FakeSite
from thidua.testing._feed_events import DataT, feed_event

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from thidua.client.feed import FeedEvent
    from thidua.contracts import EventData


class FakeClient(Client):
    """
    The real client with a throwaway key, a temporary outbox and a site in memory. It reads no settings.

    Events are validated as usual, but a year's rules are not applied: every valid event is recorded, and every
    file is accepted. For an async program, pass it to ``thidua.AsyncClient``.
    """

    def __init__(self, unit: str = "LCA") -> None:
        folder = Path(tempfile.mkdtemp(prefix="thidua-fake-"))
        # The folder outlives close(), which the code under test may call between a test's steps.
        weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        key_file = folder / "key.pem"
        key_file.write_bytes(SigningKey.generate(Algorithm.ES256).to_pem())
        settings = {
            "origin": "thidua.invalid/p0",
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

    def deliver(
        self,
        data: DataT,
        subject: str,
        *,
        source: str | None = None,
        units: Collection[str] | None = None,
        **attributes: Unpack[_Attributes],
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
