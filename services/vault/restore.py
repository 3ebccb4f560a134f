"""The restore of the vault, which never brings back a row that the log has erased."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any, Final

from services.common.installation.redis_connection import open_full_log_reader, run_with_redis
from services.vault.backup import read_vault_backup
from services.vault.store import Erasure, Vault
from thidua.cli.terminal import echo
from thidua.client.personal_data import DisclosedRow
from thidua.contracts.units import PersonalDataErased
from thidua.deciding.log_index import recorded_event
from thidua.language import both, concat

PAGE_SIZE: Final = 1000


def restore_vault(folder: Path, redis_url_file: Path, vault: str) -> None:
    """Restore the backup in *folder* into the empty vault at the URL *vault*, and print what it holds."""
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
