"""After a restore, an outbox resends each lost event only when that gives the result which it had."""

import pytest

from tests.shared.publishing.pretend import SUBJECT, PretendDoor, client, queue
from thidua.client.lost_events import SETTLING_TYPE
from thidua.client.packages import make_package
from thidua.refusals import Code
from thidua_server.browser import script

pytestmark = pytest.mark.slow

CLOSING = "thidua.units.scoring-closed.v1"


@pytest.fixture
def door():
    return PretendDoor()


def lose(folder, door, *event_ids):
    """Publish the events and lose them. Return the outbox's next process."""
    sender = client(folder, door)
    for event_id in event_ids:
        if event_id == "closing":
            sender.queue(CLOSING, SUBJECT, {}, event_id=event_id, check=False)
        else:
            queue(sender, "units", event_id)
    sender.flush()
    door.forget(0)
    return client(folder, door)


def test_a_lost_event_waits_until_the_log_would_accept_it(tmp_path, door):
    sender = lose(tmp_path, door, "a", "b", "c")
    door.wrong = {"b"}
    assert sender.flush().held == {"units": "AWAITS_LOST_EVENTS"}
    assert door.recorded("units") == ["a"]

    door.wrong = set()
    assert [item.id for item in client(tmp_path, door).flush().recorded] == ["b", "c"]


def test_a_new_event_does_not_get_a_lost_one_refused(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    queue(sender, "units", "new")
    door.wrong = {"a"}
    assert sender.flush().settled == ()

    door.wrong = set()
    assert [item.id for item in sender.flush().recorded] == ["a", "new"]


@pytest.mark.parametrize("code", [Code.NEWER_IN_FORCE, Code.POSITION_LOST, Code.DUPLICATE_ID])
def test_a_refusal_that_waiting_cannot_lift_holds_nothing_back(tmp_path, door, code):
    sender = lose(tmp_path, door, "a", "b")
    door.wrong = {"a"}
    door.refusal = code
    door.original_receipt = door.receipt
    assert sender.flush().unsent == ()


def test_a_lost_refusal_holds_nothing_back(tmp_path, door):
    door.wrong = {"a"}
    assert [item.id for item in lose(tmp_path, door, "a", "b").flush().recorded] == ["b"]


def test_a_lost_closing_is_resent_only_on_request(tmp_path, door):
    sender = lose(tmp_path, door, "a", "closing", "c")
    queue(sender, "units", "new")
    assert sender.flush().held == {"units": "RESEND_ON_REQUEST"}
    assert door.recorded("units") == ["a"]

    sender.requested = "closing"
    sender.flush()
    assert door.recorded("units") == ["a", "closing", "c", "new"]


def test_a_package_leaves_out_a_held_event_and_those_behind_it(tmp_path, door):
    sender = lose(tmp_path, door, "closing")
    sender.flush()
    queue(sender, "units", "behind")
    queue(sender, "pledges", "free")

    manifest = make_package(tmp_path / "a.zip", sender.outbox, sender.publisher, now=sender.now())

    assert [event.id for event in manifest.events] == ["free"]


@pytest.mark.parametrize("name", ["ranking-approved", "scores-accepted"])
def test_a_lost_approval_is_not_resent_onto_other_figures(tmp_path, door, name):
    sender = client(tmp_path, door)
    sender.publish(f"thidua.ballots.{name}.v1", SUBJECT, {"ranking": 1}, check=False)
    door.forget(0)
    assert sender.flush().held == {"ballots": "RESEND_ON_REQUEST"}


def test_a_request_neither_gets_a_closing_refused_nor_outlasts_its_flush(tmp_path, door):
    sender = lose(tmp_path, door, "closing")
    door.wrong = {"closing"}
    sender.requested = "closing"
    assert sender.flush().held == {"units": "AWAITS_LOST_EVENTS"}

    door.wrong = set()
    assert client(tmp_path, door).flush().held == {"units": "RESEND_ON_REQUEST"}


def test_a_repeated_call_does_not_get_around_the_wait(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    door.wrong = {"a"}
    queue(sender, "units", "a")
    assert sender.flush().held == {"units": "AWAITS_LOST_EVENTS"}


def test_an_outbox_that_took_over_a_used_key_resends_its_first_event_too(tmp_path, door):
    for event_id in ("old", "new"):
        sender = client(tmp_path / event_id, door)
        queue(sender, "units", event_id)
        sender.flush()
    door.forget(1)
    assert [item.id for item in sender.flush().recorded] == ["new"]


def test_the_command_says_why_an_event_waits_and_gives_it_up_on_request(desk):
    assert desk.run("event", "send", desk.event(id="a")).code == 0
    desk.door.forget(0)
    desk.door.wrong = {"a"}
    held = desk.run("outbox", "flush", "--resend", "a")
    assert held.code == 7
    assert "would not accept it yet (DEADLINE_PASSED" in held.err
    assert desk.run("outbox", "flush", "--give-up", "a").code == 3


def test_the_command_names_the_request_that_resends_a_closing(desk):
    closing = desk.event(id="b", type=CLOSING, data={})
    assert desk.run("event", "send", closing).code == 0
    desk.door.forget(0)
    assert "thidua outbox flush --resend b" in desk.run("outbox", "flush").err
    assert desk.run("outbox", "flush", "--resend", "b").code == 0


def test_the_desk_holds_the_same_closings():
    assert f"/{SETTLING_TYPE.pattern}/" in script("lost_events.js").decode()
