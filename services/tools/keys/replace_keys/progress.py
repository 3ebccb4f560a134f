"""The record of an unfinished replacement, from which the next run goes on."""

from enum import IntEnum
from pathlib import Path
from typing import Self

from pydantic import BaseModel, ConfigDict

from services.common.installation.founding_record import UNFINISHED_REPLACEMENT
from thidua.atomic_files import write_whole
from thidua.file_presence import exists
from thidua.ownership import copy_owner


class Stage(IntEnum):
    """The last step that is complete."""

    AGREED = 1
    ROOT_KEYS_FETCHED = 2
    LOG_KEY_REPLACED = 3
    SIGNING_KEYS_REPLACED = 4
    COPIED = 5


class Progress(BaseModel):
    """A replacement that began when the log had ``log_keys`` keys. If it ``keeps_root_key``, that was on the server."""

    model_config = ConfigDict(frozen=True)

    log_keys: int
    keeps_root_key: bool
    stage: Stage = Stage.AGREED

    @classmethod
    def read(cls, home: Path) -> Self | None:
        path = home / UNFINISHED_REPLACEMENT
        return cls.model_validate_json(path.read_bytes()) if exists(path) else None

    def reach(self, stage: Stage, home: Path) -> Self:
        """Record that *stage* is complete."""
        progress = self.model_copy(update={"stage": stage})
        write_whole(home / UNFINISHED_REPLACEMENT, progress.model_dump_json().encode())
        copy_owner(home, home / UNFINISHED_REPLACEMENT)
        return progress
