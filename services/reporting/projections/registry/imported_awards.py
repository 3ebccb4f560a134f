"""The read model of the awards that units received before the log existed, as their authority imported them."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.reporting.columns import (
    code_column,
    date_column,
    define_table,
    integer_column,
    position_column,
    text_column,
)
from services.reporting.projection import Projection
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.reporting.snapshot import ReadSnapshot

imported_awards = define_table(
    "imported_awards",
    "Khen thưởng các năm trước, nhập từ hồ sơ",
    "Awards of earlier years, imported from records",
    code_column("unit", key=True),
    integer_column("year", key=True),
    code_column(
        "reference", "ký hiệu trong năm của đơn vị", "reference within the unit's year", key=True
    ),
    text_column("title_vi", "danh hiệu, hình thức khen thưởng", "the title or commendation"),
    text_column("decision", "số quyết định", "number of the decision"),
    date_column("decided_on"),
    text_column("authority_vi", "cấp khen thưởng", "who conferred it"),
    text_column("basis"),
    position_column(),
)

IMPORTED_AWARDS = Projection(
    "imported_awards", "Khen thưởng các năm trước", "Awards of earlier years", 1, imported_awards
)
IMPORTED_AWARDS.mirror(u.AwardImported, imported_awards)


class ImportedAward(NamedTuple):
    """An award that a unit received before this log existed. The log has only the authority's statement of it, not the decision."""

    year: int
    title_vi: str
    decision: str | None
    decided_on: str | None
    authority_vi: str | None
    position: int


def list_imported_awards(read: ReadSnapshot, unit: str) -> list[ImportedAward]:
    """Return a unit's imported awards, latest year first."""
    rows = read.rows(imported_awards, unit=unit)
    awards = (ImportedAward(*(row[name] for name in ImportedAward._fields)) for row in rows)
    return sorted(awards, key=lambda award: (-award.year, award.position))
