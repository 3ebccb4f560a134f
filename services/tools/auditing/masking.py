"""The read models of an archive as the site shows them: without the text that an authority has withheld."""

from collections.abc import Iterator
from contextlib import contextmanager

from services.reporting.engine.withholding import TextMask, load_mask
from services.reporting.read_models.log.parked import PARKED
from services.reporting.read_models.takedowns import TAKEDOWNS, withheld_positions
from services.tools.auditing.replaying import replay_read_models
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.audit.verified_archive import HeldFolder


@contextmanager
def replay_masked(archive: HeldFolder, position: int) -> Iterator[ReadSnapshot]:
    """Yield the read models at *position*. As on the site, what is withheld at the log's end is hidden at every position."""
    with replay_read_models(archive.pages, position) as read:
        if position == archive.size:
            read.mask = read_mask(archive, read)
        else:
            with replay_read_models(archive.pages, archive.size, (TAKEDOWNS, PARKED)) as latest:
                read.mask = read_mask(archive, latest)
        yield read


def read_mask(archive: HeldFolder, read: ReadSnapshot) -> TextMask:
    """Return the filter for the text that is withheld in *read*."""

    def entry_bytes(position: int) -> bytes | None:
        return next((raw for _, raw in archive.entries(position - 1, position)), None)

    return load_mask(withheld_positions(read), entry_bytes)
