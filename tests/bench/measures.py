"""Measurement functions, each of which times one operation on a prepared log."""

import asyncio
import sqlite3
import time
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path
from typing import Final

import psutil
import redis
lazy import httpx

from services.reporting.engine.database import open_engine
from services.reporting.projector.live import Projector
from services.reporting.projector.rebuild import BATCH_SIZE
from services.tools.installation.runtime.processes import ALL, System
from tests.bench.load import JUDGES, ORIGIN, Cluster, Signed, admit, cluster, years_for
from thidua.deciding.batch import Signer
from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.embedded_redis import RedisServer
from thidua_server.service.loop import BATCH, DecisionLoop
from thidua_server.service.stream_reader import new_client
lazy from services.tools.demo.format import Scenario

DEADLINE: Final = 120.0
LATENCY_RATE: Final = 200


@dataclass(slots=True)
class Bench:
    """A prepared log on its own Redis server, with the processes that can be run against it."""

    folder: Path
    valkey: RedisServer
    cluster: Cluster
    system: System
    names: Names = field(default_factory=Names)

    @contextmanager
    def running(self, *names: str) -> Iterator[System]:
        """Start the named processes, wait until they are ready, and stop them on exit."""
        self.system.start(*names)
        try:
            yield self.system
        finally:
            self.system.stop_services()

    def judging(self, number: int) -> DecisionLoop[object]:
        """Return an in-process instance of one of the three deciding services."""
        judge = JUDGES[number]
        signer = Signer(judge.service, ORIGIN, self.cluster.founding.services[judge.service])
        log = RedisLog(new_client(self.valkey.url), self.names)
        return DecisionLoop(judge, log, signer, sandbox=True)  # type: ignore[arg-type]


@contextmanager
def bench(folder: Path, events: int, scenario: Scenario | None = None) -> Iterator[Bench]:
    """Provide a log that is ready for *events* reports, using the year in *scenario* (default: the seed year)."""
    valkey = RedisServer(folder / "valkey")
    valkey.start()
    try:
        of = cluster(folder, valkey.url, scenario)
        asyncio.run(of.prepare(years_for(events)))
        environment = {
            "THIDUA_ACCESS": "public",
            "THIDUA_ORIGIN": ORIGIN,
            "THIDUA_REDIS_URL": valkey.url,
            "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'reporting.sqlite3'}",
        }
        yield Bench(folder, valkey, of, System(folder, environment, valkey))
    finally:
        valkey.stop()


def recorded(on: Bench, service: str, events: Sequence[Signed]) -> tuple[float, float]:
    """
    Return the elapsed and CPU seconds that a deciding service's process takes to empty an inbox of *events*.

    Timing starts after the first tenth, to exclude the process's start-up.
    """
    asyncio.run(_admit(on, iter(events)))
    began = passed = cpu = 0.0
    with on.running(service) as system, _raw(on) as client:
        process = psutil.Process(system.running[service].pid)
        field_name, last = f"inbox:{service}", f"last:{service}"
        total = int(client.hget(on.names.offsets, last) or 0)
        first = total - len(events) * 9 // 10
        deadline = time.monotonic() + DEADLINE
        while time.monotonic() < deadline:
            done = int((client.hget(on.names.offsets, field_name) or b"0-0").split(b"-")[0])
            now = time.perf_counter()
            if not began and done >= first:
                began, cpu, start = now, cpu_seconds(process), done
            if done >= total:
                passed = now - began
                share = len(events) / (total - start)
                return passed * share, (cpu_seconds(process) - cpu) * share
            time.sleep(0.002)
    raise TimeoutError(service)


def cold_start(on: Bench, number: int) -> tuple[float, int]:
    """Return the seconds that a deciding service takes to read the whole log, and the number of entries."""
    judging = on.judging(number)
    began = time.process_time()
    asyncio.run(_start(judging))
    return time.process_time() - began, judging.position


def projected(url: str, entries: Sequence[tuple[int, bytes]]) -> float:
    """Return the seconds taken to project *entries* into an empty database in batches, as a lagging projector does."""
    engine = open_engine(url)
    try:
        projector = Projector(engine)
        projector.start()
        began = time.perf_counter()
        for first in range(0, len(entries), BATCH_SIZE):
            projector.apply(entries[first : first + BATCH_SIZE])
        return time.perf_counter() - began
    finally:
        engine.dispose()


def bare_append(redis_url: str, events: Sequence[Signed]) -> float:
    """Return the seconds taken to append the same bytes to a plain stream, one batch per round trip, with fsync always."""
    with redis.Redis.from_url(redis_url) as client:
        began = time.perf_counter()
        for first in range(0, len(events), BATCH):
            pipe = client.pipeline(transaction=False)
            for signed in events[first : first + BATCH]:
                pipe.xadd("bare", {"e": signed.jws})
            pipe.execute()
        took = time.perf_counter() - began
        client.delete("bare")
    return took


def visible_after(on: Bench, events: Iterator[Signed], seconds: float) -> list[float]:
    """Return the milliseconds from each event's acceptance to its appearance in the read models, at 200 events per second."""
    with on.running("units", "reporting"):
        return asyncio.run(_latency(on, islice(events, int(seconds * LATENCY_RATE))))


def memory(on: Bench, events: Iterator[Signed]) -> tuple[float, dict[str, float]]:
    """Return Redis's bytes per entry and each process's RSS in MB, after all processes have read *events*."""
    with _raw(on) as client:
        before = int(client.info("memory")["used_memory"])
        entries = int(client.xlen(on.names.log))
        with on.running() as system:
            asyncio.run(_admit(on, events))
            settled(on, system)
            grown = int(client.info("memory")["used_memory"]) - before
            each = grown / (int(client.xlen(on.names.log)) - entries)
            resident = {
                name: psutil.Process(system.running[name].pid).memory_info().rss / 1e6
                for name in ALL
            }
    return each, resident


def entries_of(on: Bench) -> list[tuple[int, bytes]]:
    """Return the position and bytes of every log entry."""
    with _raw(on) as client:
        raw = client.xrange(on.names.log)
    return [(int(name.split(b"-")[0]), fields[b"e"]) for name, fields in raw]


async def _admit(on: Bench, events: Iterator[Signed]) -> None:
    client = new_client(on.valkey.url)
    try:
        await admit(RedisLog(client, on.names), events)
    finally:
        await client.aclose()


async def _start(judging: DecisionLoop[object]) -> None:
    await judging.start()
    await judging.log.client.aclose()  # type: ignore[attr-defined]


async def _latency(on: Bench, events: Iterator[Signed]) -> list[float]:
    client = new_client(on.valkey.url)
    log = RedisLog(client, on.names)
    base = await log.tail()
    accepted: list[float] = []
    seen: list[tuple[float, int]] = []
    done = asyncio.Event()

    async def watch() -> None:
        with closing(sqlite3.connect(on.folder / "reporting.sqlite3")) as rows:
            while not (done.is_set() and seen[-1][1] >= base + len(accepted)):
                at = rows.execute("select max(position) from generation").fetchone()[0]
                if not seen or at > seen[-1][1]:
                    seen.append((time.perf_counter(), int(at)))
                await asyncio.sleep(0.0005)

    async with asyncio.timeout(DEADLINE):
        watcher = asyncio.create_task(watch())
        began = time.perf_counter()
        for number, signed in enumerate(events):
            while (pause := began + number / LATENCY_RATE - time.perf_counter()) > 0:
                await asyncio.sleep(pause)
            await admit(log, iter((signed,)))
            accepted.append(time.perf_counter())
        done.set()
        await watcher
    await client.aclose()
    positions = [position for _, position in seen]
    return [
        1000 * (seen[bisect_left(positions, base + number)][0] - moment)
        for number, moment in enumerate(accepted, 1)
    ]


def settled(on: Bench, system: System, seconds: float = DEADLINE) -> None:
    """Wait until every process has read the whole log."""

    deadline = time.monotonic() + seconds
    with httpx.Client(base_url=system.url("door"), timeout=30) as door:
        while time.monotonic() < deadline:
            if door.get("/v1/status").json().get("quiet"):
                return
            time.sleep(0.2)
    raise TimeoutError(str(on.folder))


@contextmanager
def _raw(on: Bench) -> Iterator[object]:
    with redis.Redis.from_url(on.valkey.url) as client:
        yield client


def cpu_seconds(process: psutil.Process) -> float:
    """Return the CPU seconds that a process has used."""
    times = process.cpu_times()
    return float(times.user + times.system)
