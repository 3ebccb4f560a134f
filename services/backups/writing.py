"""Backing up the running system that the settings describe."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from redis.exceptions import NoPermissionError, ReadOnlyError
lazy from sqlalchemy import Engine

from services.backups.atomic_folder import INDEPENDENT, DiskUse
from services.backups.create import (
    BackupSources,
    create_backup,
)
from services.backups.settings import BackupSettings
from services.common.installation.redis_connection import ANSWER_SECONDS
from services.door.evidence.bucket import BucketStore
from thidua.cli.terminal import echo
from thidua.clock import WallClock
from thidua.language import both
from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.stream_reader import new_client, wait_for_redis
lazy from services.backups.manifest import Manifest
lazy from services.backups.replayed import Replayed
lazy from thidua.tlog.policy import Policy

_NOT_RECORDED = both(
    "Redis không ghi nhận bản sao lưu, sổ không tự cắt được.",
    "Redis did not record this backup, so the log will not be trimmed up to it.",
)


async def write_backup(
    settings: BackupSettings,
    policy: Policy,
    folder: Path,
    engine: Engine | None,
    configuration: tuple[Path, ...],
    disk_use: DiskUse = INDEPENDENT,
    *,
    fills_evidence_gaps: bool = False,
    replayed: Replayed | None = None,
) -> tuple[Manifest, str]:
    """Write a backup like :func:`back_up_from_settings`, without allowing the log to be trimmed up to it."""
    address = settings.commit_point_evidence_address
    # Only a bucket can have files that this machine lacks, from other hosts or from an earlier release.
    bucket = BucketStore(address) if isinstance(address, BucketAddress) else None
    async with _open_log(settings) as log:
        sources = BackupSources(
            log=log,
            archive=settings.archive_dir,
            policy=policy,
            engine=engine,
            evidence=settings.evidence_folder,
            bucket=settings.evidence_bucket,
            vault=settings.vault_url is not None,
            configuration=configuration,
            notifications=settings.notifications_dir,
            committed_evidence=bucket,
            has_commit_point=await log.has_commit_point(),
            fills_evidence_gaps=fills_evidence_gaps,
            access=settings.access_mode,
            replayed=replayed,
        )
        return await create_backup(
            sources, folder, WallClock().now(), _print_waiting_message, disk_use
        )


async def allow_trimming(settings: BackupSettings, manifest: Manifest) -> None:
    """Record in Redis that the entries in a backup may be trimmed."""
    async with _open_log(settings) as log:
        try:
            await log.note_backup(manifest.log.checkpoint)
        except NoPermissionError, ReadOnlyError:
            echo(_NOT_RECORDED, err=True)


@asynccontextmanager
async def _open_log(settings: BackupSettings) -> AsyncIterator[RedisLog]:
    client = new_client(settings.redis_url.get_secret_value())
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        yield RedisLog(client, Names(settings.partition))
    finally:
        await client.aclose()


def _print_waiting_message(archive: Path) -> None:
    echo(
        f"{archive}: " + both("chờ mã xác nhận đầu tiên", "waiting for the first checkpoint"),
        err=True,
    )


async def back_up_from_settings(
    settings: BackupSettings,
    policy: Policy,
    folder: Path,
    engine: Engine | None,
    configuration: tuple[Path, ...] = (),
) -> tuple[Manifest, str]:
    """Back up the system that *settings* describe to *folder*; return the manifest and its SHA-256."""
    manifest, sha256 = await write_backup(settings, policy, folder, engine, configuration)
    await allow_trimming(settings, manifest)
    return manifest, sha256
