"""The routes of the rating classes of units."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.portal.features.classes.class_checks import check_classes
from services.reporting.read_models.classes import Classes, read_performance_classes


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/classes", summary="Xếp loại đơn vị / classes of units")
    def classes(cycle: given.Cycle) -> Answer[Classes | None]:
        """Return each unit's rating class, assigned by points or by decision, or null if the cluster uses no classes."""
        return site.query_cycle(cycle, lambda read: read_performance_classes(read, cycle))

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], checks=[check_classes])
