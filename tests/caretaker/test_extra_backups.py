"""The extra backups that follow a change, with a simulated clock."""

import errno
import json
import os
from contextlib import closing
from datetime import timedelta
from typing import Literal

import pytest
from pydantic import TypeAdapter

from services.backup_schedule.extra_rules import PAUSE_RATIO
from services.backups.bucket_copy import BackupBucket
from services.backups.marker import record_verification
from services.backups.rotation import KEPT_EXTRAS
from tests.caretaker.simulated_machine import SimulatedMachine
from tests.caretaker.status_lines import status_line
from thidua_server.service.bucket import Bucket, BucketRefusedError

EXTRA = ["extra-backup"]


@pytest.fixture
async def machine(tmp_path):
    machine = SimulatedMachine(tmp_path)
    assert await machine.tasks_after() == ["backup"]
    return machine


@pytest.fixture
def backups(bucket):
    with closing(BackupBucket(bucket.address)) as backups:
        yield backups


def positions(place):
    return [place.read_manifest(name).log.position for name in place.names()]


def add_entry(machine):
    machine.record()


def add_file(machine):
    machine.files += 1


def add_undecided_event(machine):
    machine.waiting += 1


def replace_last_entry(machine):
    machine.return_to(0)
    machine.now += timedelta(seconds=1)
    machine.record()


@pytest.mark.parametrize("change", [add_entry, add_file, add_undecided_event, replace_last_entry])
async def test_a_change_is_backed_up_once_after_the_delay(machine, change):
    change(machine)
    runs = [await machine.tasks_after(seconds=seconds) for seconds in (1, 59, 1, 600)]
    assert runs == [[], [], EXTRA, []]


async def test_an_idle_log_gets_only_the_nightly_backup_and_is_not_overdue(machine):
    await machine.back_up_a_change()
    runs = [task for _ in range(48) for task in await machine.tasks_after(hours=1)]
    assert runs == ["backup", "backup"]
    assert machine.report.problems == {}


async def test_steady_writing_does_not_postpone_the_extra_backup(machine):
    runs = []
    for _ in range(14):
        machine.record()
        runs += await machine.tasks_after(seconds=10)
    assert runs == EXTRA * 2


@pytest.mark.parametrize(
    ("settings", "at_night"), [({"backup_extra_minutes": 0}, ["backup"]), ({"backup_hours": 0}, [])]
)
async def test_either_setting_turns_the_extra_backups_off(machine, settings, at_night):
    machine.start(**settings)
    assert await machine.back_up_a_change() == []
    assert await machine.tasks_after(hours=12) == at_night
    assert machine.report.extra is None


async def test_the_pause_follows_a_backups_own_work_and_not_its_duration(machine):
    assert await status_line(machine, "extra backups") == "60 s after a change"
    machine.seconds["extra-backup"] = 600
    machine.cpu_seconds["extra-backup"] = 180
    await machine.back_up_a_change()
    machine.record()
    await machine.tasks_after()
    machine.start()
    assert await machine.tasks_after(seconds=1) == []
    assert await machine.tasks_after(seconds=180 * PAUSE_RATIO - 2) == []
    assert await machine.tasks_after(seconds=1) == EXTRA
    line = await status_line(machine, "extra backups")
    assert "at least 15 min apart, to limit their use of the CPU" in line
    assert line.endswith(f"the newest: {machine.backups.names()[-1]}")


async def test_a_clock_that_was_ahead_does_not_stop_the_extra_backups(machine):
    machine.now += timedelta(hours=5)
    await machine.back_up_a_change()
    machine.now -= timedelta(hours=4)
    assert await machine.back_up_a_change() == EXTRA


async def test_an_extra_backup_neither_replaces_the_nightly_one_nor_silences_its_alarm(machine):
    nightly = machine.report.latest
    machine.failing = {"backup"}
    await machine.tasks_after(hours=27)
    assert "extra-backup" in await machine.back_up_a_change()
    assert machine.report.latest == nightly
    assert machine.report.problems.keys() == {"backup-overdue"}


async def test_the_vault_is_not_backed_up_with_an_extra_backup(machine):
    machine.start(vault_url="sqlite:///vault", vault_backup_dir=machine.root / "vault")
    assert await machine.tasks_after() == ["vault"]
    assert await machine.back_up_a_change() == EXTRA


async def test_a_failed_extra_backup_warns_until_any_backup_succeeds(machine):
    machine.failing = {"extra-backup"}
    assert await machine.back_up_a_change() == EXTRA
    assert [await machine.tasks_after(minutes=1) for _ in range(2)] == [[], EXTRA]
    await machine.tasks_after(hours=5)
    assert machine.report.warnings["extra-backup-failed"].endswith(": the reason")
    assert machine.report.problems == {}
    assert await machine.tasks_after(hours=7) == ["backup"]
    assert "extra-backup-failed" not in machine.report.warnings


async def test_an_extra_backup_that_was_found_damaged_is_made_again(machine):
    await machine.back_up_a_change()
    record_verification(machine.folder / machine.report.extra.latest, "fails", machine.now)
    assert [await machine.tasks_after(minutes=1) for _ in range(2)] == [[], EXTRA]


async def test_each_backup_shares_files_with_the_newest_one_of_either_kind(machine):
    await machine.back_up_a_change()
    assert machine.previous == [machine.report.latest.folder]
    extra = machine.report.extra.latest
    await machine.tasks_after(hours=12)
    assert machine.previous == [extra]


async def test_the_newest_extra_backups_are_kept_and_the_last_one_backs_the_nightly_one_for_a_day(
    machine, bucket_url, backups
):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    for _ in range(KEPT_EXTRAS + 2):
        assert await machine.back_up_a_change() == ["extra-backup", "extra-bucket"]
    assert positions(machine.backups) == positions(backups) == [1, 4, 5, 6]
    listed = json.loads(machine.command("list", "--json").stdout)["backups"]
    assert [row["extra"] for row in listed] == [False, True, True, True]
    assert await machine.tasks_after(hours=12) == ["backup", "bucket"]
    assert positions(machine.backups) == positions(backups) == [1, 6, 6]
    assert machine.backups.extra_names() == backups.extra_names() == backups.names()[1:2]
    assert await machine.tasks_after(days=1) == ["backup", "bucket"]
    assert machine.backups.extra_names() == backups.extra_names() == []


async def test_a_disk_without_hard_links_keeps_one_extra_backup(machine, monkeypatch):
    def refuse(*_):
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr(os, "link", refuse)
    for _ in range(3):
        await machine.back_up_a_change()
    assert positions(machine.backups) == [1, 4]


async def test_an_extra_backup_with_entries_that_the_log_has_lost_is_kept_for_days(
    machine, bucket_url, backups
):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    machine.record(2)
    await machine.back_up_a_change()
    only_copy = machine.backups.names()[-1]
    machine.return_to(1)
    for _ in range(KEPT_EXTRAS + 3):
        await machine.back_up_a_change()
    for _ in range(5):
        await machine.tasks_after(days=1)
    assert machine.backups.extra_names() == backups.extra_names() == [only_copy]
    await machine.tasks_after(days=1)
    assert machine.backups.extra_names() == backups.extra_names() == []


async def test_a_late_upload_of_the_nightly_backup_keeps_the_newer_extra_one(
    machine, bucket_url, backups
):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    machine.failing = {"bucket"}
    await machine.tasks_after(hours=12)
    machine.files += 1
    await machine.tasks_after()
    assert await machine.tasks_after(minutes=1) == ["extra-backup", "extra-bucket"]
    machine.failing = set()
    assert await machine.tasks_after(minutes=1) == ["bucket"]
    assert backups.extra_names() == backups.names()[-1:]


async def test_release_0_11_0_can_still_read_the_schedule(machine, bucket_url):
    machine.start(backup_bucket_url=bucket_url)
    await machine.back_up_a_change()
    stored = json.loads((machine.folder / "schedule.json").read_text())
    released = TypeAdapter(dict[Literal["backup", "bucket", "vault"], dict])
    assert released.validate_python(stored["tasks"]).keys() == {"backup", "bucket"}


@pytest.mark.slow
async def test_for_five_weeks_extra_backups_change_neither_retention_nor_erasure(
    tmp_path, bucket_url, backups
):
    """Each day's personal data exists from the morning until noon, and the nightly backups fail in the third week."""
    with_extras = SimulatedMachine(tmp_path / "with")
    with_extras.start(backup_bucket_url=bucket_url)
    without = SimulatedMachine(tmp_path / "without")
    without.start(backup_extra_minutes=0)
    night = with_extras.now + timedelta(hours=11)
    for day in range(35):
        for machine in (with_extras, without):
            machine.now = night + timedelta(days=day)
            machine.failing = set()
            if 14 <= day < 23:
                machine.failing = {"backup"}
            await machine.tasks_after()
            if day % 3 == 0 and not 16 <= day < 23:
                machine.personal_data = str(day).encode()
                await machine.back_up_a_change()
                machine.personal_data = b"nobody"
                await machine.back_up_a_change()
        extras = with_extras.backups.extra_names()
        regular = [name.made for name in with_extras.backups.names() if name not in extras]
        assert regular == [name.made for name in without.backups.names()]
        assert len(extras) <= KEPT_EXTRAS
        for name in extras:
            content = (with_extras.folder / str(name) / "personal").read_bytes()
            days = 0
            if with_extras.failing:
                days = 6
            assert content == b"nobody" or day - int(content) <= days
        if not with_extras.failing:
            assert backups.names() == with_extras.backups.names()
        assert positions(backups)[-1] == len(with_extras.arrivals)
    assert len(regular) == 9


async def test_an_extra_upload_downloads_no_other_manifest(machine, bucket_url, monkeypatch):
    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    for _ in range(KEPT_EXTRAS):
        await machine.back_up_a_change()
    read = []
    read_chunks = Bucket.read_chunks
    monkeypatch.setattr(
        Bucket, "read_chunks", lambda self, name: read.append(name) or read_chunks(self, name)
    )
    await machine.back_up_a_change()
    manifests = [name for name in read if name.startswith("manifests/")]
    assert manifests == [f"manifests/{machine.report.extra.latest}"]


async def test_a_refused_deletion_only_warns_and_is_tried_once_for_each_upload(
    machine, bucket_url, backups, monkeypatch
):
    def refuse(bucket, name):
        refused.append(name)
        raise BucketRefusedError(bucket.address, "ObjectLocked")

    machine.start(backup_bucket_url=bucket_url)
    await machine.tasks_after()
    refused = []
    with monkeypatch.context() as patch:
        patch.setattr(Bucket, "delete", refuse)
        for _ in range(KEPT_EXTRAS + 3):
            await machine.back_up_a_change()
        assert (len(refused), (await machine.uncopied()).entries) == (3, 0)
        assert await machine.tasks_after(hours=12) == ["backup", "bucket"]
    assert machine.report.problems == {}
    assert machine.report.warnings["bucket-not-rotated"].endswith("ObjectLocked")
    await machine.tasks_after(days=1)
    assert backups.names() == machine.backups.names()
    assert "bucket-not-rotated" not in machine.report.warnings
