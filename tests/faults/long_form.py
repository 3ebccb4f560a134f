"""
The long form of ``python -m tests.faults``, which replays the year in containers until the time is up.

In every round, at random moments, each container is killed, stores and services are paused and disconnected,
the stores' disks are filled, clocks are moved and Redis's file is truncated. The log, the read models and the
publishers' receipts must then match the fault-free year.
"""

import json
import os
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final
lazy import random

import httpx

from services.tools.demo.player import CatchUpTimeoutError, ScenarioPlayer
from services.tools.demo.sandbox import JUDGES, plan_sandbox_log
from tests.deploy.stack import OURS, STORES, Stack, StackError
from tests.faults.comparing import Year, difference, not_served, read_models
from tests.faults.containers import ENGINE_RESTART, PAUSE, Containers
from tests.faults.ledger import Ledger
from tests.faults.running import ALARMS, Strike, Striking
from tests.faults.tape import Tape, hold_to
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import NotFollowingError, Rejudging
from thidua.client.door_client import DoorClient, DoorUnreachableError
from thidua.clock import format_instant
from thidua.signing import parse_jws
lazy from tests.deploy.steps import Steps

SOON: Final = 15.0
"""The seconds without progress after which a publisher resends its earlier events."""
BACK: Final = 12
"""The number of events that a waiting publisher resends; those already in the log get the same receipt again."""
ROUND_SECONDS: Final = 5400.0
GATE_FOLLOWS: Final = 20.0


@dataclass(slots=True)
class Round:
    """The results of one round: the faults injected and the problems found."""

    acknowledged: int = 0
    sealed: int = 0
    done: Counter[str] = field(default_factory=Counter)
    faults: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def play_round(
    tape: Tape,
    folder: Path,
    chance: random.Random,
    steps: Steps,
    *,
    short: bool,
    only: Sequence[str] = (),
) -> Round:
    """Play the tape on a new stack while injecting every kind of fault."""
    founding_moment = format_instant(tape.scenario.lines[0].arrival_time)
    stack = Stack(
        folder, tape.scenario.setup, founding_moment, f"thidua-faults-{os.getpid()}", tls=False
    )
    containers, result = Containers(stack, tape), Round()
    try:
        with steps.step("a stack with small disks and a clock that moves"):
            containers.up()
        strikes = _strikes(
            containers, chance, result, steps, len(tape.said), short=short, only=only
        )
        ledger = _play(stack, tape, strikes)
        with steps.step("at rest again"):
            containers.all_healthy()
        with steps.step("the checker") as words:
            _check(containers, tape, ledger, result)
            words.append(f"{len(ledger.given)} receipts")
    except (StackError, AssertionError) as error:
        result.faults.append(str(error))
        with_logs = stack.compose("logs", "--no-color", "--tail", "60")
        (folder / "containers.log").write_text(with_logs, encoding="utf-8")
    finally:
        with steps.step("taken away"):
            containers.down()
    return result


def _strikes(
    containers: Containers,
    chance: random.Random,
    result: Round,
    steps: Steps,
    events: int,
    *,
    short: bool,
    only: Sequence[str] = (),
) -> list[Strike]:
    """Schedule every kind of fault at least once, at random moments; the *short* form targets fewer containers."""
    killed = list(chance.sample(OURS, 2)) if short else [*STORES, *OURS]
    hindered = [chance.choice(STORES)] if short else [*STORES, chance.choice(OURS)]
    kinds: list[tuple[str, Callable[[], str]]] = [
        *((f"{name} killed", partial(containers.kill, name)) for name in killed),
        *(
            (f"{name} paused", partial(containers.pause, name, chance.uniform(2, 8)))
            for name in hindered
        ),
        *(
            (f"{name} cut off", partial(containers.cut, name, chance.uniform(2, 8)))
            for name in hindered
        ),
        *((f"the disk of {name} full", partial(containers.fill, name, 8)) for name in STORES),
        ("the clock moved", partial(containers.move_clock, 6)),
        (
            "the file of redis cut, what is sealed too",
            partial(containers.cut_file, sealed_too=True),
        ),
    ]
    if ENGINE_RESTART in os.environ:
        kinds.append(("the engine killed", containers.kill_engine))
    else:
        containers.skipped.append(f"the engine was not killed: {ENGINE_RESTART} says no command")
    if not short:
        kinds.append(
            (
                "the file of redis cut, its last append",
                partial(containers.cut_file, sealed_too=False),
            )
        )
    kinds = [one for one in kinds if not only or any(word in one[0] for word in only)]
    chance.shuffle(kinds)
    ats = sorted(chance.randrange(5, events) for _ in kinds)

    def blow(name: str, work: Callable[[], str]) -> None:
        with steps.step(f"  {name}") as words:
            words.append(work())
        if words[0] not in containers.skipped:
            result.done[name] += 1

    return [
        Strike(at, chance.uniform(0, 0.04), partial(blow, name, work))
        for at, (name, work) in zip(ats, kinds, strict=True)
    ]


def _play(stack: Stack, tape: Tape, strikes: list[Strike]) -> Ledger:
    """Send the tape as an outbox would: in order, restarting from the beginning when a response is not final."""
    striking, ledger = Striking(strikes), Ledger()
    striking.start()
    door = DoorClient(stack.door_url)
    root = plan_sandbox_log(tape.scenario, tape.seed).root
    player = ScenarioPlayer(tape.scenario, door, root, "", patience=SOON)
    deadline = time.monotonic() + ROUND_SECONDS
    number = 0
    try:
        while number < len(tape.said) or striking.is_alive():
            if time.monotonic() > deadline or striking.error is not None:
                break
            # The whole year plays faster than one fault lasts, so wait to give each fault new events.
            if number == len(tape.said) or striking.is_behind(number):
                striking.reached(number)
                PAUSE.wait(1)
                # Resend the latest events, in case a truncation after the last one has invalidated their
                # receipts.
                number = max(0, number - BACK)
                continue
            event = tape.said[number]
            striking.reached(number)
            try:
                reply = player.send_until_accepted(event.jws, event.arrival)
            except DoorUnreachableError, CatchUpTimeoutError, httpx.HTTPError, ValueError:
                number = 0
                continue
            if not reply.in_log:
                number = 0
                PAUSE.wait(0.5)
                continue
            hold_to(number, event, reply)
            ledger.note(parse_jws(event.jws).hash, int(reply.document["position"]))
            number += 1
    except BaseException:
        striking.abandon()
        raise
    finally:
        door.close()
    if number < len(tape.said):
        striking.abandon()
    striking.finish()
    if number < len(tape.said):
        raise StackError(f"the year came no further than event {number} of {len(tape.said)}")
    return ledger


def _check(containers: Containers, tape: Tape, ledger: Ledger, result: Round) -> None:
    stack = containers.stack
    door = DoorClient(stack.door_url)
    root = plan_sandbox_log(tape.scenario, tape.seed).root
    ScenarioPlayer(tape.scenario, door, root, "", patience=120).wait_until_caught_up()
    door.close()
    entries = stack.entries()
    result.faults += containers.faults
    if [entry.position for entry in entries] != list(range(1, len(entries) + 1)):
        result.faults.append("the positions are not dense")
    try:
        Rejudging(JUDGES, origin=tape.scenario.setup.origin, root_spki=root.verifying_key.spki).run(
            entries
        )
    except (NotFollowingError, NotAuthenticError) as error:
        result.faults.append(f"the log does not follow: {error}")
    served = _served(stack, len(entries))
    anew = read_models(entries, bound_to_log=True)
    result.faults += not_served(anew, served)
    found = difference(tape.year(), Year.of(entries, read_models(entries, bound_to_log=False)))
    restored = [one for one in found.other if "log-restored" in one]
    result.faults += [f"lost: {one}" for one in found.lost] + [
        f"doubled: {one}" for one in found.doubled
    ]
    result.faults += [f"other: {one}" for one in found.other if one not in restored]
    if not restored:
        result.faults += [f"order: {one}" for one in found.order]
    result.faults += ledger.faults(entries, lost=bool(containers.losses))
    result.acknowledged, result.sealed = len(ledger.given), containers.sealed()
    result.notes += containers.skipped
    result.notes += [f"receipt {one}" for one in ledger.moved()]
    result.notes += [f"{count} x {event}" for event, count in sorted(_alarms(stack).items())]


def _served(stack: Stack, position: int) -> dict[str, str]:
    """Return the served fingerprints once the read models have reached *position*."""
    deadline = time.monotonic() + GATE_FOLLOWS * 3
    while True:
        response = (
            httpx.get(f"{stack.pages_url}/v1/fingerprints", timeout=60).raise_for_status().json()
        )
        if response["position"] == position or time.monotonic() > deadline:
            return dict(response["fingerprints"])
        PAUSE.wait(0.3)


def _alarms(stack: Stack) -> Counter[str]:
    """Count the errors in the processes' logs by service and event name."""
    counts: Counter[str] = Counter()
    for line in stack.compose("logs", "--no-color", "--no-log-prefix", *OURS).splitlines():
        if line.startswith("{"):
            record = json.loads(line)
            if record.get("level") in ALARMS:
                counts[f"{record.get('service')}: {record['event']}"] += 1
        elif "Traceback" in line:
            counts["a traceback"] += 1
    return counts
