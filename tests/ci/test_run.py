"""Which suites ``.ci/run`` starts. Its programs are replaced by scripts that note their arguments."""

import os
import shutil
import subprocess

import pytest

from tests.support.paths import ROOT

PROGRAMS = (".ci/install", ".ci/demo", ".venv/bin/python", "bin/make", "bin/docker", "bin/git")
STAND_IN = """#!/bin/sh
echo "${0##*/}" "$@" >> calls
[ "${0##*/} $*" != "git rev-parse HEAD" ] || echo "$COMMIT"
[ "${0##*/} $1" != "$FAILING" ]
"""
ALWAYS = {"make check", "demo", "make test-deploy ARGS=--short"}
SUITES = ("test-all", "test-system", "test-browser")
EVERYTHING = {
    *ALWAYS,
    "make test-failover ARGS=--short",
    *(f"make {suite} TENTH=" for suite in SUITES),
}


@pytest.fixture
def run(tmp_path):
    for name in PROGRAMS:
        program = tmp_path / name
        program.parent.mkdir(parents=True, exist_ok=True)
        program.write_text(STAND_IN)
        program.chmod(0o755)
    script = shutil.copy(ROOT / ".ci/run", tmp_path / ".ci")
    calls = tmp_path / "calls"

    def run(*arguments, failing="", commit="0" * 40):
        calls.write_text("")
        path = f"{tmp_path}/bin:{os.environ['PATH']}"
        environment = {"PATH": path, "FAILING": failing, "COMMIT": commit}
        status = subprocess.run([script, *arguments], env=environment, check=False).returncode
        lines = calls.read_text().splitlines()
        return status, {line for line in lines if line.startswith(("make", "demo"))}

    return run


@pytest.mark.parametrize(("start", "tenth"), [("00000000", 0), ("00000089", 7), ("ffffffff", 5)])
def test_the_selection_has_no_failover_and_the_commits_tenth(run, capfd, start, tenth):
    commit = start.ljust(40, "e")

    assert run(commit=commit) == (0, ALWAYS | {f"make {suite} TENTH={tenth}" for suite in SUITES})
    assert f"Commit {commit} takes tenth {tenth} " in capfd.readouterr().out


def test_all_runs_everything_or_the_named_parts(run):
    assert run("--all") == (0, EVERYTHING)
    assert run("--all", "demo", "system") == (0, {"demo", "make test-system TENTH="})


@pytest.mark.parametrize("target", ["check", "test-failover", "test-deploy", *SUITES])
def test_a_failing_part_fails_the_run_and_hides_no_other(run, target):
    assert run("--all", failing=f"make {target}") == (1, EVERYTHING)


def test_a_part_that_the_machine_cannot_run_fails_only_if_it_was_named(run):
    assert run("--all", failing="docker version")[0] == 0
    assert run("--all", "deploy", failing="docker version") == (1, set())


@pytest.mark.parametrize("arguments", [["system"], ["--all", "sytem"]])
def test_a_mistyped_argument_runs_nothing(run, arguments):
    assert run(*arguments) == (2, set())
