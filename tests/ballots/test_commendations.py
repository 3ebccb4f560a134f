"""Commendations in time: proposed by a unit for itself, decided by the authority with the exact sum, on no ballot."""

from datetime import date
from typing import Final

import pytest

from services.ballots.domain import JUDGE, Cycle
from tests.ballots.commendation_events import DAY, DECIDED, RESCUE, TURNED_DOWN
from tests.ballots.year_2020 import (
    MINISTRY,
    accept,
    appraised,
    code_of,
    initial_story,
    refusal,
)
from tests.support.story import Story, local
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.deciding.offers import offers
from thidua.refusals import Code
lazy from thidua.contracts import EventData

LATER: Final = "2020-08-19 09:00"


def proposed(data: c.CommendationProposed = RESCUE) -> Story[Cycle]:
    story = initial_story()
    accept(story, DAY, data, "/units/LCA")
    return story


@pytest.mark.parametrize(
    ("changed", "source", "code"),
    [
        ({}, "/units/HGI", Code.ROLE_REQUIRED),
        ({"award": "ctdcp"}, "/units/LCA", Code.REFERENCE_UNKNOWN),
        ({"award": "huan-chuong"}, "/units/LCA", Code.REFERENCE_UNKNOWN),
    ],
    ids=["for another unit", "of the State", "unknown"],
)
def test_a_unit_proposes_for_itself_what_the_authority_may_confer(
    changed: dict[str, object], source: str, code: Code
) -> None:
    assert code_of(initial_story().when(DAY, source, RESCUE.model_copy(update=changed))) is code


def test_a_proposal_is_made_anew_until_it_is_decided_and_by_nobody_else() -> None:
    story = proposed()
    taken = RESCUE.model_copy(update={"unit": "HGI"})
    assert refusal(story, DAY, taken, "/units/HGI").code is Code.OVERLAP
    accept(story, DAY, RESCUE.model_copy(update={"kind": "thematic"}), "/units/LCA")
    accept(story, LATER, DECIDED)
    assert refusal(story, LATER, RESCUE, "/units/LCA").code is Code.ALREADY_DONE


def test_the_authority_decides_without_ballot_dossier_and_council() -> None:
    story = proposed()
    assert refusal(story, LATER, DECIDED, "/units/LCH").code is Code.ROLE_REQUIRED
    early = DECIDED.model_copy(update={"decided_on": date(2018, 8, 16)})
    assert refusal(story, LATER, early).code is Code.DATE_INVALID
    ahead = DECIDED.model_copy(update={"decided_on": date(2020, 8, 20)})
    assert refusal(story, LATER, ahead).code is Code.DATE_INVALID
    accept(story, LATER, DECIDED)
    assert refusal(story, LATER, DECIDED).code is Code.ALREADY_DONE
    assert refusal(story, LATER, TURNED_DOWN).code is Code.ALREADY_DONE


def test_a_person_is_rewarded_without_the_factor_of_collectives() -> None:
    story = proposed(RESCUE.model_copy(update={"who": "individual"}))
    assert refusal(story, LATER, DECIDED).facts["expected"] == 1_490_000
    accept(story, LATER, DECIDED.model_copy(update={"reward": 1_490_000}))


def test_what_was_turned_down_may_still_be_decided() -> None:
    story = proposed()
    accept(story, LATER, TURNED_DOWN)
    assert refusal(story, LATER, TURNED_DOWN).code is Code.ALREADY_DONE
    accept(story, LATER, DECIDED)


def test_a_commendation_is_revoked_once_after_its_decision_and_not_decided_anew() -> None:
    revoked = c.CommendationRevoked(
        unit="LCA",
        commendation="kt-lca-1",
        decision="QĐ 2890/QĐ-BVHTTDL",
        decided_on=date(2020, 10, 6),
        reason="Thành tích khai không đúng sự thật",
    )
    october, story = "2020-10-06 09:00", proposed()
    assert refusal(story, october, revoked).code is Code.REFERENCE_UNKNOWN
    accept(story, LATER, DECIDED)
    early = revoked.model_copy(update={"decided_on": date(2020, 8, 18)})
    assert refusal(story, october, early).code is Code.DATE_INVALID
    story.given("2020-10-05 09:00", MINISTRY, u.CycleClosed())
    accept(story, october, revoked)
    assert refusal(story, october, revoked).code is Code.ALREADY_DONE
    assert refusal(story, october, DECIDED).code is Code.ALREADY_DONE


def test_an_answer_needs_a_proposal_of_that_unit() -> None:
    assert refusal(initial_story(), LATER, DECIDED).code is Code.REFERENCE_UNKNOWN
    other = TURNED_DOWN.model_copy(update={"unit": "HGI"})
    assert refusal(proposed(), LATER, other).code is Code.REFERENCE_UNKNOWN
    somebody = DECIDED.model_copy(update={"name_vi": "Đội khác"})
    assert refusal(proposed(), LATER, somebody).code is Code.REFERENCE_UNKNOWN


def test_a_commendation_bars_no_yearly_award() -> None:
    story = appraised("LCA")
    accept(story, "2021-01-21 09:00", RESCUE, "/units/LCA")
    decided = DECIDED.model_copy(update={"decided_on": date(2021, 1, 22)})
    accept(story, "2021-01-22 09:00", decided)
    voted = b.CouncilVoted(title="co-bo", held_on=date(2021, 1, 28), present=20, votes={"LCA": 18})
    accept(story, "2021-01-28 16:00", voted)
    flag = b.AwardDecided(
        unit="LCA", award="co-bo", decision="QĐ 501", decided_on=date(2021, 2, 5), reward=11_920_000
    )
    accept(story, "2021-02-05 10:00", flag)


def test_what_waits_when_the_year_is_closed_is_still_answered() -> None:
    story = proposed()
    story.given(DAY, MINISTRY, u.CycleClosed())
    late = RESCUE.model_copy(update={"commendation": "kt-lca-2"})
    assert refusal(story, LATER, late, "/units/LCA").code is Code.CYCLE_CLOSED
    accept(story, LATER, DECIDED)


def test_the_authority_owes_an_answer_within_the_working_days_of_a_decision() -> None:
    def owed(story: Story[Cycle]) -> list[tuple[type[EventData], Deadline | None]]:
        found = offers(JUDGE, story.fold.view(), story.cycle, MINISTRY, local(LATER))
        mine = (
            one for one in found if one.is_required and isinstance(one.data, c.CommendationDecided)
        )
        return [(type(one.data), one.due) for one in mine]

    story = proposed()
    until = Deadline(date=date(2020, 8, 26), kind="at-latest")
    assert owed(story) == [(c.CommendationDecided, until)]
    accept(story, LATER, DECIDED)
    assert owed(story) == []
