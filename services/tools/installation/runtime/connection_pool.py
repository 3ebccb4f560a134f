"""
The proxy's connections to the services.

At each request, httpx's own pool compares all its connections with each other. With a hall of waiting phones, that
took more CPU time than the services did.
"""

import ssl
from collections import defaultdict
from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial
from typing import Final, cast

import httpx

MAX_IDLE: Final = 256
"""The number of idle connections that are kept for each service."""


class ConnectionStack(httpx.AsyncBaseTransport):
    """A transport that gives each request the most recently used idle connection, or a new one."""

    def __init__(self) -> None:
        self._idle: defaultdict[bytes, list[httpx.AsyncHTTPTransport]] = defaultdict(list)
        # The services speak plain HTTP. Without a context, each transport would load the certificate authorities.
        self._unused_tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        idle = self._idle[request.url.netloc]
        if not idle:
            idle.append(httpx.AsyncHTTPTransport(verify=self._unused_tls))
        connection = idle.pop()
        # After an error, httpx has closed the connection.
        response = await connection.handle_async_request(request)
        body = cast("httpx.AsyncByteStream", response.stream)
        response.stream = _Body(body, partial(_give_back, connection, idle))
        return response

    async def aclose(self) -> None:
        for idle in list(self._idle.values()):
            while idle:
                await idle.pop().aclose()


async def _give_back(
    connection: httpx.AsyncHTTPTransport, idle: list[httpx.AsyncHTTPTransport]
) -> None:
    if len(idle) < MAX_IDLE:
        idle.append(connection)
    else:
        await connection.aclose()


class _Body(httpx.AsyncByteStream):
    def __init__(
        self, body: httpx.AsyncByteStream, on_close: Callable[[], Awaitable[None]]
    ) -> None:
        self._body = body
        self._on_close = on_close

    def __aiter__(self) -> AsyncIterator[bytes]:
        return aiter(self._body)

    async def aclose(self) -> None:
        await self._body.aclose()
        await self._on_close()
