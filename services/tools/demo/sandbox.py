"""A complete local system with a sandbox log, initialised for a scenario and ready to play it."""

import asyncio
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from pathlib import Path
from shutil import copy
from typing import Any, Final

import httpx
lazy from starlette.types import ASGIApp

from services.ballots.domain import JUDGE as BALLOTS
from services.common.access.mode import ACCESS
from services.pledges.domain import JUDGE as PLEDGES
from services.reporting.engine.database import sqlite_url
from services.reporting.projector.temporary_rebuilds import fingerprints_of_log
from services.tools.demo.log_reading import read_entries
from services.tools.demo.player import ScenarioPlayer, first_arrival_ms
from services.tools.demo.secret_ballots import (
    SimulatedVotingClients,
    voting_questions_by_topic,
)
from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from services.tools.installation.runtime.processes import System
from services.tools.installation.runtime.proxy import serve_proxy
from services.units.domain import JUDGE as UNITS
from thidua.audit.rejudging import Rejudged, Rejudging
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import DoorClient, Publisher
from thidua.contracts import SERVICES
from thidua.errors import ThiduaError
from thidua.language import both, concat
from thidua_server.service.embedded_redis import RedisServer
lazy from services.tools.demo.format import Scenario
lazy from thidua.deciding.genesis import Founding
lazy from thidua.log import Entry

_FINGERPRINT_SECONDS = 60
JUDGES: Final = (UNITS, BALLOTS, PLEDGES)


class ReportingRequestError(ThiduaError):
    """A request to the reporting API failed."""

    def __init__(self, path: str, error: Exception) -> None:
        super().__init__(
            concat(both("trang xem không trả lời", "the pages do not answer"), f": {path}: ", error)
        )

    def diagnostics(self) -> str:
        """Return a pointer to the log file that contains the cause."""
        return both("Lý do ở cuối reporting.log.", "See the end of reporting.log for the cause.")


@dataclass(slots=True)
class Sandbox:
    """A running system and the scenario for which its log was initialised."""

    scenario: Scenario
    system: System
    founding: Founding
    site: str = ""
    """The site's URL, or an empty string if no port was requested."""

    @property
    def root_publisher(self) -> Publisher:
        """A publisher with the log's root key, which the tools use to sign in to a members-only sandbox."""
        founding = self.founding
        source = f"/authorities/{founding.authority}"
        return Publisher(founding.origin, source, founding.root_kid, founding.root)

    def play(self, on_progress: Callable[[int, int, str], None] = lambda *_: None) -> None:
        """Submit all of the scenario's events through the door."""
        door = DoorClient(self.system.url("door"))
        try:
            self.create_player(door, on_progress).play()
        finally:
            door.close()

    def create_player(
        self, door: DoorClient, on_progress: Callable[[int, int, str], None] = lambda *_: None
    ) -> ScenarioPlayer:
        """Return a player that submits the scenario's events through the given client of the door."""
        player = ScenarioPlayer(
            self.scenario, door, self.founding.root, self.founding.root_kid, on_progress
        )
        door.sign_in(self.root_publisher)
        player.keys = self.system.folder / "keys"

        def fetch_setup(cycle: str, ballot: str) -> dict[str, Any]:
            player.wait_until_caught_up((*SERVICES, "projector"))
            return self.fetch_election_setup(cycle, ballot)

        player.words = SimulatedVotingClients(
            fetch_setup, voting_questions_by_topic(self.scenario)
        ).event_data_for_line
        return player

    def fetch_election_setup(self, cycle: str, ballot: str) -> dict[str, Any]:
        """Fetch a secret ballot's election set-up from the reporting API; the services must have caught up first."""
        response = self.read(f"/v1/cycles/{cycle}/ballots/{ballot}/election")
        return dict(response["data"])

    def outcome(self, cycle: str = "") -> dict[str, Any]:
        """
        Return the results of a cycle (a cluster's year) from the reporting API, together with two integrity checks.

        The default is the scenario's first cycle. In the result, ``fingerprints_equal`` is true if read
        models rebuilt from the log match those being served. ``verified`` is true if every entry is signed
        and replaying the log gives the same decisions.
        """
        outcome = self.read("/v1/outcome", cycle=cycle or self.scenario.first_cycle)
        entries = self.entries()
        served = self._served_fingerprints(len(entries))
        rejudged = self.replay_decisions(entries)
        outcome["fingerprints_equal"] = fingerprints_of_log(entries) == served
        outcome["verified"] = rejudged.signatures == len(entries) - rejudged.said
        outcome["sandbox"] = self.founding.is_sandbox
        return outcome

    def _served_fingerprints(self, position: int) -> dict[str, str]:
        """Return the site's fingerprints at *position*. A busy machine repeats those of an earlier one for a while."""
        deadline = time.monotonic() + _FINGERPRINT_SECONDS
        while True:
            served = self.read("/v1/fingerprints")
            if served["position"] >= position or time.monotonic() > deadline:
                return dict(served["fingerprints"])
            time.sleep(0.1)

    def read(self, path: str, **params: str) -> dict[str, Any]:
        """Return a JSON response of the reporting API; raise ``ReportingRequestError`` if the request fails."""
        try:
            url, auth = (
                self.system.url("reporting") + path,
                ClientProof(access=self.root_publisher.session).auth,
            )
            answer = httpx.get(url, params=params, timeout=60, auth=auth, trust_env=False)
            return dict(answer.raise_for_status().json())
        except httpx.HTTPError as error:
            raise ReportingRequestError(path, error) from error

    def replay_decisions(self, entries: list[Entry]) -> Rejudged:
        """Replay the log through the decision rules. Raise ``NotFollowingError`` at the first decision that differs."""
        root = self.founding.root.verifying_key.spki
        return Rejudging(JUDGES, origin=self.founding.origin, root_spki=root).run(entries)

    def entries(self, after: int = 0) -> list[Entry]:
        """Return the log's entries after a position; by default, all of them."""
        return asyncio.run(read_entries(self.system.redis_url, after))


@contextmanager
def sandbox(
    scenario: Scenario,
    folder: Path,
    *,
    port: int | None = None,
    database_url: str | None = None,
    say: Callable[[str], None] = lambda _text: None,
    settings: Mapping[str, str] | None = None,
    server: RedisServer | None = None,
    wrap: Callable[[ASGIApp], ASGIApp] | None = None,
) -> Iterator[Sandbox]:
    """
    Run a complete local system with a new test log for a scenario, and stop it on exit.

    The log is stored in *server*, by default a new one without a password. If *port* is given (0 for any free
    port), the web pages and the door are also served on that port as one site, to which *wrap* adds middleware. The callback *say*
    receives progress messages, and *settings* are further environment variables for the processes.
    """
    say(both("Khởi động kho dữ liệu, lập sổ", "starting the store, initialising the log"))
    founding = plan_sandbox_log(scenario, folder)
    valkey = server or RedisServer(folder / "valkey")
    valkey.start()
    environment = {
        "THIDUA_ORIGIN": founding.origin,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_ROOT_SPKI": founding.root.verifying_key.spki,
        "THIDUA_DATABASE_URL": database_url or sqlite_url(folder / "reporting.sqlite3"),
        "THIDUA_EVIDENCE_FOLDER": str(folder / "evidence"),
        **(settings or {}),
    }
    # Its data is invented, and is there to be looked at.
    system = System(folder, environment, valkey, say=say, fallbacks={ACCESS: "public"})
    with (
        system,
        nullcontext("")
        if port is None
        else serve_proxy(port, system.upstream_url, wrap=wrap) as site,
    ):
        asyncio.run(write_genesis_entries(founding, valkey.url))
        system.start()
        yield Sandbox(scenario, system, founding, site)


def plan_sandbox_log(scenario: Scenario, folder: Path) -> Founding:
    """
    Return the parameters for initialising the log of *scenario*, creating the keys in ``folder/keys``.

    The root key is also copied to a file named after the authority's code. The units' key files are named in
    the same way, so users of the web workspace can find it.
    """
    setup = scenario.setup
    founding = plan_new_log(
        folder,
        origin=setup.origin,
        authority=setup.authority.code,
        name_vi=setup.authority.name_vi,
        name_en=setup.authority.name_en,
        rx_ms=first_arrival_ms(scenario),
    )
    keys = folder / "keys"
    copy(keys / "root.pem", keys / f"{setup.authority.code}.pem")
    return replace(founding, judges=setup.judge_version or founding.judges)
