"""
Print the four main events from a subscriber's Redis stream, and then wait for new ones.

    REDIS_URL=redis://subscriber-NAME:PASSWORD@HOST:PORT python examples/subscriber.py

`make demo` prints this command with its own URL. See docs/integrate/receive.md.
"""

import asyncio
import logging
import os
import sys
from urllib.parse import urlsplit

from faststream import FastStream
from faststream.redis import RedisBroker, StreamSub
from redis import Redis, RedisError

from thidua.client.feed import FeedEvent, of_type
from thidua.contracts.ballots import ChairElected, VoteCast
from thidua.contracts.pledges import PledgeSigned
from thidua.contracts.units import ReportSubmittedV3

url = os.environ.get("REDIS_URL") or sys.exit(__doc__)
name = (urlsplit(url).username or "").removeprefix("subscriber-")

# FastStream's own two lines about each message are logged at this level, which hides them.
broker = RedisBroker(url, log_level=logging.DEBUG)
# Each run starts at the stream's oldest event. To resume instead, replace last_id with group=name, consumer="main".
events = broker.subscriber(stream=StreamSub(f"{{p0}}:events:{name}", last_id="0"))


@events(filter=of_type(ReportSubmittedV3))
async def report_submitted(event: FeedEvent[ReportSubmittedV3]) -> None:
    report = event.data
    print(event.position, f"report submitted: {report.unit}, {report.kind}", flush=True)


@events(filter=of_type(VoteCast))
async def vote_cast(event: FeedEvent[VoteCast]) -> None:
    print(event.position, f"vote cast: {event.unit} in {event.data.ballot}", flush=True)


@events(filter=of_type(ChairElected))
async def chair_elected(event: FeedEvent[ChairElected]) -> None:
    chair = event.data
    print(event.position, f"chair elected: {chair.unit} for {chair.for_year}", flush=True)


@events(filter=of_type(PledgeSigned))
async def pledge_signed(event: FeedEvent[PledgeSigned]) -> None:
    print(event.position, f"pledge signed: {event.data.unit}, {event.subject}", flush=True)


@events()
async def other_event() -> None:
    """Ignore the other types; FastStream reports an error for a message that has no handler."""


if __name__ == "__main__":
    # FastStream would keep retrying, with a traceback each time.
    try:
        with Redis.from_url(url, socket_timeout=5) as client:
            client.ping()
    except RedisError as error:
        sys.exit(f"Cannot connect to Redis ({error}); check REDIS_URL and that Redis is running.")
    asyncio.run(FastStream(broker).run())
