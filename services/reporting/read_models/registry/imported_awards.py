"""The read model of the awards that units received before the log existed, as their authority imported them."""

from typing import NamedTuple

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    integer_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.registry.year_kinds import YearReading, imported_award_year
from thidua.contracts import units as u
lazy from services.reporting.engine.snapshot import ReadSnapshot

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
    code_column(
        "year_kind",
        "số năm là năm dương lịch hay năm học, nếu đã ghi",
        "what the number of the year means, if stated",
    ),
)

IMPORTED_AWARDS = Projection(
    "imported_awards", "Khen thưởng các năm trước", "Awards of earlier years", 2, imported_awards
)
IMPORTED_AWARDS.mirror(u.AwardImportedV2, imported_awards)


class ImportedAward(NamedTuple):
    """An award that a unit received before this log existed. The log has only the authority's statement of it, not the decision."""

    year: int
    title_vi: str
    decision: str | None
    decided_on: str | None
    authority_vi: str | None
    position: int
    reading: YearReading

    @property
    def start(self) -> int:
        """The calendar year in which the award's year begins, which is the number of that cycle."""
        return self.reading.kind.start(self.year)

    @property
    def year_name(self) -> str:
        return self.reading.kind.span(self.year)


def list_imported_awards(read: ReadSnapshot, unit: str) -> list[ImportedAward]:
    """Return a unit's imported awards, latest year first."""
    rows = read.rows(imported_awards, unit=unit)
    stored = [name for name in ImportedAward._fields if name in imported_awards.columns]
    awards = (
        ImportedAward(
            **{name: row[name] for name in stored}, reading=imported_award_year(read, row)
        )
        for row in rows
    )
    return sorted(awards, key=lambda award: (-award.start, award.position))
