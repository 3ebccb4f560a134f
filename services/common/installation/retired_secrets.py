"""The secrets that existed when the checkpoint key was replaced, and so must be replaced too."""

import hashlib
from contextlib import suppress
from pathlib import Path
from typing import Final, Self
from urllib.parse import urlsplit

from pydantic import AwareDatetime, BaseModel, ConfigDict, ValidationError

from thidua.atomic_files import write_whole
from thidua.file_presence import glob
from thidua.language import both
from thidua.ownership import copy_owner

RETIRED_FILE: Final = "retired-secrets.json"
TASK: Final = both(
    "xem docs/vi/van-hanh/khoa.md, mục Có người nghỉ việc hoặc máy chủ bị lấy cắp",
    "see docs/operate/keys.md#somebody-left-or-the-server-was-stolen",
)
_PASSWORD_FILES: Final = ("redis_url_*", "*_password", "database_url*")


class RetiredSecrets(BaseModel):
    """
    The public keys of the root and the door that must end, and the hashes of the generated passwords that must change.

    A key stays listed after it has ended, because a restore can make it active again.
    """

    model_config = ConfigDict(frozen=True)

    keys: tuple[str, ...] = ()
    passwords: dict[str, str] = {}
    replaced: AwareDatetime | None = None
    """When the checkpoint key was replaced. Release 0.13.0 did not record that."""

    @classmethod
    def read(cls, home: Path) -> Self:
        with suppress(OSError, ValidationError):
            return cls.model_validate_json((home / RETIRED_FILE).read_bytes())
        return cls()

    def write(self, home: Path) -> None:
        write_whole(home / RETIRED_FILE, self.model_dump_json(indent=1).encode())
        copy_owner(home, home / RETIRED_FILE)


def hash_passwords(secrets: Path) -> dict[str, str]:
    """Return the hash of each generated password in *secrets*, by file name. They are random, so a hash reveals nothing."""
    hashes = {}
    for path in sorted(path for pattern in _PASSWORD_FILES for path in glob(secrets, pattern)):
        text = path.read_text(encoding="utf-8").strip()
        password = urlsplit(text).password if "://" in text else text
        # This file only repeats redis_operator_password.
        if password and path.name != "redis_url_operator":
            hashes[path.name] = hashlib.sha256(password.encode()).hexdigest()
    return hashes


def forget_changed_passwords(home: Path, secrets: Path) -> None:
    """Take the passwords that have changed off the list. The caretaker reads that list, but cannot read them."""
    retired = RetiredSecrets.read(home)
    unchanged = dict(sorted(retired.passwords.items() & hash_passwords(secrets).items()))
    if unchanged != retired.passwords:
        retired.model_copy(update={"passwords": unchanged}).write(home)
