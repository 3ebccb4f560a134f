"""An event waits only while waiting helps, and only for its own service."""

import json
import subprocess
import sys
from datetime import timedelta
from types import SimpleNamespace
from typing import override

import httpx
import pytest

import thidua
from tests.shared.publishing.pretend import SUBJECT, TYPES, PretendDoor, client, queue
from thidua.refusals import problem

REPORT = thidua.events.ReportSubmitted(unit="SOA", kind="yearly")


class WatchedDoor(PretendDoor):
    def __init__(self, *down):
        super().__init__()
        self.down = set(down)
        self.stalled_seconds = 0

    @override
    def send_all(self, tokens, *, wait=10):
        replies = super().send_all(tokens)
        if replies[0].is_pending:
            self.stalled_seconds += wait
        return replies


def publish(sender, service):
    return sender.publish(TYPES[service], SUBJECT, {}, check=False)


def test_stopped_services_share_one_wait_and_no_later_call_waits_for_them(tmp_path):
    door = WatchedDoor("pledges", "units")
    first = client(tmp_path, door)
    queue(first, "pledges", "a")
    queue(first, "units", "b")
    assert publish(first, "ballots").state == "recorded"
    assert 0 < door.stalled_seconds < first.wait
    door.stalled_seconds = 0
    second = client(tmp_path, door)
    assert publish(second, "ballots").state == "recorded"
    assert door.stalled_seconds == second.clock() == 0


def test_another_worker_sends_while_a_flush_waits_for_a_service_to_return(tmp_path):
    door = WatchedDoor("pledges")
    sender = client(tmp_path, door)
    queue(sender, "pledges", "a")

    def meanwhile(_seconds):
        door.down.clear()
        assert publish(client(tmp_path, door), "units").state == "recorded"

    sender.sleep = meanwhile
    assert [item.id for item in sender.flush().recorded] == ["a"]


@pytest.mark.slow
def test_a_child_that_inherited_the_lock_does_not_keep_it(tmp_path):
    program = """
import os, pathlib
from thidua.operating_system import locked
reader, writer = os.pipe()
with locked(pathlib.Path("lock"), wait=False):
    if os.fork() == 0:
        os.close(writer)
        os.read(reader, 1)
        os._exit(0)
with locked(pathlib.Path("lock"), wait=False):
    pass
"""
    subprocess.run([sys.executable, "-c", program], cwd=tmp_path, check=True)


def test_the_reason_of_a_pending_event_is_a_sentence(desk):
    desk.door.down = {"units"}
    desk.run("event", "send", desk.event(), "--wait", "0")
    [waiting] = thidua.connect(timeout=0).flush()
    for told in (waiting.reason, desk.run("outbox", "flush", "--wait", "0").err):
        assert "has not decided on it yet" in told


def test_a_flush_says_how_long_each_event_had_waited(desk):
    def queue_old_report():
        with thidua.connect()._open_sender(10) as sender:
            earlier = sender.now() - timedelta(days=2, hours=3)
            sender.now = lambda: earlier
            sender.queue(REPORT.TYPE, SUBJECT, REPORT, again=True)

    queue_old_report()
    assert [result.waited.days for result in thidua.connect().flush()] == [2]
    queue_old_report()
    assert "had waited 2 d 3 h" in desk.run("outbox", "flush").err
    queue_old_report()
    [event] = json.loads(desk.run("outbox", "flush", "--json").out)["events"]
    assert event["waited_seconds"] // 3600 == 51


def test_a_wrong_clock_is_a_rejection_and_a_gateways_page_an_outage():
    fake = thidua.testing.FakeClient("SOA")
    headers = {"date": "Mon, 01 Jan 2001 00:00:00 GMT", "www-authenticate": "Thidua-Access"}
    denial = problem(thidua.Code.SIGN_IN_REQUIRED)
    fake._transport = httpx.MockTransport(
        lambda _: httpx.Response(401, json=denial, headers=headers)
    )
    result = fake.publish(REPORT, SUBJECT)
    assert result.state == "rejected"
    assert "clock" in result.reason
    assert "clock" in fake.dry_run(REPORT, SUBJECT).reason
    for status in (200, 403):
        page = httpx.Response(status, json={"code": "KEY_EXPIRED"})
        fake._transport = httpx.MockTransport(lambda _, page=page: page)
        assert [result.state for result in fake.flush()] == ["waiting"]
        with pytest.raises(thidua.RetryError):
            fake.read("/v1/archive")
    fake._transport = fake._site
    assert [result.state for result in fake.flush()] == ["recorded"]


@pytest.mark.parametrize("is_real_log", [True, False])
def test_an_event_is_signed_for_another_origin_only_if_its_own_was_no_log(tmp_path, is_real_log):
    sender = client(tmp_path, PretendDoor())
    outbox = sender.outbox
    queue(sender, "units", "a")
    signed = outbox.sign(outbox.unsent, sender.publisher)
    if is_real_log:
        outbox.keep_checkpoint(SimpleNamespace(origin=sender.publisher.origin, note=""))
    sender.publisher.origin = "other.example.vn/p0"
    assert (outbox.sign(outbox.unsent, sender.publisher) == signed) == is_real_log
