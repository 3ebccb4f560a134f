"""Corrections and withdrawals of a cycle's events, and the reopening of scoring and of the year."""

from dataclasses import replace
from datetime import date
from decimal import Decimal

import pytest

from services.tools.demo.sandbox import JUDGES
from tests.support.story import Story
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import (
    AGAINST,
    CLASSES,
    CORRECTED,
    DEPUTY,
    MINUS,
    UPHELD,
    WHY,
    withdrawal,
)
from tests.units.scenarios import accept, answer, assert_refused, protest, ranking, totals
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.deciding import Recorded
from thidua.refusals import Code

AT = "2020-11-23 09:00"
REOPEN_FIRST = "scoring reopened by the authority"


def correct(story, source, data):
    return story.when(AT, source, data, correction=WHY)


def final_totals(story):
    accept(story, AT, year.CHAIR, u.ScoringClosed())
    return {unit: Decimal(total) for unit, total in totals(story).items()}


def rulebook_with(version, changed, **changes):
    rulebook = year.rulebook(version)
    criteria = tuple(
        line.model_copy(update=changes) if line.code == changed else line
        for line in rulebook.scoring.criteria
    )
    scoring = type(rulebook.scoring)(**{**rulebook.scoring.model_dump(), "criteria": criteria})
    return rulebook.model_copy(update={"scoring": scoring})


@pytest.mark.parametrize(
    ("stage", "source", "data"),
    [
        (scenarios.with_units, year.MINISTRY, u.CycleOpened()),
        (scenarios.closed, year.MINISTRY, u.CycleClosed()),
        (
            scenarios.closed,
            year.MINISTRY,
            u.ExceptionGranted(unit="SLA", rule="pledge", reason=WHY),
        ),
        (scenarios.closed, year.MINISTRY, u.UnitSuspended(unit="SLA", reason=WHY, basis="QĐ 1")),
        (scenarios.reported, "/units/SLA", year.sheet("SLA")),
        (scenarios.registered, year.CHAIR, scenarios.planned()),
        (scenarios.scored, year.lead_of("SLA"), year.check("SLA")),
        (scenarios.scored, "/units/SLA", u.ReportWithdrawn(unit="SLA", kind="yearly", reason=WHY)),
        (scenarios.checked, year.CHAIR, MINUS),
        (scenarios.checked, "/units/CBG", protest()),
        (scenarios.checked, year.CHAIR, CLASSES),
        (lambda: scenarios.reopen_scoring(scenarios.closed()), year.CHAIR, CORRECTED),
        (
            scenarios.closed,
            year.CHAIR,
            u.MidYearReviewHeld(
                held_on=date(2020, 7, 1), place="Sa Pa", present=("LCA",), reports=0
            ),
        ),
    ],
    ids=lambda value: value.word() if hasattr(value, "word") else "",
)
def test_a_withdrawal_restores_the_state_before_the_event(stage, source, data) -> None:
    story = stage()
    before = story.state
    accept(story, AT, source, data)
    assert_refused(story.when(AT, "/units/XXX", withdrawal(data)), Code.UNIT_UNKNOWN)

    accept(story, AT, source, withdrawal(data))

    assert replace(story.state, last_signable=before.last_signable) == before
    assert not isinstance(story.when(AT, source, withdrawal(data)), Recorded)
    accept(story, AT, source, data)


def test_an_adjustment_published_again_replaces_the_first_from_version_3() -> None:
    story, right = scenarios.checked(), year.adjustment("SLA", "tre-han", "minus", "2")
    clean = final_totals(story.branch())
    accept(story, AT, year.CHAIR, MINUS)
    earlier = scenarios.under_version(story.branch(), 2)
    assert_refused(earlier.when(AT, year.CHAIR, right), Code.ALREADY_DONE)
    assert_refused(story.when(AT, year.CHAIR, MINUS), Code.ALREADY_DONE)

    accept(story, AT, year.CHAIR, right)

    assert final_totals(story)["SLA"] == clean["SLA"] - 2


def test_an_officer_cannot_remove_a_penalty_that_the_other_gave_it() -> None:
    story, minus = scenarios.checked(), year.adjustment("LCH", "vang-hop", "minus", "3")
    accept(story, AT, DEPUTY, minus)

    for change in (withdrawal(minus), year.adjustment("LCH", "vang-hop", "minus", "1")):
        assert_refused(story.when(AT, year.CHAIR, change), Code.SELF_SCORING)


def test_an_upheld_protest_against_an_adjustment_sets_its_points() -> None:
    story = scenarios.checked()
    clean = final_totals(story.branch())
    assert_refused(story.when(AT, "/units/SLA", AGAINST), Code.REFERENCE_UNKNOWN)
    accept(story, AT, year.CHAIR, MINUS)
    accept(story, AT, "/units/SLA", AGAINST)
    assert_refused(story.when(AT, year.CHAIR, u.ScoringClosed()), Code.STATE_FORBIDS)

    accept(story, AT, year.CHAIR, UPHELD)

    assert final_totals(story.branch()) == clean
    needed = "withdrawn answer to protest kn-1"
    assert_refused(
        story.when(AT, "/units/SLA", withdrawal(AGAINST)), Code.STATE_FORBIDS, needed=needed
    )
    accept(story, AT, year.CHAIR, withdrawal(UPHELD))
    accept(story, AT, "/units/SLA", withdrawal(AGAINST))
    assert final_totals(story)["SLA"] == clean["SLA"] - 20


def test_a_corrected_answer_takes_back_the_points_of_the_first() -> None:
    story = scenarios.checked()
    clean = final_totals(story.branch())
    accept(story, AT, "/units/CBG", protest())
    accept(story, AT, year.CHAIR, answer("upheld", "11"))

    assert correct(story, year.CHAIR, answer("rejected")) == Recorded()

    assert final_totals(story) == clean


@pytest.mark.parametrize("change", [MINUS, CORRECTED, withdrawal(year.check("SLA"))])
def test_points_change_after_the_ranking_only_once_the_authority_reopens_scoring(change) -> None:
    story = scenarios.closed()
    assert_refused(story.when(AT, year.CHAIR, change), Code.STATE_FORBIDS, needed=REOPEN_FIRST)
    assert_refused(story.when(AT, year.CHAIR, withdrawal(u.ScoringClosed())), Code.ROLE_REQUIRED)

    scenarios.reopen_scoring(story)

    assert accept(story, AT, year.CHAIR, change).follows == ()


def test_closing_again_gives_the_next_version_of_the_ranking() -> None:
    story = scenarios.reopen_scoring(scenarios.closed())
    first = Decimal(totals(story)["SLA"])
    accept(story, AT, year.CHAIR, MINUS)

    assert final_totals(story)["SLA"] == first - 20
    assert ranking(story).version == 2


def test_under_judge_3_a_sheet_is_corrected_after_its_cross_check_is_withdrawn() -> None:
    story = scenarios.under(3, scenarios.checked())
    refused = correct(story, "/units/SLA", year.sheet("SLA"))
    assert_refused(refused, Code.STATE_FORBIDS, needed="withdrawn cross-check of SLA")

    accept(story, AT, year.lead_of("SLA"), withdrawal(year.check("SLA")))

    assert correct(story, "/units/SLA", year.sheet("SLA")) == Recorded()
    assert_refused(story.when(AT, "/units/CBG", withdrawal(year.sheet("SLA"))), Code.ROLE_REQUIRED)


def test_a_corrected_report_or_registration_keeps_its_date() -> None:
    story = scenarios.closed()
    before = story.state
    report = u.ReportSubmitted(unit="SLA", kind="yearly", summary="Số liệu đúng")

    assert correct(story, "/units/SLA", report) == Recorded()
    assert correct(story, "/units/SLA", year.participation("SLA")) == Recorded()

    assert (story.state.reports, story.state.participations) == (
        before.reports,
        before.participations,
    )
    other_share = year.participation("SLA").model_copy(update={"women_percent": Decimal(99)})
    assert_refused(
        correct(story, "/units/SLA", other_share), Code.STATE_FORBIDS, needed=REOPEN_FIRST
    )
    half_year = report.model_copy(update={"kind": "half-year"})
    assert_refused(correct(story, "/units/SLA", half_year), Code.ITEM_UNKNOWN)


def test_a_registration_is_withdrawn_only_after_the_score_sheet() -> None:
    story, registration = scenarios.scored(), withdrawal(year.participation("SLA"))
    refused = story.when(AT, "/units/SLA", registration)
    assert_refused(refused, Code.STATE_FORBIDS, needed="withdrawn score sheets of SLA")

    accept(story, AT, "/units/SLA", withdrawal(year.sheet("SLA")))
    accept(story, AT, "/units/SLA", registration)

    assert not story.state.is_registered("SLA")


def test_a_withdrawn_lifting_suspends_the_unit_again() -> None:
    story, lifted = scenarios.opened(), u.SuspensionLifted(unit="SLA", reason=WHY, basis="QĐ 2")
    accept(story, AT, year.MINISTRY, u.UnitSuspended(unit="SLA", reason=WHY, basis="QĐ 1"))
    accept(story, AT, year.MINISTRY, lifted)

    accept(story, AT, year.MINISTRY, withdrawal(lifted))

    assert story.state.suspended == {"SLA"}


def test_voting_rules_change_after_the_ranking_but_tie_breaks_do_not() -> None:
    story = scenarios.closed()
    with_hands = upcast(year.rulebook(2)).model_copy(update={"by_hands": ("chair",)})

    accept(story, AT, year.CHAIR, with_hands)

    refused = story.when(AT, year.CHAIR, year.rulebook(3, ties=()))
    assert_refused(refused, Code.STATE_FORBIDS, needed=REOPEN_FIRST)


def test_a_sheet_for_an_earlier_rulebook_with_the_same_table_is_accepted() -> None:
    story = scenarios.scored()
    accept(story, AT, year.CHAIR, year.rulebook(2))

    accept(story, AT, "/units/SLA", year.sheet("SLA"))


def test_under_judge_3_the_scoring_table_changes_by_correction_if_the_scores_fit_it() -> None:
    story = scenarios.under(3, scenarios.checked())
    refused = story.when(AT, year.CHAIR, rulebook_with(2, "I.4", name_vi="Du lịch, lữ hành"))
    assert_refused(refused, Code.STATE_FORBIDS, needed="same scoring table, or a correction")

    assert (
        correct(story, year.CHAIR, rulebook_with(1, "I.4", name_vi="Du lịch, lữ hành"))
        == Recorded()
    )

    assert story.state.frame.rulebook.scoring.lines["I.4"].name_vi == "Du lịch, lữ hành"
    needed = f"withdrawn score sheets of {', '.join(sorted(year.UNITS))}"
    renumbered = rulebook_with(1, "I.4", code="I.9")
    assert_refused(correct(story, year.CHAIR, renumbered), Code.STATE_FORBIDS, needed=needed)


def test_a_unit_that_left_at_the_end_of_the_year_is_ranked_in_january() -> None:
    story = scenarios.checked()
    left = u.MembershipEnded(
        cluster=year.CLUSTER, unit="SLA", last_day=date(2020, 12, 31), basis="QĐ 9"
    )
    accept(story, AT, year.MINISTRY, left)
    earlier = scenarios.under_version(story.branch(), 2)

    for each in (story, earlier):
        accept(each, "2021-01-08 09:00", year.CHAIR, u.ScoringClosed())

    assert ("SLA" in totals(story), "SLA" in totals(earlier)) == (True, False)


@pytest.mark.parametrize("service", ["units", "ballots", "pledges"])
def test_every_judge_sees_a_reopened_year(service) -> None:
    [judge] = [judge for judge in JUDGES if judge.service == service]
    story = Story(judge, authority=year.AUTHORITY, cycle=year.CYCLE)
    story.given(AT, year.MINISTRY, u.CycleOpened())
    story.given(AT, year.MINISTRY, u.CycleClosed())
    assert judge.is_finished(story.state)

    story.given(AT, year.MINISTRY, withdrawal(u.CycleClosed()))

    assert not judge.is_finished(story.state)
    assert u.CycleEventWithdrawn.TYPE.encode() in story.fold.wanted


def test_the_ballots_judge_sees_withdrawn_registrations_exceptions_and_suspensions() -> None:
    [judge] = [judge for judge in JUDGES if judge.service == "ballots"]
    story = Story(judge, authority=year.AUTHORITY, cycle=year.CYCLE)
    for data in (
        year.participation("SLA"),
        u.ExceptionGranted(unit="SLA", rule="pledge", reason=WHY),
        u.UnitSuspended(unit="SLA", reason=WHY, basis="QĐ 1"),
    ):
        story.given(AT, year.MINISTRY, data)
        story.given(AT, year.MINISTRY, withdrawal(data))

    facts = story.state.considered
    assert (facts.registered, facts.exceptions, facts.suspended) == ({}, {}, {})
