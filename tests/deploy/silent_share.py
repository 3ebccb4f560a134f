"""A backup folder that falls silent, goes missing and is mounted again. A stopped ``bindfs`` blocks as a silent NAS does."""

import signal
import subprocess
from contextlib import contextmanager

from tests.deploy.proof import require
from tests.deploy.registrar import register
from tests.deploy.stack import DEPLOY, run
from tests.support.waiting import wait_until


def prove_silent_share(stack, steps):
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    stack.overrides |= {"THIDUA_LANGUAGE": "en", "THIDUA_BACKUP_RESERVE": "1MiB"}
    with _mounted(stack) as server:
        with steps.step("make up, and confirm the mount"):
            stack.up()
            _expect(stack, "backups confirm-folder --place NAS", 0, "RECORDED")
            _expect(stack, "backups run", 0, "backup\tdone")
        with steps.step("a second make up leaves the caretaker running"):
            started = stack.inspected("caretaker")["State"]["StartedAt"]
            stack.up()
            require(stack.inspected("caretaker")["State"]["StartedAt"] == started, "restarted")
        with steps.step("a silent mount stops only the backups"), _stopped(server):
            _expect(stack, "status", 1, "the backup folder does not answer")
            _expect(stack, "log invite", 0, "/tham-gia")
            stack.up()
            register(stack, stack.root_key(), "LCA")
            _expect(stack, "status", 1, "no backup can be made")
        with steps.step("make up resumes the backups"):
            stack.up()
            _expect(stack, "backups run", 0, "backup\tdone")
        stack.compose("stop", "caretaker")
    with steps.step("a start without the mount warns, and nothing is written in its place"):
        started = _run(stack, DEPLOY / "up")
        require("mount is missing" in started.stdout, started.stdout)
        _expect(stack, "backup /backups/hidden", 1, "mount is missing")
        require(not (stack.folder / "backups" / "hidden").exists(), "a hidden backup")
    with _mounted(stack), steps.step("after mounting it, make up resumes the backups"):
        _expect(stack, "status", 1, "Mount it, then run make up")
        stack.up()
        _expect(stack, "backups run", 0, "backup\tdone")
        _expect(stack, "status", 0, "no entries")
        stack.compose("stop", "caretaker")


@contextmanager
def _mounted(stack):
    disk = stack.folder / "disk"
    point = stack.folder / "backups"
    disk.mkdir(exist_ok=True)
    point.mkdir(exist_ok=True)
    with subprocess.Popen(["bindfs", "-f", "-o", "nonempty", disk, point]) as server:
        try:
            wait_until(point.is_mount, "the mount")
            yield server
        finally:
            run("umount", "--lazy", str(point))
            server.kill()


@contextmanager
def _stopped(server):
    server.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        server.send_signal(signal.SIGCONT)


def _run(stack, *words):
    return subprocess.run(
        words,
        env=stack.environment(),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=900,
        check=False,
    )


def _expect(stack, command, code, text):
    result = _run(stack, DEPLOY / "admin", *command.split())
    require(result.returncode == code and text in result.stdout, f"{command}: {result.stdout}")
