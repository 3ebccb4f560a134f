"""The check of the archive. A repair signs nothing: it brings back exactly the entries of a signed checkpoint."""

import json
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from services.archive import acknowledgements, check_results, restores, table_check
from services.archive.store import PUBLIC
from services.caretaker.health.damage import NOTHING, Damage, NoIntactCopyError
from services.common.installation.founding_record import GenesisRecord
from services.tools.installation.key_files.checkpoint_key_file import load_held_keys
from services.tools.installation.stores import Stores, read_or_empty
from thidua.errors import ThiduaError
from thidua.file_presence import exists, glob
from thidua.language import both
from thidua.tlog.faults import ArchiveCutError, ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.kept_notes import PACK, KeptNotes
from thidua.tlog.key_fingerprint import LOG_KEY, write_log_key
from thidua.tlog.log_keys import read_log_keys
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.notes import Checkpoint, NoteKey, read_checkpoint, read_note
from thidua.tlog.prints import FOLDER as FINGERPRINTS
from thidua.tlog.tiles import (
    CHECKPOINT,
    KEPT,
    TILES,
    WIDTH,
    TileFolder,
    bundle_path,
    check_levels,
    kept_path,
    tile_path,
)
from thidua.tlog.writing import TileWriter

_STATE_FILE_LOSSES: Final = {
    check_results.FILE: None,
    table_check.FILE: None,
    acknowledgements.FILE: None,
    "gate.json": (
        both(
            "báo động của kho lưu, nếu có; sổ vẫn được so lại trước khi ghi",
            "the archive's alarm, if one was raised; the log is still compared before any write",
        )
    ),
    restores.FILE: (
        both(
            "lời nhắc ghi nhận lần khôi phục mà Redis không còn đánh dấu",
            "the reminder to record a restore that Redis no longer marks",
        )
    ),
}
SIGNATURES_LOSS: Final = both(
    "không mất mục nào, chỉ mất các chữ ký cũ chưa được sao lưu",
    "no entry, only earlier signatures that no backup has",
)


def check_archive_state(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the files that the archive process keeps beside the log."""
    for name, loss in _STATE_FILE_LOSSES.items():
        path = stores.archive.folder / name
        try:
            json.loads(path.read_bytes())
        except FileNotFoundError:
            continue
        except ValueError:
            yield Damage(path, partial(stores.set_aside, path), loss)


def check_archive(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the published files. Their repair also takes entries from Redis."""
    public = stores.archive.public
    # A running archive moves its files, and checks them itself.
    if stores.is_running() or not stores.is_same_log(stores.home):
        return
    if exists(public / LOG_KEY):
        key = write_log_key(_oldest_signing_key(stores))
        content = (public / LOG_KEY).read_bytes()
        if content != key and key.startswith(content.rstrip(b"\0")):
            yield Damage(public / LOG_KEY, partial(stores.replace, public / LOG_KEY, key))
    if where := _find_damage_in_tree(stores):
        yield Damage(public / where, partial(rebuild_tree, stores), NOTHING)
    for relative in _note_files(public):
        if not _is_note_intact(public, relative):
            repair = partial(_restore_note, stores, relative)
            yield Damage(public / relative, repair, SIGNATURES_LOSS)


def _oldest_signing_key(stores: Stores) -> NoteKey:
    record = GenesisRecord.read(stores.home)
    with suppress(ThiduaError):
        if held := load_held_keys(stores.home / "keys", record.log_keys):
            return held.each[0].public
    return record.policy().log


def newest_checkpoint(stores: Stores) -> Checkpoint | None:
    """Return the largest checkpoint with the log's signature in the archive or its backups."""
    public = stores.archive.public
    paths = [folder / CHECKPOINT for folder in (public, *_backed_up_archives(stores))]
    paths += [public / kept_path(size) for size in KeptNotes(public, KEPT).alone()]
    signed = filter(None, (_signed_checkpoint(stores, path) for path in paths))
    return max(signed, key=lambda checkpoint: checkpoint.size, default=None)


def rebuild_tree(stores: Stores) -> None:
    """Replace the entries and hashes that differ from the newest checkpoint's, or raise :class:`NoIntactCopyError`."""
    public = stores.archive.public
    checkpoint = newest_checkpoint(stores)
    if checkpoint is None:
        raise NoIntactCopyError(public / CHECKPOINT)
    own = TileFolder(public, checkpoint.size)
    copies = [
        TileFolder(folder, signed.size)
        for folder in _backed_up_archives(stores)
        if (signed := _signed_checkpoint(stores, folder / CHECKPOINT))
    ]
    with tempfile.TemporaryDirectory(dir=stores.archive.folder) as scratch:
        writer = TileWriter(Path(scratch))
        for before in range(0, checkpoint.size, WIDTH):
            writer.add(_recover_bundle(stores, own, copies, before))
            writer.write()
        if writer.root() != checkpoint.root:
            raise NoIntactCopyError(public / TILES)
        for path in filter(Path.is_file, writer.folder.rglob("*")):
            _replace_if_different(stores, path.relative_to(scratch), path.read_bytes())
    for copy in copies[:1]:
        for relative in _note_files(copy.folder):
            if not exists(public / relative):
                _restore_note(stores, relative)
    _replace_if_different(stores, Path(CHECKPOINT), checkpoint.note.encode())


def _find_damage_in_tree(stores: Stores) -> str | None:
    public = stores.archive.public
    if not exists(public / CHECKPOINT) and not _note_files(public):
        return None
    checkpoint = _signed_checkpoint(stores, public / CHECKPOINT)
    if checkpoint is None:
        return CHECKPOINT
    files = TileFolder(public, checkpoint.size)
    try:
        for before, entries in files.bundles():
            index = before // WIDTH
            if not _matches_hashes(files, index, entries):
                # An entry is JSON, which has no zero byte.
                has_lost_hash = files.tile(0, index)[-1].endswith(bytes(4))
                if has_lost_hash and not entries[-1].endswith(b"\0"):
                    return tile_path(0, index, len(entries))
                return bundle_path(index, len(entries))
        check_levels(files)
        return None if files.root() == checkpoint.root else TILES
    except (ArchiveFaultError, ArchiveUnreadableError) as error:
        return error.where


def _matches_hashes(files: TileFolder, index: int, entries: list[bytes]) -> bool:
    return list(map(leaf_hash, entries)) == files.tile(0, index)


def _recover_bundle(
    stores: Stores, own: TileFolder, copies: list[TileFolder], before: int
) -> list[bytes]:
    """Return the entries of the bundle after position *before*, from what is left of it, the backups and Redis."""
    index = before // WIDTH
    positions = range(before + 1, min(before + WIDTH, own.size) + 1)
    found: dict[int, bytes] = {}
    with suppress(ThiduaError):
        try:
            entries = own.bundle(index)
        except ArchiveCutError as error:
            entries = list(error.entries)
        found.update(zip(positions, entries, strict=False))
        if _matches_hashes(own, index, entries):
            return entries
    for copy in copies:
        with suppress(ThiduaError):
            if before < copy.size and _matches_hashes(copy, index, entries := copy.bundle(index)):
                found.update(zip(positions, entries, strict=False))
    stream = stores.ask_redis(
        lambda log: log.client.xrange(log.names.log, positions[0], positions[-1])
    )
    found.update((int(name.partition(b"-")[0]), fields[b"e"]) for name, fields in stream)
    if len(found) < len(positions):
        raise NoIntactCopyError(own.folder / bundle_path(index, len(positions)))
    return [found[position] for position in positions]


def _replace_if_different(stores: Stores, relative: Path, content: bytes) -> None:
    if read_or_empty(stores.archive.public / relative) != content:
        stores.replace(stores.archive.public / relative, content)


def _backed_up_archives(stores: Stores) -> list[Path]:
    return [backup / PUBLIC for backup in stores.backups()]


def _signed_checkpoint(stores: Stores, path: Path) -> Checkpoint | None:
    with suppress(ThiduaError):
        checkpoint = read_checkpoint(read_or_empty(path))
        if checkpoint.signed_by(GenesisRecord.read(stores.home).policy().log)[0]:
            return checkpoint
    return None


def _note_files(public: Path) -> list[Path]:
    return [
        path.relative_to(public)
        for folder in (KEPT, FINGERPRINTS)
        for path in glob(public / folder, "*")
        if path.name.removesuffix(PACK).isdecimal()
    ]


def _is_note_intact(public: Path, relative: Path) -> bool:
    with suppress(ThiduaError):
        if relative.name.endswith(PACK):
            first = int(relative.name.removesuffix(PACK))
            return bool(KeptNotes(public, relative.parent.name).packed(first))
        return bool(read_note(read_or_empty(public / relative), str(relative)))
    return False


def _restore_note(stores: Stores, relative: Path) -> None:
    path = stores.archive.public / relative
    for folder in _backed_up_archives(stores):
        # A note from before a replacement of the key lacks a signature, and would fail the audit.
        is_current = read_log_keys(folder)[1:] == read_log_keys(stores.home)[1:]
        if is_current and _is_note_intact(folder, relative):
            stores.replace(path, (folder / relative).read_bytes())
            return
    stores.set_aside(path)
