"""Hashes of a log's private key files, with which a process that cannot read the keys notices that they changed."""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pathlib import Path


def key_digests(home: Path) -> str:
    """Return the SHA-256 of each key file in the log's *home* folder, separated by spaces."""
    keys = sorted((home / "keys").glob("*.pem"))
    return " ".join(hashlib.sha256(key.read_bytes()).hexdigest() for key in keys)
