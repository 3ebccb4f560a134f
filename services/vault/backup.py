"""The separate backup of the vault."""

from pathlib import Path
from typing import Final

from pydantic import BaseModel, ConfigDict, ValidationError

from services.backups.atomic_folder import AtomicFolderWriter
from services.backups.manifest import (
    MAX_FILE_BYTES,
    InvalidBackupError,
    KeysManifest,
    check_files,
    read_keys_manifest,
)
from services.vault.store import Erasure, Vault
from thidua.client.personal_data import DisclosedRow
from thidua.clock import WallClock, format_instant
from thidua.tlog.tiles import read_inside

FILE: Final = "vault.json"


class VaultBackup(BaseModel):
    """The contents of a vault backup: the stored rows and the records of erased rows."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    rows: list[DisclosedRow]
    erased: list[Erasure]


def write_vault_backup(url: str, folder: Path) -> VaultBackup:
    """Back up the vault at *url* to the new *folder*, and return what was written."""
    store = Vault(url)
    try:
        copy = VaultBackup(rows=store.stored_rows(), erased=store.erasure_records())
    finally:
        store.close()
    with AtomicFolderWriter(folder) as draft:
        draft.write(FILE, copy.model_dump_json().encode())
        created = format_instant(WallClock().now())
        draft.finish(KeysManifest(origin="vault", made=created, files=draft.files))
    return copy


def read_vault_backup(folder: Path) -> VaultBackup:
    """Read and check a vault backup; raise :class:`InvalidBackupError`, which names the file but never a value in it."""
    check_files(folder, read_keys_manifest(folder).files)
    try:
        return VaultBackup.model_validate_json(read_inside(folder, FILE, MAX_FILE_BYTES))
    except ValidationError as error:
        first = error.errors(include_url=False, include_input=False, include_context=False)[0]
        place = ".".join(str(part) for part in first["loc"])
        raise InvalidBackupError(f"{FILE} {place}", "a copy of the vault", first["type"]) from None
