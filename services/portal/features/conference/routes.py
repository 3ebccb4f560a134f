"""The routes of conferences."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.portal.features.conference.conference_page import conference_pages
from services.portal.features.conference.shared_stage import live_stage
from services.portal.features.conference.timing_checks import check_conference_timing
from services.reporting.read_models.conference.conferences import Conference, list_conferences


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/conferences", summary="Hội nghị / conferences")
    def conferences(cycle: given.Cycle) -> Answer[list[Conference]]:
        """List the conferences, with their times, attendance, counting board and minutes."""
        return site.query_cycle(cycle, lambda read: list_conferences(read, cycle))

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    live_parts=[live_stage],
    desk=[conference_pages],
    checks=[check_conference_timing],
)
