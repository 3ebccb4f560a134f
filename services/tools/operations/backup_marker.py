"""The marker file that records the latest backup and how it was verified. ``thidua status`` reads it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal

from pydantic import BaseModel, ConfigDict, ValidationError

if TYPE_CHECKING:
    from pathlib import Path


FILE: Final = "last-backup.json"


Proof = Literal["tree", "whole", "fails"]
"""The archive's tree was computed from the copy; everything was checked; a check said no."""


class Marker(BaseModel):
    """The last backup: its folder's name, when it was made, what it holds of the log, and what was last proven."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)

    folder: str
    made: str
    position: int
    sealed: int
    sha256: str
    proof: Proof
    proved: str


def read_marker(path: Path) -> Marker | None:
    """The note in a file; ``None`` for a file that was only touched, or that is not there."""
    try:
        return Marker.model_validate_json(path.read_bytes())
    except (OSError, ValidationError):
        return None
