"""The steps of a restore that reads the commit point, either alone or as the continuation of a backup."""

from contextlib import closing
from itertools import islice
from pathlib import Path
from typing import Final

from services.archive.store import PUBLIC
from services.backups.evidence_copy import EVIDENCE, evidence_recorded_as_stored
from services.door.evidence.bucket import BucketStore
from services.door.evidence.store import (
    FileUsageRecord,
    FolderStore,
    StoreDamagedError,
    copy_upload,
    store_upload,
)
from services.tools.restoring.steps.committed_log import read_committed_entries
from services.tools.restoring.steps.restore_files import (
    PUBLIC_FILE_MODE,
    chown_to_folder_owner,
    copy_tree,
)
from thidua.atomic_files import write_whole
from thidua.errors import SettingsError
from thidua.file_presence import glob
from thidua.language import both, concat
from thidua.log import read_entry
from thidua.tlog.key_fingerprint import LOG_KEY, write_log_key
from thidua.tlog.notes import NoteSigner, unsigned
from thidua.tlog.tiles import CHECKPOINT, WIDTH, TileFolder, kept_path
from thidua.tlog.writing import TileWriter
from thidua_server.service.object_store import StoreAddress
lazy from services.backups.redis_state import RedisSnapshot
lazy from services.backups.verified_log import LogToRestore
lazy from thidua_server.service.commit_point import CommitPoint

_ENTRIES_PER_WRITE: Final = 4 * WIDTH


def archive_commit_point(
    commit_point: CommitPoint,
    restoration: LogToRestore,
    folder: Path,
    signer: NoteSigner,
) -> None:
    """
    Verify the whole commit point, write it as an archive in *folder*, and make that the archive of *restoration*.

    The archive continues that of the backup, if there is one, and so keeps its checkpoints and cosignatures.
    """
    public, sealed = folder / PUBLIC, restoration.archived_entry_count
    if sealed:
        copy_tree(restoration.files.folder, public, PUBLIC_FILE_MODE)
    writer = TileWriter(public, sealed)
    entries = read_committed_entries(commit_point, restoration, restoration.entries(0))
    unsealed = (raw for position, raw in entries if position > sealed)
    # Pages end at full tiles, so that no incomplete tile is written but the last.
    while page := list(islice(unsealed, _ENTRIES_PER_WRITE - writer.size % WIDTH)):
        writer.add(page)
        writer.write()
    if writer.size > sealed:
        checkpoint = unsigned(signer.name, writer.size, writer.root())
        note = signer.as_note(checkpoint.text).encode()
        write_whole(public / LOG_KEY, write_log_key(signer.each[0].public))
        write_whole(public / kept_path(writer.size), note)
        write_whole(public / CHECKPOINT, note)
    restoration.files, restoration.added = TileFolder(public, writer.size), []


def add_commit_point(commit_point: CommitPoint, restoration: LogToRestore) -> None:
    """Verify the whole commit point, and add its later entries to *restoration* unsealed, because no key can sign for them yet."""
    known = restoration.kept.position
    entries = read_committed_entries(commit_point, restoration, restoration.entries(0))
    restoration.added += [raw for position, raw in entries if position > known]


def without_logged_events(
    snapshot: RedisSnapshot, restoration: LogToRestore, position: int
) -> RedisSnapshot:
    """
    Return what remains to be restored of a *snapshot* that was taken at *position* of the log.

    Pending events that have entered the log since are dropped. So are the receipts, which are written again
    together with the entries.
    """
    pending = {event.jws for events in snapshot.waiting.values() for event in events}
    if pending:
        for entry in restoration.entries(position):
            pending.discard(read_entry(*entry).jws or b"")
    waiting = {
        service: [event for event in events if event.jws in pending]
        for service, events in snapshot.waiting.items()
    }
    return snapshot.model_copy(update={"waiting": waiting, "receipts": {}})


def complete_evidence(
    address: StoreAddress, restoration: LogToRestore, backup: Path | None, folder: Path | None
) -> tuple[int, tuple[str, ...]]:
    """
    Upload from the *backup* the files that the log lists but the bucket lacks. Deleted files stay deleted.

    The listed files are also copied into this machine's *folder*. Return the number of those that the
    commit point has, and the hashes of the missing and the damaged ones.
    """
    listed = {file.sha256 for file in evidence_recorded_as_stored(restoration.entries(0))}
    store = BucketStore(address)
    with closing(store.bucket):
        missing = listed - store.complete_files()
        if backup is not None:
            for content in glob(backup / EVIDENCE / "files", "*/*"):
                if content.name in missing:
                    for record in glob(backup / EVIDENCE / "uses" / content.name, "[!.]*.json"):
                        store_upload(store, FileUsageRecord.from_json(record.read_bytes()), content)
                        missing.discard(content.name)
    if folder is not None:
        missing |= listed.intersection(download_evidence(address, folder)[1])
    return len(listed - missing), tuple(sorted(missing))


def download_evidence(address: StoreAddress, folder: Path | None) -> tuple[int, list[str]]:
    """Copy the commit point's evidence to *folder*; return the number of files, and the hashes of those that are unreadable."""
    store = BucketStore(address)
    with closing(store.bucket):
        uses, failed = store.usage_records(), set()
        if not uses:
            return 0, []
        if folder is None:
            raise SettingsError(
                "THIDUA_EVIDENCE_FOLDER",
                concat(
                    both(
                        "cần thư mục để chép tệp kiểm chứng về",
                        "a folder for the evidence files is needed",
                    ),
                    " (--evidence)",
                ),
            )
        local = FolderStore(folder)
        for use in uses:
            try:
                if not _has_copy(local, use):
                    copy_upload(use, store, local, folder)
            except StoreDamagedError, FileNotFoundError:
                failed.add(use.sha256)
    chown_to_folder_owner(folder)
    return len({use.sha256 for use in uses} - failed), sorted(failed)


def _has_copy(local: FolderStore, use: FileUsageRecord) -> bool:
    """Return whether the door has kept this upload here too, so that the pause need not last for a download."""
    return local.size(use.sha256) == use.size and use in local.usage_records(use.sha256)
