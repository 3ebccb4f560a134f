"""A program that names any released version of an event type receives every version of it."""

import json
from collections import defaultdict
from dataclasses import replace

import pytest
from faststream.redis import RedisBroker, TestRedisBroker

from services.notifications.settings import Endpoint
from services.pledges.domain import JUDGE
from services.portal.features.feed.feed import _unknown_filter_values
from tests.released.listings import read_listing
from tests.released.opened import RELEASED
from tests.shared.contracts.schemas import GOLDEN
from thidua.client.feed import FeedEvent, FeedFilter, of_type
from thidua.contracts import CONTRACTS
from thidua.deciding.state import wanted

pytestmark = pytest.mark.slow

FIELDS = {
    name: {field for field in shape["takes"] if field.isidentifier()}
    for release in RELEASED
    for name, shape in read_listing(release, "events").items()
}
"""The top-level fields of each released type."""


def versions_of(name):
    return {other for other in CONTRACTS if other.rpartition(".")[0] == name.rpartition(".")[0]}


@pytest.fixture(scope="module")
def delivered():
    """Provide an event of each current type, as a subscriber receives it."""
    added = {
        "position": 1,
        "cursor": "1-a",
        "previous": "0",
        "eventhash": "a",
        "recordedtime": "2020-11-21T01:00:00.000Z",
        "authority": "BVHTTDL",
    }
    return {name: json.loads((GOLDEN / f"{name}.json").read_bytes()) | added for name in CONTRACTS}


async def test_a_handler_receives_and_parses_every_version_of_its_type(delivered):
    broker = RedisBroker(logger=None)
    received = defaultdict(set)

    def subscribe(name):
        contract = CONTRACTS[name].data
        events = broker.subscriber(stream=name)

        @events(filter=of_type(contract))
        async def handle(event: FeedEvent[contract]):
            assert isinstance(event.data, contract)
            assert dict(event.data).keys() >= FIELDS[name]
            received[name].add(event.type)

        @events()
        async def ignore():
            pass

    for name in FIELDS:
        subscribe(name)
    async with TestRedisBroker(broker):
        for name in FIELDS:
            other_type = min(CONTRACTS.keys() - versions_of(name))
            for sent in (*versions_of(name), other_type):
                await broker.publish(delivered[sent], stream=name)

    assert received == {name: versions_of(name) for name in FIELDS}


def test_the_feed_and_a_webhook_select_every_version_of_a_type(delivered):
    events = [FeedEvent.model_validate(document) for document in delivered.values()]
    for name in FIELDS:
        feed = FeedFilter(types=[name])
        assert list(_unknown_filter_values(feed, FeedFilter())) == []
        webhook = Endpoint(
            url="https://example.org/", secrets=("whsec_" + "A" * 32,), types=(name,)
        )
        for selection in (feed, webhook.wanted):
            assert {event.type for event in events if selection.matches(event)} == versions_of(name)


def test_a_judge_is_given_every_version_of_a_type_that_it_parses():
    for name in FIELDS:
        judge = replace(JUDGE, parsed_event_types=frozenset({CONTRACTS[name].data}))
        assert wanted(judge) >= {version.encode() for version in versions_of(name)}
