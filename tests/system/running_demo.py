"""``thidua demo`` in a process of its own, and the commands that it prints."""

import os
import re
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx

from tests.support.waiting import wait_until

ENVIRONMENT = os.environ | {
    "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
}


@dataclass
class Demo:
    printed: str
    output: Path

    def after(self, label):
        return re.search(rf"{label}:\s+(.+)", self.printed, re.IGNORECASE)[1]

    def feed(self, event_type):
        url = f"{self.after('for programs')}/v1/feed"
        return httpx.get(url, params={"type": event_type}, trust_env=False).json()["events"]


@contextmanager
def running_demo(folder, *options):
    output = folder / "output"
    environment = ENVIRONMENT | {"TMPDIR": str(folder)}
    with (
        output.open("w") as file,
        subprocess.Popen(
            ["thidua", "demo", "--port", "0", *options], env=environment, stdout=file, stderr=file
        ) as process,
    ):
        try:
            wait_until(
                lambda: process.poll() is not None or "Ctrl-C" in output.read_text(),
                output.read_text,
            )
            assert process.poll() is None, output.read_text()
            yield Demo(output.read_text(), output)
        finally:
            process.terminate()


def run(command, folder=None, *, fails=False):
    done = subprocess.run(
        command,
        shell=True,
        cwd=folder,
        env=ENVIRONMENT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert bool(done.returncode) == fails, (command, done.stdout, done.stderr)
    assert "Traceback" not in done.stderr
    return done.stderr if fails else done.stdout
