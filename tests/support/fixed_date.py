"""
A pytest plugin that runs every in-process test on the same day.

The clock still advances. Other processes, OpenSSL and the file system keep the machine's clock, so a test that
uses a server or a browser keeps it too, and so does one that is marked ``real_clock``.
"""

import time
from datetime import UTC, datetime, timedelta

import pytest
import time_machine

START = datetime(2026, 12, 15, 3, tzinfo=UTC)
_MARKERS = {
    "real_clock",
    "servers",
    "system",
    "postgres",
    "redis",
    "ballots",
    "foreign",
    "page",
    "desk",
    "long",
}
_FIXTURES = {"running_redis", "running_postgres", "seed_year", "three_year"}
_LOADED = time.monotonic()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    markers = {marker.name for marker in item.iter_markers()}
    if markers & _MARKERS or _FIXTURES.intersection(item.fixturenames):
        return (yield)
    # Tests share logs, so the time must not go back from one test to the next.
    with time_machine.travel((START + timedelta(seconds=time.monotonic() - _LOADED)).timestamp()):
        return (yield)
