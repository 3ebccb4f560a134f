"""The attributes of a correction or a record reach the signed event through the outbox, packages and event files."""

import json
import sqlite3
from contextlib import closing
from datetime import date

import pytest

from tests.released.opened import unpacked
from tests.shared.publishing.pretend import (
    NOW,
    SUBJECT,
    TYPES,
    PretendDoor,
    client,
    payload_of,
    queue,
)
from thidua.client.outbox import IdUsedError, Outbox
from thidua.client.outbox_store import STORE
from thidua.client.packages import make_package, read_package
from thidua.client.validation import FormFaultsError

REASON = "Ghi nhầm 20 điểm thay cho 2 điểm"


def correct(sender, reason=REASON, *, check=False):
    return sender.publish(
        TYPES["units"], SUBJECT, {"unit": "SOA"}, event_id="c", check=check, correction=reason
    )


def stored_version(folder):
    with closing(sqlite3.connect(folder / STORE)) as connection:
        return connection.execute("PRAGMA user_version").fetchone()[0]


def test_only_a_correction_is_signed_with_the_attribute(tmp_path):
    sender = client(tmp_path, PretendDoor())
    queue(sender, "units", "a")
    correct(sender)
    ordinary, correction = (payload_of(item.signed.jws) for item in Outbox(tmp_path).items)
    assert "correction" not in ordinary
    assert correction["correction"] == REASON


def test_the_reason_is_part_of_an_events_content(tmp_path):
    sender = client(tmp_path, PretendDoor())
    assert correct(sender).n == correct(sender).n
    with pytest.raises(IdUsedError) as refused:
        correct(sender, None)
    assert "Give the new content a new id" in refused.value.diagnostics()


def test_an_invalid_reason_is_reported_before_anything_is_queued(tmp_path):
    with pytest.raises(FormFaultsError, match="/correction: cần ít nhất 5 ký tự"):
        correct(client(tmp_path, PretendDoor()), "", check=True)
    assert Outbox(tmp_path).items == []


def test_a_package_carries_the_reason(tmp_path):
    sender = client(tmp_path, PretendDoor())
    sender.queue(TYPES["units"], SUBJECT, {"unit": "SOA"}, check=False, correction=REASON)
    make_package(tmp_path / "a.zip", sender.outbox, sender.publisher, now=NOW)
    [token] = read_package(tmp_path / "a.zip").tokens
    assert payload_of(token)["correction"] == REASON


@pytest.mark.parametrize("release", ["0.1.0", "0.2.0"])
def test_a_released_outbox_takes_a_correction_and_only_then_needs_this_release(release, tmp_path):
    folder = unpacked("outbox", tmp_path, release)
    before = Outbox(folder).items
    assert before
    assert stored_version(folder) == 1

    Outbox(folder).queue(TYPES["units"], SUBJECT, {}, event_id="c", time=NOW, correction=REASON)

    *earlier, correction = Outbox(folder).items
    assert (earlier, correction.correction, stored_version(folder)) == (before, REASON, 2)


def test_an_event_file_gives_the_reason(desk):
    path = desk.folder / desk.event()
    path.write_text(json.dumps({**json.loads(path.read_bytes()), "correction": REASON}))
    assert payload_of(desk.run("event", "sign", str(path)).out.strip())["correction"] == REASON
    assert desk.run("event", "send", str(path)).code == 0
    [event] = json.loads(desk.run("outbox", "list", "--all", "--json").out)["events"]
    assert event["correction"] == REASON


def test_an_event_file_gives_the_attributes_of_a_record(desk):
    paper = {"onbehalfof": "SOB", "document": "Số 12/BC ngày 18/3/2024", "stated": "2024-03-20"}
    path = desk.folder / desk.event()
    event = json.loads(path.read_bytes())
    path.write_text(json.dumps(event | paper | {"stated": "20/3/2024"}))
    assert desk.run("event", "send", str(path)).code == 3
    path.write_text(json.dumps(event | paper))
    assert paper.items() <= payload_of(desk.run("event", "sign", str(path)).out.strip()).items()


def test_the_outbox_keeps_and_signs_the_attributes_of_a_record(tmp_path):
    sender, event = client(tmp_path, PretendDoor()), (TYPES["units"], SUBJECT, {"unit": "SOB"})
    options = {"event_id": "r", "check": False, "onbehalfof": "SOB", "document": "Số 12/BC"}
    sender.publish(*event, stated=date(2024, 3, 20), **options)
    [item] = Outbox(tmp_path).items
    assert payload_of(item.signed.jws)["stated"] == "2024-03-20"
    assert (payload_of(item.signed.jws)["onbehalfof"], stored_version(tmp_path)) == ("SOB", 2)
    with pytest.raises(IdUsedError):
        sender.publish(*event, stated=date(2024, 3, 21), **options)
