"""In-memory read models as of an earlier log position, for pages requested with ``?as_of=``."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.database import open_engine
from services.reporting.projections import ALL
from services.reporting.projector import Projector
from services.reporting.rebuild import BATCH_SIZE
from thidua.errors import LogCorruptError

if TYPE_CHECKING:
    from collections.abc import Iterable

    from sqlalchemy import Engine

    from services.reporting.projection import Projection
    from services.reporting.rebuild import PageReader


def read_models_as_of(
    pages: PageReader, position: int, projections: Iterable[Projection] = ALL
) -> Engine:
    """
    Return an in-memory database engine with the read models of the first *position* entries.

    Only one thread at a time may use the engine. Call ``dispose()`` to free its memory.
    """
    engine = open_engine("sqlite://")
    try:
        _project_until_position(engine, pages, position, projections)
    except BaseException:
        engine.dispose()
        raise
    return engine


def _project_until_position(
    engine: Engine, pages: PageReader, position: int, projections: Iterable[Projection]
) -> None:
    projector = Projector(engine, projections)
    projector.start()
    while projector.position < position:
        page = pages(projector.position, min(BATCH_SIZE, position - projector.position))
        if not page:
            raise LogCorruptError(projector.position + 1, "an entry")
        projector.apply(page)
