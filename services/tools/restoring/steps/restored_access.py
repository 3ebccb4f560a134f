"""The access mode in which a restored log comes up."""

from pathlib import Path
from typing import Final

from dotenv import dotenv_values

from services.backups.added_files import list_own_files
from services.backups.create import CONFIGURATION
from services.backups.manifest import read_manifest
from services.common.access.mode import ACCESS, Mode, ModeDecision, decide_mode, read_mode
from thidua.language import both

_ALWAYS_PUBLIC: Final = ("0.1.0", "0.2.0")
"""The releases that had no members-only mode."""
_MAY_BE_CLOSED: Final = ModeDecision(
    "members",
    both(
        "Lúc sao lưu sổ còn công khai, nhưng sau đó có thể đã đóng, nên chỉ thành viên xem được",
        "The log was public when it was backed up, but may have been closed since, so it is members-only",
    ),
)


def restored_mode(backup: Path | None, position: int, home: Path, *copies: Path) -> ModeDecision:
    """
    Return the mode of a log that is restored up to *position* from a verified *backup*, a commit point, or both.

    A backup and the *copies* of the keys may be older than a decision to close the log. So they can close it,
    but it stays public only if the machine's own *home* folder has survived and agrees.
    """
    stated = None if backup is None else _stated_mode(backup, position)
    is_closed = is_known_to_be_closed(backup, home, *copies)
    if stated == "public" and (is_closed or read_mode(home) is None):
        return _MAY_BE_CLOSED
    return decide_mode("members" if is_closed else None, stated, None)


def is_known_to_be_closed(backup: Path | None, *homes: Path) -> bool:
    """Return whether the *backup* or one of the folders *homes* says that the log is members-only."""
    stated = None if backup is None else _stated_mode(backup, 0)
    return "members" in (stated, *map(read_mode, homes))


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
