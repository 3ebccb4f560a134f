"""A download from a bucket whose connections break."""

from collections import Counter
from contextlib import closing
from http.server import BaseHTTPRequestHandler
from types import SimpleNamespace

import pytest

from services.backups import bucket_copy
from services.backups.manifest import check_files
from services.backups.retention import BackupName
from tests.support.loopback import listening
from tests.tools.backing_up.small_backups import write_small_backup
from thidua_server.service.bucket import BucketAddress, BucketUnavailableError

pytestmark = pytest.mark.slow

NAME = "2026-11-24T190000Z-5c1e9a07"


@pytest.fixture
def line(tmp_path, monkeypatch):
    """Provide a bucket with a backup, whose last file breaks off as often as ``breaks`` says."""
    monkeypatch.setattr(bucket_copy, "RETRY_PAUSES", (0, 0))
    files = {f"archive/{number}": b"file %d" % number * 1000 for number in range(5)}
    manifest, _ = write_small_backup(tmp_path / "source", files)
    objects = {one.sha256: files[one.path] for one in manifest.files}
    objects[NAME] = (tmp_path / "source" / "manifest.json").read_bytes()
    state = SimpleNamespace(breaks=0, requests=Counter(), files=manifest.files)

    class S3(BaseHTTPRequestHandler):
        def do_GET(self):
            name = self.path.rpartition("/")[2]
            content = objects[name]
            state.requests[name] += 1
            self.send_response(200)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            is_broken = name == manifest.files[-1].sha256 and state.requests[name] <= state.breaks
            self.wfile.write(content[:100] if is_broken else content)

    with listening(S3) as url:
        address = BucketAddress.parse(url.replace("//", "//key:secret@") + "/bucket", "URL")
        with closing(bucket_copy.BackupBucket(address)) as bucket:
            state.fetch = lambda: bucket.fetch(BackupName.parse(NAME), tmp_path / "new" / NAME)
            yield state


def test_a_file_that_breaks_off_is_asked_for_again(line, tmp_path):
    line.breaks = 2
    line.fetch()
    check_files(tmp_path / "new" / NAME, line.files)


def test_the_next_run_downloads_only_what_has_not_arrived(line, tmp_path):
    line.breaks = 3
    with pytest.raises(BucketUnavailableError):
        line.fetch()
    assert not (tmp_path / "new" / NAME).exists()

    line.fetch()

    check_files(tmp_path / "new" / NAME, line.files)
    assert [line.requests[one.sha256] for one in line.files] == [1, 1, 1, 1, 4]
    assert [path.name for path in (tmp_path / "new").iterdir()] == [NAME]
