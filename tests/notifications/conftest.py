"""The service's parts over a log to which a test adds events, with a clock that the test moves."""

import shutil
from contextlib import closing
from copy import deepcopy

import pytest

from tests.archive.growing_log import growing_log
from tests.notifications.service import Service
from tests.reporting.entries import AUTHORITY
from tests.reporting.year import UNITS


@pytest.fixture(scope="session")
def spring_log(tmp_path_factory):
    """The folder and entries of a log up to the pledge. Copying it is much cheaper than building its read models."""
    folder = tmp_path_factory.mktemp("spring")
    with growing_log(folder) as built:
        entries = built.entries
    return folder, entries


@pytest.fixture
def log(spring_log, tmp_path):
    folder, entries = spring_log
    shutil.copytree(folder, tmp_path, dirs_exist_ok=True)
    with growing_log(tmp_path, deepcopy(entries)) as growing:
        yield growing


@pytest.fixture
def service(log, tmp_path):
    with closing(Service(log, tmp_path / "notifications")) as started:
        started.subscribe(AUTHORITY, *UNITS)
        yield started
