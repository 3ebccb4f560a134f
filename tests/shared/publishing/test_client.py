"""``thidua.connect`` and the client for unit tests."""

import json
import socket
import traceback
import unicodedata
import uuid
from datetime import date
from decimal import Decimal
from typing import get_args

import pytest
from pydantic import BaseModel

import thidua
from services.common.event_examples import example_events
from tests.shared.exported_events import exported
from tests.shared.publishing.pretend import SUBJECT
from thidua.client.door_client import Reply
from thidua.client.outbox import Outbox
from thidua.client.outgoing import Outgoing, _given_fields
from thidua.contracts import CONTRACTS, upcast
from thidua.refusals import problem


def report(**fields):
    return thidua.events.ReportSubmitted(unit="SOA", kind="yearly", **fields)


def test_each_exported_event_is_the_newest_version_of_its_type():
    names = {name: getattr(thidua.events, name) for name in thidua.events.__all__}
    assert names == exported(), "run make golden"


def test_a_newer_model_sends_what_the_older_one_did_and_loses_nothing():
    for wire_type, example in example_events().items():
        older = CONTRACTS[wire_type].data
        text = json.dumps(example["data"])
        model = older.model_validate_json(text)
        newest = type(upcast(model)).model_validate_json(text)
        sent = Outgoing.of(older.word(), SUBJECT, newest, event_id=1)
        assert sent == Outgoing.of(older.word(), SUBJECT, model, event_id=1)
        received = upcast(CONTRACTS[sent.type].data.model_validate_json(json.dumps(sent.data)))
        assert received.model_dump(warnings=False) == newest.model_dump(), wire_type


def test_every_model_sends_what_was_added_to_a_default_and_omits_an_untouched_one():
    models = [contract.data for contract in CONTRACTS.values()]
    changed = set()
    for kind in models:
        fields = kind.model_fields
        required = dict.fromkeys(name for name in fields if fields[name].is_required())
        for name, field in fields.items():
            models.extend(set(models_in(field.annotation)) - set(models))
            model = kind.model_construct(**required)
            default = getattr(model, name)
            if isinstance(default, dict):
                assert name not in _given_fields(model)
                default["added"] = 1
                assert _given_fields(model)[name] == {"added": 1}
                changed.add(name)
            else:
                hash(default)  # Any other default is immutable.
    assert changed >= {"figures", "yes", "invalid", "item"}


def models_in(annotation):
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        yield annotation
    for argument in get_args(annotation):
        yield from models_in(argument)


def test_a_repeat_with_figures_that_were_not_sent_advises_a_correction():
    client = thidua.testing.FakeClient("SOA")
    event = report()
    first = client.publish(event, SUBJECT, event_id=1)
    assert client.publish(event, SUBJECT, event_id=1) == first
    event.figures["a"] = Decimal(5)
    with pytest.raises(thidua.IdUsedError, match="correction"):
        client.publish(event, SUBJECT, event_id=1)
    assert client.publish(event, SUBJECT, event_id=2, correction="Thiếu số liệu")
    assert client.recorded[-1].data.figures == event.figures


def test_a_recorded_event_stays_recorded_when_it_is_repeated_in_an_outage():
    client = thidua.testing.FakeClient("SOA")
    first = client.publish(report(), SUBJECT, event_id=1)
    with client.outage():
        assert client.publish(report(), SUBJECT, event_id=1) == first
        assert client.flush() == []


def test_a_programs_own_values_are_converted():
    client = thidua.testing.FakeClient("SOA")
    text = unicodedata.normalize("NFD", "Báo cáo")
    figures = {"a": Decimal("85.5000"), "b": Decimal("1E+3")}
    event_id = uuid.UUID(int=1)
    paper = {"onbehalfof": "SOA", "document": text, "stated": date(2026, 6, 1)}
    assert client.publish(
        report(summary=text, figures=figures), SUBJECT, event_id=event_id, correction=text, **paper
    )
    [event] = client.follow(thidua.events.ReportSubmitted)
    assert event.data == report(summary="Báo cáo", figures=figures)
    assert (event.id, event.correction, event.document) == (str(event_id), "Báo cáo", "Báo cáo")
    assert event.stated == paper["stated"]


@pytest.mark.parametrize(
    ("event", "event_id", "message"),
    [
        (report(), "", "event_id is empty"),
        (report(), "125/BC-SGDĐT", "unaccented letters"),
        (report(figures={"a": Decimal("1.005")}), "new", "two decimals"),
        (report(figures={"a": Decimal("NaN")}), "new", "two decimals"),
        (report(figures={f"f{n:040}": Decimal(1) for n in range(1000)}), "new", "TOO_LARGE"),
        (report(summary="Khác"), "used", "other content"),
    ],
)
def test_a_trial_and_a_send_refuse_the_same_input_before_queueing(event, event_id, message):
    client = thidua.testing.FakeClient("SOA")
    client.publish(report(), SUBJECT, event_id="used")
    for call in (client.dry_run, client.publish):
        with client.outage(), pytest.raises(thidua.RejectError, match=message):
            call(event, SUBJECT, event_id=event_id)
    assert client.flush() == []


def test_the_fake_client_ignores_the_real_settings(desk, monkeypatch):
    monkeypatch.setenv("THIDUA_OUTBOX", str(desk.folder / "real"))
    before = set(desk.folder.rglob("*"))
    client = thidua.testing.FakeClient("SOA")
    with client.outage():
        assert not any(client.publish(report(), SUBJECT, again=True) for _ in range(2))
    client.refuse_next("DEADLINE_PASSED")
    assert client.dry_run(report(), SUBJECT).code == "DEADLINE_PASSED"
    assert [result.state for result in client.flush()] == ["refused", "recorded"]
    client.answer("/v1/cycles", [1])
    assert client.read("/v1/cycles").data == [1]
    assert set(desk.folder.rglob("*")) == before
    assert desk.door.calls == 0


def test_an_event_behind_a_rejected_one_names_it(desk):
    desk.door.never = {"bad"}
    client = thidua.connect()
    assert client.publish(report(), SUBJECT, event_id="bad").state == "rejected"
    assert client.publish(report(), SUBJECT, event_id="next").blocked_by == "bad"
    assert "outbox drop 1 --confirm bad" in desk.run("event", "send", desk.event()).err
    desk.run("outbox", "drop", "1", "--confirm", "bad")
    assert client.publish(report(), SUBJECT, event_id="bad").state == "dropped"
    assert client.publish(report(), SUBJECT, event_id="next").state == "recorded"


@pytest.mark.slow
@pytest.mark.usefixtures("desk")
def test_a_server_that_never_answers_leaves_the_event_waiting():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        client = thidua.connect(timeout=0, url=url, outbox="other")
        assert "timed out" in client.publish(report(), SUBJECT).reason


def test_a_server_without_trials_gets_no_real_event(desk):
    received = []

    def reject(tokens):
        received.extend(tokens)
        return [Reply(400, problem(thidua.Code.HEADER_INVALID))]

    desk.door.send_all = reject
    desk.door.rehearse = lambda token: reject([token])[0]
    done = desk.run("event", "send", desk.event(), "--dry-run")
    assert done.code == 9
    assert "only validated locally" in done.out
    assert len(received) == 1
    assert not (desk.folder / "state").exists()


def test_a_read_stays_on_the_site():
    with pytest.raises(thidua.RejectError, match="/v1/"):
        thidua.testing.FakeClient("SOA").read("https://other.invalid/v1/cycles")


def test_the_released_client_still_takes_an_empty_id_for_none():
    event = report()
    with thidua.testing.FakeClient("SOA")._open_sender(10) as sender:
        items = [
            sender.publish(event.TYPE, SUBJECT, event, event_id="", again=True) for _ in range(2)
        ]
    assert [item.answer["position"] for item in items] == [1, 2]


def test_a_rules_refusal_names_its_field():
    client = thidua.testing.FakeClient("SOA")
    client.refuse_next("DATE_INVALID", path="/data/closes", given="", expected="2021")
    assert "Field: /data/closes." in client.publish(report(), SUBJECT).reason


def test_a_repeated_refusal_is_called_the_earlier_one():
    client = thidua.testing.FakeClient("SOA")
    client.refuse_next("DEADLINE_PASSED")
    for call in (client.dry_run, client.publish):
        assert "earlier refusal" not in call(report(), SUBJECT, event_id=0).reason
    for call in (client.dry_run, client.publish):
        repeated = call(report(), SUBJECT, event_id=0)
        assert repeated.code == "DEADLINE_PASSED"
        assert "earlier refusal" in repeated.reason
        assert "new ID" in repeated.reason
    with client.outage():
        client.publish(report(), SUBJECT, event_id=0)
    assert "earlier refusal" in client.publish(report(), SUBJECT, event_id=0).reason
    assert client.publish(report(), SUBJECT, event_id=1)


@pytest.mark.parametrize("prepared", ["/v1/cycles", "/v1/cycles/"])
def test_a_read_ignores_a_trailing_slash(prepared):
    client = thidua.testing.FakeClient("SOA")
    client.answer(prepared, [1])
    assert client.read("/v1/cycles/").data == [1]
    assert client.read("/v1/cycles/?year=2026").data == [1]


@pytest.mark.parametrize("is_inside", [True, False])
def test_a_folder_stays_private_and_movable_after_a_rotation(desk, tmp_path_factory, is_inside):
    settings = desk.folder / "thidua.toml"
    settings.chmod(0o600)
    key_file = "new.pem"
    if not is_inside:
        key_file = str(tmp_path_factory.mktemp("keys") / key_file)
    done = desk.run("key", "rotate", key_file, "--new-kid", "SOA/2", "--authority", "BVHTTDL")
    assert done.code == 0, done
    assert f'key_file = "{key_file}"' in settings.read_text()
    assert settings.stat().st_mode & 0o777 == 0o600


def test_an_event_that_waits_for_another_worker_names_no_lock_file(desk):
    folder = desk.folder / "outbox"
    client = thidua.connect(timeout=0, outbox=folder)
    with Outbox(folder).sending():
        waiting = client.publish(report(), SUBJECT)
        assert client.flush() == [waiting]
    assert "Another worker is sending" in waiting.reason
    assert "outbox.busy" not in waiting.reason


@pytest.mark.parametrize(
    ("call", "remedy"),
    [
        (lambda _: thidua.connect("thidua.toml"), "Give connect() the folder"),
        (lambda client: client.publish(report(), "?"), "nothing was sent"),
        (lambda client: client.dry_run(report(), "?"), "nothing was sent"),
        (lambda client: client.read("/v1/cycles"), "answer('/v1/cycles', data) first"),
    ],
)
@pytest.mark.usefixtures("desk")
def test_a_traceback_shows_the_remedy(call, remedy):
    with pytest.raises(thidua.RejectError) as raised:
        call(thidua.testing.FakeClient("SOA"))
    assert "".join(traceback.format_exception_only(raised.value)).count(remedy) == 1


@pytest.mark.parametrize("method", ["publish", "dry_run"])
def test_an_unknown_keyword_names_the_called_method_and_the_right_keyword(method):
    with pytest.raises(TypeError, match=rf"^{method}\(\).*'id'.*event_id"):
        getattr(thidua.testing.FakeClient("SOA"), method)(report(), SUBJECT, id="a")


def test_the_fake_client_refuses_what_every_log_refuses():
    client = thidua.testing.FakeClient("SOB")
    derived = thidua.events.ChairElected.model_validate_json(
        json.dumps(example_events()[thidua.events.ChairElected.TYPE]["data"])
    )
    for event in (report(), derived):
        assert client.dry_run(event, SUBJECT).code == "ROLE_REQUIRED"
        assert not client.rehearse([(event, SUBJECT)])
        assert client.publish(event, SUBJECT).code == "ROLE_REQUIRED"
    assert client.recorded == []
    paper = {"onbehalfof": "SOA", "document": "CV 1", "stated": "2026-03-01"}
    assert client.publish(report(), SUBJECT, **paper)


def test_a_model_takes_a_list_for_a_tuple():
    cited = thidua.testing.FakeClient().upload(b"%PDF-1.7", SUBJECT, name="a.pdf")
    assert report(evidence=[cited]) == report(evidence=(cited,))
