"""The table of all log entries, and the date of a snapshot. It imports no other read model, so that every query can use it."""

from datetime import date, datetime

from services.reporting.engine.columns import (
    code_column,
    define_table,
    event_hash_column,
    integer_column,
    json_column,
    mark_log_order_dependent,
    position_column,
    text_column,
    timestamp_column,
)
from thidua.clock import local_day, parse_instant
lazy from services.reporting.engine.snapshot import ReadSnapshot

timeline = define_table(
    "timeline",
    "Mọi mục của nhật ký",
    "Every entry of the log",
    position_column(key=True),
    timestamp_column("rx"),
    timestamp_column("time", "thời điểm bên gửi ghi", "time the publisher states"),
    code_column("outcome"),
    code_column("type", index=True),
    code_column("subject", index=True),
    code_column("unit"),
    text_column("source"),
    code_column("kid"),
    mark_log_order_dependent(integer_column("seq")),
    mark_log_order_dependent(text_column("id")),
    code_column("code"),
    json_column("facts"),
    event_hash_column(),
    appended=True,
)


def last_arrival_time(read: ReadSnapshot) -> datetime | None:
    """Return the arrival time of the last log entry, which the read models treat as the current time."""
    return read.memoise(_read_last_arrival_time)


def _read_last_arrival_time(read: ReadSnapshot) -> datetime | None:
    row = read.newest_rows(timeline, "position", most=1)
    return parse_instant(row[0]["rx"]) if row else None


def snapshot_day(read: ReadSnapshot) -> date:
    """Return the local day of the last log entry, or the earliest date if the log is empty."""
    moment = last_arrival_time(read)
    if moment is None:
        return date.min
    return local_day(moment)
