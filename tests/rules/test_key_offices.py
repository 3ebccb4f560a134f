"""The rule about records on one's own unit follows the office whose key signs."""

from dataclasses import replace
from datetime import timedelta

import pytest

from tests.rules.recording import MARCH, MINISTRY, NOW, PAPER, UNITS, granted_year, send
from tests.support.story import local
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.deciding.key_offices import units_in_year

OLD = "BVHTTDL/cu"
NEW = "BVHTTDL/moi"
LINK = "BVHTTDL/moi-1"
FURTHER = "BVHTTDL/khac"
KEY = {"alg": "EdDSA", "spki": "A" * 60, "proof": "A" * 60}


def given(log, kid, data):
    """Apply a key's event without judging its proof of possession."""
    for story in log.stories.values():
        story.fold.apply(story.event(NOW, MINISTRY, data)._replace(kid=kid))


def needing_a_file(log, kid, version=None):
    """Return the units whose report the key cannot record without a stored file."""
    story = log.stories["units"]
    refused = []
    for unit in UNITS:
        event = story.event(NOW, MINISTRY, u.ReportSubmitted(unit=unit, kind="yearly"))
        event = event._replace(kid=kid, onbehalfof=unit, document=PAPER, stated=MARCH)
        judgement = story.judge.judge(event, story.fold.view(version=version), event.rx)
        if not isinstance(judgement, Recorded):
            assert judgement.code == "SOURCE_FILE_REQUIRED"
            refused.append(unit)
    return refused


@pytest.fixture
def log():
    """The secretary at AAA has invited her successor at CCC, and confirmed her key."""
    log = granted_year().branch()
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder="BVHTTDL", units=UNITS))
    given(log, "BVHTTDL/root", u.KeyRegisteredV2(kid=OLD, owner=MINISTRY, **KEY))
    log.accepts(NOW, MINISTRY, u.KeyOfficeNamed(kid=OLD, unit="AAA"))
    log.accepts(NOW, MINISTRY, u.RecordingOfficeNamed(name_vi="Văn phòng", unit="BBB"))
    given(log, OLD, u.InvitationIssued(kid=LINK, owner=MINISTRY, **KEY))
    log.accepts(NOW, MINISTRY, u.KeyOfficeNamed(kid=LINK, unit="CCC"))
    given(log, LINK, u.InvitationAccepted(invitation=LINK, kid=NEW, pending=True, **KEY))
    given(log, OLD, u.KeyRegisteredV2(kid=NEW, owner=MINISTRY, **KEY))
    return log


def test_each_of_two_secretaries_needs_a_file_only_for_her_own_unit(log):
    assert needing_a_file(log, OLD) == ["AAA"]
    assert needing_a_file(log, NEW) == ["CCC"]


def test_a_key_without_a_unit_belongs_to_the_recording_office(log):
    assert needing_a_file(log, "BVHTTDL/root") == ["BBB"]
    log.accepts(NOW, MINISTRY, u.KeyOfficeNamed(kid=NEW))
    assert needing_a_file(log, NEW) == ["BBB", "CCC"]


@pytest.mark.parametrize(
    "washing",
    [
        None,
        u.KeyRotated(kid=NEW, new_kid=FURTHER, **KEY),
        u.KeyRegisteredV2(kid=FURTHER, owner=MINISTRY, **KEY),
    ],
    ids=["same key", "rotated", "further key"],
)
def test_a_key_that_is_given_to_another_unit_still_needs_a_file_in_the_open_year(log, washing):
    log.accepts(NOW, MINISTRY, u.KeyOfficeNamed(kid=NEW, unit="AAA"))
    if washing is not None:
        given(log, NEW, washing)
    kid = NEW if washing is None else FURTHER
    assert needing_a_file(log, kid) == ["AAA", "CCC"]
    assert needing_a_file(log, kid, version=7) == ["AAA"]


@pytest.mark.parametrize(
    "renaming",
    [
        u.RecordingOfficeNamed(name_vi="Văn phòng", unit="AAA"),
        u.RecordingOfficeNamed(name_vi="Phòng khác"),
        u.RegistryEventWithdrawn(event="recording-office-named", item={}, reason="Ghi nhầm"),
    ],
)
def test_renaming_the_recording_office_does_not_lift_the_rule_in_the_open_year(log, renaming):
    log.accepts(NOW, MINISTRY, renaming)
    assert "BBB" in needing_a_file(log, "BVHTTDL/root")
    assert needing_a_file(log, NEW) == ["CCC"]


def test_a_former_office_does_not_count_in_a_year_that_was_opened_later(log):
    log.accepts(NOW, MINISTRY, u.KeyOfficeNamed(kid=NEW, unit="AAA"))
    story = log.stories["units"]
    registry, frame = story.fold.registry("BVHTTDL"), story.state.frame
    later = replace(frame, opened_at=local(NOW) + timedelta(seconds=1))
    assert units_in_year(registry, later, UNITS, NEW) == ["AAA"]


@pytest.mark.parametrize(
    "data",
    [
        u.KeyRotated(kid=NEW, new_kid=FURTHER, **KEY),
        u.KeyRegisteredV2(kid=FURTHER, owner=MINISTRY, **KEY),
    ],
)
def test_a_replaced_or_added_key_keeps_the_office(log, data):
    given(log, NEW, data)
    assert needing_a_file(log, FURTHER) == ["CCC"]


def test_a_colleague_belongs_to_the_office_that_invited_her_whoever_confirms(log):
    link = "BVHTTDL/moi-2"
    given(log, NEW, u.InvitationIssued(kid=link, owner=MINISTRY, **KEY))
    given(log, link, u.InvitationAccepted(invitation=link, kid=FURTHER, pending=True, **KEY))
    given(log, OLD, u.KeyRegisteredV2(kid=FURTHER, owner=MINISTRY, **KEY))
    assert needing_a_file(log, FURTHER) == ["CCC"]


@pytest.mark.parametrize(
    ("source", "kid", "unit", "code"),
    [
        ("/units/AAA", NEW, "AAA", "ROLE_REQUIRED"),
        (MINISTRY, FURTHER, "AAA", "REFERENCE_UNKNOWN"),
        (MINISTRY, "DDD/van-thu", "AAA", "REFERENCE_UNKNOWN"),
        (MINISTRY, LINK, "AAA", "STATE_FORBIDS"),
        (MINISTRY, NEW, "ZZZ", "UNIT_UNKNOWN"),
    ],
)
def test_only_the_authority_names_a_known_unit_for_an_active_key_of_its_own(
    log, source, kid, unit, code
):
    given(log, NEW, u.KeyRegisteredV2(kid="DDD/van-thu", owner="/units/DDD", **KEY))
    assert send(log, source, u.KeyOfficeNamed(kid=kid, unit=unit)) == code
