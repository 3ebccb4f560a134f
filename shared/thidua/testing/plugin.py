"""A pytest plugin with a sandbox that applies the real rules. Name this module in ``pytest_plugins``."""

from collections.abc import Iterator
from contextlib import closing
from importlib.metadata import entry_points

import pytest

from thidua.testing.sandbox import Sandbox


@pytest.fixture
def thidua_sandbox(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    """Provide a new log in this process, with an open year, a client for each office and a clock."""
    points = entry_points(group="thidua.sandbox")
    if not points:
        pytest.fail("thidua_sandbox needs the rules in thidua-services: pip install ./shared .")
    [point] = points
    with closing(point.load()(tmp_path_factory.mktemp("thidua"))) as sandbox:
        yield sandbox
