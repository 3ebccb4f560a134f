"""
Signed events as compact JWS (RFC 7515).

`parse_jws` turns received bytes into a `ParsedJws` and trusts nothing in them. Only `ParsedJws.verify` with a
registered key proves who signed the payload. The algorithm always comes from the registered key, never from the
message.
"""

from __future__ import annotations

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
    "believe_jws",
    "check_possession",
    "event_hash",
    "parse_jws",
    "parse_payload",
    "payload_of",
    "possession_message",
    "possession_proof",
    "sign",
]

TYP: Final = "thidua-event+jws"

_DOT: Final = ord(".")
_MAX_HEADER: Final = 512
_MAX_QUOTE: Final = 80
_MEMBERS: Final = frozenset({"alg", "kid", "typ"})
_KID: Final = re.compile(r"[A-Za-z0-9._/-]{1,64}")


def event_hash(signing_input: bytes) -> str:
    """
    The hash that identifies an event: base64url SHA-256 of its ASCII ``header.payload``.

    The signature is left out, because one event can have many valid signatures.
    """
    return encode_base64url(hashlib.sha256(signing_input).digest())


EMPTY_HASH: Final = event_hash(b"")
"""``prev`` of the first event of a chain."""


class _Header(NamedTuple):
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
        """Returns if *key* signed this event with its own algorithm; raises SignatureError if not."""
        if self.alg is not key.alg:
            raise SignatureError(given=f"alg {self.alg}", expected=Shape.REGISTERED_ALG(key.alg))
        key.verify(self.signature, self.signing_input, self.digest)


def sign(payload: bytes, key: SigningKey, kid: str, typ: str = TYP) -> str:
    """
    *payload* signed as compact JWS under the key name *kid*; its bytes are not changed.

    *typ* prevents that a signature for one purpose is used for another (RFC 8725 section 3.11).
    """
    if not _KID.fullmatch(kid):
        raise MalformedError(
            Code.HEADER_INVALID, "header/kid", given=_quoted(kid), expected=_KID.pattern
        )
    signing_input = f"{header_of(key.alg, kid, typ)}.{encode_base64url(payload)}"
    token = f"{signing_input}.{encode_base64url(key.sign(signing_input.encode()))}"
    _bound(len(token))
    return token


def header_of(alg: str, kid: str, typ: str = TYP) -> str:
    """What every token that :func:`sign` makes with this key begins with."""
    header = json.dumps({"alg": alg, "kid": kid, "typ": typ}, separators=(",", ":"))
    return encode_base64url(header.encode())


def parse_jws(token: bytes | str, typ: str = TYP) -> ParsedJws:
    """
    The parts of a compact JWS whose header says that it is a *typ*.

    Raises MalformedError, and nothing else, for anything but three canonical base64url parts of
    at most 64,000 bytes whose header has exactly ``alg``, ``kid`` and ``typ``.
    """
    _bound(len(token))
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
    alg, kid = _header(header, typ)
    digest = hashlib.sha256(signing_input).digest()
    return ParsedJws(
        alg,
        kid,
        _decoded(payload, "payload"),
        signing_input,
        _decoded(signature, "signature"),
        digest,
        encode_base64url(digest),
    )


def believe_jws(token: bytes) -> tuple[str, str, bytes]:
    """
    The key's name, the event hash and the payload of a token that :func:`parse_jws` has accepted before.

    The signature is not read. Raises MalformedError as that function does.
    """
    signing_input = token[: token.rfind(b".")]
    header, _, payload = signing_input.partition(b".")
    try:
        return _header(header, TYP).kid, event_hash(signing_input), decode_base64url(payload)
    except (MalformedError, ValueError):
        parse_jws(token)
        raise


def payload_of(token: bytes) -> bytes:
    """The payload of a token that :func:`parse_jws` accepts. The header and the signature are not read."""
    return _decoded(token.partition(b".")[2].partition(b".")[0], "payload")


def possession_message(origin: str, kid: str, spki: str) -> bytes:
    """The bytes that a new key signs to prove that its owner holds it; valid for this log and name only."""
    return f"thidua-key-possession\n{origin}\n{kid}\n{spki}".encode()


def possession_proof(key: SigningKey, origin: str, kid: str) -> str:
    """The proof of possession (base64url) that goes into ``key-registered`` and ``key-rotated``."""
    message = possession_message(origin, kid, key.verifying_key.spki)
    return encode_base64url(key.sign(message))


def check_possession(proof: str, key: VerifyingKey, origin: str, kid: str) -> None:
    """Returns if *proof* was made by *key* for *origin* and *kid*; raises SignatureError if not."""
    try:
        signature = decode_base64url(proof)
    except ValueError:
        raise SignatureError(given=Shape.OTHER_TEXT, expected=Shape.CANONICAL_BASE64URL) from None
    key.verify(signature, possession_message(origin, kid, key.spki))


def _bound(size: int) -> None:
    if size > MAX_TOKEN_BYTES:
        raise MalformedError(
            Code.TOO_LARGE,
            "",
            given=Shape.BYTES(size),
            expected=Shape.AT_MOST_BYTES(MAX_TOKEN_BYTES),
        )


def _decoded(segment: bytes, path: str) -> bytes:
    try:
        return decode_base64url(segment)
    except ValueError:
        raise _malformed(path) from None


def _malformed(path: str) -> MalformedError:
    return MalformedError(
        Code.JWS_MALFORMED, path, given=Shape.OTHER_TEXT, expected=Shape.BASE64URL_WITHOUT_PADDING
    )


# A publisher's header is always the same, so it is cached; headers that fail are not.
@lru_cache(maxsize=4096)
def _header(segment: bytes, wanted: str) -> _Header:
    if len(segment) > _MAX_HEADER:
        raise _bad_header(
            member="",
            given=Shape.CHARACTERS(len(segment)),
            expected=Shape.AT_MOST_CHARACTERS(_MAX_HEADER),
        )
    text = _decoded(segment, "header")
    try:
        members = parse_payload(text)
    except MalformedError as error:
        if error.code is Code.JSON_INVALID:
            raise _bad_header(member="", given=error.given, expected=error.expected) from None
        raise MalformedError(
            error.code,
            f"header/{error.path}".rstrip("/"),
            given=error.given,
            expected=error.expected,
        ) from None
    if members.keys() != _MEMBERS:
        raise _bad_header(
            member="", given=_quoted(", ".join(sorted(members))), expected=Shape.EXACTLY_ALG_KID_TYP
        )
    alg, kid, typ = members["alg"], members["kid"], members["typ"]
    if typ != wanted:
        raise _bad_header(member="typ", given=_quoted(typ), expected=wanted)
    if not isinstance(kid, str) or not _KID.fullmatch(kid):
        raise _bad_header(member="kid", given=_quoted(kid), expected=_KID.pattern)
    if not isinstance(alg, str) or alg not in _ALGORITHMS:
        raise _bad_header(member="alg", given=_quoted(alg), expected=", ".join(_ALGORITHMS))
    return _Header(_ALGORITHMS[alg], kid)


_ALGORITHMS: Final = {str(alg): alg for alg in Algorithm}


def _bad_header(member: str, given: str, expected: str) -> MalformedError:
    return MalformedError(
        Code.HEADER_INVALID, f"header/{member}".rstrip("/"), given=given, expected=expected
    )


def _quoted(value: object) -> str:
    """What a stranger wrote, harmless and short enough for a message."""
    shown = ascii(value)
    return shown if len(shown) <= _MAX_QUOTE else f"{shown[: _MAX_QUOTE - 1]}…"
