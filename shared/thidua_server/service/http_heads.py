"""
An HTTP/1.1 protocol for uvicorn that adds a header timeout and problem details for malformed requests.

A client that does not send its request headers in time is disconnected, and invalid HTTP gets the same kind
of response as any other error.
"""

import asyncio
import json
from http import HTTPStatus
from typing import ClassVar, Final

import h11
from uvicorn.protocols.http.h11_impl import H11Protocol

from thidua.refusals import Code, problem
from thidua.refusals.fact_phrases import Shape

LINGERS: Final = 1.0
"""The number of seconds that a connection stays open so that the client can read the final error response."""
_INVALID_HTTP_FACTS: Final[dict[str, object]] = {
    "path": "HTTP",
    "given": Shape.NO_SUCH_REQUEST,
    "expected": Shape.HTTP_REQUEST,
}


class HeadsInTime(H11Protocol):
    """
    An HTTP connection that is closed if the request headers are not complete within ``seconds``.

    The timer starts when the client connects or begins a request. uvicorn itself waits indefinitely for the
    first byte and for the remaining headers. Timeouts for request bodies are left to the app.
    """

    seconds: ClassVar[float] = 10.0
    _header_timer: asyncio.TimerHandle | None = None
    _closing = False

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        """Start the timeout for the first request's headers."""
        super().connection_made(transport)
        self._update_header_timer()

    def connection_lost(self, exc: Exception | None) -> None:
        """Cancel the header timeout."""
        self._cancel_header_timer()
        super().connection_lost(exc)

    def handle_events(self) -> None:
        """Process the received data, then start or cancel the header timeout."""
        super().handle_events()
        self._update_header_timer()

    def _update_header_timer(self) -> None:
        # Between two requests uvicorn's own keep-alive timer runs.
        if self.conn.their_state is not h11.IDLE or self.timeout_keep_alive_task is not None:
            self._cancel_header_timer()
        elif self._header_timer is None:
            self._header_timer = self.loop.call_later(self.seconds, self._on_header_timeout)

    def send_400_response(self, msg: str) -> None:  # noqa: ARG002 - uvicorn's message is replaced
        """Send problem details for invalid HTTP, unless a response has already started, and close the connection."""
        if self.conn.our_state in {h11.IDLE, h11.SEND_RESPONSE}:
            self._close_with_error(Code.REQUEST_INVALID, _INVALID_HTTP_FACTS)
        else:
            self.transport.close()

    def data_received(self, data: bytes) -> None:
        """Process incoming data unless the final error response has been sent."""
        if not self._closing:
            super().data_received(data)

    def _on_header_timeout(self) -> None:
        if not self.transport.is_closing():
            self._close_with_error(Code.REQUEST_TOO_SLOW, {"seconds": f"{self.seconds:g}"})

    def _close_with_error(self, code: Code, facts: dict[str, object]) -> None:
        # Closing a socket with unread data resets the connection, and the client would never see the
        # response.
        self._closing = True
        self._cancel_header_timer()
        self.transport.write(_error_response(code, facts))
        self.transport.write_eof()
        self.loop.call_later(LINGERS, self.transport.close)

    def _cancel_header_timer(self) -> None:
        if self._header_timer is not None:
            self._header_timer.cancel()
            self._header_timer = None


def _error_response(code: Code, facts: dict[str, object]) -> bytes:
    """Build a complete HTTP response with problem details and ``Connection: close``."""
    document = {**problem(code, facts), "outcome": "answered"}
    status = HTTPStatus(document["status"])
    body = json.dumps(document, ensure_ascii=False, separators=(",", ":")).encode()
    head = (
        f"HTTP/1.1 {status.value} {status.phrase}\r\ncontent-type: application/problem+json\r\n"
        f"connection: close\r\ncontent-length: {len(body)}\r\n\r\n"
    )
    return head.encode() + body
