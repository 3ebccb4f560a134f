"""The routes of the public pages: Vietnamese under ``/`` and English under ``/en/``, with the same paths."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from fastapi import APIRouter, Depends, FastAPI
from fastapi.responses import HTMLResponse

from services.portal.history_cache import capture_as_of_parameter
from services.portal.pages.audit_pages import audit_pages
from services.portal.pages.cycle_pages import cycle_pages
from services.portal.pages.decided_results import decided_results_page
from services.portal.pages.documents import document_files, document_pages
from services.portal.pages.excel_pages import excel_pages
from services.portal.pages.home_page import home_page
from services.portal.pages.open_data_pages import open_data_files, open_data_pages
from services.portal.pages.search_pages import search_pages
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.portal.rendering.page_route import PageRoute
from services.portal.rendering.paging import PageNumber, paginate
from services.reporting.projections.awards.awards import read_awards
from services.reporting.projections.awards.title_holders import current_title_holders
from services.reporting.projections.log.parked import parked_entries
from services.reporting.projections.log.refused import refused_events
from services.reporting.projections.log.timeline import (
    recorded_event_types,
    timeline_entries,
)
from services.reporting.projections.officers.officers import officers_by_year
from services.reporting.projections.registry.imported_awards import list_imported_awards
from services.reporting.projections.registry.organisations import read_shared_terminology
from services.reporting.projections.registry.unit_queries import (
    Unit,
    find_unit,
    get_name_lookup,
    unit_codes,
    unit_summaries,
)
from services.reporting.projections.registry.units import clusters, memberships
from services.reporting.projections.registry.units import units as unit_table
from services.reporting.projections.scoring.ranking import RankedUnit, find_ranking
from services.reporting.projections.year.cycles import all_cycles
from thidua.text import collation_key
from thidua.words.events import event_name
from thidua.words.terms import CLUSTER

if TYPE_CHECKING:
    from services.archive.store import SealedLog
    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer
    from services.reporting.projections.awards.awards import Award
    from services.reporting.snapshot import ReadSnapshot

UNITS_PER_PAGE: Final = 100


def add_pages(
    app: FastAPI,
    read_models: ReadModelProvider,
    archive: SealedLog,
    boxes: BallotArchiveCache,
    renderer: Renderer,
) -> None:
    """Add all public pages, each of which accepts an ``as_of`` parameter."""

    def include_page_router(routes: APIRouter, prefix: str = "") -> None:
        # Include each router directly, because nested routers build their routes twice.
        app.include_router(
            routes,
            prefix=prefix,
            default_response_class=HTMLResponse,
            include_in_schema=False,
            dependencies=[Depends(capture_as_of_parameter)],
        )

    # File routes go first; otherwise a page's path parameter would capture the ".docx" or ".csv" suffix.
    include_page_router(document_files(read_models, archive, boxes, sandbox=renderer.sandbox))
    include_page_router(open_data_files(read_models))
    for language, prefix in (("vi", ""), ("en", "/en")):
        include_page_router(home_page(read_models, renderer, language), prefix)
        include_page_router(decided_results_page(read_models, renderer, language), prefix)
        include_page_router(_registry_pages(read_models, renderer, language), prefix)
        include_page_router(_log_pages(read_models, renderer, language), prefix)
        include_page_router(audit_pages(read_models, archive, renderer, language), prefix)
        include_page_router(cycle_pages(read_models, renderer, language), prefix)
        include_page_router(document_pages(read_models, archive, boxes, renderer, language), prefix)
        include_page_router(excel_pages(read_models, renderer, language), prefix)
        include_page_router(search_pages(read_models, boxes, renderer, language), prefix)
        include_page_router(open_data_pages(read_models, renderer, language), prefix)


def _registry_pages(read_models: ReadModelProvider, renderer: Renderer, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/tro-giup")
    def help_page() -> HTMLResponse:
        with read_models.open_snapshot() as read:
            return renderer.render_page("help.html", language, "/tro-giup", read)

    @routes.get("/don-vi")
    def unit_list_page(page: PageNumber = 1) -> HTMLResponse:
        with read_models.open_snapshot() as read:
            shown = paginate(unit_codes(read), page, UNITS_PER_PAGE)
            get_name_lookup(read).load(shown.items)
            return renderer.render_page(
                "units.html",
                language,
                "/don-vi",
                read,
                source="/v1/units",
                page=shown,
                units=unit_summaries(read, shown.items),
                ended=shown.total - read.count(unit_table, ended=None),
            )

    @routes.get("/don-vi/{code}")
    def unit_page(code: given.Code) -> HTMLResponse:
        with read_models.open_snapshot() as read:
            record = require_found(find_unit(read, code), code)
            return renderer.render_page(
                "unit.html",
                language,
                f"/don-vi/{code}",
                read,
                source=f"/v1/units/{code}",
                unit=record,
                years=_unit_results_by_year(read, record),
                imported=list_imported_awards(read, code),
            )

    @routes.get("/cum/{authority}/{cluster}")
    def cluster_page(authority: given.Code, cluster: given.Code) -> HTMLResponse:
        with read_models.open_snapshot() as read:
            key = {"authority": authority, "cluster": cluster}
            record = require_found(read.first(clusters, **key), f"{authority}/{cluster}")
            cycles = all_cycles(read, **key)
            return renderer.render_page(
                "cluster.html",
                language,
                f"/cum/{authority}/{cluster}",
                read,
                cluster=f"{authority}/{cluster}",
                source=f"/v1/clusters/{authority}/{cluster}/officers",
                about={**record, "memberships": read.rows(memberships, **key)},
                officers=officers_by_year(read, authority, cluster),
                cycles=cycles,
                held=current_title_holders(read, cycles),
            )

    return routes


def _unit_results_by_year(
    read: ReadSnapshot, unit: Unit
) -> list[tuple[str, RankedUnit | None, list[Award]]]:
    """Return each year of the unit's clusters with its place in the ranking and its awards, newest first."""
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
        awards = [award for award in read_awards(read, cycle.cycle).rows if award.unit == unit.unit]
        years.append((cycle.cycle, place, awards))
    return years


def _unit_choices(read: ReadSnapshot, query: given.ListQuery) -> list[str]:
    """Return the units to offer in the timeline's filter: the members of the selected cycle, or all units if there are few."""
    if query.subject and "/" in query.subject:
        authority, cluster, _ = query.subject.split("/")
        rows = read.rows(memberships, authority=authority, cluster=cluster)
    else:
        rows = read.rows(unit_table) if read.count(unit_table) <= UNITS_PER_PAGE else []
    return get_name_lookup(read).sort_by_name(
        {row["unit"] for row in rows} | ({query.unit} if query.unit else set())
    )


def _log_pages(read_models: ReadModelProvider, renderer: Renderer, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/su-kien")
    def timeline_page(part: given.ListParameters) -> HTMLResponse:
        filters = {"subject": part.subject, "unit": part.unit, "type": part.type}
        wanted = {name: value for name, value in filters.items() if value is not None}
        with read_models.open_snapshot() as read:
            entries = timeline_entries(read, most=part.most, before=part.before, **wanted)
            more = {**wanted, "before": entries[-1].position} if len(entries) == part.most else None
            terms = CLUSTER if language == "en" else read_shared_terminology(read)
            return renderer.render_page(
                "timeline.html",
                language,
                "/su-kien",
                read,
                source="/v1/timeline",
                entries=entries,
                more=more,
                part=part,
                cycles=all_cycles(read),
                units=_unit_choices(read, part),
                types=sorted(
                    (
                        (event_type, terms.say(event_name(event_type, language)))
                        for event_type in recorded_event_types(read)
                    ),
                    key=lambda pair: collation_key(pair[1]),
                ),
            )

    @routes.get("/tu-choi")
    def refused_events_page(part: given.ListParameters) -> HTMLResponse:
        with read_models.open_snapshot() as read:
            entries = refused_events(read, subject=part.subject, most=part.most, before=part.before)
            more = entries[-1].position if len(entries) == part.most else None
            return renderer.render_page(
                "refused.html",
                language,
                "/tu-choi",
                read,
                source="/v1/refused",
                entries=entries,
                more=more,
            )

    @routes.get("/de-rieng")
    def parked_entries_page() -> HTMLResponse:
        with read_models.open_snapshot() as read:
            entries = parked_entries(read)
            return renderer.render_page(
                "parked.html", language, "/de-rieng", read, source="/v1/parked", entries=entries
            )

    return routes
