"""Credentials for reading an installation that only members may read: sessions signed with a key, and read-only tokens."""

import hashlib
import secrets
from collections.abc import Mapping
from http import HTTPStatus
from typing import Annotated, Final, NamedTuple

from pydantic import Field, StringConstraints

from thidua.clock import WallClock
from thidua.contracts.base import Value
from thidua.signing import SigningKey, sign
from thidua.signing.base64url import encode_base64url

ACCESS_HEADER: Final = "thidua-access"
CLIENT_TOKEN_HEADER: Final = "thidua-client-token"  # noqa: S105 - a name
"""The header for a publisher's bearer token when ``Authorization`` is taken by a signed statement."""
CHALLENGE: Final = "Thidua-Access"
"""The ``WWW-Authenticate`` scheme with which a server asks for a session or a read token."""
SESSION_TYPE: Final = "thidua-session+jws"
MAX_SESSION_SECONDS: Final = 4 * 3600
READ_TOKEN_PREFIX: Final = "thidua-read-"  # noqa: S105 - a prefix
_PROGRAM_SESSION_SECONDS: Final = 3600


class Session(Value):
    """A key holder's signed request to read the log ``aud`` until the Unix time ``exp``."""

    aud: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    exp: Annotated[int, Field(ge=0, le=2**40)]


def sign_session(origin: str, kid: str, key: SigningKey) -> str:
    """Return a signed session token, which allows reading a members-only installation for an hour."""
    session = Session(aud=origin, exp=WallClock().now_ms() // 1000 + _PROGRAM_SESSION_SECONDS)
    return sign(session.model_dump_json().encode(), key, kid, SESSION_TYPE)


def read_token_digest(token: str) -> str:
    """Return the hash under which a read-only access token is registered in the log."""
    return encode_base64url(hashlib.sha256(token.encode()).digest())


class NewReadToken(NamedTuple):
    """A read token's ``secret``, which its reader gets, and the ``digest`` that ``read-token-issued`` publishes."""

    secret: str
    digest: str


def new_read_token() -> NewReadToken:
    """Return a random read token. It is valid once the authority has published its digest."""
    secret = READ_TOKEN_PREFIX + secrets.token_urlsafe(32)
    return NewReadToken(secret, read_token_digest(secret))


def is_challenge(status: int, headers: Mapping[str, str]) -> bool:
    """Return whether an HTTP response denies access and asks the client for a session or a read token."""
    scheme = headers.get("www-authenticate", "").partition(" ")[0]
    return status == HTTPStatus.UNAUTHORIZED and scheme == CHALLENGE
