"""Plain Compose restarts a real installation with HTTPS or refuses, and the example year runs beside that installation."""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Final

from tests.deploy.checkout import FOLDER_SETTINGS, Checkout
from tests.deploy.proof import check_tls, require
from tests.deploy.stack import StackError, get, run
from thidua.service.embedded_redis import LOOPBACK, free_port

if TYPE_CHECKING:
    from tests.deploy.stack import Stack
    from tests.deploy.steps import Steps

LINK: Final = re.compile(r"http://\S+/tham-gia#\S+")


def prove_plain_compose(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    real = Checkout.clone(stack, "real")
    with steps.step("a real log"):
        real.run("make up")
        real.register_unit("DVA")
        entries = real.entries()
    with steps.step("docker compose up turns HTTPS on, with a certificate") as notes:
        real.run("echo COMPOSE_PROFILES=tls >> deploy/.env && docker compose up --wait")
        real.run("sudo cat deploy/secrets/tls/certificate.pem > certificate.pem")
        os.environ["SSL_CERT_FILE"] = str(real.folder / "certificate.pem")
        stack.tls = True
        notes.append(check_tls(stack))
    with steps.step("a restart with plain Compose keeps HTTPS") as notes:
        real.run("make down")
        require(not _containers(stack.project), "make down has left containers")
        real.run("docker compose up --wait")
        notes.append(check_tls(stack))
        require(real.entries() == entries, "the log has changed")
    with steps.step("what plain Compose cannot honour is refused before a container changes"):
        for setting in ("THIDUA_HOSTS=127.0.0.1,127.0.0.2,127.0.0.3", "THIDUA_ENV_FILE=other.env"):
            _check_refused(real, setting)
    _prove_example(real, steps)
    with steps.step("docker compose down stops everything, even with a refused setting"):
        real.run("echo THIDUA_HOSTS=127.0.0.1 >> deploy/.env && docker compose down")
        require(not _containers(stack.project), "containers are left")


def _check_refused(checkout: Checkout, setting: str) -> None:
    before = _containers(checkout.stack.project)
    try:
        checkout.run(f"{setting} docker compose up --detach")
    except StackError as error:
        require("run make up" in str(error), error)
    else:
        raise StackError(f"{setting} was not refused")
    require(_containers(checkout.stack.project) == before, "a container has changed")
    for command in ("ps", "logs"):
        require("door" in checkout.run(f"{setting} docker compose {command}"), command)


def _prove_example(real: Checkout, steps: Steps) -> None:
    port = free_port()
    site = f"http://{LOOPBACK}:{port}"
    folders = " ".join(f"{name}=$PWD/deploy/secrets" for name in FOLDER_SETTINGS)
    exported = f"set -a; . deploy/.env; {folders} THIDUA_ENV_FILE=.env THIDUA_LANGUAGE=en"
    command = f"{exported}; deploy/example --port {port}"
    before = _describe_installation(real)
    try:
        with steps.step("the example year, with the real installation's variables exported"):
            printed = real.run(command)
            require("Next year's chair: Sở VHTTDL Lào Cai" in printed, printed)
            require("Lai Châu" in get(f"{site}/en/").text, "the first page lacks the year")
            keys = get(f"{site}/ban-lam-viec/tep/demo_keys.js").raise_for_status()
            require("PRIVATE KEY" not in keys.text, "a private key is served")
        with steps.step("repeating it prints new links, which need no confirmation"):
            links = LINK.findall(real.run(command))
            require(len(set(links) - set(LINK.findall(printed))) == 8, links)
            _join(real.stack.folder / "ministry", links[0])
            _join(real.stack.folder / "province", links[1])
    finally:
        real.run(f"{command} --remove")
    with steps.step("the example is removed, and the real installation is unchanged"):
        left = real.run("docker ps --all; docker volume ls; docker network ls; docker image ls")
        require(f"thidua-example-{port}" not in left, left)
        require(not real.run("ls deploy/example-data"), "the example's files are left")
        require(_describe_installation(real) == before, "the real installation has changed")
        real.register_unit("DVB")


def _join(folder: Path, link: str) -> None:
    folder.mkdir()
    program = str(Path(sys.executable).with_name("thidua"))
    run("env", f"--chdir={folder}", program, "key", "join", link, "--patience", "30")


def _describe_installation(checkout: Checkout) -> list[object]:
    stack = checkout.stack
    return [
        _containers(stack.project),
        checkout.entries(),
        run("docker", "image", "inspect", "--format={{.Id}}", stack.image, f"{stack.image}-proxy"),
        checkout.run("sudo find deploy/.env deploy/secrets -type f -exec sha256sum {} + | sort"),
    ]


def _containers(project: str) -> set[str]:
    """Return the ID, state and start time of each of a project's containers."""
    label = f"label=com.docker.compose.project={project}"
    fields = "--format={{.Id}} {{.State.Status}} {{.State.StartedAt}}"
    ids = run("docker", "ps", "--all", "--quiet", "--filter", label).split()
    return {run("docker", "inspect", fields, container) for container in ids}
