"""``second-place`` and ``commit-point disable`` on ``thidua serve``, with a folder on another file system."""

import hashlib
import json
import shutil
import tempfile
from contextlib import closing
from pathlib import Path

import pytest
from dotenv import dotenv_values

from services.archive.restores import read_unannounced_restores
from services.door.evidence.store import FileUsageRecord, FolderStore, store_upload
from tests.support.waiting import wait_until
from tests.tools.running.running import IDENTITY, ORIGIN, Served, succeeded, thidua
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.object_store import open_store
from thidua_server.service.shared_folder import FolderAddress

pytestmark = pytest.mark.system


@pytest.fixture
def share():
    with tempfile.TemporaryDirectory(dir="/dev/shm") as name:
        yield Path(name)


@pytest.fixture
def served(tmp_path):
    with Served(tmp_path) as served:
        served.data.mkdir()
        (served.data / "settings.env").write_text("THIDUA_BACKUP_RESERVE=1MiB\n")
        served.start(*IDENTITY)
        yield served


def settings(served):
    return dotenv_values(served.data / "settings.env")


def commit_point_folder(served):
    return Path(settings(served)["THIDUA_COMMIT_POINT_FOLDER"])


def last_committed(address):
    with closing(open_store(address)) as store:
        return max(batch.last for batch in CommitPoint(store, ORIGIN).batches())


def backups_in(folder):
    return sorted(folder.glob("2*/manifest.json"))


def stop(served):
    served.process.terminate()
    served.process.wait()


def test_a_running_system_moves_to_the_place_goes_on_without_it_and_returns(served, share):
    place = share / "thi dua"
    on_own_disk = served.admin("second-place", served.folder / "nas")
    assert (on_own_disk.returncode, "--same-disk" in on_own_disk.stderr) == (1, True)
    assert not (served.folder / "nas").exists()
    succeeded(
        served.admin("backups", "copy-keys", share / "keys", "--place", "Két sắt", "--plain-keys")
    )

    assert "commit-point disable" in succeeded(served.admin("second-place", place))

    first = commit_point_folder(served)
    assert served.process.poll() is None
    assert served.register_unit("AA") == last_committed(FolderAddress(first))
    newest = backups_in(place / "scheduled")[-1].parent
    assert str(first) in (newest / "configuration" / "settings.env").read_text()
    assert (
        json.loads((place / "scheduled" / "copies.json").read_bytes())["keys"]["place"] == "Két sắt"
    )

    local_backups = backups_in(served.data / "backups")
    away = place.rename(share / "unmounted")
    disabled = json.loads(succeeded(served.admin("commit-point", "disable", "--json")))

    assert (disabled["counts_as_restore"], disabled["local_backups"]) == (False, True)
    assert set(backups_in(served.data / "backups")) - set(local_backups)
    position = served.register_unit("BB")

    shutil.rmtree(place, ignore_errors=True)
    away.rename(place)
    assert not (first / "closed").exists()
    succeeded(served.admin("second-place", place))

    second = commit_point_folder(served)
    assert ((first / "closed").exists(), (second / "closed").exists()) == (True, False)
    assert last_committed(FolderAddress(second)) == position
    assert read_unannounced_restores(served.data / "archive") == ()


def test_going_on_from_a_start_that_never_saw_the_place_counts_as_a_restore(served, share):
    stop(served)
    content = served.folder / "upload"
    content.write_bytes(b"%PDF-1.7")
    sha256 = hashlib.sha256(content.read_bytes()).hexdigest()
    use = FileUsageRecord(1, sha256, "BVHTTDL/K1/2026", "AA", 8, "pdf", "a.pdf")
    store_upload(FolderStore(served.data / "evidence"), use, content)
    succeeded(served.admin("second-place", share / "thidua"))
    assert [*commit_point_folder(served).rglob(sha256)]
    assert backups_in(share / "thidua" / "scheduled")
    (share / "thidua").rename(share / "unmounted")

    disabled = json.loads(succeeded(served.admin("commit-point", "disable", "--json")))

    assert disabled["counts_as_restore"]
    served.start()
    [restore] = wait_until(lambda: read_unannounced_restores(served.data / "archive"), "a warning")
    assert restore.position == disabled["position"]


def test_a_snapshot_from_before_the_set_up_cannot_close_a_place_that_has_later_entries(
    served, share
):
    stop(served)
    snapshot = shutil.copytree(served.data, served.folder / "snapshot")
    served.start()
    succeeded(served.admin("second-place", share))
    used = commit_point_folder(served)
    served.register_unit("AA")
    stop(served)
    shutil.rmtree(served.data)
    snapshot.rename(served.data)

    refused = served.admin("second-place", share)

    assert (refused.returncode, "recover" in refused.stderr) == (1, True)
    assert not (used / "closed").exists()
    assert "THIDUA_COMMIT_POINT_FOLDER" not in settings(served)


def test_a_buckets_keys_are_read_from_the_input_and_stay_out_of_the_settings(served, bucket_url):
    stop(served)
    address = BucketAddress.parse(bucket_url, "test")
    command = ("admin", "--data", served.data, "second-place", address)
    typed = f"{address.access_key}\n{address.secret_key}\n"
    secret = served.data / "secrets" / "commit_point_url"

    succeeded(thidua(*command, typed=typed))
    first = BucketAddress.parse(secret.read_text(), "test")
    succeeded(thidua(*command, typed=typed))
    second = BucketAddress.parse(secret.read_text(), "test")

    assert last_committed(first) == last_committed(second)
    with closing(open_store(address)) as store:
        closed = [name for name in store.names() if name.endswith("/closed")]
        assert [address.subfolder(name) for name in closed] == [first.subfolder("closed")]
        assert any(store.names("backups/"))
    assert address.secret_key not in (served.data / "settings.env").read_text()
