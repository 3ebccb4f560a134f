"""What ``thidua serve`` costs with one small cluster, beside the last release: CPU to start, memory, and CPU when idle."""

import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from statistics import median
from typing import Final, NamedTuple

import psutil

from tests.bench.baseline import LAST_RELEASE, MOST_GROWTH, Baseline, start_interpreter
from tests.bench.starting import THIDUA
from tests.support.waiting import wait_until
lazy from tests.bench.figures import Report

SETTLE_SECONDS: Final = 5
_PLAY: Final = """
import asyncio, sys
from pathlib import Path
try:
    from services.tools.demo.format import read_scenario
    from services.tools.demo.sandbox import sandbox
    try:
        from services.tools.installation.new_log import recreate_genesis_record
    except ModuleNotFoundError:  # Its place in release 0.14.0.
        from services.tools.installing.new_log import recreate_genesis_record
except ModuleNotFoundError:  # Their places up to release 0.13.0.
    from services.tools.scenarios.format import read_scenario
    from services.tools.scenarios.sandbox import sandbox
    try:
        from services.tools.operations.founding.new_log import recreate_genesis_record
    except ModuleNotFoundError:  # Its place up to release 0.11.0.
        from services.tools.operations.init import recreate_genesis_record

with sandbox(read_scenario(Path(sys.argv[2])), Path(sys.argv[1])) as box:
    asyncio.run(recreate_genesis_record(Path(sys.argv[1]), box.system.redis_url))
    box.play()
"""
"""A script for the release's own code, because later releases open the data of earlier ones."""


class Cost(NamedTuple):
    start: float
    memory: float
    idle: float


FIGURES: Final = (("CPU to start", "s"), ("memory, PSS", "MB"), ("CPU when idle", "% of a core"))


def measure_serve(report: Report, folder: Path, runs: int, idle_seconds: float) -> None:
    """Start both versions in turn on copies of the example year, and report each figure and its ratio."""
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    seed = baseline.folder / "services" / "tools" / "demo" / "border-2020.jsonl"
    year = prepare_data_folder(baseline, folder / "year", seed)
    versions = {LAST_RELEASE: baseline.spawn, "now": start_interpreter}
    costs: dict[str, list[Cost]] = {version: [] for version in versions}
    for version, spawn in versions.items():
        year = shutil.copytree(year, folder / version)
        # A first start compiles the source, builds the read models and verifies the archive.
        with serving(spawn, year):
            wait_for_self_check(year)
    for run in range(runs):
        # Reversing the order cancels a steady change in the machine's speed.
        for version in reversed(versions) if run % 2 else versions:
            with serving(versions[version], folder / version) as root:
                costs[version].append(_measure(root, idle_seconds))
    for index, (name, unit) in enumerate(FIGURES):
        then, now = ([cost[index] for cost in costs[version]] for version in versions)
        report.add(f"serve, {name}", unit, now)
        report.add(f"… of {LAST_RELEASE}", unit, then)
        report.add("… ratio", "×", [median(now) / median(then)], at_most=MOST_GROWTH)


def prepare_data_folder(baseline: Baseline, data: Path, scenario: Path) -> Path:
    """Play a scenario, and arrange its files as a data folder."""
    played = data / "secrets" / "founding"
    played.mkdir(parents=True)
    script = baseline.spawn("play", [sys.executable, "-c", _PLAY, str(played), str(scenario)])
    if script.wait():
        raise subprocess.CalledProcessError(script.returncode, "the example year")
    for old, new in (("valkey", "redis"), ("archive", "archive"), ("evidence", "evidence")):
        (played / old).rename(data / new)
    (data / "run").mkdir()
    (data / "run" / "thidua.lock").touch()
    return data


_START_SECONDS: Final = 900
"""The first start on a log of ten years builds its read models."""


@contextmanager
def serving(
    spawn: Callable[..., subprocess.Popen[bytes]], data: Path, *options: str
) -> Iterator[psutil.Process]:
    output = data.with_name(f"{data.name}.out")
    with output.open("wb") as file:
        serve = spawn(
            "serve", [*THIDUA, "serve", "--data", str(data), "--port", "0", *options], stdout=file
        )
    try:
        wait_until(
            lambda: b"Ctrl-C" in output.read_bytes() or serve.poll(),
            output.read_text,
            _START_SECONDS,
        )
        assert serve.poll() is None, output.read_text()
        yield psutil.Process(serve.pid)
    finally:
        serve.terminate()
        serve.wait()


def wait_for_self_check(data: Path) -> None:
    """Wait for the archive's first check, so that it does not fall into a measurement."""
    log = data / "logs" / "reporting.log"
    wait_until(lambda: b"self_checked" in log.read_bytes(), "the archive's check")


def site_url(data: Path) -> str:
    """Return the address at which ``serving`` serves a data folder."""
    output = data.with_name(f"{data.name}.out").read_text()
    return str(re.findall(r"http://(?:127\.0\.0\.1|localhost):\d+", output)[0])


def _measure(root: psutil.Process, idle_seconds: float) -> Cost:
    let_run(root, SETTLE_SECONDS)
    start, began = tree_cpu_seconds(root), time.monotonic()
    let_run(root, idle_seconds)
    idle = (tree_cpu_seconds(root) - start) / (time.monotonic() - began)
    return Cost(start, _total(root, lambda each: each.memory_full_info().pss) / 1e6, 100 * idle)


def let_run(root: psutil.Process, seconds: float) -> None:
    with suppress(psutil.TimeoutExpired):
        code = root.wait(seconds)
        raise ChildProcessError(f"thidua serve ended with code {code} while it was measured")


def tree_cpu_seconds(root: psutil.Process) -> float:
    """Return the CPU time of a process and its descendants, including those that have ended."""
    return _total(root, lambda each: sum(each.cpu_times()[:4]))


def _total(root: psutil.Process, figure: Callable[[psutil.Process], float]) -> float:
    total = 0.0
    for process in (root, *root.children(recursive=True)):
        with suppress(psutil.NoSuchProcess):
            total += figure(process)
    return total
