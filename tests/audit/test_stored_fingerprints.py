"""After a log's key is replaced, no command goes on silently under the fingerprint that it stored."""

import io
import sys
from dataclasses import replace

import pytest

from tests.audit.commands import run
from tests.audit.copies import Copy
from tests.audit.served_archive import site
from tests.audit.stopped_host import new_host
from thidua import audit_log
from thidua.cli.answers import Exit, exit_of, identity
from thidua.cli.ballot_trust import NewFingerprintNeededError
from thidua.cli.custody import read_log
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.key_fingerprint import OtherKeysError
from thidua.tlog.notes import COSIGNATURE, NoteSigner
from thidua.tlog.policy import read_policy, write_policy


@pytest.fixture
def host(tmp_path):
    return new_host(tmp_path / "host")


@pytest.fixture
def vote(tmp_path, monkeypatch, capsys):
    """Return a function that reads the log as a voter's command does, and returns the trusted key and the messages."""

    def read(archive, typed="", policy=None):
        monkeypatch.setattr(sys, "stdin", io.StringIO(typed))
        settings = identity(archive=str(archive), custody=tmp_path / "custody", policy=policy)
        key = read_log(settings, "BO/CUM/2020").held.policy.log
        return key, capsys.readouterr().err

    return read


@pytest.mark.parametrize("is_key_lost", [False, True])
def test_a_voter_is_asked_for_the_new_fingerprint_once(host, vote, is_key_lost):
    with site(host.public) as url:
        archive = f"{url}/archive"
        vote(archive, host.fingerprint)
        assert vote(archive) == (host.policy.log, "")
        if is_key_lost:
            host.log.key.unlink()
        host.replace()
        host.grow()

        with pytest.raises(NewFingerprintNeededError, match=r"policy\.txt") as unanswered:
            vote(archive)
        assert exit_of(unanswered.value) is Exit.USAGE
        assert vote(archive, host.fingerprint)[0] == host.policy.log
        assert vote(archive) == (host.policy.log, "")


def test_the_old_fingerprint_works_with_a_warning_and_is_asked_for_every_time(host, vote, tmp_path):
    fingerprint, key = host.fingerprint, host.policy.log
    host.replace()

    for _ in range(2):
        trusted, said = vote(host.public, fingerprint)
        assert trusted == key
        assert "The next command asks again" in said
    with pytest.raises(OtherKeysError):
        vote(host.public, new_host(tmp_path / "other").fingerprint)


def test_a_configured_policy_gets_the_new_key_and_keeps_its_witnesses(host, vote, tmp_path):
    witness = NoteSigner("w.example.vn", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
    file = tmp_path / "own-policy.txt"
    witnesses = {"W": witness.public}
    file.write_text(write_policy(replace(host.policy, witnesses=witnesses)), encoding="utf-8")
    host.replace()

    vote(host.public, host.fingerprint, file)

    assert read_policy(file.read_text("utf-8")) == replace(host.policy, witnesses=witnesses)


def test_an_auditors_other_commands_warn_under_the_old_policy(host, tmp_path):
    old = host.policy
    host.replace()

    for policy in (old, host.policy):
        copy = Copy(host.public, host.log.signer, policy)
        said = run(copy, tmp_path, "diff", str(host.public)).stderr
        assert ("newer key fingerprint" in said) == (policy is old)


def test_the_report_mentions_a_replacement_under_either_fingerprint(host, tmp_path):
    def mentions(fingerprint):
        report = audit_log(host.public, fingerprint, tmp_path / "audit", language="en")
        return "key was replaced once" in report.path.read_text(encoding="utf-8")

    old = host.fingerprint
    assert not mentions(old)
    host.replace()
    assert mentions(old)
    assert mentions(host.fingerprint)
