"""The routes of the public pages: Vietnamese under ``/`` and English under ``/en/``, with the same paths."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from fastapi import APIRouter, Depends, FastAPI
from fastapi.responses import HTMLResponse

from services.portal.history_cache import capture_as_of
from services.portal.pages.audit_pages import audit_pages
from services.portal.pages.cycle_pages import cycle_pages
from services.portal.pages.documents import document_files, document_pages
from services.portal.pages.excel_pages import excel_pages
from services.portal.pages.open_data_pages import open_data_files, open_data_pages
from services.portal.pages.search_pages import search_pages
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.portal.rendering.page_route import PageRoute
from services.reporting.progress import STEPS
from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import ballots_of
from services.reporting.projections.board import board
from services.reporting.projections.cycles import all_cycles, milestones_of
from services.reporting.projections.officers import officers_by_year
from services.reporting.projections.organisations import shared_terms
from services.reporting.projections.parked import parked_entries
from services.reporting.projections.refused import refused_events
from services.reporting.projections.timeline import (
    entries_by_outcome,
    recorded_event_types,
    timeline_entries,
)
from services.reporting.projections.title_holders import current_title_holders
from services.reporting.projections.unit_queries import all_clusters, all_units
from services.reporting.projections.unit_queries import unit as unit_of
from thidua.text import collation_key
from thidua.words.events import event_name
from thidua.words.terms import CLUSTER

if TYPE_CHECKING:
    from services.archive.store import SealedLog
    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer
    from services.reporting.progress import Board
    from services.reporting.projections.awards import Award
    from services.reporting.projections.ballot_queries import Ballot
    from services.reporting.projections.cycles import Cycle
    from services.reporting.snapshot import ReadSnapshot

RECENT_EVENTS_SHOWN = 10
_MAX_DETAILED_CYCLES: Final = 12
"""The number of cycles whose status the home page shows; each needs several queries."""


class CycleSummary(NamedTuple):
    """A cycle's summary on the home page; ``board`` is ``None`` for older cycles."""

    of: Cycle
    ballots: list[Ballot]
    board: Board | None
    notified: bool
    awards: list[Award]

    @property
    def finished(self) -> bool:
        """Whether the cycle has results: it is closed, has award proposals or has a decided ballot."""
        return bool(self.of.closed or self.awards) or any(
            ballot.state == "decided" for ballot in self.ballots
        )


def add_pages(
    app: FastAPI,
    moments: ReadModelProvider,
    archive: SealedLog,
    boxes: BallotArchiveCache,
    renderer: Renderer,
) -> None:
    """Add all public pages, each of which accepts an ``as_of`` parameter."""

    def add(routes: APIRouter, prefix: str = "") -> None:
        # Include each router directly, because nested routers build their routes twice.
        app.include_router(
            routes,
            prefix=prefix,
            default_response_class=HTMLResponse,
            include_in_schema=False,
            dependencies=[Depends(capture_as_of)],
        )

    # File routes go first; otherwise a page's path parameter would capture the ".docx" or ".csv" suffix.
    add(document_files(moments, archive, boxes, sandbox=renderer.sandbox))
    add(open_data_files(moments))
    for language, prefix in (("vi", ""), ("en", "/en")):
        add(_registry_pages(moments, renderer, language), prefix)
        add(_log_pages(moments, renderer, language), prefix)
        add(audit_pages(moments, archive, renderer, language), prefix)
        add(cycle_pages(moments, renderer, language), prefix)
        add(document_pages(moments, archive, boxes, renderer, language), prefix)
        add(excel_pages(moments, renderer, language), prefix)
        add(search_pages(moments, renderer, language), prefix)
        add(open_data_pages(moments, renderer, language), prefix)


def _registry_pages(moments: ReadModelProvider, renderer: Renderer, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/")
    def home() -> HTMLResponse:
        with moments.reading() as read:
            return renderer.page(
                "home.html",
                language,
                "/",
                read,
                source="/v1/cycles",
                years=_cycle_summaries(read),
                steps=STEPS,
                clusters=all_clusters(read),
                counted=entries_by_outcome(read),
                latest=timeline_entries(read, most=RECENT_EVENTS_SHOWN),
            )

    @routes.get("/tro-giup")
    def help_page() -> HTMLResponse:
        with moments.reading() as read:
            return renderer.page("help.html", language, "/tro-giup", read)

    @routes.get("/don-vi")
    def units() -> HTMLResponse:
        with moments.reading() as read:
            found_units = all_units(read)
            return renderer.page(
                "units.html", language, "/don-vi", read, source="/v1/units", units=found_units
            )

    @routes.get("/don-vi/{code}")
    def unit(code: given.Code) -> HTMLResponse:
        with moments.reading() as read:
            record = require_found(unit_of(read, code), code)
            clusters = {(m.authority, m.cluster) for m in record.memberships}
            cycles = [c for c in all_cycles(read) if (c.authority, c.cluster) in clusters]
            latest = timeline_entries(read, unit=code, most=RECENT_EVENTS_SHOWN)
            about = {"unit": record, "cycles": cycles, "latest": latest}
            source = f"/v1/units/{code}"
            return renderer.page(
                "unit.html", language, f"/don-vi/{code}", read, source=source, **about
            )

    @routes.get("/cum/{authority}/{cluster}")
    def cluster(authority: given.Code, cluster: given.Code) -> HTMLResponse:
        with moments.reading() as read:
            named = (c for c in all_clusters(read) if c["cluster"] == cluster)
            record = next((c for c in named if c["authority"] == authority), None)
            cycles = [
                c for c in all_cycles(read) if (c.authority, c.cluster) == (authority, cluster)
            ]
            return renderer.page(
                "cluster.html",
                language,
                f"/cum/{authority}/{cluster}",
                read,
                cluster=f"{authority}/{cluster}",
                source=f"/v1/clusters/{authority}/{cluster}/officers",
                about=require_found(record, f"{authority}/{cluster}"),
                officers=officers_by_year(read, authority, cluster),
                cycles=cycles,
                held=current_title_holders(read, cycles),
            )

    return routes


def _cycle_summaries(read: ReadSnapshot) -> list[CycleSummary]:
    """Return the summaries of all cycles, newest first, with those that have results before the others."""
    years = []
    for index, cycle in enumerate(all_cycles(read)):
        is_detailed = index < _MAX_DETAILED_CYCLES
        passed = (
            {reached.milestone for reached in milestones_of(read, cycle.cycle)}
            if is_detailed
            else set()
        )
        years.append(
            CycleSummary(
                cycle,
                ballots_of(read, cycle.cycle) if is_detailed else [],
                board(read, cycle.cycle) if is_detailed else None,
                "notified" in passed,
                awards_of(read, cycle.cycle).rows if is_detailed else [],
            )
        )
    return sorted(years, key=lambda year: not year.finished)


def _log_pages(moments: ReadModelProvider, renderer: Renderer, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/su-kien")
    def timeline(part: given.ListParameters) -> HTMLResponse:
        filters = {"subject": part.subject, "unit": part.unit, "type": part.type}
        wanted = {name: value for name, value in filters.items() if value is not None}
        with moments.reading() as read:
            entries = timeline_entries(read, most=part.most, before=part.before, **wanted)
            more = {**wanted, "before": entries[-1].position} if len(entries) == part.most else None
            terms = CLUSTER if language == "en" else shared_terms(read)
            return renderer.page(
                "timeline.html",
                language,
                "/su-kien",
                read,
                source="/v1/timeline",
                entries=entries,
                more=more,
                part=part,
                cycles=all_cycles(read),
                units=all_units(read),
                types=sorted(
                    (
                        (event_type, terms.say(event_name(event_type, language)))
                        for event_type in recorded_event_types(read)
                    ),
                    key=lambda pair: collation_key(pair[1]),
                ),
            )

    @routes.get("/tu-choi")
    def refused(part: given.ListParameters) -> HTMLResponse:
        with moments.reading() as read:
            entries = refused_events(read, subject=part.subject, most=part.most, before=part.before)
            more = entries[-1].position if len(entries) == part.most else None
            return renderer.page(
                "refused.html",
                language,
                "/tu-choi",
                read,
                source="/v1/refused",
                entries=entries,
                more=more,
            )

    @routes.get("/de-rieng")
    def parked() -> HTMLResponse:
        with moments.reading() as read:
            entries = parked_entries(read)
            return renderer.page(
                "parked.html", language, "/de-rieng", read, source="/v1/parked", entries=entries
            )

    return routes
