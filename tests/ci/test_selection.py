"""Which tests ``.ci/run`` leaves to ``.ci/run --all``."""

import re
import subprocess
import sys

import pytest

from tests.released.opened import RELEASED
from tests.support.extended import read_kept_counts, spread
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
