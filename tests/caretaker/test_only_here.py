"""Without a second place somebody has decided that, and no entry stays only on this machine for ten days unnoticed."""

import shutil

import pytest

from services.backup_schedule import off_machine
from services.backup_schedule.backup_status import BackupStatus
from services.caretaker.health.assessment import CaretakerStatus, HealthSnapshot, assess_health
from services.common.installation.only_here import read_only_here
from services.tools.backing_up.recorded_copies import record_restored_backup
from tests.caretaker.simulated_machine import SimulatedMachine

ORIGIN = "thidua.test/p0"
OVERDUE = "only-here-for-days"


@pytest.fixture
async def machine(tmp_path):
    machine = SimulatedMachine(tmp_path)
    machine.start(origin=ORIGIN, notices_dir=tmp_path / "notices")
    await machine.tasks_after()
    return machine


async def report(machine):
    """Return the report of a caretaker that has just started."""
    status = BackupStatus(machine.scheduler)
    await status.measure(machine.now)
    return status.report(machine.now)


def days_at_the_desk(machine):
    return read_only_here(machine.root / "notices", ORIGIN).days_if_overdue(machine.now)


def copy_newest(machine):
    return shutil.copytree(machine.folder / str(machine.backups.names()[-1]), machine.root / "usb")


@pytest.mark.parametrize("by_hand", [False, True])
async def test_ten_days_fail_the_status_and_reach_the_desk_until_a_copy_is_made(machine, by_hand):
    if by_hand:
        machine.command("by-hand")
    await machine.tasks_after(days=9, hours=23)
    assert ((await report(machine)).problems, days_at_the_desk(machine)) == ({}, None)
    await machine.tasks_after(hours=1)
    snapshot = HealthSnapshot(caretaker=CaretakerStatus(await report(machine), True))
    [problem] = assess_health(snapshot, snapshot, frozenset()).problems
    assert ("for 10 days" in problem.summary, days_at_the_desk(machine)) == (True, 10)
    machine.command("confirm-copy", copy_newest(machine), "--place", "Két")
    await machine.tasks_after(days=30)
    assert ((await report(machine)).problems, days_at_the_desk(machine)) == ({}, None)


async def test_the_operator_is_asked_until_the_office_decides(machine):
    assert "second-place FOLDER" in (await report(machine)).warnings["no-second-place"]
    assert machine.command("by-hand").exit_code == 0
    assert "no-second-place" not in (await report(machine)).warnings
    machine.command("confirm-folder", "--place", "NAS")
    assert "second-place FOLDER" in (await report(machine)).warnings["only-backups-elsewhere"]


async def test_the_days_are_counted_while_the_backup_folder_is_away(machine):
    machine.command("confirm-folder", "--place", "NAS")
    await report(machine)
    shutil.rmtree(machine.folder)
    machine.let_pass(days=5)
    machine.record()
    machine.let_pass(days=11)
    assert (OVERDUE in (await report(machine)).problems, days_at_the_desk(machine)) == (True, 11)


async def test_no_entry_is_only_here_with_a_commit_point(machine):
    machine.has_commit_point = True
    await machine.tasks_after(days=30)
    assert (await report(machine)).problems == {}


async def test_a_sandbox_is_asked_nothing(machine):
    machine.start(origin="sandbox/thu/p0", notices_dir=machine.root / "notices")
    await machine.tasks_after(days=30)
    found = await report(machine)
    assert (found.problems, "no-second-place" in found.warnings) == ({}, False)


@pytest.mark.parametrize("is_elsewhere", [False, True])
async def test_a_restored_backup_is_a_copy_if_it_is_on_another_disk(
    machine, monkeypatch, is_elsewhere
):
    await machine.tasks_after(days=30)
    if is_elsewhere:
        monkeypatch.setattr(off_machine, "find_disks", machine.find_disks)
    record_restored_backup(copy_newest(machine), machine.home)
    assert (OVERDUE in (await report(machine)).problems) is not is_elsewhere


async def test_the_copy_of_the_keys_stays_recorded_when_the_backups_move(machine):
    machine.command("copy-keys", machine.root / "keys", "--plain-keys", "--place", "Két")
    machine.start(backup_dir=machine.root / "nas")
    assert "keys-not-copied" not in machine.report.warnings
