"""An isolated Compose stack for tests, with its own project name, ports, image and settings."""

import base64
import json
import os
import re
import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

import httpx

from thidua.log import Entry, read_entry
from thidua.signing import SigningKey
from thidua_server.service.embedded_redis import LOOPBACK, free_port
lazy from services.tools.demo.format import Setup

DEPLOY: Final = Path(__file__).parents[2] / "deploy"
BACK_SECONDS: Final = 240.0
RESPONSE_SECONDS: Final = 60.0
PORTS: Final = ("PAGES_PORT", "DOOR_PORT", "VOTING_PORT", "PAGES_TLS_PORT", "DOOR_TLS_PORT")
STORES: Final = ("redis", "postgres")
OURS: Final = (
    "door",
    "units",
    "ballots",
    "pledges",
    "projector",
    "archive",
    "web",
    "notifications",
    "caretaker",
)
IN_VOLUMES: Final = {
    "THIDUA_STORE_ARCHIVE": "archive",
    "THIDUA_STORE_REDIS": "redis-data",
    "THIDUA_STORE_EVIDENCE": "evidence",
    "THIDUA_STORE_NOTIFICATIONS": "notifications",
    "THIDUA_STORE_VAULT": "vault",
}
"""The settings that keep the stores in volumes, whose size a test can limit."""

KILL: Final = "import os, sys; os.kill(int(sys.argv[1]), 9)"
READ_LOG: Final = """
import asyncio, base64
from thidua.log import Names
from thidua_server.service.settings import Settings
from thidua_server.service.stream_reader import new_client

async def read():
    client = new_client(Settings.from_environment().redis_url.get_secret_value())
    for name, fields in await client.xrange(Names().log):
        print(name.decode().partition("-")[0], base64.b64encode(fields[b"e"]).decode())
    await client.aclose()

asyncio.run(read())
"""


class StackError(Exception):
    """A command on the stack failed or a check did not pass; the message gives what was observed."""


def variables(deploy: Path = DEPLOY) -> dict[str, str]:
    """Return the settings in ``.env.example`` with their values."""
    lines = (deploy / ".env.example").read_text(encoding="utf-8").splitlines()
    pairs = (line.partition("=") for line in lines if re.match(r"[A-Z_]+=", line))
    return {name: value for name, _, value in pairs}


@dataclass(slots=True)
class Stack:
    """A test stack; *folder* is its data folder and contains its settings, and *setup* gives its log's name and authority."""

    folder: Path
    setup: Setup
    founded_at: str
    project: str = f"thidua-test-{os.getpid()}"
    ports: dict[str, int] = field(default_factory=lambda: {name: free_port() for name in PORTS})
    tls: bool = True
    access: str = "public"
    overrides: dict[str, str] = field(default_factory=dict)

    @property
    def image(self) -> str:
        """The name of the image built for this stack."""
        return f"{self.project}:test"

    @property
    def pages_url(self) -> str:
        """The base URL of the pages and the reporting API."""
        return self._url("PAGES")

    @property
    def door_url(self) -> str:
        """The base URL of the door."""
        return self._url("DOOR")

    def _url(self, name: str) -> str:
        if self.tls:
            return f"https://localhost:{self.ports[f'{name}_TLS_PORT']}"
        return f"http://{LOOPBACK}:{self.ports[f'{name}_PORT']}"

    def up(self) -> str:
        """Start the stack with ``deploy/up`` and return the script's output."""
        self.write_settings()
        output = run(str(DEPLOY / "up"), environment=self.environment(), seconds=900)
        if self.tls:
            certificate = self.folder / "certificate.pem"
            read = ("exec", "--no-TTY", "proxy", "cat", "/tls/certificate.pem")
            certificate.write_text(self.compose(*read), encoding="utf-8")
            # Trust the self-signed certificate, as a publisher who was given it would.
            os.environ["SSL_CERT_FILE"] = str(certificate)
        return output

    def compose(self, *words: str, seconds: float = 120) -> str:
        """Run a ``docker compose`` command on this stack and return its output."""
        options = ("--env-file", str(self.settings), "--file", str(DEPLOY / "compose.yaml"))
        command = ("docker", "compose", *options, *words)
        return run(*command, environment=self.environment(), seconds=seconds)

    def operator(self, *words: str, seconds: float = 300) -> str:
        """Run a ``thidua`` command in the operator container, with the stack's home folder."""
        home = ("--home", "/secrets/founding")
        return self.compose("run", "--rm", "--no-TTY", "operator", *words, *home, seconds=seconds)

    def root_key(self) -> SigningKey:
        """Read the authority's root key through a container, as an operator without root would."""
        once = ("run", "--rm", "--no-deps", "--no-TTY")
        pem = self.compose(*once, "--entrypoint", "cat", "init", "/founding/keys/root.pem")
        return SigningKey.from_pem(pem.encode())

    def entries(self, asked: str = "archive") -> list[Entry]:
        """Read the whole log from Redis, through the container of the service *asked*."""
        output = self.compose("exec", "--no-TTY", asked, "python", "-c", READ_LOG)
        lines = (line.split() for line in output.splitlines())
        return [read_entry(int(position), base64.b64decode(raw)) for position, raw in lines]

    def inspected(self, service: str) -> dict[str, Any]:
        """Return the ``docker inspect`` data of a service's container."""
        container = self.compose("ps", "--all", "--quiet", service).strip()
        [found] = json.loads(run("docker", "inspect", container))
        return dict(found)

    def kill(self, service: str) -> str:
        """
        Kill a service's main process with SIGKILL, as a crash would, and return the container's start time.

        ``docker kill`` would count as a manual stop, to which the restart policy does not apply.
        """
        state = self.inspected(service)["State"]
        guarded = ("--network", "none", "--cap-drop", "ALL", "--cap-add", "KILL")
        as_host = ("--pid", "host", "--user", "0:0", "--entrypoint", "python")
        run("docker", "run", "--rm", *guarded, *as_host, self.image, "-c", KILL, str(state["Pid"]))
        return str(state["StartedAt"])

    def wait_back(self, service: str, started: str) -> float:
        """Wait until Docker has restarted a service and it is healthy; return the seconds this took."""
        begun = time.monotonic()
        while True:
            state = self.inspected(service)["State"]
            if state["StartedAt"] != started and state["Health"]["Status"] == "healthy":
                return time.monotonic() - begun
            if time.monotonic() - begun > BACK_SECONDS:
                raise StackError(f"{service} did not come back: {json.dumps(state)[-800:]}")
            time.sleep(0.2)

    def print_logs(self) -> None:
        """Print the state of the containers and the end of their output."""
        try:
            print(self.compose("ps", "--all"), file=sys.stderr)
            print(self.compose("logs", "--no-color", "--tail", "40"), file=sys.stderr)
        except StackError as error:
            print(error, file=sys.stderr)

    def as_root(self, script: str) -> str:
        """Run a shell script as root in the stack's folder, where the containers' users own the files."""
        options = (
            "--rm",
            "--pull=never",
            "--network=none",
            "--user=0",
            f"--volume={self.folder}:/stack",
        )
        shell = ("--workdir=/stack", "--entrypoint=sh", self.image, "-c", script)
        return run("docker", "run", *options, *shell)

    def lose_stores(self) -> None:
        """Remove the containers, the volumes and the stores' files, but keep the secrets and the backups."""
        self.compose("down", "--volumes")
        self.as_root("rm -rf stores")

    def remove(self) -> None:
        """Remove the containers, networks, volumes, secrets and images."""
        try:
            self.compose(
                "--profile", "*", "down", "--volumes", "--remove-orphans", "--timeout", "0"
            )
            self.as_root("rm -rf stores secrets backups backup-keys vault-backups clone")
        except StackError as error:
            print(error, file=sys.stderr)
        subprocess.run(
            ["docker", "image", "rm", "--force", self.image, f"{self.image}-proxy"],
            capture_output=True,
            check=False,
        )

    @property
    def settings(self) -> Path:
        """The path of the stack's settings file."""
        return self.folder / "settings.env"

    def write_settings(self, deploy: Path = DEPLOY) -> None:
        """Write the stack's settings file, based on ``.env.example`` of the release in *deploy*."""
        values = {
            **variables(deploy),
            "THIDUA_ORIGIN": self.setup.origin,
            "THIDUA_AUTHORITY": self.setup.authority.code,
            "THIDUA_AUTHORITY_NAME": f'"{self.setup.authority.name_vi}"',
            "THIDUA_AUTHORITY_NAME_EN": f'"{self.setup.authority.name_en or ""}"',
            "THIDUA_FOUNDED_AT": self.founded_at,
            "THIDUA_ACCESS": self.access,
            "THIDUA_DATA_FOLDER": str(self.folder),
            "THIDUA_IMAGE": self.image,
            "PROXY_IMAGE": f"{self.image}-proxy",
            "COMPOSE_PROFILES": "tls" if self.tls else "",
            "TLS_ADDRESS": LOOPBACK,
            **{name: str(port) for name, port in self.ports.items()},
            **self.overrides,
        }
        # The environment may override images, for example with a mirror or a newer version.
        values |= {
            name: os.environ[name] for name in values if "IMAGE" in name and name in os.environ
        }
        values |= {"THIDUA_IMAGE": self.image, "PROXY_IMAGE": f"{self.image}-proxy"}
        text = "".join(f"{name}={value}\n" for name, value in values.items())
        self.settings.write_text(text, encoding="utf-8")

    def environment(self) -> dict[str, str]:
        """Return the current environment without stack settings, which would override the settings file."""
        # The manual's own make commands would inherit the ARGS of make test-deploy, also through MAKEFLAGS.
        left_out = {*variables(), "ARGS", "MAKEFLAGS"}
        own = {
            name: value
            for name, value in os.environ.items()
            if name not in left_out and not name.startswith(("THIDUA_", "COMPOSE_"))
        }
        return {
            **own,
            "COMPOSE_PROJECT_NAME": self.project,
            "THIDUA_ENV_FILE": str(self.settings),
        }


def containers_of(project: str) -> set[str]:
    """Return the name, ID, state and start time of each of a project's containers."""
    label = f"label=com.docker.compose.project={project}"
    fields = "--format={{.Name}} {{.Id}} {{.State.Status}} {{.State.StartedAt}}"
    ids = run("docker", "ps", "--all", "--quiet", "--filter", label).split()
    return {run("docker", "inspect", fields, container) for container in ids}


def get(url: str, **options: Any) -> httpx.Response:
    """Request a page with enough time for a first request on a busy machine, which compiles the templates."""
    return httpx.get(url, timeout=RESPONSE_SECONDS, **options)


def run(*command: str, environment: dict[str, str] | None = None, seconds: float = 120) -> str:
    """Run a command and return its output; raise :class:`StackError` with that output if it fails."""
    try:
        result = subprocess.run(
            command,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
            timeout=seconds,
            stdin=subprocess.DEVNULL,
        )
    except subprocess.TimeoutExpired as error:
        raise StackError(f"{' '.join(command)[:200]}: no end after {seconds:.0f} s") from error
    if result.returncode:
        output = (result.stdout + result.stderr)[-6000:]
        raise StackError(f"{' '.join(command)[:200]} ended with {result.returncode}:\n{output}")
    return result.stdout
