"""What no rule may rest on: the codes of units, the order in which they are listed, and whose event comes first."""

import os
from collections import Counter
from collections.abc import Iterator
from typing import Final

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from tests.rules.short_year import CODES, NUMBERS, Facts, IrrelevantInputs, outcome, played
from thidua.contracts.rulebook import TieRule

CASES: Final = int(os.environ.get("THIDUA_RULES", "12"))
"""How many years are tried; ``make test-long`` tries more."""
STEPS: Final = (
    TieRule(by="base"),
    TieRule(by="group", group="A"),
    TieRule(by="report-date"),
    TieRule(by="conference"),
)
TOLD: Final = IrrelevantInputs(CODES, tuple(NUMBERS))

few = st.integers(0, 1)
yes = st.just(frozenset(NUMBERS)) | st.frozensets(st.sampled_from(NUMBERS), min_size=2)
"""Few different points and many votes for all, so that many years have a tie."""
years = st.builds(
    Facts,
    about=st.sampled_from(("co-bo", "chair")),
    form=st.sampled_from(("agree", "agree", "choose")),
    places=st.just(1),
    rounds=st.integers(1, 2),
    ties=st.sets(st.sampled_from(range(len(STEPS)))).map(
        lambda chosen: tuple(STEPS[at] for at in sorted(chosen))
    ),
    points=st.tuples(*[st.tuples(few, few)] * len(CODES)),
    reported=st.tuples(*[st.integers(0, 1)] * len(CODES)),
    nominees=st.permutations(NUMBERS).map(lambda all_: tuple(all_[:3])),
    votes=st.tuples(*[st.tuples(*[yes] * len(CODES))] * 2),
    chosen=st.permutations(NUMBERS).map(tuple),
)
tellings = st.builds(
    IrrelevantInputs,
    codes=st.permutations(CODES).map(tuple),
    order=st.permutations(NUMBERS).map(tuple),
)


@pytest.fixture(scope="module")
def tried() -> Iterator[Counter[str]]:
    """What the years tried had in them, told at the end."""
    counted: Counter[str] = Counter()
    yield counted
    told = ", ".join(f"{number} {what}" for what, number in sorted(counted.items()))
    print(f"\nyears told twice, with other codes and in another order: {told}")


@settings(deadline=None, max_examples=CASES, database=None, phases=[Phase.generate])
@given(facts=years, telling=tellings)
def test_a_year_comes_to_the_same_with_other_codes_and_in_another_order(
    tried: Counter[str], facts: Facts, telling: IrrelevantInputs
) -> None:
    found = outcome(played(facts, TOLD), TOLD)

    assert outcome(played(facts, telling), telling) == found

    tried["in all"] += 1
    tried["with a further round"] += bool(found["again"])
    tried["with a tie left open"] += bool(found["open"])
