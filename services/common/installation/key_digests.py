"""Hashes of a log's private key files and other secrets, with which a process that cannot read them notices that they changed."""

import hashlib
import hmac
import os
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final
from urllib.parse import quote, unquote

from services.common.installation.secret_mounts import COMMIT_POINT_FILE, ORIGIN_FILE
from thidua.file_presence import glob, is_dir, is_file

DIGESTS_FILE: Final = "key_digests"
_NOT_SUPPLIED: Final = re.compile(
    rf"\..*|.*~|(redis_|postgres_|database_url|manifest\.).*|{DIGESTS_FILE}|root_spki|{ORIGIN_FILE}|{COMMIT_POINT_FILE}",
    re.IGNORECASE,
)
"""The files among the secrets that are generated, left by an editor, or counted as a key."""


def commit_point_file(home: Path) -> Path:
    """Return the path of the file that holds the commit point's URL, given the log's *home* folder."""
    return (home.parent if home.name == "founding" else home) / COMMIT_POINT_FILE


def key_digests(home: Path) -> str:
    """
    Return the SHA-256 of each key file in the log's *home* folder and its :func:`secret_digests`, separated by spaces.

    The commit point's URL counts as a key, because a restore takes it from the copy of the keys.
    """
    keys = glob(home / "keys", "*.pem")
    url_file = commit_point_file(home)
    if is_file(url_file) and url_file.read_bytes().strip():
        keys.append(url_file)
    hashes = [hashlib.sha256(key.read_bytes()).hexdigest() for key in keys]
    return " ".join([*hashes, *sorted(secret_digests(home, home.parent))])


def refresh_key_digests(home: Path) -> None:
    """Update the digests that the caretaker reads under Compose, because a secret can be edited without a new start."""
    path = home.parent / DIGESTS_FILE
    # A user who cannot read the keys cannot write this file either.
    with suppress(OSError):
        if path.read_text(encoding="utf-8") != (digests := key_digests(home)):
            # In place, because the caretaker's copy is a hard link.
            path.write_text(digests, encoding="utf-8")


def secret_digests(home: Path, secrets: Path) -> frozenset[str]:
    """
    Return ``NAME=DIGEST`` for each file that the operator supplied in *secrets*, the folder around *home* or a copy of it.

    The digests depend on the services' keys, so that they cannot be used to guess a weak password.
    """
    if home.name != "founding" or not is_dir(secrets):
        return frozenset()
    # The root key and its predecessors may be taken off the machine.
    keys = sorted(set(glob(home / "keys", "*.pem")) - set(glob(home / "keys", "root*.pem")))
    secret = b"".join(key.read_bytes() for key in keys)
    return frozenset(
        f"{quote(os.fsencode(path.name))}={hmac.digest(secret, content, 'sha256').hex()}"
        for path in secrets.iterdir()
        if is_file(path)
        and os.access(path, os.R_OK)
        and not _NOT_SUPPLIED.fullmatch(path.name)
        and (content := path.read_bytes()).strip()
    )


def split_digests(text: str) -> tuple[set[str], set[str]]:
    """Return the digests of the keys, and those of the other secrets, in a result of :func:`key_digests`."""
    digests = set(text.split())
    secrets = {digest for digest in digests if "=" in digest}
    return digests - secrets, secrets


def list_secret_names(digests: Iterable[str]) -> str:
    """Return the file names in some :func:`secret_digests`, for a message."""
    return ", ".join(sorted(unquote(digest.partition("=")[0]) for digest in digests))
