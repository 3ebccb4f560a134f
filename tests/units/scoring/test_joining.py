"""A deadline that passed before a unit first joined the year costs it nothing, and nothing else is waived."""

from datetime import date

import pytest

from services.reporting.read_models.year.board import read_progress_board
from services.tools.auditing.chain import Explanation
from services.tools.auditing.facts import collect_cycle_events
from services.tools.auditing.scoring import explain_ranking
from services.units import queries
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept, assert_refused, joined
from tests.units.scoring.years import (
    AT,
    CHAIR,
    LINES,
    WHY,
    agreed,
    checked,
    close,
    correct,
    line,
    log_of,
    read_models,
    rulebook,
    ruled,
)
from thidua.contracts import units as u
from thidua.contracts.rulebook import TieRule
from thidua.deciding.offers import offers
from thidua.refusals import Code
from thidua_server.rules.opaque_state import OpaqueState

LAST_DAY = date(2020, 10, 30)
NEXT_DAY = date(2020, 10, 31)


def with_newcomer(since=NEXT_DAY, story=None):
    """Return a year in which NEW has 65 points besides punctuality, and no report."""
    story = story or checked()
    accept(story, AT, year.MINISTRY, year.unit("NEW", "Tỉnh Mới"))
    accept(story, AT, year.MINISTRY, joined("NEW", since))
    accept(story, AT, CHAIR, agreed("NEW"))
    return story


def total(story, unit="NEW"):
    close(story)
    return next(row.total for row in story.state.ranking.rows if row.unit == unit)


def is_outdated(story):
    return queries.is_ranking_outdated(OpaqueState(story.fold), story.cycle, story.events[-1].rx)


def tasks(story):
    found = offers(queries.JUDGE, story.fold.view(), story.cycle, "/units/NEW", story.events[-1].rx)
    return {offer.data.word(): offer.due for offer in found if offer.is_required}


def overdue(story):
    with read_models(story) as read:
        board = read_progress_board(read, story.cycle)
    return {step.step for step in board.due_steps_of("NEW") if step.overdue}


@pytest.mark.parametrize(
    ("since", "points"), [(date(2020, 1, 1), 65), (LAST_DAY, 65), (NEXT_DAY, 70)]
)
def test_the_day_of_joining_decides_and_not_the_day_of_entry(since, points):
    story = with_newcomer(since)
    assert ("report-submitted" in tasks(story)) == (points == 65)
    assert ("report" in overdue(story)) == (points == 65)
    assert total(story) == points


def test_a_report_that_was_not_owed_is_not_late():
    story = with_newcomer()
    accept(
        story, AT, "/units/NEW", u.ReportSubmitted(unit="NEW", kind="yearly", summary="Đã tổng kết")
    )
    with read_models(story) as read:
        states = {
            row.unit: row.cell("report").state
            for row in read_progress_board(read, story.cycle).rows
        }
    assert states["NEW"] == "done"
    assert total(story) == 70


def test_an_extended_deadline_binds_a_unit_that_joined_before_it():
    story = with_newcomer()
    accept(
        story,
        AT,
        year.MINISTRY,
        u.DeadlineExtended(deadline="yearly_report", last_day=NEXT_DAY, reason=WHY),
    )
    assert "report" in overdue(story)
    assert total(story) == 65


def test_only_the_report_that_was_already_due_is_exempt():
    deadlines = year.regulation().deadlines
    july = deadlines.yearly_report.model_copy(update={"date": date(2020, 7, 15)})
    story = ruled(
        agreed_scores=True, deadlines=deadlines.model_copy(update={"half_year_report": july})
    )
    half_year = line("5", 5, ladder=year.ladder().model_copy(update={"report": "half-year"}))
    correct(story, CHAIR, rulebook((*LINES, half_year), 105))
    points = scenarios.points(with_newcomer(date(2020, 8, 1), story), "NEW")
    assert (points["2"], points["5"]) == (0, 5)


def test_leaving_and_returning_keeps_the_penalty():
    story = checked()
    left = u.MembershipEnded(
        cluster=year.CLUSTER, unit="SLA", last_day=date(2020, 6, 30), basis="QĐ 2"
    )
    accept(story, AT, year.MINISTRY, left)
    accept(story, AT, year.MINISTRY, joined("SLA", NEXT_DAY))
    assert total(story, "SLA") == 69


@pytest.mark.parametrize(("merged_on", "points"), [(NEXT_DAY, 65), (date(2019, 7, 1), 70)])
def test_the_successor_of_a_merger_during_the_year_is_not_exempt(merged_on, points):
    story = with_newcomer()
    accept(
        story,
        AT,
        year.MINISTRY,
        u.UnitMerged(units=("CBG",), into="NEW", on=merged_on, basis="NQ 1"),
    )
    assert ("report" in overdue(story)) == (points == 65)
    assert total(story) == points


def test_a_corrected_day_outdates_the_ranking_and_leaves_the_sheet_valid():
    story = checked()
    assert total(story, "SLA") == 69
    correct(story, year.MINISTRY, joined("SLA", NEXT_DAY))
    assert is_outdated(story)
    scenarios.reopen_scoring(story, AT)
    assert total(story, "SLA") == 70


def test_activation_leaves_a_published_ranking_alone_until_its_next_version():
    story = with_newcomer(story=checked(8))
    assert not overdue(story)
    assert total(story) == 65
    scenarios.under(9, story)
    assert not is_outdated(story)
    assert total(story) == 65
    assert queries.unit_points(OpaqueState(story.fold), story.cycle, "NEW").verified == 65
    scenarios.reopen_scoring(story, AT)
    assert total(story) == 70
    assert not is_outdated(story)


def test_a_required_registration_stays_a_task_without_its_deadline():
    story = with_newcomer(story=checked(8))
    assert_refused(story.when(AT, "/units/NEW", _registration()), Code.DEADLINE_PASSED)
    scenarios.under(9, story)
    assert tasks(story) == {"participation-registered": None}
    accept(story, AT, "/units/NEW", _registration())


def _registration():
    return year.participation("SLA").model_copy(update={"unit": "NEW"})


def test_an_exempt_report_counts_in_a_tie_as_sent_on_the_last_day():
    rules = rulebook().model_copy(update={"ties": (TieRule(by="report-date"),)})
    story = ruled(rules, agreed_scores=True)
    for unit, day in (("LCH", "2020-10-29"), ("SLA", LAST_DAY)):
        accept(story, f"{day} 08:00", f"/units/{unit}", u.ReportSubmitted(unit=unit, kind="yearly"))
    for unit in ("LCH", "SLA"):
        accept(story, AT, CHAIR, agreed(unit))
    close(with_newcomer(story=story))
    assert {row.unit: row.rank for row in story.state.ranking.rows} == {
        "LCH": 1,
        "NEW": 2,
        "SLA": 2,
    }
    chain = Explanation("ranking")
    explain_ranking(collect_cycle_events(log_of(story).raw, story.cycle), chain)
    notes = " ".join(note.words.en for note in chain.notes)
    assert "NEW joined on 2020-10-31, after the yearly report was due (2020-10-30)" in notes
    assert "LCH 2020-10-29, NEW exempt, counted as 2020-10-30" in notes
