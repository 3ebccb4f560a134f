"""
The decision when to resend an event that a restore of the server has lost.

Other offices resend theirs at other times. An event that arrives before one that it depends on is refused for good,
and a closing that arrives early leaves out what the others have not resent yet.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from thidua.client.door_client import DoorClient
from thidua.client.holds import Hold, problem_reason
from thidua.client.outgoing import Outgoing
from thidua.client.trial import rehearse
from thidua.language import both, concat
from thidua.refusals import Code

if TYPE_CHECKING:
    from collections.abc import Container

    from thidua.client.outbox_state import Item
    from thidua.client.publisher_client import PublisherClient

CLOSING_TYPE: Final = re.compile(r"-(closed|concluded)\.v\d+$")
"""The event types after which other offices' lost events would be refused."""
_FINAL_CODES: Final = frozenset({Code.DUPLICATE_ID, Code.NEWER_IN_FORCE, Code.POSITION_LOST})
"""The refusals that no other resent event can lift."""


def reason_to_hold(
    client: PublisherClient, item: Item, lost_numbers: Container[int]
) -> Hold | None:
    """Return why the lost *item* is not resent yet, or ``None``. It is its service's first unsent event."""
    if CLOSING_TYPE.search(item.type):
        return _closing_hold(item)
    # A program's own replacement for the door's client need not offer trials.
    if not isinstance(client.door, DoorClient):
        return None
    refusal = _refusal_of(client, item)
    if refusal is None or refusal["code"] in _FINAL_CODES:
        return None
    # The key's events keep their order, so waiting could make a new event late.
    for new in client.outbox.unsent:
        is_new = new.service == item.service and new.n not in lost_numbers
        if is_new and new.n > item.n and _refusal_of(client, new) is None:
            return None
    return _refusal_hold(item, refusal)


def _refusal_of(client: PublisherClient, item: Item) -> dict[str, Any] | None:
    event = Outgoing(item.id, item.type, item.subject, item.data, item.correction, item.paper)
    reply = rehearse(client, event, item.time)
    return reply.document if reply.outcome == "refused" else None


def _closing_hold(item: Item) -> Hold:
    command = _resend_command(item)
    reason = both(
        f"Sự kiện {item.id} bị mất khi khôi phục sổ và kết thúc một bước của năm, nên không tự gửi lại. "
        f"Khi các đơn vị đã gửi lại xong phần thuộc bước đó, hãy chạy: {command}",
        f"The event {item.id} was lost in a restore, and ends a step of the year, so it is not resent automatically. "
        f"Once the units have resent what belongs to that step, run: {command}",
    )
    return Hold("RESEND_ON_REQUEST", reason, retry=False)


def _refusal_hold(item: Item, refusal: dict[str, Any]) -> Hold:
    command = _resend_command(item)
    cause = both(
        f"Sự kiện {item.id} bị mất khi khôi phục sổ, và gửi lại lúc này thì bị từ chối: ",
        f"The event {item.id} was lost in a restore, and would be refused now: ",
    )
    remedy = both(
        f" Có thể nơi khác chưa gửi lại một sự kiện có trước; khi đó chỉ cần gửi lại hộp gửi sau. Muốn gửi dù bị từ chối, hãy chạy: {command}",
        f" Another office may not have resent an earlier event yet; a later flush then sends this one. To have it refused now, run: {command}",
    )
    return Hold("AWAITS_LOST_EVENTS", concat(cause, problem_reason(refusal), remedy))


def _resend_command(item: Item) -> str:
    return f"thidua outbox flush --resend {item.n}"
