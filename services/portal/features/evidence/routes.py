"""The routes of evidence files."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.portal.features.evidence.missing_file_page import missing_file_pages
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.registry.unit_queries import find_unit
from services.reporting.read_models.scoring.score_queries import EvidenceFile, list_evidence_files


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/evidence/{{code}}", summary="Tài liệu kiểm chứng / a unit's evidence")
    def evidence_files(cycle: given.Cycle, code: given.Code) -> Answer[list[EvidenceFile]]:
        """List a unit's evidence files, with whether each is stored and where else it is used."""

        def query_evidence_files(read: ReadSnapshot) -> list[EvidenceFile]:
            require_found(find_unit(read, code), code)
            return list_evidence_files(read, cycle, code)

        return site.query_cycle(cycle, query_evidence_files)

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], desk=[missing_file_pages])
