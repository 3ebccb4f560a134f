"""
The FastStream side of the service: a router with typed handlers in a consumer group, and a middleware for order.

A consumer group delivers at least once, but it knows nothing of the entries that were trimmed from the stream,
and FastStream does not read the unacknowledged ones again. The middleware therefore compares each event with
the stored cursor and takes whatever is missing from the feed.
"""

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any, Final

import structlog
from faststream import AckPolicy, BaseMiddleware, StreamMessage
from faststream.redis import RedisBroker, RedisRouter, StreamSub

from services.archive.event_source import position_of
from services.notifications.intake import Intake
from thidua.client.feed import FeedEvent, of_type
from thidua.contracts.units import TextWithheld
from thidua_server.service.background import BackgroundTask
from thidua_server.service.in_order import POLL_MS
from thidua_server.service.logs import correlated

log = structlog.get_logger(__name__)

GROUP: Final = "notifications"
CONSUMER: Final = "service"
"""One consumer, because several would handle events out of order."""
_RECONNECT_SECONDS: Final = 1.0
_MAX_PENDING: Final = 1000


class InOrder(BaseMiddleware):
    """Middleware that passes events to the handlers once each and in log order, and then calls *on_handled*."""

    def __init__(
        self, *args: Any, intake: Intake, on_handled: Callable[[], None], **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self._intake, self._on_handled = intake, on_handled

    async def consume_scope(
        self, call_next: Callable[[Any], Awaitable[Any]], msg: StreamMessage[Any]
    ) -> None:
        """Handle an event if it is the next in the log, skip it if it is a duplicate, or fetch the missed events if there is a gap."""
        event: FeedEvent[Any] = FeedEvent.model_validate_json(msg.body)
        with correlated(position=event.position):
            try:
                cursor = await asyncio.to_thread(lambda: self._intake.cursor)
                # Another host may have published an event that this host's read models do not have yet.
                if event.previous == cursor and not self._intake.source.archive.has_peers:
                    await call_next(msg)
                elif event.position > position_of(cursor):
                    await asyncio.to_thread(self._intake.catch_up)
            except Exception:
                log.exception("event_not_handled")
                raise
        self._on_handled()


def create_router(stream: str, intake: Intake, on_handled: Callable[[], None]) -> RedisRouter:
    """Return the router that consumes *stream*. An event is acknowledged only after its effect is stored."""
    router = RedisRouter(middlewares=[partial(InOrder, intake=intake, on_handled=on_handled)])
    events = router.subscriber(
        stream=StreamSub(
            stream, group=GROUP, consumer=CONSUMER, polling_interval=POLL_MS, max_records=100
        ),
        ack_policy=AckPolicy.NACK_ON_ERROR,
    )

    @events(filter=of_type(TextWithheld))
    def on_text_withheld(event: FeedEvent[TextWithheld]) -> None:
        intake.withhold_text(event)

    @events
    def on_event(event: FeedEvent[Any]) -> None:
        intake.queue_notices(event)

    return router


class Subscription:
    """A subscription to the event stream that recovers if Redis restarts, loses its data or loses the consumer group."""

    def __init__(self, stream: str, create_broker: Callable[[], RedisBroker]) -> None:
        self._stream, self._create_broker = stream, create_broker
        self._broker: RedisBroker | None = None
        self.is_running = False
        self.task = BackgroundTask("subscription", self._restart_if_stopped, _RECONNECT_SECONDS)

    async def stop(self) -> None:
        """Stop consuming the event stream."""
        broker, self._broker, self.is_running = self._broker, None, False
        if broker is not None:
            await broker.stop()

    async def _restart_if_stopped(self) -> None:
        """Start a new subscriber unless one runs. FastStream stops a subscriber whose consumer group has disappeared."""
        subscribers = self._broker.subscribers if self._broker else ()
        if self.is_running and all(subscriber.running for subscriber in subscribers):
            return
        await self.stop()
        self._broker = broker = self._create_broker()
        await broker.start()
        await self._acknowledge_abandoned(broker)
        self.is_running = True

    async def _acknowledge_abandoned(self, broker: RedisBroker) -> None:
        """Acknowledge the stream entries that a killed process left pending. Their events are read from the feed instead."""
        client = await broker.connect()
        pending = await client.xpending_range(self._stream, GROUP, "-", "+", _MAX_PENDING)
        if pending:
            await client.xack(self._stream, GROUP, *(entry["message_id"] for entry in pending))
