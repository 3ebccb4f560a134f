"""Private and public keys of the four algorithms an event may be signed with."""

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property, lru_cache
from hashlib import sha256
from typing import Final, TypeAlias, assert_never
from unicodedata import normalize

from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.ec import (
    ECDSA,
    SECP256R1,
    EllipticCurvePrivateKey,
    EllipticCurvePublicKey,
    generate_private_key,
)
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.asymmetric.padding import MGF1, PSS, PKCS1v15
from cryptography.hazmat.primitives.asymmetric.rsa import (
    RSAPrivateKey,
    RSAPublicKey,
)
from cryptography.hazmat.primitives.asymmetric.rsa import (
    generate_private_key as generate_rsa_key,
)
from cryptography.hazmat.primitives.asymmetric.utils import (
    Prehashed,
    decode_dss_signature,
    encode_dss_signature,
)
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
    load_der_public_key,
    load_pem_private_key,
)

from thidua.errors import MalformedError, SignatureError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing.base64url import decode_base64url, encode_base64url

_PrivateKey: TypeAlias = EllipticCurvePrivateKey | Ed25519PrivateKey | RSAPrivateKey
_PublicKey: TypeAlias = EllipticCurvePublicKey | Ed25519PublicKey | RSAPublicKey
_Verifier: TypeAlias = "Callable[[bytes, bytes, bytes | None], None]"


class Algorithm(StrEnum):
    """A JWS signature algorithm. Each key is permanently bound to one."""

    ES256 = "ES256"
    EDDSA = "EdDSA"
    RS256 = "RS256"
    PS256 = "PS256"


_MIN_RSA_BITS: Final = 2048
_MAX_RSA_BITS: Final = 4096
_RSA_EXPONENT: Final = 65537
_MAX_SPKI: Final = 1024

_P256_ORDER: Final = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
_P256_BYTES: Final = 32
# Big-endian bytes of equal length compare as their numbers do.
_P256_HALF: Final = (_P256_ORDER // 2).to_bytes(_P256_BYTES, "big")

_ED25519_PRIME: Final = 2**255 - 19
# The y coordinate of the points of order 8, which completes the list of small-order public keys. A signature
# for such a key can be forged without any private key.
_ED25519_ORDER_8: Final = int.from_bytes(
    bytes.fromhex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"), "little"
)
_ED25519_SMALL: Final = frozenset(
    {0, 1, _ED25519_PRIME - 1, _ED25519_ORDER_8, _ED25519_PRIME - _ED25519_ORDER_8}
)

_ECDSA: Final = ECDSA(SHA256())
_PKCS1: Final = PKCS1v15()
_PSS: Final = PSS(MGF1(SHA256()), SHA256.digest_size)
_SHA256: Final = SHA256()
_ECDSA_OF_DIGEST: Final = ECDSA(Prehashed(SHA256()))
_DIGEST: Final = Prehashed(SHA256())


@dataclass(frozen=True, slots=True)
class VerifyingKey:
    """A public key bound to one algorithm. Equal keys have the same encoding in the log."""

    alg: Algorithm
    spki: str
    _check: _Verifier = field(repr=False, compare=False)

    @staticmethod
    def from_spki(spki: str, alg: Algorithm | str) -> VerifyingKey:
        """
        Load a public key from a DER SubjectPublicKeyInfo encoded as base64url without padding.

        Raise MalformedError unless the key matches *alg*, is strong enough and is canonically encoded, so
        that the same key cannot be registered twice under different encodings.
        """
        return _load_public_key(spki, alg)

    def verify(self, signature: bytes, message: bytes, digest: bytes | None = None) -> None:
        """
        Raise SignatureError unless *signature* is this key's signature over *message*.

        Pass the message's SHA-256 *digest*, if it is already known, to avoid computing it again.
        """
        try:
            self._check(signature, message, digest)
        except InvalidSignature:
            raise SignatureError(
                given=Shape.ANOTHER_SIGNATURE, expected=Shape.SIGNATURE_OVER_THESE_BYTES(self.alg)
            ) from None


@dataclass(frozen=True)
class SigningKey:
    """A private key bound to one algorithm. The key material is excluded from its ``repr``."""

    alg: Algorithm
    _private: _PrivateKey = field(repr=False, compare=False)

    @classmethod
    def generate(cls, alg: Algorithm) -> SigningKey:
        """Generate a new random key for *alg*."""
        match alg:
            case Algorithm.ES256:
                return cls(alg, generate_private_key(SECP256R1()))
            case Algorithm.EDDSA:
                return cls(alg, Ed25519PrivateKey.generate())
            case Algorithm.RS256 | Algorithm.PS256:
                return cls(alg, generate_rsa_key(_RSA_EXPONENT, _MIN_RSA_BITS))
            case _:
                assert_never(alg)

    @classmethod
    def from_pem(
        cls, pem: bytes, alg: Algorithm | None = None, passphrase: str | None = None
    ) -> SigningKey:
        """
        Load a private key from PKCS #8 PEM, decrypting it with *passphrase* if it is encrypted.

        *alg* is needed only for RSA keys that sign with PS256; the default for RSA is RS256. Raise
        MalformedError if the file holds no key for *alg* or the passphrase is wrong.
        """
        # Accented letters have two Unicode forms; all pages and commands normalise passphrases to NFC.
        password = None if passphrase is None else normalize("NFC", passphrase).encode()
        try:
            private = load_pem_private_key(pem, password)
        except ValueError, TypeError, UnsupportedAlgorithm:
            raise _invalid_key_error(
                given=Shape.ANOTHER_FILE, expected=Shape.UNENCRYPTED_PRIVATE_KEY_IN_PEM
            ) from None
        match private:
            case EllipticCurvePrivateKey():
                supported = [Algorithm.ES256]
            case Ed25519PrivateKey():
                supported = [Algorithm.EDDSA]
            case RSAPrivateKey():
                supported = [Algorithm.RS256, Algorithm.PS256]
            case _:
                raise _invalid_key_error(
                    given=Shape.ANOTHER_KIND_OF_KEY, expected=Shape.P_256_ED25519_OR_RSA
                )
        alg = alg or supported[0]
        if alg not in supported:
            raise _invalid_key_error(given=Shape.KEY_FOR(supported[0]), expected=Shape.KEY_FOR(alg))
        key = cls(alg, private)
        _ = key.verifying_key  # loading the public key checks its strength
        return key

    def to_pem(self) -> bytes:
        """Return the key as unencrypted PKCS #8 PEM. Store it so that only its owner can read it."""
        return self._private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())

    @cached_property
    def verifying_key(self) -> VerifyingKey:
        """The corresponding public key."""
        return VerifyingKey.from_spki(
            encode_base64url(_encode_spki(self._private.public_key())), self.alg
        )

    def sign(self, message: bytes) -> bytes:
        """
        Return the signature over *message* in JWS format.

        An ES256 signature is ``r`` followed by ``s``, where ``s`` is normalised to the lower of its two valid
        values.
        """
        match self._private:
            case EllipticCurvePrivateKey() as private:
                r, s = decode_dss_signature(private.sign(message, _ECDSA))
                s = min(s, _P256_ORDER - s)
                return r.to_bytes(_P256_BYTES, "big") + s.to_bytes(_P256_BYTES, "big")
            case Ed25519PrivateKey() as private:
                return private.sign(message)
            case RSAPrivateKey() as private:
                padding = _PKCS1 if self.alg is Algorithm.RS256 else _PSS
                return private.sign(message, padding, _SHA256)
            case _:
                assert_never(self._private)


def _encode_spki(public: _PublicKey) -> bytes:
    return public.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)


def _invalid_key_error(given: str, expected: str) -> MalformedError:
    return MalformedError(Code.KEY_INVALID, "spki", given=given, expected=expected)


@lru_cache(maxsize=4096)
def _load_public_key(spki: str, alg: Algorithm | str) -> VerifyingKey:
    try:
        alg = Algorithm(alg)
    except ValueError:
        raise MalformedError(
            Code.KEY_INVALID, "alg", given=ascii(alg)[:40], expected=", ".join(Algorithm)
        ) from None
    if len(spki) > _MAX_SPKI:
        raise _invalid_key_error(
            given=Shape.CHARACTERS(len(spki)), expected=Shape.AT_MOST_CHARACTERS(_MAX_SPKI)
        )
    try:
        der = decode_base64url(spki)
        public = load_der_public_key(der)
    except ValueError, TypeError, UnsupportedAlgorithm:
        raise _invalid_key_error(given=Shape.OTHER_TEXT, expected=Shape.SPKI_IN_BASE64URL) from None
    check = _build_verifier(public, alg)
    if public.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo) != der:
        raise _invalid_key_error(
            given=Shape.ANOTHER_ENCODING_OF_THE_KEY, expected=Shape.ITS_CANONICAL_DER_ENCODING
        )
    return VerifyingKey(alg, spki, check)


def _build_verifier(public: object, alg: Algorithm) -> _Verifier:
    match public, alg:
        case EllipticCurvePublicKey() as key, Algorithm.ES256 if isinstance(key.curve, SECP256R1):
            return _es256_verifier(key)
        case Ed25519PublicKey() as key, Algorithm.EDDSA:
            y = int.from_bytes(key.public_bytes_raw(), "little") & (2**255 - 1)
            if y in _ED25519_SMALL or y >= _ED25519_PRIME:
                raise _invalid_key_error(
                    given=Shape.ED25519_POINT_OF_SMALL_ORDER, expected=Shape.HONESTLY_MADE_KEY
                )
            return _eddsa_verifier(key)
        case RSAPublicKey() as key, Algorithm.RS256 | Algorithm.PS256:
            if not _MIN_RSA_BITS <= key.key_size <= _MAX_RSA_BITS:
                raise _invalid_key_error(
                    given=Shape.RSA_WITH_BITS(key.key_size),
                    expected=Shape.BITS_BETWEEN(_MIN_RSA_BITS, _MAX_RSA_BITS),
                )
            if key.public_numbers().e != _RSA_EXPONENT:
                raise _invalid_key_error(
                    given=Shape.ANOTHER_RSA_EXPONENT, expected=str(_RSA_EXPONENT)
                )
            return _rsa_verifier(key, _PKCS1 if alg is Algorithm.RS256 else _PSS)
        case _:
            raise _invalid_key_error(given=Shape.ANOTHER_KIND_OF_KEY, expected=Shape.KEY_FOR(alg))


def _es256_verifier(key: EllipticCurvePublicKey) -> _Verifier:
    def verify_signature(signature: bytes, message: bytes, digest: bytes | None) -> None:
        if len(signature) != 2 * _P256_BYTES:
            raise SignatureError(given=Shape.BYTES(len(signature)), expected=Shape.R_AND_S)
        r, s = signature[:_P256_BYTES], signature[_P256_BYTES:]
        if s > _P256_HALF:
            raise SignatureError(given=Shape.HIGH_S, expected=Shape.LOW_S)
        key.verify(_encode_ecdsa_der(r, s), digest or sha256(message).digest(), _ECDSA_OF_DIGEST)

    return verify_signature


def _encode_ecdsa_der(r: bytes, s: bytes) -> bytes:
    """Encode an ECDSA signature as DER, given ``r`` and a low ``s``."""
    if not (r[0] and s[0]):
        return encode_dss_signature(int.from_bytes(r, "big"), int.from_bytes(s, "big"))
    # Fast path without leading zero bytes. If the high bit of r is set, DER needs a zero byte to keep it
    # positive.
    if r[0] < 0x80:  # noqa: PLR2004 - the high bit
        return b"0D\x02 %b\x02 %b" % (r, s)
    return b"0E\x02!\0%b\x02 %b" % (r, s)


def _eddsa_verifier(key: Ed25519PublicKey) -> _Verifier:
    def verify_signature(signature: bytes, message: bytes, _digest: bytes | None) -> None:
        key.verify(signature, message)

    return verify_signature


def _rsa_verifier(key: RSAPublicKey, padding: PKCS1v15 | PSS) -> _Verifier:
    def verify_signature(signature: bytes, message: bytes, digest: bytes | None) -> None:
        key.verify(signature, digest or sha256(message).digest(), padding, _DIGEST)

    return verify_signature
