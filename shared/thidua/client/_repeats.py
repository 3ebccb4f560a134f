"""The search for an outbox's latest event about an item, by which a repeated call without an ID is recognised."""

from __future__ import annotations

import sys
from functools import cache
from typing import TYPE_CHECKING, Any, Final

from thidua.contracts import event_of
from thidua.contracts._versions import all_wire_names
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.contracts.units import ScoringClosed
from thidua.contracts.withdrawal import Withdrawal
from thidua.refusals import Code

if TYPE_CHECKING:
    import sqlite3
    from collections.abc import Mapping

    from thidua.client._outgoing import Outgoing
    from thidua.contracts import EventData

_BY_WORD: Final = {kind.word(): kind for kind in REMEDIES}
_WITHDRAWAL_TYPES: Final = all_wire_names(
    *(kind for kind in REMEDIES if issubclass(kind, Withdrawal))
)
# Signing an overtaken event anew would replace the newer value, which only a deliberate call may do.
_COUNTS: Final = f"""
state != 'dropped' AND (state != 'refused' OR json_extract(answer, '$.code') = '{Code.NEWER_IN_FORCE}')
"""


def latest_about_item(
    connection: sqlite3.Connection, event: Outgoing, before: int = sys.maxsize
) -> int | None:
    """Return the number of the latest event *before* another that states, changes or withdraws the same item as *event*."""
    kind, values = event_of(event.type), event.data
    if kind is not None and issubclass(kind, Withdrawal):
        kind, values = _BY_WORD.get(values.get("event", "")), values.get("item", {})
    remedy = kind and REMEDIES.get(kind)
    if kind is None or not isinstance(remedy, Remedy):
        return None
    if event_of(event.type) is ScoringClosed:
        # The authority may have reopened the scoring, of which later scores are the only sign here.
        query = f"SELECT max(n) FROM events WHERE subject = ? AND service = 'units' AND n < ? AND {_COUNTS}"  # noqa: S608 - a constant
        [number] = connection.execute(query, (event.subject, before)).fetchone()
        return None if number is None else int(number)
    key = {name: values[name] for name in remedy.key if isinstance(values.get(name), str | int)}
    stated = {f"$.{name}": value for name, value in key.items()}
    withdrawn = {f"$.item.{name}": value for name, value in key.items()}
    numbers: list[int] = []
    for related in _related_types(kind):
        for name in all_wire_names(related):
            numbers += _latest(connection, event.subject, name, stated, before)
        for name in _WITHDRAWAL_TYPES:
            numbers += _latest(
                connection, event.subject, name, withdrawn | {"$.event": related.word()}, before
            )
    return max(numbers, default=None)


@cache
def _related_types(kind: type[EventData]) -> frozenset[type[EventData]]:
    """Return *kind* with the types that supersede it or that it supersedes, as a corrected vote does a vote."""
    pairs = (
        {earlier, later}
        for earlier, remedy in REMEDIES.items()
        if isinstance(remedy, Remedy)
        for later in remedy.superseded_by
    )
    return frozenset({kind}.union(*(pair for pair in pairs if kind in pair)))


def _latest(
    connection: sqlite3.Connection,
    subject: str,
    wire_type: str,
    fields: Mapping[str, Any],
    before: int,
) -> list[int]:
    """Return the number of the latest event of a type with these *fields*, if any. An omitted field may have any value."""
    matches = "AND coalesce(CAST(json_extract(data, ?) AS TEXT) = ?, TRUE) " * len(fields)
    query = f"SELECT n FROM events WHERE subject = ? AND type = ? AND n < ? {matches} AND {_COUNTS} ORDER BY n DESC LIMIT 1"  # noqa: S608 - constants
    values = [str(part) for field in fields.items() for part in field]
    return [
        number for (number,) in connection.execute(query, (subject, wire_type, before, *values))
    ]
