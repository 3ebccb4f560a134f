"""The delivery of alerts by e-mail and webhook, and of the heartbeat. None of it needs Redis or the database."""

import asyncio
import hashlib
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, wait
from dataclasses import dataclass, field
from functools import partial
lazy import ssl

lazy from pydantic import SecretStr

from services.notifications.smtp import (
    MOST_COPIES,
    Mail,
    ReplyAwaitedError,
    SmtpSender,
    UnconfirmedError,
)
from services.notifications.webhook import (
    TIMEOUT_SECONDS,
    Target,
    WebhookError,
    new_client,
    send_webhook,
)
from thidua.errors import SettingsError, ThiduaError
from thidua.language import both, message_of
from thidua.network import failure_reason
lazy from services.caretaker.alerts.message import AlertMessage
lazy from services.caretaker.alerts.settings import AlertSettings


@dataclass(frozen=True, slots=True)
class Recipient:
    """
    A destination of alerts.

    ``name`` is for logs. ``id`` changes with the address, so that a new address learns of open incidents.
    """

    name: str
    id: str
    send: Callable[[AlertMessage], Awaitable[None]] = field(repr=False)


def configured_recipients(settings: AlertSettings) -> list[Recipient]:
    """Return the recipients in ``alerts.toml``; raise ``SettingsError`` if mail is wanted but cannot be sent."""
    configuration, recipients = settings.alert_file(), []
    if configuration.mail:
        if (sender := settings.smtp_sender()) is None:
            fault = both("cần có để gửi cảnh báo qua thư", "is required for alerts by e-mail")
            raise SettingsError("THIDUA_SMTP_URL", fault)
        for number, address in enumerate(configuration.mail, 1):
            send = _MailChannel(sender, address).send
            recipients.append(Recipient(f"mail {number}", _digest(address), send))
    for name, target in configuration.webhooks.items():
        identity = _digest(f"{name} {target.url.get_secret_value()}")
        post = partial(_post_webhook, settings.tls(), target)
        recipients.append(Recipient(f"webhook {name}", identity, post))
    return recipients


def configured_heartbeat(settings: AlertSettings) -> Callable[[], Awaitable[None]] | None:
    """Return a function that requests the heartbeat URL, if there is one."""
    url = settings.alert_file().heartbeat
    return None if url is None else partial(_request_heartbeat, settings.tls(), url)


async def delivery_error(delivery: Awaitable[None]) -> str | None:
    """Await a delivery, and return the reason if it fails. The reason never quotes an address or a secret."""
    try:
        await delivery
    except ThiduaError as error:
        return message_of(error)
    except Exception as error:  # noqa: BLE001 - one recipient must not keep an alert from the others
        return failure_reason(error)
    return None


@dataclass(slots=True)
class _MailChannel:
    """The alerts to one address. A repeated attempt takes the reply to the copy that the server already has."""

    sender: SmtpSender
    address: str
    _message_id: str = ""
    _reply: Future[None] | None = None
    _unconfirmed_copies: int = 0

    async def send(self, message: AlertMessage) -> None:
        await asyncio.to_thread(self._deliver, message)

    def _deliver(self, message: AlertMessage) -> None:
        if message.id != self._message_id:
            self._message_id = message.id
            self._reply = None
            self._unconfirmed_copies = 0
        if self._reply is None:
            mail = Mail(message.id, self.address, message.subject, message.text, message.at)
            self._reply = self.sender.send_alone(mail)
            wait([self._reply], TIMEOUT_SECONDS)
        reply = self._reply
        if not reply.done():
            raise ReplyAwaitedError(reply)
        self._reply = None
        try:
            reply.result()
        except UnconfirmedError:
            self._unconfirmed_copies += 1
            if self._unconfirmed_copies < MOST_COPIES:
                raise


async def _post_webhook(tls: ssl.SSLContext, target: Target, message: AlertMessage) -> None:
    async with new_client(tls) as client:
        await send_webhook(client, target, message.id, message.webhook_body(), message.at)


async def _request_heartbeat(tls: ssl.SSLContext, url: SecretStr) -> None:
    async with (
        asyncio.timeout(TIMEOUT_SECONDS),
        new_client(tls) as client,
        client.stream("GET", url.get_secret_value()) as response,
    ):
        if not response.is_success:
            raise WebhookError(f"HTTP {response.status_code}")


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:32]
