"""The recorded events with which an office entered again what a restore had lost."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final, NamedTuple

from thidua.audit._causes import Loss
from thidua.signing import payload_of

if TYPE_CHECKING:
    from collections.abc import Callable, Container, Mapping

    from thidua.audit._causes import Causes
    from thidua.contracts import Event
    from thidua.log.entry import Entry
    from thidua.signing import ParsedJws

_CONTENT: Final = (
    "source",
    "type",
    "subject",
    "data",
    "correction",
    "onbehalfof",
    "document",
    "stated",
)


class Reentry(NamedTuple):
    """A recorded event with the content of another that its office kept."""

    hash: str
    position: int
    rx_ms: int
    kid: str


class Reentries:
    """A matcher of recorded events with kept *originals*. *received* has the times on each event's receipts."""

    def __init__(
        self, originals: Mapping[str, ParsedJws], received: Mapping[str, list[int]], causes: Causes
    ) -> None:
        self._received = received
        self._causes = causes
        self._by_content: dict[str, list[str]] = {}
        for name, jws in originals.items():
            if name in received:
                self._by_content.setdefault(_content_of(jws.payload), []).append(name)
        self._candidates: dict[str, list[Reentry]] = {}
        self._matches: dict[str, Reentry] = {}
        self._originals: dict[str, str] = {}

    def observe(self, entry: Entry, event: Event) -> list[str]:
        """Return the originals for which the next recorded event could stand."""
        # An event that was itself resent stands for no other.
        is_resent = any(ms < entry.rx_ms for ms in self._received.get(event.hash, ()))
        if is_resent or not self._causes.has_restore:
            return []
        alike = self._by_content.get(_content_of(payload_of(entry.jws or b"")), ())
        originals = [name for name in alike if name != event.hash]
        reentry = Reentry(event.hash, entry.position, entry.rx_ms, event.kid)
        for name in originals:
            self._candidates.setdefault(name, []).append(reentry)
        return originals

    def match(self, logged: Container[str], is_added_key: Callable[[str], bool]) -> None:
        """Give each original that the log lacks the first event that can stand for it, and for no other."""
        lost = [name for name in self._candidates if name not in logged]
        for name in sorted(lost, key=lambda name: min(self._received[name])):
            for reentry in self._candidates[name]:
                if reentry.hash in self._originals or is_added_key(reentry.kid):
                    continue
                if self._follows_restore(
                    reentry, Loss(reentry.position, 0, min(self._received[name]))
                ):
                    self._matches[name] = reentry
                    self._originals[reentry.hash] = name
                    break

    def find(self, name: str, loss: Loss) -> Reentry | None:
        """Return the event that stands for the original *name*, if it follows a restore that explains *loss*."""
        reentry = self._matches.get(name)
        if reentry is not None and self._follows_restore(reentry, loss):
            return reentry
        return None

    def received(self, name: str) -> list[int]:
        """Return the times on the receipts of an event, or of the original for which it stands."""
        return self._received.get(self.original(name), [])

    def original(self, name: str) -> str:
        """Return the hash of the original for which an event stands, or else its own."""
        return self._originals.get(name, name)

    def _follows_restore(self, reentry: Reentry, loss: Loss) -> bool:
        loss = loss._replace(resent_ms=reentry.rx_ms)
        return self._causes.has_restore_before(reentry.position, loss)


def _content_of(payload: bytes) -> str:
    event = json.loads(payload)
    return json.dumps([event.get(name) for name in _CONTENT], sort_keys=True)
