"""The files that a NAS or an operating system adds to a folder. They belong to no backup, and are never restored."""

from fnmatch import fnmatchcase
from pathlib import Path, PurePath
from typing import Final

from thidua.file_presence import is_file, walk

_PATTERNS: Final = (
    # Linux, at the top of a volume
    "lost+found",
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


def list_files(folder: Path, *, follows_links: bool = False) -> list[Path]:
    """Return everything but folders below *folder*, in order. Raise ``OSError`` for an unreadable folder that is not an added one."""

    def raise_unless_added(path: Path, error: OSError) -> None:
        if not is_added(path.relative_to(folder)):
            raise error

    return list(walk(folder, follow_symlinks=follows_links, on_error=raise_unless_added))


def list_own_files(folder: Path, *, follows_links: bool = False) -> list[Path]:
    """Return the files below *folder* in order, without the added ones. Raise ``OSError`` if any may be hidden."""
    paths = list_files(folder, follows_links=follows_links)
    return [path for path in paths if not is_added(path.relative_to(folder)) and is_file(path)]
