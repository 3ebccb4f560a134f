"""An outbox that several workers, accounts or copies use."""

import os
import shutil
import socket
import sqlite3
import uuid
from contextlib import ExitStack

import pytest

from tests.shared.publishing.pretend import NOW, SUBJECT, TYPES, PretendDoor, client, queue
from thidua.client.outbox import Outbox


def test_a_patient_flush_waits_for_another_worker(tmp_path):
    sender = client(tmp_path, PretendDoor())
    queue(sender, "units", "a")
    with ExitStack() as other_worker:
        other_worker.enter_context(Outbox(sender.outbox.folder).sending())
        sender.sleep = lambda _seconds: other_worker.close()
        assert [item.id for item in sender.flush(patience=60).recorded] == ["a"]


def test_adopting_repairs_the_services_for_which_nothing_waits(tmp_path):
    door = PretendDoor()

    def send_to_all(sender, name):
        for service in TYPES:
            queue(sender, service, f"{service}-{name}")
        return sender.flush().recorded

    live = client(tmp_path / "live", door)
    send_to_all(live, "a")
    shutil.copytree(tmp_path / "live", tmp_path / "backup")
    send_to_all(live, "b")
    restored = client(tmp_path / "backup", door)
    restored.flush(adopt=True)
    assert len(send_to_all(restored, "c")) == len(TYPES)


def test_adopting_in_an_outage_is_no_success(desk):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{closed.getsockname()[1]}"
        assert desk.run("outbox", "flush", "--adopt", "--url", url).code == 7


@pytest.mark.parametrize("command", ["list", "flush"])
def test_a_command_names_its_outbox_and_warns_while_there_is_none(desk, command):
    for _ in range(2):
        assert f"no outbox at {desk.folder / 'state'}" in desk.run("outbox", command).err
    desk.run("event", "send", desk.event())
    assert f"Outbox: {desk.folder / 'state'}" in desk.run("outbox", command).err


def test_new_files_belong_to_the_owner_of_their_folder(tmp_path):
    if os.geteuid() == 0:
        os.chown(tmp_path, 4321, 4321)
    sender = client(tmp_path / "outbox", PretendDoor())
    queue(sender, "units", "a")
    sender.flush()
    assert {path.stat().st_uid for path in tmp_path.rglob("*")} == {tmp_path.stat().st_uid}


def test_a_callers_wrong_value_is_not_called_damage(tmp_path):
    with pytest.raises(sqlite3.ProgrammingError):
        Outbox(tmp_path).queue(TYPES["units"], SUBJECT, {}, event_id=uuid.UUID(int=1), time=NOW)
