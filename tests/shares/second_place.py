"""A second place on a real share: the share falls silent during a vote, then the machine is lost, then the share."""

import hashlib
import shutil
from contextlib import closing
from datetime import datetime

from tests.door.evidence.files import pdf
from tests.support.waiting import wait_until
from tests.tools.backing_up.houses import CYCLE
from tests.tools.running import two_machines as office
from tests.tools.running.recovery import record, root_publisher
from tests.tools.running.reporting_year import unit_of
from tests.tools.running.running import succeeded, thidua
from thidua.client.door_client import DoorClient
from thidua.client.uploads import EvidenceClient

CONTENT = pdf(300_000)
VOTED = datetime.fromisoformat("2023-12-15T09:01:00+07:00")


def prove_second_place(machine, steps):
    served = machine.served
    keys = machine.work / "keys"
    snapshot = machine.work / "snapshot"
    receipts = machine.work / "receipts.jws"

    with steps.step("going live, with an open ballot"):
        office.go_live(served, machine.point, keys, until="ballot-opened")
        authority = root_publisher(served)
        voter = unit_of(served)
        token, _ = office.issue_token(served)
        revoked_token, revoke_token = office.issue_token(served)
        served.kill_all()
        shutil.copytree(served.data, snapshot, ignore=shutil.ignore_patterns("run"))
        served.start()

    with steps.step("the share is silent during a vote"):
        kept = _vote_while_silent(machine, voter, token)

    with steps.step("the machine is destroyed at its last receipt") as notes:
        (machine.work / "bien-ban.pdf").write_bytes(CONTENT)
        _files(served, voter).put(machine.work / "bien-ban.pdf", unit="SOA", subject=CYCLE)
        revoke_token()
        last = record(
            served.url,
            authority,
            "key-revoked.v1",
            {"kid": "SOB/1", "reason": "Mất máy tính"},
            kept=kept,
        )
        revoked_key = unit_of(served, "SOB")
        office.lose(served)
        notes.append(f"{last} entries")

    with steps.step("recover"):
        output = succeeded(
            office.recover(served, keys, machine.point, "--yes", "--heartbeat-matches")
        )
        assert "No entry was lost" in output
        served.start()

    with steps.step("every receipt verifies, and the key stays revoked"):
        served.wait_until_verifiable(last)
        receipts.write_text("\n".join(kept))
        policy = served.data / "secrets" / "founding" / "policy.txt"
        archive = served.data / "archive" / "archive"
        succeeded(
            thidua("verify", archive, "--policy", policy, "--receipts", receipts, "--jobs", 1)
        )
        _check_log(served, token, revoked_token, revoked_key)
        assert office.stored_files(served) == {CONTENT}

    with steps.step("the machine returns to a snapshot, and catches up"):
        office.lose(served)
        shutil.copytree(snapshot, served.data)
        served.start()
        _check_log(served, token, revoked_token, revoked_key)
        wait_until(lambda: office.stored_files(served) == {CONTENT}, "the file's copy")

    with steps.step("the share is destroyed, and the log goes on with every file"):
        for path in machine.point.iterdir():
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        succeeded(served.admin("commit-point", "disable"))
        office.wait_until_serving(served, token)
        office.issue_token(served, authority)
        download = machine.work / "download.pdf"
        _files(served, voter).fetch(hashlib.sha256(CONTENT).hexdigest(), download)
        assert download.read_bytes() == CONTENT


def _vote_while_silent(machine, voter, token):
    """Return the vote and its signed receipt."""
    served = machine.served
    with closing(DoorClient(served.url)) as door:
        door.wants_signed_receipts = True
        door.sign_in(voter)
        voter.heads["ballots"] = door.head(voter.kid, "ballots")
        marks = {"ballot": "b-co", "marks": {"SOA": "yes", "SOB": "yes"}}
        vote = voter.sign("thidua.ballots.vote-cast.v1", CYCLE, marks, time=VOTED)
        with machine.silent():
            pending = door.send(vote, wait=1).document
            wait_until(
                lambda: door.receipt(pending["hash"]).pending_cause == "commit-point", "the cause"
            )
            assert office.read(served, token, "/v1/units").is_success
            status = served.admin("status")
            assert status.returncode == 1, status.stdout
            assert "the commit point is failing" in status.stdout
        wait_until(lambda: door.receipt(pending["hash"]).in_log, "the vote")
        counted = door.send(vote, wait=10).document
        assert (counted["outcome"], counted["rx"]) == ("recorded", pending["rx"])
        return [vote, counted["signed_receipt"]]


def _files(served, unit):
    return EvidenceClient(served.url, unit.origin, unit.kid, unit.key)


def _check_log(served, token, revoked_token, revoked_key):
    assert office.read(served, token, "/v1/units").status_code == 200
    assert office.read(served, revoked_token, "/v1/units").status_code == 401
    late = revoked_key.sign(
        "thidua.ballots.vote-cast.v1", CYCLE, {"ballot": "b-co", "marks": {}}, time=VOTED
    )
    with closing(DoorClient(served.url)) as door:
        assert door.send(late, wait=10).document["code"] == "KEY_EXPIRED"
