"""Assembly of the portal on one app: JSON API, pages, static files, error handlers and security headers."""

import threading
from functools import partial
from pathlib import Path
from typing import Any, Final

from fastapi import (
    Depends,
    FastAPI,
    Request,
    Response,
)
from fastapi.responses import FileResponse, HTMLResponse
from starlette.datastructures import MutableHeaders
lazy from sqlalchemy import Engine
lazy from starlette.types import ASGIApp, Message, Receive, Scope, Send

from services.archive.event_source import EventSource
from services.common.access.guard import PUBLIC, AccessConfiguration, AccessControlMiddleware
from services.portal.core.api_responses import ERROR_RESPONSES, complete_openapi
from services.portal.core.desk.held_keys import capture_held_keys
from services.portal.core.desk.scripts import script_routes
from services.portal.core.history_cache import ReadModelProvider, capture_as_of_parameter
from services.portal.core.ledger.ledger import LiveLedger
from services.portal.core.live_parts import LIVE, LiveParts
from services.portal.core.log_watcher import LogWatcher
from services.portal.core.rendering.branding import LOGO_URL, Branding
from services.portal.core.rendering.errors import add_error_handlers
from services.portal.core.rendering.renderer import Renderer
from services.portal.core.rendering.static_files import STATIC, VersionedFiles, cache_control
from services.portal.core.routing import Site
from services.portal.features.agenda import routes as agenda
from services.portal.features.audit import routes as audit
from services.portal.features.audit.archive_files import ArchiveFiles
from services.portal.features.award_statistics import routes as award_statistics
from services.portal.features.awards import routes as awards
from services.portal.features.classes import routes as classes
from services.portal.features.commendations import routes as commendations
from services.portal.features.conference import routes as conference
from services.portal.features.corrections import routes as corrections
from services.portal.features.dossiers import routes as dossiers
from services.portal.features.evidence import routes as evidence
from services.portal.features.excel import routes as excel
from services.portal.features.feed.feed import add_feed
from services.portal.features.hand_over import routes as hand_over
from services.portal.features.help import routes as help_pages
from services.portal.features.home import routes as home
from services.portal.features.importing import routes as importing
from services.portal.features.inspections import routes as inspections
from services.portal.features.key_leaks import routes as key_leaks
from services.portal.features.keys import routes as keys
from services.portal.features.keys.access_pages import PortalAccessCallbacks
from services.portal.features.log import routes as log
from services.portal.features.mail import routes as mail
from services.portal.features.movement import routes as movement
from services.portal.features.nominations import routes as nominations
from services.portal.features.officers import routes as officers
from services.portal.features.open_data import routes as open_data
from services.portal.features.papers import routes as documents
from services.portal.features.papers.filed_papers import FiledPapers
from services.portal.features.pledge import routes as pledge
from services.portal.features.recording import routes as recording
from services.portal.features.registry import routes as registry
from services.portal.features.rehearsals import routes as rehearsals
from services.portal.features.reports import routes as reports
from services.portal.features.rulebook import routes as rulebook
from services.portal.features.scoring import routes as scoring
from services.portal.features.search import routes as search
from services.portal.features.secret_ballots import routes as secret_ballots
from services.portal.features.takedowns import routes as takedowns
from services.portal.features.task_forms import routes as task_forms
from services.portal.features.voting import routes as voting
from services.portal.features.workspace import routes as workspace
from services.portal.features.year import routes as year
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.staff_honours import routes as honours
from services.reporting.settings import image_type
from thidua.garbage_collection import collect_after_large_work
lazy from services.archive.store import SealedLog

# The first matching route wins, so the order matters for the first feature and the last three.
FEATURES: Final = (
    reports.FEATURE,  # has fixed desk paths where the others have a unit's code
    agenda.FEATURE,
    audit.FEATURE,
    award_statistics.FEATURE,
    awards.FEATURE,
    classes.FEATURE,
    commendations.FEATURE,
    conference.FEATURE,
    corrections.FEATURE,
    documents.FEATURE,
    dossiers.FEATURE,
    evidence.FEATURE,
    hand_over.FEATURE,
    help_pages.FEATURE,
    honours.FEATURE,
    importing.FEATURE,
    inspections.FEATURE,
    keys.FEATURE,
    key_leaks.FEATURE,
    log.FEATURE,
    mail.FEATURE,
    movement.FEATURE,
    nominations.FEATURE,
    officers.FEATURE,
    open_data.FEATURE,
    pledge.FEATURE,
    recording.FEATURE,
    registry.FEATURE,
    rehearsals.FEATURE,
    rulebook.FEATURE,
    scoring.FEATURE,
    search.FEATURE,
    secret_ballots.FEATURE,
    takedowns.FEATURE,
    voting.FEATURE,
    workspace.FEATURE,
    year.FEATURE,
    # The desk paths of these features end in a unit's code or continue with any task name.
    home.FEATURE,
    task_forms.FEATURE,
    excel.FEATURE,
)
_LANGUAGE_PREFIXES: Final = (("vi", ""), ("en", "/en"))
_CORE: Final = Path(__file__).parent / "core"
_FOLDERS: Final = (
    _CORE / "rendering",
    _CORE / "desk",
    *(feature.folder for feature in FEATURES),
)
TEMPLATE_FOLDERS: Final = tuple(folder / "templates" for folder in _FOLDERS)
SCRIPT_FOLDERS: Final = (
    *(folder / "static" for folder in _FOLDERS),
    *(folder for feature in FEATURES for folder in feature.libraries),
)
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
    notices_dir: Path | None = None,
) -> None:
    """
    Add the API under ``/v1``, the pages under ``/`` and ``/en/``, and their error handlers to *app*.

    *voting_page* is the public URL of the ballots service; if it is empty, no page links to it.
    """
    renderer = Renderer(
        archive,
        TEMPLATE_FOLDERS,
        sandbox=sandbox,
        voting_page=voting_page,
        branding=branding,
        members_only=access.members_only,
    )
    boxes = BallotArchiveCache(
        lambda: archive.position, lambda after, until: archive.tile_folder().entries(after, until)
    )
    read_models = ReadModelProvider(engine, archive, FiledPapers(boxes))
    app.state.read_models, app.state.access = read_models, access
    app.state.notices_dir = notices_dir
    checks = [check for feature in FEATURES for check in feature.checks]
    app.state.ledger = LiveLedger(archive, engine=engine, checks=checks)
    app.state.start_loading = partial(_start_loading, app.state.ledger, renderer)
    watcher = LogWatcher(EventSource(archive, engine))
    app.state.live_parts = LiveParts(watcher)
    site = Site(
        read_models, archive, boxes, app.state.ledger, renderer, sandbox, app.state.live_parts
    )
    # Routes are tried in order, and one event can cause hundreds of requests for the feed and the live parts.
    add_feed(app, watcher)
    _add_live_parts(app, site)
    _add_api(app, site)
    _add_pages(app, site)
    _add_desk(app, site)
    # Before the first entry is sealed there is nothing to serve yet.
    app.mount("/archive", ArchiveFiles(directory=archive.public, check_dir=False), name="archive")

    @app.get(LOGO_URL, include_in_schema=False)
    def serve_logo(request: Request) -> FileResponse:
        logo = renderer.branding.logo
        headers = {"cache-control": cache_control(logo, request.query_params)}
        return FileResponse(logo, media_type=image_type(logo), headers=headers)

    app.mount("/static", VersionedFiles(directory=STATIC), name="static")

    def render_error_page(request: Request, document: dict[str, Any]) -> Response:
        return renderer.render_error_page(request.url.path, document)

    add_error_handlers(app, render_error_page)
    gate = PortalAccessCallbacks(read_models, renderer, app.state.ledger)
    app.add_middleware(AccessControlMiddleware, access, gate.load_key_directory, gate.render_denial)
    app.add_middleware(_SecurityHeaders)
    app.add_middleware(_GarbageCollection)


def _start_loading(ledger: LiveLedger, renderer: Renderer) -> None:
    """Start preparing in the background what the first desk would otherwise wait for."""
    ledger.start_loading()
    first_pages = ("entrance.html", "unit_home.html", "authority_home.html")
    threading.Thread(target=renderer.compile_templates, args=first_pages, daemon=True).start()


def _add_live_parts(app: FastAPI, site: Site) -> None:
    for language, prefix in _LANGUAGE_PREFIXES:
        for feature in FEATURES:
            for build in feature.live_parts:
                app.include_router(
                    build(site, language), prefix=f"{prefix}{LIVE}", include_in_schema=False
                )


def _add_api(app: FastAPI, site: Site) -> None:
    include = partial(app.include_router, prefix="/v1", responses=ERROR_RESPONSES)
    for feature in FEATURES:
        for build in feature.api:
            include(build(site), dependencies=[Depends(capture_as_of_parameter)])
        for build in feature.live_api:
            include(build(site))
    complete_openapi(app)


def _add_pages(app: FastAPI, site: Site) -> None:
    # Include each router directly, because nested routers build their routes twice.
    include = partial(
        app.include_router,
        default_response_class=HTMLResponse,
        include_in_schema=False,
        dependencies=[Depends(capture_as_of_parameter)],
    )
    # File routes go first; otherwise a page's path parameter would capture the ".docx" or ".csv" suffix.
    for feature in FEATURES:
        for build_files in feature.files:
            include(build_files(site))
    for language, prefix in _LANGUAGE_PREFIXES:
        for feature in FEATURES:
            for build in feature.pages:
                include(build(site, language), prefix=prefix)


def _add_desk(app: FastAPI, site: Site) -> None:
    include = partial(
        app.include_router, default_response_class=HTMLResponse, include_in_schema=False
    )
    include(script_routes(SCRIPT_FOLDERS))
    for feature in FEATURES:
        for build in feature.desk:
            include(
                build(site.read_models, site.renderer, site.live),
                dependencies=[Depends(capture_held_keys)],
            )


class _GarbageCollection:
    """Middleware that frees a large request's memory once its response is sent."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        await self._app(scope, receive, send)
        collect_after_large_work()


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
