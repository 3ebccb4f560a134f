"""
The vault's database, which stores personal data while there is a legal basis and then deletes it completely.

A record of each erasure remains, but it identifies nobody: it holds a random ``ref`` and a hash that is
already public.
"""

import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from datetime import date
from pathlib import Path
from typing import Any, Final

from sqlalchemy import (
    Column,
    Connection,
    Engine,
    Integer,
    MetaData,
    Table,
    Text,
    create_engine,
    delete,
    event,
    insert,
    select,
    update,
)
from sqlalchemy.exc import ArgumentError, SQLAlchemyError

from services.common.database_url import POSTGRES_TIMEOUTS, parse_database_url
from thidua.client.personal_data import DisclosedRow
from thidua.errors import RejectError, RetryError
from thidua.file_presence import exists
from thidua.language import both, concat

_TABLES: Final = MetaData()
_TEXT_COLUMNS: Final = (
    "unit",
    "subject",
    "field",
    "salt",
    "value",
    "commitment",
    "basis",
    "keep_until",
)
_rows: Final = Table(
    "vault",
    _TABLES,
    Column("ref", Text, primary_key=True),
    *(Column(name, Text, nullable=False) for name in _TEXT_COLUMNS),
)
_erasures: Final = Table(
    "erasure",
    _TABLES,
    Column("ref", Text, primary_key=True),
    *(
        Column(name, Text, nullable=False)
        for name in ("unit", "subject", "commitment", "ground", "basis")
    ),
    Column("position", Integer),
)


class VaultUnavailableError(RetryError):
    """The error raised if the vault's database is unreachable or invalid."""

    remedy = "Xem THIDUA_VAULT_URL. / See THIDUA_VAULT_URL; nothing was changed."

    def __init__(self, reason: str) -> None:
        super().__init__(
            concat(
                both("kho dữ liệu cá nhân không trả lời", "the vault does not answer"), ": ", reason
            )
        )


class NotInVaultError(RejectError):
    """The error raised if the vault has no row with the given ``ref``."""

    remedy = "Xem thidua vault list. / See thidua vault list."

    def __init__(self, ref: str) -> None:
        super().__init__(
            concat(
                f"{ref}: ",
                both("kho không có, hoặc đã xóa", "no such row in the vault, or it was erased"),
            )
        )


class DuplicateReferenceError(RejectError):
    """The error raised if a ``ref`` is already used for different content, or belonged to an erased row."""

    remedy = both(
        "Đơn vị lập cam kết mới với ref mới.", "The unit must make a new commitment with a new ref."
    )

    def __init__(self, ref: str) -> None:
        super().__init__(
            concat(
                f"{ref}: ",
                both(
                    "đã dùng cho nội dung khác, hoặc đã xóa",
                    "already used for other content, or erased",
                ),
            )
        )


class VaultInUseError(RejectError):
    """The error raised on an attempt to restore a backup into a vault that is not empty."""

    def __init__(self) -> None:
        super().__init__(both("kho không trống", "the vault is not empty; nothing was changed"))


class RetentionNotOverError(RejectError):
    """The error raised on an attempt to erase a row on the ground that it has expired, when it has not expired yet."""

    remedy = both(
        "Xóa vì lý do khác thì ghi đúng lý do.",
        "To erase it for another reason, give that reason as the ground.",
    )

    def __init__(self, ref: str, until: str) -> None:
        super().__init__(
            concat(
                f"{ref}: ",
                both(f"còn thời hạn lưu đến hết ngày {until}", f"kept until the end of {until}"),
            )
        )


class RetentionOverError(RejectError):
    """The error raised on an attempt to read a row after the last day on which it may be stored."""

    remedy = both(
        "Hãy xóa bằng thidua vault erase với --ground retention-over.",
        "Erase it with thidua vault erase and --ground retention-over.",
    )

    def __init__(self, ref: str, until: date) -> None:
        ended = both(f"đã hết thời hạn lưu ngày {until}", f"its retention ended on {until}")
        super().__init__(concat(f"{ref}: ", ended))


@dataclass(frozen=True, slots=True)
class Erasure:
    """
    The record that a row of personal data was erased.

    The field ``position`` is the log position of the event that records the erasure, or ``None`` until that
    is known.
    """

    ref: str
    unit: str
    subject: str
    commitment: str
    ground: str
    basis: str
    position: int | None = None

    def to_event_data(self) -> dict[str, Any]:
        """Return the data of the ``thidua.units.personal-data-erased.v1`` event for this erasure."""
        fields = {name: getattr(self, name) for name in ("unit", "commitment", "ground", "basis")}
        return {**fields, "cycle": self.subject} if "/" in self.subject else fields


class Vault:
    """
    The personal data store in the SQLite or PostgreSQL database at *url*; its tables are created on first use.

    Each call is one transaction. Database errors raise :class:`VaultUnavailableError` without the database's
    own message, which might contain personal data.
    """

    def __init__(self, url: str) -> None:
        with _convert_database_errors():
            self._engine = _create_engine(url)
            with self._engine.begin() as connection:
                _TABLES.create_all(connection)

    def close(self) -> None:
        """Close the database connections."""
        self._engine.dispose()

    def put(self, row: DisclosedRow) -> bool:
        """Store a row and return whether it is new; raise :class:`DuplicateReferenceError` if its ``ref`` is used for other content."""
        with self._transaction() as connection:
            existing = _find_row(connection, row.ref)
            if (existing is not None and existing != row) or _find_erasure(
                connection, row.ref
            ) is not None:
                raise DuplicateReferenceError(row.ref)
            if existing is None:
                connection.execute(insert(_rows).values(**row.model_dump(mode="json")))
        return existing is None

    def get(self, ref: str) -> DisclosedRow:
        """Return the row with the given *ref*; raise :class:`NotInVaultError` if there is none."""
        with self._transaction() as connection:
            row_data = _find_row(connection, ref)
        if row_data is None:
            raise NotInVaultError(ref)
        return row_data

    def get_unexpired(self, ref: str, today: date) -> DisclosedRow:
        """Return a row that may be shown to somebody; raise :class:`RetentionOverError` after its last day."""
        row = self.get(ref)
        if today > row.keep_until:
            raise RetentionOverError(ref, row.keep_until)
        return row

    def stored_rows(self) -> list[DisclosedRow]:
        """Return all stored rows, ordered by unit and subject."""
        query = select(_rows).order_by(_rows.c.unit, _rows.c.subject, _rows.c.ref)
        with self._transaction() as connection:
            return [_parse_row(row) for row in connection.execute(query).mappings()]

    def last_days(self) -> dict[str, date]:
        """Return the last day of each stored row by its ``ref``, without reading any personal data."""
        with self._transaction() as connection:
            rows = connection.execute(select(_rows.c.ref, _rows.c.keep_until))
            return {ref: date.fromisoformat(day) for ref, day in rows}

    def erase_expired(self, today: date) -> list[Erasure]:
        """Delete the rows whose last day is over, on the basis that set that day. The log does not learn of it."""
        expired = [ref for ref, day in self.last_days().items() if day < today]
        return [
            self.erase(ref, ground="retention-over", basis=self.get(ref).basis, today=today)
            for ref in expired
        ]

    def erasure_records(self) -> list[Erasure]:
        """Return the records of all erased rows, ordered by unit and subject."""
        query = select(_erasures).order_by(_erasures.c.unit, _erasures.c.subject, _erasures.c.ref)
        with self._transaction() as connection:
            return [Erasure(**row) for row in connection.execute(query).mappings()]

    def erase(self, ref: str, *, ground: str, basis: str, today: date) -> Erasure:
        """
        Permanently delete a row of personal data and return the record of its erasure.

        If the row is already erased, return the existing record. Raise :class:`NotInVaultError` if the row is
        unknown. Raise :class:`RetentionNotOverError` if the stated reason is ``retention-over`` but the
        retention period has not ended.
        """
        with self._transaction() as connection:
            erasure = _find_erasure(connection, ref)
            if erasure is None:
                row = _find_row(connection, ref)
                if row is None:
                    raise NotInVaultError(ref)
                if ground == "retention-over" and today <= row.keep_until:
                    raise RetentionNotOverError(ref, str(row.keep_until))
                erasure = Erasure(ref, row.unit, row.subject, row.commitment, ground, basis)
                connection.execute(insert(_erasures).values(asdict(erasure)))
                connection.execute(delete(_rows).where(_rows.c.ref == ref))
        with _convert_database_errors():
            # Also purge if the row was already erased, because the earlier purge may not have run.
            self._purge_deleted_rows()
        return erasure

    def restore(self, rows: Iterable[DisclosedRow], erased: Iterable[Erasure]) -> None:
        """Insert the rows and erasure records of a backup; raise :class:`VaultInUseError` if the vault is not empty."""
        with self._transaction() as connection:
            for table in (_rows, _erasures):
                if connection.execute(select(table.c.ref).limit(1)).first() is not None:
                    raise VaultInUseError
            for row in rows:
                connection.execute(insert(_rows).values(**row.model_dump(mode="json")))
            for erasure in erased:
                connection.execute(insert(_erasures).values(asdict(erasure)))

    def set_erasure_position(self, ref: str, position: int) -> None:
        """Store the position of the log entry that records the erasure of the row *ref*."""
        with self._transaction() as connection:
            statement = update(_erasures).where(_erasures.c.ref == ref)
            connection.execute(statement.values(position=position))

    @contextmanager
    def _transaction(self) -> Iterator[Connection]:
        with _convert_database_errors(), self._engine.begin() as connection:
            yield connection

    def _purge_deleted_rows(self) -> None:
        """Make PostgreSQL rewrite the table, because a deleted row otherwise stays on disk until it is overwritten."""
        if self._engine.dialect.name == "postgresql":
            with self._engine.connect() as connection:
                autocommit = connection.execution_options(isolation_level="AUTOCOMMIT")
                autocommit.exec_driver_sql("VACUUM (FULL) vault")


def is_vault_absent(url: str) -> bool:
    """Return whether the vault is a file that does not exist, which opening it would create."""
    address = parse_database_url(url)
    return address.get_backend_name() == "sqlite" and not exists(Path(address.database or ""))


def _find_row(connection: Connection, ref: str) -> DisclosedRow | None:
    row_data = connection.execute(select(_rows).where(_rows.c.ref == ref)).mappings().one_or_none()
    return None if row_data is None else _parse_row(row_data)


def _parse_row(row_data: Mapping[Any, Any]) -> DisclosedRow:
    return DisclosedRow.model_validate(
        {**row_data, "keep_until": date.fromisoformat(row_data["keep_until"])}
    )


def _find_erasure(connection: Connection, ref: str) -> Erasure | None:
    query = select(_erasures).where(_erasures.c.ref == ref)
    row_data = connection.execute(query).mappings().one_or_none()
    return None if row_data is None else Erasure(**row_data)


@contextmanager
def _convert_database_errors() -> Iterator[None]:
    """Convert database errors into :class:`VaultUnavailableError`, dropping messages that might contain personal data."""
    try:
        yield
    except (SQLAlchemyError, ArgumentError, OSError) as error:
        raise VaultUnavailableError(type(error).__name__) from None


def _create_engine(url: str) -> Engine:
    parsed = parse_database_url(url)
    if parsed.get_backend_name() == "postgresql":
        return create_engine(parsed, hide_parameters=True, connect_args=POSTGRES_TIMEOUTS)
    if parsed.get_backend_name() != "sqlite":
        raise ArgumentError(parsed.get_backend_name())
    path = Path(parsed.database or "")
    # Create the file here, because SQLite would create it world-readable.
    os.close(os.open(path, os.O_RDWR | os.O_CREAT, 0o600))
    engine = create_engine(parsed.set(drivername="sqlite"), hide_parameters=True)
    event.listen(engine, "connect", _configure_sqlite)
    event.listen(engine, "begin", lambda connection: connection.exec_driver_sql("BEGIN IMMEDIATE"))
    return engine


def _configure_sqlite(connection: Any, _: object) -> None:
    connection.isolation_level = None
    # A write-ahead log would retain deleted data; secure_delete overwrites it with zeros in the file.
    for pragma in (
        "journal_mode=DELETE",
        "secure_delete=ON",
        "synchronous=FULL",
        "temp_store=MEMORY",
    ):
        connection.execute(f"PRAGMA {pragma}")
