"""Both verifiers follow keys registered by invitation, and reject any other use of a one-time key."""

from datetime import timedelta

import pytest

from tests.audit.clock_ahead import ORIGIN, SALARY, START, ClockAhead
from tests.audit.foreign.second_verifier import second
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.log import write_recorded
from thidua.signing import Algorithm, SigningKey, possession_proof

pytestmark = pytest.mark.foreign

OWNER, INVITATION = "/authorities/BNV", "BNV/moi-1"
SALARY_DATA = {"amount": 9, "valid_from": "2026-01-01", "basis": "NĐ 1"}


def new_key(kid):
    key = SigningKey.generate(Algorithm.ES256)
    public = {"alg": "ES256", "spki": key.verifying_key.spki}
    fields = {"kid": kid, **public, "proof": possession_proof(key, ORIGIN, kid)}
    return Publisher(ORIGIN, OWNER, kid, key), fields


def append(log, publisher, wire_type, data, days=0):
    """Append an event without asking the judge, as a dishonest operator could."""
    arrival = START + timedelta(days=days)
    jws = publisher.sign(wire_type, "BNV", data, time=arrival)
    publisher.entered(wire_type, jws)
    log.door.raw.append(write_recorded(to_ms(arrival), f"units/{NEWEST}", jws.encode()))


@pytest.mark.parametrize("case", ["valid", "twice", "expired", "revoked", "pending", "other event"])
def test_a_one_time_key_registers_one_key_in_time(case, tmp_path):
    log = ClockAhead(tmp_path)
    (one_time, invitation), (personal, request) = new_key(INVITATION), new_key("BNV/van-thu")
    log.publish(u.InvitationIssued.TYPE, {**invitation, "owner": OWNER}, START)
    archive = log.sealed()
    if case == "revoked":
        log.publish(u.InvitationRevoked.TYPE, {"invitation": INVITATION}, START)
    if case == "other event":
        append(log, one_time, SALARY, SALARY_DATA)
    days = 7 if case == "expired" else 6
    accepted = {"invitation": INVITATION, "pending": case == "pending"}
    append(log, one_time, u.InvitationAccepted.TYPE, request | accepted, days)
    if case == "twice":
        append(log, one_time, u.InvitationAccepted.TYPE, new_key("BNV/b")[1] | accepted, days)
    append(log, personal, SALARY, SALARY_DATA, days)
    archive.sealed_again(log.door.raw)

    expected = set() if case == "valid" else {"V07"}
    _, report = second(archive, tmp_path / "policy")
    assert {row["check"] for row in report["checks"] if row["verdict"] == "fails"} == expected
    results = archive.verify_without_application().results
    # A signature by an unregistered key also fails V06.
    assert {row.check for row in results if row.verdict == "fails"} == expected | (
        {"V06"} if case == "pending" else set()
    )
