"""
The operator's procedures under ``thidua serve``: after them, the system can still be recovered.

Starting a system is what takes the time, so each test follows several procedures and recovers once.
"""

import hashlib
import json
import shutil
from contextlib import closing
from datetime import timedelta

import httpx
import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from typer.testing import CliRunner

from services.archive.check_results import read_checks
from services.archive.integrity import read_integrity_problems
from services.tools.installation.new_log import write_genesis_record
from tests.audit.clock_ahead import ClockAhead
from tests.door.evidence.signed_files import ROOT, revocation_list, signed
from tests.support.clock import LAST_YEAR, real_now
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.keys import new_key, register_key, signing_options
from tests.tools.running.recovery import record, record_new_unit, recovered, root_publisher
from tests.tools.running.running import (
    AUTHORITY,
    IDENTITY,
    ORIGIN,
    Served,
    entry,
    succeeded,
    thidua,
)
from thidua.cli.app import app
from thidua.client.access import read_token_digest
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.invitation_link import InvitationLink
from thidua.clock import to_ms
from thidua.contracts.envelope import Seen
from thidua.log import read_entry
from thidua.signing import Algorithm, SigningKey
from thidua.signing.base64url import decode_base64url, encode_base64url

pytestmark = pytest.mark.system

STAFF = f"/authorities/{AUTHORITY}"
BASIS = ("--basis", "Điều 14 Luật 91/2025/QH15")
KEPT_TOKEN, REVOKED_TOKEN = "thidua-read-kept", "thidua-read-revoked"


def refusal_of(url, publisher):
    """Return the code with which the door at *url* rejects an event of *publisher*."""
    data = {"kid": publisher.kid, "reason": "Thử khóa"}
    with closing(DoorClient(url)) as door:
        return door.send(publisher.sign("thidua.units.key-revoked.v1", AUTHORITY, data)).document[
            "code"
        ]


def replace_a_lost_key(served, lost):
    """Follow "A new link" for the holder of the key *lost*, and return the publisher with the new key."""
    secret = succeeded(served.admin("log", "invite")).strip().partition("/tham-gia#")[2]
    private = ec.derive_private_key(int.from_bytes(decode_base64url(secret)), ec.SECP256R1())
    invitation = InvitationLink(private).to_invitation_event(ORIGIN, AUTHORITY).kid
    invitee = Publisher(ORIGIN, STAFF, invitation, SigningKey(Algorithm.ES256, private))
    staff, request = new_key(STAFF, f"{AUTHORITY}/van-thu-2")
    data = request.key.model_dump(mode="json", exclude={"owner"})
    data |= {"invitation": invitation, "pending": True}
    with closing(DoorClient(served.url)) as door:
        reply = door.send(invitee.sign("thidua.units.invitation-accepted.v1", AUTHORITY, data))
    assert reply.outcome == "recorded", reply.document
    entry(served.url, reply.document["position"])
    succeeded(served.admin("log", "invite", "--confirm", request.check_code, "--revoke", lost.kid))
    return staff


def store_a_name(served, unit, name):
    """Commit to a delegate's name as *unit*, put it into the vault, and return its ref."""
    number = len(list(served.folder.glob("*.jws")))
    file = served.folder / f"person-{number}.jws"
    words = ["personal", "commit", str(file), "--subject", AUTHORITY, "--origin", ORIGIN, *BASIS]
    words += ["--keep-until", "2099-12-31", *signing_options(served, unit)]
    made = json.loads(CliRunner().invoke(app, words, input=f"{name}\n").stdout)
    data = {"unit": "LCA", "delegate": f"dai-dien-{number}", "role_vi": "Phó Giám đốc"}
    data |= {"commitment": made["commitment"], "valid_from": "2020-01-15"}
    record(served.url, unit, "delegate-appointed.v1", data)
    succeeded(served.admin("vault", "put", file))
    return made["ref"]


def test_a_system_is_recoverable_after_changes_of_keys_tokens_names_and_read_models(tmp_path):
    with Served(tmp_path) as served:
        served.start(*IDENTITY, "--access", "public")
        first = entry(served.url, 1)
        served.kill_all()
        files = list(served.data.glob("reporting.sqlite3*"))
        assert files
        for file in files:
            file.unlink()
        served.start()
        assert entry(served.url, 1) == first
        assert "files checked" in succeeded(served.admin("recheck"))

        root = root_publisher(served)
        lost = register_key(served, root, STAFF, f"{AUTHORITY}/van-thu")
        staff = replace_a_lost_key(served, lost)
        record(served.url, staff, "key-revoked.v1", {"kid": root.kid, "reason": "Lộ khóa gốc"})

        record_new_unit(served.url, staff, "LCA")
        leaked = register_key(served, staff, "/units/LCA", "LCA/1")
        data = {"kid": leaked.kid, "reason": "Lộ khóa", "suspect_from": "2020-03-01"}
        record(served.url, staff, "key-revoked.v1", data)
        unit = register_key(served, staff, "/units/LCA", "LCA/2")

        for token in (KEPT_TOKEN, REVOKED_TOKEN):
            data = {"digest": read_token_digest(token), "name": "Thanh tra", "purpose": "auditor"}
            record(served.url, staff, "read-token-issued.v1", data)
        record(served.url, staff, "read-token-revoked.v1", {"digest": data["digest"]})

        kept, erased = (store_a_name(served, unit, name) for name in ("Tên Giữ", "Tên Xóa"))
        succeeded(served.admin("vault", "backup", tmp_path / "vault"))
        options = (*BASIS, *signing_options(served, staff), "--outbox", tmp_path / "outbox")
        succeeded(served.admin("vault", "erase", erased, *options))

        with recovered(served, staff) as restored:
            for revoked in (root, lost, leaked):
                assert refusal_of(restored.url, revoked) == "KEY_EXPIRED"
            succeeded(restored.admin("vault", "restore", tmp_path / "vault"))
            vault = json.loads(succeeded(restored.admin("vault", "list", "--json")))
            assert [row["ref"] for row in vault["kept"]] == [kept]
            assert [row["ref"] for row in vault["erased"]] == [erased]
            assert "Tên Xóa".encode() not in (restored.data / "vault.sqlite3").read_bytes()

            restored.kill_all()
            restored.start("--access", "members")
            statuses = [
                httpx.get(
                    f"{restored.url}/v1/entries/1",
                    headers={"Thidua-Access": token},
                    timeout=PATIENCE,
                ).status_code
                for token in (KEPT_TOKEN, REVOKED_TOKEN)
            ]
            assert statuses == [200, 401]


@pytest.mark.long
def test_a_system_is_recoverable_after_replaced_archive_files_and_an_acknowledged_v11(tmp_path):
    with Served(tmp_path) as served:
        served.start(*IDENTITY, "--access", "public")
        root, folder = root_publisher(served), served.data / "archive"
        policy = served.data / "secrets" / "founding" / "policy.txt"
        verify = ("verify", folder / "archive", "--policy", policy, "--jobs", "1")
        wait_until(lambda: read_checks(folder), "the first self-check")
        succeeded(served.admin("backup", tmp_path / "backup"))
        served.kill_all()
        tiles = [path for path in (folder / "archive" / "tile").rglob("*") if path.is_file()]
        for tile in tiles:
            tile.write_bytes(tile.read_bytes()[:-1] + b"?!")
        assert thidua(*verify).returncode == 4
        [good] = (tmp_path / "backup").rglob("tile")
        for tile in tiles:
            shutil.copy(good / tile.relative_to(folder / "archive" / "tile"), tile)
        succeeded(thidua(*verify))
        served.start()

        for unit in ("LCA", "HGI"):
            record_new_unit(served.url, root, unit)
            faulty = register_key(served, root, f"/units/{unit}", f"{unit}/1")
            faulty.seen = Seen(size=1, root=encode_base64url(bytes(32)))
            register_key(served, faulty, faulty.source, f"{unit}/2")
        acknowledge_v11(served)
        with recovered(served, failing=("V11",)) as restored:
            acknowledge_v11(restored)


def acknowledge_v11(served):
    def failed_checks():
        return read_integrity_problems(served.data / "archive").failed_checks

    wait_until(lambda: failed_checks() == ("V11",), "the self-check's finding")
    succeeded(served.admin("alerts", "acknowledge", "--cases", "2", "--reason", "Phần mềm lỗi"))
    assert failed_checks() == ()


@pytest.mark.long
def test_a_system_is_recoverable_after_its_clock_is_corrected(tmp_path):
    start = real_now() - timedelta(days=1)
    wrong = start + timedelta(days=400)

    def arrives_ahead(served):
        position = record_new_unit(served.url, root_publisher(served))
        return read_entry(position, entry(served.url, position)).rx_ms >= to_ms(wrong)

    with Served(tmp_path) as served:
        # A test cannot set the machine's clock, so the system starts from the archive of one that booted ahead.
        home = served.data / "secrets" / "founding"
        log = ClockAhead(home, start)
        founding, entries = log.founding, len(log.entries())
        spki = founding.root.verifying_key.spki
        write_genesis_record(home, founding.origin, entries, founding.root_kid, spki)
        log.salary(wrong)
        archive = log.sealed().folder.parent.rename(served.data / "archive")
        (served.data / "settings.env").write_text("THIDUA_ACCESS=public\n")
        succeeded(
            served.admin(
                "log", "restore", archive, "--without-receipts", "--reason", "Dựng lại Redis"
            )
        )
        served.start()
        assert arrives_ahead(served)
        succeeded(served.admin("log", "correct-clock", "Pin của máy chủ hỏng", "--yes"))
        assert not arrives_ahead(served)
        refused = served.admin("log", "correct-clock", "Sai chưa đến một tuần", "--yes")
        assert (refused.returncode, "at least a week" in refused.stderr) == (1, True)
        assert "sign it again" not in refused.stderr
        with recovered(served) as restored:
            assert not arrives_ahead(restored)


@pytest.mark.long
def test_a_system_is_recoverable_after_a_move_to_a_bucket_and_new_signature_roots(tmp_path, bucket):
    content, address = signed("Giám đốc"), bucket.address
    digest, cycle = hashlib.sha256(content).hexdigest(), f"{AUTHORITY}/KHOI/{LAST_YEAR}"
    (tmp_path / "bao-cao.pdf").write_bytes(content)
    with Served(tmp_path) as served:
        served.start(*IDENTITY, "--access", "public")
        root = root_publisher(served)
        record_new_unit(served.url, root, "LCA")
        unit = register_key(served, root, "/units/LCA", "LCA/1")
        terms = {"cluster": "KHOI", "valid_from": "2015-01-01", "basis": "QĐ 1"}
        record(served.url, root, "cluster-formed.v1", terms | {"name_vi": "Khối thi đua"})
        record(served.url, root, "membership-started.v1", terms | {"unit": "LCA"})
        record(served.url, root, "cycle-opened.v1", {}, cycle)
        options = (*signing_options(served, unit)[2:], "--origin", ORIGIN, "--url")
        put = ("evidence", "put", tmp_path / "bao-cao.pdf", "--unit", "LCA", "--subject", cycle)
        succeeded(thidua(*put, *options, served.url))
        assert recheck(served) == [1, 0]

        served.kill_all()
        secrets = served.data / "secrets"
        (secrets / "signature_roots.pem").write_bytes(ROOT + revocation_list(1))
        (secrets / "evidence_access_key").write_text(address.access_key)
        (secrets / "evidence_secret_key").write_text(address.secret_key)
        with (served.data / "settings.env").open("a", encoding="utf-8") as settings:
            settings.write(f"THIDUA_EVIDENCE_BUCKET=s3://{address.bucket}/{address.folder}\n")
            settings.write(f"THIDUA_EVIDENCE_ENDPOINT={address.endpoint}\n")
        served.start()
        wait_until(lambda: f"files/{digest[:2]}/{digest}" in set(bucket.names()), "the move")
        assert recheck(served) == [1, 1]

        with recovered(served) as restored:
            copy = tmp_path / "copy.pdf"
            succeeded(thidua("evidence", "get", digest, "--to", copy, *options, restored.url))
            assert copy.read_bytes() == content
            assert recheck(restored) == [1, 0]


def recheck(served):
    """Return the numbers of files that ``recheck`` checked, and whose result changed."""
    return [int(word) for word in succeeded(served.admin("recheck")).split() if word.isdigit()]
