"""
Signed events as compact JWS (RFC 7515).

`parse_jws` turns received bytes into a `ParsedJws` and trusts nothing in them. Only `ParsedJws.verify` with a
registered key proves who signed the payload. The algorithm always comes from the registered key, never from the
message.
"""

import hashlib
import json
import re
from functools import lru_cache
from typing import Final, NamedTuple

from thidua.errors import MalformedError, SignatureError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing.base64url import decode_base64url, encode_base64url
from thidua.signing.keys import Algorithm, SigningKey, VerifyingKey
from thidua.signing.strict_json import MAX_BYTES as MAX_TOKEN_BYTES
from thidua.signing.strict_json import parse_payload

__all__ = [
    "EMPTY_HASH",
    "MAX_TOKEN_BYTES",
    "TYP",
    "Algorithm",
    "ParsedJws",
    "SigningKey",
    "VerifyingKey",
    "check_possession",
    "event_hash",
    "parse_jws",
    "parse_payload",
    "payload_of",
    "possession_message",
    "possession_proof",
    "read_accepted_jws",
    "sign",
]

TYP: Final = "thidua-event+jws"

_DOT: Final = ord(".")
_MAX_HEADER: Final = 512
_MAX_QUOTE: Final = 80
_HEADER_FIELDS: Final = frozenset({"alg", "kid", "typ"})
_KID: Final = re.compile(r"[A-Za-z0-9._/-]{1,64}")


def event_hash(signing_input: bytes) -> str:
    """
    Return the hash that identifies an event: the base64url SHA-256 of its ASCII ``header.payload``.

    The signature is left out, because one event can have many valid signatures.
    """
    return encode_base64url(hashlib.sha256(signing_input).digest())


EMPTY_HASH: Final = event_hash(b"")
"""The ``prev`` value of the first event in a chain."""


class _JwsHeader(NamedTuple):
    alg: Algorithm
    kid: str


class ParsedJws(NamedTuple):
    """A well-formed signed event. Its signature is unchecked until `verify` returns."""

    alg: Algorithm
    kid: str
    payload: bytes
    signing_input: bytes
    signature: bytes
    digest: bytes
    hash: str

    def verify(self, key: VerifyingKey) -> None:
        """Raise SignatureError unless *key* signed this event using the key's registered algorithm."""
        if self.alg is not key.alg:
            raise SignatureError(given=f"alg {self.alg}", expected=Shape.REGISTERED_ALG(key.alg))
        key.verify(self.signature, self.signing_input, self.digest)


def sign(payload: bytes, key: SigningKey, kid: str, typ: str = TYP) -> str:
    """
    Sign *payload*, unchanged, and return a compact JWS with the key id *kid*.

    *typ* prevents a signature made for one purpose from being used for another (RFC 8725 section 3.11).
    """
    if not _KID.fullmatch(kid):
        raise MalformedError(
            Code.HEADER_INVALID, "header/kid", given=_safe_repr(kid), expected=_KID.pattern
        )
    signing_input = f"{header_of(key.alg, kid, typ)}.{encode_base64url(payload)}"
    token = f"{signing_input}.{encode_base64url(key.sign(signing_input.encode()))}"
    _check_size(len(token))
    return token


def header_of(alg: str, kid: str, typ: str = TYP) -> str:
    """Return the encoded JWS header with which :func:`sign` begins every token for this key."""
    header = json.dumps({"alg": alg, "kid": kid, "typ": typ}, separators=(",", ":"))
    return encode_base64url(header.encode())


def parse_jws(token: bytes | str, typ: str = TYP) -> ParsedJws:
    """
    Parse a compact JWS of type *typ* without verifying its signature.

    The token must consist of three canonical base64url parts, total at most 64,000 bytes, and have exactly
    the header fields ``alg``, ``kid`` and ``typ``. Anything else raises MalformedError, and no other
    exception.
    """
    _check_size(len(token))
    raw = token.encode("ascii", "replace") if isinstance(token, str) else bytes(token)
    signing_input, _, signature = raw.rpartition(b".")
    header, dot, payload = signing_input.partition(b".")
    if not dot or _DOT in payload:
        raise MalformedError(
            Code.JWS_MALFORMED,
            "",
            given=Shape.DOTS(raw.count(b".")),
            expected=Shape.THREE_PARTS_AND_TWO_DOTS,
        )
    alg, kid = _parse_header(header, typ)
    digest = hashlib.sha256(signing_input).digest()
    return ParsedJws(
        alg,
        kid,
        _decode_segment(payload, "payload"),
        signing_input,
        _decode_segment(signature, "signature"),
        digest,
        encode_base64url(digest),
    )


def read_accepted_jws(token: bytes) -> tuple[str, str, bytes]:
    """
    Return the key id, event hash and payload of a JWS that :func:`parse_jws` has already accepted.

    The signature is ignored. Raise MalformedError if the token is malformed.
    """
    signing_input = token[: token.rfind(b".")]
    header, _, payload = signing_input.partition(b".")
    try:
        return _parse_header(header, TYP).kid, event_hash(signing_input), decode_base64url(payload)
    except MalformedError, ValueError:
        parse_jws(token)
        raise


def payload_of(token: bytes) -> bytes:
    """Return the payload of a token that :func:`parse_jws` accepts, without reading its header or signature."""
    return _decode_segment(token.partition(b".")[2].partition(b".")[0], "payload")


def possession_message(origin: str, kid: str, spki: str) -> bytes:
    """
    Return the message that the holder of a new key signs to prove possession of the private key.

    The message names the log and the key id, so the proof cannot be reused elsewhere.
    """
    return f"thidua-key-possession\n{origin}\n{kid}\n{spki}".encode()


def possession_proof(key: SigningKey, origin: str, kid: str) -> str:
    """Return the base64url proof of possession for a ``key-registered`` or ``key-rotated`` event."""
    message = possession_message(origin, kid, key.verifying_key.spki)
    return encode_base64url(key.sign(message))


def check_possession(proof: str, key: VerifyingKey, origin: str, kid: str) -> None:
    """Raise SignatureError unless the proof shows possession of the private key, for the given log name and key id."""
    try:
        signature = decode_base64url(proof)
    except ValueError:
        raise SignatureError(given=Shape.OTHER_TEXT, expected=Shape.CANONICAL_BASE64URL) from None
    key.verify(signature, possession_message(origin, kid, key.spki))


def _check_size(size: int) -> None:
    if size > MAX_TOKEN_BYTES:
        raise MalformedError(
            Code.TOO_LARGE,
            "",
            given=Shape.BYTES(size),
            expected=Shape.AT_MOST_BYTES(MAX_TOKEN_BYTES),
        )


def _decode_segment(segment: bytes, path: str) -> bytes:
    try:
        return decode_base64url(segment)
    except ValueError:
        raise _encoding_error(path) from None


def _encoding_error(path: str) -> MalformedError:
    return MalformedError(
        Code.JWS_MALFORMED, path, given=Shape.OTHER_TEXT, expected=Shape.BASE64URL_WITHOUT_PADDING
    )


# A publisher's header is always the same, so it is cached; headers that fail are not.
@lru_cache(maxsize=4096)
def _parse_header(segment: bytes, expected_typ: str) -> _JwsHeader:
    if len(segment) > _MAX_HEADER:
        raise _header_error(
            field="",
            given=Shape.CHARACTERS(len(segment)),
            expected=Shape.AT_MOST_CHARACTERS(_MAX_HEADER),
        )
    text = _decode_segment(segment, "header")
    try:
        fields = parse_payload(text)
    except MalformedError as error:
        if error.code is Code.JSON_INVALID:
            raise _header_error(field="", given=error.given, expected=error.expected) from None
        raise MalformedError(
            error.code,
            f"header/{error.path}".rstrip("/"),
            given=error.given,
            expected=error.expected,
        ) from None
    if fields.keys() != _HEADER_FIELDS:
        raise _header_error(
            field="",
            given=_safe_repr(", ".join(sorted(fields))),
            expected=Shape.EXACTLY_ALG_KID_TYP,
        )
    alg, kid, typ = fields["alg"], fields["kid"], fields["typ"]
    if typ != expected_typ:
        raise _header_error(field="typ", given=_safe_repr(typ), expected=expected_typ)
    if not isinstance(kid, str) or not _KID.fullmatch(kid):
        raise _header_error(field="kid", given=_safe_repr(kid), expected=_KID.pattern)
    if not isinstance(alg, str) or alg not in _ALGORITHMS:
        raise _header_error(field="alg", given=_safe_repr(alg), expected=", ".join(_ALGORITHMS))
    return _JwsHeader(_ALGORITHMS[alg], kid)


_ALGORITHMS: Final = {str(alg): alg for alg in Algorithm}


def _header_error(field: str, given: str, expected: str) -> MalformedError:
    return MalformedError(
        Code.HEADER_INVALID, f"header/{field}".rstrip("/"), given=given, expected=expected
    )


def _safe_repr(value: object) -> str:
    """Return an untrusted value escaped and truncated for use in an error message."""
    shown = ascii(value)
    return shown if len(shown) <= _MAX_QUOTE else f"{shown[: _MAX_QUOTE - 1]}…"
