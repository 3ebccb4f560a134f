"""Small HTTP servers for tests, bound only to the loopback address."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from thidua_server.service.embedded_redis import LOOPBACK


@contextmanager
def listening(handler: type[BaseHTTPRequestHandler]) -> Iterator[str]:
    """Serve *handler* in daemon threads, without request logging, and yield the server's URL."""
    quiet = type(handler.__name__, (handler,), {"log_message": _log_nothing})
    server = ThreadingHTTPServer((LOOPBACK, 0), quiet)
    server.daemon_threads = True
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    try:
        yield f"http://{LOOPBACK}:{server.server_port}"
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def _log_nothing(*_: object) -> None:
    return
