"""The tape: a recording of the fault-free year's signed events, for resending under faults."""

import itertools
import shutil
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Any, Final, override

from services.tools.demo.player import UNIT_REGISTERED, ScenarioPlayer
from services.tools.demo.sandbox import Sandbox, plan_sandbox_log
from services.tools.installation.new_log import write_genesis_entries
from services.tools.installation.runtime.processes import ALL, System
from tests.faults.comparing import Year, read_models
from tests.support.clock import real_now
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.contracts import SERVICES
from thidua.signing import EMPTY_HASH
from thidua.signing.chain_head import ChainHead
from thidua_server.service.embedded_redis import RedisServer
lazy from services.tools.demo.format import Scenario
lazy from thidua.log import Entry

PATIENCE: Final = 180.0
"""The seconds for which a publisher retries; kills come in series and the machine may be busy."""
ACCESS_GRANTED: Final = "thidua.units.access-granted.v1"
STARTING: Final = threading.Lock()
"""A lock that starts one system at a time, since starting uses every core while playing mostly waits."""
NOWHERE: Final = "1990"
"""A year that no scenario uses, so its sandbox clock can be moved without harm."""


class OtherAnswerError(AssertionError):
    """An event received a different response from the one in the fault-free year."""

    def __init__(self, number: int, wanted: str, reply: Reply) -> None:
        super().__init__(f"event {number} of the tape: {wanted} in the calm year, {reply.document}")


@dataclass(frozen=True, slots=True)
class TapeEvent:
    """A signed event with its arrival time and outcome."""

    jws: str
    arrival: datetime
    outcome: str


@dataclass(frozen=True, slots=True)
class Tape:
    """
    A fault-free year: its events in order, its log, and signed tokens that must never enter the log.

    ``seed`` is the folder of the initialised log from which every run starts, so that all share keys and
    genesis.
    """

    scenario: Scenario
    seed: Path
    said: Sequence[TapeEvent]
    entries: Sequence[Entry]
    unfit: Sequence[str]

    def year(self) -> Year:
        """Return the summary of the fault-free year."""
        return Year.of(self.entries, read_models(self.entries, bound_to_log=False))


class RecordingDoor(DoorClient):
    """A door client that records every event that enters the log."""

    def __init__(self, url: str) -> None:
        super().__init__(url)
        self.said: list[TapeEvent] = []

    @override
    def send(self, jws: str, *, wait: int = 10, arrival: datetime | None = None) -> Reply:
        reply = super().send(jws, wait=wait, arrival=arrival)
        if reply.in_log:
            self.said.append(TapeEvent(jws, arrival or real_now(), outcome(reply)))
        return reply


class TurningDoor(DoorClient):
    """A door client that sends requests to several replicas in rotation."""

    def __init__(self, urls: Sequence[str]) -> None:
        super().__init__(urls[0])
        self._doors = itertools.cycle([DoorClient(url) for url in urls])

    @override
    def request(self, *arguments: Any, **options: Any) -> Reply:
        return next(self._doors).request(*arguments, **options)


def outcome(reply: Reply) -> str:
    """Return ``recorded``, or the refusal's code."""
    return str(reply.document.get("code") or reply.outcome)


def hold_to(number: int, event: TapeEvent, reply: Reply) -> None:
    """Raise ``OtherAnswerError`` if an event's response differs from the one in the fault-free year."""
    if outcome(reply) != event.outcome or not reply.in_log:
        raise OtherAnswerError(number, event.outcome, reply)


@contextmanager
def system(
    scenario: Scenario, seed: Path, folder: Path, replicas: Sequence[str] = ()
) -> Iterator[Sandbox]:
    """Run every process, plus *replicas*, on a copy of the initialised log at *seed*."""
    shutil.copytree(seed, folder)
    valkey = RedisServer(folder / "valkey")
    founding = plan_sandbox_log(scenario, folder)
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": founding.origin,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'reporting.sqlite3'}",
    }
    with System(folder, environment, valkey) as running:
        valkey.start()
        with STARTING:
            running.start(*ALL, *replicas)
        try:
            yield Sandbox(scenario, running, founding)
        finally:
            # The checks are complete, and graceful shutdown has its own case, so just kill the processes.
            for name in running.running:
                running.kill(name)


def with_access(scenario: Scenario) -> Scenario:
    """Return *scenario* with every unit also granted direct access to Redis."""
    lines, numbers = [], []
    for line, number in zip(scenario.lines, scenario.numbers, strict=True):
        lines.append(line)
        numbers.append(number)
        if line.type in UNIT_REGISTERED and line.expect is None:
            data = {"unit": line.data["unit"], "basis": "QĐ 1"}
            lines.append(line.model_copy(update={"type": ACCESS_GRANTED, "data": data}))
            numbers.append(number)
    return replace(scenario, lines=tuple(lines), numbers=tuple(numbers))


async def initialise_log(scenario: Scenario, folder: Path) -> None:
    """Initialise a log for *scenario* in *folder*, then stop its server."""
    founding = plan_sandbox_log(scenario, folder)
    valkey = RedisServer(folder / "valkey")
    valkey.start()
    try:
        await write_genesis_entries(founding, valkey.url)
    finally:
        valkey.stop()


def record(box: Sandbox, seed: Path) -> Tape:
    """Play the scenario without faults and return the recording."""
    door = RecordingDoor(box.system.url("door"))
    try:
        player = box.create_player(door)
        player.play()
        unfit = [jws for publisher in player._publishers.values() for jws in _unfit(box, publisher)]
    finally:
        door.close()
    return Tape(box.scenario, seed, tuple(door.said), tuple(box.entries()), tuple(unfit))


def play(box: Sandbox, said: Sequence[TapeEvent], on_step: Callable[[int], None]) -> None:
    """Send the tape as its publishers would, resending each event until the response is final."""
    doors = [box.system.url(name) for name in box.system.ports if name.partition("@")[0] == "door"]
    door = TurningDoor(doors)
    player = ScenarioPlayer(
        box.scenario, door, box.founding.root, box.founding.root_kid, patience=PATIENCE
    )
    for number, event in enumerate(said):
        on_step(number)
        reply = player.send_until_accepted(event.jws, event.arrival)
        hold_to(number, event, reply)
    player.wait_until_caught_up()


def _unfit(box: Sandbox, publisher: Publisher) -> Iterator[str]:
    """
    Yield a fork, a gap and an event for another log, all signed with the publisher's own key.

    The fork is at the second position, because at the first it would be valid for a chain that has not
    started.
    """
    line = next(line for line in box.scenario.lines if line.subject.count("/") > 1)
    subject = line.subject.rpartition("/")[0] + f"/{NOWHERE}"
    owner = publisher.source, publisher.kid, publisher.key
    for origin, seq in (
        (publisher.origin, 1),
        (publisher.origin, 9_998),
        (f"{publisher.origin}/other", 1),
    ):
        heads = dict.fromkeys(SERVICES, ChainHead(seq, EMPTY_HASH))
        signer = Publisher(origin, *owner, heads=heads)
        yield signer.sign(line.type, subject, line.data, time=line.time)
