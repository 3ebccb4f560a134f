"""Read models in SQLite that start from a copy of the empty tables, because creating them costs more than most tests."""

from contextlib import closing, contextmanager
from functools import cache

from services.reporting.database import has_bookkeeping_tables, open_engine
from services.reporting.projector import Projector
from services.reporting.snapshot import read_snapshot

_idle_engines = []
"""In-memory engines for reuse, since each engine compiles its statements anew."""


@cache
def _empty_database():
    engine = open_engine("sqlite://")
    Projector(engine).start()
    return engine


def _reset(engine):
    with (
        closing(_empty_database().raw_connection()) as source,
        closing(engine.raw_connection()) as target,
    ):
        source.driver_connection.backup(target.driver_connection)


def start_projector(engine):
    """Return a started projector. Read models that *engine* already has, such as a release's, are kept."""
    if not has_bookkeeping_tables(engine):
        _reset(engine)
    projector = Projector(engine)
    projector.start()
    return projector


@contextmanager
def snapshot_of(entries):
    """Provide a snapshot of the read models of a log's *entries*."""
    engine = _idle_engines.pop() if _idle_engines else open_engine("sqlite://")
    _reset(engine)
    start_projector(engine).apply(entries)
    with read_snapshot(engine) as read:
        yield read
    _idle_engines.append(engine)
