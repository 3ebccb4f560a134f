"""
The steps of docs/operate/failover.md: a commit point, a restore from it, and three hosts.

Each host is a Compose project on this engine. Its address is the gateway of a Docker network of its own.
The third host runs only Redis and Sentinel, because three complete stacks overload a small machine.
"""

import base64
import json
import re
import secrets
import threading
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any, Final

from tests.deploy.large_uploads import AUTHORITY, CYCLE, start_year
from tests.deploy.manual import BLOCK, ROOT, type_in
from tests.deploy.proof import require
from tests.deploy.registrar import registration
from tests.deploy.stack import DEPLOY, Stack, StackError, get, run
from tests.door.evidence.files import pdf
from tests.support.s3_server import S3Server
from tests.support.waiting import wait_until
from thidua.client.door_client import DoorBusyError, DoorClient, DoorUnreachableError, Publisher
from thidua.client.uploads import EvidenceClient
from thidua.signing import parse_jws
lazy from tests.deploy.steps import Steps

RESTORING: Final = "### Restoring with Compose\n"
STATUS: Final = ("run", "--rm", "--no-deps", "--no-TTY", "operator", "status", "--inside")
REPLICATION: Final = (
    "REDISCLI_AUTH=$(cat /run/secrets/redis_operator_password) redis-cli --user operator "
    "info replication"
)


@dataclass(slots=True)
class Acknowledged:
    """The signed receipts and the files that the authority was given or has uploaded."""

    root: Publisher
    receipts: dict[str, str] = field(default_factory=dict)
    files: dict[str, bytes] = field(default_factory=dict)

    def register_unit(self, stack: Stack) -> None:
        """Send a new event until it is recorded, as an outbox does, and keep its receipt."""
        unit, event = f"DV{len(self.receipts)}", ""

        def is_recorded() -> bool:
            nonlocal event
            try:
                event = event or registration(stack, self.root.key, unit)
                if door.send(event, wait=2).outcome != "recorded":
                    return False
                self.receipts[parse_jws(event).hash] = door.signed_receipt(parse_jws(event).hash)
            except DoorBusyError, DoorUnreachableError:
                return False
            return True

        with closing(DoorClient(stack.door_url, timeout=5)) as door:
            wait_until(is_recorded, f"the registration of {unit}")

    def upload_file(self, stack: Stack) -> None:
        path, content = stack.folder / "upload.pdf", pdf(5000 + len(self.files))
        path.write_bytes(content)
        status = self._evidence(stack).put(path, unit=AUTHORITY, subject=CYCLE, wait=120)
        require(status["state"] == "recorded", status)
        self.files[status["hash"]] = content

    def check(self, stack: Stack) -> str:
        """Check that *stack* answers with the same receipts and files."""
        with closing(DoorClient(stack.door_url)) as door:
            for event_hash, receipt in self.receipts.items():
                require(door.signed_receipt(event_hash) == receipt, f"{event_hash} has changed")
        for number, (sha256, content) in enumerate(self.files.items()):
            path = stack.folder / f"download-{number}.pdf"
            self._evidence(stack).fetch(sha256, path)
            require(path.read_bytes() == content, f"the file {sha256} has changed")
            path.unlink()
        return f"{len(self.receipts)} receipts, {len(self.files)} files"

    def _evidence(self, stack: Stack) -> EvidenceClient:
        return EvidenceClient(stack.pages_url, self.root.origin, self.root.kid, self.root.key)


def prove_lost_machine(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet and becomes the first host."""
    with ExitStack() as cleanup:
        addresses = [
            cleanup.enter_context(host_address(f"{stack.project}-lan{n}")) for n in (1, 2, 3)
        ]
        alerts_url, alerts = cleanup.enter_context(_webhook_receiver(addresses[0]))
        s3 = S3Server(stack.folder / "s3", addresses[0])
        cleanup.callback(s3.stop)
        with steps.step("a single machine with a year and a file"), ThreadPoolExecutor(1) as pool:
            started = pool.submit(s3.start)
            acknowledged = Acknowledged(start_year(stack, access="public"))
            acknowledged.register_unit(stack)
            acknowledged.upload_file(stack)
            started.result()
        with steps.step("a commit point and an alert receiver are configured"):
            _configure(stack, s3.url(), alerts_url)
            acknowledged.register_unit(stack)
            acknowledged.upload_file(stack)
            stack.operator(
                "backup",
                "/backups/one",
                "--secrets",
                "/secrets",
                "--plain-keys",
                "--same-disk",
                "--keys",
                "/keys/one",
            )
        with steps.step("the commit point is unreachable: the caretaker sends an alert"):
            # Without a grace period, the start of the services may have caused an alert too.
            wait_until(lambda: not _reports_commit_point(alerts), lambda: f"recovery: {alerts}")
            s3.freeze()
            wait_until(lambda: _reports_commit_point(alerts), lambda: f"an alert: {alerts}")
            s3.wake()
            acknowledged.register_unit(stack)
        with steps.step("the manual: restored from the commit point and the keys") as notes:
            _lose_and_restore(stack)
            notes.append(acknowledged.check(stack))
        hosts = [stack, *(cleanup.enter_context(_copied_host(stack, n)) for n in (2, 3))]
        with steps.step("make up on the hosts"):
            _start_hosts(hosts, addresses)
        _prove_three_hosts(hosts, addresses, acknowledged, steps)


def _configure(stack: Stack, commit_point_url: str, alerts_url: str) -> None:
    secret = f"whsec_{base64.b64encode(secrets.token_bytes(32)).decode()}"
    alerts = f'grace_seconds = 0\n[webhooks.test]\nurl = "{alerts_url}"\nsecrets = ["{secret}"]'
    stack.as_root(f"echo '{commit_point_url}' >secrets/commit_point_url")
    stack.as_root(f"echo '{alerts}' >secrets/alerts.toml")
    stack.overrides["STORES_INTERNAL"] = "false"
    stack.up()


def _reports_commit_point(alerts: Sequence[Any]) -> bool:
    return bool(alerts) and "commit point" in str(alerts[-1]["data"]["open"])


def _scheduled_backup(stack: Stack) -> str:
    script = "ls /backups/scheduled/*/manifest.json 2>/dev/null || sleep 2"
    return stack.compose("exec", "--no-TTY", "caretaker", "sh", "-c", script).strip()


def _lose_and_restore(stack: Stack) -> None:
    before = stack.entries()
    stack.lose_stores()
    stack.as_root("rm -rf secrets/* backups/* && cp -a backup-keys/one/. secrets/")
    section = (
        (ROOT / "docs" / "operate/failover.md").read_text(encoding="utf-8").split(RESTORING)[1]
    )
    commands = next(BLOCK.finditer(section))["text"]
    type_in(stack, stack.folder, commands.replace(" restore", " restore --access public"))
    require(stack.entries() == before, "the restored log differs")


def _start_hosts(hosts: Sequence[Stack], addresses: Sequence[str]) -> None:
    first, second, third = hosts
    first.compose("down")
    for host, address in zip(hosts, addresses, strict=True):
        host.overrides |= {"THIDUA_HOSTS": ",".join(addresses), "THIDUA_HOST_ADDRESS": address}
    # Start the servers that the first host waits for, so that the stacks can start one after the other.
    for host in (second, third):
        host.write_settings()
        run("docker", "tag", first.image, host.image)
        _compose_host(host, "up", "--detach", "redis")
    first.up()
    second.up()


def _prove_three_hosts(
    hosts: Sequence[Stack], addresses: Sequence[str], acknowledged: Acknowledged, steps: Steps
) -> None:
    first, second, _ = hosts
    serving = (first, second)
    with steps.step("the first host is the primary, and both stacks serve one log") as notes:
        roles = [_role(host) for host in hosts]
        require(roles == ["master", "slave", "slave"], roles)
        notifying = [bool(host.compose("ps", "--quiet", "notifications")) for host in serving]
        require(notifying == [True, False], f"notifications: {notifying}")
        _check_published(first, addresses[0])
        _check_published(second, addresses[1])
        acknowledged.upload_file(first)
        acknowledged.register_unit(second)
        notes.append(acknowledged.check(second))
    with steps.step("a caretaker makes a backup by itself, and the status is good") as notes:
        notes.append(wait_until(lambda: _scheduled_backup(first), "a scheduled backup"))
        notes.append(second.compose(*STATUS).splitlines()[0])
    with steps.step("the primary's host is killed") as notes:
        _compose_host(first, "kill")
        killed = time.monotonic()
        acknowledged.register_unit(second)
        notes.append(f"writing resumed after {time.monotonic() - killed:.0f} s")
    with steps.step("it returns as a replica") as notes:
        # After a reboot, Docker starts the containers in no particular order.
        stopped = _compose_host(first, "ps", "--all", "--format", "{{.Name}}").split()
        run(
            "docker",
            "start",
            *(name for name in stopped if not re.search("-(init|provision)-", name)),
        )
        wait_until(lambda: _role(first) == "slave", "the former primary as a replica")
        acknowledged.register_unit(first)
        notes.append(acknowledged.check(first))
    with steps.step("the new primary restarts at once without its data") as notes:
        [emptied] = [host for host in hosts if _role(host) == "master"]
        _compose_host(emptied, "exec", "--no-TTY", "redis", "sh", "-c", "rm -rf /data/*")
        run("docker", "restart", "--time", "0", emptied.inspected("redis")["Id"])
        wait_until(lambda: _role(emptied), "the emptied server")
        require(_role(emptied) == "slave", "an empty server has become the primary")
        acknowledged.register_unit(second)
        notes.append(acknowledged.check(first))
    with steps.step("all hosts are ready and sign the same checkpoint"):
        wait_until(lambda: all(map(_is_ready, hosts)), "the readiness of all hosts")
        wait_until(lambda: len(set(map(_checkpoint, serving))) == 1, "equal checkpoints")


def _compose_host(host: Stack, *words: str) -> str:
    return host.compose("--file", str(DEPLOY / "compose.hosts.yaml"), *words)


def _role(host: Stack) -> str:
    """Return the role of a host's Redis, or an empty string while it has not started."""
    try:
        info = host.compose("exec", "--no-TTY", "redis", "sh", "-c", REPLICATION)
    except StackError:
        return ""
    return "".join(re.findall(r"^role:(\w+)", info, re.MULTILINE))


def _check_published(host: Stack, address: str) -> None:
    """Check that Redis and Sentinel are published only on the private address, where a balancer finds the host ready."""
    for service in ("redis", "sentinel"):
        bindings = host.inspected(service)["HostConfig"]["PortBindings"].values()
        require([bound["HostIp"] for port in bindings for bound in port] == [address], bindings)
    for port in ("PAGES_PORT", "DOOR_PORT"):
        response = get(f"http://{address}:{host.ports[port]}/health/ready", trust_env=False)
        require(response.is_success, f"{port}: {response.text}")


def _is_ready(host: Stack) -> bool:
    return set(_compose_host(host, "ps", "--format", "{{.Health}}").split()) == {"healthy"}


def _checkpoint(host: Stack) -> bytes:
    return get(f"{host.pages_url}/archive/checkpoint").raise_for_status().content


@contextmanager
def host_address(network: str) -> Iterator[str]:
    run("docker", "network", "create", network)
    try:
        gateway = "{{(index .IPAM.Config 0).Gateway}}"
        yield run("docker", "network", "inspect", "--format", gateway, network).strip()
    finally:
        run("docker", "network", "rm", network)


@contextmanager
def _copied_host(first: Stack, number: int) -> Iterator[Stack]:
    """Provide another host, with the first one's settings and its secrets except the root key."""
    host = Stack(
        first.folder / f"host{number}",
        first.setup,
        first.founded_at,
        f"{first.project}-host{number}",
        tls=False,
        overrides=dict(first.overrides),
    )
    host.folder.mkdir()
    first.as_root(f"tar -c --exclude=mounts --exclude=root.pem secrets | tar -x -C host{number}")
    try:
        yield host
    except Exception:
        host.print_logs()
        raise
    finally:
        host.remove()


@contextmanager
def _webhook_receiver(address: str) -> Iterator[tuple[str, list[Any]]]:
    """Provide the URL of a webhook receiver and the list of the payloads that it has received."""
    payloads = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            payloads.append(json.loads(self.rfile.read(int(self.headers["content-length"]))))
            self.send_response_only(204)
            self.end_headers()

    with HTTPServer((address, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://{address}:{server.server_port}/", payloads
        finally:
            server.shutdown()
