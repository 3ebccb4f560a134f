"""
A power cut inside Redis's write of an append, followed by two starts.

Each server is started after a few of the cuts, and after all of them with ``THIDUA_CROSSINGS=all``.
"""

import asyncio
import os
import random
import re
import shutil
import subprocess
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest
import redis

from services.caretaker.health.damage import DamagedDataError
from services.tools.installation.redis_files import check_redis_files
from services.tools.installation.stores import Stores
from tests.support.log_contract import SUBJECT, LogContract, entry, request
from tests.support.servers import redis_binary
from tests.tools.restoring.repair.redis_start import SCRIPT, start_container, start_served
from thidua.log import Appended, Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.embedded_redis import RedisServer
from thidua_server.service.stream_reader import new_client

pytestmark = pytest.mark.redis

MULTI = b"*1\r\n$5\r\nMULTI\r\n"
SELECT = b"*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n"
SET = b"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\nb\r\n"
TORN, ACKNOWLEDGED = entry(3, SUBJECT), entry(4, SUBJECT)


@dataclass
class Written:
    """A server's folder after an append, which begins at ``start`` in the file of commands."""

    generation: str
    begin: object
    folder: Path
    start: int = 0

    @contextmanager
    def running(self, folder):
        settings = {"aof-use-rdb-preamble": "no"}
        if self.begin is start_container:
            settings = {"aof-timestamp-enabled": "yes"}
        server = RedisServer(folder, redis_binary(self.generation), settings=settings)
        server.start()
        try:
            yield server
        finally:
            server.kill()

    def copy(self, data):
        shutil.rmtree(data, ignore_errors=True)
        shutil.copytree(self.folder, data / "redis")
        return commands(data / "redis")

    def cuts(self):
        """Return the start of each command of the append, and some bytes inside it."""
        content = commands(self.folder).read_bytes()
        starts = [found.start() for found in re.finditer(rb"(?m)^\*\d+\r$", content)]
        inside = random.Random(89).sample(range(self.start + 1, len(content)), 10)
        return [*(start for start in starts if start > self.start), *inside, len(content) - 1]


def commands(folder):
    [path] = [*folder.glob("*.aof"), *folder.glob("*/*.incr.aof")]
    return path


def on_log(server, action):
    async def run():
        client = new_client(server.url)
        try:
            return await action(RedisLog(client, Names()))
        finally:
            await client.aclose()

    return asyncio.run(run())


def append(server, new):
    async def open_and_append(log):
        gate = await log.gate()
        if not gate.is_open:
            await log.open_gate(gate.run_id)
        return await log.append(request(entries=[new]))

    assert isinstance(on_log(server, open_and_append), Appended)


def contents(server):
    with redis.Redis.from_url(server.url) as client:
        readers = {b"stream": client.xrange, b"hash": client.hgetall}
        return {key: readers.get(client.type(key), client.dump)(key) for key in client.scan_iter()}


@pytest.fixture(
    scope="module",
    params=[
        *((name, start_served) for name in ("redis-6.2", "named", "valkey-9")),
        *((name, start_container) for name in ("named", "valkey-9")),
    ],
    ids=lambda param: f"{param[0]}-{param[1].__name__}",
)
def written(request, tmp_path_factory):
    written = Written(*request.param, tmp_path_factory.mktemp("redis"))
    with written.running(written.folder) as server:
        on_log(server, LogContract().founded)
        written.start = commands(written.folder).stat().st_size
        append(server, TORN)
    return written


def test_every_cut_is_taken_back_to_before_the_transaction(written, tmp_path):
    for cut in written.cuts():
        for zeros in (b"", bytes(512)):
            path = written.copy(tmp_path)
            damaged = path.read_bytes()[:cut] + zeros
            path.write_bytes(damaged)
            written.begin(tmp_path)
            assert path.read_bytes() == damaged[: written.start]
            assert [kept.read_bytes() for kept in tmp_path.rglob("damaged/*/*")] == [damaged]


def test_what_is_acknowledged_after_the_cut_survives_the_next_start(written, tmp_path):
    cuts = [(cut, zeros) for cut in written.cuts() for zeros in (b"", bytes(512))]
    if os.environ.get("THIDUA_CROSSINGS") != "all":
        cuts = cuts[-3:-1]
    for cut, zeros in cuts:
        path = written.copy(tmp_path)
        path.write_bytes(path.read_bytes()[:cut] + zeros)
        written.begin(tmp_path)
        with written.running(tmp_path / "redis") as server:
            append(server, ACKNOWLEDGED)
            acknowledged = contents(server)
        written.begin(tmp_path)
        with written.running(tmp_path / "redis") as server:
            assert contents(server) == acknowledged
            assert [one.raw for one in on_log(server, lambda log: log.read(2, 9))] == [
                ACKNOWLEDGED.raw
            ]


def test_a_value_that_looks_like_a_transaction_is_not_cut(written, tmp_path):
    path = written.copy(tmp_path)
    with written.running(tmp_path / "redis") as server, redis.Redis.from_url(server.url) as client:
        client.set("MULTI", b"\r\n" + MULTI + b"\0")
    content = path.read_bytes()
    written.begin(tmp_path)
    assert path.read_bytes() == content


SEVERAL_WRITES = {
    "a transaction after a torn one": lambda append: MULTI + SET + SELECT + append,
    "single commands after a torn transaction": lambda _: MULTI + SET + SELECT + SET,
    "a damaged length": lambda append: SET.replace(b"$1\r\nb", b"$99999\r\nb") + append,
    "zeros before a transaction": lambda append: bytes(512) + append,
}


@pytest.mark.parametrize("ending", SEVERAL_WRITES)
def test_more_than_one_write_is_removed_only_on_command(written, tmp_path, ending):
    path = written.copy(tmp_path)
    content = path.read_bytes()
    damaged = content[: written.start] + SEVERAL_WRITES[ending](content[written.start :])
    path.write_bytes(damaged)
    with pytest.raises(DamagedDataError, match=path.name):
        start_served(tmp_path)
    if written.begin is start_container:
        with subprocess.Popen(SCRIPT, cwd=tmp_path / "redis", stdout=subprocess.PIPE) as script:
            line = script.stdout.readline().decode()
            script.kill()
        assert line.startswith(f"{path}: ")
        assert "make up" in line
    assert path.read_bytes() == damaged
    for damage in check_redis_files(Stores.from_environment({"THIDUA_DATA": str(tmp_path)})):
        damage.repair()
    assert not path.exists()
    assert damaged in [kept.read_bytes() for kept in tmp_path.glob("damaged/*/*")]
