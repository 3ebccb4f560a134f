"""The status of a Compose stack whose recovery was interrupted."""

from types import SimpleNamespace

import pytest
import typer
from typer.testing import CliRunner

from services.caretaker.health.assessment import HealthSnapshot
from services.caretaker.health.polling import PAGES, HealthPoller
from services.common.installation.recovery_mark import RECOVERY_MARK
from services.common.installation.suggestions import Installation
from services.tools.monitoring import status
from services.tools.restoring.steps.outcome import Outcome


@pytest.fixture
def stack(tmp_path, monkeypatch):
    """Provide the archive's folder, the processes that answer, and the status of both."""
    ready = {}
    poller = HealthPoller({PAGES: ""}, installation=Installation(is_compose=True))
    monkeypatch.setattr(status, "create_poller", lambda *_, **__: (poller, frozenset()))
    monkeypatch.setattr(status, "is_setup_awaited", lambda: False)
    monkeypatch.setattr(HealthPoller, "take_snapshot", lambda _: HealthSnapshot(ready=ready))
    app = typer.Typer()
    app.command()(status.status)
    environment = {"THIDUA_ARCHIVE_DIR": str(tmp_path)}
    return SimpleNamespace(
        mark=tmp_path / RECOVERY_MARK,
        ready=ready,
        status=lambda: CliRunner().invoke(app, ["--inside"], env=environment),
    )


@pytest.mark.parametrize("stage", ["restoring", "restored", "starting"])
@pytest.mark.parametrize("runs", [False, True])
def test_the_status_begins_with_an_interrupted_recovery_and_its_command(stack, stage, runs):
    mark = Outcome(since="?", stage=stage, arguments=["/mnt/ổ usb/khoa", "/mnt/nas"])
    stack.mark.write_text(mark.model_dump_json())
    if runs:
        stack.ready["door"] = (True, "")

    result = stack.status()

    first, command, *rest = result.stdout.splitlines()[runs:]
    assert (result.exit_code, "Việc khôi phục chưa xong" in first) == (1, True)
    assert command.strip() == "deploy/admin recover '/mnt/ổ usb/khoa' /mnt/nas"
    assert bool(rest) == runs


def test_the_mark_that_release_0_13_left_beside_a_running_system_is_no_problem(stack):
    stack.mark.write_text('{"since": "?"}')
    stack.ready["door"] = (True, "")
    assert stack.status().exit_code == 0
