"""Request authentication: verifies the signed statement in a request against the keys registered in the log."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, TypeVar

from services.access.credentials import CURRENT
from services.access.readers import check_client_token, check_unit_active
from services.door.admission import NotAdmittedError
from thidua.client.evidence import (
    MOST_SECONDS,
    DownloadStatement,
    RequestStatement,
    UploadStatement,
    heard,
)
from thidua.clock import local_day
from thidua.errors import MalformedError, SignatureError
from thidua.refusals import Code
from thidua.signing import VerifyingKey

if TYPE_CHECKING:
    from services.door.door import Door
    from thidua.clock import WallClock
    from thidua.deciding.registry import Key

S = TypeVar("S", UploadStatement, DownloadStatement, RequestStatement)
_SKEW_SECONDS: Final = 300
"""The allowed clock skew in seconds. Publishers' clocks can be wrong, and the log sets its own time."""


async def verify_signed_request(
    door: Door, clock: WallClock, header: str | None, kind: type[S]
) -> tuple[S, Key]:
    """
    Verify the signed statement in an ``Authorization`` header and return it with the key that signed it.

    A key that may only prepare drafts is accepted too. Raise :class:`NotAdmittedError` if verification fails.
    """
    credentials = CURRENT.get()
    try:
        statement, jws = heard(credentials.statement or header, kind)
    except MalformedError as error:
        facts: dict[str, object] = {
            "path": error.path,
            "given": error.given,
            "expected": error.expected,
        }
        raise NotAdmittedError(error.code, facts) from None
    if door.receipts.find_key(jws.kid) is None:
        await door.reading.catch_up()
    key = door.receipts.find_key(jws.kid)
    if key is None:
        raise NotAdmittedError(Code.KEY_UNKNOWN, {"kid": jws.kid})
    if key.status != "active":
        raise NotAdmittedError(Code.KEY_EXPIRED, {"kid": jws.kid, "status": key.status})
    try:
        jws.verify(VerifyingKey.from_spki(key.spki, key.alg))
    except SignatureError as error:
        facts = {"kid": jws.kid, "given": error.given, "expected": error.expected}
        raise NotAdmittedError(Code.SIGNATURE_INVALID, facts) from None
    if statement.aud != door.origin:
        facts = {"given": statement.aud, "expected": door.origin}
        raise NotAdmittedError(Code.AUDIENCE_WRONG, facts)
    now = clock.now_ms() // 1000
    if not now - _SKEW_SECONDS <= statement.exp <= now + MOST_SECONDS + _SKEW_SECONDS:
        facts = {"given": statement.exp, "expected": f"{now} … {now + MOST_SECONDS}"}
        raise NotAdmittedError(Code.STATEMENT_EXPIRED, facts)
    directory = door.cached_key_directory()
    if denied := (
        check_unit_active(key.owner, directory.registries, local_day(directory.now))
        or check_client_token(key.owner, door.proofs.tokens, credentials.client_token)
    ):
        raise NotAdmittedError(*denied)
    return statement, key
