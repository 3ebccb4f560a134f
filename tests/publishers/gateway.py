"""A proxy on loopback that spoils answers in the ways that gateways do."""

import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import NamedTuple

import httpx


class Fault(NamedTuple):
    """The gateway's own answer, or else the share of the site's answer that arrives."""

    status: int = 0
    kind: str = ""
    share: float = 0

    @property
    def reaches_the_door(self):
        return not self.status


BODIES = {
    "application/json": b'{"code": "BUSY", "message": "slow down"}',
    "text/plain": b"upstream error",
    "text/html": b"<h1>Sign in</h1>",
}
STATUSES = (200, 302, 401, 403, 404, 429, 502, 503)
FAULTS = [Fault(), Fault(share=0.5), *(Fault(code, kind) for code in STATUSES for kind in BODIES)]
_NOT_PASSED_ON = {"connection", "content-encoding", "content-length", "transfer-encoding"}


def writes(request):
    return request.command not in {"GET", "HEAD"} and "dry_run" not in request.path


def every_request(_request):
    return True


def all_but_the_first(request):
    return request.server.requests > 1


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        sent, fault = self.rfile.read(int(self.headers["content-length"] or 0)), self.server.fault
        self.server.requests += 1
        if fault is None or not self.server.spoils(self):
            self._send(*self._forward(sent))
            return
        self.server.spoilt += 1
        if fault.reaches_the_door:
            status, headers, body = self._forward(sent)
            # An answer without a body can only be cut within its headers, which loses it.
            if fault.share and body:
                self._send(status, headers, body, fault.share)
        else:
            headers = [("content-type", fault.kind), ("location", f"{self.server.url}/sign-in")]
            self._send(fault.status, headers, BODIES[fault.kind])

    do_DELETE = do_HEAD = do_PATCH = do_POST = do_GET  # noqa: N815 - names of http.server

    def _forward(self, sent):
        response = self.server.client.request(
            self.command, self.server.site + self.path, content=sent, headers=dict(self.headers)
        )
        headers = [one for one in response.headers.multi_items() if one[0] not in _NOT_PASSED_ON]
        return response.status_code, headers, response.content

    def _send(self, status, headers, body, share=1):
        self.send_response_only(status)
        for name, value in [*headers, ("content-length", len(body)), ("connection", "close")]:
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body[: int(len(body) * share)])

    def log_message(self, *_arguments):
        """Keep the requests out of the tests' output."""


@contextmanager
def faulty_gateway(site):
    """
    Yield a server with a ``url``, which forwards to *site* while its ``fault`` is ``None``.

    The fault strikes the requests that its ``spoils`` selects, and ``spoilt`` counts them.
    """
    with (
        ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server,
        httpx.Client(timeout=60, limits=httpx.Limits(max_keepalive_connections=0)) as server.client,
    ):
        server.site, server.url = site, f"http://127.0.0.1:{server.server_port}"
        server.fault, server.spoils, server.requests, server.spoilt = None, writes, 0, 0
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
