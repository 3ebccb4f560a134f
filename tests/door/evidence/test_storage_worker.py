"""From the spool into the store: what a kill leaves behind is finished, and no file waits for another."""

import errno
import hashlib
from pathlib import Path
from typing import override

import pytest

from services.door.admission import NotAdmittedError
from services.door.evidence.scanning import (
    NoScanResultError,
    ScannerUnavailableError,
    TooLargeToScanError,
)
from services.door.evidence.spool import Upload, UploadSpool
from services.door.evidence.storage_worker import RELOAD_MS, SLOW_ROUND_MS, StorageWorker
from services.door.evidence.store import FolderStore, StoreFullError, StoreUnavailableError
from tests.door.evidence.files import pdf
from thidua.client.evidence import UploadStatement
from thidua.refusals import CATALOGUE

NOW = 1_700_000_000_000
CYCLE = "BVHTTDL/BGPB/2020"


class FullStore(FolderStore):
    """A store whose disk is full for a while."""

    full = True

    @override
    def put(self, sha256: str, source: Path) -> None:
        """Write when there is room."""
        if self.full:
            raise StoreFullError(str(self.folder))
        super().put(sha256, source)


@pytest.fixture
def spool(tmp_path: Path) -> UploadSpool:
    return UploadSpool(tmp_path / "uploads", ("pdf",))


@pytest.fixture
def store(tmp_path: Path) -> FolderStore:
    return FolderStore(tmp_path)


def begun(
    spool: UploadSpool, content: bytes, come: int | None = None, until_ms: int = NOW + 1
) -> Upload:
    """An upload of which *come* bytes have come, all of them when it is not said."""
    statement = UploadStatement(
        aud="so.test/p0",
        unit="LCA",
        subject=CYCLE,
        hash=hashlib.sha256(content).hexdigest(),
        size=len(content),
        name="Báo cáo.pdf",
        exp=0,
    )
    upload = spool.open_upload(statement, until_ms)
    with spool.open_partial_file(upload) as part:
        spool.write(part, content[:come])
    return upload


def test_what_was_killed_between_its_last_byte_and_its_hash_is_finished(
    spool: UploadSpool, store: FolderStore
) -> None:
    upload = begun(spool, pdf(5000))
    keeping = StorageWorker(spool, store, None)
    keeping.process_uploads(NOW)
    assert [use.key for use in store.usage_records()] == [upload.key]
    assert list(spool.folder.iterdir()) == []
    assert b"".join(store.read(upload.sha256)) == pdf(5000)


def test_what_was_killed_between_the_store_and_its_end_is_kept_once_with_its_first_time(
    spool: UploadSpool, store: FolderStore
) -> None:
    begun(spool, pdf(5000))
    StorageWorker(spool, store, None).process_uploads(NOW)
    begun(spool, pdf(5000))
    again = StorageWorker(spool, store, None)
    again.process_uploads(NOW + 5000)
    assert [use.at_ms for use in store.usage_records()] == [NOW]
    assert [use.at_ms for use in again.uses.values()] == [NOW]


def test_wrong_bytes_left_by_a_kill_are_refused_and_remembered_for_a_while(
    spool: UploadSpool, store: FolderStore
) -> None:
    upload = begun(spool, pdf(5000))
    (spool.folder / f"{upload.id}.part").write_bytes(pdf(5000, "other"))
    keeping = StorageWorker(spool, store, None)
    keeping.process_uploads(NOW)
    fault = spool.rejection_reason(upload.id)
    assert fault is not None
    assert fault.code == "EVIDENCE_HASH_MISMATCH"
    assert store.usage_records() == []
    keeping.process_uploads(2**42)
    assert spool.rejection_reason(upload.id) is None


def test_an_unfinished_upload_is_forgotten_after_its_time_and_not_before(
    spool: UploadSpool, store: FolderStore
) -> None:
    upload = begun(spool, pdf(5000), come=10, until_ms=NOW)
    keeping = StorageWorker(spool, store, None)
    keeping.process_uploads(NOW)
    assert spool.bytes_received(upload) == 10
    keeping.process_uploads(NOW + 1)
    assert spool.find(upload.id) is None
    assert list(spool.folder.iterdir()) == []


def test_a_full_store_makes_a_file_wait_and_says_so(spool: UploadSpool, tmp_path: Path) -> None:
    store = FullStore(tmp_path)
    begun(spool, pdf(5000))
    keeping = StorageWorker(spool, store, None)
    keeping.process_uploads(NOW)
    assert (keeping.fault, keeping.uses) == ("room", {})
    store.full = False
    keeping.process_uploads(NOW)
    assert keeping.fault is None
    assert len(keeping.uses) == 1


def test_without_a_verdict_a_file_waits(spool: UploadSpool, store: FolderStore) -> None:
    def away(_path: Path) -> bool:
        raise ScannerUnavailableError("stub")

    upload = begun(spool, pdf(5000))
    keeping = StorageWorker(spool, store, away)
    keeping.process_uploads(NOW)
    assert (keeping.fault, store.usage_records()) == ("scanner", [])
    assert spool.completed_file_path(upload) is not None


def test_a_file_without_a_verdict_keeps_no_other_from_being_stored(
    spool: UploadSpool, store: FolderStore
) -> None:
    uploads = [begun(spool, pdf(5000, mark)) for mark in ("one", "two", "three")]
    first = min(uploads, key=lambda upload: upload.id)

    def scan(path: Path) -> bool:
        if path.stem == first.id:
            raise NoScanResultError("stub")
        return True

    keeping = StorageWorker(spool, store, scan)
    keeping.process_uploads(NOW)

    assert keeping.fault == "scanner"
    assert {use.key for use in store.usage_records()} == {
        one.key for one in uploads if one != first
    }
    assert spool.completed_file_path(first) is not None


@pytest.mark.parametrize(
    ("error", "fault"),
    [
        (StoreFullError("uploads"), "room"),
        (OSError(errno.EIO, "Input/output error"), "room"),
        (ScannerUnavailableError("ConnectionRefusedError"), "scanner"),
        (StoreUnavailableError("timeout"), "store"),
    ],
)
def test_a_file_that_always_fails_goes_behind_the_others(spool, store, error, fault):
    first, *others = sorted(
        (begun(spool, pdf(5000, mark)) for mark in ("one", "two", "three")), key=lambda one: one.id
    )

    def scan(path):
        if path.stem == first.id:
            raise error
        return True

    keeping = StorageWorker(spool, store, scan)
    for _ in range(2):
        keeping.process_uploads(NOW)

    assert {use.key for use in store.usage_records()} == {one.key for one in others}
    assert (keeping.fault, spool.list_uploads()) == (fault, [first])


def test_new_files_overtake_a_scan_that_hangs_at_each_of_its_attempts(spool, store):
    large, stored = begun(spool, pdf(9000, "large")), []

    def scan(path):
        if path.stem != large.id:
            return True
        # These calls stand for the other thread's, while this scan hangs.
        begun(spool, pdf(5000, f"small {len(stored)}"))
        for waited in (SLOW_ROUND_MS - 1, SLOW_ROUND_MS):
            keeping.overtake_slow_round(NOW + waited)
            stored.append(len(store.usage_records()))
        raise NoScanResultError("TimeoutExpired")

    keeping = StorageWorker(spool, store, scan)
    for _ in range(2):
        keeping.process_uploads(NOW)

    assert stored == [0, 1, 1, 2]
    assert (keeping.fault, spool.list_uploads()) == ("scanner", [large])


def test_a_file_without_a_verdict_is_tried_ever_less_often_and_stays_reported(spool, store):
    attempts = []

    def scan(_path):
        attempts.append(second)
        raise NoScanResultError("TimeoutError")

    begun(spool, pdf(5000))
    keeping = StorageWorker(spool, store, scan)
    for second in range(20):
        keeping.process_uploads(NOW + 1000 * second)
        assert keeping.fault == "scanner"

    assert attempts == [0, 1, 2, 4, 8, 16]


def test_what_the_scanner_does_not_look_into_is_refused_and_its_sender_told(
    spool: UploadSpool, store: FolderStore
) -> None:
    def scan(path: Path) -> bool:
        raise TooLargeToScanError(path)

    upload = begun(spool, pdf(5000))
    keeping = StorageWorker(spool, store, scan)
    keeping.process_uploads(NOW)

    fault = spool.rejection_reason(upload.id)
    assert fault is not None
    assert (fault.code, keeping.fault, store.usage_records()) == ("EVIDENCE_UNSCANNED", None, [])
    words = CATALOGUE[fault.code].words(fault.facts)
    assert f"{len(pdf(5000))} bytes" in words.detail_en
    assert "MaxFileSize" in words.fix_vi


def test_one_damaged_file_keeps_no_other_from_being_stored(
    spool: UploadSpool, store: FolderStore
) -> None:
    first, second = (begun(spool, pdf(5000, mark)) for mark in ("one", "two"))
    damaged, sound = sorted((first, second), key=lambda upload: upload.id)
    place = store._file_path(damaged.sha256)
    place.parent.mkdir(parents=True)
    place.write_bytes(b"rotten")
    StorageWorker(spool, store, None).process_uploads(NOW)
    assert [use.key for use in store.usage_records()] == [sound.key]
    assert place.read_bytes() == b"rotten"
    assert spool.completed_file_path(damaged) is not None


def test_what_another_replica_stored_is_known_after_a_while(
    spool: UploadSpool, store: FolderStore
) -> None:
    here = StorageWorker(spool, store, None)
    here.process_uploads(NOW)
    begun(spool, pdf(5000))
    StorageWorker(spool, store, None).process_uploads(NOW)
    assert here.uses == {}
    here.process_uploads(NOW + RELOAD_MS)
    assert len(here.uses) == 1


def test_room_counts_each_file_of_a_unit_once_with_what_is_on_its_way(
    spool: UploadSpool, store: FolderStore
) -> None:
    begun(spool, pdf(5000))
    keeping = StorageWorker(spool, store, None)
    keeping.process_uploads(NOW)
    coming = begun(spool, pdf(700), come=1)
    assert keeping.bytes_used("LCA", "") == 5700
    assert keeping.bytes_used("LCA", coming.id) == 5000
    assert keeping.bytes_used("HGI", "") == 0


def test_a_second_writer_of_an_upload_is_refused_until_the_first_is_done(
    spool: UploadSpool,
) -> None:
    upload = begun(spool, pdf(5000), come=1)
    with (
        spool.lock_upload(upload.id),
        pytest.raises(NotAdmittedError, match="UPLOAD_BUSY"),
        spool.lock_upload(upload.id),
    ):
        pass
    with spool.lock_upload(upload.id):
        spool.delete_upload(upload)
    with spool.lock_upload(upload.id):
        pass
