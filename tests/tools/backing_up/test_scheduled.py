"""Scheduled backups of a running system, with the real tasks."""

import errno
import json
import os
import shutil
import sys
from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
import redis
from typer.testing import CliRunner

from services.backup_schedule import task_process
from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_scheduler import BackupScheduler
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_status import report_backups
from services.backup_schedule.backup_tasks import back_up_change, back_up_log
from services.backups import create
from services.backups.atomic_folder import DiskSpaceError
from services.backups.backup_marker import FILE, read_marker
from services.backups.checking import verify_backup
from services.backups.continuation import describe_replay
from services.backups.evidence_copy import EvidenceBackupCopier
from services.backups.manifest import (
    InvalidBackupError,
    ManifestFile,
    manifest_sha256,
    read_manifest,
)
from services.backups.marker import read_backup_marker, record_verification
from services.backups.redis_state import take_snapshot
from services.backups.replayed import read_replayed, write_replayed
from services.backups.retention import BackupName
from services.common.installation.exits import VERIFICATION_ERRORS
from services.tools.backing_up.schedule_commands import app
from services.tools.installation.provisioning.redis_users import render_redis_acl
from tests.support.clock import real_now
from tests.support.servers import own_redis
from tests.tools.backing_up.houses import restored
from thidua.log import Names

pytestmark = pytest.mark.system

TASK_ON_A_FULL_DISK = """
import errno, sys
from services.backups.atomic_folder import AtomicFolderWriter
from services.backup_schedule.backup_tasks import main

prepare = AtomicFolderWriter._prepare_path

def prepare_on_a_full_disk(draft, relative):
    if len(draft.files) == 3:
        raise OSError(errno.ENOSPC, "No space left on device", str(draft.folder / relative))
    return prepare(draft, relative)

AtomicFolderWriter._prepare_path = prepare_on_a_full_disk
sys.exit(main())
"""
"""The real task, on a disk that passes the check for space and is full after three files."""


@pytest.fixture
def store(played):
    with redis.Redis.from_url(played.house.box.system.redis_url) as client:
        noted = client.getdel(Names().backup)
        yield client
        client.set(Names().backup, noted)


@pytest.fixture
def folder(played, store, tmp_path, monkeypatch):
    """Set the caretaker's environment, with its Redis permissions under Compose, and return the backup folder."""
    system = played.house.box.system
    [_, *rule] = render_redis_acl({"caretaker": "secret"}, "x", {}).splitlines()[-1].split()
    # Redis 7.0 does not have this command.
    store.execute_command("ACL", "SETUSER", *(word for word in rule if word != "+client|setinfo"))
    (tmp_path / "settings.env").write_text("THIDUA_SMTP_URL=smtp://user:password@127.0.0.1:1\n")
    for name, value in {
        "REDIS_URL": system.redis_url.replace("://", "://caretaker:secret@"),
        "DATABASE_URL": f"sqlite:///{system.folder / 'reporting.sqlite3'}",
        "ARCHIVE_DIR": system.folder / "archive",
        "EVIDENCE_FOLDER": system.folder / "evidence",
        "HOME": played.house.home,
        "CONFIGURATION": tmp_path / "settings.env",
        "BACKUP_DIR": tmp_path / "backups",
        "BACKUP_RESERVE": 0,
    }.items():
        monkeypatch.setenv(f"THIDUA_{name}", str(value))
    yield tmp_path / "backups"
    store.acl_deluser("caretaker")


def test_a_scheduled_backup_is_restored_from_the_bucket_alone(
    played, store, folder, bucket_url, tmp_path, monkeypatch
):
    monkeypatch.setenv("THIDUA_BACKUP_BUCKET_URL", bucket_url)
    result = CliRunner().invoke(app, ["run"])
    assert result.exit_code == 0, result.output
    marker = read_marker(folder / FILE)
    assert marker.proof == "whole"
    assert store.get(Names().backup), "the log may be trimmed"
    assert not list(folder.rglob("settings.env")), "it contains a password"
    shutil.rmtree(folder)

    [listed] = json.loads(CliRunner().invoke(app, ["list", "--json"]).stdout)["backups"]
    assert (listed["name"], listed["position"]) == (marker.folder, marker.position)
    result = CliRunner().invoke(app, ["fetch", listed["name"], str(tmp_path / "fetched")])
    assert manifest_sha256(tmp_path / "fetched") == marker.sha256, result.output
    (tmp_path / "new").mkdir()
    with own_redis() as server:
        options = ("--keys", str(played.keys))
        result = restored(tmp_path / "fetched", tmp_path / "new", server.url, *options)
        assert result.exit_code == 0, result.output
        with redis.Redis.from_url(server.url) as client:
            entries = client.xrange(Names().log, count=marker.position)
    assert [fields[b"e"] for _, fields in entries] == [
        entry.raw for entry in played.house.box.entries()
    ][: marker.position]


def test_a_backup_that_fails_verification_is_set_aside_and_allows_no_trimming(
    store, folder, tmp_path, monkeypatch
):
    monkeypatch.setattr(EvidenceBackupCopier, "fill_gaps", lambda *_: None)
    monkeypatch.setenv("THIDUA_EVIDENCE_FOLDER", str(tmp_path / "emptied"))
    name = BackupName(datetime(2026, 11, 25, tzinfo=UTC), "0000000a")
    with pytest.raises(InvalidBackupError, match="evidence"):
        back_up_log(BackupScheduleSettings.from_environment(), name, None)
    assert {path.name for path in folder.iterdir()} == {".work", "unverified"}
    assert store.get(Names().backup) is None


def test_a_backup_onto_a_full_disk_leaves_nothing_and_fails_the_status(store, folder, monkeypatch):
    monkeypatch.setattr(task_process, "TASK_COMMAND", (sys.executable, "-c", TASK_ON_A_FULL_DISK))
    result = CliRunner().invoke(app, ["run"])
    assert (result.exit_code, "No space left" in result.output) == (1, True), result.output
    assert [path.name for path in folder.iterdir()] == ["schedule.json"]
    assert store.get(Names().backup) is None
    now = real_now()
    scheduler = BackupScheduler(BackupScheduleSettings.from_environment(), {}, lambda: now)
    assert "No space left" in report_backups(scheduler, now).problems["backup-failed"]


def test_lost_evidence_is_taken_from_the_previous_backup_or_else_reported(
    played, folder, tmp_path, redis_url, monkeypatch
):
    monkeypatch.setenv("THIDUA_EVIDENCE_FOLDER", str(tmp_path / "emptied"))
    monkeypatch.setenv("THIDUA_DATABASE_URL", f"sqlite:///{tmp_path / 'none.sqlite3'}")
    settings, now = BackupScheduleSettings.from_environment(), datetime(2026, 11, 25, tzinfo=UTC)
    scheduler = BackupScheduler(settings, {}, lambda: now)
    first, second = BackupName(now, "0000000a"), BackupName(now, "0000000b")
    shutil.copytree(played.last / "evidence", folder / "previous" / "evidence")
    back_up_log(settings, first, "previous")
    [content] = (folder / str(first)).glob("evidence/files/*/*")
    assert list((folder / str(first)).glob(f"evidence/uses/{content.name}/*.json"))
    report = report_backups(scheduler, now)
    assert (report.problems, content.name in report.warnings["evidence-only-in-backup"]) == (
        {},
        True,
    )

    content.write_bytes(b"damaged")
    back_up_log(settings, second, str(first))
    assert content.name in report_backups(scheduler, now).problems["evidence-missing"]
    with pytest.raises(InvalidBackupError, match=content.name):
        verify_backup(folder / str(second), played.house.policy)
    (tmp_path / "new").mkdir()
    options = ("--keys", str(played.keys), "--no-verify", "--json")
    result = restored(folder / str(second), tmp_path / "new", redis_url, *options)
    assert json.loads(result.stdout)["missing_evidence"] == [content.name], result.output


def test_files_that_have_not_reached_the_evidence_bucket_are_backed_up(
    folder, tmp_path, monkeypatch
):
    monkeypatch.setenv("THIDUA_EVIDENCE_BUCKET", "s3://never-contacted")
    monkeypatch.setenv("THIDUA_EVIDENCE_ENDPOINT", "http://127.0.0.1:1")
    monkeypatch.setenv("THIDUA_DATABASE_URL", f"sqlite:///{tmp_path / 'none.sqlite3'}")
    name = BackupName(datetime(2026, 11, 25, tzinfo=UTC), "0000000a")
    back_up_log(BackupScheduleSettings.from_environment(), name, None)
    assert list((folder / str(name)).glob("evidence/files/*/*"))
    assert read_manifest(folder / str(name)).evidence is None


def names(count):
    return [
        BackupName(datetime(2026, 11, 25, hour, tzinfo=UTC), "0000000a") for hour in range(count)
    ]


def test_an_extra_backup_leaves_the_marker_and_trimming_to_the_regular_ones(played, store, folder):
    settings = BackupScheduleSettings.from_environment()
    regular, extra = names(2)
    back_up_log(settings, regular, None)
    store.delete(Names().backup)
    back_up_change(settings, extra, str(regular))
    assert verify_backup(folder / str(extra), played.house.policy).equal
    assert read_marker(folder / FILE).folder == str(regular)
    assert store.get(Names().backup) is None


def back_up_after(played, folder, earlier):
    """Make an extra backup whose last replayed one is the manual backup *earlier*; return its marker."""
    settings = BackupScheduleSettings.from_environment()
    regular, extra = names(2)
    shutil.copytree(earlier, folder / str(regular))
    (folder / ".work").mkdir(exist_ok=True)
    write_replayed(
        folder, describe_replay(str(regular), verify_backup(earlier, played.house.policy))
    )
    back_up_change(settings, extra, str(regular))
    return read_backup_marker(folder / str(extra))


def test_an_extra_backup_that_continues_a_replayed_one_is_not_replayed_but_restores(played, folder):
    marker = back_up_after(played, folder, played.during[0])
    assert marker.proof == "tree"
    assert marker.position > read_manifest(played.during[0]).log.position
    assert verify_backup(folder / marker.folder, played.house.policy).equal


@pytest.mark.parametrize(
    "change",
    [
        lambda base: {"end": replace(base.end, root="0" * 64)},
        lambda base: {"end": replace(base.end, position=10**6, sealed=10**6)},
        lambda _: {"unsealed": "0" * 64},
        lambda _: {"backup": "deleted"},
        lambda _: {"tiles": [ManifestFile(path="archive/tile/0/000", bytes=1, sha256="0" * 64)]},
    ],
    ids=["another history", "a shorter log", "other unsealed entries", "no backup", "another tile"],
)
def test_an_extra_backup_that_does_not_continue_the_replayed_one_is_replayed(folder, change):
    settings = BackupScheduleSettings.from_environment()
    regular, extra = names(2)
    back_up_log(settings, regular, None)
    base = read_replayed(folder)
    write_replayed(folder, base.model_copy(update=change(base)))
    back_up_change(settings, extra, str(regular))
    assert read_backup_marker(folder / str(extra)).proof == "whole"
    assert read_replayed(folder).backup == str(extra)


def test_an_extra_backup_with_a_forged_unsealed_entry_is_set_aside(played, folder, monkeypatch):
    last = next(entry for entry in reversed(played.house.box.entries()) if entry.jws)
    signature = last.jws.rpartition(b".")[2]
    forged = last.raw.replace(signature, signature[8:16] + signature[:8] + signature[16:])

    async def snapshot_with_forgery(log, sealed):
        snapshot = await take_snapshot(log, sealed)
        return snapshot.model_copy(update={"entries": [*snapshot.entries, forged]})

    settings = BackupScheduleSettings.from_environment()
    regular, extra = names(2)
    back_up_log(settings, regular, None)
    monkeypatch.setattr(create, "take_snapshot", snapshot_with_forgery)
    with pytest.raises(VERIFICATION_ERRORS):
        back_up_change(settings, extra, str(regular))
    assert BackupFolder(folder).names() == [regular]
    assert (folder / "unverified").is_dir()


@pytest.mark.parametrize("finder", ["nightly backup", "check"])
def test_shared_evidence_is_read_again_only_at_night_or_after_a_failed_check(folder, finder):
    def evidence(name):
        [path] = (folder / str(name)).glob("evidence/files/*/*")
        return path

    settings = BackupScheduleSettings.from_environment()
    regular, extra, last = names(3)
    back_up_log(settings, regular, None)
    intact = evidence(regular).read_bytes()
    evidence(regular).write_bytes(bytes(len(intact)))
    back_up_change(settings, extra, str(regular))
    assert evidence(extra).samefile(evidence(regular))
    if finder == "check":
        record_verification(folder / str(extra), "fails", last.made)
        back_up_change(settings, last, str(regular))
    else:
        back_up_log(settings, last, str(extra))
    assert evidence(last).read_bytes() == intact


def test_without_hard_links_an_extra_backup_leaves_room_for_the_nightly_one(
    played, folder, monkeypatch
):
    def refuse(*_):
        raise OSError(errno.EPERM, "Operation not permitted")

    def free_space(size):
        monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=size))

    monkeypatch.setattr(os, "link", refuse)
    settings = BackupScheduleSettings.from_environment()
    regular, extra = names(2)
    back_up_log(settings, regular, None)
    size = read_manifest(folder / str(regular)).total_bytes
    free_space(size + 1000)
    with pytest.raises(DiskSpaceError):
        back_up_change(settings, extra, str(regular))
    free_space(3 * size)
    back_up_change(settings, extra, str(regular))
    assert not verify_backup(folder / str(extra), played.house.policy).missing_evidence
