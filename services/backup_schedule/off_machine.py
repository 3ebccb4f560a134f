"""Whether a folder is on other hardware, and the operator's confirmation that the scheduled backups' folder is."""

import json
import secrets
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final

from services.backups.atomic_folder import set_mode
from services.backups.destination import MOUNT_MARKER, is_confirmed, log_identifier
from services.backups.mounts import find_disks, find_mount
from services.common.installation.founding_record import FOLDER_CONFIRMATION
from thidua.atomic_files import write_whole
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat

READABLE: Final = 0o644


class SameDiskError(RejectError):
    """The place of a copy is on the log's own disk, so that both would be lost together."""

    remedy = both(
        "Hãy gắn ổ đĩa ngoài hoặc NAS, rồi nêu một thư mục trên đó. Nếu bạn sẽ tự chuyển bản sao ra khỏi máy này, thêm --same-disk.",
        "Mount the external disk or the NAS, and name a folder on it. If you take the copy off this machine yourself, add --same-disk.",
    )

    def __init__(self, folder: Path) -> None:
        fault = both(
            "nằm trên cùng ổ đĩa với sổ, nên sẽ mất cùng sổ",
            "is on the same disk as the log, and would be lost with it",
        )
        super().__init__(concat(f"{folder}: ", fault))


def is_on_same_disk(folder: Path, data_folders: Iterable[Path | None]) -> bool:
    """Return whether *folder*, once created, shares a disk with one of the *data_folders* that exist."""
    resolved = folder.resolve()
    disks = find_disks(next(path for path in (resolved, *resolved.parents) if exists(path)))
    return any(data and exists(data) and disks & find_disks(data) for data in data_folders)


def check_other_disk(
    folder: Path,
    data_folders: Iterable[Path | None],
    *,
    same_disk: bool = False,
    shown_as: Path | None = None,
) -> bool:
    """
    Raise :class:`SameDiskError` if *folder* is on the log's disk, unless the operator has allowed the *same_disk*.

    Return whether it is. *shown_as* is the operator's name for a folder that a container knows under another.
    """
    if not is_on_same_disk(folder, data_folders):
        return False
    if not same_disk:
        raise SameDiskError(shown_as or folder)
    return True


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
