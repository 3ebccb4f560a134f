"""The authority's overview, which remembers each cluster's work, equals one that counts everything again."""

from collections import Counter

import pytest

from services.portal.features.home.cluster_overview import OverviewCache
from tests.bench.province import AUTHORITY, province_scenario
from tests.portal.features.home.screens import DESK, screen
from tests.portal.journeys.played_desk import PlayedDesk

pytestmark = pytest.mark.slow


def test_the_remembered_work_is_current_after_each_event_of_two_clusters(tmp_path, monkeypatch):
    pending_work = OverviewCache.pending_work
    remembered = []
    recounted = []

    def compare(cache, request, known):
        remembered.append(pending_work(cache, request, known))
        recounted.append(pending_work(OverviewCache(), request, known))
        return remembered[-1]

    monkeypatch.setattr(OverviewCache, "pending_work", compare)
    scenario = province_scenario(2)
    start = next(line for line in scenario.lines if ".conference-closed." in line.type)
    with PlayedDesk(tmp_path, scenario, lambda line: line is start) as desk:
        for line in scenario.lines[scenario.lines.index(start) :]:
            desk.publish_lines([line])
            screen(desk, f"{DESK}/{AUTHORITY}")
    assert remembered == recounted
    received = {sum(work.values(), Counter())["receive"] for work in recounted}
    assert len(received) > 2
