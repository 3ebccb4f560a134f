"""The check of the files without which the log can go on: evidence, backups and the processes' output."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from services.backups.manifest import (
    KeysManifest,
    Manifest,
    read_keys_manifest,
    read_manifest,
    size_and_sha256,
)
from services.caretaker.health.damage import Damage
from services.common.installation.suggestions import Suggestion
from services.door.evidence.store import FileUsageRecord
from services.tools.installation.stores import Stores, last_bytes, read_scheduled
from thidua.errors import ThiduaError
from thidua.language import both, concat

_ZEROS: Final = bytes(8)
_MOST_NAMED: Final = 10


def check_usage_records(stores: Stores) -> Iterator[Damage]:
    """Yield the unreadable records of uploads, any one of which would keep the door from listing the others."""
    for path, record in _usage_records(stores):
        if record is None:
            yield Damage(path, partial(stores.set_aside, path))


def find_warnings(stores: Stores) -> Iterator[str]:
    """Yield a line for each kind of file that is damaged."""
    back_up = stores.installation.command(Suggestion.RUN_BACKUPS)
    kinds = {
        both(
            "tệp kiểm chứng hỏng hoặc thiếu, hãy chép lại từ một bản sao lưu lập trước khi mất tệp",
            "damaged or missing evidence, copy it back from a backup made before the loss",
        ): _damaged_evidence,
        both("bản sao lưu hỏng, hãy sao lưu lại", "a damaged backup, make another")
        + f" ({back_up})": _damaged_backups,
        both(
            "nhật ký tiến trình mất phần cuối", "a process's output has lost its end"
        ): _damaged_output,
    }
    for text, find in kinds.items():
        try:
            names = sorted(set(map(str, find(stores))))
        except OSError as error:
            names = [str(error)]
        if names:
            more = f" (+{len(names) - _MOST_NAMED})" if len(names) > _MOST_NAMED else ""
            yield concat(
                both("lúc khởi động", "at the start"),
                ": ",
                text,
                f": {', '.join(names[:_MOST_NAMED])}{more}",
            )


def _usage_records(stores: Stores) -> Iterator[tuple[Path, FileUsageRecord | None]]:
    for path in sorted(stores.root.glob("evidence/uses/*/*.json")):
        with suppress(OSError):
            try:
                yield path, FileUsageRecord.from_json(path.read_bytes())
            except ValueError, TypeError:
                yield path, None


def _damaged_evidence(stores: Stores) -> Iterator[Path]:
    folder = stores.root / "evidence"
    sizes = {record.sha256: record.size for _, record in _usage_records(stores) if record}
    for sha256, size in sizes.items():
        if _has_lost_its_end(path := folder / "files" / sha256[:2] / sha256, size, sha256):
            yield path
    for path in folder.glob("files/*/*"):
        if path.name not in sizes:
            yield folder / "uses" / path.name


def _damaged_backups(stores: Stores) -> Iterator[Path]:
    readers = ((stores.backups_dir, read_manifest), (stores.vault_backups_dir, read_keys_manifest))
    for parent, read in readers:
        yield from read_scheduled(parent, partial(_damaged_files_of_newest, read)) or ()


def _damaged_files_of_newest(
    read: Callable[[Path], Manifest | KeysManifest], backups: list[Path]
) -> list[Path]:
    if not backups:
        return []
    folder = backups[0]
    try:
        files = read(folder).files
    except ThiduaError:
        return [folder]
    return [
        folder / file.path
        for file in files
        if _has_lost_its_end(folder / file.path, file.bytes, file.sha256)
    ]


def _damaged_output(stores: Stores) -> Iterator[Path]:
    for path in (*stores.root.glob("logs/*.log"), *stores.root.glob("redis/*.log")):
        if last_bytes(path, 1) not in (b"", b"\n"):
            yield path


def _has_lost_its_end(path: Path, size: int, sha256: str) -> bool:
    if not path.exists() or path.stat().st_size != size:
        return True
    # Hashing every file would delay the start by minutes; the nightly backup does that.
    return last_bytes(path, len(_ZEROS)) == _ZEROS and size_and_sha256(path)[1] != sha256
