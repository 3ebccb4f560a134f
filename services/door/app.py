"""The composition root of the door: builds the HTTP app and the stream readers for one log."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from functools import partial
from typing import Final

import structlog
from fastapi import FastAPI
from fastapi.responses import JSONResponse
from redis.exceptions import RedisError
from starlette.middleware.cors import CORSMiddleware

from services.common.access.guard import AccessConfiguration, AccessControlMiddleware
from services.door.catalogue_routes import catalogue_routes
from services.door.door import Door
from services.door.draft_routes import draft_routes
from services.door.drafts import DraftStore
from services.door.error_handlers import install_error_handlers
from services.door.evidence.routes import evidence_routes
from services.door.limits import RateLimiter
from services.door.log_reader import PAGE
from services.door.openapi_document import build_openapi
from services.door.receipt_routes import receipt_routes
from services.door.redis_streams import PublisherStreams
from services.door.routes import event_routes
from services.door.settings import DoorSettings
from thidua.client.access import ACCESS_HEADER, CLIENT_TOKEN_HEADER
from thidua.garbage_collection import collect_seldom
from thidua.log import Names
from thidua_server.redis_log import clock_watch
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.service.background import BackgroundTask
from thidua_server.service.catching_up import (
    wait_for_comparison,
)
from thidua_server.service.health_routes import tell_health
from thidua_server.service.stream_reader import (
    REDIS_SILENT,
    Follower,
    new_broker,
    new_client,
    wait_for_redis,
    why_not_ready,
)
from thidua_server.service.tracing import FASTAPI, Tracing, stop
from thidua_server.service.whole_log import whole_log

log = structlog.get_logger(__name__)

REFRESH_SECONDS: Final = 0.5
DESCRIPTION = (
    "Nhận sự kiện đã ký của các đơn vị, trả lời bằng tiếng Việt và tiếng Anh. Sự kiện chỉ được báo là đã nhận khi đã được lưu. / "
    "Accepts signed events and acknowledges each only after it is stored. Errors are RFC 9457 problem details with a code from `/v1/refusals`."
)


def create_app(settings: DoorSettings | None = None) -> FastAPI:  # noqa: PLR0915 - wires the components in sequence
    """Create the door's FastAPI app, reading the settings from the environment if none are given."""
    settings = settings or DoorSettings.from_environment()
    names = Names(settings.partition)
    url = settings.redis_url.get_secret_value()
    broker = new_broker(url, "door")
    client = new_client(url)
    event_log = whole_log(client, settings)
    tracing = Tracing.of(settings, "door", share=settings.trace_share)
    door = Door(
        event_log,
        origin=settings.origin,
        sandbox=settings.is_sandbox,
        rates=RateLimiter(settings.rate_events, settings.rate_bytes),
        proofs=settings.client_authentication,
        most_waiting=settings.max_waiting,
        key=settings.parsed_signing_key,
        tracing=tracing,
        has_commit_point=settings.commit_point_address is not None,
    )
    entries = Follower(
        broker,
        names.log,
        door.log_reader.on_log_entries,
        lambda: f"{door.recent.position}-0",
        most=PAGE,
    )
    answers = Follower(
        broker,
        names.answers,
        door.log_reader.on_service_responses,
        lambda: door.log_reader.answered_to,
        most=PAGE,
    )
    draining = PublisherStreams(broker, client, names, door)
    door.metrics.tasks.add(
        BackgroundTask("publisher-streams", partial(draining.refresh, start=True), REFRESH_SECONDS),
        BackgroundTask("receipt-index", door.log_reader.repair_pending_and_index, REFRESH_SECONDS),
        BackgroundTask("clock", event_log.look_at_clock, clock_watch.CHECK_SECONDS),
    )

    @asynccontextmanager
    async def lifespan(_app: FastAPI) -> AsyncIterator[None]:
        await wait_for_redis(client, until_writable=True)
        await wait_for_comparison(event_log)
        await door.log_reader.load_initial_state(EntryIndex(client, names))
        await door.log_reader.catch_up()
        await draining.refresh(start=False)
        entries.rewind()
        await broker.start()
        collect_seldom()
        log.info("service_started", position=door.recent.position)
        try:
            async with door.metrics.tasks.running():
                yield
        finally:
            await broker.stop()
            await client.aclose()
            stop(tracing)
            log.info("service_stopped", position=door.recent.position)

    app = FastAPI(
        title="Thi đua: cổng tiếp nhận / the door",
        version="1",
        description=DESCRIPTION,
        lifespan=lifespan,
        openapi_url="/v1/openapi.json",
        docs_url=None,
        redoc_url=None,
        redirect_slashes=False,
        telemetry=FASTAPI,
    )
    app.state.broker = broker
    app.state.leave = door.outcomes.wake_waiters_for_shutdown
    app.add_middleware(
        AccessControlMiddleware,
        AccessConfiguration.from_settings(settings),
        door.current_key_directory,
    )
    if settings.page_origins:
        # Cookies are not allowed, so another origin cannot use a visitor's session.
        app.add_middleware(
            CORSMiddleware,
            allow_origins=settings.page_origins.split(),
            allow_methods=["GET", "POST"],
            allow_headers=["content-type", "prefer", ACCESS_HEADER, CLIENT_TOKEN_HEADER],
        )

    drafts = DraftStore(client, names)
    app.include_router(evidence_routes(door, drafts, settings))
    app.state.draining = draining

    install_error_handlers(app, door.metrics)
    app.include_router(event_routes(door, settings))
    app.include_router(receipt_routes(door))
    app.include_router(catalogue_routes())
    app.include_router(draft_routes(door, drafts, settings))

    # FastAPI's documented way to customise the OpenAPI document.
    app.openapi = partial(build_openapi, app)  # type: ignore[method-assign]

    @app.get("/v1/door/openapi.json", include_in_schema=False)
    async def openapi_document() -> JSONResponse:
        """Serve the door's OpenAPI document on the public site, where /v1/openapi.json describes the web pages."""
        return JSONResponse(app.openapi())

    async def readiness_errors() -> list[str]:
        return await why_not_ready(broker, event_log, door.recent.position, (entries, answers))

    async def report_readiness() -> tuple[str, list[str]]:
        # An unreadable publisher stream is reported, but the door stays ready for all other publishers.
        status = " ".join((f"door position={door.recent.position}", *draining.stream_errors()))
        return status, await readiness_errors()

    async def render_metrics() -> bytes:
        halted = ["door"] if entries.halted or answers.halted else []
        errors = await readiness_errors()
        is_up = REDIS_SILENT not in errors
        if is_up:
            with suppress(RedisError, OSError):
                door.metrics.update_from_status(
                    await door.log_reader.status(), last_ms=door.recent.clock_ms
                )
        door.metrics.update_streams(len(draining.followers), len(draining.stream_errors()))
        positions = {"door": door.recent.position}
        await door.metrics.look(event_log, positions, errors, halted, answers=is_up)
        return door.metrics.page()

    tell_health(app, report_readiness, render_metrics)
    return app
