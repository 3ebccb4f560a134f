"""The check of the SQLite files: the derived ones, the mail addresses and the vault."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from typing import Final

from services.archive import sealed_state
from services.backups.create import SUBSCRIPTIONS
from services.caretaker.health.damage import Damage
from services.notifications.backup import Subscriptions
from services.notifications.store import FILE as NOTIFICATIONS_FILE
from services.reporting.engine.database import sqlite_url
from services.tools.installation.stores import (
    Stores,
    give_to_folder_owner,
    read_or_empty,
    read_scheduled,
)
from services.tools.restoring.steps.restore_files import restore_subscriptions
from services.vault.backup import read_vault_backup
from services.vault.restore import restore_vault
from thidua.errors import ThiduaError
from thidua.file_presence import exists, glob
from thidua.language import both

READ_MODELS: Final = "reporting.sqlite3"
_EVERYTHING: Final = both(
    "toàn bộ tệp này, vì không có bản sao lưu", "all of it, because it has no backup"
)


def check_derived_databases(stores: Stores) -> Iterator[Damage]:
    """Yield the damaged databases that their processes build again from the log."""
    if not stores.is_running():
        for path in (stores.root / READ_MODELS, stores.archive.folder / sealed_state.FILE):
            if _is_damaged(path, pragma="quick_check"):
                yield Damage(path, partial(set_database_aside, stores, path))


def check_subscriptions(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the store of mail addresses and webhook positions."""
    path = stores.root / "notifications" / NOTIFICATIONS_FILE
    backup, was_used = stores.read_backups(_find_subscriptions) or (None, False)

    def repair() -> None:
        set_database_aside(stores, path)
        restore_subscriptions(backup, path.parent)

    if _is_damaged(path, has_data=was_used):
        loss = (
            both(
                "thư chưa gửi và các thay đổi địa chỉ sau",
                "unsent mails, and changes of addresses since",
            )
            + f" {backup}"
        )
        yield Damage(path, repair, loss if backup else _EVERYTHING)


def check_vault(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the vault. Its repair needs Redis, so that erased records stay erased."""
    path = stores.vault
    backup, was_used = read_scheduled(stores.vault_backups_dir, _find_vault) or (None, False)

    def repair() -> None:
        set_database_aside(stores, path)
        if backup:
            restore_vault(backup, stores.redis_url_file, sqlite_url(path))
            give_to_folder_owner(path)

    if _is_damaged(path, has_data=was_used):
        loss = both("dữ liệu cá nhân nhận sau", "personal data stored since") + f" {backup}"
        yield Damage(path, repair, loss if backup else _EVERYTHING)


def set_database_aside(stores: Stores, path: Path) -> None:
    """Set a database aside together with its journals, which SQLite would apply to the next one."""
    stores.set_aside(path, *glob(path.parent, f"{path.name}-*"))


def _find_subscriptions(backups: list[Path]) -> tuple[Path, bool] | None:
    """Return the first backup with readable mail addresses and webhook positions, and whether it has any."""
    for folder in backups:
        with suppress(OSError, ValueError):
            saved = Subscriptions.model_validate_json((folder / SUBSCRIPTIONS).read_bytes())
            return folder, bool(saved.addresses or saved.endpoints)
    return None


def _find_vault(backups: list[Path]) -> tuple[Path, bool] | None:
    """Return the first readable backup of the vault, and whether it has any rows."""
    for folder in backups:
        with suppress(OSError, ThiduaError):
            return folder, bool(read_vault_backup(folder).rows)
    return None


def _is_damaged(path: Path, *, has_data: bool = False, pragma: str = "integrity_check") -> bool:
    """Return whether a database is corrupt, or has no tables although it is known to have had data."""
    if not exists(path) or not path.stat().st_size:
        return has_data or bool(read_or_empty(path.with_name(f"{path.name}-wal")))
    # Only a writer can roll back an interrupted transaction.
    mode = "rw" if exists(path.with_name(f"{path.name}-journal")) else "ro"
    try:
        with closing(sqlite3.connect(f"{path.as_uri()}?mode={mode}", uri=True)) as connection:
            if has_data and not connection.execute("SELECT 1 FROM sqlite_master").fetchall():
                return True
            # SQLite 3.44 reports that it would have to write in order to check a healthy full-text index.
            return any(
                finding != "ok" and "readonly database" not in finding
                for (finding,) in connection.execute(f"PRAGMA {pragma}")
            )
    except sqlite3.OperationalError:
        # A lock or a full disk is no damage.
        return False
    except sqlite3.DatabaseError, UnicodeDecodeError:
        return True
