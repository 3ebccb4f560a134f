"""Checks that ``thidua status`` reports each injected fault within 30 seconds and that the stack then recovers by itself."""

import json
import os
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

from tests.deploy.proof import require
from tests.deploy.registrar import registration
from tests.deploy.stack import DEPLOY, IN_VOLUMES, Stack, StackError, run
from tests.deploy.witness_of_two_keys import PORT
from tests.faults.containers import PAUSE
from tests.support.waiting import wait_until
from thidua.client.door_client import DoorClient, DoorUnreachableError
from thidua.tlog.notes import NoteKey
from thidua.tlog.policy import Policy, write_policy
lazy from tests.deploy.steps import Steps

NAMED_SECONDS: Final = 30.0
STILL_SECONDS: Final = 65.0
"""A pause longer than PostgreSQL's timeout for an idle transaction."""
DISKS: Final = {"redis": ("redis-data", 96, 999), "archive": ("archive", 64, 10001)}
"""The size-limited volumes: name, size in MiB, and the user id that writes to each."""
ONCE: Final = ("run", "--rm", "--no-deps", "--no-TTY", "--entrypoint")
PSQL: Final = (
    "PGPASSWORD=$(cat /run/secrets/postgres_password) PGOPTIONS='-c default_transaction_read_only=off' "
    "psql -q -h 127.0.0.1 -U postgres -d thidua -v ON_ERROR_STOP=1"
)
READ_ONLY: Final = "ALTER SYSTEM SET default_transaction_read_only = "
"""The setting that makes PostgreSQL behave like a server that was demoted by a failover."""


@dataclass(frozen=True, slots=True)
class Fault:
    """A fault, the text that the status report must contain for it, and the functions that start and end it."""

    name: str
    said: str
    begin: Callable[[], object]
    end: Callable[[], object]


def prove_named_faults(stack: Stack, steps: Steps) -> None:
    """Inject each fault into *stack*, which has no containers yet."""
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    # A scheduled backup that met a fault would be reported until its retry, minutes after the fault's end.
    stack.overrides["THIDUA_BACKUP_HOURS"] = "0"
    stack.overrides |= IN_VOLUMES
    stack.write_settings()
    with steps.step("the images"):
        stack.compose("build", "--quiet", "init", "site", seconds=900)
    with _small_disks(stack) as keeper:
        with steps.step("make up, interrupted three times, and then whole") as notes:
            notes.append(_interrupted(stack))
        root = stack.root_key()
        for number, fault in enumerate(_faults(stack, keeper)):
            with steps.step(fault.name) as notes:
                _check_reported_and_recovered(
                    stack, fault, registration(stack, root, f"DV{number}"), notes
                )
        # This comes last, because the self-check fails once the witness is gone.
        with steps.step("a witness that signs with two keys") as notes:
            notes.append(_check_cosigning(stack))


def _faults(stack: Stack, keeper: str) -> Iterator[Fault]:
    for name, (_, size, _) in DISKS.items():
        ballast = f"/{name}/ballast"
        inside = partial(run, "docker", "exec", keeper, "sh", "-c")
        end = partial(inside, f"rm {ballast}")
        part = f"head -c {size * 93 // 100}M /dev/zero > {ballast}"
        yield Fault(
            f"the disk of {name} nearly full",
            f"of the disk of {name} is free",
            partial(inside, part),
            end,
        )
        whole = f"cat /dev/zero > {ballast} 2>/dev/null || true"
        yield Fault(
            f"the disk of {name} full", f"the disk of {name} is full", partial(inside, whole), end
        )
    yield Fault(
        "PostgreSQL takes no writes",
        "read-only transaction",
        partial(_apply_setting, stack, f"{READ_ONLY}on"),
        partial(_apply_setting, stack, f"{READ_ONLY}off"),
    )
    yield Fault(
        "the one site is away",
        "users cannot submit",
        partial(stack.compose, "stop", "site"),
        partial(stack.compose, "start", "site"),
    )
    yield Fault(
        f"the machine stands still for {STILL_SECONDS:.0f} s",
        "does not answer",
        partial(stack.compose, "pause"),
        partial(_resume_after_pause, stack),
    )


def _check_reported_and_recovered(stack: Stack, fault: Fault, event: str, notes: list[str]) -> None:
    fault.begin()
    begun = time.monotonic()
    # Send an event, because some faults show only when a store is written to.
    _is_recorded(stack, event)
    problems, named = list[str](), False
    while not named:
        # A status request started within the time limit must report the fault, however long it takes on a
        # busy machine.
        in_time = time.monotonic() - begun < NAMED_SECONDS
        require(in_time, f"not named within {NAMED_SECONDS:.0f} s: {problems}")
        problems = _reported_problems(stack)
        named = any(fault.said in need for need in problems)
    notes.append(f"named after {time.monotonic() - begun:.0f} s")
    fault.end()
    begun = time.monotonic()
    wait_until(
        lambda: _is_recorded(stack, event), lambda: f"the event: {_reported_problems(stack)}"
    )
    wait_until(
        lambda: not _reported_problems(stack),
        lambda: f"a screen without a need: {_reported_problems(stack)}",
    )
    notes.append(f"all well {time.monotonic() - begun:.0f} s after its end")


def _is_recorded(stack: Stack, event: str) -> bool:
    """Send an event again, as an outbox does, and return whether it is recorded."""
    door = DoorClient(stack.door_url, timeout=5)
    try:
        return door.send(event, wait=3).outcome == "recorded"
    except DoorUnreachableError:
        return False
    finally:
        door.close()


def _reported_problems(stack: Stack) -> list[str]:
    """Return the problems that ``make status`` reports."""
    command = "thidua status --inside --json || true"
    return list(json.loads(stack.compose(*ONCE, "sh", "operator", "-c", command))["needs"])


def _apply_setting(stack: Stack, setting: str) -> None:
    """Apply a PostgreSQL setting immediately."""
    command = f"{PSQL} -c '{setting}' -c 'SELECT pg_reload_conf()'"
    stack.compose("exec", "--no-TTY", "postgres", "sh", "-c", command)


def _resume_after_pause(stack: Stack) -> None:
    PAUSE.wait(STILL_SECONDS)
    stack.compose("unpause")


@contextmanager
def _small_disks(stack: Stack) -> Iterator[str]:
    """Create size-limited tmpfs volumes and yield the name of a container that keeps them mounted."""
    keeper, mounts = f"{stack.project}-keeper", list[str]()
    for folder, (name, size, user) in DISKS.items():
        volume = f"{stack.project}_{name}"
        labels = (
            f"--label=com.docker.compose.project={stack.project}",
            f"--label=com.docker.compose.volume={name}",
        )
        kind = ("--opt=type=tmpfs", "--opt=device=tmpfs")
        options = f"--opt=o=size={size}m,uid={user},gid={user},mode=0700"
        run("docker", "volume", "create", *labels, *kind, options, volume)
        mounts.append(f"--volume={volume}:/{folder}")
    started = ("--detach", "--init", "--user=0", f"--name={keeper}", *mounts)
    run("docker", "run", *started, "--entrypoint=sleep", stack.image, "infinity")
    try:
        yield keeper
    finally:
        run("docker", "rm", "--force", keeper)


def _interrupted(stack: Stack) -> str:
    """Kill ``deploy/up`` while it creates secrets, starts the stores and starts the processes; then let it finish."""
    _interrupt(stack, (stack.folder / "secrets" / "founding").exists)
    for service in ("postgres", "door"):
        _interrupt(stack, partial(_has_container, stack, service))
    problems = _reported_problems(stack)
    require(any("does not answer" in need or "not ready" in need for need in problems), problems)
    # Simulate an interrupted first start of an earlier release.
    drop = f"{PSQL} -c 'DROP OWNED BY reader' -c 'DROP ROLE reader'"
    stack.compose("exec", "--no-TTY", "postgres", "sh", "-c", drop)
    stack.up()
    wait_until(
        lambda: not _reported_problems(stack),
        lambda: f"a screen without a need: {_reported_problems(stack)}",
    )
    return f"named: {problems[0]}"


def _interrupt(stack: Stack, moment: Callable[[], bool]) -> None:
    with Path(os.devnull).open("r+b") as nothing:
        up = subprocess.Popen(
            [DEPLOY / "up"],
            env=stack.environment(),
            start_new_session=True,
            stdin=nothing,
            stdout=nothing,
            stderr=nothing,
        )
    try:
        wait_until(lambda: moment() or up.poll() is not None, "the moment to interrupt")
    finally:
        os.killpg(up.pid, signal.SIGKILL)
        up.wait()


def _has_container(stack: Stack, service: str) -> bool:
    return bool(stack.compose("ps", "--all", "--quiet", service).strip())


def _check_cosigning(stack: Stack) -> str:
    """Add a witness that responds with two signature lines, and wait until the checkpoint is final under the policy."""
    founded = json.loads(stack.compose(*ONCE, "cat", "init", "/founding/founded.json"))
    name = f"{stack.project}-witness"
    script = Path(__file__).with_name("witness_of_two_keys.py")
    placed = (
        f"--name={name}",
        f"--network={stack.project}_edge",
        f"--volume={script}:/witness.py:ro",
    )
    started = ("--detach", "--init", *placed, "--entrypoint=python", stack.image)
    run("docker", "run", *started, "/witness.py", founded["archive_vkey"])
    try:
        key = wait_until(lambda: run("docker", "logs", name).strip(), "the witness's key")
        policy = Policy(
            NoteKey.parse(founded["archive_vkey"]),
            {"LCA": NoteKey.parse(key)},
            quorum="LCA",
            urls={"LCA": f"http://{name}:{PORT}"},
            root_spki=founded["root_spki"],
        )
        written = f"cat > /secrets/witnesses <<'END'\n{write_policy(policy)}END\n"
        stack.compose(*ONCE, "sh", "operator", "-c", written)
        stack.compose("restart", "archive")
        return wait_until(lambda: _verify_with_witness(stack), "a final checkpoint")
    finally:
        run("docker", "rm", "--force", name)


def _verify_with_witness(stack: Stack) -> str:
    """Return the last line of ``thidua verify``, or an empty string while the checkpoint lacks the witness's signature."""
    command = ("thidua", "operator", "verify", "/archive/archive", "--policy", "/secrets/witnesses")
    try:
        return stack.compose(*ONCE, *command).strip().splitlines()[-1]
    except StackError:
        return ""
