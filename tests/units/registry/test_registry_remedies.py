"""Corrections and withdrawals of registry events, and their effect on rankings."""

import dataclasses
from datetime import date

import pytest

from tests.units import year_2020 as year
from tests.units.registry.remedy_events import (
    EARLIER_AWARD,
    JUNE,
    MISTAKES,
    ended,
    merger,
    withdrawal,
)
from tests.units.scenarios import (
    accept,
    activated,
    assert_refused,
    closed,
    joined,
    registered,
    with_units,
)
from tests.units.year_2020 import MINISTRY
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.refusals import Code

AT = "2020-12-01 09:00"
RANKED = {"state": f"ranking of {year.CYCLE}"}


def correct(story, data, source=MINISTRY):
    return story.when(AT, source, data, correction="Nhập nhầm")


def registry(story):
    return story.fold.registry(year.AUTHORITY)


@pytest.mark.parametrize("mistake", MISTAKES, ids=lambda data: data.word())
def test_a_withdrawal_restores_the_registry_and_can_be_made_only_once(mistake) -> None:
    story = with_units()
    before = registry(story)
    assert_refused(correct(story, mistake), Code.ITEM_UNKNOWN)
    accept(story, AT, MINISTRY, mistake)
    entered = registry(story)
    assert correct(story, mistake) == Recorded()
    assert registry(story) == entered != before
    assert_refused(story.when(AT, "/units/LSN", withdrawal(mistake)), Code.ROLE_REQUIRED)
    accept(story, AT, MINISTRY, withdrawal(mistake))
    after = registry(story)
    assert set(after.memberships) == set(before.memberships)
    assert dataclasses.replace(after, memberships=before.memberships) == before
    assert_refused(story.when(AT, MINISTRY, withdrawal(mistake)), Code.ITEM_UNKNOWN)


def test_a_corrected_unit_keeps_its_later_history_and_cannot_start_after_it() -> None:
    story = with_units()
    accept(story, AT, MINISTRY, merger("CBG"))
    assert correct(story, year.unit("CBG", "Cao Bằng (đúng)")) == Recorded()
    unit = registry(story).units["CBG"]
    assert (unit.ended, len(unit.names), "đúng" in unit.names[0].name_vi) == (JUNE, 1, True)
    assert_refused(correct(story, year.unit("CBG", "Cao Bằng", JUNE)), Code.DATE_INVALID)


def test_a_corrected_merger_releases_the_wrong_unit_and_leaves_other_mergers_alone() -> None:
    story = with_units()
    accept(story, AT, MINISTRY, merger("CBG"))
    accept(story, AT, MINISTRY, merger("DBN", "SLA"))
    assert correct(story, merger("HGI")) == Recorded()
    assert registry(story).members(year.CLUSTER, JUNE) == ("CBG", "LCA", "LCH", "LSN", "SLA")
    assert registry(story).units["LCA"].predecessors == ("HGI",)


def test_a_corrected_membership_keeps_its_end() -> None:
    story = with_units()
    accept(story, AT, MINISTRY, ended("CBG"))
    assert_refused(correct(story, joined("CBG", date(2020, 7, 1))), Code.DATE_INVALID)
    assert correct(story, joined("CBG", date(2020, 2, 1))) == Recorded()
    days = (date(2020, 1, 31), date(2020, 2, 1), date(2020, 6, 2))
    assert ["CBG" in registry(story).members(year.CLUSTER, day) for day in days] == [
        False,
        True,
        False,
    ]


def test_a_unit_is_withdrawn_only_after_its_membership() -> None:
    story, unit = with_units(), year.unit("CBG", "Cao Bằng")
    blocked = story.when(AT, MINISTRY, withdrawal(unit))
    assert_refused(blocked, Code.STATE_FORBIDS, state="CBG has a membership of BGPB")
    accept(story, AT, MINISTRY, withdrawal(joined("CBG")))
    accept(story, AT, MINISTRY, withdrawal(unit))
    accept(story, AT, MINISTRY, unit)


def test_the_only_regulation_of_a_running_year_cannot_be_withdrawn() -> None:
    assert_refused(
        registered().when(AT, MINISTRY, withdrawal(year.regulation())), Code.STATE_FORBIDS
    )


def test_under_judge_3_a_ranked_unit_loses_its_membership_only_after_a_reopening() -> None:
    story = closed()
    story.given(AT, MINISTRY, activated(3))
    assert_refused(
        story.when(AT, MINISTRY, withdrawal(joined("CBG"))), Code.STATE_FORBIDS, **RANKED
    )
    assert_refused(correct(story, joined("CBG", date(2021, 1, 1))), Code.STATE_FORBIDS, **RANKED)
    assert correct(story, joined("CBG", date(2010, 1, 1))) == Recorded()
    accept(
        story, AT, MINISTRY, u.CycleEventWithdrawn(event="scoring-closed", reason="Sai thành viên")
    )
    accept(story, AT, MINISTRY, withdrawal(joined("CBG")))


def test_a_mistake_made_after_the_ranking_is_withdrawn_without_reopening_it() -> None:
    story = closed()
    accept(story, AT, MINISTRY, merger("CBG"))
    accept(story, AT, MINISTRY, withdrawal(merger("CBG")))


def test_the_name_of_a_withdrawn_delegate_can_still_be_erased() -> None:
    story = with_units()
    delegate = u.DelegateAppointed(
        unit="LCA", delegate="dai-dien", role_vi="Giám đốc", commitment="a" * 64, valid_from=JUNE
    )
    accept(story, AT, "/units/LCA", delegate)
    accept(story, AT, "/units/LCA", withdrawal(delegate))
    erased = u.PersonalDataErased(unit="LCA", commitment="a" * 64, ground="request", basis="Đơn")
    accept(story, AT, "/units/LCA", erased)


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({}, Code.ALREADY_DONE),
        ({"unit": "TQU"}, Code.UNIT_UNKNOWN),
        ({"year": 2100}, Code.DATE_INVALID),
        ({"year": 1996, "decided_on": date(2100, 1, 1)}, Code.DATE_INVALID),
    ],
)
def test_an_award_is_imported_once_for_a_known_unit_and_a_past_date(change, code) -> None:
    story = with_units()
    accept(story, AT, MINISTRY, EARLIER_AWARD)
    assert_refused(story.when(AT, MINISTRY, EARLIER_AWARD.model_copy(update=change)), code)
