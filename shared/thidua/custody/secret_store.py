"""A folder of passphrase-encrypted JSON documents, one per file, that holds a voter's or trustee's secrets."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from thidua.custody.files import read_private, remove_private, write_private
from thidua.custody.sealing import STRONG, Cost, seal, unseal
from thidua.file_presence import exists


@dataclass(frozen=True, slots=True)
class Keeping:
    """
    A folder of encrypted documents, each of which can be decrypted only under its own name and election.

    The function *draw* supplies random bytes (``secrets.token_bytes``), and *cost* holds the key derivation
    parameters.
    """

    folder: Path
    draw: Callable[[int], bytes]
    cost: Cost = STRONG

    def keep(self, name: str, uuid: str, document: dict[str, Any], passphrase: str) -> None:
        """Encrypt *document* and save it as *name*; may raise ``ShortPassphraseError`` or ``PrivateFileError``."""
        raw = json.dumps(document, separators=(",", ":")).encode()
        sealed = seal(raw, passphrase, _secret_label(name, uuid), self.draw, self.cost)
        write_private(self.folder / name, sealed)

    def kept(self, name: str, uuid: str, passphrase: str) -> dict[str, Any]:
        """
        Decrypt and return the document *name*.

        Raise ``FileMissingError``, ``WrongPassphraseError``, or ``SealedFormError`` if it belongs to another
        election.
        """
        raw = unseal(read_private(self.folder / name), passphrase, _secret_label(name, uuid))
        document: dict[str, Any] = json.loads(raw)
        return document

    def has(self, name: str) -> bool:
        """Return whether the document *name* exists."""
        return exists(self.folder / name)

    def forget(self, name: str) -> None:
        """Delete the document *name* if it exists."""
        remove_private(self.folder / name)


def _secret_label(name: str, uuid: str) -> str:
    return f"thidua/{name}/{uuid}"
