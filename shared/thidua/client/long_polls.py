"""Long requests and the pauses between them, which another thread can end at once."""

import socket
import threading
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import suppress
from functools import partial
from typing import Any, Final

import httpx

from thidua.language import both
from thidua.threads import start_in_thread

_CLOSED: Final = both("kết nối đã được đóng", "the connection was closed")
_NEW_SOCKET: Final = (".connect_tcp.complete", ".start_tls.complete")
"""The events of httpcore's ``trace`` extension that announce a socket."""


class LongPolls:
    """
    The requests of an HTTP client, which this object closes.

    Each request runs in a thread of its own, because nothing interrupts a name lookup or a connection attempt.
    """

    def __init__(self, http: httpx.Client) -> None:
        self._http = http
        self._closed: Future[None] = Future()
        # A signal handler may call close() in a thread that holds the lock.
        self._lock = threading.RLock()
        self._running = 0
        self._sockets: list[socket.socket] = []

    @property
    def is_closed(self) -> bool:
        return self._closed.done()

    def get(self, path: str, query: httpx.QueryParams, timeout: float) -> httpx.Response:
        """Send a request. Raise an ``httpx.HTTPError`` if it fails, or as soon as :meth:`close` is called."""
        response = start_in_thread(partial(self._send, path, query, timeout))
        ends: list[Future[Any]] = [response, self._closed]
        wait(ends, return_when=FIRST_COMPLETED)
        if self.is_closed:
            raise httpx.RequestError(_CLOSED)
        return response.result()

    def pause(self, seconds: float) -> None:
        """Sleep for *seconds*, or until :meth:`close` is called."""
        wait([self._closed], seconds)

    def close(self) -> None:
        with self._lock:
            if not self.is_closed:
                self._closed.set_result(None)
            self._release()

    def _send(self, path: str, query: httpx.QueryParams, timeout: float) -> httpx.Response:
        with self._lock:
            self._running += 1
        try:
            extensions = {"trace": self._note_socket}
            return self._http.get(path, params=query, timeout=timeout, extensions=extensions)
        finally:
            with self._lock:
                self._running -= 1
                self._release()

    def _note_socket(self, event: str, details: dict[str, Any]) -> None:
        if event.endswith(_NEW_SOCKET):
            with self._lock:
                self._sockets = [known for known in self._sockets if known.fileno() >= 0]
                self._sockets.append(details["return_value"].get_extra_info("socket"))
                self._release()

    def _release(self) -> None:
        """Once closed, give up the connections. One that is in use is only shut down, which wakes its thread."""
        if not self.is_closed:
            return
        if not self._running:
            self._http.close()
            return
        for connection in self._sockets:
            with suppress(OSError):
                # The method of a TLS socket would also discard state that the reading thread uses.
                socket.socket.shutdown(connection, socket.SHUT_RDWR)
