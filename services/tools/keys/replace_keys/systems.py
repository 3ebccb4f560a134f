"""The installations whose keys are replaced: a data folder of ``thidua serve``, or a Compose stack."""

import os
import shlex
import subprocess
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Protocol

from services.common.access.mode import ACCESS, read_mode
from services.common.installation.retired_secrets import RetiredSecrets, hash_passwords
from services.common.installation.store_address import is_bundled
from services.common.installation.suggestions import with_commands
from services.tools.installing.provisioning.secrets_folder import FOUNDING
from services.tools.restoring.repair.lost_entries import check_log_length
from services.tools.restoring.repair.redis_files import check_redis_files
from services.tools.restoring.repair.start import repair_or_stop
from services.tools.restoring.repair.stores import Stores
from services.tools.running.runtime.compose_host import ComposeHost, HostRequestError
from services.tools.running.serve.children import kill_orphans
from services.tools.running.serve.data_folder import DataFolder, FolderInUseError
from services.tools.running.serve.deployment import deployment
from services.tools.running.serve.settings import repair_environment, service_environment
from thidua.cli.answers import note
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat, join

_AGAIN: Final = both("Chạy lại đúng lệnh này.", "Run this same command again.")


class OperatorNeededError(RejectError):
    """The command does not stop or start this installation, so the operator must take some steps."""

    def __init__(self, *steps: str) -> None:
        super().__init__(
            both(
                "CHƯA XONG: lệnh không tự dừng hay khởi động hệ thống này.",
                "NOT FINISHED: the command neither stops nor starts this system.",
            )
        )
        numbered = enumerate((*steps, _AGAIN), 1)
        self.remedy = join("\n", (concat(f"{number}. ", step) for number, step in numbered))


class System(Protocol):
    """An installation. ``admin`` begins a command as its operator types it."""

    @property
    def home(self) -> Path: ...

    @property
    def archive(self) -> Path: ...

    @property
    def admin(self) -> str: ...

    @property
    def needs_operator(self) -> bool:
        """Whether the operator must start the system between the log's key and the others."""

    def locked(self) -> AbstractContextManager[None]:
        """Keep other commands away, and point this process at the installation."""

    def stop(self) -> None:
        """Stop the system, if this command may."""

    def ask_to_stop(self) -> OperatorNeededError: ...

    def ask_to_start(self) -> OperatorNeededError: ...

    def replace_passwords(self) -> None:
        """Give the bundled stores of the stopped system new passwords, unless they have them."""

    def running(self) -> AbstractContextManager[tuple[str, str]]:
        """Yield the URLs of the door and of Redis, after starting them if this command may."""

    def reload(self) -> None:
        """Make the door use its new key, if this command may restart it."""

    def back_up(self) -> bool:
        """Make a scheduled backup of the running system, and return whether that succeeded."""

    def describe_last_steps(self) -> Iterator[str]:
        """Yield what the operator must do so that the system serves with the new keys."""


@dataclass(frozen=True, slots=True)
class ServedSystem:
    """The data folder of a stopped ``thidua serve``. Its processes run for a moment, without the site."""

    folder: DataFolder
    needs_operator: bool = False

    @property
    def home(self) -> Path:
        return self.folder.keys_dir

    @property
    def archive(self) -> Path:
        return self.folder.archive_dir

    @property
    def admin(self) -> str:
        return f"thidua admin --data {shlex.quote(str(self.folder.path))}"

    @contextmanager
    def locked(self) -> Iterator[None]:
        try:
            with self.folder.lock_exclusively():
                kill_orphans(self.folder.runtime_dir)
                os.environ.update(service_environment(self.folder))
                yield
        except FolderInUseError:
            raise self.ask_to_stop() from None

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
    def running(self) -> Iterator[tuple[str, str]]:
        stores = Stores.from_environment(repair_environment(self.folder))
        repair_or_stop(stores, [check_redis_files], note)
        with deployment(self.folder, note) as system:
            repair_or_stop(stores, [check_log_length], note)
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
        start = f"thidua serve --data {shlex.quote(str(self.folder.path))}"
        yield concat(
            both("Khởi động", "Start the system"),
            f": {start} (systemd: sudo systemctl start thidua)",
        )


@dataclass(frozen=True, slots=True)
class ComposeSystem:
    """The stack as the operator's container sees it. ``deploy/replacing`` answers the requests to the ``host``."""

    host: ComposeHost
    secrets: Path = Path("/secrets")
    archive: Path = Path("/archive")
    admin: str = "deploy/admin"

    @property
    def home(self) -> Path:
        return self.secrets / FOUNDING

    @property
    def needs_operator(self) -> bool:
        return self._has_several_hosts or not (self._has_own_redis and self._has_own_database)

    @property
    def _has_several_hosts(self) -> bool:
        return bool((self.host.read("hosts") or "").strip())

    @property
    def _has_own_redis(self) -> bool:
        return self._has_several_hosts or self._is_bundled("redis_url_operator")

    @property
    def _has_own_database(self) -> bool:
        return self._is_bundled("database_url")

    def _is_bundled(self, name: str) -> bool:
        # Only the file of a bundled store is ever deleted.
        path = self.secrets / name
        return not exists(path) or is_bundled(path.read_text(encoding="utf-8"))

    def locked(self) -> AbstractContextManager[None]:
        # The script holds the lock from its start.
        return nullcontext()

    def stop(self) -> None:
        if not self.needs_operator:
            note(both("Đang dừng hệ thống…", "Stopping the system…"))
            self.host.ask("stop")

    def ask_to_stop(self) -> OperatorNeededError:
        return OperatorNeededError(
            both("Chạy make down trên mọi máy.", "Run make down on every host.")
        )

    def ask_to_start(self) -> OperatorNeededError:
        if not self._has_several_hosts:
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
            self.host.ask("delete_database")
        for name in names:
            (self.secrets / name).unlink()
        self.host.ask("provision")

    @contextmanager
    def running(self) -> Iterator[tuple[str, str]]:
        if not self.needs_operator:
            note(both("Đang khởi động hệ thống…", "Starting the system…"))
            self.host.ask("start")
        redis_url = (self.secrets / "redis_url_operator").read_text(encoding="utf-8").strip()
        yield "http://door:8000", redis_url

    def reload(self) -> None:
        if not self.needs_operator:
            self.host.ask("restart_door")

    def back_up(self) -> bool:
        try:
            self.host.ask("back_up")
        except HostRequestError as error:
            note(error)
            return False
        return True

    def describe_last_steps(self) -> Iterator[str]:
        if self._has_several_hosts:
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
