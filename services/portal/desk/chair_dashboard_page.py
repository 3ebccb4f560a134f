"""The chair's dashboard page: reminder texts, protests, cross-checks, closing of scores and corrections."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from fastapi import APIRouter, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.chair_dashboard import (
    open_protests,
    outstanding_tasks,
    preview_closing,
    team_progress,
)
from services.portal.desk.display_names import Names, task_title
from services.portal.desk.request_context import ROOT, DeskPages
from services.portal.desk.tasks import tasks
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.reporting.projections.cycles import cycle_of
from services.reporting.projections.leadership import acting_officers
from thidua.clock import local_day
from thidua.contracts import CONTRACTS
from thidua.contracts import ballots as b
from thidua.contracts.base import Role

if TYPE_CHECKING:
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/{code}/dieu-hanh/{authority}/{cluster}/{year}"
CHAIR_EVENTS: Final = frozenset(
    contract.data.word()
    for contract in CONTRACTS.values()
    if contract.data.ROLES == (Role.CHAIR, Role.DEPUTY)
    and "conference" not in contract.data.model_fields
)
"""The event types that the chair or deputy submits for the cluster, except those on the conference page."""
_DASHBOARD_EVENTS: Final = CHAIR_EVENTS | {b.ConferenceConvened.word()}


def chair_dashboard_pages(
    moments: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the chair's dashboard."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        page = _Page(moments, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", page.show)
    return routes


class _Page(DeskPages):
    """The dashboard's handler for one language."""

    def show(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Render the chair's dashboard from the current state of the log."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            ledger, now = visit.ledger, visit.now
            of_year = require_found(cycle_of(read, cycle), cycle)
            members = ledger.members(cycle, local_day(now))
            names = Names(ledger, read, visit.formatter, cycle, now)
            chair_tasks = [
                item
                for item in tasks(ledger, visit.source, now)
                if item.offer.subject == cycle and item.event in _DASHBOARD_EVENTS
            ]
            preview = preview_closing(ledger, visit.source, cycle, now)
            refused = preview.refused
            reason = refused and {"code": refused.code, "facts": refused.facts}
            return self.page(
                "leading.html",
                f"{ROOT}/{code}/dieu-hanh/{cycle}",
                read,
                ledger,
                cycle=cycle,
                code=code,
                members=members,
                of_year=of_year,
                now=now,
                led=acting_officers(read, cycle),
                owed=outstanding_tasks(
                    ledger, cycle, [item for item in members if item != code], names, now
                ),
                protests=open_protests(read, cycle),
                teams=team_progress(read, cycle),
                criteria=names.criteria,
                ranking=preview.ranking,
                problem=reason and visit.formatter.reason(reason, cycle),
                tasks=[(item, task_title(item, names)) for item in chair_tasks],
            )
