"""What the tools need of an installation, whether ``thidua serve`` or Compose runs it."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from services.common.installation.suggestions import with_commands
from services.tools.installation.repairing import Check
from services.tools.installation.site_settings import SiteSettings
from services.tools.installation.stores import Stores
from thidua.errors import RejectError, StopError
from thidua.language import both, concat, join

PAUSING: Final = both("Đang tạm dừng việc ghi sổ…", "Pausing the recording of events…")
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


class BackupFolders(NamedTuple):
    """Where an installation keeps all its backups, its scheduled ones and the vault's. ``None`` is out of reach."""

    all: Path | None
    scheduled: Path | None
    vault: Path | None


class PlaceSettings(NamedTuple):
    """The two settings of the commit point, of which at most one is given."""

    folder: Path | None = None
    url: str = ""


class NotResumedError(StopError):
    """A change is complete, but the start or the backup after it has failed."""

    def __init__(self, admin: str) -> None:
        super().__init__(
            both(
                "Đã đổi thiết lập, nhưng sau đó chưa khởi động hoặc chưa sao lưu được.",
                "The settings are changed, but the start or the backup after that has failed.",
            )
        )
        self.remedy = with_commands(both("Hãy xem nguyên nhân:", "See why:"), f"{admin} status")


class Installation(Protocol):
    """An installation. ``admin`` and ``start`` are commands as its operator types them."""

    @property
    def stores(self) -> Stores: ...

    @property
    def secrets(self) -> Path: ...

    @property
    def home(self) -> Path:
        """The folder of the log's keys and of its genesis record."""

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
    def make_public(self) -> str:
        """The commands that let anybody read the log."""

    @property
    def is_started(self) -> bool:
        """Whether the recovery starts the system."""

    def backup_folders(self, settings: SiteSettings) -> BackupFolders: ...

    def check(self, settings: SiteSettings) -> None:
        """Raise an error if the log cannot be recovered here with these settings."""

    def write_settings(self, settings: SiteSettings) -> None: ...

    def asking_redis(self) -> AbstractContextManager[bool]:
        """Start Redis if it may have entries and that changes no key or setting, and yield whether it answers."""

    def locked(self) -> AbstractContextManager[None]:
        """Keep other commands away."""

    def environment(self) -> Mapping[str, str]:
        """Return the variables that this process lacks to reach the installation."""

    def prepared(
        self, install_keys: Callable[[Path], None], settings: SiteSettings
    ) -> AbstractContextManager[Mapping[str, str]]:
        """Stop the locked system, install the keys and the settings, start the stores, and yield the variables that lead to them."""

    def finish(self, text: str | None, *, can_start: bool) -> None:
        """Start the system if that is part of the recovery, print any *text*, and remove the recovery's mark."""

    def await_receipts(self, text: str) -> None:
        """Start the notice if starting is part of the recovery, and print *text*. The recovery's mark stays."""

    @property
    def needs_operator(self) -> bool:
        """Whether the operator must start the system between the log's key and the others."""

    def stop(self) -> None:
        """Stop the system, if this command may."""

    def ask_to_stop(self) -> OperatorNeededError: ...

    def ask_to_start(self) -> OperatorNeededError: ...

    def replace_passwords(self) -> None:
        """Give the bundled stores of the stopped system new passwords, unless they have them."""

    def running(self, checks: Iterable[Check]) -> AbstractContextManager[tuple[str, str]]:
        """Yield the URLs of the door and of Redis, after starting them if this command may and the log passes *checks*."""

    def reload(self) -> None:
        """Make the door use its new key, if this command may restart it."""

    def back_up(self) -> bool:
        """Make a scheduled backup of the running system, and return whether that succeeded."""

    def describe_last_steps(self) -> Iterator[str]:
        """Yield what the operator must do so that the system serves with the new keys."""

    @property
    def has_several_hosts(self) -> bool: ...

    def running_redis_url(self) -> str | None:
        """Return the URL of Redis, or ``None`` if it is stopped."""

    def paused(self) -> AbstractContextManager[str]:
        """
        Stop the services, and yield the URL of Redis. On several hosts, the operator stops and starts them.

        Afterwards a system that was running starts with the new settings, and unless the block has failed, a backup
        is made. Under Compose, both follow the end of this process.
        """

    def use_commit_point(self, settings: PlaceSettings) -> None:
        """Replace the settings of the commit point. This and the next two need a pause."""

    def keep_backups_in(self, place: Path | None) -> None:
        """Make the scheduled backups in the folder of a second *place*, or else in the data folder."""

    def copy_backups_to(self, url: str) -> None:
        """Replace the URL of the bucket that gets copies of the backups. It may be empty."""

    def make_services_folder(self, folder: Path) -> None:
        """Create a private folder for the services' user, unless it exists."""

    def try_as_services(self, folder: Path) -> None:
        """Raise an error if the services run as another user than this process, and cannot back up to *folder*."""
