"""
Fingerprints of the read models: equal rows give equal fingerprints, on every database.

Without what is bound to one log (positions and event hashes) two runs compare in which the same
events stand in another interleaving.
"""

from __future__ import annotations

import hashlib
import threading
import time
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import select

from services.reporting.columns import BOUND_TO_LOG, as_json
from services.reporting.projection import Plan
from services.reporting.projections import ALL
from services.reporting.reading import Reading, reading

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

    from sqlalchemy import Engine, Table

    from services.reporting.projection import Projection

SPARING: Final = 10
"""What goes through the whole log takes longer every year: after each time it rests so many times as long."""
QUICK_SECONDS: Final = 1.0


def are_of_this_release(read: Reading) -> bool:
    """Whether this release built what *read* looks at; else it is being replaced, and no fingerprint of it compares."""
    return read.version == Plan(ALL).version


def fingerprints(
    engine: Engine, *, bound_to_log: bool = True, projections: Iterable[Projection] = ALL
) -> dict[str, str]:
    """SHA-256 of the ordered rows of every live read model, by its name."""
    with reading(engine) as read:
        return fingerprints_of(read, bound_to_log=bound_to_log, projections=projections)


def fingerprints_of(
    read: Reading,
    *,
    bound_to_log: bool = True,
    projections: Iterable[Projection] = ALL,
    elsewhere: Mapping[str, RowDigests] = MappingProxyType({}),
) -> dict[str, str]:
    """The fingerprints of what *read* looks at; of tables that are kept *elsewhere*, their rows' digests are given."""
    return {
        one.name: _fingerprint(read, one.tables, elsewhere, bound_to_log=bound_to_log)
        for one in projections
    }


def versions(projections: Iterable[Projection] = ALL) -> dict[str, str]:
    """By which projection a fingerprint of today is: its number, and a digest of it with its columns."""
    return {one.name: f"{one.version}-{Plan((one,)).version}" for one in projections}


class Figures(NamedTuple):
    """The fingerprints of the read models at a position."""

    position: int
    fingerprints: dict[str, str]


class ShownFigures:
    """
    The fingerprints that readers ask for: of now, unless the log is so long that computing them takes over a second.

    Then what one reader waited for is told to others for a while, so that readers never cost more than a tenth of the time.
    *seconds* tells time that only runs.
    """

    def __init__(self, seconds: Callable[[], float] = time.monotonic) -> None:
        self._seconds = seconds
        self._kept: dict[bool, tuple[float, Figures]] = {}
        self._one = threading.Lock()

    def of(self, read: Reading, *, bound_to_log: bool = True) -> Figures:
        """The fingerprints of what *read* looks at, or of a little before."""
        if read.is_earlier:
            return Figures(read.position, fingerprints_of(read, bound_to_log=bound_to_log))
        with self._one:
            began = self._seconds()
            until, told = self._kept.get(bound_to_log, (began, None))
            if told is None or until <= began:
                told = Figures(read.position, fingerprints_of(read, bound_to_log=bound_to_log))
                ended = self._seconds()
                until = ended + SPARING * max(0, ended - began - QUICK_SECONDS)
                self._kept[bound_to_log] = until, told
            return told


class RowDigests:
    """
    A digest per row of one table: what is compared is the set of rows, in an order no database decides.

    A row takes 32 bytes here, whatever is in it.
    """

    def __init__(self, table: Table, *, bound_to_log: bool = True) -> None:
        columns = [c for c in table.columns if bound_to_log or BOUND_TO_LOG not in c.info]
        self.names = [column.name for column in columns]
        # By their first byte, so that never more than a small part of them is sorted at once.
        self._parts = tuple(bytearray() for _ in range(256))

    def add(self, rows: Iterable[Mapping[str, Any]]) -> None:
        """More rows, each with every column."""
        names = self.names
        self.add_values([row[name] for name in names] for row in rows)

    def add_values(self, rows: Iterable[Sequence[Any]]) -> None:
        """More rows, each as its values in the order of ``names``."""
        parts = self._parts
        for values in rows:
            digest = hashlib.sha256(as_json(values).encode()).digest()
            parts[digest[0]].extend(digest)

    def ordered(self) -> Iterator[bytes]:
        """All digests in order."""
        for part in self._parts:
            yield from sorted(bytes(part[at : at + _LONG]) for at in range(0, len(part), _LONG))


_LONG: Final = hashlib.sha256().digest_size


def _fingerprint(
    read: Reading,
    tables: Iterable[Table],
    elsewhere: Mapping[str, RowDigests],
    *,
    bound_to_log: bool,
) -> str:
    whole = hashlib.sha256()
    for table in tables:
        whole.update(f"{table.name}\n".encode())
        digests = elsewhere.get(table.name) or _digests(read, table, bound_to_log=bound_to_log)
        for digest in digests.ordered():
            whole.update(digest)
    return whole.hexdigest()


def _digests(read: Reading, table: Table, *, bound_to_log: bool) -> RowDigests:
    here = read.table(table)
    digests = RowDigests(table, bound_to_log=bound_to_log)
    asked = select(*(here.c[name] for name in digests.names))
    found = read.connection.execute(asked, execution_options={"yield_per": 1000})
    digests.add_values(map(tuple, found))
    return digests
