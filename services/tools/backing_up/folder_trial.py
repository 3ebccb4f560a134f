"""A trial of what backups need from their folder, before the operator relies on it."""

import errno
import os
import shutil
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

from services.backup_schedule.backup_folder import BackupFolder, BackupRunningError
from services.backups.atomic_folder import AtomicFolderWriter, DiskUse
from services.backups.manifest import KeysManifest, check_files
from services.backups.mounts import NFS, SMB, Mount, find_mount
from services.common.installation.suggestions import Installation
from services.tools.installation.provisioning.secrets_folder import APPLICATION_UID
from thidua.atomic_files import write_whole
from thidua.errors import RejectError
from thidua.language import both, concat, message_of
from thidua.os_errors import os_reason
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import read_inside

TRIAL_SECONDS: Final = 60.0
_SAMPLE: Final = b"thidua\n" * 1000
_SAMPLE_PATH: Final = "files/sample"
_MANUAL: Final = both(
    "Xem docs/vi/van-hanh/sao-luu.md, mục Sao lưu lên NAS.",
    "See docs/operate/backups.md, A folder on other hardware.",
)


class FolderUnfitError(RejectError):
    """The folder cannot do something that a backup needs."""

    remedy = both("Chưa ghi nhận gì.", "Nothing was recorded.")

    def __init__(self, folder: Path, reason: str, advice: str) -> None:
        fault = both("không sao lưu được vào thư mục này", "a backup cannot be written here")
        super().__init__(concat(f"{folder}: ", fault, ": ", reason, "\n", advice))


def try_folder(folder: Path, reserve: int) -> bool:
    """
    Write, share, replace and delete small backups in *folder*; return whether they can share files.

    Raises :class:`FolderUnfitError`, also if fewer than *reserve* bytes are free.
    """
    try:
        _try_lock(folder)
        if shortage := BackupFolder(folder).describe_shortage(reserve):
            raise FolderUnfitError(folder, shortage, _MANUAL)
        with TemporaryDirectory(prefix=".trial-", dir=folder) as name:
            return _try_two_backups(Path(name))
    except OSError as error:
        advice = _advise(error, find_mount(folder))
        raise FolderUnfitError(folder, os_reason(error), advice) from None
    except (ArchiveFaultError, ArchiveUnreadableError) as error:
        raise FolderUnfitError(folder, message_of(error), _MANUAL) from None


def _try_lock(folder: Path) -> None:
    try:
        with BackupFolder(folder).lock():
            return
    except BackupRunningError:
        # That backup shows that the lock works.
        return


def _try_two_backups(work: Path) -> bool:
    first = work / "first"
    second = work / "second"
    with AtomicFolderWriter(first) as draft:
        draft.write(_SAMPLE_PATH, _SAMPLE)
        draft.finish(KeysManifest(origin="", made="", files=draft.files))
    [sample, *_] = draft.files
    with AtomicFolderWriter(second, DiskUse(first)) as draft:
        is_shared = draft.link_previous(_SAMPLE_PATH, sample.sha256)
        if not is_shared:
            draft.write(_SAMPLE_PATH, _SAMPLE)
        draft.finish(KeysManifest(origin="", made="", files=draft.files))
    shutil.rmtree(first.rename(work / "expired"))
    read_inside(second, _SAMPLE_PATH, len(_SAMPLE))
    check_files(second, [sample])
    for content in (b"written", b"replaced"):
        write_whole(work / "record", content)
    return is_shared


def _advise(error: OSError, mount: Mount | None) -> str:
    if error.errno == errno.EROFS:
        return both(
            "Ổ được gắn hoặc được chia sẻ ở chế độ chỉ đọc; hãy cho phép ghi.",
            "The share is mounted or exported read-only; allow writing.",
        )
    if not isinstance(error, PermissionError):
        return _MANUAL
    is_compose = Installation.from_environment(os.environ).is_compose  # noqa: TID251 - describes this process
    user = APPLICATION_UID if is_compose else os.geteuid()
    if mount is not None and mount.kind in SMB:
        return both(
            f"Hãy gắn ổ với tùy chọn uid={user}, bằng một tài khoản NAS có quyền ghi.",
            f"Mount the share with the option uid={user}, using an account of the NAS that may write.",
        )
    if mount is not None and mount.kind in NFS and is_compose:
        return both(
            "Trên NAS, hãy chia sẻ thư mục với all_squash cho một tài khoản có quyền ghi, hoặc với no_root_squash; rồi chạy make up.",
            "On the NAS, export the folder with all_squash to an account that may write, or with no_root_squash; then run make up.",
        )
    return both(
        f"Hãy cho người dùng có uid {user} quyền ghi vào thư mục này.",
        f"Allow the user with uid {user} to write to this folder.",
    )
