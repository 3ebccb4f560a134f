"""Assembly of the portal on one app: JSON API, pages, static files, error handlers and security headers."""

from __future__ import annotations

import asyncio
from http import HTTPStatus
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from fastapi import Response
from fastapi.responses import FileResponse
from fastapi.staticfiles import StaticFiles
from starlette.exceptions import HTTPException

from services.access.guard import PUBLIC, AccessConfiguration, AccessControlMiddleware
from services.archive.event_source import EventSource
from services.portal.api.feed import add_feed
from services.portal.api.routes import add_api
from services.portal.desk.access_pages import PortalGate
from services.portal.desk.ledger import LiveLedger
from services.portal.desk.pages import add_workspace_routes
from services.portal.documents.ballot_archives import BallotArchiveCache
from services.portal.history_cache import ReadModelProvider
from services.portal.pages.routes import add_pages
from services.portal.rendering.branding import LOGO_URL, Branding
from services.portal.rendering.errors import add_error_handlers
from services.portal.rendering.renderer import Renderer
from thidua.tlog.addresses import read_address
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.kept_notes import PACK
from thidua.tlog.tiles import TILES

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from fastapi import FastAPI, Request
    from sqlalchemy import Engine
    from starlette.types import Scope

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


class ArchiveFiles(StaticFiles):
    """
    A static file server for the log archive, using the URL layout of the C2SP tlog-tiles specification.

    Signed text files, such as checkpoints, must be revalidated by caches. Merkle tree files (tiles) are
    served as immutable. Files that the archive has deleted or merged to save space remain available at their
    original URLs.
    """

    async def get_response(self, path: str, scope: Scope) -> Response:
        """Return an archive file, reconstructing it if it was deleted or merged to save space."""
        try:
            return await super().get_response(path, scope)
        except HTTPException as error:
            if error.status_code != HTTPStatus.NOT_FOUND:
                raise
            try:
                content = await asyncio.to_thread(read_address, Path(self.directory or ""), path)
            except (ArchiveUnreadableError, ArchiveFaultError):
                raise error from None
        return self._with_headers(Response(content), path)

    def file_response(self, full_path: Any, *args: Any, **kwargs: Any) -> Response:
        """Return the file with its content type and cache headers."""
        response = super().file_response(full_path, *args, **kwargs)
        return self._with_headers(
            response, Path(full_path).relative_to(self.directory or "").as_posix()
        )

    def _with_headers(self, response: Response, path: str) -> Response:
        is_tile = path.startswith(f"{TILES}/")
        is_text = not is_tile and not path.endswith(PACK)
        kind = "text/plain; charset=utf-8" if is_text else "application/octet-stream"
        cache_control = "public, max-age=31536000, immutable" if is_tile else "no-cache"
        response.headers.update({"content-type": kind, "cache-control": cache_control})
        return response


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
    app.state.read_models = read_models
    boxes = BallotArchiveCache(
        lambda: archive.position, lambda after, until: archive.tile_folder().entries(after, until)
    )
    add_api(app, read_models, archive, boxes, sandbox=sandbox)
    add_feed(app, EventSource(archive, engine))
    add_pages(app, read_models, archive, boxes, renderer)
    app.state.ledger = LiveLedger(archive, engine=engine)
    add_workspace_routes(app, read_models, renderer, app.state.ledger)
    # Before the first entry is sealed there is nothing to serve yet.
    app.mount("/archive", ArchiveFiles(directory=archive.public, check_dir=False), name="archive")

    @app.get(LOGO_URL, include_in_schema=False)
    def serve_logo() -> FileResponse:
        return FileResponse(renderer.branding.logo, headers={"cache-control": "max-age=3600"})

    app.mount("/static", StaticFiles(directory=STATIC), name="static")

    def render_error_page(request: Request, document: dict[str, Any]) -> Response:
        return renderer.render_error_page(request.url.path, document)

    add_error_handlers(app, render_error_page)
    gate = PortalGate(read_models, renderer, app.state.ledger)
    app.add_middleware(AccessControlMiddleware, access, gate.load_key_directory, gate.render_denial)

    @app.middleware("http")
    async def add_security_headers(
        request: Request, call_next: Callable[[Request], Awaitable[Response]]
    ) -> Response:
        response = await call_next(request)
        for name, value in HEADERS.items():
            response.headers.setdefault(name, value)
        return response
