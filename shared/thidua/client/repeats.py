"""The searches of an outbox by which a repeated call without an ID is recognised."""

import sys
from collections.abc import Mapping
from datetime import datetime
from functools import cache
from typing import Any, Final
lazy import sqlite3

from thidua.clock import parse_rfc3339
from thidua.refusals import Code
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.contracts import EventData, event_of
lazy from thidua.contracts.declared import BY_WORD
lazy from thidua.contracts.remedies import REMEDIES, Remedy
lazy from thidua.contracts.units import PeriodReportedV2, ReportSubmittedV3, ScoringClosed
lazy from thidua.contracts.versions import all_wire_names
lazy from thidua.contracts.withdrawal import Withdrawal
lazy from thidua.deciding.late_deliveries import REPLACEABLE

RETURN_REASON: Final = "Gửi lại một bản đã gửi trước đó"
"""The public reason of the correction with which an outbox returns to an earlier report."""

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
        kind, values = BY_WORD.get(values.get("event", "")), values.get("item", {})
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
        for name in _withdrawal_types():
            numbers += _latest(
                connection, event.subject, name, withdrawn | {"$.event": related.word()}, before
            )
    return max(numbers, default=None)


def event_to_send(
    connection: sqlite3.Connection, event: Outgoing, text: str, now: datetime
) -> tuple[Outgoing, datetime]:
    """
    Return *event*, whose data is *text*, as it is to be signed, and its time.

    A call that returns to an earlier version of a submission may be a change of mind, or a job that sends all
    versions on each run. It is sent, but must do no harm if it is the job's. So it takes the latest version's time,
    by which the judge protects what somebody else has sent since, and a report becomes a correction, which keeps its date.
    """
    if not event.is_known_by_content or (kind := event_of(event.type)) not in REPLACEABLE:
        return event, now
    query = f"SELECT 1 FROM events WHERE subject = ? AND type = ? AND data = ? AND {_COUNTS}"  # noqa: S608 - a constant
    if connection.execute(query, (event.subject, event.type, text)).fetchone() is None:
        return event, now
    latest = latest_about_item(connection, event)
    query = "SELECT type, data, time FROM events WHERE n = ?"
    latest_type, latest_text, time = connection.execute(query, (latest,)).fetchone()
    if event_of(latest_type) is not kind or latest_text == text:
        # After a withdrawal, or with other attributes, the call says something new.
        return event, now
    # A score sheet is missing, because its correction would change points after the cross-check.
    is_dated = kind in {ReportSubmittedV3, PeriodReportedV2}
    if is_dated and event.correction is None and not event.paper:
        event = event._replace(correction=RETURN_REASON)
    return event, parse_rfc3339(time)


@cache
def _withdrawal_types() -> frozenset[str]:
    return all_wire_names(*(kind for kind in REMEDIES if issubclass(kind, Withdrawal)))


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
