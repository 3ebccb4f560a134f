"""The page for mail addresses, and the links in mails that lead to a task."""

from http import HTTPStatus

from fastapi import APIRouter, Response
from fastapi.responses import RedirectResponse

from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.desk.task_cells import task_path
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.features.home.cycle_view import CycleView
from services.portal.features.year.step_tasks import task_for_results
from services.reporting.read_models.progress import TARGET_RESULTS
from services.reporting.read_models.year.cycles import find_cycle
from thidua.contracts.ballots import ClusterReportSubmitted
from thidua.contracts.pledges import ShortcomingMended
from thidua.contracts.units import CrossCheckRecordedV3
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_EVENT_BY_STEP = {
    "cross-check": CrossCheckRecordedV3.word(),
    "cluster-report": ClusterReportSubmitted.word(),
    "shortcoming": ShortcomingMended.word(),
}
"""The event types for the steps that are not cells in the recipient's own row of the progress board."""


def mail_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the address page and of the links to tasks."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _MailPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/thu-bao", pages.show_addresses)
        if language == "vi":
            path = f"{ROOT}/{{code}}/den-viec/{{authority}}/{{cluster}}/{{year}}/{{name}}"
            routes.add_api_route(path, pages.redirect_to_task)
    return routes


class _MailPages(DeskPages):
    """The handlers for one language."""

    def show_addresses(self, code: given.Code) -> Response:
        """
        Render the page for managing mail addresses.

        The HTML contains no addresses: the browser fetches them from the notification service with a signed
        request.
        """
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            path = f"{ROOT}/{code}/thu-bao"
            return self.render_page(
                "mail_addresses.html",
                path,
                read,
                request.ledger,
                code=code,
                signer=request.source,
                time=None,
            )

    def redirect_to_task(self, code: given.Code, cycle: given.Cycle, name: str) -> Response:
        """
        Redirect to the place of the user's task for a given step or event type.

        If there is not exactly one such task, redirect to the cycle's page.
        """
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            request = self.build_request_context(code, read)
            tasks = _find_tasks_by_name(CycleView(request, cycle), name)
        target = task_path(request.ledger, tasks[0]) if len(tasks) == 1 else f"dieu-hanh/{cycle}"
        return RedirectResponse(f"{ROOT}/{code}/{target}", HTTPStatus.SEE_OTHER)


def _find_tasks_by_name(view: CycleView, name: str) -> list[Task]:
    event, row = _EVENT_BY_STEP.get(name, name), view.own_progress_row
    if name == TARGET_RESULTS and row and (results := task_for_results(view.tasks, row)):
        return [results]
    cells = [cell for cell in (*row.cells, *row.periods) if cell.step == event] if row else []
    if not cells:
        tasks = [task for task in view.tasks if task.event_name == event]
        return [task for task in tasks if task.offer.is_required] or tasks
    due = (cell for cell in cells if cell.due and cell.is_awaited)
    return [task for cell in due if (task := view.task_for_own_step(cell))]
