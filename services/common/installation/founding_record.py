"""
The genesis record ``founded.json``, which describes how a log was initialised and is stored with its keys.

Records written by any earlier release can be read.
"""

import json
import re
import secrets
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

from services.common.installation.home_folder import CHECKPOINT_KEY, RECORD
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat, english
from thidua.os_errors import os_reason
from thidua.signing import SigningKey
from thidua.tlog.log_keys import read_log_keys
from thidua.tlog.notes import NoteKey, NoteSigner
from thidua.tlog.policy import Policy

FOLDER_CONFIRMATION: Final = "backup-mount.json"
"""The file beside the record that describes this machine's backup folder."""
UNFINISHED_REPLACEMENT: Final = "unfinished-replacement.json"
"""The file beside the record that exists while this machine's keys are being replaced."""
RECORDED_COPIES: Final = "recorded-copies.json"
"""The file beside the record that lists the copies which were confirmed on this machine."""
ONLY_ON_THIS_MACHINE: Final = frozenset(
    {RECORDED_COPIES, FOLDER_CONFIRMATION, UNFINISHED_REPLACEMENT}
)
"""The files that no copy of the keys includes."""
_EXAMPLE: Final = re.compile(r"(^|[./])example([./]|$)")
"""The domain label that RFC 2606 reserves for examples, which nobody can own."""


class RecordUnreadableError(RejectError):
    """The genesis record is missing or lacks a required field."""

    remedy = both(
        "Nếu chưa lập sổ, hãy khởi động hệ thống trước. Nếu đã lập, lấy lại founded.json từ bản sao khóa, hoặc nêu đúng --home.",
        "If no log is set up yet, start the system first. Otherwise, restore founded.json from the copy of the keys, or give the right --home.",
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", both("không đọc được", "cannot be read"), ": ", fault))


@dataclass(frozen=True, slots=True)
class GenesisRecord:
    """
    The record of how a log was initialised: its name, its number of initial entries and its public keys.

    The keys are the authority's root key and the newest key that verifies the log's checkpoints. A value that
    was not recorded is empty. The file never changes, because its hash identifies the log's backups, so a
    replaced key's successors are listed beside it.
    """

    origin: str
    entries: int
    root_kid: str
    root_spki: str
    archive_vkey: str
    _listed: tuple[NoteKey, ...] = ()

    @property
    def log_keys(self) -> tuple[NoteKey, ...]:
        """Every checkpoint key that the log has had, oldest first."""
        return self._listed or ((NoteKey.parse(self.archive_vkey),) if self.archive_vkey else ())

    @property
    def authority(self) -> str:
        """The code of the authority that initialised the log."""
        return self.root_kid.partition("/")[0]

    def policy(self) -> Policy:
        """Return the trust policy of the log's own keys, without witnesses."""
        return Policy(NoteKey.parse(self.archive_vkey), root_spki=self.root_spki)

    @classmethod
    def read(cls, home: Path) -> GenesisRecord:
        """
        Read the genesis record in the folder *home*, or raise :class:`RecordUnreadableError`.

        Old records lack the public key that verifies checkpoints. It is then derived from the key file in
        *home*.
        """
        path = home / RECORD
        try:
            document = json.loads(path.read_bytes())
            record = cls(
                origin=str(document.get("origin", "")),
                entries=int(document.get("entries", 0)),
                root_kid=str(document.get("root_kid", "")),
                root_spki=str(document["root_spki"]),
                archive_vkey=str(document.get("archive_vkey", "")),
            )
            if listed := read_log_keys(home):
                return replace(record, archive_vkey=listed[-1].vkey, _listed=listed)
            key = home / "keys" / CHECKPOINT_KEY
            if record.archive_vkey or not record.origin or not exists(key):
                return record
            signer = NoteSigner(record.origin, SigningKey.from_pem(key.read_bytes()))
        except KeyError as error:
            raise RecordUnreadableError(path, f"{error} ?") from None
        except OSError as error:
            # The unreadable file may be the key instead of the record.
            where = "" if error.filename in (None, str(path)) else f"{error.filename}: "
            reason = english(str(error), vi_alone=concat(where, os_reason(error)))
            raise RecordUnreadableError(path, reason) from None
        except (ValueError, TypeError, AttributeError) as error:
            raise RecordUnreadableError(path, str(error)) from None
        return cls(
            record.origin, record.entries, record.root_kid, record.root_spki, signer.public.vkey
        )


def generate_log_name() -> str:
    """Return a random log name. Signed events name their log, so two installations must not share a default."""
    return f"thidua/{secrets.token_hex(6)}/p0"


def has_example_domain(origin: str) -> bool:
    """Return whether a log's name uses a reserved example domain, as ``so.example.vn/thi-dua/p0`` does."""
    return _EXAMPLE.search(origin) is not None
