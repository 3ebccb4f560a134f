"""A day is lost on a real server, the offices' programs resend it, and an auditor writes the report."""

import hashlib
import json
import shutil

import pytest

from tests.door.evidence.files import pdf
from tests.support.clock import LAST_YEAR
from tests.support.paths import THREE
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served, succeeded, thidua
from thidua.client.uploads import EvidenceClient
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.policy import read_policy

pytestmark = pytest.mark.system

CYCLE = f"{AUTHORITY}/KHOI/{LAST_YEAR}"
SINCE = {"valid_from": "2015-01-01", "basis": "QĐ 1"}


class Program:
    """An office's own system, which publishes with the command and keeps its outbox in *folder*."""

    def __init__(self, served, source):
        self.code = source.rpartition("/")[2]
        self.kid = f"{self.code}/1"
        self.key = SigningKey.generate(Algorithm.ES256)
        self.folder = served.folder / self.code
        self.folder.mkdir()
        (self.folder / "key.pem").write_bytes(self.key.to_pem())
        (self.folder / "key.pem").chmod(0o600)
        self.url = served.url
        self._source = source
        data = {"kid": self.kid, "owner": source, "alg": "ES256"}
        data["spki"] = self.key.verifying_key.spki
        data["proof"] = possession_proof(self.key, ORIGIN, self.kid)
        record(served.url, root_publisher(served), "key-registered.v1", data)

    def run(self, *arguments):
        return succeeded(self.attempt(*arguments))

    def attempt(self, *arguments):
        return thidua(
            *arguments,
            THIDUA_KID=self.kid,
            THIDUA_SOURCE=self._source,
            THIDUA_KEY_FILE=str(self.folder / "key.pem"),
            THIDUA_ORIGIN=ORIGIN,
            THIDUA_URL=self.url,
            THIDUA_OUTBOX=str(self.folder / "outbox"),
        )

    def send(self, kind, data):
        path = self.folder / "event.json"
        path.write_text(json.dumps({"type": f"thidua.{kind}.v1", "subject": CYCLE, "data": data}))
        self.run("event", "send", path, "--wait", "30")

    def upload(self, content):
        """Upload a file, and return what an event cites of it."""
        path = self.folder / "bao-cao.pdf"
        path.write_bytes(content)
        EvidenceClient(self.url, ORIGIN, self.kid, self.key).put(
            path, unit=self.code, subject=CYCLE
        )
        sha256 = hashlib.sha256(content).hexdigest()
        return {"sha256": sha256, "bytes": len(content), "name": path.name}


def example(kind):
    lines = map(json.loads, THREE.read_text(encoding="utf-8").splitlines()[1:])
    return next(line["data"] for line in lines if f".{kind}." in line["type"])


def open_year(served):
    """Open a year whose pledge awaits its signatures, and return the programs of its two units."""
    root = root_publisher(served)
    record(served.url, root, "cluster-formed.v1", {"cluster": "KHOI", "name_vi": "Khối", **SINCE})
    for unit in ("SOA", "SOB"):
        record_new_unit(served.url, root, unit)
        member = {"cluster": "KHOI", "unit": unit, **SINCE}
        record(served.url, root, "membership-started.v1", member)
    record(served.url, root, "cycle-opened.v1", {}, CYCLE)
    chair = Program(served, "/units/SOA")
    member = Program(served, "/units/SOB")
    officer = {"office": "chair", "unit": "SOA", "elected_on": f"{LAST_YEAR - 1}-12-20"}
    authority = Program(served, f"/authorities/{AUTHORITY}")
    authority.send("ballots.officer-carried-over", officer | {"basis": "Biên bản"})
    chair.send("pledges.pledge-drafted", example("pledge-drafted"))
    return chair, member


def test_a_lost_day_that_is_resent_in_the_wrong_order_is_left_to_the_auditor(tmp_path):
    backup = tmp_path / "backup"
    keys = tmp_path / "keys"
    with Served(tmp_path) as served:
        served.start(*IDENTITY, "--access", "public")
        programs = open_year(served)
        chair, member = programs
        succeeded(served.admin("backup", backup, "--plain-keys", "--same-disk", "--keys", keys))
        chair.send("pledges.pledge-signed", example("pledge-signed"))
        evidence = [member.upload(pdf(10_000))]
        report = {"unit": "SOB", "kind": "half-year", "evidence": evidence}
        member.send("units.report-submitted", report)
        member.send("pledges.pledge-signed", example("pledge-signed") | {"unit": "SOB"})

    with Served(tmp_path, "new") as restored:
        shutil.copytree(keys, restored.data / "secrets")
        succeeded(restored.admin("restore", backup, "--without-receipts", "--reason", "Hỏng ổ đĩa"))
        restored.start("--access", "public")
        receipts = tmp_path / "receipts"
        receipts.mkdir()
        for program in reversed(programs):
            program.url = restored.url
            lost = json.loads(program.attempt("outbox", "flush", "--json").stdout)["events"]
            flushed = program.attempt("outbox", "flush", *(f"--resend={one['id']}" for one in lost))
            # The backup lacks the file that the member's report cites.
            assert flushed.returncode == (8 if program is member else 0), flushed.stderr
            (receipts / f"{program.code}.jws").write_text(program.run("outbox", "receipts"))
        last = record_new_unit(restored.url, root_publisher(restored))
        restored.wait_until_verifiable(last)
        policy = restored.data / "secrets" / "founding" / "policy.txt"
        fingerprint = key_fingerprint(read_policy(policy.read_text(encoding="utf-8")))
        options = ("--evidence", receipts, "--into", tmp_path / "audit", "--language", "en")
        result = thidua("report", restored.url, "--fingerprint", fingerprint, *options)

    assert result.returncode == 9, result.stderr
    [page] = (tmp_path / "audit").glob("bao-cao-*")
    text = page.read_text(encoding="utf-8")
    assert "The log: all " in text
    assert "lost events that the receipts show: 3. Those are back in the log." in text
    assert "The replay found no difference" in text
    assert "no receipt for 1 of the lost positions" in text
