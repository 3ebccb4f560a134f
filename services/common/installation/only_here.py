"""
Whether the log exists only on this machine, and for how long.

The caretaker measures this and leaves it in a file, because the pages can read neither Redis nor the backup folder.
"""

from datetime import datetime
from pathlib import Path
from typing import Final, Literal

from pydantic import AwareDatetime, BaseModel, ConfigDict, ValidationError

from thidua.atomic_files import write_whole

FILE: Final = "only-here.json"
LONGEST_DAYS: Final = 10
"""How long an entry may be only on this machine. It allows for a weekly routine that is a few days late."""

Protection = Literal["commit-point", "backups", "by-hand", "undecided"]
"""What takes the entries off the machine: the commit point, the scheduled backups, a person, or nothing."""


class OnlyHere(BaseModel):
    """
    The state of the log ``origin``, which exists elsewhere too up to the position ``copied``, if that is known.

    ``since`` is the arrival time of the next entry, if there is one.
    """

    model_config = ConfigDict(frozen=True)

    origin: str
    protection: Protection
    copied: int | None = None
    since: AwareDatetime | None = None

    def days_if_overdue(self, now: datetime) -> int | None:
        """Return for how many days an entry has been only on this machine, or ``None`` unless that is too long."""
        if self.since is None or (days := (now - self.since).days) < LONGEST_DAYS:
            return None
        return days


def read_only_here(folder: Path | None, origin: str) -> OnlyHere | None:
    """Return what the caretaker last measured for the log *origin*, or ``None`` if *folder* has no such record."""
    if folder is None:
        return None
    try:
        record = OnlyHere.model_validate_json((folder / FILE).read_bytes())
    except OSError, ValidationError:
        return None
    return record if record.origin == origin else None


def write_only_here(folder: Path, record: OnlyHere) -> None:
    write_whole(folder / FILE, record.model_dump_json().encode())
