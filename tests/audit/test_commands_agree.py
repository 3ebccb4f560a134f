"""Every command of an auditor takes the archives and the fingerprint that ``verify`` takes."""

import shutil

import pytest

from tests.audit.commands import APP, RUN
from tests.released.opened import unpacked
from thidua.audit.verifying import policy_in
from thidua.tlog.key_fingerprint import key_fingerprint

CYCLE = "BVHTTDL/BGPB/2020"
ARGUMENTS = {
    "replay": "{archive} --at 20",
    "diff": "{archive} {archive}",
    "explain": f"{{archive}} pledge {CYCLE}",
    "duties": "LCA {archive} --at 40",
    "export": "{archive} --to {out} --format jsonl --at 20",
    "minutes": f"{{archive}} {CYCLE} phieu-1",
    "paper": f"{{archive}} {CYCLE} giao-uoc --into {{out}}",
}


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    folder = unpacked("seed-year", tmp_path_factory.mktemp("agree") / "year", "0.8.0")
    for path in folder.rglob("*"):
        path.touch()  # ZIP cannot hold the recorded files' time, which is in 1970.
    packed = shutil.make_archive(folder / "copy", "zip", folder / "archive")
    policy = policy_in(folder / "policy.txt", folder / "archive")
    return packed, key_fingerprint(policy)


@pytest.mark.slow
@pytest.mark.parametrize("name", [command.name for command in APP.registered_commands])
def test_a_zip_file_opens_with_the_fingerprint_and_not_without(year, tmp_path, name):
    packed, fingerprint = year
    words = [word.format(archive=packed, out=tmp_path) for word in ARGUMENTS[name].split()]

    untrusted = RUN.invoke(APP, [name, *words])
    trusted = RUN.invoke(APP, [name, *words, "--fingerprint", fingerprint])

    assert (untrusted.exit_code, trusted.exit_code) == (2, 0), trusted.output


def test_a_question_without_a_ballot_lists_the_years_ballots(year):
    packed, fingerprint = year

    answer = RUN.invoke(APP, ["explain", packed, "ballot", CYCLE, "--fingerprint", fingerprint])

    assert answer.exit_code == 2
    assert all(f"phieu-{number}" in answer.output for number in (1, 2, 3, 4))


def test_a_mistyped_year_is_not_found_and_does_not_fail_the_log(year):
    packed, fingerprint = year
    words = ["explain", packed, "ranking", "BVHTTDL/BGPB/2002", "--fingerprint", fingerprint]

    assert RUN.invoke(APP, words).exit_code == 5
