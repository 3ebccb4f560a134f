"""The page on which the authority's officer takes a year's proposals from their dossiers to the notice of the result."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from fastapi import APIRouter, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.dossiers import by_step, files_of
from services.portal.desk.names import title_of
from services.portal.desk.together import groups
from services.portal.desk.visit import ROOT, DeskPages
from services.portal.documents.dossier import MOST_BYTES, sent_by
from services.portal.rendering import parameters as given
from services.portal.rendering.faults import found
from services.reporting.projections.cycles import cycle_of
from services.reporting.projections.file_signatures import signatures_of

if TYPE_CHECKING:
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/{code}/ho-so/{authority}/{cluster}/{year}"


def dossier_pages(moments: Moments, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """The dossiers of every year, under the desk of each code."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        routes.add_api_route(
            f"{prefix}{ROOT}{PATH}", _Pages(moments, renderer, live, language).show
        )
    return routes


class _Pages(DeskPages):
    """The page in one language."""

    def show(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Each unit's dossier with what may be done about it, then council, decision and notice."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            of_year = found(cycle_of(read, cycle), cycle)
            authority, _, year = cycle.split("/")
            known = visit.tasks(visit.now)
            steps = {
                step: [(one, title_of(one, visit.names(one))) for one in some]
                for step, some in by_step(known, cycle).items()
            }
            required = visit.ledger.registry(authority).papers.get(int(year))
            return self.page(
                "officer.html",
                f"{ROOT}/{code}/ho-so/{cycle}",
                read,
                visit.ledger,
                cycle=cycle,
                code=code,
                now=visit.now,
                of_year=of_year,
                files=files_of(read, cycle, visit.now, required),
                required=required,
                most_bytes=MOST_BYTES,
                signatures=signatures_of(read, cycle),
                sent=lambda unit: [one._asdict() for one in sent_by(read, cycle, unit)],
                listing=next(
                    (
                        one
                        for one in known
                        if one.event == "dossier-requirements-set"
                        and dict(one.offer.data)["year"] == int(year)
                    ),
                    None,
                ),
                steps=steps,
                together=next(
                    (one for one in groups(known) if one.name == f"award-decided.{year}"), None
                ),
            )
