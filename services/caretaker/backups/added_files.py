"""The files that a NAS, macOS or Windows adds to a folder. They belong to no backup, and are never restored."""

from __future__ import annotations

import os
from fnmatch import fnmatchcase
from pathlib import Path
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from pathlib import PurePath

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


def list_own_files(folder: Path, *, follows_links: bool = False) -> list[Path]:
    """Return the files below *folder* in order, without the added ones."""
    walk = os.walk(folder, followlinks=follows_links)
    paths = (Path(parent, name) for parent, _, names in walk for name in names)
    return sorted(
        path for path in paths if path.is_file() and not is_added(path.relative_to(folder))
    )
