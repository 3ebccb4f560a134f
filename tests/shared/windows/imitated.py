"""
Runs a command of ours as Windows would have it: ``python -m tests.shared.windows.imitated event send …``.

Each difference is one that the documentation of Python (``os``, ``msvcrt``) or of Microsoft's C runtime (``_open``, ``_write``) states. What is
not imitated: paths with drive letters, and files that cannot be replaced while somebody reads them.
"""

import errno
import fcntl
import multiprocessing
import os
import shutil
import stat
import sys
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any

_O_BINARY = 0x8000
_open, _write, _close = os.open, os.write, os.close
_text: set[int] = set()
"""Descriptors in text mode: those opened without ``_O_BINARY``."""


def _opened(path: Any, flags: int, mode: int = 0o777, **more: Any) -> int:
    if Path(path).is_dir():
        raise PermissionError(errno.EACCES, "Permission denied", str(path))
    descriptor = _open(path, flags & ~_O_BINARY, mode, **more)
    if not flags & _O_BINARY:
        _text.add(descriptor)
    return descriptor


def _written(descriptor: int, data: Any) -> int:
    """In text mode each line feed becomes two bytes, which the returned count does not show."""
    if descriptor in _text:
        data = bytes(data)
        _write(descriptor, data.replace(b"\n", b"\r\n"))
        return len(data)
    return _write(descriptor, data)


def _closed(descriptor: int) -> None:
    _text.discard(descriptor)
    _close(descriptor)


def _msvcrt() -> ModuleType:
    module: Any = ModuleType("msvcrt")
    module.LK_LOCK, module.LK_NBLCK = 1, 2

    def locking(descriptor: int, mode: int, count: int) -> None:
        assert stat.S_ISREG(os.fstat(descriptor).st_mode)
        assert count > 0
        # LK_LOCK gives up with an OSError, too; the ten seconds before are left out.
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise OSError(errno.EDEADLK if mode == 1 else errno.EACCES, "locked") from None

    module.locking = locking
    return module


def imitate() -> None:
    """From now on this process lacks what Windows lacks, and opens files as it does."""
    for name in ("asyncio", "ctypes", "subprocess", "tempfile"):
        import_module(name)  # they choose their way by the system, and that is still this one
    for name in (
        "O_NOFOLLOW",
        "O_NONBLOCK",
        "O_CLOEXEC",
        "O_DIRECTORY",
        "fork",
        "getuid",
        "geteuid",
    ):
        delattr(os, name)
    os.O_BINARY = _O_BINARY  # type: ignore[attr-defined]
    os.open, os.write, os.close = _opened, _written, _closed
    shutil._rmtree_impl = shutil._rmtree_unsafe  # type: ignore[attr-defined]
    sys.modules["uvloop"] = None  # type: ignore[assignment]
    sys.modules["msvcrt"] = _msvcrt()
    multiprocessing.get_all_start_methods = lambda: ["spawn"]  # type: ignore[method-assign]
    kept, sys.platform = sys.platform, "win32"
    import_module("thidua.operating_system")
    sys.platform = kept


if __name__ == "__main__":
    imitate()
    from thidua.cli.app import main

    sys.argv[0] = "thidua"
    main()
