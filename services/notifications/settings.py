"""The settings of the notification service."""

import ssl
import tomllib
from pathlib import Path
from typing import Annotated, Final, Literal, Self

from pydantic import (
    BaseModel,
    ConfigDict,
    Field,
    SecretStr,
    StringConstraints,
    ValidationError,
    field_validator,
)

from services.notifications.letters import Site
from services.notifications.news import QUIET_SECONDS
from services.notifications.smtp import SmtpSender, SmtpServer, is_address
from services.notifications.webhook import Target
from services.reporting.settings import ArchiveReaderSettings
from thidua.client.feed import FeedFilter
from thidua.contracts import CONTRACTS
from thidua.errors import SettingsError
from thidua.language import both, concat

_CODE: Final = "[A-Z0-9][A-Z0-9-]{1,15}"
ReceiverName = Annotated[str, StringConstraints(pattern=r"^[a-z0-9-]{1,40}$")]


class Endpoint(Target):
    """A webhook receiver and the events that it wants. An empty list selects everything."""

    types: tuple[str, ...] = ()
    clusters: tuple[Annotated[str, StringConstraints(pattern=f"^{_CODE}/{_CODE}$")], ...] = ()
    units: tuple[Annotated[str, StringConstraints(pattern=f"^{_CODE}$")], ...] = ()
    content_type: Literal["application/json", "application/cloudevents+json"] = "application/json"
    """The CloudEvents SDKs need the second. It is not the default, because receivers may rely on the first."""

    @field_validator("types")
    @classmethod
    def _require_known_types(cls, types: tuple[str, ...]) -> tuple[str, ...]:
        known = {*CONTRACTS, *(contract.data.word() for contract in CONTRACTS.values())}
        if unknown := [name for name in types if name not in known]:
            raise ValueError(
                concat(both("không có loại sự kiện", "unknown event type"), f": {unknown[0]}")
            )
        return types

    @property
    def wanted(self) -> FeedFilter:
        """The filter that selects the events to send to this webhook endpoint."""
        return FeedFilter(self.types, self.clusters, self.units)


class _WebhookFile(BaseModel):
    model_config = ConfigDict(extra="forbid")

    endpoints: dict[ReceiverName, Endpoint] = {}


class NotificationSettings(ArchiveReaderSettings):
    """The settings for e-mail and webhooks. The methods raise :class:`SettingsError` for invalid combinations."""

    notifications_dir: Path = Path("thidua-notifications")
    public_url: Annotated[str, Field(pattern=r"^(https?://[A-Za-z0-9.:\[\]-]+/?)?$")] = ""
    """The address of the site, for the links in mails."""
    smtp_url: SecretStr = SecretStr("")
    """The mail server; use ``THIDUA_SMTP_URL_FILE``, because it contains a password."""
    mail_quiet_seconds: Annotated[float, Field(ge=0, le=3600)] = QUIET_SECONDS
    """How long a cycle must be without news before its mails are written."""
    mail_preview: bool = False
    """In a sandbox, show the mails on a page instead of sending them."""
    webhooks: SecretStr = SecretStr("")
    """The endpoints as TOML; use ``THIDUA_WEBHOOKS_FILE``."""
    notification_roots: str = ""
    """PEM certificates to trust for the mail server and the endpoints, besides the system's."""

    @property
    def site(self) -> Site:
        """The details about the installation that appear in every mail."""
        return Site(self.public_url.rstrip("/"), self.is_sandbox, self.site_contact)

    def checked(self) -> Self:
        """Return these settings after checking that they are consistent with each other."""
        if self.mail_preview and not self.is_sandbox:
            raise SettingsError(
                "THIDUA_MAIL_PREVIEW", both("chỉ dùng cho sổ thử", "is for sandboxes only")
            )
        if self.mail_from and not is_address(self.mail_from):
            raise SettingsError(
                "THIDUA_MAIL_FROM", both("cần một địa chỉ thư", "expected a mail address")
            )
        has_server = bool(self.smtp_url.get_secret_value().strip()) or self.mail_preview
        needed = {
            "THIDUA_SMTP_URL": has_server,
            "THIDUA_MAIL_FROM": self.mail_from,
            "THIDUA_PUBLIC_URL": self.public_url,
        }
        for name, value in needed.items():
            if (has_server or self.mail_from) and not value:
                raise SettingsError(name, both("cần có để gửi thư", "is required for sending mail"))
        return self

    def tls(self) -> ssl.SSLContext:
        """Return the TLS context that verifies the certificates of the mail server and the webhook endpoints."""
        context = ssl.create_default_context()
        if (start := self.notification_roots.find("-----BEGIN")) >= 0:
            try:
                context.load_verify_locations(cadata=self.notification_roots[start:])
            except ssl.SSLError, TypeError:
                fault = both("cần chứng thư dạng PEM", "expected PEM certificates")
                raise SettingsError("THIDUA_NOTIFICATION_ROOTS", fault) from None
        return context

    def smtp_sender(self) -> SmtpSender | None:
        """Return the mail sender, or ``None`` if no mail server is configured."""
        url = self.checked().smtp_url.get_secret_value().strip()
        if not url or self.mail_preview:
            return None
        try:
            return SmtpSender(SmtpServer.from_url(url), self.mail_from, self.tls())
        except ValueError as error:
            raise SettingsError("THIDUA_SMTP_URL", str(error)) from None

    def endpoints(self) -> dict[str, Endpoint]:
        """Return the webhook endpoints by name. An error never quotes a URL or a secret."""
        return parse_toml_setting("THIDUA_WEBHOOKS", self.webhooks, _WebhookFile).endpoints


def parse_toml_setting[Model: BaseModel](name: str, text: SecretStr, model: type[Model]) -> Model:
    """Parse the TOML in the setting *name*; raise :class:`SettingsError` without quoting a value."""
    try:
        return model.model_validate(tomllib.loads(text.get_secret_value().removeprefix("\ufeff")))
    except tomllib.TOMLDecodeError as error:
        raise SettingsError(name, f"TOML: {error}") from None
    except ValidationError as error:
        first = error.errors(include_url=False, include_input=False, include_context=False)[0]
        place = ".".join(map(str, first["loc"]))
        raise SettingsError(name, f"{place}: {first['msg']}") from None
