"""``founded.json``: what is kept beside the keys once a log is founded, of whichever release founded it."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from services.tools.operations.init import CHECKPOINT_KEY, RECORD
from thidua.errors import RejectError
from thidua.signing import SigningKey
from thidua.tlog.notes import NoteSigner

if TYPE_CHECKING:
    from pathlib import Path

_EXAMPLE: Final = re.compile(r"(^|[./])example([./]|$)")
"""A label that RFC 2606 keeps for examples: nobody owns such a name."""


class RecordUnreadableError(RejectError):
    """The record of a founding is missing, or a member that is needed is not in it."""

    remedy = (
        "Lấy lại founded.json từ bản sao khóa, hoặc nêu đúng --home. / "
        "Bring founded.json back from the copy of the keys, or give the right --home."
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(f"{path}: không đọc được / cannot be read: {fault}")


@dataclass(frozen=True, slots=True)
class FoundingRecord:
    """The log's name, how many entries founded it, its root key and the key of its checkpoints; "" for what nobody kept."""

    origin: str
    entries: int
    root_kid: str
    root_spki: str
    archive_vkey: str

    @property
    def authority(self) -> str:
        """The code of the authority that founded the log."""
        return self.root_kid.partition("/")[0]

    @classmethod
    def read(cls, home: Path) -> FoundingRecord:
        """
        The record in *home*; raises :class:`RecordUnreadableError`.

        Logs that were founded before there was an archive do not name its key, which lies beside the record since then.
        """
        path = home / RECORD
        try:
            told = json.loads(path.read_bytes())
            found = cls(
                origin=str(told.get("origin", "")),
                entries=int(told.get("entries", 0)),
                root_kid=str(told.get("root_kid", "")),
                root_spki=str(told["root_spki"]),
                archive_vkey=str(told.get("archive_vkey", "")),
            )
            key = home / "keys" / CHECKPOINT_KEY
            if found.archive_vkey or not found.origin or not key.exists():
                return found
            signer = NoteSigner(found.origin, SigningKey.from_pem(key.read_bytes()))
        except KeyError as error:
            raise RecordUnreadableError(path, f"{error} ?") from None
        except (OSError, ValueError, TypeError, AttributeError) as error:
            raise RecordUnreadableError(path, str(error)) from None
        return cls(found.origin, found.entries, found.root_kid, found.root_spki, signer.public.vkey)


def is_example(origin: str) -> bool:
    """Whether a log's name is one of those that are kept for examples, such as ``so.example.vn/thi-dua/p0``."""
    return _EXAMPLE.search(origin) is not None
