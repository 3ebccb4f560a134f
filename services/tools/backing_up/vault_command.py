"""``thidua vault backup`` and ``restore``: a separate backup of the vault that never restores erased rows."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, Final

import typer
from pydantic import BaseModel, ConfigDict, ValidationError

from services.caretaker.backups.atomic_folder import AtomicFolderWriter
from services.caretaker.backups.manifest import (
    MAX_FILE_BYTES,
    InvalidBackupError,
    KeysManifest,
    check_files,
    read_keys_manifest,
)
from services.common.installation.redis_connection import open_full_log_reader, run_with_redis
from services.common.vault import Erasure, Vault
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.personal_data import DisclosedRow
from thidua.clock import WallClock, format_instant
from thidua.contracts.units import PersonalDataErased
from thidua.deciding.log_index import recorded_event
from thidua.language import both, concat
from thidua.tlog.tiles import read_inside

if TYPE_CHECKING:
    from collections.abc import Mapping

FILE: Final = "vault.json"
PAGE_SIZE: Final = 1000


class VaultBackup(BaseModel):
    """The contents of a vault backup: the stored rows and the records of erased rows."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    rows: list[DisclosedRow]
    erased: list[Erasure]


@command_help(
    """
    Sao lưu kho dữ liệu cá nhân.

    Giữ bản sao lưu trên ổ đĩa có mã hóa, không quá 30 ngày.
    """
)
def backup(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Thư mục mới, cất tách khỏi mọi bản sao lưu khác.",
                "New folder, stored separately from all other backups.",
            )
        ),
    ],
    vault: Annotated[
        str,
        typer.Option(
            "--vault",
            help=both(
                "Địa chỉ kho: sqlite:///FILE hoặc postgresql://…",
                "The vault: sqlite:///FILE or postgresql://…",
            ),
            envvar="THIDUA_VAULT_URL",
        ),
    ],
) -> None:
    """
    Back up the vault.

    Keep the backup on an encrypted disk for at most 30 days.
    """
    copy = write_vault_backup(vault, folder)
    echo(
        concat(
            f"{folder}: {len(copy.rows)} ",
            both("giữ", "kept"),
            f", {len(copy.erased)} ",
            both("đã xóa", "erased"),
        )
    )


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


@command_help("Khôi phục vào kho trống; đã xóa thì không trở lại.")
def restore(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both("Thư mục do vault backup tạo.", "Folder created by vault backup.")
        ),
    ],
    redis_url_file: Annotated[
        Path,
        typer.Option(
            help=both(
                "Tệp chứa địa chỉ Redis của người vận hành, để tìm các dòng đã xóa sau khi sao lưu.",
                "File with the operator's Redis URL, used to find rows erased since the backup.",
            ),
            envvar="THIDUA_OPERATOR_URL_FILE",
        ),
    ],
    vault: Annotated[
        str,
        typer.Option(
            "--vault", help=both("Một kho trống.", "An empty vault."), envvar="THIDUA_VAULT_URL"
        ),
    ],
) -> None:
    """Restore into an empty vault, except for erased rows."""
    copy = read_vault_backup(folder)
    erased = run_with_redis(redis_url_file, _read_erasures)
    rows = [row for row in copy.rows if row.commitment not in erased]
    erased_since = [
        _erasure_from_event(row, *erased[row.commitment])
        for row in copy.rows
        if row.commitment in erased
    ]
    store = Vault(vault)
    try:
        store.restore(rows, [*copy.erased, *erased_since])
    finally:
        store.close()
    echo(
        concat(
            f"{len(rows)} ",
            both("giữ", "kept"),
            f", {len(copy.erased)} ",
            both("đã xóa", "erased"),
            f", {len(erased_since)} ",
            both("xóa sau bản sao lưu", "erased since"),
        )
    )


def read_vault_backup(folder: Path) -> VaultBackup:
    """Read and check a vault backup; raise :class:`InvalidBackupError`, which names the file but never a value in it."""
    check_files(folder, read_keys_manifest(folder).files)
    try:
        return VaultBackup.model_validate_json(read_inside(folder, FILE, MAX_FILE_BYTES))
    except ValidationError as error:
        first = error.errors(include_url=False, include_input=False, include_context=False)[0]
        place = ".".join(str(part) for part in first["loc"])
        raise InvalidBackupError(f"{FILE} {place}", "a copy of the vault", first["type"]) from None


def _erasure_from_event(row: DisclosedRow, position: int, event: PersonalDataErased) -> Erasure:
    return Erasure(
        row.ref, row.unit, row.subject, row.commitment, event.ground, event.basis, position
    )


async def _read_erasures(client: Any) -> Mapping[str, tuple[int, PersonalDataErased]]:
    """Return the position and data of every erasure event in the log, keyed by commitment."""
    erasures: dict[str, tuple[int, PersonalDataErased]] = {}
    log, position = await open_full_log_reader(client), 0
    while page := await log.read(position, PAGE_SIZE):
        for entry in page:
            if entry.is_recorded and isinstance(
                data := recorded_event(entry).data, PersonalDataErased
            ):
                erasures[data.commitment] = (entry.position, data)
        position = page[-1].position
    return erasures
