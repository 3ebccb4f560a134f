"""Benchmarks of sealing entries into verified tiles under signed checkpoints, at three levels of entry checking."""

import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Final, override

from services.archive.store import Archive
from tests.bench.load import ORIGIN
from thidua.audit.authentic import Authenticity
from thidua.log import Entry, read_entry
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner
lazy from thidua.deciding.log_index import Opened

BATCH: Final = 1000


class Unchecked(Authenticity):
    """A checker that accepts every entry, to measure only the Merkle tree and the disk."""

    @override
    def read_ahead(self, entries: Sequence[tuple[int, bytes]]) -> Iterator[Entry]:
        """Parse the entries without opening their events."""
        return (read_entry(position, raw) for position, raw in entries)

    @override
    def take(self, entry: Entry, *, signatures: bool = True) -> Opened | None:
        """Accept the entry without checks."""
        self.position = entry.position
        return None


class Unsigned(Authenticity):
    """A checker that verifies everything except signatures."""

    @override
    def take(self, entry: Entry, *, signatures: bool = True) -> Opened | None:
        """Check the entry, skipping its signature."""
        return super().take(entry, signatures=False)


WAYS: Final[dict[str, Callable[[str], Authenticity]]] = {
    "sealed with fsync and read back, batches of 1,000": Unchecked,
    "… held to keys, chains and arrival": Unsigned,
    "… and to every signature, as in service": Authenticity,
}


def sealed(
    folder: Path, entries: Sequence[tuple[int, bytes]], how: Callable[[str], Authenticity]
) -> float:
    """Return the seconds taken to seal *entries*, which start at position 1, into an empty folder."""
    signer = NoteSigner(ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    archive = Archive(folder, signer, lambda: how(ORIGIN))
    archive.start()
    began = time.perf_counter()
    for at in range(0, len(entries), BATCH):
        archive.seal(entries[at : at + BATCH])
    seconds = time.perf_counter() - began
    archive.stop()
    return seconds
