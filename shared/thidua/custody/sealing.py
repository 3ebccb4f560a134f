"""Passphrase encryption of secrets, with Argon2id (RFC 9106) for key derivation and ChaCha20-Poly1305 (RFC 8439)."""

import json
import unicodedata
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Final, Literal, cast

from cryptography.exceptions import InvalidTag, UnsupportedAlgorithm
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.kdf.argon2 import Argon2id
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

from thidua.errors import MalformedError, RejectError
from thidua.language import both, concat
from thidua.signing.base64url import decode_base64url, encode_base64url
from thidua.signing.strict_json import parse_payload

SHORTEST: Final = 12
"""The minimum length of a passphrase in characters, about four words."""
_KEY_BYTES: Final = 32
_SALT_BYTES: Final = 16
_NONCE_BYTES: Final = 12
_MAX_MEMORY_KIB: Final = 1024 * 1024
_MAX_ROUNDS: Final = 64
_FILE_FIELDS: Final = (
    "v",
    "what",
    "kdf",
    "memory_kib",
    "rounds",
    "lanes",
    "salt",
    "nonce",
    "sealed",
)


class WrongPassphraseError(RejectError):
    """The passphrase is wrong or the encrypted file was modified; the two cases cannot be distinguished."""

    remedy = both(
        "Gõ lại câu mật khẩu; không ai lấy lại được nó. Nếu đã mất, dùng bản giấy trong phong bì niêm.",
        "Type it again; nobody can recover it. If it is lost, use the sealed paper copy.",
    )

    def __init__(self, what: str) -> None:
        super().__init__(
            concat(
                what,
                ": ",
                both(
                    "sai câu mật khẩu, hoặc tệp đã bị sửa",
                    "wrong passphrase, or the file was changed",
                ),
            )
        )


class ShortPassphraseError(RejectError):
    """A new passphrase is too short to protect a secret for years."""

    remedy = both(
        "Nên dùng bốn từ trở lên, không phải tên hay ngày sinh.",
        "Use at least four words, and avoid names and birthdays.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                f"câu mật khẩu phải có ít nhất {SHORTEST} ký tự",
                f"a passphrase must have at least {SHORTEST} characters",
            )
        )


class SealedFormError(RejectError):
    """The data is not an encrypted secret of the expected kind."""

    remedy = both(
        "Tệp này không do lệnh thidua tạo ra, hoặc đã hỏng.",
        "The file is damaged or was not created by thidua.",
    )

    def __init__(self, path: str, expected: str) -> None:
        super().__init__(concat(f"{path}: ", both("cần", "expected"), " ", expected))
        self.path = path


@dataclass(frozen=True, slots=True)
class Cost:
    """
    The key derivation parameters, which set the cost of guessing a passphrase.

    ``argon2id`` with 64 MiB and three passes is the second recommendation of RFC 9106 section 4. ``scrypt``
    (RFC 7914), with the same memory, is the fallback where OpenSSL is older than 3.2 and lacks Argon2.
    """

    kdf: Literal["argon2id", "scrypt"] = "argon2id"
    memory_kib: int = 64 * 1024
    rounds: int = 3
    lanes: int = 4

    def key(self, passphrase: str, salt: bytes) -> bytes:
        """Derive the encryption key from *passphrase*; raise ``UnsupportedAlgorithm`` if Argon2id is unavailable."""
        raw = unicodedata.normalize("NFC", passphrase).encode()
        if self.kdf == "argon2id":
            argon = Argon2id(
                salt=salt,
                length=_KEY_BYTES,
                iterations=self.rounds,
                lanes=self.lanes,
                memory_cost=self.memory_kib,
            )
            return argon.derive(raw)
        # With r = 8, scrypt uses n KiB of memory.
        return Scrypt(salt=salt, length=_KEY_BYTES, n=self.memory_kib, r=8, p=self.rounds).derive(
            raw
        )


STRONG: Final = Cost()


def seal(
    secret: bytes,
    passphrase: str,
    what: str,
    draw: Callable[[int], bytes],
    cost: Cost = STRONG,
) -> bytes:
    """
    Encrypt *secret* with *passphrase* and return the file content; *what* is a public label for the kind of secret.

    *draw* returns the requested number of random bytes (``secrets.token_bytes``). Raise
    :class:`ShortPassphraseError` if the passphrase is too short.
    """
    if len(unicodedata.normalize("NFC", passphrase)) < SHORTEST:
        raise ShortPassphraseError
    salt, nonce = draw(_SALT_BYTES), draw(_NONCE_BYTES)
    try:
        key = cost.key(passphrase, salt)
    except UnsupportedAlgorithm:
        cost = Cost("scrypt", cost.memory_kib, 1, 1)
        key = cost.key(passphrase, salt)
    header = {
        "v": 1,
        "what": what,
        "kdf": cost.kdf,
        "memory_kib": cost.memory_kib,
        "rounds": cost.rounds,
        "lanes": cost.lanes,
        "salt": encode_base64url(salt),
        "nonce": encode_base64url(nonce),
    }
    sealed = ChaCha20Poly1305(key).encrypt(nonce, secret, _compact_json(header))
    return _compact_json({**header, "sealed": encode_base64url(sealed)}) + b"\n"


def unseal(raw: bytes, passphrase: str, what: str) -> bytes:
    """
    Decrypt file content that :func:`seal` produced with the label *what*.

    Raise :class:`SealedFormError` for any other content, or :class:`WrongPassphraseError`.
    """
    header, sealed = _parse_sealed_file(raw, what)
    cost = Cost(
        cast("Literal['argon2id', 'scrypt']", header["kdf"]),
        header["memory_kib"],
        header["rounds"],
        header["lanes"],
    )
    try:
        key = cost.key(passphrase, decode_base64url(header["salt"]))
        nonce = decode_base64url(header["nonce"])
        return ChaCha20Poly1305(key).decrypt(nonce, sealed, _compact_json(header))
    except InvalidTag:
        raise WrongPassphraseError(what) from None
    except UnsupportedAlgorithm:
        raise SealedFormError(
            "kdf", both("máy có Argon2id (OpenSSL từ 3.2)", "a machine with Argon2id")
        ) from None


def _parse_sealed_file(raw: bytes, what: str) -> tuple[dict[str, Any], bytes]:
    try:
        document = parse_payload(raw.strip())
    except MalformedError as error:
        raise SealedFormError(what, f"JSON; {error.expected}") from None
    if tuple(document) != _FILE_FIELDS or document["v"] != 1:
        raise SealedFormError(what, f"v = 1, {', '.join(_FILE_FIELDS[1:])}")
    if document["what"] != what:
        raise SealedFormError("what", what)
    if document["kdf"] not in ("argon2id", "scrypt"):
        raise SealedFormError("kdf", "argon2id | scrypt")
    lanes = _integer_in_range(document, "lanes", 1, _MAX_ROUNDS)
    _integer_in_range(document, "rounds", 1, _MAX_ROUNDS)
    memory = _integer_in_range(document, "memory_kib", 8 * lanes, _MAX_MEMORY_KIB)
    if document["kdf"] == "scrypt" and memory & (memory - 1):
        raise SealedFormError("memory_kib", "a power of two")
    for name, length in (("salt", _SALT_BYTES), ("nonce", _NONCE_BYTES), ("sealed", None)):
        _check_base64url_field(document, name, length)
    return {name: document[name] for name in _FILE_FIELDS[:-1]}, decode_base64url(
        document["sealed"]
    )


def _integer_in_range(document: dict[str, Any], name: str, minimum: int, maximum: int) -> int:
    value = document[name]
    if type(value) is not int or not minimum <= value <= maximum:
        raise SealedFormError(name, f"{minimum} to {maximum}")
    return value


def _check_base64url_field(document: dict[str, Any], name: str, length: int | None) -> None:
    try:
        decoded = decode_base64url(document[name])
    except ValueError, TypeError, AttributeError:
        raise SealedFormError(name, "base64url") from None
    if length is not None and len(decoded) != length:
        raise SealedFormError(name, f"{length} bytes")


def _compact_json(document: dict[str, Any]) -> bytes:
    return json.dumps(document, ensure_ascii=False, separators=(",", ":")).encode()
