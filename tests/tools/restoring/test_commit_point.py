"""A system whose disks are all gone is restored from its commit point and its keys, and nothing is lost."""

import hashlib
import json
import shutil
import threading
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
import redis
import typer

from services.archive.store import SealedLog
from services.backups.checking import verify_backup
from services.backups.redis_state import PendingEvent
from services.door.evidence.store import FolderStore
from services.tools.demo.sandbox import sandbox
from services.tools.log_app import app as log_commands
from services.tools.restoring.commit_point_commands import app as commit_point_commands
from services.tools.restoring.steps.committed_restore import without_logged_events
from tests.door.evidence.files import pdf
from tests.support.waiting import wait_until
from tests.system.three_units import says, until
from tests.tools.backing_up.houses import (
    CYCLE,
    REASON,
    RUN,
    Installation,
    another,
    at_rest,
    create_installation,
    prints,
    restored,
    witness_of,
)
from thidua.cli.verify import verify_folder
from thidua.cli.witness import witness_server
from thidua.client.door_client import DoorClient
from thidua.client.uploads import EvidenceClient
from thidua.contracts.units import LogRestored
from thidua.deciding.log_index import recorded_event
from thidua.log import Names, read_entry
from thidua.signing import parse_jws
from thidua.tlog.policy import write_policy
from thidua_server.service.bucket import Bucket, BucketAddress
from thidua_server.service.commit_point import Batch, CommitPoint

pytestmark = pytest.mark.system

SETTING = "THIDUA_COMMIT_POINT_URL"
FILES = [pdf(1000, "before the backup"), pdf(1000, "after the backup")]
HASHES = [hashlib.sha256(content).hexdigest() for content in FILES]


@dataclass(frozen=True)
class LostSystem:
    """What is left of a system: its bucket's objects, keys and an earlier backup, and what its users had seen."""

    house: Installation
    objects: dict[str, bytes]
    keys: Path
    backup: Path
    entries: list
    receipts: dict[str, dict]
    signed_receipt: str
    fingerprints: dict[str, str]
    player: object


@pytest.fixture(scope="module")
def lost(tmp_path_factory, s3_endpoint):
    folder = tmp_path_factory.mktemp("lost")
    (folder / "system").mkdir()
    url = f"http://key:secret@{s3_endpoint}/lost-system/kho"
    bucket = Bucket(BucketAddress.parse(url, SETTING))
    bucket._client.create_bucket(Bucket=bucket.address.bucket)
    scenario = until("thidua.pledges.pledge-signed.v1")
    with (
        sandbox(scenario, folder / "system", settings={SETTING: url}) as box,
        pytest.MonkeyPatch.context() as patch,
    ):
        patch.setenv(SETTING, url)
        house, door = create_installation(box, folder / "home"), DoorClient(box.system.url("door"))
        player = box.create_player(door)
        player.play()
        upload(box, player, FILES[0], folder)
        at_rest(door)
        result = house.backup(
            folder / "backup",
            "--plain-keys",
            "--same-disk",
            "--keys",
            str(folder / "keys"),
            "--json",
        )
        assert result.exit_code == 0, result.output
        assert json.loads(result.stdout)["evidence"] == 1
        upload(box, player, FILES[1], folder)
        report = submit_report(door, player, "SOA")
        at_rest(door)
        entries = box.entries()
        hashes = [parse_jws(entry.jws).hash for entry in entries if entry.jws]
        seen = (
            entries,
            {event_hash: door.receipt(event_hash).document for event_hash in hashes},
            door.signed_receipt(report),
            prints(box),
        )
        door.close()
    shutil.rmtree(folder / "system")
    objects = {name: bucket.read(name) for name in bucket.names()}
    return LostSystem(house, objects, folder / "keys", folder / "backup", *seen, player)


@pytest.fixture
def commit_point(lost, bucket, bucket_url, monkeypatch):
    """Configure a copy of the lost system's commit point."""
    for name, content in lost.objects.items():
        bucket.create(name, content)
    monkeypatch.setenv(SETTING, bucket_url)
    return CommitPoint(bucket, lost.house.box.founding.origin)


def evidence_client(box, player):
    member = player._publishers["SOA"]
    return EvidenceClient(box.system.url("door"), box.founding.origin, member.kid, member.key)


def upload(box, player, content, folder):
    path = folder / "bao-cao.pdf"
    path.write_bytes(content)
    assert evidence_client(box, player).put(path, unit="SOA", subject=CYCLE)["state"] == "recorded"


def submit_report(door, player, unit):
    """Record a unit's report, and return the event's hash."""
    (_, wire_type, data), publisher = says(unit)["units"], player._publishers[unit]
    publisher.heads["units"] = door.head(publisher.kid, "units")
    moment = player.scenario.lines[-1].arrival_time.replace(month=6, day=20)
    jws = publisher.sign(wire_type, CYCLE, data, time=moment)
    reply = door.send(jws, wait=30, arrival=moment)
    assert reply.outcome == "recorded", reply.document
    return parse_jws(jws).hash


def run(command, place, redis_url, *options):
    """Run a ``thidua commit-point`` command for the system at *place*."""
    arguments = [command, "--archive", place / "archive", "--home", place, *options]
    if command != "check":
        arguments += ["--redis-url", redis_url, "--evidence", place / "evidence"]
    if command == "restore":
        arguments += ["--database-url", f"sqlite:///{place / 'reporting.sqlite3'}"]
    return RUN.invoke(commit_point_commands, [*map(str, arguments), "--json"])


def succeeded(result):
    assert result.exit_code == 0, result.output
    return json.loads(result.stdout)


def log_in_redis(url):
    with redis.Redis.from_url(url) as client:
        return [fields[b"e"] for _, fields in client.xrange(Names().log)]


def test_a_restore_from_the_commit_point_and_the_keys_answers_every_receipt(
    lost, commit_point, bucket_url, tmp_path
):
    with another(lost.house, tmp_path) as box:
        result = succeeded(run("restore", tmp_path, box.system.redis_url, "--keys", lost.keys))
        assert (result["position"], result["announced"]) == (len(lost.entries), False)
        assert (result["evidence"], result["missing_evidence"]) == (2, [])
        box.system.environment[SETTING] = bucket_url
        box.system.start()
        door = DoorClient(box.system.url("door"))
        assert at_rest(door) == len(lost.entries)
        assert {name: door.receipt(name).document for name in lost.receipts} == lost.receipts
        assert prints(box) == lost.fingerprints
        evidence_client(box, lost.player).fetch(HASHES[1], tmp_path / "downloaded.pdf")
        assert (tmp_path / "downloaded.pdf").read_bytes() == FILES[1]

        submit_report(door, lost.player, "SOB")
        archive = SealedLog(tmp_path / "archive")
        wait_until(lambda: archive.position > len(lost.entries), "a new checkpoint")
        fingerprints = tmp_path / "archive" / "archive" / "fingerprints"
        wait_until(lambda: any(fingerprints.rglob("*[0-9]")), "published fingerprints")
        door.close()
        checked = succeeded(run("check", tmp_path, None))
        assert checked["position"] == checked["compared"] == len(box.entries())
        assert "stop these first" in run("disable", tmp_path, box.system.redis_url).output

    (tmp_path / "policy.txt").write_text(write_policy(lost.house.policy), encoding="utf-8")
    (tmp_path / "receipt.jws").write_text(lost.signed_receipt, encoding="utf-8")
    verify = typer.Typer()
    verify.command()(verify_folder)
    options = ["--policy", tmp_path / "policy.txt", "--receipts", tmp_path / "receipt.jws"]
    arguments = [tmp_path / "archive" / "archive", *options, "--jobs", "1"]
    verified = RUN.invoke(verify, [*map(str, arguments)])
    assert verified.exit_code == 0, verified.output


def test_a_backup_is_continued_from_the_commit_point_and_supplies_evidence_that_it_lacks(
    lost, commit_point, tmp_path, redis_url
):
    for sha256 in HASHES:
        commit_point.store.delete(f"evidence/files/{sha256[:2]}/{sha256}")
    options = ("--keys", str(lost.keys), "--no-verify", "--json")
    result = succeeded(restored(lost.backup, tmp_path, redis_url, *options))
    assert log_in_redis(redis_url) == [entry.raw for entry in lost.entries]
    assert (result["announced"], result["missing_evidence"]) == (False, [HASHES[1]])
    checked = run("check", tmp_path, None)
    assert (checked.exit_code, json.loads(checked.stdout)["missing_evidence"]) == (1, [HASHES[1]])

    disabled = succeeded(run("disable", tmp_path, redis_url))
    assert (disabled["evidence"], disabled["missing_evidence"]) == (1, [HASHES[1]])
    assert b"".join(FolderStore(tmp_path / "evidence").read(HASHES[0])) == FILES[0]
    with redis.Redis.from_url(redis_url) as client:
        assert not client.hexists(Names().offsets, "committed")


def test_a_backups_pending_events_are_restored_unless_the_log_has_them(lost):
    checked = verify_backup(lost.backup, lost.house.policy, figures=False)
    position, last = checked.restoration.kept.position, lost.entries[-1]
    for entry in lost.entries[position:]:
        checked.restoration.add(entry.raw)
    logged, pending = (PendingEvent(rx_ms=last.rx_ms, jws=jws) for jws in (last.jws, b"other"))
    snapshot = checked.beyond.model_copy(update={"waiting": {"units": [logged, pending]}})
    remaining = without_logged_events(snapshot, checked.restoration, position)
    assert remaining.waiting == {"units": [pending]}


def test_log_restore_reads_on_in_the_commit_point_and_adds_no_entry(lost, commit_point, redis_url):
    options = ["--home", str(lost.house.home), "--redis-url", redis_url, "--reason", REASON]
    for written in (len(lost.entries), 0):
        result = succeeded(RUN.invoke(log_commands, ["restore", str(lost.backup), *options]))
        assert (result["written"], result["announced"]) == (written, False)
    assert log_in_redis(redis_url) == [entry.raw for entry in lost.entries]


def test_a_backup_is_not_restored_without_its_commit_point_by_mistake(
    lost, bucket_url, tmp_path, redis_url, monkeypatch
):
    for url, message in (("", "--accept-loss"), (bucket_url, "lacks the entries from position 1")):
        monkeypatch.setenv(SETTING, url)
        result = restored(lost.backup, tmp_path, redis_url, "--keys", str(lost.keys), "--no-verify")
        assert (result.exit_code, message in result.output) == (1, True), result.output
    assert log_in_redis(redis_url) == []


def remove_a_batch(commit_point, batches):
    commit_point.store.delete(f"log/{batches[2].first:012}")
    return "is missing"


def repeat_an_entry(commit_point, batches):
    commit_point.commit(Batch(batches[-1].last + 1, batches[-1].entries))
    return str(batches[-1].last + 1)


@pytest.mark.parametrize("damage", [remove_a_batch, repeat_an_entry])
def test_nothing_is_restored_from_a_commit_point_that_does_not_verify(
    lost, commit_point, tmp_path, redis_url, damage
):
    message = damage(commit_point, list(commit_point.batches()))
    result = run("restore", tmp_path, redis_url, "--keys", lost.keys)
    assert (result.exit_code, message in result.output) == (4, True), result.output
    assert (list(tmp_path.iterdir()), log_in_redis(redis_url)) == ([], [])


def test_witnesses_notice_a_commit_point_that_lost_its_end_and_an_accepted_loss_is_committed(
    lost, commit_point, tmp_path, redis_url
):
    witness = witness_of("LCA", lost.house, tmp_path / "witness")
    server = witness_server(witness, "127.0.0.1", 0)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    urls = {"LCA": f"http://127.0.0.1:{server.server_address[1]}"}
    policy = replace(
        lost.house.policy, witnesses={"LCA": witness.signer.public}, quorum="LCA", urls=urls
    )
    (tmp_path / "policy.txt").write_text(write_policy(policy), encoding="utf-8")
    options = ("--keys", lost.keys, "--policy", tmp_path / "policy.txt")
    places = [tmp_path / "first", tmp_path / "second"]
    for place in places:
        place.mkdir()
    try:
        result = succeeded(run("restore", places[0], redis_url, *options))
        assert result["witnesses"]["vouching"] == ["LCA"]
        with redis.Redis.from_url(redis_url) as client:
            client.flushdb()
        *_, last = commit_point.batches()
        commit_point.store.delete(f"log/{last.first:012}")
        refused = run("restore", places[1], redis_url, *options)
        assert f"positions lost: {last.first}" in refused.output
        accepting = (*options, "--accept-loss", "--reason", REASON)
        assert succeeded(run("restore", places[1], redis_url, *accepting))["announced"]
    finally:
        server.shutdown()
        server.server_close()
    [announcement] = commit_point.batch_at(last.first).entries
    assert log_in_redis(redis_url)[last.first - 1 :] == [announcement]
    data = recorded_event(read_entry(last.first, announcement)).data
    assert data == LogRestored(position=last.first - 1, reason=REASON)


def test_a_disabled_commit_point_is_used_again_only_if_a_loss_is_accepted(
    lost, commit_point, tmp_path, redis_url
):
    succeeded(run("disable", tmp_path / "old", redis_url, "--home", lost.house.home))
    options = ["--home", str(lost.house.home), "--redis-url", redis_url, "--reason", REASON]
    assert "was closed" in RUN.invoke(log_commands, ["restore", str(lost.backup), *options]).output
    refusal = run("restore", tmp_path, redis_url, "--keys", lost.keys).output
    for remedy in ("secrets/commit_point_url", "empty that file", "--accept-loss"):
        assert remedy in refusal
    assert log_in_redis(redis_url) == []
    accepting = ("--keys", lost.keys, "--accept-loss", "--reason", REASON)
    assert succeeded(run("restore", tmp_path, redis_url, *accepting))["announced"]
    assert len(log_in_redis(redis_url)) == len(lost.entries) + 1


def test_disabling_fetches_the_evidence_from_a_folder_without_an_identity(
    lost, commit_point, tmp_path, redis_url
):
    commit_point.store.delete("log.json")
    disabled = succeeded(run("disable", tmp_path, redis_url, "--home", lost.house.home))
    assert disabled["evidence"] == len(FILES)
