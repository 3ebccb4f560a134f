"""
The decision when to resend an event that a restore of the server has lost.

Other offices resend theirs at other times. An event that arrives before one that it depends on is refused for good,
and an early closing or approval settles figures that lack what the others have not resent yet.
"""

import re
import shlex
from typing import Any, Final

from thidua.client.door_client import DoorClient
from thidua.client.holds import Hold
from thidua.client.outgoing import Outgoing
from thidua.client.trial import rehearse
from thidua.language import both
from thidua.refusals import Code
lazy from thidua.client.outbox_state import Item
lazy from thidua.client.publisher_client import PublisherClient

SETTLING_TYPE: Final = re.compile(r"(-closed|-concluded|ranking-approved|scores-accepted)\.v\d+$")
"""The event types that close or approve whatever the log has when they arrive."""
_FINAL_CODES: Final = frozenset({Code.DUPLICATE_ID, Code.NEWER_IN_FORCE, Code.POSITION_LOST})
"""The refusals that no other resent event can lift."""


def reason_to_hold(client: PublisherClient, item: Item) -> Hold | None:
    """Return why the lost *item* is not resent yet, or ``None``. It is its service's first unsent event."""
    if item.id == client.given_up:
        return None
    refusal = _refusal_of(client, item)
    if refusal is not None:
        return None if refusal["code"] in _FINAL_CODES else _refusal_hold(item, refusal)
    if SETTLING_TYPE.search(item.type) and item.id != client.requested:
        return _request_hold(item)
    return None


def _refusal_of(client: PublisherClient, item: Item) -> dict[str, Any] | None:
    # A program's own replacement for the door's client need not offer trials.
    if not isinstance(client.door, DoorClient):
        return None
    event = Outgoing(item.id, item.type, item.subject, item.data, item.correction, item.paper)
    reply = rehearse(client, event, item.time)
    return reply.document if reply.outcome == "refused" else None


def _request_hold(item: Item) -> Hold:
    command = f"thidua outbox flush --resend {shlex.quote(item.id)}"
    reason = both(
        f"Sự kiện {item.id} bị mất khi khôi phục sổ. Sự kiện này chốt số liệu đang có trong sổ, nên không tự gửi lại. "
        "Hãy chờ cơ quan chủ trì và mọi đơn vị gửi lại xong phần có trước, rồi kiểm tra số liệu trên trang. "
        f"Nếu số liệu đúng như trước, hãy chạy: {command}",
        f"The event {item.id} was lost in a restore. It settles the figures that the log has now, so it is not resent automatically. "
        "Wait until the authority and every unit have resent their earlier events, and check the figures on the site. "
        f"If they are as before, run: {command}",
    )
    return Hold("RESEND_ON_REQUEST", reason, retry=False)


def _refusal_hold(item: Item, refusal: dict[str, Any]) -> Hold:
    # The refusal's own advice is left out, because it is to send a new event.
    reason = both(
        f"Sự kiện {item.id} bị mất khi khôi phục sổ, và sổ chưa nhận lại được ({refusal['code']}: {refusal.get('detail_vi')}) "
        "Đừng nhập lại. Khi các nơi khác đã gửi lại phần có trước, hãy chạy: thidua outbox flush. "
        "Nếu mọi nơi đã gửi xong mà vẫn vậy, xem --give-up trong trợ giúp của lệnh.",
        f"The event {item.id} was lost in a restore, and the log would not accept it yet ({refusal['code']}: {refusal.get('detail_en')}) "
        "Do not enter it again. Once the other offices have resent their earlier events, run: thidua outbox flush. "
        "If all of them have finished and it still waits, see --give-up in that command's help.",
    )
    return Hold("AWAITS_LOST_EVENTS", reason)
