"""
Creation of a consistent backup while the system is running.

The parts are read in a fixed order, so that everything that an earlier part refers to is present in a later
one:

1. the archive's checkpoint;
2. the read models' fingerprints;
3. an atomic snapshot of Redis;
4. the evidence files, most of which were copied beforehand; none is deleted between steps 3 and 4;
5. the archive's immutable files.

Read models are not copied: they can be rebuilt from the log on any database, and their fingerprints verify
the result.
"""

import asyncio
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime
from importlib.metadata import version
from itertools import chain
from pathlib import Path
from typing import Final

from sqlalchemy.exc import SQLAlchemyError
lazy from sqlalchemy import Engine

from services.archive.restores import FILE as RESTORES
from services.archive.restores import read_unannounced_restores
from services.archive.snapshot import archive_paths
from services.archive.trimming import NotTrimmedError, latest_final_checkpoint
from services.backups.added_files import list_own_files
from services.backups.atomic_folder import INDEPENDENT, AtomicFolderWriter, DiskUse
from services.backups.evidence_copy import (
    EvidenceBackupCopier,
    evidence_recorded_as_stored,
)
from services.backups.manifest import (
    ARCHIVE,
    MANIFEST,
    SETTINGS_COPY,
    SUM,
    KeysManifest,
    LogSummary,
    Manifest,
    ManifestFingerprints,
)
from services.backups.redis_state import FILE as REDIS
from services.backups.redis_state import RedisSnapshot, take_snapshot
from services.backups.verified_log import archive_folder, check_merkle_tree
from services.common.installation.founding_record import ONLY_ON_THIS_MACHINE
from services.common.installation.reaching import real_path
from services.common.installation.redaction import contains_credentials
from services.common.installation.secret_mounts import MOUNTS
from services.notifications.backup import export_subscriptions
from services.reporting.engine.database import all_generations, read_transaction
from services.reporting.engine.projection import ProjectionPlan
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.projector.fingerprint import (
    fingerprints_of_snapshot,
    is_built_by_this_release,
)
from services.reporting.read_models.catalogue import ALL
from thidua.clock import WallClock, format_instant
from thidua.errors import RejectError, StopError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.tlog.addresses import read_address
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.tiles import (
    CHECKPOINT,
    TileFolder,
    read_inside,
)
lazy from services.backups.replayed import Replayed
lazy from services.common.access.mode import Mode
lazy from services.door.evidence.bucket import BucketStore
lazy from thidua.tlog.policy import Policy
lazy from thidua_server.redis_log.redis_log import RedisLog

SUBSCRIPTIONS: Final = "notifications/subscriptions.json"
CONFIGURATION: Final = "configuration"
_KEYS_APART: Final = both("khóa: cất riêng", "keys: kept apart")
_REBUILT: Final = both("số liệu để xem: dựng lại từ sổ", "read models: made again from the log")
_NO_FINGERPRINTS: Final = both(
    "mã băm số liệu: không đọc được", "fingerprints: the read models could not be read"
)
_NO_EVIDENCE_FOLDER: Final = both(
    "tệp kiểm chứng: không nêu thư mục", "evidence: no folder was named"
)
_VAULT_APART: Final = both(
    "kho dữ liệu cá nhân: sao lưu riêng", "the vault: apart, by thidua vault backup"
)
LATER_ENTRIES_COMMITTED: Final = both(
    "các mục sau này: ở điểm chốt", "later entries: in the commit point"
)
"""The omission by which a restore knows that it must read the commit point. Backups contain this exact text."""
SEAL_SECONDS: Final = 120.0
POLL_SECONDS: Final = 0.1


class LogMismatchError(StopError):
    """Redis contains no log, or a different log from the archive's."""

    def __init__(self, expected: str, actual: str | None) -> None:
        super().__init__(
            concat(
                "Redis: ",
                both("cần", "expected"),
                f" {expected}, ",
                both("có", "found"),
                f" {actual or '–'}",
            )
        )


class NotArchivedYetError(StopError):
    """The archive has no checkpoint, and none appeared before the timeout."""

    remedy = both(
        "Xem --archive hoặc THIDUA_ARCHIVE_DIR, và archive (reporting) có đang chạy không; bản cũ chưa có kho lưu thì khởi động bản mới trước.",
        "Check --archive or THIDUA_ARCHIVE_DIR, and that archive (reporting) is running. If the release predates the archive, upgrade it first and then back up.",
    )

    def __init__(self, folder: Path) -> None:
        super().__init__(
            f"{folder}: "
            + both(
                f"chưa có mã xác nhận nào sau {SEAL_SECONDS:.0f} giây",
                f"no checkpoint within {SEAL_SECONDS:.0f} s",
            )
        )


class SecretInConfigurationError(RejectError):
    """A configuration file contains a key or a password."""

    remedy = both("Dùng --secrets và --keys.", "Use --secrets with --keys.")

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path}: "
            + both(
                "có khóa hay mật khẩu, không được nằm trong bản sao lưu",
                "contains a key or a password, which must not be in a backup",
            )
        )


class NestedFoldersError(RejectError):
    """The folder for the keys is inside the backup folder, or the reverse."""

    def __init__(self, keys: Path) -> None:
        super().__init__(
            f"{keys}: "
            + both("khóa phải nằm nơi khác bản sao lưu", "keys must be stored outside the backup")
        )


@dataclass(frozen=True, slots=True)
class BackupSources:
    """
    The locations of the data to back up.

    - ``policy``: the trusted keys against which the log and its archive are verified.
    - ``engine``: the database from which the read models' content hashes are read.
    - ``evidence``: the folder of evidence files.
    - ``bucket``: the object store for evidence files, if that is used instead of a folder.
    - ``committed_evidence``: the evidence files in the commit point.
    - ``has_commit_point``: whether a bucket receives every entry, and so will have later ones than the backup.
    - ``fills_evidence_gaps``: whether to take lost evidence files from the previous backup, or else note them.
    - ``notifications``: the folder of the notification service's store, which holds the mail addresses.
    - ``configuration``: the configuration files, which must contain no secrets.
    - ``access``: who may read the log, if that is known.
    - ``replayed``: an earlier backup that this one is presumed to continue. Its entries are not read again, and
      its fingerprints are kept. The caller must then apply ``check_continuation``.
    """

    log: RedisLog
    archive: Path
    policy: Policy
    engine: Engine | None = None
    evidence: Path | None = None
    bucket: str = ""
    vault: bool = False
    configuration: tuple[Path, ...] = ()
    notifications: Path | None = None
    committed_evidence: BucketStore | None = None
    has_commit_point: bool = False
    fills_evidence_gaps: bool = False
    access: Mode | None = None
    replayed: Replayed | None = None


async def create_backup(
    sources: BackupSources,
    target: Path,
    now: datetime,
    on_wait: Callable[[Path], None] = lambda _archive: None,
    disk_use: DiskUse = INDEPENDENT,
) -> tuple[Manifest, str]:
    """
    Write a backup to *target* atomically; return the manifest and its SHA-256.

    A newly initialised log has no checkpoint yet, so *on_wait* is called before waiting for the first one.
    Raises ``TargetExistsError``, ``FolderBeingWrittenError``, ``DiskSpaceError``, ``ArchiveFaultError`` or
    :class:`NotArchivedYetError`, in which case nothing is written.
    """
    for path in sources.configuration:
        if contains_credentials(path.read_text(encoding="utf-8")):
            raise SecretInConfigurationError(path)
    origin = (await sources.log.meta()).get("origin")
    if origin != sources.policy.log.name:
        raise LogMismatchError(sources.policy.log.name, origin)
    await _wait_for_checkpoint(sources.archive, on_wait)
    with AtomicFolderWriter(target, disk_use) as draft:
        evidence = EvidenceBackupCopier(draft, sources.evidence, sources.committed_evidence)
        await asyncio.to_thread(evidence.copy_contents)
        # Before the checkpoint, so that no webhook's cursor is ahead of the log in the backup.
        if sources.notifications and (saved := export_subscriptions(sources.notifications)):
            draft.write(SUBSCRIPTIONS, saved)
        public = archive_folder(sources.archive)
        checkpoint, final = await asyncio.to_thread(_latest_checkpoint, public, sources.policy)
        if sources.replayed is None:
            figures = await asyncio.to_thread(_read_fingerprints, sources.engine)
        else:
            figures = sources.replayed.figures
        with evidence.pause_deletions():
            beyond = await take_snapshot(sources.log, checkpoint.size)
            await asyncio.to_thread(evidence.finish)
        return await asyncio.to_thread(
            _write_backup, draft, sources, (checkpoint, final), figures, beyond, evidence, now
        )


async def _wait_for_checkpoint(archive: Path, on_wait: Callable[[Path], None]) -> None:
    """Wait until the archive has its first checkpoint."""
    deadline, reported = time.monotonic() + SEAL_SECONDS, False
    while not exists(archive_folder(archive) / CHECKPOINT):
        if time.monotonic() > deadline:
            raise NotArchivedYetError(archive)
        if not reported:
            on_wait(archive)
            reported = True
        await asyncio.sleep(POLL_SECONDS)


def _write_backup(
    draft: AtomicFolderWriter,
    sources: BackupSources,
    sealed: tuple[Checkpoint, bool],
    figures: ManifestFingerprints | None,
    beyond: RedisSnapshot,
    evidence: EvidenceBackupCopier,
    now: datetime,
) -> tuple[Manifest, str]:
    checkpoint, final = sealed
    public = archive_folder(sources.archive)
    members = list(archive_paths(public, checkpoint.size))
    draft.check_space_for_copies({f"{ARCHIVE}/{member}": public / member for member in members})
    copy_archive_files(draft, public, members)
    draft.write(f"{ARCHIVE}/{CHECKPOINT}", checkpoint.note.encode())
    replayed = sources.replayed
    known = 0 if replayed is None else replayed.end.sealed
    check_merkle_tree(draft.folder / ARCHIVE, checkpoint, after=known)
    draft.write(REDIS, beyond.model_dump_json().encode())
    if sources.fills_evidence_gaps and not sources.bucket:
        archived = TileFolder(draft.folder / ARCHIVE, checkpoint.size).entries(known)
        entries = chain(archived, enumerate(beyond.entries, checkpoint.size + 1))
        stored = evidence_recorded_as_stored(entries, replayed.evidence if replayed else ())
        evidence.fill_gaps(stored, draft.previous)
    if read_unannounced_restores(public.parent):
        draft.copy(public.parent / RESTORES, RESTORES)
    for path in sources.configuration:
        draft.copy(path, f"{CONFIGURATION}/{path.name}")
    manifest = Manifest(
        origin=checkpoint.origin,
        made=format_instant(now),
        release=version("thidua-services"),
        log=LogSummary(
            position=checkpoint.size + len(beyond.entries),
            sealed=checkpoint.size,
            root=checkpoint.root.hex(),
            checkpoint=checkpoint.note,
            final=final,
        ),
        figures=figures,
        waiting=beyond.pending_event_count,
        # With an evidence bucket, the backup has only the files that have not been moved there yet.
        evidence=None if sources.bucket else evidence.count,
        access=sources.access,
        absent=[*_describe_omissions(sources, figures), *evidence.omissions],
        files=draft.files,
    )
    return manifest, draft.finish(manifest)


def copy_archive_files(draft: AtomicFolderWriter, public: Path, members: Iterable[str]) -> None:
    """Copy archive files into the backup. If compaction moves a file in the meantime, read it from its new location."""
    for relative in members:
        try:
            draft.copy(public / relative, f"{ARCHIVE}/{relative}")
        except FileNotFoundError:
            draft.write(f"{ARCHIVE}/{relative}", read_address(public, relative))


def back_up_keys(
    source: Path, target: Path, origin: str, settings: Path | None = None
) -> KeysManifest:
    """
    Copy all key files to a separate backup folder, readable only by their owner.

    The log's initialisation record is copied too. Backups are verified against that record, so it must not be
    stored with them. So is the file of *settings*. Raises the same errors as :func:`create_backup`.
    """
    with AtomicFolderWriter(target) as draft:
        # The server reads its keys through a linked folder, such as one on an encrypted volume.
        for path in list_own_files(source, follows_links=True):
            # Secrets that were restored by copying such a folder still contain its manifest.
            is_derived = path in (
                source / MANIFEST,
                source / SUM,
                source / SETTINGS_COPY,
            ) or path.is_relative_to(source / MOUNTS)
            if not is_derived and path.name not in ONLY_ON_THIS_MACHINE:
                draft.copy(path, path.relative_to(source).as_posix())
        if settings is not None:
            draft.copy(settings, SETTINGS_COPY)
        manifest = KeysManifest(
            origin=origin, made=format_instant(WallClock().now()), files=draft.files
        )
        draft.finish(manifest)
    return manifest


def check_folders_separate(target: Path, keys: Path) -> None:
    """Raise :class:`NestedFoldersError` if either folder is inside the other."""
    backup_folder, keys_folder = real_path(target), real_path(keys)
    if backup_folder.is_relative_to(keys_folder) or keys_folder.is_relative_to(backup_folder):
        raise NestedFoldersError(keys)


def read_model_schemas() -> dict[str, str]:
    """Return each read model's schema identifier, which is derived from its version and columns."""
    return {projection.name: ProjectionPlan((projection,)).version for projection in ALL}


def _latest_checkpoint(public: Path, policy: Policy) -> tuple[Checkpoint, bool]:
    """
    Return the checkpoint (signed summary of the log) to back up, and whether it is final.

    A checkpoint is final once enough independent witness servers have signed it too. The newest final
    checkpoint is preferred. If there is none, the newest checkpoint is used.
    """
    try:
        return latest_final_checkpoint(public, policy), True
    except NotTrimmedError:
        return read_checkpoint(read_inside(public, CHECKPOINT, MOST_NOTE_BYTES)), False


def _read_fingerprints(engine: Engine | None) -> ManifestFingerprints | None:
    """
    Return the fingerprints (content hashes) of the read models in use.

    Return ``None`` if the database is unavailable or was built by another release.
    """
    if engine is None:
        return None
    try:
        with read_transaction(engine) as connection:
            live = next((g for g in all_generations(connection) if g.state == "live"), None)
            if live is None or not is_built_by_this_release(read := ReadSnapshot(connection, live)):
                return None
            return ManifestFingerprints(
                position=read.position,
                fingerprints=fingerprints_of_snapshot(read),
                shapes=read_model_schemas(),
            )
    except SQLAlchemyError:
        return None


def omission_message(stored: str) -> str:
    """Return the message that a manifest has stored as this line. A line that names a file or a bucket stays as it is."""
    known = (
        _KEYS_APART,
        _REBUILT,
        _NO_FINGERPRINTS,
        _NO_EVIDENCE_FOLDER,
        _VAULT_APART,
        LATER_ENTRIES_COMMITTED,
    )
    return next((message for message in known if message == stored), stored)


def _describe_omissions(
    sources: BackupSources, figures: ManifestFingerprints | None
) -> Iterator[str]:
    yield _KEYS_APART
    yield _REBUILT
    if figures is None:
        yield _NO_FINGERPRINTS
    if sources.bucket:
        yield both(
            f"tệp kiểm chứng: ở {sources.bucket}",
            "evidence: is in the bucket",
            en_alone=f"evidence: is in {sources.bucket}",
        )
    elif sources.evidence is None and sources.committed_evidence is None:
        yield _NO_EVIDENCE_FOLDER
    if sources.has_commit_point:
        yield LATER_ENTRIES_COMMITTED
    if sources.vault:
        yield _VAULT_APART
