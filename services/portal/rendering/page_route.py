"""A page under an address that can be passed on, whose tables are files too: ``?bang=1.csv``, ``?bang=1.xlsx``."""

from __future__ import annotations

import re
from contextvars import ContextVar
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final
from urllib.parse import quote, urlencode

from fastapi.responses import HTMLResponse, Response
from fastapi.routing import APIRoute

from services.portal.rendering.faults import found
from services.portal.rendering.page_tables import tables_in

if TYPE_CHECKING:
    from collections.abc import Callable, Coroutine

    from fastapi import Request

TABLE: Final = "bang"
_FILE: Final = re.compile(r"([1-9][0-9]?)\.(csv|xlsx)", re.ASCII)
_HOST: Final = re.compile(
    r"[A-Za-z0-9.-]{1,253}(:[0-9]{1,5})?|\[[0-9a-fA-F:.]{2,45}\](:[0-9]{1,5})?"
)
_SCHEMES: Final = ("http", "https")


@dataclass(frozen=True, slots=True)
class Address:
    """The address a reader asked for: the site as the reader's browser names it, the path, and what was asked beside it."""

    site: str
    path: str
    asked: tuple[tuple[str, str], ...]

    def here(self, **more: str | int) -> str:
        """The path with what was asked for, and *more* beside or instead."""
        asked = [(name, value) for name, value in self.asked if name not in more]
        asked += [(name, str(value)) for name, value in more.items()]
        return f"{self.path}?{urlencode(asked)}" if asked else self.path

    def file(self, number: int, kind: str) -> str:
        """Where the page's table of this number is a file."""
        return self.here(**{TABLE: f"{number}.{kind}"})


_ASKED: Final[ContextVar[Address | None]] = ContextVar("address", default=None)


def asked_address() -> Address | None:
    """The address of the present request, where it is one of a page that may be passed on."""
    return _ASKED.get()


class PageRoute(APIRoute):
    """The route of a page for everybody; pages answer nothing else than HTML, and their tables follow from it."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        """The page, or the one of its tables that is asked for."""
        page = super().get_route_handler()

        async def answer(request: Request) -> Response:
            _ASKED.set(_address(request))
            made = await page(request)
            wanted = request.query_params.get(TABLE)
            return made if wanted is None else _table(made, wanted, request.scope["path"])

        return answer


def _address(request: Request) -> Address:
    told = request.headers.get("x-forwarded-proto")
    scheme = told if told in _SCHEMES else request.scope["scheme"]
    host = request.headers.get("host", "")
    asked = tuple((name, value) for name, value in request.query_params.items() if name != TABLE)
    site = f"{scheme}://{host}" if _HOST.fullmatch(host) else ""
    return Address(site, quote(request.scope["path"]), asked)


def _table(page: Response, wanted: str, path: str) -> Response:
    from services.reporting import spreadsheets  # noqa: PLC0415 - a start needs no Excel

    file = found(_FILE.fullmatch(wanted), wanted)
    tables = tables_in(bytes(page.body).decode()) if isinstance(page, HTMLResponse) else []
    number, kind = int(file[1]), file[2]
    table = found(tables[number - 1] if number <= len(tables) else None, wanted)
    if kind == "csv":
        content, media = spreadsheets.csv_file(table.head, table.rows), spreadsheets.CSV
    else:
        sheet = spreadsheets.Sheet(f"{number}", table.head, table.rows)
        content = spreadsheets.workbook(table.caption, [sheet])
        media = spreadsheets.XLSX
    place = "-".join(re.findall(r"[A-Za-z0-9]+", path)) or "trang-dau"
    named = {"content-disposition": f'attachment; filename="{place}-{number}.{kind}"'}
    return Response(content, media_type=media, headers=named)
