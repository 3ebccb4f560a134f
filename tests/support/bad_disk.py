"""A disk that cannot read some paths. Permissions would not do, because the tests may run as root."""

import errno
import io
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

lazy import pytest


def make_unreadable(monkeypatch: pytest.MonkeyPatch, broken: Path) -> None:
    """Fail every access to *broken* and below it with an I/O error. Its folder still lists it, as with a bad inode."""

    def failing(real: Callable[..., Any]) -> Callable[..., Any]:
        def call(path: Any = ".", *arguments: Any, **options: Any) -> Any:
            if isinstance(path, str | Path) and Path(path).is_relative_to(broken):
                raise OSError(errno.EIO, os.strerror(errno.EIO), str(path))
            return real(path, *arguments, **options)

        return call

    for name in ("stat", "lstat", "scandir", "listdir", "open"):
        monkeypatch.setattr(os, name, failing(getattr(os, name)))
    monkeypatch.setattr(io, "open", failing(io.open))
