"""Ownership of the files that root creates for another account, as when its scheduled job flushes a program's outbox."""

import os
from contextlib import suppress
from pathlib import Path

from thidua.operating_system import open_private


def copy_owner(source: Path, target: Path) -> None:
    """Give the new file *target* to the owner of *source*, if this process is root."""
    if _is_root():
        owner = source.stat()
        # In a container or on a network share, root may lack this right.
        with suppress(PermissionError):
            os.chown(target, owner.st_uid, owner.st_gid, follow_symlinks=False)


def create_for_folder_owner(path: Path) -> None:
    """As root, create a missing file and its folders for the owner of the folder above. Existing ones keep their owner."""
    if not _is_root() or path.exists():
        return
    for folder in reversed(path.parents):
        if not folder.exists():
            with suppress(FileExistsError):
                folder.mkdir(mode=0o700)
                copy_owner(folder.parent, folder)
    with suppress(FileExistsError):
        os.close(open_private(path, new=True))
        copy_owner(path.parent, path)


def _is_root() -> bool:
    return hasattr(os, "geteuid") and os.geteuid() == 0
