"""The marker file that records the latest backup and how it was verified. ``thidua status`` reads it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal

from pydantic import BaseModel, ConfigDict, ValidationError

if TYPE_CHECKING:
    from pathlib import Path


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
    except (OSError, ValidationError):
        return None
