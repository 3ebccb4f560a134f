"""With any one deciding service stopped the others record over HTTP, and it catches up when it is back."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

from services.tools.scenarios.format import Scenario, read_scenario
from services.tools.scenarios.player import ScenarioPlayer
from services.tools.scenarios.sandbox import sandbox
from tests.conftest import THREE
from thidua.client.door_client import DoorClient, Reply
from thidua.clock import parse_rfc3339
from thidua.testing.waiting import judged

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.tools.scenarios.sandbox import Sandbox

pytestmark = pytest.mark.system

UNTIL_RANKING = "thidua.units.scoring-closed.v1"


def until(type_: str) -> Scenario:
    """The year of three up to and with the first line of a type."""
    whole = read_scenario(THREE)
    end = next(n for n, line in enumerate(whole.lines) if line.type == type_) + 1
    return Scenario(whole.setup, whole.lines[:end], whole.numbers[:end])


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


def says(unit: str) -> dict[str, tuple[str, str, dict[str, Any]]]:
    """By the service that judges it, an event that is recorded once for each unit."""
    conference = {"conference": f"hn-{unit.lower()}", "place": "Hà Nội"}
    return {
        "units": (unit, "thidua.units.report-submitted.v1", {"unit": unit, "kind": "half-year"}),
        "pledges": (
            unit,
            "thidua.pledges.pledge-signed.v1",
            {"unit": unit, "version": 1, "signer_role": "Giám đốc"},
        ),
        "ballots": (
            "SOA",
            "thidua.ballots.conference-convened.v1",
            {**conference, "starts": "2023-12-15T08:00:00+07:00"},
        ),
    }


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
