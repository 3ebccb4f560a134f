"""Read models in SQLite that start from a copy of the empty tables, because creating them costs more than most tests."""

from contextlib import contextmanager

from sqlalchemy import Engine

from services.reporting.engine.database import has_bookkeeping_tables
from services.reporting.engine.empty_tables import copy_empty_tables
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.as_of import scratch_engine
from services.reporting.projector.live import Projector
from tests.reporting.entries import Entries


def start_projector(engine):
    """Return a started projector. Read models that *engine* already has, such as a release's, are kept."""
    projector = Projector(engine)
    if engine.dialect.name == "sqlite" and not has_bookkeeping_tables(engine):
        copy_empty_tables(engine, projector.plan.version)
    projector.start()
    return projector


@contextmanager
def snapshot_of(entries):
    """Provide a snapshot of the read models of a log's *entries*."""
    with scratch_engine() as engine:
        start_projector(engine).apply(entries)
        with read_snapshot(engine) as read:
            yield read


def follow(engine: Engine, year: Entries) -> None:
    """Project all entries of *year* into the database."""
    projector = start_projector(engine)
    projector.apply(year.raw)
