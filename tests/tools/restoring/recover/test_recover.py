"""``thidua recover`` on the backups and keys that a real ``thidua serve`` has left."""

import json
import os
import random
import shlex
import shutil
import subprocess
import sys
import threading
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from services.archive.store import SealedLog
from services.backups.bucket_copy import BackupBucket
from services.backups.manifest import checksum_file_content, read_manifest
from services.backups.retention import BackupName
from services.common.access.mode import read_mode
from services.common.installation.founding_record import GenesisRecord
from services.tools.backing_up.backup_trust import trust_commit_point
from services.tools.restoring.recover.choice import NoIntactBackupError, choose_backup
from services.tools.restoring.recover.keys_copy import KeysCopy
from services.tools.restoring.recover.sources import FolderSource
from tests.bench.baseline import Baseline
from tests.bench.serving import prepare_data_folder, serving
from tests.bench.starting import THIDUA
from tests.support.clock import real_now
from tests.support.killed import KILLED_AT
from tests.support.paths import THREE
from tests.support.waiting import wait_until
from tests.tools.running.keys import register_key
from tests.tools.running.recovery import record_new_unit, root_publisher
from tests.tools.running.running import (
    AUTHORITY,
    IDENTITY,
    ORIGIN,
    Served,
    entry,
    succeeded,
    thidua,
)
from thidua.cli.witness import witness_server
from thidua.contracts.units import LogRestored
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import COSIGNATURE, NoteSigner
from thidua.tlog.policy import write_policy
from thidua.tlog.witness import Witness, write_request
from thidua_server.service.bucket import Bucket, BucketAddress

pytestmark = pytest.mark.system

PASSPHRASE = "ruộng bậc thang mùa nước đổ ải"
# A clock that was far ahead has given the shortest backup the latest name.
FUTURE, OLDER, NEWEST = (
    f"{day}T190000Z-5c1e9a07" for day in ("2999-01-04", "2020-11-23", "2020-11-24")
)
CLERK = f"{AUTHORITY}/van-thu"
TLS = "THIDUA_TLS_CERTIFICATE=chain.pem\n"


def rewrite_manifest(backup, change):
    document = json.loads((backup / "manifest.json").read_bytes())
    change(document)
    raw = json.dumps(document).encode()
    (backup / "manifest.json").write_bytes(raw)
    (backup / "manifest.sha256").write_text(checksum_file_content(raw))


@pytest.fixture(scope="module")
def lost(tmp_path_factory):
    """Provide what is left of a machine: three backups of growing length, the vault's, and two copies of the keys."""
    folder = tmp_path_factory.mktemp("lost")
    ends = {}
    with Served(folder) as served:
        served.data.mkdir()
        (served.data / "settings.env").write_text("THIDUA_BACKUP_HOURS=0\n")
        served.start(*IDENTITY, "--access", "public")
        authority = root_publisher(served)
        for name in (FUTURE, OLDER, NEWEST):
            record_new_unit(served.url, authority)
            if name == NEWEST:
                register_key(served, authority, authority.source, CLERK)
            ends[name] = record_new_unit(served.url, authority)
            served.wait_until_verifiable(ends[name])
            succeeded(served.admin("backup", folder / "nas" / name))
        last = entry(served.url, ends[NEWEST])
        succeeded(served.admin("vault", "backup", folder / "vault"))
        succeeded(
            served.admin("backups", "copy-keys", "--plain-keys", "--same-disk", folder / "plain")
        )
        copy = (
            "admin",
            "--data",
            served.data,
            "backups",
            "copy-keys",
            "--same-disk",
            folder / "encrypted",
        )
        succeeded(thidua(*copy, "--encrypt", typed=f"{PASSPHRASE}\n" * 2))
    ahead = {"made": "2999-01-04T19:00:00.000Z"}
    rewrite_manifest(folder / "nas" / FUTURE, lambda document: document.update(ahead))
    return SimpleNamespace(folder=folder, ends=ends, last=last, authority=authority)


@pytest.fixture
def new(lost, tmp_path):
    """Provide an empty machine, with its own copies of what is left."""
    for name in ("nas", "vault"):
        shutil.copytree(lost.folder / name, tmp_path / name)
    for name in ("plain", "encrypted"):
        shutil.copytree(lost.folder / name, tmp_path / "usb" / name)
    (tmp_path / "scratch").mkdir()
    with Served(tmp_path) as served:
        served.nas = tmp_path / "nas"
        served.keys = tmp_path / "usb" / "plain"
        yield served


def recover(machine, *arguments, typed="", keys=None, **environment):
    """Run the command for an office that has no receipts. ``test_receipts.py`` has those that wait for them."""
    return thidua(
        *("recover", keys or machine.keys, *arguments, "--data", machine.data),
        "--without-receipts",
        typed=typed,
        THIDUA_LANGUAGE="en",
        TMPDIR=str(machine.folder / "scratch"),
        **environment,
    )


def add_secret(machine, name, text):
    """Make the copy of the keys one that has a further secret."""
    (machine.keys / name).write_text(text)
    for path in machine.keys.glob("manifest.*"):
        path.unlink()


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def objects(url):
    with closing(Bucket(BucketAddress.parse(url, "URL"))) as bucket:
        return {name: bucket.read(name) for name in bucket.names("")}


def upload(machine, url):
    with closing(BackupBucket(BucketAddress.parse(url, "URL"))) as bucket:
        for name in (FUTURE, OLDER, NEWEST):
            bucket.upload(machine.nas / name, BackupName.parse(name))
    add_secret(machine, "backup_bucket_url", url)


def restored_end(machine):
    return SealedLog(machine.data / "archive").position


def unpacked_keys(lost):
    root = (lost.folder / "plain" / "founding" / "keys" / "root.pem").read_bytes()
    found = []
    for path in Path("/dev/shm").glob("thidua-keys-*/founding/keys/root.pem"):
        found += [path] if path.read_bytes() == root else []
    return found


def test_an_encrypted_copy_and_a_folder_give_a_working_site_without_the_root_key(lost, new):
    keys = new.keys.with_name("encrypted")
    (keys.parent / "thidua.env").write_text("THIDUA_BACKUP_HOURS=0\nTHIDUA_BACKUP_DIR=/mnt/nas\n")
    added = (
        ".DS_Store",
        "archive/Thumbs.db",
        "archive/tile/@eaDir/0@SynoEAStream",
        "evidence/files/._ab",
    )
    for path in (keys / "desktop.ini", *(new.nas / NEWEST / name for name in added)):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("added")
    options = (new.nas, "--vault", new.folder / "vault")

    wrong = recover(new, *options, keys=keys, typed=f"{PASSPHRASE}!\ny\n")
    (empty := new.folder / "no-vault").mkdir()
    no_vault = recover(new, new.nas, "--vault", empty)
    assert (no_vault.returncode, "has no backup of the vault" in no_vault.stderr) == (1, True)
    declined = recover(new, *options, keys=keys, typed=f"{PASSPHRASE}\n\n")
    assert (wrong.returncode, "wrong passphrase" in wrong.stderr) == (1, True)
    assert (declined.returncode, new.data.exists()) == (1, False)
    output = succeeded(recover(new, *options, keys=keys, typed=f"{PASSPHRASE}\ny\ny\n"))

    plan, _, steps = output.partition("WHAT REMAINS TO DO")
    for fact in (ORIGIN, NEWEST, "THIDUA_BACKUP_DIR=/mnt/nas", "must stay stopped"):
        assert fact in plan
    for step in (
        "thidua serve --data",
        "revocation",
        "outbox flush",
        "confirm-folder",
        "stolen",
        "--access public",
    ):
        assert step in steps
    assert "Record the restore" not in steps
    # The backup and the copy of the keys say "public", but the log may have been closed since.
    assert read_mode(new.data / "secrets" / "founding") == "members"
    assert b"added" not in contents(new.data).values()
    assert not [*new.data.rglob("root*.pem"), *unpacked_keys(lost), *new.data.rglob("unfinished*")]
    assert not any((new.folder / "scratch").iterdir())
    before = contents(new.data / "archive")
    assert "already has a log" in recover(new, new.nas, "--yes").stderr
    assert contents(new.data / "archive") == before

    end = lost.ends[NEWEST]
    assert read_manifest(new.nas / NEWEST).log.position == end
    (new.data / "settings.env").write_text("THIDUA_BACKUP_HOURS=0\n")
    new.start("--access", "public")
    assert entry(new.url, end) == lost.last
    announced = recorded_event(read_entry(end + 1, entry(new.url, end + 1))).data
    assert (type(announced), announced.position) == (LogRestored, end)
    assert record_new_unit(new.url, lost.authority) == end + 2


@pytest.mark.parametrize(
    "damage",
    [pytest.param("archive/checkpoint", marks=pytest.mark.extended), "configuration/policy.txt"],
)
def test_a_damaged_newest_backup_gives_up_its_entries_only_with_consent(lost, new, damage):
    (new.nas / NEWEST / damage).write_text("damaged")
    given_up = f"entries {lost.ends[OLDER] + 1}–{lost.ends[NEWEST]}"

    stopped = recover(new, new.nas, typed="y\n")
    assert (stopped.returncode, given_up in stopped.stdout, new.data.exists()) == (4, True, False)

    named = succeeded(recover(new, *shlex.split(stopped.stderr.splitlines()[-1]), "--yes"))
    assert (restored_end(new), given_up in named) == (lost.ends[OLDER], True)
    assert (f"{NEWEST}: DAMAGED" in named, f"{NEWEST}: to entry" in named) == (True, False)


def test_a_recovery_that_leaves_the_authority_no_key_says_so_before_consent_and_names_the_step(
    lost, new
):
    assert "log invite" not in recover(new, new.nas, typed="n\n").stdout
    next((new.nas / NEWEST / "archive" / "tile" / "0").rglob("*.p/*")).write_text("damaged")

    done = recover(new, new.nas / OLDER, "--without-root-key", "--yes")

    plan, _, steps = succeeded(done).partition("WHAT REMAINS TO DO")
    for fact in (
        "no key of a person at the authority",
        "log invite",
        f"registered these keys: {CLERK}.",
    ):
        assert fact in plan.partition("RESTORED")[0]
    assert "records the restore itself" not in plan
    assert "restore that one" not in done.stderr
    order = (f"log invite --root-key {new.keys}", "Record the restore", "KEY_UNKNOWN", CLERK)
    assert sorted(order, key=steps.index) == list(order)
    (new.data / "settings.env").write_text("THIDUA_BACKUP_HOURS=0\n")
    new.start("--access", "public")
    wait_until(lambda: f"{new.data} log invite" in new.admin("status").stdout, "the advice")
    key = register_key(new, lost.authority, lost.authority.source, CLERK)
    wait_until(
        lambda: "log invite" not in (status := new.admin("status").stdout) and key.kid in status,
        "its end",
    )


def test_what_the_machines_own_log_has_given_up_stops_no_recovery(lost, new):
    succeeded(recover(new, new.nas / FUTURE, "--yes"))
    (new.data / "settings.env").write_text("THIDUA_BACKUP_HOURS=0\n")
    new.start("--access", "public")
    new.wait_until_verifiable(position := record_new_unit(new.url, lost.authority))
    new.kill_all()
    shutil.rmtree(new.data / "redis")
    (new.data / "settings.env").write_text(f"THIDUA_BACKUP_DIR={new.nas}\n")
    for path in (new.nas / NEWEST / "archive" / "tile" / "entries").rglob("*.p/*"):
        path.write_text("damaged")

    plan = recover(new, typed="n\n")
    assert (plan.returncode, "gives up" in plan.stdout) == (1, False)
    assert "an earlier restore gave up its history" in plan.stdout

    for name in (FUTURE, OLDER):
        shutil.rmtree(new.nas / name)
    assert f"kept, to entry {position}" in succeeded(recover(new, "--yes"))


def test_the_plan_for_a_named_backup_says_what_the_backups_beside_it_have_more(lost, new):
    def plan(name):
        return recover(new, new.nas / name, typed="n\n").stdout

    assert "gives up" not in plan(NEWEST)
    (new.nas / OLDER / "manifest.json").write_text("")
    shortest = plan(FUTURE)
    assert f"gives up: entries {lost.ends[FUTURE] + 1}–{lost.ends[NEWEST]}; any" in shortest
    assert (f"{OLDER}: DAMAGED" in shortest, f"{NEWEST}: to entry" in shortest) == (True, True)


def test_a_recovery_says_that_it_leaves_no_root_key_on_the_machine(new):
    steps = succeeded(recover(new, new.nas, "--yes")).partition("WHAT REMAINS TO DO")[2]
    assert steps.count("has no root key") == 1


def test_read_models_that_are_ahead_are_named_as_a_loss_and_keep_no_restored_log_from_starting(
    lost, new
):
    succeeded(recover(new, new.nas, "--yes"))
    new.start("--access", "public")
    record_new_unit(new.url, lost.authority)
    entry(new.url, position := record_new_unit(new.url, lost.authority))
    new.kill_all()
    for folder in ("redis", "archive", "backups"):
        shutil.rmtree(new.data / folder, ignore_errors=True)

    plan = recover(new, new.nas, typed="n\n").stdout
    assert f"gives up: entries {lost.ends[NEWEST] + 1}–{position}\n" in plan

    copy = new.nas / NEWEST / "archive"
    root_key = ("--root-key", new.keys)
    restore = ("log", "restore", copy, "--reason", "Mất ổ đĩa", *root_key)
    refused = new.admin(*restore)
    assert (refused.returncode, "use the command recover first" in refused.stderr) == (1, True)
    succeeded(new.admin(*restore, "--without-receipts"))
    new.start("--access", "public")
    assert record_new_unit(new.url, lost.authority) == lost.ends[NEWEST] + 2


@pytest.mark.parametrize("parts", [("secrets",), ("redis",), ("archive",), ("redis", "archive")])
def test_the_status_of_a_machine_with_a_loss_names_recover(lost, new, parts):
    shutil.copytree(lost.folder / "data", new.data)
    for part in parts:
        shutil.rmtree(new.data / part)

    status = new.admin("status")

    assert (status.returncode, f"{new.data} recover" in status.stdout) == (1, True)


def test_the_bucket_that_the_copy_names_is_used_with_the_given_settings(lost, new, bucket_url):
    upload(new, bucket_url)
    settings = new.folder / "other.env"
    settings.write_text(f"THIDUA_ACCESS=public\n{TLS}")

    output = succeeded(recover(new, "--settings", settings, "--without-root-key", "--yes"))

    assert restored_end(new) == lost.ends[NEWEST]
    assert (new.data / "settings.env").read_text() == settings.read_text()
    assert "Record the restore" in output
    assert TLS in output
    assert "THIDUA_ACCESS=public" not in output


@pytest.mark.extended
def test_a_rehearsal_changes_nothing_whatever_is_configured(lost, new, bucket_url, tmp_path):
    upload(new, bucket_url)
    policy = GenesisRecord.read(new.keys / "founding").policy()
    signer = NoteSigner("lca.example.vn/w", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
    witness = Witness(signer, {ORIGIN: policy.log}, tmp_path / "witness")
    archive = SealedLog(new.nas / OLDER)
    request = write_request(archive.tile_folder(), archive.checkpoint(), 0)
    assert witness.add_checkpoint(request, now=1).status == 200
    with witness_server(witness, "127.0.0.1", 0) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        urls = {"LCA": f"http://127.0.0.1:{server.server_address[1]}"}
        named = replace(policy, witnesses={"LCA": signer.public}, urls=urls)
        add_secret(new, "witnesses", write_policy(named))
        before = contents(tmp_path), objects(bucket_url)
        shell = {
            "THIDUA_ARCHIVE_DIR": str(tmp_path / "live"),
            "THIDUA_REDIS_URL": "redis://live.invalid",
        }

        newest = succeeded(recover(new, "--rehearse", "--vault", tmp_path / "vault", **shell))
        shortest = succeeded(recover(new, FUTURE, "--rehearse", **shell))
        assert (contents(tmp_path), objects(bucket_url)) == before
        real = recover(new, FUTURE, "--yes")
        server.shutdown()

    assert (NEWEST in newest, "equal" in newest, "LCA" in newest.partition("TEST")[2]) == (
        True,
        True,
        False,
    )
    assert "have seen more: LCA" in shortest
    assert "in the future" in shortest
    assert (real.returncode, "positions lost" in real.stderr) == (1, True)


@pytest.mark.parametrize(
    "step",
    [
        pytest.param(
            "services.tools.restoring.recover.steps:run_restore", marks=pytest.mark.extended
        ),
        "services.tools.restoring.steps.backup_restore:restore_pending_events",
        pytest.param(
            "services.tools.restoring.recover.steps:restore_vault", marks=pytest.mark.extended
        ),
    ],
)
def test_a_recovery_that_is_killed_finishes_when_it_is_run_again(lost, new, step):
    keys = new.keys.with_name("encrypted")
    (keys.parent / "thidua.env").write_text(TLS)
    options = (new.nas, "--vault", new.folder / "vault", "--yes")
    killed = subprocess.run(
        [sys.executable, "-c", KILLED_AT, step, "recover", keys, *options, "--data", new.data],
        input=f"{PASSPHRASE}\n".encode(),
        env=os.environ | {"TMPDIR": str(new.folder / "scratch")},
        start_new_session=True,
        check=False,
    )
    assert killed.returncode == -9
    assert not any(new.data.rglob("root*.pem"))
    status = new.admin("status").stdout
    assert "The recovery is unfinished" in status
    assert f" recover {keys} {new.nas} --vault {new.folder / 'vault'}\n" in status

    assert "outbox flush" in succeeded(recover(new, *options, keys=keys, typed=f"{PASSPHRASE}\n"))

    assert not [
        *unpacked_keys(lost),
        *new.folder.glob("scratch/thidua-*"),
        *new.data.rglob("unfinished*"),
    ]
    (new.data / "settings.env").write_text("THIDUA_BACKUP_HOURS=0\n")
    new.start("--access", "public")
    assert record_new_unit(new.url, lost.authority) == lost.ends[NEWEST] + 2


@pytest.mark.extended
def test_a_system_that_went_on_after_an_unfinished_restore_is_not_overwritten(lost, new):
    succeeded(recover(new, new.nas, "--yes"))
    mark = new.data / "archive" / "unfinished-restore.json"
    new.start("--access", "public")
    position = record_new_unit(new.url, lost.authority)
    new.wait_until_verifiable(position)
    new.kill_all()
    # Release 0.13.0 started beside this mark.
    mark.write_text(json.dumps({"position": lost.ends[NEWEST] + 1}))

    again = new.admin(
        "restore", new.nas / NEWEST, "--without-receipts", "--reason", "Chạy lại nhầm"
    )

    assert (again.returncode, "is not empty" in again.stderr) == (1, True)
    new.start("--access", "public")
    assert record_new_unit(new.url, lost.authority) == position + 1


@pytest.mark.extended
def test_the_history_that_records_a_restore_wins_over_a_longer_one_and_two_such_stop(lost, new):
    def restore_and_back_up(name):
        with Served(new.folder, name) as machine:
            machine.keys = new.keys
            succeeded(recover(machine, new.nas / FUTURE, "--yes"))
            succeeded(machine.admin("backup", new.nas / name))

    restore_and_back_up("second")
    assert read_manifest(new.nas / "second").log.position < lost.ends[NEWEST]
    plan = recover(new, new.nas, typed="n\n").stdout
    assert f" {new.nas / 'second'}\n" in plan
    assert f"{NEWEST}: to entry {lost.ends[NEWEST]}" in plan

    restore_and_back_up("third")
    unclear = recover(new, new.nas, "--yes")
    assert (unclear.returncode, new.data.exists()) == (1, False)
    assert all(f"{name}: to entry" in unclear.stderr for name in ("second", "third", NEWEST))


@pytest.fixture(scope="module")
def pool(lost, tmp_path_factory):
    """Provide backups of two histories, from the least to the most current, each with the backups that it contains."""
    folder = tmp_path_factory.mktemp("pool")
    shutil.copytree(lost.folder / "nas", folder, dirs_exist_ok=True)
    for name, source in (("restored", FUTURE), ("restored-again", "restored")):
        with Served(tmp_path_factory.mktemp("machine")) as machine:
            machine.keys = lost.folder / "plain"
            (machine.folder / "scratch").mkdir()
            succeeded(recover(machine, folder / source, "--yes"))
            succeeded(machine.admin("backup", folder / name))
    contained = {
        FUTURE: {FUTURE},
        OLDER: {FUTURE, OLDER},
        NEWEST: {FUTURE, OLDER, NEWEST},
        "restored": {FUTURE, "restored"},
        "restored-again": {FUTURE, "restored", "restored-again"},
    }
    return SimpleNamespace(folder=folder, contained=contained)


def choose(lost, nas, scratch):
    keys = KeysCopy(lost.folder / "plain")
    trust = trust_commit_point(keys.policy, keys.home, None)
    return choose_backup(FolderSource(nas), nas, keys, trust, scratch, real_now())


def test_a_damaged_backup_is_no_loss_only_if_a_recorded_restore_gave_it_up(lost, pool, tmp_path):
    nas = tmp_path / "nas"
    for name in (NEWEST, "restored", "restored-again"):
        shutil.copytree(pool.folder / name, nas / name)

    for name, expected in ((NEWEST, []), ("restored-again", [str(nas / "restored-again")])):
        for path in (path for path in (nas / name).rglob("*") if path.is_file()):
            content = path.read_bytes()
            path.write_bytes(content[:-2] + b"?" + content[-1:])
            damaged = [one.name for one in choose(lost, nas, tmp_path).damaged]
            assert damaged == expected, path
            path.write_bytes(content)


def test_a_backup_with_unreadable_entries_that_is_newer_than_the_restore_may_record_another(
    lost, pool, tmp_path
):
    nas = tmp_path / "nas"
    for name in (NEWEST, "restored"):
        shutil.copytree(pool.folder / name, nas / name)
    shutil.rmtree(nas / NEWEST / "archive" / "tile" / "entries")
    assert not choose(lost, nas, tmp_path).damaged

    rewrite_manifest(
        nas / NEWEST, lambda document: document.update(made="2999-01-04T19:00:00.000Z")
    )

    assert choose(lost, nas, tmp_path).damaged


def damage_a_file(backup, chance):
    files = [
        file.path for file in read_manifest(backup).files if (backup / file.path).stat().st_size
    ]
    path = backup / chance.choice(chance.choice([files, ["manifest.json", "manifest.sha256"]]))
    content = path.read_bytes()
    path.unlink()
    if chance.random() < 0.7:
        path.write_bytes(content[: chance.randrange(len(content) // 2 + 1)])


@pytest.mark.parametrize("seed", range(40))
def test_any_folder_gives_the_longest_current_history_or_names_what_is_given_up(
    lost, pool, tmp_path, seed
):
    chance = random.Random(seed)
    nas = tmp_path / "nas"
    present = [name for name in pool.contained if chance.random() < 0.7] or [NEWEST]
    harmed = {name for name in present if chance.random() < 0.3}
    for name in present:
        backup = shutil.copytree(pool.folder / name, nas / chance.choice(["", "scheduled"]) / name)
        if name in harmed:
            damage_a_file(backup, chance)
    foreign = [
        "site/manifest.json",
        "lost+found/#12",
        "notes.txt",
        "@eaDir/x",
        "scheduled/.DS_Store",
    ]
    for name in chance.sample(foreign, chance.randrange(len(foreign))):
        (nas / name).parent.mkdir(parents=True, exist_ok=True)
        (nas / name).write_text('{"name": "Trang tin"}')

    refusal = ""
    try:
        choice = choose(lost, nas, tmp_path)
    except NoIntactBackupError as error:
        refusal = str(error)

    if refusal:
        # At most a history that was given up is intact.
        assert present[-1] in harmed
        assert present[-1] in refusal
        return
    chosen = choice.folder.name
    damaged = {Path(one.name).name for one in choice.damaged}
    given_up = {Path(one.name).name for one in choice.given_up}
    assert given_up <= harmed & {OLDER, NEWEST}
    named = damaged | given_up | {Path(one.name).name for one in choice.superseded}
    assert chosen not in harmed
    assert damaged <= harmed
    assert set(present) <= set().union(*(pool.contained[name] for name in (chosen, *named)))
    assert chosen == present[-1] or present[-1] in damaged


def test_a_log_without_its_keys_is_kept_and_a_lost_log_comes_back_beside_its_keys(lost, new):
    succeeded(recover(new, new.nas / OLDER, "--yes"))
    settings = new.data / "settings.env"
    settings.write_text(f"THIDUA_BACKUP_DIR={new.folder / 'own'}\n")
    new.start("--access", "public")
    position = record_new_unit(new.url, lost.authority)
    new.wait_until_verifiable(position)
    succeeded(new.admin("backups", "run"))
    last = entry(new.url, position)
    new.kill_all()

    def refusal_to_start():
        result = thidua("serve", "--data", new.data, "--port", new.port)
        assert result.returncode == 1
        return result.stdout + result.stderr

    shutil.rmtree(new.data / "secrets")
    assert " recover" in refusal_to_start()
    kept = succeeded(recover(new, new.nas, "--yes"))
    assert (restored_end(new), "No entry was lost" in kept) == (position, True)
    # The stored mode was lost with the keys, and no backup of this history was named.
    assert "--access public" in kept

    for name in ("redis", "archive"):
        shutil.rmtree(new.data / name)
    assert " recover" in refusal_to_start()
    succeeded(new.admin("recover", "--yes", "--without-receipts", "--without-root-key"))
    assert dict(SealedLog(new.data / "archive").tile_folder().entries())[position] == last


def test_what_is_no_copy_of_the_keys_or_no_backup_is_named_with_the_way_on(new):
    assert "all-the-servers-keys-are-lost" in recover(new, new.nas, keys=new.nas).stderr
    assert "names no bucket" in recover(new).stderr
    assert "check that it is mounted" in recover(new, new.folder / "scratch").stderr
    for name in ("one.txt", "archive/two.txt"):
        (new.nas / NEWEST / name).touch()
    extra = recover(new, new.nas / NEWEST)
    assert (extra.returncode, "one.txt" in extra.stderr, "two.txt" in extra.stderr) == (
        4,
        True,
        True,
    )


@pytest.mark.extended
def test_with_a_commit_point_nothing_is_lost_and_a_rehearsal_only_reads_it(lost, new, bucket_url):
    add_secret(new, "commit_point_url", bucket_url)
    with Served(new.folder, "old") as old:
        old.keys = lost.folder / "plain"
        succeeded(recover(old, new.nas, "--yes"))
        (old.data / "secrets" / "commit_point_url").write_text(bucket_url)
        old.start()
        position = record_new_unit(old.url, lost.authority)
    (new.keys.parent / "thidua.env").write_text(TLS)
    before = objects(bucket_url)

    assert f" {position}\n" in succeeded(recover(new, new.nas, "--rehearse"))
    assert objects(bucket_url) == before
    output = succeeded(recover(new, new.nas, "--yes", "--heartbeat-matches"))

    assert (restored_end(new), "No entry was lost" in output) == (position, True)


@pytest.mark.extended
def test_neither_outdated_keys_nor_a_former_keys_backup_pass_with_yes(lost, new):
    newer = new.folder / "newer"
    with Served(new.folder, "old") as old:
        old.keys = new.keys
        succeeded(recover(old, new.nas, "--yes"))
        succeeded(old.admin("log", "replace-keys", "--yes"))
        succeeded(
            old.admin(
                "backup",
                new.folder / "later" / "one",
                "--plain-keys",
                "--same-disk",
                "--keys",
                newer,
            )
        )
    shutil.copytree(new.nas / NEWEST, new.folder / "later" / NEWEST)

    outdated = recover(new, new.folder / "later", "--yes")
    former = recover(new, new.nas, "--yes", keys=newer)

    assert "replaced after these were copied" in outdated.stderr
    assert "--accept-former-key" in former.stderr
    assert not new.data.exists()
    succeeded(
        recover(new, new.nas, "--yes", "--accept-former-key", "--without-root-key", keys=newer)
    )


@pytest.mark.extended
def test_a_backup_and_keys_of_release_0_12_are_recovered(new):
    release = Baseline(new.folder / "release", "0.12.0")
    scenario = new.folder / "year.jsonl"
    scenario.write_text("\n".join(THREE.read_text("utf-8").splitlines()[:30]), "utf-8")
    data = prepare_data_folder(release, new.folder / "old", scenario)
    backup = new.folder / "released"
    keys = new.folder / "released-keys"
    with serving(release.spawn, data, "--access", "public"):
        command = [
            *THIDUA,
            "admin",
            "--data",
            str(data),
            "backup",
            str(backup),
            "--keys",
            str(keys),
        ]
        assert release.spawn("admin", command).wait() == 0

    succeeded(recover(new, backup, "--yes", keys=keys))

    new.start("--access", "public")
    assert record_new_unit(new.url, root_publisher(SimpleNamespace(data=data))) == (
        read_manifest(backup).log.position + 2
    )
