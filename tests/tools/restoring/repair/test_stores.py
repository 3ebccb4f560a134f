"""Setting damaged files aside."""

import errno
from pathlib import Path

from services.tools.installation.stores import Stores


def test_an_absent_file_is_set_aside_on_a_read_only_disk_too(tmp_path, monkeypatch):
    def refuse(*_, **__):
        raise OSError(errno.EROFS, "Read-only file system")

    stores = Stores.from_environment({"THIDUA_DATA": str(tmp_path)})
    with monkeypatch.context() as patch:
        patch.setattr(Path, "unlink", refuse)
        stores.set_aside(tmp_path / "reporting.sqlite3")

    assert not any(tmp_path.iterdir())
