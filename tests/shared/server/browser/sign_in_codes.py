"""A second implementation of sign-in codes, on ``cryptography``, that follows the browser scripts' README."""

from base64 import urlsafe_b64encode
from typing import Final

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
)

from thidua.signing import SigningKey

ORDER: Final = ec.SECP256R1().group_order


def code_of(secret: bytes) -> str:
    numbers = (int.from_bytes(secret[at : at + 2]) for at in range(0, 16, 2))
    return "-".join(f"{13 * number + index:06}" for index, number in enumerate(numbers))


def secret_of(code: str) -> bytes:
    return b"".join((int(group) // 13).to_bytes(2) for group in code.split("-"))


def derive_key(code: str, root: str, number: int) -> ec.EllipticCurvePrivateKey:
    hkdf = HKDF(SHA256(), 48, root.encode(), f"thidua-sign-in-1 ES256 {number}".encode())
    scalar = int.from_bytes(hkdf.derive(secret_of(code))) % (ORDER - 1) + 1
    return ec.derive_private_key(scalar, ec.SECP256R1())


def signing_key(code: str, root: str, number: int) -> SigningKey:
    key = derive_key(code, root, number)
    return SigningKey.from_pem(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))


def spki_of(key: ec.EllipticCurvePrivateKey) -> str:
    der = key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    return urlsafe_b64encode(der).decode().rstrip("=")
