"""Checks of a running stack: hardened containers, the seed year's results, and no data lost in crashes."""

import socket
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, Final

import httpx

from services.portal.core.rendering.navigation import EVENT_CATALOGUE, HELP, REFUSAL_CATALOGUE
from services.portal.features.help.guide_files import FOLDER, PICTURES
from services.reporting.projector.temporary_rebuilds import fingerprints_of_log
from services.tools.demo.player import UNIT_REGISTERED, ScenarioPlayer
from services.tools.demo.sandbox import JUDGES
from tests.deploy.expected import differences
from tests.deploy.stack import OURS, STORES, Stack, StackError, get, run
from thidua.audit.rejudging import Rejudging
from thidua.client.door_client import DoorClient
from thidua.deciding.genesis import BY as GENESIS
from thidua.signing import SigningKey, parse_jws
from thidua_server.service.embedded_redis import LOOPBACK
lazy from services.tools.demo.format import Scenario
lazy from tests.deploy.steps import Steps
lazy from thidua.log import Entry

COMPILERS: Final = "cc gcc g++ clang make ld rustc go"


def require(holds: bool, otherwise: object) -> None:
    """Raise :class:`StackError` with the message *otherwise* unless the condition is true."""
    if not holds:
        raise StackError(str(otherwise))


def check_pages(stack: Stack) -> str:
    """Check that the pages respond in both languages and are marked as a sandbox."""
    for path, marker in (("/", "SỔ THỬ"), ("/en/", "SANDBOX"), ("/bo-phieu", "Bỏ phiếu kín")):
        page = get(f"{stack.pages_url}{path}")
        require(page.status_code == 200 and marker in page.text, f"{path}: {page.status_code}")
    for path in ("/v1/status", "/v1/refusals", "/v1/evidence", "/v1/door/openapi.json"):
        from_site, from_door = (get(url + path) for url in (stack.pages_url, stack.door_url))
        require(
            from_site.status_code == from_door.status_code == 200,
            f"{path}: {from_site.status_code}",
        )
    return stack.pages_url


def check_help(stack: Stack) -> str:
    """Check that the image serves every page and picture of the guide, and both catalogues."""
    pages = [f"{HELP}/{file.stem}" for file in FOLDER.glob("*.md")]
    for path in (HELP, EVENT_CATALOGUE, REFUSAL_CATALOGUE, *pages):
        status = get(stack.pages_url + path).status_code
        require(status == 200, f"{path}: {status}")
    pictures = list(PICTURES.iterdir())
    for file in pictures:
        served = get(f"{stack.pages_url}{HELP}/pictures/{file.name}")
        require(served.content == file.read_bytes(), f"{file.name}: {served.status_code}")
    return f"{len(pages)} pages, {len(pictures)} pictures"


def check_guards(stack: Stack) -> str:
    """Check that containers have no root user, capabilities, writable root or compiler, and publish ports only on loopback."""
    ports = []
    services = (*STORES, *OURS, "site", *(("proxy",) if stack.tls else ()))
    for service in services:
        details = stack.inspected(service)
        host, user = details["HostConfig"], details["Config"]["User"]
        name = host["RestartPolicy"]["Name"]
        require(user.partition(":")[0] not in ("", "0", "root"), f"{service} runs as {user!r}")
        require(host["ReadonlyRootfs"], f"{service}: its root is writable")
        require(host["CapDrop"] == ["ALL"] and not host["CapAdd"], f"{service}: {host['CapAdd']}")
        require(
            any("no-new-privileges" in one for one in host["SecurityOpt"]), f"{service}: privileges"
        )
        require(name == "always", f"{service} restarts {name!r}")
        require(host["Memory"] > 0 and host["PidsLimit"] > 0, f"{service} has no limits")
        require(host["LogConfig"]["Config"].get("max-size") is not None, f"{service}: endless logs")
        for bound in details["NetworkSettings"]["Ports"].values():
            ports += [(service, one["HostIp"]) for one in bound or ()]
    published = ("proxy", "proxy") if stack.tls else ("ballots", "door", "site")
    require(sorted(ports) == [(name, LOOPBACK) for name in published], ports)
    script = f"for name in {COMPILERS}; do command -v $name; done; true"
    found = run("docker", "run", "--rm", "--entrypoint", "sh", stack.image, "-c", script).strip()
    require(not found, f"compilers in the image: {found}")
    return f"{len(services)} containers"


def check_tls(stack: Stack) -> str:
    """Check that only TLS is exposed, with the door's size limit, no internal routes, and no access to the stores."""
    for url, own in ((stack.pages_url, "/"), (stack.door_url, "/v1/status")):
        page = get(url + own)
        require(page.is_success, f"{url}: {page.status_code}")
        require("max-age" in page.headers.get("strict-transport-security", ""), f"{url}: no HSTS")
        for path in ("/metrics", "/health/ready", "/health/live"):
            require(get(url + path).status_code == 404, f"{url}{path} can be seen")
    large = httpx.post(f"{stack.door_url}/v1/events", content=b"x" * 4_194_305, timeout=60)
    require(large.status_code == 413, f"a body over the limit: {large.status_code}")
    voting = get(f"{stack.door_url}/bo-phieu", follow_redirects=True)
    require(voting.is_success, f"the voting page: {voting.status_code}")
    for name in ("DOOR_PORT", "PAGES_PORT", "VOTING_PORT"):
        with socket.socket() as plain:
            require(plain.connect_ex((LOOPBACK, stack.ports[name])) != 0, f"{name} is open")
    for store in STORES:
        script = f"getent hosts {store} || echo nowhere"
        found = stack.compose("exec", "--no-TTY", "proxy", "sh", "-c", script)
        require(found.strip() == "nowhere", f"the proxy reaches {store}")
    logs = stack.compose("logs", "--no-color", "proxy")
    require("172." not in logs and "GET" not in logs, f"the proxy writes down who asks: {logs}")
    return "TLS alone"


@dataclass(slots=True)
class Crashes:
    """A killer of services, one at a time, while a scenario plays; each must recover before the next is killed."""

    stack: Stack
    steps: Steps
    services: Sequence[str]
    _running: threading.Thread | None = None
    _failed: list[Exception] = field(default_factory=list)

    def on_progress(self, done: int, total: int, _what: str) -> None:
        """Start the next kill in the background when its share of the scenario has been played."""
        share = total // (len(self.services) + 1)
        number, rest = divmod(done, share)
        if rest == 0 and 0 < number <= len(self.services):
            self.join()
            service = self.services[number - 1]
            self._running = threading.Thread(target=self._kill, args=(service, done))
            self._running.start()

    def join(self) -> None:
        """Wait until the last killed service has recovered; raise if any did not."""
        if self._running is not None:
            self._running.join()
        if self._failed:
            raise self._failed[0]

    def _kill(self, service: str, done: int) -> None:
        begun = time.monotonic()
        try:
            before = self.stack.kill(service)
            took = self.stack.wait_back(service, before)
            note = f"healthy {took:.1f} s after SIGKILL at line {done}"
            self.steps.add(f"  {service} killed and back", time.monotonic() - begun, note)
        except Exception as error:  # noqa: BLE001 - raised again in the playing thread
            self._failed.append(error)


def play(
    stack: Stack, scenario: Scenario, root: SigningKey, steps: Steps, killed: Sequence[str]
) -> str:
    """Play the scenario through the door while killing containers, and return a summary of the responses."""
    crashes = Crashes(stack, steps, killed)
    door = DoorClient(stack.door_url)
    kid = f"{scenario.setup.authority.code}/root"
    player = ScenarioPlayer(scenario, door, root, kid, crashes.on_progress)
    try:
        played = player.play()
    finally:
        door.close()
        crashes.join()
    return f"{played.recorded} recorded, {played.refused} refused as expected"


def check_outcome(stack: Stack, scenario: Scenario) -> dict[str, Any]:
    """Check that the reporting API, reading from PostgreSQL, returns the worked example's results."""
    outcome = _outcome(stack, scenario)
    found = differences(outcome)
    require(not found, "; ".join(found))
    return outcome


def check_log(stack: Stack, scenario: Scenario, root: SigningKey, *, restored: int = 0) -> str:
    """
    Check that no entry is lost or duplicated, that the log replays, and that the read models match it.

    *restored* is the number of restores so far, each of which adds one entry.
    """
    entries = stack.entries()
    require([entry.position for entry in entries] == list(range(1, len(entries) + 1)), "a gap")
    hashes = [parse_jws(entry.jws).hash for entry in entries if entry.jws is not None]
    require(len(hashes) == len(set(hashes)), "an event stands twice in the log")
    _check_event_count(entries, scenario, restored)
    rejudging = Rejudging(
        JUDGES, origin=scenario.setup.origin, root_spki=root.verifying_key.spki
    ).run(entries)
    require(rejudging.signatures == len(entries) - rejudging.said, f"not verified: {rejudging}")
    api = get(f"{stack.pages_url}/v1/fingerprints").raise_for_status().json()
    require(fingerprints_of_log(entries) == api["fingerprints"], "the fingerprints differ")
    return f"{len(entries)} entries, verified, fingerprints equal"


def check_restored(stack: Stack) -> str:
    """Check that a backup of the running system restores onto empty volumes with the same log, byte for byte."""
    keys = ("--secrets", "/secrets", "--plain-keys", "--same-disk", "--keys", "/keys/one")
    stack.operator("backup", "/backups/one", *keys)
    stack.operator("backup", "/backups/one", "--check")
    before, served = stack.entries(), _fingerprints(stack)
    stack.lose_stores()
    stack.compose("up", "--detach", "--wait", "redis", "postgres")
    output = stack.operator(
        "restore",
        "/backups/one",
        "--without-receipts",
        "--verify",
        "--reason",
        "Diễn tập khôi phục",
    )
    require("khớp / equal" in output, output)
    stack.up()
    after = stack.entries()
    require(after[:-1] == before, f"{len(before)} entries before, {len(after)} after")
    found = _fingerprints(stack)
    # The log-restored entry changes the read models of the timeline and the keys, and its reason is searchable.
    other = {name for name in served if served[name] != found[name]}
    require(other <= {"timeline", "keys", "search"}, f"other figures: {other}")
    return f"{len(before)} entries, {len(found) - len(other)} figures the very same"


def _fingerprints(stack: Stack) -> dict[str, str]:
    answer = get(f"{stack.pages_url}/v1/fingerprints")
    return dict(answer.raise_for_status().json()["fingerprints"])


def _check_event_count(entries: Sequence[Entry], scenario: Scenario, restored: int) -> None:
    """Check that the log has one publisher's event for each scenario line, unit key and restore."""
    registered = {
        str(line.data["unit"])
        for line in scenario.lines
        if line.type in UNIT_REGISTERED and line.expect is None
    }
    wanted = len(scenario.lines) + len(registered & scenario.setup.publishers.keys()) + restored
    published = [one for one in entries if one.by != GENESIS and not _is_derived(one)]
    require(len(published) == wanted, f"{len(published)} publishers' events instead of {wanted}")


def _is_derived(entry: Entry) -> bool:
    return entry.jws is not None and parse_jws(entry.jws).kid.startswith("services/")


def _outcome(stack: Stack, scenario: Scenario) -> dict[str, Any]:
    cycle = next(line.subject for line in scenario.lines if "/" in line.subject)
    answer = get(f"{stack.pages_url}/v1/outcome", params={"cycle": cycle})
    return dict(answer.raise_for_status().json())
