"""Access to Redis: the authority grants it to a unit that exists, once at a time, and takes it back."""

from datetime import date

import pytest

from tests.units import year_2020 as year
from tests.units.scenarios import accept, assert_refused, with_units
from thidua.contracts import units as u
from thidua.refusals import Code
lazy from services.units.domain import Cycle
lazy from tests.support.story import Story

AT = "2020-02-01 08:00"
GRANTED = u.AccessGranted(unit="LCA", basis="QĐ 12/QĐ-BVHTTDL")
REVOKED = u.AccessRevoked(unit="LCA", reason="Ngừng hệ thống cũ")


@pytest.fixture
def story() -> Story[Cycle]:
    return with_units()


def test_the_authority_grants_and_revokes_and_grants_again(story: Story[Cycle]) -> None:
    for data in (GRANTED, REVOKED, GRANTED):
        accept(story, AT, year.MINISTRY, data, year.AUTHORITY)


def test_access_that_stands_is_not_granted_twice(story: Story[Cycle]) -> None:
    accept(story, AT, year.MINISTRY, GRANTED, year.AUTHORITY)
    again = story.when(AT, year.MINISTRY, GRANTED, year.AUTHORITY)
    assert_refused(again, Code.ALREADY_DONE, what="access of LCA")


def test_access_that_was_never_granted_is_not_revoked(story: Story[Cycle]) -> None:
    refused = story.when(AT, year.MINISTRY, REVOKED, year.AUTHORITY)
    assert_refused(refused, Code.REFERENCE_UNKNOWN, given="LCA")


def test_nobody_is_granted_access_who_does_not_exist(story: Story[Cycle]) -> None:
    unknown = u.AccessGranted(unit="XYZ", basis="QĐ 12")
    assert_refused(
        story.when(AT, year.MINISTRY, unknown, year.AUTHORITY), Code.UNIT_UNKNOWN, given="XYZ"
    )


def test_access_ends_also_for_a_unit_that_has_ended(story: Story[Cycle]) -> None:
    accept(story, AT, year.MINISTRY, GRANTED, year.AUTHORITY)
    dissolved = u.UnitDissolved(unit="LCA", on=date(2020, 2, 1), basis="NQ 1")
    accept(story, AT, year.MINISTRY, dissolved, year.AUTHORITY)
    accept(story, "2020-02-02 08:00", year.MINISTRY, REVOKED, year.AUTHORITY)


@pytest.mark.parametrize("data", [GRANTED, REVOKED], ids=["granted", "revoked"])
def test_no_unit_says_it_of_itself(
    story: Story[Cycle], data: u.AccessGranted | u.AccessRevoked
) -> None:
    refused = story.when(AT, "/units/LCA", data, year.AUTHORITY)
    assert_refused(refused, Code.ROLE_REQUIRED)


def test_a_read_token_is_issued_once_and_revoked_for_good(story: Story[Cycle]) -> None:
    issued = u.ReadTokenIssued(digest="a" * 43, name="Thanh tra Bộ", purpose="auditor")
    revoked = u.ReadTokenRevoked(digest=issued.digest)
    expired = issued.model_copy(update={"valid_to": date(2020, 1, 31)})
    assert_refused(story.when(AT, year.MINISTRY, revoked, year.AUTHORITY), Code.REFERENCE_UNKNOWN)
    assert_refused(story.when(AT, year.MINISTRY, expired, year.AUTHORITY), Code.DATE_INVALID)
    assert_refused(story.when(AT, "/units/LCA", issued, year.AUTHORITY), Code.ROLE_REQUIRED)
    for data in (issued, revoked):
        accept(story, AT, year.MINISTRY, data, year.AUTHORITY)
    for data in (issued, revoked):
        assert_refused(story.when(AT, year.MINISTRY, data, year.AUTHORITY), Code.ALREADY_DONE)
