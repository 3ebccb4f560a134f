"""In-memory read models as of an earlier log position, for pages requested with ``?as_of=``."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.database import open_engine
from services.reporting.following import Projector
from services.reporting.projections import ALL
from services.reporting.rebuild import MOST
from thidua.errors import LogCorruptError

if TYPE_CHECKING:
    from collections.abc import Iterable

    from sqlalchemy import Engine

    from services.reporting.projection import Projection
    from services.reporting.rebuild import Pages


def as_of(pages: Pages, position: int, projections: Iterable[Projection] = ALL) -> Engine:
    """
    Return an in-memory database engine with the read models of the first *position* entries.

    Only one thread at a time may use the engine. Call ``dispose()`` to free its memory.
    """
    engine = open_engine("sqlite://")
    try:
        _project_until(engine, pages, position, projections)
    except BaseException:
        engine.dispose()
        raise
    return engine


def _project_until(
    engine: Engine, pages: Pages, position: int, projections: Iterable[Projection]
) -> None:
    projector = Projector(engine, projections)
    projector.start()
    while projector.position < position:
        page = pages(projector.position, min(MOST, position - projector.position))
        if not page:
            raise LogCorruptError(projector.position + 1, "an entry")
        projector.apply(page)
