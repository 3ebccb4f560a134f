"""The installation that Compose runs."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass
from pathlib import Path

from services.common.access.mode import OPEN_UNDER_COMPOSE
from services.common.installation.home_folder import RECORD
from services.common.installation.private_files import write_private_file
from services.common.installation.retired_secrets import RetiredSecrets, hash_passwords
from services.common.installation.secret_mounts import COMMIT_POINT_FILE
from services.common.installation.store_address import is_bundled
from services.common.installation.suggestions import with_commands
from services.tools.installation.place_layout import VAULT_BACKUPS
from services.tools.installation.protocol import (
    PAUSING,
    BackupFolders,
    OperatorNeededError,
    PlaceSettings,
)
from services.tools.installation.provisioning.secrets_folder import (
    FOUNDING,
    prepare_application_folder,
)
from services.tools.installation.repairing import Check
from services.tools.installation.runtime.compose_host import ComposeHost, HostRequestError
from services.tools.installation.site_settings import SettingsFileError, SiteSettings, setting_line
from services.tools.installation.stores import Stores
from thidua.cli.answers import note
from thidua.cli.terminal import localised
from thidua.file_presence import exists
from thidua.language import both


@dataclass(frozen=True, slots=True)
class ComposeInstallation:
    """The installation as a container sees it. The script on the host answers its requests in ``exchange``."""

    exchange: Path
    secrets: Path = Path("/secrets")
    archive: Path = Path("/archive")
    settings_name: str = "deploy/.env"
    admin: str = "deploy/admin"
    start: str = "make up"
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

    def environment(self) -> Mapping[str, str]:
        # Compose has set them.
        return {}

    @contextmanager
    def prepared(
        self, install_keys: Callable[[Path], None], settings: SiteSettings
    ) -> Iterator[Mapping[str, str]]:
        note(
            both(
                "Đang dừng hệ thống, rồi bật Redis và PostgreSQL…",
                "Stopping the system, then starting Redis and PostgreSQL…",
            )
        )
        self._host.ask("stop")
        if not exists(self.secrets / "postgres_password"):
            self._host.ask("delete_database")
        install_keys(self.secrets)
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

    def await_receipts(self, text: str) -> None:
        self._host.send("awaits-receipts", "")
        self.finish(text, can_start=True)

    @property
    def home(self) -> Path:
        return self.secrets / FOUNDING

    @property
    def needs_operator(self) -> bool:
        return self.has_several_hosts or not (self._has_own_redis and self._has_own_database)

    @property
    def has_several_hosts(self) -> bool:
        return bool((self._host.read("hosts") or "").strip())

    @property
    def _has_own_redis(self) -> bool:
        return self.has_several_hosts or self._is_bundled("redis_url_operator")

    @property
    def _has_own_database(self) -> bool:
        return self._is_bundled("database_url")

    def _is_bundled(self, name: str) -> bool:
        # Only the file of a bundled store is ever deleted.
        path = self.secrets / name
        return not exists(path) or is_bundled(path.read_text(encoding="utf-8"))

    def stop(self) -> None:
        if not self.needs_operator:
            note(both("Đang dừng hệ thống…", "Stopping the system…"))
            self._host.ask("stop")

    def ask_to_stop(self) -> OperatorNeededError:
        return OperatorNeededError(
            both("Chạy make down trên mọi máy.", "Run make down on every host.")
        )

    def ask_to_start(self) -> OperatorNeededError:
        if not self.has_several_hosts:
            return OperatorNeededError(both("Chạy make up.", "Run make up."))
        copy = both(
            "Chép deploy/secrets, trừ mounts, sang từng máy khác, rồi chạy ở đó:",
            "Copy deploy/secrets, except mounts, to each other host, and run there:",
        )
        commands = [f"{self.admin} log replace-keys --yes"]
        if self._has_own_database:
            commands.append(f"{self.admin} delete-volumes postgres-17-data")
        start = both(
            "Sau đó mới chạy make up trên mọi máy.", "Only then run make up on every host."
        )
        return OperatorNeededError(with_commands(copy, *commands), start)

    def replace_passwords(self) -> None:
        unchanged = (
            RetiredSecrets.read(self.home).passwords.items() & hash_passwords(self.secrets).items()
        )
        has_own_redis = self._has_own_redis
        has_own_database = self._has_own_database
        names = [
            name
            for name, _ in unchanged
            if (has_own_redis if name.startswith("redis_") else has_own_database)
        ]
        if "postgres_password" in names:
            self._host.ask("delete_database")
        for name in names:
            (self.secrets / name).unlink()
        self._host.ask("provision")

    @contextmanager
    def running(self, checks: Iterable[Check]) -> Iterator[tuple[str, str]]:  # noqa: ARG002 - the start has its own
        if not self.needs_operator:
            note(both("Đang khởi động hệ thống…", "Starting the system…"))
            self._host.ask("start")
        redis_url = (self.secrets / "redis_url_operator").read_text(encoding="utf-8").strip()
        yield "http://door:8000", redis_url

    def reload(self) -> None:
        if not self.needs_operator:
            self._host.ask("restart_door")

    def back_up(self) -> bool:
        try:
            self._host.ask("back_up")
        except HostRequestError as error:
            note(error)
            return False
        return True

    def describe_last_steps(self) -> Iterator[str]:
        if self.has_several_hosts:
            yield both(
                "Chép founding/keys/door.pem sang các máy khác, và xóa các tệp founding/keys/root*.pem ở đó.",
                "Copy founding/keys/door.pem to the other hosts, and delete founding/keys/root*.pem there.",
            )
        if self.needs_operator:
            restart = both(
                "Khởi động lại cổng tiếp nhận trên mọi máy:", "Restart the door on every host:"
            )
            yield with_commands(restart, f"make up && {self.admin} compose restart door")
        if not (self._has_own_redis and self._has_own_database):
            yield both(
                "Đề nghị người quản trị Redis hoặc PostgreSQL bên ngoài đổi các mật khẩu, rồi ghi vào deploy/secrets.",
                "Have the administrator of the external Redis or PostgreSQL change its passwords, and put them into deploy/secrets.",
            )

    def running_redis_url(self) -> str:
        # The script has started it.
        return self.stores.redis_url

    @contextmanager
    def paused(self) -> Iterator[str]:
        if not self.has_several_hosts:
            note(PAUSING)
            self._host.ask("pause")
        yield self.stores.redis_url

    def use_commit_point(self, settings: PlaceSettings) -> None:
        changes = {"THIDUA_COMMIT_POINT_FOLDER": settings.folder}
        # The judges' network has no way out otherwise.
        self._change_settings({**changes, "STORES_INTERNAL": "false"} if settings.url else changes)
        self._write_secret(COMMIT_POINT_FILE, settings.url)

    def keep_backups_in(self, place: Path | None) -> None:
        vault = place and place / VAULT_BACKUPS
        self._change_settings({"THIDUA_BACKUPS": place, "THIDUA_VAULT_BACKUPS": vault})

    def copy_backups_to(self, url: str) -> None:
        self._write_secret("backup_bucket_url", url)

    def make_services_folder(self, folder: Path) -> None:
        # A share may refuse a change of owner, and give all users the same rights. The trial tells.
        with suppress(PermissionError):
            prepare_application_folder(folder)

    def try_as_services(self, folder: Path) -> None:
        self._host.send("trial-folder", str(folder))
        self._host.ask("try_folder")

    def _change_settings(self, changes: Mapping[str, Path | str | None]) -> None:
        self._host.send(
            "changes", "".join(f"{setting_line(*change)}\n" for change in changes.items())
        )
        self._host.ask("change_settings")

    def _write_secret(self, name: str, content: str) -> None:
        write_private_file(self.secrets / name, content)
