"""The site's two proxies, the sandbox's forwarder and nginx as configured in ``deploy/``, in front of stub processes."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from mimetypes import guess_type
from pathlib import Path
from threading import Event, Thread
from typing import Final

from services.tools.installation.runtime.proxy import serve_proxy
from tests.deploy.stack import DEPLOY
from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import LOOPBACK, free_port

PROCESSES: Final = ("web", "door", "ballots")
PORTS: Final = {"loopback": 8080, "tls": 8443, "tls, the door's": 8444}
"""The port in the container of each server in the nginx configuration."""


@dataclass
class StubServers:
    """The stub servers, and the events with which a test observes and controls them."""

    servers: dict[str, ThreadingHTTPServer] = field(default_factory=dict)
    begun: Event = field(default_factory=Event)
    """An event that is set when the first bytes of a request body arrive."""
    may_answer: Event = field(default_factory=Event)
    """An event that releases the pending requests for ``/…/slow``."""
    held: list[str] = field(default_factory=list)
    """The targets of all such requests so far."""

    def stop(self, name: str) -> None:
        """Stop a stub server and close its port."""
        self.servers[name].shutdown()
        self.servers[name].server_close()


def _answering(house: StubServers, name: str) -> type[BaseHTTPRequestHandler]:
    class Answering(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def answer(self) -> None:
            size = int(self.headers.get("content-length", 0))
            # Like the pages, do not wait for a body that is announced as far too large.
            size = 0 if size > 2**30 else size
            body = self.rfile.read(min(size, 4))
            if body:
                house.begun.set()
            body += self.rfile.read(size - len(body))
            if "/slow" in self.path:
                house.held.append(self.path)
                house.may_answer.wait()
            echo = {
                "process": name,
                "method": self.command,
                "target": self.path,
                "headers": {key.lower(): value for key, value in self.headers.items()},
                "bytes": len(body),
            }
            text = json.dumps(echo).encode()
            # nginx compresses only successful responses such as 200, not 207.
            kind, _ = guess_type(self.path.partition("?")[0])
            self.send_response(200 if "/found" in self.path else 207)
            self.send_header("content-length", str(len(text)))
            self.send_header("content-type", kind or "application/json")
            self.send_header("set-cookie", "a=1")
            self.send_header("set-cookie", "b=2")
            self.send_header("location", f"http://{self.headers['host']}/next")
            self.send_header("connection", "close")
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(text)

        do_GET = do_HEAD = do_POST = do_PATCH = answer  # noqa: N815 - names required by http.server

        def log_message(self, *_: object) -> None:
            pass

    return Answering


@contextmanager
def house() -> Iterator[StubServers]:
    """Run a stub server for each process behind the site."""
    stubs = StubServers()
    for name in PROCESSES:
        server = ThreadingHTTPServer((LOOPBACK, 0), _answering(stubs, name))
        server.socket.listen(256)
        Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        stubs.servers[name] = server
    yield stubs
    stubs.may_answer.set()
    for name in PROCESSES:
        stubs.stop(name)


@contextmanager
def forwarder(behind: StubServers) -> Iterator[str]:
    """Run the sandbox's forwarder and yield its URL."""
    with serve_proxy(
        0, lambda process: f"http://{LOOPBACK}:{behind.servers[process].server_port}"
    ) as address:
        yield address


@contextmanager
def nginx(behind: StubServers, folder: Path, servers: str, clients: bytes = b"") -> Iterator[str]:
    """
    Run Debian's nginx through ``deploy/proxy/start``, with local paths, ports and names, and yield its URL.

    *clients* is the certificate of the CA that issues client certificates.
    """
    config_folder, tls, port = folder / "proxy", folder / "tls", free_port()
    shutil.copytree(DEPLOY / "proxy", config_folder)
    tls.mkdir()
    places = {"/etc/thidua-proxy": config_folder, "/tmp": folder, "/tls": tls}
    upstreams = "".join(
        f"upstream {name} {{ server {LOOPBACK}:{one.server_port}; }}\n"
        for name, one in behind.servers.items()
    )
    for path in config_folder.iterdir():
        text = re.sub(
            "/etc/thidua-proxy|/tmp|/tls",
            lambda found: str(places[found[0]]),
            path.read_text(encoding="utf-8"),
        ).replace("chown -R 10002:10002", "true")
        # Refer to upstream blocks by name, without a port.
        text = re.sub(r"(proxy_pass http://\$\w+):8000", r"\1", text)
        for container_port in PORTS.values():
            own = port if container_port == PORTS[servers] else free_port()
            text = text.replace(f"listen {container_port}", f"listen {LOOPBACK}:{own}")
        if path.name == "nginx.conf":
            text = text.replace("  include", f"{upstreams}  include", 1)
            # The user that nginx would switch to cannot read root's folders.
            text = ("user root;\n" if os.geteuid() == 0 else "") + text
        path.write_text(text, encoding="utf-8")
    if servers != "loopback":
        subprocess.run([config_folder / "certificate"], check=True, capture_output=True)
    if clients:
        (tls / "clients.pem").write_bytes(clients)
    running = subprocess.Popen([config_folder / "start"], stderr=subprocess.PIPE)
    try:
        wait_until(lambda: (folder / "nginx.pid").exists() or running.poll(), "nginx")
        assert running.poll() is None, running.stderr and running.stderr.read().decode()
        yield f"{'http' if servers == 'loopback' else 'https'}://{LOOPBACK}:{port}"
    finally:
        running.terminate()
        running.communicate()
