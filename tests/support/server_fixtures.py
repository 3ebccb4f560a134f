"""
A pytest plugin that provides Redis and PostgreSQL fixtures and reports which servers the tests used.

Enable it in the top-level ``conftest.py``: ``pytest_plugins = ["tests.support.server_fixtures"]``.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from typing import Final

import pytest
lazy import psycopg  # most runs do not use PostgreSQL
lazy from sqlalchemy import make_url

from tests.support import scratch_redis
from tests.support.servers import Server, postgres_server, redis_server

ASKING: Final = frozenset({"redis_url", "postgres_url", "new_postgres_database"})
RAN_ON: Final = "thidua-server"


def pytest_configure(config: pytest.Config) -> None:
    """Register the ``servers`` marker."""
    config.addinivalue_line("markers", "servers: runs on a real Redis or PostgreSQL")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark the tests that use a server fixture, so that ``-m servers`` selects them."""
    for item in items:
        if ASKING.intersection(getattr(item, "fixturenames", ())):
            item.add_marker(pytest.mark.servers)


@pytest.fixture(scope="session")
def running_redis() -> Iterator[Server]:
    """Provide the Redis server shared by the test session."""
    with redis_server() as server, scratch_redis.borrow(server):
        yield server


@pytest.fixture
def redis_url(running_redis: Server, request: pytest.FixtureRequest) -> str:
    """
    Return the URL of an empty Redis database.

    On the server of ``THIDUA_TEST_REDIS_URL``, only that URL's database is emptied. The test fails instead
    if the database held keys before the tests first used it.
    """
    _record_server(request, "Redis", running_redis)
    scratch_redis.empty(running_redis)
    return running_redis.url


@pytest.fixture(scope="session")
def running_postgres() -> Iterator[Server]:
    """Provide the PostgreSQL server shared by the test session."""
    with postgres_server() as server:
        yield server


@pytest.fixture
def new_postgres_database(
    running_postgres: Server, request: pytest.FixtureRequest
) -> Iterator[Callable[[], str]]:
    """Provide a factory that creates an empty database and returns its URL; the databases are dropped afterwards."""

    _record_server(request, "PostgreSQL", running_postgres)
    url = make_url(running_postgres.url)
    databases: list[str] = []
    plain = url.set(drivername="postgresql").render_as_string(hide_password=False)
    with psycopg.connect(plain, autocommit=True) as admin:
        [run] = admin.execute("SELECT pg_backend_pid()").fetchone() or (0,)

        def create_database() -> str:
            name = f"thidua_test_{run}_{len(databases)}"
            admin.execute(f'CREATE DATABASE "{name}"'.encode())
            databases.append(name)
            return url.set(database=name).render_as_string(hide_password=False)

        yield create_database
        for name in databases:
            admin.execute(f'DROP DATABASE "{name}" WITH (FORCE)'.encode())


@pytest.fixture
def postgres_url(new_postgres_database: Callable[[], str]) -> str:
    """Return the URL of an empty PostgreSQL database."""
    return new_postgres_database()


def _record_server(request: pytest.FixtureRequest, what: str, server: Server) -> None:
    """Record the server in the test's properties, which reach the summary even from worker processes."""
    request.node.user_properties.append((RAN_ON, f"{what}: {server.kind}"))


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print how many tests ran on each server, and how many of them used a container."""
    tests: defaultdict[str, set[str]] = defaultdict(set)
    for reports in terminalreporter.stats.values():
        for report in reports:
            for name, value in getattr(report, "user_properties", ()):
                if name == RAN_ON:
                    tests[str(value)].add(report.nodeid)
    if not tests:
        return
    counted = Counter({server: len(nodes) for server, nodes in tests.items()})
    contained = {
        node for server, nodes in tests.items() if ": a container of " in server for node in nodes
    }
    terminalreporter.section("real servers")
    for server, count in sorted(counted.items()):
        terminalreporter.write_line(f"{count:5} tests on {server}")
    terminalreporter.write_line(f"{len(contained):5} tests on servers that testcontainers started")
