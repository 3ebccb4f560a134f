"""The kit destroys nothing that it did not write on a server that the environment names."""

import os
import subprocess
import sys

import pytest
import redis

from tests.support.servers import own_redis

USERS_TESTS = """
import pytest, redis

def test_writes_before_any_database_is_emptied(running_redis):
    redis.Redis.from_url(running_redis.url).set("early", 1)

@pytest.mark.parametrize("turn", [1, 2])
def test_sees_an_empty_database(redis_url, turn):
    client = redis.Redis.from_url(redis_url)
    assert client.keys() == []
    client.set("written", turn)
"""


@pytest.fixture
def address():
    with own_redis(appendonly=False) as server:
        yield f"redis://127.0.0.1:{server.port}"


def run_users_tests(folder, url):
    (folder / "test_user.py").write_text(USERS_TESTS)
    command = [sys.executable, "-m", "pytest", "-q", "-p", "tests.support.server_fixtures"]
    settings = {"THIDUA_TEST_REDIS_URL": url, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    return subprocess.run(
        command, cwd=folder, env=os.environ | settings, capture_output=True, text=True, check=False
    )


def test_only_the_urls_database_is_emptied_and_the_next_run_can_use_it(address, tmp_path):
    with redis.Redis.from_url(f"{address}/0") as other:
        other.set("another-application", "data")
        for _ in range(2):
            run = run_users_tests(tmp_path, f"{address}/9")
            assert run.returncode == 0, run.stdout
        assert other.keys() == [b"another-application"]


def test_a_database_that_was_filled_since_the_last_run_is_refused_and_kept(address, tmp_path):
    url = f"{address}/9"
    assert run_users_tests(tmp_path, url).returncode == 0
    with redis.Redis.from_url(url) as client:
        client.set("another-application", "data")

        run = run_users_tests(tmp_path, url)

        assert client.get("another-application") == b"data"
    assert "2 errors" in run.stdout
    assert "Redis database 9 already holds data" in run.stdout
