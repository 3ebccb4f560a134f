"""The letterheads read model: each unit's parent body, document-number symbol and place of issue."""

from typing import NamedTuple

from services.reporting.engine.columns import (
    code_column,
    define_table,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

letterheads = define_table(
    "letterheads",
    "Tiêu đề văn bản của đơn vị",
    "Letterheads of the units",
    code_column("unit", key=True),
    text_column("parent", "cơ quan chủ quản", "parent body"),
    text_column("place", "nơi ban hành văn bản", "place where documents are issued"),
    text_column(
        "symbol", "ký hiệu đơn vị trong số văn bản", "the unit's symbol in document numbers"
    ),
    position_column(),
)

LETTERHEADS = Projection("letterheads", "Tiêu đề văn bản", "Letterheads", 2, letterheads)
LETTERHEADS.copy(u.LetterheadSet, letterheads)


@LETTERHEADS.on_withdrawn(u.LetterheadSet, u.UnitRegisteredV2)
def _on_letterhead_withdrawn(_entry: ProjectedEntry, item: EventData, rows: BufferedRows) -> None:
    rows.delete(letterheads, identifying_fields(item)["unit"])


class Letterhead(NamedTuple):
    """The unit details printed at the top of a document. A field is ``None`` if it has not been set."""

    parent: str | None = None
    place: str | None = None
    symbol: str | None = None


def letterhead(read: ReadSnapshot, unit: str | None) -> Letterhead:
    """Return the current letterhead of *unit*."""
    row = read.first(letterheads, unit=unit) if unit else None
    return Letterhead(row["parent"], row["place"], row["symbol"]) if row else Letterhead()
