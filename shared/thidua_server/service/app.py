"""The ASGI app of a service that accepts or refuses events: it reads its inbox and the log, runs timers and reports health."""

import asyncio
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager, suppress
from functools import partial
from typing import Any, cast

import structlog
from faststream.asgi import AsgiFastStream, AsgiResponse, AsyncAPIRoute, get, make_ping_asgi
from faststream.specification import AsyncAPI
from pydantic import SecretStr
from redis.exceptions import RedisError
lazy from faststream.asgi.types import ASGIApp
lazy from faststream.redis import RedisBroker

from thidua.clock import WallClock
from thidua.deciding.batch import Signer
from thidua.errors import StopError
from thidua.garbage_collection import collect_seldom
from thidua.signing import SigningKey
from thidua_server.redis_log import clock_watch
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.redis_log.stray_entries import StrayEntryError, blocking_id, require_issued
from thidua_server.service.background import BackgroundTask
from thidua_server.service.catching_up import wait_for_comparison
from thidua_server.service.committing_log import CommittingLog
from thidua_server.service.decoders import InboxBatch
from thidua_server.service.in_order import SEVERAL, OrderedReader
from thidua_server.service.loop import DecisionLoop
from thidua_server.service.metrics import CONTENT_TYPE
from thidua_server.service.place_errors import PlaceUnavailableError
from thidua_server.service.progress import ProgressReporter
from thidua_server.service.settings import Settings
from thidua_server.service.stream_reader import REDIS_SILENT, wait_for_redis, why_not_ready
from thidua_server.service.tracing import Tracing, stop
lazy from thidua.deciding import Judge
lazy from thidua.log import EventLog

log = structlog.get_logger(__name__)

TICK_SECONDS = 0.25
LOG_PAUSE_SECONDS = 0.02
"""
The pause in seconds after a notification of new log entries.

The inbox is not delayed by it, and most notifications are for the service's own entries.
"""
BURST_PAUSE_SECONDS = 0.1
"""The pause in seconds after a notification that covered several new log entries."""
GATHER_SECONDS = 0.025
"""The pause in seconds after an inbox batch of several events. Fewer, larger appends cost less and conflict less."""


class ServiceSettings(Settings):
    """The settings of a service that accepts or refuses events: the common settings plus its signing key."""

    signing_key: SecretStr
    """The service's Ed25519 private key, PEM. Set it with ``THIDUA_SIGNING_KEY_FILE``."""

    def signer(self, service: str) -> Signer:
        """Return the signer for the events that the service itself publishes to this log."""
        key = SigningKey.from_pem(self.signing_key.get_secret_value().encode())
        return Signer(service, self.origin, key)


class DecidingService:
    """
    What the subscribers of ``units``, ``ballots`` and ``pledges`` call, with the positions from which they resume.

    A lock ensures that inbox entries, log entries and timer ticks change the service's state one at a time.
    """

    def __init__(self, loop: DecisionLoop[Any]) -> None:
        self.loop = loop
        self.inbox_reader = OrderedReader(lambda: loop.offset, gather=GATHER_SECONDS)
        self.log_reader = OrderedReader(lambda: f"{loop.position}-0", only_notifies=True)
        self._lock = asyncio.Lock()
        self._clock = WallClock()
        self._notified_position = 0
        self._reply_lost = False
        self._numbering = 0
        self.timers = BackgroundTask("deadlines", self.tick, TICK_SECONDS, delay=TICK_SECONDS)

    async def start(self) -> None:
        """Load the service's state from the log and queue a timer wake-up for each deadline that has passed."""
        async with self._lock:
            await self.loop.start()
            self._notified_position = self.loop.position
            await self.loop.wake(self._clock.now_ms())

    async def decide_and_append(self, batch: InboxBatch) -> None:
        """Ask the judge about each item, and append the decisions and the events that they cause to the log."""
        async with self._lock:
            try:
                if isinstance(self.loop.log, RedisLog):
                    stream_ids = [item.id for item in batch.items]
                    await require_issued(self.loop.log, self.loop.judge.service, stream_ids)
                await self.loop.consume(batch.items, batch.traces)
            except RedisError, OSError:
                self._reply_lost = True
                raise
            await self.loop.wake(self._clock.now_ms())

    async def catch_up(self, position: int) -> None:
        """Apply the log to the judge's state, unless that already includes *position*."""
        async with self._lock:
            if position > self.loop.position:
                await self.loop.catch_up()
            await self.loop.wake(self._clock.now_ms())
        is_burst = self.loop.position - self._notified_position >= SEVERAL
        self._notified_position = self.loop.position
        await asyncio.sleep(BURST_PAUSE_SECONDS if is_burst else LOG_PAUSE_SECONDS)

    async def tick(self) -> None:
        """
        Ask the service, through its inbox, to process each deadline that has passed.

        If Redis's reply to the last append was lost, also check whether that append succeeded.
        """
        async with self._lock:
            if self._reply_lost:
                await self.loop.ask_offset()
                self._reply_lost = False
            await self.loop.wake(self._clock.now_ms())

    async def keep_up_with_commit_point(self, event_log: CommittingLog) -> None:
        """Repair Redis from the commit point if there has been a failover."""
        loop = self.loop
        try:
            await event_log.keep_up(loop.judge.service, loop.offset, loop.position)
        finally:
            if self._numbering != event_log.numbering:
                self._numbering = event_log.numbering
                async with self._lock:
                    loop.repeat_wake_ups()


def new_decision_loop[S](
    judge: Judge[S], event_log: EventLog, settings: ServiceSettings
) -> DecisionLoop[S]:
    """Return the loop that asks *judge* about each event, and appends its decision to *event_log*."""
    index = None
    if isinstance(event_log, RedisLog):
        index = EntryIndex(event_log.client, event_log.names)
    return DecisionLoop(
        judge,
        event_log,
        settings.signer(judge.service),
        sandbox=settings.is_sandbox,
        tracing=Tracing.of(settings, judge.service),
        index=index,
    )


def service_app(
    broker: RedisBroker,
    handlers: DecidingService,
    routes: Iterable[tuple[str, ASGIApp]] = (),
) -> AsgiFastStream:
    """
    Add start-up, timers, health, metrics and the commit point to a service's subscribers. Nothing runs until the lifespan starts.

    ``/health/live`` returns 204 while Redis responds. ``/health/ready`` returns 200 while both stream readers
    run and the log is open for writing, and otherwise 503 with the reason. ``/metrics`` serves Prometheus.
    """
    loop, inbox, entries = handlers.loop, handlers.inbox_reader, handlers.log_reader
    service, metrics = loop.judge.service, loop.metrics
    event_log = cast("RedisLog", loop.log)
    committing = event_log if isinstance(event_log, CommittingLog) else None
    progress = ProgressReporter(event_log, {service: lambda: loop.deadlines_queued_through})
    progress.wake_with(inbox, entries)
    clock = BackgroundTask("clock", event_log.look_at_clock, clock_watch.CHECK_SECONDS)
    metrics.tasks.add(handlers.timers, progress.task, clock)
    unregistered = metrics.gauge(
        "key_unregistered", "1 while the service's key awaits registration"
    )
    unregistered.set_function(loop.awaits_registration)
    if committing is not None:
        gauge = metrics.gauge("commit_point_up", "1 while entries can be committed to the bucket")
        gauge.set_function(lambda: committing.fault is None)
        keep_up = partial(handlers.keep_up_with_commit_point, committing)
        metrics.tasks.add(BackgroundTask("commit-point", keep_up, TICK_SECONDS))

    @asynccontextmanager
    async def lifespan() -> AsyncIterator[None]:
        await wait_for_redis(event_log.client, until_writable=True)
        if committing is not None and await committing.has_commit_point():
            # The fault is recorded, and the background task tries again.
            with suppress(PlaceUnavailableError, StopError):
                await committing.synchronise()
            await wait_for_comparison(committing)
        await handlers.start()
        inbox.rewind()
        entries.rewind()
        collect_seldom()
        await progress.report()
        log.info("service_started", service=service, position=loop.position, offset=loop.offset)
        try:
            async with metrics.tasks.running():
                yield
        finally:
            await event_log.client.aclose()
            stop(loop.tracing)
            log.info("service_stopped", service=service, position=loop.position)

    async def readiness_errors() -> list[str]:
        errors = await why_not_ready(broker, event_log, loop.position, (inbox, entries))
        if not inbox.halted and REDIS_SILENT not in errors:
            errors += await _blocked_inbox_errors(event_log, service)
        if committing is None or (fault := committing.fault) is None:
            return errors
        # A reader that could not append has failed for the same reason.
        return [fault, *(error for error in errors if fault not in error)]

    @get
    async def serve_readiness(_scope: object) -> AsgiResponse:
        errors = await readiness_errors()
        body = (
            f"{service} position={loop.position} offset={loop.offset} {' '.join(errors)}".encode()
        )
        return AsgiResponse(body, 503 if errors else 200)

    @get
    async def serve_metrics(_scope: object) -> AsgiResponse:
        halted = [service] if inbox.halted or entries.halted else []
        errors = await readiness_errors()
        positions = {service: loop.position}
        await metrics.look(event_log, positions, errors, halted, answers=REDIS_SILENT not in errors)
        return AsgiResponse(metrics.page(), 200, {"content-type": CONTENT_TYPE})

    return AsgiFastStream(
        broker,
        lifespan=lifespan,
        specification=AsyncAPI(title=f"thidua {service}", version=str(loop.judge.version)),
        asgi_routes=[
            ("/health/live", make_ping_asgi(broker, timeout=1.0)),
            ("/health/ready", serve_readiness),
            ("/metrics", serve_metrics),
            *routes,
        ],
        # By default FastStream adds a route that publishes any message with this service's Redis account.
        asyncapi_path=AsyncAPIRoute("/asyncapi", try_it_out_path=None),
        logger=None,
    )


async def _blocked_inbox_errors(event_log: RedisLog, service: str) -> list[str]:
    """Name a stray entry that blocks admissions although the service has never read it, as after an ``XDEL``."""
    with suppress(RedisError, OSError):
        if highest := await blocking_id(event_log, service):
            return [str(StrayEntryError(highest))]
    return []
