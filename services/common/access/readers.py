"""Identification of a reader from a session or a read token. These are pure functions of the registries and the time."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import lru_cache
from typing import Final, NamedTuple

from pydantic import ValidationError

from services.common.access.publisher_tokens import TokenDigests, is_publisher_token_missing
from thidua.client.access import (
    MAX_SESSION_SECONDS,
    READ_TOKEN_PREFIX,
    SESSION_TYPE,
    Session,
    read_token_digest,
)
from thidua.clock import local_day
from thidua.errors import MalformedError, SignatureError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing import VerifyingKey, parse_jws
lazy from services.common.access.credentials import Credentials
lazy from thidua.deciding.registry import Key, Registry

_SKEW_SECONDS: Final = 300


@dataclass(frozen=True, slots=True)
class KeyDirectory:
    """The signing keys registered by all authorities, and the current time, which a sandbox (test) log simulates."""

    registries: Sequence[Registry]
    now: datetime

    def find_key(self, kid: str) -> Key | None:
        """Return a registered key or an invitation's one-time key."""
        keys = (registry.event_key(kid) for registry in self.registries)
        return next((key for key in keys if key is not None), None)


class Reader(NamedTuple):
    """
    An identified reader: a key's id or a read token's name.

    A reader who is not a member may only look up the outcome of an event that it sent or, if ``is_calendar``
    is true, only fetch calendars.
    """

    name: str
    is_member: bool = True
    is_calendar: bool = False


class AccessDenial(NamedTuple):
    """The reason why credentials are not accepted."""

    code: Code
    facts: dict[str, object]


def identify_reader(
    credentials: Credentials,
    directory: KeyDirectory,
    *,
    origin: str,
    tokens: TokenDigests,
    real_now: datetime,
) -> Reader | AccessDenial:
    """Return the reader who presents *credentials*, or the reason for denying access."""
    if credentials.access is None:
        return AccessDenial(Code.SIGN_IN_REQUIRED, {})
    if credentials.access.startswith(READ_TOKEN_PREFIX):
        return _identify_token_holder(credentials.access, directory, local_day(real_now))
    key = _verify_session_key(credentials.access, directory, origin, int(real_now.timestamp()))
    if isinstance(key, AccessDenial):
        return key
    if key.status == "revoked" or key.has_expired(directory.now):
        return AccessDenial(Code.KEY_EXPIRED, {"kid": key.kid, "status": key.status})
    return (
        check_office_key(key)
        or check_unit_active(key.owner, directory.registries, local_day(directory.now))
        or check_client_token(key.owner, tokens, credentials.client_token)
        or Reader(key.kid, is_member=key.status == "active" and key.use != "accept")
    )


def identify_signer(
    session: str, directory: KeyDirectory, *, origin: str, real_now: datetime
) -> Key | AccessDenial:
    """Return the office's active key that signed *session*, or the reason why it could send no event."""
    key = _verify_session_key(session, directory, origin, int(real_now.timestamp()))
    if isinstance(key, AccessDenial):
        return key
    if key.status != "active" or key.has_expired(directory.now):
        return AccessDenial(Code.KEY_EXPIRED, {"kid": key.kid, "status": key.status})
    if key.use == "accept":
        return AccessDenial(Code.SIGN_IN_REQUIRED, {})
    return check_office_key(key) or key


def check_office_key(key: Key) -> AccessDenial | None:
    """Deny access to a service's key: no service reads through the site, and a leaked one may be irrevocable."""
    if key.owner.startswith("/services/"):
        return AccessDenial(Code.SIGN_IN_REQUIRED, {})
    return None


def check_unit_active(owner: str, registries: Iterable[Registry], day: date) -> AccessDenial | None:
    """Deny access to a key whose unit was dissolved, merged or split on or before *day*."""
    _, kind, code = owner.split("/")
    if kind != "units":
        return None
    for registry in registries:
        unit = None if code in registry.referenced else registry.units.get(code)
        if unit is not None and unit.ended is not None and unit.ended <= day:
            return AccessDenial(Code.UNIT_ENDED, {"given": code, "date": str(unit.ended)})
    return None


def check_client_token(
    owner: str, tokens: TokenDigests, presented: str | None
) -> AccessDenial | None:
    """Deny access if the operator issued a bearer token to this publisher and the request does not carry it."""
    code = owner.rpartition("/")[2]
    if not is_publisher_token_missing(tokens, code, presented):
        return None
    facts: dict[str, object] = {
        "publisher": code,
        "path": "Authorization",
        "expected": Shape.BEARER,
    }
    return AccessDenial(Code.CLIENT_UNPROVEN, facts)


def _identify_token_holder(
    token: str, directory: KeyDirectory, today: date
) -> Reader | AccessDenial:
    digest = read_token_digest(token)
    # Digests are public, so another authority could repeat one: a single revocation must suffice.
    issued = [
        registry.read_tokens[digest]
        for registry in directory.registries
        if digest in registry.read_tokens
    ]
    if issued and all(read_token.is_valid(today) for read_token in issued):
        is_calendar = any(read_token.purpose == "calendar" for read_token in issued)
        return Reader(issued[0].name, is_member=not is_calendar, is_calendar=is_calendar)
    return AccessDenial(Code.READ_TOKEN_INVALID, {})


def _verify_session_key(
    token: str, directory: KeyDirectory, origin: str, now: int
) -> Key | AccessDenial:
    """Verify a session token, which must be unexpired and made for this log, and return the key that signed it."""
    try:
        jws = parse_jws(token, SESSION_TYPE)
        session = Session.model_validate_json(jws.payload)
    except MalformedError, ValidationError:
        return AccessDenial(Code.SIGN_IN_REQUIRED, {})
    key = directory.find_key(jws.kid)
    if key is None:
        return AccessDenial(Code.KEY_UNKNOWN, {"kid": jws.kid})
    is_current = now - _SKEW_SECONDS <= session.exp <= now + MAX_SESSION_SECONDS + _SKEW_SECONDS
    if session.aud == origin and is_current and _is_signed_by(token, key.spki, key.alg):
        return key
    return AccessDenial(Code.SIGN_IN_REQUIRED, {})


@lru_cache(maxsize=1024)
def _is_signed_by(token: str, spki: str, alg: str) -> bool:
    try:
        parse_jws(token, SESSION_TYPE).verify(VerifyingKey.from_spki(spki, alg))
    except SignatureError:
        return False
    return True
