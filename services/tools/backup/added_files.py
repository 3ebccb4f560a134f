"""The files that a NAS, macOS or Windows adds to a folder. They belong to no backup, and are never restored."""

from __future__ import annotations

from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from pathlib import Path, PurePath

_PATTERNS: Final = (
    # macOS, and the servers of its file sharing
    ".ds_store",
    "._*",
    ".appledouble",
    ".appledb",
    ".fseventsd",
    ".spotlight-v100",
    ".temporaryitems",
    ".trashes",
    # Windows
    "thumbs.db",
    "ehthumbs.db",
    "desktop.ini",
    "$recycle.bin",
    "system volume information",
    "*zone.identifier",
    # Synology, QNAP and Samba
    "@eadir",
    "#recycle",
    "#snapshot",
    ".@__thumb",
    ".@__qini",
    "@recycle",
    "@recently-snapshot",
    ".streams",
    ".recycle",
)


def is_added(relative: PurePath) -> bool:
    """Return whether a path within a backup names such a file, or lies in such a folder."""
    return any(
        fnmatchcase(part.lower(), pattern) for part in relative.parts for pattern in _PATTERNS
    )


def list_own_files(folder: Path) -> list[Path]:
    """Return the files below *folder* in order, without the added ones."""
    paths = (path for path in folder.rglob("*") if not is_added(path.relative_to(folder)))
    return sorted(path for path in paths if path.is_file())
