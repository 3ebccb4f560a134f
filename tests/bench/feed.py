"""The time from sealing an event to its delivery, and the memory that consumers hold when they stop reading."""

import asyncio
import json
import re
import socket
import time
from bisect import bisect_left
from contextlib import ExitStack
from itertools import islice
from pathlib import Path
from statistics import quantiles
from typing import Any, Final

import psutil

from services.archive.event_streams import BODY_FIELD
from services.archive.store import SealedLog
from tests.bench.load import admit
from tests.bench.measures import DEADLINE, Bench, bench, cpu_seconds
from thidua.tlog.tiles import CHECKPOINT
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.stream_reader import new_client
lazy from tests.bench.figures import Report

CONNECTIONS: Final = 200
RATE: Final = 5
"""Events per second. This is as often as the archive signs a checkpoint, so every seal wakes every connection."""
STREAM_LENGTH: Final = 500
_CONNECTING_SECONDS: Final = 3
_POSITION: Final = re.compile(rb'"position":(\d+),"cursor"')
_CURSOR: Final = re.compile(rb'"cursor":"([^"]+)","more":\w+}$')
_LENGTH: Final = re.compile(rb"content-length: (\d+)")


def feed_measured(report: Report, folder: Path, seconds: float, stalled_events: int) -> None:
    """Measure delivery for *seconds*, then memory while *stalled_events* are sealed and nobody reads."""
    folder.mkdir()
    count = int(seconds * RATE)
    with bench(folder, count + stalled_events) as on:
        on.system.environment |= {"THIDUA_EVENT_STREAM_LENGTH": str(STREAM_LENGTH)}
        with on.running("units", "reporting"):
            asyncio.run(_FeedBench(on, report, count + stalled_events).run(count, stalled_events))


class _FeedBench:
    def __init__(self, on: Bench, report: Report, events: int) -> None:
        self._report, self._port = report, on.system.ports["reporting"]
        self._process = psutil.Process(on.system.running["reporting"].pid)
        self._archive = SealedLog(on.folder / "archive")
        self._redis: Any = new_client(on.valkey.url)
        self._log = RedisLog(self._redis, on.names)
        self._stream = on.names.events("notifications")
        self._events = on.cluster.reports(events, only="units")

    async def run(self, count: int, stalled_events: int) -> None:
        await self._redis.xgroup_create(self._stream, "bench", mkstream=True)
        await self._wait_for_stream(await self._log.tail())
        await self._redis.xgroup_setid(self._stream, "bench", "$")
        await self._measure_delivery(count)
        await self._measure_stalled(stalled_events)
        await self._redis.aclose()

    async def _measure_delivery(self, count: int) -> None:
        first = await self._log.tail()
        last, cpu = first + count, cpu_seconds(self._process)
        async with asyncio.timeout(DEADLINE + count / RATE):
            seals = asyncio.create_task(self._watch_seals(last))
            stream = asyncio.create_task(self._read_stream(last))
            polls = [asyncio.create_task(self._poll(first, last)) for _ in range(CONNECTIONS)]
            began = time.perf_counter() + _CONNECTING_SECONDS
            for number in range(count):
                while (pause := began + number / RATE - time.perf_counter()) > 0:
                    await asyncio.sleep(pause)
                await admit(self._log, islice(self._events, 1))
            deliveries = {
                f"{CONNECTIONS} feed connections": await asyncio.gather(*polls),
                "a Redis subscriber": [await stream],
            }
            sizes, times = zip(*await seals, strict=True)
        for name, consumers in deliveries.items():
            if any([at for at, _ in got] != [*range(first + 1, last + 1)] for got in consumers):
                raise AssertionError(f"{name}: an event was skipped or repeated")
            delays = [
                1000 * (moment - times[bisect_left(sizes, position)])
                for got in consumers
                for position, moment in got
            ]
            cuts = quantiles(delays, n=100)
            self._report.add(f"sealed to {name}, p50", "ms", [cuts[49]])
            self._report.add("… p95", "ms", [cuts[94]], at_most=1000)
        used = (cpu_seconds(self._process) - cpu) / (count * CONNECTIONS)
        self._report.add("CPU of reporting per delivery", "ms", [1000 * used])

    async def _watch_seals(self, last: int) -> list[tuple[int, float]]:
        """Return each checkpoint's size and the time at which its file was written."""
        seals = [(0, 0.0)]
        while seals[-1][0] < last:
            # The time is read first, so that a race can only lengthen the measured delay.
            written = (self._archive.public / CHECKPOINT).stat().st_mtime
            if (size := self._archive.position) > seals[-1][0]:
                seals.append((size, written))
            await asyncio.sleep(0.01)
        return seals

    async def _poll(self, first: int, last: int) -> list[tuple[int, float]]:
        # An HTTP library would take more of the machine's CPU time than the server does.
        reader, writer = await asyncio.open_connection(LOOPBACK, self._port)
        cursor, received = str(first), [(first, 0.0)]
        while received[-1][0] < last:
            writer.write(_request(f"after={cursor}&wait=25"))
            [length] = _LENGTH.findall(await reader.readuntil(b"\r\n\r\n"))
            body, now = await reader.readexactly(int(length)), time.time()
            received += [(int(position), now) for position in _POSITION.findall(body)]
            cursor = _CURSOR.findall(body)[0].decode()
        writer.close()
        return received[1:]

    async def _read_stream(self, last: int) -> list[tuple[int, float]]:
        received = [(0, 0.0)]
        while received[-1][0] < last:
            read = self._redis.xreadgroup(
                "bench", "main", {self._stream: ">"}, block=1000, noack=True
            )
            for _, entries in await read:
                bodies = (json.loads(fields[BODY_FIELD]) for _, fields in entries)
                received += [(body["position"], time.time()) for body in bodies]
        return received[1:]

    async def _measure_stalled(self, events: int) -> None:
        """Compare the growth of memory without clients, and while clients and the subscriber read nothing."""
        await self._growth_while_sealing(events // 4)  # Fills the caches and the stream.
        alone = await self._growth_while_sealing(events // 4)
        with ExitStack() as stack:
            for _ in range(CONNECTIONS):
                client = stack.enter_context(socket.socket())
                client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
                client.connect((LOOPBACK, self._port))
                client.sendall(_request("after=0&limit=500&wait=25"))
            first = await self._growth_while_sealing(events // 4)
            later = await self._growth_while_sealing(events // 4)
        for name, (resident, stream), most in (
            ("no client", alone, None),
            (f"{CONNECTIONS} clients stall", first, None),
            ("still stalled", later, round(max(alone[0], 0)) + 5),
        ):
            self._report.add(f"RSS growth, {name}", "MB", [resident], at_most=most)
            self._report.add("… size of the unread stream", "MB", [stream])

    async def _growth_while_sealing(self, events: int) -> tuple[float, float]:
        """Return the growth of the process's resident memory, and the stream's size afterwards, in MB."""
        before, last = self._process.memory_info().rss, await self._log.tail() + events
        await admit(self._log, islice(self._events, events))
        await self._wait_for_stream(last)
        stream = await self._redis.memory_usage(self._stream, samples=0)
        return (self._process.memory_info().rss - before) / 1e6, stream / 1e6

    async def _wait_for_stream(self, position: int) -> None:
        async with asyncio.timeout(DEADLINE):
            while True:
                info = await self._redis.xinfo_stream(self._stream)
                if int(info["last-generated-id"].partition(b"-")[2]) >= position:
                    return
                await asyncio.sleep(0.1)


def _request(query: str) -> bytes:
    return f"GET /v1/feed?{query} HTTP/1.1\r\nhost: bench\r\n\r\n".encode()
