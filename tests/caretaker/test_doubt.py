"""No backup is deleted while the date, or the backup's content, is in doubt."""

import errno
import json
import os
import random
from contextlib import closing
from datetime import timedelta

import pytest

from services.backup_schedule.backup_folder import BackupFolder
from services.backups.bucket_copy import BackupBucket
from services.backups.manifest import MANIFEST
from services.backups.rotation import KEPT_EXTRAS
from tests.caretaker.simulated_machine import SimulatedMachine

YEAR = timedelta(days=365)


@pytest.fixture
def machine(tmp_path):
    machine = SimulatedMachine(tmp_path)
    restart(machine)
    return machine


def restart(machine, **settings):
    machine.start(vault_url="sqlite:///vault", vault_backup_dir=machine.root / "vault", **settings)


def stored(machine):
    """Return the backups of the log and of the vault."""
    vault = BackupFolder(machine.root / "vault")
    return {*machine.backups.names()}, {*vault.names()}


async def run_for(machine, days):
    for _ in range(days):
        await machine.tasks_after(days=1)


@pytest.mark.parametrize("is_restarted", [False, True])
@pytest.mark.parametrize("gap", [timedelta(days=40), YEAR])
async def test_after_a_gap_nothing_expires_for_seven_days_of_running_time(
    machine, gap, is_restarted
):
    await run_for(machine, 3)
    log, vault = stored(machine)
    machine.now += gap
    if is_restarted:
        restart(machine)
    assert "7 more days" in machine.report.warnings["expiry-held"]
    await machine.tasks_after()
    await run_for(machine, 6)
    await machine.tasks_after(hours=23)
    assert (log - stored(machine)[0], vault - stored(machine)[1]) == (set(), set())
    assert "1 more day;" in machine.report.warnings["expiry-held"]
    await machine.tasks_after(hours=1)
    assert (log & stored(machine)[0], vault & stored(machine)[1]) == (set(), set())
    assert "expiry-held" not in machine.report.warnings


async def test_the_bucket_has_the_same_hold(machine, bucket, bucket_url):
    restart(machine, backup_bucket_url=bucket_url)
    await run_for(machine, 2)
    with closing(BackupBucket(bucket.address)) as backups:
        good = set(backups.names())
        machine.now += YEAR
        await machine.tasks_after()
        assert good < set(backups.names())
        await machine.tasks_after(days=7)
        assert not good & set(backups.names())


async def test_neither_a_stop_nor_a_further_gap_counts_for_the_hold_or_renews_it(machine):
    await run_for(machine, 2)
    _, vault = stored(machine)
    for _ in range(7):
        assert vault <= stored(machine)[1]
        machine.now += YEAR
        restart(machine)
        await machine.tasks_after()
        await machine.tasks_after(days=1)
    assert not vault & stored(machine)[1]


async def test_a_stop_of_two_days_is_no_gap(machine):
    await machine.tasks_after()
    machine.now += timedelta(days=2, minutes=-1)
    restart(machine)
    assert "expiry-held" not in machine.report.warnings


async def test_a_schedule_of_release_0_12_0_shows_a_gap_too(machine):
    await run_for(machine, 3)
    log, _ = stored(machine)
    path = machine.folder / "schedule.json"
    schedule = json.loads(path.read_text())
    del schedule["running_time"]
    path.write_text(json.dumps(schedule))
    machine.now += YEAR
    restart(machine)
    await machine.tasks_after()
    assert log < stored(machine)[0]


async def test_a_backup_in_the_future_is_marked_is_not_the_newest_and_expires(machine):
    await machine.tasks_after()
    machine.now += 1000 * YEAR
    await machine.tasks_after()
    future = machine.backups.names()[-1]
    machine.now -= 1000 * YEAR
    machine.record()
    await machine.tasks_after(minutes=1)
    assert str(future) in machine.report.warnings["backups-in-future"]
    assert machine.report.latest.position == 2
    listed = json.loads(machine.command("list", "--json").stdout)["backups"]
    assert [(row["future"], row["position"]) for row in listed] == [
        (True, 1),
        (False, 1),
        (False, 2),
    ]
    await run_for(machine, 20)
    assert all(any(name.is_future(machine.now) for name in names) for names in stored(machine))
    await run_for(machine, 3)
    assert not any(name.is_future(machine.now) for names in stored(machine) for name in names)
    assert "backups-in-future" not in machine.report.warnings


async def test_a_backup_in_the_future_does_not_hide_that_no_other_succeeds(machine):
    machine.now += YEAR
    await machine.tasks_after()
    machine.now -= YEAR
    machine.failing = {"backup"}
    await machine.tasks_after()
    assert "since the clock went back" in machine.report.problems["backup-overdue"]


@pytest.mark.parametrize("seed", range(4))
async def test_whatever_the_clock_does_a_vault_backup_outlasts_a_hold_but_not_30_days(
    machine, seed
):
    """The days are counted by the test, which knows the real time."""
    chance = random.Random(seed)
    made_on = {}
    for day in range(70):
        if chance.random() < 0.1:
            machine.now += timedelta(days=chance.choice([-400, -10, -3, 3, 10, 400]), minutes=7)
            await machine.tasks_after()
        held_before = "expiry-held" in machine.report.warnings
        before = stored(machine)[1]
        await machine.tasks_after(days=1)
        _, present = stored(machine)
        made_on |= dict.fromkeys(present - made_on.keys(), day)
        assert max(day - made_on[name] for name in present) < 30
        if held_before and "expiry-held" in machine.report.warnings:
            assert before <= present


async def test_an_extra_backup_that_cannot_be_read_is_kept_until_it_expires(machine):
    await machine.tasks_after()
    await machine.back_up_a_change()
    [unreadable] = machine.backups.extra_names()
    (machine.folder / str(unreadable) / MANIFEST).unlink()
    await run_for(machine, 5)
    assert machine.backups.damaged.names() == [unreadable]
    await run_for(machine, 2)
    assert machine.backups.damaged.names() == machine.backups.extra_names() == []


async def test_a_read_error_does_not_start_a_new_series(machine, monkeypatch):
    def fail_on_schedule(path):
        if path.name == "schedule.json":
            raise OSError(errno.EIO, os.strerror(errno.EIO))
        return read_bytes(path)

    await machine.tasks_after()
    restart(machine)
    read_bytes = type(machine.folder).read_bytes
    with monkeypatch.context() as patch:
        patch.setattr(type(machine.folder), "read_bytes", fail_on_schedule)
        assert "Input/output error" in machine.report.problems["backup-state"]
        with pytest.raises(OSError, match="Input/output"):
            await machine.tasks_after(days=1)
    await machine.tasks_after()
    assert len({name.series for name in machine.backups.names()}) == 1


async def test_a_backup_that_was_not_replayed_never_displaces_one_that_was(
    machine, bucket, bucket_url
):
    restart(machine, backup_bucket_url=bucket_url)
    await machine.tasks_after()
    machine.replays_extras = True
    await machine.back_up_a_change()
    machine.replays_extras = False
    for _ in range(KEPT_EXTRAS + 2):
        await machine.back_up_a_change()
    listed = json.loads(machine.command("list", "--json").stdout)["backups"]
    assert [row["replayed"] for row in listed] == [True, True, *[False] * KEPT_EXTRAS]
    with closing(BackupBucket(bucket.address)) as backups:
        assert backups.names() == machine.backups.names()
