"""A proxy on loopback that spoils the answers to POST requests in the ways that gateways do."""

import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import NamedTuple

import httpx


class Fault(NamedTuple):
    """The gateway's own answer, or else the share of the door's answer that arrives."""

    status: int = 0
    body: bytes = b""
    share: float = 0

    @property
    def reaches_the_door(self):
        return not self.status


BODIES = (b'{"code": "BUSY", "message": "slow down"}', b"upstream error", b"<h1>Sign in</h1>")
STATUSES = (200, 302, 401, 403, 404, 429, 502, 503)
FAULTS = [Fault(), Fault(share=0.5), *(Fault(code, body) for code in STATUSES for body in BODIES)]


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self._send(*self._forward(b""))

    def do_POST(self):
        sent, fault = self.rfile.read(int(self.headers["content-length"])), self.server.fault
        if fault is None:
            self._send(*self._forward(sent))
        elif fault.reaches_the_door:
            answer = self._forward(sent)
            if fault.share:
                self._send(*answer, fault.share)
        else:
            self._send(fault.status, fault.body)

    def _forward(self, sent):
        url, headers = self.server.site + self.path, dict(self.headers)
        response = httpx.request(self.command, url, content=sent, headers=headers, timeout=60)
        return response.status_code, response.content

    def _send(self, status, body, share=1):
        self.send_response(status)
        self.send_header("content-length", str(len(body)))
        self.send_header("location", f"{self.server.url}/sign-in")
        self.end_headers()
        self.wfile.write(body[: int(len(body) * share)])

    def log_message(self, *_arguments):
        """Keep the requests out of the tests' output."""


@contextmanager
def faulty_gateway(site):
    """Yield a server with a ``url``, which forwards to *site* while its ``fault`` is ``None``."""
    with ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server:
        server.site, server.fault, server.url = site, None, f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
