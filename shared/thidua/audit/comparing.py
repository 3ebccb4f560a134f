"""Comparison of two copies of a log, to find whether one is a prefix of the other or where they diverge."""

from dataclasses import dataclass

from thidua.tlog.faults import ArchiveFaultError
lazy from thidua.audit.verified_archive import HeldFolder
lazy from thidua.tlog.notes import Checkpoint


@dataclass(frozen=True, slots=True)
class Compared:
    """
    The result of comparing two verified copies of a log.

    ``common`` is the number of leading entries that are identical. The property ``parts`` is true if the
    copies diverge. Their two signed checkpoints then prove that the log's operator signed two different
    histories.
    """

    common: int
    first: Checkpoint
    second: Checkpoint

    @property
    def parts(self) -> bool:
        """Whether the two logs diverge, so that neither is a prefix of the other."""
        return self.common < min(self.first.size, self.second.size)


def compare(first: HeldFolder, second: HeldFolder) -> Compared:
    """
    Find the longest common prefix of two archives by binary search over their Merkle roots.

    Roots are computed from hashes stored separately from the entries, so every entry of both archives is
    first checked against its leaf hash. :class:`ArchiveFaultError` names the folder and the first altered
    entry.
    """
    for archive in (first, second):
        _check_leaf_hashes(archive)
    same, different = 0, min(first.size, second.size) + 1
    while different - same > 1:
        middle = (same + different) // 2
        if first.files.root(middle) == second.files.root(middle):
            same = middle
        else:
            different = middle
    return Compared(same, first.checkpoint, second.checkpoint)


def _check_leaf_hashes(archive: HeldFolder) -> None:
    try:
        for _ in archive.entries():
            pass
    except ArchiveFaultError as error:
        where = f"{archive.folder}, {error.where}"
        raise ArchiveFaultError(where, error.expected, error.given) from None
