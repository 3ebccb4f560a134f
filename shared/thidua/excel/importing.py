"""Sequential submission of a validated workbook's events, with the outcome of each."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final, Protocol

from thidua.client.neutral_names import with_neutral_names
from thidua.client.outgoing import Outgoing
from thidua.contracts import EventData, service_of
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.errors import RejectError, RetryError
from thidua.excel.following import FollowedYear
from thidua.excel.forms import Form, form_for
from thidua.excel.replay import Attributes
from thidua.excel.rules import RawEvent
from thidua.language import Language, both, concat, in_language, message_of
lazy from thidua.client.outbox import Item
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.excel.in_force import InForce, Submission

CORRECTION_REASON: Final = "Sửa theo biểu mẫu Excel"
"""The public reason of the correction that a changed row makes."""
UNSENT: Final = "unsent"
"""The outcome of an event that was not even queued, for a cause that may pass."""


class NotFromFormError(RejectError):
    """The events are not such as a checked form gives."""

    remedy = both("Hãy gửi bằng thidua event send.", "Send them with thidua event send.")


class _OutboxWaitsError(RetryError):
    remedy = both("Hãy chạy thidua outbox flush trước.", "Run thidua outbox flush first.")

    def __init__(self) -> None:
        super().__init__(
            both("hộp gửi còn sự kiện chưa gửi được", "earlier events still wait in the outbox")
        )


@dataclass(frozen=True, slots=True)
class Sent:
    """The outcome of submitting one event: ``recorded`` once it is in the log, or else its outbox state or ``unsent``."""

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

    It does what the desk's table does: an event that the log already has in force is skipped, and a changed one
    is a correction, which keeps its date. Only the log knows what others have sent, so nothing is queued
    while it cannot be read.
    """

    client: PublisherClient
    store_files: Callable[[str, EventData, EventData | None], None] = lambda *_: None
    """A function that gets an event's subject, data and recorded version before it is queued, because an outbox holds no files."""
    _years: dict[str, FollowedYear] = field(default_factory=dict, init=False, repr=False)

    def send(self, told: RawEvent) -> Sent:
        """Submit the event unless it is in force, and return its state. Raise ``RejectError`` if it is invalid."""
        try:
            return self._send(told)
        except RetryError as error:
            return Sent(UNSENT, "", _as_problem(error))

    def _send(self, told: RawEvent) -> Sent:
        form, data = _parse(told)
        # A workbook names its files so that they can be found, and not to publish those names.
        event = Outgoing.of(told.type, told.subject, with_neutral_names(told.data), again=True)
        if waiting := self._deliver_earlier_events(event):
            return _outcome_of(waiting)
        followed = self._years.setdefault(event.subject, FollowedYear(self.client, event.subject))
        year = followed.current()
        versions = year.versions(data)
        if same := next((one for one in versions if self._says(one, data, event)), None):
            self.store_files(event.subject, data, same.data)
            receipt = self.client.fetch_receipt(same.hash) or {}
            return Sent("recorded", same.hash, {**receipt, "already_recorded": True})
        if versions and (earlier := self._find_overtaken_import(event)):
            return Sent("recorded", earlier.hash, {**earlier.document, "already_recorded": True})
        self.store_files(event.subject, data, versions[-1].data if versions else None)
        reason = CORRECTION_REASON if _is_correction(year, form, data) else None
        # The outbox would take it for a repeat, although the log has refused, replaced or withdrawn that since.
        item = self.client.publish(
            event.type, event.subject, event.data, again=True, correction=reason
        )
        sent = _outcome_of(item)
        if sent.outcome == "recorded":
            attributes = Attributes(correction=reason, hash=sent.hash)
            recorded = RawEvent(
                type=item.type, subject=item.subject, data=item.data, attributes=attributes
            )
            followed.note_recorded(recorded, sent.position)
        return sent

    def _deliver_earlier_events(self, event: Outgoing) -> Item | None:
        """
        Send what waits in the outbox or was lost in a restore, because it may change what is in force.

        Return the item that *event* repeats if that still waits; raise ``RetryError`` if only others do.
        """
        if event.subject in self._years and not self.client.outbox.unsent:
            return None
        # Unlike a flush, queueing refuses an address that is not the outbox's own log.
        self.client.queue_all([])
        service = service_of(event.type)
        waiting = [item for item in self.client.flush().unsent if item.service == service]
        for item in waiting:
            if item.says(event.type, event.subject, event.data):
                return item
        if waiting:
            raise _OutboxWaitsError
        return None

    def _find_overtaken_import(self, event: Outgoing) -> Sent | None:
        """Return the outcome of these rows if they are unchanged since their last import, so that a repeat undoes nobody's later edit."""
        latest = self.client.outbox.latest_about(event)
        if latest is None or not latest.says(event.type, event.subject, event.data):
            return None
        sent = _outcome_of(latest)
        return sent if sent.outcome == "recorded" else None

    def _says(self, submission: Submission, data: EventData, event: Outgoing) -> bool:
        if with_neutral_names(submission.data.model_dump()) == with_neutral_names(
            data.model_dump()
        ):
            return True
        # The feed masks withheld text, which a repeated import must not publish again.
        outbox = self.client.outbox
        own = outbox.version(submission.hash)
        return own is not None and outbox.item(own.n).says(event.type, event.subject, event.data)


def require_one_version_each(events: Sequence[RawEvent]) -> None:
    """Raise ``RejectError`` unless *events* are valid events of forms, of which none replaces another on every run."""
    seen: dict[tuple[object, ...], EventData] = {}
    for number, told in enumerate(events, 1):
        form, data = _parse(told)
        if seen.setdefault((told.subject, form.kind, *form.again(data)), data) != data:
            raise NotFromFormError(
                both(
                    f"sự kiện {number} thay thế một sự kiện trước đó trong cùng tệp",
                    f"event {number} replaces an earlier one of the same file",
                )
            )


def _parse(told: RawEvent) -> tuple[Form, EventData]:
    event = Outgoing.of(told.type, told.subject, with_neutral_names(told.data))
    event.check()
    data = RawEvent(type=event.type, subject=event.subject, data=event.data).parse()
    if data is None or (form := form_for(data)) is None:
        fault = both("không thuộc biểu mẫu Excel nào", "belongs to no Excel form")
        raise NotFromFormError(concat(f"{told.type}: ", fault))
    return form, data


def _is_correction(year: InForce, form: Form, data: EventData) -> bool:
    """
    Return whether *data* corrects the value in force.

    A result for another day is news, and so is the first content of an empty report, which would otherwise
    reserve a punctual date.
    """
    remedy, versions = REMEDIES[type(data)], year.versions(data)
    if not (versions and isinstance(remedy, Remedy) and remedy.correctable):
        return False
    latest = versions[-1]
    return form.again(latest.data) == form.again(data) and not year.awaits_content(latest)


def _outcome_of(item: Item) -> Sent:
    return Sent(str(item.state), item.event_hash or "", item.answer or {})


def _as_problem(error: RetryError) -> dict[str, str]:
    texts = {"detail": concat(message_of(error), "."), "fix": error.printed_advice()}
    return {
        f"{name}_{language.value}": in_language(text, language)
        for name, text in texts.items()
        for language in Language
    }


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
