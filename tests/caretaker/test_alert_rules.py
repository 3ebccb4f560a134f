"""Which alerts a recipient gets, and when."""

from datetime import UTC, datetime, timedelta

import pytest
from structlog.testing import capture_logs

from services.caretaker.alerts.alerter import STATE_FILE, Alerter
from services.caretaker.alerts.channels import Recipient
from services.caretaker.alerts.settings import AlertFile
from services.caretaker.health.problems import Problem
from services.notifications.webhook import WebhookError

REDIS = Problem("redis", "Redis does not answer")
UNITS = Problem("halted", "units has halted", "units")


class Inbox:
    def __init__(self, name):
        self.recipient = Recipient(name, name, self._receive)
        self.attempts, self.messages, self.error = [], [], None

    async def _receive(self, message):
        self.attempts.append(message)
        if self.error is not None:
            raise self.error
        self.messages.append(message)

    def take(self):
        alerts, self.messages = [message.alert for message in self.messages], []
        return [(alert.kind, list(alert.open), list(alert.ended)) for alert in alerts]


class Watch:
    """An alerter with the default periods that checks once a minute."""

    def __init__(self, folder):
        self.folder, self.now = folder, datetime(2026, 1, 5, tzinfo=UTC)
        self.first, self.second = Inbox("first"), Inbox("second")
        self.restart()

    def restart(self):
        recipients = [self.first.recipient, self.second.recipient]
        self.alerter = Alerter("thidua.test/p0", AlertFile(), recipients, self.folder)

    async def run(self, minutes, *problems):
        for _ in range(minutes):
            self.now += timedelta(minutes=1)
            await self.alerter.update(problems, self.now)
        return self.first.take()


@pytest.fixture
def watch(tmp_path):
    return Watch(tmp_path / "alerts")


async def test_short_outages_are_not_reported(watch):
    for _ in range(3):
        assert await watch.run(2, REDIS) == await watch.run(3) == []
    assert not watch.folder.exists()


async def test_a_lasting_problem_is_reported_once_then_daily_and_when_it_ends(watch):
    with capture_logs() as logs:
        assert await watch.run(60, REDIS) == [("problem", ["redis"], [])]
    assert [line["problem"] for line in logs if line["log_level"] == "error"] == ["redis"]
    assert await watch.run(24 * 60, REDIS) == [("reminder", ["redis"], [])]
    assert await watch.run(25 * 60) == [("recovery", [], ["redis"])]


async def test_each_change_is_reported_with_everything_that_is_still_open(watch):
    await watch.run(5, REDIS)
    assert await watch.run(5, REDIS, UNITS) == [("problem", ["redis", "halted:units"], [])]
    assert await watch.run(5, UNITS) == [("problem", ["halted:units"], ["redis"])]


async def test_problems_that_end_one_after_another_make_one_recovery_message(watch):
    await watch.run(5, REDIS, UNITS)
    assert await watch.run(1, UNITS) == []
    assert [kind for kind, *_ in await watch.run(5)] == ["recovery"]


async def test_a_process_that_keeps_crashing_is_one_incident(watch):
    alerts = []
    for _ in range(10):
        alerts += await watch.run(1, UNITS) + await watch.run(1)
    assert alerts == [("problem", ["halted:units"], [])]


async def test_a_restart_neither_repeats_an_alert_nor_loses_its_recovery(watch):
    await watch.run(5, REDIS)
    watch.restart()
    assert await watch.run(5, REDIS) == []
    watch.restart()
    assert await watch.run(5) == [("recovery", [], ["redis"])]


async def test_a_shutdown_and_the_next_start_do_not_add_up_to_an_outage(watch):
    await watch.run(1, REDIS)
    watch.now += timedelta(hours=8)
    watch.restart()
    assert await watch.run(1, REDIS) == await watch.run(5) == []


async def test_a_clock_that_is_set_back_does_not_postpone_an_alert(watch):
    await watch.run(1, REDIS)
    watch.now -= timedelta(days=30)
    assert await watch.run(2, REDIS) == [("problem", ["redis"], [])]


@pytest.mark.parametrize("error", [WebhookError("HTTP 500"), ValueError("https://host/token")])
async def test_a_failed_delivery_is_retried_with_the_same_id_for_that_recipient_only(watch, error):
    watch.first.error = error
    with capture_logs() as logs:
        await watch.run(120, REDIS)
    assert "token" not in str(logs)
    assert watch.alerter.failing_recipients == ("first",)
    assert 5 < len(watch.first.attempts) < 30
    watch.first.error = None
    assert await watch.run(10, REDIS) == watch.second.take() == [("problem", ["redis"], [])]
    assert len({message.id for message in watch.first.attempts}) == 1
    assert watch.alerter.failing_recipients == ()


async def test_a_problem_that_ended_before_it_could_be_delivered_is_still_reported(watch):
    watch.first.error = WebhookError("HTTP 500")
    await watch.run(5, REDIS)
    await watch.run(5)
    watch.restart()
    watch.first.error = None
    assert await watch.run(5) == [("recovery", [], ["redis"])]


async def test_a_new_recipient_learns_of_the_open_problems(watch):
    await watch.run(5, REDIS)
    watch.first = Inbox("third")
    watch.restart()
    assert await watch.run(1, REDIS) == [("problem", ["redis"], [])]


async def test_alerts_are_sent_once_although_their_state_cannot_be_stored(watch):
    watch.folder.write_text("not a folder")
    watch.restart()
    assert await watch.run(10, REDIS) == [("problem", ["redis"], [])]


async def test_a_damaged_state_file_only_repeats_the_alert(watch):
    await watch.run(5, REDIS)
    (watch.folder / STATE_FILE).write_text('{"incidents": [')
    watch.restart()
    assert await watch.run(5, REDIS) == [("problem", ["redis"], [])]


async def test_a_change_of_keys_reaches_each_recipient_once_and_has_no_recovery(watch):
    added = Problem("key-change", "BNV has the new key BNV/2", "BNV/2:added")
    revoked = Problem("key-change", "BNV/1 was revoked", "BNV/1:revoked")
    await watch.run(4, REDIS)
    watch.second.take()
    watch.second.error = OSError("unreachable")
    await watch.alerter.update([REDIS], watch.now, [added])
    assert added.summary in watch.first.messages[0].text
    assert watch.first.take() == [("notice", [added.key], [])]

    watch.second.error = None
    watch.restart()
    await watch.alerter.update([REDIS], watch.now, [added, revoked])
    assert watch.first.take() == [("notice", [revoked.key], [])]
    assert watch.second.take() == [("notice", [added.key, revoked.key], [])]
    assert await watch.run(10) == [("recovery", [], ["redis"])]
