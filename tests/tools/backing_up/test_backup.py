"""A backup is made while everything runs, is there whole or not at all, and a changed byte in it is named."""

import fcntl
import json
import os
import shutil
import signal
import stat
import subprocess
import sys
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
import typer
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from typer.testing import CliRunner

from services.backups import create
from services.backups.atomic_folder import (
    AtomicFolderWriter,
    DiskSpaceError,
    TargetExistsError,
)
from services.backups.backup_marker import FILE as MARKER
from services.backups.checking import verify_backup
from services.backups.create import (
    BackupSources,
    NotArchivedYetError,
    check_folders_separate,
    create_backup,
)
from services.backups.evidence_copy import EVIDENCE
from services.backups.manifest import (
    MANIFEST,
    SUM,
    KeysManifest,
    check_files,
    checksum_file_content,
    read_keys_manifest,
    read_manifest,
    size_and_sha256,
)
from services.caretaker.health.assessment import PROCESSES
from services.common.installation.home_folder import RECORD
from services.door.evidence.store import SPOOL_FOLDER, FolderStore
from services.tools.monitoring.status import status
from services.tools.restoring.log_repairs.trim_log import count_backed_up_entries
from tests.support.clock import real_now
from tests.support.languages import assert_only
from tests.tools.backing_up.houses import Played, own_redis, restored
from thidua.log import Names
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import CHECKPOINT, TileFolder
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.embedded_redis import free_port
from thidua_server.service.stream_reader import new_client

pytestmark = pytest.mark.system

OWNER_ALONE = stat.S_IRUSR | stat.S_IWUSR


@pytest.fixture
def copied(played: Played, tmp_path: Path) -> Path:
    """A copy of the last backup to tamper with."""
    return shutil.copytree(played.last, tmp_path / "backup")


def files_in(folder: Path) -> list[str]:
    return sorted(one.relative_to(folder).as_posix() for one in folder.rglob("*") if one.is_file())


def test_every_backup_made_while_the_services_write_holds_and_is_a_beginning_of_the_log(
    played: Played,
) -> None:
    whole = [entry.raw for entry in played.house.box.entries()]
    positions = []
    for folder in played.during:
        checked = verify_backup(folder, played.house.policy)
        held = [raw for _, raw in checked.restoration.entries(0)]
        assert held == whole[: len(held)]
        assert checked.unlike == ()
        positions.append(len(held))
    assert len(set(positions)) > 2, "nothing was written meanwhile"
    assert positions == sorted(positions)


async def test_a_log_that_is_not_sealed_yet_is_backed_up_once_it_has_a_checkpoint(
    played: Played, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    system = played.house.box.system
    sealed = shutil.copytree(system.folder / "archive", tmp_path / "sealed")
    client, waited = new_client(system.redis_url), []

    def seal(archive: Path) -> None:
        waited.append(archive)
        sealed.rename(archive)

    sources = BackupSources(RedisLog(client, Names()), tmp_path / "archive", played.house.policy)
    await create_backup(sources, tmp_path / "new", real_now(), seal)
    assert waited == [sources.archive]
    verify_backup(tmp_path / "new", played.house.policy)
    monkeypatch.setattr(create, "SEAL_SECONDS", 0)
    never = replace(sources, archive=tmp_path / "never")
    with pytest.raises(NotArchivedYetError, match="never"):
        await create_backup(never, tmp_path / "none", real_now())
    assert not (tmp_path / "none").exists()
    await client.aclose()


def test_a_backup_holds_the_whole_log_the_evidence_and_the_figures_and_says_so(
    played: Played,
) -> None:
    checked = verify_backup(played.last, played.house.policy)
    whole = [entry.raw for entry in played.house.box.entries()]
    assert [raw for _, raw in checked.restoration.entries(0)] == whole
    manifest = checked.manifest
    assert (manifest.log.position, manifest.evidence, manifest.waiting) == (len(whole), 1, 0)
    assert manifest.figures is not None
    assert manifest.figures.position == len(whole)
    assert set(checked.equal) == manifest.figures.fingerprints.keys()
    files = TileFolder(played.last / "archive", manifest.log.sealed)
    assert files.root().hex() == manifest.log.root
    assert (
        count_backed_up_entries(played.last, files, played.house.policy) == manifest.log.sealed
    ), "trim takes it"


async def test_a_backup_leaves_word_in_redis_of_what_may_be_trimmed(played: Played) -> None:
    client = new_client(played.house.box.system.redis_url)
    told = await RedisLog(client, Names()).backed_up()
    await client.aclose()
    assert told == (played.last / "archive" / CHECKPOINT).read_text(encoding="utf-8")


def test_only_its_owner_reads_a_backup_and_no_key_lies_in_it(played: Played) -> None:
    keys = {path.read_bytes() for path in (played.house.home / "keys").glob("*.pem")}
    for folder in (played.last, played.keys):
        for path in (one for one in folder.rglob("*") if one.is_file()):
            assert stat.S_IMODE(path.stat().st_mode) == OWNER_ALONE, path
        assert stat.S_IMODE(folder.stat().st_mode) == stat.S_IRWXU
    held = [path.read_bytes() for path in played.last.rglob("*") if path.is_file()]
    assert not keys.intersection(held)
    assert not any(b"PRIVATE KEY" in content for content in held)
    manifest = read_keys_manifest(played.keys)
    check_files(played.keys, manifest.files)
    held_keys = {one.path for one in manifest.files if one.path != RECORD}
    assert {(played.keys / path).read_bytes() for path in held_keys} == keys
    assert (played.keys / RECORD).exists(), "what a backup is held to comes on another way"


def test_an_existing_target_is_refused_and_nothing_in_it_is_touched(
    played: Played, tmp_path: Path
) -> None:
    there = tmp_path / "there"
    there.mkdir()
    done = played.house.backup(there)
    assert (done.exit_code, list(there.iterdir())) == (1, [])
    assert "exists already" in done.output
    done = played.house.backup(
        played.last, "--plain-keys", "--same-disk", "--keys", str(tmp_path / "keys")
    )
    assert (done.exit_code, (tmp_path / "keys").exists()) == (1, False)
    done = played.house.backup(tmp_path / "new", "--keys", str(there))
    assert (done.exit_code, (tmp_path / "new").exists()) == (1, False)
    check_files(played.last, read_manifest(played.last).files)


def test_keys_are_never_written_into_the_backup_nor_the_backup_among_them(
    played: Played, tmp_path: Path
) -> None:
    for keys in (tmp_path / "new" / "keys", tmp_path / "new"):
        done = played.house.backup(
            tmp_path / "new", "--plain-keys", "--same-disk", "--keys", str(keys)
        )
        assert (done.exit_code, "outside the backup" in done.output) == (1, True)
    assert not (tmp_path / "new").exists()
    check_folders_separate(tmp_path / "one", tmp_path / "other")


@pytest.mark.parametrize(
    "secret",
    [
        "DB=postgresql://reporting:0123456789abcdef@postgres/thidua\n",
        "-----BEGIN PRIVATE KEY-----\nMC4CAQ\n-----END PRIVATE KEY-----\n",
    ],
)
def test_settings_that_hold_a_secret_are_refused_by_name(
    played: Played, tmp_path: Path, secret: str
) -> None:
    settings_file = tmp_path / "site.env"
    settings_file.write_text(secret, encoding="utf-8")
    done = played.house.backup(tmp_path / "new", "--configuration", str(settings_file))
    assert (done.exit_code, "site.env" in done.output) == (1, True)
    assert not (tmp_path / "new").exists()


def test_a_file_of_evidence_that_rotted_in_the_store_is_left_out_and_named_by_the_check(
    played: Played, tmp_path: Path
) -> None:
    store = shutil.copytree(played.house.box.system.folder / EVIDENCE, tmp_path / "store")
    [file] = [path for path in (store / "files").rglob("*") if path.is_file()]
    file.write_bytes(b"rot")
    done = played.house.backup(tmp_path / "new", "--evidence", str(store))
    assert (done.exit_code, file.name in done.output) == (0, True)
    found = played.house.check(tmp_path / "new")
    assert (found.exit_code, file.name in found.output) == (4, True)


async def test_files_that_are_deleted_during_a_backup_neither_abort_nor_spoil_it(
    played: Played, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    system = played.house.box.system
    store = FolderStore(shutil.copytree(system.folder / EVIDENCE, tmp_path / "store"))
    [announced] = store.usage_records()

    def upload(content: bytes):
        use = replace(announced, sha256=sha256(content).hexdigest())
        (tmp_path / "upload").write_bytes(content)
        store.put(use.sha256, tmp_path / "upload")
        store.record_usage(use)
        return use

    def delete_unless_paused(use) -> None:
        descriptor = os.open(store.folder / SPOOL_FOLDER, os.O_RDONLY)
        with suppress(BlockingIOError):
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            store.delete(use)
        os.close(descriptor)

    before_copy, after_copy, late = upload(b"listed"), upload(b"copied"), []
    copy, take_snapshot = AtomicFolderWriter.copy, create.take_snapshot

    def copy_during_deletions(draft: AtomicFolderWriter, source: Path, relative: str) -> str:
        if source.name == before_copy.sha256:
            delete_unless_paused(before_copy)
        digest = copy(draft, source, relative)
        if source.name == after_copy.sha256:
            delete_unless_paused(after_copy)
            late.append(upload(b"uploaded during the backup"))
        return digest

    async def snapshot_then_delete(*arguments):
        snapshot = await take_snapshot(*arguments)
        delete_unless_paused(announced)
        return snapshot

    monkeypatch.setattr(AtomicFolderWriter, "copy", copy_during_deletions)
    monkeypatch.setattr(create, "take_snapshot", snapshot_then_delete)
    client, policy = new_client(system.redis_url), played.house.policy
    log = RedisLog(client, Names())
    sources = BackupSources(log, system.folder / "archive", policy, evidence=store.folder)
    await create_backup(sources, tmp_path / "new", real_now())
    await client.aclose()
    assert verify_backup(tmp_path / "new", policy).manifest.evidence == 2
    backed_up = tmp_path / "new" / EVIDENCE
    assert set(FolderStore(backed_up).usage_records()) == {announced, *late}
    assert files_in(backed_up / "files") == files_in(store.folder / "files")


def test_a_disk_with_too_little_room_is_named_before_anything_is_written(tmp_path: Path) -> None:
    free = shutil.disk_usage(tmp_path).free
    with (
        pytest.raises(DiskSpaceError, match=str(tmp_path / "new")),
        AtomicFolderWriter(tmp_path / "new") as draft,
    ):
        draft.check_space(free)
    assert list(tmp_path.iterdir()) == []


@given(st.data())
@settings(
    max_examples=30,
    suppress_health_check=[HealthCheck.function_scoped_fixture],
)
def test_a_changed_byte_anywhere_in_a_backup_is_refused_by_the_files_name(
    copied: Path, data: st.DataObject
) -> None:
    name = data.draw(st.sampled_from(files_in(copied)), label="file")
    path = copied / name
    whole = path.read_bytes()
    at = data.draw(st.integers(0, len(whole) - 1), label="byte")
    bit = data.draw(st.integers(0, 7), label="bit")
    changed = bytearray(whole)
    changed[at] ^= 1 << bit
    path.write_bytes(changed)
    try:
        with pytest.raises(ArchiveFaultError, match=name.removesuffix(".sha256")):
            check_files(copied, read_manifest(copied).files)
    finally:
        path.write_bytes(whole)


def test_a_file_that_is_missing_added_or_a_link_is_refused_by_name(copied: Path) -> None:
    files = read_manifest(copied).files
    (copied / "archive" / "them").write_text("x", encoding="utf-8")
    with pytest.raises(ArchiveFaultError, match="archive/them"):
        check_files(copied, files)
    (copied / "archive" / "them").unlink()
    (copied / "redis.json").rename(copied.parent / "away")
    with pytest.raises(ArchiveFaultError, match=r"redis\.json"):
        check_files(copied, files)
    (copied / "redis.json").symlink_to(copied.parent / "away")
    with pytest.raises(ArchiveFaultError, match=r"redis\.json"):
        check_files(copied, files)
    (copied / MANIFEST).unlink()
    with pytest.raises(ArchiveUnreadableError, match=MANIFEST):
        read_manifest(copied)


def rewritten(folder: Path, name: str, content: bytes) -> None:
    """What a cheat does who can count: the file, its line in the manifest, and the manifest's sum."""
    (folder / name).write_bytes(content)
    manifest = json.loads((folder / MANIFEST).read_bytes())
    size, sha256 = size_and_sha256(folder / name)
    for one in manifest["files"]:
        if one["path"] == name:
            one.update(bytes=size, sha256=sha256)
    raw = json.dumps(manifest).encode()
    (folder / MANIFEST).write_bytes(raw)
    (folder / SUM).write_text(checksum_file_content(raw), encoding="ascii")


def without_an_entry(told: dict[str, Any]) -> None:
    told["entries"].append(told["entries"][-1] if told["entries"] else "e30=")


def with_words(told: dict[str, Any]) -> None:
    told["clock"]["units"] = "tomorrow"


@pytest.mark.parametrize("change", [without_an_entry, with_words])
def test_what_is_rewritten_with_its_hashes_is_still_held_to_the_log(
    played: Played, copied: Path, change: Any
) -> None:
    told = json.loads((copied / "redis.json").read_bytes())
    change(told)
    rewritten(copied, "redis.json", json.dumps(told).encode())
    done = played.house.check(copied)
    assert (done.exit_code, "redis.json" in done.output) == (4, True), done.output


def test_figures_that_do_not_follow_from_the_log_are_named(played: Played, copied: Path) -> None:
    manifest = json.loads((copied / MANIFEST).read_bytes())
    manifest["figures"]["fingerprints"]["pledges"] = "0" * 64
    (copied / MANIFEST).write_text(json.dumps(manifest), encoding="utf-8")
    rewritten(copied, "redis.json", (copied / "redis.json").read_bytes())
    done = played.house.check(copied)
    assert (done.exit_code, "read model pledges" in done.output) == (4, True), done.output


PAUSED = """
import os, sys, time
from services.backups.atomic_folder import AtomicFolderWriter
whole = AtomicFolderWriter.finish
def paused(self, manifest):
    print("writing", flush=True)
    while True:
        time.sleep(1)
AtomicFolderWriter.finish = paused
sys.argv = sys.argv[1:]
from thidua.cli.app import main
main()
"""


def test_a_backup_killed_in_the_midst_leaves_none_and_the_next_one_is_whole(
    played: Played, tmp_path: Path
) -> None:
    target = tmp_path / "night"
    words = played.house.words(target)
    process = subprocess.Popen(
        [sys.executable, "-c", PAUSED, "thidua", "backup", *words],
        stdout=subprocess.PIPE,
        cwd=Path(__file__).parents[3],
    )
    assert process.stdout is not None
    assert process.stdout.readline() == b"writing\n"
    assert not target.exists()
    with pytest.raises(Exception, match="being written"), AtomicFolderWriter(target):
        pass
    os.kill(process.pid, signal.SIGKILL)
    process.wait()
    process.stdout.close()
    assert not target.exists()
    assert [path.name for path in tmp_path.iterdir()] == [".night.part"]
    assert played.house.backup(target).exit_code == 0
    assert sorted(path.name for path in tmp_path.iterdir()) == [MARKER, "night"]
    verify_backup(target, played.house.policy)


def test_a_target_that_appears_while_the_backup_is_written_is_not_replaced(tmp_path: Path) -> None:
    manifest = KeysManifest(origin="sandbox/test", made="2026-01-01T00:00:00Z", files=[])
    with AtomicFolderWriter(tmp_path / "new") as draft:
        (tmp_path / "new").mkdir()
        with pytest.raises(TargetExistsError):
            draft.finish(manifest)
    assert [path.name for path in tmp_path.iterdir()] == ["new"]


def test_the_last_backup_and_what_was_proven_of_it_stand_on_the_operators_screen(
    played: Played, tmp_path: Path
) -> None:
    target = tmp_path / "night"
    assert played.house.backup(target).exit_code == 0
    screen = typer.Typer()
    screen.command()(status)
    nowhere = [f"--at={name}=http://127.0.0.1:{free_port()}" for name in PROCESSES]
    asked = [*nowhere, "--json", f"--backup-marker={tmp_path / MARKER}"]

    def told() -> dict[str, Any]:
        found: dict[str, Any] = json.loads(CliRunner().invoke(screen, asked).stdout)
        return found

    position = len(played.house.box.entries())
    made = told()["backup"]
    assert (made["folder"], made["position"], made["proof"]) == ("night", position, "tree")
    assert played.house.check(target).exit_code == 0
    assert told()["backup"]["proof"] == "whole"
    (target / "redis.json").write_bytes(b"{}")
    assert played.house.check(target).exit_code == 4
    assert told()["backup"]["proof"] == "fails"
    assert any("failed verification" in need for need in told()["needs"])


def test_a_machine_reads_a_backup_as_one_object(played: Played, tmp_path: Path) -> None:
    done = played.house.backup(tmp_path / "new", "--json")
    told = json.loads(done.stdout)
    assert told["log"]["position"] == len(played.house.box.entries())
    found = json.loads(played.house.check(tmp_path / "new", "--json").stdout)
    assert found["holds"] is True


@pytest.mark.parametrize("language", ["vi", "en"])
def test_backup_and_restore_answer_and_refuse_in_the_chosen_language(
    played: Played, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, language: str
) -> None:
    monkeypatch.setenv("THIDUA_LANGUAGE", language)
    folder = tmp_path / "backup"
    keys = ("--keys", str(tmp_path / "keys"))
    results = [
        played.house.backup(folder, "--plain-keys", "--same-disk", *keys),
        played.house.backup(folder),
    ]
    assert "khóa: cất riêng / keys: kept apart" in read_manifest(folder).absent
    (tmp_path / "new").mkdir()
    with own_redis() as redis:
        results.append(restored(folder, tmp_path / "new", redis.url, "--no-verify", *keys))
    (folder / "extra").touch()
    results.append(played.house.check(folder))
    assert [told.exit_code for told in results] == [0, 1, 0, 4], [told.output for told in results]
    for told in results:
        assert_only(language, told.output)


def test_without_a_passphrase_the_backup_is_made_and_the_command_fails(played, tmp_path):
    done = played.house.backup(tmp_path / "new", "--same-disk", "--keys", str(tmp_path / "keys"))

    assert (done.exit_code, "THIDUA_KEYS_PASSPHRASE_FILE" in done.output) == (1, True)
    assert not (tmp_path / "keys").exists()
    assert played.house.check(tmp_path / "new").exit_code == 0
