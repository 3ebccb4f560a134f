"""
The reporting service: it projects the log into the SQL read models, and alone writes them.

It gets every entry, among them *report submitted*, *vote cast*, *chair elected* and *pledge signed*. The
handlers of each event type are in ``read_models/``.
"""

import asyncio
from pathlib import Path
from typing import Final

from fastapi import FastAPI
from faststream.redis import StreamSub
from sqlalchemy import Engine

from services.reporting.log_process import LogConnections, LogConsumerProcess, engine_from_settings
from services.reporting.metrics import ProjectorMetrics
from services.reporting.projector.live import Projector
from services.reporting.projector.rebuild import BATCH_SIZE
from services.reporting.projector_component import ProjectorComponent
from services.reporting.settings import ArchiveReaderSettings
from thidua_server.service.decoders import decode_log_entries
from thidua_server.service.in_order import BATCHES_WITHOUT_GROUP, OrderedReader, OrderedRouter
from thidua_server.service.tracing import traced

GATHER_SECONDS: Final = 0.02
"""The pause after a multi-entry batch, to let entries accumulate. A transaction costs as much as twenty entries."""


def add_subscriber(
    redis: LogConnections, engine: Engine, archive_dir: Path, metrics: ProjectorMetrics
) -> ProjectorComponent:
    """Register the subscriber on ``redis.broker``. It writes no stream, only the read models in *engine*."""
    projector = Projector(engine)
    spans = redis.tracer_for_step("project")
    # An entry's stream id is "<position>-0".
    reader = OrderedReader(lambda: f"{projector.position}-0", gather=GATHER_SECONDS)
    # There is no consumer group. The router's middleware resumes after the reader's position, repeats a batch
    # after a transient error such as a lost connection, and halts the subscriber after any other.
    log = OrderedRouter(reader)

    @log.subscriber(
        stream=StreamSub(redis.names.log, max_records=BATCH_SIZE, **BATCHES_WITHOUT_GROUP),
        decoder=decode_log_entries,
        title=f"projector:{redis.names.log}",
    )
    async def project_entries(entries: list[tuple[int, bytes]]) -> None:
        """Write the entries' rows and the last entry's position, in one SQL transaction."""
        async with traced(spans, entries):
            with metrics.project.time():
                await asyncio.to_thread(projector.apply, entries)

    redis.broker.include_router(log)
    # At start-up, the component reads from the archive what Redis no longer holds.
    return ProjectorComponent(projector, reader, redis.log, engine, archive_dir, metrics)


def create_projector(settings: ArchiveReaderSettings | None = None) -> FastAPI:
    """Create the app of the process ``projector``, which starts the broker and serves health and metrics."""
    settings = settings or ArchiveReaderSettings.from_environment()
    redis = LogConnections.from_settings(settings, "projector")
    engine = engine_from_settings(settings)
    metrics = ProjectorMetrics()
    component = add_subscriber(redis, engine, settings.archive_dir, metrics)
    return LogConsumerProcess("projector", redis, engine, (component,), metrics).create_app()
