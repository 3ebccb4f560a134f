"""The record of a copy that the operator has made."""

import os
from contextlib import suppress
from pathlib import Path

from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_state import (
    BackupCopy,
    Copies,
    KeysCopy,
    VaultCopy,
)
from services.backup_schedule.copy_records import read_copies, write_copies
from services.backup_schedule.off_machine import SameDiskError, check_other_disk
from services.backups.destination import (
    require_folder,
)
from services.backups.history import LogEnd
from services.backups.manifest import (
    InvalidBackupError,
    check_files,
    read_keys_manifest,
    read_manifest,
)
from services.common.installation.home_folder import RECORD
from services.common.installation.key_digests import (
    commit_point_file,
    key_digests,
    list_secret_names,
    refresh_key_digests,
    secret_digests,
    split_digests,
)
from services.common.installation.reaching import FolderSilentError, reach
from services.common.installation.secret_mounts import COMMIT_POINT_FILE
from services.common.installation.suggestions import (
    Installation,
    Suggestion,
    with_commands,
)
from services.tools.installation.key_files.root_key import warn_if_copy_lacks_root_key
from services.vault.backup import FILE as VAULT_FILE
from services.vault.backup import read_vault_backup
from thidua.clock import WallClock, parse_instant
from thidua.errors import RejectError
from thidua.language import both, concat


class CopyRejectedError(RejectError):
    """A folder is not a current copy of this log's backup or keys."""

    remedy = both("Chưa ghi nhận gì.", "Nothing was recorded.")

    def __init__(self, folder: Path, reason: str) -> None:
        super().__init__(concat(f"{folder}: ", reason))


def check_copy_place(folder: Path, home: Path, *, same_disk: bool) -> bool:
    """Apply :func:`check_other_disk` to the *folder* of a copy, for this process's installation."""
    archive = BackupScheduleSettings.from_environment().archive_dir
    return check_other_disk(folder, (home, archive), same_disk=same_disk)


def record_copy(plain: Path, home: Path, place: str, *, shown_as: Path, same_disk: bool) -> Copies:
    """Check a backup of the log or the vault, or a plain copy of the keys; record its *place*, and return all that is recorded."""
    folder = BackupScheduleSettings.from_environment().require_backup_dir()
    require_folder(home, folder)
    copies = read_copies(home, folder)
    copy = _check_copy(plain, home, copies.log, place, shown_as=shown_as)
    is_on_same_disk = check_copy_place(shown_as, home, same_disk=same_disk)
    copy = copy.model_copy(update={"same_disk": is_on_same_disk})
    match copy:
        case KeysCopy():
            copies = copies.model_copy(update={"keys": copy})
        case BackupCopy() if not _is_superseded(copy, copies.backup):
            copies = copies.model_copy(update={"backup": copy})
        case VaultCopy() if not _is_superseded(copy, copies.vault):
            copies = copies.model_copy(update={"vault": copy})
    write_copies(copies, home, folder)
    refresh_key_digests(home)
    return copies


def carry_copies(home: Path, old: Path, new: Path) -> None:
    """Give the backup folder *new* the record of the copies, with those that only the folder *old* lists, if it answers."""
    copies = read_copies(home)
    with suppress(FolderSilentError, OSError):
        copies = reach(old, lambda: read_copies(home, old))
    reach(new, lambda: write_copies(copies, home, new))


def record_restored_backup(backup: Path, home: Path) -> None:
    """Record the backup from which the log was restored if it is on another disk, because its entries are not only here."""
    # The restore is complete without this, and the status then asks for a copy.
    with suppress(SameDiskError, OSError):
        check_copy_place(backup, home, same_disk=False)
        manifest = read_manifest(backup)
        copy = BackupCopy(
            made=parse_instant(manifest.made), place=str(backup), end=LogEnd.of_backup(manifest)
        )
        write_copies(read_copies(home).model_copy(update={"backup": copy}), home)


def _is_superseded(copy: BackupCopy | VaultCopy, recorded: BackupCopy | VaultCopy | None) -> bool:
    return recorded is not None and copy.made < recorded.made <= WallClock().now()


def _check_copy(
    folder: Path, home: Path, identifier: str, place: str, *, shown_as: Path
) -> BackupCopy | KeysCopy | VaultCopy:
    """Check that *folder* is an intact backup of this log or of a vault, or an intact copy of all its keys and secrets."""
    backup = None
    with suppress(InvalidBackupError):
        backup = read_manifest(folder)
    manifest = backup or read_keys_manifest(folder)
    files = manifest.files
    if [file.path for file in files] == [VAULT_FILE]:
        refs = frozenset(row.ref for row in read_vault_backup(folder).rows)
        return VaultCopy(made=parse_instant(manifest.made), place=place, refs=refs)
    check_files(folder, files)
    same_content = (Path(file.path) for file in files if file.sha256 == identifier)
    if (record := next((path for path in same_content if path.name == RECORD), None)) is None:
        raise CopyRejectedError(
            shown_as, both(f"không có {RECORD} của sổ này", f"does not contain this log's {RECORD}")
        )
    if backup is not None:
        return BackupCopy(
            made=parse_instant(backup.made), place=place, end=LogEnd.of_backup(backup)
        )
    digests = frozenset(
        file.sha256 for file in files if file.path.endswith((".pem", COMMIT_POINT_FILE))
    )
    current, secrets = split_digests(key_digests(home))
    url_file = commit_point_file(record.parent)
    urls = (
        file.sha256
        for file in files
        # With Compose, the file exists but is empty while there is no commit point.
        if Path(file.path) == url_file and (folder / url_file).read_bytes().strip()
    )
    copy = KeysCopy(
        digests=digests,
        place=place,
        commit_point=next(urls, None),
        secrets=secret_digests(home, folder / record.parent.parent),
    )
    if not current <= digests:
        fault = both("thiếu khóa đang dùng", "lacks a current key")
    elif copy.names_former_commit_point(current):
        fault = both(
            "còn địa chỉ của điểm chốt đã thôi dùng", "has the URL of a former commit point"
        )
    elif outdated := secrets - copy.secrets:
        fault = concat(
            both("chưa có nội dung hiện tại của", "lacks the current"),
            f" {list_secret_names(outdated)}",
        )
    else:
        warn_if_copy_lacks_root_key(file.path for file in files)
        return copy
    again = Installation.from_environment(os.environ).command(Suggestion.COPY_KEYS)  # noqa: TID251 - describes this process
    raise CopyRejectedError(
        shown_as,
        with_commands(
            concat(fault, "; ", both("hãy sao lại khóa", "copy the keys again"), ":"), again
        ),
    )
