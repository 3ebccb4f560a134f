"""Redis's files after a power cut, under ``thidua serve`` and under Compose's start script."""

import shutil
import subprocess

import pytest
import redis

from services.caretaker.health.damage import DamagedDataError
from tests.tools.restoring.repair.redis_start import SCRIPT, start_container, start_served
from tests.tools.running.damage import HARMS, harm
from thidua_server.service.embedded_redis import RedisServer

VALUE = b"*1\r\n$9\r\n\0\0"


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    server = RedisServer(
        tmp_path_factory.mktemp("redis"), settings={"aof-timestamp-enabled": "yes"}
    )
    server.start()
    with redis.Redis.from_url(server.url) as client:
        client.set("kept", VALUE)
    server.kill()
    return server.folder


@pytest.fixture
def data(written, tmp_path):
    shutil.copytree(written, tmp_path / "redis")
    return tmp_path


def file_in(data, pattern):
    [path] = data.glob(f"redis/appendonlydir/{pattern}")
    return path


def stored_value(data):
    server = RedisServer(data / "redis")
    server.start()
    try:
        with redis.Redis.from_url(server.url) as client:
            return client.get("kept")
    finally:
        server.kill()


@pytest.mark.parametrize("start", [start_served, start_container])
@pytest.mark.parametrize("tail", [b"\0", bytes(200_000), b"*3\r\n$3\r\nSE" + bytes(512)], ids=len)
def test_zeros_are_cut_off_and_the_damaged_file_is_kept(data, start, tail):
    path = file_in(data, "*.incr.aof")
    damaged = path.read_bytes() + tail
    path.write_bytes(damaged)
    start(data)
    assert stored_value(data) == VALUE
    assert [kept.read_bytes() for kept in data.rglob("damaged/*/*")] == [damaged]


def test_zeros_before_another_command_are_never_cut_off(data):
    path = file_in(data, "*.incr.aof")
    damaged = (path.read_bytes() + bytes(512)) * 2
    path.write_bytes(damaged)
    with pytest.raises(DamagedDataError, match=path.name):
        start_served(data)
    assert path.read_bytes() == damaged


@pytest.mark.parametrize("how", HARMS)
@pytest.mark.parametrize("pattern", ["*.manifest", "*.base.rdb"])
def test_the_container_names_a_damaged_file_and_does_not_start_redis(data, pattern, how):
    path = file_in(data, pattern)
    harm(path, how)
    with subprocess.Popen(SCRIPT, cwd=data / "redis", stdout=subprocess.PIPE) as script:
        line = script.stdout.readline()
        script.kill()
    assert line.decode().startswith(f"{path}: ")


@pytest.mark.parametrize("how", HARMS)
def test_the_manifest_is_written_again_but_a_damaged_snapshot_stops_the_start(data, how):
    harm(file_in(data, "*.manifest"), how)
    start_served(data)
    assert stored_value(data) == VALUE
    harm(file_in(data, "*.base.rdb"), how)
    with pytest.raises(DamagedDataError, match=r"base\.rdb"):
        start_served(data)
