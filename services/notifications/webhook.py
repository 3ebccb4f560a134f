"""
Signing and sending of one webhook, as the Standard Webhooks specification describes (standardwebhooks.com).

This module needs neither Redis nor a database.
"""

import asyncio
import base64
import hmac
import logging
from contextlib import suppress
from datetime import datetime
from http import HTTPStatus
from typing import Annotated, Final
lazy import ssl

import httpx
from pydantic import AfterValidator, BaseModel, ConfigDict, Field, SecretStr, field_validator

from thidua.errors import RetryError
from thidua.language import both, concat
from thidua.network import AsyncTransport, failure_reason

TIMEOUT_SECONDS: Final = 15.0
SECRET_PREFIX: Final = "whsec_"  # noqa: S105 - a prefix
_KEY_BYTES: Final = range(24, 65)


class WebhookError(RetryError):
    """A webhook was not accepted. ``is_gone`` means that the receiver asked for no more (HTTP 410)."""

    def __init__(self, reason: str, *, is_gone: bool = False, retry_after: float = 0) -> None:
        super().__init__(reason)
        self.is_gone, self.retry_after = is_gone, retry_after


def _require_http_url(url: SecretStr) -> SecretStr:
    with suppress(httpx.InvalidURL, ValueError):
        parsed = httpx.URL(url.get_secret_value())
        if parsed.scheme in {"http", "https"} and parsed.host and (parsed.port or 0) < 2**16:
            return url
    raise ValueError(
        concat(both("cần địa chỉ", "expected an address such as"), " https://HOST/PATH")
    )


HttpUrl = Annotated[SecretStr, AfterValidator(_require_http_url)]
"""An HTTP or HTTPS URL that may contain a token."""


class Target(BaseModel):
    """A receiver's URL and its signing secrets. There are two secrets while one is being replaced."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    url: HttpUrl
    secrets: Annotated[tuple[SecretStr, ...], Field(min_length=1)]

    @field_validator("secrets")
    @classmethod
    def _require_valid_secrets(cls, secrets: tuple[SecretStr, ...]) -> tuple[SecretStr, ...]:
        for secret in secrets:
            _decode_secret(secret)
        return secrets


def signed_headers(target: Target, message_id: str, now: datetime, body: bytes) -> dict[str, str]:
    """Return the three ``webhook-`` headers of a message."""
    timestamp = str(int(now.timestamp()))
    content = f"{message_id}.{timestamp}.".encode() + body
    digests = (hmac.digest(_decode_secret(secret), content, "sha256") for secret in target.secrets)
    return {
        "webhook-id": message_id,
        "webhook-timestamp": timestamp,
        "webhook-signature": " ".join(f"v1,{base64.b64encode(mac).decode()}" for mac in digests),
    }


def new_client(tls: ssl.SSLContext) -> httpx.AsyncClient:
    """Return an HTTP client that follows no redirects, so that it delivers only to the given URL."""
    # httpx logs the URL of every request, and a receiver's URL may contain a secret.
    logging.getLogger("httpx").setLevel(logging.WARNING)
    return httpx.AsyncClient(
        transport=AsyncTransport(tls),
        follow_redirects=False,
        trust_env=False,
        timeout=TIMEOUT_SECONDS,
    )


async def send_webhook(
    client: httpx.AsyncClient,
    target: Target,
    message_id: str,
    body: bytes,
    now: datetime,
    content_type: str = "application/json",
) -> None:
    """Post a JSON *body*; raise :class:`WebhookError` unless the receiver answers with a 2xx status in time."""
    headers = {"content-type": content_type, **signed_headers(target, message_id, now, body)}
    url = target.url.get_secret_value()
    try:
        # The response's body is never read, so its size and speed do not matter.
        async with (
            asyncio.timeout(TIMEOUT_SECONDS),
            client.stream("POST", url, content=body, headers=headers) as response,
        ):
            pass
    except (httpx.HTTPError, httpx.InvalidURL, TimeoutError) as error:
        raise WebhookError(failure_reason(error)) from None
    if not response.is_success:
        seconds = response.headers.get("retry-after", "")[:9]
        raise WebhookError(
            f"HTTP {response.status_code}",
            is_gone=response.status_code == HTTPStatus.GONE,
            retry_after=int(seconds) if seconds.isascii() and seconds.isdigit() else 0,
        )


def _decode_secret(secret: SecretStr) -> bytes:
    text = secret.get_secret_value()
    with suppress(ValueError):
        key = base64.b64decode(text.removeprefix(SECRET_PREFIX), validate=True)
        if text.startswith(SECRET_PREFIX) and len(key) in _KEY_BYTES:
            return key
    raise ValueError(
        concat(
            both("cần", "expected"),
            " whsec_ + 24…64 bytes in base64: echo whsec_$(openssl rand -base64 32)",
        )
    )
