"""
Download of a page's table as a CSV or Excel file.

A table that is split into pages is exported whole: the export starts at the first page and follows the
addresses that the pages give to ``downloads.continue_at``.
"""

import re
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Final, TypeAlias
from urllib.parse import parse_qsl, urlencode, urlsplit

from fastapi import Request, Response
from fastapi.concurrency import run_in_threadpool
from fastapi.responses import RedirectResponse, StreamingResponse

from services.portal.core.rendering.downloads import FileTable, RenderedPage
from services.portal.core.rendering.errors import require_found
from services.reporting.read_models import spreadsheets
lazy from services.reporting.read_models.spreadsheets import Cell

PageHandler: TypeAlias = Callable[[Request], Awaitable[Response]]

_FILE: Final = re.compile(r"([a-z0-9-]{1,40})\.(csv|xlsx)", re.ASCII)
_PAGING_PARAMETERS: Final = ("trang", "before")
MAX_WORKBOOK_ROWS: Final = 50_000
"""A workbook is built in memory, so a longer table is sent as CSV, which is streamed."""


async def export_table(render: PageHandler, request: Request, parameter: str) -> Response:
    """Return the file that the query *parameter* names, such as ``xep-hang.csv``."""
    wanted = request.query_params[parameter]
    file = require_found(_FILE.fullmatch(wanted), wanted)
    name, kind = file.groups()
    page = require_found(await _render(render, request), wanted)
    tables = page.downloads.tables
    table = await run_in_threadpool(require_found(tables.get(name), wanted).file_table)
    pages = _rows_by_page(render, request, page, name)
    stem = "-".join(re.findall(r"[A-Za-z0-9]+", request.scope["path"])) or "trang-dau"
    headers = {"content-disposition": f'attachment; filename="{stem}-{name}.{kind}"'}
    if kind == "csv":
        return StreamingResponse(
            _stream_csv(table, pages), media_type=spreadsheets.CSV, headers=headers
        )
    rows: list[list[Cell]] = []
    async for part in pages:
        rows += part
        if len(rows) > MAX_WORKBOOK_ROWS:
            query = {**request.query_params, parameter: f"{name}.csv"}
            return RedirectResponse(f"?{urlencode(query)}")
    sheet = spreadsheets.Sheet(name, table.head, rows, table.sheet_title.splitlines())
    book = await run_in_threadpool(spreadsheets.build_xlsx_workbook, table.caption, [sheet])
    return Response(book, media_type=spreadsheets.XLSX, headers=headers)


async def _render(render: PageHandler, request: Request) -> RenderedPage | None:
    response = await render(request)
    return response if isinstance(response, RenderedPage) else None


async def _rows_by_page(
    render: PageHandler, request: Request, requested: RenderedPage, name: str
) -> AsyncIterator[list[list[Cell]]]:
    page: RenderedPage | None = requested
    if any(parameter in request.query_params for parameter in _PAGING_PARAMETERS):
        page = await _render(render, _request_for_page(request, ""))
    while page is not None and (table := page.downloads.tables.get(name)) is not None:
        yield (await run_in_threadpool(table.file_table)).rows
        if page.downloads.next_page is None:
            return
        page = await _render(render, _request_for_page(request, page.downloads.next_page))


def _request_for_page(request: Request, link: str) -> Request:
    """Return *request* with its paging parameters replaced by those of *link*."""
    query = [
        pair for pair in request.query_params.multi_items() if pair[0] not in _PAGING_PARAMETERS
    ]
    query += [pair for pair in parse_qsl(urlsplit(link).query) if pair[0] in _PAGING_PARAMETERS]
    return Request({**request.scope, "query_string": urlencode(query).encode()})


async def _stream_csv(
    table: FileTable, pages: AsyncIterator[list[list[Cell]]]
) -> AsyncIterator[bytes]:
    yield spreadsheets.csv_file(table.head, ())
    async for rows in pages:
        yield spreadsheets.csv_rows(rows)
