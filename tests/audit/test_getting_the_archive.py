"""An auditor gets the whole archive from the site, and trusts only the keys of the paper record."""

import json
import shutil
import tarfile
from dataclasses import replace
from pathlib import Path
from zipfile import ZipFile

import httpx
import pytest
from typer.testing import CliRunner

from services.archive.snapshot import ArchiveSnapshot
from services.archive.store import Archive
from services.tools import log_app
from services.tools.installation.new_log import write_genesis_record
from tests.audit.served_archive import site
from tests.audit.zipped import repacked_zip, served_zip
from thidua.audit.authentic import Authenticity
from thidua.cli.app import app
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.key_fingerprint import LOG_KEY, key_fingerprint
from thidua.tlog.policy import read_policy, write_policy
from thidua.tlog.tiles import CHECKPOINT, KEPT, bundle_path

pytestmark = pytest.mark.slow

RELEASED = Path(__file__).parents[1] / "released"


def thidua(*arguments):
    return CliRunner().invoke(app, [str(argument) for argument in arguments])


def notes(folder):
    return {
        name: {note[:2] for note in KeptNotes(folder, name).every()}
        for name in (KEPT, "fingerprints")
    }


def test_an_address_and_a_fingerprint_suffice_for_every_check(copy):
    copy.pack()
    typed = key_fingerprint(copy.policy).lower().replace("-", " ").replace("0", "o")
    with site(copy.folder) as url:
        result = thidua("verify", url, "--fingerprint", typed, "--json")
    assert result.exit_code == 0, result.output
    checks = {check["check"]: check for check in json.loads(result.stdout)["checks"]}
    assert checks["V05"]["count"] == len(notes(copy.folder)[KEPT]) > 1
    assert checks["V15"]["verdict"] == "holds"


def test_the_keys_of_the_archive_are_never_trusted_alone(sealed_year, tmp_path):
    other = replace(sealed_year.policy, root_spki="another")
    (tmp_path / "policy.txt").write_text(write_policy(other))
    right, wrong = key_fingerprint(sealed_year.policy), key_fingerprint(other)
    mistyped = ("1" if right[0] != "1" else "2") + right[1:]
    with site(sealed_year.folder) as url:
        for options, code in (
            ([], 2),
            (["--fingerprint", ""], 2),
            (["--fingerprint", mistyped], 2),
            (["--fingerprint", wrong], 4),
            (["--fingerprint", right, "--policy", tmp_path / "policy.txt"], 4),
        ):
            assert thidua("verify", url, *options).exit_code == code, options
            assert thidua("archive", "copy", url, tmp_path / "copy", *options).exit_code == code
        assert thidua("archive", "policy", url, "--fingerprint", wrong).stdout == ""
        printed = thidua("archive", "policy", url, "--fingerprint", right).stdout
    assert read_policy(printed) == sealed_year.policy
    assert not (tmp_path / "copy").exists()


@pytest.mark.everyday("thidua archive")
def test_a_copy_is_completed_later_and_is_kept_if_the_site_rewrites_history(copy, tmp_path):
    target, options = tmp_path / "copy", ("--fingerprint", key_fingerprint(copy.policy))
    with site(copy.folder) as url:
        assert thidua("archive", "copy", url, target, *options).exit_code == 0
        min((target / KEPT).iterdir()).unlink()
        copy.pack()
        assert thidua("archive", "copy", f"{url}/archive/", target, *options).exit_code == 0
        assert notes(target) == notes(copy.folder)

        checkpoint, log_key = ((target / name).read_bytes() for name in (CHECKPOINT, LOG_KEY))
        *kept, second_last, last = copy.entries()
        copy.sealed_again([*kept, last, second_last])
        (copy.folder / LOG_KEY).write_bytes(log_key)
        assert thidua("archive", "copy", url, target, *options).exit_code == 4
    assert (target / CHECKPOINT).read_bytes() == checkpoint


def test_the_zip_file_has_the_listed_files_and_survives_compaction_while_it_streams(copy, tmp_path):
    with site(copy.folder) as url:
        listed = httpx.get(f"{url}/archive/").text.split()
        (tmp_path / "a.zip").write_bytes(httpx.get(f"{url}/archive/kho-luu.zip").content)
        assert httpx.get(f"{url}/archive/?size=x").status_code == 400
    with ZipFile(tmp_path / "a.zip") as packed:
        assert packed.namelist() == [f"archive/{path}" for path in listed]
    assert [path for path in listed if "entries" in path] == [bundle_path(0, copy.size)]

    parts = ArchiveSnapshot(copy.folder).stream_zip()
    first = [next(parts) for _ in range(5)]
    copy.pack()
    assert b"".join([*first, *parts]) == (tmp_path / "a.zip").read_bytes()


def test_a_repacked_zip_file_verifies_and_a_damaged_one_is_inconclusive(sealed_year, tmp_path):
    options = ("--fingerprint", key_fingerprint(sealed_year.policy))
    path = repacked_zip(sealed_year.folder, tmp_path / "a.zip")
    assert thidua("verify", path, *options).exit_code == 0
    path.write_bytes(served_zip(sealed_year.folder, path).read_bytes()[:-100])
    assert thidua("verify", path, *options).exit_code == 9


@pytest.mark.parametrize("release", ["0.1.0", "0.2.0"])
def test_the_archive_of_a_release_is_copied_with_its_policy_file(release, tmp_path):
    with tarfile.open(RELEASED / release / "seed-year.tar.xz") as packed:
        packed.extractall(tmp_path)
    policy, served, target = tmp_path / "policy.txt", tmp_path / "archive", tmp_path / "copy"
    fingerprint = ("--fingerprint", key_fingerprint(read_policy(policy.read_text())))
    with site(served) as url:
        assert "--policy" in thidua("verify", url, *fingerprint).stderr
        copied = thidua("archive", "copy", url, target, *fingerprint, "--policy", policy)
    assert copied.exit_code == 0, copied.output
    assert max(notes(target)["fingerprints"]) == max(notes(served)["fingerprints"])
    assert thidua("archive", "policy", target, *fingerprint).stdout == policy.read_text()


def test_an_upgraded_archive_gets_its_key_file_at_the_next_start(copy):
    (copy.folder / LOG_KEY).unlink()
    archive = Archive(copy.folder.parent, copy.signer, lambda: Authenticity(copy.signer.name))
    assert archive.key_fingerprint() is None
    archive.start()
    archive.stop()
    assert archive.key_fingerprint() == key_fingerprint(copy.policy)


def test_initialisation_writes_the_policy_and_an_older_log_gets_it_on_request(
    year_home, sealed_year, tmp_path
):
    shutil.copytree(year_home / "keys", tmp_path / "keys")
    policy, path = sealed_year.policy, tmp_path / "policy.txt"
    record = write_genesis_record(tmp_path, policy.log.name, 9, "BVHTTDL/root", policy.root_spki)
    assert json.loads(record)["key_fingerprint"] == key_fingerprint(policy)
    assert read_policy(path.read_text()) == policy

    path.unlink()
    old = {"origin": policy.log.name, "root_spki": policy.root_spki}
    (tmp_path / "founded.json").write_text(json.dumps(old))
    printed = CliRunner().invoke(log_app.app, ["policy", "--home", str(tmp_path)])
    assert key_fingerprint(policy) in printed.stdout
    assert read_policy(path.read_text()) == policy


def test_an_archive_in_a_relative_folder_is_served(tmp_path, monkeypatch):
    (tmp_path / CHECKPOINT).write_text("note")
    monkeypatch.chdir(tmp_path.parent)
    with site(Path(tmp_path.name)) as url:
        assert httpx.get(f"{url}/archive/checkpoint").text == "note"
