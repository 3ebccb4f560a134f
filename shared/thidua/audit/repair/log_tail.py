"""The entries of a log that follow a backup, with an index that finds an event by its hash or its content."""

import hashlib
import json
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Final, NamedTuple

from thidua.client.receipts import hash_in
from thidua.clock import from_ms, to_ms
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.deciding.log_index import judged_by, open_jws, open_logged_jws, service_source
from thidua.log.entry import Entry, read_entry
from thidua.signing import ParsedJws, parse_jws
from thidua.tlog.tiles import WIDTH, TileFolder
lazy from thidua.contracts import Event

_CONTENT: Final = (
    "source",
    "type",
    "subject",
    "data",
    "correction",
    "onbehalfof",
    "document",
    "stated",
)

Series = tuple[str | None, ...]
"""The derived events that are compared one by one: those of one subject and type, and of one ballot, unit or title."""


class Logged(NamedTuple):
    """
    A publisher's entry. ``refusal`` is its code, and ``content`` identifies what its event says.

    The log has only the hash of a malformed event, so without the publisher's copy some fields are empty.
    """

    position: int
    hash: str
    rx_ms: int
    refusal: str | None
    kid: str = ""
    source: str = ""
    subject: str = ""
    word: str = ""
    signed_ms: int | None = None
    content: bytes = b""


def content_of(payload: bytes) -> bytes:
    """Return a digest that two events share if one is the other, entered again."""
    event = json.loads(payload)
    text = json.dumps([event.get(name) for name in _CONTENT], sort_keys=True)
    return hashlib.sha256(text.encode()).digest()


def series_of(event: Event) -> Series:
    names = map(vars(event.data).get, ("ballot", "unit", "title", "name"))
    return event.subject, event.data.word(), *names


def open_event(jws: ParsedJws | None, rx_ms: int, *, is_logged: bool) -> Event | None:
    """
    Return an event as it is judged at *rx_ms*, or ``None`` if it is missing or malformed.

    *is_logged* is whether the log stores the event, which has then passed the checks of a new one.
    """
    if jws is None:
        return None
    read = open_logged_jws if is_logged else open_jws
    try:
        return read(jws, from_ms(rx_ms)).event
    except EnvelopeError, FormError:
        return None


def is_derived(entry: Entry, event: Event) -> bool:
    return event.source == service_source(judged_by(entry))


class LogTail:
    """
    The entries after position *kept*, up to *size*. *copies* has the events that publishers kept, by hash.

    The index holds no events, so that a log with an old restore needs little memory.
    """

    def __init__(
        self, tiles: TileFolder, kept: int, size: int, copies: Mapping[str, ParsedJws]
    ) -> None:
        self.kept = kept
        self.size = size
        self.tiles = tiles
        self.end_ms = 0
        self.by_hash: dict[str, Logged] = {}
        self.by_content: defaultdict[bytes, list[Logged]] = defaultdict(list)
        self.derived: defaultdict[Series, list[int]] = defaultdict(list)
        self._copies = copies
        self._bundle = lru_cache(maxsize=2)(tiles.bundle)
        for entry, event in self.read():
            self.end_ms = entry.rx_ms
            if event is not None and is_derived(entry, event):
                self.derived[series_of(event)].append(entry.position)
            else:
                self._index(entry, event)

    def read(self) -> Iterator[tuple[Entry, Event | None]]:
        """Yield each entry with its event."""
        for position, raw in self.tiles.entries(self.kept, self.size):
            entry = read_entry(position, raw)
            yield entry, self._event_of(entry)

    def entry_at(self, position: int) -> Entry:
        index, offset = divmod(position - 1, WIDTH)
        return read_entry(position, self._bundle(index)[offset])

    def event_at(self, position: int) -> Event | None:
        return self._event_of(self.entry_at(position))

    def stores_event(self, event_hash: str) -> bool:
        """Return whether an entry holds the whole event, and not only its hash."""
        logged = self.by_hash.get(event_hash)
        return logged is not None and self.entry_at(logged.position).jws is not None

    def signed_event(self, entry: Entry) -> ParsedJws | None:
        if entry.jws is None:
            return self._copies.get(hash_in(entry))
        return parse_jws(entry.jws)

    def _event_of(self, entry: Entry) -> Event | None:
        return open_event(self.signed_event(entry), entry.rx_ms, is_logged=entry.jws is not None)

    def _index(self, entry: Entry, event: Event | None) -> None:
        refusal = (entry.refused or {}).get("code")
        logged = Logged(entry.position, hash_in(entry), entry.rx_ms, refusal)
        if event is not None and (jws := self.signed_event(entry)) is not None:
            logged = logged._replace(
                kid=event.kid,
                source=event.source,
                subject=event.subject,
                word=event.data.word(),
                signed_ms=to_ms(event.time),
                content=content_of(jws.payload),
            )
            self.by_content[logged.content].append(logged)
        self.by_hash[logged.hash] = logged
