"""
A pytest plugin that gives the marker ``extended`` to the cases that ``tests/extended.toml`` leaves out of ``.ci/run``.

It also gives each extended case the marker ``tenth`` with a number, by which a run takes some of them after all.
"""

import tomllib
from bisect import bisect_left
from collections import Counter, defaultdict
from itertools import chain
from math import ceil

import pytest

from tests.support.paths import ROOT

TENTHS = 10
MOST_TOGETHER = 8
"""The number of a file's cases above which several tenths share them, although each then pays for the file's fixtures."""


def read_kept_counts():
    """Return the number of cases that the selection keeps, by the path and name of each listed test."""
    files = tomllib.loads((ROOT / "tests" / "extended.toml").read_text(encoding="utf-8"))
    return {
        (ROOT / "tests" / file, name): count
        for file, tests in files.items()
        for name, count in tests.items()
    }


def spread(cases, count):
    """Return *count* of the *cases* at even distances. One is the last case, and two are the first and the last."""
    if count == 1:
        return cases[-1:]
    return [cases[step * (len(cases) - 1) // (count - 1)] for step in range(count)]


def deal(count, first):
    """Return the tenth of each of a file's *count* cases: runs of neighbours, from the tenth *first* on."""
    runs = min(ceil(count / MOST_TOGETHER), TENTHS)
    return [(first + index * runs // count) % TENTHS for index in range(count)]


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    counts = read_kept_counts()
    listed = defaultdict(list)
    for item in items:
        test = (item.path, item.originalname)
        if test in counts and not item.get_closest_marker("long"):
            listed[test].append(item)
    for test, cases in listed.items():
        for case in set(cases).difference(spread(cases, counts[test])):
            case.add_marker(pytest.mark.extended)
    _mark_tenths(items, sorted({path for path, _ in counts}))


def _mark_tenths(items, listed_files):
    """Number each file's cases without regard to the other collected files, so that one file can be repeated alone."""
    by_file = defaultdict(list)
    for item in items:
        if item.get_closest_marker("extended") and not item.get_closest_marker("long"):
            by_file[item.path].append(item)
    for path, cases in by_file.items():
        cases.sort(key=_shared_parameters)
        # The files of a folder cost about the same, so neighbours begin in different tenths.
        numbers = deal(len(cases), bisect_left(listed_files, path))
        for case, number in zip(cases, numbers, strict=True):
            case.add_marker(pytest.mark.tenth(number=number))


def _shared_parameters(item):
    """Return a key that is equal for the cases that share the values of their fixtures, such as one release's data."""
    indices = item.callspec.indices if hasattr(item, "callspec") else {}
    fixtures = item._fixtureinfo.name2fixturedefs
    return [
        (name, index) for name, index in indices.items() if fixtures[name][-1].scope != "function"
    ]


def pytest_terminal_summary(terminalreporter, config):
    """Print which extended tests a run took by their tenth, and what they cost."""
    if "tenth" not in config.getoption("markexpr"):
        return
    seconds = Counter()
    for report in chain.from_iterable(terminalreporter.stats.values()):
        if isinstance(report, pytest.TestReport) and "tenth" in report.keywords:
            seconds[report.nodeid] += report.duration
    terminalreporter.section(f"{len(seconds)} extended tests in {seconds.total():.0f} s")
    for name, taken in sorted(seconds.items()):
        terminalreporter.line(f"{taken:6.1f} s  {name}")
