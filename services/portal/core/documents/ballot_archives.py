"""The hash of a counted secret ballot's export file (``.bel``), recomputed from the archived log entries."""

from __future__ import annotations

from collections import OrderedDict
from dataclasses import dataclass
from hashlib import sha256
from itertools import groupby
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from services.reporting.projections.log.timeline import timeline
from services.reporting.projections.secret_ballots.secret_ballots import secret_votes
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import wire_names
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
from thidua.tlog.tiles import WIDTH
from thidua.voting.exporting import Archives

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from services.reporting.snapshot import ReadSnapshot

MAX_CACHED: Final = 64
_ELECTION_EVENT_TYPES: Final = wire_names(
    s.ElectionDrafted,
    s.TrusteePublished,
    s.TrusteeSharesSealed,
    s.TrusteeKeyConfirmed,
    s.ElectionFixed,
    s.CredentialRegistered,
    b.RollFrozen,
    s.ElectionOpened,
    s.TallyEncrypted,
    s.PartiallyDecrypted,
    s.ResultPublished,
)


@dataclass(frozen=True, slots=True)
class BallotArchiveDigest:
    """The SHA-256 hash and size in bytes of the archive that ``thidua ballot export`` writes."""

    sha256: str
    bytes: int


class BallotArchiveCache:
    """
    A cache of the hashes of secret ballots' export files, which never change once a ballot is counted.

    The callback *size* returns the number of archived log entries. The callback *entries* yields the position
    and bytes of each entry in a range of positions.
    """

    def __init__(
        self,
        size: Callable[[], int],
        entries: Callable[[int, int], Iterator[tuple[int, bytes]]],
    ) -> None:
        self._size, self._sealed = size, entries
        self._cache: OrderedDict[tuple[str, str], BallotArchiveDigest] = OrderedDict()

    def get_digest(self, read: ReadSnapshot, cycle: str, ballot: str) -> BallotArchiveDigest | None:
        """
        Return the hash of a decided secret ballot's export archive.

        Return ``None`` if the ballot is not secret, or if some of its log entries are not archived yet.
        """
        box = self._cache.get((cycle, ballot))
        if box is None:
            box = self._compute_digest(read, cycle, ballot)
            if box is not None:
                self._cache[cycle, ballot] = box
                if len(self._cache) > MAX_CACHED:
                    self._cache.popitem(last=False)
        return box

    def _compute_digest(
        self, read: ReadSnapshot, cycle: str, ballot: str
    ) -> BallotArchiveDigest | None:
        positions = _ballot_entry_positions(read, cycle, ballot)
        if not positions or positions[-1] > self._size():
            return None
        archives = Archives()
        for position, raw in self._read_entries(positions):
            archives.take(recorded_event(read_entry(position, raw)))
        archive = archives.get(cycle, ballot)
        if archive is None or archive.result is None:
            return None
        return BallotArchiveDigest(sha256(archive.bel).hexdigest(), len(archive.bel))

    def _read_entries(self, positions: list[int]) -> Iterator[tuple[int, bytes]]:
        """Yield the entries at *positions*, reading each archive bundle once."""
        for _, bundle in groupby(positions, key=lambda position: (position - 1) // WIDTH):
            wanted = list(bundle)
            for position, raw in self._sealed(wanted[0] - 1, wanted[-1]):
                if position in wanted:
                    yield position, raw


def _ballot_entry_positions(read: ReadSnapshot, cycle: str, ballot: str) -> list[int]:
    """Return the log positions of the cycle's secret-ballot events and of this ballot's votes."""
    votes = [row["position"] for row in read.rows(secret_votes, cycle=cycle, ballot=ballot)]
    if not votes:
        return []
    table = read.table(timeline)
    query = select(table.c.position).where(
        table.c.subject == cycle,
        table.c.outcome == "recorded",
        table.c.type.in_(_ELECTION_EVENT_TYPES),
    )
    return sorted([*votes, *read.connection.execute(query).scalars()])
