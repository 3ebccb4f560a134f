"""Composition root of the portal. This public process has access to neither Redis nor a key."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import structlog
from fastapi import FastAPI
from sqlalchemy.exc import SQLAlchemyError

from services.archive.store import SealedLog
from services.common.access.guard import AccessConfiguration
from services.portal.core.rendering.branding import Branding
from services.portal.metrics import WebMetrics
from services.portal.site import add_site
from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.log_process import engine_from_settings, new_app
from services.reporting.settings import ArchiveReaderSettings
from thidua_server.service.catching_up import wait_for_listeners
from thidua_server.service.health_routes import tell_health
from thidua_server.service.store_faults import StoreFault, StoreRefusedError, fault_of

log = structlog.get_logger(__name__)


DATABASE_AWAY = "the database does not answer"


def create_web(settings: ArchiveReaderSettings | None = None) -> FastAPI:
    """Create the standalone app for the pages and the API, which only reads the database and the archive."""
    settings = settings or ArchiveReaderSettings.from_environment()
    engine, metrics = engine_from_settings(settings), WebMetrics()
    metrics.watch_disk({"archive": settings.archive_dir})

    @asynccontextmanager
    async def lifespan(app: FastAPI) -> AsyncIterator[None]:
        await wait_for_listeners(settings.start_after)
        app.state.start_loading()
        log.info("service_started")
        try:
            yield
        finally:
            app.state.read_models.dispose()
            engine.dispose()
            log.info("service_stopped")

    def read_log_position() -> int:
        with read_snapshot(engine) as read:
            return read.position

    async def report_readiness() -> tuple[str, list[str]]:
        try:
            return f"web position={await asyncio.to_thread(read_log_position)}", []
        except NoReadModelsError as error:
            return "web position=0", [str(error)]
        except StoreRefusedError as error:
            return "web position=?", [str(error)]
        except SQLAlchemyError as error:
            fault = fault_of(error)
            is_silent = fault is StoreFault.SILENT
            return "web position=?", [DATABASE_AWAY if is_silent else f"PostgreSQL: {fault.says}"]

    async def render_metrics() -> bytes:
        _, faults = await report_readiness()
        metrics.ready.set(not faults)
        await asyncio.to_thread(metrics.refresh_from_database, engine)
        return metrics.page()

    app = new_app(lifespan)
    tell_health(app, report_readiness, render_metrics)
    archive, voting_page = SealedLog(settings.archive_dir), settings.voting_page
    add_site(
        app,
        engine,
        archive,
        sandbox=settings.is_sandbox,
        voting_page=voting_page,
        branding=Branding.from_settings(settings),
        access=AccessConfiguration.from_settings(settings),
        notices_dir=settings.notices_dir,
    )
    return app
