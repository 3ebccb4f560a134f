"""The steps of docs/operate/recover.md that move a log from ``thidua serve`` into the Compose stack."""

import json
import shutil

from tests.deploy.proof import require
from tests.deploy.stack import Stack, StackError
from tests.tools.running.running import IDENTITY, ORIGIN, Served, entry, succeeded
lazy from tests.deploy.steps import Steps


def prove_from_serve(stack: Stack, steps: Steps) -> None:
    """Restore a single-machine backup into *stack*, which has no containers yet."""
    folder = stack.folder
    with steps.step("thidua serve: an event, then a backup"), Served(folder) as served:
        served.start(*IDENTITY, "--access", "public")
        last = served.register_unit("LCA")
        before = [entry(served.url, position) for position in range(1, last + 1)]
        succeeded(
            served.admin(
                "backup",
                folder / "backups" / "one",
                "--plain-keys",
                "--same-disk",
                "--keys",
                folder / "keys",
            )
        )
    with steps.step("restored into an empty compose stack") as words:
        shutil.copytree(folder / "keys", folder / "secrets")
        stack.setup = stack.setup.model_copy(update={"origin": ORIGIN})
        stack.write_settings()
        stack.compose("build", "init", seconds=900)
        stack.compose("--profile", "provision", "run", "--rm", "--no-TTY", "provision")
        stack.compose("up", "--detach", "--wait", "redis", "postgres")
        restored = stack.operator(
            "restore", "/backups/one", "--without-receipts", "--reason", "Chuyển sang", "--json"
        )
        require(json.loads(restored)["equal"], restored)
        stack.up()
        require([stored.raw for stored in stack.entries()[:last]] == before, "the log differs")
        words.append(f"{last} entries, byte for byte")
    with steps.step("the stack records a new event and can be backed up") as words:
        words.append(f"position {served.register_unit('HGI', stack.pages_url)}")
        stack.operator(
            "backup",
            "/backups/two",
            "--secrets",
            "/secrets",
            "--plain-keys",
            "--same-disk",
            "--keys",
            "/keys/two",
        )
    with steps.step("the image refuses to download a server"):
        python = ("run", "--rm", "--no-deps", "--no-TTY", "--entrypoint", "python", "operator")
        try:
            stack.compose(*python, "-m", "services.tools.installation.servers")
        except StackError as error:
            require("downloads are disabled" in str(error), error)
        else:
            raise StackError("the image has a server, or has downloaded one")
