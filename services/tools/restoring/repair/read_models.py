"""How far the read models have followed the log, and their deletion when it has lost those entries."""

from sqlalchemy import Engine
from sqlalchemy.exc import SQLAlchemyError

from services.reporting.engine.database import (
    all_generations,
    drop_all_tables,
    has_bookkeeping_tables,
    open_engine,
    read_transaction,
    sqlite_url,
)
from services.tools.restoring.repair.databases import READ_MODELS, set_database_aside
from thidua.file_presence import exists
lazy from services.tools.installation.stores import Stores


def _open_read_models(stores: Stores) -> Engine | None:
    if exists(stores.root / READ_MODELS):
        return open_engine(sqlite_url(stores.root / READ_MODELS))
    url_file = stores.home.parent / "database_url"
    if stores.installation.is_compose and exists(url_file):
        return open_engine(url_file.read_text(encoding="utf-8").strip())
    return None


def projected_position(stores: Stores) -> int:
    """Return how far the read models have followed the log, or 0 if they cannot be read."""
    engine = _open_read_models(stores)
    if engine is None:
        return 0
    try:
        if not has_bookkeeping_tables(engine):
            return 0
        with read_transaction(engine) as connection:
            return max((item.position for item in all_generations(connection)), default=0)
    except SQLAlchemyError:
        # The write gate stays closed until the database answers, and then makes the same comparison.
        return 0
    finally:
        engine.dispose()


def delete_read_models_beyond(stores: Stores, position: int) -> None:
    """Delete the read models if they have followed the log beyond *position*."""
    if projected_position(stores) <= position:
        return
    set_database_aside(stores, stores.root / READ_MODELS)
    if (engine := _open_read_models(stores)) is not None:
        drop_all_tables(engine)
        engine.dispose()
