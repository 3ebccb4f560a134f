"""The benchmark of the wall-clock time that a voter waits for the verdict on a secret vote, with real processes."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from pathlib import Path
from secrets import randbelow
from typing import Any, Final

from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import sandbox
from services.tools.demo.voters import SimulatedTrustees, Voters
from tests.ballots.secret_ballots.phieu_kin import draft
from tests.ballots.year_2020 import UNITS
from tests.bench.voting import ANSWERED_MS
from tests.support.paths import SEED
from thidua.client.door_client import DoorClient
from thidua.contracts import ballots as b
from thidua.voting.election import read_election
lazy from services.tools.demo.player import ScenarioPlayer
lazy from tests.bench.figures import Report
lazy from thidua.contracts import EventData

CYCLE: Final = "BVHTTDL/BGPB/2020"
MORNING: Final = datetime.fromisoformat("2020-11-21T08:50:00+07:00")
NOMINEES: Final = ("SLA", "HGI", "DBN", "CBG")
"""Four nominees, each marked yes, no or blank, which makes twelve encrypted choices per vote."""
VOTES_EACH: Final = 3


def answered(report: Report, folder: Path) -> None:
    """Measure the time from posting a secret vote to receiving the response that it was recorded."""
    full_scenario = read_scenario(SEED)
    until = next(
        at for at, line in enumerate(full_scenario.lines) if line.type == b.BallotOpened.TYPE
    )
    scenario = replace(
        full_scenario, lines=full_scenario.lines[:until], numbers=full_scenario.numbers[:until]
    )
    with sandbox(scenario, folder) as box, closing(DoorClient(box.system.url("door"))) as door:
        player = box.create_player(door)
        player.play()
        took = list(
            _time_votes(_Conference(player), lambda name: box.fetch_election_setup(CYCLE, name))
        )
    name = f"a secret vote of {3 * len(NOMINEES)} choices, posted to judged"
    report.add(name, "ms", [seconds * 1e3 for seconds in took], at_most=ANSWERED_MS)


@dataclass
class _Conference:
    player: ScenarioPlayer
    now: datetime = MORNING

    def publish(self, source: str, data: EventData) -> float:
        """Publish an event one second after the previous one and return the door's response time in seconds."""
        self.now += timedelta(seconds=1)
        signer = self.player._publishers[source.rsplit("/", 1)[-1]]
        jws = signer.sign(data.TYPE, CYCLE, data.model_dump(mode="json"), time=self.now)
        self.player.wait_until_caught_up()
        started = time.perf_counter()
        reply = self.player.door.send(jws, arrival=self.now)
        took = time.perf_counter() - started
        if reply.outcome != "recorded":
            raise AssertionError(reply.document)
        signer.entered(data.TYPE, jws)
        return took


def _time_votes(
    conference: _Conference, set_up: Callable[[str], dict[str, Any]]
) -> Iterator[float]:
    drafted = draft("bang-khen-bo", *NOMINEES, form="each", conference="tong-ket-2020")
    trustees, voters = (
        SimulatedTrustees(drafted, randbelow),
        Voters(drafted.ballot, drafted.uuid, randbelow),
    )
    conference.publish("LCH", drafted)
    for message in trustees.key_generation_events():
        conference.publish(trustees.trustee_source_uri(message.owner), message)
    conference.player.wait_until_caught_up()
    election = read_election(set_up(drafted.ballot)["election"])
    for seat in trustees.seats:
        passed = trustees.prove_test_decryption(
            drafted.ballot, election.uuid, election.fingerprint, seat.owner
        )
        conference.publish(seat.source, passed)
    for unit in UNITS:
        conference.publish(unit, voters.register(unit))
    names = ("ballot", "conference", "about", "nominees", "for_year")
    opening = {name: getattr(drafted, name) for name in names}
    opening |= {"mode": "secret", "closes": conference.now + timedelta(hours=1)}
    conference.publish("LCH", b.BallotOpened.model_validate(opening))
    choices = [(0, 1, 0)] * len(NOMINEES)
    for _ in range(VOTES_EACH):
        for unit in UNITS:
            yield conference.publish(unit, voters.vote(unit, election, choices))
