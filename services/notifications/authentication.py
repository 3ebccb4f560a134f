"""Identification of the key that signed a request, from the read models."""

from datetime import datetime

lazy from fastapi import Request

from services.common.access.credentials import read_credentials
from services.common.access.readers import AccessDenial, check_client_token
from services.common.access.statements import check_request, check_statement
from services.notifications.rules import code_of
from services.reporting.read_models.keys.keys import keys
from services.reporting.read_models.registry.unit_queries import units_ended_by
from services.reporting.read_models.registry.units import authorities
from thidua.client.evidence import RequestStatement, heard
from thidua.clock import local_day
from thidua.deciding.registry import Key
from thidua.errors import MalformedError, RejectError
from thidua.refusals import Code
lazy from services.common.access.guard import AccessConfiguration
lazy from services.reporting.engine.snapshot import ReadSnapshot


class RequestRefusedError(RejectError):
    """An error that rejects an HTTP request; the client receives the problem document for its error code."""

    def __init__(self, code: Code, facts: dict[str, object] | None = None) -> None:
        super().__init__(code)
        self.code, self.facts = code, facts or {}


def authenticate(
    request: Request,
    body: bytes,
    read: ReadSnapshot,
    access: AccessConfiguration,
    *,
    now: datetime,
    log_time: datetime,
) -> Key:
    """
    Verify the signature of an HTTP request and return the key that made it; raise :class:`RequestRefusedError` if it is invalid.

    A signature is required in public and members-only installations alike.
    """
    credentials = read_credentials(request.headers)
    header = credentials.statement or request.headers.get("authorization")
    try:
        statement, jws = heard(header, RequestStatement)
    except MalformedError as error:
        facts: dict[str, object] = {
            "path": error.path,
            "given": error.given,
            "expected": error.expected,
        }
        raise RequestRefusedError(error.code, facts) from None
    row = read.first(keys, kid=jws.kid)
    if row is None or row["owner"].startswith("/services/"):
        raise RequestRefusedError(Code.KEY_UNKNOWN, {"kid": jws.kid})
    key = Key(*(row[name] for name in ("kid", "owner", "alg", "spki", "status", "use")))
    if denied := (
        check_statement(statement, jws, key, origin=access.origin, now=int(now.timestamp()))
        or check_request(statement, f"{request.method} {request.url.path}", body)
        or _check_unit_exists(read, key, log_time)
        or check_client_token(key.owner, access.tokens, credentials.client_token)
    ):
        raise RequestRefusedError(*denied)
    # Addresses are stored by code, and nothing stops another authority from giving a unit an authority's code.
    shadows_authority = key.owner.startswith("/units/") and read.first(
        authorities, authority=code_of(key.owner)
    )
    if shadows_authority or (request.method != "GET" and key.use != "sign"):
        raise RequestRefusedError(Code.MAIL_FORBIDDEN)
    return key


def _check_unit_exists(read: ReadSnapshot, key: Key, log_time: datetime) -> AccessDenial | None:
    code = code_of(key.owner)
    if not key.owner.startswith("/units/"):
        return None
    if ended := units_ended_by(read, local_day(log_time), code):
        return AccessDenial(Code.UNIT_ENDED, {"given": code, "date": ended[code]})
    return None
