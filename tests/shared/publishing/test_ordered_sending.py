"""``event send`` sends several events in order, and none after one that is not recorded."""

import pytest

from tests.shared.publishing.pretend import KEY, client, queue
from tests.support.paths import ROOT
from thidua.client.door_client import Publisher


def outbox_ids(desk):
    return [one["id"] for one in desk.run("outbox", "list", "--all", "--json").document["events"]]


def test_an_unforeseen_refusal_stops_the_file_for_good(desk):
    desk.door.wrong = {"b"}

    told = desk.run("event", "send", desk.events("a", "b", "c"), "--json")

    assert (told.code, told.document["unsent"]) == (8, 1)
    desk.run("outbox", "flush")
    assert desk.run("event", "send", desk.events("a", "b", "c")).code == 3
    assert [outcome for *_, outcome in desk.door.log] == ["recorded", "refused"]


def test_a_refusal_that_comes_after_an_outage_stops_the_file_too(desk):
    desk.door.down, desk.door.wrong = {"units"}, {"a"}
    assert desk.run("event", "send", desk.events("a", "b"), "--wait", "0").code == 7
    desk.door.down = set()

    desk.run("outbox", "flush")

    assert desk.run("event", "send", desk.events("a", "b")).code == 3
    assert (outbox_ids(desk), len(desk.door.log)) == (["a"], 1)


def test_a_file_that_could_not_be_rehearsed_is_not_queued(desk):
    told = desk.send_in_outage(desk.events("a", "b"))

    assert (told.code, outbox_ids(desk)) == (7, [])
    assert "run this command again" in told.err
    assert desk.run("event", "send", desk.events("a", "b")).code == 0


@pytest.mark.parametrize("options", [(), ("--keep-going",), ("--dry-run",)])
def test_the_examples_units_never_reach_a_real_log(desk, options):
    told = desk.run("event", "send", str(ROOT / "examples/open_year.jsonl"), *options)

    assert (told.code, desk.door.log) == (3, [])
    assert "invented unit" in told.err


@pytest.mark.parametrize("is_signed", [False, True])
def test_an_event_for_a_sandbox_never_reaches_a_real_log(desk, tmp_path, is_signed):
    practice = client(tmp_path / "shared", desk.door)
    practice.publisher = Publisher("sandbox/thu/p0", "/units/SOA", "SOA/1", KEY)
    queue(practice, "units", "a")
    queue(practice, "units", "b")
    if is_signed:
        desk.door.down = {"units"}
        practice.flush()
        assert desk.door.inbox
        desk.door.down, desk.door.inbox = set(), []
    real = client(tmp_path / "shared", desk.door)

    real.flush()
    assert desk.door.log == []
    queue(real, "units", "b")
    real.flush()
    assert desk.door.recorded("units") == ["b"]
