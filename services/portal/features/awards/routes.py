"""The routes of award proposals and decisions."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.portal.features.awards.award_checks import check_awards
from services.portal.features.awards.bulk_summaries import summarise_appraisals, summarise_awards
from services.portal.features.awards.reward_checks import check_rewards
from services.portal.features.awards.salary_checks import check_salaries
from services.reporting.read_models.awards.award_queries import Awards, read_awards
from services.reporting.read_models.awards.council_results import read_council_results
from services.reporting.read_models.awards.progress_queries import read_award_progress
from services.reporting.read_models.commendations import list_commendations
from services.reporting.read_models.rulebook.issuers import awarding_bodies_by_title
from services.reporting.read_models.voting.outdated import outdated_results
lazy from services.reporting.engine.snapshot import ReadSnapshot


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/awards", summary="Đề nghị và khen thưởng / proposals and awards")
    def awards(cycle: given.Cycle) -> Answer[Awards]:
        """Return the award proposals, the decisions and the current reward amounts."""
        return site.query_cycle(cycle, lambda read: read_awards(read, cycle))

    return routes


def _page_data(read: ReadSnapshot, cycle: str) -> dict[str, object]:
    awards = read_awards(read, cycle)
    marked = {(one.unit, one.name) for one in outdated_results(read, cycle) if one.kind == "award"}
    return {
        "awards": awards,
        "outdated_awards": [row for row in awards.rows if (row.unit, row.award) in marked],
        "rejection_of": read_award_progress(read, cycle).facts.rejection,
        "commendations": list_commendations(read, cycle),
        "council_results": read_council_results(read, cycle),
        "conferred_by": awarding_bodies_by_title(read, cycle),
    }


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/khen-thuong")
    def awards_page(cycle: given.Cycle) -> HTMLResponse:
        return site.render_cycle_page(
            "awards.html",
            language,
            cycle,
            "/khen-thuong",
            "/awards",
            lambda read: _page_data(read, cycle),
            shows_results=True,
        )

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    pages=[_pages],
    checks=[check_awards, check_rewards, check_salaries, summarise_appraisals, summarise_awards],
)
