"""The letterhead of a cluster, a unit or an authority: its name, the number, and the place and date of issue."""

from datetime import date

from services.portal.papers.blocks import Letterhead, place_and_date
from services.portal.papers.names import slug
from services.portal.papers.signers import symbol_by_name
from services.reporting.read_models.recording.offices import (
    find_authority_office,
    find_office_place,
)
from services.reporting.read_models.registry.letterheads import letterhead
from thidua.clock import local_day
from thidua.deciding.same_name import is_same_name
from thidua_server.rules.body_names import SHORT_BLANK, parent_by_name
lazy from services.portal.papers.details import Details
lazy from services.portal.papers.document_data import DocumentData


def cluster_letterhead(
    data: DocumentData, sign: str, number: str = "", day: date | None = None
) -> Letterhead:
    office, name = data.office, data.cluster_name
    return _letterhead(
        data,
        (office.parent or data.authority_name, name),
        f"{sign}-{office.symbol or _symbol_of(data, data.cluster, name)}",
        issuing_place(data, name),
        number,
        day,
    )


def authority_letterhead(
    data: DocumentData,
    sign: str,
    issuer: str | None = None,
    number: str = "",
    day: date | None = None,
) -> Letterhead:
    """Return the letterhead of the authority, or of another *issuer*. A letter has no *sign*."""
    body = issuer or data.authority_name
    symbol = (None if issuer else data.office.authority_symbol) or _symbol_of(
        data, body_key(data, issuer), body, "" if issuer else data.authority
    )
    ending = f"{sign}-{symbol}"
    if not sign:
        division = data.details.line("don-vi-soan", "Ký hiệu đơn vị soạn thảo", SHORT_BLANK)
        ending = f"{symbol}-{division}"
    parent = _parent_of(data, body_key(data, issuer), body) if parent_by_name(body) else ""
    return _letterhead(data, (parent, body), ending, issuing_place(data, issuer), number, day)


def unit_letterhead(data: DocumentData, sign: str, unit: str) -> Letterhead:
    """Return the letterhead of a unit, and ask for what the unit has not set."""
    known, office, name = letterhead(data.read, unit), data.office, data.unit_full_name(unit)
    if known.place is None and is_same_name(office.name_vi or "", name):
        known = known._replace(parent=office.parent or data.authority_name, place=office.place)
    parent = known.parent or _parent_of(data, unit, name)
    symbol = known.symbol or _symbol_of(data, unit, name)
    ending = f"{sign}-{symbol}"
    place = known.place or place_of(data, unit, name)
    return _letterhead(data, (parent, name), ending, place, "", None)


def issuing_place(data: DocumentData, issuer: str | None) -> str:
    """Return the place at which the authority, or another *issuer*, signs."""
    if issuer == data.cluster_name:
        return _place_of_chair(data)
    known = None if issuer else find_authority_office(data.read, data.authority).place
    return known or place_of(data, body_key(data, issuer), issuer or data.authority_name)


def _place_of_chair(data: DocumentData) -> str:
    """Return where the chair signs for the cluster. The place of another unit, such as the former chair, is never used."""
    chair = data.officers.chair
    usual = find_authority_office(data.read, data.authority).place or ""
    if chair is None:
        return place_of(data, data.cluster, data.cluster_name, usual)
    known = letterhead(data.read, chair).place or find_office_place(
        data.read, data.authority, chair
    )
    return known or place_of(data, chair, data.unit_full_name(chair), usual)


def place_of(data: DocumentData, key: str, body: str, assumed: str = "") -> str:
    """Return the place of issue of a *body* for which the log has none."""
    return data.details.line(
        f"dia-danh/{key}", f"Địa danh: {body}", SHORT_BLANK * 3, assumed=assumed
    )


def body_key(data: DocumentData, issuer: str | None) -> str:
    """Return the part of a detail's key that names the authority, or another *issuer*."""
    return slug(issuer) if issuer else data.authority


def complete_number(number: str, ending: str) -> str:
    """Return a document's number with its *ending*, such as ``QĐ-STP``, unless it already has one."""
    return number if "/" in number else f"{number}/{ending}"


def signing_day(details: Details) -> date | None:
    """Ask for the day on which a document is signed."""
    return details.day("ngay", "Ngày ký")


def as_of_typed_date(data: DocumentData) -> DocumentData:
    """Move a draft forward to its typed date of signing, which decides the salary and the law."""
    typed = signing_day(data.details)
    if typed and typed > data.document_date:
        return data.as_of_date(typed)
    return data


def earliest_signing_day(data: DocumentData) -> date:
    """Return the first day on which an unsigned draft could be signed: its typed date, or else the log's day."""
    day = signing_day(data.details) or local_day(data.latest_entry_time)
    return max(day, data.document_date)


def _letterhead(
    data: DocumentData,
    names: tuple[str, str],
    ending: str,
    place: str,
    number: str,
    day: date | None,
) -> Letterhead:
    """Return a letterhead, and ask for the *number* and *day* that the log lacks. *ending* follows a bare number."""
    number = number or data.details.line("so", "Số văn bản", SHORT_BLANK)
    return Letterhead(
        *names,
        f"Số: {complete_number(number, ending)}",
        place=place_and_date(place, day or signing_day(data.details)),
    )


def _symbol_of(data: DocumentData, key: str, body: str, assumed: str = "") -> str:
    return data.details.line(
        f"ky-hieu/{key}",
        f"Ký hiệu văn bản: {body}",
        SHORT_BLANK,
        assumed=symbol_by_name(body) or assumed,
    )


def _parent_of(data: DocumentData, key: str, body: str) -> str:
    if (usual := parent_by_name(body)) == "":
        return ""
    return data.details.line(
        f"chu-quan/{key}", f"Cơ quan chủ quản: {body}", SHORT_BLANK * 5, assumed=usual or ""
    )
