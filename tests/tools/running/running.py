"""``thidua serve`` as an operator runs it: a process of its own, observed from outside."""

import json
import os
import re
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import httpx
import psutil

from services.archive.store import SealedLog
from services.common.installation.recovery_mark import RecoveryMark
from tests.support.waiting import PATIENCE, wait_until
from thidua_server.service.embedded_redis import LOOPBACK, free_port

THIDUA = str(Path(sys.executable).with_name("thidua"))
ORIGIN = "thidua.test/p0"
AUTHORITY = "BVHTTDL"
NAME = "Bộ Văn hóa, Thể thao và Du lịch"
IDENTITY = ("--origin", ORIGIN, "--authority", AUTHORITY, "--name", NAME)


def thidua(*arguments, typed="", **environment):
    return subprocess.run(
        [THIDUA, *map(str, arguments)],
        env=os.environ | environment,
        input=typed,
        # Without a terminal of its own, a command reads a passphrase from its input.
        start_new_session=True,
        capture_output=True,
        text=True,
        check=False,
        timeout=PATIENCE,
    )


def succeeded(result):
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def is_alive(process):
    try:
        return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


def kill(processes):
    for process in processes:
        with suppress(psutil.NoSuchProcess):
            process.kill()
    wait_until(lambda: not any(map(is_alive, processes)), "killed processes to end")


class Served:
    """A data folder under *folder*. Leaving the context kills every process that was started on it."""

    def __init__(self, folder, name="data"):
        self.folder, self.data = folder, folder / name
        self.port = free_port()
        self.url = f"http://{LOOPBACK}:{self.port}"
        self.process, self._seen = None, []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process is not None:
            self.kill_all()
            kill(self._seen)

    def launch(self, *options, **environment):
        with (self.folder / "serve.out").open("w") as output:
            self.process = subprocess.Popen(
                [THIDUA, "serve", "--data", self.data, "--port", str(self.port), *options],
                env=os.environ | environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            )

    def start(self, *options, **environment):
        """Start the command, wait until it runs or asks for the set-up, and return its output so far."""
        self.launch(*options, **environment)
        wait_until(
            lambda: (
                re.search("Ctrl-C|do not share it|đừng gửi cho người khác", self.output())
                or self.process.poll() is not None
            ),
            self.output,
        )
        assert self.process.poll() is None, self.output()
        self._seen += self.children()
        return self.output()

    def output(self):
        return (self.folder / "serve.out").read_text(encoding="utf-8")

    def setup_link(self):
        return re.search(r"\S+/cai-dat#\S+", self.output())[0]

    def children(self):
        if self.process.poll() is not None:
            return []
        return psutil.Process(self.process.pid).children(recursive=True)

    def child(self, name):
        return psutil.Process(int((self.data / "run" / f"{name}.pid").read_text()))

    def services(self):
        """Return the supervised processes. Other children, such as a backup, end by themselves."""
        return [self.child(path.stem) for path in (self.data / "run").glob("*.pid")]

    def kill_supervisor(self):
        self.process.kill()
        self.process.wait()

    def kill_all(self):
        children = self.children()
        self.kill_supervisor()
        kill(children)

    def admin(self, *arguments):
        return thidua("admin", "--data", self.data, *arguments)

    def give_up_awaited_entries(self):
        """End the wait for receipts, if a repair has begun one."""
        if (mark := RecoveryMark.read(self.data / "archive")) and mark.awaits_receipts:
            succeeded(thidua("recover", "--without-receipts", "--yes", "--data", self.data))

    def wait_until_verifiable(self, position):
        """Return the archive once it has the entry at *position*, and published figures for V15 to check."""
        archive = SealedLog(self.data / "archive")
        wait_until(lambda: archive.position >= position, "sealing")
        wait_until(lambda: any(archive.public.glob("fingerprints/*[0-9]")), "the fingerprints")
        return archive

    def register_unit(self, unit, url=None):
        """Publish an event with the root key, through the site, and return its position in the log."""
        home = self.data / "secrets" / "founding"
        record = json.loads((home / "founded.json").read_text(encoding="utf-8"))
        data = {"unit": unit, "name_vi": f"Sở {unit}", "short_vi": unit, "kind": "other"}
        data |= {"province": unit, "valid_from": "2015-01-01", "basis": "QĐ 1"}
        event = {"type": "thidua.units.unit-registered.v1", "subject": AUTHORITY, "data": data}
        path = self.folder / f"{unit}.json"
        path.write_text(json.dumps(event), encoding="utf-8")
        sent = thidua(
            *("event", "send", path, "--json", "--wait", "30"),
            THIDUA_KID=record["root_kid"],
            THIDUA_SOURCE=f"/authorities/{AUTHORITY}",
            THIDUA_KEY_FILE=str(home / "keys" / "root.pem"),
            THIDUA_ORIGIN=record["origin"],
            THIDUA_URL=url or self.url,
            THIDUA_OUTBOX=str(self.folder / f"outbox-{unit}"),
        )
        return json.loads(succeeded(sent))["events"][0]["answer"]["position"]


def entry(url, position):
    """Return the bytes of a log entry, once the pages at *url* serve it."""

    def served():
        response = httpx.get(f"{url}/v1/entries/{position}", timeout=PATIENCE)
        return response.is_success and response.content

    return wait_until(served, f"entry {position}")


def in_memory(pid, *secrets):
    """Return whether the writable memory of a process that this one started contains any of the byte strings."""
    regions = re.findall(r"^(\w+)-(\w+) rw", Path(f"/proc/{pid}/maps").read_text(), re.MULTILINE)
    with Path(f"/proc/{pid}/mem").open("rb", buffering=0) as memory:
        for first, end in ((int(first, 16), int(end, 16)) for first, end in regions):
            with suppress(OSError):  # The region was unmapped meanwhile.
                region = os.pread(memory.fileno(), end - first, first)
                if any(secret in region for secret in secrets):
                    return True
    return False
