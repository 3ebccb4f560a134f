"""The routes of ad hoc and thematic commendations."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.reporting.read_models.commendations import Commendation, list_commendations


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(
        f"{CYCLE_API}/commendations",
        summary="Khen thưởng đột xuất, theo chuyên đề / ad hoc and thematic commendations",
    )
    def commendations(cycle: given.Cycle) -> Answer[list[Commendation]]:
        """List the ad hoc and thematic commendations proposed, their decisions and how soon they were published."""
        return site.query_cycle(cycle, lambda read: list_commendations(read, cycle))

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api])
