"""
Whether entries were said by whom they name: signatures, keys by position, chains, arrival and audience.

Nothing is judged here. The archive holds every entry to this before it seals it; a verifier does so again.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final, NoReturn, Protocol

from thidua.audit.who_judged import WhoJudged
from thidua.clock import to_ms
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.contracts.units import ClockCorrected, LogOpened
from thidua.deciding.arrivals import Arrivals
from thidua.deciding.log_index import (
    ChainHead,
    Opened,
    id_key,
    judged_by,
    moment,
    open_jws,
    recorded_event,
)
from thidua.deciding.registry import Key, Registry
from thidua.deciding.state import Registries
from thidua.errors import RejectError, StopError
from thidua.log.entry import Entry, read_entry
from thidua.signing import VerifyingKey, parse_jws, parse_payload

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from thidua.signing import ParsedJws

_AHEAD: Final = 64


class UsedIds(Protocol):
    """The ids of a log's recorded events, as numbers."""

    def __contains__(self, used: object, /) -> bool:
        """Whether an event has it."""

    def add(self, used: int, /) -> None:
        """An event has it now."""


class NotAuthenticError(StopError):
    """
    An entry was not said by whom it names, or something before it is missing.

    ``what`` is in Vietnamese and English; ``check`` names the rule: ``signature``, ``key``, ``chain``, ``arrival``,
    ``audience``, ``id``, ``form`` or ``judge``.
    """

    def __init__(self, position: int, check: str, what: str) -> None:
        super().__init__(f"position {position}: {what}")
        self.position = position
        self.check = check
        self.what = what


class Authenticity:
    """
    Takes a log's entries in order and knows each key's chain and validity at every position.

    *root_spki* is the root key as it was got from outside; without it the first entry is believed about its key.
    With *one_reading* a payload must also have one reading only, as the door saw to.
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
        """Checkpoints that publishers named as seen (size, root), and the first position that did."""
        self.ids: UsedIds = set()
        """The ids of recorded events; whoever has a disk for them may put others in their place."""
        self._registered: list[int] = []
        self._judged = WhoJudged()
        self._root = ""
        self._sandbox = origin.startswith("sandbox/")
        self._ahead: dict[int, tuple[Entry, ParsedJws, Opened]] = {}

    def read_ahead(self, entries: Sequence[tuple[int, bytes]]) -> Iterator[Entry]:
        """
        The entries with these positions and bytes, for :meth:`take`; raises ``EntryError`` at bytes that are none.

        Their events are opened many at a time, which saves a tenth: one kind of work stays in the processor's caches.
        """
        for first in range(0, len(entries), _AHEAD):
            part = entries[first : first + _AHEAD]
            try:
                read = [read_entry(position, raw) for position, raw in part]
                signed = [(one, self._parsed(one)) for one in read if one.said is None]
                self._ahead = {
                    one.position: (one, parsed, self._opened(one, parsed)) for one, parsed in signed
                }
            except (StopError, ValueError):
                # One by one, so that the first fault of any kind is the one that is raised.
                yield from (read_entry(position, raw) for position, raw in part)
            else:
                yield from read

    def take(self, entry: Entry, *, signatures: bool = True) -> Opened | None:
        """
        Hold the next entry to everything that is checked here; raises :class:`NotAuthenticError`.

        Gives the event, ``None`` for one that was refused for its form. Without *signatures* the one costly check
        is left out, for entries whose signature is checked elsewhere.
        """
        if entry.position != self.position + 1:
            self._fail(entry, "chain", f"không phải mục sau {self.position} / not the entry after")
        service = judged_by(entry)
        if entry.said is not None:
            said = entry.said
            if not self._active(entry, said["kid"]).may_say(said["type"]):
                self._fail(entry, "key", f"{said['kid']}: khóa soạn / only prepares")
            self._link(entry, service, said["kid"], said["seq"], said["prev"], said["hash"])
            self._arrived(entry, service, said["subject"])
            self._judged_by(entry, None)
            self.position = entry.position
            return None
        parsed, opened = self._read(entry)
        self._keyed(entry, parsed, opened, signatures=signatures)
        envelope = opened.envelope
        self._link(entry, service, parsed.kid, envelope.seq, envelope.prev, parsed.hash)
        self._arrived(entry, service, envelope.subject)
        self._judged_by(entry, opened)
        if envelope.seen is not None:
            self.seen.setdefault((envelope.seen.size, envelope.seen.root), entry.position)
        if entry.is_recorded:
            used = _id_of(opened)
            if used in self.ids:
                self._fail(entry, "id", f"mã đã dùng / id {envelope.id} was used before")
            self.ids.add(used)
            if self._registries.take(opened.event):
                self._registered.append(entry.position)
            if isinstance(opened.event.data, ClockCorrected) and not self._sandbox:
                self.arrivals.correct(to_ms(opened.event.time), entry.rx_ms)
        self.position = entry.position
        return opened

    def is_used(self, opened: Opened) -> bool:
        """Whether a recorded event of the same source has the same id."""
        return _id_of(opened) in self.ids

    def document(self) -> dict[str, Any]:
        """What is known of the entries so far, for JSON; without the ids, and registries by their entries' positions."""
        return {
            "position": self.position,
            "root": self._root,
            "registered": self._registered,
            "heads": [[*chain, *head] for chain, head in self._heads.items()],
            "versions": self._judged.versions,
            "arrivals": self.arrivals.document(),
        }

    def resume(self, document: Mapping[str, Any], entry_at: Callable[[int], Entry]) -> None:
        """Know what :meth:`document` told, of a log whose entries *entry_at* gives."""
        for position in document["registered"]:
            self._registries.take(recorded_event(entry_at(position)))
        self.position, self._root = document["position"], document["root"]
        self._registered = list(document["registered"])
        self._heads = {
            (service, kid): ChainHead(seq, last) for service, kid, seq, last in document["heads"]
        }
        self._judged.versions = dict(document["versions"])
        self.arrivals = Arrivals.read(document["arrivals"])

    def head(self, service: str, kid: str) -> ChainHead:
        """The last link of a key's chain with a service."""
        return self._heads.get((service, kid), _NONE_YET)

    def key(self, kid: str) -> Key | None:
        """The key registered under a name by now."""
        return self._registries.key(kid)

    def registries(self) -> dict[str, Registry]:
        """The registries by now, by authority."""
        return dict(self._registries)

    def _read(self, entry: Entry) -> tuple[ParsedJws, Opened]:
        ahead = self._ahead.pop(entry.position, None)
        if ahead is not None and ahead[0] is entry:
            return ahead[1:]
        parsed = self._parsed(entry)
        return parsed, self._opened(entry, parsed)

    def _parsed(self, entry: Entry) -> ParsedJws:
        try:
            parsed = parse_jws(entry.jws or b"")
            if self.one_reading:
                parse_payload(parsed.payload)
        except RejectError as error:
            raise NotAuthenticError(entry.position, "form", str(error)) from None
        return parsed

    def _opened(self, entry: Entry, parsed: ParsedJws) -> Opened:
        try:
            opened = open_jws(parsed, moment(entry.rx_ms))
        except (EnvelopeError, FormError) as error:
            raise NotAuthenticError(entry.position, "form", str(error)) from None
        if opened.envelope.aud != self.origin:
            self._fail(entry, "audience", f"gửi cho sổ khác / is for {opened.envelope.aud}")
        return opened

    def _keyed(self, entry: Entry, parsed: ParsedJws, opened: Opened, *, signatures: bool) -> None:
        event = opened.event
        if entry.position == 1:
            key = self._root_key(entry, opened)
            self._root = event.subject
        else:
            key = self._active(entry, event.kid)
        if key.owner != event.source:
            self._fail(
                entry, "key", f"{event.kid} thuộc / belongs to {key.owner}, not {event.source}"
            )
        if not key.may_say(opened.envelope.type):
            self._fail(entry, "key", f"{event.kid}: khóa soạn / only prepares")
        if signatures:
            try:
                parsed.verify(VerifyingKey.from_spki(key.spki, key.alg))
            except RejectError as error:
                raise NotAuthenticError(entry.position, "signature", str(error)) from None
            self.signatures += 1

    def _active(self, entry: Entry, kid: str) -> Key:
        key = self.key(kid)
        if key is None or key.status != "active":
            self._fail(entry, "key", f"khóa không hiệu lực ở đây / {kid} signs nothing here")
        return key

    def _judged_by(self, entry: Entry, opened: Opened | None) -> None:
        """Hold the entry to who may judge it, by the registry as it was before."""
        root = self._registries.get(self._root) or Registry(self._root)
        if fault := self._judged.fault(entry, opened, root):
            self._fail(entry, "judge", fault)

    def _root_key(self, entry: Entry, opened: Opened) -> Key:
        data = opened.event.data
        if not isinstance(data, LogOpened) or data.origin != self.origin:
            self._fail(entry, "key", f"không mở sổ / does not open {self.origin}")
        if self.root_spki is not None and data.root_spki != self.root_spki:
            self._fail(
                entry, "key", "khóa gốc khác khóa đã biết / another root key than the one given"
            )
        return Key(data.root_kid, opened.event.source, data.root_alg, data.root_spki)

    def _link(
        self, entry: Entry, service: str, kid: str, seq: int, prev: str, event_hash: str
    ) -> None:
        head = self.head(service, kid)
        if (seq, prev) != (head.seq + 1, head.hash):
            self._fail(
                entry, "chain", f"{kid}: số {seq} sau số {head.seq} / says {seq} after {head.seq}"
            )
        self._heads[service, kid] = ChainHead(seq, event_hash)

    def _arrived(self, entry: Entry, service: str, subject: str) -> None:
        """Arrival never goes back but after a correction: within a service's inbox, in a sandbox within a subject of it."""
        within = f"{service} {subject}" if self._sandbox else service
        if not self.arrivals.take(within, entry.rx_ms):
            self._fail(entry, "arrival", f"đến trước mục trước / arrived before what {within} has")

    def _fail(self, entry: Entry, check: str, what: str) -> NoReturn:
        raise NotAuthenticError(entry.position, check, what)


_NONE_YET: Final = ChainHead()


def _id_of(opened: Opened) -> int:
    # 76 bits, as the log itself keeps them: a number is smaller than its text.
    return int(id_key(opened.event.source, opened.event.id), 16)
