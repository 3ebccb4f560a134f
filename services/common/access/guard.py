"""The ASGI middleware that checks each request against the access rules, where only members may read the site."""

from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Any, Final, TypeAlias
from urllib.parse import parse_qsl

from starlette.datastructures import Headers, MutableHeaders
from starlette.responses import JSONResponse, Response
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from services.common.access.credentials import CURRENT, Credentials, read_credentials
from services.common.access.policy import AccessLevel, required_level
from services.common.access.readers import AccessDenial, KeyDirectory, Reader, identify_reader
from thidua.client.access import CHALLENGE
from thidua.clock import WallClock
from thidua.refusals import Code, problem
lazy from services.common.access.publisher_tokens import TokenDigests
lazy from services.common.access.settings import AccessSettings

DirectorySource: TypeAlias = Callable[[], Awaitable[KeyDirectory | None]]
"""A function that returns a process's current view of the registries, or ``None`` if it has none yet."""
DenialRenderer: TypeAlias = Callable[[Scope, dict[str, Any]], Awaitable[Response]]

READER: Final[ContextVar[Reader | None]] = ContextVar("reader", default=None)
"""The member who made the request being handled. It is always ``None`` in a public installation."""
_RETRY_SECONDS: Final = 5


@dataclass(frozen=True, slots=True)
class AccessConfiguration:
    """An installation's access settings: public or members-only, the log that sessions must name, and the publishers' tokens."""

    members_only: bool = False
    origin: str = ""
    tokens: TokenDigests = field(default_factory=dict)

    @classmethod
    def from_settings(cls, settings: AccessSettings) -> AccessConfiguration:
        """Return the configured access rules."""
        return cls(settings.access == "members", settings.origin, settings.token_digests)


PUBLIC: Final = AccessConfiguration()


async def problem_response(_scope: Scope, document: dict[str, Any]) -> Response:
    """Return a denial as an RFC 9457 problem document."""
    return JSONResponse(document, document["status"], media_type="application/problem+json")


class AccessControlMiddleware:
    """
    Middleware that checks each request's credentials against the access rules and the currently registered keys.

    In a public installation it only makes the credentials available to the routes.
    """

    def __init__(
        self,
        app: ASGIApp,
        access: AccessConfiguration,
        directory: DirectorySource,
        render_denial: DenialRenderer = problem_response,
    ) -> None:
        self._app, self._access = app, access
        self._directory, self._render_denial = directory, render_denial
        self._clock = WallClock()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle one ASGI connection, passing it to the app only if its credentials allow the request."""
        if scope["type"] != "http":
            return await self._app(scope, receive, send)
        credentials = read_credentials(Headers(scope=scope))
        CURRENT.set(credentials)
        READER.set(None)
        if not self._access.members_only:
            return await self._app(scope, receive, send)
        query = scope["query_string"].decode("latin-1")
        level = required_level(scope["method"], scope["path"], query)
        send = _with_privacy_headers(send, level)
        if level in (AccessLevel.SIGNED, AccessLevel.OPERATOR):
            return await self._app(scope, receive, send)
        parameters = dict(parse_qsl(query))
        if level is AccessLevel.CALENDAR and "token" in parameters:
            reader = await self._identify_calendar_subscriber(parameters["token"])
        else:
            reader = await self._identify_reader(credentials, level)
        if isinstance(reader, Reader):
            READER.set(reader)
        if level is AccessLevel.OPEN:
            return await self._app(scope, receive, send)
        if isinstance(reader, AccessDenial):
            return await (await self._build_denial_response(scope, reader))(scope, receive, send)
        if "wait" in parameters:
            send = self._recheck_access_after_long_poll(scope, receive, send, credentials, level)
        return await self._app(scope, receive, send)

    async def _identify_reader(
        self, credentials: Credentials, level: AccessLevel
    ) -> Reader | AccessDenial:
        if credentials.access is None:
            return AccessDenial(Code.SIGN_IN_REQUIRED, {})
        directory, access = await self._directory(), self._access
        if directory is None:
            return AccessDenial(Code.BUSY, {"seconds": _RETRY_SECONDS})
        reader = identify_reader(
            credentials,
            directory,
            origin=access.origin,
            tokens=access.tokens,
            real_now=self._clock.now(),
        )
        if isinstance(reader, Reader) and not reader.is_member:
            only_level = AccessLevel.CALENDAR if reader.is_calendar else AccessLevel.SENDER
            return reader if level is only_level else AccessDenial(Code.SIGN_IN_REQUIRED, {})
        return reader

    async def _identify_calendar_subscriber(self, token: str) -> Reader | AccessDenial:
        """
        Identify the reader from a token in a calendar URL, accepting only a token that is limited to calendars.

        Other tokens are denied, because calendar services store the URL and show it to others.
        """
        reader = await self._identify_reader(Credentials(token), AccessLevel.CALENDAR)
        is_other = isinstance(reader, Reader) and not reader.is_calendar
        return AccessDenial(Code.READ_TOKEN_INVALID, {}) if is_other else reader

    def _recheck_access_after_long_poll(
        self,
        scope: Scope,
        receive: Receive,
        send: Send,
        credentials: Credentials,
        level: AccessLevel,
    ) -> Send:
        """Replace the response to a long poll with a denial if the credentials were revoked while it waited."""
        is_denied = False

        async def send_unless_revoked(message: Message) -> None:
            nonlocal is_denied
            if message["type"] == "http.response.start":
                reader = await self._identify_reader(credentials, level)
                if isinstance(reader, AccessDenial):
                    is_denied = True
                    await (await self._build_denial_response(scope, reader))(scope, receive, send)
            if not is_denied:
                await send(message)

        return send_unless_revoked

    async def _build_denial_response(self, scope: Scope, denied: AccessDenial) -> Response:
        response = await self._render_denial(scope, problem(denied.code, denied.facts))
        if response.status_code == HTTPStatus.UNAUTHORIZED:
            response.headers["www-authenticate"] = f'{CHALLENGE} realm="thidua"'
        elif response.status_code == HTTPStatus.SERVICE_UNAVAILABLE:
            response.headers["retry-after"] = str(_RETRY_SECONDS)
        return response


def _with_privacy_headers(send: Send, level: AccessLevel) -> Send:
    """Keep responses out of shared caches and search engines."""

    async def send_with_privacy_headers(message: Message) -> None:
        if message["type"] == "http.response.start":
            headers = MutableHeaders(scope=message)
            may_store = level is AccessLevel.OPEN and "no-store" not in headers.get(
                "cache-control", ""
            )
            headers["cache-control"] = "private, no-cache" if may_store else "private, no-store"
            headers["x-robots-tag"] = "noindex, nofollow"
        await send(message)

    return send_with_privacy_headers
