"""A backup shares unchanged files with the previous one, and leaves a reserve of disk space."""

import errno
import os
import shutil
from types import SimpleNamespace

import pytest

from services.backups.atomic_folder import AtomicFolderWriter, DiskSpaceError, DiskUse
from thidua import operating_system
from thidua.tlog.tiles import read_inside


@pytest.mark.parametrize(
    ("previous", "is_shared"),
    [(b"content", True), (b"damaged", False), (b"short", False), (None, False)],
)
def test_only_an_identical_file_is_shared(tmp_path, previous, is_shared):
    (tmp_path / "source").write_bytes(b"content")
    (tmp_path / "old").mkdir()
    if previous is not None:
        (tmp_path / "old" / "file").write_bytes(previous)
    with AtomicFolderWriter(tmp_path / "new", DiskUse(tmp_path / "old")) as draft:
        draft.copy(tmp_path / "source", "file")
        copy = draft.folder / "file"
        assert (copy.read_bytes(), copy.stat().st_nlink == 2) == (b"content", is_shared)


def test_shared_files_need_no_space_and_the_reserve_is_not_used(tmp_path, monkeypatch):
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=1050))
    source = tmp_path / "known"
    source.write_bytes(bytes(100))
    with AtomicFolderWriter(tmp_path / "new", DiskUse(tmp_path, reserve=1000)) as draft:
        draft.check_space_for_copies({"known": source})
        with pytest.raises(DiskSpaceError):
            draft.check_space_for_copies({"unknown": source})


def test_a_file_whose_other_link_is_still_open_on_an_smb_share_is_read_after_a_pause(
    tmp_path, monkeypatch
):
    def refuse_until_pause(path, flags):
        if not pauses:
            raise OSError(errno.EINVAL, "Invalid argument")
        return real_open(path, flags)

    (tmp_path / "tile").write_bytes(b"hashes")
    pauses = []
    real_open = os.open
    with monkeypatch.context() as patch:
        patch.setattr(os, "open", refuse_until_pause)
        patch.setattr(operating_system, "time", SimpleNamespace(sleep=pauses.append))
        assert read_inside(tmp_path, "tile", 10) == b"hashes"
