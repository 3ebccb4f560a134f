"""What the status and the metrics say that losing the machine would cost."""

import json
from datetime import timedelta

import pytest
from prometheus_client import CollectorRegistry

from services.backup_schedule.backup_metrics import BackupMetrics
from services.backup_schedule.backup_status import BackupStatus
from tests.caretaker.simulated_machine import SimulatedMachine
from tests.caretaker.status_lines import health_report, status_line


@pytest.fixture
def machine(tmp_path):
    return SimulatedMachine(tmp_path)


async def entries(machine):
    return (await machine.uncopied()).entries


async def test_a_backup_on_this_machine_saves_no_entry(machine):
    await machine.tasks_after(hours=1)
    assert await status_line(machine, "only here") == "1 entry, since 15:00 25/11/2020"
    await machine.back_up_a_change()
    assert await status_line(machine, "only here") == "2 entries, since 15:00 25/11/2020"


async def test_entries_count_until_the_bucket_has_them(machine, bucket_url):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after(hours=1)
    assert await status_line(machine, "only here") == "no entries"
    machine.failing = {"extra-bucket"}
    arrival = machine.now
    await machine.back_up_a_change()
    await machine.back_up_a_change()
    report = (await health_report(machine)).to_json_dict()
    assert report["uncopied"] == {"entries": 2, "since": "2020-11-25T09:00:02.000Z"}
    status = BackupStatus(machine.scheduler)
    registry = CollectorRegistry()
    registry.register(BackupMetrics(status))
    await status.measure(machine.now)
    assert registry.get_sample_value("thidua_uncopied_entries") == 2
    since = registry.get_sample_value("thidua_uncopied_since_timestamp_seconds")
    assert since == arrival.timestamp()
    machine.failing = set()
    await machine.tasks_after(minutes=5)
    assert await entries(machine) == 0


async def test_a_confirmed_copy_saves_the_entries_that_it_has(machine):
    machine.record(4)
    machine.write_backup(machine.root / "usb")
    machine.record(3)
    assert machine.command("confirm-copy", machine.root / "usb", "--place", "Ổ USB").exit_code == 0
    assert await entries(machine) == 3


async def test_a_copy_of_entries_that_the_log_has_lost_saves_none_of_their_successors(
    machine, bucket_url
):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    await machine.back_up_a_change()
    machine.return_to(1)
    machine.record()
    assert await entries(machine) == 1


async def test_only_a_backup_that_the_log_continues_is_suggested_for_copying(machine):
    status = BackupStatus(machine.scheduler)

    async def advice():
        await status.measure(machine.now)
        return status.report(machine.now).warnings["backup-not-copied"]

    machine.record()
    await machine.tasks_after()
    assert "confirm-copy" in await advice()
    machine.return_to(1)
    machine.record(2)
    assert ("confirm-copy" in await advice(), "backups run" in await advice()) == (False, True)


@pytest.mark.parametrize("kind", ["missing", "recovered"])
async def test_lost_evidence_is_sought_in_a_backup_that_has_it(machine, kind):
    def advice():
        report = machine.report
        return (report.problems | report.warnings)[
            "evidence-missing" if kind == "missing" else "evidence-only-in-backup"
        ]

    await machine.tasks_after()
    await machine.back_up_a_change()
    older, _ = machine.backups.names()
    sha256 = "ab" * 32
    log = machine.scheduler.schedule(machine.now).log
    (machine.folder / "evidence.json").write_text(json.dumps({"log": log, kind: [sha256]}))
    assert "made before the loss" in advice()
    (folder := machine.folder / str(older) / "evidence" / "files" / "ab").mkdir(parents=True)
    (folder / sha256).touch()
    assert f"from the backup {older}" in advice()


async def test_a_commit_point_has_every_entry(machine):
    machine.has_commit_point = True
    assert await entries(machine) == 0


async def test_the_cost_is_unknown_while_the_newest_copy_is_one_of_an_earlier_release(
    machine, bucket_url
):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    path = machine.folder / "schedule.json"
    stored = json.loads(path.read_text())
    del stored["extra_tasks"]
    for state in stored["tasks"].values():
        del state["contents"]
    path.write_text(json.dumps(stored))
    machine.start(backup_bucket_url=bucket_url)
    assert await status_line(machine, "only here") == "?"
    await machine.tasks_after()
    await machine.tasks_after(minutes=1)
    assert await entries(machine) == 0


async def problems_of(status, machine):
    await status.measure(machine.now)
    return status.report(machine.now).problems.keys()


async def test_an_entry_that_should_have_left_the_machine_alerts_after_an_hour(machine, bucket_url):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    await machine.tasks_after(hours=3)
    machine.failing = {"extra-bucket"}
    await machine.back_up_a_change()
    status = BackupStatus(machine.scheduler)
    await machine.tasks_after(minutes=57)
    assert await problems_of(status, machine) == set()
    await machine.tasks_after(minutes=1)
    assert await problems_of(status, machine) == {"only-here"}
    machine.failing = set()
    await machine.tasks_after(hours=1)
    assert await problems_of(status, machine) == set()


async def test_no_hour_is_promised_without_a_place_or_without_extra_backups(machine, bucket_url):
    for settings in ({}, {"backup_bucket_url": bucket_url, "backup_extra_minutes": 0}):
        machine.start(**settings)
        await machine.tasks_after()
        machine.record()
        await machine.tasks_after(hours=2)
        assert await problems_of(BackupStatus(machine.scheduler), machine) == set()


async def test_the_hour_begins_neither_before_the_bucket_nor_before_the_entry_was_written(
    machine, bucket_url
):
    await machine.tasks_after(hours=3)
    machine.start(backup_bucket_url=bucket_url, origin="sandbox/thu/p0")
    status = BackupStatus(machine.scheduler)
    assert await problems_of(status, machine) == set()
    await machine.tasks_after()
    await machine.tasks_after(hours=3)
    assert await problems_of(status, machine) == set()
    machine.record()
    # As in a sandbox that plays an earlier year.
    machine.arrivals[-1] -= timedelta(days=365)
    assert await problems_of(status, machine) == set()
