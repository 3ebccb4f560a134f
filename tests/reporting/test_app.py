"""The subscriber of the reporting service, driven by FastStream's test broker without a server."""

import pytest
from faststream.redis import TestRedisBroker

from services.reporting.app import add_subscriber
from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.log_process import LogConnections
from services.reporting.metrics import ProjectorMetrics
from services.reporting.read_models.reports.report_queries import submitted_reports
from tests.support.in_memory_streams import broker_with_entries, log_entry, year_before
from thidua.log import Names


@pytest.mark.everyday
async def test_a_report_in_the_log_becomes_a_row(tmp_path):
    year = year_before("score-sheet-submitted", tmp_path)  # Its last entry is the report of SOA.
    engine = open_engine(f"sqlite:///{tmp_path}/read-models.sqlite3")
    broker = broker_with_entries()
    redis = LogConnections(broker, year.log, Names())
    add_subscriber(redis, engine, tmp_path, ProjectorMetrics()).projector.start()

    async with TestRedisBroker(broker):
        for position, raw in enumerate(year.log.entries, 1):
            await broker.publish(raw, stream="{p0}:log", headers=log_entry(position))

    with read_snapshot(engine) as read:
        [report] = submitted_reports(read, year.cycle)
    engine.dispose()
    assert (report["unit"], report["kind"]) == ("SOA", "yearly")
