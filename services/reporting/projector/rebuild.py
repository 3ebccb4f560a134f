"""
Rebuilding of all read models alongside the live ones, followed by an atomic switch.

The previous generation is kept for rollback, and older ones are dropped. Readers never see an empty or
half-built table, because they look up the live generation once per request.
"""

import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

from sqlalchemy import Connection, Engine, select, update

from services.reporting.engine.database import (
    Generation,
    advance_position,
    all_generations,
    create_bookkeeping_tables,
    create_generation,
    drop_generation,
    generations,
    live_generation,
    lock_generations,
    read_transaction,
    table_in_generation,
    write_transaction,
)
from services.reporting.engine.projected_entry import UnprojectableError, read_batch
from services.reporting.engine.projection import Projection, ProjectionPlan
from services.reporting.engine.rows import BufferedRows
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.parked import park_entries, parked
from thidua.errors import LogCorruptError, StopError
from thidua.language import both

PageReader = Callable[[int, int], Sequence[tuple[int, bytes]]]
"""A function ``pages(after, most)`` that returns up to *most* (position, entry) pairs after position *after*."""

BATCH_SIZE = 1000
"""The maximum number of entries per transaction."""


class NoPreviousGenerationError(StopError):
    """An error raised when there is no previous set of read-model tables to roll back to."""

    remedy = both(
        "Số liệu vẫn như trước. Nếu đang quay về bản cũ, hãy làm tiếp bước sau.",
        "The read models are unchanged. If you are returning to an earlier release, continue with the next step.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "không có số liệu cũ nào cần dùng lại",
                "no earlier generation is kept, so there is nothing to undo",
            )
        )


@dataclass(frozen=True, slots=True)
class RebuildResult:
    """The result of a rebuild: the generation number, the log position reached, and the duration."""

    generation: int
    position: int
    seconds: float

    @property
    def entries_per_second(self) -> int:
        """The number of entries projected per second."""
        return round(self.position / self.seconds) if self.seconds else 0


def switch_generation(connection: Connection, new: Generation) -> None:
    """
    Switch readers to a new set of read-model tables, within the current transaction.

    The previous set is kept for rollback, and older sets are dropped.
    """
    lock_generations(connection)
    for old in all_generations(connection):
        if old.state == "kept":
            drop_generation(connection, old)
        elif old.state == "live":
            _set_generation_state(connection, old.number, "kept")
    _set_generation_state(connection, new.number, "live")


def rebuild(
    engine: Engine, pages: PageReader, projections: Iterable[Projection] = ALL
) -> RebuildResult:
    """
    Build a new set of read-model tables from the start of the log, and switch readers to it once it has caught up.

    An entry that cannot be projected aborts the rebuild, and the live tables stay in use. The exception is an
    entry that the live tables have skipped (parked) too.
    """
    create_bookkeeping_tables(engine)
    plan = ProjectionPlan(projections)
    began = time.perf_counter()
    with write_transaction(engine) as connection:
        lock_generations(connection)
        new = create_generation(connection, "building", plan.version)
    try:
        position = _build_and_activate_generation(engine, pages, plan, new)
    except BaseException:
        with write_transaction(engine) as connection:
            lock_generations(connection)
            drop_generation(connection, new)
        raise
    return RebuildResult(new.number, position, time.perf_counter() - began)


def build_next_generation(
    engine: Engine, pages: PageReader, projections: Iterable[Projection] = ALL
) -> RebuildResult | None:
    """
    Build this release's read-model tables alongside the live ones, without switching readers to them.

    Return ``None`` if the live tables already match this release. An interrupted build is resumed. This
    release's projector later completes the new tables and makes them live, as :func:`switch_if_caught_up`
    does.
    """
    create_bookkeeping_tables(engine)
    plan = ProjectionPlan(projections)
    began = time.perf_counter()
    with write_transaction(engine) as connection:
        lock_generations(connection)
        new = _resume_or_create_generation(connection, plan)
    if new is None:
        return None
    try:
        position = _project_pages(engine, pages, plan, new, new.position)
    except Exception:
        with write_transaction(engine) as connection:
            lock_generations(connection)
            drop_generation(connection, new)
        raise
    return RebuildResult(new.number, position, time.perf_counter() - began)


def switch_if_caught_up(engine: Engine, built: RebuildResult) -> bool:
    """Switch readers to newly built read-model tables if those have caught up, and return whether the switch happened."""
    with write_transaction(engine) as connection:
        generation = next(g for g in all_generations(connection) if g.number == built.generation)
    return _activate_tables_if_caught_up(engine, generation, built.position)


def _resume_or_create_generation(connection: Connection, plan: ProjectionPlan) -> Generation | None:
    """
    Return the set of read-model tables to build, resuming an unfinished one or creating a new one.

    Unfinished sets from other versions of the projections are dropped.
    """
    live = live_generation(connection)
    if live is None or live.version == plan.version:
        return None
    resumable: Generation | None = None
    for generation in all_generations(connection):
        if generation.state == "building" and generation.version == plan.version:
            resumable = generation
        elif generation.state == "building":
            drop_generation(connection, generation)
    return resumable or create_generation(connection, "building", plan.version)


def roll_back_generation(engine: Engine) -> int:
    """Switch readers back to the previous set of read-model tables, and return that set's generation number."""
    with write_transaction(engine) as connection:
        lock_generations(connection)
        states = {g.state: g for g in all_generations(connection)}
        kept, live = states.get("kept"), states.get("live")
        if kept is None or live is None:
            raise NoPreviousGenerationError
        _set_generation_state(connection, live.number, "kept")
        _set_generation_state(connection, kept.number, "live")
        return kept.number


def _build_and_activate_generation(
    engine: Engine, pages: PageReader, plan: ProjectionPlan, new: Generation
) -> int:
    """
    Fill a new set of read-model tables from the log, and switch readers to it.

    If the live tables advance in the meantime, read the additional entries and try again.
    """
    position = 0
    while True:
        reached = _project_pages(engine, pages, plan, new, position)
        if _activate_tables_if_caught_up(engine, new, reached):
            return reached
        if reached == position:
            raise LogCorruptError(position + 1, "an entry that the live read models have")
        position = reached


def _project_pages(
    engine: Engine, pages: PageReader, plan: ProjectionPlan, new: Generation, position: int
) -> int:
    rows = BufferedRows(new.number, plan.tables)
    with read_transaction(engine) as connection:
        live = live_generation(connection)
        known_bad = _read_parked_entries(connection, live) if live else {}
    while page := pages(position, BATCH_SIZE):
        if page[0][0] != position + 1:
            raise LogCorruptError(position + 1, "the next entry", f"position {page[0][0]}")
        left_out: dict[int, str] = {}
        while True:
            try:
                _write_page(engine, plan, rows, new, position, page, left_out)
                break
            except UnprojectableError as error:
                if error.position not in known_bad:
                    raise
                left_out[error.position] = known_bad[error.position]
                rows.clear_cache()
        position = page[-1][0]
    return position


def _write_page(
    engine: Engine,
    plan: ProjectionPlan,
    rows: BufferedRows,
    new: Generation,
    position: int,
    page: Sequence[tuple[int, bytes]],
    left_out: dict[int, str],
) -> None:
    with write_transaction(engine, durable=False) as connection:
        rows.use_connection(connection)
        advance_position(connection, new, position, page[-1][0])
        plan.project_batch(read_batch(page, left_out), rows)
        park_entries(rows, left_out)
        rows.flush()


def _activate_tables_if_caught_up(engine: Engine, new: Generation, position: int) -> bool:
    with write_transaction(engine) as connection:
        lock_generations(connection)
        live = live_generation(connection)
        if live is not None and live.position > position:
            return False
        switch_generation(connection, new)
        return True


def _read_parked_entries(connection: Connection, live: Generation) -> dict[int, str]:
    rows = connection.execute(select(table_in_generation(live.number, parked)))
    return {row.position: row.reason for row in rows}


def _set_generation_state(connection: Connection, number: int, state: str) -> None:
    connection.execute(
        update(generations).where(generations.c.generation == number).values(state=state)
    )
