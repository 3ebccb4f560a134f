"""What the subscribers of ``units``, ``ballots`` and ``pledges`` call."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from thidua_server.service.app import GATHER_SECONDS, StreamHandlers, new_decision_loop, service_app
from thidua_server.service.in_order import OrderedReader

if TYPE_CHECKING:
    from collections.abc import Iterable

    from faststream.asgi import AsgiFastStream
    from faststream.asgi.types import ASGIApp
    from faststream.redis import RedisBroker

    from thidua.deciding import Judge
    from thidua.log import EventLog
    from thidua_server.service.app import ServiceSettings


class DecidingService(StreamHandlers):
    """A judge with its log, and the positions from which its two subscribers resume."""

    def __init__(self, judge: Judge[Any], event_log: EventLog, settings: ServiceSettings) -> None:
        loop = new_decision_loop(judge, event_log, settings)
        super().__init__(loop)
        self.inbox_reader = OrderedReader(lambda: loop.offset, gather=GATHER_SECONDS)
        self.log_reader = OrderedReader(lambda: f"{loop.position}-0", only_notifies=True)

    def create_app(
        self, broker: RedisBroker, routes: Iterable[tuple[str, ASGIApp]] = ()
    ) -> AsgiFastStream:
        """Add start-up, timers, health, metrics and *routes* to the subscribers of *broker*."""
        return service_app(broker, self, self.inbox_reader, self.log_reader, routes)
