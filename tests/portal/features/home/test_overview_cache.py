"""The authority's overview, which remembers each cluster's work, equals one that counts everything again."""

from collections import Counter

import pytest

from services.portal.features.home.cluster_overview import OverviewCache
from tests.bench.province import province_scenario
from tests.portal.features.home.screens import DESK, screen
from tests.portal.journeys.played_desk import PlayedDesk
from tests.rules.troubled.written_years import read_year

pytestmark = pytest.mark.slow


def visit_after_each_event(scenario, first_event, tmp_path, monkeypatch):
    """Return the remembered and the recounted work of each visit."""
    pending_work = OverviewCache.pending_work
    remembered = []
    recounted = []

    def compare(cache, request, known):
        remembered.append(pending_work(cache, request, known))
        recounted.append(pending_work(OverviewCache(), request, known))
        return remembered[-1]

    monkeypatch.setattr(OverviewCache, "pending_work", compare)
    start = next(line for line in scenario.lines if f".{first_event}." in line.type)
    with PlayedDesk(tmp_path, scenario, lambda line: line is start) as desk:
        for line in scenario.lines[scenario.lines.index(start) :]:
            desk.publish_lines([line])
            screen(desk, f"{DESK}/{desk.authority}")
    return remembered, recounted


@pytest.mark.parametrize("name", ["communes", "schools"])
def test_the_remembered_work_is_current_in_a_troubled_year(name, tmp_path, monkeypatch):
    remembered, recounted = visit_after_each_event(
        read_year(name), "cycle-opened", tmp_path, monkeypatch
    )
    assert remembered == recounted
    kinds = {kind for work in recounted for counts in work.values() for kind in counts}
    assert {"decide", "recognise"} <= kinds


def test_the_remembered_work_is_current_after_each_event_of_two_clusters(tmp_path, monkeypatch):
    remembered, recounted = visit_after_each_event(
        province_scenario(2), "conference-closed", tmp_path, monkeypatch
    )
    assert remembered == recounted
    received = {sum(work.values(), Counter())["receive"] for work in recounted}
    assert len(received) > 2
