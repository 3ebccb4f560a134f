"""What a recovery has done so far, as its mark stores it."""

from pathlib import Path
from typing import Literal, Self

from pydantic import BaseModel, ValidationError

from services.tools.restoring.steps.restore_files import PUBLIC_FILE_MODE
from thidua.atomic_files import write_whole


class Outcome(BaseModel):
    """What a recovery has done so far. The defaults are safe for a restore whose result was lost in an interruption."""

    since: str
    """The time from which entries may be lost, as the operator reads it."""
    stage: Literal["restoring", "awaiting", "restored", "starting"] = "starting"
    is_new_machine: bool = True
    has_older_addresses: bool = True
    """Whether the mail addresses are those of a backup."""
    may_have_lost: bool = True
    announced: bool | None = None
    former_key: bool = False
    can_start: bool = True
    may_have_been_public: bool = False
    lacks_staff_key: bool = False
    """Whether no person at the authority can sign in the restored log."""
    lost_keys: list[str] = []
    """The offices' keys that the lost entries are known to have registered."""
    arguments: list[str] = []
    """Those of the command, with which the status names it if it is interrupted."""
    origin: str = ""
    reason: str = ""
    kept: int = 0
    """The last position of the restored log, while the recovery awaits receipts."""
    stop_at: int | None = None
    """The last ``--stop-at`` that the operator gave, which a later run must not forget."""
    has_ended: bool = False
    """Whether the entries that go back have been written."""
    undone_removals: list[str] = []
    silent: list[str] = []
    """The offices that handed in no receipts."""

    @classmethod
    def read(cls, path: Path) -> Self | None:
        try:
            return cls.model_validate_json(path.read_bytes())
        except FileNotFoundError:
            return None
        except ValidationError:
            return cls(since="?", stage="restoring")

    def write(self, path: Path) -> None:
        write_whole(path, self.model_dump_json().encode())
        # Under Compose, another user's start reads it.
        path.chmod(PUBLIC_FILE_MODE)
