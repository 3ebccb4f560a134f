"""Read access to an archive folder after verifying it against a trust policy."""

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from thidua.audit.log_position import BeyondError, MomentError, position_before, read_moment
from thidua.given_files import read_file
from thidua.language import both, english
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.proofs import EntryProof, prove
from thidua.tlog.tiles import CHECKPOINT, TileFolder, check_levels, read_inside
lazy from thidua.tlog.policy import Policy, Quorum

NEWEST: Final = "checkpoint"


@dataclass(frozen=True, slots=True)
class HeldFolder:
    """
    A verified archive folder: its checkpoint satisfies a trust policy and its Merkle tree matches the signed root.

    Each entry is checked against its leaf hash as it is read; :class:`ArchiveFaultError` names the first
    mismatch.
    """

    folder: Path
    checkpoint: Checkpoint
    quorum: Quorum
    policy: Policy
    files: TileFolder

    @property
    def size(self) -> int:
        """The number of log entries in the verified archive."""
        return self.checkpoint.size

    def entries(self, after: int = 0, until: int | None = None) -> Iterator[tuple[int, bytes]]:
        """Yield the position and bytes of each log entry after position *after*, up to position *until*."""
        for position, raw in self.files.entries(after, until):
            if leaf_hash(raw) != self.files.leaf(position):
                raise ArchiveFaultError(
                    english(f"position {position}", vi_alone=f"vị trí {position}"),
                    english("the entry of its leaf", vi_alone="mục khớp với lá cây băm"),
                    english("another", vi_alone="giá trị khác"),
                )
            yield position, raw

    def pages(self, after: int, most: int) -> list[tuple[int, bytes]]:
        """
        Return one page of log entries.

        The argument *after* is the position that precedes the page, and *most* is the maximum number of
        entries.
        """
        return list(self.entries(after, min(after + most, self.size)))

    def proof(self, position: int) -> EntryProof:
        """Return the Merkle proof that the entry at *position* is included in the verified log."""
        return prove(self.files, position, self.checkpoint)

    def position(self, asked: str) -> int:
        """
        Convert a user's description of a point in the log to a log position.

        The argument *asked* may be a position, a time, the path of a checkpoint file, or the word
        ``checkpoint`` for the end of the verified log. Raise ``MomentError`` for any other text, a position
        past the end of the log or a file that is not a checkpoint. Raise :class:`ArchiveFaultError` for a
        checkpoint from a different history.
        """
        if asked == NEWEST:
            return self.size
        try:
            moment = read_moment(asked)
        except MomentError:
            if Path(asked).is_file():
                return self._size_of_earlier_checkpoint(Path(asked))
            raise
        if isinstance(moment, int):
            if moment > self.size:
                raise BeyondError(moment, self.size)
            return moment
        return position_before(self.entries(), moment)

    def _size_of_earlier_checkpoint(self, path: Path) -> int:
        try:
            earlier = read_checkpoint(read_file(path))
        except ArchiveFaultError, OSError:
            raise MomentError(str(path)) from None
        self.policy.check(earlier)
        if earlier.size > self.size or self.files.root(earlier.size) != earlier.root:
            raise ArchiveFaultError(
                str(path),
                english("a prefix of this log", vi_alone="phần đầu của sổ này"),
                english("another history", vi_alone="lịch sử khác"),
            )
        return earlier.size


def hold(folder: Path, policy: Policy) -> HeldFolder:
    """
    Verify an archive folder against a trust policy and open it for reading.

    The log's operator and enough independent witnesses must have signed the archive's Merkle root, and the
    stored tree must match that root. Raise :class:`ArchiveFaultError` if a check fails, or
    ``ArchiveUnreadableError`` if a file cannot be read.
    """
    if not folder.is_dir():
        raise ArchiveUnreadableError(str(folder), both("không phải thư mục", "is not a folder"))
    checkpoint = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES))
    quorum = policy.check(checkpoint)
    if not quorum.reached:
        cosigners = ", ".join(sorted(quorum.cosigned)) or "none"
        raise ArchiveFaultError(
            CHECKPOINT,
            english(f"the quorum {policy.quorum}", vi_alone=f"đủ nhân chứng {policy.quorum}"),
            cosigners,
        )
    files = TileFolder(folder, checkpoint.size)
    check_levels(files)
    if checkpoint.size == 0 or files.root() != checkpoint.root:
        raise ArchiveFaultError(
            CHECKPOINT,
            english("the root of the tiles", vi_alone="gốc của cây băm"),
            english("another, or an empty log", vi_alone="gốc khác hoặc sổ trống"),
        )
    return HeldFolder(folder, checkpoint, quorum, policy, files)
