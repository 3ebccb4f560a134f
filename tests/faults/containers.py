"""Fault injection for the Compose stack: small disks, clock jumps, network partitions and truncated Redis files."""

import os
import shutil
import signal
import subprocess
import threading
import time
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import httpx

from tests.deploy.stack import IN_VOLUMES, OURS, STORES, Stack, StackError, run
from tests.support.waiting import wait_until
from thidua.contracts import SERVICES
lazy from tests.faults.tape import Tape
lazy from thidua.log import Entry

DISKS: Final = {"redis": ("redis-data", 96), "postgres": ("postgres-17-data", 320)}
"""Each store's volume and the size of its disk in MiB."""
STORE: Final = 999
CLOCK: Final = "/archive/.clock"
"""The file from which every service reads its clock offset in seconds."""
BASE: Final = f"""
ARG BASE
FROM ${{BASE}}
RUN apt-get -qq update && apt-get -qq install --yes --no-install-recommends libfaketime >/dev/null \\
 && rm -rf /var/lib/apt/lists/* && ln -s $(find /usr/lib -name libfaketimeMT.so.1) /usr/lib/libfaketime.so
ENV LD_PRELOAD=/usr/lib/libfaketime.so FAKETIME_TIMESTAMP_FILE={CLOCK} FAKETIME_CACHE_DURATION=1 \\
    FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_DISABLE_SHM=1
"""
NETWORKS: Final = {"postgres": "database", "web": "database"}
"""The network to disconnect a container from, if it is not the one shared with Redis."""
ENGINE_RESTART: Final = "THIDUA_ENGINE_RESTART"
"""The environment variable with the command that restarts Docker; if it is unset, the engine is never killed."""
ENGINE_PID_FILE: Final = "THIDUA_ENGINE_PID_FILE"
ALONE_SECONDS: Final = 120.0
"""The time to wait for unrelated containers to end before skipping the kill of the engine."""
HEALTHY_SECONDS: Final = 300.0
LOG_APPEND: Final = b"$8\r\n{p0}:log\r\n"
MULTI: Final = b"*1\r\n$5\r\nMULTI\r\n"
PAUSE: Final = threading.Event()
"""An event that is never set; waiting on it is a timed pause."""


@dataclass(frozen=True, slots=True)
class Loss:
    """A truncation of Redis's file: the log before it, the numbers of sealed and surviving entries, and the gate's reason."""

    before: list[Entry]
    sealed: int
    left: int
    named: str


@dataclass(slots=True)
class Containers:
    """
    A stack initialised with the tape's keys; mounting its small disks requires root.

    ``faults`` lists misbehaviour seen during a fault, ``losses`` every file truncation, and ``skipped`` the
    faults that were not injected, with reasons.
    """

    stack: Stack
    tape: Tape
    faults: list[str] = field(default_factory=list)
    losses: list[Loss] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)

    @property
    def base(self) -> str:
        """The name of the base image with an adjustable clock."""
        return f"{self.stack.project}-base"

    def up(self) -> None:
        """Build the images, mount the disks, and start the stack."""
        folder = self.stack.folder
        keys = folder / "secrets" / "founding" / "keys"
        keys.parent.mkdir(parents=True, exist_ok=True)
        shutil.copytree(self.tape.seed / "keys", keys, dirs_exist_ok=True)
        real = os.environ.get("PYTHON_IMAGE", "python:3.15-slim")
        if not real.startswith(self.stack.project):
            given = ("--build-arg", f"BASE={real}", "-t", self.base, "-")
            subprocess.run(
                ["docker", "build", "-q", *given],
                input=BASE.encode(),
                check=True,
                capture_output=True,
            )
            os.environ["PYTHON_IMAGE"] = self.base
        for name, (volume, size) in DISKS.items():
            disk = self.disk(name)
            disk.mkdir(exist_ok=True)
            options = f"size={size}m,mode=0700,uid={STORE},gid={STORE}"
            run("mount", "-t", "tmpfs", "-o", options, "tmpfs", str(disk))
            bound = ("--opt", "type=none", "--opt", "o=bind", "--opt", f"device={disk}")
            project = f"com.docker.compose.project={self.stack.project}"
            labels = ("--label", project, "--label", f"com.docker.compose.volume={volume}")
            run("docker", "volume", "create", *bound, *labels, f"{self.stack.project}_{volume}")
        self.stack.overrides |= IN_VOLUMES
        self.stack.up()

    def down(self) -> None:
        """Remove the stack, its disks and the base image."""
        self.stack.remove()
        for name in DISKS:
            with suppress(StackError):
                run("umount", "--lazy", str(self.disk(name)))
        subprocess.run(
            ["docker", "image", "rm", "--force", self.base], capture_output=True, check=False
        )
        os.environ.pop("PYTHON_IMAGE", None)

    def disk(self, name: str) -> Path:
        """Return the host mount point of a store's disk."""
        return self.stack.folder / f"disk-{name}"

    def kill(self, name: str) -> str:
        """Kill a container with SIGKILL and wait for its automatic restart."""
        before = self.stack.kill(name)
        return f"back after {self.stack.wait_back(name, before):.1f} s"

    def kill_engine(self) -> str:
        """Kill the Docker engine, restart it with the configured command, and wait for the containers to recover."""
        own = self.stack.compose("ps", "--all", "--quiet").split()
        deadline = time.monotonic() + ALONE_SECONDS
        while set(run("docker", "ps", "--quiet", "--no-trunc").split()) - set(own):
            if time.monotonic() > deadline:
                self.skipped.append("the engine was not killed: it runs containers of others")
                return self.skipped[-1]
            PAUSE.wait(1)
        pid = int(Path(os.environ.get(ENGINE_PID_FILE, "/var/run/docker.pid")).read_text())
        os.kill(pid, signal.SIGKILL)
        run("sh", "-c", os.environ[ENGINE_RESTART])
        begun = time.monotonic()
        self.all_healthy()
        return f"all healthy {time.monotonic() - begun:.1f} s after the engine was back"

    def pause(self, name: str, seconds: float) -> str:
        """Freeze a container for *seconds*, leaving its connections open."""
        container = self._container(name)
        run("docker", "pause", container)
        PAUSE.wait(seconds)
        run("docker", "unpause", container)
        return self._wait_until_healthy(name)

    def cut(self, name: str, seconds: float) -> str:
        """Disconnect a container from its network for *seconds*, so that packets are dropped and names do not resolve."""
        container, network = (
            self._container(name),
            f"{self.stack.project}_{NETWORKS.get(name, 'backend')}",
        )
        run("docker", "network", "disconnect", network, container)
        PAUSE.wait(seconds)
        run("docker", "network", "connect", "--alias", name, network, container)
        return self._wait_until_healthy(name)

    def fill(self, name: str, seconds: float) -> str:
        """Fill a store's disk completely for *seconds*."""
        ballast = self.disk(name) / "ballast"
        piece = b"x" * 65_536
        with ballast.open("wb", buffering=0) as file, suppress(OSError):
            while file.write(piece):
                pass
        free = os.statvfs(self.disk(name)).f_bavail
        PAUSE.wait(seconds)
        ballast.unlink()
        return f"{free} blocks were left, {self._wait_until_healthy(name)}"

    def move_clock(self, seconds: float) -> str:
        """Set every process's clock an hour ahead, then an hour behind, then back to the correct time."""
        for offset in ("+3600", "-3600", "+0"):
            self.stack.compose(
                "exec", "--no-TTY", "archive", "sh", "-c", f"echo {offset} > {CLOCK}"
            )
            PAUSE.wait(seconds)
        return "an hour on, an hour back, right again"

    def cut_file(self, *, sealed_too: bool) -> str:
        """
        Kill Redis and truncate its file before the last unsealed entry or, with *sealed_too*, before a sealed one.

        The gate must close and report the loss. The manual's recovery then follows: stop the processes,
        restore the log from the archive, and rebuild the read models.
        """
        # Kill rather than pause: a paused archive would find the entry in its socket later and seal it.
        self.stack.compose("kill", "--signal", "SIGKILL", "archive")
        sealed = self.sealed()
        deadline = time.monotonic() + 30
        while self._tail() <= sealed and time.monotonic() < deadline:
            PAUSE.wait(0.05)
        # Pause the services, since publishers keep sending and the count below must cover the whole file.
        self.stack.compose("pause", *SERVICES)
        before = self.stack.entries("projector")
        # The gate learns of an unsealed entry only from the read models, which may still lag after the
        # previous fault.
        wait_until(lambda: self._projected() >= len(before), "the read models")
        self.stack.compose("kill", "--signal", "SIGKILL", "redis")
        self.stack.compose("unpause", *SERVICES)
        path = max(
            (self.disk("redis") / "appendonlydir").glob("*.incr.aof"),
            key=lambda one: one.stat().st_mtime,
        )
        written = path.read_bytes()
        lost = len(before) - sealed + 1 if sealed_too else 1
        path.write_bytes(written[: place_of_cut(written, lost)])
        self.stack.compose("up", "--detach", "--no-build", "--no-deps", "--wait", "redis")
        left = len(self.stack.entries("projector"))
        self.stack.compose("up", "--detach", "--no-build", "--no-deps", "archive")
        named = self._wait_for_closed_gate()
        loss = Loss(before, sealed, left, named)
        self.losses.append(loss)
        if left > len(before) - lost:
            self.faults.append("the cut file lost too little: the case proves nothing")
        self._restore()
        after = self.stack.entries()
        if [one.raw for one in after[:sealed]] != [one.raw for one in before[:sealed]]:
            self.faults.append(f"of the {sealed} sealed entries some are lost")
        return (
            f"{len(before)} entries, {sealed} sealed, {left} left: {named}; {len(after)} restored"
        )

    def _restore(self) -> None:
        """Restore the log and rebuild the read models as the manual describes."""
        self.stack.compose("stop", *OURS)
        why = "Tệp của Redis bị cắt"
        # With the root key, the restore would extend the authority's chain, making the tape's next event a
        # fork.
        root = self.stack.folder / "secrets" / "founding" / "keys" / "root.pem"
        away = root.rename(root.with_suffix(".away"))
        self.stack.operator("log", "restore", "/archive", "--without-receipts", "--reason", why)
        away.rename(root)
        self.stack.compose("rm", "--stop", "--force", "postgres")
        for path in self.disk("postgres").iterdir():
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        # Do not rebuild the image: the source may have changed since, which could change the read models.
        self.stack.compose("up", "--detach", "--no-build", "--wait", seconds=600)

    def _wait_for_closed_gate(self) -> str:
        """Wait for the gate to close and return the reported reason; record a fault if it stays open."""
        deadline = time.monotonic() + HEALTHY_SECONDS
        while time.monotonic() < deadline:
            with suppress(httpx.HTTPError, ValueError):
                status = httpx.get(f"{self.stack.pages_url}/v1/archive", timeout=5).json()
                if not status["is_open"]:
                    return str(status["reason"])
            PAUSE.wait(0.2)
        self.faults.append("the gate did not close over a log that lost entries")
        return "?"

    def sealed(self) -> int:
        """Return the archive's sealed position."""
        return int(httpx.get(f"{self.stack.pages_url}/v1/archive", timeout=10).json()["position"])

    def _projected(self) -> int:
        with suppress(httpx.HTTPError, ValueError, KeyError):
            status = httpx.get(f"{self.stack.door_url}/v1/status", timeout=5).json()
            return int(status["followed"]["projector"])
        return 0

    def _tail(self) -> int:
        with suppress(httpx.HTTPError, ValueError, KeyError):
            return int(httpx.get(f"{self.stack.door_url}/v1/status", timeout=5).json()["position"])
        return 0

    def _container(self, name: str) -> str:
        return self.stack.compose("ps", "--all", "--quiet", name).strip()

    def all_healthy(self) -> None:
        """Wait until every container is healthy."""
        for name in (*STORES, *OURS):
            self._wait_until_healthy(name)

    def _wait_until_healthy(self, name: str) -> str:
        begun = time.monotonic()
        while time.monotonic() - begun < HEALTHY_SECONDS:
            state = self.stack.inspected(name)["State"]
            if state["Running"] and state["Health"]["Status"] == "healthy":
                return f"healthy {time.monotonic() - begun:.1f} s after"
            PAUSE.wait(0.3)
        raise StackError(f"{name} did not become healthy again")


def place_of_cut(written: bytes, entries: int) -> int:
    """Return the offset at which to truncate an append-only file to drop the transactions of the last *entries* entries."""
    end = len(written)
    for _ in range(entries):
        end = written.rindex(LOG_APPEND, 0, end)
    return written.rindex(MULTI, 0, end)
