"""Rehearsals: the decisions that several events would get in order, without a change to the outbox or the log."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final, Literal, NamedTuple

import httpx

from thidua.client.answers import has_fields
from thidua.client.door_client import refusal_error
from thidua.client.holds import is_signer_fault, problem_reason
from thidua.client.lost_events import LOST_IN_RESTORE, loss_reason
from thidua.client.outbox_state import Item, State
from thidua.client.results import earlier_refusal_reason, undone_reason
from thidua.clock import format_instant
from thidua.errors import RejectError, RetryError
from thidua.language import both, concat
from thidua.refusals import Code
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.contracts import CONTRACTS, upcast

MAX_EVENTS: Final = 1000
"""The number of events in one file, and in one rehearsal."""
MAX_BYTES: Final = 8_000_000
_POLL_SECONDS: Final = 0.2
_LATER_CHANGES: Final = both(
    "những thay đổi từ nay đến lúc gửi thật, như hết hạn nộp",
    "what changes before the real send, such as a deadline that passes",
)
_WAITING_EVENTS: Final = both(
    "ảnh hưởng của các sự kiện còn trong hộp gửi, vốn được gửi trước",
    "the effect of the outbox's unsent events, which go first",
)
SENT_BEFORE: Final = both(
    "Sự kiện này đã được ghi từ trước; gửi thật sẽ nhận lại biên nhận cũ.",
    "This event was recorded earlier; a real send returns its receipt.",
)


class NotRehearsedError(RejectError):
    """The site cannot rehearse these events, and waiting does not help."""

    remedy = both(
        "Chưa gửi gì. Xét thử cần địa chỉ trang web của máy chủ từ bản 0.15.0, với nhiều nhất 1.000 sự kiện và 8 MB. "
        "Muốn gửi mà không xét thử: thidua event send --keep-going",
        "Nothing was sent. A rehearsal needs the site's address, release 0.15.0 there, and at most 1,000 events and 8 MB. "
        "To send without one: thidua event send --keep-going",
    )

    def __init__(self, fault: str) -> None:
        super().__init__(concat(both("không xét thử được", "cannot rehearse"), ": ", fault))


@dataclass(frozen=True, slots=True)
class Trial:
    """The answer to a trial. It is true in a condition only if the server would record the event."""

    state: Literal["would-be-recorded", "would-be-refused", "valid-locally"]
    not_checked: tuple[str, ...]
    code: str | None = None
    reason: str = ""

    def __bool__(self) -> bool:
        return self.state == "would-be-recorded"


class Derived(NamedTuple):
    """An event that a service would emit. ``data`` is its newest model, or a dictionary if this release lacks the type."""

    type: str
    subject: str
    data: Any


@dataclass(frozen=True, slots=True)
class Rehearsal:
    """
    The answer to a rehearsal. It is true in a condition only if every event would be recorded, and nothing is an obstacle.

    ``trials`` has one answer for each event, and ``derived`` what would follow from them, such as a ranking. The
    other fields are what the desk's review would say: ``questions`` are about things that you are unlikely to
    mean, and the desk does not sign against ``obstacles``.
    """

    trials: tuple[Trial, ...]
    derived: tuple[Derived, ...] = ()
    obstacles: tuple[str, ...] = ()
    questions: tuple[str, ...] = ()
    information: tuple[str, ...] = ()

    def __bool__(self) -> bool:
        return all(self.trials) and not self.obstacles


def rehearse_events(
    client: PublisherClient, events: Sequence[Outgoing], patience: float
) -> Rehearsal:
    """
    Ask what sending *events* in order would give. Raise what queueing would, or ``RetryError`` in an outage.

    *patience* is the number of seconds for which the site may need to catch up with the log.
    """
    items = client.outbox.preview(events, client.now(), origin=client.publisher.origin)
    settled = list(map(_settled_trial, items))
    asked = [item for item, trial in zip(items, settled, strict=True) if trial is None]
    result = _ask_site(client, asked, patience) if asked else {"decisions": [], "remarks": []}
    decisions = iter(result["decisions"])
    trials = [
        _trial_of(client, event, item, next(decisions)) if trial is None else trial
        for event, item, trial in zip(events, items, settled, strict=True)
    ]
    return _rehearsal_of(trials, result)


def rehearse_lost(client: PublisherClient, items: Sequence[Item], patience: float) -> Rehearsal:
    """Ask what resending the lost *items* would give."""
    result = _ask_site(client, items, patience)
    trials = [
        _refusal_in(one) if one["outcome"] == "refused" else Trial("would-be-recorded", ())
        for one in result["decisions"]
    ]
    return _rehearsal_of(trials, result)


def _rehearsal_of(trials: Sequence[Trial], result: Mapping[str, Any]) -> Rehearsal:
    def remarks(kind: str) -> tuple[str, ...]:
        wanted = (one for one in result["remarks"] if one["kind"] == kind)
        return tuple(both(one["text_vi"], one["text_en"]) for one in wanted)

    return Rehearsal(
        tuple(trials),
        tuple(_derived(one) for decision in result["decisions"] for one in decision["derived"]),
        obstacles=remarks("obstacle"),
        questions=remarks("question"),
        information=remarks("information"),
    )


def _refusal_in(decision: Mapping[str, Any]) -> Trial:
    refusal = decision["problem"]
    return Trial("would-be-refused", (), refusal["code"], problem_reason(refusal))


def find_undoing(client: PublisherClient, item: Item) -> int | None:
    """Return the position of the entry that has taken a recorded *item* out of force, if the site knows of one now."""
    if item.state is State.RECORDED:
        with suppress(RetryError, NotRehearsedError):
            [decision] = _ask_site(client, [item], client.wait)["decisions"]
            undone_by: int | None = decision["undone_by"]
            return undone_by
    return None


def undone_trial(position: int) -> Trial:
    return Trial("would-be-refused", (), Code.ENTRY_REPLACED, undone_reason(position))


def unchecked_by_any_trial(client: PublisherClient) -> list[str]:
    """Return what can make the real send differ from its trial."""
    return [_LATER_CHANGES, _WAITING_EVENTS] if client.outbox.services else [_LATER_CHANGES]


def _settled_trial(item: Item) -> Trial | None:
    """Return the trial of a repeat whose failure the outbox would only report again."""
    if item.state is State.REFUSED and item.answer is not None:
        reason = earlier_refusal_reason(item.answer)
        return Trial("would-be-refused", (), item.answer["code"], reason)
    if item.state is State.LOST:
        return Trial("would-be-refused", (), LOST_IN_RESTORE, loss_reason(item))
    return None


def _trial_of(
    client: PublisherClient, event: Outgoing, item: Item, decision: Mapping[str, Any]
) -> Trial:
    if decision["outcome"] == "refused":
        return _refusal_in(decision)
    if decision["outcome"] == "recorded":
        return Trial("would-be-recorded", tuple(unchecked_by_any_trial(client)))
    if event.is_known_by_content and decision["undone_by"]:
        # An earlier version in the same list is meant to be replaced by the later one.
        latest = client.outbox.latest_about(event)
        if latest is not None and latest.n == item.n:
            return undone_trial(decision["undone_by"])
    return Trial("would-be-recorded", (), reason=SENT_BEFORE)


def _ask_site(client: PublisherClient, items: Sequence[Item], patience: float) -> dict[str, Any]:
    """Have the site rehearse *items*, once it has read all that the log has now."""
    door = client.door
    status = door.status()
    if "position" not in status:
        raise NotRehearsedError(problem_reason(status))
    request = {"position": status["position"], "events": list(map(_as_document, items))}
    content = json.dumps(request, ensure_ascii=False, separators=(",", ":")).encode()
    if len(items) > MAX_EVENTS or len(content) > MAX_BYTES:
        raise NotRehearsedError(both("quá nhiều sự kiện", "too many events"))
    deadline = client.clock() + patience
    while True:
        reply = door.request_as(
            client.publisher, "POST", "/v1/rehearsals", has_fields("data"), content=content
        )
        if httpx.codes.is_success(reply.status):
            return dict(reply.document["data"])
        # The site has not read the registration of a new key yet, or has yet to catch up.
        may_pass = reply.is_retryable or reply.document.get("code") == Code.KEY_UNKNOWN
        if not may_pass or client.clock() >= deadline:
            break
        client.sleep(_POLL_SECONDS)
    if reply.is_retryable and not is_signer_fault(reply.document):
        raise refusal_error(door.url, reply)
    error = NotRehearsedError(concat(f"{reply.document['code']}: ", problem_reason(reply.document)))
    if is_signer_fault(reply.document):
        error.remedy = both("Chưa gửi gì.", "Nothing was sent.")
    raise error


def _as_document(item: Item) -> dict[str, Any]:
    return {
        "id": item.id,
        "type": item.type,
        "subject": item.subject,
        "time": format_instant(item.time),
        "correction": item.correction,
        **item.paper,
        "data": item.data,
    }


def _derived(document: Mapping[str, Any]) -> Derived:
    data = document["data"]
    if contract := CONTRACTS.get(document["type"]):
        data = upcast(contract.data.model_validate_json(json.dumps(data)))
    return Derived(document["type"], document["subject"], data)
