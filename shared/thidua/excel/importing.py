"""Sequential submission of a validated workbook's events, with the outcome of each."""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol

from thidua.client.neutral_names import with_neutral_names

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from thidua.client.publisher_client import PublisherClient
    from thidua.excel.rules import RawEvent


@dataclass(frozen=True, slots=True)
class Sent:
    """The outcome of submitting one event: its outbox state, which is ``recorded`` once it is in the log."""

    outcome: str
    hash: str
    document: dict[str, Any]

    @property
    def position(self) -> int | None:
        """The event's position in the log, or ``None`` if it has none."""
        return self.document.get("position")


class Sending(Protocol):
    """The interface for submitting an event to the door and getting its outcome."""

    def send(self, told: RawEvent) -> Sent:
        """Sign and submit one event; do not raise if it is refused or the door is unavailable."""


@dataclass(frozen=True, slots=True)
class OutboxSending:
    """
    A sender that submits events through a publisher's outbox, waiting for each decision before the next event.

    Identical rows produce identical events, so an interrupted import can be rerun without creating
    duplicates.
    """

    client: PublisherClient

    def send(self, told: RawEvent) -> Sent:
        """Queue and submit the event, and return the state it reached."""
        # A workbook names its files so that they can be found, and not to publish those names.
        data = with_neutral_names(told.data)
        item = self.client.publish(
            told.type, told.subject, data, event_id=event_id(told), again=True
        )
        return Sent(str(item.state), item.event_hash or "", item.answer or {})


def event_id(told: RawEvent) -> str:
    """Return a deterministic event id derived from the event's type, subject and data."""
    content = json.dumps([told.type, told.subject, told.data], sort_keys=True, ensure_ascii=False)
    return f"excel-{hashlib.sha256(content.encode()).hexdigest()[:40]}"


def send_all(
    events: Sequence[RawEvent], sending: Sending, told: Callable[[int, Sent], object] | None = None
) -> list[Sent]:
    """
    Submit events in order and stop at the first one that the server does not accept; earlier events stay in the log.

    The callback passed as *told* receives the index and outcome of each event.
    """
    results: list[Sent] = []
    for number, event in enumerate(events):
        sent = sending.send(event)
        results.append(sent)
        if told is not None:
            told(number, sent)
        if sent.outcome != "recorded":
            break
    return results
