"""
Writing the keys, files and read models of a verified backup or commit point into an empty system.

Redis is written last, so running services see no log during the restore and process nothing. Writes stay
blocked until the archive service has compared the restored log with the archive.
"""

import os
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from sqlalchemy import Engine, inspect

from services.archive.restores import FILE as RESTORES
from services.archive.store import PUBLIC
from services.backups.added_files import list_own_files
from services.backups.checking import read_log_page
from services.backups.create import SUBSCRIPTIONS
from services.backups.evidence_copy import EVIDENCE
from services.backups.manifest import InvalidBackupError
from services.common.installation.door_key_files import FORMER_KEYS
from services.common.installation.home_folder import PRIVATE, RECORD
from services.common.installation.retired_secrets import RETIRED_FILE
from services.notifications.backup import has_addresses, import_subscriptions
from services.reporting.engine.database import all_generations, read_transaction
from services.reporting.engine.database import generations as generations_table
from services.reporting.projector.fingerprint import compute_fingerprints
from services.reporting.projector.rebuild import rebuild
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from services.tools.installation.key_files.key_checks import find_genesis_folder
from thidua.atomic_files import replacing, sync_folders
from thidua.errors import RejectError
from thidua.file_presence import exists, is_dir
from thidua.language import both, concat, english
lazy from services.backups.verified_log import LogToRestore
lazy from thidua_server.redis_log.redis_log import RedisLog

PUBLIC_FILE_MODE: Final = 0o644


class NotEmptyError(RejectError):
    """The restore target already contains data; nothing was written."""

    remedy = both(
        "Khôi phục vào nơi trống; giữ lại dữ liệu cũ để so sánh.",
        "Restore into an empty place, and keep what is there to compare with.",
    )

    def __init__(self, what: str) -> None:
        super().__init__(
            concat(what, ": ", both("không trống", "is not empty; nothing was written"))
        )


@dataclass(frozen=True, slots=True)
class RestoreTarget:
    """The destination of a restore: the log, archive, read-model database, evidence folder and home folder for keys."""

    log: RedisLog
    archive: Path
    engine: Engine
    evidence: Path | None
    home: Path
    notifications: Path | None = None


async def check_empty(place: RestoreTarget) -> None:
    """Raise :class:`NotEmptyError` naming the first existing data found in the restore target."""
    names = place.log.names
    async for name in place.log.client.scan_iter(match=f"{names.prefix}*", count=1000):
        raise NotEmptyError(f"Redis {name.decode()}")
    for path in (place.archive / PUBLIC, *_evidence_folders(place.evidence)):
        if is_dir(path) and any(path.iterdir()):
            raise NotEmptyError(str(path))
    if place.notifications and has_addresses(place.notifications):
        raise NotEmptyError(str(place.notifications))
    if inspect(place.engine).has_table(generations_table.name):
        with read_transaction(place.engine) as connection:
            if all_generations(connection):
                raise NotEmptyError(place.engine.url.render_as_string())


def restore_keys(keys: Path, home: Path) -> None:
    """Copy the checked keys to *home*; raise :class:`NotEmptyError` if a file there has different content."""
    source = find_genesis_folder(keys)
    wanted = [
        path
        for path in list_own_files(source)
        if path.suffix == ".pem" or path.name in (RECORD, FORMER_KEYS, RETIRED_FILE)
    ]
    for path in wanted:
        destination = home / path.relative_to(source)
        if exists(destination) and destination.read_bytes() != path.read_bytes():
            raise NotEmptyError(str(destination))
    for path in wanted:
        destination = home / path.relative_to(source)
        destination.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not exists(destination):
            copy_file(path, destination, PRIVATE)
    if wanted:
        chown_to_folder_owner(home)


def restore_evidence(backup: Path, folder: Path) -> int:
    """Copy a backup's evidence to *folder*, and return the number of files."""
    folder.mkdir(parents=True, exist_ok=True)
    # Copy the files first, because a usage record must refer to an existing file.
    count = copy_tree(backup / EVIDENCE / "files", folder / "files", PRIVATE)
    copy_tree(backup / EVIDENCE / "uses", folder / "uses", PRIVATE)
    chown_to_folder_owner(folder)
    return count


def restore_subscriptions(backup: Path | None, folder: Path) -> None:
    """Restore the mail addresses and the webhooks' positions to *folder*. Without a backup there are none."""
    saved = None if backup is None else backup / SUBSCRIPTIONS
    import_subscriptions(folder, saved.read_bytes() if saved and exists(saved) else None)
    if exists(folder):
        chown_to_folder_owner(folder)


def restore_archive(restoration: LogToRestore, backup: Path | None, folder: Path) -> None:
    """Copy the verified archive into *folder*, together with the backup's list of unannounced restores."""
    folder.mkdir(parents=True, exist_ok=True)
    draft = folder / f".{PUBLIC}.part"
    shutil.rmtree(draft, ignore_errors=True)
    copy_tree(restoration.files.folder, draft, PUBLIC_FILE_MODE)
    if exists(folder / PUBLIC):
        (folder / PUBLIC).rmdir()
    draft.rename(folder / PUBLIC)
    if backup is not None and exists(backup / RESTORES):
        copy_file(backup / RESTORES, folder / RESTORES, PUBLIC_FILE_MODE)
    sync_folders([folder])
    chown_to_folder_owner(folder)


def build_read_models(
    engine: Engine, restoration: LogToRestore, *, verify: bool
) -> tuple[str, ...]:
    """
    Build the read models from the log, and return the names of those that were compared.

    If *verify* is true, they are compared with a second build. A mismatch raises :class:`InvalidBackupError`.
    """

    def read_page(after: int, most: int) -> list[tuple[int, bytes]]:
        return read_log_page(restoration, after, most)

    rebuild(engine, read_page)
    if not verify:
        return ()
    served, expected = (
        compute_fingerprints(engine),
        fingerprints_at_position(read_page, restoration.kept.position),
    )
    for name, actual in served.items():
        if actual != expected[name]:
            raise InvalidBackupError(
                english(f"read model {name}", vi_alone=f"bảng số liệu {name}"),
                expected[name],
                actual,
            )
    return tuple(sorted(served))


def _evidence_folders(evidence: Path | None) -> Iterator[Path]:
    if evidence is not None:
        yield from (evidence / "files", evidence / "uses")


def copy_tree(source: Path, target: Path, mode: int) -> int:
    """Copy a folder's files, sync them to disk, and return their number."""
    files = list_own_files(source)
    folders: set[Path] = set()
    for path in files:
        destination = target / path.relative_to(source)
        destination.parent.mkdir(parents=True, exist_ok=True)
        copy_file(path, destination, mode, folders)
    sync_folders(folders)
    return len(files)


def copy_file(source: Path, target: Path, mode: int, folders: set[Path] | None = None) -> None:
    """Copy a file atomically, through a temporary name."""
    with source.open("rb") as original, replacing(target, mode=mode, folders=folders) as copy:
        shutil.copyfileobj(original, copy)


def chown_to_folder_owner(folder: Path) -> None:
    """Change the owner of a folder's contents to the owner of the folder, if this process runs as root."""
    if os.geteuid() == 0:
        owner = folder.stat()
        for path in folder.rglob("*"):
            os.chown(path, owner.st_uid, owner.st_gid)
