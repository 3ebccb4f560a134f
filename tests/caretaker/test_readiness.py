"""What ``thidua status`` reports about a caretaker with invalid alert settings or a crashing job."""

import os
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
import uvicorn
from structlog.testing import capture_logs

from services.backup_schedule import task_process
from services.backup_schedule.backup_scheduler import BackupScheduler
from services.caretaker import app
from services.caretaker.health.assessment import CARETAKER, assess_health
from services.caretaker.health.polling import HealthPoller
from tests.caretaker.scripted_task import TASK
from tests.support.waiting import wait_until
from thidua_server.service import background
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.optional_settings import create_without_invalid_features

pytestmark = pytest.mark.slow


@pytest.fixture
def alerts(tmp_path, monkeypatch):
    """Configure a caretaker whose backup is due at once, and return its empty ``alerts.toml``."""
    monkeypatch.setattr(os, "environ", dict(os.environ))
    file = tmp_path / "alerts.toml"
    file.touch()
    (tmp_path / "founded.json").write_text("{}")
    for name, value in {
        "ROOT": tmp_path,
        "THIDUA_ORIGIN": "thidua.test/p0",
        "THIDUA_HOME": tmp_path,
        "THIDUA_BACKUP_DIR": tmp_path / "backups",
        "THIDUA_BACKUP_RESERVE": 0,
        "THIDUA_ALERTS_DIR": tmp_path / "alerts",
        "THIDUA_ALERTS_FILE": file,
    }.items():
        monkeypatch.setenv(name, str(value))
    monkeypatch.setattr(task_process, "TASK_COMMAND", ("/bin/sh", "-c", TASK, "task"))
    monkeypatch.setattr(app, "BACKUP_DELAY_SECONDS", 0)
    monkeypatch.setattr(app, "BACKUP_POLL_SECONDS", 0.01)
    return file


@contextmanager
def running_caretaker():
    """Run a caretaker, and yield a function that returns the status report on it."""

    def report():
        snapshot = poller.take_snapshot()
        return assess_health(snapshot, snapshot, frozenset({CARETAKER}))

    created = create_without_invalid_features(app.create_app, os.environ)
    server = uvicorn.Server(uvicorn.Config(created, ws="none", log_config=None))
    with socket.create_server((LOOPBACK, 0)) as listener, ThreadPoolExecutor(1) as thread:
        poller = HealthPoller({CARETAKER: f"http://{LOOPBACK}:{listener.getsockname()[1]}"})
        thread.submit(server.run, [listener])
        try:
            wait_until(lambda: server.started, "the caretaker")
            yield report
        finally:
            server.should_exit = True


@pytest.mark.parametrize(
    ("content", "where", "what"),
    [
        (b"heartbeat = https://host.invalid/hunter2", "alerts.toml", "line 1"),
        (b'heartbeet = "https://host.invalid/hunter2"', "alerts.toml", "heartbeet: "),
        ('host = "hunter2"'.encode("utf-16"), "alerts.toml", "utf-8"),
        (b'mail = ["hunter2@example.vn"]', "THIDUA_SMTP_URL", "is required"),
    ],
)
def test_invalid_alert_settings_fail_the_status_but_do_not_stop_the_backups(
    alerts, content, where, what
):
    alerts.write_bytes(content)
    with capture_logs() as logs, running_caretaker() as report:
        wait_until(lambda: report().backup, "a backup")
        need = next(need for need in report().needs if "turned off alerts" in need)
        assert [process.state for process in report().processes][-1] == "ready"
    assert where in need
    assert what in need
    assert {line["event"] for line in logs if line["log_level"] == "error"} == {"setting_rejected"}
    assert "hunter2" not in f"{need} {logs}"


@pytest.mark.usefixtures("alerts")
def test_each_invalid_backup_setting_is_named_and_no_backup_is_made_or_deleted(monkeypatch):
    monkeypatch.setenv("THIDUA_BACKUP_HOURS", "48")
    monkeypatch.setenv("THIDUA_BACKUP_KEEP_DAYS", "ninety")
    with running_caretaker() as report:
        days, hours = sorted(report().needs, key=lambda need: "HOURS" in need)
        assert any("backups are turned off" in warning for warning in report().warnings)
    assert "THIDUA_BACKUP_HOURS: Input should be less than or equal to 24" in hours
    assert "THIDUA_BACKUP_KEEP_DAYS" in days


@pytest.mark.usefixtures("alerts")
def test_a_job_that_keeps_crashing_fails_the_status_until_it_succeeds(monkeypatch):
    errors = [ValueError]

    async def run_due_tasks(_):
        for error in errors:
            raise error

    monkeypatch.setattr(background, "FAILING_SECONDS", 0)
    monkeypatch.setattr(BackupScheduler, "run_due_tasks", run_due_tasks)
    with running_caretaker() as report:
        [need] = wait_until(lambda: report().needs, "a problem")
        assert "the backups task keeps failing" in need
        errors.clear()
        wait_until(lambda: not report().needs, "the recovery")
