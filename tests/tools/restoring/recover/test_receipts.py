"""A lost machine's entries come back from the offices' receipts, while ``thidua serve`` shows only a notice."""

import json
import os
import shutil
import subprocess
import sys
from contextlib import closing, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from types import SimpleNamespace

import httpx
import pytest

from tests.support.killed import KILLED_AT
from tests.support.waiting import wait_until
from tests.tools.running.keys import register_key
from tests.tools.running.recovery import root_publisher
from tests.tools.running.running import (
    AUTHORITY,
    IDENTITY,
    ORIGIN,
    Served,
    entry,
    succeeded,
    thidua,
)
from thidua.client.door_client import DoorClient
from thidua.client.outbox import Outbox
from thidua.client.publisher_client import PublisherClient
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry

pytestmark = pytest.mark.system

CLERK = f"{AUTHORITY}/van-thu"


@contextmanager
def office(folder, clerk, url):
    with closing(DoorClient(url)) as door:
        yield PublisherClient(Outbox(folder), clerk, door, wait=30)


def register(sender, unit):
    code = f"SO{unit}"
    data = {"unit": code, "name_vi": f"Sở {unit}", "short_vi": unit, "kind": "other"}
    data |= {"province": code, "valid_from": "2015-01-01", "basis": "QĐ 1"}
    item = sender.publish("thidua.units.unit-registered.v1", AUTHORITY, data, event_id=unit)
    return item.answer["position"]


@pytest.fixture(scope="module", params=["backup", "commit point"])
def lost(request, tmp_path_factory):
    """Provide what is left of a machine that recorded two more events, and the outbox that sent them."""
    folder = tmp_path_factory.mktemp("lost")
    with TemporaryDirectory(dir="/dev/shm") as other_disk, Served(folder) as served:
        nas = Path(other_disk)
        served.data.mkdir()
        (served.data / "settings.env").write_text("THIDUA_BACKUP_RESERVE=0\n")
        served.start(*IDENTITY, "--access", "public")
        root = root_publisher(served)
        clerk = register_key(served, root, root.source, CLERK)
        if request.param == "commit point":
            succeeded(served.admin("second-place", nas))
        keys = ("backups", "copy-keys", "--plain-keys", "--same-disk", folder / "keys")
        succeeded(served.admin(*keys))
        with office(folder / "outbox", clerk, served.url) as sender:
            served.wait_until_verifiable(kept := register(sender, "A"))
            succeeded(served.admin("backup", nas / "backup"))
            shutil.copytree(nas, folder / "left")
            entries = {at: entry(served.url, at) for at in (register(sender, one) for one in "BC")}
    return SimpleNamespace(folder=folder, clerk=clerk, kept=kept, entries=entries)


def collect_receipts(lost, folder):
    shutil.copytree(lost.folder / "outbox", folder / "outbox")
    (folder / "receipts").mkdir()
    identity = ("--origin", ORIGIN, "--source", lost.clerk.source, "--outbox", folder / "outbox")
    saved = succeeded(thidua("outbox", "receipts", *identity))
    (folder / "receipts" / "bien-nhan.jws").write_text(saved)


@pytest.fixture
def new(lost, tmp_path):
    collect_receipts(lost, tmp_path)
    with TemporaryDirectory(dir="/dev/shm") as other_disk, Served(tmp_path) as served:
        nas = shutil.copytree(lost.folder / "left", Path(other_disk, "nas"))
        served.keys = lost.folder / "keys"
        served.waiting = succeeded(recover(served, nas, "--yes"))
        yield served


def recover(machine, *arguments, typed=""):
    command = ("recover", machine.keys, *arguments, "--data", machine.data)
    return thidua(*command, typed=typed, THIDUA_LANGUAGE="en")


def restored_position(url, position):
    return recorded_event(read_entry(position, entry(url, position))).data.position


def test_only_a_notice_is_served_until_the_entries_are_back_with_their_first_times(lost, new):
    assert f"recover {new.keys} --receipts FOLDER" in new.waiting
    new.launch("--access", "public")
    wait_until(lambda: "--receipts FOLDER" in new.output(), new.output)
    for path, words in (("/", "save-receipts"), ("/v1/entries/1", "thidua outbox receipts")):
        notice = httpx.get(new.url + path)
        assert (notice.status_code, words in notice.text) == (503, True)
    with office(new.folder / "outbox", lost.clerk, new.url) as sender:
        assert "thidua outbox receipts" in " ".join(sender.flush().uncompared.values())
    assert not any((new.data / "run").glob("*.pid"))
    status = new.admin("status")
    assert (status.returncode, "--receipts FOLDER" in status.stdout) == (1, True)
    receipts = ("--receipts", new.folder / "receipts")
    too_late = recover(new, "--heartbeat-matches")
    assert (too_late.returncode, "already awaits receipts" in too_late.stderr) == (2, True)

    plan = succeeded(recover(new, *receipts, typed="\n"))
    assert "go back with their first times: 2." in plan
    assert httpx.get(new.url).status_code == 503
    ended = recover(new, *receipts, typed="y\n")
    assert "The wait for receipts has ended." in succeeded(ended)
    assert "[info" not in ended.stderr

    wait_until(lambda: "Ctrl-C" in new.output(), new.output)
    assert {at: entry(new.url, at) for at in lost.entries} == lost.entries
    assert restored_position(new.url, lost.kept + 3) == lost.kept
    with office(new.folder / "outbox", lost.clerk, new.url) as sender:
        assert sender.flush().lost == ()
        new.wait_until_verifiable(register(sender, "D"))
    policy = new.data / "secrets" / "founding" / "policy.txt"
    audit = thidua("verify", new.url, "--policy", policy, "--jobs", "1", "--json", *receipts)
    assert "restore" in json.dumps(json.loads(succeeded(audit)))
    new.kill_all()
    late = recover(new, *receipts, "--yes")
    assert (late.returncode, "No recovery awaits receipts" in late.stderr) == (1, True)


@pytest.mark.parametrize("lost", ["backup"], indirect=True)
@pytest.mark.parametrize(
    "command", [pytest.param("log restore", marks=pytest.mark.extended), "repair"]
)
def test_a_refilled_redis_awaits_receipts_too(lost, tmp_path, command):
    collect_receipts(lost, tmp_path)
    with Served(tmp_path) as served:
        shutil.copytree(lost.folder / "data", served.data)
        for part in ("redis", "archive", "backups"):
            shutil.rmtree(served.data / part, ignore_errors=True)
        archive = served.data / "archive"
        shutil.copytree(lost.folder / "left" / "backup" / "archive", archive / "archive")
        named = [archive] if command == "log restore" else []

        refilled = served.admin(*command.split(), *named, "--reason", "Redis bị hỏng")

        succeeded(refilled)
        assert "recover --receipts FOLDER" in refilled.stderr
        served.launch()
        wait_until(lambda: "--receipts FOLDER" in served.output(), served.output)
        assert httpx.get(served.url).status_code == 503
        receipts = ("--receipts", tmp_path / "receipts")
        succeeded(thidua("recover", *receipts, "--yes", "--data", served.data))
        wait_until(lambda: "Ctrl-C" in served.output(), served.output)
        assert {at: entry(served.url, at) for at in lost.entries} == lost.entries
        restored = recorded_event(read_entry(lost.kept + 3, entry(served.url, lost.kept + 3))).data
        assert (restored.position, restored.reason) == (lost.kept, "Redis bị hỏng")


@pytest.mark.extended
def test_a_later_run_needs_the_root_key_keeps_the_stop_and_takes_a_new_reason(lost, new):
    receipts = ("--receipts", new.folder / "receipts")
    succeeded(recover(new, *receipts, "--stop-at", str(lost.kept + 2), typed="\n"))
    (new.data / "secrets" / "founding" / "keys" / "root.pem").unlink(missing_ok=True)

    refused = thidua("recover", *receipts, "--yes", "--data", new.data, THIDUA_LANGUAGE="en")
    succeeded(recover(new, *receipts, "--yes", "--reason", "Máy chủ bị lấy cắp"))

    assert (refused.returncode, "needs the active root key" in refused.stderr) == (1, True)
    new.start("--access", "public")
    restored = recorded_event(read_entry(lost.kept + 2, entry(new.url, lost.kept + 2))).data
    assert (restored.position, restored.reason) == (lost.kept, "Máy chủ bị lấy cắp")


@pytest.mark.extended
def test_without_receipts_the_outbox_names_the_lost_events_and_resends_on_request(lost, new):
    succeeded(recover(new, "--without-receipts", "--yes"))
    new.start("--access", "public")

    assert restored_position(new.url, lost.kept + 1) == lost.kept
    with office(new.folder / "outbox", lost.clerk, new.url) as sender:
        assert [item.id for item in sender.flush().lost] == ["B", "C"]
        flushed = sender.flush(resend=["C"], give_up=["B"], patience=60)
    assert ([item.id for item in flushed.recorded], flushed.lost) == (["C"], ())


@pytest.mark.extended
def test_a_run_that_is_killed_after_its_writing_puts_nothing_back_twice(lost, new):
    options = ("--receipts", new.folder / "receipts", "--yes")
    step = "services.tools.restoring.putting_back.storing:restore_pending_events"
    killed = subprocess.run(
        [sys.executable, "-c", KILLED_AT, step, "recover", new.keys, *options, "--data", new.data],
        env=os.environ | {"TMPDIR": str(new.folder)},
        start_new_session=True,
        check=False,
    )
    assert killed.returncode == -9

    succeeded(recover(new, *options))

    new.start("--access", "public")
    with office(new.folder / "outbox", lost.clerk, new.url) as sender:
        assert register(sender, "D") == lost.kept + 4
