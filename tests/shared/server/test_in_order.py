"""No entry is skipped by a subscriber of ``OrderedRouter``, whatever it holds. The streams are those of a real server."""

import gc
import warnings
from contextlib import asynccontextmanager
from typing import override

import pytest
from faststream.redis import RedisBroker, StreamSub, TestRedisBroker

from tests.support.in_memory_streams import broker_with_entries, log_entry
from tests.support.waiting import until
from thidua.deciding.batch import InboxItem
from thidua.errors import GateClosedError
from thidua_server.service.decoders import (
    InboxBatch,
    decode_inbox,
    decode_last_position,
    decode_log_entries,
)
from thidua_server.service.in_order import BATCHES_WITHOUT_GROUP, OrderedReader, OrderedRouter
from thidua_server.service.stream_reader import Follower, new_broker, new_client

STREAM = "{p0}:stream"
NOT_UTF_8 = b"\xff\xfe\x00"
EVENT = {"rx": 1, "jws": "a.b.c"}


@pytest.fixture(autouse=True)
async def collected():
    """FastStream leaves the connection of a cancelled read to the garbage collector."""
    yield
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ResourceWarning)
        gc.collect()


async def add(redis_url, *entries, stream=STREAM):
    async with new_client(redis_url) as client:
        for number, fields in enumerate(entries, 1):
            await client.xadd(stream, fields, id=f"{number}-0")


class WatchedReader(OrderedReader):
    """A reader that keeps where it returned to, because its subscriber reads on from there at once."""

    returned_to = None

    @override
    def rewind(self):
        super().rewind()
        self.returned_to = self.subscriber.last_id


@asynccontextmanager
async def subscribed(redis_url, decoder, kind):
    """Yield the state of a subscriber whose handler takes a *kind*, and the list of what it was given."""
    received = []
    reader = WatchedReader(lambda: "0-0")
    router = OrderedRouter(reader)

    @router.subscriber(
        stream=StreamSub(STREAM, max_records=10, **BATCHES_WITHOUT_GROUP), decoder=decoder
    )
    async def handle(batch: kind) -> None:
        received.append(batch)

    broker = new_broker(redis_url, "test")
    broker.include_router(router)
    await broker.start()
    try:
        await until(
            lambda: received or reader.halted, "the batch is handled, or halts the subscriber"
        )
        yield reader, received
    finally:
        await broker.stop()


async def test_an_inbox_delivers_events_wake_ups_and_dry_runs_whatever_their_bytes(redis_url):
    await add(
        redis_url,
        {"rx": 1, "jws": NOT_UTF_8, "traceparent": b"00-\xff"},
        {"rx": 2, "wake": "BO/KHOI/2023"},
        {"rx": 3, "dry": NOT_UTF_8},
        {**EVENT, NOT_UTF_8: NOT_UTF_8, "__data__": NOT_UTF_8},
    )
    items = [
        InboxItem("1-0", 1, NOT_UTF_8),
        InboxItem("2-0", 2, wake="BO/KHOI/2023"),
        InboxItem("3-0", 3, NOT_UTF_8, dry=True),
        InboxItem("4-0", 1, b"a.b.c"),
    ]
    async with subscribed(redis_url, decode_inbox, InboxBatch) as (_, received):
        assert received == [InboxBatch(items, {"1-0": "00-\ufffd"})]


async def test_the_projector_gets_the_logs_bytes_unchanged(redis_url):
    await add(redis_url, {"e": NOT_UTF_8}, {"e": b'{"a": 1}'})
    async with subscribed(redis_url, decode_log_entries, list[tuple[int, bytes]]) as (_, received):
        assert received == [[(1, NOT_UTF_8), (2, b'{"a": 1}')]]


async def test_a_notification_of_the_log_reads_no_field(redis_url):
    await add(redis_url, {"e": NOT_UTF_8}, {NOT_UTF_8: NOT_UTF_8})
    async with subscribed(redis_url, decode_last_position, int) as (_, received):
        assert received == [2]


@pytest.mark.parametrize(
    ("decoder", "kind", "fields", "error"),
    [
        (decode_inbox, InboxBatch, {"jws": "a.b.c"}, "stray inbox entry 2-0"),
        (decode_inbox, InboxBatch, {"rx": NOT_UTF_8, "jws": "a.b.c"}, "stray inbox entry 2-0"),
        (decode_inbox, InboxBatch, {"rx": 2, "wake": NOT_UTF_8}, "stray inbox entry 2-0"),
        (decode_inbox, InboxBatch, {"rx": 2}, "stray inbox entry 2-0"),
        (decode_log_entries, list[tuple[int, bytes]], {"other": "field"}, "KeyError"),
        (decode_log_entries, list[tuple[int, str]], {"e": NOT_UTF_8}, "ValidationError"),
    ],
)
async def test_a_batch_that_cannot_be_decoded_halts_its_subscriber_before_that_batch(
    redis_url, decoder, kind, fields, error
):
    sound = {**EVENT, "e": "entry"}
    await add(redis_url, sound, fields, sound)
    async with subscribed(redis_url, decoder, kind) as (reader, received):
        assert reader.halted.startswith(error)
        assert reader.returned_to == "0-0"
        assert received == []


async def test_followers_join_a_plain_running_broker_and_leave_its_other_subscribers_alone(
    redis_url,
):
    broker = RedisBroker(redis_url, logger=None)
    ordinary = []
    taken = []

    @broker.subscriber(stream=StreamSub("ordinary", last_id="0-0"))
    async def handle(body: dict[str, int]) -> None:
        ordinary.append(body["n"])
        if body["n"] == 1:
            raise GateClosedError("FastStream goes on after this")

    async def take(entries):
        taken.extend(entries)

    async def fail(entries):
        raise ValueError("a bug")

    await add(redis_url, {"e": NOT_UTF_8})
    await broker.start()
    try:
        halting = Follower(broker, STREAM, fail, lambda: "0-0")
        sound = Follower(broker, STREAM, take, lambda: "0-0", who="other")
        await halting.subscriber.start()
        await until(lambda: halting.halted, "one follower halts")
        await sound.subscriber.start()
        await broker.publish({"n": 1}, stream="ordinary")
        await broker.publish({"n": 2}, stream="ordinary")
        await until(lambda: taken and 2 in ordinary, "the others go on")
        assert ordinary == [1, 2]
        assert taken == [("1-0", {b"e": NOT_UTF_8})]
        assert sound.running
    finally:
        await broker.stop()
    assert not sound.running


async def test_a_followers_subclass_is_asked_to_rewind_under_the_test_broker():
    rewound = []

    class Counting(Follower):
        @override
        def rewind(self):
            rewound.append(self.stream)

    async def fail(entries):
        raise GateClosedError(entries[0][0])

    broker = broker_with_entries()
    follower = Counting(broker, STREAM, fail, lambda: "0-0")
    async with TestRedisBroker(broker):
        await broker.publish(b"entry", stream=STREAM, headers=log_entry(7))
    assert rewound == [STREAM]
    assert follower.failing == str(GateClosedError("7-0"))
