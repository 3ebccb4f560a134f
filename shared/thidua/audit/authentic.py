"""
Authenticity checks for log entries.

Each event must be addressed to this log and signed by a key that was valid at its position. It must also
follow the previous event of the same key, and arrival times must not decrease. No business rules are applied
here. The archive service runs these checks on every entry before archiving it, and a verifier repeats them.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final, NoReturn, Protocol

from thidua.audit.compact_ids import CompactIds
from thidua.audit.who_judged import WhoJudged
from thidua.clock import to_ms
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.contracts.units import ClockCorrected, InvitationAccepted, LogOpened
from thidua.deciding.arrivals import Arrivals
from thidua.deciding.log_index import (
    Opened,
    datetime_from_ms,
    id_key,
    judged_by,
    open_logged_jws,
    recorded_event,
)
from thidua.deciding.registry import Key, Registry
from thidua.deciding.state import Registries
from thidua.errors import RejectError, StopError
from thidua.language import both, concat, english, message_of
from thidua.log.entry import Entry, read_entry
from thidua.signing import ParsedJws, VerifyingKey, parse_jws, parse_payload
from thidua.signing.chain_head import ChainHead

_READ_AHEAD_BATCH: Final = 64


class UsedIds(Protocol):
    """The set of ids of a log's recorded events, stored as integers."""

    def __contains__(self, used: object, /) -> bool:
        """Return whether a recorded event has used this id."""

    def add(self, used: int, /) -> None:
        """Mark an event id as used."""


class NotAuthenticError(StopError):
    """
    A log entry does not come from the publisher that it names, or an earlier entry is missing.

    ``what`` is the message in Vietnamese and English. ``check`` names the failed rule: ``signature``,
    ``key``, ``chain``, ``arrival``, ``audience``, ``id``, ``form`` or ``judge``.
    """

    def __init__(self, position: int, check: str, what: str) -> None:
        super().__init__(concat(english("position", vi_alone="vị trí"), f" {position}: ", what))
        self.position = position
        self.check = check
        self.what = what


class Authenticity:
    """
    A checker that reads log entries in order and tracks each signing key's validity and chain of events.

    *root_spki* is the log's root public key, obtained from an independent source; without it, the key in the
    first entry is trusted. With *one_reading*, each payload must also be unambiguous JSON, as the door requires.
    """

    def __init__(
        self, origin: str, root_spki: str | None = None, *, one_reading: bool = False
    ) -> None:
        self.origin = origin
        self.root_spki = root_spki
        self.one_reading = one_reading
        self.position = 0
        self.signatures = 0
        self._registries = Registries()
        self._heads: dict[tuple[str, str], ChainHead] = {}
        self.arrivals = Arrivals()
        self.seen: dict[tuple[int, str], int] = {}
        """The checkpoints (size, root) that publishers reported having seen, each with the first position that reports it."""
        self.ids: UsedIds = CompactIds()
        """The ids of recorded events. Callers may substitute a disk-backed set."""
        self._records = 0
        self._signed_by_units = 0
        self._recorder_keys: set[str] = set()
        self._registry_positions: list[int] = []
        self._judge_checker = WhoJudged()
        self._root = ""
        self._sandbox = origin.startswith("sandbox/")
        self._prefetched: dict[int, tuple[Entry, ParsedJws, Opened]] = {}

    def read_ahead(self, entries: Sequence[tuple[int, bytes]]) -> Iterator[Entry]:
        """
        Parse (position, bytes) pairs into log entries that :meth:`take` can check.

        Raise ``EntryError`` for an invalid entry. Events are decoded in batches, which is about 10% faster
        because it makes better use of the CPU caches.
        """
        for first in range(0, len(entries), _READ_AHEAD_BATCH):
            batch = entries[first : first + _READ_AHEAD_BATCH]
            try:
                decoded = [read_entry(position, raw) for position, raw in batch]
                signed = [
                    (entry, self._parse_token(entry)) for entry in decoded if entry.said is None
                ]
                self._prefetched = {
                    entry.position: (entry, parsed, self._parse_event_for_this_log(entry, parsed))
                    for entry, parsed in signed
                }
            except StopError, ValueError:
                # Fall back to one entry at a time, so that the earliest error of any kind is the one raised.
                yield from (read_entry(position, raw) for position, raw in batch)
            else:
                yield from decoded

    def take(self, entry: Entry, *, signatures: bool = True) -> Opened | None:
        """
        Run all authenticity checks on the next entry; raise :class:`NotAuthenticError` if one fails.

        Returns the decoded event, or ``None`` for an event that failed schema validation. With *signatures*
        false, the expensive signature check is skipped, for callers that verify signatures separately.
        """
        if entry.position != self.position + 1:
            self._raise_not_authentic(
                entry,
                "chain",
                both(
                    f"không phải mục sau {self.position}",
                    "not the entry after",
                    en_alone=f"not the entry after {self.position}",
                ),
            )
        service = judged_by(entry)
        if entry.said is not None:
            summary = entry.said
            key = self._require_active_key(entry, summary["kid"])
            self._check_key_use(entry, key, summary["type"])
            self._check_and_record_event_sequence(
                entry, service, summary["kid"], summary["seq"], summary["prev"], summary["hash"]
            )
            self._check_arrival_order(entry, service, summary["subject"])
            self._check_service_and_rules_version(entry, None)
            self.position = entry.position
            return None
        parsed, opened = self._decode_event(entry)
        self._check_key(entry, parsed, opened, signatures=signatures)
        envelope = opened.envelope
        self._check_and_record_event_sequence(
            entry, service, parsed.kid, envelope.seq, envelope.prev, parsed.hash
        )
        self._check_arrival_order(entry, service, envelope.subject)
        self._check_service_and_rules_version(entry, opened)
        if envelope.seen is not None:
            self.seen.setdefault((envelope.seen.size, envelope.seen.root), entry.position)
        if entry.is_recorded:
            event_id = _numeric_event_id(opened)
            if event_id in self.ids:
                self._raise_not_authentic(
                    entry,
                    "id",
                    both(
                        "mã đã dùng",
                        f"id {envelope.id} was used before",
                        vi_alone=f"mã {envelope.id} đã dùng",
                    ),
                )
            self.ids.add(event_id)
            if envelope.onbehalfof is not None:
                self._records += 1
                self._recorder_keys.add(parsed.kid)
            elif envelope.source.startswith("/units/") and "/" in envelope.subject:
                self._signed_by_units += 1
            if self._registries.take(opened.event):
                self._registry_positions.append(entry.position)
            if isinstance(opened.event.data, ClockCorrected) and not self._sandbox:
                self.arrivals.correct(to_ms(opened.event.time), entry.rx_ms)
        self.position = entry.position
        return opened

    def record_counts(self) -> dict[str, int]:
        """Return statistics on the events that were entered on a unit's behalf, for the audit report; empty if there are none."""
        counts = {
            "records": self._records,
            "recorder-keys": len(self._recorder_keys),
            "signed-by-units": self._signed_by_units,
        }
        return counts if self._records else {}

    def is_used(self, opened: Opened) -> bool:
        """Return whether the same publisher already has a recorded event with this event's id."""
        return _numeric_event_id(opened) in self.ids

    def document(self) -> dict[str, Any]:
        """
        Return the checker's state as JSON, so that :meth:`resume` can continue from it.

        The ids of events already seen are omitted. An authority's registry (its record of units, clusters and
        keys) is not copied either: the JSON lists the log positions of the entries from which to rebuild it.
        """
        return {
            "position": self.position,
            "root": self._root,
            "registered": self._registry_positions,
            "heads": [[*chain, *head] for chain, head in self._heads.items()],
            "versions": self._judge_checker.versions,
            "arrivals": self.arrivals.document(),
        }

    def resume(self, document: Mapping[str, Any], entry_at: Callable[[int], Entry]) -> None:
        """Restore the state that :meth:`document` returned; *entry_at* reads the log entry at a position."""
        for position in document["registered"]:
            self._registries.take(recorded_event(entry_at(position)))
        self.position, self._root = document["position"], document["root"]
        self._registry_positions = list(document["registered"])
        self._heads = {
            (service, kid): ChainHead(seq, last) for service, kid, seq, last in document["heads"]
        }
        self._judge_checker.versions = dict(document["versions"])
        self.arrivals = Arrivals.read(document["arrivals"])

    def head(self, service: str, kid: str) -> ChainHead:
        """Return a reference to the latest event that a signing key sent to a service."""
        return self._heads.get((service, kid), _EMPTY_HEAD)

    def key(self, kid: str) -> Key | None:
        """Return the key that currently has the id *kid*: a registered key or an invitation's one-time key, or ``None``."""
        return self._registries.event_key(kid)

    def registries(self) -> dict[str, Registry]:
        """Return each authority's current registry (its record of units, clusters and keys)."""
        return dict(self._registries)

    def _decode_event(self, entry: Entry) -> tuple[ParsedJws, Opened]:
        ahead = self._prefetched.pop(entry.position, None)
        if ahead is not None and ahead[0] is entry:
            return ahead[1:]
        parsed = self._parse_token(entry)
        return parsed, self._parse_event_for_this_log(entry, parsed)

    def _parse_token(self, entry: Entry) -> ParsedJws:
        try:
            parsed = parse_jws(entry.jws or b"")
            if self.one_reading:
                parse_payload(parsed.payload)
        except RejectError as error:
            raise NotAuthenticError(entry.position, "form", message_of(error)) from None
        return parsed

    def _parse_event_for_this_log(self, entry: Entry, parsed: ParsedJws) -> Opened:
        try:
            opened = open_logged_jws(parsed, datetime_from_ms(entry.rx_ms))
        except (EnvelopeError, FormError) as error:
            raise NotAuthenticError(entry.position, "form", message_of(error)) from None
        if opened.envelope.aud != self.origin:
            self._raise_not_authentic(
                entry, "audience", both("gửi cho sổ khác", "is for") + f" {opened.envelope.aud}"
            )
        return opened

    def _check_key(
        self, entry: Entry, parsed: ParsedJws, opened: Opened, *, signatures: bool
    ) -> None:
        event = opened.event
        if entry.position == 1:
            key = self._read_root_key(entry, opened)
            self._root = event.subject
        else:
            key = self._require_active_key(entry, event.kid)
        if key.owner != event.source:
            self._raise_not_authentic(
                entry,
                "key",
                f"{event.kid} "
                + both(
                    "thuộc",
                    f"belongs to {key.owner}, not {event.source}",
                    vi_alone=f"thuộc {key.owner}, không thuộc {event.source}",
                ),
            )
        self._check_key_use(entry, key, opened.envelope.type)
        if (
            isinstance(event.data, InvitationAccepted)
            and entry.is_recorded
            and (key.use, key.kid) != ("accept", event.data.invitation)
        ):
            self._raise_not_authentic(
                entry,
                "key",
                f"{event.kid}: "
                + both("không phải khóa của giấy mời", "is not the invitation's key"),
            )
        if signatures:
            try:
                parsed.verify(VerifyingKey.from_spki(key.spki, key.alg))
            except RejectError as error:
                raise NotAuthenticError(entry.position, "signature", message_of(error)) from None
            self.signatures += 1

    def _check_key_use(self, entry: Entry, key: Key, wire_type: str) -> None:
        if not key.may_sign(wire_type):
            kind = (
                both("khóa của giấy mời", "is an invitation's one-time key")
                if key.use == "accept"
                else both("khóa soạn", "is a prepare-only key")
            )
            self._raise_not_authentic(entry, "key", f"{key.kid}: " + kind)

    def _require_active_key(self, entry: Entry, kid: str) -> Key:
        key = self.key(kid)
        if (
            key is None
            or key.status != "active"
            or (key.expires and key.has_expired(datetime_from_ms(entry.rx_ms)))
        ):
            self._raise_not_authentic(
                entry,
                "key",
                both(
                    "khóa không hiệu lực ở đây",
                    f"{kid} is not an active key here",
                    vi_alone=f"khóa {kid} không có hiệu lực ở đây",
                ),
            )
        return key

    def _check_service_and_rules_version(self, entry: Entry, opened: Opened | None) -> None:
        """
        Check that a log entry names the right service and rules version as having accepted or refused its event.

        The expected values come from the top-level authority's registry, as it was before the entry.
        """
        root = self._registries.get(self._root) or Registry(self._root)
        if problem := self._judge_checker.find_fault(entry, opened, root):
            self._raise_not_authentic(entry, "judge", problem)

    def _read_root_key(self, entry: Entry, opened: Opened) -> Key:
        data = opened.event.data
        if not isinstance(data, LogOpened) or data.origin != self.origin:
            self._raise_not_authentic(
                entry, "key", both("không mở sổ", "does not open") + f" {self.origin}"
            )
        if self.root_spki is not None and data.root_spki != self.root_spki:
            self._raise_not_authentic(
                entry,
                "key",
                both("khóa gốc khác khóa đã biết", "another root key than the one given"),
            )
        return Key(data.root_kid, opened.event.source, data.root_alg, data.root_spki)

    def _check_and_record_event_sequence(
        self, entry: Entry, service: str, kid: str, seq: int, prev: str, event_hash: str
    ) -> None:
        head = self.head(service, kid)
        if (seq, prev) != (head.seq + 1, head.hash):
            self._raise_not_authentic(
                entry,
                "chain",
                f"{kid}: " + both(f"số {seq} sau số {head.seq}", f"seq {seq} follows {head.seq}"),
            )
        self._heads[service, kid] = ChainHead(seq, event_hash)

    def _check_arrival_order(self, entry: Entry, service: str, subject: str) -> None:
        """
        Check that an event did not arrive earlier than the previous event sent to the same service.

        An earlier time is allowed after an event that corrects the server's clock. In a sandbox (a test log),
        only events about the same subject are compared.
        """
        scope = f"{service} {subject}" if self._sandbox else service
        if not self.arrivals.take(scope, entry.rx_ms):
            self._raise_not_authentic(
                entry,
                "arrival",
                both(
                    "đến trước mục trước",
                    f"arrived before what {scope} has",
                    vi_alone=f"đến trước mục trước của {scope}",
                ),
            )

    def _raise_not_authentic(self, entry: Entry, check: str, what: str) -> NoReturn:
        raise NotAuthenticError(entry.position, check, what)


_EMPTY_HEAD: Final = ChainHead()


def _numeric_event_id(opened: Opened) -> int:
    # 76 bits, as the log itself stores them.
    return int(id_key(opened.event.source, opened.event.id), 16)
