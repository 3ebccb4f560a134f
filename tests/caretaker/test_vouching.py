"""The status and the list vouch only for a backup that is unchanged, and that the log continues."""

import json
import os

import pytest

from services.backup_schedule.backup_status import BackupStatus
from services.caretaker.health.assessment import CaretakerStatus, HealthSnapshot, assess_health
from services.tools.monitoring.status_report import format_report
from tests.caretaker.simulated_machine import SimulatedMachine
from tests.caretaker.status_lines import status_line


@pytest.fixture
async def machine(tmp_path):
    machine = SimulatedMachine(tmp_path)
    machine.record(2)
    assert await machine.tasks_after() == ["backup"]
    return machine


async def status(machine):
    measured = BackupStatus(machine.scheduler)
    await measured.measure(machine.now)
    snapshot = HealthSnapshot(caretaker=CaretakerStatus(measured.report(machine.now), True))
    return "\n".join(format_report(assess_health(snapshot, snapshot, frozenset())))


def overwrite(path):
    later = path.stat().st_mtime_ns + 10**9
    path.write_bytes(bytes(path.stat().st_size))
    os.utime(path, ns=(later, later))


@pytest.mark.parametrize("harm", [overwrite, os.unlink])
@pytest.mark.parametrize("task", ["backup", "extra-backup"])
async def test_a_newest_backup_with_a_changed_file_is_reported_marked_and_made_again(
    machine, harm, task
):
    if task == "extra-backup":
        await machine.back_up_a_change()
    await machine.scheduler.inspect_newest()
    assert machine.report.problems == {}
    newest = machine.folder / str(machine.backups.names()[-1])

    harm(newest / "personal")

    rows = json.loads(machine.command("list", "--json").stdout)["backups"]
    assert [row["name"] for row in rows if row["damaged"]] == [newest.name]
    assert "DAMAGED" in machine.command("list").stdout
    await machine.scheduler.inspect_newest()
    assert list(machine.report.problems) == ["backup-damaged"]
    assert str(newest) not in await status(machine)
    assert [*await machine.tasks_after(minutes=1), *await machine.tasks_after(minutes=1)] == [task]
    assert machine.report.problems == {}


async def test_a_backup_that_the_log_does_not_continue_is_neither_vouched_for_nor_advised(machine):
    await machine.back_up_a_change()
    assert "DOES NOT CONTINUE" not in await status(machine)

    machine.return_to(1)

    printed = await status(machine)
    assert ("DOES NOT CONTINUE" in printed, "back up first" in printed) == (True, True)
    assert str(machine.folder) not in printed


async def test_the_backup_to_copy_off_the_machine_is_the_newest(machine):
    await machine.back_up_a_change()
    advice = machine.report.warnings["backup-not-copied"]
    assert f"{machine.folder / machine.report.extra.latest}: " in advice


async def test_a_label_that_fills_its_column_is_followed_by_a_space(machine):
    assert "extra backups sau" in await status(machine)
    assert await status_line(machine, "extra backups") == "60 s after a change"
