"""The read model of the offices that keep the records with an authority's key."""

from functools import partial
from operator import itemgetter
from typing import NamedTuple

from services.reporting.engine.columns import (
    code_column,
    define_table,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.registry.units import unit_names
from thidua.contracts import units as u
from thidua.deciding.key_offices import KEY_OFFICE_EVENTS, key_office_changes, match_office
from thidua.deciding.same_name import is_same_name, name_identity
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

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
key_offices = define_table(
    "key_offices",
    "Đơn vị giữ từng khóa của cơ quan chủ trì",
    "Units that hold an authority's keys",
    position_column(key=True),
    code_column("authority", index=True),
    code_column("kid"),
    code_column("unit", "đơn vị giữ khóa từ mục này", "the unit that holds the key from this entry on"),
)  # fmt: skip

OFFICES = Projection(
    "offices", "Cơ quan giữ sổ", "Recording offices", 2, recording_offices, key_offices
)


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


def _unit_of_key(rows: BufferedRows, authority: str, kid: str) -> str | None:
    named = rows.where(key_offices, authority=authority, kid=kid)
    return named[-1]["unit"] if named else None


@OFFICES.on(*KEY_OFFICE_EVENTS)
def _on_key_event(entry: ProjectedEntry, data: EventData, rows: BufferedRows) -> None:
    unit_of = partial(_unit_of_key, rows, entry.subject)
    for kid, unit in key_office_changes(data, entry.source, entry.kid, unit_of).items():
        rows.put(key_offices, position=entry.position, authority=entry.subject, kid=kid, unit=unit)


class _NamedOffice(NamedTuple):
    name_vi: str
    unit: str | None


def is_office_among(rows: BufferedRows, authority: str, kid: str, units: set[str]) -> bool:
    """Return whether the office that holds the authority's key *kid* is one of *units*, by the judges' rule."""
    office = None
    if latest := _latest(rows, authority):
        office = _NamedOffice(latest["name_vi"], latest["unit"])

    def spellings(unit: str) -> list[str]:
        names = rows.where(unit_names, unit=unit)
        return [name[column] for name in names for column in ("name_vi", "short_vi")]

    return bool(match_office(units, _unit_of_key(rows, authority, kid), office, spellings))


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


def find_authority_office(read: ReadSnapshot, authority: str) -> Office:
    """
    Return the recording office as far as its letterhead holds for the authority's own papers.

    A unit's parent body and place do not, unless the authority is named after that place.
    """
    office = find_office(read, authority)
    own, place = (
        " ".join(name_identity(name))
        for name in (get_name_lookup(read).full_name(authority), office.place or "")
    )
    if office.name_vi is None or f" {place} " in f" {own} ":
        return office
    is_unit = read.rows(recording_offices, authority=authority)[-1]["unit"] or any(
        is_same_name(office.name_vi, name)
        for names in read.values(unit_names, "name_vi", "short_vi")
        for name in names
    )
    return office._replace(parent=None, place=None) if is_unit else office


def find_office_place(read: ReadSnapshot, authority: str, unit: str) -> str | None:
    """Return the place of issue that *unit* last gave as the recording office, if it has been that office."""
    for row in reversed(read.rows(recording_offices, authority=authority)):
        spellings = (
            name[column]
            for name in read.rows(unit_names, unit=unit)
            for column in ("name_vi", "short_vi")
        )
        is_named = not row["unit"] and any(is_same_name(row["name_vi"], x) for x in spellings)
        if row["unit"] == unit or is_named:
            place: str | None = row["place"]
            return place
    return None


def credited_office(read: ReadSnapshot, authority: str, kid: str, position: int) -> str | None:
    """Return the name of the office that held the authority's key *kid* at a log position, if one is named."""
    default = find_office(read, authority, position).name_vi
    holders = [
        row["unit"]
        for row in read.rows(key_offices, authority=authority)
        if row["kid"] == kid and row["position"] < position
    ]
    if not holders or holders[-1] is None:
        return default
    names = sorted(read.rows(unit_names, unit=holders[-1]), key=itemgetter("valid_from"))
    spellings = (name[column] for name in names for column in ("name_vi", "short_vi"))
    # One office must not appear under two spellings.
    if default and any(is_same_name(default, spelling) for spelling in spellings):
        return default
    known = [name for name in names if name["position"] < position] or names[:1]
    return str(known[-1]["name_vi"] if known else holders[-1])
