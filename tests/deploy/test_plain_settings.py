"""Plain Compose has the overrides of ``deploy/up``, and refuses settings that it would read differently."""

import subprocess

import pytest

from tests.deploy.stack import DEPLOY


def overrides(name):
    lines = (DEPLOY / name).read_text(encoding="utf-8").splitlines()
    return {line for line in lines if not line.startswith("#")}


def test_two_profiles_have_the_overrides_of_each():
    tls = overrides("plain/profiles-tls.yaml")
    assert overrides("compose.tls.yaml") <= tls
    for profiles in ("tls,monitoring", "monitoring,tls"):
        combined = overrides(f"plain/profiles-{profiles}.yaml")
        assert combined == tls | overrides("plain/profiles-monitoring.yaml")


@pytest.mark.parametrize(
    ("settings", "other_file", "project", "code"),
    [
        ("", "", "thidua", 0),
        ("COMPOSE_PROJECT_NAME='thidua' # the default", "", "thidua", 0),
        ("COMPOSE_PROJECT_NAME=practice", "", "practice", 0),
        ("COMPOSE_PROJECT_NAME=practice", "other.env", "thidua", 0),
        ("COMPOSE_PROJECT_NAME=practice", "", "thidua", 3),
        ('export COMPOSE_PROJECT_NAME="practice"', "", "thidua", 3),
    ],
)
def test_a_start_that_ignored_the_projects_name_is_refused(
    tmp_path, settings, other_file, project, code
):
    script = tmp_path / "check-project"
    script.symlink_to(DEPLOY / script.name)
    if settings:
        (tmp_path / ".env").write_text(settings)
    command = [script, project, other_file, "true"]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == code
    assert ("make up" in result.stderr) == bool(code)
