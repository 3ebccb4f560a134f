"""
The checks before anything is written to a backup folder: it answers, it is mounted, and it is this log's.

The operator's confirmation of a mount is stored in the log's home folder, and a copy of it on the mount. A missing
mount leaves an empty local folder in its place, which only the absence of that copy gives away.
"""

import hashlib
import json
import os
from pathlib import Path
from typing import Final

from services.backups.mounts import find_mount
from services.common.installation.founding_record import FOLDER_CONFIRMATION
from services.common.installation.home_folder import RECORD
from services.common.installation.reaching import reach
from services.common.installation.suggestions import operator_command, restart_after_mounting
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.os_errors import os_reason

MOUNT_MARKER: Final = "mount.json"
SCHEDULE_FILE: Final = "schedule.json"
DISCARDED: Final = "discarded"
"""The subfolder of the home folder with the keys and records of the logs that this one has replaced."""
_COMPOSE_MOUNT: Final = Path("/backups")


class WrongFolderError(RejectError):
    """The backup folder is not the one that this log may write to."""

    remedy = both("Chưa ghi gì vào thư mục đó.", "Nothing was written to that folder.")


class MountMissingError(WrongFolderError):
    """The backup folder is not the mount that the operator confirmed."""

    def __init__(self, folder: Path) -> None:
        confirm = operator_command("backups confirm-folder --place NAS")
        withdraw = operator_command("backups withdraw-folder")
        restart = restart_after_mounting()
        fault = both(
            "không sao lưu được vì ổ sao lưu chưa được gắn",
            "no backup can be made, because the backups' mount is missing",
        )
        advice = both(
            f"Hãy gắn ổ đó rồi {restart.vi}. Nếu đã thay ổ mới, chạy {confirm}; nếu không dùng nữa, chạy {withdraw}",
            f"Mount it, then {restart.en}. If it was replaced, run {confirm}; if it is no longer used, run {withdraw}",
        )
        if (mount := find_mount(folder)) is not None and mount.is_network_share:
            fault = both(
                "không sao lưu được vì thư mục sao lưu trên NAS đã bị chuyển đi, xóa hoặc thay",
                "no backup can be made, because the backup folder on the NAS was moved, emptied or replaced",
            )
            advice = both(
                f"Hãy tìm thư mục đó, chuyển về chỗ cũ rồi {restart.vi}. Nếu không còn, hoặc muốn dùng thư mục hiện tại, chạy {confirm}",
                f"Look for it, move it back, then {restart.en}. If it is gone, or to use the present folder, run {confirm}",
            )
        marker = both("không có hoặc không khớp", "is missing or differs")
        super().__init__(concat(fault, f": {folder / MOUNT_MARKER}: ", marker, ". ", advice))


class MountUnreadableError(WrongFolderError):
    """The confirmed mount refuses to be read."""

    def __init__(self, folder: Path, reason: str) -> None:
        restart = restart_after_mounting()
        super().__init__(
            concat(
                both(
                    "không sao lưu được vì không đọc được ổ sao lưu",
                    "no backup can be made, because the backups' mount cannot be read",
                ),
                f": {folder}: ",
                reason,
                ". ",
                both(
                    f"Hãy kiểm tra NAS có đang chạy không, mật khẩu và quyền của tài khoản có bị đổi không. Nếu vẫn lỗi, tháo ổ (umount), gắn lại rồi {restart.vi}",
                    f"Check that the NAS is running, and whether its account's password or rights have changed. If the error stays, unmount it, mount it again, then {restart.en}",
                ),
            )
        )


class OtherLogError(WrongFolderError):
    """Another log keeps its scheduled backups in the folder."""

    def __init__(self, folder: Path) -> None:
        super().__init__(
            concat(
                both(
                    "không sao lưu được vì thư mục sao lưu thuộc một sổ khác",
                    "no backup can be made, because the backup folder belongs to another log",
                ),
                f": {folder}: ",
                both(
                    f"hãy đặt THIDUA_BACKUPS (Compose) hoặc THIDUA_BACKUP_DIR vào một thư mục riêng. Nếu sổ kia đã thôi dùng hẳn, xóa {SCHEDULE_FILE} và {MOUNT_MARKER} trong thư mục này",
                    f"set THIDUA_BACKUPS (Compose) or THIDUA_BACKUP_DIR to a folder of this log's own. If the other log is gone for good, delete {SCHEDULE_FILE} and {MOUNT_MARKER} from this one",
                ),
            )
        )


def log_identifier(home: Path) -> str | None:
    """Return the hash of the log's genesis record, or ``None`` if the log has not been initialised."""
    try:
        return hashlib.sha256((home / RECORD).read_bytes()).hexdigest()
    except FileNotFoundError:
        return None


def is_confirmed(home: Path) -> bool:
    return exists(home / FOLDER_CONFIRMATION)


def require_folder(home: Path, folder: Path) -> None:
    """Apply :func:`check_folder` with a deadline, after which ``FolderSilentError`` is raised."""
    reach(folder, lambda: check_folder(home, folder))


def check_folder(home: Path, folder: Path) -> None:
    """Raise :class:`WrongFolderError` unless the log in *home* may keep its scheduled backups in *folder*."""
    if not is_confirmed(home):
        check_owner(home, folder)
        return
    try:
        marker = (folder / MOUNT_MARKER).read_bytes()
    except FileNotFoundError, NotADirectoryError:
        raise MountMissingError(folder) from None
    except OSError as error:
        raise MountUnreadableError(folder, os_reason(error)) from None
    if marker != (home / FOLDER_CONFIRMATION).read_bytes():
        raise MountMissingError(folder)


def check_owner(home: Path, folder: Path) -> None:
    """Raise :class:`OtherLogError` if the schedule or the marker in *folder* names a log that *home* has never had."""
    if log_identifier(home) is None:
        return
    own = {log_identifier(path) for path in (home, *home.glob(f"{DISCARDED}/*/"))}
    for name in (SCHEDULE_FILE, MOUNT_MARKER):
        if _read_field(folder / name, "log") not in {None, *own}:
            raise OtherLogError(folder)


def check_manual_target(home: Path, scheduled: Path | None, target: Path) -> None:
    """
    Check the place of a manual backup, given the folder of the *scheduled* ones.

    On the confirmed mount, that mount must be present. A backup to another disk must succeed without it.
    """
    parent = Path(os.path.abspath(target)).parent  # noqa: PTH100 - unlike resolve, it reads nothing
    resolved = reach(parent, parent.resolve)
    if scheduled is not None and is_confirmed(home):
        point = _confirmed_mount_point(home, scheduled)
        if resolved.is_relative_to(point) or parent.is_relative_to(scheduled):
            require_folder(home, scheduled)
    reach(parent, lambda: check_owner(home, parent))


def _confirmed_mount_point(home: Path, scheduled: Path) -> Path:
    if point := _read_field(home / FOLDER_CONFIRMATION, "point"):
        return Path(point)
    # Release 0.12.0 did not record it.
    if scheduled.parent == _COMPOSE_MOUNT:
        return _COMPOSE_MOUNT
    return scheduled


def _read_field(path: Path, name: str) -> str | None:
    """Return a text in a JSON file, or ``None`` if the file is missing or invalid. Other read errors propagate."""
    try:
        return str(json.loads(path.read_bytes())[name])
    except FileNotFoundError, NotADirectoryError, ValueError, LookupError, TypeError:
        return None
