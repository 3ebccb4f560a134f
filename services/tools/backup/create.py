"""
Making a backup while everything runs: what cannot be made again, each part read after all that it must not be behind.

The archive's checkpoint first, the read models' fingerprints next, then Redis at one moment, then the archive's
files, which never change, and evidence last: a file is stored before the log hears of it. Read models are not copied:
they follow from the log on any database, and their fingerprints prove that they do.
"""

from __future__ import annotations

import asyncio
import time
from dataclasses import dataclass
from functools import partial
from importlib.metadata import version
from pathlib import Path
from typing import TYPE_CHECKING, Final

from sqlalchemy.exc import SQLAlchemyError

from services.archive.trimming import NotTrimmedError, latest_final_checkpoint
from services.reporting.database import all_generations, read_transaction
from services.reporting.fingerprint import fingerprints_of, is_built_by_this_release
from services.reporting.projection import ProjectionPlan
from services.reporting.projections import ALL
from services.reporting.snapshot import ReadSnapshot
from services.tools.backup.atomic_folder import Draft
from services.tools.backup.manifest import (
    MANIFEST,
    SUM,
    HeldFigures,
    HeldLog,
    KeysManifest,
    Manifest,
)
from services.tools.backup.redis_state import FILE as REDIS
from services.tools.backup.redis_state import Beyond, take_beyond
from services.tools.operations.doctor import without_secrets
from services.tools.operations.restore_log import archive_folder, check_tree
from thidua.clock import WallClock, format_instant
from thidua.errors import RejectError, StopError
from thidua.tlog.addresses import read_address
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import (
    CHECKPOINT,
    KEPT,
    LEVEL_BITS,
    WIDTH,
    bundle_path,
    read_inside,
    tile_path,
)

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator
    from datetime import datetime

    from sqlalchemy import Engine

    from thidua.log.redis_log import RedisLog
    from thidua.tlog.notes import Checkpoint
    from thidua.tlog.policy import Policy

ARCHIVE: Final = "archive"
EVIDENCE: Final = "evidence"
CONFIGURATION: Final = "configuration"
SEAL_SECONDS: Final = 120.0
LOOK_SECONDS: Final = 0.1


class OtherLogError(StopError):
    """Redis holds another log than the archive, or none."""

    def __init__(self, expected: str, given: str | None) -> None:
        super().__init__(f"Redis: cần / expected {expected}, có / holds {given or '–'}")


class NotSealedError(StopError):
    """The archive has no checkpoint, and none came."""

    remedy = (
        "Xem --archive hoặc THIDUA_ARCHIVE_DIR, và archive (reporting) có đang chạy không; bản cũ chưa có kho lưu thì khởi động bản mới "
        "trước. / See --archive or THIDUA_ARCHIVE_DIR, and whether archive (reporting) runs; a release from before the archive is "
        "replaced first, then backed up."
    )

    def __init__(self, folder: Path) -> None:
        super().__init__(
            f"{folder}: chưa có mã xác nhận nào sau {SEAL_SECONDS:.0f} giây / "
            f"no checkpoint within {SEAL_SECONDS:.0f} s"
        )


class SecretInsideError(RejectError):
    """A file of configuration holds what belongs to the keys."""

    remedy = "Dùng --secrets và --keys. / Use --secrets with --keys."

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path}: có khóa hay mật khẩu, không được nằm trong bản sao lưu / "
            "holds a key or a password, which no backup may"
        )


class SamePlaceError(RejectError):
    """Keys were to be written into the backup, or the backup among the keys."""

    def __init__(self, keys: Path) -> None:
        super().__init__(
            f"{keys}: khóa phải nằm nơi khác bản sao lưu / keys must lie elsewhere than the backup"
        )


@dataclass(frozen=True, slots=True)
class Sources:
    """
    What is backed up: the log and its archive, held to *policy*; the read models' *engine* for their fingerprints.

    *evidence* is the store's folder, *bucket* where it is instead; *configuration* are files without secrets.
    """

    log: RedisLog
    archive: Path
    policy: Policy
    engine: Engine | None = None
    evidence: Path | None = None
    bucket: str = ""
    vault: bool = False
    configuration: tuple[Path, ...] = ()


async def make(
    sources: Sources,
    target: Path,
    now: datetime,
    on_wait: Callable[[Path], None] = lambda _archive: None,
) -> tuple[Manifest, str]:
    """
    Write a backup to *target*, which appears when all of it is on disk; its manifest, and the manifest's SHA-256.

    A log that was just founded is not sealed yet: *on_wait* is told before its first checkpoint is waited for.
    Raises ``TargetThereError``, ``BeingWrittenError``, ``NoRoomError``, ``ArchiveFaultError`` and
    :class:`NotSealedError`; nothing is there then.
    """
    for path in sources.configuration:
        if without_secrets(text := path.read_text(encoding="utf-8")) != text:
            raise SecretInsideError(path)
    held = (await sources.log.meta()).get("origin")
    if held != sources.policy.log.name:
        raise OtherLogError(sources.policy.log.name, held)
    await _sealed_once(sources.archive, on_wait)
    with Draft(target) as draft:
        public = archive_folder(sources.archive)
        checkpoint, final = await asyncio.to_thread(_newest, public, sources.policy)
        figures = await asyncio.to_thread(_figures, sources.engine)
        beyond = await take_beyond(sources.log, checkpoint.size)
        return await asyncio.to_thread(
            _write, draft, sources, (checkpoint, final), figures, beyond, now
        )


async def _sealed_once(archive: Path, on_wait: Callable[[Path], None]) -> None:
    """Return when the archive has its first checkpoint."""
    deadline, told = time.monotonic() + SEAL_SECONDS, False
    while not (archive_folder(archive) / CHECKPOINT).exists():
        if time.monotonic() > deadline:
            raise NotSealedError(archive)
        if not told:
            on_wait(archive)
            told = True
        await asyncio.sleep(LOOK_SECONDS)


def _write(
    draft: Draft,
    sources: Sources,
    sealed: tuple[Checkpoint, bool],
    figures: HeldFigures | None,
    beyond: Beyond,
    now: datetime,
) -> tuple[Manifest, str]:
    checkpoint, final = sealed
    public = archive_folder(sources.archive)
    members = list(members_of(public, checkpoint.size))
    stored = list(_stored(sources.evidence)) if sources.evidence else []
    draft.room(sum(map(_bytes_of, (*(public / one for one in members), *stored))))
    copy_members(draft, public, members)
    draft.write(f"{ARCHIVE}/{CHECKPOINT}", checkpoint.note.encode())
    check_tree(draft.folder / ARCHIVE, checkpoint)
    draft.write(REDIS, beyond.model_dump_json().encode())
    absent = list(_absent(sources, figures))
    evidence = 0
    for path in stored:
        relative = f"{EVIDENCE}/{path.relative_to(sources.evidence or path).as_posix()}"
        is_file = relative.startswith(f"{EVIDENCE}/files/")
        if draft.copy(path, relative) != path.name and is_file:
            draft.drop(relative)
            absent.append(f"{relative}: hỏng trong kho / damaged in the store")
        else:
            evidence += is_file
    for path in sources.configuration:
        draft.copy(path, f"{CONFIGURATION}/{path.name}")
    manifest = Manifest(
        origin=checkpoint.origin,
        made=format_instant(now),
        release=version("thidua-services"),
        log=HeldLog(
            position=checkpoint.size + len(beyond.entries),
            sealed=checkpoint.size,
            root=checkpoint.root.hex(),
            checkpoint=checkpoint.note,
            final=final,
        ),
        figures=figures,
        waiting=beyond.unjudged,
        evidence=evidence if sources.evidence else None,
        absent=absent,
        files=draft.files,
    )
    return manifest, draft.finish(manifest)


def members_of(public: Path, size: int) -> Iterator[str]:
    """The files that a tree of *size* and the trees before it need, with what was signed of them, but no checkpoint."""
    level = 0
    while count := size >> (LEVEL_BITS * level):
        yield from _tiles(public, partial(tile_path, level), count)
        level += 1
    yield from _tiles(public, bundle_path, size)
    for folder in (KEPT, PRINTS):
        yield from KeptNotes(public, folder).addresses(size)


def copy_members(draft: Draft, public: Path, members: Iterable[str]) -> None:
    """Copy these files of an archive that shrinks meanwhile: what goes before its turn is read where it is now."""
    for relative in members:
        try:
            draft.copy(public / relative, f"{ARCHIVE}/{relative}")
        except FileNotFoundError:
            draft.write(f"{ARCHIVE}/{relative}", read_address(public, relative))


def make_keys(source: Path, target: Path, origin: str) -> KeysManifest:
    """
    Copy all files under *source* to *target*, readable by their owner alone; raises as :func:`make` does.

    The record of the founding goes with the keys: a backup is held to it, so it must come on another way.
    """
    with Draft(target) as draft:
        for path in sorted(source.rglob("*")):
            # Secrets that were restored by copying such a folder still contain its manifest.
            if path.is_file() and path not in (source / MANIFEST, source / SUM):
                draft.copy(path, path.relative_to(source).as_posix())
        manifest = KeysManifest(
            origin=origin, made=format_instant(WallClock().now()), files=draft.files
        )
        draft.finish(manifest)
    return manifest


def apart(target: Path, keys: Path) -> None:
    """Raise :class:`SamePlaceError` when one folder lies in the other."""
    one, other = target.resolve(), keys.resolve()
    if one.is_relative_to(other) or other.is_relative_to(one):
        raise SamePlaceError(keys)


def shapes() -> dict[str, str]:
    """What the fingerprint of each read model is of: its version and columns, in short."""
    return {one.name: ProjectionPlan((one,)).version for one in ALL}


def _newest(public: Path, policy: Policy) -> tuple[Checkpoint, bool]:
    """The newest checkpoint with a quorum; the newest of all while there is none, which is then said."""
    try:
        return latest_final_checkpoint(public, policy), True
    except NotTrimmedError:
        return read_checkpoint(read_inside(public, CHECKPOINT, MOST_NOTE_BYTES)), False


def _figures(engine: Engine | None) -> HeldFigures | None:
    """The fingerprints that are served, unless the database is away or of another release."""
    if engine is None:
        return None
    try:
        with read_transaction(engine) as connection:
            live = next((g for g in all_generations(connection) if g.state == "live"), None)
            if live is None or not is_built_by_this_release(read := ReadSnapshot(connection, live)):
                return None
            return HeldFigures(
                position=read.position, fingerprints=fingerprints_of(read), shapes=shapes()
            )
    except SQLAlchemyError:
        return None


def _tiles(public: Path, named: Callable[[int, int], str], count: int) -> Iterator[str]:
    """The full files of *count* hashes or entries; of the last, open one every width that was signed."""
    whole, width = divmod(count, WIDTH)
    for index in range(whole):
        yield named(index, WIDTH)
    for each in range(1, width + 1):
        if each == width or (public / named(whole, each)).exists():
            yield named(whole, each)


def _bytes_of(path: Path) -> int:
    try:
        return path.stat().st_size
    except FileNotFoundError:
        return 0


def _stored(folder: Path) -> Iterator[Path]:
    """What a store of evidence keeps; uses come first, whose files are there by then."""
    for kind in ("uses", "files"):
        for path in sorted((folder / kind).rglob("*")):
            if path.is_file():
                yield path


def _absent(sources: Sources, figures: HeldFigures | None) -> Iterator[str]:
    yield "khóa: cất riêng / keys: kept apart"
    yield "số liệu để xem: dựng lại từ sổ / read models: made again from the log"
    if figures is None:
        yield "mã băm số liệu: không đọc được / fingerprints: the read models could not be read"
    if sources.bucket:
        yield f"tệp kiểm chứng: ở {sources.bucket} / evidence: is in the bucket"
    elif sources.evidence is None:
        yield "tệp kiểm chứng: không nêu thư mục / evidence: no folder was named"
    if sources.vault:
        yield "kho dữ liệu cá nhân: sao lưu riêng / the vault: apart, by thidua vault backup"
