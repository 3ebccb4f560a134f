"""A backup folder that the operator has confirmed to be a mount of other hardware."""

import errno
import os
import shutil

import pytest

from services.backup_schedule import off_machine
from services.backups import destination, mounts
from services.backups.destination import (
    MountMissingError,
    OtherLogError,
    check_manual_target,
    is_confirmed,
)
from services.backups.mounts import Mount
from services.common.installation.suggestions import PLACE
from tests.caretaker.simulated_machine import SimulatedMachine
from tests.caretaker.status_lines import health_report


@pytest.fixture
async def machine(tmp_path, monkeypatch):
    """Provide a machine with a backup in a confirmed folder. A test cannot mount one."""
    machine = SimulatedMachine(tmp_path)
    await machine.tasks_after()
    assert "backup-not-copied" in machine.report.warnings
    monkeypatch.setattr(off_machine, "find_disks", machine.find_disks)
    assert machine.command("confirm-folder", "--place", "NAS tầng 2").exit_code == 0
    return machine


def unmount(machine):
    machine.folder.rename(machine.root / "away")
    machine.folder.mkdir()


def mount(machine):
    machine.folder.rmdir()
    (machine.root / "away").rename(machine.folder)


def test_a_folder_on_the_disk_of_the_data_cannot_be_confirmed(tmp_path):
    machine = SimulatedMachine(tmp_path)
    machine.own_disk = [tmp_path]
    refused = machine.command("confirm-folder", "--place", "NAS", "--host-folder", "/mnt/nas")
    assert (refused.exit_code, "same disk" in refused.output) == (1, True)
    assert ("/mnt/nas: " in refused.output, str(tmp_path) in refused.output) == (True, False)
    assert not machine.folder.exists()
    assert "backup-not-copied" in machine.report.warnings
    assert machine.command("confirm-folder", "--place", PLACE).exit_code == 2


async def test_every_backup_in_a_confirmed_folder_is_off_the_machine(machine):
    assert "backup-not-copied" not in machine.report.warnings
    machine.record()
    assert (await machine.uncopied()).entries == 1
    await machine.back_up_a_change()
    assert (await machine.uncopied()).entries == 0


@pytest.mark.parametrize("restarts", [False, True])
async def test_a_missing_mount_alerts_and_nothing_is_written_in_its_place(machine, restarts):
    [first] = machine.backups.names()
    unmount(machine)
    if restarts:
        machine.start()
    assert await machine.back_up_a_change() == []
    assert await machine.tasks_after(days=1) == []
    report = await health_report(machine)
    [problem] = (problem for problem in report.problems if problem.kind == "backup")
    assert "mount is missing" in problem.summary
    assert (report.never_backed_up, report.uncopied) == (False, None)
    for arguments in (["run"], ["confirm-copy", machine.root / "away", "--place", "Két"]):
        refused = machine.command(*arguments)
        assert (refused.exit_code, "mount is missing" in refused.output) == (1, True)
        assert "sign it again" not in refused.output
    assert "mount is missing" in machine.command("list").output
    mount(machine)
    assert await machine.tasks_after() == ["backup"]
    assert machine.report.problems == {}
    assert {name.series for name in machine.backups.names()} == {first.series}


async def test_another_confirmed_mount_does_not_pass_for_this_one(machine):
    shutil.copytree(machine.folder, machine.root / "former")
    machine.command("confirm-folder", "--place", "NAS tầng 2")
    machine.start(backup_dir=machine.root / "former")
    assert "mount is missing" in "".join(machine.report.problems.values())


def second_log(machine):
    other = SimulatedMachine(machine.root / "other")
    other.initialise_log("second")
    other.folder = machine.folder
    other.start()
    return other


@pytest.mark.parametrize("has_marker", [True, False])
async def test_a_second_log_changes_nothing_in_the_folder(machine, has_marker):
    def contents():
        return {path: path.read_bytes() for path in machine.folder.rglob("*") if path.is_file()}

    if not has_marker:
        machine.command("withdraw-folder")
        (machine.folder / "mount.json").unlink()
    before = contents()
    other = second_log(machine)
    assert await other.tasks_after(hours=1) == []
    assert "belongs to another log" in other.report.problems["backup-state"]
    for arguments in (["run"], ["confirm-folder", "--place", "NAS"]):
        refused = other.command(*arguments)
        assert (refused.exit_code, "belongs to another log" in refused.output) == (1, True)
    with pytest.raises(OtherLogError):
        check_manual_target(other.home, None, machine.folder / "manual")
    assert (contents(), machine.report.problems) == (before, {})


async def test_a_folder_passes_to_another_log_as_the_message_says(machine):
    for name in ("schedule.json", "mount.json"):
        (machine.folder / name).unlink()
    assert await second_log(machine).tasks_after() == ["backup"]


async def test_a_manual_backup_needs_the_mount_only_if_it_goes_there(machine, monkeypatch):
    mount = Mount(machine.folder, "cifs", "//nas/thidua")
    monkeypatch.setattr(off_machine, "find_mount", lambda _: mount)
    machine.command("confirm-folder", "--place", "NAS")
    check_manual_target(machine.home, machine.folder, machine.folder / "manual")
    unmount(machine)
    check_manual_target(machine.home, machine.folder, machine.root / "usb" / "manual")
    with pytest.raises(MountMissingError):
        check_manual_target(machine.home, machine.folder, machine.folder / "manual")


@pytest.mark.parametrize(("kind", "warns"), [("cifs", False), ("nfs4", False), ("tmpfs", True)])
async def test_the_confirmation_names_the_mount_and_warns_of_a_local_one(
    machine, monkeypatch, kind, warns
):
    table = machine.root / "mountinfo"
    point = str(machine.root.resolve()).replace(" ", r"\040")
    table.write_text(
        "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n"
        f"2 1 0:30 / {point} rw shared:1 - autofs systemd-1 rw\n"
        f"3 2 0:31 / {point} rw shared:2 - {kind} //nas/thi\\040dua rw\n"
        f"4 1 0:32 / {point}/backups-old rw - vfat /dev/sdb1 rw\n"
    )
    monkeypatch.setattr(mounts, "MOUNT_TABLE", table)
    output = machine.command("confirm-folder", "--place", "NAS").output
    assert f"//nas/thi dua ({kind})" in output
    assert ("not recognised as a network share" in output) == warns


@pytest.mark.parametrize(
    ("call", "code", "said"),
    [
        ("chmod", errno.EPERM, "RECORDED"),
        ("link", errno.EOPNOTSUPP, "no hard links"),
        ("mkdir", errno.EACCES, "Allow the user with uid"),
        ("mkdir", errno.EROFS, "read-only; allow writing"),
        ("rename", errno.EIO, "a backup cannot be written here"),
    ],
)
async def test_the_confirmation_first_tries_what_a_backup_needs(
    machine, monkeypatch, call, code, said
):
    def refuse(*_, **__):
        raise OSError(code, os.strerror(code))

    machine.command("withdraw-folder")
    with monkeypatch.context() as patch:
        patch.setattr(os, call, refuse)
        result = machine.command("confirm-folder", "--place", "NAS")
    assert said in result.output
    assert is_confirmed(machine.home) == (call in {"chmod", "link"}) == (result.exit_code == 0)
    assert not list(machine.folder.glob(".trial-*"))


async def test_a_folder_that_was_moved_on_the_share_is_not_called_a_missing_mount(
    machine, monkeypatch
):
    monkeypatch.setattr(destination, "find_mount", lambda _: Mount(machine.root, "cifs", "//nas"))
    unmount(machine)
    problem = machine.report.problems["backup-state"]
    assert "Look for it, move it back" in problem
    confirmed = machine.command(*problem.rpartition("run thidua backups ")[2].split())
    assert (confirmed.exit_code, "will not expire" in confirmed.output) == (0, True)


async def test_a_mount_that_refuses_to_be_read_is_not_called_missing(machine):
    (machine.folder / "mount.json").unlink()
    (machine.folder / "mount.json").mkdir()
    assert "password or rights" in machine.report.problems["backup-state"]


async def test_a_renamed_latest_backup_does_not_hide_the_earlier_ones(machine):
    [earlier] = machine.backups.names()
    await machine.tasks_after(days=1)
    (machine.folder / machine.report.latest.folder).rename(machine.folder / "giữ lại")
    report = await health_report(machine)
    assert not report.never_backed_up
    assert f"the newest that remains is {earlier}" in " ".join(report.warnings)
    assert "no-backup-yet" not in machine.report.warnings


async def test_a_withdrawn_folder_is_used_again_and_counts_as_local(machine):
    unmount(machine)
    assert "THIDUA_BACKUP_DIR" in machine.command("withdraw-folder").output
    assert "No folder was confirmed" in machine.command("withdraw-folder").output
    assert await machine.tasks_after(minutes=1) == ["backup"]
    assert "backup-not-copied" in machine.report.warnings


async def test_a_machine_that_is_restored_from_the_keys_has_no_confirmation(machine):
    machine.command("copy-keys", "--plain-keys", machine.root / "keys")
    shutil.rmtree(machine.home)
    shutil.copytree(machine.root / "keys", machine.home)
    unmount(machine)
    machine.start()
    assert await machine.tasks_after(minutes=1) == ["backup"]
