"""The read model of log entries that were skipped (parked) because they could not be applied to the read models."""

from collections.abc import Mapping
from dataclasses import dataclass

from services.reporting.engine.columns import define_table, position_column, text_column
from services.reporting.engine.projection import Projection
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

parked = define_table(
    "parked",
    "Mục không đọc được vào số liệu",
    "Entries that could not be projected",
    position_column(key=True),
    text_column("reason"),
)

PARKED = Projection("parked", "Mục để riêng", "Parked entries", 1, parked)
"""The projection of parked entries. It has no event handlers: the projector writes its rows with :func:`park_entries`."""


def park_entries(rows: BufferedRows, left_out: Mapping[int, str]) -> None:
    """Record the log positions that were skipped in a batch, with the reason for each."""
    for log_position, reason in left_out.items():
        rows.put(parked, position=log_position, reason=reason)


@dataclass(frozen=True, slots=True)
class ParkedEntry:
    """A log entry that was skipped because it could not be applied to the read models."""

    position: int
    reason: str


def parked_entries(read: ReadSnapshot) -> list[ParkedEntry]:
    """Return, in log order, the entries that were skipped because they could not be applied to the read models."""
    return [ParkedEntry(row["position"], row["reason"]) for row in read.rows(parked)]
