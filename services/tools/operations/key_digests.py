"""Hashes of a log's private key files, with which a process that cannot read the keys notices that they changed."""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING

from services.tools.operations.secret_mounts import COMMIT_POINT_FILE

if TYPE_CHECKING:
    from pathlib import Path


def commit_point_file(home: Path) -> Path:
    """Return the path of the file that holds the commit point's URL, given the log's *home* folder."""
    return (home.parent if home.name == "founding" else home) / COMMIT_POINT_FILE


def key_digests(home: Path) -> str:
    """
    Return the SHA-256 of each key file in the log's *home* folder, separated by spaces.

    The commit point's URL counts as a key, because a restore takes it from the copy of the keys.
    """
    keys = sorted((home / "keys").glob("*.pem"))
    url_file = commit_point_file(home)
    if url_file.is_file() and url_file.read_bytes().strip():
        keys.append(url_file)
    return " ".join(hashlib.sha256(key.read_bytes()).hexdigest() for key in keys)
