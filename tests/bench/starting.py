"""Start-up benchmarks: the cost of ``--help``, each process's CPU time until ready, and the duration of the demo."""

import json
import os
import subprocess
import sys
import time
from importlib.metadata import entry_points
from pathlib import Path
from statistics import median
from typing import Final

import psutil

from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import sandbox
from services.tools.installation.runtime.processes import ALL
from tests.bench.baseline import LAST_RELEASE, MOST_GROWTH, Baseline, start_interpreter
from tests.bench.measures import cpu_seconds
from tests.support.paths import SEED
from thidua.cli.app import OWN
lazy from tests.bench.figures import Report

READY_SECONDS: Final = {name: 2.0 if name == "reporting" else 1.6 for name in ALL}
YEAR_SECONDS: Final = 25
THIDUA: Final = (sys.executable, "-c", "from thidua.cli.app import main; main()")
MEASURED: Final = """
import os, sys
status, used = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)[1:]
print(used.ru_utime + used.ru_stime, used.ru_maxrss / 1024, file=sys.stderr)
sys.exit(os.waitstatus_to_exitcode(status))
"""
"""A small launcher script, needed because a child's peak memory includes that of its parent."""


def started(report: Report, folder: Path, runs: int) -> None:
    """Run the start-up benchmarks and add the results to *report*."""
    _help(report, runs)
    _processes(report, folder, runs)
    _year(report, runs)
    for name, ratios in entrance_ratios(folder / "entrance", 3 * runs).items():
        report.add(f"{name}, CPU relative to {LAST_RELEASE}", "×", ratios, at_most=MOST_GROWTH)


def entrance_ratios(folder: Path, runs: int) -> dict[str, list[float]]:
    """Return the CPU time of a publisher's first steps relative to the last release, which takes turns with this one."""
    baseline = Baseline(folder, LAST_RELEASE)
    event = baseline.folder / "event.json"
    data = {"unit": "LCA", "kind": "yearly"}
    event.write_text(
        json.dumps({"type": "report-submitted", "subject": "BO/CUM/2026", "data": data})
    )
    commands = {
        "import thidua": [sys.executable, "-c", "import thidua"],
        "thidua event validate": [*THIDUA, "event", "validate", str(event)],
    }
    ratios = {}
    for name, command in commands.items():
        samples = [
            _cpu(start_interpreter, command) / _cpu(baseline.spawn, command)
            for _ in range(runs + 1)
        ]
        # The first run compiles the modules.
        ratios[name] = samples[1:]
    return ratios


def _cpu(spawn, command: list[str]) -> float:
    measured = [sys.executable, "-c", MEASURED, *command]
    environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": ""}
    process = spawn(
        "measured", measured, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
    )
    _, printed = process.communicate()
    assert process.returncode == 0, printed
    return float(printed.split()[0])


def _help(report: Report, runs: int) -> None:
    _thidua("--help")
    first = [_thidua("--help") for _ in range(runs)]
    report.add("thidua --help, CPU", "s", [cpu for cpu, _ in first])
    report.add("… its peak memory", "MB", [size for _, size in first])
    commands = sorted({*OWN, *(point.name for point in entry_points(group="thidua.commands"))})
    taken = {name: [_thidua(name, "--help") for _ in range(runs)] for name in commands}
    cpu = {name: [cpu for cpu, _ in samples] for name, samples in taken.items()}
    memory = {name: [size for _, size in samples] for name, samples in taken.items()}
    for figures, unit in ((cpu, "s"), (memory, "MB")):
        most = max(figures, key=lambda name: median(figures[name]))
        name = f"thidua {most} --help, the most of {len(commands)}"
        report.add(name, unit, figures[most])


def _thidua(*words: str) -> tuple[float, float]:
    """Run a ``thidua`` command and return its CPU seconds and peak memory in MB."""
    done = subprocess.run(
        [sys.executable, "-c", MEASURED, *THIDUA, *words],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        check=True,
    )
    cpu, peak = done.stderr.split()
    return float(cpu), float(peak)


def _processes(report: Report, folder: Path, runs: int) -> None:
    with sandbox(read_scenario(SEED), folder) as box:
        system = box.system
        system.stop_services()
        for name, target in READY_SECONDS.items():
            samples = []
            for _ in range(runs):
                system.start(name)
                samples.append(cpu_seconds(psutil.Process(system.running[name].pid)))
                system.stop_services()
            report.add(f"{name} ready, its CPU", "s", samples, at_most=target)


def _year(report: Report, runs: int) -> None:
    command = [*THIDUA, "demo", "--once", "--json"]
    samples = []
    for _ in range(runs):
        began = time.perf_counter()
        subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
        samples.append(time.perf_counter() - began)
    report.add("the seed year, by the clock", "s", samples, at_most=YEAR_SECONDS)
