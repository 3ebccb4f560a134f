"""
The access mode that is stored with a log's keys.

Settings, backups and copies of the keys can close a log to outsiders, but only an explicit command opens it.
"""

import os
from pathlib import Path
from typing import Final, Literal, NamedTuple, TypeAlias

from thidua.errors import SettingsError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.operating_system import sync_folder

ACCESS: Final = "THIDUA_ACCESS"
ACCESS_FILE: Final = "access"
"""The mode's file in the log's home folder, which is the only place where the set-up form can write."""
Mode: TypeAlias = Literal["public", "members"]
OPEN_UNDER_COMPOSE: Final = "deploy/admin log access public"
LABELS: Final[dict[Mode, str]] = {
    "public": both("công khai, ai cũng xem được", "public, anybody can read"),
    "members": both("chỉ thành viên", "members only"),
}


class ModeDecision(NamedTuple):
    """An access mode, and why it is members-only if the operator may not expect that."""

    mode: Mode
    reason: str = ""

    def notice(self, command: str) -> str:
        """Return the reason together with the *command* that opens the log."""
        return concat(
            self.reason, ". ", both("Muốn công khai", "to make it public"), f": {command}"
        )


UNKNOWN: Final = ModeDecision(
    "members",
    both(
        "Không rõ sổ này có công khai không, nên chỉ thành viên xem được",
        "It is not known whether this log was public, so it is members-only",
    ),
)
KEPT_CLOSED: Final = ModeDecision(
    "members",
    both(
        "Sổ này đã đặt chỉ thành viên xem được; thiết lập hay bản sao lưu không mở được sổ",
        "This log is stored as members-only, and no setting or backup opens it",
    ),
)


def decide_mode(stored: Mode | None, stated: Mode | None, default: Mode | None) -> ModeDecision:
    """Combine the *stored* mode with the one that a setting or a backup has *stated*; *default* applies without either."""
    if stored == "members" and stated == "public":
        return KEPT_CLOSED
    mode = stated or stored or default
    return UNKNOWN if mode is None else ModeDecision(mode)


def parse_mode(text: str | None, where: str = ACCESS) -> Mode | None:
    """Return the mode in *text*, or ``None`` if it is empty. Raise :class:`SettingsError` for any other word."""
    match (text or "").strip():
        case "":
            return None
        case "public":
            return "public"
        case "members":
            return "members"
        case _:
            raise SettingsError(
                where, both("cần public hoặc members", "expected public or members")
            )


def read_mode(home: Path) -> Mode | None:
    """Return the mode that is stored in a log's *home* folder, if any."""
    path = home / ACCESS_FILE
    return parse_mode(path.read_text("utf-8-sig", "replace"), str(path)) if exists(path) else None


def store_mode(home: Path, mode: Mode) -> None:
    """Store the mode durably, in a file that belongs to the owner of *home*."""
    home.mkdir(mode=0o700, parents=True, exist_ok=True)
    # Written in place, because the containers read hard links to this file.
    descriptor = os.open(home / ACCESS_FILE, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        file.write(mode)
        file.flush()
        os.fsync(descriptor)
        if os.geteuid() == 0 and os.fstat(descriptor).st_uid != (owner := home.stat()).st_uid:
            os.fchown(descriptor, owner.st_uid, owner.st_gid)
    sync_folder(home)
