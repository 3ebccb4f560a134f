"""Copies of backups in a bucket."""

import json
from contextlib import closing
from datetime import UTC, datetime, timedelta
from hashlib import sha256

import pytest
from typer.testing import CliRunner

from services.backups.bucket_copy import (
    RECHECK_DAYS,
    BackupBucket,
    BackupNotInBucketError,
    UploadDiffersError,
)
from services.backups.manifest import InvalidBackupError, manifest_sha256
from services.backups.marker import record_extra_backup
from services.backups.retention import BackupName, ExpiryTime, Retention
from services.backups.rotation import select_expired
from services.tools.backing_up.schedule_commands import app
from tests.tools.backing_up.small_backups import write_small_backup
from thidua_server.service.bucket import Bucket

START = datetime(2020, 11, 1, tzinfo=UTC)
A, B = "0000000a", "0000000b"


@pytest.fixture
def backups(bucket):
    with closing(BackupBucket(bucket.address)) as backups:
        yield backups


@pytest.fixture
def upload(backups, tmp_path):
    def upload(day, series, files, *, is_extra=False, **options):
        name = BackupName(START + timedelta(days=day), series)
        written = write_small_backup(tmp_path / str(name), files, **options)
        if is_extra:
            record_extra_backup(tmp_path / str(name), *written)
        backups.upload(tmp_path / str(name), name)
        return name

    return upload


@pytest.fixture
def command(bucket_url):
    def command(*arguments):
        environment = {"THIDUA_BACKUP_BUCKET_URL": bucket_url}
        return CliRunner().invoke(app, list(map(str, arguments)), env=environment)

    return command


def object_of(content, series=A):
    return f"backups/files/{series}/{sha256(content).hexdigest()}"


def overwrite(bucket, name, content):
    bucket.delete(name)
    bucket.create(name, content)


def test_rotation_keeps_shared_files_and_everything_of_another_host(
    bucket, backups, upload, tmp_path
):
    other = upload(0, B, {"a": b"same", "b": b"old"})
    upload(0, A, {"a": b"same", "b": b"old"})
    new = upload(40, A, {"a": b"same", "x/b": b"new", "empty": b""})
    backups.delete(A, select_expired(backups, Retention(7, 4, 0), new, ExpiryTime(new.made)))
    assert backups.names() == [other, new]
    assert set(bucket.names(f"backups/files/{A}/")) == set(map(object_of, (b"same", b"new", b"")))
    for name in (other, new):
        _, fingerprint = backups.fetch(name, tmp_path / name.series)
        assert fingerprint == manifest_sha256(tmp_path / str(name))


def test_a_damaged_or_missing_object_fails_the_download_and_later_uploads_repair_it(
    bucket, backups, upload, tmp_path
):
    files = {"a": b"first", "b": b"second"}
    name = upload(0, A, files)
    overwrite(bucket, object_of(b"first"), b"f1rst")
    bucket.delete(object_of(b"second"))
    with pytest.raises(InvalidBackupError):
        backups.fetch(name, tmp_path / "new" / "copy")
    assert list((tmp_path / "new").iterdir()) == []
    for day in range(1, RECHECK_DAYS + 1):
        upload(day, A, files)
    backups.fetch(name, tmp_path / "copy")
    assert (tmp_path / "copy" / "a").read_bytes() == b"first"


def test_an_extra_backup_does_not_read_the_buckets_older_files(bucket, upload):
    upload(0, A, {"a": b"first"})
    overwrite(bucket, object_of(b"first"), b"f1rst")
    for day in range(1, RECHECK_DAYS + 1):
        upload(day, A, {"a": b"first", "b": b"new"}, is_extra=True)
    assert [bucket.read(object_of(content)) for content in (b"first", b"new")] == [b"f1rst", b"new"]


def test_a_backup_that_is_rotated_away_during_its_download_is_not_called_damaged(
    backups, upload, tmp_path, monkeypatch
):
    name = upload(0, A, {"a": b"1"}, is_extra=True)
    manifest = backups.read_manifest(name)
    backups.delete(A, [name])
    monkeypatch.setattr(backups, "read_manifest", lambda _: manifest)
    with pytest.raises(BackupNotInBucketError):
        backups.fetch(name, tmp_path / "copy")


def test_an_object_left_by_an_interrupted_upload_is_not_trusted(bucket, upload):
    bucket.create(object_of(b"whole"), b"who")
    upload(0, A, {"a": b"whole"})
    assert bucket.read(object_of(b"whole")) == b"whole"


def test_a_backup_that_does_not_read_back_is_not_listed(backups, upload, monkeypatch):
    monkeypatch.setattr(Bucket, "write_file", lambda self, name, _: self.create(name, b"?"))
    with pytest.raises(UploadDiffersError):
        upload(0, A, {"a": b"content"})
    assert backups.names() == []


def test_a_damaged_manifest_is_shown_and_does_not_stop_later_uploads(bucket, upload, command):
    overwrite(bucket, f"backups/manifests/{upload(0, A, {'a': b'1'})}", b"{")
    upload(1, A, {"a": b"1"})
    listed = json.loads(command("list", "--json").stdout)["backups"]
    assert [row["origin"] for row in listed] == [None, "thidua.test/p0"]


def test_a_manifest_cannot_write_outside_the_folder(bucket, backups, upload, tmp_path):
    name = upload(0, A, {"inside": b"1"})
    manifest = f"backups/manifests/{name}"
    overwrite(bucket, manifest, bucket.read(manifest).replace(b'"inside"', b'"../outside"'))
    with pytest.raises(InvalidBackupError):
        backups.fetch(name, tmp_path / "copy")
    assert not (tmp_path / "outside").exists()


def test_the_latest_backup_is_fetched_only_if_the_bucket_has_one_log(upload, command, tmp_path):
    assert "no such backup" in command("fetch", "latest", tmp_path / "copy").output
    upload(0, B, {"a": b"old"})
    upload(1, A, {"a": b"new"})
    assert command("fetch", "latest", tmp_path / "copy").exit_code == 0
    assert (tmp_path / "copy" / "a").read_bytes() == b"new"
    upload(2, B, {"a": b"other"}, origin="sandbox/other")
    assert "several logs" in command("fetch", "latest", tmp_path / "other").output


def test_a_retired_series_is_deleted_but_not_the_one_with_the_newest_backup(
    bucket, backups, upload, command
):
    names = [upload(0, B, {"a": b"1"}), upload(1, A, {"a": b"1"})]
    assert command("delete-series", A, "--yes").exit_code == 1
    assert (command("delete-series", B).exit_code, backups.names()) == (0, names)
    assert command("delete-series", B, "--yes").exit_code == 0
    assert (backups.names(), list(bucket.names("backups/files/"))) == (names[1:], [object_of(b"1")])


def test_a_series_is_deleted_only_if_a_newer_one_has_as_much_of_the_same_log(upload, command):
    upload(0, B, {"a": b"1"}, position=5)
    upload(1, "0000000c", {"a": b"1"}, origin="sandbox/other", position=9)
    upload(2, A, {"a": b"1"}, position=4)
    assert "not deleted" in command("delete-series", B, "--yes").output
    upload(3, A, {"a": b"1"}, position=5)
    assert command("delete-series", B, "--yes").exit_code == 0


def test_the_files_of_a_backup_whose_manifest_cannot_be_read_are_kept(bucket, backups, upload):
    damaged = upload(0, A, {"a": b"only copy"})
    overwrite(bucket, f"backups/manifests/{damaged}", b"{")
    upload(1, A, {"a": b"new"})
    backups.delete(A, [])
    assert bucket.read(object_of(b"only copy")) == b"only copy"
    backups.delete(A, [damaged])
    assert bucket.read(object_of(b"only copy")) is None


def test_a_backup_in_the_future_is_never_fetched_as_the_latest(upload, command, tmp_path):
    upload(300_000, A, {"a": b"future"}, position=2)
    assert (
        "every backup is dated in the future" in command("fetch", "latest", tmp_path / "a").output
    )
    upload(0, A, {"a": b"older"}, position=1)
    assert "reaches entry 2" in command("fetch", "latest", tmp_path / "a").output
    upload(1, A, {"a": b"newest"}, position=2)
    assert command("fetch", "latest", tmp_path / "copy").exit_code == 0
    assert (tmp_path / "copy" / "a").read_bytes() == b"newest"
