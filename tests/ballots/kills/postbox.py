"""A proxy in front of the real door that assigns arrival times and injects crashes while events are in flight."""

import json
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from http.server import BaseHTTPRequestHandler
from typing import Any
lazy import subprocess

import httpx

from tests.support.loopback import listening
from thidua.clock import format_instant
from thidua.contracts.envelope import read_envelope
from thidua.signing import parse_jws
lazy from services.tools.installation.runtime.processes import System

ASKED = ("content-type", "prefer", "accept")
"""The request headers that the proxy forwards."""


@dataclass
class Postbox:
    """
    A fault-injecting proxy for the door of *system*; each new event arrives one second after the previous one.

    ``blows`` maps a wire type to the failures to inject for its successive events, with ``None`` for no
    failure. If ``client`` is set, that process is killed at its next event: alternately after the event is
    forwarded but before the response, and before it is forwarded.
    """

    system: System
    now: datetime
    blows: dict[str, list[Callable[[], None] | None]]
    client: subprocess.Popen[bytes] | None = None
    killed: int = 0
    struck: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)
    _delivered: set[str] = field(default_factory=set)
    _arrivals: dict[str, datetime] = field(default_factory=dict)

    def publish(self, body: bytes, head: Mapping[str, str]) -> tuple[int, bytes]:
        """Forward events to the door and return its response, or status 0 if the client was killed."""
        text = body.decode()
        tokens = [parse_jws(one) for one in (json.loads(text) if text.startswith("[") else [text])]
        # A batch may start with an event whose earlier response was lost, which has an older arrival time.
        arrival = max(self._arrival(token.hash) for token in tokens)
        headers = {**head, "thidua-arrival": format_instant(arrival)}
        client, self.client = self.client, None
        if client is not None:
            self.killed += 1
            if self.killed % 2:
                self._deliver(tokens, body, headers)
            client.kill()
            client.wait()
            return 0, b""
        return self._deliver(tokens, body, headers)

    def _deliver(self, tokens, body, headers):
        striking = threading.Thread(target=self._inject_failures, args=(tokens,))
        striking.start()
        try:
            return self._forward("POST", "/v1/events", content=body, headers=headers)
        finally:
            striking.join()

    def _inject_failures(self, tokens):
        """Count each event once, because how a client batches and repeats its events depends on timing."""
        for token in tokens:
            if token.hash in self._delivered:
                continue
            self._delivered.add(token.hash)
            waiting = self.blows.get(read_envelope(token.payload).type)
            if waiting and (blow := waiting.pop(0)):
                self._inject_failure(blow, token.kid)

    def ask(self, path: str, head: Mapping[str, str]) -> tuple[int, bytes]:
        """Forward a GET request to the door or the archive and return the response."""
        return self._forward("GET", path, headers=head)

    def _inject_failure(self, blow: Callable[[], None], what: str) -> None:
        self.struck.append(what)
        try:
            blow()
        except Exception as error:  # noqa: BLE001 - the test that injected the failure checks it
            self.faults.append(f"{what}: {error!r}")

    def _arrival(self, event: str) -> datetime:
        """Return an event's arrival time, which stays the same when the event is resent."""
        if event not in self._arrivals:
            self.now += timedelta(seconds=1)
            self._arrivals[event] = self.now
        return self._arrivals[event]

    def _forward(self, method: str, path: str, **request: Any) -> tuple[int, bytes]:
        name = "reporting" if path.startswith("/archive/") else "door"
        try:
            response = httpx.request(method, self.system.url(name) + path, timeout=60, **request)
        except httpx.HTTPError as error:
            return 503, json.dumps({"code": "BUSY", "detail": repr(error)}).encode()
        return response.status_code, response.content


@contextmanager
def answered(postbox: Postbox) -> Iterator[str]:
    """Serve *postbox* over HTTP and yield its URL."""

    class Answering(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"]))
            self._respond(*postbox.publish(body, self._forwarded_headers()))

        def do_GET(self) -> None:
            self._respond(*postbox.ask(self.path, self._forwarded_headers()))

        def _forwarded_headers(self) -> dict[str, str]:
            return {name: self.headers[name] for name in ASKED if name in self.headers}

        def _respond(self, status: int, body: bytes) -> None:
            if status == 0:
                self.close_connection = True
                return
            self.send_response(status)
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with listening(Answering) as address:
        yield address
