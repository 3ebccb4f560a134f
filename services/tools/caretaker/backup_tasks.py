"""The work of the scheduler's tasks. The scheduler runs this module as a child process: ``TASK NAME [PREVIOUS]``."""

from __future__ import annotations

import asyncio
import os
import shutil
import sys
import traceback
from contextlib import closing, suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

import typer
from redis.exceptions import RedisError

from services.reporting.database_url import parse_database_url
from services.tools.backup.atomic_folder import DiskUse
from services.tools.backup.bucket_copy import BackupBucket
from services.tools.backup.checking import verify_backup
from services.tools.backup.commands import BackupSettings, allow_trimming, write_backup
from services.tools.backup.evidence_copy import FROM_PREVIOUS, NOT_FOUND, noted_files
from services.tools.backup.marker import record_backup, record_verification
from services.tools.backup.retention import BackupName
from services.tools.caretaker.backup_scheduler import list_backups, log_identifier
from services.tools.caretaker.backup_settings import BackupScheduleSettings
from services.tools.caretaker.backup_state import (
    EVIDENCE_FILE,
    UNVERIFIED_FOLDER,
    WORK_FOLDER,
    EvidenceGaps,
    write_record,
)
from services.tools.operations.doctor import redact_secrets
from services.tools.operations.founding_record import GenesisRecord
from services.tools.operations.init import POLICY_FILE, RECORD
from services.tools.operations.log_commands import (
    VERIFICATION_ERRORS,
    exit_on_error,
    load_trust_policy,
)
from services.tools.vault.backup import read_vault_backup, write_vault_backup
from thidua._language import both, concat
from thidua.cli._terminal import echo
from thidua.clock import WallClock
from thidua.errors import RetryError, StopError
from thidua.tlog.writing import sync_folders

if TYPE_CHECKING:
    from collections.abc import Iterator

NICENESS: Final = 10
"""The services have priority over a backup."""


class VaultMissingError(StopError):
    """The vault's file is gone, although it was backed up before."""

    remedy = concat(both("Khôi phục bằng", "restore it with"), ": thidua vault restore")

    def __init__(self, path: Path) -> None:
        super().__init__(
            concat(f"{path}: ", both("không còn kho dữ liệu cá nhân", "the vault is missing"))
        )


def back_up_log(settings: BackupScheduleSettings, name: BackupName, previous: str | None) -> None:
    """Make a backup that shares unchanged files with the *previous* one, and give it its name once it is verified."""
    folder, home = settings.require_backup_dir(), settings.home
    draft, target = folder / WORK_FOLDER / str(name), folder / str(name)
    sources = BackupSettings.with_overrides(origin="unknown")
    # The oldest genesis records lack the archive's public key, and this process may not read the private one.
    policy_file = None if GenesisRecord.read(home).archive_vkey else home / POLICY_FILE
    policy = load_trust_policy(policy_file, home, sources.archive_dir)
    disk_use = DiskUse(folder / previous if previous else None, settings.backup_reserve)
    files, engine = tuple(_configuration_files(settings)), sources.open_database()
    try:
        manifest, sha256 = asyncio.run(
            write_backup(sources, policy, draft, engine, files, disk_use, fills_evidence_gaps=True)
        )
    finally:
        if engine is not None:
            engine.dispose()
    try:
        verify_backup(draft, policy, allow_noted_gaps=True)
    except VERIFICATION_ERRORS:
        shutil.rmtree(folder / UNVERIFIED_FOLDER, ignore_errors=True)
        draft.rename(folder / UNVERIFIED_FOLDER)
        raise
    _move(draft, target)
    gaps = EvidenceGaps(
        log=log_identifier(home) or "",
        missing=noted_files(manifest.absent, NOT_FOUND),
        recovered=noted_files(manifest.absent, FROM_PREVIOUS),
    )
    write_record(folder / EVIDENCE_FILE, gaps)
    record_backup(target, manifest, sha256)
    record_verification(target, "whole", WallClock().now())
    shutil.rmtree(folder / UNVERIFIED_FOLDER, ignore_errors=True)
    # The backup is complete without this. Trimming then waits for the next one.
    with suppress(RedisError, OSError, RetryError):
        asyncio.run(allow_trimming(sources, manifest))


def copy_to_bucket(settings: BackupScheduleSettings, name: BackupName) -> None:
    """Upload a backup, and then delete the expired ones from the bucket."""
    with closing(BackupBucket(settings.require_bucket_address())) as bucket:
        bucket.upload(settings.require_backup_dir() / str(name), name)
        bucket.rotate(settings.retention, name, WallClock().now())


def back_up_vault(url: str, folder: Path, name: BackupName) -> None:
    """Back up the vault into *folder* and read the copy back. A vault that was never created is skipped."""
    address = parse_database_url(url)
    if address.get_backend_name() == "sqlite" and not Path(address.database or "").exists():
        if list_backups(folder):
            raise VaultMissingError(Path(address.database or ""))
        return
    draft = folder / WORK_FOLDER / str(name)
    write_vault_backup(url, draft)
    read_vault_backup(draft)
    _move(draft, folder / str(name))


def _move(draft: Path, target: Path) -> None:
    draft.rename(target)
    sync_folders([target.parent])


def _configuration_files(settings: BackupScheduleSettings) -> Iterator[Path]:
    """Yield the settings files to include. One with a password is left out, so that it cannot stop all backups."""
    named = [Path(name) for name in settings.configuration.split(os.pathsep) if name]
    for path in (settings.home / RECORD, settings.home / POLICY_FILE, *named):
        if not path.exists():
            continue
        if redact_secrets(text := path.read_text(encoding="utf-8")) == text:
            yield path
        else:
            message = both("có mật khẩu nên không sao lưu", "contains a password and was left out")
            echo(concat(f"{path}: ", message), err=True)


def _run(task: str, text: str, previous: str | None = None) -> None:
    settings, name = BackupScheduleSettings.from_environment(), BackupName.parse(text)
    if name is None:
        raise ValueError(text)
    if task == "backup":
        back_up_log(settings, name, previous)
    elif task == "bucket":
        copy_to_bucket(settings, name)
    elif settings.vault_url and settings.vault_backup_dir:
        back_up_vault(settings.vault_url.get_secret_value(), settings.vault_backup_dir, name)


def main() -> int:
    """Run the task named on the command line and return the exit code. The error output is shown to operators."""
    os.nice(NICENESS)
    try:
        with exit_on_error():
            _run(*sys.argv[1:])
    except typer.Exit as stop:
        return stop.exit_code
    except Exception as error:  # noqa: BLE001 - its message may quote personal data, so only its origin is reported
        frame = traceback.extract_tb(error.__traceback__)[-1]
        echo(f"{type(error).__name__} ({frame.filename}:{frame.lineno})", err=True)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
