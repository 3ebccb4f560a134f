"""The work of the scheduler's tasks. The scheduler runs this module as a child process: ``TASK NAME [PREVIOUS]``."""

import asyncio
import os
import shutil
import sys
import traceback
from collections.abc import Iterator
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Final

import typer
from redis.exceptions import RedisError

from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_state import (
    BUCKET_FILE,
    EVIDENCE_FILE,
    UNVERIFIED_FOLDER,
    WORK_FOLDER,
    BucketRotation,
    EvidenceGaps,
    Schedule,
    read_record,
    write_record,
)
from services.backups.atomic_folder import DiskUse, TargetExistsError, has_hard_links
from services.backups.backup_marker import FILE as MARKER_FILE
from services.backups.backup_marker import read_marker
from services.backups.bucket_copy import BackupBucket
from services.backups.checking import verify_backup
from services.backups.continuation import check_continuation, describe_replay
from services.backups.destination import SCHEDULE_FILE, check_folder, log_identifier
from services.backups.evidence_copy import CONTENTS, FROM_PREVIOUS, NOT_FOUND, noted_files
from services.backups.history import History
from services.backups.manifest import Manifest, read_manifest
from services.backups.marker import (
    extra_marker_path,
    read_backup_marker,
    record_backup,
    record_extra_backup,
    record_verification,
)
from services.backups.replayed import Replayed, read_replayed, write_replayed
from services.backups.retention import BackupName, ExpiryTime
from services.backups.rotation import select_expired, select_superseded
from services.backups.settings import BackupSettings
from services.backups.verified_log import load_trust_policy
from services.backups.writing import allow_trimming, write_backup
from services.common.database_url import parse_database_url
from services.common.installation.exits import VERIFICATION_ERRORS, exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import POLICY_FILE, RECORD
from services.common.installation.redaction import redact_secrets
from services.vault.backup import read_vault_backup, write_vault_backup
from services.vault.store import is_vault_absent
from thidua.atomic_files import sync_folders
from thidua.cli.terminal import echo
from thidua.clock import WallClock
from thidua.errors import RetryError, StopError
from thidua.file_presence import exists
from thidua.garbage_collection import collect_seldom
from thidua.language import both, concat
from thidua.tlog.log_keys import LOG_KEYS
from thidua_server.service.bucket import BucketUnavailableError
lazy from thidua.tlog.policy import Policy

NICENESS: Final = 15
"""This leaves a backup about a thirtieth of a core that a service wants too."""


class VaultMissingError(StopError):
    """The vault's file is gone, although it was backed up before."""

    remedy = concat(both("Khôi phục bằng", "restore it with"), ": thidua vault restore")

    def __init__(self, path: Path) -> None:
        super().__init__(
            concat(f"{path}: ", both("không còn kho dữ liệu cá nhân", "the vault is missing"))
        )


@dataclass(frozen=True, slots=True)
class _Draft:
    """A backup in the work folder, and the policy against which to check it."""

    path: Path
    manifest: Manifest
    sha256: str
    policy: Policy


def back_up_log(settings: BackupScheduleSettings, name: BackupName, previous: str | None) -> None:
    """Make a regular backup that shares unchanged files with the *previous* one, and allow the log to be trimmed."""
    folder = settings.require_backup_dir()
    target = folder / str(name)
    disk_use = DiskUse(folder / previous if previous else None, settings.backup_reserve)
    draft, replayed = _write_replayed_draft(settings, name, disk_use)
    check_folder(settings.home, folder)
    _move(draft.path, target)
    _record_gaps(settings, draft.manifest)
    record_backup(target, draft.manifest, draft.sha256)
    _record_replay(target, replayed)
    # The backup is complete without this. Trimming then waits for the next one.
    with suppress(RedisError, OSError, RetryError):
        asyncio.run(allow_trimming(BackupSettings.with_overrides(origin="unknown"), draft.manifest))


def back_up_change(settings: BackupScheduleSettings, name: BackupName, previous: str) -> None:
    """
    Make an extra backup, which does not read the evidence that it shares with the *previous* one.

    If it continues the last replayed backup, only what is new is checked. Otherwise it is verified in full.
    """
    folder = settings.require_backup_dir()
    target = folder / str(name)
    is_damage_known = _is_damage_known(folder, folder / previous)
    disk_use = _plan_extra_backup(folder / previous, settings.backup_reserve, is_damage_known)
    draft = None
    replayed = None
    if not is_damage_known and (base := read_replayed(folder)):
        draft = _write_continuation(settings, name, disk_use, base)
    if draft is None:
        draft, replayed = _write_replayed_draft(settings, name, disk_use)
    check_folder(settings.home, folder)
    if exists(target):
        raise TargetExistsError(target)
    # Before the backup has its name, so that no interruption can make it pass for a regular one.
    record_extra_backup(target, draft.manifest, draft.sha256)
    _move(draft.path, target)
    earlier = read_record(EvidenceGaps, folder / EVIDENCE_FILE, log_identifier(settings.home) or "")
    # A damaged file in the store has not been read, so it is not known to be repaired.
    _record_gaps(settings, draft.manifest, earlier.recovered if earlier else ())
    if replayed is not None:
        _record_replay(target, replayed)


def _is_damage_known(folder: Path, previous: Path) -> bool:
    """Return whether a check has failed on a backup whose files the next one might share."""
    others = (folder / str(name) for name in BackupFolder(folder).extra_names())
    markers = [read_marker(folder / MARKER_FILE), *map(read_backup_marker, (previous, *others))]
    return any(marker is not None and marker.proof == "fails" for marker in markers)


def _plan_extra_backup(previous: Path, reserve: int, is_damage_known: bool) -> DiskUse:
    manifest = read_manifest(previous)
    if not has_hard_links(previous.parent / WORK_FOLDER):
        # The next regular backup needs as much space again, and must not fail because of this one.
        return DiskUse(previous, reserve + manifest.total_bytes)
    if is_damage_known:
        return DiskUse(previous, reserve)
    trusted = {file.path: file for file in manifest.files if file.path.startswith(CONTENTS)}
    return DiskUse(previous, reserve, trusted)


def _write_continuation(
    settings: BackupScheduleSettings, name: BackupName, disk_use: DiskUse, base: Replayed
) -> _Draft | None:
    """Write and check a backup that continues *base*, or return ``None`` on any doubt, which a replay must settle."""
    if disk_use.previous is not None and has_hard_links(disk_use.previous.parent / WORK_FOLDER):
        shared = set(base.tiles).intersection(read_manifest(disk_use.previous).files)
        tiles = {file.path: file for file in shared}
        disk_use = replace(disk_use, trusted={**disk_use.trusted, **tiles})
    try:
        draft = _write_draft(settings, name, disk_use, base)
        check_continuation(draft.path, draft.policy, base, unread=disk_use.trusted)
    except VERIFICATION_ERRORS:
        shutil.rmtree(_draft_path(settings, name), ignore_errors=True)
        return None
    return draft


def _write_replayed_draft(
    settings: BackupScheduleSettings, name: BackupName, disk_use: DiskUse
) -> tuple[_Draft, Replayed]:
    """Write a backup and verify it in full. One that fails is set aside."""
    draft = _write_draft(settings, name, disk_use)
    try:
        verified = verify_backup(
            draft.path, draft.policy, allow_noted_gaps=True, unread=disk_use.trusted
        )
    except VERIFICATION_ERRORS:
        unverified = settings.require_backup_dir() / UNVERIFIED_FOLDER
        shutil.rmtree(unverified, ignore_errors=True)
        draft.path.rename(unverified)
        raise
    return draft, describe_replay(str(name), verified)


def _write_draft(
    settings: BackupScheduleSettings,
    name: BackupName,
    disk_use: DiskUse,
    base: Replayed | None = None,
) -> _Draft:
    home = settings.home
    path = _draft_path(settings, name)
    sources = BackupSettings.with_overrides(origin="unknown")
    # The oldest genesis records lack the archive's public key, and this process may not read the private one.
    policy_file = None if GenesisRecord.read(home).archive_vkey else home / POLICY_FILE
    policy = load_trust_policy(policy_file, home, sources.archive_dir)
    files = tuple(_configuration_files(settings))
    engine = sources.open_database() if base is None else None
    try:
        manifest, sha256 = asyncio.run(
            write_backup(
                sources,
                policy,
                path,
                engine,
                files,
                disk_use,
                fills_evidence_gaps=True,
                replayed=base,
            )
        )
    finally:
        if engine is not None:
            engine.dispose()
    return _Draft(path, manifest, sha256, policy)


def _draft_path(settings: BackupScheduleSettings, name: BackupName) -> Path:
    return settings.require_backup_dir() / WORK_FOLDER / str(name)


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


def _record_replay(target: Path, replayed: Replayed) -> None:
    record_verification(target, "whole", WallClock().now())
    write_replayed(target.parent, replayed)
    shutil.rmtree(target.parent / UNVERIFIED_FOLDER, ignore_errors=True)


def copy_to_bucket(settings: BackupScheduleSettings, name: BackupName, now: datetime) -> None:
    """
    Upload a backup, and then delete from the bucket what it replaces and, after a regular one, what has expired.

    A failed deletion is only recorded, because the bucket has the backup.
    """
    folder = settings.require_backup_dir()
    backup = folder / str(name)
    identifier = log_identifier(settings.home) or ""
    with closing(BackupBucket(settings.require_bucket_address())) as bucket:
        bucket.upload(backup, name)
        history = History.of_backup(backup, read_manifest(backup))
        superseded = select_superseded(bucket, name, history, now)
        try:
            if exists(extra_marker_path(backup)):
                # The first refusal ends this, because a bucket that locks an object also locks the younger ones.
                for extra in superseded:
                    bucket.delete_extra(extra)
                return
            time = _read_expiry_time(folder, identifier, now)
            expired = select_expired(bucket, settings.retention, name, time)
            bucket.delete(name.series, {*superseded, *expired}, folder)
            failure = None
        except BucketUnavailableError as error:
            failure = str(error.reason)
    write_record(folder / BUCKET_FILE, BucketRotation(log=identifier, failure=failure))


def _read_expiry_time(folder: Path, identifier: str, now: datetime) -> ExpiryTime:
    schedule = read_record(Schedule, folder / SCHEDULE_FILE, identifier)
    if schedule is None or schedule.running_time is None:
        return ExpiryTime(now, is_held=True)
    return schedule.running_time.expiry_time(now)


def back_up_vault(url: str, folder: Path, name: BackupName) -> None:
    """Back up the vault into *folder* and read the copy back. A vault that was never created is skipped."""
    if is_vault_absent(url):
        if BackupFolder(folder).names():
            raise VaultMissingError(Path(parse_database_url(url).database or ""))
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
    for path in (
        settings.home / RECORD,
        settings.home / LOG_KEYS,
        settings.home / POLICY_FILE,
        *named,
    ):
        if not exists(path):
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
