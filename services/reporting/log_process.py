"""Lifecycle, health checks and metrics of a process whose parts follow the log."""

from __future__ import annotations

import asyncio
from collections.abc import Coroutine
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Protocol, Self

import structlog
from fastapi import FastAPI
from faststream.redis import RedisBroker

from services.reporting.database import open_engine
from services.reporting.settings import ReadingSettings
from thidua.log import Names
from thidua.log.redis_log import RedisLog
from thidua.service.garbage_collection import collect_seldom
from thidua.service.health_routes import tell_health
from thidua.service.progress import Telling
from thidua.service.settings import Settings
from thidua.service.stream_reader import (
    AWAY,
    NOT_RUNNING,
    Follower,
    new_broker,
    new_client,
    wait_for_redis,
)
from thidua.service.tasks import ended
from thidua.service.tracing import FASTAPI, Followed, Tracing, stop

if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable, Sequence
    from contextlib import AbstractAsyncContextManager

    from sqlalchemy import Engine

    from thidua.service.metrics import Metrics

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class LogSide:
    """A process's two connections to the log: the broker delivers entries, the client runs scripts and queries."""

    broker: RedisBroker
    log: RedisLog
    names: Names
    tracing: Tracing | None = None

    @classmethod
    def of(cls, settings: Settings, who: str) -> Self:
        """The connections for these settings; *who* is the name under which the process appears in Redis."""
        url, names = settings.redis_url.get_secret_value(), Names(settings.partition)
        log = RedisLog(new_client(url), names)
        return cls(new_broker(url, who), log, names, Tracing.of(settings, who))

    def spans(self, done: str) -> Followed | None:
        """The trace spans of a step that is *done*, if a collector is configured."""
        return None if self.tracing is None else Followed(self.tracing, self.log, done)


class LogProcess(Protocol):
    """A part of reporting that follows the log."""

    name: str
    follower: Follower

    @property
    def position(self) -> int:
        """The last position that was processed."""

    @property
    def faults(self) -> list[str]:
        """Why it is not ready; empty when it is."""

    @property
    def halted(self) -> bool:
        """Whether it has stopped after a fatal error."""

    async def begin(self) -> None:
        """Prepares the part before entries arrive."""

    def work(self) -> Sequence[Coroutine[None, None, None]]:
        """Background tasks that run until they are cancelled."""

    async def end(self) -> None:
        """Releases what the part holds."""

    async def measure(self) -> None:
        """Updates its metrics."""


@dataclass(frozen=True, slots=True)
class FollowingProcess:
    """A process that follows the log: starts its parts, monitors them and shuts them down."""

    name: str
    side: LogSide
    engine: Engine
    parts: Sequence[LogProcess]
    metrics: Metrics

    def app(self) -> FastAPI:
        """The app; its lifespan starts and stops the parts."""
        app = new_app(self._lifespan)
        app.state.broker = self.side.broker
        tell_health(app, self.ready, self.page)
        return app

    @asynccontextmanager
    async def _lifespan(self, app: FastAPI) -> AsyncIterator[None]:
        client, event_log = self.side.log.client, self.side.log
        telling = Telling(event_log, {part.name: _position_of(part) for part in self.parts})
        await wait_for_redis(client)
        for part in self.parts:
            await part.begin()
        await telling.tell()
        for part in self.parts:
            part.follower.rewind()
        await self.side.broker.start()
        keeping = [
            asyncio.create_task(telling.keep()),
            *(asyncio.create_task(one) for part in self.parts for one in part.work()),
        ]
        collect_seldom()
        if hasattr(app.state, "ledger"):
            app.state.ledger.begin()
        log.info("service_started", **self.told())
        try:
            yield
        finally:
            await ended(*keeping)
            await self.side.broker.stop()
            await client.aclose()
            stop(self.side.tracing)
            for part in self.parts:
                await part.end()
            if hasattr(app.state, "moments"):
                app.state.moments.dispose()
            self.engine.dispose()
            log.info("service_stopped", **self.told())

    async def why_not_ready(self) -> list[str]:
        """The reasons why the process is not ready; empty when it is."""
        faults = [fault for part in self.parts for fault in part.faults]
        if not await self.side.broker.ping(1.0):
            faults.append(AWAY)
        running = all(part.follower.running for part in self.parts)
        return faults if running or faults else [NOT_RUNNING]

    async def ready(self) -> tuple[str, list[str]]:
        """The process's name and position, and the reasons why it is not ready."""
        told = self.told()
        at = told.get("projector", told.get("archive"))
        sealed = f" sealed={told['archive']}" if "archive" in told else ""
        return f"{self.name} position={at}{sealed}", await self.why_not_ready()

    async def page(self) -> bytes:
        """The current metrics."""
        halted = [part.name for part in self.parts if part.halted]
        faults = await self.why_not_ready()
        answers = AWAY not in faults
        await self.metrics.look(self.side.log, self.told(), faults, halted, answers=answers)
        for part in self.parts:
            await part.measure()
        return self.metrics.page()

    def told(self) -> dict[str, int]:
        """The position that each part has reached."""
        return {part.name: part.position for part in self.parts}


def engine_of(settings: ReadingSettings) -> Engine:
    return open_engine(settings.database_url.get_secret_value())


def _position_of(part: LogProcess) -> Callable[[], int]:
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
