"""The places that a recovery writes to: a data folder, the volumes of Compose, or a temporary place."""

import shlex
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from services.common.access.mode import OPEN_UNDER_COMPOSE
from services.common.installation.home_folder import RECORD
from services.common.installation.private_files import write_private_file
from services.common.installation.recovery_mark import RECOVERY_MARK
from services.reporting.engine.database import sqlite_url
from services.tools.restoring.recover.site_settings import SettingsFileError, SiteSettings
from services.tools.restoring.repair.redis_files import check_redis_files
from services.tools.restoring.repair.start import repair_or_stop
from services.tools.restoring.repair.stores import Stores
from services.tools.running.runtime.compose_host import ComposeHost
from services.tools.running.serve.children import kill_orphans
from services.tools.running.serve.data_folder import DataFolder
from services.tools.running.serve.deployment import deployment
from services.tools.running.serve.settings import (
    backup_folders,
    repair_environment,
    service_environment,
)
from services.tools.running.serve.site_address import CERTIFICATE, LISTEN
from thidua.atomic_files import write_whole
from thidua.cli.answers import note
from thidua.cli.terminal import echo, localised
from thidua.file_presence import exists
from thidua.language import Bilingual, both, concat
from thidua_server.service.embedded_redis import LOOPBACK
lazy from services.tools.restoring.recover.keys_copy import KeysCopy

_RESTART_SERVE: Final = Bilingual("khởi động lại thidua serve", "restart thidua serve")
_RESTART_COMPOSE: Final = Bilingual("chạy make up", "run make up")
_CERTIFICATES: Final = "store_authorities.pem"


class BackupFolders(NamedTuple):
    """Where an installation keeps all its backups, its scheduled ones and the vault's. ``None`` is out of reach."""

    all: Path | None
    scheduled: Path | None
    vault: Path | None


class Site(Protocol):
    """An installation. ``admin`` and ``start`` are commands as its operator types them."""

    @property
    def stores(self) -> Stores: ...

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
    def make_public(self) -> str:
        """The commands that let anybody read the log."""

    @property
    def is_started(self) -> bool:
        """Whether the recovery starts the system."""

    def backup_folders(self, settings: SiteSettings) -> BackupFolders: ...

    def check(self, settings: SiteSettings) -> None:
        """Raise an error if the log cannot be recovered here with these settings."""

    def closing_line(self, settings: SiteSettings) -> str | None:
        """Return the setting that keeps the site on loopback, or ``None`` if it listens nowhere else."""

    def write_settings(self, settings: SiteSettings) -> None: ...

    def asking_redis(self) -> AbstractContextManager[bool]:
        """Start Redis if it may have entries and that changes no key or setting, and yield whether it answers."""

    def locked(self) -> AbstractContextManager[None]:
        """Keep other commands away."""

    def prepared(
        self, keys: KeysCopy, settings: SiteSettings
    ) -> AbstractContextManager[Mapping[str, str]]:
        """Stop the locked system, install the keys and the settings, start the stores, and yield the variables that lead to them."""

    def finish(self, text: str | None, *, can_start: bool) -> None:
        """Start the system if that is part of the recovery, print any *text*, and remove the recovery's mark."""


@dataclass(frozen=True, slots=True)
class ServedSite:
    """The data folder of ``thidua serve``."""

    folder: DataFolder
    is_started: bool = False
    restart: Bilingual = _RESTART_SERVE

    @property
    def stores(self) -> Stores:
        return Stores.from_environment(repair_environment(self.folder))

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

    @property
    def make_public(self) -> str:
        return f"{self.start} --access public"

    def backup_folders(self, settings: SiteSettings) -> BackupFolders:
        folders = backup_folders(self.folder, settings.values)
        scheduled = Path(folders["THIDUA_BACKUP_DIR"])
        return BackupFolders(scheduled, scheduled, Path(folders["THIDUA_VAULT_BACKUP_DIR"]))

    def check(self, settings: SiteSettings) -> None:  # noqa: ARG002 - any settings will do
        self.folder.check_is_usable()

    def closing_line(self, settings: SiteSettings) -> str | None:
        return f"{LISTEN}={LOOPBACK}" if CERTIFICATE in settings.values else None

    def write_settings(self, settings: SiteSettings) -> None:
        if settings.text:
            write_whole(self.settings_file, settings.text.encode())

    @contextmanager
    def asking_redis(self) -> Iterator[bool]:
        if not self.stores.may_have_redis_data:
            yield False
            return
        with self.locked(), self._redis():
            yield True

    @contextmanager
    def locked(self) -> Iterator[None]:
        with self.folder.lock_exclusively():
            kill_orphans(self.folder.runtime_dir)
            yield

    @contextmanager
    def prepared(self, keys: KeysCopy, settings: SiteSettings) -> Iterator[Mapping[str, str]]:
        self.write_settings(settings)
        keys.install(self.secrets)
        with self._redis():
            yield service_environment(self.folder)

    def finish(self, text: str | None, *, can_start: bool) -> None:  # noqa: ARG002 - the operator starts it
        echo(text or concat(both("Khởi động", "Start the system"), f": {self.start}"))
        (self.archive / RECOVERY_MARK).unlink(missing_ok=True)

    def _redis(self) -> AbstractContextManager[object]:
        repair_or_stop(self.stores, [check_redis_files], note)
        return deployment(self.folder, note)


@dataclass(frozen=True, slots=True)
class ComposeSite:
    """The installation as the container ``recovery`` sees it. ``deploy/recover`` answers its requests in ``exchange``."""

    exchange: Path
    secrets: Path = Path("/secrets")
    archive: Path = Path("/archive")
    settings_name: str = "deploy/.env"
    admin: str = "deploy/admin"
    start: str = "make up"
    restart: Bilingual = _RESTART_COMPOSE
    make_public: str = f"{OPEN_UNDER_COMPOSE} && make down && make up"
    is_started: bool = True

    @property
    def stores(self) -> Stores:
        return Stores.from_environment({"THIDUA_INSIDE_COMPOSE": "true"})

    @property
    def settings_file(self) -> Path:
        return self.exchange / "installed.env"

    @property
    def _host(self) -> ComposeHost:
        return ComposeHost(self.exchange)

    def backup_folders(self, settings: SiteSettings) -> BackupFolders:  # noqa: ARG002 - Compose has read them
        backups = self._host.read("backups")
        vault = self._host.read("vault-backups")
        return BackupFolders(
            Path(backups) if backups else None,
            Path(backups, "scheduled") if backups else None,
            Path(vault) if vault else None,
        )

    def check(self, settings: SiteSettings) -> None:
        if "THIDUA_HOSTS" in settings.values:
            fault = both(
                "hãy khôi phục một máy trước: để trống THIDUA_HOSTS và THIDUA_HOST_ADDRESS trong tệp này",
                "recover one host first: empty THIDUA_HOSTS and THIDUA_HOST_ADDRESS in this file",
            )
            raise SettingsFileError(settings.name, fault)

    def closing_line(self, settings: SiteSettings) -> str | None:  # noqa: ARG002 - only Compose knows how it reads them
        services = self._host.read("services")
        if services is not None and "proxy" not in services.split():
            return None
        return f"TLS_ADDRESS={LOOPBACK}"

    def write_settings(self, settings: SiteSettings) -> None:
        self._host.send("settings.env", settings.text)

    @contextmanager
    def asking_redis(self) -> Iterator[bool]:
        # Without a record, the start of Redis would make the keys of a new log.
        has_secrets = exists(self.stores.home / RECORD) and exists(self.stores.redis_url_file)
        if has_secrets:
            self._host.ask("start_redis")
        yield has_secrets

    def locked(self) -> AbstractContextManager[None]:
        # The script holds the lock from its start.
        return nullcontext()

    @contextmanager
    def prepared(self, keys: KeysCopy, settings: SiteSettings) -> Iterator[Mapping[str, str]]:
        note(
            both(
                "Đang dừng hệ thống, rồi bật Redis và PostgreSQL…",
                "Stopping the system, then starting Redis and PostgreSQL…",
            )
        )
        self._host.ask("stop")
        if not exists(self.secrets / "postgres_password"):
            self._host.ask("delete_database")
        keys.install(self.secrets)
        self.write_settings(settings)
        self._host.ask("start_stores")
        names = {
            "THIDUA_REDIS_URL_FILE": "redis_url_operator",
            "THIDUA_DATABASE_URL_FILE": "database_url",
            "THIDUA_COMMIT_POINT_URL_FILE": "commit_point_url",
            "THIDUA_EVIDENCE_ACCESS_KEY_FILE": "evidence_access_key",
            "THIDUA_EVIDENCE_SECRET_KEY_FILE": "evidence_secret_key",
        }
        yield {variable: str(self.secrets / name) for variable, name in names.items()}

    def finish(self, text: str | None, *, can_start: bool) -> None:
        if can_start:
            self._host.send("start-system", "")
        if text is not None:
            self._host.send("next-steps", localised(text) + "\n")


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
