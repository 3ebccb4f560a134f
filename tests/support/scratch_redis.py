"""Emptying the tests' Redis without destroying anything that the tests did not write."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

import pytest
import redis

from tests.support.servers import NAMED, Server

_REFUSAL: Final = (
    "Cơ sở dữ liệu Redis số {number} đã có dữ liệu từ trước, nên bộ kiểm thử không xóa. Hãy đặt "
    "THIDUA_TEST_REDIS_URL tới một cơ sở dữ liệu trống. Nếu đó là dữ liệu của một lần kiểm thử bị ngắt, "
    "hãy tự xóa bằng lệnh FLUSHDB.\n"
    "Redis database {number} already holds data, so the test kit does not empty it. Set "
    "THIDUA_TEST_REDIS_URL to an empty database. If an interrupted test run left the data, "
    "remove it yourself with FLUSHDB."
)
_started: Final[set[Server]] = set()
# The mark ends with the run. One that was stored in Redis would let a later run erase what somebody put there meanwhile.
_marked: Final[set[Server]] = set()


@contextmanager
def borrow(server: Server) -> Iterator[None]:
    """Mark a configured database if it is empty, and leave it empty again for the next run."""
    if server.kind == NAMED:
        _mark_if_empty(server)
    else:
        _started.add(server)
    try:
        yield
    finally:
        _started.discard(server)
        if server in _marked:
            empty(server)
            _marked.remove(server)


def empty(server: Server) -> None:
    """Empty a server that the kit started, or the marked database of another. Otherwise fail the test."""
    with redis.Redis.from_url(server.url) as client:
        if server in _started:
            client.flushall()
            return
        # A project's own running_redis fixture does not call borrow().
        _mark_if_empty(server)
        if server not in _marked:
            number = client.get_connection_kwargs().get("db", 0)
            pytest.fail(_REFUSAL.format(number=number), pytrace=False)
        client.flushdb()


def _mark_if_empty(server: Server) -> None:
    with redis.Redis.from_url(server.url) as client:
        if client.dbsize() == 0:
            _marked.add(server)
