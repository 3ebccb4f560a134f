"""What a publisher shows a door beside its signatures: a token and a certificate that ``thidua.toml`` names by their files."""

from http.server import BaseHTTPRequestHandler

import pytest
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
)

from tests.support.certificates import AUTHORITY, KEY, issued
from tests.support.loopback import listening
lazy from tests.shared.publishing.desk import Desk

TOKEN = "k9-f3xq-very-long-token"


def add(desk: Desk, **settings: str) -> None:
    with (desk.folder / "thidua.toml").open("a") as file:
        file.writelines(f'{name} = "{value}"\n' for name, value in settings.items())


def test_every_request_for_the_outbox_carries_the_token(desk: Desk) -> None:
    shown: list[str | None] = []

    class Busy(BaseHTTPRequestHandler):
        def answer(self) -> None:
            self.rfile.read(int(self.headers.get("content-length", 0)))
            shown.append(self.headers["authorization"])
            self.send_error(503)

        do_GET = do_POST = answer  # noqa: N815 - the server's names

    (desk.folder / "token").write_text(f"{TOKEN}\n")
    add(desk, token_file="token")
    with listening(Busy) as url:
        sent = desk.run("event", "send", desk.event(), "--url", url, "--outbox", "other")
        flushed = desk.run("outbox", "flush", "--url", url, "--outbox", "other")

    assert (sent.code, flushed.code) == (7, 7)
    assert len(shown) >= 2
    assert set(shown) == {f"Bearer {TOKEN}"}
    assert TOKEN not in sent.out + sent.err + flushed.out + flushed.err


@pytest.mark.parametrize("text", ["", f"SOA {TOKEN}", f"{TOKEN}\n{TOKEN}", f"{TOKEN}ờ"])
def test_a_file_with_no_token_is_named_and_not_quoted(desk: Desk, text: str) -> None:
    (desk.folder / "token").write_text(text, encoding="utf-8")
    add(desk, token_file="token")

    told = desk.run("event", "send", desk.event())

    assert told.code == 2
    assert str(desk.folder / "token") in told.err
    assert TOKEN not in told.err
    assert desk.door.log == []


def test_a_certificate_that_cannot_be_shown_is_named_before_anything_is_sent(desk: Desk) -> None:
    add(desk, certificate_file="client.pem", certificate_key_file="client.key")
    sealed = KEY.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(b"words"))

    for path, content in {"client.pem": issued(AUTHORITY), "client.key": sealed}.items():
        missing = desk.run("event", "send", desk.event())
        assert missing.code == 2
        assert f"{path}: " in missing.err
        (desk.folder / path).write_bytes(content)
    under_passphrase = desk.run("event", "send", desk.event())

    assert under_passphrase.code == 2
    assert "không có câu mật khẩu" in under_passphrase.err
    assert desk.door.log == []
