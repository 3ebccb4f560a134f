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
from services.tools.backup.atomic_folder import DiskUse, TargetExistsError, has_hard_links
from services.tools.backup.bucket_copy import BackupBucket
from services.tools.backup.checking import verify_backup
from services.tools.backup.commands import BackupSettings, allow_trimming, write_backup
from services.tools.backup.evidence_copy import CONTENTS, FROM_PREVIOUS, NOT_FOUND, noted_files
from services.tools.backup.history import History
from services.tools.backup.manifest import read_manifest
from services.tools.backup.marker import (
    extra_marker_path,
    read_backup_marker,
    record_backup,
    record_extra_backup,
    record_verification,
)
from services.tools.backup.retention import BackupName
from services.tools.backup.rotation import select_expired, select_superseded
from services.tools.caretaker.backup_folder import BackupFolder
from services.tools.caretaker.backup_scheduler import log_identifier
from services.tools.caretaker.backup_settings import BackupScheduleSettings
from services.tools.caretaker.backup_state import (
    EVIDENCE_FILE,
    UNVERIFIED_FOLDER,
    WORK_FOLDER,
    EvidenceGaps,
    read_record,
    write_record,
)
from services.tools.caretaker.off_machine import check_mount
from services.tools.operations.doctor import redact_secrets
from services.tools.operations.founding.founding_record import GenesisRecord
from services.tools.operations.founding.new_log import POLICY_FILE, RECORD
from services.tools.operations.log.log_commands import (
    VERIFICATION_ERRORS,
    exit_on_error,
    load_trust_policy,
)
from services.tools.vault.backup import read_vault_backup, write_vault_backup
from thidua._language import both, concat
from thidua.cli._terminal import echo
from thidua.clock import WallClock
from thidua.errors import RetryError, StopError
from thidua.service.garbage_collection import collect_seldom
from thidua.tlog.writing import sync_folders

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import datetime

    from services.tools.backup.manifest import Manifest

NICENESS: Final = 15
"""This leaves a backup about a thirtieth of a core that a service wants too."""


class VaultMissingError(StopError):
    """The vault's file is gone, although it was backed up before."""

    remedy = concat(both("Khôi phục bằng", "restore it with"), ": thidua vault restore")

    def __init__(self, path: Path) -> None:
        super().__init__(
            concat(f"{path}: ", both("không còn kho dữ liệu cá nhân", "the vault is missing"))
        )


def back_up_log(settings: BackupScheduleSettings, name: BackupName, previous: str | None) -> None:
    """Make a regular backup that shares unchanged files with the *previous* one, and allow the log to be trimmed."""
    folder = settings.require_backup_dir()
    target = folder / str(name)
    disk_use = DiskUse(folder / previous if previous else None, settings.backup_reserve)
    draft, manifest, sha256 = _write_verified_draft(settings, name, disk_use)
    _move(draft, target)
    _record_gaps(settings, manifest)
    record_backup(target, manifest, sha256)
    _record_success(target)
    # The backup is complete without this. Trimming then waits for the next one.
    with suppress(RedisError, OSError, RetryError):
        asyncio.run(allow_trimming(BackupSettings.with_overrides(origin="unknown"), manifest))


def back_up_change(settings: BackupScheduleSettings, name: BackupName, previous: str) -> None:
    """Make an extra backup, which does not read the evidence that it shares with the *previous* one."""
    folder = settings.require_backup_dir()
    target = folder / str(name)
    disk_use = _plan_extra_backup(folder, folder / previous, settings.backup_reserve)
    draft, manifest, sha256 = _write_verified_draft(settings, name, disk_use)
    if target.exists():
        raise TargetExistsError(target)
    # Before the backup has its name, so that no interruption can make it pass for a regular one.
    record_extra_backup(target, manifest, sha256)
    _move(draft, target)
    earlier = read_record(EvidenceGaps, folder / EVIDENCE_FILE, log_identifier(settings.home) or "")
    # A damaged file in the store has not been read, so it is not known to be repaired.
    _record_gaps(settings, manifest, earlier.recovered if earlier else ())
    _record_success(target)


def _plan_extra_backup(folder: Path, previous: Path, reserve: int) -> DiskUse:
    manifest = read_manifest(previous)
    if not has_hard_links(folder / WORK_FOLDER):
        # The next regular backup needs as much space again, and must not fail because of this one.
        return DiskUse(previous, reserve + manifest.total_bytes)
    others = (folder / str(name) for name in BackupFolder(folder).extra_names())
    markers = [read_backup_marker(backup) for backup in (previous, *others)]
    if any(marker is not None and marker.proof == "fails" for marker in markers):
        return DiskUse(previous, reserve)
    trusted = {file.path: file for file in manifest.files if file.path.startswith(CONTENTS)}
    return DiskUse(previous, reserve, trusted)


def _write_verified_draft(
    settings: BackupScheduleSettings, name: BackupName, disk_use: DiskUse
) -> tuple[Path, Manifest, str]:
    """Write and verify a backup in the work folder; return its path, its manifest and the manifest's SHA-256."""
    folder = settings.require_backup_dir()
    home = settings.home
    draft = folder / WORK_FOLDER / str(name)
    sources = BackupSettings.with_overrides(origin="unknown")
    # The oldest genesis records lack the archive's public key, and this process may not read the private one.
    policy_file = None if GenesisRecord.read(home).archive_vkey else home / POLICY_FILE
    policy = load_trust_policy(policy_file, home, sources.archive_dir)
    files = tuple(_configuration_files(settings))
    engine = sources.open_database()
    try:
        manifest, sha256 = asyncio.run(
            write_backup(sources, policy, draft, engine, files, disk_use, fills_evidence_gaps=True)
        )
    finally:
        if engine is not None:
            engine.dispose()
    try:
        verify_backup(draft, policy, allow_noted_gaps=True, unread=disk_use.trusted)
    except VERIFICATION_ERRORS:
        shutil.rmtree(folder / UNVERIFIED_FOLDER, ignore_errors=True)
        draft.rename(folder / UNVERIFIED_FOLDER)
        raise
    check_mount(home, folder)
    return draft, manifest, sha256


def _record_gaps(
    settings: BackupScheduleSettings, manifest: Manifest, recovered_earlier: tuple[str, ...] = ()
) -> None:
    recovered = {*recovered_earlier, *noted_files(manifest.absent, FROM_PREVIOUS)}
    gaps = EvidenceGaps(
        log=log_identifier(settings.home) or "",
        missing=noted_files(manifest.absent, NOT_FOUND),
        recovered=tuple(sorted(recovered)),
    )
    write_record(settings.require_backup_dir() / EVIDENCE_FILE, gaps)


def _record_success(target: Path) -> None:
    record_verification(target, "whole", WallClock().now())
    shutil.rmtree(target.parent / UNVERIFIED_FOLDER, ignore_errors=True)


def copy_to_bucket(settings: BackupScheduleSettings, name: BackupName, now: datetime) -> None:
    """Upload a backup, and then delete from the bucket what it replaces and, after a regular one, what has expired."""
    folder = settings.require_backup_dir() / str(name)
    with closing(BackupBucket(settings.require_bucket_address())) as bucket:
        bucket.upload(folder, name)
        doomed = select_superseded(bucket, name, History.of_backup(folder, read_manifest(folder)))
        if not extra_marker_path(folder).exists():
            doomed += select_expired(bucket, settings.retention, name, now)
        bucket.delete(name.series, doomed)


def back_up_vault(url: str, folder: Path, name: BackupName) -> None:
    """Back up the vault into *folder* and read the copy back. A vault that was never created is skipped."""
    address = parse_database_url(url)
    if address.get_backend_name() == "sqlite" and not Path(address.database or "").exists():
        if BackupFolder(folder).names():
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
    elif task == "extra-backup" and previous is not None:
        back_up_change(settings, name, previous)
    elif task in {"bucket", "extra-bucket"}:
        copy_to_bucket(settings, name, WallClock().now())
    elif task == "vault" and settings.vault_url and settings.vault_backup_dir:
        back_up_vault(settings.vault_url.get_secret_value(), settings.vault_backup_dir, name)


def _give_way() -> None:
    """Lower this process's priority below that of the services."""
    os.nice(NICENESS)
    # Linux may share the CPU between sessions first, and `thidua serve` gives each service, and the caretaker, its own.
    if os.getsid(0) == os.getppid():
        with suppress(OSError):
            Path("/proc/self/autogroup").write_text(str(NICENESS), encoding="ascii")


def main() -> int:
    """Run the task named on the command line and return the exit code. The error output is shown to operators."""
    _give_way()
    collect_seldom()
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
