"""Open data: downloads of every read-model table, with a data dictionary."""

from typing import Annotated, Any, Final

from fastapi import APIRouter, Path
from fastapi.responses import HTMLResponse, Response

from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.reporting.engine.columns import DESCRIPTION_KEY
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.log.search_queries import published_rows
lazy from services.portal.core.routing import Site
lazy from services.reporting.read_models import (  # keeps Excel libraries out of startup
    open_data,
    spreadsheets,
)

PATH: Final = "/du-lieu-mo"
MAX_ROWS: Final = 50_000
"""The maximum number of rows in a download; use ``thidua export`` for larger tables."""
_TABLES: Final = {table.name: table for model in ALL for table in model.tables}

Name = Annotated[str, Path(pattern="^[a-z_]{1,60}$")]


def open_data_pages(site: Site, language: str) -> APIRouter:
    """Return the routes of the table list and the data dictionary for one language."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get(PATH)
    def table_list_page() -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            row_counts = {name: read.count(table) for name, table in _TABLES.items()}
            context: dict[str, Any] = {
                "models": ALL,
                "counted": row_counts,
                "most": MAX_ROWS,
                "meaning": DESCRIPTION_KEY,
            }
            return site.renderer.render_page("open_data.html", language, PATH, read, **context)

    @routes.get(PATH + "/{name}")
    def table_columns_page(name: Name) -> HTMLResponse:
        table = require_found(_TABLES.get(name), name)
        with site.read_models.open_snapshot() as read:
            context = {"table": table, "rows": read.count(table), "most": MAX_ROWS}
            path = f"{PATH}/{name}"
            return site.renderer.render_page(
                "open_data_table.html", language, path, read, meaning=DESCRIPTION_KEY, **context
            )

    return routes


def open_data_files(site: Site) -> APIRouter:
    """Return the language-independent download routes of the tables and the data dictionary."""
    routes = APIRouter()

    @routes.get(PATH + "/tu-dien.csv")
    def download_data_dictionary() -> Response:
        return _download_response(open_data.data_dictionary({}), spreadsheets.CSV, "tu-dien.csv")

    @routes.get(PATH + "/{name}.{kind}")
    def download_table(name: Name, kind: Annotated[str, Path(pattern="^(csv|xlsx)$")]) -> Response:
        wanted = require_found(_TABLES.get(name), name)
        with site.read_models.open_snapshot() as read:
            require_found(read.count(wanted) <= MAX_ROWS or None, name)
            rows, moment = list(published_rows(read, wanted)), last_arrival_time(read)
        if kind == "csv":
            return _download_response(
                open_data.table_csv(wanted, rows), spreadsheets.CSV, f"{name}.csv"
            )
        book = open_data.tables_to_workbook([(wanted, rows)], moment)
        return _download_response(book, spreadsheets.XLSX, f"{name}.xlsx")

    return routes


def _download_response(content: bytes, media: str, name: str) -> Response:
    headers = {"content-disposition": f'attachment; filename="{name}"'}
    return Response(content, media_type=media, headers=headers)
