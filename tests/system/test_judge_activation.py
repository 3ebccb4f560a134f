"""A running log moves to a newer judge version at any moment: it verifies, and nothing becomes due twice or never."""

import os
import random
from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime
from typing import Any

import pytest

from services.tools.demo.format import Scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import JUDGES, plan_sandbox_log
from tests.system.activation import SCENARIO, activated_at
from thidua.audit.rejudging import Rejudging
from thidua.contracts import SERVICES, Event
from thidua.contracts.ballots import EligibilityDetermined
from thidua.contracts.units import CalendarPublishedV2
from thidua.deciding import Judge, Judgement, Refused, View
from thidua.deciding.log_index import recorded_event, service_source
from thidua.log.entry import Entry, read_entry
lazy from thidua.deciding.genesis import Founding

PLACES = range(len(SCENARIO.lines) + 1)
ASKED = os.environ.get("THIDUA_ACTIVATIONS", "4")
"""How many places are tried; ``make test-long`` tries every one."""
CHOSEN = PLACES if ASKED == "all" else sorted(random.Random(2020).sample(PLACES, int(ASKED)))


def saying_more(judge: Judge[Any]) -> Judge[Any]:
    """The judge with one more answer that version 2 changes: its refusals name the version."""

    def judged(event: Event, view: View[Any], rx: datetime) -> Judgement:
        judgement = judge.judge(event, view, rx)
        if view.version > 1 and isinstance(judgement, Refused):
            return Refused(judgement.code, {**judgement.facts, "version": view.version})
        return judgement

    return replace(judge, judge=judged)


CHANGED = tuple(saying_more(judge) for judge in JUDGES)


def played(scenario: Scenario, founding: Founding) -> list[Entry]:
    door: Any = PureDoor(founding, CHANGED)
    ScenarioPlayer(scenario, door, founding.root, founding.root_kid).play()
    return [read_entry(position, raw) for position, raw in enumerate(door.raw, 1)]


def said_by_services(entries: Iterable[Entry]) -> Counter[tuple[str, str]]:
    """What the services said themselves: types and subjects."""
    own = {service_source(service) for service in SERVICES}
    events = [recorded_event(entry) for entry in entries if entry.is_recorded]
    # By version 2 one determination of eligibility is several events, one for each title.
    told = {
        (
            event.subject,
            event.data.version if isinstance(event.data, EligibilityDetermined) else at,
        ): event
        for at, event in enumerate(events, 1_000)
        if event.source in own
    }
    return Counter((event.data.TYPE, event.subject) for event in told.values())


@pytest.fixture(scope="module")
def founding(tmp_path_factory: pytest.TempPathFactory) -> Founding:
    return replace(plan_sandbox_log(SCENARIO, tmp_path_factory.mktemp("keys")), judges=1)


@pytest.fixture(scope="module")
def under_version_1(founding: Founding) -> list[Entry]:
    return played(SCENARIO, founding)


@pytest.mark.parametrize("place", CHOSEN)
def test_a_version_may_begin_anywhere_in_a_year(
    place: int, founding: Founding, under_version_1: list[Entry]
) -> None:
    entries = played(activated_at(place), founding)

    rejudged = Rejudging(CHANGED, origin=founding.origin, signatures=False).run(entries)

    assert set(rejudged.versions) == {1, 2}
    assert said_by_services(entries) == said_by_services(under_version_1)
    unchanged = Rejudging(JUDGES, origin=founding.origin, signatures=False)
    refused_later = [e for e in entries if e.refused and not e.said and e.by.endswith("/2")]
    if refused_later:
        with pytest.raises(Exception, match="the judge refuses it"):
            unchanged.run(entries)


def test_a_type_of_a_later_version_is_unknown_until_it_is_activated(founding: Founding) -> None:
    def published(version: int) -> Scenario:
        calendar = SCENARIO.lines[0].model_copy(
            update={"type": CalendarPublishedV2.TYPE, "expect": "TYPE_UNKNOWN"}
        )
        told = activated_at(0).lines[: 3 * (version - 1)]
        if version == CalendarPublishedV2.SINCE:
            calendar = calendar.model_copy(update={"expect": None})
        return Scenario(SCENARIO.setup, (*told, calendar), tuple(range(1, 5)[: len(told) + 1]))

    for version in (1, 2):
        last = played(published(version), founding)[-1]
        assert last.is_recorded is (version == CalendarPublishedV2.SINCE)
        assert last.by == f"units/{version}"
