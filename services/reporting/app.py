"""Composition root of the projector, the only process that writes the read models."""

from __future__ import annotations

import asyncio
import time
from pathlib import Path
from typing import TYPE_CHECKING, Final

from fastapi import FastAPI
from sqlalchemy.exc import OperationalError

from services.reporting import following
from services.reporting.following import Backlog, DatabaseAwayError, Projector
from services.reporting.history import take_trimmed
from services.reporting.log_process import FollowingProcess, LogSide, engine_of
from services.reporting.metrics import ProjectorMetrics
from services.reporting.settings import ReadingSettings

if TYPE_CHECKING:
    from collections.abc import Coroutine, Sequence

    from sqlalchemy import Engine


DATABASE_SECONDS: Final = 60.0
"""So long a process that starts waits for the database; then it ends and is started again."""


ASK_SECONDS: Final = 0.5


def create_projector(settings: ReadingSettings | None = None) -> FastAPI:
    """The projector as a process of its own. It reads the archive and holds no key."""
    settings = settings or ReadingSettings.from_environment()
    side, engine, metrics = (
        LogSide.of(settings, "projector"),
        engine_of(settings),
        ProjectorMetrics(),
    )
    projecting = Projecting(side, engine, settings.archive_dir, metrics)
    return FollowingProcess("projector", side, engine, (projecting,), metrics).app()


class Projecting:
    """The projector: writes the log into the read models."""

    name = "projector"

    def __init__(
        self, side: LogSide, engine: Engine, archive_dir: Path, metrics: ProjectorMetrics
    ) -> None:
        self.projector = Projector(engine)
        self.backlog = Backlog(self.projector)
        self._side, self._engine, self._archive_dir, self._metrics = (
            side,
            engine,
            archive_dir,
            metrics,
        )
        self.follower = following.follow(
            side.broker,
            side.names.log,
            self.projector,
            metrics,
            side.spans("project"),
        )

    @property
    def position(self) -> int:
        """The last position whose rows are committed."""
        return self.projector.position

    @property
    def faults(self) -> list[str]:
        """Why it is not ready, such as entries that were in the log at its start and are not shown yet."""
        told = (self.follower.halted, self.follower.failing, self.backlog.fault)
        return [fault for fault in told if fault]

    @property
    def halted(self) -> bool:
        """Whether it has stopped after a fatal error."""
        return self.follower.halted is not None

    async def begin(self) -> None:
        """Waits for the database, finds the position to continue from, and projects entries that were trimmed from Redis."""
        deadline = time.monotonic() + DATABASE_SECONDS
        while True:
            try:
                await asyncio.to_thread(self.projector.start)
            except OperationalError as error:
                if time.monotonic() > deadline:
                    raise DatabaseAwayError(str(error.orig)) from None
                await asyncio.sleep(ASK_SECONDS)
            else:
                break
        await take_trimmed(self._side.log, self._archive_dir, self.projector)
        # The process is ready once the read models show all that the log held at its start.
        self.backlog.until = await self._side.log.tail()

    def work(self) -> Sequence[Coroutine[None, None, None]]:
        """No background tasks."""
        return ()

    async def end(self) -> None:
        """Nothing to release."""

    async def measure(self) -> None:
        """Asks the database for the position of the live read models."""
        await asyncio.to_thread(self._metrics.ask, self._engine)
