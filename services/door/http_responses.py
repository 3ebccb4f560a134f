"""The construction of the door's HTTP responses: media types, retry delays and ETags."""

import json
from collections.abc import Mapping
from hashlib import sha256
from typing import Any, Final

from fastapi import Response

from services.door.openapi import (
    PROBLEM,
)
from services.door.responses import RETRY_SECONDS
from thidua.signing.base64url import encode_base64url

ACCEPTED: Final = 202


def json_response(
    status: int, document: Mapping[str, Any], headers: Mapping[str, str] | None = None
) -> Response:
    """Build a JSON response, using the problem details media type for an error status."""
    all_headers = dict(headers or {})
    if status in (ACCEPTED, 429, 503):
        all_headers["retry-after"] = str(document.get("facts", {}).get("seconds", RETRY_SECONDS))
    if status == 401:  # noqa: PLR2004 - Unauthorized
        all_headers["www-authenticate"] = 'Bearer realm="thidua"'
    media = PROBLEM if status >= 400 else "application/json"  # noqa: PLR2004 - the lowest error status
    return Response(encode_json(document), status, all_headers, media)


def encode_json(document: Mapping[str, Any]) -> bytes:
    return json.dumps(document, ensure_ascii=False, separators=(",", ":")).encode()


def response_with_etag(
    body: bytes, media: str, if_none_match: str | None, headers: Mapping[str, str]
) -> Response:
    """Build a response with an ETag, or a 304 response if the client already has this body."""
    tag = f'"{encode_base64url(sha256(body).digest()[:16])}"'
    all_headers = {**headers, "etag": tag, "cache-control": "no-cache"}
    client_tags = {etag.strip().removeprefix("W/") for etag in (if_none_match or "").split(",")}
    if client_tags & {tag, "*"}:
        return Response(status_code=304, headers=all_headers)
    return Response(body, 200, all_headers, media)
