"""The marker file that records the latest backup and how it was verified. ``thidua status`` reads it."""

import hashlib
from functools import lru_cache
from pathlib import Path
from typing import Final, Literal

from pydantic import BaseModel, ConfigDict, ValidationError

from thidua.file_presence import may_exist

FILE: Final = "last-backup.json"


Proof = Literal["tree", "whole", "fails"]
"""The level of verification: Merkle tree recomputed from the copy (``tree``), full check passed (``whole``) or failed."""


class BackupMarker(BaseModel):
    """The latest backup: its folder name, creation time, extent of the log, and latest verification result."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)

    folder: str
    made: str
    position: int
    sealed: int
    sha256: str
    proof: Proof
    proved: str


def read_marker(path: Path) -> BackupMarker | None:
    """Read the marker file, or return ``None`` if it is missing, empty or invalid."""
    try:
        return BackupMarker.model_validate_json(path.read_bytes())
    except OSError, ValidationError:
        return None


def has_changed(backup: Path, marker: BackupMarker) -> bool:
    """Return whether the manifest of *backup*, or the file with its hash, is no longer the one that was verified."""
    manifest = backup / "manifest.json"
    try:
        state = manifest.stat()
        digest = _hash_manifest(manifest, state.st_ino, state.st_size, state.st_ctime_ns)
        stated = (backup / "manifest.sha256").read_bytes()
    except OSError:
        return True
    return digest != marker.sha256 or stated != f"{digest}  {manifest.name}\n".encode()


def as_checked(marker: BackupMarker, folder: Path) -> BackupMarker:
    """Return *marker* with a failed proof if its backup is in *folder* and has changed."""
    backup = folder / marker.folder
    if may_exist(backup) and has_changed(backup, marker):
        return marker.model_copy(update={"proof": "fails"})
    return marker


# The caretaker asks every few seconds, and a manifest can have many megabytes.
@lru_cache(maxsize=16)
def _hash_manifest(path: Path, *_version: int) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()
