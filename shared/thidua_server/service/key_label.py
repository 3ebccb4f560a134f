"""The label of a signing key in the metrics, which name no publisher and no key."""

from hashlib import sha256


def key_label(spki: str) -> str:
    """Return what stands for a public key in a metric. A key's name may be that of its holder."""
    return sha256(spki.encode()).hexdigest()[:16]
