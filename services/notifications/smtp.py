"""Sending of plain-text mail over SMTP with TLS. This module needs neither Redis nor a database."""

import re
import smtplib
import ssl
import threading
import unicodedata
from collections.abc import Callable, Iterator
from concurrent.futures import Future, wait
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from email.header import Header
from email.mime.text import MIMEText
from email.utils import format_datetime, formataddr
from typing import Final, NamedTuple, Self, override
from urllib.parse import unquote, urlsplit

from thidua.clock import LOCAL
from thidua.errors import RetryError, ThiduaError
from thidua.language import both, concat
from thidua.network import failure_reason

ADDRESS_PATTERN: Final = r"[A-Za-z0-9_%+'-]+(\.[A-Za-z0-9_%+'-]+)*@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+"
"""The addresses that are accepted: a subset of RFC 5322 that needs no quoting in a header or a command."""
MAX_ADDRESS_LENGTH: Final = 254
SENDER_NAME: Final = "Sổ thi đua"
TIMEOUT_SECONDS: Final = 20.0
"""The time to connect, and to end a session."""
REPLY_SECONDS: Final = 120.0
"""The time that a server has to greet or to answer a command. Some pause for half a minute, to deter spam."""
CONFIRMATION_SECONDS: Final = 600.0
"""The time that a server has to reply to a mail's content (RFC 5321, 4.5.3.2.6)."""
PROMPT_SECONDS: Final = 2.0
"""A reply that takes longer is awaited in the background, so that other mail can go."""
MOST_COPIES: Final = 2
"""How often a mail is sent in full to a server that never confirms it. The server may deliver each copy."""
_DEFAULT_PORTS: Final = {"smtp": 587, "smtps": 465}
_NO_STARTTLS: Final = both(
    "máy chủ thư không có STARTTLS, là yêu cầu bắt buộc",
    "the mail server does not offer STARTTLS, which is required",
)
_NO_LOGIN: Final = both(
    "máy chủ thư không nhận đăng nhập; hãy bỏ tên và mật khẩu",
    "the mail server offers no login; leave out the user and the password",
)
_ACCEPTED: Final = frozenset({250, 251})
_START_CONTENT: Final = 354
_CLOSING: Final = 421
_FIRST_PERMANENT_CODE: Final = 500
_SERVER_CODES: Final = frozenset({421, 530})
"""The replies that concern the connection or the login, whichever command they answer."""
_STATUS: Final = re.compile(r"[45]\.[1-467]\.\d{1,3}\b")
"""An enhanced status code that names a cause. Servers use 5.0.0 and 5.5.0 for anything."""
_RECIPIENT_STATUS: Final = re.compile(r"[45]\.(1\.([0-46]|10)|2\.\d+)")
"""The enhanced status codes (RFC 3463) for a wrong address or an unusable mailbox."""
_RECIPIENT_CODES: Final = frozenset({450, 550, 551, 552, 553})
_NOT_THE_RECIPIENT: Final = re.compile(
    r"relay|rcpthosts|sender|authenticat|limit|spam|block|polic|denied", re.IGNORECASE
)
"""Words that tell these replies apart where a server, such as Exim, sends no enhanced status code."""


class SmtpUnavailableError(RetryError):
    """The mail server cannot be used. The message never quotes its reply, which may contain an address."""

    remedy = both(
        "Kiểm tra THIDUA_SMTP_URL và máy chủ thư.", "Check THIDUA_SMTP_URL and the mail server."
    )


class UnconfirmedError(SmtpUnavailableError):
    """The server got the whole mail and never replied, so it may have queued it."""


class ReplyAwaitedError(RetryError):
    """
    The server has the whole mail, and has not replied yet. Its connection takes no further mail.

    ``reply`` ends with ``None``, or with the error that sending would have raised.
    """

    def __init__(self, reply: Future[None]) -> None:
        super().__init__(
            both("máy chủ thư chưa xác nhận", "the mail server has not confirmed the mail yet")
        )
        self.reply = reply


class MailRefusedError(ThiduaError):
    """The mail server refused the recipient's address."""

    remedy = both("Kiểm tra địa chỉ người nhận.", "Check the recipient's address.")

    def __init__(self, code: int) -> None:
        super().__init__(f"SMTP {code}")
        self.is_permanent = code >= _FIRST_PERMANENT_CODE


class SendingRefusedError(RetryError):
    """The mail server refused a mail for a reason that is not the recipient's, such as a quota or a relay rule."""

    remedy = both(
        "Đề nghị quản trị máy chủ thư cho phép THIDUA_MAIL_FROM gửi thư và kiểm tra hạn mức.",
        "Ask the mail administrator to let THIDUA_MAIL_FROM send, and to check its quota.",
    )
    PREFIX: Final = "sending refused: "

    def __init__(self, reply: str) -> None:
        super().__init__(f"{self.PREFIX}SMTP {reply}")


class SenderRefusedError(SmtpUnavailableError):
    """The mail server refused the sender, before it knew any recipient."""

    remedy = SendingRefusedError.remedy
    PREFIX: Final = "THIDUA_MAIL_FROM refused: "

    def __init__(self, reply: str) -> None:
        super().__init__(f"{self.PREFIX}SMTP {reply}")


class Mail(NamedTuple):
    """A mail to one recipient; ``id`` becomes the left part of its ``Message-ID``."""

    id: str
    to: str
    subject: str
    body: str
    date: datetime
    unsubscribe_url: str | None = None


def is_address(text: str) -> bool:
    """Return whether *text* is exactly one mail address."""
    return len(text) <= MAX_ADDRESS_LENGTH and re.fullmatch(ADDRESS_PATTERN, text) is not None


def single_line(text: str) -> str:
    """Replace line breaks, control characters and characters that reorder text by single spaces."""
    visible = (" " if unicodedata.category(char) in {"Cc", "Cf"} else char for char in text)
    return " ".join("".join(visible).split())


def build_message(mail: Mail, sender: str) -> bytes:
    """Return a mail in wire format. Raise ``ValueError`` if an address is invalid."""
    if not (is_address(mail.to) and is_address(sender)):
        raise ValueError("invalid mail address")
    # Not EmailMessage: it decodes encoded words in a value, so text such as "=?utf-8?q?=0A?=" would not stay
    # text, and it encodes a long List-Unsubscribe, which mail programs then ignore.
    message = MIMEText(mail.body.replace("\n", "\r\n"), "plain", "utf-8")
    # Folded here, because the other headers must stay on one line. RFC 2047 allows 76 characters.
    subject = Header(single_line(mail.subject), "utf-8", 76, "Subject")
    message["Subject"] = subject.encode()
    message["From"] = formataddr((SENDER_NAME, sender), "utf-8")
    message["To"] = mail.to
    message["Date"] = format_datetime(mail.date.astimezone(LOCAL))
    message["Message-ID"] = f"<{mail.id}@{sender.partition('@')[2]}>"
    message["Auto-Submitted"] = "auto-generated"
    if mail.unsubscribe_url is not None:
        message["List-Unsubscribe"] = f"<{mail.unsubscribe_url}>"
        message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
    return message.as_bytes(policy=message.policy.clone(linesep="\r\n", max_line_length=None))


@dataclass(frozen=True, slots=True)
class SmtpServer:
    """The address and login of a mail server. ``smtp`` requires STARTTLS, and ``smtps`` starts with TLS."""

    scheme: str
    host: str
    port: int
    user: str = ""
    password: str = field(default="", repr=False)

    @classmethod
    def from_url(cls, url: str) -> Self:
        """Parse ``smtp://user:password@host:port``; raise ``ValueError`` without quoting the URL."""
        with suppress(ValueError):
            parts = urlsplit(url.strip())
            login = unquote(parts.username or ""), unquote(parts.password or "")
            is_bare = parts.path in {"", "/"} and not (parts.query or parts.fragment)
            is_valid = parts.scheme in _DEFAULT_PORTS and is_bare and "".join(login).isascii()
            if is_valid and parts.hostname:
                port = parts.port or _DEFAULT_PORTS[parts.scheme]
                return cls(parts.scheme, parts.hostname, port, *login)
        raise ValueError(
            concat(
                both("cần dạng", "expected"),
                " smtp://USER:PASSWORD@HOST:587 or smtps://…, in ASCII, with special characters percent-encoded",
            )
        )


class _PatientSmtp(smtplib.SMTP):
    """A client that waits ``reply_seconds`` for each reply, including the greeting, whatever its time to connect."""

    reply_seconds: float | None = None
    """``None`` stands for ``REPLY_SECONDS``."""

    @override
    def getreply(self) -> tuple[int, bytes]:
        if self.sock is not None:
            self.sock.settimeout(self.reply_seconds or REPLY_SECONDS)
        return super().getreply()


class _PatientSmtps(_PatientSmtp, smtplib.SMTP_SSL):
    """The same client for a connection that starts with TLS."""


@dataclass(frozen=True, slots=True)
class SmtpSender:
    """A sender of mails from the address ``sender``. It never sends a mail or a password without verified TLS."""

    server: SmtpServer
    sender: str
    tls: ssl.SSLContext

    @contextmanager
    def connect(self) -> Iterator[Callable[[Mail], None]]:
        """
        Yield a function that sends one mail over a shared connection.

        The function raises :class:`MailRefusedError`, :class:`SendingRefusedError` or :class:`ReplyAwaitedError`; it
        and this method raise :class:`SmtpUnavailableError`.
        """
        server, name = self.server, self.sender.partition("@")[2]
        with _translate_errors():
            client = (
                _PatientSmtps(
                    server.host, server.port, name, timeout=TIMEOUT_SECONDS, context=self.tls
                )
                if server.scheme == "smtps"
                else _PatientSmtp(server.host, server.port, name, timeout=TIMEOUT_SECONDS)
            )

        last_reply: Future[None] = Future()
        last_reply.set_result(None)

        def send(mail: Mail) -> None:
            nonlocal last_reply
            with _translate_errors():
                _transmit(client, self.sender, mail)
            last_reply = Future()
            threading.Thread(target=_await_reply, args=(client, last_reply), daemon=True).start()
            if not wait([last_reply], PROMPT_SECONDS).done:
                raise ReplyAwaitedError(last_reply)
            last_reply.result()

        try:
            with _translate_errors():
                if server.scheme == "smtp":
                    _require_extension(client, "STARTTLS", _NO_STARTTLS)
                    client.starttls(context=self.tls)
                if server.user:
                    _require_extension(client, "AUTH", _NO_LOGIN)
                    client.login(server.user, server.password)
            yield send
            if last_reply.done():
                client.reply_seconds = TIMEOUT_SECONDS
                with suppress(OSError):
                    client.quit()
        finally:
            last_reply.add_done_callback(lambda _: client.close())

    def send_alone(self, mail: Mail) -> Future[None]:
        """Send one mail over a connection of its own, and return the server's reply to its content, which may be outstanding."""
        try:
            with self.connect() as send:
                send(mail)
        except ReplyAwaitedError as awaited:
            return awaited.reply
        except UnconfirmedError as error:
            reply: Future[None] = Future()
            reply.set_exception(error)
            return reply
        reply = Future()
        reply.set_result(None)
        return reply


def _transmit(client: smtplib.SMTP, sender: str, mail: Mail) -> None:
    """Send a mail's envelope and content. Unlike ``sendmail``, this leaves the reply to the content unread."""
    content = build_message(mail, sender)
    client.ehlo_or_helo_if_needed()
    code, reply = client.mail(sender)
    if code == _CLOSING:
        raise SmtpUnavailableError(f"SMTP {code}")
    if code not in _ACCEPTED:
        raise SenderRefusedError(_quote_codes(code, reply.decode("ascii", "replace")))
    code, reply = client.rcpt(mail.to)
    if code not in _ACCEPTED:
        _reset(client)
        raise _refusal(code, reply, mail.to)
    code, reply = client.docmd("DATA")
    if code != _START_CONTENT:
        _reset(client)
        raise _refusal(code, reply)
    # RFC 5321, 4.5.2.
    lines = re.sub(rb"(?m)^\.", b"..", content).removesuffix(b"\r\n")
    client.send(lines + b"\r\n.\r\n")


def _reset(client: smtplib.SMTP) -> None:
    # The refusal says more than the end of the session that may follow it.
    with suppress(OSError):
        client.rset()


def _await_reply(client: _PatientSmtp, outcome: Future[None]) -> None:
    try:
        with _translate_errors():
            client.reply_seconds = CONFIRMATION_SECONDS
            code, reply = client.getreply()
            client.reply_seconds = None
    except SmtpUnavailableError as error:
        outcome.set_exception(UnconfirmedError(str(error)))
        return
    if code in _ACCEPTED:
        outcome.set_result(None)
    else:
        outcome.set_exception(_refusal(code, reply))


def _require_extension(client: smtplib.SMTP, name: str, fault: str) -> None:
    client.ehlo_or_helo_if_needed()
    if not client.has_extn(name):
        raise SmtpUnavailableError(fault)


@contextmanager
def _translate_errors() -> Iterator[None]:
    try:
        yield
    except smtplib.SMTPAuthenticationError as error:
        raise SmtpUnavailableError(
            concat(
                both("máy chủ thư từ chối đăng nhập", "the mail server refused the login"),
                f" (SMTP {error.smtp_code})",
            )
        ) from None
    except smtplib.SMTPResponseException as error:
        raise SmtpUnavailableError(f"{type(error).__name__} {error.smtp_code}") from None
    except (OSError, UnicodeError) as error:
        # smtplib reports its own timeout as if the server had disconnected.
        if isinstance(error.__context__, TimeoutError):
            raise SmtpUnavailableError(TimeoutError.__name__) from None
        raise SmtpUnavailableError(failure_reason(error)) from None


def _refusal(code: int, reply: bytes, recipient: str | None = None) -> ThiduaError:
    """Return the error for the reply to a mail's *recipient*, or else to its content. It quotes only codes."""
    if code in _SERVER_CODES:
        return SmtpUnavailableError(f"SMTP {code}")
    text = reply.decode("ascii", "replace")
    status = _STATUS.match(text)
    if recipient is not None:
        words = text.replace(recipient, "")
        if status and status[0] == "5.4.1":
            # Exchange Online has this one code for an unknown address and for a refusal to relay.
            is_recipient = "recipient address rejected" in words.lower()
        elif status:
            # Postfix also reports an unknown sender in reply to the recipient.
            is_recipient = bool(_RECIPIENT_STATUS.fullmatch(status[0])) and "Sender" not in words
        else:
            is_recipient = code in _RECIPIENT_CODES and not _NOT_THE_RECIPIENT.search(words)
        if is_recipient:
            return MailRefusedError(code)
    return SendingRefusedError(_quote_codes(code, text))


def _quote_codes(code: int, reply: str) -> str:
    status = _STATUS.match(reply)
    return f"{code} {status[0]}" if status else str(code)
