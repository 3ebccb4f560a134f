"""The restore of a log that ends between an event and those derived from it, when the key that signs them is lost."""

import shutil
from pathlib import Path

from services.archive.store import PUBLIC
from services.backups.redis_state import PendingEvent, RedisSnapshot
from services.backups.verified_log import (
    LogToRestore,
    NotRestoredError,
    verify_for_restore,
)
from thidua.atomic_files import write_whole
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.file_presence import exists
from thidua.log import read_entry
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.key_fingerprint import LOG_KEY
from thidua.tlog.log_keys import LOG_KEYS
from thidua.tlog.policy import Policy
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import CHECKPOINT, KEPT, WIDTH
from thidua.tlog.writing import TileWriter


def undo_incomplete_append(
    restoration: LogToRestore, snapshot: RedisSnapshot, policy: Policy, folder: Path
) -> tuple[LogToRestore, RedisSnapshot]:
    """
    Return the log without its incomplete append, and the snapshot with the event of that append pending again.

    The derived events must be their service's next entries, and a new key cannot be registered in between. So
    the service decides the event again, with its arrival time. The shortened archive is written into *folder*.
    """
    end = restoration.complete_position
    size = _write_archive_until(restoration, end, folder / PUBLIC)
    shortened = verify_for_restore(folder, Policy(policy.log, root_spki=policy.root_spki))
    undone: dict[str, list[PendingEvent]] = {}
    for position, raw in restoration.entries(size):
        entry = read_entry(position, raw)
        if position <= end:
            shortened.add(raw)
        elif entry.jws and not (
            entry.is_recorded and recorded_event(entry).source.startswith("/services/")
        ):
            pending = PendingEvent(rx_ms=entry.rx_ms, jws=entry.jws)
            undone.setdefault(judged_by(entry), []).append(pending)
    waiting = {
        service: [*undone.get(service, ()), *snapshot.waiting.get(service, ())]
        for service in {*undone, *snapshot.waiting}
    }
    # The receipts are written again from the entries.
    return shortened, snapshot.model_copy(update={"waiting": waiting, "receipts": {}})


def _write_archive_until(restoration: LogToRestore, end: int, public: Path) -> int:
    """Write the archive as it was at its last checkpoint up to position *end*, and return that checkpoint's size."""
    source = restoration.files.folder
    checkpoints = KeptNotes(source, KEPT).every(newest_first=True)
    last = next((note for note in checkpoints if note.position <= end), None)
    if last is None:
        raise NotRestoredError(
            "sổ ngắt giữa chừng và không có mã xác nhận nào trước đó; hãy dùng bản sao lưu khác",
            "the archive ends within an append and has no earlier checkpoint; use another backup",
        )
    writer = TileWriter(public)
    for after in range(0, last.position, WIDTH):
        until = min(after + WIDTH, last.position)
        writer.add([raw for _, raw in restoration.files.entries(after, until)])
        writer.write()
    for name in (KEPT, PRINTS):
        for note in KeptNotes(source, name).every():
            if note.position <= last.position:
                write_whole(public / name / f"{note.position:012d}", note.raw, folders=set())
    for name in (LOG_KEY, LOG_KEYS):
        if exists(source / name):
            shutil.copyfile(source / name, public / name)
    write_whole(public / CHECKPOINT, last.raw)
    return last.position
