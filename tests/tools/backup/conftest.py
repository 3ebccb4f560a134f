from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

import pytest

from services.tools.scenarios.sandbox import sandbox
from tests.door.evidence.files import pdf
from tests.system.test_independence import until
from tests.tools.backup.houses import House, at_rest, house_of
from thidua.client.door_client import DoorClient
from thidua.client.uploads import EvidenceClient
from thidua.testing.waiting import PATIENCE

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from services.tools.scenarios.player import Player

CYCLE = "BNV/KHOI-3/2023"
BACKUPS = 6


@dataclass(frozen=True)
class Played:
    """A house whose year was played while backups were made; those backups in order, and the last with its keys."""

    house: House
    during: list[Path]
    last: Path
    keys: Path
    player: Player


@pytest.fixture(scope="session")
def played(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Played]:
    """A year up to its pledge, backed up again and again while it is written, and once more when all is at rest."""
    folder = tmp_path_factory.mktemp("operators")
    (folder / "system").mkdir()
    with sandbox(until("thidua.pledges.pledge-signed.v1"), folder / "system") as box:
        house = house_of(box, folder / "home")
        door = DoorClient(box.system.url("door"))
        during = Backups(house, folder / "backups", len(box.scenario.lines))
        player = box.player(door, during.meet)
        during.make_while(player)
        _a_file_stored(house, player, folder)
        at_rest(door)
        last, keys = folder / "backups" / "last", folder / "keys"
        done = house.backup(last, "--keys", str(keys))
        assert done.exit_code == 0, done.output
        yield Played(house, during.made, last, keys, player)
        door.close()


@dataclass
class Backups:
    """Backups made while a year of so many *lines* is played, each begun when the player has come further."""

    house: House
    folder: Path
    lines: int
    made: list[Path] = field(default_factory=list)
    _both: threading.Barrier = field(default_factory=lambda: threading.Barrier(2))

    def meet(self, done: int, _all: int, _what: str) -> None:
        """The player waits at some lines for the next backup to begin, and goes on beside it."""
        if done in {self.lines * number // BACKUPS for number in range(1, BACKUPS)}:
            self._both.wait(PATIENCE)

    def make_while(self, player: Player) -> None:
        """Play the year, and make the backups; the first before anything is said."""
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


def _a_file_stored(house: House, player: Player, folder: Path) -> None:
    member = player._publishers["SOA"]
    path = folder / "bao-cao.pdf"
    path.write_bytes(pdf(1000))
    url, origin = house.box.system.url("door"), house.box.founding.origin
    client = EvidenceClient(url, origin, member.kid, member.key)
    told = client.put(path, unit="SOA", subject=CYCLE)
    assert told["state"] == "recorded", told
