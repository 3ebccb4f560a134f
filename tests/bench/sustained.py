"""The benchmark that finds the highest sustainable rate from door to read models, then runs at it for a given time."""

import json
import math
import sqlite3
import sys
import threading
import time
from bisect import bisect_left
from collections import deque
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from statistics import quantiles
from typing import Final

import psutil
import redis

from services.tools.installation.runtime.processes import ALL
from tests.bench.door import MOST_YEARS, post, requests
from tests.bench.measures import Bench, bench, cpu_seconds
from thidua.signing import parse_jws
lazy from tests.bench.figures import Report

SENDERS: Final = 2
EACH: Final = 20
"""The number of events per request."""
MOST_RATE: Final = 6_000
"""The highest rate, in events per second, for which the load has enough years."""
WINDOW: Final = 2_000
"""The maximum number of events in flight while the peak rate is being measured."""
SHARES: Final = (0.95, 0.85, 0.75, 0.65, 0.5)
"""The fractions of the peak rate to try; the first that can be sustained is used."""
LOOKING: Final = (5.0, 30.0)
LATE_SECONDS: Final = 1.0
"""The maximum backlog, in seconds, at the end of a run that counts as sustained."""
REACHED: Final = 0.98
"""The fraction of the target rate that the senders must reach for a run to count as sustained."""
WATCH_SECONDS: Final = 0.005
PATIENCE: Final = 300.0


def load_held(report: Report, folder: Path, seconds: float) -> None:
    """Measure a sustained load of *seconds* on a new log, with every process running locally."""
    search_seconds = min(max(seconds / 10, LOOKING[0]), LOOKING[1])
    most = int(MOST_RATE * (seconds + (1 + len(SHARES)) * search_seconds))
    with bench(folder, min(most, MOST_YEARS)) as on:
        on.system.environment |= {"THIDUA_RATE_EVENTS": "0", "THIDUA_RATE_BYTES": "0"}
        with on.running() as system, _flow(on, most) as flow:
            peak_rate = flow.run(search_seconds, math.inf)
            flow.settle()
            report.add("door to read model, without a pause", "events/s", [peak_rate])
            for share in SHARES:
                rate = share * peak_rate
                visible, waiting = flow.run(search_seconds, rate), flow.waiting()
                sent = visible + waiting / search_seconds
                is_sustained = waiting <= rate * LATE_SECONDS and sent >= rate * REACHED
                flow.settle()
                print(f"· {rate:,.0f} events/s held: {is_sustained}", file=sys.stderr, flush=True)
                if is_sustained:
                    break
            processes = {name: psutil.Process(system.running[name].pid) for name in ALL}
            processes |= {"Valkey": psutil.Process(on.valkey.pid)}
            processes["the publishers"] = psutil.Process()
            flow.forget()
            spent = {name: cpu_seconds(process) for name, process in processes.items()}
            first = flow.run(seconds / 2, rate)
            half = {name: process.memory_info().rss for name, process in processes.items()}
            second = flow.run(seconds / 2, rate)
            waiting = flow.waiting()
            whole = {name: process.memory_info().rss for name, process in processes.items()}
            flow.settle()
            spent = {
                name: cpu_seconds(process) - spent[name] for name, process in processes.items()
            }
            cuts = quantiles(flow.latencies(), n=100)
    label = f"door to read model, held for {seconds:,.0f} s"
    report.add(label, "events/s", [first, second], at_least=rate * REACHED)
    report.add("… accepted to visible, p50", "ms", [cuts[49]])
    report.add("… accepted to visible, p99", "ms", [cuts[98]])
    report.add("… not visible when the load ends", "events", [waiting], at_most=rate * LATE_SECONDS)
    events = (first + second) * seconds / 2
    ours = sum(spent[name] for name in ALL) / events * 1e6
    report.add("… CPU of door, judges and reporting", "µs/event", [ours], at_most=650)
    for name, took in spent.items():
        report.add(f"… CPU of {name}", "µs/event", [took / events * 1e6])
    for name, size in whole.items():
        report.add(
            f"… RSS of {name}, half-way and at the end", "MB", [half[name] / 1e6, size / 1e6]
        )
        each = (size - half[name]) / (second * seconds / 2)
        report.add(f"… growth of {name} over the second half", "bytes/event", [each])


@dataclass(slots=True)
class _Flow:
    """Rate-limited senders, and a watcher of the read models' position."""

    on: Bench
    url: str
    base: int
    visible: int = 0
    seen: list[tuple[float, int]] = field(default_factory=list)
    accepted: deque[tuple[float, str]] = field(default_factory=deque)
    sent: list[int] = field(default_factory=lambda: [0] * SENDERS)
    posts: list[Iterator[tuple[str, bytes, int]]] = field(default_factory=list)

    def waiting(self) -> int:
        """Return the number of accepted events that are not visible yet."""
        return max(0, sum(self.sent) - (self.visible - self.base))

    def run(self, seconds: float, rate: float) -> float:
        """Send up to *rate* events per second for *seconds*, and return the rate at which they became visible."""
        began, before = time.perf_counter(), self.visible
        senders = [
            threading.Thread(target=self._send, args=(number, began, seconds, rate / SENDERS))
            for number in range(SENDERS)
        ]
        for sender in senders:
            sender.start()
        for sender in senders:
            sender.join()
        return (self.visible - before) / (time.perf_counter() - began)

    def _send(self, number: int, began: float, seconds: float, rate: float) -> None:
        sent = 0
        for arrival, body, count in self.posts[number]:
            due = began + sent / rate
            while (pause := due - time.perf_counter()) > 0 or (
                math.isinf(rate) and self.waiting() > WINDOW
            ):
                time.sleep(max(pause, WATCH_SECONDS))
            post(self.url, [(arrival, body, count)])
            last = parse_jws(json.loads(body)[-1].encode()).hash
            self.accepted.append((time.perf_counter(), last))
            self.sent[number] += count
            sent += count
            if time.perf_counter() - began > seconds:
                return
        raise AssertionError("the load was too short")

    def settle(self) -> None:
        """Wait until every accepted event is visible."""
        deadline = time.monotonic() + PATIENCE
        while self.waiting():
            if time.monotonic() > deadline:
                raise TimeoutError(self.waiting())
            time.sleep(WATCH_SECONDS)

    def forget(self) -> None:
        """Discard the samples collected so far."""
        self.accepted.clear()
        self.seen = self.seen[-1:]

    def watch(self, over: threading.Event) -> None:
        """Record the time of each change in the read models' position until *over* is set."""
        with closing(sqlite3.connect(self.on.folder / "reporting.sqlite3")) as rows:
            while not over.wait(WATCH_SECONDS):
                at = rows.execute("select max(position) from generation").fetchone()[0]
                if at > self.visible:
                    self.visible = int(at)
                    self.seen.append((time.perf_counter(), self.visible))

    def latencies(self) -> list[float]:
        """Return, for each request since :meth:`forget`, the milliseconds until its last event became visible."""
        wanted = {event_hash: moment for moment, event_hash in self.accepted}
        positions = [position for _, position in self.seen]
        latencies_ms = []
        for position, event_hash in _hashes(self.on, after=positions[0]):
            if (moment := wanted.get(event_hash)) is not None:
                latencies_ms.append(
                    1000 * (self.seen[bisect_left(positions, position)][0] - moment)
                )
        if len(latencies_ms) != len(wanted):
            raise AssertionError(f"{len(wanted)} were accepted, {len(latencies_ms)} are in the log")
        return latencies_ms


@contextmanager
def _flow(on: Bench, most: int) -> Iterator[_Flow]:
    with redis.Redis.from_url(on.valkey.url) as client:
        base = int(client.xlen(on.names.log))
    codes = [
        code for code, one in on.cluster.publishers.items() if one.source.startswith("/units/")
    ]
    posts = [
        requests(on.cluster.reports(most // SENDERS, units=codes[number::SENDERS]), EACH)
        for number in range(SENDERS)
    ]
    flow, over = _Flow(on, on.system.url("door"), base, base, posts=posts), threading.Event()
    watcher = threading.Thread(target=flow.watch, args=(over,))
    watcher.start()
    try:
        yield flow
    finally:
        over.set()
        watcher.join()


def _hashes(on: Bench, after: int) -> Iterator[tuple[int, str]]:
    with redis.Redis.from_url(on.valkey.url) as client:
        while page := client.xrange(on.names.log, f"({after}-0", count=5_000):
            for name, fields in page:
                after = int(name.split(b"-")[0])
                yield after, parse_jws(json.loads(fields[b"e"])["jws"].encode()).hash
