"""Queries for the kind of year that a stored number stands for: in a cluster, in an office's records and in an event."""

from collections.abc import Mapping
from datetime import date
from typing import Any, Final, NamedTuple

from services.reporting.read_models.honours import staff_years
from services.reporting.read_models.registry.organisations import (
    find_cluster_organisation,
    find_first_organisation,
)
from services.reporting.read_models.registry.units import clusters, memberships
from services.reporting.read_models.year.cycles import cycles
from thidua.contracts import units as u
from thidua.words.years import CALENDAR, SCHOOL, YEAR_KINDS, YearKind
lazy from services.reporting.engine.snapshot import ReadSnapshot

YEAR_FIELDS: Final = frozenset({"year", "for_year", "first", "until"})
"""The names under which events hold the number of a year. Some events have a date of the same name."""


class YearReading(NamedTuple):
    """How an office's number is read. It *is_assumed* if the number could also mean another year."""

    kind: YearKind
    is_assumed: bool = False


def cluster_year_kind(read: ReadSnapshot, authority: str, cluster: str, year: int) -> YearKind:
    """Return a cluster's kind of *year*. An earlier year that is yet to be entered is like the next opened or organised one."""
    organised = find_cluster_organisation(read, cluster, year, authority)
    if organised is None and all(
        find_cluster_organisation(read, cluster, opened, authority)
        for opened in read.memoise(_opened_years).get((authority, cluster), ())
        if opened >= year
    ):
        organised = find_first_organisation(read, cluster, authority)
    return organised.terms.year_kind if organised else CALENDAR


def year_kinds_under(read: ReadSnapshot, scope: str, year: int) -> set[YearKind]:
    """Return the kinds of *year* of a cycle's cluster, of an authority's clusters, or of all if *scope* is empty."""
    authority, cluster, *_ = f"{scope}/".split("/")
    keys = (
        [(authority, cluster)]
        if cluster
        else read.memoise(_clusters_by_authority).get(authority, ())
    )
    return {cluster_year_kind(read, *key, year) for key in keys}


def is_among_schools(read: ReadSnapshot, office: str, year: int) -> bool:
    """Return whether a unit has been in a cluster that counts *year* as a school year, or an authority has only such clusters."""
    own = read.memoise(_clusters_by_unit).get(office, ())
    return year_kinds_under(read, office, year) == {SCHOOL.by_start} or any(
        cluster_year_kind(read, *key, year) == SCHOOL.by_start for key in own
    )


def imported_award_year(read: ReadSnapshot, award: Mapping[str, Any]) -> YearReading:
    """Return how the year of an imported *award*, given as its row or its event's JSON, is read."""
    if award.get("year_kind"):
        return YearReading(YEAR_KINDS[award["year_kind"]])
    # Release 0.5.0 marked a school year in the reference.
    if award.get("reference", "").endswith("-nam-hoc"):
        return YearReading(SCHOOL)
    if not is_among_schools(read, award["unit"], award["year"]):
        return YearReading(CALENDAR)
    # Release 0.4.0 stored the first year. A decision from the following summer on points to that.
    is_by_start = (award.get("decided_on") or "") >= f"{award['year'] + 1}-05"
    return YearReading(SCHOOL.by_start if is_by_start else SCHOOL, is_assumed=True)


def staff_year(read: ReadSnapshot, authority: str, office: str, year: int) -> YearReading:
    """Return how the *year* of an office's staff titles is read: as its rules last stated, or else as is likely."""
    stated = read.memoise(_stated_staff_kinds)
    own, above = (
        [kind for since, kind in stated.get(code, ()) if since <= year]
        for code in (office, authority)
    )
    if own:
        return YearReading(own[-1])
    # A department that counts its own staff by calendar year may still be in charge of schools.
    if above[-1:] == [SCHOOL]:
        return YearReading(SCHOOL)
    later = stated.get(office)
    is_school = later[0][1] == SCHOOL if later else is_among_schools(read, office, year)
    return YearReading(SCHOOL if is_school else CALENDAR, is_assumed=is_school)


def own_year_kind(
    read: ReadSnapshot, event: str, subject: str, data: Mapping[str, Any]
) -> YearKind | None:
    """Return the kind of year in an event's *data*, or ``None`` if the event counts in its clusters' years."""
    if data.get("year_kind"):
        return YEAR_KINDS[data["year_kind"]]
    if event == u.AwardImportedV2.word():
        return imported_award_year(read, data).kind
    if event in {u.HonourRulesSetV2.word(), u.HonoursDecidedV2.word()}:
        return staff_year(read, subject, data["unit"], data["year"]).kind
    return CALENDAR if event == u.CalendarPublishedV2.word() else None


def event_year_kinds(
    read: ReadSnapshot, event: str, subject: str, data: Mapping[str, Any], year: int
) -> set[YearKind]:
    """Return what the number *year* in an event's *data* stands for. An authority's rule may apply to both kinds."""
    if own := own_year_kind(read, event, subject, data):
        return {own}
    named = [data["cluster"]] if "cluster" in data else data.get("clusters", ())
    concerned = named or _clusters_formed_by(read, subject, year)
    scopes = [f"{subject}/{cluster}" for cluster in concerned] or [subject]
    return {kind for scope in scopes for kind in year_kinds_under(read, scope, year)}


def _clusters_formed_by(read: ReadSnapshot, authority: str, year: int) -> list[str]:
    """Return the clusters that were formed by the calendar year in which their *year* ends, or that opened it anyway."""
    opened = read.memoise(_opened_years)
    return [
        cluster
        for cluster, formed in read.memoise(_years_of_forming).get(authority, {}).items()
        if formed <= year
        or year in opened.get((authority, cluster), ())
        or (formed == year + 1 and cluster_year_kind(read, authority, cluster, year).is_split)
    ]


def _years_of_forming(read: ReadSnapshot) -> dict[str, dict[str, int]]:
    found: dict[str, dict[str, int]] = {}
    for authority, cluster, day in read.values(clusters, "authority", "cluster", "valid_from"):
        found.setdefault(authority, {})[cluster] = date.fromisoformat(day).year
    return found


def _stated_staff_kinds(read: ReadSnapshot) -> dict[str, list[tuple[int, YearKind]]]:
    found: dict[str, list[tuple[int, YearKind]]] = {}
    for office, year, code in sorted(read.values(staff_years, "unit", "year", "year_kind")):
        if code:
            found.setdefault(office, []).append((year, YEAR_KINDS[code]))
    return found


def _opened_years(read: ReadSnapshot) -> dict[tuple[str, str], list[int]]:
    found: dict[tuple[str, str], list[int]] = {}
    rows = read.values(cycles, "authority", "cluster", "year", "opened")
    for authority, cluster, year, opened in rows:
        if opened:
            found.setdefault((authority, cluster), []).append(year)
    return found


def _clusters_by_authority(read: ReadSnapshot) -> dict[str, list[tuple[str, str]]]:
    found: dict[str, list[tuple[str, str]]] = {}
    for authority, cluster in read.values(clusters, "authority", "cluster"):
        for scope in (authority, ""):
            found.setdefault(scope, []).append((authority, cluster))
    return found


def _clusters_by_unit(read: ReadSnapshot) -> dict[str, list[tuple[str, str]]]:
    found: dict[str, list[tuple[str, str]]] = {}
    for unit, authority, cluster in read.values(memberships, "unit", "authority", "cluster"):
        found.setdefault(unit, []).append((authority, cluster))
    return found
