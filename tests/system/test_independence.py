"""With any one deciding service stopped the others record over HTTP, and it catches up when it is back."""

from collections.abc import Iterator
from typing import Any

import pytest

from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.sandbox import Sandbox, sandbox
from tests.support.waiting import judged
from tests.system.three_units import says, until
from thidua.client.door_client import DoorClient, Reply
from thidua.clock import parse_rfc3339

pytestmark = pytest.mark.system

UNTIL_RANKING = "thidua.units.scoring-closed.v1"


def say(player: ScenarioPlayer, publisher: str, type_: str, data: dict[str, Any], at: str) -> Reply:
    line = player.scenario.lines[-1].model_copy(
        update={"publisher": publisher, "type": type_, "data": data, "expect": None}
    )
    line = line.model_validate(
        {**line.model_dump(mode="json"), "time": at, "arrives": None, "sent": None}
    )
    source = player._publishers[publisher]
    jws = source.sign(line.type, line.subject, line.data, time=line.time)
    reply = judged(player.door, jws, line.arrival_time)
    if reply.in_log:
        source.entered(line.type, jws)
    return reply


@pytest.fixture(scope="module")
def played(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Sandbox, ScenarioPlayer]]:
    """A year up to a pledge that nobody has signed."""
    scenario = until("thidua.pledges.pledge-drafted.v1")
    with sandbox(scenario, tmp_path_factory.mktemp("apart")) as box:
        door = DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        yield box, player
        door.close()


@pytest.mark.parametrize(
    ("day", "unit", "stopped"),
    [(11, "SOA", "units"), (13, "SOB", "ballots"), (15, "SOC", "pledges")],
)
def test_the_others_record_while_one_service_is_stopped(
    played: tuple[Sandbox, ScenarioPlayer], day: int, unit: str, stopped: str
) -> None:
    box, player = played
    box.system.kill(stopped)
    events = says(unit)
    late = events.pop(stopped)
    for minute, (publisher, type_, data) in enumerate(events.values()):
        reply = say(player, publisher, type_, data, f"2023-03-{day}T09:0{minute}:00+07:00")
        assert reply.outcome == "recorded", reply.document

    publisher, type_, data = late
    line = player.scenario.lines[-1]
    moment = parse_rfc3339(f"2023-03-{day + 1}T09:00:00+07:00")
    source = player._publishers[publisher]
    jws = source.sign(type_, line.subject, data, time=moment)
    waiting = player.door.send(jws, arrival=moment, wait=1)
    assert waiting.status == 202

    box.system.start(stopped)
    assert judged(player.door, jws, moment).outcome == "recorded"
    source.entered(type_, jws)
    player.wait_until_caught_up()
    assert box.outcome()["fingerprints_equal"]
