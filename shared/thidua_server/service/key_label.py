"""The labels that stand for a signing key in the metrics."""

from hashlib import sha256
from typing import Final

UNNAMED_KEY: Final = "?"
"""What stands for a key's name in the metrics that outsiders may reach."""


def key_label(spki: str) -> str:
    """Return what stands for a public key in a metric. A key's name may be that of its holder."""
    return sha256(spki.encode()).hexdigest()[:16]
