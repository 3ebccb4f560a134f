"""The fault cases: what is done to the processes and the store while the year is played."""

import base64
import json
import random
import shutil
import signal
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

import httpx
import redis

from services.tools.installation.runtime.processes import ALL, System
from tests.faults.running import (
    Result,
    Run,
    Strike,
    becomes_ready,
    closed,
    contents,
    readiness,
    under,
)
from thidua_server.service.http_server import STOP_SECONDS
lazy from services.tools.demo.sandbox import Sandbox
lazy from tests.faults.tape import Tape

LATE_SECONDS: Final = 1.0
"""The allowance for a busy machine's delay in noticing that a process has exited."""
GIVE_UP_SECONDS: Final = 60.0
REPLICAS: Final = tuple(f"{name}@2" for name in ALL)
CLOSED: Final = frozenset({"gate_stays_closed", "follower_halted"})
"""The alarms that processes log when the log is shorter than what they have already read."""
HARMED: Final = ("500", "502", "503", "504")
UNFIT_SHARE: Final = 0.1
FEED_SECONDS: Final = 0.05
FEED_MOST: Final = 25
PAUSE: Final = threading.Event()
"""An event that is never set; waiting on it is a timed pause."""


@dataclass(frozen=True, slots=True)
class Case:
    """A fault case, with its number of strikes in the short run (0 skips it) and in the long run."""

    what: str
    run: Callable[[Run], Result]
    short: int
    long: int


def killed(run: Run) -> Result:
    """Kill every process repeatedly while events are in flight, and sometimes while it is starting."""
    with run.system() as box:
        return under(run, box, _kills(run, box, ALL))


def replicas(run: Run) -> Result:
    """Run two replicas of every process, alternate between the doors, and kill replicas at random."""
    with run.system(REPLICAS) as box:
        return under(run, box, _kills(run, box, (*ALL, *REPLICAS)))


def store_killed(run: Run) -> Result:
    """Kill the store and restart it on its existing data."""

    def blow() -> None:
        box.system.valkey.kill()
        run.kills += 1
        PAUSE.wait(run.chance.uniform(0, 1))
        box.system.valkey.start()

    with run.system() as box:
        return under(run, box, run.moments(lambda _: blow))


def emptied(run: Run) -> Result:
    """Run FLUSHALL under running services, then recover by cutting it from the append-only file."""
    run.allowed = CLOSED

    def blow() -> None:
        with redis.Redis.from_url(box.system.redis_url) as client:
            client.flushall()
        run.faults += closed(run, box, {})
        box.system.valkey.kill()
        run.kills += 1
        _cut_flushall(box.system.valkey.folder)
        box.system.valkey.start()
        restart_halted(run, box.system)

    with run.system() as box:
        return under(run, box, run.moments(lambda _: blow))


def rolled_back(run: Run) -> Result:
    """Restart the store on an older copy of its data, then on its latest data."""
    run.allowed = CLOSED

    def copy() -> None:
        shutil.rmtree(older, ignore_errors=True)
        shutil.copytree(box.system.valkey.folder, older)

    def blow() -> None:
        valkey = box.system.valkey
        valkey.kill()
        newest = valkey.folder.with_name("newest")
        valkey.folder.rename(newest)
        shutil.copytree(older, valkey.folder)
        valkey.start()
        with redis.Redis.from_url(valkey.url) as client:
            older_contents = contents(client)
        run.faults += closed(run, box, older_contents)
        valkey.kill()
        run.kills += 2
        shutil.rmtree(valkey.folder)
        newest.rename(valkey.folder)
        valkey.start()
        restart_halted(run, box.system)

    with run.system() as box:
        older = box.system.folder / "older"
        strikes: list[Strike] = []
        for strike in run.moments(lambda _: blow):
            before = max(0, strike.at - run.chance.randrange(1, 30))
            strikes += [Strike(before, 0, copy), strike]
        return under(run, box, strikes)


def storm(run: Run) -> Result:
    """Send garbage to the door and to publishers' streams at a high rate throughout the year."""
    over = threading.Event()
    counts: Counter[str] = Counter()

    def begin() -> None:
        for thread in threads:
            thread.start()

    def end() -> None:
        over.set()
        for thread in threads:
            thread.join()
        answered = ", ".join(f"{n} x {answer}" for answer, n in sorted(counts.items()))
        run.notes.append(f"{counts.total()} pieces of garbage: {answered}")
        run.faults += [f"garbage was answered {answer}" for answer in counts if answer in HARMED]

    with run.system() as box:
        threads = [
            threading.Thread(target=work, args=(run.tape, box.system, chance, over, counts))
            for work in (_post, _post, _feed)
            for chance in [random.Random(run.chance.random())]
        ]
        return under(run, box, [Strike(0, 0, begin), Strike(len(run.tape.said) - 1, 0, end)])


def garbage(tape: Tape, chance: random.Random) -> bytes:
    """Return input that must never enter the log: random bytes, or a corrupted or out-of-chain token."""
    token = chance.choice(tape.said).jws
    match chance.randrange(8):
        case 0:
            return chance.randbytes(chance.randrange(200))
        case 1:
            return b"[" * 10_000 + b"]" * 10_000
        case 2:
            return b".".join(base64.urlsafe_b64encode(chance.randbytes(60)) for _ in range(3))
        case 3:
            return json.dumps([token[:-9], {"a": 1}, None]).encode()
        case 4:
            return token.encode() + b"A" * 70_000
        case 5 if chance.random() < UNFIT_SHARE:
            # These pass the door and take the judges' time, which slows the year, so keep them rare.
            return chance.choice(tape.unfit).encode()
        case _:
            at = chance.randrange(len(token) - 1)
            other = chance.choice("ABCDwxyz0189".replace(token[at], ""))
            return f"{token[:at]}{other}{token[at + 1 :]}".encode()


def _post(
    tape: Tape, system: System, chance: random.Random, over: threading.Event, counts: Counter[str]
) -> None:
    """Post garbage continuously and count the responses by status."""
    with httpx.Client(base_url=system.url("door"), timeout=30) as door:
        while not over.is_set():
            answer = door.post("/v1/events", content=garbage(tape, chance))
            counts[str(answer.status_code)] += 1


def _feed(
    tape: Tape, system: System, chance: random.Random, over: threading.Event, counts: Counter[str]
) -> None:
    """Append garbage to every publisher's stream, including those of publishers without a key."""
    codes = sorted({*tape.scenario.setup.publishers, tape.scenario.setup.authority.code, "NOBODY"})
    with redis.Redis.from_url(system.redis_url) as client:
        while not over.wait(FEED_SECONDS):
            pipeline = client.pipeline(transaction=False)
            for _ in range(FEED_MOST):
                field = chance.choice(["e", "e", "e", "other", "\xff"])
                piece = garbage(tape, chance)[:2_000]
                pipeline.xadd(f"{{p0}}:in:{chance.choice(codes)}", {field: piece}, maxlen=1_000)
            pipeline.execute()
            counts["XADD"] += FEED_MOST


def terminated(run: Run) -> Result:
    """Send SIGTERM to every process while events are in flight, and check that it stops promptly and logs its exit."""

    def blow(name: str) -> None:
        box.system.wait_ready(name)
        process = box.system.running[name]
        began = time.monotonic()
        process.send_signal(signal.SIGTERM)
        run.kills += 1
        try:
            code = process.wait(timeout=GIVE_UP_SECONDS)
        except subprocess.TimeoutExpired:
            run.faults.append(f"{name} had not stopped after {GIVE_UP_SECONDS:.0f} s")
            box.system.kill(name)
        else:
            took = time.monotonic() - began
            last = (box.system.folder / f"{name}.log").read_text(encoding="utf-8")[-2000:]
            if took > STOP_SECONDS + LATE_SECONDS:
                run.faults.append(f"{name} took {took:.1f} s to stop")
            if code not in (0, -signal.SIGTERM, 128 + signal.SIGTERM):
                run.faults.append(f"{name} stopped with exit code {code}")
            if '"service_stopped"' not in last:
                run.faults.append(f"{name} did not say that it stopped")
        box.system.launch(name)

    names = [*ALL] * (run.strikes // len(ALL) + 1)
    run.chance.shuffle(names)
    with run.system() as box:
        return under(run, box, run.moments(lambda n: partial(blow, names[n])))


def restart_halted(run: Run, system: System) -> None:
    """Restart the processes that have halted, as an operator does after a restore."""
    for name in tuple(system.running):
        if not becomes_ready(system, name, 20):
            run.notes.append(f"{name} was started anew: {readiness(system, name)[1]}")
            system.kill(name)
            system.launch(name)


def _kills(run: Run, box: Sandbox, names: tuple[str, ...]) -> list[Strike]:
    order = [*names] * (run.strikes // len(names) + 1)
    run.chance.shuffle(order)
    again = [run.chance.random() < 0.3 for _ in range(run.strikes)]
    pauses = [run.chance.uniform(0, 1.5) for _ in range(run.strikes)]

    def blow(number: int) -> None:
        run.kill(box, order[number])
        if again[number]:
            PAUSE.wait(pauses[number])
            run.kill(box, order[number])

    return run.moments(lambda n: partial(blow, n))


def _cut_flushall(folder: Path) -> None:
    """Truncate the latest append-only file before FLUSHALL, as the Redis manual describes."""
    path = max(folder.glob("appendonlydir/*.incr.aof"), key=lambda one: one.stat().st_mtime)
    written = path.read_bytes()
    at = written.upper().rindex(b"$8\r\nFLUSHALL\r\n")
    path.write_bytes(written[: written.rindex(b"*", 0, at)])


CASES: Final = {
    "kill": Case("kill -9 of every process", killed, 0, 60),  # `replicas` kills them too
    "replicas": Case("two replicas of every process", replicas, 4, 60),
    "store": Case("kill -9 of the store", store_killed, 2, 20),
    "emptied": Case("FLUSHALL under running services", emptied, 1, 6),
    "rolled-back": Case("an older copy of the store", rolled_back, 1, 6),
    "storm": Case("garbage at a high rate beside the year", storm, 1, 1),
    "term": Case("SIGTERM of every process", terminated, 5, 40),
}
