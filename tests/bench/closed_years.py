"""What closed years cost: the CPU time of pages and the time of a restart, with ten times as many of them."""

import sqlite3
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Final

import psutil

from services.portal.features.workspace.routes import TABS
from services.tools.installation.runtime.processes import ALL, System
from tests.bench.long_logs import LongLog, long_logs
from tests.bench.measures import cpu_seconds
from tests.bench.years import DESK, first_byte
from tests.support.waiting import wait_until
lazy from tests.bench.figures import Report

MOST_PAGE_RATIO: Final = 1.5
MOST_RESTART_RATIO: Final = 2
_BATCH_SECONDS: Final = 0.5
"""The least duration of the requests of one sample, because the kernel counts CPU time in steps of 10 ms."""
_WRITE, _FIRST_DESK = "restart until a write's receipt", "restart until the first desk page"


def measure_closed_years(
    report: Report, folder: Path, closed: tuple[int, int], year_size: int, runs: int
) -> None:
    """Compare logs with the two numbers of *closed* years, which take turns. *folder* keeps them for the next run."""
    logs = long_logs(folder, closed, year_size)
    report.add("reports, scores and results in a year", "events", [year_size])
    restarts = [[_restart(log) for log in logs] for _ in range(runs)]
    for name in restarts[0][0]:
        target = MOST_RESTART_RATIO if name in (_WRITE, _FIRST_DESK) else None
        pairs = [(few[name], many[name]) for few, many in restarts]
        _compare(report, name, "s", closed, pairs, target)
    with ExitStack() as stack:
        systems = [stack.enter_context(log.system()) for log in logs]
        for system in systems:
            # Alone, so that the archive's periodic checks are not counted as a page's cost.
            system.start("web")
        for name in _pages(logs[0]):
            turns = [(system, _pages(log)[name]) for system, log in zip(systems, logs, strict=True)]
            for turn in turns:
                _cpu_ms(*turn)  # Compiles the templates.
            samples = [[_cpu_ms(*turn) for turn in turns] for _ in range(runs)]
            _compare(report, name, "ms CPU", closed, samples, MOST_PAGE_RATIO)
            print(f"· {name}", file=sys.stderr, flush=True)


def _pages(log: LongLog) -> Mapping[str, str]:
    year = f"{DESK}/nam/BVHTTDL/BGPB/{log.open_year}"
    slugs = dict.fromkeys(tab.slug for tab in TABS)
    tabs = {f"tab {slug}": f"{year}/{slug}" for slug in slugs}
    return {"a unit's desk": DESK, "tab of progress": year, **tabs, "list of events": "/su-kien"}


def _restart(log: LongLog) -> dict[str, float]:
    """Start Redis and every process; return the seconds until a write and a page, and each process's CPU seconds."""
    with log.system() as system:
        began = time.perf_counter()
        system.valkey.start()
        system.start()
        position = log.write(system)
        seconds = {_WRITE: time.perf_counter() - began}
        first_byte(system, DESK)
        seconds[_FIRST_DESK] = time.perf_counter() - began
        pids = {name: system.running[name].pid for name in ALL} | {"Redis": system.valkey.pid}
        for name, pid in pids.items():
            seconds[f"CPU of {name} until then"] = cpu_seconds(psutil.Process(pid))
        with closing(sqlite3.connect(log.folder / "reporting.sqlite3")) as database:
            projected = "SELECT min(position) FROM generation"
            wait_until(lambda: database.execute(projected).fetchone()[0] >= position, "projection")
    return seconds


def _cpu_ms(system: System, page: str) -> float:
    process = psutil.Process(system.running["web"].pid)
    before, deadline, count = cpu_seconds(process), time.monotonic() + _BATCH_SECONDS, 0
    while time.monotonic() < deadline:
        first_byte(system, page, "web")
        count += 1
    return 1000 * (cpu_seconds(process) - before) / count


def _compare(
    report: Report,
    name: str,
    unit: str,
    closed: tuple[int, int],
    pairs: Sequence[Sequence[float]],
    target: float | None,
) -> None:
    for count, samples in zip(closed, zip(*pairs, strict=True), strict=True):
        report.add(f"{name}, {count} closed", unit, samples)
    if target is not None:
        report.add("… ratio", "×", [many / few for few, many in pairs], at_most=target)
