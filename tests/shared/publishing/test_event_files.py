"""The forms of a file of events, of which a faulty one leaves nothing in the outbox."""

import json

import pytest

from tests.shared.publishing.desk import EVENT

FORMS = {
    "list": lambda events: json.dumps({"events": events}),
    "array": lambda events: json.dumps(events, indent=1),
    "lines": lambda events: "\r\n\r\n".join(map(json.dumps, events)),
}


def event(event_id, summary="Báo cáo"):
    return {**EVENT, "id": event_id, "data": {**EVENT["data"], "summary": summary}}


def write(desk, *events, form="array"):
    (desk.folder / "tep.json").write_text(FORMS[form](list(events)))
    return "tep.json"


def outbox_ids(desk):
    listed = desk.run("outbox", "list", "--all", "--json").document
    return [item["id"] for item in listed["events"]]


@pytest.mark.parametrize("form", FORMS)
def test_each_form_is_sent_in_order(desk, form):
    told = desk.run("event", "send", write(desk, event("a"), event("b"), form=form), "--json")
    assert [(item["id"], item["state"]) for item in told.document["events"]] == [
        ("a", "recorded"),
        ("b", "recorded"),
    ]


@pytest.mark.parametrize(
    ("form", "path"), [("list", "/events/2/id"), ("array", "/2/id"), ("lines", "tep.json:5:/id")]
)
def test_one_id_with_two_contents_is_found_at_its_place_in_the_file(desk, form, path):
    file = write(desk, event("a"), event("a"), event("a", "Khác"), form=form)
    told = desk.run("event", "validate", file, "--json")
    assert told.code == 3
    assert [fault["path"] for fault in told.document["faults"]] == [path]


@pytest.mark.parametrize("options", [(), ("--dry-run",)])
@pytest.mark.parametrize(
    ("last", "words"),
    [
        (event("new", "Khác"), "other content"),
        (event("old", "Khác"), "other content"),
        (
            event("big")
            | {"data": {**EVENT["data"], "figures": {f"f{n:040}": "1" for n in range(1000)}}},
            "46000 bytes",
        ),
    ],
    ids=["its own ID", "the outbox's ID", "too large"],
)
def test_a_rejected_file_leaves_nothing_in_the_outbox(desk, last, words, options):
    assert desk.send_in_outage(write(desk, event("old"))).code == 7
    told = desk.send_in_outage(write(desk, event("new"), last), *options)
    assert told.code == 3
    assert words in told.err
    assert outbox_ids(desk) == ["old"]


@pytest.mark.parametrize("options", [(), ("--keep-going",)])
def test_a_rejected_file_does_not_revive_a_dropped_event(desk, options):
    desk.send_in_outage(write(desk, event("dropped"), event("old")), "--keep-going")
    desk.run("outbox", "drop", "1", "--confirm", "dropped")
    file = write(desk, event("dropped"), event("old", "Khác"))
    assert desk.run("event", "send", file, *options).code == 3
    assert desk.run("outbox", "list", "--json").document["unsent"] == 1


def test_the_size_limit_of_one_event_does_not_apply_to_a_file(desk):
    file = write(desk, *(event(f"e-{n}", "x" * 1000) for n in range(70)))
    assert desk.run("event", "validate", file).code == 0


def test_a_decimal_number_is_located_and_not_called_invalid_json(desk):
    figure = event("b") | {"data": {**EVENT["data"], "figures": {"ty-le": 85.5}}}
    told = desk.run("event", "validate", write(desk, event("a"), figure))
    assert told.code == 3
    assert "/1/data/figures/ty-le" in told.err
    assert "valid JSON" not in told.err
