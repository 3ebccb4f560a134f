"""Export of a verified log for use in other tools: what is in force, events, read models, a dictionary and checksums."""

import hashlib
import json
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

lazy from sqlalchemy import Table

from services.reporting.engine.columns import DESCRIPTION_KEY, canonical_json
from services.reporting.read_models.current_tables import read_current_tables
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.log.search_queries import published_rows
from services.reporting.read_models.open_data import (
    CURRENT,
    all_tables,
    data_dictionary,
    table_csv,
    tables_to_workbook,
)
from services.tools.auditing.masking import replay_masked
from thidua.clock import format_ms
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.log.entry import Entry, read_entry
from thidua.signing import parse_jws
from thidua.signing.base64url import encode_base64url
from thidua.temporary import temporary_folder
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.engine.withholding import TextMask
lazy from thidua.audit.verified_archive import HeldFolder

type _Tables = list[tuple[Table, list[Row]]]

FORMATS: Final = ("jsonl", "csv", "xlsx", "parquet")
DEFAULT_FORMATS: Final = ("jsonl", "csv", "xlsx")
EVENTS: Final = "events.jsonl"
DICTIONARY: Final = "dictionary.csv"
SUMS: Final = "SHA256SUMS"
README: Final = "README.txt"
WORKBOOK: Final = "tables.xlsx"
_NO_ROWS: Final = both(
    "không sự kiện nào đến vị trí này để lại dòng ở đây", "no event up to this position adds a row"
)


class FormatError(RejectError):
    """The error raised if an export format is unknown or its library is not installed."""

    def __init__(self, given: str) -> None:
        why = (
            both("cần cài pyarrow; gói này không kèm theo", "needs pyarrow, which is not installed")
            if given == "parquet"
            else concat(both("không có dạng này", "no such format"), f"; {', '.join(FORMATS)}")
        )
        super().__init__(concat(f"{given}: ", why))


class FolderInUseError(RejectError):
    """The error raised if the export folder is not empty."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            concat(
                f"{path}: ", both("không trống, không ghi đè", "is not empty, nothing was written")
            )
        )


class EmptyLogError(RejectError):
    """The error raised if the log had no entries at the requested time, so there is nothing to export."""

    def __init__(self) -> None:
        super().__init__(both("chưa có mục nào đến lúc đó", "no entry had arrived by then"))


@dataclass(slots=True)
class ExportResult:
    """The result of an export: the SHA-256 of each file by name, and the reason for each empty table."""

    position: int
    files: dict[str, str] = field(default_factory=dict)
    empty: dict[str, str] = field(default_factory=dict)


def export(archive: HeldFolder, position: int, to: Path, formats: list[str]) -> ExportResult:
    """
    Export the log's entries up to the given position, and the read models built from them, to an empty folder.

    The output is deterministic, and has no withheld text. A failure leaves no file behind. Raises
    :class:`FormatError`, :class:`EmptyLogError` or :class:`FolderInUseError`.
    """
    for file_format in formats:
        if file_format not in FORMATS or (
            file_format == "parquet" and find_spec("pyarrow") is None
        ):
            raise FormatError(file_format)
    if position == 0:
        raise EmptyLogError
    if exists(to) and any(to.iterdir()):
        raise FolderInUseError(to)
    exported = ExportResult(position)
    with _filling(to) as folder, replay_masked(archive, position) as read:

        def write(name: str, parts: Iterable[bytes]) -> None:
            exported.files[name] = _write_file(folder / name, parts)

        current = read_current_tables(read)
        exported.empty = {
            table.name: _NO_ROWS for table, rows in _history(read) if next(rows, None) is None
        }
        if "jsonl" in formats:
            write(EVENTS, _event_lines(archive, position, read.mask))
        for name, content in _table_files(read, current, formats):
            write(name, [content])
        write(DICTIONARY, [data_dictionary(exported.empty, [table for table, _ in current])])
        write(README, [_readme_text(archive, exported).encode()])
        sums = (f"{value}  {name}\n".encode() for name, value in sorted(exported.files.items()))
        _write_file(folder / SUMS, sums)
    return exported


@contextmanager
def _filling(to: Path) -> Iterator[Path]:
    """Yield a folder whose content moves into *to* if the block succeeds. Otherwise remove all that was created."""
    created = [folder for folder in (to, *to.parents) if not exists(folder)]
    try:
        to.mkdir(parents=True, exist_ok=True)
        # It lies inside, because the folder may be a mount point, or the only one that the user can write.
        with TemporaryDirectory(prefix="unfinished-", dir=to) as name:
            yield Path(name)
            for path in sorted(Path(name).iterdir()):
                path.rename(to / path.name)
    except BaseException:
        for folder in created:
            with suppress(OSError):
                folder.rmdir()
        raise


def _write_file(path: Path, parts: Iterable[bytes]) -> str:
    """Write a file, and return its SHA-256."""
    digest = hashlib.sha256()
    path.parent.mkdir(exist_ok=True)
    with path.open("wb") as file:
        for part in parts:
            digest.update(part)
            file.write(part)
    return digest.hexdigest()


def _history(read: ReadSnapshot) -> Iterator[tuple[Table, Iterator[Row]]]:
    """Yield every table with its rows. They are read again for each format, because all would not fit into memory."""
    return ((table, published_rows(read, table)) for _, table in all_tables())


def _table_files(
    read: ReadSnapshot, current: _Tables, formats: list[str]
) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of each file of tables."""
    if "csv" in formats:
        for folder, tables in ((CURRENT, current), ("csv", _history(read))):
            for table, rows in tables:
                yield f"{folder}/{table.name}.csv", table_csv(table, rows)
    if "xlsx" in formats:
        created = last_arrival_time(read)
        yield f"{CURRENT}/{WORKBOOK}", tables_to_workbook(current, created)
        with TemporaryDirectory(prefix="thidua-export-", dir=temporary_folder()) as scratch:
            yield WORKBOOK, tables_to_workbook(_history(read), created, Path(scratch))
    if "parquet" in formats:
        for table, rows in current:
            yield f"{CURRENT}/{table.name}.parquet", _to_typed_parquet(table, rows)
        for table, scanned in _history(read):
            yield f"parquet/{table.name}.parquet", _to_parquet(table, list(scanned))


def _event_lines(archive: HeldFolder, position: int, mask: TextMask) -> Iterator[bytes]:
    for at, raw in archive.entries(0, position):
        record = _entry_to_json(read_entry(at, raw))
        if mask:
            record = _masked(record, mask)
        yield canonical_json(record).encode() + b"\n"


def _entry_to_json(entry: Entry) -> dict[str, Any]:
    record: dict[str, Any] = {
        "position": entry.position,
        "entry_hash": encode_base64url(hashlib.sha256(entry.raw).digest()),
        "rx": format_ms(entry.rx_ms),
        "by": entry.by,
        "outcome": "recorded" if entry.is_recorded else "refused",
    }
    if entry.refused is not None:
        record["refused"] = dict(entry.refused)
    if entry.jws is not None:
        parsed = parse_jws(entry.jws)
        record |= {"hash": parsed.hash, "kid": parsed.kid, "event": json.loads(parsed.payload)}
    if entry.said is not None:
        record |= {"hash": entry.said["hash"], "said": dict(entry.said)}
    return record


def _masked(record: dict[str, Any], mask: TextMask) -> dict[str, Any]:
    """Hide the withheld text of an entry's event and of its refusal, and mark the entry as the feed does."""
    if "event" not in record:
        return record
    event, position = record["event"], record["position"]
    masked = {**record, "event": mask.mask_payload(event, position)}
    if "refused" in record:
        unit = event["data"].get("unit")
        masked["refused"] = mask.apply(record["refused"], event["subject"], unit, position)
    if masked == record:
        return record
    return {**masked, "withheld": True}


def _to_parquet(table: Table, rows: list[Row]) -> bytes:
    names = [column.name for column in table.columns]
    columns = {
        name: [
            value if value is None or isinstance(value, str | int) else canonical_json(value)
            for value in (row[name] for row in rows)
        ]
        for name in names
    }
    return _parquet_file(columns)


def _to_typed_parquet(table: Table, rows: list[Row]) -> bytes:
    """Return a table whose columns have the same types in every export, even without rows."""
    arrow = import_module("pyarrow")
    types: dict[str, tuple[Any, Callable[[Any], object]]] = {
        "number": (arrow.int64(), int),
        "points": (arrow.decimal128(21, 6), Decimal),
        "day": (arrow.date32(), date.fromisoformat),
        "flag": (arrow.bool_(), bool),
    }
    columns = {}
    for column in table.columns:
        kind, convert = types.get(column.info[DESCRIPTION_KEY].kind, (arrow.string(), str))
        values = (row[column.name] for row in rows)
        typed = [None if value is None else convert(value) for value in values]
        columns[column.name] = arrow.array(typed, kind)
    return _parquet_file(columns)


def _parquet_file(columns: dict[str, Any]) -> bytes:
    arrow, parquet = import_module("pyarrow"), import_module("pyarrow.parquet")
    out = arrow.BufferOutputStream()
    parquet.write_table(arrow.Table.from_pydict(columns), out)
    return bytes(out.getvalue())


def _readme_text(archive: HeldFolder, exported: ExportResult) -> str:
    return (
        f"Sổ / log: {archive.checkpoint.origin}\n"
        f"Tính đến vị trí / as of position: {exported.position}\n"
        f"Mã xác nhận của sổ / checkpoint: {archive.checkpoint.short}\n\n"
        f"{archive.checkpoint.note}\n"
        f"{CURRENT}/: số liệu hiện hành, dùng để cộng và vẽ biểu đồ / what is in force, for sums and charts\n"
        "Các bảng khác có cả nội dung đã bị thay thế; không cộng trực tiếp. / The other tables also hold what was replaced; do not sum them.\n"
        f"{DICTIONARY}: nghĩa của từng cột / what every column means\n"
        f"{EVENTS}: mỗi dòng một mục của nhật ký / one log entry per line\n"
        f"{SUMS}: mã băm từng tệp / the hash of every file\n"
        "Ngày tính theo giờ Việt Nam. Thời điểm là UTC trong CSV, giờ Việt Nam trong XLSX. / Days are Vietnam's. Times are UTC in CSV, Vietnam time in XLSX.\n"
        "Chữ bắt đầu bằng = + - @ có thêm dấu ' trong CSV. / Text beginning with = + - @ is prefixed with ' in CSV.\n"
    )
