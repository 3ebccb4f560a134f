"""Alerts reach a real mail server and a webhook receiver, with neither Redis nor a database."""

import json
from http.server import BaseHTTPRequestHandler

import pytest
from structlog.testing import capture_logs
from typer.testing import CliRunner

from services.caretaker.alerts.settings import AlertSettings
from services.caretaker.health_watch import HealthWatch
from services.notifications.webhook import Target, signed_headers
from services.tools.monitoring.alert_commands import app
from tests.deploy.healthy_system import BACKED_UP
from tests.notifications.receivers import ROOTS, SECRET, SENDER, mail_server, webhook_receiver
from tests.support.clock import real_now
from tests.support.loopback import listening
from thidua.clock import parse_instant
from thidua.errors import SettingsError

pytestmark = pytest.mark.real_clock

ORIGIN = "thidua.test/p0"
HALTED = "units position=7 ValueError: Nguyễn Thị Hoa at redis://units:hunter2@redis"


class Site:
    """A judge's health routes and a heartbeat monitor, on one server."""

    def __init__(self):
        self.url, self.is_halted, self.replicas, self.heartbeats = "", False, 0, 0

    def respond(self, path):
        if path == "/health/ready":
            return (503, HALTED) if self.is_halted else (200, "units position=7")
        if path == "/metrics":
            halted = f'thidua_halted{{follower="units"}} {self.is_halted:d}'
            return 200, f"{halted}\nthidua_redis_up 1\nthidua_redis_replicas {self.replicas}\n"
        self.heartbeats += path == "/ping/token"
        return (200 if path == "/ping/token" else 404), ""


@pytest.fixture
def site():
    site = Site()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            status, text = site.respond(self.path)
            self.send_response(status)
            self.end_headers()
            self.wfile.write(text.encode())

    with listening(Handler) as site.url:
        yield site


@pytest.fixture
def mails(tmp_path):
    with mail_server(tmp_path) as server:
        yield server


@pytest.fixture
def hooks():
    with webhook_receiver() as receiver:
        yield receiver


@pytest.fixture
def configure(monkeypatch, tmp_path):
    def set_environment(alerts, **settings):
        settings = {"origin": ORIGIN, "alerts": alerts, "alerts_dir": tmp_path, **settings}
        for name, value in settings.items():
            monkeypatch.setenv(f"THIDUA_{name.upper()}", str(value))

    return set_environment


@pytest.fixture
def all_channels(configure, site, mails, hooks):
    configure(
        f"""
        host = "may-1"
        grace_seconds = 0
        mail = ["truc@example.vn"]
        heartbeat = "{site.url}/ping/token"
        webhooks.chat = {{url = "{hooks.url}/token", secrets = ["{SECRET}"]}}
        """,
        process_urls=f"units={site.url}",
        smtp_url=mails.url,
        mail_from=SENDER,
        public_url="https://so.example.vn",
        notification_roots=ROOTS,
    )


def new_watch(backups=BACKED_UP, own_metrics=b""):
    settings = AlertSettings.from_environment()
    return HealthWatch(settings, lambda _: backups, lambda: own_metrics, real_now)


@pytest.mark.usefixtures("all_channels")
async def test_a_halted_judge_is_reported_by_mail_and_webhook_without_quoting_it(
    site, mails, hooks
):
    watch = new_watch()
    await watch.check()
    assert (mails.mails, hooks.requests, site.heartbeats) == ([], [], 1)

    site.is_halted = True
    with capture_logs() as logs:
        await watch.check()
    [mail], [request] = mails.mails, hooks.requests
    text, document = mail.get_content(), json.loads(request.body)
    assert mail["Subject"] == f"CẦN XỬ LÝ / NEEDS ATTENTION: {ORIGIN} (may-1)"
    assert "units: đã tự dừng / has halted" in text
    assert "fix the cause, then restart it" in text
    assert document["text"].splitlines() == text.splitlines()
    assert [problem["key"] for problem in document["data"]["open"]] == ["halted:units"]
    signed = signed_headers(
        Target(url=hooks.url, secrets=[SECRET]),
        request.headers["webhook-id"],
        parse_instant(document["timestamp"]),
        request.body,
    )
    assert signed.items() <= request.headers.items()
    for private in ("Hoa", "hunter2", "token", "truc@"):
        assert private not in f"{text} {document} {logs}"

    site.is_halted = False
    await watch.check()
    assert "RECOVERED" in mails.mails[1]["Subject"]
    assert hooks.requests[1].headers["webhook-id"] != request.headers["webhook-id"]


@pytest.mark.usefixtures("all_channels")
async def test_the_heartbeat_stops_while_a_problem_has_reached_nobody(site, mails, hooks):
    overdue = BACKED_UP.model_copy(update={"problems": {"log": "the backup is overdue: hunter2"}})
    mails.replies["truc@example.vn"] = "550 no such user"
    hooks.respond = lambda request: (500, {})
    watch = new_watch(overdue)
    await watch.check()
    assert (site.heartbeats, watch.status().failing_recipients) == (0, ("mail 1", "webhook chat"))

    mails.replies.clear()
    await new_watch(overdue).check()
    assert "the backup is overdue (" in mails.mails[0].get_content()
    assert site.heartbeats == 1


@pytest.mark.usefixtures("all_channels")
async def test_the_caretaker_alerts_about_its_own_crashing_job(hooks):
    await new_watch(own_metrics=b'thidua_task_failing{task="backups"} 1\n').check()
    [problem] = json.loads(hooks.requests[0].body)["data"]["open"]
    assert problem["key"] == "task:caretaker:backups"


async def test_without_recipients_problems_and_unsafe_replicas_are_logged_once(configure, site):
    configure("grace_seconds = 0", process_urls=f"units={site.url}")
    site.is_halted, site.replicas, watch = True, 2, new_watch()
    with capture_logs() as logs:
        await watch.check()
        await watch.check()
    assert [(line["event"], line["log_level"]) for line in logs] == [
        ("replicas_without_commit_point", "warning"),
        ("needs_attention", "error"),
    ]
    assert not watch.status().alerts_reach_somebody


@pytest.mark.everyday("thidua alerts")
@pytest.mark.usefixtures("all_channels")
def test_the_test_command_tries_every_channel_and_fails_if_one_does(site, mails, hooks):
    assert CliRunner().invoke(app, ["test"]).exit_code == 0
    assert "TEST ALERT" in mails.mails[0]["Subject"]

    mails.replies["truc@example.vn"] = "550 no such user"
    result = CliRunner().invoke(app, ["test"])
    assert (result.exit_code, len(hooks.requests), site.heartbeats) == (1, 2, 2)
    assert "mail 1: không gửi được / not delivered: SMTP 550" in result.output


@pytest.mark.parametrize(
    ("alerts", "named"),
    [
        ('mail = ["token@example.vn, b@example.vn"]', "mail: "),
        ('mail = ["token@example.vn"]', "THIDUA_SMTP_URL"),
        ('heartbeat = "ftp://host/token"', "heartbeat: "),
        ('heartbeat = "https://host.invalid/token"', "THIDUA_PROCESS_URLS"),
        ('heartbeet = "https://host.invalid/token"', "heartbeet: "),
        ('webhooks.chat.url = "https://host.invalid/token"', "webhooks.chat.secrets: "),
        ("heartbeat = https://host.invalid/token", "line 1"),
    ],
)
def test_a_mistake_in_the_settings_is_named_without_quoting_a_value(configure, alerts, named):
    configure(alerts)
    with pytest.raises(SettingsError, match=named) as raised:
        new_watch()
    assert "token" not in str(raised.value)


@pytest.mark.parametrize(
    ("alerts", "fault"), [('heartbeet = "x"', "heartbeet: "), ("", "chưa có nơi nhận")]
)
def test_the_test_command_names_the_file_that_has_the_mistake(configure, alerts, fault):
    configure(alerts)
    error = CliRunner().invoke(app, ["test"]).exception
    assert f"secrets/alerts.toml (THIDUA_ALERTS): {fault}" in str(error)
    assert "correct it, then restart" in error.diagnostics()
