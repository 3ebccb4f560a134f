"""
Reading of accepted, archived events after a cursor, for the subscriber streams, the HTTP feed and notifications.

A cursor is a position and a prefix of the Merkle root at that position, so it identifies one history.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from typing import Final, NamedTuple

lazy from sqlalchemy import Engine

from services.archive.outgoing import OutgoingEvent, outgoing_event
from services.archive.pending_takedowns import PendingTakedowns
from services.reporting.engine.snapshot import ReadSnapshot, read_snapshot
from services.reporting.engine.withholding import TextMask, load_mask
from services.reporting.read_models.keys.invitations import invitations
from services.reporting.read_models.keys.keys import keys
from services.reporting.read_models.registry.members import list_cluster_members
from services.reporting.read_models.registry.units import clusters, units
from services.reporting.read_models.takedowns import withheld_positions
from services.reporting.read_models.year.audiences import list_audience
from thidua.client.feed import FeedFilter, FeedPage, HistoryLostError
from thidua.errors import RejectError, RetryError
from thidua.log import read_entry
from thidua.tlog.tiles import WIDTH, TileFolder
lazy from services.archive.store import SealedLog

START: Final = "0"
LATEST: Final = "latest"
CURSOR: Final = re.compile(r"(0|[1-9][0-9]{0,15})(-[0-9a-f]{16})?")
EVERYTHING: Final = FeedFilter()
MAX_SCANNED_ENTRIES: Final = 2048
"""The number of entries after which a read returns, even if its filter has matched none."""
MAX_BATCH_BYTES: Final = 512 * 1024
"""The size at which a batch ends. It bounds the memory that a consumer who stops reading can hold."""


class CursorAheadError(RetryError):
    """A cursor lies beyond this host's archive, and may come from another host that is a moment ahead."""

    def __init__(self) -> None:
        super().__init__("this host's archive has not reached the cursor yet")


class InvalidCursorError(RejectError):
    """The text is not a cursor, a position or ``latest``."""

    def __init__(self, given: str) -> None:
        super().__init__(f"{given[:40]!r} is not a cursor")


class Batch(NamedTuple):
    """A batch of consecutive events that match a filter, with the cursor to continue from and whether more events follow."""

    events: list[OutgoingEvent]
    cursor: str
    more: bool

    def to_json(self) -> bytes:
        """Return the body of a feed response."""
        events = b",".join(event.json for event in self.events)
        more = b"true" if self.more else b"false"
        return b'{"events":[%b],"cursor":"%b","more":%b}' % (events, self.cursor.encode(), more)


@dataclass(frozen=True, slots=True)
class Head:
    """
    The last log position whose event can be delivered to subscribers, and the entries whose text must be hidden.

    An entry can be delivered only once it is both archived and in the read models, which supply the hidden
    entries and each cluster's members.
    """

    position: int
    withheld: frozenset[tuple[str, int]]


def position_of(cursor: str) -> int:
    """Return the position in a cursor."""
    return int(cursor.partition("-")[0])


def take_batch(events: Iterable[OutgoingEvent], limit: int) -> tuple[list[OutgoingEvent], bool]:
    """Return the events that fit into one batch, and whether the batch is full."""
    taken, size = [], 0
    for event in events:
        taken.append(event)
        size += len(event.json)
        if len(taken) >= limit or size >= MAX_BATCH_BYTES:
            return taken, True
    return taken, False


class EventSource:
    """A reader of the archived events that are delivered to subscribers. Its methods block, and may be called from several threads."""

    def __init__(self, archive: SealedLog, engine: Engine) -> None:
        self.archive = archive
        self.engine = engine
        self.takedowns = PendingTakedowns(archive)
        self._mask: tuple[frozenset[tuple[str, int]], TextMask] = frozenset(), TextMask()

    def head(self) -> Head:
        """
        Return the last deliverable log position and the entries whose text is hidden.

        Raise :class:`NoReadModelsError` if the read models have not been built yet.
        """
        with read_snapshot(self.engine) as read:
            return _read_feed_head(read, self.archive.position)

    def registered(self) -> FeedFilter:
        """Return all registered clusters and units, which are the values that an event filter may use."""
        with read_snapshot(self.engine) as read:
            return FeedFilter(
                clusters={"/".join(row) for row in read.values(clusters, "authority", "cluster")},
                units={code for (code,) in read.values(units, "unit")},
            )

    def mask(self, read: ReadSnapshot) -> TextMask:
        """Return the filter that hides the texts that authorities have withheld, according to a snapshot of the read models."""
        self.takedowns.require_none(read.position)
        files = self.archive.tile_folder()
        return self._text_mask_for_head(_read_feed_head(read, files.size), files)

    def contains(self, cursor: str) -> bool:
        """Return whether a feed cursor refers to a point in this archive's log, and not to entries that have been lost."""
        return _is_cursor_in_archive(self.archive.tile_folder(), cursor)

    def page(
        self, after: str = START, *, wanted: FeedFilter = EVERYTHING, limit: int = 100
    ) -> FeedPage:
        """Return one page of events, the same that :meth:`thidua.client.feed.Feed.page` would fetch over HTTP."""
        return FeedPage.model_validate_json(self.read(after, wanted, limit).to_json())

    def read(self, after: str, wanted: FeedFilter = EVERYTHING, limit: int = 100) -> Batch:
        """
        Return the events that match a filter, starting after a cursor, a log position or the word ``latest``.

        Raise :class:`InvalidCursorError`, or :class:`HistoryLostError` if the archive lacks the cursor. A plain
        position beyond the archive's end may not be sealed yet, and raises :class:`CursorAheadError` instead.
        With several hosts, so does a cursor.
        """
        files = self.archive.tile_folder()
        if after != LATEST and not _is_cursor_in_archive(files, after):
            may_be_ahead = after.isdecimal() or self.archive.has_peers
            if position_of(after) > files.size and may_be_ahead:
                raise CursorAheadError
            raise HistoryLostError(after)
        with read_snapshot(self.engine) as read:
            head = _read_feed_head(read, files.size)
            start = head.position if after == LATEST else position_of(after)
            end = max(start, min(head.position, start + MAX_SCANNED_ENTRIES))
            if start != end:
                self.takedowns.require_none(head.position)
            events = self._convert_entries_to_events(files, start, end, read, head)
            taken, is_full = take_batch(filter(wanted.matches, events), limit)
        if is_full:
            end = taken[-1].position
        return Batch(taken, _cursor_at_position(files, end), end < head.position)

    def event_at(self, position: int) -> OutgoingEvent | None:
        """Return the event that the feed gives for a position, or ``None`` if it is refused or not deliverable yet."""
        files = self.archive.tile_folder()
        with read_snapshot(self.engine) as read:
            head = _read_feed_head(read, files.size)
            if not 1 <= position <= head.position:
                return None
            self.takedowns.require_none(head.position)
            events = self._convert_entries_to_events(files, position - 1, position, read, head)
            return next(events, None)

    def _convert_entries_to_events(
        self, files: TileFolder, start: int, end: int, read: ReadSnapshot, head: Head
    ) -> Iterator[OutgoingEvent]:
        if start == end:
            return
        memberships, mask = _ReadModelMemberships(read), self._text_mask_for_head(head, files)
        previous = _cursor_at_position(files, _last_accepted_position(files, start))
        for position, raw in files.entries(start, end):
            entry = read_entry(position, raw)
            if entry.is_recorded:
                cursor = _cursor_at_position(files, position)
                yield outgoing_event(entry, cursor, previous, memberships, mask)
                previous = cursor

    def _text_mask_for_head(self, head: Head, files: TileFolder) -> TextMask:
        withheld, mask = self._mask
        if withheld != head.withheld:
            mask = load_mask(head.withheld, lambda at: next(files.entries(at - 1, at))[1])
            self._mask = head.withheld, mask
        return mask


def _read_feed_head(read: ReadSnapshot, sealed: int) -> Head:
    position = min(sealed, read.position)
    withheld = (pair for pair in withheld_positions(read) if pair[1] <= position)
    return Head(position, frozenset(withheld))


def _cursor_at_position(files: TileFolder, position: int) -> str:
    return f"{position}-{files.root(position).hex()[:16]}" if position else START


def _is_cursor_in_archive(files: TileFolder, cursor: str) -> bool:
    if not CURSOR.fullmatch(cursor):
        raise InvalidCursorError(cursor)
    position = position_of(cursor)
    return position <= files.size and (
        "-" not in cursor or cursor == _cursor_at_position(files, position)
    )


def _last_accepted_position(files: TileFolder, until: int) -> int:
    """Return the position of the last accepted entry up to a position, or 0."""
    while until:
        start = (until - 1) // WIDTH * WIDTH
        for position, raw in reversed(list(files.entries(start, until))):
            if read_entry(position, raw).is_recorded:
                return position
        until = start
    return 0


class _ReadModelMemberships:
    """Lookups of cluster members and key owners in one snapshot of the read models."""

    def __init__(self, read: ReadSnapshot) -> None:
        self._read = read

    def members(self, authority: str, cluster: str | None, day: date) -> Iterator[str]:
        rows = () if cluster else self._read.rows(clusters, authority=authority)
        for code in [cluster] if cluster else [row["cluster"] for row in rows]:
            yield from list_cluster_members(self._read, authority, code, day)

    def audience(self, cycle: str, event: str, day: date) -> list[str]:
        return list_audience(self._read, cycle, event, day)

    def key_owner(self, kid: str) -> str | None:
        row = self._read.first(keys, kid=kid) or self._read.first(invitations, kid=kid)
        return None if row is None else str(row["owner"])
