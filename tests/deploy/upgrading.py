"""The manual's upgrade and its way back, in its order, on a clone that goes from the first release to this one and back."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

import httpx

from tests.deploy.manual import ROOT, commands
from tests.deploy.proof import require
from tests.deploy.registrar import register
from tests.deploy.stack import run
from thidua.signing import SigningKey

if TYPE_CHECKING:
    from collections.abc import Iterator

    from tests.deploy.stack import Stack
    from tests.deploy.steps import Steps

FIRST: Final = "0eb6764"
"""The release whose logs open with every later one."""
SECTION: Final = "Upgrade"


def prove_upgrade(stack: Stack, steps: Steps) -> None:
    """
    Found a log by the first release, upgrade it and go back; every entry and figure is there after each.

    *stack* gives name, ports and settings and has no container yet.
    """
    # Only in a real log do entries stand at the moment of today.
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    clone = stack.folder / "clone"
    run("git", "clone", "--quiet", "--no-checkout", str(ROOT), str(clone))
    newest = run("git", "-C", str(ROOT), "rev-parse", "HEAD").strip()
    run("git", "-C", str(clone), "switch", "--quiet", "--detach", FIRST)
    there, back = (text for text in _blocks() if "upgrade" in text)
    with steps.step(f"a log of {FIRST}"):
        stack.write_settings(clone / "deploy")
        _type(stack, "make up")
        _say(stack, "DVA")
        before = _entries(stack)
    with steps.step("the manual: upgraded to this release") as words:
        _type(stack, there.replace("git pull", f"git switch --quiet --detach {newest}"))
        require(_entries(stack) == before, "the log has changed")
        _say(stack, "DVB")
        words.append(_status(stack))
    with steps.step("the manual: and back") as words:
        before = _entries(stack)
        _type(stack, back.replace("RELEASE-COMMIT", FIRST))
        require(_entries(stack) == before, "the log has changed")
        _say(stack, "DVC")
        words.append(_status(stack))


def _blocks() -> Iterator[str]:
    return (one.text for one in commands() if one.section == SECTION and "\n" in one.text)


def _type(stack: Stack, text: str) -> str:
    """What an operator types in the clone."""
    environment = stack.environment() | {"COMPOSE_ENV_FILES": str(stack.settings)}
    typed = re.sub(r"(compose.yaml) run\b", r"\1 run -T", text)
    script = f"set -euo pipefail\ncd {stack.folder / 'clone'}\n{typed}"
    return run("bash", "-c", script, environment=environment, seconds=1200)


def _say(stack: Stack, unit: str) -> None:
    """The authority registers a unit; it is recorded, so everybody who must works."""
    told = _type(
        stack,
        "docker compose -f deploy/compose.yaml run --rm --no-deps --entrypoint cat init /founding/keys/root.pem",
    )
    register(stack, SigningKey.from_pem(told.encode()), unit)


def _entries(stack: Stack) -> list[Any]:
    """Every entry as the pages show it, once they have followed."""
    position = httpx.get(f"{stack.door_url}/v1/status").json()["position"]
    return [
        httpx.get(f"{stack.pages_url}/v1/entries/{number}").raise_for_status().content
        for number in range(1, position + 1)
    ]


def _status(stack: Stack) -> str:
    """The operator's screen from inside; raises when a person is needed."""
    asked = "docker compose -f deploy/compose.yaml exec -T archive thidua status --inside"
    return _type(stack, asked).splitlines()[0]
