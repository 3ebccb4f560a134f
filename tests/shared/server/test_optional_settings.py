"""An invalid optional setting turns its feature off and is reported; any other stops the process."""

import os
import subprocess
import sys
from contextlib import suppress

import httpx
import pytest

from services.archive.settings import ReportingSettings
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.caretaker.alerts.settings import AlertSettings
from services.caretaker.health.assessment import HealthSnapshot, assess_health
from services.caretaker.health.polling import parse_metrics
from services.door.app import create_app as create_door
from services.door.settings import DoorSettings
from tests.support.waiting import wait_until
from thidua.errors import SettingsError
from thidua.signing import Algorithm, SigningKey
from thidua_server.service.embedded_redis import LOOPBACK, free_port
from thidua_server.service.metrics import Figures
from thidua_server.service.optional_settings import FEATURES, create_without_invalid_features

CLASSES = (ReportingSettings, DoorSettings, AlertSettings, BackupScheduleSettings)


@pytest.fixture
def start(monkeypatch, tmp_path):
    """Return a function that reads every process's settings, and returns them with the problems reported."""

    def create():
        reporting, door, alerts, backups = (kind.from_environment() for kind in CLASSES)
        _ = door.commit_point_address, door.client_authentication, door.trusted_roots_file
        _ = alerts.smtp_sender(), alerts.endpoints(), alerts.tls(), backups.checked()
        reporting.load_witness_policy()
        return (reporting, door, alerts, backups), Figures()

    def start(**settings):
        given = {"ORIGIN": "thidua.test/p0", "SIGNING_KEY": "key", "EVIDENCE_FOLDER": tmp_path}
        environment = {f"THIDUA_{name}": str(value) for name, value in (given | settings).items()}
        monkeypatch.setattr(os, "environ", environment)
        read, figures = create_without_invalid_features(create, environment)
        metrics = parse_metrics(figures.page().decode())
        snapshot = HealthSnapshot(figures={"door": metrics, "web": metrics})
        return read, assess_health(snapshot, snapshot, frozenset()).problems

    return start


def test_every_optional_setting_exists():
    fields = {name.upper() for kind in CLASSES for name in kind.model_fields}
    for feature in FEATURES.values():
        assert {*feature.settings.split(), *feature.off} <= fields


@pytest.mark.parametrize(
    ("name", "value", "feature"),
    [
        ("BACKUP_HOURS", "48", "backups"),
        ("BACKUP_BUCKET_URL", "hunter2", "backup-bucket"),
        ("SMTP_URL_FILE", "/no/such/file", "mail"),
        ("MAIL_FROM", "hunter2", "mail"),
        ("WEBHOOKS", "[hunter2", "webhooks"),
        ("NOTIFICATION_ROOTS", "-----BEGIN hunter2", "private-roots"),
        ("SIGNATURE_ROOTS", "/no/such/file", "evidence"),
        ("OTLP_ENDPOINT", "http://user:hunter2@collector", "tracing"),
        ("SITE_LOGO", "logo.gif", "logo"),
        ("LOG_LEVEL", "verbose", "log-level"),
    ],
)
def test_an_invalid_optional_setting_is_reported_once_without_its_value(
    start, name, value, feature
):
    _, [problem] = start(**{name: value})
    assert problem.key == f"setting:{feature}:THIDUA_{name.removesuffix('_FILE')}"
    assert problem.detail
    assert "hunter2" not in str(problem)


def test_a_feature_is_turned_off_rather_than_run_with_a_default(start):
    (_, door, _, backups), problems = start(BACKUP_KEEP_DAYS="ninety", EVIDENCE_TYPES="exe")
    assert (backups.backup_hours, door.evidence_folder, len(problems)) == (0, None, 2)
    assert start()[1] == ()


@pytest.mark.parametrize(
    "name",
    [
        "ACCESS",
        "PUBLISHER_TOKENS",
        "CLIENT_SUBJECT_HEADER",
        "COMMIT_POINT_URL",
        "WITNESSES",
        "RATE_EVENTS",
    ],
)
def test_a_setting_that_protects_the_log_stops_the_process(start, name):
    with pytest.raises(SettingsError, match=name):
        start(BACKUP_HOURS="48", **{name: "wrong!"})


def test_a_door_whose_scanner_is_invalid_accepts_events_but_no_files(monkeypatch, tmp_path):
    environment = {
        "THIDUA_ORIGIN": "thidua.test/p0",
        "THIDUA_SIGNING_KEY": SigningKey.generate(Algorithm.EDDSA).to_pem().decode(),
        "THIDUA_EVIDENCE_FOLDER": str(tmp_path),
    }
    monkeypatch.setattr(os, "environ", environment)

    def paths():
        return create_without_invalid_features(create_door, environment).openapi()["paths"].keys()

    assert {"/v1/events", "/v1/evidence"} <= paths()
    environment["THIDUA_EVIDENCE_SCAN"] = "tcp://"
    assert {"/v1/events", "/v1/evidence"} & paths() == {"/v1/events"}


@pytest.mark.system
def test_a_process_starts_with_an_invalid_log_level_and_reports_it(tmp_path):
    port = free_port()
    settings = {"ORIGIN": "thidua.test/p0", "LOG_LEVEL": "loud", "HOME": str(tmp_path)}

    def metrics():
        assert process.poll() is None
        with suppress(httpx.TransportError):
            return httpx.get(f"http://{LOOPBACK}:{port}/metrics", trust_env=False).text

    with subprocess.Popen(
        [sys.executable, "-m", "services", "run", "caretaker", "--port", str(port)],
        env=os.environ | {f"THIDUA_{name}": value for name, value in settings.items()},
    ) as process:
        try:
            assert 'setting="THIDUA_LOG_LEVEL"' in wait_until(metrics, "the caretaker")
        finally:
            process.terminate()
