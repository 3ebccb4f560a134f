"""A pytest plugin that gives the marker ``extended`` to the cases that ``tests/extended.toml`` leaves out of ``.ci/run``."""

import tomllib
from collections import defaultdict

import pytest

from tests.support.paths import ROOT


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
