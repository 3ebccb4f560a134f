"""The start-up, readiness and metrics of the projector within its process."""

import asyncio
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from sqlalchemy.exc import OperationalError
lazy from sqlalchemy import Engine

from services.reporting.metrics import ProjectorMetrics
from services.reporting.projector.live import Backlog, DatabaseUnavailableError, Projector
from services.reporting.projector.trimmed_entries import project_trimmed_entries
lazy from thidua_server.redis_log.redis_log import RedisLog
lazy from thidua_server.service.background import BackgroundTask
lazy from thidua_server.service.in_order import OrderedReader

DATABASE_WAIT_SECONDS: Final = 60.0
"""The time for which a starting process waits for the database before it exits and is restarted."""
DATABASE_RETRY_SECONDS: Final = 0.5


@dataclass
class ProjectorComponent:
    """The process component that runs the projector, which applies the log to the read models."""

    projector: Projector
    follower: OrderedReader
    _log: RedisLog
    _engine: Engine
    _archive_dir: Path
    _metrics: ProjectorMetrics
    name: str = "projector"

    def __post_init__(self) -> None:
        self.backlog = Backlog(self.projector)

    @property
    def position(self) -> int:
        """The last log position whose changes are committed to the read models."""
        return self.projector.position

    @property
    def readiness_problems(self) -> list[str]:
        """The reasons why the projector is not ready, such as a backlog of entries left from before startup."""
        reasons = (self.follower.halted, self.follower.failing, self.backlog.status_message)
        return [reason for reason in reasons if reason]

    @property
    def is_halted(self) -> bool:
        """Whether the projector has stopped after a fatal error."""
        return self.follower.halted is not None

    async def prepare_to_consume(self) -> None:
        """
        Wait for the database and find the log position to resume from.

        Then apply any missed entries that are no longer in Redis, reading them from the archive.
        """
        # The process is ready once the read models include every entry that was in the log at startup.
        self.backlog.until = await self._log.tail()
        deadline = time.monotonic() + DATABASE_WAIT_SECONDS
        while True:
            try:
                await asyncio.to_thread(self.projector.start, self.backlog.until)
            except OperationalError as error:
                if time.monotonic() > deadline:
                    raise DatabaseUnavailableError(str(error.orig)) from None
                await asyncio.sleep(DATABASE_RETRY_SECONDS)
            else:
                break
        await project_trimmed_entries(self._log, self._archive_dir, self.projector)

    def background_tasks(self) -> Sequence[BackgroundTask]:
        """Return no background tasks: the projector has none."""
        return ()

    async def release_resources(self) -> None:
        """Do nothing: the projector has no resources to release."""

    async def update_metrics(self) -> None:
        """Update the read-model metrics from the database."""
        await asyncio.to_thread(self._metrics.refresh_from_database, self._engine)
