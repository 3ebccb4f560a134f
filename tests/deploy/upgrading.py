"""The manual's upgrade and rollback, run on a clone that goes from an earlier release to this one and back."""

import re
from typing import Final

from tests.deploy.checkout import COMPOSE, Checkout
from tests.deploy.manual import commands
from tests.deploy.proof import require
lazy from tests.deploy.stack import Stack
lazy from tests.deploy.steps import Steps

SECTION: Final = "Upgrade"


def prove_upgrade(stack: Stack, steps: Steps, *, release: str, is_practice: bool = False) -> None:
    """
    Create a log with the commit *release*, upgrade and roll back, checking that no entry is lost.

    *stack* must have no containers yet. With *is_practice*, only the clone's settings name its project.
    """
    # Use a production log, because only there do entries carry the current time.
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    clone = Checkout.clone(stack, "thidua", release)
    if is_practice:
        clone.make_practice_clone()
    forward, back = upgrade_blocks()
    with steps.step(f"a log of {release}"):
        clone.run("make up")
        clone.register_unit("DVA")
        if "caretaker:" in (clone.folder / "deploy" / "compose.yaml").read_text(encoding="utf-8"):
            # The first backup is due two minutes after the start. If the upgrade interrupted it, the status would be bad.
            clone.run(f"{COMPOSE} exec caretaker thidua backups run")
        before = clone.entries()
    with steps.step("the manual: upgraded to this release") as notes:
        report = clone.run(forward.replace("RELEASE-COMMIT", "newest"))
        clone.run("git diff --quiet newest")
        require(clone.entries() == before, "the log has changed")
        clone.register_unit("DVB")
        # An activation would rule out the way back.
        clone.run("deploy/admin log judge-version --keep")
        notes.append(_status(clone))
    if is_practice:
        with steps.step(
            "plain Compose finds the practice clone's containers, and replaces no service"
        ):
            running = clone.run(f"{COMPOSE} ps --quiet | sort")
            clone.run("docker compose up --detach")
            require(
                clone.run("docker compose ps --quiet | sort") == running, "other containers run"
            )
    with steps.step("the manual: and back") as notes:
        before = clone.entries()
        if re.search(r"read models .* unchanged", report):
            # The manual says to continue if there is nothing to undo.
            back = back.replace("deploy/admin upgrade --back\n", "")
            notes.append("the read models were unchanged")
        if not clone.run(f"git ls-tree {release} deploy/places"):
            back = back.replace("make down\n", "make down\ndeploy/admin move-data --back\n")
        clone.run(back.replace("RELEASE-COMMIT", release))
        require(clone.entries() == before, "the log has changed")
        require(not (clone.folder / "deploy" / ".env").is_symlink(), "the settings have moved")
        clone.register_unit("DVC")
        notes.append(_status(clone))


def upgrade_blocks() -> list[str]:
    """Return the manual's scripts for Compose that upgrade and roll back, in that order."""
    texts = (one.text for one in commands() if one.section == SECTION)
    return [text for text in texts if "deploy/admin upgrade" in text]


def _status(clone: Checkout) -> str:
    """Run ``thidua status`` inside the stack and return its first line; raise if it reports a problem."""
    return clone.run(f"{COMPOSE} exec archive thidua status --inside").splitlines()[0]
