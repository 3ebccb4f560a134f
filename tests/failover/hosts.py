"""One host of the installation: Redis, Sentinel and the services, configured as ``deploy/`` configures them."""

import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterable
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from pathlib import Path

import redis
import yaml
from redis.backoff import NoBackoff
from redis.retry import Retry

from services.__main__ import PORTS
from services.archive.store import SealedLog
from services.tools.installation.provisioning.replication import (
    REDIS_PORT,
    SENTINEL_PORT,
    SENTINEL_USER,
)
from services.tools.installation.provisioning.secrets_folder import FOUNDING, REPLICATION_MOUNT
from services.tools.installation.runtime.forking import FORK_SERVER, ForkedProcess
from thidua.log import Names
lazy from tests.failover.network import Node

DEPLOY = Path(__file__).parents[2] / "deploy"
PROBE_SECONDS = 3


class Host:
    """A host that runs *services* with the common *settings*. Its secrets, volumes and log files are in *folder*."""

    def __init__(
        self, node: Node, folder: Path, services: Iterable[str], settings: dict[str, str]
    ) -> None:
        self.node = node
        self.folder = folder
        self.services = tuple(services)
        self.secrets = folder / "secrets"
        self.volumes = folder / "volumes"
        self.archive = SealedLog(self.volumes / "archive")
        self.processes: dict[str, subprocess.Popen[bytes] | ForkedProcess] = {}
        self.settings = settings | {
            "THIDUA_ARCHIVE_DIR": str(self.archive.folder),
            "THIDUA_DATABASE_URL": f"sqlite:///{self.volumes / 'read-models.sqlite3'}",
            "THIDUA_EVIDENCE_FOLDER": str(self.volumes / "evidence"),
            "THIDUA_ROOT_SPKI_FILE": str(self.secrets / "root_spki"),
        }

    def __str__(self) -> str:
        return self.node.name

    def start_single_redis(self) -> None:
        """Start Redis as on a single machine, where a log is initialised or restored."""
        self._spawn("redis", self._redis_command(), {})

    def start_replication(self, addresses: Iterable[str]) -> None:
        """Start Sentinel and Redis with the deployment's own scripts."""
        hosts = {"THIDUA_HOSTS": ",".join(addresses), "THIDUA_HOST_ADDRESS": self.node.address}
        for name, arguments in (("sentinel", []), ("redis", self._redis_command())):
            script = (DEPLOY / "hosts" / f"start-{name}").read_text(encoding="utf-8")
            self._spawn(name, ["sh", "-c", self._localise(script, name), name, *arguments], hosts)

    def start_services(self) -> None:
        for name in self.services:
            key = "reporting" if name == "archive" else name
            settings = self.settings | {
                "THIDUA_REDIS_URL_FILE": str(self.secrets / f"redis_url_{name}"),
            }
            if (key_file := self.secrets / FOUNDING / "keys" / f"{key}.pem").exists():
                settings["THIDUA_SIGNING_KEY_FILE"] = str(key_file)
            command = [sys.executable, "-m", "services", "run", name, "--host", self.node.address]
            with (self.folder / f"{name}.log").open("ab") as log:
                self.processes[name] = FORK_SERVER.fork(
                    name,
                    command,
                    env=os.environ | settings,
                    stdout=log,
                    cwd=self.folder,
                    prepare=self.node.join,
                )

    def send_signal(self, number: signal.Signals) -> None:
        for process in self.processes.values():
            try:
                os.killpg(process.pid, number)
            except ProcessLookupError:  # It has exited, or has not created its group yet.
                process.send_signal(number)

    def stop(self, number: signal.Signals = signal.SIGKILL) -> None:
        self.send_signal(number)
        for process in self.processes.values():
            process.wait()
        self.processes.clear()

    def delete_volumes(self) -> None:
        shutil.rmtree(self.volumes)

    def exited_processes(self) -> list[str]:
        return [
            f"{name} on {self} exited with code {code}"
            for name, process in self.processes.items()
            if (code := process.poll()) is not None
        ]

    def readiness_problems(self) -> list[str]:
        replies = {name: self.get(name, "/health/ready") for name in self.services}
        return [
            f"{name} on {self} is not ready: {text}"
            for name, (status, text) in replies.items()
            if status != 200
        ]

    def url(self, service: str) -> str:
        return f"http://{self.node.address}:{PORTS[service]}"

    def get(self, service: str, path: str) -> tuple[int | None, str]:
        """Return the status and text of a service's response, or ``None`` and the error."""
        with closing(HTTPConnection(self.node.address, PORTS[service], PROBE_SECONDS)) as client:
            try:
                client.request("GET", path)
                response = client.getresponse()
                return response.status, response.read().decode()
            except (OSError, HTTPException) as error:
                return None, repr(error)

    def redis(self) -> redis.Redis:
        return self.connect(REDIS_PORT, "operator", self.secret("redis_operator_password"))

    def sentinel(self) -> redis.Redis:
        password = self.secret(f"{REPLICATION_MOUNT}/sentinel_password")
        return self.connect(SENTINEL_PORT, SENTINEL_USER, password)

    def connect(self, port: int, user: str, password: str) -> redis.Redis:
        return redis.Redis(
            self.node.address,
            port,
            username=user,
            password=password,
            protocol=2,
            socket_timeout=PROBE_SECONDS,
            socket_connect_timeout=PROBE_SECONDS,
            retry=Retry(NoBackoff(), 0),
        )

    def log_length(self) -> int:
        """Return the number of entries in this host's Redis."""
        with self.redis() as client:
            return client.xlen(Names().log)

    def secret(self, name: str) -> str:
        return (self.secrets / name).read_text(encoding="utf-8")

    def _redis_command(self) -> list[str]:
        """Return the command line of the Compose file's Redis, with the default of every variable."""
        compose = yaml.safe_load((DEPLOY / "compose.yaml").read_text(encoding="utf-8"))
        words = compose["services"]["redis"]["command"]
        return [self._localise(re.sub(r"\$\{\w+:-(.*?)\}", r"\1", word)) for word in words]

    def _localise(self, text: str, volume: str = "redis") -> str:
        """Replace the paths inside a container by this host's folders."""
        folders = {
            "/data": self.volumes / volume,
            "/run/replication": self.secrets / REPLICATION_MOUNT,
            "/run/secrets": self.secrets,
        }
        return re.sub("|".join(folders), lambda match: str(folders[match[0]]), text)

    def _spawn(self, name: str, command: list[str], variables: dict[str, str]) -> None:
        (self.volumes / name).mkdir(parents=True, exist_ok=True)
        with (self.folder / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(
                [*self.node.enter, *command],
                env=os.environ | variables,
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
