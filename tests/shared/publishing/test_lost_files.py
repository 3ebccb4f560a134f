"""No command calls an event complete if the server lacks a file that it should have."""

import pytest

import thidua
from tests.shared.publishing.desk import EVENT

KEPT, LOST = "a" * 64, "b" * 64


@pytest.fixture
def restored(desk):
    files = [{"sha256": one, "bytes": 9, "name": "a.pdf"} for one in (KEPT, LOST)]
    assert (
        desk.run("event", "send", desk.event(data={**EVENT["data"], "evidence": files})).code == 0
    )
    desk.door.forget(0)
    desk.door.files = {KEPT}
    return desk


def test_a_flush_fails_and_names_the_lost_file_of_a_resent_event(restored):
    told = restored.run("outbox", "flush", "--resend", "e-1", "--json")
    assert (told.code, told.document["events"][0]["missing_files"]) == (8, [LOST])
    assert "evidence put" in told.err


@pytest.mark.usefixtures("restored")
def test_a_program_gets_the_lost_file_with_the_result():
    [result] = thidua.connect().flush(resend=["e-1"])
    assert result.missing_files == (LOST,)


def test_a_resent_event_whose_files_are_stored_is_complete(restored):
    restored.door.files.add(LOST)
    assert restored.run("outbox", "flush", "--resend", "e-1").code == 0


def test_a_flush_names_the_lost_file_of_an_event_that_was_put_back(desk):
    task = {"event": "evidence-stored", "subject": EVENT["subject"], "title": "Thiếu tệp"}
    desk.door.tasks = [task | {"event": "report-submitted"}]
    assert "evidence put" not in desk.run("outbox", "flush").err

    desk.door.tasks.append(task | {"file": {"sha256": LOST, "name": "a.pdf"}})

    assert f"{EVENT['subject']}: {LOST}" in desk.run("outbox", "flush").err
