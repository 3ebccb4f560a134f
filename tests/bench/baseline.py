"""A release as a benchmark baseline: its source from git, and a log and a signed load that it prepares."""

import json
import os
import subprocess
import sys
import tomllib
from configparser import ConfigParser
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from tests.bench.load import Signed
from thidua.deciding.judge_versions import NEWEST
from thidua_server.service.embedded_redis import RedisServer

COMMITS: Final = {
    "0.2.0": "f8ba2268",
    "0.3.0": "4e461f1f",
    "0.4.0": "ee648e2b",
    "0.5.0": "4b40f478",
    "0.6.0": "3192cd96",
    "0.7.0": "a22ae6d2",
    "0.8.0": "9011f49c",
    "0.9.0": "4137f1e7",
    "0.10.0": "2a5b6284",
    "0.11.0": "e3d00996",
    "0.12.0": "f96114f7",
    "0.13.0": "c138cd2b",
    "0.14.0": "690d2c71",
}
LAST_RELEASE: Final = [*COMMITS][-1]
MOST_GROWTH: Final = 1.1
"""The limit of a cost, relative to the last release."""
_REPOSITORY: Final = Path(__file__).parents[2]
_PREPARE: Final = """
import asyncio, json, sys
from pathlib import Path
import thidua
from tests.bench.load import cluster
from thidua.contracts import SERVICES
from thidua.deciding.judge_versions import NEWEST

assert Path(thidua.__file__).is_relative_to(Path.cwd()), thidua.__file__
folder, redis_url, count, version = Path(sys.argv[1]), sys.argv[2], *map(int, sys.argv[3:])
log = cluster(folder, redis_url)
asyncio.run(log.prepare(1))  # The door refuses an event dated before the opening of a later year.
load = list(log.reports(count))
authority, kind = log.founding.authority, "thidua.units.judge-activated.v2"
sign = getattr(log, "sign_next_event", None) or log.say  # Its name in release 0.2.0.
activations = [
    sign(authority, kind, authority, {"service": s, "version": v, "at_once": True}, load[0].rx_ms)
    for v in range(NEWEST + 1, version + 1)
    for s in SERVICES
]
print(json.dumps([[(e.service, e.subject, e.jws.decode(), e.rx_ms) for e in part] for part in (load, activations)]))
"""
"""A script for the baseline's own code. Later releases open the data of earlier ones, but not the reverse."""
_ORJSON: Final = """
import json

OPT_SORT_KEYS = None
JSONEncodeError = TypeError
_ENCODER = json.JSONEncoder(ensure_ascii=False, check_circular=False, sort_keys=True, separators=(",", ":"))

def dumps(value, option):
    return _ENCODER.encode(value).encode()
"""
"""The one call of ``orjson`` in releases up to 0.14.0, with the same bytes. Debian 12 has no wheel of that library."""


def start_interpreter(_name: str, command: list[str], **options: Any) -> subprocess.Popen[bytes]:
    """Start a process in a new interpreter, as Compose does, so that its time and memory are its own."""
    return subprocess.Popen(command, **{"stderr": subprocess.STDOUT, **options})


@dataclass(frozen=True, slots=True)
class PreparedLog:
    """
    A folder with keys and Redis files, and signed events that continue its log.

    The ``activations`` switch the log to the newest decision rules, which the baseline does not have.
    """

    folder: Path
    load: list[Signed]
    activations: list[Signed]


def _write_metadata(package: Path) -> None:
    """Put a package's own entry points before the installed ones, which name today's modules."""
    project = tomllib.loads((package / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    name, version = project["name"], project["version"]
    info = package / f"{name.replace('-', '_')}-{version}.dist-info"
    info.mkdir()
    (info / "METADATA").write_text(f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
    entry_points = ConfigParser()
    entry_points.read_dict(project.get("entry-points", {}))
    with (info / "entry_points.txt").open("w") as file:
        entry_points.write(file)


def _replace_orjson(folder: Path) -> None:
    """Give the replacement another name, because FastStream calls more of any module that is named ``orjson``."""
    (folder / "former_orjson.py").write_text(_ORJSON, encoding="utf-8")
    for path in (folder / "services" / "reporting").rglob("*.py"):
        source = path.read_bytes()
        path.write_bytes(source.replace(b"import orjson\n", b"import former_orjson as orjson\n"))


class Baseline:
    """The source of a *release*, extracted into *folder*. It runs with this interpreter and its libraries."""

    def __init__(self, folder: Path, release: str) -> None:
        self.folder = folder.resolve()
        folder.mkdir(parents=True)
        command = [
            "git",
            "archive",
            COMMITS[release],
            "services",
            "shared",
            "tests",
            "pyproject.toml",
        ]
        source = subprocess.run(command, cwd=_REPOSITORY, stdout=subprocess.PIPE, check=True)
        subprocess.run(["tar", "-x"], cwd=folder, input=source.stdout, check=True)
        for package in (folder, folder / "shared"):
            _write_metadata(package)
        _replace_orjson(folder)

    def spawn(self, name: str, command: list[str], **options: Any) -> subprocess.Popen[bytes]:
        """Start a Python command that imports the baseline's packages instead of the installed ones."""
        path = os.pathsep.join((str(self.folder), str(self.folder / "shared")))
        environment = {**options.get("env", os.environ), "PYTHONPATH": path}
        return start_interpreter(
            name, command, **{**options, "env": environment, "cwd": self.folder}
        )

    def prepare_log(self, folder: Path, events: int) -> PreparedLog:
        """Record the seed year up to its reporting stage in *folder*, and sign the next *events* events."""
        valkey = RedisServer(folder / "valkey")
        valkey.start()
        try:
            arguments = map(str, (folder, valkey.url, events, NEWEST))
            command = [sys.executable, "-c", _PREPARE, *arguments]
            script = self.spawn("prepare", command, stdout=subprocess.PIPE, stderr=None)
            output, _ = script.communicate()
        finally:
            valkey.stop()
        if script.returncode:
            raise subprocess.CalledProcessError(script.returncode, "the baseline's preparation")
        load, activations = (
            [Signed(service, subject, jws.encode(), rx_ms) for service, subject, jws, rx_ms in part]
            for part in json.loads(output)
        )
        return PreparedLog(folder, load, activations)
