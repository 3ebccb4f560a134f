"""An event that a test builds looks to a handler like one that the system delivers."""

import json

import pytest
from faststream.redis import RedisBroker, TestRedisBroker
from jsonschema import Draft202012Validator

import thidua
from services.common.event_examples import example_events
from tests.shared.asyncapi_document import DOCUMENT_PATH
from thidua.client.feed import FeedEvent, GapFiller
from thidua.contracts import CONTRACTS, upcast
from thidua.testing import feed_event

YEAR = "BVHTTDL/BGPB/2021"
REPORT = thidua.events.ReportSubmitted(unit="HGI", kind="yearly", summary="Thử")


@pytest.fixture(scope="module")
def examples():
    """Provide the catalogue's example of each type, as its model and the event that is built from it."""
    built = []
    for name, example in example_events().items():
        data = CONTRACTS[name].parse(json.dumps(example).encode())
        built.append((data, feed_event(data, example["subject"])))
    return built


def test_every_type_gives_its_data_in_a_message_of_the_asyncapi_document(examples):
    components = json.loads(DOCUMENT_PATH.read_bytes())["components"]
    for data, event in examples:
        assert event.data == upcast(data)
        schema = components["messages"][event.type]["payload"] | {"components": components}
        Draft202012Validator(schema).validate(json.loads(event.to_json()))


async def test_every_type_passes_through_the_test_broker_unchanged(examples):
    broker = RedisBroker(logger=None)
    received = []

    @broker.subscriber(stream="events")
    async def handle(event: FeedEvent):
        received.append(event)

    async with TestRedisBroker(broker):
        for _, event in examples:
            await broker.publish(event.to_json().encode(), stream="events")
    assert received == [event for _, event in examples]


def test_the_default_source_may_publish_the_type(examples):
    sources = {event.type: event.source for _, event in examples}
    assert sources["thidua.ballots.chair-elected.v1"] == "/services/ballots"
    assert sources["thidua.units.unit-registered.v1"] == "/authorities/BVHTTDL"
    assert sources["thidua.ballots.vote-cast.v1"] == "/units/LCA"
    assert feed_event(REPORT, YEAR).source == "/units/HGI"


def test_the_subject_and_the_paper_give_the_attributes():
    event = feed_event(
        REPORT,
        YEAR,
        source="/units/LCH",
        onbehalfof="HGI",
        document="12/BC-SVHTTDL",
        stated="2021-11-01",
        correction="Sửa số liệu",
    )
    assert (event.authority, event.cluster) == ("BVHTTDL", "BVHTTDL/BGPB")
    assert (event.unit, event.units) == ("HGI", ("HGI", "LCH"))
    assert (event.stated.day, event.correction) == (1, "Sửa số liệu")
    assert feed_event(REPORT, YEAR, units=["CBG", "DBN"]).units == ("CBG", "DBN")


def test_consecutive_positions_leave_no_gap():
    events = [feed_event(REPORT, YEAR, position=position) for position in (1, 2, 3)]
    filler = GapFiller(feed=None)
    assert [passed for event in events for passed in filler.receive(event)] == events
    assert len({event.id for event in events}) == len({event.eventhash for event in events}) == 3


def test_an_event_that_could_not_be_published_is_refused():
    with pytest.raises(thidua.FormFaultsError, match="subject"):
        feed_event(REPORT, "2021")
    with pytest.raises(TypeError, match="expected an event"):
        feed_event({"unit": "HGI"}, YEAR)
    with pytest.raises(TypeError, match="postion"):
        feed_event(REPORT, YEAR, postion=2)
