"""Replacing a file so that readers see its old or its new content, even after a crash."""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import BinaryIO, Final

from thidua.operating_system import sync_folder
from thidua.ownership import copy_owner

_USUAL_MODE: Final = 0o666


@contextmanager
def replacing(
    path: Path,
    *,
    mode: int | None = None,
    owner_of: Path | None = None,
    draft: Path | None = None,
    folders: set[Path] | None = None,
) -> Iterator[BinaryIO]:
    """
    Yield a file that durably replaces *path* when the block ends without an error.

    Writers that may run at the same time each name their own *draft*. If *folders* is given, the parent folder is
    added to it instead of being synced, so that the caller can sync once for many files.
    """
    draft = draft or path.with_name(f"{path.name}.tmp")
    with open(draft, "wb", opener=partial(os.open, mode=mode or _USUAL_MODE)) as file:
        if mode is not None:
            # The umask has reduced it, and a crash may have left a draft with another.
            draft.chmod(mode)
        yield file
        file.flush()
        os.fsync(file.fileno())
    if owner_of is not None:
        copy_owner(owner_of, draft)
    draft.replace(path)
    if folders is None:
        sync_folder(path.parent)
    else:
        folders.add(path.parent)


def write_whole(path: Path, data: bytes, *, folders: set[Path] | None = None) -> None:
    """Replace *path* with *data*, creating its folder if necessary."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with replacing(path, folders=folders) as file:
        file.write(data)


def sync_folders(folders: Iterable[Path]) -> None:
    """Flush the directory entries of *folders* to disk."""
    for folder in folders:
        sync_folder(folder)
