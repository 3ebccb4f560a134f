"""Which tests ``.ci/run`` leaves to ``.ci/run --all``."""

import re
import subprocess
import sys

import pytest

from tests.released.opened import RELEASED
from tests.support.extended import TENTHS, deal, read_kept_counts, spread
from tests.support.paths import ROOT


def test_every_listed_test_exists():
    missing = [
        name
        for path, name in read_kept_counts()
        if f"def {name}(" not in path.read_text(encoding="utf-8")
    ]
    assert missing == []


@pytest.mark.parametrize(("count", "kept"), [(0, ""), (1, "g"), (2, "ag"), (4, "aceg")])
def test_the_kept_cases_are_spread_evenly(count, kept):
    assert spread(list("abcdefg"), count) == list(kept)


def test_every_release_is_replayed_but_only_the_oldest_and_the_newest_are_served():
    files = [f"tests/released/test_{name}.py" for name in ("data", "judges")]
    command = [sys.executable, "-m", "pytest", "--co", "-q", "-m", "not extended and not long"]
    selected = subprocess.check_output([*command, *files], cwd=ROOT, text=True).splitlines()

    def releases_of(test):
        return set(re.findall(r"\d+\.\d+\.\d+", " ".join(one for one in selected if test in one)))

    assert releases_of("test_the_seed_year_is_judged") == set(RELEASED)
    assert releases_of("test_services_start") == {RELEASED[0], RELEASED[-1]}
    assert releases_of("test_every_address") == {RELEASED[0], RELEASED[-1]}


@pytest.mark.parametrize(
    ("count", "tenths"),
    [(8, "88888888"), (9, "888889999"), (18, "888888999999000000")],
)
def test_a_few_cases_of_a_file_stay_together_and_many_are_shared(count, tenths):
    assert "".join(map(str, deal(count, 18))) == tenths


def test_no_tenth_has_more_than_its_part_of_a_large_file():
    assert sorted(deal(200, 3)) == sorted([*range(TENTHS)] * 20)


def collected(expression, *files):
    command = [sys.executable, "-m", "pytest", "--co", "-q", "-m", expression, *files]
    lines = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    return {line for line in lines if "::" in line}


LISTED = "tests/released/test_data.py"
MARKED = "tests/shared/publishing/test_following_a_restore.py"


def test_exactly_the_extended_cases_have_a_tenth():
    numbered = " or ".join(f"tenth(number={number})" for number in range(TENTHS))

    assert collected(numbered, LISTED, MARKED) == collected("extended and not long", LISTED, MARKED)


def test_make_adds_the_same_tenth_of_a_file_alone_and_it_needs_few_releases():
    command = ["make", "--dry-run", "test-system", "TENTH=3", "ARGS=-x"]
    commands = subprocess.check_output(command, cwd=ROOT, text=True)
    [selection] = re.findall(r'and not long and (.*)" -x', commands)
    tenth = collected("tenth(number=3)", LISTED)

    taken = collected(f"extended and {selection}", "tests/released/test_archives.py", LISTED)

    assert {case for case in taken if case.startswith(LISTED)} == tenth
    assert 1 <= len(set(re.findall(r"\d+\.\d+\.\d+", " ".join(tenth)))) <= 3
