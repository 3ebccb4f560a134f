"""``thidua serve`` gives a subscriber a stream, which outlasts a restart and ends with its access."""

import re

import pytest
import redis

from tests.support.waiting import wait_until
from tests.tools.running.running import IDENTITY, Served, succeeded

pytestmark = pytest.mark.system


def test_a_subscriber_keeps_its_address_and_reads_only_its_stream(tmp_path):
    with Served(tmp_path) as served:
        served.start(*IDENTITY)
        file = tmp_path / "password"
        told = succeeded(served.admin("access", "subscribe", "so-noi-vu", "--password-file", file))
        password = file.read_text()
        url = re.search(r"REDIS_URL=(\S+)", told)[1].replace("PASSWORD", password.strip())
        stream = re.search(r"\{p0\}[^;]*", told)[0]
        served.process.terminate()
        served.process.wait()
        served.start()

        with redis.Redis.from_url(url) as subscriber:
            wait_until(lambda: subscriber.xread({stream: "0"}), "the founding events")
            with pytest.raises(redis.exceptions.NoPermissionError):
                subscriber.xadd("{p0}:in:AA", {"a": "b"})
            succeeded(served.admin("access", "unsubscribe", "so-noi-vu"))
            with pytest.raises(redis.exceptions.ConnectionError):
                subscriber.xread({stream: "0"})
