"""The files of the door's key in a log's key folder: the current key, the one that will replace it, and a list of former ones."""

import os
from dataclasses import dataclass
from pathlib import Path
from typing import Final
from urllib.parse import quote

from services.common.installation.home_folder import load_or_create_key
from thidua.atomic_files import write_whole
from thidua.errors import MalformedError
from thidua.file_presence import exists
from thidua.operating_system import sync_folder
from thidua.signing import Algorithm, SigningKey

FORMER_KEYS: Final = "door-former-keys.txt"
"""The public keys that ``door.pem`` held before. They tie a new key to backups that were made before it was registered."""


def public_key_in(path: Path) -> str | None:
    """Return the SPKI of the private key in *path*, or ``None`` if the file is missing or holds no key."""
    try:
        return SigningKey.from_pem(path.read_bytes()).verifying_key.spki
    except FileNotFoundError, MalformedError:
        return None


@dataclass(frozen=True, slots=True)
class DoorKeyFiles:
    """The door's files in the key *folder*. Every change is atomic, so an interruption loses no key."""

    folder: Path

    @property
    def current(self) -> Path:
        return self.folder / "door.pem"

    def pending(self, kid: str) -> Path:
        """Return the file in which the key *kid* waits until it is registered."""
        return self.folder / f"door-next-{quote(kid, safe='')}.pem"

    def former_keys(self) -> list[str]:
        path = self.folder / FORMER_KEYS
        return path.read_text(encoding="ascii", errors="replace").split() if exists(path) else []

    def prepare(self, kid: str) -> SigningKey:
        """Return the pending key *kid*, creating it if necessary."""
        key = load_or_create_key(self.pending(kid), Algorithm.EDDSA)
        self._give_to_folder_owner(self.pending(kid))
        sync_folder(self.folder)
        return key

    def install(self, kid: str) -> None:
        """Make the pending key *kid* the current one, and delete the keys of abandoned replacements."""
        former, replaced = self.former_keys(), public_key_in(self.current)
        if replaced is not None and replaced not in former:
            write_whole(self.folder / FORMER_KEYS, "\n".join([*former, replaced, ""]).encode())
            self._give_to_folder_owner(self.folder / FORMER_KEYS)
        self.pending(kid).replace(self.current)
        for abandoned in self.folder.glob("door-next-*"):
            abandoned.unlink()
        sync_folder(self.folder)

    def _give_to_folder_owner(self, path: Path) -> None:
        # Under Compose the operator is root, and the door is not.
        if os.geteuid() == 0:
            owner = self.folder.stat()
            os.chown(path, owner.st_uid, owner.st_gid)
