"""The checks of a signed statement that authorises a request. These are pure functions of the key and the time."""

import hashlib
from typing import Final

from services.common.access.readers import AccessDenial, check_office_key
from thidua.client.evidence import (
    MOST_SECONDS,
    DownloadStatement,
    RequestStatement,
    UploadStatement,
)
from thidua.errors import SignatureError
from thidua.refusals import Code
from thidua.signing import ParsedJws, VerifyingKey
lazy from thidua.deciding.registry import Key

_SKEW_SECONDS: Final = 300
"""The allowed clock skew in seconds. Publishers' clocks can be wrong, and the log sets its own time."""


def check_statement(
    statement: UploadStatement | DownloadStatement | RequestStatement,
    jws: ParsedJws,
    key: Key,
    *,
    origin: str,
    now: int,
) -> AccessDenial | None:
    """
    Check a signed statement that authorises a request, and return the reason for denying it, if any.

    *key* must be an office's active key and must have signed the statement for this log. The statement must be
    valid at the Unix time *now*.
    """
    if key.status != "active":
        return AccessDenial(Code.KEY_EXPIRED, {"kid": jws.kid, "status": key.status})
    try:
        jws.verify(VerifyingKey.from_spki(key.spki, key.alg))
    except SignatureError as error:
        return AccessDenial(
            Code.SIGNATURE_INVALID,
            {"kid": jws.kid, "given": error.given, "expected": error.expected},
        )
    if statement.aud != origin:
        return AccessDenial(Code.AUDIENCE_WRONG, {"given": statement.aud, "expected": origin})
    if not now - _SKEW_SECONDS <= statement.exp <= now + MOST_SECONDS + _SKEW_SECONDS:
        expected = f"{now} … {now + MOST_SECONDS}"
        return AccessDenial(Code.STATEMENT_EXPIRED, {"given": statement.exp, "expected": expected})
    return check_office_key(key)


def check_request(statement: RequestStatement, request: str, body: bytes) -> AccessDenial | None:
    """Deny a statement that was signed for another body, or for another *request* such as ``GET /v1/drafts``."""
    for field, given, expected in (
        ("request", statement.request, request),
        ("hash", statement.hash, hashlib.sha256(body).hexdigest()),
    ):
        if given != expected:
            return AccessDenial(
                Code.REQUEST_INVALID,
                {"path": f"Authorization/{field}", "given": given, "expected": expected},
            )
    return None
