"""What a province waits for in its tenth year, beside its first year and beside release 0.14.0."""

import json
import os
import subprocess
import time
from collections.abc import Iterator
from itertools import chain
from pathlib import Path
from typing import Any, Final

from services.archive.store import SealedLog
from tests.bench import long_history
from tests.bench.auditing import timed
from tests.bench.cluster_sizes import Site, serving
from tests.bench.command_starts import PYTHON, RELEASE, release_variables
from tests.bench.figures import Report
from tests.bench.largest_installation import status_mib
from tests.bench.measures import cpu_seconds
from tests.bench.province import AUTHORITY, unit_code
from tests.bench.starting import THIDUA
from tests.bench.tenth_year_recovery import time_recovery

type Cost = tuple[float, float]
"""CPU seconds, and the peak memory in MiB."""

YEARS: Final = {RELEASE: (1, 6), "now": (1, 10)}
MOST_MIB: Final = 512
_DESKS: Final = {
    "the authority's desk": f"/ban-lam-viec/{AUTHORITY}",
    "the chair's desk": f"/ban-lam-viec/{unit_code(0, 1)}",
    "a member's desk": f"/ban-lam-viec/{unit_code(0, 5)}",
    "a unit's read_tasks": f"/v1/units/{unit_code(0, 1)}/tasks",
    "the authority's read_tasks": f"/v1/units/{AUTHORITY}/tasks",
}
_PUBLIC: Final = {"statistics": "/thong-ke", "search": "/tim?q=b%C3%A1o+c%C3%A1o"}
_COMPARISONS: Final = (
    *((name, ("now", 10), ("now", 1), 1.5) for name in _DESKS),
    *((name, ("now", 1), (RELEASE, 1), 1.0) for name in [*_DESKS][:-1]),
    ("the authority's read_tasks", ("now", 1), (RELEASE, 1), 0.25),
    ("the authority's desk, first", ("now", 10), (RELEASE, 6), 0.2),
    ("one cluster's as_of", ("now", 10), (RELEASE, 6), 0.2),
)


def _wait_until_loaded(site: Site) -> Cost:
    """Wait until the process has ended the work that it starts in the background."""
    before = -1.0
    while (used := cpu_seconds(site.process)) - before > 0.05:
        before = used
        time.sleep(1)
    return used, status_mib(site.process.pid, "VmHWM")


def _time_pages(
    folder: Path, about: dict[str, Any], variables: dict[str, str], *, is_current: bool
) -> Iterator[tuple[str, Cost]]:
    with serving(folder, about, variables, ready="/v1/archive") as site:
        yield "the web process's start", _wait_until_loaded(site)
        for name, path in (_DESKS | _PUBLIC).items():
            yield f"{name}, first", site.measure(site.get(path), is_repeatable=False)
            yield name, min(site.measure(site.get(path)) for _ in range(2 if is_current else 1))
        earlier = f"?as_of={about['position'] - 1}"
        ranking = site.get(f"/v1/cycles/{site.cycle}/ranking{earlier}")
        yield "one cluster's as_of", site.measure(ranking, is_repeatable=False)
        if is_current:
            yield (
                "the home page's as_of",
                site.measure(site.get(f"/{earlier}"), is_repeatable=False),
            )


def _time_commands(
    folder: Path, variables: dict[str, str], output: Path
) -> Iterator[tuple[str, Cost]]:
    trust = ("--fingerprint", str(SealedLog(folder / "archive").key_fingerprint()))
    archive = str((folder / "archive/archive").resolve())
    # This archive publishes no figures, so verify leaves that one check undone and exits with 9.
    for name, code, *options in (("verify", 9, "--jobs", "1"), ("export", 0, "--to", str(output))):
        took = timed([*PYTHON, *THIDUA[1:], name, archive, *options, *trust], code, **variables)
        yield f"thidua {name}", (took.cpu, took.resident / 1.024)


def _time_operations(kept: Path, year: int, folder: Path) -> Iterator[tuple[str, Cost]]:
    for name, took in time_recovery(kept / "keys", kept / f"sealed-{year}", folder):
        yield name, (took.cpu, took.resident / 1.024)


def _write_years(kept: Path, release: str, clusters: int, variables: dict[str, str]) -> None:
    years = YEARS[release]
    if not (kept / release / str(years[-1]) / "about.json").exists():
        arguments = map(str, (long_history.__file__, kept, release, clusters, *years))
        subprocess.run([*PYTHON, *arguments], env=os.environ | variables, check=True)


def measure_tenth_year(report: Report, folder: Path, kept: Path, clusters: int) -> None:
    """Add the cost of the pages to *report*, for each release and year, and then their ratios."""
    seconds: dict[tuple[str, int], dict[str, float]] = {}
    for release, variables in release_variables(folder / "baseline").items():
        _write_years(kept, release, clusters, variables)
        for year in YEARS[release]:
            home = kept / release / str(year)
            about = json.loads((home / "about.json").read_text())
            title = f"{release}, year {year}"
            report.add(title, "entries", [about["position"]])
            report.add("… building the read models", "s CPU", [about["projected_in"]])
            is_current = release != RELEASE
            costs = dict(_time_pages(home, about, variables, is_current=is_current))
            seconds[release, year] = {name: cpu for name, (cpu, _) in costs.items()}
            _add_costs(report, costs, MOST_MIB if is_current else None)
    for name, measured, base, most in _COMPARISONS:
        ratio = seconds[measured][name] / seconds[base][name]
        title = "{}: {} year {} to {} year {}".format(name, *measured, *base)
        report.add(title, "×", [ratio], at_most=most)


def measure_tenth_year_audit(report: Report, folder: Path, kept: Path, clusters: int) -> None:
    """Add the cost of an auditor's and an operator's commands in the first and the tenth year to *report*."""
    releases = release_variables(folder / "baseline")
    for release, variables in releases.items():
        _write_years(kept, release, clusters, variables)
    for year in YEARS["now"]:
        costs = chain(
            _time_commands(kept / "now" / str(year), releases["now"], folder / f"export-{year}"),
            _time_operations(kept, year, folder / f"machines-{year}"),
        )
        _add_costs(report, {f"year {year}: {name}": cost for name, cost in costs}, MOST_MIB)


def _add_costs(report: Report, costs: dict[str, Cost], most_mib: int | None) -> None:
    for name, (cpu, mib) in costs.items():
        report.add(f"… {name}", "s CPU", [cpu])
        report.add("… … peak memory", "MiB", [mib], at_most=most_mib)
