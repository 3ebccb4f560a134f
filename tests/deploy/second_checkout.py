"""A second checkout cannot take over a stack, and an installation keeps its data when its folder is moved."""

import json

from tests.deploy.checkout import COMPOSE, Checkout
from tests.deploy.manual import find_command
from tests.deploy.proof import require
from tests.deploy.stack import Stack, StackError, run
lazy from tests.deploy.steps import Steps


def prove_second_checkout(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    first = Checkout.clone(stack, "first")
    second = Checkout.clone(stack, "second")
    with steps.step("the first checkout records an event"):
        first.run("make up")
        first.register_unit("DVA")
        entries = first.entries()
    with steps.step("a second checkout is refused"):
        _check_refused(second)
    with steps.step("a copy of the folder, with the same keys, is refused"):
        first.run("sudo cp -a . ../copy")
        _check_refused(Checkout(stack, first.folder.with_name("copy")))
    with steps.step("the manual: a second installation shares no volume, image or port"):
        _check_separate(Checkout.clone(stack, "practice"))
    with steps.step("plain Compose in the second checkout starts no store; make up repairs"):
        second.run("docker compose up --detach || true")
        logs = second.run("docker compose logs provision")
        require("another installation" in logs, logs)
        require(not second.run("docker compose ps --quiet redis postgres"), "a store has started")
        first.run("make up")
        require(first.entries() == entries, "the log has changed")
    with steps.step("the folder is moved while the stack runs, and keeps its log"):
        first.folder = first.folder.rename(first.folder.with_name("moved"))
        _check_refused(second)
        first.run("make up")
        require(first.entries() == entries, "the log has changed")
        first.register_unit("DVB")
    with steps.step("the data of a stopped stack is protected too"):
        first.run("make down")
        require(not _containers(stack), "make down has left containers")
        _check_refused(second)


def _check_refused(checkout: Checkout) -> None:
    before = _containers(checkout.stack)
    for command in ("make up", "make down", "deploy/admin backups run"):
        try:
            checkout.run(command)
        except StackError as error:
            require("A second installation" in str(error), error)
        else:
            raise StackError(f"{command} was not refused")
    require(_containers(checkout.stack) == before, "a container has changed")


def _containers(stack: Stack) -> set[str]:
    label = f"label=com.docker.compose.project={stack.project}"
    listed = run("docker", "ps", "--all", "--filter", label, "--format", "{{.ID}} {{.State}}")
    return set(listed.splitlines())


def _check_separate(checkout: Checkout) -> None:
    """Compare the configurations without starting them, because the manual's name and ports may be in use here."""
    checkout.run("rm deploy/.env")
    default = _resources(checkout, COMPOSE)
    checkout.run(find_command("COMPOSE_PROJECT_NAME="))
    for compose in (COMPOSE, "docker compose"):
        shared = default & _resources(checkout, compose)
        require(not shared, f"{compose}: {shared}")


def _resources(checkout: Checkout, compose: str) -> set[str]:
    config = json.loads(checkout.run(f"env -u COMPOSE_PROJECT_NAME {compose} config --format json"))
    services = config["services"].values()
    return {
        *(volume["name"] for volume in config["volumes"].values()),
        *(service["image"] for service in services if "build" in service),
        *(port["published"] for service in services for port in service.get("ports", ())),
    }
