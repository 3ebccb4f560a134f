"""Export of a verified log for use in other tools: events, read models, a data dictionary and file checksums."""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass, field
from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any, Final

from services.reporting.columns import canonical_json
from services.reporting.open_data import data_dictionary, table_csv, tables_to_workbook
from services.reporting.projections import ALL
from services.tools.auditing.replaying import replay_read_models
from thidua._language import both, concat
from thidua.clock import format_ms, from_ms
from thidua.deciding.log_index import recorded_event
from thidua.errors import RejectError, StopError
from thidua.log.entry import read_entry
from thidua.signing import parse_jws
from thidua.signing.base64url import encode_base64url
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from pathlib import Path

    from sqlalchemy import Table

    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot
    from thidua.audit.verified_archive import HeldFolder
    from thidua.log.entry import Entry

FORMATS: Final = ("jsonl", "csv", "xlsx", "parquet")
DEFAULT_FORMATS: Final = ("jsonl", "csv", "xlsx")
EVENTS: Final = "events.jsonl"
DICTIONARY: Final = "dictionary.csv"
SUMS: Final = "SHA256SUMS"
README: Final = "README.txt"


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


class EmptyReadModelError(StopError):
    """An error raised instead of exporting a read model that is empty although the log has events that should fill it."""

    def __init__(self, model: str, kinds: list[str]) -> None:
        super().__init__(
            concat(
                f"{model}: ",
                both("trống dù nhật ký có", "is empty though the log has"),
                f" {', '.join(kinds)}",
            )
        )


@dataclass(slots=True)
class ExportResult:
    """The result of an export: the SHA-256 of each file by name, and the reason for each empty table."""

    position: int
    files: dict[str, str] = field(default_factory=dict)
    empty: dict[str, str] = field(default_factory=dict)


def export(archive: HeldFolder, position: int, to: Path, formats: list[str]) -> ExportResult:
    """
    Export the log's entries up to the given position, and the read models built from them, to an empty folder.

    The output is deterministic. Raises :class:`FormatError`, :class:`EmptyLogError`,
    :class:`FolderInUseError` or :class:`EmptyReadModelError`.
    """
    for file_format in formats:
        if file_format not in FORMATS or (
            file_format == "parquet" and find_spec("pyarrow") is None
        ):
            raise FormatError(file_format)
    if position == 0:
        raise EmptyLogError
    if to.exists() and any(to.iterdir()):
        raise FolderInUseError(to)
    exported = ExportResult(position)
    kinds, last_ms = _write_events(archive, position, to, exported, write="jsonl" in formats)
    with replay_read_models(archive.pages, position) as read:
        tables = [(table, read.rows(table)) for model in ALL for table in model.tables]
        _check_empty_tables(read, kinds, exported)
    if "csv" in formats:
        for table, rows in tables:
            _write_file(to, f"csv/{table.name}.csv", table_csv(table, rows), exported)
    if "xlsx" in formats:
        _write_file(to, "tables.xlsx", tables_to_workbook(tables, from_ms(last_ms)), exported)
    if "parquet" in formats:
        for table, rows in tables:
            _write_file(to, f"parquet/{table.name}.parquet", _to_parquet(table, rows), exported)
    _write_file(to, DICTIONARY, data_dictionary(exported.empty), exported)
    _write_file(to, README, _readme_text(archive, exported).encode(), exported)
    sums = "".join(f"{value}  {name}\n" for name, value in sorted(exported.files.items()))
    write_whole(to / SUMS, sums.encode())
    return exported


def _write_file(to: Path, name: str, data: bytes, exported: ExportResult) -> None:
    write_whole(to / name, data)
    exported.files[name] = hashlib.sha256(data).hexdigest()


def _write_events(
    archive: HeldFolder, position: int, to: Path, exported: ExportResult, *, write: bool
) -> tuple[set[str], int]:
    """
    Read the log entries and, if the argument *write* is true, export each as a line of JSON.

    Return the types of the recorded events and the last arrival time in milliseconds.
    """
    kinds: set[str] = set()
    last_ms = 0
    digest = hashlib.sha256()
    path = to / EVENTS
    to.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f"{EVENTS}.tmp")
    with temporary.open("wb") as file:
        for at, raw in archive.entries(0, position):
            entry = read_entry(at, raw)
            last_ms = max(last_ms, entry.rx_ms)
            if entry.is_recorded:
                kinds.add(type(recorded_event(entry).data).TYPE)
            line = canonical_json(_entry_to_json(entry)).encode() + b"\n"
            digest.update(line)
            file.write(line)
    if write:
        temporary.replace(path)
        exported.files[EVENTS] = digest.hexdigest()
    else:
        temporary.unlink()
    return kinds, last_ms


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


def _check_empty_tables(read: ReadSnapshot, kinds: set[str], exported: ExportResult) -> None:
    """Record why each empty table is empty; raise :class:`EmptyReadModelError` for a read model that should have rows."""
    for model in ALL:
        empty = [table.name for table in model.tables if not read.count(table)]
        wanted = sorted(kind.TYPE for kind in model.populating_types if kind.TYPE in kinds)
        if len(empty) == len(model.tables) and wanted:
            raise EmptyReadModelError(model.name, wanted)
        why = both(
            "không sự kiện nào đến vị trí này để lại dòng ở đây",
            "no event up to this position adds a row",
        )
        exported.empty |= dict.fromkeys(empty, why)


def _to_parquet(table: Table, rows: list[Row]) -> bytes:
    arrow, parquet = import_module("pyarrow"), import_module("pyarrow.parquet")
    names = [column.name for column in table.columns]
    columns = {
        name: [
            value if value is None or isinstance(value, str | int) else canonical_json(value)
            for value in (row[name] for row in rows)
        ]
        for name in names
    }
    out = arrow.BufferOutputStream()
    parquet.write_table(arrow.Table.from_pydict(columns), out)
    return bytes(out.getvalue())


def _readme_text(archive: HeldFolder, exported: ExportResult) -> str:
    return (
        f"Sổ / log: {archive.checkpoint.origin}\n"
        f"Tính đến vị trí / as of position: {exported.position}\n"
        f"Mã xác nhận của sổ / checkpoint: {archive.checkpoint.short}\n\n"
        f"{archive.checkpoint.note}\n"
        f"{DICTIONARY}: nghĩa của từng cột / what every column means\n"
        f"{EVENTS}: mỗi dòng một mục của nhật ký / one log entry per line\n"
        f"{SUMS}: mã băm từng tệp / the hash of every file\n"
        "Thời điểm là UTC trong CSV, giờ Việt Nam trong XLSX. / Times are UTC in CSV, Vietnam time in XLSX.\n"
        "Chữ bắt đầu bằng = + - @ có thêm dấu ' trong CSV. / Text beginning with = + - @ is prefixed with ' in CSV.\n"
    )
