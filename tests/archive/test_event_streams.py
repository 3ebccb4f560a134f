"""The subscribers' streams on a real Redis."""

import json

import pytest
from redis.asyncio import Redis
from redis.asyncio.client import Pipeline

from services.archive.event_source import CursorAheadError
from services.archive.event_streams import BODY_FIELD, StreamPublisher
from tests.archive.growing_log import SECRET, growing_log
from thidua.client.feed import FeedEvent, GapFiller, HistoryLostError
from thidua.log import Names
from thidua_server.redis_log.replication import ReplicatedRedis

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


async def test_an_event_that_redis_refuses_is_not_overtaken_by_the_next(log, redis, monkeypatch):
    def refuse_once(pipe, *_, **__):
        monkeypatch.undo()
        # Redis refuses this as it refuses a write when it is full: before running anything.
        pipe.execute_command("XADD")

    streams = publisher(log, redis)
    monkeypatch.setattr(Pipeline, "xadd", refuse_once)
    await streams.task.run_once()
    assert streams.task.failures == 1
    await streams.task.run_once()
    assert [event.position for event in await unread(redis)] == log.accepted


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
    await redis.flushdb()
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


@pytest.fixture
def lagging(log, tmp_path):
    """The same log on a second host, which has not received the latest event."""
    (tmp_path / "second").mkdir()
    with growing_log(tmp_path / "second", log.entries) as second:
        for host in (log, second):
            host.archive.store_has_peers(has_peers=True)
        log.adjust()
        yield second


async def test_hosts_share_a_stream_without_repeats_although_one_lags(log, lagging, redis):
    first, second = publisher(log, redis), publisher(lagging, redis)
    await first.publish()
    await second.publish()
    log.adjust()
    lagging.commit()
    await second.continue_streams()
    await first.continue_streams()
    assert [event.position for event in await unread(redis)] == log.accepted


async def test_a_stream_that_lost_its_end_in_a_failover_gets_no_gap(log, redis, redis_url):
    async with ReplicatedRedis.from_url(redis_url) as client:
        streams = publisher(log, client)
        await streams.publish()
        replica_state = await redis.dump(STREAM)
        log.adjust()
        await streams.continue_streams()
        await redis.restore(STREAM, 0, replica_state, replace=True)
        client.connection_pool.master_address = ("new primary", 1)
        log.adjust()
        await streams.continue_streams()
    assert [event.position for event in await unread(redis)] == log.accepted


def test_a_cursor_from_a_host_that_is_ahead_is_not_lost_history(log, lagging):
    cursor = log.source.read("latest").cursor
    with pytest.raises(CursorAheadError):
        lagging.source.read(cursor)
    with pytest.raises(HistoryLostError):
        lagging.source.read("5-0123456789abcdef")
    lagging.archive.store_has_peers(has_peers=False)
    with pytest.raises(HistoryLostError):
        lagging.source.read(cursor)
