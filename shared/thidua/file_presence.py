"""
Tests for files that never take an unreadable file for an absent one.

``Path.exists``, ``is_dir`` and ``is_file`` answer ``False`` for every ``OSError``, and ``glob``, ``rglob`` and ``walk``
leave out what they cannot list. Use this module wherever the answer decides what is restored, backed up, deleted,
cosigned or audited.
"""

import os
import stat
from collections.abc import Callable, Iterator
from fnmatch import fnmatch
from pathlib import Path
from typing import Final

_ABSENT: Final = (FileNotFoundError, NotADirectoryError)


def exists(path: Path, *, follow_symlinks: bool = True) -> bool:
    """Return whether *path* exists. Raise ``OSError`` if that cannot be known."""
    return _read_mode(path, follow_symlinks=follow_symlinks) is not None


def is_dir(path: Path) -> bool:
    """Return whether *path* is a folder. Raise ``OSError`` if that cannot be known."""
    return stat.S_ISDIR(_read_mode(path) or 0)


def is_file(path: Path) -> bool:
    """Return whether *path* is a regular file. Raise ``OSError`` if that cannot be known."""
    return stat.S_ISREG(_read_mode(path) or 0)


def may_exist(path: Path, *, follow_symlinks: bool = True) -> bool:
    """Return ``False`` only if *path* is known to be absent, for a caller that then reads it and handles the error."""
    try:
        return exists(path, follow_symlinks=follow_symlinks)
    except OSError:
        return True


def glob(folder: Path, pattern: str) -> list[Path]:
    """Return the sorted paths in *folder* that match *pattern*, which has no ``**``. Raise ``OSError`` if any may be hidden."""
    paths = [folder]
    for part in pattern.split("/"):
        if set(part).isdisjoint("*?["):
            paths = [path / part for path in paths if exists(path / part, follow_symlinks=False)]
        else:
            paths = [
                path / entry.name
                for path in paths
                for entry in _list(path)
                if fnmatch(entry.name, part)
            ]
    return paths


def walk(
    folder: Path,
    *,
    follow_symlinks: bool = False,
    on_error: Callable[[Path, OSError], None] | None = None,
) -> Iterator[Path]:
    """
    Yield everything but folders in *folder* and below it, in order.

    Raise ``OSError`` for a path that cannot be examined or listed, or else pass it to *on_error* and go on.
    """

    def visit(path: Path, entry: os.DirEntry[str] | None) -> Iterator[Path]:
        try:
            is_folder = entry is None or entry.is_dir(follow_symlinks=follow_symlinks)
            children = _list(path) if is_folder else []
        except OSError as error:
            if on_error is None:
                raise
            on_error(path, error)
            return
        if not is_folder:
            yield path
        for child in children:
            yield from visit(path / child.name, child)

    return visit(folder, None)


def _read_mode(path: Path, *, follow_symlinks: bool = True) -> int | None:
    try:
        return path.stat(follow_symlinks=follow_symlinks).st_mode
    except _ABSENT:
        return None


def _list(folder: Path) -> list[os.DirEntry[str]]:
    try:
        with os.scandir(folder) as entries:
            return sorted(entries, key=lambda entry: entry.name)
    except _ABSENT:
        return []
