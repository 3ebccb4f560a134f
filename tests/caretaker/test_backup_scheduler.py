"""The backup scheduler, with a clock that the test sets and a short script in place of the tasks."""

import errno
import fcntl
import hashlib
import json
import os
import shlex
import shutil
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest
from prometheus_client import CollectorRegistry

from services.backup_schedule import backup_scheduler, task_process
from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_metrics import BackupMetrics
from services.backup_schedule.backup_rules import assess_backups
from services.backup_schedule.backup_state import Schedule, TaskState
from services.backup_schedule.backup_status import BackupStatus
from services.backup_schedule.backup_tasks import VaultMissingError, back_up_vault
from services.backups.marker import record_verification
from services.backups.retention import BackupName
from services.common.installation.key_digests import key_digests, refresh_key_digests
from services.common.installation.suggestions import FOLDER, PLACE
from services.vault.backup import read_vault_backup
from services.vault.store import Vault
from tests.audit.persons import row
from tests.caretaker.machines import Machine
from tests.caretaker.scripted_task import TASK
from tests.tools.backing_up.small_backups import write_small_backup
from thidua.clock import format_instant
from thidua.errors import SettingsError

BUCKET = "http://key:secret@127.0.0.1:1/bucket"
NOT_COPIED = {"backup-not-copied", "keys-not-copied"}


@pytest.fixture
def machine(tmp_path, monkeypatch):
    monkeypatch.setattr(task_process, "TASK_COMMAND", ("/bin/sh", "-c", TASK, "task"))
    return Machine(tmp_path)


async def test_the_first_backup_is_made_at_once_and_the_next_at_two_in_the_morning(machine):
    assert await machine.tasks_after() == ["backup"]
    machine.start()
    assert await machine.tasks_after(hours=10, minutes=59) == []
    assert await machine.tasks_after(minutes=1) == ["backup"]
    assert await machine.tasks_after(hours=23) == []
    assert (machine.report.hours, machine.report.problems) == (23, {})
    registry = CollectorRegistry()
    registry.register(BackupMetrics(BackupStatus(machine.scheduler)))
    saved = registry.get_sample_value("thidua_backup_success_timestamp_seconds", {"task": "backup"})
    assert saved == (machine.now - timedelta(hours=23)).timestamp()


async def test_a_missed_backup_is_overdue_and_is_made_once(machine):
    await machine.tasks_after()
    machine.now += timedelta(days=3)
    machine.start()
    assert "72 hours" in machine.report.problems["backup-overdue"]
    assert [await machine.tasks_after(), await machine.tasks_after(minutes=1)] == [["backup"], []]
    assert machine.report.problems == {}


async def test_a_clock_that_was_ahead_does_not_stop_the_backups(machine):
    await machine.tasks_after(days=3000)
    assert await machine.tasks_after(days=-3000) == ["backup"]


async def test_a_failure_is_retried_ever_later_warns_and_then_fails_the_status(machine):
    await machine.tasks_after(hours=11)
    machine.fail("backup")
    runs = [await machine.tasks_after(minutes=minutes) for minutes in (24 * 60, 1, 1, 3, 1)]
    assert runs == [["backup"], [], ["backup"], [], ["backup"]]
    machine.start()
    assert machine.report.warnings["backup-failed"].endswith(": the reason")
    assert machine.report.problems == {}
    await machine.tasks_after(hours=2)
    assert machine.report.problems["backup-overdue"].endswith(": the reason")
    machine.repair("backup")
    await machine.tasks_after(hours=1)
    assert (machine.report.problems, machine.report.warnings.keys()) == ({}, NOT_COPIED)


async def test_a_failed_run_outside_the_schedule_is_retried_too(machine):
    await machine.tasks_after()
    machine.fail("backup")
    machine.now += timedelta(minutes=1)
    assert (await machine.scheduler.run("backup")).reason == "the reason"
    machine.repair("backup")
    assert await machine.tasks_after(minutes=2) == ["backup"]
    assert machine.report.warnings.keys() == NOT_COPIED


async def test_a_failed_first_backup_or_verification_fails_the_status_at_once(machine):
    machine.fail("backup")
    await machine.tasks_after()
    assert machine.report.problems.keys() == {"backup-failed"}
    machine.repair("backup")
    await machine.tasks_after(hours=1)
    machine.fail("backup", 4)
    await machine.tasks_after(hours=11)
    assert machine.report.problems.keys() == {"backup-failed"}


async def test_a_backup_that_was_deleted_or_found_damaged_is_replaced(machine):
    await machine.tasks_after()
    record_verification(machine.folder / machine.report.latest.folder, "fails", machine.now)
    assert "backup-damaged" in machine.report.problems
    assert await machine.tasks_after(minutes=1) == ["backup"]
    shutil.rmtree(machine.folder / machine.report.latest.folder)
    assert await machine.tasks_after(minutes=1) == ["backup"]


@pytest.mark.parametrize("name", ["manifest.json", "manifest.sha256"])
async def test_a_backup_whose_manifest_has_changed_is_reported_made_again_and_set_aside(
    machine, name
):
    await machine.tasks_after()
    damaged = machine.folder / machine.report.latest.folder
    (damaged / name).write_bytes(b"")
    assert (machine.report.latest.proof, *machine.report.problems) == ("fails", "backup-damaged")
    machine.fail("backup")
    assert (await machine.tasks_after(minutes=1), damaged.exists()) == (["backup"], True)

    machine.repair("backup")
    assert await machine.tasks_after(minutes=2) == ["backup"]

    aside = machine.folder / "damaged" / damaged.name
    assert (machine.report.problems, damaged.exists(), aside.exists()) == ({}, False, True)
    await machine.tasks_after(days=8)
    assert not aside.exists()


async def test_rotation_spares_the_last_good_backup_manual_ones_and_a_discarded_logs(machine):
    await machine.tasks_after()
    other_log = machine.report.latest.folder
    (machine.folder / "2020-11-25").mkdir()
    shutil.copytree(machine.home, machine.root / "first")
    shutil.copytree(machine.root / "first", machine.home / "discarded" / "20201125T080000Z")
    machine.initialise_log("second")
    assert await machine.tasks_after(minutes=1) == ["backup"]
    await machine.tasks_after(days=2)
    last_good = machine.report.latest.folder
    machine.fail("backup")
    await machine.tasks_after(days=60)
    folders = {path.name for path in machine.folder.iterdir() if path.is_dir()}
    assert folders == {other_log, "2020-11-25", last_good}


async def test_a_backup_is_stopped_and_removed_when_the_disk_reaches_its_reserve(
    machine, monkeypatch
):
    partial = machine.folder / ".work" / "partial"
    monkeypatch.setattr(
        shutil, "disk_usage", lambda _: SimpleNamespace(free=0 if partial.exists() else 10)
    )
    (machine.root / "hang").touch()
    assert await machine.tasks_after() == ["backup"]
    assert "THIDUA_BACKUP_RESERVE" in machine.report.problems["backup-failed"]
    assert not partial.parent.exists()
    machine.start(backup_reserve=11)
    assert await machine.tasks_after(hours=1) == []


def fill_the_disk(monkeypatch):
    def write_record(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(backup_scheduler, "write_record", write_record)


async def test_expired_backups_are_deleted_even_from_a_full_disk(machine, monkeypatch):
    vault = machine.root / "vault-backups"
    machine.start(vault_url="sqlite:///vault", vault_backup_dir=vault)
    await machine.tasks_after()
    await machine.tasks_after(days=1)
    fill_the_disk(monkeypatch)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=0))
    await machine.tasks_after(days=60)
    assert (len(BackupFolder(machine.folder).names()), BackupFolder(vault).names()) == (1, [])
    assert "0 MiB free" in machine.report.problems["backup-overdue"]


async def test_a_full_disk_fails_the_status_even_if_no_failure_could_be_recorded(
    machine, monkeypatch
):
    await machine.tasks_after()
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=0))
    assert machine.report.problems.keys() == {"backup-disk-full"}


async def test_no_backup_is_named_after_a_series_that_could_not_be_stored(machine, monkeypatch):
    fill_the_disk(monkeypatch)
    assert await machine.tasks_after() == []
    assert "No space left" in machine.report.problems["backup-failed"]


async def test_a_folder_that_cannot_be_written_is_reported(machine):
    machine.folder.touch()
    await machine.tasks_after()
    assert str(machine.folder) in machine.report.problems["backup-failed"]
    machine.folder.unlink()
    assert await machine.tasks_after(minutes=2) == ["backup"]
    assert machine.report.problems == {}


async def test_nothing_runs_beside_another_backup_without_a_log_or_when_turned_off(machine):
    machine.folder.mkdir()
    lock = os.open(machine.folder, os.O_RDONLY)
    fcntl.flock(lock, fcntl.LOCK_EX)
    assert (await machine.tasks_after(), machine.report.problems) == ([], {})
    os.close(lock)
    machine.start(backup_hours=0)
    assert (await machine.tasks_after(days=9), machine.report.problems) == ([], {})
    assert "backups-off" in machine.report.warnings
    (machine.home / "founded.json").unlink()
    machine.start()
    assert (await machine.tasks_after(), machine.report.warnings) == ([], {})


async def test_a_bucket_copy_counts_as_off_the_machine_and_is_retried_on_its_own(machine):
    machine.start(backup_bucket_url=BUCKET)
    machine.fail("bucket")
    assert await machine.tasks_after() == ["backup", "bucket"]
    assert await machine.tasks_after(hours=3) == ["bucket"]
    assert machine.report.problems.keys() == {"bucket-overdue"}
    assert machine.report.warnings.keys() == NOT_COPIED
    machine.repair("bucket")
    assert await machine.tasks_after(hours=1) == ["bucket"]
    assert (machine.report.problems, machine.report.warnings.keys()) == ({}, {"keys-not-copied"})
    assert "secret" not in (machine.folder / "schedule.json").read_text()
    machine.start(backup_bucket_url=f"{BUCKET}-2")
    assert await machine.tasks_after() == ["bucket"]


async def test_an_existing_backup_is_pending_for_a_new_bucket_and_is_uploaded_at_once(machine):
    await machine.tasks_after()
    assert "second-place" in machine.report.warnings["backup-not-copied"]
    machine.start(backup_bucket_url=BUCKET)
    for part in ("is pending", "thidua backups run"):
        assert part in machine.report.warnings["backup-not-copied"]
    assert await machine.tasks_after() == ["bucket"]
    assert "backup-not-copied" not in machine.report.warnings


async def test_backups_of_the_vault_expire_even_if_no_new_one_succeeds(machine):
    folder = machine.root / "vault-backups"
    machine.start(vault_url="sqlite:///vault", vault_backup_dir=folder)
    assert await machine.tasks_after() == ["backup", "vault"]
    machine.fail("vault")
    await machine.tasks_after(days=20)
    assert (len(BackupFolder(folder).names()), machine.report.problems.keys()) == (
        1,
        {"vault-overdue"},
    )
    await machine.tasks_after(days=1)
    assert list(folder.iterdir()) == []


def test_the_vault_is_backed_up_once_it_exists_and_its_loss_is_an_error(machine, tmp_path):
    url, folder = f"sqlite:///{tmp_path}/vault.sqlite3", tmp_path / "vault-backups"
    name = BackupName(machine.now, "0000000a")
    back_up_vault(url, folder, name)
    assert (BackupFolder(folder).names(), (tmp_path / "vault.sqlite3").exists()) == ([], False)
    vault = Vault(url)
    vault.put(row())
    vault.close()
    back_up_vault(url, folder, name)
    assert read_vault_backup(folder / str(name)).rows == [row()]
    (tmp_path / "vault.sqlite3").unlink()
    with pytest.raises(VaultMissingError):
        back_up_vault(url, folder, name)


def test_the_vaults_backups_must_be_separate_from_the_logs(machine):
    with pytest.raises(SettingsError, match="THIDUA_VAULT_BACKUP_DIR"):
        machine.start(vault_backup_dir=machine.folder / "vault")


@pytest.mark.everyday("thidua backups")
def test_confirmed_keys_count_until_a_key_changes(machine):
    keys = machine.root / "keys"
    assert machine.command("copy-keys", "--plain-keys", machine.folder / "keys").exit_code == 1
    assert machine.command("copy-keys", "--plain-keys", keys).exit_code == 0
    assert "keys-not-copied" in machine.report.warnings
    assert machine.command("confirm-copy", keys, "--place", " ").exit_code == 2
    assert machine.command("confirm-copy", keys, "--place", "Két sắt").exit_code == 0
    assert "keys-not-copied" not in machine.report.warnings
    (machine.home / "keys" / "units.pem").write_text("second key")
    machine.start()
    assert "have changed" in machine.report.warnings["keys-not-copied"]
    assert "lacks a current key" in machine.command("confirm-copy", keys, "--place", "x").output


def test_a_copy_of_the_keys_says_if_it_lacks_the_root_key(machine):
    warning = "LACKS the root key"
    root_key = machine.root / "home" / "keys" / "root.pem"
    root_key.write_text("the root key")
    assert (
        warning not in machine.command("copy-keys", "--plain-keys", machine.root / "first").output
    )
    root_key.unlink()
    later = machine.root / "later"
    assert warning in machine.command("copy-keys", "--plain-keys", later).output
    assert warning in machine.command("confirm-copy", later, "--place", "Két").output


def test_the_command_that_copy_keys_suggests_confirms_the_copy(machine):
    suggestion = machine.command(
        "copy-keys", "--plain-keys", machine.root / "my keys"
    ).output.splitlines()[-1]
    assert machine.command(*shlex.split(suggestion.replace(PLACE, "Két"))[2:]).exit_code == 0
    assert "keys-not-copied" not in machine.report.warnings


def test_the_placeholders_of_a_suggestion_are_refused(machine):
    machine.command("copy-keys", "--plain-keys", machine.root / "keys")
    for arguments in (
        ("copy-keys", "--plain-keys", machine.root / FOLDER),
        ("confirm-copy", FOLDER, "--place", "Két sắt"),
        ("confirm-copy", machine.root / "keys", "--place", PLACE),
    ):
        refused = machine.command(*arguments)
        assert (refused.exit_code, "placeholder" in refused.output) == (2, True)
    assert not (machine.root / FOLDER).exists()
    assert "keys-not-copied" in machine.report.warnings


@pytest.mark.parametrize("name", ["key.pem", "smtp_url", "alerts.toml", "chứng thư=1.crt"])
def test_the_keys_must_be_copied_again_when_a_secret_is_added_or_changed(tmp_path, name):
    machine = Machine(tmp_path, "secrets/founding")

    def confirm(copy):
        return machine.command("confirm-copy", tmp_path / copy, "--place", "Két sắt")

    def copy_keys(copy):
        machine.command(
            "copy-keys", "--plain-keys", tmp_path / copy, "--secrets", tmp_path / "secrets"
        )
        assert confirm(copy).exit_code == 0
        assert "keys-not-copied" not in machine.report.warnings

    copy_keys("first")
    for old, new in (("first", "added"), ("added", "changed")):
        (tmp_path / "secrets" / name).write_text(new)
        machine.start()
        assert f"lacks the current {name};" in machine.report.warnings["keys-not-copied"]
        assert machine.report.problems == {}
        assert (confirm(old).exit_code, name in confirm(old).output) == (1, True)
        copy_keys(new)
    record = (machine.folder / "copies.json").read_text()
    assert name.endswith(".pem") or hashlib.sha256(b"changed").hexdigest() not in record
    # A restore copies the whole folder, with its manifest.
    shutil.copytree(tmp_path / "changed", tmp_path / "secrets", dirs_exist_ok=True)
    (tmp_path / "secrets" / "redis_url_door").write_text("generated")
    machine.start()
    assert "keys-not-copied" not in machine.report.warnings


@pytest.mark.parametrize("is_compose", [True, False])
def test_a_secret_that_changes_after_the_start_is_noticed_and_its_copy_counts(tmp_path, is_compose):
    machine = Machine(tmp_path, "secrets/founding")
    secrets = tmp_path / "secrets"
    if is_compose:
        (secrets / "key_digests").write_text(key_digests(machine.home))
        machine.scheduler.runner.environment["THIDUA_KEY_DIGESTS_FILE"] = secrets / "key_digests"
    else:
        machine.scheduler.runner.environment["THIDUA_DATA"] = str(tmp_path)

    def copy_keys(name):
        machine.command("copy-keys", "--plain-keys", tmp_path / name, "--secrets", secrets)
        assert machine.command("confirm-copy", tmp_path / name, "--place", "Két").exit_code == 0
        assert "keys-not-copied" not in machine.report.warnings

    for name in ("first", "second"):
        (secrets / "alerts.toml").write_text(name)
        copy_keys(name)
    (secrets / "backup_bucket_url").write_text(BUCKET)
    # "thidua status" does this under Compose.
    refresh_key_digests(machine.home)
    assert "lacks the current backup_bucket_url" in machine.report.warnings["keys-not-copied"]


async def test_a_task_has_its_temporary_files_outside_the_backup_folder(machine, monkeypatch):
    local = machine.root / "local"
    local.mkdir()
    monkeypatch.setenv("TMPDIR", str(local))
    await machine.tasks_after()
    scratch = Path((machine.root / "scratch").read_text().strip())
    assert (scratch.parent, list(local.iterdir())) == (local, [])
    # As a killed caretaker leaves it.
    scratch.mkdir()
    await machine.tasks_after(days=1)
    assert list(local.iterdir()) == []


def test_a_record_of_the_keys_from_before_secrets_were_recorded_still_counts(machine):
    keys = {"digests": [key_digests(machine.home)], "place": "Két sắt", "commit_point": None}
    record = {"log": backup_scheduler.log_identifier(machine.home), "backup": None, "keys": keys}
    machine.folder.mkdir()
    (machine.folder / "copies.json").write_text(json.dumps(record))
    assert "keys-not-copied" not in machine.report.warnings


def test_a_copy_with_an_extra_file_is_refused_until_the_file_is_moved_out(machine):
    keys = machine.root / "keys"
    machine.command("copy-keys", "--plain-keys", keys)
    (keys / "settings.env").touch()
    refused = machine.command("confirm-copy", keys, "--place", "Két sắt")
    assert (refused.exit_code, refused.output.startswith("settings.env: tệp thừa")) == (4, True)
    assert "Move those files out" in refused.output
    (keys / "settings.env").rename(machine.root / "settings.env")
    assert machine.command("confirm-copy", keys, "--place", "Két sắt").exit_code == 0


def test_the_keys_must_be_copied_again_when_the_commit_point_changes(machine):
    for name in ("old", "new"):
        (machine.home / "commit_point_url").write_text(f"{BUCKET}/{name}")
        machine.start()
        assert "keys-not-copied" in machine.report.warnings
        machine.command("copy-keys", "--plain-keys", machine.root / name)
        machine.command("confirm-copy", machine.root / name, "--place", "Két sắt")
        assert "keys-not-copied" not in machine.report.warnings


@pytest.mark.parametrize("leave", [Path.unlink, lambda file: file.write_text("\n")])
def test_the_keys_must_be_copied_again_after_leaving_the_commit_point(machine, leave):
    old, new = machine.root / "old", machine.root / "new"
    (machine.home / "commit_point_url").write_text(BUCKET)
    machine.command("copy-keys", "--plain-keys", old)
    assert machine.command("confirm-copy", old, "--place", "Két sắt").exit_code == 0
    leave(machine.home / "commit_point_url")
    machine.start()
    assert "former commit point" in machine.command("confirm-copy", old, "--place", "x").output
    assert "have changed" in machine.report.warnings["keys-not-copied"]
    machine.command("copy-keys", "--plain-keys", new)
    machine.command("confirm-copy", new, "--place", "Két sắt")
    assert "keys-not-copied" not in machine.report.warnings


def test_taking_the_root_key_off_the_machine_needs_no_new_copy(machine):
    (machine.home / "keys" / "root.pem").write_text("root key")
    (machine.home / "commit_point_url").write_text(BUCKET)
    machine.command("copy-keys", "--plain-keys", machine.root / "keys")
    machine.command("confirm-copy", machine.root / "keys", "--place", "Két sắt")
    (machine.home / "keys" / "root.pem").unlink()
    machine.start()
    assert "keys-not-copied" not in machine.report.warnings


def test_a_confirmed_backup_counts_for_a_week_if_it_is_intact_and_of_this_log(machine):
    def confirm(name, record, damage=b""):
        files = {"configuration/founded.json": record}
        write_small_backup(machine.root / name, files, made=format_instant(machine.now))
        (machine.root / name / "configuration" / "founded.json").write_bytes(record + damage)
        return machine.command("confirm-copy", machine.root / name, "--place", "Ổ USB").exit_code

    record = (machine.home / "founded.json").read_bytes()
    assert (confirm("foreign", b"{}"), confirm("damaged", record, b" ")) == (1, 4)
    assert "backup-not-copied" in machine.report.warnings
    assert confirm("intact", record) == 0
    machine.now += timedelta(days=7)
    assert "backup-not-copied" not in machine.report.warnings
    machine.now += timedelta(days=1)
    assert "8 days old" in machine.report.warnings["backup-not-copied"]


def test_a_copy_that_was_moved_away_is_called_missing_and_not_damaged(machine):
    refused = machine.command("confirm-copy", machine.root / "moved", "--place", "Ổ USB")

    assert refused.exit_code == 1
    assert "no such folder" in refused.output


def test_a_restored_machine_is_told_to_back_up_although_its_source_is_stored_elsewhere():
    now = datetime(2026, 11, 25, tzinfo=UTC)
    schedule = Schedule(
        log="", series="0000000a", tasks={"backup": TaskState(target="backups", since=now)}
    )
    copies = SimpleNamespace(
        backup=SimpleNamespace(same_disk=False, made=now), keys=None, vault=None
    )

    report = assess_backups(schedule, None, copies, "", timedelta(days=1), now)

    assert "backups run" in report.warnings["no-backup-yet"]
