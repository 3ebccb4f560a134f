"""What the disk cannot read is not left out of a backup or a recovery as if it were absent."""

import pytest
from typer.testing import CliRunner

from services.__main__ import app
from services.backups.backup_marker import BackupMarker, as_checked
from services.backups.create import back_up_keys
from services.backups.manifest import check_files
from services.common.installation.home_folder import load_or_create_key
from services.notifications.backup import export_subscriptions
from services.notifications.store import FILE
from services.tools.restoring.recover.sources import FolderSource
from tests.support.bad_disk import make_unreadable
from thidua.signing import Algorithm
from thidua.tlog.faults import ArchiveUnreadableError

BACKUP = "2027-01-05T190000Z-5c1e9a07"
ORIGIN = "thidua.test/p0"


@pytest.fixture
def secrets(tmp_path):
    for name in ("keys/root.pem", "lost+found/1", "password"):
        path = tmp_path / "secrets" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(name)
    return tmp_path / "secrets"


def test_a_recovery_considers_a_backup_whose_folder_is_unreadable(tmp_path, monkeypatch):
    (tmp_path / BACKUP).mkdir()
    make_unreadable(monkeypatch, tmp_path / BACKUP)
    assert FolderSource(tmp_path).names() == [str(tmp_path / BACKUP)]


def test_an_unreadable_backup_counts_as_damaged_so_that_another_is_made(tmp_path, monkeypatch):
    marker = BackupMarker.model_construct(folder=BACKUP, proof="whole")
    assert as_checked(marker, tmp_path).proof == "whole"
    make_unreadable(monkeypatch, tmp_path / BACKUP)
    assert as_checked(marker, tmp_path).proof == "fails"


def test_no_copy_of_the_keys_is_made_without_an_unreadable_folder(secrets, tmp_path, monkeypatch):
    make_unreadable(monkeypatch, secrets / "keys")
    with pytest.raises(OSError, match="keys"):
        back_up_keys(secrets, tmp_path / "copy", ORIGIN)
    assert not (tmp_path / "copy").exists()


def test_an_unreadable_folder_of_the_file_system_stops_no_copy(secrets, tmp_path, monkeypatch):
    make_unreadable(monkeypatch, secrets / "lost+found")
    manifest = back_up_keys(secrets, tmp_path / "copy", ORIGIN)
    assert [file.path for file in manifest.files] == ["keys/root.pem", "password"]


def test_a_check_names_an_unreadable_folder_instead_of_missing_files(
    secrets, tmp_path, monkeypatch
):
    manifest = back_up_keys(secrets, tmp_path / "copy", ORIGIN)
    make_unreadable(monkeypatch, tmp_path / "copy" / "keys")
    with pytest.raises(ArchiveUnreadableError, match="keys: Input/output error"):
        check_files(tmp_path / "copy", manifest.files)


def test_unreadable_subscriptions_are_not_left_out(tmp_path):
    (tmp_path / FILE).symlink_to(FILE)
    with pytest.raises(OSError, match=FILE):
        export_subscriptions(tmp_path)


def test_an_unreadable_key_is_not_replaced_by_a_new_one(tmp_path):
    key = tmp_path / "units.pem"
    key.symlink_to(key.name)
    with pytest.raises(OSError, match=key.name):
        load_or_create_key(key, Algorithm.EDDSA)
    assert key.is_symlink()


def test_provisioning_names_an_unreadable_folder_and_creates_no_secret(tmp_path, monkeypatch):
    make_unreadable(monkeypatch, tmp_path / "founding")
    done = CliRunner().invoke(app, ["provision", str(tmp_path), "--mounts"], catch_exceptions=False)
    assert (done.exit_code, list(tmp_path.iterdir())) == (1, [])
    assert str(tmp_path / "founding") in done.stderr
    assert "Check the path, the permissions" in done.stderr
