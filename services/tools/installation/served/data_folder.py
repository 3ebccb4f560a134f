"""The folder in which a single-machine deployment keeps everything."""

import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.common.installation.home_folder import RECORD
from services.tools.installation.provisioning.secrets_folder import FOUNDING
from thidua.errors import RetryError, ThiduaError
from thidua.file_presence import may_exist
from thidua.language import both, concat
from thidua.operating_system import locked, sync_folder

PRIVATE: Final = 0o700


class FolderError(ThiduaError):
    """The folder cannot be used as a data folder."""

    remedy = both(
        "Hãy chọn thư mục trống hoặc thư mục dữ liệu của chính bạn bằng --data.",
        "Use --data to name an empty folder, or a data folder that you own.",
    )

    def __init__(self, folder: Path, reason: str) -> None:
        super().__init__(concat(f"{folder}: ", reason))


class FolderInUseError(RetryError):
    """Another command holds the folder's lock."""

    remedy = both(
        "Hãy dừng lệnh đó hoặc chờ lệnh đó chạy xong.",
        "Stop that command, or wait until it has finished.",
    )

    def __init__(self, folder: Path) -> None:
        super().__init__(
            f"{folder}: "
            + both(
                "một lệnh thidua serve hoặc thidua admin khác đang dùng thư mục này",
                "is already in use by another thidua serve or thidua admin",
            )
        )


@dataclass(frozen=True, slots=True)
class DataFolder:
    """
    The layout of a data folder.

    ``secrets`` has the same layout as ``deploy/secrets``, so keys can be copied to or from a Compose
    deployment.
    """

    path: Path

    @property
    def settings_file(self) -> Path:
        return self.path / "settings.env"

    @property
    def secrets_dir(self) -> Path:
        return self.path / "secrets"

    @property
    def keys_dir(self) -> Path:
        """The folder of the log's keys and of its genesis record."""
        return self.secrets_dir / FOUNDING

    @property
    def genesis_record_file(self) -> Path:
        return self.keys_dir / RECORD

    @property
    def redis_dir(self) -> Path:
        return self.path / "redis"

    @property
    def archive_dir(self) -> Path:
        return self.path / "archive"

    @property
    def evidence_dir(self) -> Path:
        return self.path / "evidence"

    @property
    def notifications_dir(self) -> Path:
        return self.path / "notifications"

    @property
    def backups_dir(self) -> Path:
        """The default folder of the scheduled backups."""
        return self.path / "backups"

    @property
    def vault_backups_dir(self) -> Path:
        """The default folder of the vault's scheduled backups."""
        return self.path / "vault-backups"

    @property
    def logs_dir(self) -> Path:
        return self.path / "logs"

    @property
    def runtime_dir(self) -> Path:
        """The folder for lock files, process ids and addresses. Only the subscribers' access to Redis outlasts a stop."""
        return self.path / "run"

    @property
    def redis_url_file(self) -> Path:
        return self.runtime_dir / "redis_url"

    @property
    def addresses_file(self) -> Path:
        """The file in which a running ``thidua serve`` lists the addresses of its processes."""
        return self.runtime_dir / "addresses.json"

    @property
    def public_url_file(self) -> Path:
        """The file that holds the site's public URL, which operator commands use to print links."""
        return self.runtime_dir / "public_url"

    @property
    def lock_file(self) -> Path:
        return self.runtime_dir / "thidua.lock"

    @property
    def pause_file(self) -> Path:
        return self.runtime_dir / "pause.lock"

    def find_checkout(self) -> Path | None:
        """Return the Git working tree around the folder, in which ``git clean`` would delete it."""
        return next((one for one in self.path.parents if may_exist(one / ".git")), None)

    @contextmanager
    def lock_exclusively(self) -> Iterator[None]:
        """Create the folder if necessary and lock it; raise :class:`FolderError` or :class:`FolderInUseError`."""
        with ExitStack() as stack:
            try:
                self.check_is_usable()
                self.path.mkdir(mode=PRIVATE, parents=True, exist_ok=True)
                stack.enter_context(locked(self.lock_file, wait=False))
                self.path.chmod(PRIVATE)
                for folder in (
                    self.secrets_dir,
                    self.redis_dir,
                    self.archive_dir,
                    self.evidence_dir,
                    self.logs_dir,
                ):
                    folder.mkdir(mode=PRIVATE, exist_ok=True)
                self.addresses_file.unlink(missing_ok=True)
                # A synced file is still lost in a power cut if the folders above it are not.
                sync_folder(self.path)
                if os.access(self.path.parent, os.R_OK):
                    sync_folder(self.path.parent)
            except BlockingIOError:
                raise FolderInUseError(self.path) from None
            except OSError as error:
                reason = both("không ghi được", "cannot be written") + f" ({error.strerror})"
                raise FolderError(self.path, reason) from error
            yield

    def check_is_usable(self) -> None:
        """Raise an error if the folder belongs to another user or contains unrelated files."""
        if not self.path.exists():
            return
        names = {entry.name for entry in self.path.iterdir()} - {"lost+found", ".DS_Store"}
        # Files that root wrote here would lock the owner out.
        if self.path.stat().st_uid != os.geteuid():
            raise FolderError(self.path, both("thuộc người dùng khác", "belongs to another user"))
        prepared = {self.settings_file.name, self.secrets_dir.name, self.runtime_dir.name}
        if names - prepared and not (self.lock_file.exists() or self.genesis_record_file.exists()):
            raise FolderError(self.path, both("đang chứa các tệp khác", "contains other files"))
