"""Signed events: keys, compact JWS, strict JSON parsing and base64url."""

from thidua.signing.jws import (
    EMPTY_HASH,
    MAX_TOKEN_BYTES,
    TYP,
    Algorithm,
    ParsedJws,
    SigningKey,
    VerifyingKey,
    check_possession,
    event_hash,
    header_of,
    parse_jws,
    parse_payload,
    payload_of,
    possession_message,
    possession_proof,
    sign,
)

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
    "header_of",
    "parse_jws",
    "parse_payload",
    "payload_of",
    "possession_message",
    "possession_proof",
    "sign",
]
