"""Installing packages leaves the machine's policy for starting services as it was."""

import subprocess

import pytest

from tests.support.paths import ROOT

OWN_POLICY = "#!/bin/sh\nexit 0\n"


@pytest.fixture(params=["none", "file", "link"])
def policy(request, tmp_path):
    path = tmp_path / "policy-rc.d"
    if request.param == "link":
        path.symlink_to("alternative")
    if request.param != "none":
        path.write_text(OWN_POLICY)
        path.chmod(0o750)
    return path


def files_beside(policy):
    return {path.name: (path.lstat().st_mode, path.read_text()) for path in policy.parent.iterdir()}


def install(policy, script):
    command = [ROOT / ".ci/without-services", policy, "sh", "-c", script, policy]
    return subprocess.run(command, check=False).returncode


@pytest.mark.parametrize(
    ("script", "status"),
    [("true", 0), ('"$0"', 101), ("kill -TERM $PPID", -15)],
    ids=["installed", "failed as the policy denies", "interrupted"],
)
def test_the_policy_is_put_back_however_the_installation_ends(policy, script, status):
    before = files_beside(policy)
    assert install(policy, script) == status
    assert files_beside(policy) == before


def test_the_next_installation_repairs_what_a_killed_one_left(policy):
    before = files_beside(policy)
    install(policy, "kill -KILL $PPID")
    assert files_beside(policy) != before
    install(policy, "true")
    assert files_beside(policy) == before
