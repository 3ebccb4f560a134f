"""Before each line of a year its publisher is offered what the judge then accepts, and not what it refuses."""

import random
from pathlib import Path
from typing import Final

import pytest

from services.tools.demo.shipped import SEED
from tests.tools.demo.going_by import Year, is_it
from thidua.contracts import units as u
lazy from thidua.contracts import Event

HERE: Final = Path(__file__).parent
SCENARIOS: Final = (SEED, HERE / "three-2023.jsonl", HERE / "tie-for-one-place.jsonl")
OPERATORS: Final = u.ClockAdvanced


@pytest.mark.parametrize("scenario", SCENARIOS, ids=lambda path: path.stem)
def test_what_is_accepted_was_offered_and_what_is_refused_was_not(
    scenario: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    year, lines = Year(scenario, tmp_path_factory.getbasetemp()), 0

    for entry, event in year.user_events():
        if not isinstance(event.data, OPERATORS):
            offered = any(is_it(offer, event) for offer in year.offered(event))
            assert offered is entry.is_recorded, (entry.position, event.source, event.data)
            lines += 1

    assert lines > 50


def test_whatever_a_judge_accepts_at_another_moment_or_from_somebody_else_is_offered_too(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    folder, chance = tmp_path_factory.getbasetemp(), random.Random(2023)
    events = [event for _, event in Year(SCENARIOS[1], folder).user_events()]
    year, accepted = Year(SCENARIOS[1], folder), 0

    for _, now in year.user_events():
        for event in chance.sample(events, 10):
            source = chance.choice(events).source
            tried = event._replace(source=source, rx=now.rx)
            if not isinstance(event.data, OPERATORS) and year.accepts(tried):
                assert any(is_it(offer, tried) for offer in year.offered(tried)), tried
                accepted += 1

    assert accepted > 20


def test_a_duty_that_is_done_is_owed_no_more(tmp_path_factory: pytest.TempPathFactory) -> None:
    year, done = Year(SEED, tmp_path_factory.getbasetemp()), 0
    before: Event | None = None

    for _, event in year.user_events():
        if before is not None:
            still = [one for one in year.offered(before) if one.is_required and is_it(one, before)]
            assert still == [], before
        owed = any(offer.is_required and is_it(offer, event) for offer in year.offered(event))
        before = event if owed else None
        done += owed

    assert done > 100
