"""
The pledges service: it decides *pledge signed*, and the other events about the pledge, movements and inspections.

Its rules are ``JUDGE``; those of a signature are in ``domain/pledge/signing.py``.
"""

from faststream.asgi import AsgiFastStream
from faststream.redis import RedisBroker, StreamSub

from services.pledges.domain.judge import JUDGE
from thidua.log import EventLog, Names
from thidua_server.service.app import (
    DecidingService,
    ServiceSettings,
    new_decision_loop,
    service_app,
)
from thidua_server.service.committing_log import open_log
from thidua_server.service.decoders import InboxBatch, decode_inbox, decode_last_position
from thidua_server.service.in_order import BATCHES_WITHOUT_GROUP, OrderedRouter
from thidua_server.service.stream_reader import new_broker, new_client


def add_subscribers(
    broker: RedisBroker, event_log: EventLog, settings: ServiceSettings
) -> DecidingService:
    """Register the subscribers on *broker*. They write the decisions of ``JUDGE`` to *event_log*."""
    streams = Names(settings.partition)
    service = DecidingService(new_decision_loop(JUDGE, event_log, settings))
    # There is no consumer group. Each router's middleware resumes after its reader's position, repeats a batch
    # after a transient error such as a lost connection, and halts the subscriber after any other.
    inbox = OrderedRouter(service.inbox_reader)
    log = OrderedRouter(service.log_reader)

    @inbox.subscriber(
        stream=StreamSub(streams.inbox("pledges"), max_records=500, **BATCHES_WITHOUT_GROUP),
        decoder=decode_inbox,
    )
    async def decide_events(batch: InboxBatch) -> None:
        """Record or refuse each event that the door (ingestion) admitted, and append the decisions to the log."""
        # Not a FastStream publisher: the append is a Lua script, which also stores the receipts and the inbox's position.
        await service.decide_and_append(batch)

    @log.subscriber(
        stream=StreamSub(streams.log, max_records=1, **BATCHES_WITHOUT_GROUP),
        decoder=decode_last_position,
    )
    async def follow_log(position: int) -> None:
        """Read what the other services have appended, such as a change of the members."""
        # Only a notification that the log has reached position: the service reads the entries itself.
        await service.catch_up(position)

    broker.include_routers(inbox, log)
    return service


def create_app(settings: ServiceSettings | None = None) -> AsgiFastStream:
    """Create the ASGI application; *settings* default to those in the environment."""
    settings = settings or ServiceSettings.from_environment()
    url = settings.redis_url.get_secret_value()
    broker = new_broker(url, "pledges")
    service = add_subscribers(broker, open_log(new_client(url), settings), settings)
    return service_app(broker, service)
