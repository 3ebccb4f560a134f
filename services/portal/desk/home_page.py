"""The desk's entrance and the home screen of each unit and authority."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from fastapi import APIRouter, Response

from services.portal.desk.batches import find_batches
from services.portal.desk.blocked_steps import blocked_steps, unregistered_members
from services.portal.desk.chair_dashboard_page import CHAIR_EVENTS
from services.portal.desk.conference import cycle_in_conference
from services.portal.desk.display_names import task_title
from services.portal.desk.dossiers import SECTION_BY_EVENT
from services.portal.desk.next_year_setup import next_year_checklist
from services.portal.desk.protests import (
    contestable_scores,
    point_adjustments,
    unanswered_protests,
)
from services.portal.desk.request_context import (
    ROOT,
    DeskPages,
)
from services.portal.desk.unit_files import unit_files
from services.portal.documents.dossier import MAX_DOSSIER_BYTES
from services.portal.rendering import parameters as given
from services.reporting.projections.ranking import ranking
from services.reporting.projections.timeline import timeline_entries
from thidua.clock import local_day

if TYPE_CHECKING:
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer

_RECENT_EVENTS_SHOWN: Final = 20


def home_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the entrance and the home screens."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _HomePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}", pages.select_unit)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}", pages.desk)
    return routes


class _HomePages(DeskPages):
    """The handlers for one language."""

    def select_unit(self) -> Response:
        """Render the page on which users select their unit or authority."""
        ledger = self.live.newest()
        with self.moments.reading() as read:
            day = ledger.now(self.clock.now()).date()
            clusters = [
                (f"{registry.authority}/{cluster}", registry.members(cluster, day))
                for registry in map(ledger.registry, ledger.authorities())
                for cluster in registry.clusters
            ]
            context = {"clusters": clusters, "authorities": ledger.authorities()}
            return self.page("everybody.html", ROOT, read, ledger, **context)

    def desk(self, code: given.Code) -> Response:
        """Render the task list of a unit or authority."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            open_tasks = visit.tasks(visit.now)
            titles = {item.name: task_title(item, visit.names(item)) for item in open_tasks}
            points = contestable_scores(read, code, open_tasks)
            shown = {item.task.name for item in points}
            years = sorted({item.offer.subject for item in open_tasks if "/" in item.offer.subject})
            return self.page(
                "desk.html",
                f"{ROOT}/{code}",
                read,
                visit.ledger,
                code=code,
                speaker=visit.source,
                now=visit.now,
                tasks=[(item, titles[item.name]) for item in open_tasks if item.name not in shown],
                titles=titles,
                reopened=[
                    latest for year in years if (latest := ranking(read, year)) and latest.reopened
                ],
                points=points,
                adjusted=point_adjustments(read, code, points),
                unanswered=unanswered_protests(read, code, years),
                meetings=sorted(
                    {
                        cycle
                        for subject in {item.offer.subject for item in open_tasks}
                        if (cycle := cycle_in_conference(read, subject))
                    }
                ),
                awarding=sorted(
                    {
                        item.offer.subject
                        for item in open_tasks
                        if item.event in SECTION_BY_EVENT
                        and SECTION_BY_EVENT[item.event] != "rules"
                    },
                    reverse=True,
                ),
                led=sorted(
                    {item.offer.subject for item in open_tasks if item.event in CHAIR_EVENTS}
                ),
                years=[item for item in years if visit.ledger.frame(item).opened],
                together={item.tasks[0].event: item for item in reversed(find_batches(open_tasks))},
                files=list(unit_files(visit, years)),
                most_bytes=MAX_DOSSIER_BYTES,
                waiting=list(blocked_steps(read, code, open_tasks)),
                unregistered=unregistered_members(read, open_tasks),
                ahead=next_year_checklist(visit.ledger, code, open_tasks, local_day(visit.now)),
                done=timeline_entries(read, most=_RECENT_EVENTS_SHOWN, source=visit.source),
            )
