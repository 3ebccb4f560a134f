"""A process that is told to stop has left eight seconds later, whatever it waits for."""

import asyncio
import json
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator

import pytest
import redis
from uvicorn.config import STARTUP_FAILURE

from services.tools.demo.format import read_scenario
from services.tools.installation.runtime.processes import ALL
from tests.faults.running import OK, readiness
from tests.faults.tape import initialise_log, system
from tests.support.paths import THREE
from tests.support.waiting import PATIENCE, wait_until
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.log import Names
from thidua_server.service.http_server import LAST_SECONDS, NOT_IN_TIME, STOP_SECONDS
lazy from services.tools.demo.sandbox import Sandbox

pytestmark = pytest.mark.system

WAITS_FOR_EVER = """
import asyncio
from contextlib import asynccontextmanager
import uvicorn
from fastapi import FastAPI
from thidua_server.service.http_server import Server
from thidua_server.service.logs import set_up

@asynccontextmanager
async def lifespan(app):
    print("here", flush=True)
    yield
    await never_there()

async def never_there():
    await asyncio.Event().wait()

set_up("waiting")
Server(uvicorn.Config(FastAPI(lifespan=lifespan), port=0, log_config=None)).run()
"""

BROKER_FAILS_TO_START = """
import asyncio
import uvicorn
from faststream.asgi import AsgiFastStream
from faststream.redis import RedisBroker
from thidua_server.service.http_server import Server
from thidua_server.service.logs import set_up

listening = asyncio.Event()

class SlowBroker(RedisBroker):
    async def start(self):
        await listening.wait()
        raise TimeoutError

async def notify():
    listening.set()

set_up("slow")
app = AsgiFastStream(SlowBroker(), logger=None)
Server(uvicorn.Config(app, port=0, log_config=None, callback_notify=notify)).run()
"""


@pytest.fixture(scope="module")
def house(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    scenario, folder = read_scenario(THREE), tmp_path_factory.mktemp("leaving")
    asyncio.run(initialise_log(scenario, folder / "seed"))
    with system(scenario, folder / "seed", folder / "house") as house:
        yield house


@pytest.fixture
def box(house: Sandbox) -> Sandbox:
    """A founded system with every process at work."""
    for name in ALL:
        if house.system.running[name].poll() is not None:
            house.system.launch(name)
    for name in ALL:
        house.system.wait_ready(name)
    return house


def left(box: Sandbox, name: str) -> list[str]:
    """What a process that has been told to stop does not do right."""
    process = box.system.running[name]
    process.wait(timeout=PATIENCE)
    lines = (box.system.folder / f"{name}.log").read_text(encoding="utf-8").splitlines()
    said = {json.loads(line)["event"] for line in lines}
    return [] if "service_stopped" in said else [f"{name} ended with {process.returncode}: {said}"]


def test_a_process_that_cannot_end_says_where_it_waits_and_goes() -> None:
    command = [sys.executable, "-c", WAITS_FOR_EVER]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        assert process.stdout is not None
        assert process.stdout.readline() == b"here\n"
        process.send_signal(signal.SIGTERM)
        _, said = process.communicate(timeout=PATIENCE)
    assert process.returncode == NOT_IN_TIME
    told = json.loads(said.splitlines()[-1])
    assert (told["event"], told["seconds"]) == ("not_stopped_in_time", LAST_SECONDS)
    assert LAST_SECONDS < STOP_SECONDS
    assert any("never_there" in place for place in told["waiting"])


def test_a_process_whose_broker_fails_to_start_exits_so_that_it_is_restarted():
    command = [sys.executable, "-c", BROKER_FAILS_TO_START]
    result = subprocess.run(command, capture_output=True, timeout=PATIENCE, check=False)
    assert result.returncode == STARTUP_FAILURE
    assert b"Application startup complete" in result.stderr


def test_a_publisher_who_waits_is_answered_and_every_process_leaves(box: Sandbox) -> None:
    box.system.kill("units")
    line, authority = box.scenario.lines[0], f"/authorities/{box.scenario.setup.authority.code}"
    door = DoorClient(box.system.url("door"))
    root = Publisher(box.founding.origin, authority, box.founding.root_kid, box.founding.root)
    root.heads["units"] = door.head(box.founding.root_kid, "units")
    event = root.sign(line.type, line.subject, line.data, time=line.time)
    answers: list[Reply] = []
    asking = threading.Thread(
        target=lambda: answers.append(door.send(event, wait=30, arrival=line.arrival_time))
    )
    asking.start()
    with redis.Redis.from_url(box.system.redis_url) as client:
        wait_until(lambda: client.xlen(Names().inbox("units")), "the event is in the inbox")
    told = [name for name in ALL if name != "units"]
    for name in told:
        box.system.running[name].send_signal(signal.SIGTERM)
    asking.join()
    door.close()
    assert [answer.outcome for answer in answers] == ["pending"]
    assert [fault for name in told for fault in left(box, name)] == []


def test_every_process_leaves_while_the_store_does_not_answer(box: Sandbox) -> None:
    store = box.system.valkey.pid
    assert store is not None
    os.kill(store, signal.SIGSTOP)
    try:
        wait_until(
            lambda: readiness(box.system, "units")[0] != OK, "units says that it is not ready"
        )
        for name in ALL:
            box.system.running[name].send_signal(signal.SIGTERM)
        for name in ALL:
            box.system.running[name].wait(timeout=PATIENCE)
    finally:
        os.kill(store, signal.SIGCONT)
