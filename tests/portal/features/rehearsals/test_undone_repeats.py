"""A call without an ID that repeats an event which is no longer in force has a false result, and sends nothing."""

from datetime import date
from decimal import Decimal

import httpx
import pytest

import thidua
from thidua import events
from thidua.client.door_client import Publisher
from thidua.signing import Algorithm, SigningKey, possession_proof

pytest_plugins = ["thidua.testing.plugin"]

REASON = "Ghi nhầm"
REPORT = events.ReportSubmitted(unit="AA", kind="yearly", summary="Báo cáo năm")
DRAFT = events.PledgeDrafted(version=1, theme="Giao ước", text="Cùng thi đua.")
SIGNATURE = events.PledgeSigned(unit="AA", version=1, signer_role="Giám đốc")
UNSIGNED = events.PledgeEventWithdrawn(event="pledge-signed", item={"unit": "AA"}, reason=REASON)
REOPENED = events.CycleEventWithdrawn(event="scoring-closed", reason=REASON)
MARKS = [{"criterion": "I", "points": Decimal(70)}, {"criterion": "II", "points": Decimal(20)}]
SCORES = events.ScoresAgreed(unit="AA", scores=MARKS)
SALARY = events.BaseSalarySet(amount=3_000_000, valid_from=date(2027, 1, 1), basis="NĐ 1")
GRANT = events.RecordingGranted(recorder="BNV", units=["CC"])
# The office that repeats, the earlier events, its own, and somebody else's event that undoes it.
CASES = {
    "withdrawn": ("AA", [("AA", DRAFT)], SIGNATURE, ("BNV", UNSIGNED)),
    "reopened": ("AA", [("AA", SCORES)], events.ScoringClosed(), ("BNV", REOPENED)),
    "closed again": ("BNV", [("AA", SCORES), ("AA", events.ScoringClosed())], REOPENED, ("AA", events.ScoringClosed())),
    "replaced": ("AA", [], REPORT, ("AA", REPORT.model_copy(update={"summary": "Bản hai"}))),
    "taken back": ("AA", [], REPORT, ("AA", events.ReportWithdrawn(unit="AA", kind="yearly", reason=REASON))),
    "replaced in the registry": ("BNV", [], SALARY, ("BNV", SALARY.model_copy(update={"amount": 3_100_000}))),
    "ended": ("BNV", [], GRANT, ("BNV", events.RecordingEnded(recorder="BNV", units=["CC"], reason=REASON))),
}  # fmt: skip


def send_as_clerk(sandbox, office, event):
    """Publish an event with the office's key, but not through its program's outbox."""
    client = sandbox.client(office)
    signer = client._identity.publisher()
    door = client._open_door(10)
    key = SigningKey.generate(Algorithm.EDDSA)
    kid = f"{office}/clerk-{door.status()['position']}"
    proof = possession_proof(key, signer.origin, kid)
    registered = events.KeyRegistered(
        kid=kid, owner=signer.source, alg="EdDSA", spki=key.verifying_key.spki, proof=proof
    )
    assert sandbox.authority.publish(registered, "BNV")
    clerk = Publisher(signer.origin, signer.source, kid, key)
    data = event.model_dump(mode="json", exclude_none=True)
    reply = door.send(clerk.sign(event.TYPE, subject_of(sandbox, event), data, time=sandbox.now))
    assert reply.outcome == "recorded", reply.document
    return reply.document["position"]


def subject_of(sandbox, event):
    return sandbox.year if event.SCOPE == "cycle" else "BNV"


@pytest.mark.parametrize("name", CASES)
def test_a_repeat_is_true_only_while_its_event_is_in_force(thidua_sandbox, name):
    sandbox = thidua_sandbox
    office, earlier, event, undoing = CASES[name]
    for step in earlier:
        send_as_clerk(sandbox, *step)
    client, subject = sandbox.client(office), subject_of(sandbox, event)
    first = client.publish(event, subject)
    assert first
    assert client.publish(event, subject) == first
    position = send_as_clerk(sandbox, *undoing)
    end = client.read_tasks().position

    result = client.publish(event, subject)

    assert not result
    assert (type(result), result.undone_by, result.is_repeat) == (thidua.Undone, position, True)
    assert "again=True" in result.reason
    assert not client.dry_run(event, subject)
    assert not client.rehearse([(event, subject)])
    assert client.read_tasks().position == end
    assert client.publish(event, subject, again=True)


def test_an_id_or_an_outage_gives_the_stored_result(thidua_sandbox):
    client, year = thidua_sandbox.client("AA"), thidua_sandbox.year
    assert client.publish(DRAFT, year)
    first = client.publish(SIGNATURE, year, event_id="ky")
    assert thidua_sandbox.authority.publish(UNSIGNED, year)

    assert client.publish(SIGNATURE, year, event_id="ky") == first
    assert not client.publish(SIGNATURE, year)
    client._transport = httpx.MockTransport(lambda _: httpx.Response(502))
    assert client.publish(SIGNATURE, year) == first


def test_a_list_whose_later_version_replaces_its_earlier_one_is_a_true_repeat(thidua_sandbox):
    client = thidua_sandbox.client("AA")
    versions = [(one, thidua_sandbox.year) for one in (REPORT, CASES["replaced"][3][1])]
    assert all(client.publish(*version) for version in versions)

    assert client.rehearse(versions)
