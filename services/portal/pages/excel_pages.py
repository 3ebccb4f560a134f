"""The page where a department checks its Excel file: it gives back faults and unsigned events, and keeps and sends nothing."""

from __future__ import annotations

import asyncio
import json
from functools import partial
from typing import TYPE_CHECKING, Any, Final

from fastapi import APIRouter, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.excel_files import (
    ACCEPTED,
    STATUS,
    XLSX,
    WorkbookReader,
    held,
    marked_file,
)
from services.portal.desk.excel_rules import form_rules
from services.portal.rendering.faults import found
from services.reporting.projections.cycles import all_cycles
from thidua.excel.checking import Report, check
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import WorkbookError
from thidua.excel.forms import FORMS, form_of
from thidua.excel.rules import KINDS, Kind, Rules

if TYPE_CHECKING:
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/nop-excel"
_SHOWN: Final = 200
NOTHING_HELD: Final[dict[str, str | None]] = {"marked": None, "events": None}


def excel_pages(moments: Moments, renderer: Renderer, language: str) -> APIRouter:
    """The upload page in one language, and the templates it offers."""
    routes = APIRouter()
    reader = WorkbookReader()

    def page(status: int = 200, **given: Any) -> HTMLResponse:
        with moments.reading() as read:
            opened = [one.cycle for one in all_cycles(read) if one.opened]
            offered = {
                cycle: [FORMS[kind] for kind in KINDS if form_rules(read, kind, cycle)]
                for cycle in opened
            }
            made = renderer.page(
                "excel.html",
                language,
                PATH,
                read,
                offered=offered,
                most=MAX_FILE // 1_000_000,
                accept=ACCEPTED,
                **{"report": None, "files": NOTHING_HELD, "shown": _SHOWN, **given},
            )
        made.status_code = status
        return made

    def known(kind: Kind, cycle: str | None) -> Rules | None:
        with moments.reading() as read:
            return form_rules(read, kind, cycle) if cycle else None

    @routes.get(PATH)
    def upload() -> HTMLResponse:
        return page()

    @routes.post(PATH)
    async def checked(request: Request) -> HTMLResponse:
        try:
            report = await reader.read(request, partial(check, known=known))
        except WorkbookError as error:
            report = Report((error.fault,))
            return page(STATUS.get(error.fault.code, 408), report=report)
        files = await asyncio.to_thread(_given_back, report)
        return page(422 if report.faults else 200, report=report, files=files)

    @routes.get(PATH + "/mau/{kind}/{authority}/{cluster}/{year}")
    def form(kind: str, authority: str, cluster: str, year: str) -> Response:
        from thidua.excel.template import template  # noqa: PLC0415 - a start needs no Excel

        one = found(form_of(kind), kind)
        with moments.reading() as read:
            cycle = f"{authority}/{cluster}/{year}"
            rules = form_rules(read, one.kind, cycle)
        name = f"{one.kind}-{cluster}-{year}.xlsx"
        headers = {"content-disposition": f'attachment; filename="{name}"'}
        return Response(template(found(rules, cycle)), media_type=XLSX, headers=headers)

    return routes


def _given_back(report: Report) -> dict[str, str | None]:
    """The marked workbook, or the events to sign."""
    if report.faults:
        return {**NOTHING_HELD, "marked": marked_file(report)}
    events = report.events()
    said = json.dumps(events[0] if len(events) == 1 else events, ensure_ascii=False, indent=1)
    return {**NOTHING_HELD, "events": held("application/json", said.encode())}
