"""Units merge, leave, are suspended or stay away at any stage: somebody can always go on, and what was decided stands."""

import os
import random
from collections import Counter
from typing import Final

import pytest

from tests.rules.disturbed_year import Cluster
from tests.rules.whole_year import MATTERS, STAGES
from tests.support.seeds import seeds
from thidua.contracts import ballots as b

CASES: Final = int(os.environ.get("THIDUA_RULES", "10"))
"""How many years are tried; ``make test-long`` tries more."""


@pytest.mark.search
def test_through_whatever_happens_to_its_units_a_year_comes_to_its_outcomes(
    capsys: pytest.CaptureFixture[str],
) -> None:
    happened: Counter[str] = Counter()
    for seed in seeds(CASES):
        chance = random.Random(seed)
        cluster = Cluster(chance, often=chance.choice((0.02, 0.05, 0.1)))
        try:
            for stage in STAGES:
                stage(cluster)
            _closed_with_its_outcomes(cluster)
        except AssertionError as failed:
            failed.add_note(f"year {seed}, {dict(cluster.happened)}")
            raise
        happened += cluster.happened
    with capsys.disabled():
        told = ", ".join(f"{what} {number}" for what, number in sorted(happened.items()))
        print(f"\n{CASES} whole years in which units {told}")
    assert sum(happened.values()) > CASES


def _closed_with_its_outcomes(cluster: Cluster) -> None:
    """Every matter is decided, no decided ballot was voided, and whoever was proposed got the award."""
    told, cycle = cluster.together.told, cluster.voting
    assert cycle.frame.closed
    decided = {one.ballot: one.about for one in told(b.OutcomeDecided)}
    assert set(decided.values()) == set(MATTERS)
    assert {cycle.ballots[name].state for name in decided} == {"closed"}
    proposed = {(one.unit, one.title) for one in told(b.ProposalRecorded)}
    assert proposed == {(one.unit, one.award) for one in told(b.AwardDecided)}
