"""The lost events that the offices' files prove, in the order in which the first log had them."""

from collections import Counter, defaultdict
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple, Self
lazy from collections.abc import Mapping, Sequence

from thidua.client.receipts import DOOR, entry_hash
from thidua.clock import parse_ms, to_ms
from thidua.contracts import service_of
from thidua.contracts.envelope import Envelope, FormError
from thidua.deciding.batch import InboxItem, ReadItem, read_item
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import service_source
from thidua.errors import RejectError
from thidua.language import both
from thidua.log.entry import read_entry, write_recorded
from thidua.signing import ParsedJws, VerifyingKey
from thidua.signing.base64url import encode_base64url
lazy from services.backups.redis_state import PendingEvent
lazy from services.backups.verified_log import LogToRestore
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.client.receipt_files import KeptReceipts
lazy from thidua.client.receipts import SignedReceipt


class StopTooEarlyError(RejectError):
    """The restored log already has the entry at which the operator wants to stop."""

    def __init__(self, stop_at: int, kept: int) -> None:
        vi = f"--stop-at {stop_at}: sổ vừa khôi phục đã có các mục đến {kept}"
        en = f"--stop-at {stop_at}: the restored log already has the entries up to {kept}"
        super().__init__(both(vi, en))
        self.remedy = both(
            f"Chưa đưa lại mục nào. Hãy khôi phục một bản sao lưu cũ hơn vào máy trống, hoặc giữ các mục đó và nêu --stop-at {kept + 1}.",
            f"Nothing was put back. Recover an older backup on an empty machine, or keep those entries and give --stop-at {kept + 1}.",
        )


class Arrival(NamedTuple):
    """A signed event at its first arrival. One that was still pending in the backup may have no ``receipt``."""

    read: ReadItem
    jws: ParsedJws
    envelope: Envelope
    receipt: SignedReceipt | None = None

    @classmethod
    def of(cls, token: bytes, rx_ms: int, receipt: SignedReceipt | None = None) -> Self | None:
        """Return the arrival, or ``None`` if no log would have an entry for *token*."""
        read = read_item(InboxItem("0-0", rx_ms, token))
        envelope = read.read.envelope if isinstance(read.read, FormError) else read.read
        if read.parsed is None or not isinstance(envelope, Envelope):
            return None
        return cls(read, read.parsed, envelope, receipt)

    @classmethod
    def of_signed(
        cls, jws: ParsedJws, rx_ms: int, receipt: SignedReceipt | None = None
    ) -> Self | None:
        token = jws.signing_input + b"." + encode_base64url(jws.signature).encode()
        return cls.of(token, rx_ms, receipt)

    @property
    def rx_ms(self) -> int:
        return self.read.item.rx_ms

    @property
    def service(self) -> str:
        return service_of(self.envelope.type) or ""

    @property
    def position(self) -> int | None:
        return None if self.receipt is None else self.receipt.receipt.position

    @property
    def was_recorded(self) -> bool:
        return self.receipt is not None and self.receipt.receipt.outcome == "recorded"

    def find_judge_version(self) -> int | None:
        """Return the judge version that recorded the event. Its receipt has the hash of an entry that names it."""
        if self.receipt is None or not self.was_recorded:
            return None
        for version in range(NEWEST, 0, -1):
            raw = write_recorded(self.rx_ms, f"{self.service}/{version}", self.read.item.jws or b"")
            if entry_hash(read_entry(1, raw)) == self.receipt.receipt.entry_hash:
                return version
        return None


@dataclass(slots=True)
class LostHistory:
    """
    The events to put back, and those from the position ``stop`` on.

    ``is_forked`` says that two receipts claim that position. ``ignored`` counts the other receipts by their fault.
    """

    arrivals: list[Arrival] = field(default_factory=list)
    beyond: list[Arrival] = field(default_factory=list)
    stop: int | None = None
    is_forked: bool = False
    ignored: Counter[str] = field(default_factory=Counter)


def is_signed_by_its_key(jws: ParsedJws, authentic: Authenticity, owner: str | None = None) -> bool:
    """Return whether the log knows the key that *jws* names, for *owner* if one is given, and that key has signed it."""
    key = authentic.key(jws.kid)
    if key is None or owner not in (None, key.owner):
        return False
    with suppress(RejectError):
        jws.verify(VerifyingKey.from_spki(key.spki, key.alg))
        return True
    return False


def is_trusted(receipt: SignedReceipt, authentic: Authenticity) -> bool:
    """Return whether this log's door has signed *receipt*, with a key that is not revoked."""
    key = authentic.key(receipt.jws.kid)
    if key is None or key.status == "revoked" or receipt.receipt.origin != authentic.origin:
        return False
    return is_signed_by_its_key(receipt.jws, authentic, service_source(DOOR))


def read_lost_history(
    log: LogToRestore,
    files: KeptReceipts,
    pending: Mapping[str, Sequence[PendingEvent]],
    stop_at: int | None,
) -> LostHistory:
    """Order the events that follow *log*. Those from the position *stop_at* on are set aside."""
    if stop_at is not None and stop_at <= log.kept.position:
        raise StopTooEarlyError(stop_at, log.kept.position)
    history = LostHistory(stop=stop_at)
    proven = _read_proven(log, files, history.ignored)
    hashes = defaultdict(set)
    for receipt in proven:
        hashes[receipt.position or 0].add(receipt.jws.hash)
    fork = min((position for position, named in hashes.items() if len(named) > 1), default=None)
    if fork is not None and (stop_at is None or fork < stop_at):
        history.stop = fork
        history.is_forked = True
    first: dict[str, Arrival] = {}
    for arrival in sorted(proven, key=lambda one: one.position or 0):
        first.setdefault(arrival.jws.hash, arrival)
    for arrival in first.values():
        is_beyond = history.stop is not None and (arrival.position or 0) >= history.stop
        (history.beyond if is_beyond else history.arrivals).append(arrival)
    stopped = {arrival.jws.hash for arrival in history.beyond}
    for events in pending.values():
        _insert_pending(history.arrivals, events, stopped)
    return history


def _read_proven(log: LogToRestore, files: KeptReceipts, ignored: Counter[str]) -> list[Arrival]:
    authentic = log.rejudging.authentic
    restores = (time for one in authentic.registries().values() for _, time in one.restores)
    last_restore_ms = max(map(to_ms, restores), default=0)
    proven = []
    for receipt in files.receipts:
        claims = receipt.receipt
        if claims.origin == log.origin and claims.position <= log.kept.position:
            continue
        jws = files.events.get(claims.hash)
        if not is_trusted(receipt, authentic):
            ignored["untrusted"] += 1
        elif (rx_ms := parse_ms(claims.rx)) < last_restore_ms:
            ignored["given-up"] += 1
        elif jws is None or (arrival := Arrival.of_signed(jws, rx_ms, receipt)) is None:
            ignored["bare"] += 1
        else:
            proven.append(arrival)
    return proven


def _insert_pending(
    arrivals: list[Arrival], inbox: Sequence[PendingEvent], stopped: set[str]
) -> None:
    """Add one service's pending events. They were decided before everything else that it lost."""
    index = 0
    for event in inbox:
        arrival = Arrival.of(event.jws, event.rx_ms)
        if arrival is None:
            continue
        if arrival.jws.hash in stopped:
            return
        hashes = [one.jws.hash for one in arrivals]
        if arrival.jws.hash in hashes:
            index = max(index, hashes.index(arrival.jws.hash) + 1)
        else:
            arrivals.insert(index, arrival)
            index += 1
