"""The routes of the rulebook."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.routing import CYCLE_API, Feature, Site, require_version
from services.portal.features.rulebook.deadline_checks import (
    check_early_deadlines,
    check_extensions,
    check_missing_deadlines,
)
from services.portal.features.rulebook.revision_checks import check_revised_criteria
from services.reporting.read_models.rulebook.rules import Rulebook, find_rulebook


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/rulebook", summary="Quy chế và bảng điểm / the rulebook")
    def rulebook_of(cycle: given.Cycle, version: given.Version = None) -> Answer[Rulebook | None]:
        """Return the scoring table and voting rules (latest version by default), or null if none is adopted."""
        return site.query_cycle(
            cycle, lambda read: require_version(find_rulebook(read, cycle, version), version)
        )

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    checks=[
        check_missing_deadlines,
        check_extensions,
        check_early_deadlines,
        check_revised_criteria,
    ],
)
