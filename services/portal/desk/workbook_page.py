"""A form filled in by a workbook: its template, what was read of it in words, and on to the same review and signature."""

from __future__ import annotations

import asyncio
from functools import partial
from typing import TYPE_CHECKING, Annotated, Final, NamedTuple

from fastapi import APIRouter, Path, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.duties import Task
from services.portal.desk.excel_files import (
    ACCEPTED,
    STATUS,
    XLSX,
    WorkbookReader,
    marked_file,
)
from services.portal.desk.names import title_of
from services.portal.desk.visit import ROOT, DeskPages, Visit
from services.portal.desk.workbooks import brought, rules_for
from services.portal.rendering import parameters as given
from services.portal.rendering.faults import found
from thidua.excel.checking import Report, check
from thidua.excel.container import MAX_FILE
from thidua.excel.evidence import FoundFile
from thidua.excel.faults import WorkbookError

if TYPE_CHECKING:
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer
    from services.reporting.reading import Reading
    from thidua.excel.rules import Rules

PAGE: Final = "/{code}/{task}/excel"
TEMPLATE: Final = "/{code}/{task}/mau.xlsx"
_SHOWN: Final = 200
TaskName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9a-f]{8}$")]


def workbook_pages(moments: Moments, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """A page for each task of the desk that has an Excel form."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    reader = WorkbookReader()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _Pages(moments, renderer, live, language)
        pages.reader = reader
        routes.add_api_route(f"{prefix}{ROOT}{PAGE}", pages.empty)
        routes.add_api_route(f"{prefix}{ROOT}{PAGE}", pages.sent, methods=["POST"])
        routes.add_api_route(f"{prefix}{ROOT}{TEMPLATE}", pages.template)
    return routes


class _At(NamedTuple):
    """The task that a page is about, what the year's rules make of its form, and all open tasks, this one first."""

    visit: Visit
    task: Task
    rules: Rules
    open_tasks: tuple[Task, ...]


class _Chosen:
    """Finds every file that a workbook names: people choose it in the form, where it is sent to the store."""

    def __init__(self) -> None:
        self.names: dict[str, None] = {}

    def __call__(self, name: str) -> FoundFile:
        self.names[name] = None
        return FoundFile("", 0)


class _Pages(DeskPages):
    """The pages in one language."""

    reader: WorkbookReader

    def empty(self, code: given.Code, task: TaskName) -> Response:
        """Where the workbook is fetched and dropped."""
        with self.moments.reading() as read:
            return self._page(self._at(read, code, task))

    def template(self, code: given.Code, task: TaskName) -> Response:
        """The unit's own workbook to fill in."""
        from thidua.excel.template import template  # noqa: PLC0415 - a start needs no Excel

        with self.moments.reading() as read:
            rules = self._at(read, code, task).rules
        name = f"{rules.kind}-{code}-{rules.subject.rpartition('/')[2]}.xlsx"
        headers = {"content-disposition": f'attachment; filename="{name}"'}
        return Response(template(rules), media_type=XLSX, headers=headers)

    async def sent(self, request: Request, code: given.Code, task: TaskName) -> Response:
        """What a workbook says, or every fault in it."""
        files = _Chosen()
        rules, unit = await asyncio.to_thread(self._rules, code, task)
        reading = partial(check, rules=rules, unit=unit, files=files)
        try:
            report = await self.reader.read(request, reading)
            status = 422 if report.faults else 200
        except WorkbookError as error:
            report = Report((error.fault,))
            status = STATUS.get(error.fault.code, 408)
        return await asyncio.to_thread(self._answer, code, task, report, files, status)

    def _rules(self, code: str, name: str) -> tuple[Rules, str | None]:
        with self.moments.reading() as read:
            at = self._at(read, code, name)
        return at.rules, code if at.visit.source.startswith("/units/") else None

    def _answer(
        self, code: str, name: str, report: Report, files: _Chosen, status: int
    ) -> Response:
        marked = marked_file(report) if report.faults else None
        with self.moments.reading() as read:
            made = self._page(self._at(read, code, name), report, tuple(files.names), marked)
        made.status_code = status
        return made

    def _page(
        self,
        at: _At,
        report: Report | None = None,
        files: tuple[str, ...] = (),
        marked: str | None = None,
    ) -> Response:
        visit, task = at.visit, at.task

        def title(one: Task) -> str:
            return title_of(one, visit.names(one))

        said = brought(report, at.open_tasks) if report else []
        return self.page(
            "workbook.html",
            f"{ROOT}/{visit.code}/{task.name}/excel",
            visit.read,
            visit.ledger,
            code=visit.code,
            task=task,
            title=title(task),
            report=report,
            marked=marked,
            shown=_SHOWN,
            events=[(one, title(one.task) if one.task else None) for one in said],
            files=files,
            accept=ACCEPTED,
            most=MAX_FILE // 1_000_000,
        )

    def _at(self, read: Reading, code: str, name: str) -> _At:
        """The task called *name*; one that is over or has no Excel form is answered with 404."""
        visit = self.visit(code, read)
        known = visit.tasks(visit.now)
        task = found(next((one for one in known if one.name == name), None), name)
        rules = found(rules_for(read, task, code), name)
        return _At(visit, task, rules, (task, *(one for one in known if one is not task)))
