"""Parsing of HTTP requests to the door: the body (with size and time limits), tokens, preferences and credentials."""

import asyncio
import json
import re
from typing import Final

from starlette.requests import ClientDisconnect
lazy from fastapi import Request

from services.common.access.credentials import read_credentials
from services.door.admission import NotAdmittedError, parse_token
from services.door.limits import ClientCredentials
from thidua.errors import MalformedError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing import parse_payload

BOM: Final = b"\xef\xbb\xbf"
_JSON_FIRST_BYTES: Final = frozenset({b"[", b"{", b'"'})
_FORM_BODY: Final = re.compile(rb"--|[A-Za-z_]{1,40}=[^.]")


async def read_body(request: Request, limit: int, seconds: float) -> bytes:
    """
    Read the request body, raising :class:`NotAdmittedError` if it is too large or arrives too slowly.

    The argument *most* is the size limit in bytes, and *seconds* is the time limit.
    """
    coding = request.headers.get("content-encoding", "identity")
    if coding.lower() != "identity":
        raise NotAdmittedError(
            Code.REQUEST_INVALID,
            {"path": "Content-Encoding", "given": coding[:64], "expected": Shape.NO_COMPRESSION},
        )
    announced = request.headers.get("content-length", "")
    body = bytearray()
    try:
        async with asyncio.timeout(seconds):
            # Reject an oversized Content-Length without waiting for the body.
            _check_size(int(announced) if announced.isdigit() else 0, limit)
            async for chunk in request.stream():
                body += chunk
                _check_size(len(body), limit)
    except TimeoutError, ClientDisconnect:
        raise NotAdmittedError(Code.REQUEST_TOO_SLOW, {"seconds": f"{seconds:g}"}) from None
    return bytes(body)


def _check_size(size: int, limit: int) -> None:
    if size > limit:
        facts: dict[str, object] = {
            "given": Shape.MORE_BYTES_THAN(limit),
            "expected": Shape.BYTES_OR_FEWER(limit),
        }
        raise NotAdmittedError(Code.TOO_LARGE, facts)


def read_tokens(body: bytes, limit: int) -> tuple[list[bytes], bool]:
    """
    Return the JWS tokens in a request body and whether they were sent as a batch.

    Surrounding whitespace and a byte order mark are ignored. Raise :class:`NotAdmittedError` if the body is
    malformed.
    """
    body = body.removeprefix(BOM).strip()
    if body[:1] not in _JSON_FIRST_BYTES:
        if _FORM_BODY.match(body):
            raise _invalid_body_error(Code.JWS_MALFORMED, limit, Shape.FORM)
        return [body], False
    try:
        document = json.loads(body)
    except ValueError, RecursionError:
        raise _invalid_body_error(Code.JSON_INVALID, limit, Shape.NO_JSON) from None
    batch = isinstance(document, list)
    tokens = document if batch else [document]
    if isinstance(document, dict):
        raise _invalid_body_error(Code.JWS_MALFORMED, limit, Shape.OBJECT_THAT_IS_NOT_SIGNED)
    if len(tokens) > limit:
        raise _invalid_body_error(Code.TOO_LARGE, limit, Shape.ARRAY_OF(len(tokens)))
    if not tokens:
        raise _invalid_body_error(Code.JSON_INVALID, limit, Shape.ARRAY_OF(len(tokens)))
    if not all(isinstance(token, str) for token in tokens):
        raise _invalid_body_error(Code.JWS_MALFORMED, limit, Shape.ARRAY_WITH_OTHERS)
    return [token.encode("ascii", "replace") for token in tokens], batch


def _invalid_body_error(code: Code, limit: int, given: str) -> NotAdmittedError:
    expected = Shape.ONE_JWS_OR_ARRAY(limit)
    return NotAdmittedError(code, {"path": "", "given": given, "expected": expected})


def read_preferred_wait(prefer: str | None) -> float:
    """Return the seconds requested by ``Prefer: wait`` (RFC 7240 section 4.3), or 0 if it is absent or invalid."""
    for part in (prefer or "").split(","):
        name, _, value = part.strip().partition("=")
        digits = value.strip()[:4]
        if name.strip().lower() == "wait" and digits.isascii() and digits.isdigit():
            return float(digits)
    return 0.0


def prefers_signed_receipts(prefer: str | None) -> bool:
    """Return whether a ``Prefer`` header asks for each receipt's signed form."""
    return any(part.strip().lower() == "signed" for part in (prefer or "").split(","))


def read_client(request: Request, subject_header: str) -> ClientCredentials:
    """Return the client credentials in a request's headers."""
    subject = request.headers.get(subject_header) if subject_header else None
    return ClientCredentials(read_credentials(request.headers).client_token, subject)


def check_idempotency_key(key: str, token: bytes) -> None:
    """Raise :class:`NotAdmittedError` unless the idempotency *key* is the event's id or hash."""
    # The regular admission check rejects a trial that is not sent as a dry run.
    jws = parse_token(token, allow_trial=True)
    try:
        event_id = parse_payload(jws.payload).get("id")
    except MalformedError:
        # The regular admission check reports the malformed payload.
        return
    if key not in (event_id, jws.hash):
        facts: dict[str, object] = {
            "path": "Idempotency-Key",
            "given": key[:64],
            "expected": event_id if isinstance(event_id, str) else jws.hash,
        }
        raise NotAdmittedError(Code.REQUEST_INVALID, facts, event=jws.hash)
