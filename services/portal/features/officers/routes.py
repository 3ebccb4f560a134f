"""The routes of a cluster's officers."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import NotFoundError
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.portal.features.officers.election_checks import check_elections, check_kept_grants
from services.reporting.read_models.officers.seats import Officers, officers_by_year, read_officers
from services.reporting.read_models.registry.unit_queries import all_clusters


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/officers", summary="Cụm trưởng, Cụm phó / chair and deputy")
    def officers(cycle: given.Cycle) -> Answer[Officers]:
        """Return the cycle's officers and how each was appointed."""
        return site.query_cycle(cycle, lambda read: read_officers(read, cycle))

    @routes.get(
        "/clusters/{authority}/{cluster}/officers",
        summary="Cụm trưởng, Cụm phó qua các năm / officers through the years",
        name="officers",
    )
    def officers_of_cluster(authority: given.Code, cluster: given.Code) -> Answer[list[Officers]]:
        """List the chair and deputy of every year, newest first, and how each was appointed."""
        with site.read_models.open_snapshot() as read:
            known = {(one["authority"], one["cluster"]) for one in all_clusters(read)}
            if (authority, cluster) not in known:
                raise NotFoundError(f"{authority}/{cluster}")
            return site.answer(read, officers_by_year(read, authority, cluster))

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent, api=[_api], checks=[check_elections, check_kept_grants]
)
