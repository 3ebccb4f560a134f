"""A disk that fills and is freed under ``thidua serve`` while events are published."""

import json
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from itertools import count
from pathlib import Path

import httpx
import pytest

from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served
from thidua.client.door_client import JOSE, DoorClient, Publisher
from thidua.signing import SigningKey, parse_jws

pytestmark = pytest.mark.system

REGISTERED = "thidua.units.unit-registered.v1"
RESUME_SECONDS = 30
UNSHARE = (
    "unshare",
    "--map-root-user",
    "--mount",
    "--pid",
    "--mount-proc",
    "--fork",
    "--kill-child",
)
"""In namespaces of its own the test needs no root, and leaves neither a mount nor a process behind."""


class Office:
    """A publisher that sends each event until the door acknowledges it, and never again after that."""

    def __init__(self, served):
        home, self.url = served.data / "secrets" / "founding", served.url
        kid = json.loads((home / "founded.json").read_bytes())["root_kid"]
        key = SigningKey.from_pem((home / "keys" / "root.pem").read_bytes())
        with closing(DoorClient(self.url)) as door:
            heads = {"units": door.head(kid, "units")}
        self.publisher = Publisher(ORIGIN, f"/authorities/{AUTHORITY}", kid, key, heads)
        self.acknowledged, self.recorded, self.turned_away = [], 0, 0
        self._stop = threading.Event()

    @contextmanager
    def publishing(self):
        with ThreadPoolExecutor(1) as thread:
            running = thread.submit(self._publish)
            try:
                yield
            finally:
                self._stop.set()
        running.result()

    def _publish(self):
        headers, numbers, jws = {"content-type": JOSE, "prefer": "wait=1"}, count(1), None
        with httpx.Client(base_url=self.url, headers=headers, timeout=PATIENCE) as http:
            while not self._stop.wait(0.1):
                jws = jws or self._sign(f"U{next(numbers)}")
                status = http.post("/v1/events", content=jws).status_code
                assert status in (200, 202, 503), status
                self.recorded += status == 200
                self.turned_away += status == 503
                if status != 503:
                    self.acknowledged.append(parse_jws(jws).hash)
                    self.publisher.entered(REGISTERED, jws)
                    jws = None

    def _sign(self, unit):
        data = {"unit": unit, "name_vi": f"Sở {unit}", "short_vi": unit, "kind": "other"}
        data |= {"province": unit, "valid_from": "2015-01-01", "basis": "QĐ 1"}
        return self.publisher.sign(REGISTERED, AUTHORITY, data)


def fill(disk, logs):
    """Use up the disk, and the end of each log's last page, so that no log line can be written either."""
    for path in (disk / "filler", *logs.glob("*.log")):
        with suppress(OSError), path.open("ab", buffering=0) as file:
            while file.write(b"\n" * 4096):
                pass


def fill_and_free(folder):
    disk = folder / "disk"
    disk.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk], check=True)
    with Served(folder, "disk/data") as served:
        served.start(*IDENTITY, "--access", "public")
        office = Office(served)
        with office.publishing():
            wait_until(lambda: office.recorded >= 5, "events before the disk is full")

            def is_blocked():
                # The processes free a little space themselves, for example by replacing a file.
                fill(disk, served.data / "logs")
                return office.turned_away >= 20

            wait_until(is_blocked, "the door to turn events away")
            status, before = served.admin("status"), office.recorded
            assert status.returncode == 1, status.stderr
            assert "is full, nothing can be written" in status.stdout, status.stdout

            (disk / "filler").unlink()
            freed = time.monotonic()
            wait_until(lambda: office.recorded > before, "writing to resume")
            assert time.monotonic() - freed < RESUME_SECONDS

        with closing(DoorClient(served.url)) as door:
            wait_until(lambda: door.status()["quiet"], "every process to catch up")
            outcomes = {door.receipt(event).outcome for event in office.acknowledged}
        assert outcomes == {"recorded"}, outcomes
        wait_until(lambda: served.admin("status").returncode == 0, "a good status")
        archive = served.data / "archive"
        wait_until((archive / "checks.json").exists, "the self-check")
        assert json.loads((archive / "checks.json").read_bytes())[0]["verdict"] == "holds"


def test_writing_resumes_after_a_full_disk_and_nothing_acknowledged_is_lost(tmp_path):
    result = subprocess.run(
        [*UNSHARE, sys.executable, "-m", "tests.tools.running.test_full_disk", tmp_path],
        cwd=Path(__file__).parents[3],
        capture_output=True,
        text=True,
        check=False,
        timeout=3 * PATIENCE,
    )
    assert result.returncode == 0, result.stdout + result.stderr


if __name__ == "__main__":
    fill_and_free(Path(sys.argv[1]))
