"""Passwords, and the files that only their owner can read."""

import hashlib
import os
import secrets
from pathlib import Path
from typing import Final

PRIVATE: Final = 0o600


def write_private_file(path: Path, content: str) -> None:
    """Write a file that only its owner can read, keeping the inode of an existing file."""
    # Write in place: a running container's bind mount would not see a replacement file.
    flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC
    with os.fdopen(os.open(path, flags, PRIVATE), "w", encoding="utf-8") as file:
        file.write(content)


def new_password() -> str:
    """Return a random 256-bit password."""
    return secrets.token_hex(32)


def password_digest(password: str) -> str:
    """Return the password's SHA-256, the form in which Redis stores it."""
    return hashlib.sha256(password.encode()).hexdigest()
