"""Units merge, leave, are suspended or stay away at any stage: whoever may go on is offered it."""

import random
from typing import Final, override

import pytest

from tests.rules.disturbed_year import Cluster
from tests.rules.whole_year import STAGES
from tests.support.seeds import seeds
from tests.tools.demo.going_by import is_it
from tests.units import year_2020 as year
from thidua.contracts import EventData, Scope, service_of, upcast
from thidua.contracts.units import CrossCheckPlanned
from thidua.deciding.offers import Offer, hypothetical_event, offers
lazy from thidua.deciding import Refused

YEARS: Final = 6
MERGERS_DURING_THE_CROSS_CHECK: Final = (53, 619)
LOOKED_AT: Final = 0.15
"""How many of the events are held to what was offered before."""


class Asked(Cluster):
    """A cluster in which people look at what they are offered before they speak."""

    def __init__(self, chance: random.Random, often: float) -> None:
        self.looks, self.held = random.Random(often), 0
        super().__init__(chance, often)

    @override
    def publish(self, source: str, data: EventData) -> Refused | None:
        is_looked_at = self.looks.random() < LOOKED_AT or isinstance(data, CrossCheckPlanned)
        found = self.offered(source, data) if is_looked_at else None
        refused = super().publish(source, data)
        if found is not None and refused is None:
            subject = year.CYCLE if data.SCOPE is Scope.CYCLE else year.AUTHORITY
            ways = [upcast(data)]
            if getattr(data, "chair_absent", None):
                # The acting chair is offered it without the reason that anybody else owes.
                ways.append(ways[0].model_copy(update={"chair_absent": None}))
            events = [hypothetical_event(source, subject, self.now, way) for way in ways]
            assert any(is_it(offer, event) for offer in found for event in events), (source, data)
            self.held += 1
        return refused

    def offered(self, source: str, data: EventData) -> list[Offer]:
        """By the service that judges *data*; each offer can be written down as it stands."""
        self.together.settle(self.now)
        story = self.together.stories[service_of(data.TYPE) or ""]
        found = [
            offer
            for subject in (year.AUTHORITY, year.CYCLE)
            for offer in offers(story.judge, story.fold.view(), subject, source, self.now)
        ]
        for offer in found:
            type(offer.data).model_validate_json(offer.data.model_dump_json())
        return found


@pytest.mark.search
def test_whatever_happens_to_its_units_who_may_go_on_is_offered_it() -> None:
    held = 0
    for seed in (*seeds(YEARS), *MERGERS_DURING_THE_CROSS_CHECK):
        cluster = Asked(random.Random(seed), often=0.05)
        for stage in STAGES:
            stage(cluster)
        held += cluster.held
    assert held > YEARS * 10
