"""The addresses of the forms that the year's tables replaced. Bookmarks, mails and saved drafts still use them."""

import asyncio
from typing import Annotated, Final

from fastapi import APIRouter, Query, Request, Response
from fastapi.responses import RedirectResponse

from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    DRAFT_FIELD,
    ROOT,
    DeskPages,
    read_form,
)
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_YEAR: Final = "{authority}/{cluster}/{year}"
_FORMS: Final = (
    f"ghi-hoi-nghi/{_YEAR}",
    f"nop-ho-so/{_YEAR}",
    f"nhap-thay/{_YEAR}/tu-cham",
    f"nhap-thay/{_YEAR}/{{step}}",
)
_TABS: Final = {
    "ghi-hoi-nghi": "hoi-nghi",
    "nop-ho-so": "khen-thuong",
    "giao-uoc": "giao-uoc",
    "bao-cao-6-thang": "bao-cao",
    "bao-cao-nam": "bao-cao",
    "tu-cham": "diem",
    "chot-diem": "diem",
}
"""The tab that replaced each form, by the part of the address that named the form."""


def former_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the former addresses. Register them after the other pages below ``nhap-thay``."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _FormerPages(read_models, renderer, live, language)
        desk, methods = f"{prefix}{ROOT}/{{code}}", ["GET", "POST"]
        for path in _FORMS:
            routes.add_api_route(f"{desk}/{path}", pages.open_tab, methods=methods)
        for path in ("thiet-lap", "thiet-lap/nam"):
            routes.add_api_route(f"{desk}/{path}", pages.open_rules, methods=methods)
    return routes


class _FormerPages(DeskPages):
    """The handlers for one language."""

    async def open_tab(self, request: Request, code: given.Code, cycle: given.Cycle) -> Response:
        """Lead from a form of a year to its tab."""
        name = next((part for part in request.url.path.split("/") if part in _TABS), "")
        return await self._lead(
            request, code, f"/nam/{cycle}/{require_found(_TABS.get(name), cycle)}"
        )

    async def open_rules(
        self,
        request: Request,
        code: given.Code,
        cluster: Annotated[str | None, Query(alias="cum", pattern=given.CODE)] = None,
        year: Annotated[int | None, Query(alias="nam", ge=1900, le=9998)] = None,
    ) -> Response:
        """Lead from the set-up to a year's Rules tab, or to the home screen, where a year is chosen."""
        return await self._lead(
            request, code, f"/nam/{code}/{cluster}/{year}/quy-che" if cluster and year else ""
        )

    async def _lead(self, request: Request, code: str, suffix: str) -> Response:
        """Redirect to a page of the desk. A posted draft is shown instead, so that nothing typed is lost."""
        typed, path = await read_form(request), f"{ROOT}/{code}{suffix}"
        lines = [
            (name, text)
            for name, texts in typed.items()
            if name not in {BACK_TO_FORM_FIELD, DRAFT_FIELD}
            for text in texts
            if text
        ]
        if not lines:
            return RedirectResponse(f"{'/en' if self.language == 'en' else ''}{path}", 303)

        def render() -> Response:
            with self.read_models.open_snapshot() as read:
                ledger = self.build_request_context(code, read).ledger
                return self.render_page(
                    "former_draft.html", path, read, ledger, code=code, lines=lines
                )

        return await asyncio.to_thread(render)
