"""The access mode in which a restored log comes up."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from dotenv import dotenv_values

from services.caretaker.backups.added_files import list_own_files
from services.caretaker.backups.create import CONFIGURATION
from services.caretaker.backups.manifest import read_manifest
from services.common.access.mode import ACCESS, Mode, ModeDecision, decide_mode, read_mode

if TYPE_CHECKING:
    from pathlib import Path

_ALWAYS_PUBLIC: Final = ("0.1.0", "0.2.0")
"""The releases that had no members-only mode."""


def restored_mode(backup: Path | None, position: int, *homes: Path) -> ModeDecision:
    """
    Return the mode of a log that is restored up to *position* from a verified *backup*, a commit point, or both.

    The log is public only if the backup says so. The folders *homes* can close it, but cannot open it,
    because a copy of the keys may be older than the decision to close the log.
    """
    stored: Mode | None = "members" if "members" in map(read_mode, homes) else None
    stated = None if backup is None else _stated_mode(backup, position)
    return decide_mode(stored, stated, None)


def _stated_mode(backup: Path, position: int) -> Mode | None:
    manifest = read_manifest(backup)
    if manifest.release in _ALWAYS_PUBLIC:
        mode: Mode | None = "public"
    else:
        mode = manifest.access or _configured_mode(backup)
    # The log may have been closed before the commit point received its later entries.
    return None if mode == "public" and position > manifest.log.position else mode


def _configured_mode(backup: Path) -> Mode | None:
    """Return the mode in the backup's settings files, which is all that release 0.3.0 recorded."""
    files = (file for file in list_own_files(backup / CONFIGURATION) if file.name.endswith(".env"))
    modes = {dotenv_values(file, encoding="utf-8-sig").get(ACCESS) for file in files}
    if "members" in modes:
        return "members"
    return "public" if "public" in modes else None
