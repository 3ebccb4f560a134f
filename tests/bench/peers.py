"""
A comparison of thidua's path from door to read models with third-party event stores, on the same signed events.

All stores sync to disk before acknowledging. The publishers' cost is excluded from every result.
"""

import multiprocessing
import sqlite3
import sys
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path
from statistics import median
from typing import Final, NamedTuple

import psutil
import psycopg
import redis
from sqlalchemy import make_url

from tests.bench.door import by_publisher, post, requests, wait_until_judged
from tests.bench.measures import Bench, bench, cpu_seconds
from tests.bench.peer_stores import (
    Eventsourcing,
    Intake,
    MessageDb,
    SentInPostgres,
    SentInSQLite,
    Store,
)
from tests.bench.signatures import verification_us
from tests.support.servers import own_postgres
from tests.tools.demo.many_units import year_of
from thidua.contracts.envelope import read_envelope
from thidua.garbage_collection import collect_seldom
from thidua.signing import parse_jws
lazy from tests.bench.figures import Report
lazy from tests.bench.load import Signed

OURS: Final = ("door", "units", "projector")
"""The processes that do the same work as the peers; the archive, pages and other judges have no equivalent there."""
UNITS: Final = 8
WORKERS: Final = 2
"""The number of worker processes for a peer, among which the units are divided equally."""
BATCH: Final = 500
"""The number of events in one transaction of a peer."""
PATIENCE: Final = 120.0
TUNED: Final = {"fsync": "on", "shared_buffers": "512MB", "max_wal_size": "4GB"}


class Took(NamedTuple):
    """Events per second, and CPU microseconds per event: in total, including the database, and for each thidua process."""

    rate: float
    cpu: float
    each: dict[str, float]


def peers_compared(report: Report, folder: Path, runs: int, events: int) -> None:
    """Measure each store on the same *events* and compare thidua with the best peer."""
    results: dict[str, list[Took]] = {}
    checks: list[float] = []
    with bench(folder / "peers", runs * events, year_of(UNITS)) as on:
        on.system.environment |= dict.fromkeys(
            ("THIDUA_RATE_EVENTS", "THIDUA_RATE_BYTES", "THIDUA_MAX_WAITING"), "0"
        )
        for run in range(runs):
            load = list(on.cluster.reports(events, only="units"))
            checks.append(signatures_alone(on, load))
            with own_postgres(**TUNED) as server:
                url = make_url(server.url).set(drivername="postgresql")
                plain = url.render_as_string(hide_password=False)
                MessageDb.install(plain)
                stores: dict[str, Callable[[], Store]] = {
                    "eventsourcing on SQLite": partial(
                        Eventsourcing, SentInSQLite, SQLITE_DBNAME=str(folder / f"peer-{run}")
                    ),
                    "eventsourcing on PostgreSQL": partial(
                        Eventsourcing,
                        SentInPostgres,
                        POSTGRES_DBNAME="postgres",
                        POSTGRES_HOST=str(url.host),
                        POSTGRES_PORT=str(url.port),
                        POSTGRES_USER=str(url.username),
                        POSTGRES_PASSWORD="",
                    ),
                    "message-db on PostgreSQL": partial(MessageDb, plain),
                }
                for name, store in stores.items():
                    database = None if "SQLite" in name else _postmaster(plain)
                    results.setdefault(name, []).append(by_peer(on, load, store, database))
            results.setdefault("thidua", []).append(by_us(on, load))
            for name, took in results.items():
                print(f"· {name}: {took[-1].rate:,.0f}/s", file=sys.stderr, flush=True)
    best = Took(0, float("inf"), {})
    for name, took in results.items():
        rate, cpu = median(sample.rate for sample in took), median(sample.cpu for sample in took)
        report.add(name, "events/s", [sample.rate for sample in took])
        report.add("… CPU of all processes", "µs/event", [sample.cpu for sample in took])
        for part in took[0].each:
            report.add(f"  {part}", "µs/event", [sample.each[part] for sample in took])
        if name != "thidua":
            best = Took(max(best.rate, rate), min(best.cpu, cpu), {})
    report.add("thidua's events a second to the best peer's", "×", [rate / best.rate])
    report.add("the best peer's CPU to thidua's", "×", [best.cpu / cpu])
    report.add("the signature alone, which everybody checks", "µs/event", checks)
    report.add("the best peer's CPU to that", "×", [best.cpu / median(checks)])


def signatures_alone(on: Bench, load: Sequence[Signed]) -> float:
    """Return the CPU microseconds to verify one event's signature, a lower bound for any store."""
    keys = {one.kid: one.key.verifying_key for one in on.cluster.publishers.values()}
    read = [parse_jws(signed.jws) for signed in load]
    return verification_us([(jws, keys[jws.kid]) for jws in read])


def by_us(on: Bench, load: Sequence[Signed]) -> Took:
    """Measure thidua from the first request to the door until the last event is in the read models."""
    posts = [list(requests(mine)) for mine in by_publisher(load)]
    rows = f"file:{on.folder / 'reporting.sqlite3'}?mode=ro"
    with on.running(*OURS) as system, closing(sqlite3.connect(rows, uri=True)) as read:
        processes = {name: psutil.Process(system.running[name].pid) for name in OURS}
        processes["Redis"] = psutil.Process(on.valkey.pid)

        def position() -> int:
            return int(read.execute("SELECT max(position) FROM generation").fetchone()[0])

        with ThreadPoolExecutor(len(posts)) as senders:
            before = {name: cpu_seconds(one) for name, one in processes.items()}
            began = time.perf_counter()
            sent = [senders.submit(post, system.url("door"), mine) for mine in posts]
            for one in sent:
                one.result()
            wait_until_judged(on)
            # A report that replaces another adds a second entry, which keeps its date.
            until = _last_position(on)
            while position() < until:
                if time.perf_counter() - began > PATIENCE:
                    raise TimeoutError(on.folder)
                time.sleep(0.002)
            seconds = time.perf_counter() - began
            spent = {name: cpu_seconds(one) - before[name] for name, one in processes.items()}
    each = {name: of / len(load) * 1e6 for name, of in spent.items()}
    return Took(len(load) / seconds, sum(each.values()), each)


def _last_position(on: Bench) -> int:
    with redis.Redis.from_url(on.valkey.url) as client:
        [(stream_id, _)] = client.xrevrange(on.names.log, count=1)
    return int(stream_id.partition(b"-")[0])


def by_peer(
    on: Bench,
    load: Sequence[Signed],
    open_store: Callable[[], Store],
    database: psutil.Process | None,
) -> Took:
    """Measure a peer from the first event until the last transaction of all workers, each with its own publishers."""
    keys = {one.kid: one.key.verifying_key for one in on.cluster.publishers.values()}
    begins: dict[str, int] = {}
    shares: list[list[bytes]] = [[] for _ in range(WORKERS)]
    for signed in load:
        jws = parse_jws(signed.jws)
        if jws.kid not in begins:
            begins[jws.kid] = read_envelope(jws.payload).seq - 1
        shares[[*begins].index(jws.kid) % WORKERS].append(signed.jws)
    fork = multiprocessing.get_context("fork")
    opening = fork.Lock()
    barrier, spent = fork.Barrier(WORKERS + 1, timeout=PATIENCE), fork.SimpleQueue()

    def work(tokens: Sequence[bytes]) -> None:
        try:
            # Opening replaces the store's SQL functions, which PostgreSQL does not allow concurrently.
            with opening:
                store = open_store()
            with closing(store):
                intake = Intake(keys, begins, store.versions())
                collect_seldom()
                barrier.wait()
                began = time.process_time()
                for first in range(0, len(tokens), BATCH):
                    store.put(intake.new(tokens[first : first + BATCH]))
                spent.put(time.process_time() - began)
                barrier.wait()
        except BaseException:
            barrier.abort()
            raise

    workers = [fork.Process(target=work, args=(tokens,)) for tokens in shares]
    for worker in workers:
        worker.start()
    barrier.wait()
    before, began = _process_tree_cpu(database), time.perf_counter()
    barrier.wait()
    seconds = time.perf_counter() - began
    cpu = _process_tree_cpu(database) - before + sum(spent.get() for _ in workers)
    for worker in workers:
        worker.join()
    with closing(open_store()) as store:
        versions = store.versions()
        # After a restart, the store alone must show what is recorded, so that no event is accepted twice.
        again = Intake(keys, begins, versions).new([signed.jws for signed in load[-BATCH:]])
    if again or sum(versions.values()) != len(load):
        raise AssertionError((len(again), versions))
    return Took(len(load) / seconds, cpu / len(load) * 1e6, {})


def _postmaster(url: str) -> psutil.Process:
    """Return PostgreSQL's parent process."""
    with psycopg.connect(url) as connection:
        parent = psutil.Process(connection.info.backend_pid).parent()
    assert parent is not None
    return parent


def _process_tree_cpu(process: psutil.Process | None) -> float:
    """Return the CPU seconds of a process and all its descendants, including those that have exited."""
    if process is None:
        return 0
    try:
        times = [one.cpu_times() for one in (process, *process.children(recursive=True))]
    except psutil.NoSuchProcess as ended:
        if ended.pid == process.pid:
            raise
        # A child exited and its parent now accounts for its time, so measure again.
        return _process_tree_cpu(process)
    return sum(one.user + one.system + one.children_user + one.children_system for one in times)
