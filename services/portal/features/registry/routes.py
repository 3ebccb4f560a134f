"""The routes of units and clusters."""

from dataclasses import dataclass, fields
from operator import attrgetter, itemgetter
from pathlib import Path
from typing import Any, Final, NamedTuple

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.core.routing import Feature, Site
from services.portal.features.registry.pickers import autocomplete_routes
from services.portal.features.registry.registry_pages import registry_pages
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.awards.title_holders import current_title_holders
from services.reporting.read_models.awards.unit_awards import UnitAward, list_unit_awards
from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.officers.seats import officers_by_year
from services.reporting.read_models.registry.imported_awards import (
    ImportedAward,
    list_imported_awards,
)
from services.reporting.read_models.registry.members import (
    list_cluster_members,
    list_members_at_any_time,
)
from services.reporting.read_models.registry.unit_queries import (
    Unit,
    all_clusters,
    all_units,
    count_ended_units,
    find_unit,
    get_name_lookup,
    unit_codes,
    unit_summaries,
)
from services.reporting.read_models.registry.year_kinds import cluster_year_kind
from services.reporting.read_models.scoring.ranking import RankedUnit, find_ranking
from services.reporting.read_models.voting.outdated import outdated_results
from services.reporting.read_models.year.cycles import all_cycles

UNITS_PER_PAGE: Final = 100


@dataclass(frozen=True, slots=True, kw_only=True)
class UnitWithAwards(Unit):
    """A unit with its awards in force, including imported ones."""

    awards: list[UnitAward]


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get("/units", summary="Các đơn vị / units")
    def units() -> Answer[list[Unit]]:
        """List every unit ever registered, with its names, changes and memberships."""
        with site.read_models.open_snapshot() as read:
            by_code = sorted(all_units(read), key=attrgetter("unit"))
            return site.answer(read, by_code)

    @routes.get("/units/{code}", summary="Một đơn vị và lịch sử / one unit with its history")
    def unit(code: given.Code) -> Answer[UnitWithAwards]:
        """Return a unit's name history, mergers, memberships, delegates and awards."""
        with site.read_models.open_snapshot() as read:
            found = require_found(find_unit(read, code), code)
            known = {one.name: getattr(found, one.name) for one in fields(found)}
            awards = list_unit_awards(read, unit=code)
            return site.answer(read, UnitWithAwards(**known, awards=awards))

    @routes.get("/clusters", summary="Các cụm thi đua / clusters")
    def clusters() -> Answer[list[dict[str, Any]]]:
        """List all clusters with their names and memberships."""
        with site.read_models.open_snapshot() as read:
            by_code = sorted(all_clusters(read), key=itemgetter("authority", "cluster"))
            return site.answer(read, by_code)

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/don-vi")
    def unit_list_page(page: PageNumber = 1) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            shown = paginate(unit_codes(read), page, UNITS_PER_PAGE)
            get_name_lookup(read).load(shown.items)
            return site.renderer.render_page(
                "units.html",
                language,
                "/don-vi",
                read,
                source="/v1/units",
                page=shown,
                units=unit_summaries(read, shown.items),
                ended=count_ended_units(read),
            )

    @routes.get("/don-vi/{code}")
    def unit_page(code: given.Code) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            record = require_found(find_unit(read, code), code)
            imported = list_imported_awards(read, code)
            return site.renderer.render_page(
                "unit.html",
                language,
                f"/don-vi/{code}",
                read,
                source=f"/v1/units/{code}",
                unit=record,
                today=snapshot_day(read).isoformat(),
                clusters=_present_clusters(read, record),
                years=_unit_results_by_year(read, record, imported),
                imported=imported,
            )

    @routes.get("/cum/{authority}/{cluster}")
    def cluster_page(authority: given.Code, cluster: given.Code) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            key = {"authority": authority, "cluster": cluster}
            record = require_found(
                next(iter(all_clusters(read, **key)), None), f"{authority}/{cluster}"
            )
            cycles = all_cycles(read, **key)
            return site.renderer.render_page(
                "cluster.html",
                language,
                f"/cum/{authority}/{cluster}",
                read,
                cluster=f"{authority}/{cluster}",
                source=f"/v1/clusters/{authority}/{cluster}/officers",
                about=record,
                officers=officers_by_year(read, authority, cluster),
                cycles=cycles,
                held=current_title_holders(read, cycles),
            )

    return routes


def _present_clusters(read: ReadSnapshot, unit: Unit) -> list[str]:
    joined = dict.fromkeys((one.authority, one.cluster) for one in unit.memberships)
    return [
        f"{authority}/{cluster}"
        for authority, cluster in joined
        if unit.unit in list_cluster_members(read, authority, cluster, snapshot_day(read))
    ]


class _UnitYear(NamedTuple):
    """A unit's results in one year. *cycle* is ``None`` for a year that has only imported awards."""

    year: int
    cycle: str | None
    place: RankedUnit | None
    awards: list[Award]
    imported: list[ImportedAward]
    is_outdated: bool


def _unit_results_by_year(
    read: ReadSnapshot, unit: Unit, imported: list[ImportedAward]
) -> list[_UnitYear]:
    """Return each year in which the unit was a member or has a result, newest first."""
    by_year: dict[str, list[ImportedAward]] = {}
    for award in imported:
        by_year.setdefault(award.year_name, []).append(award)
    joined = {(membership.authority, membership.cluster) for membership in unit.memberships}
    cycles = [
        cycle
        for authority, cluster in joined
        for cycle in all_cycles(read, authority=authority, cluster=cluster)
    ]
    years = []
    for cycle in sorted(cycles, key=lambda cycle: (-cycle.year, cycle.cycle)):
        ranked = find_ranking(read, cycle.cycle)
        place = (
            next((row for row in ranked.rows if row.unit == unit.unit), None) if ranked else None
        )
        awards = [
            award
            for award in read_awards(read, cycle.cycle).with_approved
            if award.unit == unit.unit
        ]
        if not (place or awards or unit.unit in list_members_at_any_time(read, cycle.cycle)):
            continue
        kind = cluster_year_kind(read, cycle.authority, cycle.cluster, cycle.year)
        earlier, is_outdated = (
            by_year.pop(kind.span(cycle.year), []),
            bool(outdated_results(read, cycle.cycle)),
        )
        years.append(_UnitYear(cycle.year, cycle.cycle, place, awards, earlier, is_outdated))
    years += [
        _UnitYear(rows[0].start, None, None, [], rows, is_outdated=False)
        for rows in by_year.values()
    ]
    return sorted(years, key=lambda one: -one.year)


FEATURE: Final = Feature(
    Path(__file__).parent, api=[_api], pages=[_pages], desk=[autocomplete_routes, registry_pages]
)
