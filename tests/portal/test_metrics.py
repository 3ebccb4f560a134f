"""What the web process's metrics say about the authority's keys."""

from types import SimpleNamespace

import pytest

from services.caretaker.health.key_changes import recent_key_changes
from services.caretaker.health.polling import parse_metrics
from services.portal.metrics import WebMetrics
from services.reporting import metrics as read_model_metrics
from services.reporting.metrics import ProjectorMetrics
from tests.portal.features.workspace.office import new_cluster
from thidua.clock import parse_instant

KID, TIME = "BNV/nguyen-van-a", "2026-11-02T03:00:00.000Z"


@pytest.fixture
def pages(tmp_path, monkeypatch):
    changes = [("BNV", KID, "added", TIME), ("BNV", "BNV/cu", "added", "2020-01-01T00:00:00.000Z")]
    monkeypatch.setattr(read_model_metrics, "list_authority_key_changes", lambda _: changes)
    engine = new_cluster(tmp_path, ("AA",)).desk.engine
    processes = {"web": WebMetrics(), "projector": ProjectorMetrics()}
    for metrics in processes.values():
        metrics.refresh_from_database(engine)
    return {name: metrics.page().decode() for name, metrics in processes.items()}


def test_the_metrics_at_the_sites_port_name_no_key_and_the_status_still_warns_once(pages):
    def warnings(*names):
        figures = {name: parse_metrics(pages[name]) for name in names}
        snapshot = SimpleNamespace(figures=figures, now=parse_instant(TIME).timestamp())
        return [KID in problem.summary for problem in recent_key_changes(snapshot)]

    assert "BNV/" not in pages["web"]
    assert warnings("web") == [False]
    assert warnings("web", "projector") == [True]
