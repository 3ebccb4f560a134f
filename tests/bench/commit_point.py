"""
The cost of the path from the door to the read models: in an earlier release, in this one, and with a commit point.

Every run starts new processes on a copy of the same log and publishes the same signed events.
"""

import json
import shutil
import sqlite3
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import median, quantiles
from typing import Final, NamedTuple

import psutil

from services.archive.fingerprint_publishing import are_fingerprints_published
from services.archive.store import SealedLog
from services.tools.installation.runtime.processes import DECIDING, System
from tests.bench.baseline import LAST_RELEASE, MOST_GROWTH, Baseline, PreparedLog
from tests.bench.door import by_publisher, publish, requests
from tests.bench.load import OCTOBER, ORIGIN, Signed
from tests.bench.measures import DEADLINE, cpu_seconds
from tests.support.s3_server import S3Server
from thidua.client.publisher_client import BATCH
from thidua_server.service.embedded_redis import RedisServer
lazy from tests.bench.figures import Report

PROCESSES: Final = ("door", *DECIDING, "projector", "archive")
STORE: Final = "SeaweedFS"
PLAIN, COMMITTING = "this release", "with a commit point"
LEAST_THROUGHPUT: Final = 0.7
MOST_CPU: Final = 1.15
POLL_SECONDS: Final = 0.01


class Sizes(NamedTuple):
    """The number of runs per variant, and each run's events: unmeasured, in batches, and one at a time."""

    runs: int
    warm_up: int
    batched: int
    single: int


@dataclass(frozen=True, slots=True)
class Sample:
    """One run's events per second, CPU microseconds per event by process, and milliseconds per single event."""

    rate: float
    cpu: dict[str, float]
    latencies: list[float]

    @property
    def total_cpu(self) -> float:
        """The CPU microseconds per event of the services and Redis. The store belongs on another machine."""
        return sum(used for name, used in self.cpu.items() if name != STORE)


def measure_commit_point(report: Report, folder: Path, sizes: Sizes) -> None:
    """Run release 0.2.0 and this one without and with a commit point, and report the two ratios that have a target."""
    with S3Server(folder / "store") as store:
        before, plain, committing = _take_turns(report, folder, sizes, "0.2.0", store)
    rates = [on.rate / off.rate for on, off in zip(committing, plain, strict=True)]
    report.add("throughput, commit point to none", "×", rates, at_least=LEAST_THROUGHPUT)
    costs = [new.total_cpu / old.total_cpu for new, old in zip(plain, before, strict=True)]
    report.add("CPU, no commit point to 0.2.0", "×", costs, at_most=MOST_CPU)


def measure_rate(report: Report, folder: Path, sizes: Sizes) -> None:
    """Report this release's highest rate and its CPU time per event, relative to the last release."""
    pairs = list(zip(*_take_turns(report, folder, sizes, LAST_RELEASE), strict=True))
    rates = [new.rate / old.rate for old, new in pairs]
    report.add(f"rate, this release to {LAST_RELEASE}", "×", rates)
    costs = [new.total_cpu / old.total_cpu for old, new in pairs]
    report.add(f"CPU, this release to {LAST_RELEASE}", "×", costs, at_most=MOST_GROWTH)


def _take_turns(
    report: Report, folder: Path, sizes: Sizes, release: str, store: S3Server | None = None
) -> list[list[Sample]]:
    """Report and return the samples of *release*, of this one, and of this one with a commit point in *store*."""
    baseline = Baseline(folder / "baseline", release)
    log = baseline.prepare_log(folder / "log", sizes.warm_up + sizes.batched + sizes.single)
    variants = (release, PLAIN, COMMITTING) if store else (release, PLAIN)
    samples: dict[str, list[Sample]] = {variant: [] for variant in variants}
    for run in range(sizes.runs):
        # Reversing the order cancels a steady change in the machine's speed.
        for variant in reversed(samples) if run % 2 else samples:
            with system_on_copy(log, folder / "run") as system:
                others = {"Redis": system.valkey.pid}
                if variant == release:
                    system.spawn = baseline.spawn
                if store and variant == COMMITTING:
                    system.environment["THIDUA_COMMIT_POINT_URL"] = store.url(f"run-{run}")
                    others[STORE] = store.process.pid
                system.start(*PROCESSES)
                _wait_for_first_fingerprints(system)
                if variant != release and log.activations:
                    _activate_newest_rules(system, log.activations)
                sample = _measure(system, others, log.load, sizes)
            samples[variant].append(sample)
            progress = f"· {variant}: {sample.rate:,.0f}/s, {sample.total_cpu:,.0f} µs"
            print(progress, file=sys.stderr, flush=True)
    for variant, runs in samples.items():
        _report_variant(report, variant, runs)
    return list(samples.values())


def _report_variant(report: Report, variant: str, runs: Sequence[Sample]) -> None:
    report.add(variant, "events/s", [run.rate for run in runs])
    report.add("… CPU of the services and Redis", "µs/event", [run.total_cpu for run in runs])
    for name in runs[0].cpu:
        report.add(f"  {name}", "µs/event", [run.cpu[name] for run in runs])
    report.add("… one event, sent to receipt, p50", "ms", [median(run.latencies) for run in runs])
    slow = [quantiles(run.latencies, n=20, method="inclusive")[-1] for run in runs]
    report.add("… one event, sent to receipt, p95", "ms", slow)


@contextmanager
def system_on_copy(log: PreparedLog, folder: Path) -> Iterator[System]:
    """Provide a system on a copy of *log*, with only Redis running. Delete the copy unless the run fails."""
    shutil.copytree(log.folder, folder)
    valkey = RedisServer(folder / "valkey")
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": ORIGIN,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'reporting.sqlite3'}",
        "THIDUA_COMMIT_POINT_URL": "",
        "THIDUA_RATE_EVENTS": "0",
        "THIDUA_RATE_BYTES": "0",
    }
    with System(folder, environment, valkey) as system:
        valkey.start()
        yield system
    shutil.rmtree(folder)


def _wait_for_first_fingerprints(system: System) -> None:
    """Wait until the archive has hashed the read models, which it does a few seconds after it is ready."""
    archive = SealedLog(system.folder / "archive")
    _wait_until(lambda: are_fingerprints_published(archive, archive.position), "the first hashes")


def _wait_until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + DEADLINE
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {DEADLINE:.0f} s for {what}")
        time.sleep(POLL_SECONDS)


def _activate_newest_rules(system: System, activations: Sequence[Signed]) -> None:
    body = json.dumps([event.jws.decode() for event in activations]).encode()
    publish(system, [(f"2020{OCTOBER}", body, len(activations))])


def _measure(
    system: System, others: dict[str, int], load: Sequence[Signed], sizes: Sizes
) -> Sample:
    """Publish *load* and measure it. *others* are the ids of the processes to measure besides the services."""
    pids = {name: system.running[name].pid for name in PROCESSES} | others
    processes = {name: psutil.Process(pid) for name, pid in pids.items()}
    warm_up, batched = (
        [list(requests(events, BATCH)) for events in by_publisher(part)]
        for part in (load[: sizes.warm_up], load[sizes.warm_up : -sizes.single])
    )
    publish_and_wait(system, warm_up)
    before = {name: cpu_seconds(process) for name, process in processes.items()}
    began = time.perf_counter()
    publish_and_wait(system, batched)
    seconds = time.perf_counter() - began
    cpu = {
        name: (cpu_seconds(process) - before[name]) / sizes.batched * 1e6
        for name, process in processes.items()
    }
    latencies = []
    for request in requests(load[-sizes.single :], 1):
        began = time.perf_counter()
        publish(system, [request])
        latencies.append(1000 * (time.perf_counter() - began))
    return Sample(sizes.batched / seconds, cpu, latencies)


def publish_and_wait(system: System, publishers: Sequence[list[tuple[str, bytes, int]]]) -> None:
    """Send the requests of all *publishers* concurrently, and wait until every event is projected and archived."""
    with ThreadPoolExecutor(len(publishers)) as senders:
        last = max(senders.map(partial(publish, system), publishers))
    archive = SealedLog(system.folder / "archive")
    with closing(sqlite3.connect(system.folder / "reporting.sqlite3")) as database:
        projected = "SELECT max(position) FROM generation"
        _wait_until(lambda: database.execute(projected).fetchone()[0] >= last, "the projector")
        _wait_until(lambda: archive.position >= last, "the archive")
        parked = "SELECT name FROM sqlite_master WHERE type = 'table' AND name LIKE '%parked%'"
        ((table,),) = database.execute(parked)
        if skipped := database.execute(f"SELECT * FROM {table}").fetchall():
            raise AssertionError(f"entries were not projected: {skipped}")
