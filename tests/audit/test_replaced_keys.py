"""What auditors and witnesses see after ``log replace-keys``, and what the command does with an archive."""

import json
import shutil
import subprocess
from itertools import count
from pathlib import Path

import pytest

from services.archive import signer as archive_signer
from services.archive.settings import ReportingSettings
from services.archive.store import PUBLIC, ForeignArchiveError, SealedLog
from services.backups.destination import log_identifier
from services.common.installation.founding_record import GenesisRecord
from services.tools.backing_up.backup_trust import trust_backup
from services.tools.installation.key_files import checkpoint_key_file
from services.tools.installation.key_files.log_key_trust import OutdatedKeysError
from tests.audit.served_archive import site
from tests.audit.signed_log import ORIGIN
from tests.audit.stopped_host import Host, new_host
from tests.audit.zipped import served_zip
from tests.released.opened import RELEASED, unpacked
from thidua.audit.verifying import Task, verify
from thidua.cli.archive_source import TrustAnchor, copy_archive, open_archive
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.key_fingerprint import (
    MistypedFingerprintError,
    OtherKeysError,
    parse_key_fingerprint,
)
from thidua.tlog.notes import COSIGNATURE, NoteSigner, unsigned
from thidua.tlog.policy import write_policy
from thidua.tlog.tiles import KEPT, kept_path
from thidua.tlog.witness import Witness, write_request

VERIFIER = Path(__file__).parents[2] / "shared" / "verifiers" / "verify.mjs"


@pytest.fixture
def host(tmp_path):
    return new_host(tmp_path / "host")


def python_verdict(folder, policy):
    """Return the failed checks, and whether a newer fingerprint is reported."""
    return summary(verify(Task(folder, policy)).document())


def javascript_verdict(folder, policy):
    file = folder.parent / "given.txt"
    file.write_text(write_policy(policy), encoding="utf-8")
    command = [shutil.which("node"), VERIFIER, folder, file, "--json"]
    return summary(json.loads(subprocess.run(command, capture_output=True, check=False).stdout))


def summary(report):
    failed = {check["check"] for check in report["checks"] if check["verdict"] == "fails"}
    return failed - {"V15"}, any(one["kind"] == "newer-fingerprint" for one in report["caveats"])


both_verifiers = pytest.mark.parametrize(
    "verdict", [python_verdict, pytest.param(javascript_verdict, marks=pytest.mark.foreign)]
)


@both_verifiers
def test_only_the_newest_key_rejects_every_copy_and_the_older_ones_warn(host, verdict):
    policies, copies = [host.policy], []
    for name in ("first", "second"):
        copies.append(host.copied(name))
        host.replace()
        host.grow()
        policies.append(host.policy)
    verdicts = [verdict(host.public, policy) for policy in policies]
    assert verdicts == [(set(), True), (set(), True), (set(), False)]
    for copy in copies:
        copy.grow()
        shutil.copy(host.public / "log-keys", copy.public)
        assert "V03" in verdict(copy.public, host.policy)[0]


@both_verifiers
def test_a_lost_key_fails_the_continued_log_and_points_to_the_new_paper(host, verdict):
    first = host.policy
    shutil.rmtree(host.folder / "keys")
    requests = host.replace()["register"]
    host.grow()
    assert [one["kid"] for one in requests] == [
        f"services/{name}-2" for name in ("units", "ballots", "pledges", "door")
    ]
    assert verdict(host.public, host.policy) == (set(), False)
    assert verdict(host.public, first) == ({"V03", "V05"}, True)


def test_each_fingerprint_finds_its_key_in_a_folder_a_zip_file_and_a_site(host, tmp_path):
    papers = {host.fingerprint: host.policy}
    copy = host.copied("copy")
    printed = host.replace()["key_fingerprint"]
    papers[printed] = host.policy
    assert (printed, len(printed.split("-"))) == (host.fingerprint, 8)
    packed = served_zip(host.public, tmp_path / "kho-luu.zip")
    with site(host.public) as url:
        for source in (host.public, packed, url):
            for fingerprint, policy in papers.items():
                trust = TrustAnchor.from_options(None, fingerprint)
                with open_archive(str(source), trust, None) as (folder, found):
                    assert found == policy
                    assert python_verdict(folder, found) == (set(), fingerprint != printed)
    with pytest.raises(OtherKeysError), open_archive(str(copy.public), trust, None):
        pass


def test_a_mistake_in_the_eighth_group_is_a_typing_error(host):
    printed = host.replace()["key_fingerprint"]
    assert parse_key_fingerprint(printed.lower()) == printed
    with pytest.raises(MistypedFingerprintError):
        parse_key_fingerprint(printed[:-1] + ("0" if printed[-1] != "0" else "1"))


@pytest.mark.parametrize("is_key_lost", [False, True])
def test_an_auditors_copy_crosses_to_the_new_fingerprint(host, tmp_path, is_key_lost):
    mine = tmp_path / "mine"
    with site(host.public) as url:
        copy_archive(url, mine, TrustAnchor(None, host.fingerprint), None)
        if is_key_lost:
            host.log.key.unlink()
        # The server has lost a note that the auditor has.
        (host.public / kept_path(KeptNotes(mine, KEPT).alone()[-1])).unlink()
        host.replace()
        host.grow()
        policy, _ = copy_archive(url, mine, TrustAnchor(None, host.fingerprint), None)
    assert python_verdict(mine, policy) == (set(), False)


def test_an_auditors_copy_of_another_history_does_not_cross(host, tmp_path):
    copy, mine = host.copied("copy"), tmp_path / "mine"
    entries, head = list(host.log.entries), dict(host.log.publisher.heads)
    copy.grow()
    host.log.entries, host.log.publisher.heads = entries, head
    with site(copy.public) as url:
        copy_archive(url, mine, TrustAnchor(None, copy.fingerprint), None)
    host.replace()
    host.grow()
    with site(host.public) as url, pytest.raises(ArchiveFaultError, match="another history"):
        copy_archive(url, mine, TrustAnchor(None, host.fingerprint), None)


def test_a_witness_keeps_its_state_and_refuses_the_copy_once_it_has_the_new_key(host, tmp_path):
    def submit(witness, one):
        sealed = SealedLog(one.folder)
        old = witness.seen(ORIGIN).size
        request = write_request(sealed.tile_folder(), sealed.checkpoint(), old)
        return witness.add_checkpoint(request, now=1).status

    cosigner = NoteSigner("w.example.vn", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
    assert submit(Witness(cosigner, {ORIGIN: host.policy.log}, tmp_path), host) == 200
    copy = host.copied("copy")
    host.replace()
    host.grow()
    copy.grow()
    switched = Witness(cosigner, {ORIGIN: host.policy.log}, tmp_path)
    assert (submit(switched, copy), submit(switched, host)) == (403, 200)


def test_the_witnesses_file_may_still_name_the_former_key(host):
    file = Path(shutil.copy(host.folder / "policy.txt", host.folder / "witnesses"))
    host.replace()
    key = host.log.key.read_text(encoding="ascii")
    settings = ReportingSettings(
        origin=ORIGIN, archive_dir=host.folder, signing_key=key, witnesses=file
    )
    assert settings.load_witness_policy() == host.policy


def test_the_backups_identity_stays_and_the_keys_stay_private(host):
    before = log_identifier(host.folder)
    host.replace()
    assert log_identifier(host.folder) == before
    assert host.log.key.stat().st_mode & 0o777 == 0o600


def test_a_run_that_stops_at_any_write_is_finished_by_the_next(host, monkeypatch):
    class Stopped(BaseException):
        pass

    write_whole = archive_signer.write_whole
    for allowed in count():
        one, writes = host.copied(f"stopped-{allowed}"), count()

        def write(*arguments, allowed=allowed, writes=writes, **options):
            if next(writes) == allowed:
                raise Stopped
            write_whole(*arguments, **options)

        with monkeypatch.context() as patch:
            patch.setattr(archive_signer, "write_whole", write)
            patch.setattr(checkpoint_key_file, "write_whole", write)
            try:
                one.replace()
                break
            except Stopped:
                pass
        assert json.loads(one.run("--json").stdout)["unfinished"]
        one.replace()
        assert len(GenesisRecord.read(one.folder).log_keys) == 2
        assert python_verdict(one.public, one.policy) == (set(), False)
        assert python_verdict(one.public, host.policy) == (set(), True)
    assert allowed > 5


def test_another_host_countersigns_with_the_first_hosts_key(host):
    other = host.copied("other")
    printed = host.replace()["key_fingerprint"]
    shutil.copytree(
        host.folder, other.folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns(PUBLIC)
    )
    with pytest.raises(ForeignArchiveError):
        other.archive().start()
    assert other.replace()["key_fingerprint"] == printed
    assert python_verdict(other.public, host.policy) == (set(), False)


def test_outdated_keys_continue_nothing_without_the_newest_paper(host):
    old = host.copied("old")
    printed = host.replace()["key_fingerprint"]
    shutil.rmtree(old.public)
    shutil.copytree(host.public, old.public)
    with pytest.raises(ForeignArchiveError):
        old.archive().start()
    before = old.files()
    for options in ((), ("--fingerprint", first_paper(old))):
        refused = old.run("--yes", *options)
        assert (refused.exit_code, "were replaced after" in refused.output) == (1, True)
    assert old.files() == before
    old.replace("--fingerprint", printed)
    assert len(GenesisRecord.read(old.folder).log_keys) == 3


def first_paper(host):
    return json.loads((host.folder / "founded.json").read_bytes())["key_fingerprint"]


def test_a_note_of_another_history_is_never_countersigned(host):
    size = SealedLog(host.folder).position
    forged = unsigned(ORIGIN, size - 1, bytes(32))
    note = forged.signed(host.log.signer.line(forged.text)).note
    (host.public / kept_path(size - 1)).write_text(note, encoding="utf-8")
    before = host.files()
    assert host.run("--yes").exit_code == 4
    assert host.files() == before


def test_nothing_changes_without_consent_or_while_the_archive_runs(host):
    archive = host.archive()
    archive.start()
    before = host.files()
    refused = host.run("--yes")
    assert (refused.exit_code, "is running" in refused.output) == (1, True)
    assert host.run().exit_code == 0
    assert host.files() == before
    archive.stop()


@pytest.mark.parametrize("release", RELEASED)
def test_the_keys_of_every_release_can_be_replaced(tmp_path, release):
    unpacked("backup", tmp_path, release)
    home = tmp_path / "keys"
    (tmp_path / "backup" / PUBLIC).rename(home / PUBLIC)
    host = Host(home, None)
    first = host.policy
    host.replace()
    assert python_verdict(host.public, first) == (set(), True)
    assert python_verdict(host.public, host.policy) == (set(), False)


def test_a_scheduled_backup_beside_an_older_one_shows_that_the_keys_are_outdated(host, tmp_path):
    old = host.copied("old")
    printed = host.replace()["key_fingerprint"]
    names = ("2026-11-24T190000Z-5c1e9a07", "2026-11-25T190000Z-5c1e9a07")
    earlier, later = (tmp_path / "scheduled" / name for name in names)
    shutil.copytree(old.public, earlier / PUBLIC)
    assert not trust_backup(earlier, old.folder).is_former
    shutil.copytree(host.public, later / PUBLIC)
    with pytest.raises(OutdatedKeysError, match=later.name):
        trust_backup(earlier, old.folder)
    assert trust_backup(earlier, old.folder, fingerprint=printed).is_former


def test_a_policy_file_with_the_former_key_is_no_consent_to_it(host):
    old = host.copied("old")
    host.replace()
    file = Path(shutil.copy(old.folder / "policy.txt", host.folder / "first.txt"))
    assert trust_backup(old.folder, host.folder, file).is_former
