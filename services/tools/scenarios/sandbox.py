"""A whole sandbox on this machine: founded for a scenario, every process running, ready to be played."""

from __future__ import annotations

import asyncio
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from shutil import copy
from typing import TYPE_CHECKING, Any, Final

import httpx

from services.ballots.domain import JUDGE as BALLOTS
from services.pledges.domain import JUDGE as PLEDGES
from services.reporting.temporary_rebuilds import fingerprints_of_log
from services.tools.operations.init import found, plan
from services.tools.scenarios.forwarder import one_site
from services.tools.scenarios.player import Player, first_moment
from services.tools.scenarios.processes import System
from services.tools.scenarios.secret_ballots import Desk, questions_of
from services.units.domain import JUDGE as UNITS
from thidua.audit.rejudging import Rejudged, Rejudging
from thidua.client.door_client import DoorClient
from thidua.contracts import SERVICES
from thidua.errors import ThiduaError
from thidua.log import Entry, Names
from thidua.log.redis_log import RedisLog
from thidua.service.embedded_redis import RedisServer
from thidua.service.stream_reader import new_client

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from pathlib import Path

    from services.tools.scenarios.format import Scenario
    from thidua.deciding.genesis import Founding

JUDGES: Final = (UNITS, BALLOTS, PLEDGES)
PAGE: Final = 1000


class NothingShownError(ThiduaError):
    """The process of the pages does not say what it is asked for."""

    def __init__(self, path: str, error: Exception) -> None:
        super().__init__(f"trang xem không trả lời / the pages do not answer: {path}: {error}")

    def diagnostics(self) -> str:
        """Say where the reason stands."""
        return "Lý do ở cuối reporting.log. / The end of reporting.log says why."


@dataclass(slots=True)
class Sandbox:
    """A running system and the scenario it was founded for."""

    scenario: Scenario
    system: System
    founding: Founding
    site: str = ""
    """The one address for people; empty where none was asked for."""

    def play(self, on_progress: Callable[[int, int, str], None] = lambda *_: None) -> None:
        """Play the whole scenario through the door."""
        door = DoorClient(self.system.url("door"))
        try:
            self.player(door, on_progress).play()
        finally:
            door.close()

    def player(
        self, door: DoorClient, on_progress: Callable[[int, int, str], None] = lambda *_: None
    ) -> Player:
        """A player of the scenario through *door*."""
        player = Player(
            self.scenario, door, self.founding.root, self.founding.root_kid, on_progress
        )
        player.keys = self.system.folder / "keys"

        def look(cycle: str, ballot: str) -> dict[str, Any]:
            player.settle((*SERVICES, "projector"))
            return self.set_up(cycle, ballot)

        player.words = Desk(look, questions_of(self.scenario)).words
        return player

    def set_up(self, cycle: str, ballot: str) -> dict[str, Any]:
        """A secret ballot as the reporting API tells it; every service has followed when it is asked."""
        told = self._shown(f"/v1/cycles/{cycle}/ballots/{ballot}/election")
        return dict(told["data"])

    def outcome(self, cycle: str = "") -> dict[str, Any]:
        """
        What the reporting API says of *cycle*, else of the scenario's first.

        ``fingerprints_equal``: the read models built anew from the log are those that are served;
        ``verified``: every entry is signed and follows by the judges from what stands before it.
        """
        outcome = self._shown("/v1/outcome", cycle=cycle or self.scenario.cycle)
        served = self._shown("/v1/fingerprints")["fingerprints"]
        entries = self.entries()
        rejudged = self.rejudge(entries)
        outcome["fingerprints_equal"] = fingerprints_of_log(entries) == served
        outcome["verified"] = rejudged.signatures == len(entries) - rejudged.said
        outcome["sandbox"] = self.founding.is_sandbox
        return outcome

    def _shown(self, path: str, **asked: str) -> dict[str, Any]:
        """An answer of the reporting API; raises ``NothingShownError`` when it gives none."""
        try:
            answer = httpx.get(self.system.url("reporting") + path, params=asked, timeout=60)
            return dict(answer.raise_for_status().json())
        except httpx.HTTPError as error:
            raise NothingShownError(path, error) from error

    def rejudge(self, entries: list[Entry]) -> Rejudged:
        """Judge the log again; raises ``NotFollowingError`` at the first entry that does not follow."""
        root = self.founding.root.verifying_key.spki
        return Rejudging(JUDGES, origin=self.founding.origin, root_spki=root).run(entries)

    def entries(self) -> list[Entry]:
        """The whole log."""
        return asyncio.run(_entries(self.system.redis_url))


@contextmanager
def sandbox(
    scenario: Scenario,
    folder: Path,
    *,
    port: int | None = None,
    database_url: str | None = None,
    say: Callable[[str], None] = lambda _text: None,
) -> Iterator[Sandbox]:
    """
    Found a log for *scenario* on an embedded Valkey, start every process, and stop all of it in the end.

    With a *port* (0: any that is free) pages, voting page and door are also reached there, as one site. *say* is
    told what is being done.
    """
    say("Khởi động kho dữ liệu, lập sổ / starting the store, founding the log")
    founding = founded(scenario, folder)
    valkey = RedisServer(folder / "valkey")
    valkey.start()
    environment = {
        "THIDUA_ORIGIN": founding.origin,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_ROOT_SPKI": founding.root.verifying_key.spki,
        "THIDUA_DATABASE_URL": database_url or f"sqlite:///{folder / 'reporting.sqlite3'}",
        "THIDUA_EVIDENCE_FOLDER": str(folder / "evidence"),
    }
    system = System(folder, environment, valkey, say=say)
    with system, nullcontext("") if port is None else one_site(port, system.address) as site:
        asyncio.run(found(founding, valkey.url))
        system.start()
        yield Sandbox(scenario, system, founding, site)


def founded(scenario: Scenario, folder: Path) -> Founding:
    """
    What a log for *scenario* is founded with; its keys are under ``folder/keys``.

    The authority's stands there under its code too, as those of the units do: whoever tries its desk looks for it so.
    """
    setup = scenario.setup
    founding = plan(
        folder,
        origin=setup.origin,
        authority=setup.authority.code,
        name_vi=setup.authority.name_vi,
        name_en=setup.authority.name_en,
        rx_ms=first_moment(scenario),
    )
    keys = folder / "keys"
    copy(keys / "root.pem", keys / f"{setup.authority.code}.pem")
    return founding


async def _entries(redis_url: str) -> list[Entry]:
    client = new_client(redis_url)
    try:
        log = RedisLog(client, Names())
        entries: list[Entry] = []
        while page := await log.read(len(entries), PAGE):
            entries += page
        return entries
    finally:
        await client.aclose()
