"""What the client returns or raises behaves like any Python value."""

import asyncio
import copy
import json
import pickle
from concurrent.futures import ThreadPoolExecutor, wait

import pytest

import thidua
from tests.support.paths import ROOT
from thidua import reads
from thidua.client import async_client
from thidua.client.feed import FeedEvent

YEAR = "BO/K1/2026"
REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")
CLONES = [lambda value: pickle.loads(pickle.dumps(value)), copy.deepcopy]


@pytest.fixture
def client():
    return thidua.testing.FakeClient()


@pytest.mark.parametrize("clone", CLONES)
def test_results_reads_and_events_survive_a_copy(client, clone):
    values = [
        client.publish(REPORT, YEAR),
        *client.follow(),
        reads.Report(unit="AA", kind="yearly", rx="2026-11-01T01:00:00Z", figures={"a": "1.5"}),
        reads.Ballot(ballot="p1", about="chair", state="open"),
        reads.Task(event="report-submitted", subject=YEAR, title="Báo cáo"),
    ]

    assert clone(values) == values
    assert clone(values[1]).to_json() == values[1].to_json()
    assert len({*values[2:], *clone(values[2:])}) == 3


@pytest.mark.parametrize("clone", CLONES)
def test_the_data_of_every_event_type_survives_a_copy(client, clone):
    envelope = json.loads(client.deliver(REPORT, YEAR).to_json())
    examples = json.loads(
        (ROOT / "services/common/event_examples.json").read_text(encoding="utf-8")
    )
    for name, example in examples.items():
        event = FeedEvent.model_validate(envelope | {"type": name, "data": example["data"]})
        assert clone(event.data) == event.data != example["data"]


@pytest.mark.parametrize("clone", CLONES)
@pytest.mark.parametrize(
    "call",
    [
        lambda client: client.read_ranking(YEAR),
        lambda client: client.publish(REPORT, "not a year"),
        lambda client: [
            client.publish(REPORT, year, event_id="a") for year in (YEAR, "BO/K1/2027")
        ],
    ],
)
def test_an_error_keeps_its_text_its_advice_and_its_fields(client, clone, call):
    with pytest.raises(thidua.ThiduaError) as raised:
        call(client)
    error, copied = raised.value, clone(raised.value)

    assert (type(copied), str(copied), vars(copied)) == (type(error), str(error), vars(error))
    assert copied.diagnostics() == error.diagnostics()


def test_follow_takes_a_results_position(client):
    first = client.publish(REPORT, YEAR)
    second = client.publish(REPORT, YEAR, again=True)

    assert [event.position for event in client.follow(after=first.position)] == [second.position]


def test_a_follow_for_a_model_stops_at_a_version_that_it_cannot_read(client):
    known = json.loads(client.deliver(REPORT, YEAR).to_json())
    newer = known | {"type": "thidua.units.report-submitted.v99"}
    client._site.deliver(lambda position: FeedEvent.model_validate(newer | {"position": position}))
    following = client.follow(thidua.events.ReportSubmitted)

    assert next(following).data.unit == "LCA"
    with pytest.raises(thidua.UnreadableEventError) as raised:
        next(following)
    assert raised.value.event.data == known["data"]
    assert len(list(client.follow())) == 2


def test_a_call_of_another_event_loop_cannot_take_the_worker_between_a_ticket_and_its_work(
    client, monkeypatch
):
    monkeypatch.setattr(async_client, "_MAX_CALLS", 1)
    shared = thidua.AsyncClient(client)
    start, others = shared._workers.start, []

    def publish(name):
        return asyncio.run(asyncio.wait_for(shared.publish(REPORT, YEAR, event_id=name), 20))

    def start_after_another_loops_attempt(function):
        if not others:
            others.append(None)
            others[0] = threads.submit(publish, "second")
            # The other loop must not get this far first, so the wait has to run out.
            wait(others, timeout=0.3)
        return start(function)

    monkeypatch.setattr(shared._workers, "start", start_after_another_loops_attempt)
    with ThreadPoolExecutor() as threads:
        assert publish("first")
        assert others[0].result()
    assert [event.id for event in client.recorded] == ["first", "second"]
