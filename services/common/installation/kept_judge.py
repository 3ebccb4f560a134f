"""The operator's record that a log keeps its judge version, although this release has a newer one."""

from contextlib import suppress
from pathlib import Path
from typing import Final

from thidua.atomic_files import write_whole
from thidua.deciding.judge_versions import NEWEST
from thidua.ownership import copy_owner

DECLINED_FILE: Final = "declined-judge-version"
"""Its content is the version that was not activated, so the next release's version needs a new decision."""


def is_judge_kept(home: Path) -> bool:
    """Return whether somebody has decided against this release's newest version."""
    with suppress(OSError, ValueError):
        return int((home / DECLINED_FILE).read_bytes()) >= NEWEST
    return False


def keep_judge(home: Path) -> None:
    path = home / DECLINED_FILE
    write_whole(path, f"{NEWEST}\n".encode())
    # The caretaker runs as another user than the operator's container, which may change only its own files' modes.
    path.chmod(0o644)
    copy_owner(home, path)
