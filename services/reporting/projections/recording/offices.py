"""The read model of the offices that keep the records with an authority's key."""

from __future__ import annotations

from operator import itemgetter
from typing import TYPE_CHECKING, NamedTuple

from services.reporting.columns import code_column, define_table, position_column, text_column
from services.reporting.projection import Projection
from services.reporting.projections.registry.units import unit_names
from thidua.contracts import units as u
from thidua.deciding._recording import is_same_name

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows, Row
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import EventData

recording_offices = define_table(
    "recording_offices",
    "Cơ quan giữ sổ bằng khóa của cơ quan chủ trì",
    "Offices that keep the records with an authority's key",
    position_column(key=True),
    code_column("authority", index=True),
    text_column("name_vi"),
    code_column("unit", "đơn vị, nếu được chỉ rõ", "its unit, if stated"),
    text_column("parent", "cơ quan cấp trên ghi ở đầu văn bản", "parent body in the letterhead"),
    text_column("place", "nơi ban hành văn bản", "place where documents are issued"),
    text_column("symbol", "ký hiệu văn bản của cụm", "symbol of the cluster's documents"),
    text_column("authority_symbol", "ký hiệu văn bản của cơ quan chủ trì", "symbol of the authority's documents"),
)  # fmt: skip

OFFICES = Projection("offices", "Cơ quan giữ sổ", "Recording offices", 1, recording_offices)


def _latest(rows: BufferedRows, authority: str) -> Row | None:
    named = rows.where(recording_offices, authority=authority)
    return max(named, key=itemgetter("position"), default=None)


@OFFICES.on(u.RecordingOfficeNamed)
def _on_named(entry: ProjectedEntry, data: u.RecordingOfficeNamed, rows: BufferedRows) -> None:
    position = entry.position
    if entry.correction is not None and (corrected := _latest(rows, entry.subject)):
        position = corrected["position"]
        rows.delete(recording_offices, position)
    if (latest := _latest(rows, entry.subject)) and latest["name_vi"] == data.name_vi:
        position = latest["position"]
    rows.put(recording_offices, position=position, authority=entry.subject, **dict(data))


@OFFICES.on_withdrawn(u.RecordingOfficeNamed)
def _on_withdrawn(entry: ProjectedEntry, _item: EventData, rows: BufferedRows) -> None:
    if office := _latest(rows, entry.subject):
        rows.delete(recording_offices, office["position"])


def is_office_among(rows: BufferedRows, authority: str, units: set[str]) -> bool:
    """Return whether the authority's current office is one of *units*, by the judges' rule."""
    office = _latest(rows, authority)
    if office is None or office["unit"]:
        return office is not None and office["unit"] in units
    return any(
        is_same_name(office["name_vi"], name[column])
        for unit in units
        for name in rows.where(unit_names, unit=unit)
        for column in ("name_vi", "short_vi")
    )


class Office(NamedTuple):
    """An office's name and letterhead. A field is ``None`` if it has not been given."""

    name_vi: str | None = None
    parent: str | None = None
    place: str | None = None
    symbol: str | None = None
    authority_symbol: str | None = None


def find_office(read: ReadSnapshot, authority: str, position: int | None = None) -> Office:
    """Return the office that kept the authority's records at a log position, or else keeps them now."""
    named = read.rows(recording_offices, authority=authority)
    earlier = [row for row in named if position is None or row["position"] < position] or named[:1]
    return Office(*(earlier[-1][name] for name in Office._fields)) if earlier else Office()
