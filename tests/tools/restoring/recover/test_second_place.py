"""A machine with a second place is lost, returns to a snapshot, or loses sight of the place."""

import shutil
from contextlib import closing, suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from types import SimpleNamespace

import httpx
import pytest
from dotenv import dotenv_values

from services.archive.store import SealedLog
from services.tools.restoring.recover.second_place import CommitPointEnd
from tests.door.evidence.files import pdf
from tests.support.waiting import wait_until
from tests.tools.running import two_machines as office
from tests.tools.running.recovery import record_new_unit, root_publisher
from tests.tools.running.running import Served, succeeded
from thidua.client.door_client import DoorClient
from thidua.clock import LOCAL, parse_instant
from thidua.contracts.units import LogRestored
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry
from thidua_server.service.commit_point import HEARTBEAT, CommitPoint
from thidua_server.service.shared_folder import FolderAddress, SharedFolder

pytestmark = pytest.mark.system

CONTENT = pdf(100_000)


@pytest.fixture(scope="module")
def lost(tmp_path_factory):
    """Provide the NAS, the keys and a snapshot of a machine that was destroyed at its last receipt."""
    folder = tmp_path_factory.mktemp("lost")
    with TemporaryDirectory(dir="/dev/shm") as other_disk, Served(folder) as served:
        nas, keys = Path(other_disk, "nas"), Path(other_disk, "keys")
        nas.mkdir()
        committed = office.go_live(served, nas, keys)
        kept, _ = office.issue_token(served)
        revoked, revoke = office.issue_token(served)
        served.kill_all()
        shutil.copytree(served.data, folder / "snapshot", ignore=shutil.ignore_patterns("run"))
        served.start()
        wait_until((committed / HEARTBEAT).exists, "the first heartbeat")
        office.report_with_file(served, CONTENT)
        authority = root_publisher(served)
        last = revoke()
        office.lose(served)
        yield SimpleNamespace(
            folder=folder,
            nas=nas,
            keys=keys,
            committed=committed,
            kept=kept,
            revoked=revoked,
            authority=authority,
            last=last,
        )


@pytest.fixture
def new(lost, tmp_path):
    """Provide an empty machine, on which a copy of the NAS has another path."""
    with TemporaryDirectory(dir="/dev/shm") as other_disk, Served(tmp_path) as served:
        served.nas = Path(shutil.copytree(lost.nas, Path(other_disk, "ổ NAS")))
        served.committed = served.nas / "commit-point" / lost.committed.name
        yield served


def committed_entries(folder):
    batches = CommitPoint(SharedFolder(FolderAddress(folder)), "any").batches()
    return [raw for batch in batches for raw in batch.entries]


def ends_with_a_restore(folder):
    entries = committed_entries(folder)
    return isinstance(recorded_event(read_entry(len(entries), entries[-1])).data, LogRestored)


def test_every_entry_and_file_comes_back_and_the_nas_stays_in_use(lost, new):
    # The manual's operator names the share, of which the place is a subfolder.
    end = CommitPointEnd.read(CommitPoint(SharedFolder(FolderAddress(new.committed)), "any"))
    typed = f"y\n{end.last_used.astimezone(LOCAL):%H:%M}\n"
    output = succeeded(office.recover(new, lost.keys, new.nas.parent, typed=typed))

    assert ("last heartbeat" in output, "No entry was lost" in output) == (True, True)
    assert SealedLog(new.data / "archive").position == lost.last
    assert office.stored_files(new) == {CONTENT}
    settings = dotenv_values(new.data / "settings.env")
    assert settings["THIDUA_BACKUP_DIR"] == str(new.nas / "scheduled")
    assert settings["THIDUA_BACKUP_RESERVE"] == "0"
    new.start()
    assert office.read(new, lost.kept, "/v1/units").status_code == 200
    assert office.read(new, lost.revoked, "/v1/units").status_code == 401
    assert record_new_unit(new.url, lost.authority) == len(committed_entries(new.committed))


@pytest.mark.parametrize(
    ("options", "typed"), [(["--yes"], ""), ([], "y\ny\n\ny\n")], ids=["yes", "y again"]
)
def test_an_unconfirmed_heartbeat_counts_as_a_loss(lost, new, options, typed):
    arguments = (lost.keys, new.nas, "--without-receipts", *options)
    output = succeeded(office.recover(new, *arguments, typed=typed))

    assert "No entry was lost" not in output
    assert ends_with_a_restore(new.committed)
    assert len(committed_entries(new.committed)) == lost.last + 1


@pytest.mark.extended
def test_a_commit_point_that_ends_before_its_heartbeat_cannot_be_confirmed(lost, new):
    commit_point = CommitPoint(SharedFolder(FolderAddress(new.committed)), "any")
    commit_point.write_heartbeat(commit_point.read_heartbeat()._replace(position=lost.last + 1))

    output = succeeded(office.recover(new, lost.keys, new.nas, "--yes", "--heartbeat-matches"))
    assert "No entry was lost" not in output
    assert ends_with_a_restore(new.committed)


@pytest.mark.extended
def test_a_backup_is_not_restored_without_its_commit_point_unless_the_loss_is_accepted(lost, new):
    hidden = lost.nas.rename(lost.nas.with_name("unmounted"))
    shutil.rmtree(new.nas / "commit-point")
    try:
        refused = office.recover(new, lost.keys, new.nas, "--yes")
        assert (refused.returncode, "Mount the NAS" in refused.stderr) == (1, True)
        output = succeeded(office.recover(new, lost.keys, new.nas, "--yes", "--accept-loss"))
    finally:
        hidden.rename(lost.nas)

    assert "No entry was lost" not in output
    assert "THIDUA_COMMIT_POINT_FOLDER" not in dotenv_values(new.data / "settings.env")


def return_to_snapshot(lost, new):
    shutil.copytree(lost.folder / "snapshot", new.data)
    settings = new.data / "settings.env"
    values = dotenv_values(settings)
    lines = (
        f"{name}='{value.replace(str(lost.nas), str(new.nas))}'\n" for name, value in values.items()
    )
    settings.write_text("".join(lines))


def test_a_snapshot_catches_up_before_it_answers_anybody(lost, new):
    return_to_snapshot(lost, new)
    new.launch()

    def first_answer():
        with suppress(httpx.TransportError):
            status = office.read(new, lost.revoked, "/v1/units").status_code
            return status < 500 and status
        return None

    assert wait_until(first_answer, new.output) == 401
    wait_until(lambda: office.stored_files(new) == {CONTENT}, "the file's copy")


@pytest.mark.extended
def test_without_the_place_events_wait_with_their_time_and_the_signer_is_told_why(lost, new):
    return_to_snapshot(lost, new)
    new.start()
    away = new.nas.rename(new.nas.with_name("away"))
    with closing(DoorClient(new.url)) as door:
        door.sign_in(lost.authority)
        lost.authority.heads["units"] = door.head(lost.authority.kid, "units")
        data = {"digest": "A" * 43, "name": "Thanh tra", "purpose": "auditor"}
        now = parse_instant(door.status()["clock"])
        jws = lost.authority.sign(
            "thidua.units.read-token-issued.v1",
            lost.authority.source.rpartition("/")[2],
            data,
            time=now,
        )
        waiting = door.send(jws, wait=1).document
        wait_until(
            lambda: door.receipt(waiting["hash"]).pending_cause == "commit-point", "the cause"
        )
        status = new.admin("status")
        assert (status.returncode, "the commit point is failing" in status.stdout) == (1, True)

        away.rename(new.nas)
        wait_until(lambda: door.receipt(waiting["hash"]).in_log, "the decision")
        assert door.receipt(waiting["hash"]).document["rx"] == waiting["rx"]


@pytest.mark.extended
def test_a_start_without_the_place_says_that_its_pages_may_be_outdated(lost, new):
    return_to_snapshot(lost, new)
    shutil.rmtree(new.nas)
    new.launch()

    wait_until(lambda: "the pages may be outdated" in new.output(), new.output)
