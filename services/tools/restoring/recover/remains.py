"""What can still be read of the log in a damaged backup. It shows which history the backup belongs to."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from tempfile import mkdtemp
from typing import Final

from services.backups.manifest import ARCHIVE, MAX_FILE_BYTES, Manifest, check_paths
from services.backups.redis_state import FILE as REDIS
from services.backups.redis_state import parse_snapshot
from services.backups.verified_log import check_merkle_tree
from services.tools.restoring.recover.sources import Source, read_checked
from thidua.clock import parse_instant
from thidua.log import EntryError, read_entry
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, TileFolder, read_inside

DAMAGE: Final = (ArchiveFaultError, ArchiveUnreadableError, EntryError, PermissionError)


@dataclass(frozen=True, slots=True)
class Remains:
    """
    The readable parts of a log that ends at ``position``, in a backup that was ``made`` at that time.

    ``leaves`` are the hashes of its first entries. They come only from files that passed a check, because a changed
    byte must not pass for another history.
    """

    archive: TileFolder = field(default_factory=lambda: TileFolder(Path(), 0))
    unsealed: Sequence[bytes] = ()
    leaves: Sequence[bytes] = ()
    position: int | None = None
    made: datetime | None = None

    def entries(self, after: int) -> Iterator[tuple[int, bytes]]:
        """Yield the entries that follow position *after* and can be read."""
        size = self.archive.size
        for entries in (self.archive.entries(min(after, size)), enumerate(self.unsealed, size + 1)):
            with suppress(*DAMAGE):
                for position, raw in entries:
                    if position > after and (self.position is None or position <= self.position):
                        read_entry(position, raw)
                        yield position, raw

    def has_all_entries(self, after: int) -> bool:
        return self.position == after + sum(1 for _ in self.entries(after))


def salvage(source: Source, name: str, manifest: Manifest, scratch: Path) -> Remains:
    """Return what the files that still agree with the *manifest* hold."""
    folder = Path(mkdtemp(dir=scratch))
    unsealed: Sequence[bytes] = ()
    for file in manifest.files:
        with suppress(*DAMAGE):
            check_paths([file])
            if file.path == REDIS:
                unsealed = parse_snapshot(read_checked(source, name, file)).entries
            elif file.path.startswith(f"{ARCHIVE}/"):
                content = read_checked(source, name, file)
                (folder / file.path).parent.mkdir(parents=True, exist_ok=True)
                (folder / file.path).write_bytes(content)
    archive = TileFolder(folder / ARCHIVE, manifest.log.sealed)
    leaves = _read_leaves(archive)
    if len(leaves) == archive.size:
        leaves += map(leaf_hash, unsealed)
    return Remains(archive, unsealed, leaves, manifest.log.position, parse_instant(manifest.made))


def salvage_without_manifest(name: str) -> Remains:
    """Return the log of a backup's folder if its archive agrees with its checkpoint. A bucket's needs the manifest."""
    folder = Path(name)
    if folder.is_absolute():
        with suppress(*DAMAGE, OSError):
            checkpoint = read_checkpoint(read_inside(folder / ARCHIVE, CHECKPOINT, MOST_NOTE_BYTES))
            archive = check_merkle_tree(folder / ARCHIVE, checkpoint)
            unsealed = parse_snapshot(read_inside(folder, REDIS, MAX_FILE_BYTES)).entries
            return Remains(archive, unsealed, _read_leaves(archive), archive.size + len(unsealed))
    return Remains()


def _read_leaves(archive: TileFolder) -> list[bytes]:
    """Return the leaves as far as either the entries or their hashes can be read."""
    leaves: list[bytes] = []
    with suppress(*DAMAGE):
        for _, raw in archive.entries():
            leaves.append(leaf_hash(raw))
    with suppress(*DAMAGE):
        while len(leaves) < archive.size:
            leaves.append(archive.leaf(len(leaves) + 1))
    return leaves
