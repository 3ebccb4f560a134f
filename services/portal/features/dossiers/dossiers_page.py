"""The page on which the authority's officer processes award proposals, from dossier to result notice."""

from typing import Final

from fastapi import APIRouter, Response
from fastapi.responses import HTMLResponse

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batches import find_batches
from services.portal.features.dossiers.dossiers import group_by_section, proposed_units
from services.portal.features.papers.dossier import uploaded_files
from services.portal.papers.packing import MAX_DOSSIER_BYTES
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.awards.council_results import read_council_results
from services.reporting.read_models.evidence.file_signatures import read_signature_findings
from services.reporting.read_models.year.cycles import find_cycle
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import DossierRequirementsSet
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

PATH: Final = "/{code}/ho-so/{authority}/{cluster}/{year}"


def dossier_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the officer's dossier page."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        routes.add_api_route(
            f"{prefix}{ROOT}{PATH}", _DossierPages(read_models, renderer, live, language).show
        )
    return routes


class _DossierPages(DeskPages):
    """The dossier page's handler for one language."""

    def show(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Render each unit's dossier with its available actions, followed by the council, decision and notice steps."""
        with self.read_models.open_snapshot() as read:
            desk_request = self.build_request_context(code, read)
            of_year = require_found(find_cycle(read, cycle), cycle)
            subject = parse_subject(cycle)
            open_tasks = (
                *desk_request.tasks(desk_request.now, cycle),
                *desk_request.tasks(desk_request.now, subject.authority),
            )
            steps = {
                step: [
                    (item, task_title(item, desk_request.display_names(item)))
                    for item in step_tasks
                ]
                for step, step_tasks in group_by_section(open_tasks, cycle).items()
            }
            required = desk_request.ledger.registry(subject.authority).papers.get(subject.year)
            return self.render_page(
                "officer.html",
                f"{ROOT}/{code}/ho-so/{cycle}",
                read,
                desk_request.ledger,
                cycle=cycle,
                code=code,
                now=desk_request.now,
                of_year=of_year,
                files=proposed_units(read, cycle, desk_request.now, required),
                awards=read_awards(read, cycle),
                council_results=read_council_results(read, cycle),
                required=required,
                most_bytes=MAX_DOSSIER_BYTES,
                signatures=read_signature_findings(read, cycle),
                sent=lambda unit: [item._asdict() for item in uploaded_files(read, cycle, unit)],
                listing=next(
                    (
                        item
                        for item in open_tasks
                        if item.event_name == DossierRequirementsSet.word()
                        and dict(item.offer.data)["year"] == subject.year
                    ),
                    None,
                ),
                steps=steps,
                together=next(
                    (
                        item
                        for item in find_batches(open_tasks)
                        if item.name.startswith(f"award-decided.{subject.year}.")
                    ),
                    None,
                ),
            )
