"""Access to the current read models, and to cached earlier versions for requests that ask for a past log position."""

import threading
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import partial
from typing import Annotated, Final, NamedTuple

from fastapi import Query, Request
lazy from sqlalchemy import Engine

from services.archive.pending_takedowns import PendingTakedowns, TakedownsPendingError
from services.portal.core.sealed_entries import read_archived_entry_bytes
from services.reporting.engine.database import open_temporary_engine
from services.reporting.engine.snapshot import (
    NoReadModelsError,
    PaperComparison,
    ReadSnapshot,
    read_snapshot,
)
from services.reporting.engine.withholding import TextMask, load_mask
from services.reporting.projector.as_of import project_excerpt, project_until_position
from services.reporting.projector.fingerprint import FingerprintCache
from services.reporting.read_models.log.cluster_excerpt import read_cluster_excerpt
from services.reporting.read_models.log.timeline import log_position_at_time
from services.reporting.read_models.takedowns import withheld_positions
from thidua.audit.log_position import MomentError, read_moment
from thidua.errors import RejectError, RetryError
lazy from services.archive.store import SealedLog

MAX_CACHED: Final = 4
WAIT_SECONDS: Final = 10.0


class _AsOf(NamedTuple):
    """A request's ``as_of``, and the cluster in its path as ``<authority>/<cluster>``, if it has one."""

    moment: str
    cluster: str | None


_REQUESTED_AS_OF: Final[ContextVar[_AsOf | None]] = ContextVar("as_of", default=None)


class InvalidAsOfError(RejectError):
    """The error raised when the log position ``as_of`` is not in the archive."""

    def __init__(self, given: str) -> None:
        super().__init__(given)
        self.given = given


class StillRebuildingError(RetryError):
    """The error raised when a request times out while another request is rebuilding historical read models."""

    def __init__(self) -> None:
        super().__init__("another moment is being rebuilt")


async def capture_as_of_parameter(
    request: Request,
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
    path = request.path_params
    cluster = f"{path['authority']}/{path['cluster']}" if "cluster" in path else None
    _REQUESTED_AS_OF.set(_AsOf(as_of, cluster) if as_of else None)


@dataclass(slots=True)
class _CachedDatabase:
    engine: Engine
    users: int = 0
    evicted: bool = False
    lock: threading.Lock = field(default_factory=threading.Lock)


class ReadModelProvider:
    """
    A provider of read models for a request: the live ones, or ones rebuilt up to its ``as_of`` position.

    A request about one cluster replays only the entries that concern it. At most ``MAX_CACHED`` historical
    databases are cached. One cluster and one whole log are rebuilt at a time, so that neither waits for the other.
    """

    def __init__(
        self,
        live: Engine,
        archive: SealedLog,
        papers: PaperComparison | None = None,
    ) -> None:
        self.live = live
        self._papers = papers
        self.figures = FingerprintCache()
        self._archive = archive
        self._takedowns = PendingTakedowns(archive)
        self._cache: OrderedDict[tuple[int, str | None], _CachedDatabase] = OrderedDict()
        self._cache_lock = threading.Lock()
        self._whole_log_lock = threading.Lock()
        self._cluster_lock = threading.Lock()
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
        if as_of is None:
            yield self.live
            return
        cached = self._acquire_database(self._resolve_position(as_of.moment), as_of.cluster)
        try:
            with _lock_with_timeout(cached.lock):
                yield cached.engine
        finally:
            self._release_database(cached)

    def can_rebuild(self, position: int) -> bool:
        """Return whether a request may give this position as ``as_of``."""
        return 1 <= position <= self._archive.position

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
        return position

    def _acquire_database(self, position: int, cluster: str | None) -> _CachedDatabase:
        key = position, cluster
        if (cached := self._acquire_cached(key)) is not None:
            return cached
        with _lock_with_timeout(self._cluster_lock if cluster else self._whole_log_lock):
            # The previous holder of the lock may have built the same position.
            if (cached := self._acquire_cached(key)) is not None:
                return cached
            engine = open_temporary_engine()
            try:
                self._rebuild(engine, position, cluster)
            except BaseException:
                engine.dispose()
                raise
            with self._cache_lock:
                cached = self._cache[key] = _CachedDatabase(engine, users=1)
                while len(self._cache) > MAX_CACHED:
                    self._evict_oldest()
            return cached

    def _rebuild(self, engine: Engine, position: int, cluster: str | None) -> None:
        files = self._archive.tile_folder()
        excerpt = None
        if cluster is not None:
            with suppress(NoReadModelsError), read_snapshot(self.live) as read:
                excerpt = read_cluster_excerpt(read, cluster, position, files)
        if excerpt is None:
            project_until_position(
                engine, lambda after, most: list(files.entries(after, after + most)), position
            )
        else:
            project_excerpt(engine, excerpt.entries, excerpt.last)

    def _acquire_cached(self, key: tuple[int, str | None]) -> _CachedDatabase | None:
        with self._cache_lock:
            cached = self._cache.get(key)
            if cached is not None:
                self._cache.move_to_end(key)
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
