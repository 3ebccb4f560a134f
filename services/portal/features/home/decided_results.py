"""The page of final rankings and awards, which is all that an anonymous visitor sees of a members-only installation."""

from typing import NamedTuple

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.rendering.navigation import DECIDED_RESULTS
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.features.home.home_page import CLUSTERS_PER_PAGE, YearFilter
from services.reporting.read_models.awards.award_queries import cycles_with_awards, read_awards
from services.reporting.read_models.registry.cluster_order import sort_by_cluster
from services.reporting.read_models.scoring.ranking import (
    cycles_with_approved_ranking,
    find_ranking,
)
from services.reporting.read_models.voting.outdated import outdated_results
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.routing import Site
lazy from services.reporting.engine.snapshot import ReadSnapshot


class PublicYearResults(NamedTuple):
    """
    The public part of a cluster's year. The template gets nothing else, so it cannot leak anything else.

    ``ranking`` holds (rank, unit, final score) and ``awards`` holds (title, unit, decision, date).
    """

    cycle: str
    ranking: list[tuple[int, str, str]]
    awards: list[tuple[str, str, str | None, str | None]]
    is_under_review: bool


def decided_results_page(site: Site, language: str) -> APIRouter:
    """Return the page's route in ``vi`` or ``en``."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get(DECIDED_RESULTS)
    def decided_results(year: YearFilter = "", page: PageNumber = 1) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            cycles = _cycles_with_decisions(read)
            years = sorted({str(parse_subject(cycle).year) for cycle in cycles}, reverse=True)
            year = year if year in years else next(iter(years), "")
            of_year = [cycle for cycle in cycles if cycle.endswith(f"/{year}")]
            shown = paginate(of_year, page, CLUSTERS_PER_PAGE)
            return site.renderer.render_page(
                "decided_results.html",
                language,
                DECIDED_RESULTS,
                read,
                years=years,
                chosen_year=year,
                page=shown,
                results=[_build_public_year_results(read, cycle) for cycle in shown.items],
            )

    return routes


def _cycles_with_decisions(read: ReadSnapshot) -> list[str]:
    return sort_by_cluster(
        read, sorted(cycles_with_approved_ranking(read) | cycles_with_awards(read))
    )


def _build_public_year_results(read: ReadSnapshot, cycle: str) -> PublicYearResults:
    latest = find_ranking(read, cycle)
    rows = latest.rows if latest and latest.approved and not latest.outdated else []
    return PublicYearResults(
        cycle,
        [(row.rank, row.unit, row.total) for row in rows],
        [
            (award.award, award.unit, award.decision, award.decided_on)
            for award in read_awards(read, cycle).rows
            if award.state == "decided"
        ],
        is_under_review=not rows or bool(outdated_results(read, cycle)),
    )
