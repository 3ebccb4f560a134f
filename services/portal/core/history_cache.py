"""Access to the current read models, and to cached earlier versions for requests that ask for a past log position."""

import threading
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import partial
from typing import Annotated, Final

from fastapi import Query
lazy from sqlalchemy import Engine

from services.archive.pending_takedowns import PendingTakedowns, TakedownsPendingError
from services.portal.core.sealed_entries import read_archived_entry_bytes
from services.reporting.engine.snapshot import (
    NoReadModelsError,
    PaperComparison,
    ReadSnapshot,
    read_snapshot,
)
from services.reporting.engine.withholding import TextMask, load_mask
from services.reporting.projections.log.timeline import log_position_at_time
from services.reporting.projections.takedowns import withheld_positions
from services.reporting.projector.as_of import read_models_as_of as built_as_of
from services.reporting.projector.fingerprint import FingerprintCache
from thidua.audit.log_position import MomentError, read_moment
from thidua.errors import RejectError, RetryError
lazy from services.archive.store import SealedLog

MAX_CACHED: Final = 4
MAX_REBUILT_ENTRIES: Final = 100_000
"""The highest position that a request may rebuild; more needs too much time and memory, so use ``thidua replay``."""
WAIT_SECONDS: Final = 10.0

_REQUESTED_AS_OF: Final[ContextVar[str | None]] = ContextVar("as_of", default=None)


class InvalidAsOfError(RejectError):
    """The error raised when the log position ``as_of`` is not in the archive, or is too large to replay during a request."""

    def __init__(self, given: str) -> None:
        super().__init__(given)
        self.given = given


class StillRebuildingError(RetryError):
    """The error raised when a request times out while another request is rebuilding historical read models."""

    def __init__(self) -> None:
        super().__init__("another moment is being rebuilt")


async def capture_as_of_parameter(
    as_of: Annotated[
        str | None,
        Query(
            max_length=40,
            description="Vị trí nhật ký hoặc thời điểm; bỏ trống là hiện nay / "
            "log position, day or time; empty means now",
            examples=["131", "2020-11-21", "21/11/2020", "2020-11-21T17:00:00+07:00"],
        ),
    ] = None,
) -> None:
    """Store the current request's ``as_of`` parameter."""
    _REQUESTED_AS_OF.set(as_of)


@dataclass(slots=True)
class _CachedDatabase:
    engine: Engine
    users: int = 0
    evicted: bool = False
    lock: threading.Lock = field(default_factory=threading.Lock)


class ReadModelProvider:
    """
    A provider of read models for a request: the live ones, or ones rebuilt up to its ``as_of`` position.

    At most ``MAX_CACHED`` historical databases are cached, and only one is rebuilt at a time.
    """

    def __init__(
        self,
        live: Engine,
        archive: SealedLog,
        papers: PaperComparison | None = None,
        *,
        most_entries: int = MAX_REBUILT_ENTRIES,
    ) -> None:
        self.live = live
        self._papers = papers
        self.figures = FingerprintCache()
        self._archive = archive
        self._takedowns = PendingTakedowns(archive)
        self._most_entries = most_entries
        self._cache: OrderedDict[int, _CachedDatabase] = OrderedDict()
        self._cache_lock = threading.Lock()
        self._build_lock = threading.Lock()
        self._mask: tuple[object, TextMask] = (None, TextMask())

    @contextmanager
    def open_snapshot(self) -> Iterator[ReadSnapshot]:
        """Open the read models at the position that the current request asks for."""
        with self.open_engine() as engine, read_snapshot(engine) as read:
            read.is_earlier = engine is not self.live
            read.papers = self._papers
            if read.is_earlier:
                # Today's withholdings apply to every earlier date.
                with read_snapshot(self.live) as latest:
                    read.mask = self._current_text_mask(latest)
            else:
                read.mask = self._current_text_mask(read)
            yield read

    @contextmanager
    def open_engine(self) -> Iterator[Engine]:
        """
        Yield the database engine for the position that the current request asks for.

        Raise :class:`InvalidAsOfError` for an invalid position, and :class:`StillRebuildingError` if waiting
        for another request times out.
        """
        as_of = _REQUESTED_AS_OF.get()
        if not as_of:
            yield self.live
            return
        cached = self._acquire_database(self._resolve_position(as_of))
        try:
            with _lock_with_timeout(cached.lock):
                yield cached.engine
        finally:
            self._release_database(cached)

    def can_rebuild(self, position: int) -> bool:
        """Return whether a request may give this position as ``as_of``."""
        return 1 <= position <= min(self._archive.position, self._most_entries)

    def dispose(self) -> None:
        """Release all cached databases."""
        with self._cache_lock:
            while self._cache:
                self._evict_oldest()

    def _current_text_mask(self, read: ReadSnapshot) -> TextMask:
        """
        Return the filter that hides the texts that an authority has withheld.

        It is rebuilt from the archive only when they change. Raise :class:`TakedownsPendingError` while the
        read models lack a takedown, or the archive lacks the text that one refers to.
        """
        self._takedowns.require_none(read.position)
        withheld = frozenset(withheld_positions(read))
        if not withheld:
            return TextMask()
        sealed = self._archive.position
        if any(sealed < position <= read.position for _, position in withheld):
            raise TakedownsPendingError
        # A withheld entry may be written only later.
        key = withheld, min(sealed, max(position for _, position in withheld))
        cached_key, mask = self._mask
        if key != cached_key:
            mask = load_mask(withheld, partial(read_archived_entry_bytes, self._archive))
            self._mask = key, mask
        return mask

    def _resolve_position(self, as_of: str) -> int:
        try:
            moment = read_moment(as_of)
        except MomentError as error:
            raise InvalidAsOfError(error.given) from None
        newest = self._archive.checkpoint()
        if newest is None:
            raise NoReadModelsError
        if isinstance(moment, int):
            position = moment
        else:
            with read_snapshot(self.live) as read:
                position = min(log_position_at_time(read, moment), newest.size)
        if not 1 <= position <= newest.size:
            raise InvalidAsOfError(as_of)
        if position > self._most_entries:
            message = f"as_of={as_of} (> {self._most_entries}: thidua replay)"
            raise InvalidAsOfError(message)
        return position

    def _acquire_database(self, position: int) -> _CachedDatabase:
        if (cached := self._acquire_cached(position)) is not None:
            return cached
        with _lock_with_timeout(self._build_lock):
            # The previous holder of the lock may have built the same position.
            if (cached := self._acquire_cached(position)) is not None:
                return cached
            files = self._archive.tile_folder()
            engine = built_as_of(
                lambda after, most: list(files.entries(after, after + most)), position
            )
            with self._cache_lock:
                cached = self._cache[position] = _CachedDatabase(engine, users=1)
                while len(self._cache) > MAX_CACHED:
                    self._evict_oldest()
            return cached

    def _acquire_cached(self, position: int) -> _CachedDatabase | None:
        with self._cache_lock:
            cached = self._cache.get(position)
            if cached is not None:
                self._cache.move_to_end(position)
                cached.users += 1
            return cached

    def _release_database(self, cached: _CachedDatabase) -> None:
        with self._cache_lock:
            cached.users -= 1
            if cached.evicted and not cached.users:
                cached.engine.dispose()

    def _evict_oldest(self) -> None:
        _, oldest = self._cache.popitem(last=False)
        oldest.evicted = True
        if not oldest.users:
            oldest.engine.dispose()


@contextmanager
def _lock_with_timeout(lock: threading.Lock) -> Iterator[None]:
    if not lock.acquire(timeout=WAIT_SECONDS):
        raise StillRebuildingError
    try:
        yield
    finally:
        lock.release()
