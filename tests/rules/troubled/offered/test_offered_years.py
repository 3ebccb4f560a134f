"""In years that follow the judges' offers, the readers agree with the judges about what is open and what was recorded."""

from functools import cache

import pytest

from tests.rules.troubled.offered.inspection import SETBACKS
from tests.rules.troubled.offered.walk import FIXED_YEARS
from tests.rules.troubled.playing import describe_unreached, play_offered
from tests.rules.troubled.statements import OfferedFact
from tests.support.seeds import seeds

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]
played = cache(play_offered)
LESSER_AWARD_YEAR = 5
"""A seed with the setback that the first ones do not reach."""


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(FIXED_YEARS))
def test_readers_agree_with_the_offers(seed):
    mismatches = played(seed).mismatches

    assert not mismatches, "\n".join(map(str, mismatches))


def test_readers_agree_with_the_offers_of_the_newest_judge_version():
    mismatches = played(FIXED_YEARS).mismatches

    assert not mismatches, "\n".join(map(str, mismatches))


def test_the_fixed_years_have_every_setback():
    years = [played(seed) for seed in (*range(FIXED_YEARS), LESSER_AWARD_YEAR)]
    assert not years[-1].mismatches, "\n".join(map(str, years[-1].mismatches))
    reached = {name for year in years for name in year.reached}
    print(describe_unreached(reached))

    assert reached >= set(SETBACKS)


def test_the_fixed_years_check_every_fact():
    facts = {one.fact for seed in range(FIXED_YEARS) for one in played(seed).comparisons}

    assert facts >= set(OfferedFact)
