"""
Fingerprints (SHA-256 hashes) of the read models. Equal rows give equal fingerprints on every database.

Columns that depend on the order of the log (positions and event hashes) can be excluded. Two runs can then be
compared even if the same events arrived in a different order.
"""

import hashlib
import io
import threading
import time
from array import array
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import accumulate
from typing import IO, Any, Final, NamedTuple

from sqlalchemy import Engine, Table, select

from services.reporting.engine.columns import LOG_DEPENDENT, canonical_json
from services.reporting.engine.projection import Projection, ProjectionPlan
from services.reporting.engine.snapshot import ReadSnapshot, read_snapshot
from services.reporting.read_models.catalogue import ALL

IDLE_TIME_RATIO: Final = 10
"""The ratio of idle time to working time for jobs that scan the whole log, which take longer as the log grows."""
UNCACHED_MAX_SECONDS: Final = 1.0
MAX_DIGEST_BYTES: Final = 1_000_000


def is_built_by_this_release(read: ReadSnapshot) -> bool:
    """
    Return whether the read models were built by this release of the software.

    Read models built by another release are being replaced, and their content hashes cannot be compared with
    this release's.
    """
    return read.version == ProjectionPlan(ALL).version


def compute_fingerprints(
    engine: Engine, *, bound_to_log: bool = True, projections: Iterable[Projection] = ALL
) -> dict[str, str]:
    """Return the SHA-256 of the sorted rows of each live read model, by read-model name."""
    with read_snapshot(engine) as read:
        return fingerprints_of_snapshot(read, bound_to_log=bound_to_log, projections=projections)


def fingerprints_of_snapshot(
    read: ReadSnapshot,
    *,
    bound_to_log: bool = True,
    projections: Iterable[Projection] = ALL,
    elsewhere: Mapping[str, RowDigests] = frozendict(),
) -> dict[str, str]:
    """
    Return the content hash (fingerprint) of each read model in a database snapshot.

    The argument *elsewhere* supplies the row hashes of tables that are not stored in the database.
    """
    return {
        projection.name: _compute_fingerprint(
            read, projection.tables, elsewhere, bound_to_log=bound_to_log
        )
        for projection in projections
    }


def projection_versions(projections: Iterable[Projection] = ALL) -> dict[str, str]:
    """Return each projection's current version: its version number and a hash that also covers its columns."""
    return {
        projection.name: f"{projection.version}-{ProjectionPlan((projection,)).version}"
        for projection in projections
    }


class FingerprintSnapshot(NamedTuple):
    """The fingerprints of the read models at one log position."""

    position: int
    fingerprints: dict[str, str]


class FingerprintCache:
    """
    A cache that limits the time spent computing the read models' content hashes (fingerprints) for API clients.

    The hashes are recomputed for each request while that takes under a second. If it takes longer, the result
    is reused for long enough that hashing uses at most a tenth of the server's time. The argument *seconds*
    is a monotonic clock.
    """

    def __init__(self, seconds: Callable[[], float] = time.monotonic) -> None:
        self._seconds = seconds
        self._cache: dict[bool, tuple[float, FingerprintSnapshot]] = {}
        self._lock = threading.Lock()

    def get_or_compute(
        self, read: ReadSnapshot, *, bound_to_log: bool = True
    ) -> FingerprintSnapshot:
        """Return the content hashes of the read models in a database snapshot, or a recent cached result."""
        if read.is_earlier:
            return FingerprintSnapshot(
                read.position, fingerprints_of_snapshot(read, bound_to_log=bound_to_log)
            )
        with self._lock:
            began = self._seconds()
            until, cached = self._cache.get(bound_to_log, (began, None))
            if cached is None or until <= began:
                cached = FingerprintSnapshot(
                    read.position, fingerprints_of_snapshot(read, bound_to_log=bound_to_log)
                )
                ended = self._seconds()
                until = ended + IDLE_TIME_RATIO * max(0, ended - began - UNCACHED_MAX_SECONDS)
                self._cache[bound_to_log] = until, cached
            return cached


class RowDigests:
    """
    The SHA-256 digests of a table's rows, for comparing tables regardless of the database's row order.

    Each row takes 32 bytes, whatever its size. If a file is given as *overflow*, the digests move there whenever
    they exceed a megabyte. Several tables may share the file.
    """

    def __init__(
        self, table: Table, *, bound_to_log: bool = True, overflow: IO[bytes] | None = None
    ) -> None:
        columns = [c for c in table.columns if bound_to_log or LOG_DEPENDENT not in c.info]
        self.names = [column.name for column in columns]
        # Bucketed by first byte, so that only a small part of the digests is sorted at a time.
        self._buckets = tuple(bytearray() for _ in range(256))
        self._overflow = overflow
        self._overflow_offsets: list[array[int]] = []
        """For each move to the file, the offset of each bucket, followed by the end of the last."""

    def add(self, rows: Iterable[Mapping[str, Any]]) -> None:
        """Add the digests of *rows*, each a mapping that contains every column."""
        names = self.names
        self.add_values([row[name] for name in names] for row in rows)

    def add_values(self, rows: Iterable[Sequence[Any]]) -> None:
        """Add the digests of *rows*, each a sequence of values in the order of ``names``."""
        buckets = self._buckets
        for values in rows:
            digest = hashlib.sha256(canonical_json(values).encode()).digest()
            buckets[digest[0]].extend(digest)
        if self._overflow is not None and sum(map(len, buckets)) > MAX_DIGEST_BYTES:
            start = self._overflow.seek(0, io.SEEK_END)
            self._overflow.writelines(buckets)
            self._overflow_offsets.append(array("Q", accumulate(map(len, buckets), initial=start)))
            for bucket in buckets:
                bucket.clear()

    def sorted_digests(self) -> Iterator[bytes]:
        """Yield all digests in sorted order."""
        for index, bucket in enumerate(self._buckets):
            part = b"".join((bucket, *self._read_overflow(index)))
            yield from sorted(
                part[offset : offset + _DIGEST_SIZE] for offset in range(0, len(part), _DIGEST_SIZE)
            )

    def _read_overflow(self, bucket: int) -> Iterator[bytes]:
        if self._overflow is not None:
            for offsets in self._overflow_offsets:
                self._overflow.seek(offsets[bucket])
                yield self._overflow.read(offsets[bucket + 1] - offsets[bucket])


_DIGEST_SIZE: Final = hashlib.sha256().digest_size


def _compute_fingerprint(
    read: ReadSnapshot,
    tables: Iterable[Table],
    elsewhere: Mapping[str, RowDigests],
    *,
    bound_to_log: bool,
) -> str:
    hasher = hashlib.sha256()
    for table in tables:
        hasher.update(f"{table.name}\n".encode())
        digests = elsewhere.get(table.name) or _read_row_digests(
            read, table, bound_to_log=bound_to_log
        )
        for digest in digests.sorted_digests():
            hasher.update(digest)
    return hasher.hexdigest()


def _read_row_digests(read: ReadSnapshot, table: Table, *, bound_to_log: bool) -> RowDigests:
    generation_table = read.table(table)
    digests = RowDigests(table, bound_to_log=bound_to_log)
    query = select(*(generation_table.c[name] for name in digests.names))
    result = read.connection.execute(query, execution_options={"yield_per": 1000})
    digests.add_values(map(tuple, result))
    return digests
