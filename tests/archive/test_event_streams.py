"""The subscribers' streams on a real Redis."""

import json

import pytest
from redis.asyncio import Redis

from services.archive.event_streams import BODY_FIELD, StreamPublisher
from tests.archive.growing_log import SECRET, growing_log
from thidua.client.feed import FeedEvent, GapFiller, HistoryLostError
from thidua.log import Names

STREAM = Names().events("notifications")


@pytest.fixture
def log(tmp_path):
    with growing_log(tmp_path) as log:
        yield log


@pytest.fixture
async def redis(redis_url):
    async with Redis.from_url(redis_url) as client:
        await client.xgroup_create(STREAM, "group", mkstream=True)
        yield client


def publisher(log, redis, length=1000):
    return StreamPublisher(log.source, redis, Names(), length)


async def unread(redis):
    streams = await redis.xreadgroup("group", "consumer", {STREAM: ">"})
    bodies = (fields[BODY_FIELD] for _, entries in streams for _, fields in entries)
    return [FeedEvent.model_validate(json.loads(body)) for body in bodies]


async def test_a_restarted_publisher_neither_skips_nor_repeats(log, redis):
    await publisher(log, redis).publish()
    log.adjust()
    await publisher(log, redis).publish()
    await publisher(log, redis).publish()
    assert await unread(redis) == list(GapFiller(log.source).catch_up())


async def test_a_stream_is_continued_without_being_inspected_again(log, redis):
    streams = publisher(log, redis)
    await streams.publish()
    await streams.publish()
    position = log.adjust()
    assert [await streams.continue_streams() for _ in range(2)] == [position] * 2
    assert [event.position for event in await unread(redis)] == log.accepted


async def test_nothing_is_written_for_a_subscriber_without_a_stream(log, redis):
    await redis.delete(STREAM)
    await publisher(log, redis).publish()
    assert await redis.keys() == []


async def test_a_subscriber_behind_the_bound_fills_the_gap_from_the_feed(log, redis):
    streams = publisher(log, redis, length=5)
    await streams.publish()
    log.adjust()
    await streams.publish()
    messages, filler = await unread(redis), GapFiller(log.source)
    assert len(messages) == 5
    assert [e.position for message in messages for e in filler.receive(message)] == log.accepted


async def test_a_stream_that_redis_lost_is_filled_again_once_it_is_created(log, redis):
    streams = publisher(log, redis)
    await streams.publish()
    await redis.flushall()
    await redis.xgroup_create(STREAM, "group", mkstream=True)
    await streams.publish()
    assert [event.position for event in await unread(redis)] == log.accepted


async def test_text_withheld_later_is_deleted_from_the_stream(log, redis):
    streams = publisher(log, redis)
    position = log.adjust()
    await streams.publish()
    log.withhold(position)
    await streams.publish()
    messages, filler = await unread(redis), GapFiller(log.source)
    assert set(log.accepted) - {event.position for event in messages} == {position}
    events = [event for message in messages for event in filler.receive(message)]
    assert [event.position for event in events] == log.accepted
    assert not any(SECRET in event.to_json() for event in events)


async def test_a_group_reads_on_after_a_restore_and_learns_of_the_loss(log, redis, tmp_path):
    log.adjust()
    log.adjust("Sự kiện bị mất")
    await publisher(log, redis).publish()
    lost = (await unread(redis))[-1].cursor
    (tmp_path / "restored").mkdir()
    with growing_log(tmp_path / "restored") as restored:
        restored.adjust("Sau khi khôi phục")
        await publisher(restored, redis).publish()
        messages = await unread(redis)
        assert [event.position for event in messages] == restored.accepted
        assert await redis.xlen(STREAM) == len(messages)
        with pytest.raises(HistoryLostError):
            list(GapFiller(restored.source, lost).receive(messages[0]))
