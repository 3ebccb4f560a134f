"""
The operator's confirmation that the folder of the scheduled backups is a mount of other hardware.

The confirmation is stored in the log's home folder, and a copy of it on the mount. A missing mount leaves an empty
local folder in its place, which only the absence of that copy gives away.
"""

from __future__ import annotations

import json
import secrets
from typing import TYPE_CHECKING, Final

from services.tools.operations.founding.founding_record import FOLDER_CONFIRMATION
from services.tools.operations.suggestions import operator_command
from thidua._language import both, concat
from thidua.errors import RejectError
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

MOUNT_MARKER: Final = "mount.json"
READABLE: Final = 0o644


class MountMissingError(RejectError):
    """The backup folder is not the mount that the operator confirmed."""

    remedy = both("Chưa ghi gì vào thư mục đó.", "Nothing was written to that folder.")

    def __init__(self, folder: Path) -> None:
        withdraw = operator_command("backups withdraw-folder")
        super().__init__(
            concat(
                both(
                    "không sao lưu được vì ổ sao lưu chưa được gắn",
                    "no backup can be made, because the backups' mount is missing",
                ),
                f": {folder / MOUNT_MARKER}: ",
                both(
                    f"không có hoặc không khớp. Hãy gắn ổ đó (với Compose, sau đó khởi động lại); nếu không dùng nữa, chạy {withdraw}",
                    f"is missing or differs. Mount it (with Compose, then restart); if it is no longer used, run {withdraw}",
                ),
            )
        )


class SameDiskError(RejectError):
    """The backup folder is on the file system of the data, so it is no mount of other hardware."""

    remedy = both(
        "Chưa ghi nhận gì. Hãy gắn ổ của thiết bị khác, đặt THIDUA_BACKUPS (Compose) hoặc THIDUA_BACKUP_DIR vào đó, rồi khởi động lại.",
        "Nothing was recorded. Mount the other device, set THIDUA_BACKUPS (Compose) or THIDUA_BACKUP_DIR to a folder on it, and restart.",
    )

    def __init__(self, folder: Path, data: Path) -> None:
        super().__init__(
            concat(
                f"{folder}: ",
                both(f"nằm trên cùng ổ đĩa với {data}", f"is on the same disk as {data}"),
            )
        )


def check_other_disk(folder: Path, data_folders: Iterable[Path]) -> None:
    """Raise :class:`SameDiskError` if *folder*, once created, shares its file system with one of the *data_folders*."""
    existing = next(path for path in (folder, *folder.absolute().parents) if path.exists())
    for data in data_folders:
        if data.exists() and data.stat().st_dev == existing.stat().st_dev:
            raise SameDiskError(folder, data)


def confirm_mount(home: Path, folder: Path, place: str) -> None:
    """Record that *folder* is on the hardware at *place*."""
    content = json.dumps({"place": place, "mount": secrets.token_hex(16)}, ensure_ascii=False)
    for path in (folder / MOUNT_MARKER, home / FOLDER_CONFIRMATION):
        write_whole(path, content.encode())
        # The caretaker runs as another user than the operator's container.
        path.chmod(READABLE)


def withdraw_confirmation(home: Path) -> None:
    """Treat the backup folder as a local one again."""
    (home / FOLDER_CONFIRMATION).unlink(missing_ok=True)


def is_confirmed(home: Path) -> bool:
    return (home / FOLDER_CONFIRMATION).exists()


def check_mount(home: Path, folder: Path) -> None:
    """Raise :class:`MountMissingError` if a mount was confirmed, unless *folder* has its marker."""
    if not is_confirmed(home):
        return
    try:
        marker = (folder / MOUNT_MARKER).read_bytes()
    except OSError:
        raise MountMissingError(folder) from None
    if marker != (home / FOLDER_CONFIRMATION).read_bytes():
        raise MountMissingError(folder)
