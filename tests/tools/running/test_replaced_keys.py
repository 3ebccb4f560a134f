"""``thidua log replace-keys`` on ``thidua serve``: twice, with a kill and restores, and after the loss of every key."""

import json
import os
import shutil
import subprocess
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import redis

from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import JUDGES
from services.tools.installation.new_log import write_genesis_record
from tests.audit.sealed import sealed
from tests.support.paths import SEED
from tests.support.played import played
from tests.support.servers import own_redis
from tests.support.waiting import wait_until
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.running import AUTHORITY, IDENTITY, THIDUA, Served, succeeded, thidua
from thidua.audit.rejudging import Rejudging
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.key_request import KeyRequest
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.log import Names, read_entry

pytestmark = pytest.mark.system

REASON = ("--reason", "Diễn tập khôi phục")
VERIFIER = Path(__file__).parents[3] / "shared" / "verifiers" / "verify.mjs"


def home(served):
    return served.data / "secrets" / "founding"


def stop(served):
    served.process.terminate()
    served.process.wait()


def replace_keys(served):
    return json.loads(succeeded(served.admin("log", "replace-keys", "--yes", "--json")))


def refusal_to_start(served):
    result = thidua("serve", "--data", served.data, "--port", served.port)
    assert result.returncode != 0
    return result.stdout + result.stderr


def warnings(served):
    return " ".join(json.loads(served.admin("status", "--json").stdout)["warnings"])


def audit(archive, fingerprint):
    result = thidua("verify", archive, "--fingerprint", fingerprint, "--jobs", "1", "--json")
    kinds = {caveat["kind"] for caveat in json.loads(result.stdout)["caveats"]}
    return result.returncode, "newer-fingerprint" in kinds


def kill_midway(served):
    """Kill the command while a pipe in the place of a temporary file holds it, after it has signed the stored notes."""
    archive = served.data / "archive"
    pipe = archive / "archive" / "log-keys.tmp"
    newest = max((archive / "archive" / "fingerprints").glob("*[0-9]"))
    before = newest.read_bytes()
    os.mkfifo(pipe)
    places = ("--home", home(served), "--archive", archive)
    with subprocess.Popen([THIDUA, "log", "replace-keys", "--yes", *places]) as command:
        try:
            wait_until(lambda: newest.read_bytes() != before, "a countersigned note")
        finally:
            command.kill()
    pipe.unlink()


def test_keys_are_replaced_twice_and_earlier_backups_restore_only_with_consent(tmp_path):
    with Served(tmp_path) as served:
        served.start(*IDENTITY, "--access", "public")
        root = root_publisher(served)
        papers = [json.loads((home(served) / "founded.json").read_bytes())["key_fingerprint"]]
        for number in (1, 2):
            served.wait_until_verifiable(record_new_unit(served.url, root))
            copies = (
                tmp_path / f"backup-{number}",
                "--plain-keys",
                "--same-disk",
                "--keys",
                tmp_path / f"keys-{number}",
            )
            succeeded(served.admin("backup", *copies))
            stop(served)
            if number == 1:
                kill_midway(served)
                assert "log replace-keys --yes" in refusal_to_start(served)
            papers.append(replace_keys(served)["key_fingerprint"])
            assert papers[-1] in served.start()
        archive = served.wait_until_verifiable(record_new_unit(served.url, root)).public
        assert [audit(archive, paper) for paper in papers] == [(9, True), (9, True), (0, False)]

        remaining = "the log's key was replaced; still to be replaced: 2 other keys;"
        wait_until(lambda: remaining in warnings(served), lambda: warnings(served))
        assert "no person at the authority can sign" in warnings(served)
        succeeded(served.admin("log", "replace-door-key", "services/door-2", "--yes"))
        wait_until(
            lambda: "still to be replaced: 1 other key;" in warnings(served), "the door's step"
        )
        succeeded(
            served.admin(
                "backup",
                tmp_path / "backup-3",
                "--plain-keys",
                "--same-disk",
                "--keys",
                tmp_path / "keys-3",
            )
        )

    for number in (1, 2):
        with Served(tmp_path, f"restored-{number}") as restored:
            backup = (tmp_path / f"backup-{number}", "--keys", tmp_path / "keys-3", *REASON)
            refused = restored.admin("restore", "--without-receipts", *backup)
            assert (refused.returncode, "--accept-former-key" in refused.stderr) == (1, True)
            assert not home(restored).exists()
            succeeded(
                restored.admin("restore", "--without-receipts", *backup, "--accept-former-key")
            )
            restored.start()
            archive = restored.wait_until_verifiable(record_new_unit(restored.url, root)).public
            assert [audit(archive, paper) for paper in papers[1:]] == [(9, True), (0, False)]

    with Served(tmp_path, "outdated") as outdated:
        backup = (tmp_path / "backup-3", "--keys", tmp_path / "keys-2", *REASON)
        refused = outdated.admin("restore", "--without-receipts", *backup, "--accept-former-key")
        assert (refused.returncode, "--fingerprint" in refused.stderr) == (1, True)
        old_paper = outdated.admin(
            "restore", "--without-receipts", *backup, "--fingerprint", papers[1]
        )
        assert (old_paper.returncode, "were replaced after" in old_paper.stderr) == (1, True)
        report = succeeded(
            outdated.admin("restore", "--without-receipts", *backup, "--fingerprint", papers[-1])
        )
        assert "cannot start" in report
        assert "Start the system" not in report
        assert "log replace-keys --yes" in refusal_to_start(outdated)
        assert replace_keys(outdated)["key_fingerprint"] not in papers


def find_cut(origin, entries, service):
    """Return the last position at which *service* has recorded a publisher's event, but not those derived from it."""
    replay, cuts = Rejudging(JUDGES, origin=origin, signatures=False), []
    for position, raw in entries:
        event = replay.take(read_entry(position, raw)).event
        missing = replay.missing()
        if missing and missing.service == service and not event.source.startswith("/services/"):
            cuts.append(position)
    return cuts[-1]


def back_up_cut_year(folder, service):
    """Back up a real log of 2020 that ends within an append of *service*. Its later deadlines have passed since."""
    seed = read_scenario(SEED)
    setup = seed.setup.model_copy(update={"origin": "thidua.test/p0"})
    founding, entries = played(replace(seed, setup=setup), folder)
    entries = entries[: find_cut(founding.origin, entries, service)]
    sealed(founding, entries, folder, folder)
    root = founding.root.verifying_key.spki
    paper = json.loads(write_genesis_record(folder, founding.origin, 9, founding.root_kid, root))
    with own_redis() as server, redis.Redis.from_url(server.url) as client:
        client.hset(Names().meta, mapping={"origin": founding.origin, "sandbox": "0"})
        places = ("--home", folder, "--archive", folder, "--redis-url", server.url)
        succeeded(thidua("backup", folder / "backup", *places, THIDUA_ACCESS="public"))
    authority = Publisher(
        founding.origin, f"/authorities/{AUTHORITY}", founding.root_kid, founding.root
    )
    return paper["key_fingerprint"], authority, read_entry(*entries[-1])


def read_log(served):
    with redis.Redis.from_url((served.data / "run" / "redis_url").read_text()) as client:
        stream = client.xrange(Names().log)
    return [read_entry(number, fields[b"e"]) for number, (_, fields) in enumerate(stream, 1)]


@pytest.mark.parametrize("service", ["ballots", "units"])
def test_a_log_cut_within_an_append_goes_on_after_every_key_is_lost(tmp_path, service):
    (tmp_path / "lost").mkdir()
    paper, authority, cause = back_up_cut_year(tmp_path / "lost", service)
    with Served(tmp_path) as served:
        restore = (
            "restore",
            "--without-receipts",
            tmp_path / "lost" / "backup",
            "--fingerprint",
            paper,
            *REASON,
        )
        assert "log replace-keys --yes" in succeeded(served.admin(*restore))
        replaced = replace_keys(served)
        served.start()
        assert f"{service}: " in warnings(served)
        assert cause.jws not in [entry.jws for entry in read_log(served)]

        for printed in replaced["register"]:
            key = KeyRequest.read(printed["line"], authority.origin).key
            record(served.url, authority, "key-registered.v2", key.model_dump(mode="json"))
        with closing(DoorClient(served.url)) as door:
            wait_until(lambda: door.status().get("quiet"), door.status)
        log = read_log(served)
        [again] = [entry for entry in log if entry.jws == cause.jws]
        assert (again.rx_ms, again.is_recorded) == (cause.rx_ms, True)
        derived = next(entry for entry in log[again.position :] if judged_by(entry) == service)
        assert recorded_event(derived).kid == f"services/{service}-2"
        assert "not registered" not in warnings(served)
        archive = served.wait_until_verifiable(len(log)).public
        stop(served)
    assert audit(archive, replaced["key_fingerprint"]) == (0, False)
    assert audit(archive, paper) == (4, True)
    script = [shutil.which("node"), VERIFIER, archive, home(served) / "policy.txt"]
    succeeded(subprocess.run(script, capture_output=True, text=True, check=False))
