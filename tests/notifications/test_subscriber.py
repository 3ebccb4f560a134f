"""The FastStream router, on the test broker."""

import pytest
from faststream.redis import RedisBroker, TestRedisBroker

from services.notifications.subscriber import create_router
from services.reporting.engine.withholding import WITHHELD
from tests.archive.growing_log import growing_log

STREAM = "events"


@pytest.fixture
async def publish(log, service):
    broker = RedisBroker(logger=None)
    broker.include_router(create_router(STREAM, service.intake, lambda: None))

    async def publish_event(position, host=log):
        [event] = host.source.page(str(position - 1), limit=1).events
        await broker.publish(event.to_json().encode(), stream=STREAM)
        return event

    async with TestRedisBroker(broker):
        yield publish_event


async def test_gaps_are_filled_from_the_feed_and_repeats_and_history_are_ignored(
    log, service, publish
):
    _trimmed, after_gap = log.adjust("Lần một"), log.adjust("Lần hai", "HGI")
    await publish(5)
    event = await publish(after_gap)
    assert service.intake.cursor == event.cursor

    in_order, _unpublished = log.adjust("Lần ba", "SLA"), log.adjust("Lần bốn", "CBG")
    event = await publish(in_order)
    await publish(in_order)
    await publish(after_gap)
    assert service.intake.cursor == event.cursor
    service.mailer.write_due_mails(service.now + service.mailer.quiet)
    assert sorted(mail.to[:3] for mail in service.deliver()) == ["hgi", "lca", "sla"]


async def test_a_withholding_has_a_handler_of_its_own(log, service, publish):
    position = log.adjust()
    service.write()
    await publish(log.withhold(position))
    [mail] = service.deliver()
    assert WITHHELD in mail.body


async def test_an_event_from_a_host_that_is_ahead_waits_for_this_hosts_archive(
    log, service, publish, tmp_path_factory
):
    log.archive.store_has_peers(has_peers=True)
    before = (await publish(log.adjust("Lần một"))).cursor
    with growing_log(tmp_path_factory.mktemp("ahead"), log.entries) as ahead:
        event = await publish(ahead.adjust("Lần hai", "HGI"), ahead)
    service.intake.catch_up()
    assert service.intake.cursor == before

    log.commit()
    service.intake.catch_up()
    assert service.intake.cursor == event.cursor
    service.mailer.write_due_mails(service.now + service.mailer.quiet)
    assert sorted(mail.to[:3] for mail in service.deliver()) == ["hgi", "lca"]
