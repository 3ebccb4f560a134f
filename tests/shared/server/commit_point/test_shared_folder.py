import errno
import os
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from random import Random

import pytest

from thidua.errors import SettingsError
from thidua_server.service import shared_folder
from thidua_server.service.commit_point import Batch, CommitPoint, CommitPointError
from thidua_server.service.settings import Settings
from thidua_server.service.shared_folder import FolderAddress, FolderUnavailableError, SharedFolder

CALLS = {
    "create": lambda folder: folder.create("log/1", b"x"),
    "write": lambda folder: folder.write("heartbeat", b"x"),
    "read": lambda folder: folder.read("log/1"),
    "read_chunks": lambda folder: list(folder.read_chunks("log/1")),
    "size": lambda folder: folder.size("log/1"),
    "names": lambda folder: list(folder.names("log/")),
    "delete": lambda folder: folder.delete("log/1"),
}


@pytest.fixture
def folder(tmp_path):
    prepared = SharedFolder(FolderAddress(tmp_path / "nas/commit-point/first"))
    prepared.prepare()
    return prepared


def test_exactly_one_of_many_writers_creates_an_object(folder):
    contents = [bytes([number]) * 100_000 for number in range(16)]
    with ThreadPoolExecutor(16) as pool:
        created = list(pool.map(lambda content: folder.create("log/1", content), contents))

    assert [folder.read("log/1")] == [
        one for one, won in zip(contents, created, strict=True) if won
    ]
    assert list((folder.address.path / ".writing").iterdir()) == []


def test_an_object_has_no_name_until_its_content_is_synced(folder, monkeypatch):
    def fail(descriptor):
        raise OSError(errno.EIO, "Input/output error")

    folder.create("log/1", b"first")
    with monkeypatch.context() as patch:
        patch.setattr(os, "fsync", fail)
        with pytest.raises(FolderUnavailableError):
            folder.create("log/2", b"second")

    assert list(folder.names()) == ["log/1"]


@pytest.mark.parametrize("call", CALLS)
@pytest.mark.parametrize("left", ["nothing", "an empty folder"])
def test_an_empty_mount_point_is_never_taken_for_the_folder(folder, tmp_path, call, left):
    shutil.rmtree(tmp_path / "nas")
    if left == "an empty folder":
        folder.address.path.mkdir(parents=True)
    before = set(tmp_path.rglob("*"))

    with pytest.raises(FolderUnavailableError, match="not mounted"):
        CALLS[call](folder)
    assert set(tmp_path.rglob("*")) == before


def test_a_share_without_hard_links_is_refused(folder, monkeypatch):
    def refuse(*arguments, **options):
        raise OSError(errno.EOPNOTSUPP, "Operation not supported")

    monkeypatch.setattr(os, "link", refuse)
    with pytest.raises(FolderUnavailableError, match="no hard links"):
        CommitPoint(folder, "a/p0").probe()


def test_a_share_whose_links_replace_files_is_refused(folder, monkeypatch):
    monkeypatch.setattr(Path, "hardlink_to", lambda path, draft: shutil.copy(draft, path))
    with pytest.raises(CommitPointError, match="replaces existing files"):
        CommitPoint(folder, "a/p0").probe()


def test_a_silent_share_holds_one_thread_and_its_late_write_counts(folder, monkeypatch):
    answers, link, calls = threading.Event(), os.link, []

    def hang(*arguments, **options):
        calls.append(arguments)
        answers.wait()
        link(*arguments, **options)

    commit_point, late = CommitPoint(folder, "a/p0"), Batch(1, (b"late",))
    with monkeypatch.context() as patch:
        patch.setattr(os, "link", hang)
        patch.setattr(shared_folder, "ANSWER_SECONDS", 0.05)
        for _ in range(3):
            with pytest.raises(FolderUnavailableError, match="does not answer"):
                commit_point.commit(late)
        answers.set()
        folder._overdue.result(timeout=30)

    assert len(calls) == 1
    assert commit_point.commit(Batch(1, (b"other",))) == late


def test_names_come_in_the_order_of_a_bucket(folder):
    random = Random(1)
    parts = ["a", "a-b", "a.b", "b", "0"]
    names = sorted(
        {"/".join(random.choices(parts, k=random.randint(1, 3))) + "x" for _ in range(60)}
    )
    for name in names:
        folder.create(name, b"")
    (folder.address.path / "a/@eaDir").mkdir()
    (folder.address.path / "a/@eaDir/thumbnail").touch()

    for prefix in ("", "a", "a/", "a/b/", "a-b/a", "missing/"):
        for after in ("", "a/", *names[::7]):
            expected = [name for name in names if name.startswith(prefix) and name > after]
            assert list(folder.names(prefix, after=after)) == expected


def test_a_large_file_comes_back_whole(folder, tmp_path):
    content = Random(2).randbytes(2 * shared_folder.CHUNK_BYTES + 5)
    (tmp_path / "large").write_bytes(content)
    inner = SharedFolder(folder.address.subfolder("evidence"))

    assert inner.create_from_file("files/ab/large", tmp_path / "large")
    assert b"".join(folder.read_chunks("evidence/files/ab/large")) == content
    assert inner.size("files/ab/large") == len(content)


def test_finding_the_end_of_a_long_log_lists_only_its_last_subfolders(folder, monkeypatch):
    commit_point, listed, scandir = CommitPoint(folder, "a/p0"), [], os.scandir
    batches = [Batch(first, (b"x",) * 500) for first in range(1, 20_000, 500)]
    for batch in batches:
        commit_point.commit(batch)
    assert list(commit_point.batches()) == batches

    monkeypatch.setattr(os, "scandir", lambda path: listed.append(path.name) or scandir(path))
    assert commit_point.last_batch_from(19_990) == batches[-1]
    assert listed == ["log", "000000018", "000000019"]


@pytest.mark.parametrize(
    "given",
    [
        {"commit_point_folder": "nas"},
        {"commit_point_folder": "/nas", "commit_point_url": "https://a:b@s3.example.vn/kho"},
    ],
    ids=["relative", "beside a bucket"],
)
def test_an_unclear_folder_setting_is_refused(given):
    with pytest.raises(SettingsError, match="THIDUA_COMMIT_POINT_FOLDER"):
        CommitPoint.from_settings(Settings(origin="a/p0", **given))
