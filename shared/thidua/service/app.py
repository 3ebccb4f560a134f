"""The ASGI app of a judging service: follows inbox and log, keeps timers, reports health."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Iterable
from contextlib import asynccontextmanager, suppress
from typing import TYPE_CHECKING, Any, TypeVar

import structlog
from faststream.asgi import AsgiFastStream, AsgiResponse, get, make_ping_asgi
from faststream.specification import AsyncAPI
from pydantic import SecretStr
from redis.exceptions import RedisError

from thidua.clock import WallClock
from thidua.deciding.batch import Signer
from thidua.errors import RetryError
from thidua.log import Names
from thidua.log.clock_watch import keep_watch
from thidua.log.entry_index import EntryIndex
from thidua.service.garbage_collection import collect_seldom
from thidua.service.loop import PAGE, Judging, inbox_item
from thidua.service.metrics import CONTENT_TYPE, DecidingMetrics
from thidua.service.progress import Telling
from thidua.service.settings import Settings
from thidua.service.stream_reader import (
    AWAY,
    SEVERAL,
    Follower,
    RawEntry,
    new_broker,
    new_client,
    traces_of,
    wait_for_redis,
    why_not_ready,
)
from thidua.service.tasks import ended
from thidua.service.tracing import Tracing, stop
from thidua.service.whole_log import whole_log
from thidua.signing import SigningKey

if TYPE_CHECKING:
    from faststream.asgi.types import ASGIApp

    from thidua.deciding import Judge

S = TypeVar("S")
log = structlog.get_logger(__name__)

TICK_SECONDS = 0.25
BELL_SECONDS = 0.02
"""Pause after a signal from the log. The inbox does not wait for it, and most signals come from the service's own entries."""
CROWD_SECONDS = 0.1
"""The same pause after a signal that announced several entries at once."""
GATHER_SECONDS = 0.025
"""Pause after several events of the inbox: fewer and larger appends cost less, and collide less often."""


class ServiceSettings(Settings):
    """Settings of a judging service: the common ones and its signing key."""

    signing_key: SecretStr
    """The service's Ed25519 private key, PEM. Set it with ``THIDUA_SIGNING_KEY_FILE``."""

    def signer(self, service: str) -> Signer:
        """The key with which the service signs its own events in this log."""
        key = SigningKey.from_pem(self.signing_key.get_secret_value().encode())
        return Signer(service, self.origin, key)


class Deciding:
    """
    Connects a judging service to Redis: entries of inbox and log come in, appends and wake-ups go out.

    A lock makes sure that inbox, log and timers change the service's state one at a time.
    """

    def __init__(self, judging: Judging[Any]) -> None:
        self.judging = judging
        self._lock = asyncio.Lock()
        self._clock = WallClock()
        self._heard = 0
        self._reply_lost = False

    async def start(self) -> None:
        """Reads the log and sends wake-ups for what is due."""
        async with self._lock:
            await self.judging.start()
            self._heard = self.judging.position
            await self.judging.wake(self._clock.now_ms())

    async def from_inbox(self, entries: list[RawEntry]) -> None:
        """Judges a batch of the inbox."""
        items = [inbox_item(stream_id, fields) for stream_id, fields in entries]
        traces = None if self.judging.tracing is None else traces_of(entries)
        async with self._lock:
            try:
                await self.judging.consume(items, traces)
            except (RedisError, OSError):
                self._reply_lost = True
                raise
            await self.judging.wake(self._clock.now_ms())

    async def from_log(self, entries: list[RawEntry]) -> None:
        """
        Reads all log entries that are new since the last call.

        An entry only signals that something is new: most of them were written by this service itself.
        """
        async with self._lock:
            if int(entries[-1][0].partition("-")[0]) > self.judging.position:
                await self.judging.catch_up()
            await self.judging.wake(self._clock.now_ms())
        is_crowd = self.judging.position - self._heard >= SEVERAL
        self._heard = self.judging.position
        await asyncio.sleep(CROWD_SECONDS if is_crowd else BELL_SECONDS)

    async def tick(self) -> None:
        """Sends wake-ups for what has become due. After a lost reply, finds out whether the append was written."""
        async with self._lock:
            if self._reply_lost:
                await self.judging.ask_offset()
                self._reply_lost = False
            await self.judging.wake(self._clock.now_ms())

    async def keep_time(self) -> None:
        """Calls ``tick`` until it is cancelled."""
        while True:
            await asyncio.sleep(TICK_SECONDS)
            with suppress(RedisError, OSError, RetryError):
                await self.tick()


def deciding_app(
    judge: Judge[S],
    settings: ServiceSettings,
    pages: Callable[[Judging[S]], Iterable[tuple[str, ASGIApp]]] | None = None,
) -> AsgiFastStream:
    """
    The app of one judging service. Nothing runs before its lifespan starts.

    *pages* returns additional routes, which may read the service's state and change nothing.

    ``/health/live`` answers 204 while Redis answers. ``/health/ready`` answers 200 while both followers run and the
    log is open for writing, otherwise 503 with the reason. ``/metrics`` is for Prometheus.
    """
    service = judge.service
    names = Names(settings.partition)
    url = settings.redis_url.get_secret_value()
    broker = new_broker(url, service)
    client = new_client(url)
    event_log = whole_log(client, settings)
    metrics = DecidingMetrics()
    signer = settings.signer(service)
    tracing = Tracing.of(settings, service)
    judging = Judging(
        judge,
        event_log,
        signer,
        sandbox=settings.is_sandbox,
        metrics=metrics,
        tracing=tracing,
        index=EntryIndex(client, names),
    )
    deciding = Deciding(judging)
    telling = Telling(event_log, {service: lambda: judging.settled})
    inbox = Follower(
        broker,
        names.inbox(service),
        deciding.from_inbox,
        lambda: judging.offset,
        most=PAGE,
        gather=GATHER_SECONDS,
    )
    entries = Follower(
        broker, names.log, deciding.from_log, lambda: f"{judging.position}-0", most=1, bell=True
    )

    @asynccontextmanager
    async def lifespan() -> AsyncIterator[None]:
        await wait_for_redis(client)
        await deciding.start()
        inbox.rewind()
        entries.rewind()
        collect_seldom()
        await telling.tell()
        always = (deciding.keep_time(), telling.keep(), keep_watch(event_log))
        keeping = [asyncio.create_task(one) for one in always]
        log.info(
            "service_started", service=service, position=judging.position, offset=judging.offset
        )
        try:
            yield
        finally:
            await ended(*keeping)
            await client.aclose()
            stop(tracing)
            log.info("service_stopped", service=service, position=judging.position)

    async def faults_now() -> list[str]:
        return await why_not_ready(broker, event_log, judging.position, (inbox, entries))

    @get
    async def ready(_scope: object) -> AsgiResponse:
        faults = await faults_now()
        body = f"{service} position={judging.position} offset={judging.offset} {' '.join(faults)}".encode()
        return AsgiResponse(body, 503 if faults else 200)

    @get
    async def measured(_scope: object) -> AsgiResponse:
        halted = [service] if inbox.halted or entries.halted else []
        faults = await faults_now()
        told = {service: judging.position}
        await metrics.look(event_log, told, faults, halted, answers=AWAY not in faults)
        return AsgiResponse(metrics.page(), 200, {"content-type": CONTENT_TYPE})

    return AsgiFastStream(
        broker,
        lifespan=lifespan,
        specification=AsyncAPI(title=f"thidua {service}", version=str(judge.version)),
        asgi_routes=[
            ("/health/live", make_ping_asgi(broker, timeout=1.0)),
            ("/health/ready", ready),
            ("/metrics", measured),
            *(pages(judging) if pages else ()),
        ],
        asyncapi_path="/asyncapi",
        logger=None,
    )
