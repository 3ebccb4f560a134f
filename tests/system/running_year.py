"""The year of three units on the real services, for a test that sends some of its events itself."""

from contextlib import closing, contextmanager
from dataclasses import replace
from datetime import datetime

from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import read_snapshot
from services.tools.demo.format import read_scenario
from tests.support.paths import THREE
from tests.support.played import with_lines
from tests.system.services_on import services_on
from thidua.client.door_client import DoorClient

CYCLE = "BNV/KHOI-3/2023"
NEXT_CYCLE = "BNV/KHOI-3/2024"


class Year:
    """A scenario's year, in which the test sends some of the events itself."""

    def __init__(self, player, engine):
        self.player = player
        self.engine = engine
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

    def read_models(self):
        """Open a snapshot of what ``reporting`` has projected."""
        return read_snapshot(self.engine)


@contextmanager
def running_year(redis_url, folder):
    """Start the door and the four services, and yield their :class:`Year`."""
    engine = open_engine(f"sqlite:///{folder}/read-models.sqlite3")
    try:
        with (
            services_on(redis_url, str(engine.url), read_scenario(THREE), folder) as sandbox,
            closing(DoorClient(sandbox.system.url("door"))) as door,
        ):
            yield Year(sandbox.create_player(door), engine)
    finally:
        engine.dispose()
