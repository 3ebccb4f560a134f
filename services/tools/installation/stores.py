"""The places in which an installation stores its data, and the copies from which they can be repaired."""

import os
import shutil
import tempfile
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from services.archive.store import ArchiveLockedError, SealedLog
from services.backups.retention import oldest_first, parse_backup_names
from services.caretaker.health.damage import DAMAGED
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.partition import configured_names
from services.common.installation.private_files import PRIVATE
from services.common.installation.reaching import FolderSilentError, reach
from services.common.installation.redis_connection import run_with_redis
from services.common.installation.store_address import is_bundled
from services.common.installation.suggestions import Installation
from services.tools.installation.provisioning.secrets_folder import FOUNDING
from thidua.atomic_files import replacing, sync_folders, write_whole
from thidua.clock import WallClock
from thidua.errors import ThiduaError
from thidua.file_presence import exists, glob, is_file
from thidua.tlog.key_fingerprint import read_claimed_policy
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.sentinel import is_sentinel_url


@dataclass(frozen=True, slots=True)
class Stores:
    """
    The paths of an installation.

    ``root`` is the data folder of ``thidua serve``, or ``/`` in a container, which mounts the volumes under the
    same names. ``keys_copy`` and ``backup`` are copies that the operator has named.
    """

    installation: Installation
    root: Path
    vault: Path
    backups_dir: Path
    vault_backups_dir: Path
    redis_url_file: Path
    keys_copy: Path | None = None
    backup: Path | None = None

    @classmethod
    def from_environment(cls, environment: Mapping[str, str]) -> Self:
        """Return the paths for a process of ``thidua serve``, or else those in a container."""
        installation = Installation.from_environment(environment)
        root = Path(installation.data or "/")
        return cls(
            installation,
            root,
            root / ("vault.sqlite3" if installation.data else "vault/vault.sqlite3"),
            Path(environment.get("THIDUA_BACKUP_DIR", "/backups/scheduled")),
            Path(environment.get("THIDUA_VAULT_BACKUP_DIR", "/vault-backups")),
            Path(environment.get("THIDUA_REDIS_URL_FILE", "/secrets/redis_url_operator")),
        )

    @property
    def redis_url(self) -> str:
        return self.redis_url_file.read_text(encoding="utf-8").strip()

    @property
    def has_several_hosts(self) -> bool:
        return is_sentinel_url(self.redis_url)

    @property
    def may_have_redis_data(self) -> bool:
        """Whether Redis has files here, or runs elsewhere."""
        has_url = self.installation.is_compose and exists(self.redis_url_file)
        if has_url and not is_bundled(self.redis_url):
            return True
        folder = self.root / "redis"
        return any(glob(folder, "appendonlydir/*")) or any(glob(folder, "*.aof"))

    @property
    def home(self) -> Path:
        return self.root / "secrets" / FOUNDING

    @property
    def archive(self) -> SealedLog:
        return SealedLog(self.root / "archive")

    def ask_redis(self, question: Callable[[RedisLog], Any]) -> Any:
        """Return the awaited result of *question* about the log in Redis."""
        return run_with_redis(
            self.redis_url_file, lambda client: question(RedisLog(client, configured_names()))
        )

    def is_running(self) -> bool:
        """Return whether a process is writing the archive, as during ``make up`` on a running stack."""
        # Taking the lock would create its file, which under Compose would belong to root.
        if not exists(self.archive.folder / "writer.lock"):
            return False
        try:
            with self.archive.lock_out_writers():
                return False
        except ArchiveLockedError:
            return True

    def is_same_log(self, other_home: Path) -> bool:
        """Return whether the genesis record in *other_home* is intact and describes this log."""
        with suppress(ThiduaError):
            root_spki = GenesisRecord.read(other_home).root_spki
            with suppress(ThiduaError):
                return root_spki == GenesisRecord.read(self.home).root_spki
            return root_spki == read_claimed_policy(self.archive.public).root_spki
        return False

    def backups(self) -> list[Path]:
        """Return this log's backups: the one that the operator has named, then the scheduled ones, newest first."""
        return self.read_backups(list) or []

    def read_backups[T](self, read: Callable[[list[Path]], T]) -> T | None:
        """Apply *read* to :meth:`backups`, or return ``None`` if their folder does not answer."""

        def read_own(scheduled: list[Path]) -> T:
            named = [self.backup] if self.backup else []
            folders = (*named, *scheduled)
            return read([one for one in folders if self.is_same_log(one / "configuration")])

        return read_scheduled(self.backups_dir, read_own)

    def keep(self, *paths: Path) -> None:
        """Copy those of *paths* that exist into a new private folder among the damaged files."""
        existing = [path for path in paths if exists(path)]
        if not existing:
            return
        (self.root / DAMAGED).mkdir(exist_ok=True)
        prefix = f"{WallClock().now():%Y-%m-%d}-{paths[0].name}-"
        folder = Path(tempfile.mkdtemp(prefix=prefix, dir=self.root / DAMAGED))
        try:
            for path in existing:
                with path.open("rb") as source, replacing(folder / path.name) as copy:
                    shutil.copyfileobj(source, copy)
        except OSError:
            shutil.rmtree(folder)
            raise
        sync_folders([folder.parent])

    def set_aside(self, *paths: Path) -> None:
        """Keep a copy of *paths*, and delete them."""
        self.keep(*paths)
        # On a container's read-only root, deleting fails even for a file that does not exist.
        for path in paths:
            if exists(path, follow_symlinks=False):
                path.unlink()

    def replace(self, path: Path, content: bytes) -> None:
        """Keep a copy of *path*, and give it new content."""
        self.keep(path)
        for folder in reversed(path.parents):
            if not folder.exists():
                folder.mkdir(mode=0o700)
                give_to_folder_owner(folder)
        write_whole(path, content)
        # Under Compose, processes of several users read the certificates beside the secrets.
        if path.parent != self.home.parent or path.suffix != ".pem":
            path.chmod(PRIVATE)
        give_to_folder_owner(path)


def give_to_folder_owner(path: Path) -> None:
    """Give a new file to the owner of its folder, because under Compose a repair runs as root."""
    if os.geteuid() == 0:
        owner = path.parent.stat()
        os.chown(path, owner.st_uid, owner.st_gid)


def read_scheduled[T](folder: Path, read: Callable[[list[Path]], T]) -> T | None:
    """
    Apply *read* to the scheduled backups in *folder*, newest first, or return ``None`` if it does not answer.

    A backup disk that is away must not prevent a start.
    """
    try:
        return reach(folder, lambda: read(_newest_first(folder)))
    except FolderSilentError:
        return None


def _newest_first(folder: Path) -> list[Path]:
    try:
        names = parse_backup_names(path.name for path in folder.iterdir())
    except OSError:
        return []
    return [folder / str(name) for name in reversed(oldest_first(names, WallClock().now()))]


def read_or_empty(path: Path) -> bytes:
    return path.read_bytes() if is_file(path) else b""


def last_bytes(path: Path, count: int) -> bytes:
    with path.open("rb") as file:
        file.seek(max(0, path.stat().st_size - count))
        return file.read(count)
