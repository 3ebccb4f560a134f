"""
The read model of each unit's kind as displayed (*Xã, Trường tiểu học*), with the date from which it applies.

This is separate from the units read model so that the published fingerprints of the unit tables stay valid.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.columns import code, day, position, read_model, text
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows
    from services.reporting.snapshot import ReadSnapshot

unit_kinds = read_model(
    "unit_kinds",
    "Loại đơn vị qua thời gian",
    "Kinds of units through time",
    code("unit", key=True),
    day("valid_from", key=True),
    text("kind_vi", "loại đơn vị", "kind of unit"),
    position(),
)

UNIT_KINDS = Projection("unit-kinds", "Loại đơn vị", "Kinds of units", 1, unit_kinds)


@UNIT_KINDS.on(u.UnitRegisteredV2, fills=False)
def _on_unit_registered(entry: ProjectedEntry, data: u.UnitRegisteredV2, rows: Rows) -> None:
    _put_unit_kind(entry, data, rows)


@UNIT_KINDS.on(u.UnitRenamedV2, fills=False)
def _on_unit_renamed(entry: ProjectedEntry, data: u.UnitRenamedV2, rows: Rows) -> None:
    _put_unit_kind(entry, data, rows)


def _put_unit_kind(
    entry: ProjectedEntry, data: u.UnitRegisteredV2 | u.UnitRenamedV2, rows: Rows
) -> None:
    if data.kind_vi is not None:
        rows.put(
            unit_kinds,
            unit=data.unit,
            valid_from=format_log_time(data.valid_from),
            kind_vi=data.kind_vi,
            position=entry.position,
        )


def kinds_of_units(read: ReadSnapshot) -> dict[str, str]:
    """Return the current display name of each unit's kind, for the units that have one."""
    return {row["unit"]: row["kind_vi"] for row in read.rows(unit_kinds)}
