"""The results of publishing an event. Each is a class of its own, so a waiting event has no position to read."""

import shlex
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Literal

from thidua.client.holds import STAYS_QUEUED, Hold, is_signer_fault, problem_reason
from thidua.client.lost_events import LOST_IN_RESTORE, loss_reason
from thidua.client.outbox_state import Item, State
from thidua.clock import parse_rfc3339
from thidua.language import both, concat


@dataclass(frozen=True, slots=True)
class _Result:
    event_id: str
    is_repeat: bool = field(default=False, kw_only=True, repr=False, compare=False)
    """Whether the call repeated an earlier one, whose result this is."""

    def __bool__(self) -> bool:
        return isinstance(self, Recorded)


@dataclass(frozen=True, slots=True)
class Recorded(_Result):
    """The event is in the log and counts. This is the only result that is true in a condition."""

    position: int
    receipt: dict[str, Any] = field(repr=False)
    state: Literal["recorded"] = field(default="recorded", repr=False)
    waited: timedelta | None = field(default=None, repr=False, compare=False)
    """In the results of a flush: how long the event had waited in the outbox."""
    missing_files: tuple[str, ...] = field(default=(), repr=False, compare=False)
    """In the results of a flush: the hashes of the files to upload again, because a restore has lost them."""


@dataclass(frozen=True, slots=True)
class Refused(_Result):
    """The rules refused the event, and the refusal is in the log. A corrected event needs a new ID."""

    code: str
    reason: str
    receipt: dict[str, Any] = field(repr=False)
    state: Literal["refused"] = field(default="refused", repr=False)
    waited: timedelta | None = field(default=None, repr=False, compare=False)
    """In the results of a flush: how long the event had waited in the outbox."""


@dataclass(frozen=True, slots=True)
class Waiting(_Result):
    """The event is safe in the outbox, but not decided. ``blocked_by`` is the ID of a rejected event that holds it back."""

    reason: str
    blocked_by: str | None = None
    state: Literal["waiting"] = field(default="waiting", repr=False)


@dataclass(frozen=True, slots=True)
class Rejected(_Result):
    """
    The server turned the event away without logging it, and waiting does not help. The event stays in the outbox.

    If the key, origin or clock is at fault, a flush sends the event after the repair. Otherwise the event holds
    back its service's later events until it is dropped.

    The code ``LOST_IN_RESTORE`` means that the log had the event and has lost it. That holds nothing back.
    """

    code: str
    reason: str
    state: Literal["rejected"] = field(default="rejected", repr=False)


@dataclass(frozen=True, slots=True)
class Dropped(_Result):
    """Somebody removed the event with ``thidua outbox drop``."""

    reason: str
    state: Literal["dropped"] = field(default="dropped", repr=False)


@dataclass(frozen=True, slots=True)
class Undone(_Result):
    """
    A call without an ID repeated an event that somebody has since withdrawn, replaced or reopened. Nothing was sent.

    ``undone_by`` is the position of the entry that did so.
    """

    undone_by: int
    reason: str
    state: Literal["undone"] = field(default="undone", repr=False)


Result = Recorded | Refused | Waiting | Rejected | Dropped | Undone


def result_of(item: Item, blocker: Item | None, hold: Hold | None) -> Result:
    """Return an item's result. *blocker* is a rejected event before it, and *hold* any other reason why it waits."""
    answer = item.answer or {}
    if item.is_unsent and hold is not None and hold.signer_fault is not None:
        return Rejected(item.id, hold.signer_fault, str(concat(hold.reason, " ", STAYS_QUEUED)))
    match item.state:
        case State.RECORDED:
            return Recorded(item.id, answer["position"], answer)
        case State.REFUSED:
            return Refused(item.id, answer["code"], str(problem_reason(answer)), answer)
        case State.STUCK:
            return Rejected(item.id, str(answer.get("code")), str(problem_reason(answer)))
        case State.LOST:
            return Rejected(item.id, LOST_IN_RESTORE, str(loss_reason(item)))
        case State.DROPPED:
            dropped = both(
                "Sự kiện đã bị bỏ khỏi hộp gửi; muốn gửi lại, hãy thêm again=True.",
                "The event was dropped from the outbox; pass again=True to send it.",
            )
            return Dropped(item.id, str(dropped))
        case State.QUEUED | State.SIGNED:
            if blocker is not None:
                return Waiting(item.id, str(blocked_reason(blocker)), blocker.id)
            if hold is not None:
                return Waiting(item.id, str(hold.reason))
            return Waiting(item.id, str(both("Chưa có kết quả.", "Not decided yet.")))


def time_waited(item: Item, now: datetime) -> timedelta:
    """Return the time from the queueing of an event that was just delivered to its arrival."""
    arrival = now
    if stated := (item.answer or {}).get("rx"):
        # A sandbox's simulated clock says nothing about the wait.
        received = parse_rfc3339(stated)
        if item.time < received < now:
            arrival = received
    return max(arrival - item.time, timedelta())


def earlier_refusal_reason(receipt: dict[str, Any]) -> str:
    """Return the message for a repeated event, whose refusal may describe a state that has since changed."""
    return both(
        "Đây là kết quả từ chối của lần gửi trước; muốn được xét lại, hãy gửi với mã sự kiện mới. "
        f"Lý do khi đó: {receipt.get('detail_vi')} {receipt.get('fix_vi')}",
        "This is the earlier refusal; for a new decision, send the event under a new ID. "
        f"The reason then was: {receipt.get('detail_en')} {receipt.get('fix_en')}",
    )


def undone_reason(position: int) -> str:
    """Return the message for a repeat of an event that the entry at *position* has taken out of force."""
    return both(
        f"Sự kiện này đã được ghi, nhưng mục số {position} của sổ đã rút, thay hoặc mở lại nó, nên lần này không gửi gì. "
        "Hãy xem mục đó; nếu vẫn muốn gửi, hãy đặt mã (id) mới cho sự kiện, hoặc thêm again=True.",
        f"This event was recorded, but entry {position} has since withdrawn, replaced or reopened it, so nothing was sent. "
        "Read that entry; to send the event anew, give it a new ID, or pass again=True.",
    )


def blocked_reason(blocker: Item) -> str:
    """Return the message for an event that waits behind the rejected event *blocker*."""
    code = (blocker.answer or {}).get("code")
    command = f"thidua outbox drop {blocker.n} --confirm {shlex.quote(blocker.id)}"
    if is_signer_fault(blocker.answer):
        command = "thidua outbox flush"
    return both(
        f"Phải chờ vì sự kiện {blocker.id} trước đó bị trả lại ({code}). Hãy khắc phục rồi chạy: {command}",
        f"Waits behind the rejected event {blocker.id} ({code}). Fix the cause, and run: {command}",
    )
