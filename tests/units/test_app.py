"""The subscribers of the units service, driven by FastStream's test broker without a server."""

import pytest
from faststream.redis import TestRedisBroker

from services.units.app import add_subscribers
from tests.support.in_memory_streams import broker_with_entries, inbox_entry, year_before
from thidua.events import ReportSubmitted


@pytest.mark.everyday
async def test_a_report_in_the_inbox_is_recorded_in_the_log(tmp_path):
    year = year_before("report-submitted", tmp_path)
    broker = broker_with_entries()
    service = add_subscribers(broker, year.log, year.settings("units"))
    await service.start()
    before = await year.log.tail()
    jws = year.sign("SOA", ReportSubmitted(unit="SOA", kind="yearly"))

    async with TestRedisBroker(broker):
        await broker.publish(jws, stream="{p0}:inbox:units", headers=inbox_entry(year.now))

    [entry] = await year.log.read(before, 10)
    assert entry.is_recorded
    assert entry.jws == jws.encode()
