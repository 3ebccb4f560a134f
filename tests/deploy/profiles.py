"""After ``make up``, exactly the configured services run, and it names exactly the published addresses."""

import json
import re

from tests.deploy.checkout import Checkout
from tests.deploy.manual import ROOT
from tests.deploy.proof import require
from tests.deploy.stack import OURS, STORES, get, run
from thidua_server.service.embedded_redis import LOOPBACK, free_port

_LOGO = '<svg xmlns="http://www.w3.org/2000/svg"/>'
_SERVICES = {"tls": "proxy", "monitoring": "prometheus"}


def prove_profiles(stack, steps):
    """Run the steps on *stack*, which has no containers yet."""
    stack.ports["PROMETHEUS_PORT"] = free_port()
    own = Checkout.clone(stack, "profiles")
    with steps.step("a first start with plain Compose pulls nothing of ours, and mounts the logo"):
        own.run(f"printf '{_LOGO}' > deploy/logo.svg && echo LOGO_FILE=logo.svg >> deploy/.env")
        output = own.run("docker compose up --wait 2>&1")
        require(not re.search(r"(init|provision|site|door|web) +Pulling", output), output)
        _check_logo(stack)
    with steps.step("another language restarts nothing"):
        before = _running(stack).keys()
        own.run("THIDUA_LANGUAGE=en docker compose up --wait")
        require(_running(stack).keys() == before, "a container was replaced")
    with steps.step("both profiles on"):
        _start(own, "tls", "monitoring")
    with steps.step("HTTPS off, beside a running command"):
        command = own.run("deploy/admin compose run -d --no-deps --entrypoint sleep operator 1800")
        _start(own, "monitoring")
        _check_logo(stack)
        # This fails unless the command still runs.
        run("docker", "kill", command.strip())
    with steps.step("outbound access changes while monitoring runs"):
        own.run("echo STORES_INTERNAL=false >> deploy/.env")
        _start(own, "monitoring")
        [network] = json.loads(run("docker", "network", "inspect", f"{stack.project}_backend"))
        require(not network["Internal"], "the network is still internal")
    with steps.step("monitoring off, with its volume kept"):
        _start(own)
        run("docker", "volume", "inspect", f"{stack.project}_prometheus-data")
    with steps.step("the manual's uninstalling leaves nothing"):
        manual = (ROOT / "docs/operate/compose.md").read_text(encoding="utf-8")
        own.run(
            re.search(r"(?s)## Uninstalling.*?```sh\n(.*?)\n", manual)[1] + f" <<< {stack.project}"
        )
        for listing in (("ps", "--all"), ("volume", "ls"), ("network", "ls")):
            require(not _listed(stack, *listing), f"docker {listing[0]} still lists something")
        require(not own.folder.with_name("data").exists(), "the data folder is left")


def _start(checkout, *profiles):
    stack = checkout.stack
    output = checkout.run(f"echo COMPOSE_PROFILES={','.join(profiles)} >> deploy/.env && make up")
    containers = _running(stack).values()
    services = {one["Config"]["Labels"]["com.docker.compose.service"] for one in containers}
    require(services == {*OURS, *STORES, "site", *map(_SERVICES.get, profiles)}, services)
    names = ["PAGES_PORT", "DOOR_PORT", "VOTING_PORT"]
    if "tls" in profiles:
        names = ["PAGES_TLS_PORT", "DOOR_TLS_PORT"]
    if "monitoring" in profiles:
        names.append("PROMETHEUS_PORT")
    published = {
        f"{binding['HostIp']}:{binding['HostPort']}"
        for one in containers
        for bindings in one["NetworkSettings"]["Ports"].values()
        for binding in bindings or ()
    }
    require(published == {f"{LOOPBACK}:{stack.ports[name]}" for name in names}, published)
    printed = " ".join(re.findall(r"published: +(.*) \(", output))
    require(set(printed.split()) == published, output)


def _check_logo(stack):
    logo = get(f"{stack.pages_url}/static/logo")
    require((logo.headers["content-type"], logo.text) == ("image/svg+xml", _LOGO), logo.text)


def _running(stack):
    """Return the services' running containers by ID, without those of commands."""
    ids = _listed(stack, "ps", "--filter=label=com.docker.compose.oneoff=False")
    return {one["Id"]: one for one in json.loads(run("docker", "inspect", *ids))}


def _listed(stack, *command):
    label = f"--filter=label=com.docker.compose.project={stack.project}"
    return run("docker", *command, "--quiet", label).split()
