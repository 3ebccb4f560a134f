"""What the last replay of a backup has established, so that later backups need to check only what follows."""

import hashlib
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from pydantic import BaseModel, ConfigDict, ValidationError

from services.backups.evidence_copy import StoredEvidence
from services.backups.history import LogEnd
from services.backups.manifest import (
    ARCHIVE,
    Manifest,
    ManifestFile,
    ManifestFingerprints,
)
from thidua.atomic_files import write_whole
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.tiles import TILES

FILE: Final = "replayed.json"


class Replayed(BaseModel):
    """
    The state at the end of the backup in the folder ``backup``, which was verified in full.

    ``unsealed`` is the digest of its entries after the checkpoint, and ``tiles`` are its archive's files that can
    never change. ``keys`` has the algorithm and the public key of each key id.
    """

    model_config = ConfigDict(frozen=True)

    backup: str
    end: LogEnd
    unsealed: str
    tiles: list[ManifestFile]
    keys: dict[str, tuple[str, str]]
    evidence: list[StoredEvidence]
    figures: ManifestFingerprints | None


def read_replayed(folder: Path) -> Replayed | None:
    """Return the record in the folder of the scheduled backups, if it can be read and its backup still exists."""
    try:
        replayed = Replayed.model_validate_json((folder / FILE).read_bytes())
    except OSError, ValidationError:
        return None
    if not (folder / replayed.backup).is_dir():
        return None
    return replayed


def write_replayed(folder: Path, replayed: Replayed) -> None:
    write_whole(folder / FILE, replayed.model_dump_json().encode())


def list_full_tiles(manifest: Manifest) -> list[ManifestFile]:
    """Return a backup's complete files of entries and of hashes, which every continuation of its log has too."""
    return [
        file
        for file in manifest.files
        if file.path.startswith(f"{ARCHIVE}/{TILES}/") and ".p/" not in file.path
    ]


def digest_entries(entries: Iterable[bytes]) -> str:
    return hashlib.sha256(b"".join(map(leaf_hash, entries))).hexdigest()
