"""The first start after an upgrade moves the data into the data folder, and a move can be killed, finished and undone."""

from typing import Final

from tests.deploy.checkout import Checkout
from tests.deploy.proof import require
from tests.deploy.upgrading import upgrade_blocks
lazy from tests.deploy.stack import Stack
lazy from tests.deploy.steps import Steps

KILLING_DOCKER: Final = """#!/bin/sh
PATH=${PATH#*:}
docker "$@" || exit
case $* in *:/source*"$KILLED_AFTER"*) case $* in *archive:/source*) kill -KILL $PPID ;; esac ;; esac
"""
"""A ``docker`` that kills its caller once a step of the move has been done for the archive."""


def prove_moved_data(stack: Stack, steps: Steps, *, release: str) -> None:
    """Run the steps on *stack*, which has no containers yet, with a log that *release* founded."""
    clone = Checkout.clone(stack, "thidua", release)
    data = clone.folder.with_name("data")
    forward, back = upgrade_blocks()
    with steps.step(f"a log of {release}"):
        clone.run("make up")
        clone.register_unit("DVA")
        clone.run("deploy/admin backups run")
        entries = clone.entries()
    with steps.step(
        "a start without the upgrade is refused, and the first after it moves the data"
    ):
        clone.run("git switch --detach newest")
        _check_no_start(clone, "deploy/admin upgrade")
        clone.run(forward.replace("RELEASE-COMMIT", "newest"))
        require(clone.entries() == entries, "the log has changed")
        clone.run("docker compose down -v && make up")
        require(clone.entries() == entries, "down -v has lost something")
    with steps.step("the move is undone, and a start that cannot move the data goes on"):
        clone.run("make down && deploy/admin move-data --back")
        clone.run(f"sudo touch {data}/stores/evidence/in-the-way && make up")
        clone.run(f"sudo rm {data}/stores/evidence/in-the-way")
        require(clone.entries() == entries, "the log has changed")
        require(not clone.run(f"sudo find {data}/stores {data}/secrets -type f"), "a copy is left")
        require("move-data" in clone.run("deploy/admin status 2>&1 || true"), "no move is asked")
        clone.check_refused("deploy/admin move-data", "run make down first")
    with steps.step("the move is killed while it copies, and while it deletes"):
        clone.run("make down")
        for step in ("cp -a", "find /source"):
            _kill_move(clone, step)
            _check_no_start(clone, "The move of the data is unfinished")
    with steps.step("the move is finished, and leaves no second copy"):
        clone.run("deploy/admin move-data && docker compose down -v && make up")
        require(clone.entries() == entries, "the log has changed")
        require((clone.folder / "deploy" / "secrets").readlink() == data / "secrets", "no link")
        require("move-data" not in clone.run("deploy/admin status 2>&1 || true"), "still asked")
        clone.register_unit("DVB")
        entries = clone.entries()
    with steps.step(f"the move is undone, and {release} runs the log again"):
        # The manual says to continue if there is nothing to undo.
        back = back.replace("upgrade --back", "upgrade --back || true")
        clone.run(back.replace("RELEASE-COMMIT", release))
        require(not clone.run(f"sudo find {data}/stores {data}/secrets -type f"), "a copy is left")
        require(clone.entries() == entries, "the log has changed")
        clone.register_unit("DVC")


def _check_no_start(clone: Checkout, reason: str) -> None:
    for start in ("make up", "docker compose run --rm provision"):
        clone.check_refused(start, reason)


def _kill_move(clone: Checkout, step: str) -> None:
    docker = clone.folder.with_name("bin") / "docker"
    docker.parent.mkdir(exist_ok=True)
    docker.write_text(KILLING_DOCKER, encoding="utf-8")
    docker.chmod(0o755)
    move = f"PATH={docker.parent}:$PATH KILLED_AFTER='{step}' deploy/admin move-data"
    code = clone.run(f"{move} >&2 || echo $?")
    require(code.strip() == "137", f"the move was not killed: {code}")
