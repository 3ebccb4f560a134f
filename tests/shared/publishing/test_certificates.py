"""A site whose certificate comes from an office's own authority."""

import json
import re
import ssl
import subprocess
import threading
import tomllib
from http.server import BaseHTTPRequestHandler, HTTPServer

import httpx
import pytest
from cryptography import x509

from tests.shared.publishing.pretend import KEY, ORIGIN
from tests.support.certificates import AUTHORITY, PRIVATE, issued
from thidua.client.invitation import Link
from thidua.network import CertificateError, Transport

pytestmark = pytest.mark.real_clock

LINK = f"{{url}}/tham-gia#{'B' * 42}A"


class Forbidding(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(403)

    do_HEAD = do_GET  # noqa: N815 - a name of http.server

    def log_message(self, *_arguments):
        """Keep the requests out of the commands' output."""


@pytest.fixture
def url(desk, monkeypatch):
    (desk.folder / "ca.pem").write_bytes(issued(AUTHORITY))
    (desk.folder / "site.pem").write_bytes(
        issued(x509.Name.from_rfc4514_string("CN=site")) + PRIVATE
    )
    desk.event()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(desk.folder / "site.pem")
    with HTTPServer(("127.0.0.1", 0), Forbidding) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        address = f"https://localhost:{server.server_port}"
        monkeypatch.setenv("THIDUA_URL", address)
        yield address
        server.shutdown()


@pytest.mark.parametrize(
    "command",
    [
        f"key join {LINK}",
        "event send event.json",
        "event send event.json --dry-run",
        "event follow --once",
        "outbox flush --adopt --patience 600",
        f"evidence status {'a' * 64}",
        f"receipt show {'A' * 43}",
        "archive copy {url} copy --fingerprint 0000-0000-0000-0000-0000-0000-1AAA",
    ],
)
def test_a_command_names_the_certificate_and_its_remedy_works(desk, url, command):
    words = command.format(url=url).split()
    told = desk.run(*words).err
    assert "certificate is not trusted" in told
    assert "ca_file" in told
    with (desk.folder / "thidua.toml").open("a") as settings:
        settings.write('ca_file = "ca.pem"\n')
    assert "HTTP 403" in desk.run(*words).err


def test_a_ca_file_must_hold_a_certificate_and_excuses_no_other_host(desk, url):
    link = LINK.format(url=url.replace("localhost", "127.0.0.1"))
    assert "expected a certificate" in desk.run("key", "join", link, "--ca-file", "soa.pem").err
    assert "Use the address" in desk.run("key", "join", link, "--ca-file", "ca.pem").err


def test_joining_records_the_ca_file_for_later_commands(desk, url, monkeypatch):
    link = LINK.format(url=url)
    parsed = Link.parse(link)
    answers = {
        f"/tham-gia/{parsed.reference}.json": {
            "origin": ORIGIN,
            "authority": "BO",
            "owner": "/authorities/BO",
            "name": "Bộ",
            "kid": "BO/moi",
            "spki": parsed.key.verifying_key.spki,
            "use": "sign",
            "status": "used",
            "needs_confirmation": False,
            "used_kids": [],
            "new_kid": "BO/1",
            "request": {"spki": KEY.verifying_key.spki},
        },
        "/v1/keys": {"position": 1, "data": [{"kid": "BO/1", "status": "active"}]},
    }

    def answer(handler):
        handler.send_response(200)
        handler.end_headers()
        handler.wfile.write(json.dumps(answers[handler.path]).encode())

    monkeypatch.setattr(Forbidding, "do_GET", answer)
    # The command resumes after the key's acceptance, so the site needs no log.
    (desk.folder / "soa.pem").rename(f"BO-{parsed.reference[:8]}.pem")
    settings = desk.folder / "thidua.toml"
    settings.unlink()
    done = desk.run("key", "join", link, "--ca-file", "ca.pem")
    assert done.code == 0, done
    assert tomllib.loads(settings.read_text())["ca_file"] == "ca.pem"
    assert desk.run("key", "join", link).code == 0


@pytest.mark.slow
def test_a_ca_without_key_usage_is_refused_and_works_once_issued_as_advised(url):
    def visit(*options):
        command = ["openssl", "req", "-x509", "-key", "site.pem", "-out", "own.pem"]
        subprocess.run([*command, "-subj", "/C=VN/CN=Example CA", *options], check=True)
        tls = ssl.create_default_context(cafile="own.pem")
        with httpx.Client(transport=Transport(tls)) as http:
            return http.get(url).status_code

    with pytest.raises(CertificateError, match=r"key usage.*issue it again") as raised:
        visit()
    assert visit(*re.search(r"-addext [^.]+", str(raised.value))[0].split()) == 403
