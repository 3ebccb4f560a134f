"""Invitations: single use, expiry, revocation, and confirmation of a key for an owner that has one."""

import pytest

from tests.units import scenarios
from tests.units.scenarios import ORIGIN, assert_refused
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.refusals import Code
from thidua.signing import Algorithm, SigningKey, possession_proof

AUTHORITY, LCA, HGI = "/authorities/BVHTTDL", "/units/LCA", "/units/HGI"
ISSUED, LAST_MINUTE, EXPIRED = "2020-01-05 08:00", "2020-01-12 07:59", "2020-01-12 08:00"


def new_key(kid):
    key = SigningKey.generate(Algorithm.EDDSA)
    proof = possession_proof(key, ORIGIN, kid)
    return {"kid": kid, "alg": "EdDSA", "spki": key.verifying_key.spki, "proof": proof}


def publish(story, source, kid, data, at=ISSUED):
    event = story.event(at, source, data)._replace(kid=kid)
    judgement = story.judge.judge(event, story.fold.view(), event.rx)
    if isinstance(judgement, Recorded):
        story.fold.apply(event)
    return judgement


def invite(story, kid="LCA/moi-1", owner=LCA, by=(AUTHORITY, "BVHTTDL/root"), **terms):
    return publish(story, *by, u.InvitationIssued(owner=owner, **new_key(kid), **terms))


def accept(story, kid="LCA/van-thu", invitation="LCA/moi-1", at=ISSUED, source=LCA, **terms):
    data = u.InvitationAccepted(invitation=invitation, **new_key(kid), **terms)
    return publish(story, source, invitation, data, at)


def revoke(story, invitation="LCA/moi-1", source=AUTHORITY):
    return publish(story, source, "any", u.InvitationRevoked(invitation=invitation))


def keys(story):
    return story.fold.registry("BVHTTDL").keys


@pytest.fixture
def story():
    story = scenarios.with_units()
    assert invite(story) == Recorded()
    return story


def test_an_invitation_registers_one_key_and_is_then_used_up(story):
    assert "LCA/moi-1" not in keys(story)
    assert accept(story, at=LAST_MINUTE) == Recorded()
    assert (keys(story)["LCA/van-thu"].owner, keys(story)["LCA/van-thu"].use) == (LCA, "sign")
    assert_refused(accept(story, "LCA/ke-khac", pending=True), Code.STATE_FORBIDS)
    assert_refused(revoke(story), Code.STATE_FORBIDS)


def test_an_invitation_expires_after_seven_days(story):
    assert_refused(accept(story, at=EXPIRED), Code.STATE_FORBIDS)


def test_a_revoked_invitation_is_refused_and_a_new_one_works(story):
    assert_refused(revoke(story, source=HGI), Code.ROLE_REQUIRED)
    assert revoke(story) == Recorded()
    assert_refused(accept(story), Code.STATE_FORBIDS)
    assert invite(story, "LCA/moi-2") == Recorded()
    assert accept(story, invitation="LCA/moi-2") == Recorded()


def test_only_the_one_time_key_accepts_and_only_on_the_invitations_terms(story):
    data = u.InvitationAccepted(invitation="LCA/moi-1", **new_key("LCA/van-thu"))
    assert_refused(publish(story, LCA, "LCA/khac", data), Code.ROLE_REQUIRED)
    assert_refused(accept(story, "HGI/van-thu"), Code.KEY_INVALID)
    assert_refused(accept(story, "LCA/moi-1"), Code.KEY_USED)
    assert_refused(accept(story, invitation="LCA/moi-9"), Code.REFERENCE_UNKNOWN)
    assert invite(story, "LCA/moi-2", use="prepare") == Recorded()
    assert_refused(accept(story, invitation="LCA/moi-2"), Code.KEY_INVALID)
    assert accept(story) == Recorded()


def test_a_unit_invites_only_its_own_staff(story):
    by_unit = (LCA, "LCA/van-thu")
    assert_refused(invite(story, "HGI/moi-1", HGI, by_unit), Code.ROLE_REQUIRED)
    assert_refused(invite(story, "HGI/moi-1", LCA, by_unit), Code.KEY_INVALID)
    assert_refused(invite(story, "units/moi-1", "/services/units"), Code.UNIT_UNKNOWN)
    assert invite(story, "LCA/moi-2", LCA, by_unit) == Recorded()


def test_a_further_key_takes_effect_only_when_the_inviter_registers_it(story):
    assert invite(story, "LCA/moi-2") == accept(story) == Recorded()
    assert_refused(accept(story, "LCA/ke-nhiem", "LCA/moi-2"), Code.STATE_FORBIDS)

    successor = new_key("LCA/ke-nhiem")
    request = u.InvitationAccepted(invitation="LCA/moi-2", pending=True, **successor)
    assert publish(story, LCA, "LCA/moi-2", request) == Recorded()
    assert "LCA/ke-nhiem" not in keys(story)
    assert revoke(story.branch(), "LCA/moi-2") == Recorded()

    confirmation = u.KeyRegisteredV2(owner=LCA, **successor)
    assert publish(story, AUTHORITY, "BVHTTDL/root", confirmation) == Recorded()
    assert_refused(revoke(story, "LCA/moi-2"), Code.STATE_FORBIDS)


def test_the_root_key_does_not_delay_the_authoritys_first_personal_key(story):
    for number in "12":
        assert invite(story, f"BVHTTDL/moi-{number}", AUTHORITY) == Recorded()
    assert accept(story, "BVHTTDL/a", "BVHTTDL/moi-1", source=AUTHORITY) == Recorded()
    second = accept(story, "BVHTTDL/b", "BVHTTDL/moi-2", source=AUTHORITY)
    assert_refused(second, Code.STATE_FORBIDS)


def test_revoking_a_key_revokes_the_unused_invitations_that_it_issued(story):
    assert accept(story) == invite(story, "LCA/moi-2", by=(LCA, "LCA/van-thu")) == Recorded()
    stolen = u.KeyRevoked(kid="LCA/van-thu", reason="Lộ khóa riêng")
    assert publish(story, AUTHORITY, "BVHTTDL/root", stolen) == Recorded()
    assert_refused(accept(story, "LCA/ke-gian", "LCA/moi-2"), Code.STATE_FORBIDS)


def test_only_an_invitation_that_was_issued_is_revoked(story):
    assert revoke(story, "LCA/moi-2").code is Code.REFERENCE_UNKNOWN
    assert revoke(story) == Recorded()
