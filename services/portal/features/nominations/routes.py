"""The routes of nominations and eligibility."""

from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.reporting.read_models.nominations import EligibilityResult, list_eligibility_results
from services.reporting.read_models.voting.ballot_queries import list_nominations


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/nominations", summary="Giới thiệu / nominations")
    def nominations(cycle: given.Cycle) -> Answer[list[dict[str, Any]]]:
        """List the nominations, with nominee, title or office, and nominator."""
        return site.query_cycle(cycle, lambda read: list_nominations(read, cycle))

    @routes.get(f"{CYCLE_API}/eligibility", summary="Điều kiện xét / eligibility")
    def eligibility_of(cycle: given.Cycle) -> Answer[list[EligibilityResult]]:
        """List each unit's eligibility per title, with the rule, fact and event behind every finding."""
        return site.query_cycle(cycle, lambda read: list_eligibility_results(read, cycle))

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api])
