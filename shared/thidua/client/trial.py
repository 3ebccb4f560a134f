"""Trials: the decision that an event would get, without a change to the outbox or the log."""

from dataclasses import replace
from typing import Any, Final

from thidua.client.door_client import DoorBusyError, DoorUnreachableError, Reply, refusal_error
from thidua.client.holds import is_signer_fault, problem_reason
from thidua.client.outbox_state import IN_LOG
from thidua.client.rehearsal import (
    SENT_BEFORE,
    Trial,
    find_undoing,
    unchecked_by_any_trial,
    undone_trial,
)
from thidua.client.results import earlier_refusal_reason
from thidua.language import both
from thidua.refusals import Code
from thidua.signing import payload_of, sign
from thidua.signing.trial import TRIAL_TYP
lazy from thidua.client.outbox_state import Item
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.contracts import CONTRACTS

_ATTEMPTS: Final = 3
_RULES: Final = both(
    "khóa, quyền gửi và quy định của năm thi đua", "the key, your role and the year's rules"
)
_SAME_CONTENT: Final = both(
    "nội dung có trùng với sự kiện đã dùng mã này không; nếu trùng, gửi thật sẽ nhận lại biên nhận cũ",
    "whether the event that used this ID is the same; if so, a real send returns its receipt",
)
_OLD_SERVER: Final = both(
    "Máy chủ cũ hơn bản 0.9.0 nên chưa xét thử an toàn được; sự kiện chỉ được kiểm tra mẫu trên máy này.",
    "The server is older than 0.9.0 and has no safe trial, so the event was only validated locally.",
)


def try_event(client: PublisherClient, event: Outgoing) -> Trial:
    """Validate an event and ask the server about it. Raise what ``publish`` would, or ``RetryError`` in an outage."""
    event.check()
    [item] = client.outbox.preview([event], client.now(), origin=client.publisher.origin)
    earlier = item if item.is_repeat else None
    not_checked = unchecked_by_any_trial(client)
    try:
        reply = _send_trial(client, item)
    except (DoorBusyError, DoorUnreachableError) as error:
        hold = client.hold_for(error)
        if hold.signer_fault is None:
            raise
        return Trial("would-be-refused", tuple(not_checked), hold.signer_fault, hold.reason)
    code = reply.document.get("code")
    if code == Code.HEADER_INVALID:
        return Trial("valid-locally", (_RULES, *not_checked), reason=_OLD_SERVER)
    # A real send repeats the first decision, unless the log has lost it.
    if earlier is not None and earlier.state in IN_LOG:
        receipt = client.fetch_receipt(str(earlier.event_hash))
        if receipt is not None:
            if event.is_known_by_content and (undone_by := find_undoing(client, earlier)):
                return undone_trial(undone_by)
            return _trial_of_repeat(receipt)
    if reply.is_retryable and reply.outcome != "refused" and not is_signer_fault(reply.document):
        raise refusal_error(client.door.url, reply)
    if code == Code.DUPLICATE_ID:
        not_checked.append(_SAME_CONTENT)
    return _trial_of(reply.document, not_checked)


def _trial_of(answer: dict[str, Any], not_checked: list[str]) -> Trial:
    if answer.get("outcome") == "recorded":
        return Trial("would-be-recorded", tuple(not_checked))
    return Trial("would-be-refused", tuple(not_checked), answer.get("code"), problem_reason(answer))


def _trial_of_repeat(receipt: dict[str, Any]) -> Trial:
    trial = _trial_of(receipt, [])
    if trial:
        return replace(trial, reason=SENT_BEFORE)
    return replace(trial, reason=earlier_refusal_reason(receipt))


def _send_trial(client: PublisherClient, event: Item) -> Reply:
    """Send the trial, and repeat it if another worker's event has moved the key's chain in the meantime."""
    service = CONTRACTS[event.type].service
    for _ in range(_ATTEMPTS):
        head = client.door.head(client.publisher.kid, service)
        signer = replace(client.publisher, heads={service: head})
        # Only the payload of this token leaves the process.
        token = signer.sign(
            event.type,
            event.subject,
            event.data,
            time=client.now() if event.is_repeat else event.time,
            event_id=event.id,
            correction=event.correction,
            **event.paper,
        )
        reply = client.door.rehearse(
            sign(payload_of(token.encode()), signer.key, signer.kid, TRIAL_TYP)
        )
        if reply.document.get("code") not in (Code.CHAIN_EXPECTED, Code.CHAIN_FORK):
            return reply
    raise DoorBusyError(client.door.url, str(Code.BUSY), 0)
