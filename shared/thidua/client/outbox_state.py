"""The state of an outbox (a local queue of outgoing events), and its reconstruction from a journal file."""

from dataclasses import dataclass, field, replace
from datetime import datetime
from enum import StrEnum
from typing import Any, Final, NamedTuple

from thidua.client.neutral_names import repeats
from thidua.clock import parse_rfc3339
from thidua.contracts import service_of
from thidua.errors import StopError
from thidua.language import both
from thidua.signing.chain_head import ChainHead


class State(StrEnum):
    """The delivery state of an event in the outbox."""

    QUEUED = "queued"
    """Stored locally and not yet signed."""
    SIGNED = "signed"
    """Signed and possibly sent; the outcome must be fetched from the log."""
    STUCK = "stuck"
    """Permanently rejected without being logged; a user must correct the event and drop this one."""
    RECORDED = "recorded"
    REFUSED = "refused"
    """Logged as refused, with the reason. The event keeps its place in the chain, and the next one follows it."""
    LOST = "lost"
    """Once recorded, but missing from the log since a restore. Only a person resends it or gives it up."""
    DROPPED = "dropped"


UNSENT: Final = frozenset({State.QUEUED, State.SIGNED, State.STUCK})
IN_LOG: Final = frozenset({State.RECORDED, State.REFUSED})


class NewerOutboxError(StopError):
    """The outbox was written by a later version of the library."""

    def __init__(self, record: str) -> None:
        super().__init__(
            both(
                f"hộp gửi do phiên bản mới hơn ghi ({record})",
                "written by a later version: update thidua",
                vi_alone=f"hộp gửi do phiên bản mới hơn ghi ({record}): hãy cập nhật thidua",
                en_alone=f"the outbox was written by a later version ({record}): update thidua",
            )
        )


class Version(NamedTuple):
    """
    One signed form of an outbox event, with its position among the events of the signing key.

    An event has several such forms if it had to be signed again.
    """

    n: int
    kid: str
    service: str
    seq: int
    prev: str
    hash: str
    jws: str

    @property
    def link(self) -> ChainHead:
        """The sequence number and hash to which the key's next event must refer once this event is in the log."""
        return ChainHead(self.seq, self.hash)


@dataclass(frozen=True, slots=True)
class Item:
    """
    An event in the outbox.

    ``answer`` is the receipt once the event is in the log. If the server rejected the event permanently, it
    is the server's error response. A lost event keeps the receipt that it had.
    """

    n: int
    id: str
    type: str
    subject: str
    data: dict[str, Any]
    time: datetime
    service: str
    state: State = State.QUEUED
    signed: Version | None = None
    answer: dict[str, Any] | None = None
    correction: str | None = None
    """The reason, if the event corrects an earlier one."""
    paper: dict[str, str] = field(default_factory=dict)
    """The envelope attributes ``onbehalfof``, ``document``, ``stated`` and ``replaces``, as far as the event has them."""
    blocked_by: str | None = field(default=None, compare=False)
    """In the result of ``publish``: the ID of a rejected event behind which this one waits."""
    is_repeat: bool = field(default=False, compare=False)
    """In the result of ``publish`` or ``queue``: whether the call repeated an earlier one, and so queued nothing."""

    @property
    def is_unsent(self) -> bool:
        """Whether the event is not yet known to be in the log: it is queued, signed or permanently rejected."""
        return self.state in UNSENT

    @property
    def event_hash(self) -> str | None:
        """The hash that identifies the event. If it duplicated an event already in the log, this is that earlier event's hash."""
        if self.answer is not None and self.answer.get("already_recorded"):
            return str(self.answer["hash"])
        return None if self.signed is None else self.signed.hash

    def says(self, wire_type: str, subject: str, data: dict[str, Any]) -> bool:
        """Return whether the event has the given type, subject and data."""
        return (self.type, self.subject) == (wire_type, subject) and repeats(data, self.data)


@dataclass(slots=True)
class Holding:
    """The outbox state that results from replaying the journal's records."""

    items: dict[int, Item] = field(default_factory=dict)
    unsent: dict[int, None] = field(default_factory=dict)
    ids: dict[str, int] = field(default_factory=dict)
    versions: dict[str, Version] = field(default_factory=dict)
    heads: dict[tuple[str, str], ChainHead] = field(default_factory=dict)

    def take(self, record: dict[str, Any]) -> None:
        match record["op"]:
            case "queued":
                item = Item(
                    record["n"],
                    record["id"],
                    record["type"],
                    record["subject"],
                    record["data"],
                    parse_rfc3339(record["time"]),
                    service_of(record["type"]) or "",
                )
                self.ids[item.id] = item.n
                self._store_item(item)
            case "signed":
                item = self.items[record["n"]]
                keys = ("n", "kid", "seq", "prev", "hash", "jws")
                version = Version(service=item.service, **{key: record[key] for key in keys})
                self.versions[version.hash] = version
                self._store_item(replace(item, state=State.SIGNED, signed=version, answer=None))
            case "settled":
                version = self.versions[record["hash"]]
                state = State(record["receipt"]["outcome"])
                item = self.items[version.n]
                self._store_item(
                    replace(item, state=state, signed=version, answer=record["receipt"])
                )
                self._update_last_logged_event(version.kid, version.service, version.link)
            case "answered":
                item = self.items[record["n"]]
                self._store_item(replace(item, state=State.STUCK, answer=record["problem"]))
            case "dropped":
                self._store_item(replace(self.items[record["n"]], state=State.DROPPED))
            case "head":
                link = ChainHead(record["seq"], record["hash"])
                self.heads[record["kid"], record["service"]] = link
            case "lost":
                item = self.items[record["n"]]
                state = State.QUEUED if item.signed is None else State.SIGNED
                self._store_item(replace(item, state=state, answer=None))
            case other:
                raise NewerOutboxError(str(other))

    def _store_item(self, item: Item) -> None:
        self.items[item.n] = item
        if not item.is_unsent:
            self.unsent.pop(item.n, None)
        elif item.n not in self.unsent:
            is_out_of_order = bool(self.unsent) and item.n < next(reversed(self.unsent))
            self.unsent[item.n] = None
            if is_out_of_order:
                self.unsent = dict.fromkeys(sorted(self.unsent))

    def _update_last_logged_event(self, kid: str, service: str, link: ChainHead) -> None:
        if link.seq > self.heads.get((kid, service), ChainHead()).seq:
            self.heads[kid, service] = link
