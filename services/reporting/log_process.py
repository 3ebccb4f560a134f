"""Lifecycle, health checks and metrics of a process whose components consume the log."""

from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from dataclasses import dataclass
from typing import Protocol, Self

import structlog
from fastapi import FastAPI
from faststream.redis import RedisBroker
lazy from sqlalchemy import Engine

from services.reporting.engine.database import open_engine
from services.reporting.settings import ArchiveReaderSettings
from thidua.garbage_collection import collect_seldom
from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.catching_up import wait_for_comparison, wait_for_followers
from thidua_server.service.health_routes import tell_health
from thidua_server.service.progress import ProgressReporter
from thidua_server.service.settings import Settings
from thidua_server.service.stream_reader import (
    NOT_RUNNING,
    REDIS_SILENT,
    new_broker,
    new_client,
    wait_for_redis,
)
from thidua_server.service.tracing import FASTAPI, ConsumerSpans, Tracing, stop
lazy from thidua_server.service.background import BackgroundTask
lazy from thidua_server.service.in_order import OrderedReader
lazy from thidua_server.service.metrics import Metrics

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class LogConnections:
    """
    A process's two connections to the event log in Redis.

    The field ``broker`` delivers log entries, and ``log`` runs scripts and queries.
    """

    broker: RedisBroker
    log: RedisLog
    names: Names
    tracing: Tracing | None = None

    @classmethod
    def from_settings(cls, settings: Settings, who: str) -> Self:
        """Create the Redis connections from the settings. The argument *who* is the process's client name in Redis."""
        url, names = settings.redis_url.get_secret_value(), Names(settings.partition)
        log = RedisLog(new_client(url), names)
        return cls(new_broker(url, who), log, names, Tracing.of(settings, who))

    def tracer_for_step(self, step: str) -> ConsumerSpans | None:
        """Return the tracer for the processing step *step*, or ``None`` if no trace collector is configured."""
        return None if self.tracing is None else ConsumerSpans(self.tracing, self.log, step)


class LogConsumer(Protocol):
    """The interface of a process component that consumes the log, such as the projector or the archiver."""

    name: str

    @property
    def follower(self) -> OrderedReader:
        """The state of the component's subscriber."""

    @property
    def position(self) -> int:
        """The last log position that the component has processed."""

    @property
    def readiness_problems(self) -> list[str]:
        """The reasons why the component is not ready; empty if it is ready."""

    @property
    def is_halted(self) -> bool:
        """Whether the component has stopped after a fatal error."""

    async def prepare_to_consume(self) -> None:
        """Prepare the component before the first entry is delivered."""

    def background_tasks(self) -> Sequence[BackgroundTask]:
        """Return the component's background tasks."""

    async def release_resources(self) -> None:
        """Release the component's resources."""

    async def update_metrics(self) -> None:
        """Update the component's metrics."""


@dataclass(frozen=True, slots=True)
class LogConsumerProcess:
    """A process that consumes the log and starts, monitors and stops its components."""

    name: str
    side: LogConnections
    engine: Engine
    parts: Sequence[LogConsumer]
    metrics: Metrics

    def create_app(self) -> FastAPI:
        """Create the FastAPI app, whose lifespan starts and stops the components."""
        app = new_app(self._lifespan)
        app.state.broker = self.side.broker
        tell_health(app, self.report_readiness, self.render_metrics)
        return app

    @asynccontextmanager
    async def _lifespan(self, app: FastAPI) -> AsyncIterator[None]:
        client, event_log = self.side.log.client, self.side.log
        position_reporter = ProgressReporter(
            event_log, {part.name: _position_getter(part) for part in self.parts}
        )
        await wait_for_redis(client, until_writable=True)
        await wait_for_comparison(event_log)
        for part in self.parts:
            await part.prepare_to_consume()
        await position_reporter.report()
        for part in self.parts:
            position_reporter.wake_with(part.follower)
            part.follower.rewind()
        await self.side.broker.start()
        tasks = self.metrics.tasks
        tasks.add(position_reporter.task)
        for part in self.parts:
            tasks.add(*part.background_tasks())
        collect_seldom()
        try:
            async with tasks.running():
                await wait_for_followers(
                    event_log, lambda: min(part.position for part in self.parts)
                )
                if hasattr(app.state, "ledger"):
                    app.state.start_loading()
                log.info("service_started", **self.component_positions())
                yield
        finally:
            await self.side.broker.stop()
            await client.aclose()
            stop(self.side.tracing)
            for part in self.parts:
                await part.release_resources()
            if hasattr(app.state, "read_models"):
                app.state.read_models.dispose()
            self.engine.dispose()
            log.info("service_stopped", **self.component_positions())

    async def readiness_errors(self) -> list[str]:
        """Return the reasons why the process is not ready, or an empty list if it is ready."""
        faults = [fault for part in self.parts for fault in part.readiness_problems]
        if not await self.side.broker.ping(1.0):
            faults.append(REDIS_SILENT)
        running = all(part.follower.running for part in self.parts)
        return faults if running or faults else [NOT_RUNNING]

    async def report_readiness(self) -> tuple[str, list[str]]:
        """Return a status line with the process's name and position, and the reasons why it is not ready."""
        positions = self.component_positions()
        position = positions.get("projector", positions.get("archive"))
        sealed = f" sealed={positions['archive']}" if "archive" in positions else ""
        return f"{self.name} position={position}{sealed}", await self.readiness_errors()

    async def render_metrics(self) -> bytes:
        """Update the metrics and return them in the Prometheus text format."""
        halted = [part.name for part in self.parts if part.is_halted]
        faults = await self.readiness_errors()
        answers = REDIS_SILENT not in faults
        await self.metrics.look(
            self.side.log, self.component_positions(), faults, halted, answers=answers
        )
        for part in self.parts:
            await part.update_metrics()
        return self.metrics.page()

    def component_positions(self) -> dict[str, int]:
        """Return the log position that each component has reached, by component name."""
        return {part.name: part.position for part in self.parts}


def engine_from_settings(settings: ArchiveReaderSettings) -> Engine:
    return open_engine(settings.database_url.get_secret_value())


def _position_getter(part: LogConsumer) -> Callable[[], int]:
    return lambda: part.position


def new_app(lifespan: Callable[[FastAPI], AbstractAsyncContextManager[None]]) -> FastAPI:
    return FastAPI(
        title="Thi đua: báo cáo / reporting",
        version="1",
        lifespan=lifespan,
        openapi_url="/v1/openapi.json",
        docs_url=None,
        redoc_url=None,
        telemetry=FASTAPI,
    )
