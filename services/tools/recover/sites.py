"""The places that a recovery writes to: a data folder, the volumes of Compose, or a temporary place."""

from __future__ import annotations

import shlex
import time
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Final, Protocol

from services.reporting.database import sqlite_url
from services.tools.backup.unfinished_restore import RECOVERY_MARK
from services.tools.operations.provisioning.private_files import write_private_file
from services.tools.recover.site_settings import SettingsFileError, SiteSettings
from services.tools.serve.children import kill_orphans
from services.tools.serve.data_folder import DataFolder
from services.tools.serve.deployment import deployment
from services.tools.serve.settings import service_environment
from services.tools.serve.site_address import CERTIFICATE, LISTEN
from thidua._language import Bilingual, both, concat
from thidua.cli._terminal import echo, localised
from thidua.cli.answers import note
from thidua.errors import StopError
from thidua.service.embedded_redis import LOOPBACK
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from contextlib import AbstractContextManager

    from services.tools.recover.keys_copy import KeysCopy

_RESTART_SERVE: Final = Bilingual("khởi động lại thidua serve", "restart thidua serve")
_RESTART_COMPOSE: Final = Bilingual("chạy make up", "run make up")
_POLL_SECONDS: Final = 0.2
_CERTIFICATES: Final = "store_authorities.pem"


class Site(Protocol):
    """An installation. ``admin`` and ``start`` are commands as its operator types them."""

    @property
    def secrets(self) -> Path: ...

    @property
    def archive(self) -> Path: ...

    @property
    def settings_file(self) -> Path: ...

    @property
    def settings_name(self) -> str: ...

    @property
    def admin(self) -> str: ...

    @property
    def start(self) -> str: ...

    @property
    def restart(self) -> Bilingual: ...

    @property
    def is_started(self) -> bool:
        """Whether the recovery starts the system."""

    def check(self, settings: SiteSettings) -> None:
        """Raise an error if the log cannot be recovered here with these settings."""

    def closing_line(self, settings: SiteSettings) -> str | None:
        """Return the setting that keeps the site on loopback, or ``None`` if it listens nowhere else."""

    def write_settings(self, settings: SiteSettings) -> None: ...

    def prepared(
        self, keys: KeysCopy, settings: SiteSettings
    ) -> AbstractContextManager[Mapping[str, str]]:
        """Install the keys and the settings, start the stores, and yield the variables that lead to them."""

    def finish(self, text: str, *, can_start: bool) -> None:
        """Start the system if that is part of the recovery, print *text*, and remove the recovery's mark."""


@dataclass(frozen=True, slots=True)
class ServedSite:
    """The data folder of ``thidua serve``."""

    folder: DataFolder
    is_started: bool = False
    restart: Bilingual = _RESTART_SERVE

    @property
    def secrets(self) -> Path:
        return self.folder.secrets_dir

    @property
    def archive(self) -> Path:
        return self.folder.archive_dir

    @property
    def settings_file(self) -> Path:
        return self.folder.settings_file

    @property
    def settings_name(self) -> str:
        return str(self.settings_file)

    @property
    def admin(self) -> str:
        return f"thidua admin --data {shlex.quote(str(self.folder.path))}"

    @property
    def start(self) -> str:
        return f"thidua serve --data {shlex.quote(str(self.folder.path))}"

    def check(self, settings: SiteSettings) -> None:  # noqa: ARG002 - any settings will do
        self.folder.check_is_usable()

    def closing_line(self, settings: SiteSettings) -> str | None:
        return f"{LISTEN}={LOOPBACK}" if CERTIFICATE in settings.values else None

    def write_settings(self, settings: SiteSettings) -> None:
        if settings.text:
            write_whole(self.settings_file, settings.text.encode())

    @contextmanager
    def prepared(self, keys: KeysCopy, settings: SiteSettings) -> Iterator[Mapping[str, str]]:
        with self.folder.lock_exclusively():
            kill_orphans(self.folder.runtime_dir)
            self.write_settings(settings)
            keys.install(self.secrets)
            with deployment(self.folder, note):
                yield service_environment(self.folder)

    def finish(self, text: str, *, can_start: bool) -> None:  # noqa: ARG002 - the operator starts it
        echo(text)
        (self.archive / RECOVERY_MARK).unlink()


class StoresNotStartedError(StopError):
    """The script on the host could not prepare the secrets or start the stores."""

    remedy = both(
        "Khắc phục xong, hãy chạy lại lệnh này.", "Correct that, and run this command again."
    )

    def __init__(self, output: str) -> None:
        fault = both("Chưa bật được Redis và PostgreSQL", "Redis and PostgreSQL did not start")
        super().__init__(concat(output.strip(), "\n", fault))


@dataclass(frozen=True, slots=True)
class ComposeSite:
    """
    The installation as the container ``recovery`` sees it.

    Only ``deploy/recover``, on the host, can start containers. The two exchange files in the folder ``exchange``,
    so that the root key never leaves this container's memory.
    """

    exchange: Path
    secrets: Path = Path("/secrets")
    archive: Path = Path("/archive")
    settings_name: str = "deploy/.env"
    admin: str = "deploy/admin"
    start: str = "make up"
    restart: Bilingual = _RESTART_COMPOSE
    is_started: bool = True

    @property
    def settings_file(self) -> Path:
        return self.exchange / "installed.env"

    def check(self, settings: SiteSettings) -> None:
        if "THIDUA_HOSTS" in settings.values:
            fault = both(
                "hãy khôi phục một máy trước: để trống THIDUA_HOSTS và THIDUA_HOST_ADDRESS trong tệp này",
                "recover one host first: empty THIDUA_HOSTS and THIDUA_HOST_ADDRESS in this file",
            )
            raise SettingsFileError(settings.name, fault)

    def closing_line(self, settings: SiteSettings) -> str | None:
        profiles = settings.values.get("COMPOSE_PROFILES", "").split(",")
        return f"TLS_ADDRESS={LOOPBACK}" if "tls" in profiles else None

    def write_settings(self, settings: SiteSettings) -> None:
        self._send("settings.env", settings.text)

    @contextmanager
    def prepared(self, keys: KeysCopy, settings: SiteSettings) -> Iterator[Mapping[str, str]]:
        keys.install(self.secrets)
        self.write_settings(settings)
        note(both("Đang bật Redis và PostgreSQL…", "Starting Redis and PostgreSQL…"))
        self._send("start-stores", "")
        while not (self.exchange / "stores-started").exists():
            if (self.exchange / "stores-failed").exists():
                raise StoresNotStartedError((self.exchange / "output").read_text(errors="replace"))
            time.sleep(_POLL_SECONDS)
        names = {
            "THIDUA_REDIS_URL_FILE": "redis_url_operator",
            "THIDUA_DATABASE_URL_FILE": "database_url",
            "THIDUA_COMMIT_POINT_URL_FILE": "commit_point_url",
            "THIDUA_EVIDENCE_ACCESS_KEY_FILE": "evidence_access_key",
            "THIDUA_EVIDENCE_SECRET_KEY_FILE": "evidence_secret_key",
        }
        yield {variable: str(self.secrets / name) for variable, name in names.items()}

    def finish(self, text: str, *, can_start: bool) -> None:
        if can_start:
            self._send("start-system", "")
        self._send("next-steps", localised(text) + "\n")

    def _send(self, name: str, text: str) -> None:
        # The folder is private to the operator, who need not be root.
        write_whole(self.exchange / name, text.encode())
        (self.exchange / name).chmod(0o644)


def trust_certificates(keys: KeysCopy) -> None:
    """Put the copy's trusted certificates where, in a container, the URLs of its buckets and stores expect them."""
    write_private_file(Path("/run/secrets", _CERTIFICATES), keys.read_secret(_CERTIFICATES))


def stop_rehearsal(scratch: Path) -> None:
    """End the Redis server that a killed rehearsal has left in *scratch*."""
    kill_orphans(DataFolder(scratch / "data").runtime_dir)


@contextmanager
def temporary_stores(scratch: Path, redis_url: str | None) -> Iterator[Mapping[str, str]]:
    """Yield the variables of empty stores in *scratch*. A Redis server is started unless a *redis_url* is given."""
    folder = DataFolder(scratch / "data")
    variables = {
        "THIDUA_REDIS_URL_FILE": str(folder.redis_url_file),
        "THIDUA_DATABASE_URL": sqlite_url(folder.path / "reporting.sqlite3"),
        "THIDUA_VAULT_URL": sqlite_url(folder.path / "vault.sqlite3"),
        "THIDUA_ARCHIVE_DIR": str(folder.archive_dir),
        "THIDUA_EVIDENCE_FOLDER": str(folder.evidence_dir),
        "THIDUA_NOTIFICATIONS_DIR": str(folder.notifications_dir),
    }
    with folder.lock_exclusively():
        if redis_url is None:
            with deployment(folder, note):
                yield variables
        else:
            write_private_file(folder.redis_url_file, redis_url)
            yield variables
