"""The route class for shareable pages, whose tables can be downloaded with ``?bang=NAME.csv`` or ``.xlsx``."""

import re
from collections.abc import Callable, Coroutine
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import quote, urlencode

from fastapi.routing import APIRoute
lazy from fastapi import Request, Response

lazy from services.portal.core.rendering.table_export import (
    export_table,  # keeps Excel libraries out of startup
)

TABLE_PARAMETER: Final = "bang"
_HOST: Final = re.compile(
    r"[A-Za-z0-9.-]{1,253}(:[0-9]{1,5})?|\[[0-9a-fA-F:.]{2,45}\](:[0-9]{1,5})?"
)
_SCHEMES: Final = ("http", "https")


@dataclass(frozen=True, slots=True)
class PageUrl:
    """The requested URL: the origin as the browser sees it, the path and the query parameters."""

    site: str
    path: str
    query: tuple[tuple[str, str], ...]

    def with_query_overrides(self, **overrides: str | int) -> str:
        """Return the path and query string, with *overrides* added or replacing existing parameters."""
        query = [(name, value) for name, value in self.query if name not in overrides]
        query += [(name, str(value)) for name, value in overrides.items()]
        return f"{self.path}?{urlencode(query)}" if query else self.path

    def table_download_url(self, name: str, kind: str) -> str:
        """Return the download URL of the page's table with the given name."""
        return self.with_query_overrides(**{TABLE_PARAMETER: f"{name}.{kind}"})


_CURRENT_ADDRESS: Final[ContextVar[PageUrl | None]] = ContextVar("address", default=None)


def current_address() -> PageUrl | None:
    """Return the current request's URL, or ``None`` if the request is not for a shareable page."""
    return _CURRENT_ADDRESS.get()


class PageRoute(APIRoute):
    """A route for a public HTML page that also serves the page's tables as CSV or Excel files."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        """Return a handler that responds with the page, or with the requested table as a file."""
        page = super().get_route_handler()

        async def render_page(request: Request) -> Response:
            token = _CURRENT_ADDRESS.set(request_address(request))
            try:
                return await page(request)
            finally:
                _CURRENT_ADDRESS.reset(token)

        async def handle_request(request: Request) -> Response:
            if TABLE_PARAMETER not in request.query_params:
                return await render_page(request)

            return await export_table(render_page, request, TABLE_PARAMETER)

        return handle_request


def request_address(request: Request) -> PageUrl:
    """Return the URL that the browser requested."""
    forwarded = request.headers.get("x-forwarded-proto")
    scheme = forwarded if forwarded in _SCHEMES else request.scope["scheme"]
    host = request.headers.get("host", "")
    query = tuple(
        (name, value) for name, value in request.query_params.items() if name != TABLE_PARAMETER
    )
    site = f"{scheme}://{host}" if _HOST.fullmatch(host) else ""
    return PageUrl(site, quote(request.scope["path"]), query)
