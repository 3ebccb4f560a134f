"""``deploy/example`` reaches only its own stack; a stand-in for ``docker`` records what it is asked."""

import os
import re
import shutil
import subprocess

import pytest

from tests.deploy.first_hour import PAGE, page_blocks
from tests.deploy.stack import DEPLOY

DOCKER = r"""#!/usr/bin/env bash
echo "$*" >> "$HERE/calls"
case $* in
  "volume ls "*) printf '%s\n' thidua_archive ${VOLUMES:-} ;;
  "image ls "*) printf '%s\n' thidua ${IMAGES:-} ;;
  "compose version") ;;
  # Like Compose, read the file: its writer would otherwise sometimes die of a closed pipe.
  *" --file - config "*) cat > /dev/null ;;
  *)
    env >> "$HERE/variables"
    cat >> "$HERE/input"
    ;;
esac
"""
PORT = "8199"
PROJECT = f"thidua-example-{PORT}"
OWN_STACK = f"compose --env-file ./example-data/{PORT}/settings.env --project-name {PROJECT} --file compose.yaml "
SECRET = "s" * 43
LINK = f"http://127.0.0.1:{PORT}/en/tham-gia#{SECRET}"
COMPOSE_VARIABLES = set(re.findall(r"\$\{([A-Z_]+)", (DEPLOY / "compose.yaml").read_text("utf-8")))
INHERITED = {"PYTHON_IMAGE", "REDIS_IMAGE", "POSTGRES_IMAGE", "THIDUA_LANGUAGE"}
REAL = dict.fromkeys(
    COMPOSE_VARIABLES - INHERITED | {"COMPOSE_FILE", "COMPOSE_ENV_FILES", "THIDUA_URL"},
    "of-the-real-one",
)


@pytest.fixture
def folder(tmp_path):
    """Return a copy of the scripts, beside the settings of a real installation."""
    for name in ("example", "starting", "installation", "places", ".env.example"):
        shutil.copy(DEPLOY / name, tmp_path)
    (tmp_path / ".env").write_text("".join(f"{name}={value}\n" for name, value in REAL.items()))
    (tmp_path / "docker").write_text(DOCKER)
    (tmp_path / "docker").chmod(0o755)
    (tmp_path / "calls").touch()
    return tmp_path


def example(folder, *arguments, **variables):
    environment = {
        "PATH": f"{folder}:{os.environ['PATH']}",
        "HERE": str(folder),
        "VOLUMES": f"{PROJECT}_archive",
        "THIDUA_LANGUAGE": "en",
    }
    return subprocess.run(
        [folder / "example", "--port", PORT, *arguments],
        env=environment | variables,
        input="",
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )


def calls_that_act(folder):
    looking = r"compose version|(volume|image) (ls|inspect) |.* --file - config "
    calls = (folder / "calls").read_text().splitlines()
    return [call for call in calls if not re.match(looking, call)]


@pytest.mark.parametrize(
    "arguments",
    [
        ["compose", "stop", "units"],
        ["compose", "up", "--detach", "--no-deps", "--scale", "units=2", "units"],
        ["compose", "logs", "--tail=5"],
        ["join", LINK],
        ["send"],
        ["redis-cli"],
        ["redis-cli", "XRANGE", "{p0}:log", "-", "+"],
        ["delete-read-models"],
        ["--remove"],
    ],
    ids=" ".join,
)
def test_a_command_reaches_only_the_example_whatever_the_settings(folder, arguments):
    result = example(folder, *arguments, **REAL)
    assert result.returncode == 0, result.stderr
    calls = calls_that_act(folder)
    assert calls
    own = (OWN_STACK, f"volume rm --force {PROJECT}_", f"image rm {PROJECT}")
    assert [call for call in calls if not call.startswith(own)] == []
    assert "of-the-real-one" not in (folder / "variables").read_text()


def test_compose_gets_its_arguments_as_they_were_typed(folder):
    example(folder, "compose", "up", "-d", "--scale", "units=2", "units")
    assert calls_that_act(folder) == [f"{OWN_STACK}up -d --scale units=2 units"]


@pytest.mark.parametrize(
    "arguments",
    [
        ["compose"],
        ["compose", "-p", "thidua", "stop"],
        ["compose", "--project-name=thidua", "stop"],
        ["compose", "stop", "-p", "thidua"],
        ["compose", "stop", "-dpthidua"],
        ["compose", "stop", "--project-name=thidua"],
        ["compose", "up", "--env-file", ".env"],
        ["compose", "up", "-f", "other"],
        ["compose", "up", "--project-directory=.."],
        ["compose", "up", "--an-option-of-a-later-compose"],
        ["compose", "up", "--detach --wait"],
        ["compose", "ps logs"],
        ["compose", "run", "--volume", "thidua_archive:/real", "operator"],
        ["compose", "exec", "web", "sh"],
        ["compose", "cp", "web:/archive", "secrets"],
        ["join"],
        ["join", f"https://so.example/tham-gia#{SECRET}"],
        ["join", f"http://127.0.0.1:{PORT}0/tham-gia#{SECRET}"],
        ["join", f"{LINK} https://so.example/tham-gia#{SECRET}"],
        ["join", LINK, "--ca-file", "ca.pem"],
        ["send", "--url", "https://so.example"],
        ["redis-cli", "-h", "so.example", "PING"],
        ["delete-read-models", "archive"],
        ["--remove", "compose", "ps"],
    ],
    ids=" ".join,
)
def test_arguments_that_could_leave_the_example_are_refused_before_docker_is_asked(
    folder, arguments
):
    result = example(folder, *arguments)
    assert result.returncode == 2
    assert result.stderr
    assert SECRET not in result.stderr
    assert not (folder / "calls").read_text()


def test_a_key_is_registered_with_the_examples_own_site(folder):
    example(folder, "join", LINK)
    assert (folder / "input").read_text() == f"http://site:8080/tham-gia#{SECRET}\n"


@pytest.mark.parametrize("arguments", [["--remove"], ["compose", "up"], ["send"]], ids=" ".join)
def test_a_missing_example_is_reported_with_those_that_exist(folder, arguments):
    (folder / "example-data" / "8183").mkdir(parents=True)
    volumes = f"thidua-example-8181_archive thidua-example-8181_vault {PROJECT}0_archive"
    result = example(folder, *arguments, VOLUMES=volumes, IMAGES="thidua-example-8182-proxy")
    assert result.returncode == 1
    assert f"There is no example on port {PORT}." in result.stderr
    assert f"these ports: 8181, 8182, 8183, {PORT}0." in result.stderr
    assert not result.stdout
    assert not calls_that_act(folder)
    assert not (folder / "example-data" / PORT).exists()


@pytest.mark.parametrize(("arguments", "code"), [(["--remove"], 0), (["compose", "ps"], 1)])
def test_without_any_example_only_a_removal_succeeds(folder, arguments, code):
    result = example(folder, *arguments, VOLUMES="")
    assert result.returncode == code
    assert f"There is no example on port {PORT}." in result.stderr
    assert not result.stdout
    assert not calls_that_act(folder)


def test_every_command_of_the_first_hour_goes_through_the_script():
    harmless = {"export", "report()", "}", "report", "echo", "grep", "awk", "basenc"}
    script = "\n".join(block for blocks in page_blocks().values() for block in blocks)
    unquoted = re.sub(r"'[^']*'", "''", script)
    programs = {
        command.split()[0] for command in re.split(r"[|;&\n]+", unquoted) if command.strip()
    }
    assert programs - harmless == {"deploy/example"}
    assert not re.findall(r"`(?:docker|make|deploy/admin) ", PAGE.read_text("utf-8"))


CONTAINER = r"""#!/usr/bin/env bash
case $* in
  "volume ls "*) echo "$VOLUMES" ;;
  *" --file - config "*) cat > /dev/null ;;
  *" --entrypoint sh operator -c "*) cd "$HERE/publisher" && exec sh -c "${*: -1}" ;;
esac
"""
KEY_JOIN = r"""#!/bin/sh
read -r link
[ ! -e thidua.toml ] || exit 2
case $link in *"#x"*) exit 3 ;; esac
echo "$link" > thidua.toml
"""
"""A stand-in for ``thidua key join``, which overwrites no settings, and refuses a secret that begins with x."""


def test_another_link_replaces_a_wrong_one_unless_it_is_refused(folder):
    (folder / "publisher").mkdir()
    (folder / "docker").write_text(CONTAINER)
    (folder / "thidua").write_text(KEY_JOIN)
    (folder / "thidua").chmod(0o755)
    for letter, code, joined in (("a", 0, "a"), ("b", 0, "b"), ("x", 3, "b")):
        result = example(folder, "join", LINK.replace(SECRET, letter * len(SECRET)))
        assert result.returncode == code, result.stderr
        assert f"#{joined}" in (folder / "publisher" / "thidua.toml").read_text()
