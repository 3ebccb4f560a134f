"""What documents compute from archived log entries, such as the hash of a counted secret ballot's export file (``.bel``)."""

from collections import OrderedDict
from collections.abc import Callable, Hashable, Iterator
from dataclasses import dataclass
from hashlib import sha256
from itertools import groupby
from typing import Any, Final

from sqlalchemy import select

from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.secret_ballots.secret_queries import list_secret_vote_positions
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import wire_names
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
from thidua.tlog.tiles import WIDTH
from thidua.voting.exporting import Archives
lazy from services.reporting.engine.snapshot import ReadSnapshot

MAX_CACHED: Final = 512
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
    A cache of what follows from archived entries and so never changes, such as the hash of a counted ballot's export file.

    The callback *size* returns the number of archived log entries. The callback *entries* yields the position
    and bytes of each entry in a range of positions.
    """

    def __init__(
        self,
        size: Callable[[], int],
        entries: Callable[[int, int], Iterator[tuple[int, bytes]]],
    ) -> None:
        self.size, self._sealed = size, entries
        self._cache: OrderedDict[Hashable, Any] = OrderedDict()

    def remember[T](self, key: Hashable, compute: Callable[[], T]) -> T:
        """Return the result of *compute* for *key*. It is computed again only if it was ``None``."""
        found: T | None = self._cache.get(key)
        if found is not None:
            return found
        result = compute()
        if result is not None:
            self._cache[key] = result
            if len(self._cache) > MAX_CACHED:
                self._cache.popitem(last=False)
        return result

    def get_digest(self, read: ReadSnapshot, cycle: str, ballot: str) -> BallotArchiveDigest | None:
        """
        Return the hash of a decided secret ballot's export archive.

        Return ``None`` if the ballot is not secret, or if some of its log entries are not archived yet.
        """
        return self.remember((cycle, ballot), lambda: self._compute_digest(read, cycle, ballot))

    def _compute_digest(
        self, read: ReadSnapshot, cycle: str, ballot: str
    ) -> BallotArchiveDigest | None:
        positions = _ballot_entry_positions(read, cycle, ballot)
        if not positions or positions[-1] > self.size():
            return None
        archives = Archives()
        for position, raw in self.entries_at(positions):
            archives.take(recorded_event(read_entry(position, raw)))
        archive = archives.get(cycle, ballot)
        if archive is None or archive.result is None:
            return None
        return BallotArchiveDigest(sha256(archive.bel).hexdigest(), len(archive.bel))

    def entries_at(self, positions: list[int]) -> Iterator[tuple[int, bytes]]:
        """Yield the entries at *positions*, reading each archive bundle once."""
        for _, bundle in groupby(positions, key=lambda position: (position - 1) // WIDTH):
            wanted = list(bundle)
            for position, raw in self._sealed(wanted[0] - 1, wanted[-1]):
                if position in wanted:
                    yield position, raw


def _ballot_entry_positions(read: ReadSnapshot, cycle: str, ballot: str) -> list[int]:
    """Return the log positions of the cycle's secret-ballot events and of this ballot's votes."""
    votes = list_secret_vote_positions(read, cycle, ballot)
    if not votes:
        return []
    table = read.table(timeline)
    query = select(table.c.position).where(
        table.c.subject == cycle,
        table.c.outcome == "recorded",
        table.c.type.in_(_ELECTION_EVENT_TYPES),
    )
    return sorted([*votes, *read.connection.execute(query).scalars()])
