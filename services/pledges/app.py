"""The pledges service: it decides the events about the pledge, movements and inspections."""

from __future__ import annotations

from faststream.asgi import AsgiFastStream
from faststream.redis import RedisBroker

from services.pledges.domain.judge import JUDGE
from thidua.log import Names
from thidua.service._committing_log import open_log
from thidua.service.app import (
    ServiceSettings,
    StreamHandlers,
    follow_inbox,
    follow_log,
    new_decision_loop,
    service_app,
)
from thidua.service.stream_reader import new_broker, new_client


def create_app(settings: ServiceSettings | None = None) -> AsgiFastStream:
    """Create the ASGI application; *settings* default to those in the environment."""
    settings = settings or ServiceSettings.from_environment()
    url, streams = settings.redis_url.get_secret_value(), Names(settings.partition)
    broker: RedisBroker = new_broker(url, "pledges")
    # Writes: JUDGE records or refuses each event, and the loop appends that decision to streams.log.
    event_log = open_log(new_client(url), settings)
    loop = new_decision_loop(JUDGE, event_log, settings)
    # Reads: the events that await its decision, and the entries that the other services append.
    handlers = StreamHandlers(loop)
    inbox = follow_inbox(broker, streams.inbox("pledges"), handlers.from_inbox, loop)
    entries = follow_log(broker, streams.log, handlers.from_log, loop)
    return service_app(broker, handlers, inbox, entries)
