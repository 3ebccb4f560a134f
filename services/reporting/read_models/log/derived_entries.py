"""Queries for the timeline's derived events, which the services publish themselves."""

from typing import Final

from sqlalchemy import select

from services.reporting.read_models.log.entries import timeline
from thidua.contracts import SERVICES
from thidua.deciding.log_index import service_source
lazy from services.reporting.engine.snapshot import ReadSnapshot

SERVICE_SOURCES: Final = tuple(service_source(service) for service in SERVICES)


def derived_positions(read: ReadSnapshot, after: int, until: int) -> set[int]:
    """Return the positions of the derived events after the position *after*, up to and including *until*."""
    columns = read.table(timeline).c
    query = select(columns.position).where(
        columns.position > after,
        columns.position <= until,
        columns.outcome == "recorded",
        columns.source.in_(SERVICE_SOURCES),
    )
    return set(read.connection.execute(query).scalars())
