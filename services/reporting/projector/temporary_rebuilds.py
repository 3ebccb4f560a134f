"""Temporary rebuilds of the read models from the log, used to check that the live read models have the same content."""

import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import IO, Final

from sqlalchemy.exc import OperationalError
lazy from sqlalchemy import Engine

from services.reporting.engine.columns import APPEND_ONLY
from services.reporting.engine.database import (
    create_bookkeeping_tables,
    create_generation,
    open_engine,
    sqlite_url,
    write_transaction,
)
from services.reporting.engine.projected_entry import (
    ProjectedEntry,
    UnprojectableError,
    to_projected_entry,
)
from services.reporting.engine.projection import ProjectionPlan
from services.reporting.engine.rows import BufferedRows
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.fingerprint import (
    RowDigests,
    fingerprints_of_snapshot,
    projection_versions,
)
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.parked import park_entries
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.errors import LogCorruptError, RejectError
from thidua.log import Entry, read_entry
from thidua.temporary import TemporaryFileError, temporary_folder
lazy from services.reporting.projector.rebuild import PageReader
lazy from thidua.audit.workers import Rebuild
lazy from thidua.deciding.log_index import Opened

BATCH_SIZE: Final = 500
"""The maximum number of entries per transaction."""


@contextmanager
def temporary_rebuild() -> Iterator[Rebuild]:
    """Yield a :class:`TemporaryReadModels` backed by temporary files, which are deleted on exit."""
    with ExitStack() as stack:
        with _report_full_disk():
            folder = Path(
                stack.enter_context(TemporaryDirectory(prefix="thidua-", dir=temporary_folder()))
            )
            engine = open_engine(sqlite_url(folder / "rebuilt.sqlite3"))
            stack.callback(engine.dispose)
            overflow = stack.enter_context((folder / "digests").open("w+b"))
            rebuild = TemporaryReadModels(engine, overflow)
        yield rebuild


@contextmanager
def _report_full_disk() -> Iterator[None]:
    try:
        yield
    except OperationalError as error:
        raise TemporaryFileError(error.orig) from None
    except (OSError, sqlite3.OperationalError) as error:
        raise TemporaryFileError(error) from None


class TemporaryReadModels:
    """
    A temporary set of read models, built from entries that are supplied in log order.

    For append-only tables, only row digests are kept; on a long log they move to the file *overflow*.
    """

    def __init__(self, engine: Engine, overflow: IO[bytes] | None = None) -> None:
        self._engine = engine
        self._plan = ProjectionPlan(ALL)
        create_bookkeeping_tables(engine)
        with write_transaction(engine) as connection:
            generation = create_generation(connection, "live", self._plan.version)
        self._digests = {
            table.name: RowDigests(table, overflow=overflow)
            for table in self._plan.tables
            if table.info[APPEND_ONLY]
        }
        elsewhere = {name: digests.add for name, digests in self._digests.items()}
        self._rows = BufferedRows(generation.number, self._plan.tables, elsewhere)
        self._batch: list[ProjectedEntry] = []
        self._skipped: dict[int, str] = {}
        self.versions = projection_versions()

    def take(self, entry: Entry, opened: Opened | None = None) -> None:
        """Add the next log entry. A caller that has already parsed its event can pass that as the argument *opened*."""
        try:
            self._batch.append(to_projected_entry(entry, opened))
        except (RejectError, EnvelopeError, FormError) as error:
            self._skipped[entry.position] = UnprojectableError(entry.position, error).reason
        if len(self._batch) >= BATCH_SIZE:
            self._flush_batch()

    def prints(self) -> dict[str, str]:
        """Return the content hash (fingerprint) of each read model, covering the log entries added so far."""
        self._flush_batch()
        with read_snapshot(self._engine) as read:
            return fingerprints_of_snapshot(read, elsewhere=self._digests)

    def _flush_batch(self) -> None:
        while self._batch or self._skipped:
            try:
                with _report_full_disk():
                    self._write_batch()
            except UnprojectableError as error:
                self._skipped[error.position] = error.reason
            else:
                self._batch.clear()
                self._skipped.clear()

    def _write_batch(self) -> None:
        rows = self._rows
        try:
            with write_transaction(self._engine, durable=False) as connection:
                rows.use_connection(connection)
                park_entries(rows, self._skipped)
                projectable = [
                    entry for entry in self._batch if entry.position not in self._skipped
                ]
                self._plan.project_batch(projectable, rows)
                rows.flush()
        except BaseException:
            rows.clear_cache()
            raise


def fingerprints_at_position(pages: PageReader, position: int) -> dict[str, str]:
    """
    Rebuild the read models up to a log position, and return the content hash (fingerprint) of each.

    The argument *pages* supplies the log entries. Raise ``LogCorruptError`` if it ends before that position.
    Errors from parsing a malformed entry propagate.
    """
    with temporary_rebuild() as rebuild:
        after = 0
        while after < position:
            page = pages(after, min(BATCH_SIZE, position - after))
            if not page:
                raise LogCorruptError(after + 1, "an entry")
            for after, raw in page:
                entry = read_entry(after, raw)
                rebuild.take(entry)
        return dict(rebuild.prints())


def fingerprints_of_log(entries: Sequence[Entry]) -> dict[str, str]:
    """Build the read models from exactly the given log entries, and return the content hash (fingerprint) of each."""
    with temporary_rebuild() as rebuild:
        for entry in entries:
            rebuild.take(entry)
        return dict(rebuild.prints())
