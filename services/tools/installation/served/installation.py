"""The installation in a data folder of ``thidua serve``."""

import json
import os
import shlex
import ssl
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import httpx

from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.common.access.mode import ACCESS, read_mode
from services.common.installation.recovery_mark import RECOVERY_MARK
from services.common.processes import PROCESSES
from services.tools.installation.place_layout import SCHEDULED, VAULT_BACKUPS
from services.tools.installation.protocol import (
    PAUSING,
    BackupFolders,
    NotResumedError,
    OperatorNeededError,
    PlaceSettings,
)
from services.tools.installation.redis_files import check_redis_files
from services.tools.installation.repairing import Check, repair_or_stop
from services.tools.installation.runtime.processes import System
from services.tools.installation.served.children import kill_orphans
from services.tools.installation.served.data_folder import PRIVATE, DataFolder, FolderInUseError
from services.tools.installation.served.deployment import deployment
from services.tools.installation.served.pausing import pausing
from services.tools.installation.served.settings import (
    OPTIONAL_SECRETS,
    backup_folders,
    repair_environment,
    service_environment,
)
from services.tools.installation.site_settings import SiteSettings
from services.tools.installation.stores import Stores
from thidua.atomic_files import write_whole
from thidua.cli.answers import note
from thidua.cli.terminal import echo
from thidua.file_presence import exists
from thidua.language import both, concat

_START_SECONDS: Final = 300.0
_POLL_SECONDS: Final = 0.2


@dataclass(frozen=True, slots=True)
class ServedInstallation:
    """The data folder of ``thidua serve``."""

    folder: DataFolder
    is_started: bool = False
    needs_operator: bool = False
    has_several_hosts: bool = False
    shell: Mapping[str, str] = field(default_factory=os.environ.copy, repr=False)  # noqa: TID251 - see _run

    @property
    def stores(self) -> Stores:
        return Stores.from_environment(repair_environment(self.folder))

    @property
    def secrets(self) -> Path:
        return self.folder.secrets_dir

    @property
    def home(self) -> Path:
        return self.folder.keys_dir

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

    def environment(self) -> Mapping[str, str]:
        return service_environment(self.folder)

    @contextmanager
    def prepared(
        self, install_keys: Callable[[Path], None], settings: SiteSettings
    ) -> Iterator[Mapping[str, str]]:
        self.write_settings(settings)
        install_keys(self.secrets)
        with self._redis():
            yield service_environment(self.folder)

    def finish(self, text: str | None, *, can_start: bool) -> None:  # noqa: ARG002 - the operator starts it
        echo(text or concat(both("Khởi động", "Start the system"), f": {self.start}"))
        (self.archive / RECOVERY_MARK).unlink(missing_ok=True)

    def await_receipts(self, text: str) -> None:
        echo(text)

    def stop(self) -> None:
        """Do nothing, because the lock proves that it is stopped."""

    def ask_to_stop(self) -> OperatorNeededError:
        stop = both("Dừng thidua serve", "Stop thidua serve")
        return OperatorNeededError(concat(stop, " (systemd: sudo systemctl stop thidua)."))

    def ask_to_start(self) -> OperatorNeededError:
        return OperatorNeededError()

    def replace_passwords(self) -> None:
        """Do nothing, because every start makes a new one."""

    @contextmanager
    def running(self, checks: Iterable[Check]) -> Iterator[tuple[str, str]]:
        with self._redis() as system:
            repair_or_stop(self.stores, checks, note)
            mode = {ACCESS: read_mode(self.home) or "members", f"{ACCESS}_FILE": ""}
            system.environment = service_environment(self.folder) | mode
            system.start()
            yield system.url("door"), system.redis_url

    def reload(self) -> None:
        """Do nothing, because the operator's start reads the keys."""

    def back_up(self) -> bool:
        command = [str(Path(sys.executable).with_name("thidua")), "backups", "run"]
        return subprocess.call(command, stdin=subprocess.DEVNULL, stdout=sys.stderr) == 0  # noqa: S603 - our own program

    def describe_last_steps(self) -> Iterator[str]:
        yield concat(
            both("Khởi động", "Start the system"),
            f": {self.start} (systemd: sudo systemctl start thidua)",
        )

    def running_redis_url(self) -> str | None:
        with suppress(FolderInUseError), self.folder.lock_exclusively():
            return None
        if not exists(self.folder.addresses_file):
            raise FolderInUseError(self.folder.path)
        return self.stores.redis_url

    @contextmanager
    def paused(self) -> Iterator[str]:
        was_running = self.running_redis_url() is not None
        if was_running:
            note(PAUSING)
        with pausing(self.folder):
            kill_orphans(self.folder.runtime_dir)
            with self._redis() as system:
                yield system.redis_url
        if was_running:
            note(both("Đang khởi động hệ thống…", "Starting the system…"))
            self._wait_until_ready()
        if BackupScheduleSettings.from_environment().backup_hours:
            note(both("Đang sao lưu…", "Making a backup…"))
            if not self._run("admin", "--data", str(self.folder.path), "backups", "run"):
                raise NotResumedError(self.admin)

    def use_commit_point(self, settings: PlaceSettings) -> None:
        self._write_secret("THIDUA_COMMIT_POINT_URL", settings.url)
        self._change_settings({"THIDUA_COMMIT_POINT_FOLDER": settings.folder})

    def keep_backups_in(self, place: Path | None) -> None:
        self._change_settings(
            {
                "THIDUA_BACKUP_DIR": place and place / SCHEDULED,
                "THIDUA_VAULT_BACKUP_DIR": place and place / VAULT_BACKUPS,
            }
        )

    def copy_backups_to(self, url: str) -> None:
        self._write_secret("THIDUA_BACKUP_BUCKET_URL", url)

    def make_services_folder(self, folder: Path) -> None:
        folder.mkdir(mode=PRIVATE, exist_ok=True)

    def try_as_services(self, folder: Path) -> None:
        """Do nothing, because they run as this process's user."""

    def _change_settings(self, changes: Mapping[str, Path | str | None]) -> None:
        for name, value in changes.items():
            if value is None and self.shell.get(name):
                note(
                    both(
                        f"Lưu ý: biến môi trường {name} vẫn còn hiệu lực. Hãy bỏ biến đó khỏi nơi chạy thidua serve, rồi khởi động lại.",
                        f"Warning: the environment variable {name} still applies. Remove it where thidua serve is started, and restart that.",
                    )
                )
        path = self.settings_file
        settings = SiteSettings.read(path) if exists(path) else SiteSettings()
        write_whole(path, settings.changed(changes).text.encode())

    def _write_secret(self, setting: str, content: str) -> None:
        path = self.secrets / OPTIONAL_SECRETS[f"{setting}_FILE"]
        if content:
            write_whole(path, content.encode())
            path.chmod(0o600)
        else:
            path.unlink(missing_ok=True)
        # These would take the file's place.
        self._change_settings({setting: None, f"{setting}_FILE": None})

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + _START_SECONDS
        while not self._is_ready():
            if time.monotonic() > deadline:
                raise NotResumedError(self.admin)
            time.sleep(_POLL_SECONDS)

    def _is_ready(self) -> bool:
        # The processes speak plain HTTP, so no certificates need to be loaded.
        verify = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        with (
            suppress(FileNotFoundError, httpx.HTTPError),
            httpx.Client(trust_env=False, verify=verify) as http,
        ):
            addresses = json.loads(self.folder.addresses_file.read_bytes())
            return all(http.get(f"{addresses[name]}/health/ready").is_success for name in PROCESSES)
        return False

    def _run(self, *arguments: str) -> bool:
        """Run a command of ours without the variables that this process has added, and return whether it succeeded."""
        command = [str(Path(sys.executable).with_name("thidua")), *arguments]
        code = subprocess.call(command, stdin=subprocess.DEVNULL, stdout=sys.stderr, env=self.shell)  # noqa: S603 - our own program
        return code == 0

    def _redis(self) -> AbstractContextManager[System]:
        repair_or_stop(self.stores, [check_redis_files], note)
        return deployment(self.folder, note)
