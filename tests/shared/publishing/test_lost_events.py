"""After a restore, an outbox names its lost events, and sends one again only when a person asks."""

import io
import sqlite3
from contextlib import closing

import pytest

import thidua
from tests.shared.publishing import serving
from tests.shared.publishing.pretend import NOW, PretendDoor, client, payload_of, queue
from thidua.client.door_client import DoorClient, Reply, refusal_error
from thidua.client.lost_events import NotLostError, loss_reason
from thidua.client.outbox import State
from thidua.client.packages import make_package
from thidua.refusals import Code, problem

pytestmark = pytest.mark.slow


@pytest.fixture
def door():
    return PretendDoor()


def lose(folder, door, *event_ids):
    """Publish the events and lose them. Return the outbox's next process."""
    sender = client(folder, door)
    for event_id in event_ids:
        queue(sender, "units", event_id)
    sender.flush()
    door.forget(0)
    return client(folder, door)


def lost_ids(flushed):
    return [item.id for item in flushed.lost]


def test_every_flush_reports_a_lost_event_and_none_sends_it(tmp_path, door):
    lose(tmp_path, door, "a", "b")
    for _ in range(2):
        assert lost_ids(client(tmp_path, door).flush()) == ["a", "b"]
    assert door.log == []


def test_a_new_event_does_not_wait_behind_a_lost_one(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    queue(sender, "units", "new")
    assert lost_ids(sender.flush()) == ["a"]
    assert door.recorded("units") == ["new"]


def test_repeating_the_call_does_not_resend(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    for _ in range(2):
        queue(sender, "units", "a")
        assert lost_ids(sender.flush()) == ["a"]
    assert door.log == []


def test_a_resent_event_is_signed_anew_with_its_first_time_and_id(tmp_path, door):
    sender = lose(tmp_path, door, "a", "b")
    first = sender.outbox.item(2).signed
    sender.now = lambda: NOW.replace(month=9)

    flushed = sender.flush(resend=["b"])

    [resent] = flushed.recorded
    before, after = payload_of(first.jws), payload_of(resent.signed.jws)
    assert (after["id"], after["time"], after["seq"]) == ("b", before["time"], 1)
    assert lost_ids(flushed) == ["a"]
    assert first.jws in sender.outbox.evidence()


def test_an_event_that_was_given_up_is_reported_no_more(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    assert sender.flush(give_up=["a"]).lost == ()
    assert (sender.outbox.item(1).state, door.log) == (State.DROPPED, [])


def test_a_mistyped_id_changes_nothing(tmp_path, door):
    sender = lose(tmp_path, door, "a", "b")
    with pytest.raises(NotLostError, match="c"):
        sender.flush(give_up=["a"], resend=["b", "c"])
    assert lost_ids(sender.flush()) == ["a", "b"]


def test_a_lost_refusal_never_becomes_a_fact(tmp_path, door):
    door.wrong = {"a"}
    sender = lose(tmp_path, door, "a")
    door.wrong = set()
    queue(sender, "units", "a")
    queue(sender, "units", "b")

    assert sender.flush().lost == ()
    assert sender.outbox.item(1).state is State.REFUSED
    assert door.recorded("units") == ["b"]


def test_the_events_of_a_former_key_are_compared_too(tmp_path, door):
    sender = client(tmp_path, door)
    for event_id in "abc":
        queue(sender, "units", event_id)
    sender.flush()
    door.forget(1)

    successor = client(tmp_path, door, kid="SOA/2")
    assert lost_ids(successor.flush()) == ["b", "c"]
    [resent] = successor.flush(resend=["b"]).recorded
    assert resent.signed.kid == "SOA/2"


def test_publishing_a_former_keys_lost_event_again_does_not_resend_it(tmp_path, door):
    lose(tmp_path, door, "a")
    successor = client(tmp_path, door, kid="SOA/2")

    successor.confirmed(successor.outbox.item(queue(successor, "units", "a")))
    successor.send_once("units")

    assert door.recorded("units") == []
    assert [item.id for item in successor.outbox.lost] == ["a"]


def test_an_event_that_a_later_recovery_put_back_is_no_longer_lost(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    [lost] = sender.flush().lost
    door.send_all([lost.signed.jws])
    queue(sender, "units", "b")

    assert sender.flush().lost == ()
    assert door.recorded("units") == ["a", "b"]


def test_an_outbox_that_took_over_a_used_key_misses_its_first_event_too(tmp_path, door):
    for event_id in ("old", "new"):
        sender = client(tmp_path / event_id, door)
        queue(sender, "units", event_id)
        sender.flush()
    door.forget(1)
    assert lost_ids(sender.flush()) == ["new"]


def test_a_package_leaves_out_only_the_lost_event(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    sender.flush()
    queue(sender, "units", "behind")

    manifest = make_package(tmp_path / "a.zip", sender.outbox, sender.publisher, now=sender.now())

    assert [event.id for event in manifest.events] == ["behind"]


def test_what_release_0_14_held_back_is_not_sent_after_an_upgrade(tmp_path, door):
    lose(tmp_path, door, "a", "refused")
    with closing(sqlite3.connect(tmp_path / "outbox.sqlite3")) as connection:
        connection.executescript("""
            UPDATE events SET state = 'signed', answer = NULL;
            INSERT INTO lost_events VALUES (1, TRUE), (2, FALSE);
            DELETE FROM heads;
        """)

    sender = client(tmp_path, door)
    assert (lost_ids(sender.flush()), door.log) == (["a"], [])
    sender.outbox.resend(sender.outbox.item(1))
    assert [item.id for item in client(tmp_path, door).flush().recorded] == ["a"]


def test_the_message_gives_the_local_day_of_the_first_arrival(tmp_path, door):
    sender = lose(tmp_path, door, "a")
    [lost] = sender.flush().lost
    lost.answer["rx"] = "2026-10-30T18:00:00.000Z"
    assert "(stated: 2026-10-31)" in loss_reason(lost)


def test_the_command_fails_until_each_lost_event_is_resent_or_given_up(desk):
    assert desk.run("event", "send", desk.events("a", "b")).code == 0
    desk.door.forget(0)

    told = desk.run("outbox", "flush")
    assert told.code == 3
    assert "thidua outbox flush --resend a" in told.err
    assert desk.run("outbox", "list", "--json").document["lost"] == 2
    assert desk.run("outbox", "flush", "--resend", "x").code == 5
    assert desk.run("outbox", "flush", "--resend", "a").code == 8
    assert desk.run("outbox", "flush", "--give-up", "b").code == 0
    assert desk.door.recorded("units") == ["a"]


def test_a_program_gets_a_false_result_for_a_lost_event(desk):
    assert desk.run("event", "send", desk.event()).code == 0
    desk.door.forget(0)
    [result] = thidua.connect().flush()
    assert (bool(result), result.code) == (False, "LOST_IN_RESTORE")


def test_a_flush_with_a_revoked_key_says_what_to_do(desk, monkeypatch):
    def refuse(*_):
        raise refusal_error(desk.door.url, Reply(401, problem(Code.KEY_EXPIRED)))

    assert desk.run("event", "send", desk.event()).code == 0
    monkeypatch.setattr(DoorClient, "head", refuse)

    told = desk.run("outbox", "flush")

    assert told.code == 3
    assert "new invitation" in told.err


def test_a_lost_closing_is_resent_only_after_a_question(desk, monkeypatch):
    closing = desk.event(type="thidua.units.scoring-closed.v1", data={})
    assert desk.run("event", "send", closing).code == 0
    desk.door.forget(0)
    assert "which offices have not answered" in desk.run("outbox", "flush").err

    for typed, code, recorded in (("\n", 3, []), ("y\n", 0, ["e-1"])):
        monkeypatch.setattr("sys.stdin", io.StringIO(typed))
        assert desk.run("outbox", "flush", "--resend", "e-1").code == code
        assert desk.door.recorded("units") == recorded


def test_an_event_that_would_be_refused_is_not_resent_and_stays_lost(desk, monkeypatch):
    assert desk.run("event", "send", desk.event()).code == 0
    desk.door.forget(0)
    refusal = problem(Code.BALLOT_NOT_OPEN, {"ballot": "phieu-1"})
    refused = {"outcome": "refused", "problem": refusal, "derived": []}
    answer = {"decisions": [refused], "remarks": []}

    with monkeypatch.context() as site:
        site.setattr(serving, "_without_objection", lambda _: answer)
        told = desk.run("outbox", "flush", "--resend", "e-1")

    assert (told.code, "BALLOT_NOT_OPEN" in told.err) == (3, True)
    assert desk.run("outbox", "flush", "--resend", "e-1").code == 0
    assert desk.door.recorded("units") == ["e-1"]
