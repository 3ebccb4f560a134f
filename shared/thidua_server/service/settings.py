"""The settings shared by all services, read from the environment once at start-up."""

import os
from pathlib import Path
from typing import Annotated, Any, Final, Literal, Self

from pydantic import Field, SecretStr, ValidationError
from pydantic_settings import (
    BaseSettings,
    PydanticBaseSettingsSource,
    SettingsConfigDict,
)
lazy from pydantic.fields import FieldInfo

from thidua.errors import SettingsError
from thidua.language import both
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.object_store import StoreAddress
from thidua_server.service.shared_folder import FolderAddress

_LONGEST_FILE: Final = 4 << 20


class FileSettingsSource(PydanticBaseSettingsSource):
    """A settings source that reads each value from the file named by ``THIDUA_<NAME>_FILE``, such as a Docker secret."""

    def __call__(self) -> dict[str, Any]:
        """Return the value of every setting for which a file is configured."""
        named = (
            (name, self.get_field_value(field, name)) for name, field in self._settings_fields()
        )
        return {name: value for name, (value, _, _) in named if value is not None}

    def get_field_value(self, field: FieldInfo, field_name: str) -> tuple[Any, str, bool]:  # noqa: ARG002 - required by the base class
        """Return the content of a setting's file without trailing line breaks."""
        variable = f"{self.config.get('env_prefix', '')}{field_name}_file".upper()
        path = os.environ.get(variable)
        if not path:
            return None, field_name, False
        try:
            with Path(path).open(encoding="utf-8") as file:
                content = file.read(_LONGEST_FILE + 1)
        except (OSError, UnicodeDecodeError) as error:
            raise SettingsError(variable, fault=f"cannot read {path}: {error}") from error
        if len(content) > _LONGEST_FILE:
            fault = both(
                f"{path} quá lớn (hơn 4 MiB); hãy nêu tệp chỉ chứa giá trị này",
                f"{path} is too large (over 4 MiB); name the file that holds only this value",
            )
            raise SettingsError(variable, fault=fault)
        return content.rstrip("\r\n"), field_name, False

    def _settings_fields(self) -> list[tuple[str, FieldInfo]]:
        return list(self.settings_cls.model_fields.items())


def parse_commit_point(url: str, folder: Path | None) -> StoreAddress | None:
    """Return the address that the commit point's two settings give, or ``None`` if both are empty."""
    if folder is None:
        return BucketAddress.parse(url, "THIDUA_COMMIT_POINT_URL") if url else None
    if url or not folder.is_absolute():
        raise SettingsError(
            "THIDUA_COMMIT_POINT_FOLDER",
            both(
                "cần đường dẫn tuyệt đối, và phải để trống THIDUA_COMMIT_POINT_URL",
                "it needs an absolute path, and THIDUA_COMMIT_POINT_URL must be empty",
            ),
        )
    return FolderAddress(folder)


class Settings(BaseSettings):
    """
    The settings common to all services: the log to use and the addresses of its servers.

    Each is read from ``THIDUA_<NAME>``, or from the file named by ``THIDUA_<NAME>_FILE``, which takes
    precedence. Services extend this class and keep its prefix.
    """

    model_config = SettingsConfigDict(
        env_prefix="THIDUA_", frozen=True, extra="ignore", env_ignore_empty=True
    )

    origin: Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9./-]{2,120}$")]
    """Name of the log, the ``aud`` of its events: ``log.example.vn/su-kien/p0``."""
    partition: Annotated[str, Field(pattern=r"^p[0-9]{1,3}$")] = "p0"
    redis_url: SecretStr = SecretStr("redis://localhost:6379/0")
    database_url: SecretStr = SecretStr("sqlite+aiosqlite:///thidua.sqlite3")
    archive_url: str | None = None
    """URL of the archive (the reporting service's ``/archive/``), from which entries trimmed from the log are read."""
    read_token: SecretStr | None = None
    """The read token for ``archive_url`` in a members-only installation; use ``THIDUA_READ_TOKEN_FILE``."""
    archive_dir: Path | None = None
    """Folder of the archive, if it is accessible locally; takes precedence over ``archive_url``."""
    commit_point_url: SecretStr | None = None
    """The bucket in which every entry is stored before it counts as recorded: ``https://KEY:SECRET@host/bucket/folder``."""
    commit_point_folder: Path | None = None
    """A folder on other hardware that is used instead of that bucket; ``thidua second-place`` prepares it."""
    otlp_endpoint: Annotated[str, Field(pattern=r"^https?://[^\s@]+$")] | None = None
    """OTLP/HTTP endpoint of a trace collector, such as ``http://collector:4318``; if unset, tracing is disabled."""
    log_level: Literal["debug", "info", "warning", "error"] = "info"

    @property
    def is_sandbox(self) -> bool:
        """Whether this is a sandbox log, which may replay a past year. Its pages and documents are marked THỬ NGHIỆM (test)."""
        return self.origin.startswith("sandbox/")

    @property
    def commit_point_address(self) -> StoreAddress | None:
        """The address of the commit point, or ``None`` if the setting is empty. Raises SettingsError if it is invalid."""
        url = self.commit_point_url.get_secret_value().strip() if self.commit_point_url else ""
        return parse_commit_point(url, self.commit_point_folder)

    @classmethod
    def from_environment(cls) -> Self:
        """Read the settings from the environment, raising SettingsError for the first missing or invalid variable."""
        try:
            return cls.model_validate({})
        except ValidationError as error:
            # The input is left out: it may be a secret.
            first = error.errors(include_url=False, include_input=False, include_context=False)[0]
            prefix = str(cls.model_config.get("env_prefix", ""))
            name = "_".join(str(part) for part in first["loc"])
            raise SettingsError(f"{prefix}{name}".upper(), first["msg"]) from None

    @classmethod
    def settings_customise_sources(
        cls,
        settings_cls: type[BaseSettings],
        init_settings: PydanticBaseSettingsSource,
        env_settings: PydanticBaseSettingsSource,
        dotenv_settings: PydanticBaseSettingsSource,  # noqa: ARG003 - required by the base class
        file_secret_settings: PydanticBaseSettingsSource,  # noqa: ARG003 - required by the base class
    ) -> tuple[PydanticBaseSettingsSource, ...]:
        """Return the sources in order of precedence: arguments, files, then variables. ``.env`` files are never read."""
        return init_settings, FileSettingsSource(settings_cls), env_settings
