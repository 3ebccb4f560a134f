"""The log's own disk is not the place of a copy."""

import os
import shutil

import pytest

from services.backup_schedule.off_machine import SameDiskError, check_other_disk
from services.backups import mounts
from tests.caretaker.simulated_machine import SimulatedMachine


@pytest.fixture
async def machine(tmp_path):
    """Provide a machine with a backup, whose external disk is not mounted."""
    machine = SimulatedMachine(tmp_path)
    machine.own_disk = [tmp_path]
    await machine.tasks_after()
    [name] = machine.backups.names()
    shutil.copytree(machine.folder / str(name), tmp_path / "usb" / "backup")
    return machine


async def test_a_copy_on_the_logs_disk_is_neither_written_nor_recorded(machine):
    usb = machine.root / "usb"
    for arguments in (
        ("copy-keys", usb / "keys", "--plain-keys"),
        ("confirm-copy", usb / "backup", "--place", "Két"),
    ):
        refused = machine.command(*arguments)
        assert (refused.exit_code, f"{arguments[1]}: " in refused.output) == (1, True)
        assert "--same-disk" in refused.output
    assert not (usb / "keys").exists()
    assert {"backup-not-copied", "keys-not-copied"} <= machine.report.warnings.keys()


async def test_an_override_counts_and_is_named_until_a_copy_is_on_another_disk(machine):
    confirm = ("confirm-copy", machine.root / "usb" / "backup", "--place", "Két", "--same-disk")
    assert machine.command(*confirm).exit_code == 0
    assert "backup-not-copied" not in machine.report.warnings
    assert machine.report.warnings["copy-on-same-disk"].endswith(": Két")
    machine.own_disk = []
    machine.command(*confirm)
    assert "copy-on-same-disk" not in machine.report.warnings


async def test_a_backup_folder_that_was_confirmed_on_the_logs_disk_is_named(machine):
    assert machine.command("confirm-folder", "--place", "Băng từ", "--same-disk").exit_code == 0
    assert "folder-on-same-disk" in machine.report.warnings


def test_a_folder_that_does_not_exist_yet_is_on_the_disk_of_its_parent(tmp_path):
    with pytest.raises(SameDiskError):
        check_other_disk(tmp_path / "mnt" / "usb", [None, tmp_path / "absent", tmp_path])


def test_an_encrypted_volume_on_a_partition_is_on_that_partitions_disk(tmp_path, monkeypatch):
    (tmp_path / "sda" / "sda2").mkdir(parents=True)
    (tmp_path / "sda" / "dev").write_text("8:0\n")
    (tmp_path / "sda" / "sda2" / "partition").write_text("2\n")
    device = tmp_path.stat().st_dev
    members = tmp_path / f"{os.major(device)}:{os.minor(device)}" / "slaves"
    members.mkdir(parents=True)
    (members / "sda2").symlink_to(tmp_path / "sda" / "sda2")
    monkeypatch.setattr(mounts, "DEVICES", tmp_path)
    assert mounts.find_disks(tmp_path) == {"8:0"}
