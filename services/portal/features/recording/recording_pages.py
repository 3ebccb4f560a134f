"""The overview of a year's records, grants and disputes, and the page on which a unit confirms all its records at once."""

from collections.abc import Iterable
from datetime import date
from typing import Annotated, Final

from fastapi import APIRouter, Query, Response

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.represented_tasks import (
    can_record_on_behalf,
    tasks_on_behalf_of_unit,
)
from services.portal.core.desk.request_context import (
    ROOT,
    DeskPages,
    DeskRequest,
)
from services.portal.core.desk.tasks import Task
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.recording.record_responses import response_tasks
from services.reporting.read_models.log.timeline import TimelineEntry, timeline_entries_at_positions
from services.reporting.read_models.recording.records import read_paper_records
from thidua.contracts.recording import (
    DisputeAnswered,
    RecordConfirmed,
    RecordingEnded,
    RecordingGranted,
)
from thidua.deciding.registry import members_since
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.reporting.engine.snapshot import ReadSnapshot

OVERVIEW: Final = f"{ROOT}/{{code}}/nhap-thay/{{authority}}/{{cluster}}/{{year}}"
_GRANT_EVENTS: Final = frozenset({RecordingGranted.word(), RecordingEnded.word()})
ChosenUnit = Annotated[str | None, Query(alias="don-vi", pattern=given.CODE)]


def recording_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the pages for entering events on other units' behalf."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _OnBehalfEntryHandlers(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{OVERVIEW}", pages.show_overview, methods=["GET", "POST"])
        routes.add_api_route(f"{prefix}{OVERVIEW}/xac-nhan", pages.confirm_all)
    return routes


class _OnBehalfEntryHandlers(DeskPages):
    """The handlers for one language."""

    def show_overview(
        self, code: given.Code, cycle: given.Cycle, chosen: ChosenUnit = None
    ) -> Response:
        """
        Render the overview of events entered on other units' behalf in a cycle.

        It shows what the user *code* can enter for others, what others entered for the user, who has
        permission to do so, and any disputes.
        """
        with self.read_models.open_snapshot() as read:
            request = self._open_year(code, cycle, read)
            frame, path = (
                request.ledger.frame(cycle),
                f"{ROOT}/{code}/nhap-thay/{cycle}",
            )
            own_tasks = request.tasks(request.now, cycle)
            forms = (
                tasks_on_behalf_of_unit(request.ledger, request.source, cycle, chosen, request.now)
                if chosen
                else ()
            )
            entries = _entries_recorded_for_unit(request, cycle)
            return self.render_page(
                "recording.html",
                path,
                read,
                request.ledger,
                code=code,
                cycle=cycle,
                overview=f"{request.formatter.root}{path}",
                now=request.now,
                is_available=can_record_on_behalf(request.ledger),
                is_authority=request.source == f"/authorities/{frame.authority}",
                units=request.formatter.for_cycle(cycle).sort_as_listed(
                    frame.recording.units_granted_to(code)
                ),
                members=members_since(request.ledger.registry(frame.authority), frame, date.min),
                grants={
                    name: frame.recording.units_granted_to(name)
                    for name in frame.recording.recorders
                },
                chosen=chosen,
                forms=_tasks_with_titles(request, forms),
                grant_tasks=[task for task in own_tasks if task.event_name in _GRANT_EVENTS],
                answer_tasks=[
                    task for task in own_tasks if task.event_name == DisputeAnswered.word()
                ],
                entries=entries,
                responses={
                    entry.position: response_tasks(request, entry.record)
                    for entry in entries
                    if entry.record
                },
                unconfirmed=len(_unconfirmed_records(entries)),
            )

    def confirm_all(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Render the page on which a unit confirms all current, unanswered events entered on its behalf, with one signature."""
        with self.read_models.open_snapshot() as read:
            request = self._open_year(code, cycle, read)
            plan, t = EventBatchPlan(request), request.formatter.t
            entries = _unconfirmed_records(_entries_recorded_for_unit(request, cycle))
            for entry in entries:
                plan.add(cycle, RecordConfirmed(unit=code, record=entry.hash))
            back = f"nhap-thay/{cycle}"
            return render_batch_review(
                self,
                request,
                plan,
                title=t("Xác nhận các nội dung nhập thay", "Confirm the records"),
                back=back,
                typed={},
                next_page=(
                    f"{request.formatter.root}{ROOT}/{code}/{back}",
                    t("Về trang nhập thay", "Back to the records"),
                ),
                template="recording_review.html",
                cycle=cycle,
                confirmed=entries,
            )

    def _open_year(self, code: str, cycle: str, read: ReadSnapshot) -> DeskRequest:
        request = self.build_request_context(code, read)
        require_found(request.ledger.frame(cycle).opened or None, cycle)
        return request


def _tasks_with_titles(request: DeskRequest, tasks: Iterable[Task]) -> list[tuple[Task, str]]:
    return [(task, task_title(task, request.display_names(task))) for task in tasks]


def _entries_recorded_for_unit(request: DeskRequest, cycle: str) -> list[TimelineEntry]:
    """Return the log entries that someone else entered on behalf of the user's unit."""
    records = read_paper_records(request.read, cycle).values()
    own = [record.position for record in records if request.source == f"/units/{record.unit}"]
    return list(timeline_entries_at_positions(request.read, own).values())


def _unconfirmed_records(entries: Iterable[TimelineEntry]) -> list[TimelineEntry]:
    return [
        entry
        for entry in entries
        if entry.replaced is None and entry.record and entry.record.state == "recorded"
    ]
