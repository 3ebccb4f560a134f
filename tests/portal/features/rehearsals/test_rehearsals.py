"""A program's rehearsal decides its events in order with the desk's mechanism, and changes nothing."""

from datetime import date
from decimal import Decimal

import httpx
import pytest

import thidua
from thidua import events
from thidua.client.access import ACCESS_HEADER, sign_session
from thidua.client.rehearsal import MAX_BYTES, MAX_EVENTS
from thidua.signing import Algorithm, SigningKey, possession_proof

pytest_plugins = ["thidua.testing.plugin"]


@pytest.fixture
def sandbox(thidua_sandbox):
    return thidua_sandbox


def report(unit, summary="Báo cáo năm"):
    return events.ReportSubmitted(unit=unit, kind="yearly", summary=summary)


def agreed(unit, points):
    scores = [
        {"criterion": "I", "points": Decimal(points)},
        {"criterion": "II", "points": Decimal(20)},
    ]
    return events.ScoresAgreed(unit=unit, scores=scores)


def scoring(sandbox):
    scores = [agreed(unit, 60 + place) for place, unit in enumerate(sandbox.units)]
    return [(event, sandbox.year) for event in (*scores, events.ScoringClosed())]


@pytest.mark.everyday("rehearsals")
def test_it_gives_the_ranking_and_the_reviews_questions_and_changes_nothing(sandbox):
    chair = sandbox.client("AA")
    position = chair.read_tasks().position

    rehearsal = chair.rehearse(scoring(sandbox))

    assert rehearsal
    assert any("not due until" in text and "còn hạn" in text for text in rehearsal.questions)
    [ranking] = [
        one.data for one in rehearsal.derived if isinstance(one.data, events.RankingConsolidated)
    ]
    assert chair.read_tasks().position == position
    assert all(chair.publish(*step) for step in scoring(sandbox))
    rows = chair.read_ranking(sandbox.year).rows
    assert [(row.unit, row.total) for row in ranking.rows] == [
        (row.unit, row.total) for row in rows
    ]


@pytest.mark.parametrize(
    ("last_day", "questions"), [(date(2026, 12, 31), 1), (date(2028, 1, 9), 0)]
)
def test_a_leaving_date_that_outdates_a_ranking_is_asked_about(sandbox, last_day, questions):
    assert all(sandbox.client("AA").publish(*step) for step in scoring(sandbox))
    authority, cluster, _ = sandbox.year.split("/")
    leaving = events.MembershipEnded(cluster=cluster, unit="EE", last_day=last_day, basis="QĐ 5")

    rehearsal = sandbox.authority.rehearse([(leaving, authority)])

    assert rehearsal
    assert sum("ranking outdated" in text for text in rehearsal.questions) == questions


def test_a_refused_event_has_no_effect_on_the_later_ones(sandbox):
    steps = [(agreed("AA", 76), sandbox.year), *scoring(sandbox)[1:]]

    rehearsal = sandbox.client("AA").rehearse(steps)

    assert not rehearsal
    assert [bool(trial) for trial in rehearsal.trials] == [False, True, True, True, True, True]
    [ranking] = [one for one in rehearsal.derived if "ranking-consolidated" in one.type]
    assert {row.unit for row in ranking.data.rows} == {"BB", "CC", "DD", "EE"}


def test_a_recorded_id_is_a_repeat_and_other_content_under_it_is_refused(sandbox):
    member = sandbox.client("CC")
    pledge = events.PledgeDrafted(version=1, theme="Giao ước", text="Cùng thi đua.")
    assert sandbox.client("AA").publish(pledge, sandbox.year)
    signature = events.PledgeSigned(unit="CC", version=1, signer_role="Giám đốc")
    assert member.publish(signature, sandbox.year, event_id="ky")
    recorded = {"id": "ky", "type": signature.TYPE, "subject": sandbox.year}
    data = signature.model_dump(mode="json", exclude_none=True)

    answer = post(
        member, [{**recorded, "data": data}, {**recorded, "data": data | {"signer_role": "Phó"}}]
    )

    repeat, other = answer.json()["data"]["decisions"]
    assert (repeat["outcome"], other["problem"]["code"]) == ("repeat", "DUPLICATE_ID")
    assert member.rehearse([(signature, sandbox.year, {"event_id": "ky"})])


def test_a_program_names_the_entry_that_it_replaces(sandbox):
    member = sandbox.client("CC")
    read = member.publish(report("CC"), sandbox.year).receipt["hash"]
    assert member.publish(report("CC", "Bản hai"), sandbox.year, replaces=read)

    stale = (report("CC", "Bản ba"), sandbox.year)

    assert member.rehearse([(*stale, {"replaces": read})]).trials[0].code == "ENTRY_REPLACED"
    assert member.publish(*stale, replaces=read).code == "ENTRY_REPLACED"


def test_a_program_is_told_to_record_the_statutory_salary(sandbox):
    authority = sandbox.authority
    old = events.BaseSalarySet(amount=2_340_000, valid_from=date(2024, 7, 1), basis="NĐ 73/2024")
    item = {"valid_from": "2026-07-01"}
    withdrawn = events.RegistryEventWithdrawn(event=old.word(), item=item, reason="Ghi nhầm")
    assert authority.publish(old, "BNV")
    assert authority.publish(withdrawn, "BNV")

    assert old.word() in {task.event for task in authority.read_tasks() if task.required}


def post(client, tried, session=None, **more):
    headers = {
        ACCESS_HEADER: client._identity.publisher().session() if session is None else session
    }
    with httpx.Client(transport=client._transport, base_url="http://site") as http:
        return http.post("/v1/rehearsals", json={"events": tried, **more}, headers=headers)


def tried(sandbox, **changes):
    data = {"unit": "CC", "kind": "yearly"}
    return {"id": "a", "type": report("CC").TYPE, "subject": sandbox.year, "data": data, **changes}


def test_only_an_active_key_rehearses_and_only_for_its_own_office(sandbox):
    member = sandbox.client("CC")
    token = thidua.new_read_token()
    issued = events.ReadTokenIssued(digest=token.digest, name="Thanh tra", purpose="auditor")
    assert sandbox.authority.publish(issued, "BNV")

    for session in ("", token.secret):
        assert post(member, [tried(sandbox)], session).json()["code"] == "SIGN_IN_REQUIRED"
    [decision] = post(sandbox.client("DD"), [tried(sandbox)]).json()["data"]["decisions"]
    assert decision["problem"]["code"] == "ROLE_REQUIRED"
    assert sandbox.authority.publish(events.KeyRevoked(kid="CC/test", reason="Mất khóa"), "BNV")
    assert post(member, [tried(sandbox)]).json()["code"] == "KEY_EXPIRED"


def test_a_key_that_only_prepares_is_told_so(sandbox):
    key, kid = SigningKey.generate(Algorithm.EDDSA), "CC/soan"
    origin = sandbox.authority._identity.need("origin")
    proof = possession_proof(key, origin, kid)
    registered = events.KeyRegistered(
        kid=kid,
        owner="/units/CC",
        alg="EdDSA",
        spki=key.verifying_key.spki,
        proof=proof,
        use="prepare",
    )
    assert sandbox.authority.publish(registered, "BNV")

    answer = post(sandbox.authority, [tried(sandbox)], sign_session(origin, kid, key))

    assert answer.json()["data"]["decisions"][0]["problem"]["code"] == "KEY_PREPARES"


def test_bad_input_gets_a_refusal_and_a_site_that_is_behind_asks_to_wait(sandbox):
    member = sandbox.client("CC")
    faults = {
        "TYPE_UNKNOWN_SERVICE": {"type": "report"},
        "TYPE_UNKNOWN": {"type": "thidua.units.other.v1"},
        "ENVELOPE_INVALID": {"stated": "today"},
        "SCHEMA_INVALID": {"subject": "BNV"},
        "CYCLE_UNKNOWN": {"subject": "XX/YY/2027"},
        "TOO_LARGE": {"data": {"summary": "x" * 64_000}},
    }

    answer = post(member, [tried(sandbox, **changes) for changes in faults.values()])

    assert answer.is_success, answer.text
    assert [one["problem"]["code"] for one in answer.json()["data"]["decisions"]] == list(faults)
    full = post(member, [tried(sandbox, id=f"e{n}") for n in range(MAX_EVENTS)]).json()["data"]
    assert [one["outcome"] for one in full["decisions"]] == ["recorded"] * MAX_EVENTS
    assert post(member, [tried(sandbox)] * (MAX_EVENTS + 1)).json()["code"] == "REQUEST_INVALID"
    assert post(member, [tried(sandbox, document="x" * MAX_BYTES)]).status_code == 413
    assert post(member, [tried(sandbox)], position=10_000).status_code == 503
