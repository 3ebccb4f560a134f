"""Data that an earlier release wrote, unpacked for a test to open."""

from __future__ import annotations

import tarfile
from pathlib import Path

RELEASES = Path(__file__).parent
FIRST = "0.1.0"
RELEASED = (FIRST, "0.2.0")


def unpacked(name: str, folder: Path, release: str = FIRST) -> Path:
    """*folder* with what ``NAME.tar.xz`` of a release holds."""
    with tarfile.open(RELEASES / release / f"{name}.tar.xz") as packed:
        # Python 3.11.2 of Debian bookworm has no filters yet.
        packed.extraction_filter = getattr(tarfile, "data_filter", lambda member, _: member)
        packed.extractall(folder)
    return folder
