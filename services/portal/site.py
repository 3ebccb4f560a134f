"""The whole surface of reporting on one app: JSON API, pages, style sheet, faults, headers."""

from __future__ import annotations

import asyncio
from http import HTTPStatus
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from fastapi import Response
from fastapi.staticfiles import StaticFiles
from starlette.exceptions import HTTPException

from services.portal.api.routes import add_api
from services.portal.desk.ledger import LiveLedger
from services.portal.desk.pages import add_desk
from services.portal.documents.boxes import Boxes
from services.portal.history_cache import Moments
from services.portal.pages.routes import add_pages
from services.portal.rendering.faults import answer_faults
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
    The archive as C2SP tlog-tiles has it served: signed notes as text to be asked for anew, tiles as bytes for ever.

    What the archive gave up or packed is answered at its old address.
    """

    async def get_response(self, path: str, scope: Scope) -> Response:
        """The file, or what is left of it elsewhere."""
        try:
            return await super().get_response(path, scope)
        except HTTPException as error:
            if error.status_code != HTTPStatus.NOT_FOUND:
                raise
            try:
                found = await asyncio.to_thread(read_address, Path(self.directory or ""), path)
            except (ArchiveUnreadableError, ArchiveFaultError):
                raise error from None
        return self._named(Response(found), path)

    def file_response(self, full_path: Any, *given: Any, **more: Any) -> Response:
        """Name the kind of file, and how long it may be kept."""
        answer = super().file_response(full_path, *given, **more)
        return self._named(answer, Path(full_path).relative_to(self.directory or "").as_posix())

    def _named(self, answer: Response, path: str) -> Response:
        is_tile = path.startswith(f"{TILES}/")
        is_text = not is_tile and not path.endswith(PACK)
        kind = "text/plain; charset=utf-8" if is_text else "application/octet-stream"
        kept = "public, max-age=31536000, immutable" if is_tile else "no-cache"
        answer.headers.update({"content-type": kind, "cache-control": kept})
        return answer


def add_site(
    app: FastAPI, engine: Engine, archive: SealedLog, *, sandbox: bool, voting_page: str = ""
) -> None:
    """
    Give *app* the API under ``/v1``, the pages under ``/`` and ``/en/``, and their faults.

    *voting_page* is where browsers reach the ballots service; nothing links there while it is empty.
    """
    renderer = Renderer(archive, sandbox=sandbox, voting_page=voting_page)
    moments = Moments(engine, archive)
    app.state.moments = moments
    boxes = Boxes(
        lambda: archive.position, lambda after, until: archive.files().entries(after, until)
    )
    add_api(app, moments, archive, boxes, sandbox=sandbox)
    add_pages(app, moments, archive, boxes, renderer)
    app.state.ledger = LiveLedger(archive, engine=engine)
    add_desk(app, moments, renderer, app.state.ledger)
    # Before the first entry is sealed there is nothing to serve yet.
    app.mount("/archive", ArchiveFiles(directory=archive.public, check_dir=False), name="archive")
    app.mount("/static", StaticFiles(directory=STATIC), name="static")

    def in_words(request: Request, document: dict[str, Any]) -> Response:
        return renderer.fault(request.url.path, document)

    answer_faults(app, in_words)

    @app.middleware("http")
    async def guarded(
        request: Request, go_on: Callable[[Request], Awaitable[Response]]
    ) -> Response:
        answer = await go_on(request)
        for name, value in HEADERS.items():
            answer.headers.setdefault(name, value)
        return answer
