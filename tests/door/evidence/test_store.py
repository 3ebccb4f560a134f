"""What a store of evidence promises, whichever holds it: a folder, or a bucket over the S3 protocol."""

import hashlib
import os
from dataclasses import replace
from pathlib import Path

import pytest

from services.door.evidence.bucket import BucketStore
from services.door.evidence.migration import MigratingStore
from services.door.evidence.settings import EvidenceStoreSettings
from services.door.evidence.store import (
    SPOOL_FOLDER,
    EvidenceStore,
    FileUsageRecord,
    FolderStore,
    StoreDamagedError,
    StoreFullError,
    StoreUnavailableError,
    store_upload,
)
from tests.door.evidence.files import pdf
from thidua_server.service import bucket as bucket_module
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.embedded_redis import free_port
from thidua_server.service.shared_folder import FolderAddress, SharedFolder

pytestmark = pytest.mark.slow

FILE = pdf(3_000_000)
SHA = hashlib.sha256(FILE).hexdigest()
USE = FileUsageRecord(
    1_600_000_000_000, SHA, "BVHTTDL/BGPB/2020", "LCA", len(FILE), "pdf", "Báo cáo.pdf"
)


def bucket_at(endpoint: str, name: str) -> BucketStore:
    return BucketStore(BucketAddress(name, "kho", endpoint, "test", "test"))


@pytest.fixture(params=["folder", "bucket"])
def store(request: pytest.FixtureRequest, tmp_path: Path) -> EvidenceStore:
    """An empty store."""
    if request.param == "folder":
        return FolderStore(tmp_path / "store")
    return BucketStore(request.getfixturevalue("bucket").address)


def damage(store: EvidenceStore) -> None:
    """Change a byte of the kept file behind the store's back."""
    wrong = FILE[:-1] + b"X"
    if isinstance(store, BucketStore):
        store.bucket.delete(f"files/{SHA[:2]}/{SHA}")
        store.bucket.create(f"files/{SHA[:2]}/{SHA}", wrong)
    elif isinstance(store, FolderStore):
        store._file_path(SHA).write_bytes(wrong)


def read_into(content: bytearray, store: EvidenceStore) -> None:
    for piece in store.read(SHA):
        content += piece


@pytest.fixture
def source(tmp_path: Path) -> Path:
    path = tmp_path / "source"
    path.write_bytes(FILE)
    return path


def test_what_is_put_is_there_under_its_hash_and_reads_back(
    store: EvidenceStore, source: Path
) -> None:
    assert store.size(SHA) is None
    store.put(SHA, source)
    store.put(SHA, source)
    assert store.size(SHA) == len(FILE)
    assert b"".join(store.read(SHA)) == FILE


def test_bytes_that_have_another_hash_are_told_of_when_they_are_put(
    store: EvidenceStore, source: Path
) -> None:
    with pytest.raises(StoreDamagedError):
        store.put("0" * 64, source)


def test_a_damaged_file_is_never_read_to_its_end_and_never_overwritten(
    store: EvidenceStore, source: Path
) -> None:
    store.put(SHA, source)
    damage(store)
    read = bytearray()
    with pytest.raises(StoreDamagedError):
        read_into(read, store)
    assert len(read) < len(FILE)
    with pytest.raises(StoreDamagedError):
        store.put(SHA, source)


def test_uses_are_told_in_order_of_time_and_the_first_note_of_one_stays(
    store: EvidenceStore,
) -> None:
    other = replace(USE, unit="HGI", at_ms=USE.at_ms - 1)
    store.record_usage(USE)
    store.record_usage(other)
    store.record_usage(replace(USE, at_ms=USE.at_ms + 1))
    assert store.usage_records() == [other, USE]
    assert [use.name for use in store.usage_records()] == ["Báo cáo.pdf"] * 2


def test_an_empty_store_has_no_uses(store: EvidenceStore) -> None:
    assert store.usage_records() == []


def test_a_folder_keeps_nothing_half_written(tmp_path: Path, source: Path) -> None:
    store = FolderStore(tmp_path / "store")
    (store.folder / "writing" / "half.1").write_bytes(FILE[:100])
    store.put(SHA, source)
    kept = [path for path in (store.folder / "files").rglob("*") if path.is_file()]
    assert [path.name for path in kept] == [SHA]


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="only Linux has /dev/full")
def test_a_full_disk_is_one_named_error_and_leaves_what_is_kept(
    tmp_path: Path, source: Path
) -> None:
    store = FolderStore(tmp_path / "store")
    store.put(SHA, source)
    other = tmp_path / "other"
    other.write_bytes(pdf(1000))
    other_sha = hashlib.sha256(other.read_bytes()).hexdigest()
    # The store writes to this temporary name first; every write to /dev/full fails with ENOSPC.
    temporary = store.folder / "writing" / f"{other_sha}.{os.getpid()}"
    temporary.symlink_to("/dev/full")

    with pytest.raises(StoreFullError):
        store.put(other_sha, other)

    assert store.size(other_sha) is None
    assert b"".join(store.read(SHA)) == FILE
    temporary.unlink(missing_ok=True)
    store.put(other_sha, other)
    assert b"".join(store.read(other_sha)) == other.read_bytes()


def test_a_misspelt_bucket_is_named(s3_endpoint: str) -> None:
    with pytest.raises(StoreUnavailableError, match="no-such-bucket"):
        bucket_at(f"http://{s3_endpoint}", "no-such-bucket").usage_records()


def test_a_bucket_that_does_not_answer_is_one_named_error(source: Path) -> None:
    gone = bucket_at(f"http://127.0.0.1:{free_port()}", "nowhere")
    with pytest.raises(StoreUnavailableError):
        gone.put(SHA, source)


def test_content_is_deleted_with_its_last_usage_record(store: EvidenceStore, source: Path) -> None:
    first, second = (
        FileUsageRecord(1, SHA, "BNV/KHOI-3/2023", unit, 1, "pdf", "x.pdf")
        for unit in ("SOA", "SOB")
    )
    store.put(SHA, source)
    store.record_usage(first)
    store.record_usage(second)
    for stale in (first, first, replace(second, at_ms=0)):
        store.delete(stale)
        assert (store.usage_records(), store.size(SHA)) == ([second], len(FILE))
    store.delete(second)
    assert (store.usage_records(), store.size(SHA)) == ([], None)


def test_an_evidence_bucket_keeps_its_layout_and_takes_precedence_over_the_commit_point(
    bucket, bucket_url, source, tmp_path
):
    address = bucket.address
    settings = EvidenceStoreSettings(
        origin="so.test/p0",
        commit_point_url=bucket_url,
        evidence_bucket=f"s3://{address.bucket}/{address.folder}/own/",
        evidence_endpoint=address.endpoint,
        evidence_access_key="key",
        evidence_secret_key="secret",
    )
    store_upload(FolderStore(tmp_path), USE, source)
    store = settings.open_store(tmp_path)
    assert (store.usage_records(), store.size(SHA)) == ([USE], len(FILE))
    (tmp_path / SPOOL_FOLDER).mkdir()
    store.move(USE)
    assert list(bucket.names()) == [
        f"own/files/{SHA[:2]}/{SHA}",
        f"own/uses/{SHA}/BVHTTDL.BGPB.2020.LCA.json",
    ]


@pytest.mark.parametrize("state", ["not set up", "another log", "closed"])
def test_a_commit_point_that_the_judges_have_not_accepted_is_not_used(
    bucket, bucket_url, source, tmp_path, state
):
    settings = EvidenceStoreSettings(origin="so.test/p0", commit_point_url=bucket_url)
    commit_point = CommitPoint(bucket, "other.test/p0" if state == "another log" else "so.test/p0")
    if state != "not set up":
        commit_point.set_up()
    if state == "closed":
        commit_point.mark_closed()
    store = settings.open_store(tmp_path)
    store_upload(store.local, USE, source)
    for action in (lambda: store.move(USE), lambda: store.put(SHA, source), store.usage_records):
        with pytest.raises(StoreUnavailableError, match=state):
            action()
    assert (b"".join(store.read(SHA)), list(bucket.names("evidence/"))) == (FILE, [])


def test_the_original_is_kept_if_its_copy_cannot_be_read_back(
    bucket, source, tmp_path, monkeypatch
):
    local, forgetful = FolderStore(tmp_path), BucketStore(bucket.address)
    (tmp_path / SPOOL_FOLDER).mkdir()
    store_upload(local, USE, source)
    monkeypatch.setattr(forgetful.bucket, "create_from_file", lambda *_: True)
    with pytest.raises(StoreUnavailableError):
        MigratingStore(local, forgetful).move(USE)
    assert (local.usage_records(), local.size(SHA)) == ([USE], len(FILE))

    local._file_path(SHA).unlink()
    MigratingStore(local, forgetful).move(USE)
    assert local.usage_records() == []


def test_a_file_too_large_for_one_request_is_created_once_in_parts(bucket, tmp_path, monkeypatch):
    monkeypatch.setattr(bucket_module, "PART_BYTES", 5 << 20)
    large = tmp_path / "large"
    large.write_bytes(FILE * 2)
    assert bucket.create_from_file("large", large)
    large.write_bytes(FILE[::-1] * 2)
    assert not bucket.create_from_file("large", large)
    assert bucket.read("large") == FILE * 2


def test_content_survives_when_another_host_adds_a_record_during_its_deletion(
    bucket, source, monkeypatch
):
    deleting, uploading = BucketStore(bucket.address), BucketStore(bucket.address)
    other, delete = replace(USE, unit="HGI"), deleting.bucket.delete
    store_upload(deleting, USE, source)

    def upload_then_delete(name):
        if name.startswith("files/"):
            store_upload(uploading, other, source)
        delete(name)

    monkeypatch.setattr(deleting.bucket, "delete", upload_then_delete)
    deleting.delete(USE)
    assert uploading.usage_records() == [other]
    assert b"".join(uploading.read(SHA)) == FILE


@pytest.fixture
def mirrored(tmp_path):
    place = SharedFolder(FolderAddress(tmp_path / "nas"))
    place.prepare()
    CommitPoint(place, "so.test/p0").set_up()
    (tmp_path / "machine" / SPOOL_FOLDER).mkdir(parents=True)
    settings = EvidenceStoreSettings(origin="so.test/p0", commit_point_folder=place.address.path)
    return settings.open_store(tmp_path / "machine")


def test_with_a_commit_point_a_file_is_stored_and_deleted_in_both_places(mirrored, source):
    store_upload(mirrored, USE, source)
    for place in (mirrored.local, mirrored.bucket):
        assert (place.usage_records(), b"".join(place.read(SHA))) == ([USE], FILE)

    mirrored.delete(USE)
    for place in (mirrored.local, mirrored.bucket):
        assert (place.usage_records(), place.size(SHA)) == ([], None)


@pytest.mark.parametrize("only_in", ["local", "bucket"])
def test_a_file_that_only_one_place_has_is_copied_to_the_other(mirrored, source, only_in):
    store_upload(getattr(mirrored, only_in), USE, source)
    assert mirrored.unsettled() == [USE]

    mirrored.move(USE)
    assert mirrored.unsettled() == []
    assert {b"".join(place.read(SHA)) for place in (mirrored.local, mirrored.bucket)} == {FILE}
