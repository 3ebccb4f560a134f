"""Plain ``docker compose up`` at the root of a fresh clone prints a link that initialises a real log."""

import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable
from hashlib import sha256
from pathlib import Path
from typing import Any, Final

import httpx

from tests.deploy.proof import require
from tests.deploy.stack import DEPLOY, Stack, get, run
lazy from tests.deploy.steps import Steps

BUILD_SECONDS: Final = 900
WAITING: Final = "not set up yet"


def prove_fresh_clone(stack: Stack, steps: Steps) -> None:
    """Run the steps in a copy of the tracked files; only ports, images, the data folder and the project's name are set."""
    clone, output = stack.folder / "clone", stack.folder / "compose.out"
    _copy_tracked_files(clone)
    stack.write_settings()
    environment = {
        name: value for name, value in stack.environment().items() if name != "THIDUA_ENV_FILE"
    }
    environment |= {name: value for name, value in os.environ.items() if name.endswith("_IMAGE")}
    environment |= {name: str(port) for name, port in stack.ports.items()}
    environment["THIDUA_DATA_FOLDER"] = str(stack.folder)
    environment |= {"THIDUA_IMAGE": stack.image, "PROXY_IMAGE": f"{stack.image}-proxy"}
    with output.open("wb") as file:
        compose = subprocess.Popen(
            ["docker", "compose", "up"],
            cwd=clone,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=file,
            stderr=file,
        )

    def printed_link() -> re.Match[str] | None:
        text = output.read_text(encoding="utf-8", errors="replace")
        require(compose.poll() is None, text[-6000:])
        return re.search(r"(http://\S+/cai-dat)#([\w-]{43})", text)

    def admin(*words: str) -> str:
        """Return both streams of an operator's command, even if it fails."""
        script = ("sh", "-c", '"$@" 2>&1 || echo "exit $?"', "sh", str(clone / "deploy" / "admin"))
        return run(*script, *words, environment=environment)

    try:
        with steps.step("docker compose up in a fresh clone prints the set-up link"):
            form, secret = _wait_for(printed_link, "the set-up link").groups()
        with steps.step("the site and the status say what the start waits for"):
            _check_waiting(stack, admin, secret)
        with steps.step(
            "the form initialises the log, and the link becomes an invitation"
        ) as notes:
            _wait_for(lambda: "Tên cơ quan chủ trì" in _get(form).text, "the form")
            reference = sha256(f"thidua-invitation\n{secret}".encode()).hexdigest()[:16]
            headers, answers = (
                {"authorization": f"Bearer {reference}"},
                {"THIDUA_AUTHORITY_NAME": "Sở Nội vụ"},
            )
            path = httpx.post(form, json=answers, headers=headers, timeout=60).json()["invitation"]
            invitation = _wait_for_invitation(stack.pages_url + path)
            require(
                (invitation["owner"], invitation["status"]) == ("/authorities/SNV", "open"),
                invitation,
            )
            require("theo giấy mời" in _get(form).text, "the link does not lead to the first key")
            require(b"key fingerprint: " in output.read_bytes(), "no key fingerprint was printed")
            notes.append(invitation["origin"])
        compose.terminate()
        compose.wait(120)
        with steps.step("make up adopts that log, and the operator reissues the link"):
            printed = run(
                str(clone / "deploy" / "up"), environment=environment, seconds=BUILD_SECONDS
            )
            require("deploy/admin log invite" in printed, printed)
            require(_wait_for_invitation(stack.pages_url + path) == invitation, "another log")
            link = _operator(
                clone,
                environment,
                "operator",
                "log",
                "invite",
                "--home",
                "/secrets/founding",
                "--url",
                "http://door:8000",
                "--pages-url",
                "http://web:8000",
            )
            require("/tham-gia#" in link, link)
            _wait_for(
                lambda: _wait_for_invitation(stack.pages_url + path)["status"] == "revoked",
                "the revocation",
            )
        _prove_advice(stack, steps, admin)
    finally:
        compose.kill()
        compose.wait()


def _check_waiting(stack: Stack, admin: Callable[..., str], secret: str) -> None:
    _wait_for(lambda: WAITING in _get(stack.pages_url).text, "the first page")
    status = admin("status")
    require(WAITING in status and "exit 1" in status, status)
    for text in (status, _get(f"{stack.pages_url}/en/").text):
        require("deploy/admin compose logs init" in text and secret not in text, text)
    require(secret in admin("compose", "logs", "init"), "that command prints no link")


def _prove_advice(stack: Stack, steps: Steps, admin: Callable[..., str]) -> None:
    with steps.step("the refusals of discard and of an absent root key lead to the manual"):
        refusal = admin("discard")
        require("A second installation" in refusal, refusal)
        stack.as_root("rm secrets/founding/keys/root.pem")
        refusal = admin("log", "invite")
        require("Add --root-key" in refusal and "keygen" not in refusal, refusal)
    with steps.step("a stopped installation does not ask to be set up"):
        admin("compose", "stop", "door", "web")
        page = _get(stack.pages_url).text
        require("restarting or stopped" in page, page)
        status = admin("status")
        require("does not answer" in status and WAITING not in status, status)


def _copy_tracked_files(clone: Path) -> None:
    for name in run("git", "-C", str(DEPLOY.parent), "ls-files", "-z").split("\0"):
        if name and not name.startswith(("tests/", "docs/")):
            (clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(DEPLOY.parent / name, clone / name)


def _operator(clone: Path, environment: dict[str, str], *words: str) -> str:
    compose = ("docker", "compose", "--file", str(clone / "deploy" / "compose.yaml"))
    return run(*compose, "run", "--rm", "--no-deps", "--no-TTY", *words, environment=environment)


def _wait_for[T](look: Callable[[], T | None], what: str) -> T:
    """Poll for longer than other tests do, because the first start builds the images."""
    deadline = time.monotonic() + BUILD_SECONDS
    while not (result := look()):
        require(time.monotonic() < deadline, f"timed out waiting for {what}")
        time.sleep(1)
    return result


def _get(url: str) -> httpx.Response:
    try:
        return get(url)
    except httpx.TransportError:
        return httpx.Response(503)


def _wait_for_invitation(url: str) -> dict[str, Any]:
    def fetch() -> dict[str, Any] | None:
        response = _get(url)
        return response.json() if response.is_success else None

    return _wait_for(fetch, "the invitation")
