import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from services.tools.demo.sandbox import sandbox
from tests.door.evidence.files import pdf
from tests.support.waiting import PATIENCE
from tests.system.three_units import until
from tests.tools.backing_up.houses import CYCLE, Installation, Played, at_rest, create_installation
from thidua.client.door_client import DoorClient
from thidua.client.uploads import EvidenceClient
lazy from services.tools.demo.player import ScenarioPlayer

BACKUPS = 6


@pytest.fixture(scope="session")
def played(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Played]:
    """Provide a year played up to its pledge, backed up repeatedly while running and once more when idle."""
    folder = tmp_path_factory.mktemp("operators")
    (folder / "system").mkdir()
    with sandbox(until("thidua.pledges.pledge-signed.v1"), folder / "system") as box:
        house = create_installation(box, folder / "home")
        door = DoorClient(box.system.url("door"))
        during = Backups(house, folder / "backups", len(box.scenario.lines))
        player = box.create_player(door, during.meet)
        during.make_while(player)
        _store_evidence_file(house, player, folder)
        at_rest(door)
        last, keys = folder / "backups" / "last", folder / "keys"
        done = house.backup(last, "--plain-keys", "--same-disk", "--keys", str(keys))
        assert done.exit_code == 0, done.output
        yield Played(house, during.made, last, keys, player)
        door.close()


@dataclass
class Backups:
    """Backups taken at evenly spaced points while a scenario of *lines* lines is played."""

    house: Installation
    folder: Path
    lines: int
    made: list[Path] = field(default_factory=list)
    _both: threading.Barrier = field(default_factory=lambda: threading.Barrier(2))

    def meet(self, done: int, _all: int, _what: str) -> None:
        """Pause the player at certain lines until the next backup starts, then let both run concurrently."""
        if done in {self.lines * number // BACKUPS for number in range(1, BACKUPS)}:
            self._both.wait(PATIENCE)

    def make_while(self, player: ScenarioPlayer) -> None:
        """Play the year and take the backups, starting the first one together with the player."""
        with ThreadPoolExecutor(1) as thread:
            playing = thread.submit(player.play)
            playing.add_done_callback(lambda _: self._both.abort())
            try:
                for number in range(BACKUPS):
                    if number:
                        self._both.wait(PATIENCE)
                    self.made.append(self.folder / f"{number}")
                    done = self.house.backup(self.made[-1])
                    assert done.exit_code == 0, done.output
            except threading.BrokenBarrierError:
                playing.result()
                raise
            finally:
                self._both.abort()
            playing.result()


def _store_evidence_file(house: Installation, player: ScenarioPlayer, folder: Path) -> None:
    member = player._publishers["SOA"]
    path = folder / "bao-cao.pdf"
    path.write_bytes(pdf(1000))
    url, origin = house.box.system.url("door"), house.box.founding.origin
    client = EvidenceClient(url, origin, member.kid, member.key)
    result = client.put(path, unit="SOA", subject=CYCLE)
    assert result["state"] == "recorded", result
