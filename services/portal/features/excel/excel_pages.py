"""The Excel validation page, which returns errors or unsigned events and neither stores nor submits anything."""

import asyncio
import json
from functools import partial
from typing import Any, Final

from fastapi import APIRouter, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.features.excel.excel_rules import form_rules
from services.portal.importing.excel_files import (
    ACCEPTED_EXTENSIONS,
    HTTP_STATUS_BY_ERROR,
    XLSX,
    WorkbookReader,
    annotated_workbook_url,
    data_url,
)
from services.portal.importing.parsers import FormValidationResult, check_form_of_any_kind
from services.reporting.read_models.year.cycles import all_cycles
from thidua.excel.checking import Report
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import WorkbookError
from thidua.excel.forms import FORMS, form_of
from thidua.excel.rules import KINDS, Kind, Rules
lazy from services.portal.core.routing import Site
lazy from thidua.excel.template import template  # keeps Excel libraries out of startup

PATH: Final = "/nop-excel"
_MAX_ERRORS_SHOWN: Final = 200
_CYCLES_PER_PAGE: Final = 6
NO_DOWNLOADS: Final[dict[str, str | None]] = {"marked": None, "events": None}


def excel_pages(site: Site, language: str) -> APIRouter:
    """Return the routes of the upload page and its template downloads for one language."""
    routes = APIRouter()
    reader = WorkbookReader()

    def render_page(status: int = 200, number: int = 1, **given: Any) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            opened = [item.cycle for item in all_cycles(read) if item.opened]
            cycles = paginate(opened, number, _CYCLES_PER_PAGE)
            offered = {
                cycle: [FORMS[kind] for kind in KINDS if form_rules(read, kind, cycle)]
                for cycle in cycles.items
            }
            response = site.renderer.render_page(
                "excel.html",
                language,
                PATH,
                read,
                offered=offered,
                cycles=cycles,
                most=MAX_FILE // 1_000_000,
                accept=ACCEPTED_EXTENSIONS,
                **{"report": None, "files": NO_DOWNLOADS, "shown": _MAX_ERRORS_SHOWN, **given},
            )
        response.status_code = status
        return response

    def load_form_rules(kind: Kind, cycle: str | None) -> Rules | None:
        with site.read_models.open_snapshot() as read:
            return form_rules(read, kind, cycle) if cycle else None

    @routes.get(PATH)
    def upload_page(number: PageNumber = 1) -> HTMLResponse:
        return render_page(number=number)

    @routes.post(PATH)
    async def check_uploaded_workbook(request: Request) -> HTMLResponse:
        try:
            form = await reader.read(
                request, partial(check_form_of_any_kind, known=load_form_rules)
            )
        except WorkbookError as error:
            report = Report((error.fault,))
            return render_page(HTTP_STATUS_BY_ERROR.get(error.fault.code, 408), report=report)
        files = await asyncio.to_thread(_download_urls, form)
        return render_page(422 if form.report.faults else 200, report=form.report, files=files)

    @routes.get(PATH + "/mau/{kind}/{authority}/{cluster}/{year}")
    def download_blank_form(kind: str, authority: str, cluster: str, year: str) -> Response:
        item = require_found(form_of(kind), kind)
        with site.read_models.open_snapshot() as read:
            cycle = f"{authority}/{cluster}/{year}"
            rules = form_rules(read, item.kind, cycle)
        name = f"{item.kind}-{cluster}-{year}.xlsx"
        headers = {"content-disposition": f'attachment; filename="{name}"'}
        return Response(template(require_found(rules, cycle)), media_type=XLSX, headers=headers)

    return routes


def _download_urls(form: FormValidationResult) -> dict[str, str | None]:
    """Return the download URL of either the annotated workbook or the events to sign."""
    if form.report.faults:
        return {**NO_DOWNLOADS, "marked": annotated_workbook_url(form)}
    events = form.report.events()
    content = json.dumps(events[0] if len(events) == 1 else events, ensure_ascii=False, indent=1)
    return {**NO_DOWNLOADS, "events": data_url("application/json", content.encode())}
