"""Both verifiers say whose receipts they had, and which files of a folder they could not use."""

import dataclasses
import json
import subprocess
from pathlib import Path

import pytest

from tests.audit.attacks import before_vote
from tests.audit.both_verifiers import Report, both_verifiers
from tests.audit.dishonest import HonestYear, payload
from thidua.audit.review import PublisherEvidence
from thidua.audit.verifying import Task, verify
from thidua.cli.verify import _report_answer_first, report
from thidua.client.receipt_files import ReceiptFileError, read_receipt_files
from thidua.language import Language, in_language
from thidua.tlog.policy import write_policy

pytestmark = pytest.mark.foreign
VERIFIER = Path(__file__).parents[2] / "shared/verifiers/verify.mjs"


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"))


@pytest.fixture
def operator(year):
    """Return a log that ends with a vote of SLA, who holds the vote and both kinds of receipt."""
    operator, vote = before_vote(year)
    operator.acknowledge(vote.jws, vote.arrival)
    operator.record(vote.jws, vote.arrival)
    return operator


def test_an_event_is_covered_once_and_only_by_a_genuine_receipt_that_was_kept_with_it(
    operator, tmp_path
):
    vote, arrival, _, receipt = operator.kept
    forged = f"{receipt.rpartition('.')[0]}.{arrival.rpartition('.')[2]}"
    sources = [payload(entry.jws.decode())["source"] for entry in operator.entries()]
    with both_verifiers(tmp_path) as verify_with_both:
        for kept, expected in [
            ([vote, arrival, receipt], (1, 0)),
            ([vote, arrival], (1, 0)),
            ([receipt], (0, 1)),
            ([vote, forged], (0, 0)),
        ]:
            operator.kept = kept
            python, javascript = verify_with_both(operator)["with receipts"]
            assert python.document["coverage"] == javascript.document["coverage"]
            offices = {office["source"]: office for office in python.document["coverage"]}
            voter = offices.pop("/units/SLA")
            assert (voter["with_receipt"], voter["uncounted"]) == expected
            assert voter["events"] == sources.count("/units/SLA")
            assert [office["with_receipt"] for office in offices.values()] == [0] * 7


def test_full_coverage_does_not_prove_that_nothing_was_dropped(operator, tmp_path):
    for sent in operator.year.sent:
        if sent.size < operator.size:
            operator.acknowledge(sent.jws, sent.arrival)
    found = operator.audit(operator.seal(tmp_path), operator.kept)
    found = dataclasses.replace(found, results=[one for one in found.results if one.check != "V15"])
    text = in_language(_report_answer_first(found, strict=False), Language.EN)
    assert "Not proven: that the server dropped" in text.splitlines()[0]
    assert len(found.coverage) == 8
    for office in found.coverage:
        line = f"{office.name}: {office.events}/{office.events}"
        assert line in text
        assert line in report(found)


@pytest.mark.parametrize("name", ["notes.db", "damaged.JWS"])
def test_each_unusable_file_of_a_folder_is_named(operator, tmp_path, name):
    folder = tmp_path / "receipts"
    (folder / "sla").mkdir(parents=True)
    (folder / "sla" / "phone.txt").write_text("\n".join(operator.kept))
    (folder / "Thumbs.db").write_bytes(b"\0")
    (folder / name).write_bytes(b"\xff\xfe\x00\xd8\x00")
    archive = operator.seal(tmp_path / "archive")
    policy = tmp_path / "policy.txt"
    policy.write_text(write_policy(operator.policy))
    evidence = PublisherEvidence(read_receipt_files([folder]))
    python = verify(Task(archive, operator.policy, evidence=evidence)).document()
    command = ["node", VERIFIER, archive, policy, "--json", "--receipts", folder]
    javascript = json.loads(subprocess.run(command, capture_output=True, check=False).stdout)
    for document in (python, javascript):
        [unused] = [one for one in document["caveats"] if one["kind"] == "file-not-used"]
        assert name in unused["vi"]
        assert name in unused["en"]
        assert Report(document).checks["V18"] == 9
        assert sum(office["with_receipt"] for office in document["coverage"]) == 1


@pytest.mark.parametrize("target", ["phone.txt", "gone"], ids=["loop", "broken link"])
def test_neither_verifier_passes_over_a_file_that_it_cannot_open(operator, tmp_path, target):
    folder = tmp_path / "receipts"
    folder.mkdir()
    (folder / "sla.jws").write_text("\n".join(operator.kept))
    (folder / "phone.txt").symlink_to(target)
    with pytest.raises(ReceiptFileError, match=r"phone\.txt"):
        read_receipt_files([folder])
    policy = tmp_path / "policy.txt"
    policy.write_text(write_policy(operator.policy))
    command = ["node", VERIFIER, operator.seal(tmp_path / "archive"), policy, "--receipts", folder]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, "phone.txt" in done.stdout) == (9, True)


def test_a_folder_without_receipts_is_refused(tmp_path):
    (tmp_path / "notes.txt").write_text("none")
    with pytest.raises(ReceiptFileError, match=r"notes\.txt"):
        read_receipt_files([tmp_path])
