"""The positions of the latest recorded entries, from which a page can tell whether it may have changed."""

from collections.abc import Collection

from sqlalchemy import func, select

from services.reporting.read_models.log.entries import timeline
lazy from services.reporting.engine.snapshot import ReadSnapshot


def last_recorded_position(
    read: ReadSnapshot, subject: str, *, except_types: Collection[str] = ()
) -> int:
    """Return the position of the last recorded entry of a cycle or registry, or 0."""
    columns = read.table(timeline).c
    query = select(columns.position).where(
        columns.subject == subject, columns.outcome == "recorded"
    )
    if except_types:
        query = query.where(columns.type.not_in(sorted(except_types)))
    return read.connection.execute(query.order_by(columns.position.desc()).limit(1)).scalar() or 0


def last_positions_by_unit(read: ReadSnapshot, subject: str, *, after: int) -> dict[str, int]:
    """Return the position of each unit's last recorded entry in a cycle, if that is after the position *after*."""
    columns = read.table(timeline).c
    query = select(columns.unit, func.max(columns.position)).where(
        columns.subject == subject,
        columns.outcome == "recorded",
        columns.position > after,
        columns.unit.is_not(None),
    )
    rows = read.connection.execute(query.group_by(columns.unit))
    return dict(sorted(map(tuple, rows)))
