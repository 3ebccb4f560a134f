"""The operator's confirmation that the folder of the scheduled backups is a mount of other hardware."""

import json
import secrets
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final

from services.caretaker.backups.atomic_folder import set_mode
from services.caretaker.backups.destination import MOUNT_MARKER, is_confirmed, log_identifier
from services.caretaker.backups.mounts import find_mount
from services.common.installation.founding_record import FOLDER_CONFIRMATION
from thidua.atomic_files import write_whole
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat

READABLE: Final = 0o644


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
    existing = next(path for path in (folder, *folder.absolute().parents) if exists(path))
    for data in data_folders:
        if exists(data) and data.stat().st_dev == existing.stat().st_dev:
            raise SameDiskError(folder, data)


def confirm_mount(home: Path, folder: Path, place: str) -> None:
    """Record that *folder* is on the hardware at *place*."""
    record = {"place": place, "mount": secrets.token_hex(16), "log": log_identifier(home)}
    if mount := find_mount(folder):
        record["point"] = str(mount.point)
    content = json.dumps(record, ensure_ascii=False)
    for path in (folder / MOUNT_MARKER, home / FOLDER_CONFIRMATION):
        write_whole(path, content.encode())
        # The caretaker runs as another user than the operator's container.
        set_mode(path, READABLE)


def resume_confirmation(home: Path, folder: Path) -> None:
    """Give *home* the confirmation that an earlier machine of the same log has left in *folder*, if it has none."""
    with suppress(FileNotFoundError, ValueError, LookupError, TypeError):
        content = (folder / MOUNT_MARKER).read_bytes()
        if not is_confirmed(home) and json.loads(content)["log"] == log_identifier(home):
            write_whole(home / FOLDER_CONFIRMATION, content)
            set_mode(home / FOLDER_CONFIRMATION, READABLE)


def withdraw_confirmation(home: Path) -> None:
    """Treat the backup folder as a local one again."""
    (home / FOLDER_CONFIRMATION).unlink(missing_ok=True)
