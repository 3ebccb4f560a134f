"""
The four main events, from a publisher to the read models. Start reading the code here.

The door, ``units``, ``ballots``, ``pledges`` and ``reporting`` run as the processes of an installation do, on a Redis
that testcontainers starts if there is a Docker engine. The log is a sandbox, in which an event's time is its
arrival. A scenario supplies the rest of the year: three units, their keys, a rulebook and a conference.
"""

from contextlib import closing
from dataclasses import replace
from datetime import datetime

import pytest

from services.reporting.database import open_engine
from services.reporting.projections.officers.officers import read_officers
from services.reporting.projections.pledge.pledge_queries import find_pledge
from services.reporting.projections.reports.report_queries import submitted_reports
from services.reporting.projections.voting.ballot_queries import list_ballots
from services.reporting.snapshot import read_snapshot
from services.tools.scenarios.format import read_scenario
from tests.support.paths import THREE
from tests.support.played import with_lines
from tests.system.services_on import services_on
from thidua.client.door_client import DoorClient
from thidua.events import PledgeSigned, ReportSubmitted, VoteCast

CYCLE = "BNV/KHOI-3/2023"
NEXT_CYCLE = "BNV/KHOI-3/2024"


class Year:
    """A scenario's year, in which the test sends some of the events itself."""

    def __init__(self, player):
        self.player = player
        self.unplayed = list(player.scenario.lines)

    def publish(self, unit, data, at):
        """Play the year up to the local time *at*. Then sign *data* with the unit's key, and post it to the door."""
        time = self.play_until(at)
        publisher = self.player._publishers[unit]
        jws = publisher.sign(
            data.TYPE, CYCLE, data.model_dump(mode="json", exclude_unset=True), time=time
        )
        receipt = self.player.door.send(jws, arrival=time)
        assert receipt.outcome == "recorded", receipt.document
        publisher.entered(data.TYPE, jws)

    def play_until(self, at):
        """Send the scenario's lines before *at*, leave out its line at that time, and wait for all services."""
        time = datetime.fromisoformat(f"{at}+07:00")
        earlier = [line for line in self.unplayed if line.arrival_time < time]
        self.unplayed = [line for line in self.unplayed if line.arrival_time > time]
        replace(self.player, scenario=with_lines(self.player.scenario, earlier)).play()
        return time


@pytest.fixture
def engine(tmp_path):
    engine = open_engine(f"sqlite:///{tmp_path}/read-models.sqlite3")
    yield engine
    engine.dispose()


@pytest.fixture
def year(redis_url, engine, tmp_path):
    with (
        services_on(redis_url, str(engine.url), read_scenario(THREE), tmp_path) as sandbox,
        closing(DoorClient(sandbox.system.url("door"))) as door,
    ):
        yield Year(sandbox.create_player(door))


@pytest.mark.everyday
def test_the_four_events_pass_through_the_services_into_the_read_models(year, engine):
    # Decided by pledges.
    signature = PledgeSigned(unit="SOA", version=1, signer_role="Phó Giám đốc")
    year.publish("SOA", signature, at="2023-03-10 09:00:00")

    # Decided by units.
    report = ReportSubmitted(unit="SOA", kind="yearly", summary="Báo cáo năm 2023")
    year.publish("SOA", report, at="2023-11-10 08:00:00")

    # Decided by ballots. Nobody publishes "chair elected": ballots appends it when the ballot closes.
    for_soc = VoteCast(ballot="b-chair", marks={"SOC": "yes"})
    for_sob = VoteCast(ballot="b-chair", marks={"SOB": "yes"})
    year.publish("SOA", for_sob, at="2023-12-15 09:26:00")
    year.publish("SOB", for_soc, at="2023-12-15 09:26:01")
    year.publish("SOC", for_sob, at="2023-12-15 09:26:02")
    year.play_until("2023-12-15 09:36:00")

    # Projected by reporting.
    with read_snapshot(engine) as read:
        [signed] = [one for one in find_pledge(read, CYCLE).signatures if one.unit == "SOA"]
        assert signed.signer_role == "Phó Giám đốc"

        [submitted] = submitted_reports(read, CYCLE, "SOA")
        assert submitted["summary"] == "Báo cáo năm 2023"

        [ballot] = [one for one in list_ballots(read, CYCLE) if one.ballot == "b-chair"]
        assert ballot.votes == {"SOB": 2, "SOC": 1}

        [chair] = read_officers(read, NEXT_CYCLE).holders("chair")
        assert chair.unit == "SOB"
