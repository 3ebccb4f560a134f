"""The pages for filling in a task from Excel: template download, upload and a preview that leads to the review."""

import asyncio
from functools import partial
from typing import Annotated, Final, NamedTuple

from fastapi import APIRouter, Path, Request, Response
from fastapi.responses import HTMLResponse, RedirectResponse

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.represented_tasks import tasks_on_behalf_of_unit
from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.desk.tasks import Task
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.features.excel.workbooks import match_to_tasks, workbook_rules_for_unit
from services.portal.importing.excel_files import (
    ACCEPTED_EXTENSIONS,
    HTTP_STATUS_BY_ERROR,
    XLSX,
    WorkbookReader,
    annotated_workbook_url,
)
from services.portal.importing.parsers import FormValidationResult, check_task_form
from thidua.contracts.subject import parse_subject
from thidua.deciding.rule_versions import TABS_EDITABLE_SINCE
from thidua.excel.checking import Report
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.excel.rules import Rules
lazy from thidua.excel.template import template  # keeps Excel libraries out of startup

PAGE: Final = "/{code}/{task}/excel"
TEMPLATE: Final = "/{code}/{task}/mau.xlsx"
_MAX_ERRORS_SHOWN: Final = 200
_NOT_THE_TEMPLATE: Final = frozenset(
    {SheetCode.HEADING_MISSING, SheetCode.HEADING_UNKNOWN, SheetCode.FILE_NOT_XLSX}
)
TaskName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9a-f]{8}(\.[A-Z0-9-]{2,16})?$")]


def workbook_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the Excel pages."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    reader = WorkbookReader()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _WorkbookPages(read_models, renderer, live, language)
        pages.reader = reader
        routes.add_api_route(f"{prefix}{ROOT}{PAGE}", pages.upload_form)
        routes.add_api_route(f"{prefix}{ROOT}{PAGE}", pages.submit, methods=["POST"])
        routes.add_api_route(f"{prefix}{ROOT}{TEMPLATE}", pages.download_template)
    return routes


class _TaskContext(NamedTuple):
    """The context of the Excel upload page: its task, the workbook's validation rules, and all pending tasks with this one first."""

    desk_request: DeskRequest
    task: Task
    rules: Rules
    open_tasks: tuple[Task, ...]


class _WorkbookPages(DeskPages):
    """The Excel pages' handlers for one language."""

    reader: WorkbookReader

    def upload_form(self, code: given.Code, task: TaskName) -> Response:
        """Render the page for downloading the template and uploading a workbook."""
        with self.read_models.open_snapshot() as read:
            return self._render_upload_page(self._task_context(read, code, task))

    def download_template(self, code: given.Code, task: TaskName) -> Response:
        """Return the unit's blank workbook as a download."""
        with self.read_models.open_snapshot() as read:
            rules = self._task_context(read, code, task).rules
        name = f"{rules.kind}-{code}-{parse_subject(rules.subject).year}.xlsx"
        headers = {"content-disposition": f'attachment; filename="{name}"'}
        return Response(template(rules), media_type=XLSX, headers=headers)

    async def submit(self, request: Request, code: given.Code, task: TaskName) -> Response:
        """Handle an uploaded workbook: show its events or all its errors."""
        rules, unit = await asyncio.to_thread(self._load_workbook_rules, code, task)
        reading = partial(check_task_form, rules=rules, unit=unit)
        try:
            form = await self.reader.read(request, reading)
            status = 422 if form.report.faults else 200
        except WorkbookError as error:
            form = FormValidationResult(Report((error.fault,)))
            status = HTTP_STATUS_BY_ERROR.get(error.fault.code, 408)
        is_own_layout = any(fault.code in _NOT_THE_TEMPLATE for fault in form.report.faults)
        if (
            rules.kind == "tu-cham"
            and is_own_layout
            and self.live.latest_snapshot().units.version() >= TABS_EDITABLE_SINCE
        ):
            # The browser sends the file again, to the reader of any layout.
            root = request.url.path.partition(ROOT)[0]
            return RedirectResponse(f"{root}{ROOT}/{code}/nhap/diem/{rules.subject}", 307)
        return await asyncio.to_thread(self._render_report, code, task, form, status)

    def _load_workbook_rules(self, code: str, name: str) -> tuple[Rules, str | None]:
        with self.read_models.open_snapshot() as read:
            context = self._task_context(read, code, name)
        own = code if context.desk_request.source.startswith("/units/") else None
        return context.rules, context.task.onbehalfof or own

    def _render_report(
        self, code: str, name: str, form: FormValidationResult, status: int
    ) -> Response:
        marked = annotated_workbook_url(form)
        with self.read_models.open_snapshot() as read:
            response = self._render_upload_page(
                self._task_context(read, code, name), form.report, form.file_names, marked
            )
        response.status_code = status
        return response

    def _render_upload_page(
        self,
        context: _TaskContext,
        report: Report | None = None,
        files: tuple[str, ...] = (),
        marked: str | None = None,
    ) -> Response:
        desk_request, task = context.desk_request, context.task

        def format_task_title(item: Task) -> str:
            return task_title(item, desk_request.display_names(item))

        matches = match_to_tasks(report, context.open_tasks) if report else []
        return self.render_page(
            "workbook.html",
            f"{ROOT}/{desk_request.code}/{task.name}/excel",
            desk_request.read,
            desk_request.ledger,
            code=desk_request.code,
            task=task,
            title=format_task_title(task),
            report=report,
            marked=marked,
            shown=_MAX_ERRORS_SHOWN,
            events=[
                (item, format_task_title(item.task) if item.task else None) for item in matches
            ],
            files=files,
            accept=ACCEPTED_EXTENSIONS,
            most=MAX_FILE // 1_000_000,
        )

    def _task_context(self, read: ReadSnapshot, code: str, name: str) -> _TaskContext:
        """Return the context for the named task; a closed task or one without an Excel form results in a 404."""
        desk_request = self.build_request_context(code, read)
        task = require_found(desk_request.find_task(name), name)
        open_tasks = desk_request.tasks(desk_request.now, task.scope)
        if task.represented:
            scope = (desk_request.source, task.offer.subject, task.represented, desk_request.now)
            open_tasks = tasks_on_behalf_of_unit(desk_request.ledger, *scope)
        rules = require_found(workbook_rules_for_unit(read, task, task.onbehalfof or code), name)
        return _TaskContext(
            desk_request,
            task,
            rules,
            (task, *(candidate for candidate in open_tasks if candidate.name != name)),
        )
