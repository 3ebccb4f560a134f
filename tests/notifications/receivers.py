"""A real SMTP server with TLS and a webhook receiver, both on the loopback address."""

import asyncio
import ssl
from contextlib import contextmanager
from email import message_from_bytes, policy
from http.server import BaseHTTPRequestHandler
from typing import NamedTuple

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from cryptography import x509

from tests.support.certificates import AUTHORITY, PRIVATE, issued
from tests.support.loopback import listening
from thidua_server.service.embedded_redis import LOOPBACK, free_port

ROOTS = issued(AUTHORITY).decode()
SECRET = "whsec_" + "c2VjcmV0" * 5
SENDER = "thidua@example.vn"


class MailServer:
    """``replies`` maps a sender or a recipient to a refusal, which after ``DATA`` answers the content, and ``on_mail`` runs before a mail is confirmed."""

    def __init__(self, port, scheme):
        self.url = f"{scheme}://thidua:m%40t-khau@localhost:{port}"
        self.mails, self.replies = [], {}
        self.on_mail = lambda mail: None
        self.held = {}
        """Maps a recipient to a future, whose result answers the content of its mails. ``None`` ends the session instead."""

    async def handle_MAIL(self, server, session, envelope, address, options):  # noqa: N802 - aiosmtpd's name
        if address in self.replies:
            return self.replies[address]
        envelope.mail_from = address
        return "250 OK"

    async def handle_RCPT(self, server, session, envelope, address, options):  # noqa: N802 - aiosmtpd's name
        if not self.replies.get(address, "DATA").startswith("DATA"):
            return self.replies[address]
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):  # noqa: N802 - aiosmtpd's name
        mail = message_from_bytes(envelope.content, policy=policy.default)
        assert envelope.rcpt_tos == [mail["To"]]
        if mail["To"] in self.replies:
            return self.replies[mail["To"]].removeprefix("DATA ")
        self.mails.append(mail)
        self.on_mail(mail)
        if mail["To"] not in self.held:
            return "250 OK"
        reply = await asyncio.wrap_future(self.held[mail["To"]])
        if reply is None:
            server.transport.abort()
        return reply or "250 OK"


def _authenticate(server, session, envelope, mechanism, login):
    # The session's deprecated attribute warns unless auth_data is given.
    return AuthResult(success=login == (b"thidua", b"m@t-khau"), handled=False, auth_data=login)


@contextmanager
def mail_server(folder, *, has_tls=True):
    (folder / "smtp.pem").write_bytes(PRIVATE + issued(x509.Name.from_rfc4514_string("CN=mail")))
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(folder / "smtp.pem")
    options = {
        "tls_context": tls,
        "require_starttls": True,
        "auth_required": True,
        "authenticator": _authenticate,
    }
    port = free_port()
    server = MailServer(port, "smtp")
    controller = Controller(
        server,
        LOOPBACK,
        port,
        ready_timeout=60,
        server_hostname="mail",
        **(options if has_tls else {}),
    )
    controller.start()
    try:
        yield server
    finally:
        controller.stop()


class Webhook(NamedTuple):
    path: str
    headers: dict
    body: bytes


class WebhookReceiver:
    """``respond`` returns the status and the headers for a request."""

    def __init__(self):
        self.url, self.requests = "", []
        self.respond = lambda request: (204, {})


@contextmanager
def webhook_receiver():
    receiver = WebhookReceiver()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["content-length"]))
            request = Webhook(self.path, {k.lower(): v for k, v in self.headers.items()}, body)
            receiver.requests.append(request)
            status, headers = receiver.respond(request)
            if status is not None:
                self.send_response(status)
                for name, value in headers.items():
                    self.send_header(name, value)
                self.end_headers()

    with listening(Handler) as receiver.url:
        yield receiver
