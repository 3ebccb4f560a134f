"""A mistake in this program is named as such, and is never a finding about the log."""

import pytest
from typer.testing import CliRunner

from services.tools.auditing import corrections, exporting
from tests.audit.changed_years import CYCLE
from tests.audit.commands import APP
from thidua.audit import secret_ballots
from thidua.audit.power_review import PowerReview
from thidua.cli.app import OWN, app
from thidua.tlog.key_fingerprint import key_fingerprint


@pytest.mark.parametrize(
    ("owner", "function", "command"),
    [
        (PowerReview, "observe", "verify {archive} --jobs 1"),
        (PowerReview, "observe", "report {archive} --into {out}"),
        (PowerReview, "observe", f"explain {{archive}} ranking {CYCLE}"),
        (secret_ballots, "archives_in", "verify {archive} --jobs 1"),
        (corrections, "outdated_results_and_papers", f"explain {{archive}} ranking {CYCLE}"),
        (exporting, "read_current_tables", "export {archive} --to {out} --at 20"),
    ],
)
def test_an_internal_error_gives_exit_code_1_and_no_verdict(
    sealed_year, tmp_path, monkeypatch, owner, function, command
):
    def mistake(*_):
        return int("not a number")

    monkeypatch.setattr(owner, function, mistake)
    words = [word.format(archive=sealed_year.folder, out=tmp_path) for word in command.split()]
    words += ["--fingerprint", key_fingerprint(sealed_year.policy)]

    result = CliRunner().invoke(app if words[0] in OWN else APP, words, catch_exceptions=False)

    assert (result.exit_code, result.stdout) == (1, "")
    assert "An error in thidua itself, not a finding about the log" in result.stderr
    assert "ValueError, audit/test_internal_errors.py:" in result.stderr
