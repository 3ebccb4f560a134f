"""A name has a copy off the machine, and is deleted after its last day."""

from contextlib import closing
from datetime import date

import pytest

from services.backup_schedule import off_machine
from services.backups.retention import BackupName
from services.vault.backup import write_vault_backup
from services.vault.store import Vault
from tests.audit.persons import NAMES, REFS, row
from tests.caretaker.simulated_machine import SimulatedMachine
from tests.support.clock import real_now

FIRST, SECOND, *_ = NAMES
LAST_DAY = date(2020, 11, 26)


@pytest.fixture
def url(tmp_path):
    return f"sqlite:///{tmp_path}/vault.sqlite3"


@pytest.fixture
def machine(tmp_path, url):
    machine = SimulatedMachine(tmp_path)
    machine.start(vault_url=url, vault_backup_dir=tmp_path / "vault-backups")
    return machine


@pytest.fixture
def vault(url):
    with closing(Vault(url)) as vault:
        yield vault


def lacks_copy(machine):
    return "vault-not-copied" in machine.report.warnings


async def test_a_vault_that_was_never_used_needs_no_copy_and_is_not_created(machine):
    await machine.tasks_after()
    assert not lacks_copy(machine)
    assert not (machine.root / "vault.sqlite3").exists()


def test_a_scheduled_backup_is_a_copy_only_on_another_disk_and_of_its_own_rows(
    machine, vault, url, monkeypatch
):
    vault.put(row(FIRST))
    write_vault_backup(url, machine.root / "vault-backups" / str(BackupName(machine.now, "0" * 8)))
    assert lacks_copy(machine)
    monkeypatch.setattr(off_machine, "find_disks", machine.find_disks)
    assert not lacks_copy(machine)
    vault.put(row(SECOND))
    assert "backups run" in machine.report.warnings["vault-not-copied"]


def test_a_copy_by_hand_counts_until_it_must_be_deleted(machine, vault, url):
    machine.now = real_now()
    vault.put(row(FIRST, keep_until=date.max))
    write_vault_backup(url, machine.root / "usb")
    assert machine.command("confirm-copy", machine.root / "usb", "--place", "Két").exit_code == 0
    machine.let_pass(days=29)
    assert not lacks_copy(machine)
    machine.let_pass(days=2)
    assert lacks_copy(machine)


async def test_a_row_is_deleted_after_its_last_day_and_the_log_is_owed_the_erasure(machine, vault):
    vault.put(row(FIRST, keep_until=LAST_DAY))
    vault.put(row(SECOND))
    await machine.tasks_after(days=1)
    assert len(vault.last_days()) == 2
    await machine.tasks_after(days=1)
    assert list(vault.last_days()) == [REFS[SECOND]]
    assert NAMES[FIRST].encode() not in (machine.root / "vault.sqlite3").read_bytes()
    assert [one.ground for one in vault.erasure_records()] == ["retention-over"]
    assert "vault-erasures-unrecorded" in machine.report.warnings
    vault.set_erasure_position(REFS[FIRST], 7)
    assert "vault-erasures-unrecorded" not in machine.report.warnings


async def test_a_jump_of_the_clock_deletes_no_row_until_the_machine_has_run_for_a_week(
    machine, vault
):
    vault.put(row(FIRST, keep_until=LAST_DAY))
    await machine.tasks_after()
    machine.now = machine.now.replace(year=2021)
    await machine.tasks_after()
    await machine.tasks_after(days=6)
    assert list(vault.last_days()) == [REFS[FIRST]]
    assert "vault-rows-expired" in machine.report.warnings
    await machine.tasks_after(days=1, minutes=1)
    assert vault.last_days() == {}


async def test_a_new_machine_backs_the_vault_up_before_it_trusts_its_clock(machine, vault):
    vault.put(row(FIRST, keep_until=LAST_DAY))
    machine.now = machine.now.replace(year=2031)
    assert "vault" in await machine.tasks_after()
    assert list(vault.last_days()) == [REFS[FIRST]]
