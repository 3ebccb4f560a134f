"""
The code that trustees read to each other: the first 100 bits of an election's fingerprint, in Crockford's Base32.

``services/portal/features/secret_ballots/static/spoken_code.js`` implements the same format.
"""

from base64 import b32encode, b64decode
from typing import Final

_LENGTH: Final = 20
_GROUP: Final = 4
_FROM_BASE32: Final = str.maketrans(
    "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
)
_LOOKALIKES: Final = str.maketrans("OIL", "011", "-")


def spoken_code(fingerprint: str) -> str:
    """Return the code of a fingerprint, in five groups of four capitals and digits."""
    code = b32encode(b64decode(f"{fingerprint}=")).decode().translate(_FROM_BASE32)
    return " ".join(code[start : start + _GROUP] for start in range(0, _LENGTH, _GROUP))


def is_spoken_code(heard: str, fingerprint: str) -> bool:
    """Return whether *heard* is the whole code of a fingerprint, in either case and however it is grouped."""
    typed = "".join(heard.upper().translate(_LOOKALIKES).split())
    return typed == spoken_code(fingerprint).replace(" ", "")
