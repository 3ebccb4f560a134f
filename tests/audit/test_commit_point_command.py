"""``thidua commit-point`` on an installation that has none."""

import pytest
from typer.testing import CliRunner

from services.tools.restoring.commit_point_commands import app
from thidua.tlog.policy import write_policy


@pytest.mark.everyday("thidua commit-point")
def test_a_check_without_a_commit_point_names_the_setting(sealed_year, year_home, tmp_path):
    policy = tmp_path / "policy.txt"
    policy.write_text(write_policy(sealed_year.policy), encoding="utf-8")

    result = CliRunner().invoke(app, ["check", "--archive", year_home, "--policy", policy])

    assert result.exit_code != 0
    assert "THIDUA_COMMIT_POINT_URL" in result.output
