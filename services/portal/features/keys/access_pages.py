"""The sign-in page, which is also shown for denied requests, and the page on which an authority manages read-only tokens."""

import asyncio
from http import HTTPStatus
from typing import Any, Final
from urllib.parse import urlencode

from fastapi import APIRouter, Request, Response
from fastapi.responses import JSONResponse, RedirectResponse
from sqlalchemy.exc import SQLAlchemyError
lazy from starlette.types import Scope

from services.common.access.guard import problem_response
from services.common.access.readers import KeyDirectory
from services.portal.core.desk.issued_tokens import valid_tokens
from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.rendering.errors import NotFoundError
from services.portal.core.rendering.navigation import DECIDED_RESULTS, SIGN_IN
from services.portal.features.keys.key_lookup import look_up_key
from thidua.clock import WallClock, format_instant, local_day
from thidua.contracts.units import ReadTokenIssued
from thidua.errors import ThiduaError
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_READ_TOKENS: Final = "quyen-xem"
_NO_STORE: Final = {"cache-control": "no-store"}


def access_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes for signing in and for managing read tokens."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _AccessPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{SIGN_IN}", pages.sign_in)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_READ_TOKENS}", pages.read_tokens)

    @routes.get(f"{SIGN_IN}/phien")
    def confirm_session() -> Response:
        """Confirm that the request's session is valid. The access control middleware rejects invalid ones before this runs."""
        return JSONResponse({}, headers=_NO_STORE)

    @routes.get(f"{SIGN_IN}/khoa/{{spki}}")
    def registered_key(spki: str) -> Response:
        """Return the registration of one public key, which its holder needs in order to sign a session."""
        ledger = live.latest_snapshot()
        with read_models.open_snapshot() as read:
            found = look_up_key(ledger, read, spki, ledger.now(WallClock().now()))
        return JSONResponse(found, headers=_NO_STORE)

    return routes


class PortalAccessCallbacks:
    """The portal's callbacks for the access control middleware: they load the registered keys and render denied requests."""

    def __init__(
        self, read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
    ) -> None:
        self._live = live
        self._pages = {
            prefix: _AccessPages(read_models, renderer, live, language)
            for language, prefix in (("vi", ""), ("en", "/en"))
        }

    async def load_key_directory(self) -> KeyDirectory | None:
        """Return the registered signing keys, or ``None`` while the log's archive cannot be read."""
        # A whole hall asks at once, and a thread for each phone would cost more than the answer.
        ledger = self._live.current_snapshot()
        if ledger is None:
            try:
                ledger = await asyncio.to_thread(self._live.latest_snapshot)
            except ThiduaError:
                return None
        registries = [ledger.registry(code) for code in ledger.authorities()]
        return KeyDirectory(registries, ledger.now(WallClock().now()))

    async def render_denial(self, scope: Scope, document: dict[str, Any]) -> Response:
        """
        Return the response to a denied request.

        A browser that is not signed in gets the sign-in page at the address that it asked for. The home page
        redirects to the public results instead.
        """
        path: str = scope["path"]
        prefix = "/en" if f"{path}/".startswith("/en/") else ""
        if document["status"] == HTTPStatus.UNAUTHORIZED:
            if path.removeprefix(prefix) in ("", "/"):
                results = f"{prefix}{DECIDED_RESULTS}"
                if year := Request(scope).query_params.get("nam"):
                    results += f"?{urlencode({'nam': year})}"
                return RedirectResponse(results, HTTPStatus.SEE_OTHER)
            if "text/html" in Request(scope).headers.get("accept", ""):
                render = self._pages[prefix].sign_in_page
                try:
                    page = await asyncio.to_thread(
                        render, in_place=True, has_form=scope["method"] == "POST"
                    )
                except ThiduaError, SQLAlchemyError:
                    return await problem_response(scope, document)
                page.status_code = HTTPStatus.UNAUTHORIZED
                return page
        return await problem_response(scope, document)


class _AccessPages(DeskPages):
    """The handlers for one language."""

    def sign_in(self) -> Response:
        """Render the sign-in page, or the sign-out page for a member."""
        return self.sign_in_page(in_place=False, has_form=False)

    def sign_in_page(self, *, in_place: bool, has_form: bool) -> Response:
        """
        Render the sign-in page.

        *in_place* is true if it is shown instead of a page that was denied, and *has_form* if the denied
        request submitted a form.
        """
        with self.read_models.open_snapshot() as read:
            context = {"in_place": in_place, "has_form": has_form, "time": None}
            return self.render_page(
                "sign_in.html", SIGN_IN, read, self.live.latest_snapshot(), **context
            )

    def read_tokens(self, code: str) -> Response:
        """Render an authority's valid read tokens and the form that issues another."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            ledger, today = request.ledger, local_day(request.now)
            if not request.source.startswith("/authorities/"):
                raise NotFoundError(code)
            tokens = valid_tokens(read, self.live, today)
            return self.render_page(
                "read_tokens.html",
                f"{ROOT}/{code}/{_READ_TOKENS}",
                read,
                ledger,
                code=code,
                tokens=[one for one in tokens if one.authority == code],
                keys=ledger.registry(code).keys,
                is_available=ledger.units.version() >= ReadTokenIssued.SINCE,
                time=format_instant(request.now) if ledger.is_sandbox else None,
            )
