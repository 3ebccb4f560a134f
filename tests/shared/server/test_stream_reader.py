"""What is said of FastStream's followers: positions kept by us, put back when a batch was not taken."""

import asyncio
import gc
import warnings
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from urllib.parse import urlsplit

import pytest
import structlog

from tests.support.servers import own_redis
from tests.support.waiting import until
from thidua.errors import GateClosedError, LogShrunkError
from thidua_server.service import stream_reader
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.in_order import SEVERAL, RawEntry
from thidua_server.service.stream_reader import Follower, new_broker, new_client

STREAM = "{p0}:log"


@pytest.fixture(autouse=True)
async def collected() -> AsyncIterator[None]:
    """FastStream leaves the connection of a cancelled read to the garbage collector."""
    yield
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ResourceWarning)
        gc.collect()


class Taker:
    """Takes entries into a list, unless it is told what is wrong."""

    def __init__(self) -> None:
        self.taken: list[str] = []
        self.asked = 0
        self.fault: Exception | None = None
        self.at = "0-0"

    async def take(self, entries: list[RawEntry]) -> None:
        self.asked += 1
        if self.fault is not None:
            raise self.fault
        self.taken += [name for name, _ in entries]
        self.at = entries[-1][0]


@asynccontextmanager
async def following(redis_url: str, taker: Taker, gather: float = 0.0) -> AsyncIterator[Follower]:
    broker = new_broker(redis_url, "test")
    follower = Follower(broker, STREAM, taker.take, lambda: taker.at, gather=gather)
    follower.rewind()
    await broker.start()
    try:
        yield follower
    finally:
        await broker.stop()


async def add(redis_url: str, *positions: int) -> None:
    client = new_client(redis_url)
    for position in positions:
        await client.xadd(STREAM, {"e": b"entry"}, id=f"{position}-0")
    await client.aclose()


async def test_a_failed_batch_is_delivered_again_whole_and_in_order(redis_url: str) -> None:
    taker = Taker()
    taker.fault = GateClosedError("test")
    await add(redis_url, 1, 2, 3)
    async with following(redis_url, taker) as follower:
        await until(lambda: taker.asked >= 2, "the batch comes again")
        assert follower.running
        assert follower.failing == str(taker.fault)
        taker.fault = None
        await until(lambda: len(taker.taken) == 3, "all three are taken")
        assert taker.taken == ["1-0", "2-0", "3-0"]
        assert follower.failing is None


async def test_entries_after_a_burst_are_read_in_one_batch(redis_url: str) -> None:
    taker = Taker()
    await add(redis_url, *range(1, SEVERAL + 1))
    async with following(redis_url, taker, gather=1.0):
        await until(lambda: len(taker.taken) == SEVERAL, "the crowd is taken")
        for number in range(SEVERAL + 1, SEVERAL + 4):
            await add(redis_url, number)
        await until(lambda: len(taker.taken) == SEVERAL + 3, "those behind it are taken")
    assert taker.asked == 2


@asynccontextmanager
async def relay(redis_url: str) -> AsyncIterator[tuple[str, list[asyncio.Event]]]:
    """Another address of a server, and for each line through it what cuts it: it stays open and carries nothing more."""
    server = urlsplit(redis_url)
    cut: list[asyncio.Event] = []

    async def pass_on(
        reader: asyncio.StreamReader, writer: asyncio.StreamWriter, silent: asyncio.Event
    ) -> None:
        while piece := await reader.read(65536):
            if not silent.is_set():
                writer.write(piece)
        writer.close()

    async def connected(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        silent = asyncio.Event()
        cut.append(silent)
        there, back = await asyncio.open_connection(server.hostname, server.port)
        await asyncio.gather(pass_on(reader, back, silent), pass_on(there, writer, silent))

    listening = await asyncio.start_server(connected, LOOPBACK, 0)
    port = listening.sockets[0].getsockname()[1]
    try:
        yield f"redis://{LOOPBACK}:{port}/0", cut
    finally:
        listening.close()


async def test_a_silently_dropped_connection_is_reopened(
    redis_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(stream_reader, "SILENT_SECONDS", 1.5)
    taker = Taker()
    async with relay(redis_url) as (url, lines), following(url, taker):
        await add(redis_url, 1)
        await until(lambda: taker.taken == ["1-0"], "the follower follows")
        for line in lines:
            line.set()
        await add(redis_url, 2)
        await until(lambda: taker.taken == ["1-0", "2-0"], "it follows again")


async def test_the_first_command_after_a_restart_of_redis_succeeds():
    with own_redis(appendonly=False) as server:
        async with new_client(server.url) as client:
            await client.ping()
            await asyncio.to_thread(server.restart)
            assert await client.ping()


async def test_a_log_line_about_one_entry_names_its_trace(
    redis_url: str,
) -> None:
    client = new_client(redis_url)
    trace = "4bf92f3577b34da6a3ce929d0e0e4736"
    beside = {"traceparent": f"00-{trace}-00f067aa0ba902b7-01"}
    lines: list[dict[str, object]] = []

    def keep(_: object, __: str, line: dict[str, object]) -> dict[str, object]:
        lines.append(dict(line))
        raise structlog.DropEvent

    before = structlog.get_config()
    structlog.configure(processors=[structlog.contextvars.merge_contextvars, keep])
    taker = Taker()
    taker.fault = GateClosedError("test")
    try:
        for beside_it in (beside, {}, {"traceparent": b"\xff" * 99}):
            await client.delete(STREAM)
            await client.xadd(STREAM, {"e": b"entry", **beside_it})
            lines.clear()
            async with following(redis_url, taker):
                await until(lambda: lines, "a line about the entry")
            assert lines[-1]["event"] == "follower_retries"
            assert lines[-1].get("trace_id") == (trace if beside_it is beside else None)
    finally:
        structlog.configure(**before)
        await client.aclose()


async def test_a_follower_does_not_fail_any_more_when_another_replica_has_taken_the_batch(
    redis_url: str,
) -> None:
    taker = Taker()
    taker.fault = GateClosedError("another replica was faster")
    await add(redis_url, 1, 2)
    async with following(redis_url, taker) as follower:
        await until(lambda: follower.failing, "the follower fails")
        taker.at = "1-0"
        assert follower.failing
        taker.at = "2-0"
        assert follower.failing is None
        await until(lambda: follower.subscriber.last_id == "2-0", "it goes on behind the batch")
        asked = taker.asked
        taker.fault = None
        await add(redis_url, 3)
        await until(lambda: taker.taken == ["3-0"], lambda: f"the third alone: {taker.taken}")
        assert taker.asked == asked + 1


async def test_a_halted_follower_stays_up_reads_nothing_and_reports_why(
    redis_url: str,
) -> None:
    taker = Taker()
    taker.fault = LogShrunkError(5, 1)
    await add(redis_url, 1)
    async with following(redis_url, taker) as follower:
        await until(lambda: follower.halted, "the follower stops")
        assert follower.halted == str(taker.fault)
        assert not follower.running
        assert follower.subscriber.running
        await add(redis_url, 2)
        taker.fault = None
        assert taker.taken == []


async def test_a_batch_wakes_the_tasks_that_wait_for_it(redis_url: str) -> None:
    wake_up = asyncio.Event()
    async with following(redis_url, Taker()) as follower:
        follower.wake_ups.append(wake_up)
        await add(redis_url, 1)
        await until(wake_up.is_set, "the task is woken")
