"""In years with departures, mergers and setbacks, every reader says what the judges decided."""

from functools import cache

import pytest

from tests.rules.troubled.changes import ENDINGS
from tests.rules.troubled.playing import play_staged
from tests.rules.troubled.statements import Fact, Sum
from tests.rules.troubled.year import TROUBLES
from tests.support.seeds import seeds

pytestmark = pytest.mark.slow
YEARS = 3
played = cache(play_staged)


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(YEARS))
def test_readers_agree_with_the_judges(seed):
    mismatches = played(seed).mismatches

    assert not mismatches, "\n".join(map(str, mismatches))


def test_the_fixed_years_have_every_trouble():
    reached = {trouble for seed in range(YEARS) for trouble in played(seed).reached}

    assert reached == {*TROUBLES, *ENDINGS}


def test_the_fixed_years_recompute_every_kind_of_figure():
    assert {one.fact for seed in range(YEARS) for one in played(seed).comparisons} >= set(Sum)


@pytest.mark.parametrize("when", ["on", "as of"])
def test_the_fixed_years_check_every_fact(when):
    comparisons = [one for seed in range(YEARS) for one in played(seed).comparisons]

    assert {one.fact for one in comparisons if one.when.startswith(when)} >= set(Fact)
