"""The caretaker's care of the vault: it deletes expired rows, and reports the rows that would be lost or need the operator."""

from contextlib import closing, suppress
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Final

import structlog

from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.off_machine import is_on_same_disk
from services.backups.backup_report import VAULT_NOT_COPIED
from services.backups.retention import ExpiryTime, oldest_first
from services.common.installation.reaching import QUICK_SECONDS, reach
from services.common.installation.suggestions import FOLDER, operator_command
from services.vault.backup import read_vault_backup
from services.vault.store import Vault, is_vault_absent
from thidua.clock import local_day
from thidua.errors import ThiduaError
from thidua.language import both, concat, message_of
lazy from services.backup_schedule.backup_settings import BackupScheduleSettings
lazy from services.backup_schedule.backup_state import VaultCopy

log = structlog.get_logger(__name__)

MANUAL_COPY_AGE: Final = timedelta(days=30)
"""The age at which the operator must delete a copy of the vault, so that it no longer counts."""


def delete_expired_rows(settings: BackupScheduleSettings, when: ExpiryTime) -> None:
    """Delete the rows whose last day is over, unless the date is in doubt. Raises ``VaultUnavailableError``."""
    if when.is_held or (url := _find_vault(settings)) is None:
        return
    with closing(Vault(url)) as vault:
        if erased := vault.erase_expired(local_day(when.now)):
            log.info("vault_rows_expired", rows=len(erased))


def warn_of_vault(
    settings: BackupScheduleSettings, manual: VaultCopy | None, now: datetime
) -> dict[str, str]:
    """Return the warnings about the vault, given the copy that the operator has recorded."""
    try:
        if (url := _find_vault(settings)) is None:
            return {}
        with closing(Vault(url)) as vault:
            last_days = vault.last_days()
            unrecorded = [one for one in vault.erasure_records() if one.position is None]
    except (ThiduaError, OSError) as error:
        unknown = both(
            "không rõ kho dữ liệu cá nhân đã có bản sao chưa",
            "it is unknown whether the vault has a copy",
        )
        return {VAULT_NOT_COPIED: concat(unknown, ": ", message_of(error))}
    warnings = {}
    kept = {ref for ref, day in last_days.items() if day >= local_day(now)}
    uncopied = set(kept)
    if manual is not None and now - manual.made < MANUAL_COPY_AGE:
        uncopied -= manual.refs
    if uncopied:
        scheduled = _read_scheduled_refs(settings, now)
        if uncopied := uncopied - (scheduled or set()):
            warnings[VAULT_NOT_COPIED] = _ask_for_copy(
                len(uncopied), is_scheduled=scheduled is not None
            )
    erase = operator_command("vault erase REF --ground retention-over --basis …")
    listing = operator_command("vault list")
    if expired := len(last_days) - len(kept):
        warnings["vault-rows-expired"] = both(
            f"kho dữ liệu cá nhân còn {expired} dòng quá hạn lưu; lần sao lưu tự động tới sẽ xóa, trừ khi ngày giờ của máy vừa cách quãng. Muốn xóa ngay, xem {listing} rồi chạy {erase}",
            f"the vault still has {expired} expired row(s); the next scheduled backup deletes them, unless the machine's date has just jumped. To delete them now, see {listing}, and run {erase}",
        )
    if unrecorded:
        warnings["vault-erasures-unrecorded"] = both(
            f"{len(unrecorded)} dòng đã bị xóa khỏi kho dữ liệu cá nhân nhưng chưa ghi vào sổ; xem {listing} rồi chạy {erase} với khóa của cơ quan chủ trì",
            f"the log does not record the erasure of {len(unrecorded)} row(s) of the vault yet; see {listing}, and run {erase} with the authority's key",
        )
    return warnings


def _find_vault(settings: BackupScheduleSettings) -> str | None:
    if settings.vault_url is None or is_vault_absent(url := settings.vault_url.get_secret_value()):
        return None
    return url


def _read_scheduled_refs(settings: BackupScheduleSettings, now: datetime) -> set[str] | None:
    """Return the rows of the newest scheduled backup, or ``None`` unless those can be read from another disk."""
    if (folder := settings.vault_backup_dir) is not None:
        with suppress(ThiduaError, OSError):
            return reach(folder, partial(_read_newest_refs, folder, settings, now), QUICK_SECONDS)
    return None


def _read_newest_refs(
    folder: Path, settings: BackupScheduleSettings, now: datetime
) -> set[str] | None:
    # This also tells an empty mount point from its share.
    if is_on_same_disk(folder, (settings.home, settings.archive_dir)):
        return None
    if not (names := oldest_first(BackupFolder(folder).names(), now)):
        return set()
    return {row.ref for row in read_vault_backup(folder / str(names[-1])).rows}


def _ask_for_copy(rows: int, *, is_scheduled: bool) -> str:
    fault = both(
        f"{rows} dòng của kho dữ liệu cá nhân chỉ có ở máy này",
        f"{rows} row(s) of the vault exist only on this machine",
    )
    if is_scheduled:
        run = operator_command("backups run")
        return concat(
            fault, "; ", both(f"để sao lưu ngay, chạy {run}", f"to back them up now, run {run}")
        )
    back_up = operator_command(f"vault backup {FOLDER}")
    confirm = operator_command("backups confirm-copy")
    advice = both(
        f"hãy đặt thư mục vault-backups lên NAS, hoặc chạy {back_up} ra ổ đĩa ngoài có mã hóa rồi ghi nhận bằng {confirm}",
        f"put the folder vault-backups on a NAS, or run {back_up} to an encrypted external disk, and record that with {confirm}",
    )
    return concat(fault, "; ", advice)
