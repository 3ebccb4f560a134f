"""The supervisor that restarts the system's processes when they exit."""

import errno
import os
import shutil
import socket
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.tools.installation.runtime.processes import REDIS, System
from thidua.errors import ThiduaError
from thidua.language import both, concat, message_of
from thidua_server.service.embedded_redis import LOOPBACK, NotStartedError, free_port
from thidua_server.service.exits import describe_exit

FIRST_DELAY: Final = 0.5
LONGEST_DELAY: Final = 10.0
"""Short enough for writing to resume within half a minute once a full disk has space again."""
STABLE_SECONDS: Final = 60.0
"""A process that ran for this long is restarted after the first delay again."""
SLOW_SECONDS: Final = 30.0
POLL_SECONDS: Final = 0.2
BAD_SETTINGS: Final = 2
"""The exit code of a process that rejects its settings."""
LOG_BYTES: Final = 10 * 2**20


class SettingsRejectedError(ThiduaError):
    """A process rejected its settings, so restarting it is pointless."""

    remedy = both("Hãy sửa settings.env rồi chạy lại.", "Correct settings.env and try again.")

    def __init__(self, name: str, log: Path) -> None:
        last_lines = log.read_text(encoding="utf-8", errors="replace").splitlines()[-2:]
        super().__init__(f"{name} ({log}): " + "\n".join(last_lines))


def restart_delay(previous: float, uptime: float) -> float:
    """Return the number of seconds to wait before restarting a process. The delay doubles if the process keeps crashing."""
    if uptime >= STABLE_SECONDS:
        return FIRST_DELAY
    return min(max(2 * previous, FIRST_DELAY), LONGEST_DELAY)


def rotate_log_file(log: Path, limit: int = LOG_BYTES) -> None:
    """Move the content of a log file larger than *limit* to ``NAME.1``. The process keeps appending to the original."""
    # A full disk must not end the supervisor.
    with suppress(OSError):
        if log.stat().st_size > limit:
            shutil.copyfile(log, log.with_name(f"{log.name}.1"))
            os.truncate(log, 0)


@dataclass(slots=True)
class _ChildProcess:
    name: str
    log: Path
    started: float
    delay: float = 0.0
    restart_at: float | None = None


class Supervisor:
    """
    A supervisor that starts the service processes and restarts any that exits. Redis must already be running.

    Redis is restarted too if it exits. A service whose port has been taken gets a new one; *on_moved* is then called.
    """

    def __init__(
        self,
        system: System,
        report: Callable[[str], None],
        on_moved: Callable[[], None] = lambda: None,
    ) -> None:
        self._on_moved = on_moved
        self._system = system
        self._report = report
        self._was_ready = False

    def run(
        self, on_ready: Callable[[], None], must_pause: Callable[[], bool] = lambda: False
    ) -> None:
        """Supervise until interrupted or it *must_pause*; call *on_ready* when all processes are ready for the first time."""
        system, now = self._system, time.monotonic()
        children = [_ChildProcess(REDIS, system.log_file(REDIS), now)]
        for name in system.ports:
            system.launch(name)
            children.append(_ChildProcess(name, system.log_file(name), now))
        slow_at = now + SLOW_SECONDS
        while not must_pause():
            for child in children:
                self._check_child(child, time.monotonic())
                rotate_log_file(child.log)
            if not self._was_ready:
                waiting = [name for name in system.ports if not system.is_ready(name)]
                if not waiting:
                    self._was_ready = True
                    on_ready()
                # No deadline: a closed write gate needs an operator, who needs the rest running.
                elif time.monotonic() > slow_at:
                    slow_at = time.monotonic() + 10 * SLOW_SECONDS
                    self._report(
                        both("Chưa sẵn sàng", "not ready yet")
                        + f": {', '.join(waiting)} ({system.folder})"
                    )
            time.sleep(POLL_SECONDS)

    def _check_child(self, child: _ChildProcess, now: float) -> None:
        if child.restart_at is not None:
            if now >= child.restart_at:
                child.started, child.restart_at = now, None
                self._restart_process(child.name)
            return
        code = self._system.exit_code(child.name)
        if code is None:
            return
        if code == BAD_SETTINGS and not self._was_ready:
            raise SettingsRejectedError(child.name, child.log)
        child.delay = restart_delay(child.delay, now - child.started)
        child.restart_at = now + child.delay
        vietnamese, english = describe_exit(code)
        self._report(
            concat(
                f"{child.name} ",
                both(
                    f"{vietnamese}, sẽ khởi động lại sau {child.delay:g} giây",
                    f"{english}, restarting in {child.delay:g} s",
                ),
                f" ({child.log})",
            )
        )

    def _restart_process(self, name: str) -> None:
        """Restart a process. If that fails, the supervisor's next check schedules another attempt."""
        try:
            if name == REDIS:
                self._start_redis()
            else:
                self._replace_taken_port(name)
                self._system.launch(name)
        except (NotStartedError, OSError) as error:
            self._report(message_of(error))

    def _start_redis(self) -> None:
        """Start Redis on its port, which cannot change while the services run with its address."""
        if _is_taken(port := self._system.valkey.port):
            advice = both(
                f"cổng {port} đã bị chương trình khác dùng; hãy dừng rồi chạy lại thidua serve để dùng cổng mới",
                f"another program has taken port {port}; stop thidua serve and start it again, to use a new port",
            )
            self._report(concat(f"{REDIS}: ", advice))
        else:
            self._system.valkey.start()

    def _replace_taken_port(self, name: str) -> None:
        ports = self._system.ports
        if not _is_taken(old := ports[name]):
            return
        while (new := free_port()) in ports.values():
            pass
        ports[name] = new
        self._report(
            concat(
                f"{name}: ",
                both(
                    f"cổng {old} đã bị chương trình khác dùng, chuyển sang cổng {new}",
                    f"another program has taken port {old}, moving to port {new}",
                ),
            )
        )
        self._on_moved()


def _is_taken(port: int) -> bool:
    try:
        # As a service does, this ignores the connections of its previous run that are still closing.
        socket.create_server((LOOPBACK, port)).close()
    except OSError as error:
        return error.errno == errno.EADDRINUSE
    return False
