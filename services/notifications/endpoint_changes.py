"""What a change of the webhooks' setting means for their positions: where a new endpoint starts, and what a removed one misses."""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

import structlog
from sqlalchemy import Connection, select
from sqlalchemy.dialects.sqlite import insert

from services.archive.event_source import position_of
from services.notifications.store import Store, endpoints, get_variable, set_variable

log = structlog.get_logger(__name__)

_INVALID_SINCE: Final = "webhooks_invalid_since"
"""The log position at which the service first started with the invalid setting."""
_REMOVED_AT: Final = "webhooks_removed_at"
"""The log position at which the service first started without each stored endpoint."""


@dataclass(frozen=True, slots=True)
class RemovedEndpoint:
    """An endpoint that had been served only up to ``position`` when it was removed or renamed, at ``removed_at``."""

    name: str
    position: int
    removed_at: int


def note_invalid_setting(store: Store, position: int) -> None:
    """Remember since when the setting is invalid, because an endpoint in it has no readable name yet."""
    with store.writing() as connection:
        if get_variable(connection, _INVALID_SINCE) is None:
            set_variable(connection, _INVALID_SINCE, position)


def apply_setting(store: Store, names: Collection[str], position: int) -> None:
    """Give each new endpoint its start, and warn of the removed ones. The log ends at *position*."""
    with store.writing() as connection:
        start = get_variable(connection, _INVALID_SINCE)
        if start is None:
            start = position
        set_variable(connection, _INVALID_SINCE, None)
        for name in names:
            statement = insert(endpoints).values(name=name, cursor=str(start))
            connection.execute(statement.on_conflict_do_nothing())
        earlier = get_variable(connection, _REMOVED_AT) or {}
        stored = connection.scalars(select(endpoints.c.name))
        removed_at = {name: earlier.get(name, position) for name in stored if name not in names}
        set_variable(connection, _REMOVED_AT, removed_at)
        removed = removed_with_backlog(connection)
    for endpoint in removed:
        log.warning(
            "webhook_removed_with_waiting_events",
            endpoint=endpoint.name,
            position=endpoint.position,
            removed_at=endpoint.removed_at,
            remedy="see: thidua notifications status",
        )


def removed_with_backlog(connection: Connection) -> list[RemovedEndpoint]:
    """Return the removed endpoints whose waiting events the operator has not skipped."""
    removed_at = get_variable(connection, _REMOVED_AT) or {}
    return [
        RemovedEndpoint(row.name, position_of(row.cursor), removed_at[row.name])
        for row in connection.execute(select(endpoints).order_by(endpoints.c.name))
        if position_of(row.cursor) < removed_at.get(row.name, 0)
    ]
