"""The credentials that an HTTP request carries: in headers if it comes from a program, or in cookies from a browser."""

from collections.abc import Mapping
from contextvars import ContextVar
from typing import Final, NamedTuple
from urllib.parse import unquote

from starlette.requests import cookie_parser

from thidua.client.access import ACCESS_HEADER, CLIENT_TOKEN_HEADER

ACCESS_COOKIE: Final = "thidua_access"
CLIENT_TOKEN_COOKIE: Final = "thidua_client"  # noqa: S105 - a name
STATEMENT_HEADER: Final = "thidua-authorization"
"""An alternative to ``Authorization`` for a signed statement, because a login proxy may need that header itself."""


class Credentials(NamedTuple):
    """The credentials found in a request: a session or read-only token, a publisher's bearer token, and a signed statement."""

    access: str | None = None
    client_token: str | None = None
    statement: str | None = None


CURRENT: Final[ContextVar[Credentials]] = ContextVar("credentials", default=Credentials())  # noqa: B039 - immutable
"""The credentials of the request being handled, unverified. The guard sets them."""


def read_credentials(headers: Mapping[str, str]) -> Credentials:
    """Return the credentials in a request's headers, ignoring other cookies and authentication schemes."""
    cookies = cookie_parser(headers.get("cookie", ""))
    return Credentials(
        headers.get(ACCESS_HEADER) or cookies.get(ACCESS_COOKIE) or None,
        headers.get(CLIENT_TOKEN_HEADER)
        or unquote(cookies.get(CLIENT_TOKEN_COOKIE, ""))
        or parse_bearer_token(headers.get("authorization")),
        headers.get(STATEMENT_HEADER),
    )


def parse_bearer_token(header: str | None) -> str | None:
    """Return the token in an ``Authorization: Bearer`` header (RFC 6750), if any."""
    scheme, _, token = (header or "").partition(" ")
    return token.strip() if scheme.lower() == "bearer" else None
