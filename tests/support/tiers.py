"""
A pytest plugin that decides which tests ``make test`` leaves to ``make test-all``.

A test is *slow* if it is marked so, or if it, its fixtures or the test code that they call name something that builds a
world. The marker ``everyday`` keeps a test in ``make test`` all the same.
"""

import inspect
from functools import cache
from pathlib import Path
from types import CodeType

import pytest

WORLDS = frozenset(
    {
        "ScenarioPlayer",  # a year, signed and judged
        "Archive",  # a sealed log
        "add_site",  # the portal
        "DoorStack",  # the door with its deciding services
        "openpyxl",  # a workbook
        "load_workbook",
        "Workbook",
        "running_redis",  # other processes
        "s3_endpoint",
        "subprocess",
    }
)
_TESTS = str(Path(__file__).parents[1])


def pytest_addoption(parser):
    parser.addoption(
        "--everyday",
        action="store_true",
        help="leave out the slow tests, unless their file is named",
    )


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    for item in items:
        if _builds_a_world(item):
            item.add_marker(pytest.mark.slow)
    if config.getoption("everyday"):
        named = {config.invocation_params.dir / name.partition("::")[0] for name in config.args}
        left_out = {item for item in items if _is_slow(item) and item.path not in named}
        config.hook.pytest_deselected(items=list(left_out))
        items[:] = [item for item in items if item not in left_out]


def _is_slow(item):
    return item.get_closest_marker("slow") and not item.get_closest_marker("everyday")


def _builds_a_world(item):
    fixtures = item._fixtureinfo.name2fixturedefs.values()
    used = (item.function, *(definitions[-1].func for definitions in fixtures))
    return not WORLDS.isdisjoint(item.fixturenames) or any(map(names_a_world, used))


@cache
def names_a_world(start):
    """Return whether a function names one of the ``WORLDS``, itself or through other functions and classes of the tests."""
    seen, waiting = set(), [start]
    while waiting:
        used = waiting.pop()
        if not callable(used) or id(used) in seen:
            continue
        seen.add(id(used))
        if inspect.isclass(used):
            if not used.__module__.startswith(("thidua.", "services.")):
                waiting += [*used.__bases__, *filter(inspect.isfunction, vars(used).values())]
            continue
        function = inspect.unwrap(getattr(getattr(used, "hypothesis", None), "inner_test", used))
        if inspect.isfunction(function) and function.__code__.co_filename.startswith(_TESTS):
            names = set(_names(function.__code__))
            if not WORLDS.isdisjoint(names):
                return True
            waiting += [function.__globals__.get(name) for name in names]
    return False


def _names(code):
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _names(constant)
