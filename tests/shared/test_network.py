"""Requests in an office with a proxy, and the reasons given when TLS fails."""

import os
import ssl
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler

import httpx
import pytest

from services.notifications.webhook import new_client
from tests.support.loopback import listening
from thidua.client.door_client import DoorClient, DoorUnreachableError
from thidua.network import failure_reason, proxy_for


@contextmanager
def recording():
    paths = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            paths.append(self.path)
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b'{"origin": "so.example", "position": 0}')

    with listening(Handler) as url:
        yield url, paths


@pytest.fixture(autouse=True)
def no_proxy_of_this_machine(monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


@pytest.mark.parametrize(
    ("url", "proxy"),
    [
        ("http://127.0.0.1:8080", None),
        ("https://localhost", None),
        ("http://[::1]:8080", None),
        ("http://door:8000", None),
        ("https://so.noibo.example", None),
        ("https://so.example", "http://secure.example:3128"),
        ("http://so.example", "http://any.example:3128"),
        ("http://[2001:db8::1]", "http://any.example:3128"),
    ],
)
def test_the_proxy_variables_apply_to_other_hosts_only(monkeypatch, url, proxy):
    monkeypatch.setenv("HTTPS_PROXY", "secure.example:3128")
    monkeypatch.setenv("ALL_PROXY", "http://any.example:3128")
    monkeypatch.setenv("NO_PROXY", ".noibo.example")
    assert proxy_for(httpx.URL(url)) == proxy


async def test_publishers_and_webhooks_use_the_proxy_for_other_hosts_only(monkeypatch):
    with recording() as (proxy, proxied), recording() as (site, direct):
        monkeypatch.setenv("HTTP_PROXY", proxy)
        for url in (site, "http://so.example"):
            with closing(DoorClient(url)) as door:
                door.status()
            async with new_client(ssl.create_default_context()) as client:
                await client.get(f"{url}/hook")
    assert direct == ["/v1/status", "/hook"]
    assert proxied == ["http://so.example/v1/status", "http://so.example/hook"]


def test_an_unusable_proxy_setting_is_named_and_does_not_affect_this_machine(monkeypatch):
    monkeypatch.setenv("ALL_PROXY", "socks://user:hunter2@127.0.0.1:1")
    with recording() as (site, _), closing(DoorClient(site)) as door:
        assert door.status()["position"] == 0
    with (
        closing(DoorClient("http://so.example")) as door,
        pytest.raises(DoorUnreachableError) as raised,
    ):
        door.status()
    assert "ALL_PROXY" in str(raised.value)
    assert "hunter2" not in str(raised.value)


def test_a_tls_failure_names_its_cause_through_the_clients_wrappers():
    class Plain(BaseHTTPRequestHandler):
        def handle(self):
            self.request.recv(65536)
            self.wfile.write(b"HTTP/1.0 400 Bad Request\r\n\r\n")

    with listening(Plain) as site, pytest.raises(httpx.ConnectError) as raised:
        httpx.get(site.replace("http", "https"))
    assert failure_reason(raised.value) in {
        "TLS: wrong version number",
        "TLS: record layer failure",
    }


@pytest.mark.parametrize(
    ("entry", "url", "is_direct"),
    [
        ("*.noibo.example", "https://so.noibo.example", True),
        ("*.noibo.example", "https://so.khongnoibo.example", False),
        ("a.example, *.NOIBO.example:443", "https://so.noibo.example", True),
        ("*.noibo.example:8443", "https://so.noibo.example", False),
        ("192.0.2.0/24", "https://192.0.2.7:9000", True),
        ("192.0.2.0/24", "https://198.51.100.7", False),
        ("192.0.2.0/24", "https://so.example", False),
        ("192.0.2.0/99,,", "https://192.0.2.7", False),
        ("2001:db8::/32", "https://[2001:db8::1]:9000", True),
        ("[2001:db8::1]:9000", "https://[2001:db8::1]:9000", True),
        ("a.example,*", "https://so.example", True),
    ],
)
def test_proxy_exceptions_take_wildcards_ranges_and_ports(monkeypatch, entry, url, is_direct):
    monkeypatch.setenv("HTTPS_PROXY", "secure.example:3128")
    monkeypatch.setenv("NO_PROXY", entry)
    assert (proxy_for(httpx.URL(url)) is None) is is_direct
