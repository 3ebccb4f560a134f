"""Temporary read models as of an earlier log position, for pages requested with ``?as_of=`` and for a document's earlier versions."""

import sys
from collections import deque
from collections.abc import Generator, Iterable, Iterator, Sequence
from contextlib import contextmanager
from itertools import batched
from typing import Final

lazy from sqlalchemy import Engine

from services.reporting.engine.database import (
    advance_position,
    open_engine,
    open_temporary_engine,
    write_transaction,
)
from services.reporting.engine.empty_tables import copy_empty_tables
from services.reporting.engine.rows import BufferedRows, Row
from services.reporting.engine.snapshot import ReadSnapshot, read_snapshot
from services.reporting.projector.live import Projector
from services.reporting.projector.rebuild import BATCH_SIZE, PageReader
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.entries import timeline
from thidua.errors import LogCorruptError
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.projection import Projection

_IDLE_ENGINES: Final[deque[Engine]] = deque(maxlen=2)
"""Disposed engines. They hold no data, but keep their compiled statements, which take a third of a year's replay."""


def read_models_as_of(
    pages: PageReader, position: int, projections: Iterable[Projection] = ALL
) -> Engine:
    """
    Return a temporary database engine with the read models of the first *position* entries.

    Only one thread at a time may use the engine. Call ``dispose()`` to free its space.
    """
    engine = open_temporary_engine()
    try:
        project_until_position(engine, pages, position, projections)
    except BaseException:
        engine.dispose()
        raise
    return engine


def replay_excerpt(
    entries: Iterable[tuple[int, bytes]],
    stops: Iterable[int],
    planned: Sequence[ProjectedEntry] = (),
) -> Generator[ReadSnapshot]:
    """
    Yield read models of only these *entries*, such as those of one cluster, as of each position in *stops*.

    An entry that depends on one outside the excerpt is skipped. A snapshot is valid until the next is asked for.
    The *planned* entries, which nobody has signed yet, are applied for a stop at the last of them.
    """
    excerpt = list(entries)
    with scratch_engine() as engine:
        projector = _start_excerpt(engine)
        for stop in stops:
            projector.apply([entry for entry in excerpt if entry[0] <= stop])
            if planned and stop == planned[-1].position:
                rows = BufferedRows(projector.generation.number, projector.plan.tables)
                with write_transaction(engine) as connection:
                    rows.use_connection(connection)
                    projector.plan.project_batch(planned, rows)
                    rows.flush()
            with read_snapshot(engine) as read:
                yield read


@contextmanager
def scratch_engine() -> Iterator[Engine]:
    """Provide an engine with an empty in-memory database, which is discarded on exit."""
    try:
        engine = _IDLE_ENGINES.pop()
    except IndexError:
        engine = open_engine("sqlite://")
    try:
        yield engine
    finally:
        engine.dispose()
        _IDLE_ENGINES.append(engine)


def project_excerpt(engine: Engine, entries: Iterable[tuple[int, bytes]], last: Row) -> None:
    """
    Fill a private database with the read models of only these *entries*.

    *last* is the timeline's row of the position that they stand for. Pages take their date from it.
    """
    projector = _start_excerpt(engine)
    for batch in batched(entries, BATCH_SIZE, strict=False):
        projector.apply(batch)
    if projector.position < last["position"]:
        rows = BufferedRows(projector.generation.number, projector.plan.tables)
        with write_transaction(engine) as connection:
            advance_position(connection, projector.generation, projector.position, last["position"])
            rows.use_connection(connection)
            rows.put(timeline, **last)
            rows.flush()


def _start_excerpt(engine: Engine) -> Projector:
    projector = Projector(engine, most_parked=sys.maxsize, is_excerpt=True)
    copy_empty_tables(engine, projector.plan.version)
    projector.start()
    return projector


def project_until_position(
    engine: Engine, pages: PageReader, position: int, projections: Iterable[Projection] = ALL
) -> None:
    """Fill a private database with the read models of the first *position* entries."""
    projector = Projector(engine, projections)
    copy_empty_tables(engine, projector.plan.version)
    projector.start()
    while projector.position < position:
        page = pages(projector.position, min(BATCH_SIZE, position - projector.position))
        if not page:
            raise LogCorruptError(projector.position + 1, "an entry")
        projector.apply(page)
