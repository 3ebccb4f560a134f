"""Corrections and withdrawals in any order, sensible or not, never break a judge or the read models."""

import os
import random
from datetime import timedelta
from typing import Final

import pytest

from tests.rules.mistakes.mistakes import mistakes_in
from tests.rules.mistakes.read_models import projected_outcome
from tests.rules.mistakes.years import EXTENDED, year_named
from tests.support.seeds import seeds
from tests.units.any_events import withdrawal_of
from thidua.contracts.remedies import REMEDIES
from thidua.deciding import Recorded

RUNS_PER_YEAR: Final = int(os.environ.get("THIDUA_RULES", "4"))


@pytest.mark.parametrize("name", EXTENDED)
@pytest.mark.search
def test_the_judges_answer_every_remedy_in_every_state_and_agree(name: str) -> None:
    year, remedies = year_named(name), 0
    for seed in seeds(RUNS_PER_YEAR):
        rng = random.Random(f"{name} {seed}")
        length = rng.randrange(20, len(year.steps))
        log, now = year.clean[length].branch(), year.steps[length - 1].at
        for _ in range(120):
            # Recent steps are the likeliest to be still changeable, and the next ones to be accepted.
            index = min(max(length + 3 - int(rng.expovariate(1 / 12)), 0), len(year.steps) - 1)
            _, source, subject, data, _ = year.steps[index]
            if rng.random() < 0.3 and (mistakes := mistakes_in(year, index)):
                data = rng.choice(mistakes).data or data
            way = rng.choice(("again", "correct", "withdraw"))
            if way == "withdraw" and getattr(REMEDIES[type(data)], "withdrawn_by", ()):
                data = withdrawal_of(data)
                source = rng.choice((source, f"/authorities/{year.authority}"))
            now += timedelta(seconds=1)
            correction = "Nhập nhầm" if way == "correct" else None
            judgement = log.publish_event(now, source, data, subject, correction=correction)
            remedies += way != "again" and isinstance(judgement, Recorded)
            for cycle in (year.cycle, year.next_cycle):
                units, ballots, pledges = log.frames(cycle)
                assert units == ballots == pledges, (seed, data)
        if seed % 4 == 0:
            projected_outcome(log, year.cycle)
    assert remedies > 5 * RUNS_PER_YEAR
