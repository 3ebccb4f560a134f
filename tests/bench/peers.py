"""
Our way from the door to the read models beside event stores of others, on the same signed events and in the same run.

All of them have on the disk what they acknowledged. Publishers are left out of every figure.
"""

from __future__ import annotations

import multiprocessing
import sqlite3
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from statistics import median
from typing import TYPE_CHECKING, Final, NamedTuple

import psutil
import psycopg
from sqlalchemy import make_url

from tests.bench.door import by_publisher, post, requests
from tests.bench.measures import bench, cpu_seconds
from tests.bench.peer_stores import Eventsourcing, Intake, MessageDb, SentInPostgres, SentInSQLite
from tests.tools.scenarios.many_units import year_of
from thidua.contracts.envelope import read_envelope
from thidua.service.garbage_collection import collect_seldom
from thidua.signing import parse_jws
from thidua.testing.servers import own_postgres

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence
    from pathlib import Path

    from tests.bench.figures import Report
    from tests.bench.load import Signed
    from tests.bench.measures import Bench
    from tests.bench.peer_stores import Store

OURS: Final = ("door", "units", "projector")
"""Who does what the peers do; the archive, the pages and two more judges do what no peer does."""
UNITS: Final = 8
WORKERS: Final = 2
"""Processes of a peer; each has as many of the units."""
BATCH: Final = 500
"""Events in one transaction of a peer."""
PATIENCE: Final = 120.0
TIMES: Final = 2.0
TUNED: Final = {"fsync": "on", "shared_buffers": "512MB", "max_wal_size": "4GB"}


class Took(NamedTuple):
    """Events a second, and CPU microseconds for each: of all processes, the database's too, and of each of ours."""

    rate: float
    cpu: float
    each: dict[str, float]


def peers_compared(report: Report, folder: Path, runs: int, events: int) -> None:
    """Add to *report* how fast each takes the same *events*, and what we reach of the best of them."""
    found: dict[str, list[Took]] = {}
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
                    found.setdefault(name, []).append(by_peer(on, load, store, database))
            found.setdefault("thidua", []).append(by_us(on, load))
            for name, took in found.items():
                print(f"· {name}: {took[-1].rate:,.0f}/s", file=sys.stderr, flush=True)
    best = Took(0, float("inf"), {})
    for name, took in found.items():
        rate, cpu = median(one.rate for one in took), median(one.cpu for one in took)
        report.add(name, "events/s", [one.rate for one in took])
        report.add("… CPU of all processes", "µs/event", [one.cpu for one in took])
        for part in took[0].each:
            report.add(f"  {part}", "µs/event", [one.each[part] for one in took])
        if name != "thidua":
            best = Took(max(best.rate, rate), min(best.cpu, cpu), {})
    report.add(
        "thidua's events a second to the best peer's", "×", [rate / best.rate], at_least=TIMES
    )
    report.add("the best peer's CPU to thidua's", "×", [best.cpu / cpu], at_least=TIMES)
    report.add("the signature alone, which everybody checks", "µs/event", checks)
    report.add("the best peer's CPU to that", "×", [best.cpu / median(checks)])


def signatures_alone(on: Bench, load: Sequence[Signed]) -> float:
    """CPU microseconds for the signature of one event, nothing read or stored: no store can cost less."""
    keys = {one.kid: one.key.verifying_key for one in on.cluster.publishers.values()}
    read = [parse_jws(signed.jws) for signed in load]
    began = time.process_time()
    for jws in read:
        jws.verify(keys[jws.kid])
    return (time.process_time() - began) / len(load) * 1e6


def by_us(on: Bench, load: Sequence[Signed]) -> Took:
    """From the first request at the door until the last event stands in the read models."""
    posts = [list(requests(mine)) for mine in by_publisher(load)]
    rows = f"file:{on.folder / 'reporting.sqlite3'}?mode=ro"
    with on.running(*OURS) as system, closing(sqlite3.connect(rows, uri=True)) as read:
        processes = {name: psutil.Process(system.running[name].pid) for name in OURS}
        processes["Redis"] = psutil.Process(on.valkey.pid)

        def position() -> int:
            return int(read.execute("SELECT max(position) FROM generation").fetchone()[0])

        until = position() + len(load)
        with ThreadPoolExecutor(len(posts)) as senders:
            before = {name: cpu_seconds(one) for name, one in processes.items()}
            began = time.perf_counter()
            sent = [senders.submit(post, system.url("door"), mine) for mine in posts]
            while position() < until:
                if time.perf_counter() - began > PATIENCE:
                    raise TimeoutError(on.folder)
                time.sleep(0.002)
            seconds = time.perf_counter() - began
            spent = {name: cpu_seconds(one) - before[name] for name, one in processes.items()}
            for one in sent:
                one.result()
    each = {name: of / len(load) * 1e6 for name, of in spent.items()}
    return Took(len(load) / seconds, sum(each.values()), each)


def by_peer(
    on: Bench, load: Sequence[Signed], opened: Callable[[], Store], database: psutil.Process | None
) -> Took:
    """From the first event until the last transaction of all workers, each with publishers of its own."""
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
    together, spent = fork.Barrier(WORKERS + 1, timeout=PATIENCE), fork.SimpleQueue()

    def work(mine: Sequence[bytes]) -> None:
        try:
            # Opening replaces the store's functions, which PostgreSQL refuses to two at one time.
            with opening:
                store = opened()
            with closing(store):
                intake = Intake(keys, begins, store.versions())
                collect_seldom()
                together.wait()
                began = time.process_time()
                for first in range(0, len(mine), BATCH):
                    store.put(intake.new(mine[first : first + BATCH]))
                spent.put(time.process_time() - began)
                together.wait()
        except BaseException:
            together.abort()
            raise

    workers = [fork.Process(target=work, args=(mine,)) for mine in shares]
    for worker in workers:
        worker.start()
    together.wait()
    before, began = _of_all(database), time.perf_counter()
    together.wait()
    seconds = time.perf_counter() - began
    cpu = _of_all(database) - before + sum(spent.get() for _ in workers)
    for worker in workers:
        worker.join()
    with closing(opened()) as store:
        versions = store.versions()
        # Whoever starts again finds by the store alone what is recorded, and takes nothing twice.
        again = Intake(keys, begins, versions).new([signed.jws for signed in load[-BATCH:]])
    if again or sum(versions.values()) != len(load):
        raise AssertionError((len(again), versions))
    return Took(len(load) / seconds, cpu / len(load) * 1e6, {})


def _postmaster(url: str) -> psutil.Process:
    """The process of PostgreSQL that all its others come from."""
    with psycopg.connect(url) as asking:
        own = psutil.Process(asking.info.backend_pid).parent()
    assert own is not None
    return own


def _of_all(process: psutil.Process | None) -> float:
    """CPU seconds of a process and of all that came from it, those that have ended too."""
    if process is None:
        return 0
    try:
        times = [one.cpu_times() for one in (process, *process.children(recursive=True))]
    except psutil.NoSuchProcess as ended:
        if ended.pid == process.pid:
            raise
        # Its parent has its time now.
        return _of_all(process)
    return sum(one.user + one.system + one.children_user + one.children_system for one in times)
