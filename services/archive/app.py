"""Composition root of the archive service, the only process that holds the checkpoint key and writes the archive."""

from __future__ import annotations

import asyncio
import time
from typing import TYPE_CHECKING, Final

from fastapi import FastAPI
from sqlalchemy.exc import SQLAlchemyError

from services.archive.history import other_history
from services.archive.metrics import ArchiveMetrics
from services.archive.publishing import publish_at_rest
from services.archive.sealing import Sealing
from services.archive.self_check import check_at_rest
from services.archive.self_trim import SelfTrim
from services.archive.settings import ReportingSettings
from services.archive.shrinking import Shrinking
from services.archive.store import Archive
from services.reporting.database import all_generations, is_prepared, looking
from services.reporting.log_process import FollowingProcess, LogSide, engine_of
from thidua.audit.authentic import Authenticity
from thidua.clock import WallClock

if TYPE_CHECKING:
    from collections.abc import Callable, Coroutine, Sequence

    from sqlalchemy import Engine

    from services.archive.cosigning import Cosigning
    from thidua.tlog.policy import Policy

ASK_SECONDS: Final = 0.5


def create_archive(settings: ReportingSettings | None = None) -> FastAPI:
    """The archive and its gate as a process of their own. They only read the database of the read models."""
    settings = settings or ReportingSettings.from_environment()
    side, engine, metrics = LogSide.of(settings, "archive"), engine_of(settings), ArchiveMetrics()
    metrics.watch_disk(settings.disks)
    sealed = Sealed(side, engine, settings, metrics)
    return FollowingProcess("archive", side, engine, (sealed,), metrics).app()


class ReadModels:
    """
    The position of the read models that another process writes, as last read from their database.

    While the database does not answer, the last known position is used.
    """

    def __init__(self, engine: Engine) -> None:
        self.position = 0
        self._engine = engine

    async def keep_asking(self) -> None:
        """Asks again and again until it is cancelled."""
        while True:
            await self.ask()
            await asyncio.sleep(ASK_SECONDS)

    async def ask(self) -> None:
        """Asks once."""
        try:
            self.position = await asyncio.to_thread(self._asked)
        except SQLAlchemyError:
            return

    def _asked(self) -> int:
        if not is_prepared(self._engine):
            return 0
        with looking(self._engine) as connection:
            return max((one.position for one in all_generations(connection)), default=0)


def _cosigning(archive: Archive, policy: Policy) -> Cosigning:
    import httpx  # noqa: PLC0415 - a log without witnesses starts without what asks them

    from services.archive.cosigning import Cosigning  # noqa: PLC0415 - it imports httpx

    return Cosigning(archive, policy, httpx.AsyncClient())


class Sealed:
    """The archive: seals the log into tiles and checkpoints, opens the gate, asks witnesses, publishes fingerprints, checks itself."""

    name = "archive"

    def __init__(
        self,
        side: LogSide,
        engine: Engine,
        settings: ReportingSettings,
        metrics: ArchiveMetrics,
        projected: Callable[[], int] | None = None,
    ) -> None:
        policy = settings.policy()
        self.archive = Archive(
            settings.archive_dir, settings.signer(), lambda: Authenticity(settings.origin)
        )
        self._metrics, self._engine = metrics, engine
        self._own_policy = settings.own_policy(policy)
        self._models = None if projected is not None else ReadModels(engine)
        recent = settings.redis_entries
        self._cosigning = [] if policy is None else [_cosigning(self.archive, policy)]
        self.sealing = Sealing(
            side.broker,
            side.names.log,
            self.archive,
            side.log,
            {
                "the projector": projected or self._read_models,
                "a witness": lambda: max((one.seen for one in self._cosigning), default=0),
            },
            lambda: other_history(engine, side.log, self.archive),
            metrics,
            spans=side.spans("seal"),
            trimming=SelfTrim(self.archive, side.log, self._own_policy, recent) if recent else None,
        )
        self.follower = self.sealing.follower

    @property
    def position(self) -> int:
        """The last sealed position."""
        return self.sealing.position

    @property
    def faults(self) -> list[str]:
        """Why it cannot seal, or why the gate is closed."""
        return self.sealing.faults

    @property
    def halted(self) -> bool:
        """Whether it has stopped after a fatal error."""
        return bool(self.follower.halted or self.sealing.fault)

    async def begin(self) -> None:
        """Becomes the archive's only writer, and opens the log if it matches the archive."""
        # An archive that was restored from an old copy must not be continued.
        await asyncio.gather(*(one.look() for one in self._cosigning))
        if self._models is not None:
            await self._models.ask()
        await self.sealing.begin()

    def work(self) -> Sequence[Coroutine[None, None, None]]:
        """Background tasks: gate, published fingerprints, self-check, shrinking, witnesses."""
        asking = () if self._models is None else (self._models.keep_asking(),)
        return (
            self.sealing.run(),
            publish_at_rest(self._engine, self.archive),
            check_at_rest(self.archive, self._own_policy, WallClock().now),
            Shrinking(self.archive, time.monotonic).run(),
            *(one.run() for one in self._cosigning),
            *asking,
        )

    async def end(self) -> None:
        """Releases the archive for another writer."""
        await asyncio.gather(*(one.close() for one in self._cosigning))
        self.archive.stop()

    async def measure(self) -> None:
        """Updates the metric of the last sealed position."""
        self._metrics.sealed.set(self.position)

    def _read_models(self) -> int:
        return 0 if self._models is None else self._models.position
