"""A secret ballot environment of real processes, in which services and two trustees are killed at chosen stages."""

import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Final, override
lazy import random

from services.archive.store import SealedLog
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import Sandbox, sandbox
from tests.ballots.clients.house import UNTIL
from tests.ballots.clients.people import CommandResult, Person
from tests.ballots.clients.town import CYCLE, VotingEnvironment, done, move_in, recorded_data
from tests.ballots.kills.postbox import Postbox, answered
from tests.support.paths import THREE
from tests.support.waiting import PATIENCE, wait_until
from thidua.client.door_client import DoorClient, DoorUnreachableError
from thidua.clock import format_instant
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts.units import ClockAdvanced
from thidua.signing import Algorithm
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy

"""The seconds allowed for recovery after an injected failure."""
PAUSE: Final = threading.Event()
"""An event that is never set, so waiting on it only lets time pass."""
KEPT: Final = "outbox flush"
"""The text that a command prints when its event has not been delivered yet."""
UNSENT: Final = 7
ROUNDS: Final = 9
"""The rounds that five trustees need for key generation when two of them need two attempts per message."""
COMMAND: Final = "from thidua.cli.app import main; main()"
SECRETLY: Final = ("init", "drill", "decrypt")
SPARED: Final = "van-phong"
"""The authority's office whose commands are never killed, so that only one trustee per group is."""
LAST: Final = 4
"""The number of trustee messages that precede the last of the five trustees' messages."""


class RealHouse:
    """An adapter that gives a sandbox's real processes the interface of the in-process test server."""

    def __init__(self, box: Sandbox, postbox: Postbox, policy: Policy) -> None:
        self.box, self.postbox, self.policy = box, postbox, policy
        self.origin = box.founding.origin
        self.archive = SealedLog(box.system.folder / "archive")
        self._door = DoorClient(box.system.url("door"))

    @property
    def now(self) -> datetime:
        """The arrival time of the latest event."""
        return self.postbox.now

    @property
    def raw(self) -> list[bytes]:
        """The raw log entries."""
        return [entry.raw for entry in self.box.entries()]

    def calm(self) -> None:
        """Wait until every process has caught up with the log and the log is sealed."""
        last: list[object] = []

        def is_calm() -> bool:
            try:
                status = self._door.status()
            except DoorUnreachableError as error:
                last[:] = [error]
                return False
            last[:] = [status]
            return bool(status.get("quiet")) and status.get("gate") == "open"

        wait_until(is_calm, lambda: f"calm: {last[0]}")

    def close(self) -> None:
        """Close the door client."""
        self._door.close()


@dataclass
class Steady(Person):
    """A user who waits for the system to recover and retries a command whose event was not delivered."""

    house: RealHouse

    @override
    def run(self, *words: str, keyboard: str = "") -> CommandResult:
        self.house.calm()
        result = super().run(*words, keyboard=keyboard)
        sends = words[:2] in (("ballot", "cast"), ("event", "send"))
        deadline = time.monotonic() + PATIENCE
        kept = KEPT in result.err
        while kept and time.monotonic() < deadline:
            self.house.calm()
            if sends:
                sent = super().run("outbox", "flush")
                result, kept = replace(result, code=sent.code, err=sent.err), sent.code == UNSENT
            else:
                result = super().run(*words, keyboard=keyboard)
                kept = KEPT in result.err
        return result


@dataclass
class Mortal(Steady):
    """A user whose trustee commands are killed while their event is in flight and then run again."""

    mortal: tuple[str, ...] = SECRETLY
    deaths: int = 0

    @override
    def run(self, *words: str, keyboard: str = "") -> CommandResult:
        if words[0] == "trustee" and words[1] in self.mortal and SPARED not in words:
            self._die(words)
        return super().run(*words, keyboard=keyboard)

    def _die(self, words: tuple[str, ...]) -> None:
        """Run the command in a subprocess for the proxy to kill; a command that sends no event exits normally."""
        self.house.calm()
        environment = {**os.environ, "XDG_CONFIG_HOME": str(self.folder / "none")}
        process = subprocess.Popen(
            [sys.executable, "-c", COMMAND, *words],
            cwd=self.folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        self.house.postbox.client = process
        self.deaths += process.wait(PATIENCE) < 0
        self.house.postbox.client = None


@dataclass
class Siege(VotingEnvironment):
    """A secret ballot environment with injected failures."""

    house: RealHouse

    @override
    def make_keys(self) -> None:
        """Run all rounds of key generation; a trustee killed after publishing just waits for the others."""
        self.publish_event("SOA", "election-drafted", self.draft)
        for _round in range(ROUNDS):
            for person, office in self.trustees():
                result = person.secretly("trustee", "init", CYCLE, self.ballot, *office)
                assert result.code in (0, UNSENT), result
            if self.ballot in [one.ballot for one in recorded_data(self, s.ElectionFixed)]:
                return
        raise AssertionError(result)

    def pass_to(self, moment: datetime) -> None:
        """Advance the sandbox's clock to just after *moment*, as the authority."""
        self.house.postbox.now = max(self.house.now, moment)
        data = {"to": format_instant(self.house.now + timedelta(seconds=1))}
        event = {"type": ClockAdvanced.TYPE, "subject": "BNV", "data": data}
        done(self.people["BNV"].send(event))
        self.house.calm()

    @override
    def close(self) -> None:
        assert self.closes is not None
        self.pass_to(self.closes)

    def lose(self, *names: str) -> None:
        """Simulate the permanent loss of the named trustees' (``SOC:5``) key folders."""
        for name in names:
            who, _, owner = name.partition(":")
            kept = Path("custody", self.draft["uuid"], f"trustee-{owner}")
            (self.people[who].folder / kept).rename(self.folder / f"lost-{self.ballot}-{owner}")

    def destroy(self, owners: dict[str, tuple[str, ...]]) -> None:
        """Destroy the remaining key shares."""
        for name, office in owners.items():
            words = ("trustee", "destroy", CYCLE, self.ballot, "--confirm", self.ballot, *office)
            done(self.people[name].run(*words))


def blows(
    box: Sandbox, chance: random.Random, stages: frozenset[str], most: int
) -> dict[str, list[Callable[[], None] | None]]:
    """Return the failures to inject for the first *most* events of each type in *stages*."""

    def service() -> None:
        PAUSE.wait(chance.uniform(0, 0.03))
        box.system.kill("ballots")
        box.system.launch("ballots")

    def store() -> None:
        PAUSE.wait(chance.uniform(0, 0.03))
        box.system.valkey.kill()
        box.system.valkey.start()

    def both() -> None:
        PAUSE.wait(chance.uniform(0, 0.03))
        box.system.kill("ballots")
        box.system.valkey.kill()
        box.system.valkey.start()
        box.system.launch("ballots")

    until_last: list[Callable[[], None] | None] = [service, store, *[None] * (LAST - 2)]
    every: Mapping[type, list[Callable[[], None] | None]] = {
        s.ElectionDrafted: [both],
        s.TrusteeCommitted: [service, store],
        s.TrusteePublished: [store, service],
        s.TrusteeSharesSealed: [service, store],
        s.TrusteeKeyConfirmed: [*until_last, both],
        s.TrusteeDrillPassed: [service, store],
        s.CredentialRegistered: [store, service],
        b.BallotOpened: [both],
        s.SecretVoteCast: [service, store, None, both],
        ClockAdvanced: [both],
        s.PartiallyDecrypted: [service, store, both],
        b.BallotVoided: [both],
        b.MinutesIssued: [both],
        s.KeyShareDestroyed: [service, store],
    }
    return {kind.TYPE: what[:most] for kind, what in every.items() if kind.TYPE in stages}


@contextmanager
def besieged(
    folder: Path,
    chance: random.Random,
    stages: frozenset[str],
    mortal: tuple[str, ...],
    most: int = LAST + 1,
) -> Iterator[Siege]:
    """Yield the three-member year before its first ballot; one trustee per group is killed in *mortal* commands."""
    whole = read_scenario(THREE)
    ends = next(at for at, line in enumerate(whole.lines) if line.type == UNTIL)
    scenario = replace(whole, lines=whole.lines[:ends], numbers=whole.numbers[:ends])
    home = folder / "house"
    with sandbox(scenario, home) as box:
        door = DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        door.close()
        key = load_or_create_key(home / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
        policy = Policy(
            NoteSigner(box.founding.origin, key).public,
            root_spki=box.founding.root.verifying_key.spki,
        )
        now = scenario.lines[-1].arrival_time.astimezone(UTC)
        postbox = Postbox(box.system, now, blows(box, chance, stages, most))
        house = RealHouse(box, postbox, policy)
        with answered(postbox) as url:
            town = Siege(house, url, folder)

            def sits(name: str, where: Path) -> Person:
                dies = name in ("BNV", "SOA")
                return Mortal(where, house, mortal) if dies else Steady(where, house)

            move_in(town, player, sits)
            try:
                yield town
            finally:
                house.close()
