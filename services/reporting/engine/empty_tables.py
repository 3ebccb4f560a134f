"""Empty read models for a private SQLite database. Copying them is much quicker than creating every table and index."""

import sqlite3
from contextlib import closing
from functools import cache
from typing import cast

lazy from sqlalchemy import Engine

from services.reporting.engine.database import (
    create_bookkeeping_tables,
    create_generation,
    open_engine,
    write_transaction,
)


def copy_empty_tables(engine: Engine, version: str) -> None:
    """Replace the whole database of *engine* with empty, live read models of the projections' *version*."""
    with closing(engine.raw_connection()) as target:
        _template(version).backup(cast("sqlite3.Connection", target.driver_connection))


@cache
def _template(version: str) -> sqlite3.Connection:
    engine = open_engine("sqlite://")
    create_bookkeeping_tables(engine)
    with write_transaction(engine) as connection:
        create_generation(connection, "live", version)
    pooled = engine.raw_connection()
    template = cast("sqlite3.Connection", pooled.driver_connection)
    # The pool would otherwise close the connection, and the database with it.
    pooled.detach()
    return template
