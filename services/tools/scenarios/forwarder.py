"""
A sandbox's one site: a small reverse proxy for the loopback address, over the table of paths.

Bodies pass in both directions as they come, and nothing here ends a request that waits for its judgement.
"""

from __future__ import annotations

import asyncio
import socket
import string
import threading
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final
from urllib.parse import quote

import httpx
import uvicorn
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response, StreamingResponse

from services.routing import process_of
from thidua.errors import ThiduaError
from thidua.service.embedded_redis import LOOPBACK

if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable, Iterator

    from starlette.types import ASGIApp, Receive, Scope, Send

    from services.routing import Process

AWAY: Final = (
    "Hệ thống đang khởi động lại hoặc tạm dừng; dữ liệu đã gửi không mất. Hãy thử lại sau ít giây.\n"
    "This part of the system is restarting or stopped; nothing that was sent is lost. Try again in a few seconds.\n"
)
READING: Final = ("GET", "HEAD")
OF_ONE_CONNECTION: Final = {b"connection", b"keep-alive", b"transfer-encoding", b"upgrade", b"te"}


class PortTakenError(ThiduaError):
    """Somebody else listens on the port of the one site."""

    remedy = "Chọn cổng khác / choose another one: --port 8090 (make: ARGS='--port 8090')"

    def __init__(self, port: int) -> None:
        super().__init__(f"cổng {port} đang được dùng / port {port} is taken")


class PortForbiddenError(ThiduaError):
    """This user may not listen on the site's port."""

    remedy = PortTakenError.remedy

    def __init__(self, port: int) -> None:
        super().__init__(f"không có quyền mở cổng {port} / no permission to listen on port {port}")


def forwarding(address: Callable[[Process], str], client: httpx.AsyncClient) -> ASGIApp:
    """The app that hands each request to the process that answers it; *address* is where that process listens."""

    async def answer(request: Request) -> Response:
        process = process_of(request.url.path)
        if process is None:
            return PlainTextResponse("", 404)
        has_body = any(name in request.headers for name in ("content-length", "transfer-encoding"))
        asked = httpx.Request(
            request.method,
            f"{address(process)}{_target(request)}",
            headers=_passed_on(request.headers.raw),
            content=request.stream() if has_body else None,
        )
        try:
            told = await _answered(client, asked)
        except httpx.TransportError:
            return PlainTextResponse(AWAY, 503, {"retry-after": "2"})
        streamed = StreamingResponse(_body(told), told.status_code)
        streamed.raw_headers = _passed_on(told.headers.raw)
        return streamed

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        response = await answer(Request(scope, receive))
        await response(scope, receive, send)

    return app


async def _answered(client: httpx.AsyncClient, asked: httpx.Request) -> httpx.Response:
    """What the process answers; what only reads is asked again, since a kept connection may just have been closed."""
    try:
        return await client.send(asked, stream=True)
    except httpx.TransportError:
        if asked.method not in READING:
            raise
        return await client.send(asked, stream=True)


async def _body(told: httpx.Response) -> AsyncIterator[bytes]:
    """What is answered, as it comes; a browser that leaves lets the process go, too."""
    try:
        async for chunk in told.aiter_raw():
            yield chunk
    finally:
        await told.aclose()


def _target(request: Request) -> str:
    """Path and query as they were asked for; bytes that are no ASCII in the only way they can be sent on."""
    path, query = request.scope["raw_path"], request.scope["query_string"]
    return quote(path + b"?" + query if query else path, safe=string.punctuation)


def _passed_on(headers: list[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
    return [(name, value) for name, value in headers if name.lower() not in OF_ONE_CONNECTION]


@contextmanager
def one_site(port: int, address: Callable[[Process], str]) -> Iterator[str]:
    """
    Answer on *port* of the loopback address in a thread of its own; where.

    Raises ``PortTakenError`` when somebody else listens there.
    """
    try:
        listening = socket.create_server((LOOPBACK, port))
    except PermissionError as error:
        raise PortForbiddenError(port) from error
    except OSError:
        raise PortTakenError(port) from None
    limits = httpx.Limits(max_connections=None)
    client = httpx.AsyncClient(limits=limits, timeout=None)  # noqa: S113 - who answers ends what takes too long
    config = uvicorn.Config(
        forwarding(address, client),
        lifespan="off",
        ws="none",
        log_config=None,
        log_level="critical",
        access_log=False,
        server_header=False,
        date_header=False,
        timeout_graceful_shutdown=1,
    )
    server = uvicorn.Server(config)

    async def serve() -> None:
        async with client:
            await server.serve([listening])

    serving = threading.Thread(target=asyncio.run, args=(serve(),), name="one-site")
    serving.start()
    try:
        yield f"http://{LOOPBACK}:{listening.getsockname()[1]}"
    finally:
        server.should_exit = True
        serving.join()
