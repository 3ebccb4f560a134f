"""A backup folder that the operator has confirmed to be a mount of other hardware."""

import shutil

import pytest

from services.tools.caretaker import folder_commands
from services.tools.operations.suggestions import PLACE
from tests.tools.caretaker.simulated_machine import SimulatedMachine
from tests.tools.caretaker.status_lines import health_report


@pytest.fixture
async def machine(tmp_path, monkeypatch):
    """Provide a machine with a backup in a confirmed folder. A test cannot mount one."""
    machine = SimulatedMachine(tmp_path)
    await machine.tasks_after()
    assert "backup-not-copied" in machine.report.warnings
    monkeypatch.setattr(folder_commands, "check_other_disk", lambda *_: None)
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
    refused = machine.command("confirm-folder", "--place", "NAS")
    assert (refused.exit_code, "same disk" in refused.output) == (1, True)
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


async def test_a_withdrawn_folder_is_used_again_and_counts_as_local(machine):
    unmount(machine)
    assert "THIDUA_BACKUP_DIR" in machine.command("withdraw-folder").output
    assert "No folder was confirmed" in machine.command("withdraw-folder").output
    assert await machine.tasks_after(minutes=1) == ["backup"]
    assert "backup-not-copied" in machine.report.warnings


async def test_a_machine_that_is_restored_from_the_keys_has_no_confirmation(machine):
    machine.command("copy-keys", machine.root / "keys")
    shutil.rmtree(machine.home)
    shutil.copytree(machine.root / "keys", machine.home)
    unmount(machine)
    machine.start()
    assert await machine.tasks_after(minutes=1) == ["backup"]
