"""
The reverse proxy of ``thidua demo`` and ``thidua serve``: one address for all processes.

Uploads and large responses are streamed. There is no timeout, because a request may wait until its event is
accepted or refused.
"""

import asyncio
import errno
import socket
import string
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final
from urllib.parse import quote

import httpx
import uvicorn
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response, StreamingResponse
lazy from starlette.types import ASGIApp, Receive, Scope, Send

from services.common.routing import Process, process_for_path
from services.tools.installation.runtime.connection_pool import ConnectionStack
from thidua.errors import ThiduaError
from thidua.language import both
from thidua_server.service.embedded_redis import LOOPBACK

UNAVAILABLE: Final = (
    "Hệ thống đang khởi động lại hoặc tạm dừng. Hãy thử lại sau ít giây; nếu vẫn chưa được, hãy báo người vận hành.\n"
    "This part of the system is restarting or stopped. Try again in a few seconds, and tell the operator if it lasts.\n"
)
MAX_WHOLE_BYTES: Final = 256 * 1024
SAFE_METHODS: Final = ("GET", "HEAD")
HOP_BY_HOP: Final = {b"connection", b"keep-alive", b"transfer-encoding", b"upgrade", b"te"}


class PortTakenError(ThiduaError):
    """Another program listens on the site's port."""

    remedy = (
        both("Chọn cổng khác", "choose another one") + ": --port 8090 (make: ARGS='--port 8090')"
    )

    def __init__(self, port: int) -> None:
        super().__init__(both(f"cổng {port} đang được dùng", f"port {port} is taken"))


class PortForbiddenError(ThiduaError):
    """This user may not listen on the site's port."""

    remedy = PortTakenError.remedy

    def __init__(self, port: int) -> None:
        super().__init__(
            both(f"không có quyền mở cổng {port}", f"no permission to listen on port {port}")
        )


class AddressUnavailableError(ThiduaError):
    """The listening address is not one of this machine's."""

    remedy = both("Hãy sửa hoặc bỏ --listen.", "Correct or omit --listen.")

    def __init__(self, host: str) -> None:
        super().__init__(
            f"{host}: "
            + both("không phải địa chỉ của máy này", "is not an address of this machine")
        )


def create_proxy_app(
    address: Callable[[Process], str],
    client: httpx.AsyncClient,
    *,
    is_tls: bool,
    subject_header: str | None,
) -> ASGIApp:
    """
    Return a reverse proxy app that forwards each request to the process that serves its path; *address* returns a process's URL.

    If the app terminates TLS itself, no trusted proxy is in front of it. It then drops the request headers
    that only a proxy may set, including *subject_header*, which names a client's certificate.
    """
    proxy_headers = {
        b"x-forwarded-for",
        b"x-forwarded-proto",
        (subject_header or "").lower().encode(),
    }

    async def forward_request(request: Request) -> Response:
        process = process_for_path(request.url.path)
        # The client library resolves dot segments, which would lead past the routing table.
        if process is None or {".", ".."} & set(request.url.path.split("/")):
            return PlainTextResponse("", 404)
        headers = _drop_hop_by_hop_headers(request.headers.raw)
        if is_tls:
            headers = [header for header in headers if header[0] not in proxy_headers]
            headers.append((b"x-forwarded-proto", b"https"))
        has_body = any(name in request.headers for name in ("content-length", "transfer-encoding"))
        try:
            url = httpx.URL(f"{address(process)}{_request_target(request)}")
        except httpx.InvalidURL:
            # The server has parsed the address, so only its length can be too much for the client library.
            return PlainTextResponse("Địa chỉ quá dài.\nThe address is too long.\n", 414)
        outgoing = httpx.Request(
            request.method,
            url,
            headers=headers,
            content=request.stream() if has_body else None,
        )
        try:
            return await _relay(await _send_with_retry(client, outgoing))
        except httpx.TransportError:
            return _unavailable()

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        try:
            response = await forward_request(Request(scope, receive))
        except asyncio.CancelledError:
            # A stopping server cancels the requests that still wait, and would answer them with 500.
            await _unavailable()(scope, receive, send)
            raise
        await response(scope, receive, send)

    return app


def _unavailable() -> Response:
    return PlainTextResponse(UNAVAILABLE, 503, {"retry-after": "2"})


async def _send_with_retry(client: httpx.AsyncClient, outgoing: httpx.Request) -> httpx.Response:
    """Send a request. Retry a read-only request once, because a keep-alive connection may just have been closed."""
    try:
        return await client.send(outgoing, stream=True)
    except httpx.TransportError:
        if outgoing.method not in SAFE_METHODS:
            raise
        return await client.send(outgoing, stream=True)


async def _relay(upstream: httpx.Response) -> Response:
    """Return the response for the client. A small body is read whole, because streaming costs more than it does."""
    response: Response
    if int(upstream.headers.get("content-length", MAX_WHOLE_BYTES + 1)) <= MAX_WHOLE_BYTES:
        chunks = [chunk async for chunk in _stream_body(upstream)]
        response = Response(b"".join(chunks), upstream.status_code)
    else:
        response = StreamingResponse(_stream_body(upstream), upstream.status_code)
    response.raw_headers = _drop_hop_by_hop_headers(upstream.headers.raw)
    return response


async def _stream_body(upstream: httpx.Response) -> AsyncIterator[bytes]:
    """Stream a response body, and close it if the client disconnects."""
    try:
        async for chunk in upstream.aiter_raw():
            yield chunk
    finally:
        await upstream.aclose()


def _request_target(request: Request) -> str:
    """Return the original path and query, with non-ASCII bytes percent-encoded."""
    path, query = request.scope["raw_path"], request.scope["query_string"]
    return quote(path + b"?" + query if query else path, safe=string.punctuation)


def _drop_hop_by_hop_headers(headers: list[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
    return [(name, value) for name, value in headers if name.lower() not in HOP_BY_HOP]


@contextmanager
def serve_proxy(
    port: int,
    address: Callable[[Process], str],
    host: str = LOOPBACK,
    tls: tuple[Path, Path] | None = None,
    subject_header: str | None = None,
    *,
    wrap: Callable[[ASGIApp], ASGIApp] | None = None,
) -> Iterator[str]:
    """
    Serve on *port* of *host* in a background thread, and yield the site's URL.

    *tls* is a certificate file and its key file, and *wrap* adds middleware.
    Raises ``PortTakenError`` or ``PortForbiddenError`` if the port cannot be used.
    """
    try:
        listening = socket.create_server((host, port))
    except PermissionError as error:
        raise PortForbiddenError(port) from error
    except OSError as error:
        if error.errno == errno.EADDRINUSE:
            raise PortTakenError(port) from None
        raise AddressUnavailableError(host) from None
    client = httpx.AsyncClient(transport=ConnectionStack(), timeout=None, trust_env=False)  # noqa: S113 - each process enforces its own timeouts
    app = create_proxy_app(address, client, is_tls=tls is not None, subject_header=subject_header)
    config = uvicorn.Config(
        wrap(app) if wrap else app,
        ssl_certfile=tls[0] if tls else None,
        ssl_keyfile=tls[1] if tls else None,
        lifespan="off",
        ws="none",
        log_config=None,
        log_level="critical",
        access_log=False,
        server_header=False,
        date_header=False,
        # The default of five seconds would close a connection just as a page asks for the status again.
        timeout_keep_alive=30,
        timeout_graceful_shutdown=1,
    )
    server = uvicorn.Server(config)

    async def run_server() -> None:
        async with client:
            await server.serve([listening])
            # The server cancels the requests that still wait, but returns before they have closed their connections.
            await asyncio.gather(*server.server_state.tasks, return_exceptions=True)

    serving = threading.Thread(target=asyncio.run, args=(run_server(),), name="one-site")
    serving.start()
    try:
        yield f"{'https' if tls else 'http'}://{host}:{listening.getsockname()[1]}"
    finally:
        server.should_exit = True
        serving.join()
