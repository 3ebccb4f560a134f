"""The routes of award dossiers."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.portal.features.dossiers.date_checks import (
    check_dossier_dates,
    check_undated_appraisals,
)
from services.portal.features.dossiers.dossier_queue_page import dossier_queue_pages
from services.portal.features.dossiers.dossiers_page import dossier_pages
from services.portal.features.papers.dossier import missing_documents
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.awards.progress_queries import read_award_progress
from services.reporting.read_models.dossier_queries import Dossier, list_dossiers
from services.reporting.read_models.evidence.file_signatures import read_signature_findings
from services.reporting.read_models.rulebook.requirements import required_documents


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/dossiers", summary="Hồ sơ / dossiers")
    def dossiers(cycle: given.Cycle) -> Answer[list[Dossier]]:
        """List the award dossiers with their processing history, and the units' and the authority's deadlines in working days."""
        return site.query_cycle(cycle, lambda read: list_dossiers(read, cycle))

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/ho-so")
    def dossiers_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            sent = list_dossiers(read, cycle)
            progress = read_award_progress(read, cycle)
            return {
                "dossiers": sent,
                "missing": missing_documents_by_unit(read, cycle, sent),
                "unchecked": required_documents(read, cycle) is None
                and any(not item.appraised for item in sent),
                "owing": [
                    unit for unit, step in progress.dossiers.items() if step.step == "submit"
                ],
                "has_all": all(
                    unit in progress.facts.dossiers for unit, _ in progress.facts.proposals
                ),
                "signatures": read_signature_findings(read, cycle),
            }

        return site.render_cycle_page(
            "dossiers.html", language, cycle, "/ho-so", "/dossiers", query_page_data
        )

    return routes


def missing_documents_by_unit(
    read: ReadSnapshot, cycle: str, dossiers: Iterable[Dossier]
) -> dict[str, list[str]]:
    """
    Return the documents missing from each unit's award dossier.

    For a dossier that the authority sent back, these are the documents that it asked for. For one that is not
    appraised yet, they are the absent items of the authority's checklist.
    """
    missing = {}
    lapsed = read_award_progress(read, cycle).lapsed
    for dossier in dossiers:
        if dossier.state == "returned" or dossier.unit in lapsed:
            missing[dossier.unit] = list(dossier.missing)
        elif not dossier.appraised and (absent := missing_documents(read, cycle, dossier.unit)):
            missing[dossier.unit] = list(absent)
    return missing


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    pages=[_pages],
    desk=[dossier_queue_pages, dossier_pages],
    checks=[check_undated_appraisals, check_dossier_dates],
)
