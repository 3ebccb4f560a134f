"""Test archives that accept entries without verifying their signatures."""

from functools import cache
from pathlib import Path
from typing import override

from services.archive.store import Archive
from thidua.audit.authentic import Authenticity
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner
lazy from thidua.log import Entry

ORIGIN = "sandbox/test/p0"


class AcceptAllAuthenticity(Authenticity):
    """An authenticity checker that accepts every entry, because test entries have dummy signatures."""

    @override
    def take(self, entry: Entry, *, signatures: bool = True) -> None:
        """Accept the entry without checks."""
        self.position = entry.position


@cache
def signer() -> NoteSigner:
    """Return the checkpoint signer of this test run."""
    return NoteSigner(ORIGIN, SigningKey.generate(Algorithm.EDDSA))


def archive_in(folder: Path) -> Archive:
    """Return a started archive that is the writer of *folder*."""
    archive = Archive(folder, signer(), lambda: AcceptAllAuthenticity(ORIGIN))
    archive.start()
    return archive
