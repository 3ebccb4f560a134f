"""One run of the tape with faults injected at chosen moments, and the checks that follow it."""

import json
import re
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
lazy import random

import httpx
import redis

from services.reporting.engine.database import open_engine
from services.reporting.projector.fingerprint import compute_fingerprints
from services.tools.demo.player import ScenarioPlayer
from tests.faults.comparing import Difference, Year, difference, read_models
from tests.faults.tape import PATIENCE, Tape, outcome, play, system
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import NotFollowingError
from thidua.client.door_client import DoorClient, DoorUnreachableError
from thidua.refusals import Code
from thidua.signing import parse_jws
from thidua_server.service.embedded_redis import NotStartedError
lazy from services.tools.demo.sandbox import Sandbox
lazy from services.tools.installation.runtime.processes import System

ALARMS: Final = ("error", "critical")
OK: Final = 200
UNAVAILABLE: Final = 503
WATCH_SECONDS: Final = 3.0
CLOSED_WORDS: Final = re.compile(r"gate|the log ends at")
NOT_WRITING: Final = (
    b"{p0}:open",
    b"{p0}:followed",
    b"{p0}:placed",
    b"{p0}:places:",
    b"{p0}:entries:",
)


@dataclass(frozen=True, slots=True)
class Strike:
    """A fault to inject *after* seconds into sending event number *at* of the tape."""

    at: int
    after: float
    blow: Callable[[], None]


@dataclass(slots=True)
class Run:
    """
    The state of a running case: its tape, random generator, counters and findings.

    ``allowed`` names the alarms that the processes may log in this case.
    """

    tape: Tape
    folder: Path
    chance: random.Random
    strikes: int
    kills: int = 0
    allowed: frozenset[str] = frozenset()
    faults: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    @contextmanager
    def system(self, replicas: Sequence[str] = ()) -> Iterator[Sandbox]:
        """Start a separate system for this run."""
        with system(self.tape.scenario, self.tape.seed, self.folder, replicas) as box:
            yield box

    def moments(
        self, blow: Callable[[int], Callable[[], None]], most: float = 0.04
    ) -> list[Strike]:
        """Schedule the case's strikes, each at a random moment while some event is in flight."""
        ats = sorted(self.chance.randrange(len(self.tape.said)) for _ in range(self.strikes))
        return [
            Strike(at, self.chance.uniform(0, most), blow(number)) for number, at in enumerate(ats)
        ]

    def kill(self, box: Sandbox, name: str) -> None:
        """Kill a process with SIGKILL and restart it immediately."""
        ended = box.system.running[name].poll()
        if ended is not None:
            self.faults.append(f"{name} had ended by itself with {ended}")
        box.system.kill(name)
        self.kills += 1
        box.system.launch(name)


@dataclass(frozen=True, slots=True)
class Result:
    """The result of a run, compared with the fault-free year."""

    kills: int
    entries: int
    difference: Difference
    faults: tuple[str, ...]
    notes: tuple[str, ...]
    seconds: float

    @property
    def holds(self) -> bool:
        """Whether the run found no differences and no faults."""
        d = self.difference
        return not (d.lost or d.doubled or d.other or d.order or d.fingerprints or self.faults)


class Striking(threading.Thread):
    """A thread that injects the strikes in order as the player reports its progress."""

    def __init__(self, strikes: Sequence[Strike]) -> None:
        super().__init__(name="striking", daemon=True)
        self.error: BaseException | None = None
        self._strikes = strikes
        self._begun = 0
        self._at = -1
        self._moved = threading.Condition()
        self._over = threading.Event()
        self._abandoned = False

    def abandon(self) -> None:
        """Cancel the remaining strikes, because the player has given up."""
        self._abandoned = True
        self._over.set()
        self.reached(1_000_000)

    def reached(self, number: int) -> None:
        """Report that the player has reached event *number*."""
        with self._moved:
            self._at = number
            self._moved.notify_all()

    def is_behind(self, number: int) -> bool:
        """Return whether a strike that was due before event *number* has not started."""
        return any(strike.at < number for strike in self._strikes[self._begun :])

    def finish(self) -> None:
        """Inject the remaining strikes immediately and wait for them."""
        self._over.set()
        self.reached(1_000_000)
        self.join()
        if self.error is not None:
            raise self.error

    def run(self) -> None:
        try:
            for strike in self._strikes:
                with self._moved:
                    self._moved.wait_for(lambda at=strike.at: self._at >= at)  # type: ignore[misc]
                self._over.wait(strike.after)
                if self._abandoned:
                    return
                self._begun += 1
                strike.blow()
        except BaseException as error:  # noqa: BLE001 - raised again by finish()
            self.error = error


def under(run: Run, box: Sandbox, strikes: Sequence[Strike]) -> Result:
    """Play the tape while injecting *strikes*, and return the result."""
    began = time.monotonic()
    striking = Striking(strikes)
    striking.start()
    try:
        play(box, run.tape.said, striking.reached)
    finally:
        striking.finish()
    settled(box)
    found = _check_final_state(run, box, run.tape.year())
    return Result(run.kills, *found, tuple(run.faults), tuple(run.notes), time.monotonic() - began)


def settled(box: Sandbox) -> None:
    """Wait until every process is ready and every service has read the whole log."""
    for name in box.system.running:
        if not becomes_ready(box.system, name, PATIENCE):
            raise NotStartedError(name, box.system.folder / f"{name}.log")
    door = DoorClient(box.system.url("door"))
    try:
        ScenarioPlayer(
            box.scenario, door, box.founding.root, box.founding.root_kid, patience=PATIENCE
        ).wait_until_caught_up()
    finally:
        door.close()


def readiness(system: System, name: str) -> tuple[int, str]:
    """Return the HTTP status and text of a process's readiness check; the status is 0 if it does not respond."""
    try:
        answer = httpx.get(f"{system.url(name)}/health/ready", timeout=5)
    except httpx.HTTPError as error:
        return 0, type(error).__name__
    return answer.status_code, answer.text


def becomes_ready(system: System, name: str, seconds: float) -> bool:
    """Return whether a process becomes ready within *seconds*."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if readiness(system, name)[0] == OK:
            return True
        time.sleep(0.1)
    return False


def contents(client: redis.Redis) -> dict[bytes, bytes]:
    """Return a dump of every Redis key except the gate flag, the followers' positions and the entry indexes."""
    keys = (key for key in client.scan_iter() if not key.startswith(NOT_WRITING))
    dumps = {bytes(key): client.dump(key) for key in keys}
    return {key: bytes(value) for key, value in dumps.items() if value}


def closed(run: Run, box: Sandbox, held: dict[bytes, bytes]) -> list[str]:
    """
    Check the system's behaviour after the store has lost entries, and return the problems found.

    The door must refuse events with the right code, every process must stay up and report why it is not
    ready, and the store must contain exactly *held* for ``WATCH_SECONDS``.
    """
    jws = next(one for one in reversed(run.tape.said) if parse_jws(one.jws).kid.endswith("/root"))
    system, faults = box.system, list[str]()
    door = DoorClient(system.url("door"))
    wanted = {str(Code.GATE_CLOSED), str(Code.BUSY)}
    deadline, until = time.monotonic() + PATIENCE, time.monotonic() + WATCH_SECONDS
    unreported = set(system.running)
    door_outcome = ""
    while (
        unreported or door_outcome != Code.GATE_CLOSED or time.monotonic() < until
    ) and not faults:
        with suppress(DoorUnreachableError):
            reply = door.send(jws.jws, wait=0, arrival=jws.arrival)
            door_outcome = outcome(reply)
            if door_outcome not in wanted or not reply.document.get("retryable"):
                faults.append(f"the door answers {reply.document} while the log is closed")
        for name in tuple(unreported):
            status, status_text = readiness(system, name)
            if status == UNAVAILABLE and CLOSED_WORDS.search(status_text):
                unreported.discard(name)
        faults += [
            f"{name} ended" for name, one in system.running.items() if one.poll() is not None
        ]
        with redis.Redis.from_url(system.redis_url) as client:
            if (now := contents(client)) != held:
                changed = sorted(k.decode() for k in now.keys() | held if now.get(k) != held.get(k))
                faults.append(f"written while the log is closed: {changed}")
        if time.monotonic() > deadline:
            responses = {name: readiness(system, name) for name in unreported}
            faults.append(
                f"the door says {door_outcome!r}; these do not say that the log is closed: {responses}"
            )
        time.sleep(0.1)
    door.close()
    return faults


def _check_final_state(run: Run, box: Sandbox, calm: Year) -> tuple[int, Difference]:
    entries = box.entries()
    if [entry.position for entry in entries] != list(range(1, len(entries) + 1)):
        run.faults.append("the positions are not dense")
    try:
        box.replay_decisions(entries)
    except (NotFollowingError, NotAuthenticError) as error:
        run.faults.append(f"the log does not follow: {error}")
    engine = open_engine(box.system.environment["THIDUA_DATABASE_URL"])
    try:
        served = compute_fingerprints(engine)
        shown = compute_fingerprints(engine, bound_to_log=False)
    finally:
        engine.dispose()
    anew = read_models(entries, bound_to_log=True)
    run.faults += [
        f"{name} as served is not what the log gives" for name in anew if anew[name] != served[name]
    ]
    run.faults += alarms(box.system.folder, run.allowed)
    return len(entries), difference(calm, Year.of(entries, shown))


def alarms(folder: Path, allowed: frozenset[str]) -> list[str]:
    """Return the errors in the processes' logs that the injected fault does not explain."""
    unexpected: list[str] = []
    for path in sorted(folder.glob("*.log")):
        for line in path.read_text(encoding="utf-8", errors="replace").splitlines():
            if not line.startswith("{"):
                unexpected.append(f"{path.name}: {line[:200]}")
                continue
            record = json.loads(line)
            if record.get("level") in ALARMS and record["event"] not in allowed:
                unexpected.append(f"{path.name}: {record['event']}: {str(record)[:300]}")
    return unexpected
