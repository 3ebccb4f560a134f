"""
The read model of each unit's kind, such as commune (*Xã*) or primary school, with the date from which it applies.

It is separate from the units read model because the hashes (fingerprints) of the unit tables are published,
and adding data to those tables would change them.
"""

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    position_column,
    text_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from services.reporting.read_models.registry.units import unit_changes
from thidua.contracts import units as u
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

unit_kinds = define_table(
    "unit_kinds",
    "Loại đơn vị qua thời gian",
    "Kinds of units through time",
    code_column("unit", key=True),
    date_column("valid_from", key=True),
    text_column("kind_vi", "loại đơn vị", "kind of unit"),
    position_column(),
)

UNIT_KINDS = Projection("unit-kinds", "Loại đơn vị", "Kinds of units", 2, unit_kinds)
UNIT_KINDS.delete_when_withdrawn(u.UnitRenamedV2, unit_kinds)


@UNIT_KINDS.on(u.UnitRegisteredV2)
def _on_unit_registered(
    entry: ProjectedEntry, data: u.UnitRegisteredV2, rows: BufferedRows
) -> None:
    if entry.correction is not None:
        # The start date is part of the key and may have been corrected.
        renamed = {
            row["position"] for row in rows.where(unit_changes, unit=data.unit, change="renamed")
        }
        for row in rows.where(unit_kinds, unit=data.unit):
            if row["position"] not in renamed:
                rows.delete(unit_kinds, data.unit, row["valid_from"])
    _put_unit_kind(entry, data, rows)


@UNIT_KINDS.on(u.UnitRenamedV2)
def _on_unit_renamed(entry: ProjectedEntry, data: u.UnitRenamedV2, rows: BufferedRows) -> None:
    if entry.correction is not None:
        rows.delete(unit_kinds, data.unit, format_log_time(data.valid_from))
    _put_unit_kind(entry, data, rows)


@UNIT_KINDS.on_withdrawn(u.UnitRegisteredV2)
def _on_unit_withdrawn(
    _entry: ProjectedEntry, item: u.UnitRegisteredV2, rows: BufferedRows
) -> None:
    for row in rows.where(unit_kinds, unit=item.unit):
        rows.delete(unit_kinds, item.unit, row["valid_from"])


def _put_unit_kind(
    entry: ProjectedEntry, data: u.UnitRegisteredV2 | u.UnitRenamedV2, rows: BufferedRows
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
