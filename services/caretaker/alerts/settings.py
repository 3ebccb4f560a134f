"""The settings of alerts: who receives them, and which processes are watched."""

import socket
from pathlib import Path
from typing import Annotated

from pydantic import BaseModel, ConfigDict, Field, SecretStr, field_validator

from services.notifications.settings import NotificationSettings, ReceiverName, parse_toml_setting
from services.notifications.smtp import is_address
from services.notifications.webhook import HttpUrl, Target
from thidua.errors import SettingsError
from thidua.language import both, concat


class InvalidAlertsError(SettingsError):
    """A mistake in a setting that alerts need, described by the place in which the operator corrects it."""

    def __init__(self, cause: SettingsError) -> None:
        super().__init__(cause.name, cause.fault)

    def __str__(self) -> str:
        is_in_file = self.name.removesuffix("_FILE") == "THIDUA_ALERTS"
        place = "secrets/alerts.toml (THIDUA_ALERTS)" if is_in_file else self.name
        return concat(
            both("cảnh báo đang tắt vì thiết lập sai", "alerts are off because of a mistake in"),
            f" {place}: ",
            self.fault,
        )

    def diagnostics(self) -> str:
        """Return the advice to restart, because the caretaker reads its settings only once."""
        return concat(
            both(
                "hãy sửa rồi khởi động lại caretaker hoặc thidua serve",
                "correct it, then restart the caretaker or thidua serve",
            ),
            " (docs/vi/van-hanh/theo-doi.md, docs/operate/alerts.md)",
        )


class AlertFile(BaseModel):
    """The content of ``alerts.toml``."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    mail: tuple[str, ...] = ()
    webhooks: dict[ReceiverName, Target] = {}
    heartbeat: HttpUrl | None = None
    host: Annotated[str, Field(default_factory=socket.gethostname, min_length=1, max_length=100)]
    grace_seconds: Annotated[float, Field(ge=0, le=3600)] = 120
    reminder_hours: Annotated[float, Field(ge=1, le=168)] = 24

    @field_validator("mail")
    @classmethod
    def _require_addresses(cls, addresses: tuple[str, ...]) -> tuple[str, ...]:
        if not all(map(is_address, addresses)):
            raise ValueError(
                both("mỗi mục là một địa chỉ thư", "each item must be one mail address")
            )
        return tuple(dict.fromkeys(addresses))

    @property
    def reaches_somebody(self) -> bool:
        return bool(self.mail or self.webhooks or self.heartbeat)


class AlertSettings(NotificationSettings):
    """The settings of alerts. The mail server and the trusted certificates are those of the notifications."""

    alerts: SecretStr = SecretStr("")
    """The recipients as TOML; use ``THIDUA_ALERTS_FILE``."""
    alerts_dir: Path = Path("thidua-alerts")
    """The folder that records which alerts were delivered."""
    process_urls: str = ""
    """The processes to watch, as ``NAME=URL`` separated by spaces."""
    inside_compose: bool = False
    """Watch every process and proxy under its Compose service name, as ``thidua status --inside`` does."""
    compose_profiles: Annotated[str, Field(validation_alias="COMPOSE_PROFILES")] = ""

    def alert_file(self) -> AlertFile:
        """Parse ``THIDUA_ALERTS``. An error never quotes an address or a secret."""
        return parse_toml_setting("THIDUA_ALERTS", self.alerts, AlertFile)
