"""
The projector, which applies log entries to the read models in order and exactly once.

Rows and log position are committed in one transaction, and the stored position determines where reading
resumes. The position is updated only if it still has the expected value. A competing replica, or one left
over from before a rebuild, therefore fails to commit and resumes from the stored state.
"""

import threading
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

import structlog
from sqlalchemy.exc import DBAPIError, OperationalError
lazy from sqlalchemy import Connection, Engine

from services.reporting.engine.database import (
    FencedError,
    Generation,
    advance_position,
    all_generations,
    create_bookkeeping_tables,
    create_generation,
    create_missing_indexes,
    drop_generation,
    live_generation,
    lock_generations,
    write_transaction,
)
from services.reporting.engine.projected_entry import UnprojectableError, read_batch
from services.reporting.engine.projection import Projection, ProjectionPlan
from services.reporting.engine.rows import BufferedRows
from services.reporting.projector.rebuild import switch_generation
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.parked import park_entries, parked
from thidua.errors import LogCorruptError, RetryError, StopError
from thidua_server.service.store_faults import StoreFault, StoreRefusedError, fault_of

log = structlog.get_logger(__name__)

MAX_PARKED_ENTRIES = 50


class DatabaseUnavailableError(RetryError):
    """An error raised when the database is unreachable, busy or read-only."""

    def __init__(self, cause: str) -> None:
        super().__init__(f"the read models cannot be written now: {cause}")


class TooManySkippedEntriesError(StopError):
    """An error raised when so many log entries cannot be applied to the read models that the cause must be systematic."""

    remedy = "Read the table of parked entries, correct the projection, and start again."

    def __init__(self, parked_now: int, last: int) -> None:
        super().__init__(f"{parked_now} entries are parked, the last at position {last}")
        self.parked = parked_now


class Projector:
    """
    The writer that keeps all read models of one database at the same log position.

    Call ``start`` once, then ``apply`` with entries in order. ``position`` is the last committed position.
    Only an excerpt of the log may leave entries out.
    """

    def __init__(
        self,
        engine: Engine,
        projections: Iterable[Projection] = ALL,
        *,
        most_parked: int = MAX_PARKED_ENTRIES,
        is_excerpt: bool = False,
    ) -> None:
        self.engine = engine
        self.plan = ProjectionPlan(projections)
        self.most_parked = most_parked
        self._is_excerpt = is_excerpt
        self._generation: Generation | None = None
        self._rows: BufferedRows | None = None
        self._position = 0
        self._log_end = 0
        self._has_live_tables = False
        self._lock = threading.Lock()

    @property
    def position(self) -> int:
        """The last log position whose changes are committed to the read models."""
        return self._position

    @property
    def generation(self) -> Generation:
        """The generation (set of read-model tables) that this projector writes to."""
        if self._generation is None:
            msg = "the projector was not started"
            raise RuntimeError(msg)
        return self._generation

    @property
    def is_replacing_live_tables(self) -> bool:
        """Whether readers use other tables while this projector builds its own."""
        return self._has_live_tables and self.generation.state == "building"

    def start(self, log_end: int = 0) -> int:
        """
        Select the generation (set of read-model tables) to write to, and return the log position that it has reached.

        If the live tables were built by other versions of the projections, start a new generation alongside
        them. The new one goes live as soon as it has caught up. The very first goes live at the position
        *log_end*, so that nobody takes an earlier state for the current one.
        """
        self._log_end = max(self._log_end, log_end)
        create_bookkeeping_tables(self.engine)
        with write_transaction(self.engine) as connection:
            lock_generations(connection)
            chosen = self._select_table_generation(connection)
            # A generation that was built before this start may already have caught up.
            if chosen.state == "building" and self._activate_tables_if_caught_up(
                connection, chosen, chosen.position
            ):
                chosen = self._select_table_generation(connection)
                log.info("read_models_switched", generation=chosen.number)
            self._has_live_tables = live_generation(connection) is not None
            create_missing_indexes(connection, chosen)
            self._switch_to_table_generation(chosen)
        return self._position

    def apply(self, entries: Sequence[tuple[int, bytes]]) -> None:
        """
        Apply log entries to the read models in order and advance the stored log position, in one transaction.

        Entries at or before the current position are skipped. Raise ``FencedError`` if another replica has
        advanced the position; the projector then resumes from that replica's position.
        """
        with self._lock:
            after = self._position
            new_entries = [(position, raw) for position, raw in entries if position > after]
            if not new_entries:
                return
            if not self._is_excerpt and [position for position, _ in new_entries] != list(
                range(after + 1, after + 1 + len(new_entries))
            ):
                raise LogCorruptError(after + 1, "the next entry", f"position {new_entries[0][0]}")
            try:
                self._apply_or_resync(new_entries)
            except OperationalError as error:
                raise DatabaseUnavailableError(str(error.orig)) from error
            except DBAPIError as error:
                if fault_of(error) is StoreFault.TABLES:
                    raise StoreRefusedError("PostgreSQL", StoreFault.TABLES) from error
                raise

    def _apply_or_resync(self, entries: Sequence[tuple[int, bytes]]) -> None:
        try:
            self._apply_entries(entries)
        except FencedError:
            self.start()
            raise

    def _apply_entries(self, entries: Sequence[tuple[int, bytes]]) -> None:
        left_out: dict[int, str] = {}
        went_live = False
        while True:
            try:
                went_live = self._write_batch(entries, left_out)
                break
            except UnprojectableError as error:
                left_out[error.position] = error.reason
                log.error("entry_parked", position=error.position, reason=error.reason)  # noqa: TRY400 - a traceback could contain event data
        self._position = entries[-1][0]
        if went_live:
            log.info("read_models_switched", generation=self.generation.number)
            self.start()

    def _write_batch(self, entries: Sequence[tuple[int, bytes]], left_out: dict[int, str]) -> bool:
        generation, rows = self.generation, self._rows
        assert rows is not None  # noqa: S101 - set with the generation
        last = entries[-1][0]
        try:
            with write_transaction(self.engine, durable=False) as connection:
                rows.use_connection(connection)
                # Do this first, so that a second replica blocks here instead of on row locks.
                advance_position(connection, generation, self._position, last)
                self.plan.project_batch(read_batch(entries, left_out), rows)
                if left_out:
                    park_entries(rows, left_out)
                    self._check_skipped_entry_limit(rows, max(left_out))
                rows.flush()
                return generation.state == "building" and self._activate_tables_if_caught_up(
                    connection, generation, last
                )
        except BaseException:
            rows.clear_cache()
            raise

    def _check_skipped_entry_limit(self, rows: BufferedRows, last: int) -> None:
        count = len(rows.where(parked))
        if count > self.most_parked:
            raise TooManySkippedEntriesError(count, last)

    def _activate_tables_if_caught_up(
        self, connection: Connection, generation: Generation, last: int
    ) -> bool:
        live = live_generation(connection)
        if last < (self._log_end if live is None else live.position):
            return False
        switch_generation(connection, generation)
        return True

    def _select_table_generation(self, connection: Connection) -> Generation:
        version = self.plan.version
        existing = all_generations(connection)
        live = next((g for g in existing if g.state == "live"), None)
        if live is not None and live.version == version:
            return live
        for old in existing:
            if old.state == "building" and old.version == version:
                return old
            if old.state == "building":
                drop_generation(connection, old)
        if live is None and not self._log_end:
            return create_generation(connection, "live", version)
        new = create_generation(connection, "building", version)
        if live is not None:
            log.info("read_models_rebuild", generation=new.number, live=live.number)
        return new

    def _switch_to_table_generation(self, generation: Generation) -> None:
        self._generation = generation
        self._rows = BufferedRows(generation.number, self.plan.tables)
        self._position = generation.position


@dataclass(slots=True)
class Backlog:
    """
    The log entries that the read models still had to process when the projector started.

    Web pages are out of date until these are processed. Building a new set of read-model tables does not
    count as a backlog, because readers still use the live set.
    """

    projector: Projector
    until: int = 0

    @property
    def status_message(self) -> str | None:
        """
        A message that states how many of the entries present at startup the read models still lack.

        It is ``None`` once the read models have caught up.
        """
        position = self.projector.position
        if position >= self.until or self.projector.is_replacing_live_tables:
            return None
        return f"the read models have followed to position {position} of {self.until}"
