"""Whether people reach the door from outside, tried over a real connection."""

import ssl
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import pytest
from cryptography import x509

from services.caretaker.health.entry_points import (
    PROXY,
    SITE,
    entry_point_urls,
    probe_entry_point,
)
from tests.support.certificates import LIFETIME, PRIVATE, issued
from tests.support.loopback import listening
from thidua_server.service.embedded_redis import LOOPBACK, free_port


class Door(BaseHTTPRequestHandler):
    """Answers the door's status."""

    def do_GET(self) -> None:
        self.send_response(200 if self.path == "/v1/status" else 404)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        """Say nothing."""


class Away(BaseHTTPRequestHandler):
    """A proxy that finds nobody behind it."""

    def do_GET(self) -> None:
        self.send_response(503)
        self.end_headers()


def test_a_way_leads_when_the_door_answers_through_it() -> None:
    with listening(Door) as url:
        assert probe_entry_point("site", url).leads
    with listening(Away) as url:
        assert not probe_entry_point("site", url).leads
    assert not probe_entry_point("site", f"http://{LOOPBACK}:{free_port()}").leads


@pytest.mark.parametrize(
    ("domain", "missing"), [("LocalHost", None), ("so.example.vn", "so.example.vn")]
)
def test_a_certificate_is_told_by_its_days_and_its_name(tmp_path, domain, missing):
    chain, key = tmp_path / "chain.pem", tmp_path / "key.pem"
    chain.write_bytes(issued(x509.Name.from_rfc4514_string("CN=localhost")))
    key.write_bytes(PRIVATE)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(chain, key)
    server = ThreadingHTTPServer((LOOPBACK, 0), Door)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    try:
        way = probe_entry_point("proxy", f"https://{LOOPBACK}:{server.server_port}", domain)
    finally:
        server.shutdown()
        thread.join()
        server.server_close()
    assert way.leads
    assert way.missing_name == missing
    assert way.days == pytest.approx(LIFETIME.total_seconds() / 86_400, abs=0.01)


def test_the_proxy_is_a_way_in_with_tls_alone() -> None:
    assert entry_point_urls("monitoring") == SITE
    assert entry_point_urls("tls,monitoring") == SITE | PROXY
