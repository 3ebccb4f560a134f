"""Which suites ``.ci/run`` starts. Its programs are replaced by scripts that note their arguments."""

import os
import shutil
import subprocess

import pytest

from tests.support.paths import ROOT

PROGRAMS = (".ci/install", ".ci/demo", ".venv/bin/python", "bin/make", "bin/docker")
STAND_IN = """#!/bin/sh
echo "${0##*/}" "$@" >> calls
[ "${0##*/} $1" != "$FAILING" ]
"""
ALWAYS = {"make check", "demo", "make test-deploy ARGS=--short"}
SUITES = ("test-all", "test-system", "test-browser")
EVERYTHING = {
    *ALWAYS,
    "make test-failover ARGS=--short",
    *(f"make {suite} WITHOUT=" for suite in SUITES),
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

    def run(*arguments, failing=""):
        calls.write_text("")
        environment = {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "FAILING": failing}
        status = subprocess.run([script, *arguments], env=environment, check=False).returncode
        lines = calls.read_text().splitlines()
        return status, {line for line in lines if line.startswith(("make", "demo"))}

    return run


def test_the_selection_leaves_out_only_failover_and_the_extended_tests(run):
    assert run() == (0, ALWAYS | {f"make {suite} WITHOUT=extended" for suite in SUITES})


def test_all_runs_everything_or_the_named_parts(run):
    assert run("--all") == (0, EVERYTHING)
    assert run("--all", "demo", "system") == (0, {"demo", "make test-system WITHOUT="})


@pytest.mark.parametrize("target", ["check", "test-failover", "test-deploy", *SUITES])
def test_a_failing_part_fails_the_run_and_hides_no_other(run, target):
    assert run("--all", failing=f"make {target}") == (1, EVERYTHING)


def test_a_part_that_the_machine_cannot_run_fails_only_if_it_was_named(run):
    assert run("--all", failing="docker version")[0] == 0
    assert run("--all", "deploy", failing="docker version") == (1, set())


@pytest.mark.parametrize("arguments", [["system"], ["--all", "sytem"]])
def test_a_mistyped_argument_runs_nothing(run, arguments):
    assert run(*arguments) == (2, set())
