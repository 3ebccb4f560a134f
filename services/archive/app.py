"""Assembly of the archive service, the only process that writes the log's archive and holds the key to sign it."""

import asyncio
import time
from collections.abc import Callable, Sequence
from typing import Final

from fastapi import FastAPI
lazy import httpx  # slow import that only a log with witnesses needs
lazy from sqlalchemy import Engine

from services.archive.auto_trim import AutoTrimmer
from services.archive.compaction import ArchiveCompactor
from services.archive.event_source import EventSource
from services.archive.event_streams import StreamPublisher
from services.archive.fingerprint_publishing import fingerprint_task
from services.archive.history_check import check_read_model_history
from services.archive.integrity import read_integrity_problems
from services.archive.metrics import ArchiveMetrics
from services.archive.restores import restore_tracking_task
from services.archive.sealing import LogArchiver
from services.archive.self_check import self_check_task
from services.archive.settings import ReportingSettings
from services.archive.store import Archive
from services.archive.table_check import table_check_task
from services.reporting.engine.database import (
    all_generations,
    has_bookkeeping_tables,
    read_transaction,
)
from services.reporting.log_process import LogConnections, LogConsumerProcess, engine_from_settings
from thidua.audit.authentic import Authenticity
from thidua.clock import WallClock
from thidua_server.redis_log.replication import ReplicatedRedis
from thidua_server.service.background import BackgroundTask
from thidua_server.service.sentinel import is_sentinel_url
lazy from services.archive.cosigning import CosignatureCollector
lazy from thidua.network import AsyncTransport  # it imports httpx
lazy from thidua.tlog.policy import Policy

POLL_SECONDS: Final = 0.5


def create_archive(settings: ReportingSettings | None = None) -> FastAPI:
    """
    Create the app of the standalone archive process.

    The process decides whether new events may be written to the log. It has read-only access to the read
    models.
    """
    settings = settings or ReportingSettings.from_environment()
    side, engine, metrics = (
        LogConnections.from_settings(settings, "archive"),
        engine_from_settings(settings),
        ArchiveMetrics(),
    )
    metrics.watch_disk(settings.monitored_directories)
    sealed = ArchiveComponent(side, engine, settings, metrics)
    return LogConsumerProcess("archive", side, engine, (sealed,), metrics).create_app()


class ReadModelPositionPoller:
    """
    A poller that tracks how far another process has applied the log to the read models.

    While the database is unreachable, the last known position is used.
    """

    def __init__(self, engine: Engine) -> None:
        self.position = 0
        self._engine = engine
        self.task = BackgroundTask("projector-position", self.refresh, POLL_SECONDS)

    async def refresh(self) -> None:
        """Read the position from the database."""
        self.position = await asyncio.to_thread(self._query_position)

    def _query_position(self) -> int:
        if not has_bookkeeping_tables(self._engine):
            return 0
        with read_transaction(self._engine) as connection:
            return max(
                (generation.position for generation in all_generations(connection)), default=0
            )


def _create_cosigner(archive: Archive, policy: Policy) -> CosignatureCollector:
    return CosignatureCollector(archive, policy, httpx.AsyncClient(transport=AsyncTransport()))


class ArchiveComponent:
    """
    The process component that keeps a signed copy of the event log on disk (the archive).

    It copies new log entries to the archive, and blocks writes to the log while the two differ. It asks
    independent servers (witnesses) to sign the archive too. It also publishes hashes of the read models and
    verifies the archive.
    """

    name = "archive"

    def __init__(
        self,
        side: LogConnections,
        engine: Engine,
        settings: ReportingSettings,
        metrics: ArchiveMetrics,
        projected: Callable[[], int] | None = None,
    ) -> None:
        policy = settings.load_witness_policy()
        self.archive = Archive(
            settings.archive_dir,
            settings.load_checkpoint_signer(),
            lambda: Authenticity(settings.origin),
        )
        self._metrics, self._engine, self._log = metrics, engine, side.log
        self._own_policy = settings.self_verification_policy(policy)
        self._position_poller = None if projected is not None else ReadModelPositionPoller(engine)
        # A host that was down needs the entries in Redis: its own archive does not have them.
        has_several_hosts = is_sentinel_url(settings.redis_url.get_secret_value())
        recent = 0 if has_several_hosts else settings.redis_entries
        self._cosigners = [] if policy is None else [_create_cosigner(self.archive, policy)]
        self.sealing = LogArchiver(
            side.broker,
            side.names.log,
            self.archive,
            side.log,
            {
                "the projector": projected or self._projected_position,
                "a witness": lambda: max(
                    (cosigner.largest_log_size_seen_by_witnesses for cosigner in self._cosigners),
                    default=0,
                ),
            },
            lambda: check_read_model_history(engine, side.log, self.archive),
            metrics,
            spans=side.tracer_for_step("seal"),
            trimming=AutoTrimmer(self.archive, side.log, self._own_policy, recent)
            if recent
            else None,
        )
        self.follower = self.sealing.follower
        self._streams = StreamPublisher(
            EventSource(self.archive, engine),
            side.log.client,
            side.names,
            settings.event_stream_length,
        )

    @property
    def position(self) -> int:
        """The position of the last log entry that has been archived and signed."""
        return self.sealing.position

    @property
    def readiness_problems(self) -> list[str]:
        """The reasons why entries cannot be archived or writes to the log are blocked."""
        return self.sealing.readiness_problems

    @property
    def is_halted(self) -> bool:
        """Whether the archive has stopped after a fatal error."""
        return bool(self.follower.halted or self.sealing.fault)

    async def prepare_to_consume(self) -> None:
        """Become the archive's only writer, and allow writes to the log if the log matches the archive."""
        self.archive.store_has_peers(has_peers=isinstance(self._log.client, ReplicatedRedis))
        # Query the witnesses first: an archive that was restored from an old copy must not be continued.
        await asyncio.gather(*(cosigner.query_witnesses() for cosigner in self._cosigners))
        if self._position_poller is not None:
            await self._position_poller.task.run_once()
        await self.sealing.try_become_writer()

    def background_tasks(self) -> Sequence[BackgroundTask]:
        """
        Return the archive's background tasks.

        They allow or block writes to the log, publish hashes of the read models, verify the archive, compact
        its files, feed the subscribers' streams, and collect signatures from independent servers (witnesses).
        """
        polling = () if self._position_poller is None else (self._position_poller.task,)
        return (
            self.sealing.task,
            self._streams.task,
            fingerprint_task(self._engine, self.archive),
            self_check_task(self.archive, self._own_policy, WallClock().now),
            table_check_task(self._engine, self.archive, WallClock().now),
            restore_tracking_task(self.archive, self._log),
            ArchiveCompactor(self.archive, time.monotonic).task,
            *(cosigner.task for cosigner in self._cosigners),
            *polling,
        )

    async def release_resources(self) -> None:
        """Close the connections to the servers that countersign the archive, and release the archive's writer lock."""
        await asyncio.gather(*(cosigner.close() for cosigner in self._cosigners))
        self.archive.stop()

    async def update_metrics(self) -> None:
        """Update the Prometheus gauges of the last archived log position and of the integrity problems."""
        self._metrics.sealed.set(self.position)
        problems = read_integrity_problems(self.archive.folder)
        self._metrics.failed_checks.set(len(problems.failed_checks))
        self._metrics.differing_tables.set(len(problems.differing_tables))
        self._metrics.unannounced_restores.set(len(problems.unannounced_restores))

    def _projected_position(self) -> int:
        return 0 if self._position_poller is None else self._position_poller.position
