"""Headers of the tus 1.0 resumable upload protocol, with its creation, checksum, termination and expiration extensions."""

import base64
import binascii
import hashlib
from collections.abc import Mapping
from email.utils import formatdate
from typing import Final, NamedTuple

lazy from starlette.requests import Request

from services.door.admission import NotAdmittedError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape

VERSION: Final = "1.0.0"
CHUNK_TYPE: Final = "application/offset+octet-stream"
ALGORITHMS: Final = ("sha1", "sha256")
"""The algorithms accepted for a chunk's checksum. The hash of the whole file is always SHA-256."""
MAX_HEADER_VALUE: Final = 2**40


class Checksum(NamedTuple):
    """The expected checksum of an uploaded chunk."""

    algorithm: str
    digest: bytes

    def matches(self, digest: bytes) -> bool:
        """Return whether *digest* equals the expected checksum."""
        return self.digest == digest


def response_headers(**extra: object) -> dict[str, str]:
    """Return the tus headers that every response carries, plus the given ones."""
    extra_headers = {name.replace("_", "-"): str(value) for name, value in extra.items()}
    return {"tus-resumable": VERSION, "cache-control": "no-store", **extra_headers}


def options_headers(max_file: int) -> dict[str, str]:
    """Return the headers for an ``OPTIONS`` response, which advertise the server's tus capabilities."""
    return response_headers(
        tus_version=VERSION,
        tus_extension="creation,checksum,termination,expiration",
        tus_max_size=max_file,
        tus_checksum_algorithm=",".join(ALGORITHMS),
    )


def format_expiry(until_ms: int) -> str:
    """Format a timestamp for the ``Upload-Expires`` header."""
    return formatdate(until_ms / 1000, usegmt=True)


def effective_method(request: Request) -> str:
    """Return the request's method, honouring ``X-HTTP-Method-Override`` for proxies that only allow ``POST``."""
    return (request.headers.get("x-http-method-override") or request.method).upper()


def check_version(request_headers: Mapping[str, str]) -> None:
    """Raise an error unless the client uses the supported tus version."""
    if request_headers.get("tus-resumable") != VERSION:
        raise header_error("Tus-Resumable", VERSION, request_headers.get("tus-resumable"))


def parse_integer_header(request_headers: Mapping[str, str], name: str) -> int:
    """Parse a header as a non-negative integer."""
    text = request_headers.get(name.lower(), "")
    if not (text.isascii() and text.isdigit() and int(text[:20]) <= MAX_HEADER_VALUE):
        raise header_error(name, Shape.WHOLE_NUMBER, text)
    return int(text[:20])


def parse_checksum_header(request_headers: Mapping[str, str]) -> Checksum | None:
    """Parse the ``Upload-Checksum`` header, returning ``None`` if it is absent."""
    text = request_headers.get("upload-checksum")
    if text is None:
        return None
    algorithm, _, digest = text.partition(" ")
    try:
        decoded = base64.b64decode(digest, validate=True)
    except ValueError, binascii.Error:
        decoded = b""
    if algorithm not in ALGORITHMS or len(decoded) != hashlib.new(algorithm).digest_size:
        raise header_error("Upload-Checksum", f"{' or '.join(ALGORITHMS)}, then base64", text)
    return Checksum(algorithm, decoded)


def header_error(path: str, expected: str, given: str | None) -> NotAdmittedError:
    """Return the error for an invalid request header."""
    return NotAdmittedError(
        Code.UPLOAD_INVALID, {"path": path, "expected": expected, "given": ascii(given or "")[:64]}
    )
