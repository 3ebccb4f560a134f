"""
Encryption of the private key shares that trustees send to each other.

The key is derived by ElGamal in the election's own group and HKDF-SHA-256, and ChaCha20-Poly1305 encrypts the
share. An attacker who could break that group could already break the election's key. The signed event that
carries a share authenticates its sender.
"""

from base64 import b64decode, b64encode
from dataclasses import dataclass
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from thidua.refusals.fact_phrases import Shape
from thidua.voting.faults import BallotFaultError
lazy from thidua.voting.group import Group, RandomSource

_SHARE_BYTES: Final = 32
_NONCE: Final = bytes(12)
"""A fixed nonce, which is safe because each key encrypts only one share."""


@dataclass(frozen=True, slots=True)
class SealedShare:
    """
    An encrypted key share that one key holder sends to another.

    The field ``ephemeral`` is the sender's single-use public key, and ``box`` is the 48-byte ciphertext in
    base64.
    """

    ephemeral: int
    box: str


def seal_share(
    group: Group,
    uuid: str,
    route: tuple[int, int],
    reading_key: int,
    share: int,
    chance: RandomSource,
) -> SealedShare:
    """
    Encrypt a key *share* for the trustee whose public encryption key is *reading_key*.

    The ciphertext is valid only for the election *uuid* and for *route*, the pair of sender and recipient.
    """
    secret = chance(group.q)
    ephemeral = group.secret_power(group.g, secret)
    key = _derive_key(group, uuid, route, ephemeral, group.secret_power(reading_key, secret))
    box = ChaCha20Poly1305(key).encrypt(_NONCE, share.to_bytes(_SHARE_BYTES, "big"), None)
    return SealedShare(ephemeral, b64encode(box).decode())


def open_share(
    group: Group, uuid: str, route: tuple[int, int], reading_secret: int, sealed: SealedShare
) -> int:
    """
    Decrypt a key share with the recipient's private key (`Party.reading_secret`).

    Raise BallotFaultError if the share was modified, or was encrypted for a different election, sender,
    recipient or key. The share's value is checked later, by `Party.secret_key`.
    """
    shared = group.secret_power(sealed.ephemeral, reading_secret)
    key = _derive_key(group, uuid, route, sealed.ephemeral, shared)
    try:
        share = ChaCha20Poly1305(key).decrypt(_NONCE, b64decode(sealed.box, validate=True), None)
    except InvalidTag, ValueError:
        raise BallotFaultError(
            f"shares/{route[0]}", Shape.BOX_CLOSED_FOR_THIS_TRUSTEE, Shape.ANOTHER_VALUE
        ) from None
    return int.from_bytes(share, "big")


def _derive_key(
    group: Group, uuid: str, route: tuple[int, int], ephemeral: int, shared: int
) -> bytes:
    info = f"thidua share|{group.name}|{uuid}|{route[0]}|{route[1]}|{ephemeral}".encode()
    size = (group.p.bit_length() + 7) // 8
    return HKDF(SHA256(), 32, None, info).derive(shared.to_bytes(size, "big"))
