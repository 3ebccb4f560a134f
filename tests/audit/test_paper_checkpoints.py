"""Minutes that were downloaded earlier expose a rewritten log in both verifiers, without receipts or a witness."""

import json
import subprocess

import pytest

from services.tools.demo.sandbox import JUDGES
from tests.audit.attacks import declare_restore
from tests.audit.both_verifiers import Report
from tests.audit.dishonest import HonestYear, Operator, at
from tests.audit.held_papers import download
from tests.support.paths import ROOT
from thidua.audit.paper_files import read_papers
from thidua.audit.review import PublisherEvidence
from thidua.audit.verified_archive import hold
from thidua.audit.verifying import Task, verify
from thidua.tlog.policy import write_policy

pytestmark = pytest.mark.foreign
LATER = at("11-21 10:00")


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("honest"))


@pytest.fixture(scope="module")
def minutes(year, tmp_path_factory):
    """The conference's minutes as a file, and the text of their QR code."""
    folder = tmp_path_factory.mktemp("minutes")
    operator = Operator(year, len(year.raw))
    archive = hold(operator.seal(folder), operator.policy)
    return download(archive, "bien-ban-hoi-nghi", folder)[-1], archive.checkpoint.text


def verdicts(operator, folder, file, code):
    """Return the exit code and the papers' states, on which both verifiers must agree."""
    archive = operator.seal(folder / "log")
    policy = folder / "policy.txt"
    policy.write_text(write_policy(operator.policy))
    evidence = PublisherEvidence(papers=read_papers([file]))
    first = verify(Task(archive, operator.policy, JUDGES, evidence=evidence)).document()
    command = ["node", ROOT / "shared/verifiers/verify.mjs", archive, policy, "--json"]
    node = subprocess.run([*command, "--paper", code], capture_output=True, check=False)
    states = [paper["state"] for paper in first["papers"]]
    assert [paper["state"] for paper in json.loads(node.stdout)["papers"]] == states
    # Neither has compared the text, so neither passes.
    assert (Report(first).exit_code or 9, first["passes"]) == (node.returncode, False)
    # Nothing but the paper tells.
    assert not any(code for check, code in Report(first).checks.items() if check != "V11")
    return node.returncode, *states


def without_a_vote(year, *, declared=False):
    vote = year.last("vote-cast", "SLA")
    operator = Operator(year, vote.size)
    if declared:
        declare_restore(operator, vote.arrival)
    for sent in year.sent[year.sent.index(vote) + 1 :]:
        operator.send(sent.jws, arrival=sent.arrival)
    assert operator.entry(vote.jws) is None
    return operator


def grown(operator, extra=0):
    while len(operator.raw) < len(operator.year.raw) + extra:
        operator.carry_on(LATER)
    return operator


def test_an_honest_log_continues_the_minutes(year, minutes, tmp_path):
    operator = grown(Operator(year, len(year.raw)), 2)
    assert verdicts(operator, tmp_path, *minutes) == (9, "continued")


@pytest.mark.parametrize("extra", [0, 3])
def test_a_log_without_a_vote_fails_once_it_has_the_size_of_the_minutes(
    year, minutes, tmp_path, extra
):
    operator = grown(without_a_vote(year), extra)
    assert verdicts(operator, tmp_path, *minutes) == (4, "disagrees")


def test_a_shorter_log_gives_no_conclusion(year, minutes, tmp_path):
    assert verdicts(without_a_vote(year), tmp_path, *minutes) == (9, "beyond-copy")


def test_a_restore_that_could_have_lost_the_vote_gives_no_conclusion(year, minutes, tmp_path):
    operator = grown(without_a_vote(year, declared=True))
    assert verdicts(operator, tmp_path, *minutes) == (9, "restored")


def test_a_restore_that_kept_all_the_entries_of_the_minutes_explains_nothing(
    year, minutes, tmp_path
):
    operator = grown(without_a_vote(year))
    declare_restore(operator, LATER)
    assert verdicts(operator, tmp_path, *minutes) == (4, "disagrees")


@pytest.mark.parametrize(
    ("scan", "expected"),
    [
        (
            lambda code: code.replace("\n", " ") + code.replace("\n", "\r\n"),
            (9, "continued", "continued"),
        ),
        (lambda code: code[:-5], (9, "unreadable")),
        (lambda code: "", (9, "unreadable")),
        (lambda code: f"khac.{code}", (9, "other-log")),
    ],
    ids=["other line breaks", "cut off", "empty", "another log"],
)
def test_a_scanned_text_is_continued_only_if_it_is_whole_and_of_this_log(
    year, minutes, tmp_path, scan, expected
):
    code = scan(minutes[1])
    assert verdicts(Operator(year, len(year.raw)), tmp_path, code, code) == expected
