"""Who takes part in scoring, with and without a registration."""

import pytest

from services.units.domain import JUDGE
from tests.support.story import local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import withdrawal
from tests.units.scenarios import accept, assert_refused, ranking
from tests.units.scoring.years import (
    AT,
    CHAIR,
    UNIT,
    UNITS,
    agreed,
    check,
    plan,
    regulation,
    rulebook,
    sheet,
)
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding.offers import offers
from thidua.refusals import Code

IN_TIME = "2020-10-20 09:00"


def ruled(*, requires_registration=False, version=9, registered=(), agreed_scores=False):
    rules = rulebook()
    requirements = rules.requirements.model_copy(update={"registration": requires_registration})
    story = scenarios.registered(
        registered, rules.model_copy(update={"requirements": requirements})
    )
    if agreed_scores:
        accept(story, "2020-04-01 08:00", year.MINISTRY, regulation(agreed_scores=True))
    return scenarios.under(version, story)


def cross_checked(story):
    for unit in UNITS:
        accept(story, AT, f"/units/{unit}", sheet(unit))
    accept(story, AT, CHAIR, plan(LCH="SLA", SLA="LCH"))
    accept(story, AT, UNIT, check("LCH"))
    accept(story, AT, CHAIR, check("SLA"))
    return story


def chairs_tasks(story, kind, at=AT):
    found = offers(JUDGE, story.fold.view(), story.cycle, CHAIR, local(at))
    return [offer.data for offer in found if offer.is_required and isinstance(offer.data, kind)]


def ranked(story):
    return {row.unit for row in ranking(story).rows}


def test_a_sheet_is_enough_to_be_ranked_and_silent_members_do_not_block_the_closing():
    story = cross_checked(ruled())
    accept(story, AT, CHAIR, u.ScoringClosed())
    assert ranked(story) == set(UNITS)
    assert set(ranking(story).left_out_reasons.values()) == {"not-scored"}


@pytest.mark.parametrize("rules", [{"requires_registration": True}, {"version": 8}])
def test_a_sheet_needs_a_registration_if_the_rulebook_or_an_earlier_version_says_so(rules):
    assert_refused(ruled(**rules).when(AT, UNIT, sheet("SLA")), Code.NOT_REGISTERED)


def test_closing_waits_for_a_sheet_that_came_after_the_plan_and_the_chair_is_asked_to_cover_it():
    story = cross_checked(ruled())
    assert chairs_tasks(story, u.CrossCheckPlanned) == []
    accept(story, AT, "/units/CBG", sheet("CBG"))
    assert story.when(AT, CHAIR, u.ScoringClosed()).facts == {"missing": ["CBG"]}
    assert story.when(AT, CHAIR, plan(LCH="SLA", SLA="LCH")).facts == {"missing": ["CBG"]}
    [revised] = chairs_tasks(story, u.CrossCheckPlanned)
    assert any("CBG" in team.checks for team in revised.teams)


def test_the_first_plan_covers_every_member_and_each_team_has_one_that_takes_part():
    story = ruled()
    for unit in UNITS:
        accept(story, AT, f"/units/{unit}", sheet(unit))
    [first] = chairs_tasks(story, u.CrossCheckPlanned)
    assert sorted(unit for team in first.teams for unit in team.checks) == sorted(year.UNITS)
    assert {team.lead for team in first.teams} == set(UNITS)


def test_a_plan_of_one_team_gets_a_second_when_that_teams_member_takes_part():
    story = ruled()
    accept(story, AT, UNIT, sheet("SLA"))
    accept(story, AT, CHAIR, plan(SLA="LCH"))
    accept(story, AT, CHAIR, check("SLA"))
    accept(story, AT, CHAIR, sheet("LCH"))
    [revised] = chairs_tasks(story, u.CrossCheckPlanned)
    assert "LCH" in revised.teams[1].checks


def test_withdrawing_an_optional_registration_does_not_unrank_the_unit():
    story = cross_checked(ruled(registered=UNITS))
    accept(story, AT, UNIT, withdrawal(story.told(u.ParticipationRegistered)[-1]))
    accept(story, AT, CHAIR, u.ScoringClosed())
    assert ranked(story) == set(UNITS)


def test_a_ranking_outlasts_the_activation_until_the_omitted_unit_is_checked():
    story = ruled(version=8, agreed_scores=True)
    accept(story, AT, UNIT, sheet("SLA"))
    accept(story, AT, CHAIR, agreed("LCH"))
    accept(story, AT, CHAIR, u.ScoringClosed())
    published = ranking(story)
    assert published.left_out_reasons["SLA"] == "not-registered"

    scenarios.under(9, story)
    assert story.due(at=AT) == []
    accept(story, AT, year.MINISTRY, withdrawal(u.ScoringClosed()))
    accept(story, AT, CHAIR, u.ScoringClosed())
    assert ranking(story) == published

    accept(story, AT, year.MINISTRY, withdrawal(u.ScoringClosed()))
    accept(story, AT, CHAIR, plan(SLA="LCH"))
    accept(story, AT, CHAIR, check("SLA"))
    accept(story, AT, CHAIR, u.ScoringClosed())
    assert ranked(story) == set(UNITS)
    assert story.due(at=AT) == []


def test_the_chair_is_asked_to_score_each_sheet_and_to_close_only_when_nobody_has_time_left():
    story = ruled(agreed_scores=True)
    assert chairs_tasks(story, s.ScoresAgreed, IN_TIME) == []
    assert len(chairs_tasks(story, s.ScoresAgreed)) == len(year.UNITS)
    accept(story, IN_TIME, UNIT, sheet("SLA"))
    assert [task.unit for task in chairs_tasks(story, s.ScoresAgreed, IN_TIME)] == ["SLA"]
    accept(story, IN_TIME, CHAIR, agreed("SLA"))
    assert chairs_tasks(story, u.ScoringClosed, IN_TIME) == []
    assert chairs_tasks(story, u.ScoringClosed) == [u.ScoringClosed()]
