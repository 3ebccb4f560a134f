"""Assembly of the portal on one app: JSON API, pages, static files, error handlers and security headers."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from fastapi import Response
from fastapi.responses import FileResponse
from fastapi.staticfiles import StaticFiles
from starlette.datastructures import MutableHeaders

from services.access.guard import PUBLIC, AccessConfiguration, AccessControlMiddleware
from services.archive.event_source import EventSource
from services.portal.agenda_api import add_agenda_api
from services.portal.api.feed import add_feed
from services.portal.api.routes import add_api
from services.portal.archive_files import ArchiveFiles
from services.portal.desk.access_pages import PortalAccessCallbacks
from services.portal.desk.ledger import LiveLedger
from services.portal.desk.pages import add_workspace_routes
from services.portal.documents.ballot_archives import BallotArchiveCache
from services.portal.history_cache import ReadModelProvider
from services.portal.pages.routes import add_pages
from services.portal.rendering.branding import LOGO_URL, Branding
from services.portal.rendering.errors import add_error_handlers
from services.portal.rendering.renderer import Renderer

if TYPE_CHECKING:
    from fastapi import FastAPI, Request
    from sqlalchemy import Engine
    from starlette.types import ASGIApp, Message, Receive, Scope, Send

    from services.archive.store import SealedLog

STATIC: Final = Path(__file__).parent / "rendering" / "static"
HEADERS: Final = {
    "content-security-policy": (
        "default-src 'self'; script-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; "
        "object-src 'none'"
    ),
    "referrer-policy": "same-origin",
    "x-content-type-options": "nosniff",
}


def add_site(
    app: FastAPI,
    engine: Engine,
    archive: SealedLog,
    *,
    sandbox: bool,
    voting_page: str = "",
    branding: Branding | None = None,
    access: AccessConfiguration = PUBLIC,
) -> None:
    """
    Add the API under ``/v1``, the pages under ``/`` and ``/en/``, and their error handlers to *app*.

    *voting_page* is the public URL of the ballots service; if it is empty, no page links to it.
    """
    renderer = Renderer(
        archive,
        sandbox=sandbox,
        voting_page=voting_page,
        branding=branding,
        members_only=access.members_only,
    )
    read_models = ReadModelProvider(engine, archive)
    app.state.read_models, app.state.access = read_models, access
    boxes = BallotArchiveCache(
        lambda: archive.position, lambda after, until: archive.tile_folder().entries(after, until)
    )
    # Routes are tried in order, and one event can cause hundreds of feed requests.
    add_feed(app, EventSource(archive, engine))
    add_api(app, read_models, archive, boxes, sandbox=sandbox)
    add_pages(app, read_models, archive, boxes, renderer)
    app.state.ledger = LiveLedger(archive, engine=engine)
    add_workspace_routes(app, read_models, renderer, app.state.ledger)
    add_agenda_api(app, read_models, renderer, app.state.ledger)
    # Before the first entry is sealed there is nothing to serve yet.
    app.mount("/archive", ArchiveFiles(directory=archive.public, check_dir=False), name="archive")

    @app.get(LOGO_URL, include_in_schema=False)
    def serve_logo() -> FileResponse:
        return FileResponse(renderer.branding.logo, headers={"cache-control": "max-age=3600"})

    app.mount("/static", StaticFiles(directory=STATIC), name="static")

    def render_error_page(request: Request, document: dict[str, Any]) -> Response:
        return renderer.render_error_page(request.url.path, document)

    add_error_handlers(app, render_error_page)
    gate = PortalAccessCallbacks(read_models, renderer, app.state.ledger)
    app.add_middleware(AccessControlMiddleware, access, gate.load_key_directory, gate.render_denial)
    app.add_middleware(_SecurityHeaders)


class _SecurityHeaders:
    """
    Middleware that adds the security headers that a response has not set.

    Unlike FastAPI's HTTP middleware, it starts no task.
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        async def send_with_headers(message: Message) -> None:
            if message["type"] == "http.response.start":
                headers = MutableHeaders(scope=message)
                for name, value in HEADERS.items():
                    headers.setdefault(name, value)
            await send(message)

        await self._app(scope, receive, send_with_headers)
