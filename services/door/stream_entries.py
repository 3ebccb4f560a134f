"""
The signed event in an entry of a publisher's stream: the field ``e``, or else the body of FastStream's envelope.

FastStream's own parser is not used, because it follows any offset and parses JSON of any size. Of the headers
only ``traceparent`` is read, so that ``reply_to`` cannot make the door write to another stream.
"""

import json
import struct
from collections.abc import Mapping
from typing import Final, NamedTuple

from services.door.admission import UnverifiedError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing.jws import MAX_TOKEN_BYTES
from thidua_server.service.in_order import TRACEPARENT

EVENT_FIELD: Final = b"e"
ENVELOPE_FIELD: Final = b"__data__"
MAX_HEADER_BYTES: Final = 4096

_BINARY_MAGIC: Final = b"\x89BIN\r\n\x1a\n"
_BINARY_VERSION: Final = 1
_BINARY_PREFIX: Final = struct.Struct(">8sHII")
"""The magic bytes, the version, the offset of the headers and the offset of the body."""
_LENGTH_BYTES: Final = 2
"""The size of the number of headers, and of the length before each name and value."""


class StreamEvent(NamedTuple):
    """An unverified JWS and the publisher's trace context, which may be empty."""

    token: bytes
    traceparent: bytes


def read_stream_event(fields: Mapping[bytes, bytes]) -> StreamEvent:
    """Return the JWS of a stream entry. Raise :class:`UnverifiedError`, and nothing else, if it has none."""
    if EVENT_FIELD in fields:
        return StreamEvent(fields[EVENT_FIELD], fields.get(TRACEPARENT, b""))
    if ENVELOPE_FIELD not in fields:
        raise _malformed_error(Shape.NEITHER_FIELD)
    body, traceparent = _open_envelope(fields[ENVELOPE_FIELD])
    if body.startswith(b"{"):
        raise _malformed_error(Shape.OBJECT_THAT_IS_NOT_SIGNED)
    # A JSON serialiser quotes the JWS, which has no character that needs an escape.
    if body.startswith(b'"') and body.endswith(b'"'):
        body = body[1:-1]
    return StreamEvent(body, fields.get(TRACEPARENT, traceparent))


def _open_envelope(envelope: bytes) -> tuple[bytes, bytes]:
    """Return the body and the ``traceparent``. As in FastStream, a value of neither format is itself the body."""
    if envelope.startswith(_BINARY_MAGIC):
        return _open_binary_envelope(envelope)
    if envelope.startswith(b"{"):
        return _open_json_envelope(envelope)
    return envelope, b""


def _open_binary_envelope(envelope: bytes) -> tuple[bytes, bytes]:
    if len(envelope) < _BINARY_PREFIX.size:
        raise _malformed_error(Shape.DAMAGED_ENVELOPE)
    _, version, headers_start, body_start = _BINARY_PREFIX.unpack_from(envelope)
    if version != _BINARY_VERSION:
        raise _malformed_error(Shape.ENVELOPE_OF_VERSION(version))
    first_header = headers_start + _LENGTH_BYTES
    if headers_start != _BINARY_PREFIX.size or not first_header <= body_start <= len(envelope):
        raise _malformed_error(Shape.DAMAGED_ENVELOPE)
    _check_header_size(body_start - first_header)
    return envelope[body_start:], _find_traceparent(envelope[first_header:body_start])


def _find_traceparent(headers: bytes) -> bytes:
    """
    Return the ``traceparent`` among binary headers, or nothing.

    A wrong length is no reason to refuse the event: FastStream 0.7.8 writes a text's length in characters
    instead of bytes, so it garbles the headers that follow a Vietnamese one.
    """
    texts = []
    offset = 0
    while offset < len(headers):
        start = offset + _LENGTH_BYTES
        offset = start + int.from_bytes(headers[offset:start], "big")
        texts.append(headers[start:offset])
    return dict(zip(texts[::2], texts[1::2], strict=False)).get(TRACEPARENT, b"")


def _open_json_envelope(envelope: bytes) -> tuple[bytes, bytes]:
    """Open the envelope that FastStream wrote by default before version 0.6."""
    # JSON does not say where the headers end, so only the whole can be limited before it is parsed.
    limit = MAX_TOKEN_BYTES + MAX_HEADER_BYTES
    if len(envelope) > limit:
        raise _too_large_error(Shape.BYTES(len(envelope)), limit)
    try:
        document = json.loads(envelope)
    except ValueError, RecursionError:
        raise _malformed_error(Shape.DAMAGED_ENVELOPE) from None
    if not isinstance(document.get("data"), str):
        raise _malformed_error(Shape.OBJECT_THAT_IS_NOT_SIGNED)
    body = document["data"].encode(errors="replace")
    _check_header_size(len(envelope) - len(body))
    match document:
        case {"headers": {"traceparent": str(traceparent)}}:
            return body, traceparent.encode(errors="replace")
        case _:
            return body, b""


def _check_header_size(size: int) -> None:
    if size > MAX_HEADER_BYTES:
        raise _too_large_error(Shape.BYTES_OF_HEADERS(size), MAX_HEADER_BYTES)


def _too_large_error(given: str, limit: int) -> UnverifiedError:
    facts: dict[str, object] = {"path": "", "given": given, "expected": Shape.AT_MOST_BYTES(limit)}
    return UnverifiedError(Code.TOO_LARGE, facts)


def _malformed_error(given: str) -> UnverifiedError:
    facts: dict[str, object] = {"path": "", "given": given, "expected": Shape.JWS_IN_STREAM_ENTRY}
    return UnverifiedError(Code.JWS_MALFORMED, facts)
