"""The definition of done, due and overdue, and the stages that follow from it."""

from datetime import date

import pytest

from services.reporting.read_models.progress import CycleRecords, cycle_progress
from services.reporting.read_models.stages import cycle_stages
from thidua.contracts.base import Deadline
from thidua.contracts.organisation import Organisation, Period
from thidua.contracts.rulebook import Deadlines
from thidua_server.rules.award_progress import AwardFacts, award_progress

CYCLE = "BO/CUM/2020"
RX = "2020-03-01T01:00:00.000Z"


def by(month, day):
    return Deadline(date=date(2020, month, day), kind="at-latest")


def done(*steps):
    return {("AA", step): {"rx": RX, "position": at} for at, step in enumerate(steps, 1)}


def progress(today, **records):
    return cycle_progress(CycleRecords(CYCLE, ["AA"], **records), date.fromisoformat(today))


def pending(board, step):
    return [(item.due, item.overdue) for item in board.next if item.step == step]


@pytest.mark.parametrize(
    ("today", "expected"),
    [
        ("2020-10-16", (False, False)),
        ("2020-10-17", (True, False)),
        ("2020-10-31", (True, False)),
        ("2020-11-01", (True, True)),
    ],
)
def test_a_step_is_due_two_weeks_before_its_last_day_and_overdue_after_it(today, expected):
    board = progress(today, deadlines=Deadlines(yearly_report=by(10, 31)))
    assert pending(board, "report") == [expected]


def test_an_empty_report_is_submitted_and_its_content_is_awaited_while_scoring_is_open():
    deadlines = Deadlines(yearly_report=by(12, 1))
    steps = {key: row | {"empty": True} for key, row in done("report").items()}
    board = progress("2020-12-02", deadlines=deadlines, steps=steps)
    [reminder] = (step for step in board.due_steps_of(board.rows[0].unit) if step.step == "report")
    assert (reminder.empty, reminder.overdue) == (True, False)
    assert board.rows[0].cell("report").state == "done"
    ranked = progress(
        "2020-12-02", steps=steps, milestones={"scoring-closed": "2020-12-02T00:00:00Z"}
    )
    assert not ranked.rows[0].cell("report").is_awaited


@pytest.mark.parametrize(
    ("first_month", "today", "due"),
    [
        (1, "2020-06-30", False),
        (1, "2020-07-01", True),
        (9, "2021-02-28", False),
        (9, "2021-03-01", True),
    ],
)
def test_a_half_year_report_without_a_deadline_is_due_after_six_months(first_month, today, due):
    board = progress(today, organisation=Organisation(first_month=first_month))
    assert pending(board, "half-year-report") == [(due, False)]


@pytest.mark.parametrize(("deadline", "state"), [(None, "not-needed"), (by(7, 10), "missed")])
def test_the_yearly_report_replaces_a_half_year_report_only_if_that_has_no_deadline(
    deadline, state
):
    board = progress(
        "2020-11-01", deadlines=Deadlines(half_year_report=deadline), steps=done("report")
    )
    assert board.rows[0].cell("half-year-report").state == state


def test_an_unsigned_pledge_is_overdue_when_the_pledge_had_to_be_sent():
    board = progress("2020-04-01", deadlines=Deadlines(pledge_sent=by(3, 29)))
    assert board.rows[0].cell("pledge").state == "missed"
    assert pending(board, "pledge") == pending(board, "pledge-sent") == [(True, True)]


@pytest.mark.parametrize(("milestones", "state"), [({}, "missed"), ({"ranking": RX}, "not-needed")])
def test_a_cross_check_is_overdue_after_its_plan_ends_until_the_ranking(milestones, state):
    teams = [{"checks": ["AA"], "starts": "2020-11-02", "ends": "2020-11-10"}]
    board = progress("2020-11-11", teams=teams, milestones=milestones)
    assert board.rows[0].cell("cross-check").state == state


def test_own_periods_and_inspection_findings_can_be_overdue():
    quarter = Period(code="quy-1", name_vi="Quý I", last_month=3, days=5)
    board = progress(
        "2020-04-06",
        organisation=Organisation(periods=(quarter,)),
        shortcomings=[("AA", "2020-04-05")],
    )
    assert pending(board, "period-report") == pending(board, "shortcoming") == [(True, True)]


@pytest.mark.parametrize(
    ("steps", "closed", "states"),
    [
        ((), False, "done now ahead ahead ahead ahead"),
        (("report",), False, "done gap now ahead ahead ahead"),
        (("half-year-report", "report", "self-score"), False, "done done done now ahead ahead"),
        (("half-year-report",), True, "done done gap gap gap gap"),
    ],
)
def test_the_stages_show_where_a_year_is_and_what_was_left_out(steps, closed, states):
    deadlines = Deadlines(half_year_report=by(7, 10))
    board = progress("2020-10-01", deadlines=deadlines, steps=done(*steps))
    stages = cycle_stages(board, {"pledge-sent"}, closed=closed)
    assert [stage.state for stage in stages] == states.split()


def test_a_step_that_the_year_passed_over_is_neither_done_nor_next():
    board = progress("2020-12-01", steps=done("report"), milestones={"ranking": RX})
    assert cycle_stages(board, {"ranking"})[1] == ("mid-year", "skipped")
    assert pending(board, "pledge-sent") == []
    deadlines = Deadlines(pledge_sent=by(3, 30))
    overdue = progress("2020-12-01", deadlines=deadlines, milestones={"ranking": RX})
    assert pending(overdue, "pledge-sent") == [(True, True)]


def test_a_closed_year_awaits_no_step_of_a_unit_because_the_judges_accept_none():
    assert progress("2020-12-01", required={"pledge"}).next
    assert progress("2020-12-01", required={"pledge"}, is_closed=True).next == []


def test_a_ranked_year_awaits_only_the_steps_that_a_rule_or_a_deadline_asks_for():
    def awaited(**records):
        board = progress("2020-12-01", milestones={"ranking": RX}, **records)
        return {step.step for step in board.next if step.units} - {"dossier"}

    assert awaited() == set()
    assert awaited(required={"pledge"}) == {"pledge"}
    deadlines = Deadlines(half_year_report=by(7, 10))
    of_another = {("BB", "half-year-report"): {"rx": RX, "position": 1}}
    assert awaited(deadlines=deadlines, steps=of_another) == {"half-year-report"}
    assert awaited(deadlines=deadlines) == set()


@pytest.mark.parametrize("deadlines", [Deadlines(), Deadlines(cluster_report=by(11, 30))])
def test_the_cluster_report_is_awaited_until_the_year_is_closed(deadlines):
    def board(**records):
        return progress("2020-12-01", deadlines=deadlines, milestones={"ranking": RX}, **records)

    assert pending(board(), "cluster-report")
    assert pending(board(is_closed=True), "cluster-report") == []


@pytest.mark.parametrize(
    ("proposed", "reached", "state"),
    [({"AA"}, {"award"}, "done"), ({"AA"}, set(), "gap"), (set(), set(), "skipped")],
)
def test_a_closed_year_ends_its_awards_without_a_notice(proposed, reached, state):
    facts = AwardFacts(None, 1, proposals=[(unit, "co") for unit in proposed])
    board = progress("2021-01-15", awards=award_progress(facts, date(2021, 1, 15)), is_closed=True)
    assert cycle_stages(board, {"conference-closed", *reached}, closed=True)[-1] == (
        "awards",
        state,
    )


@pytest.mark.parametrize("unused", [(), ("pledge",)])
def test_no_stage_is_done_for_a_pledge_that_nobody_drafted(unused):
    board = progress("2020-12-01", steps=done("registration"), milestones={"ranking": RX})
    assert cycle_stages(board, {"ranking"}, unused)[0] == ("registration", "done")
    assert cycle_stages(board, {"ranking", "pledge-sent"})[0] == ("pledge", "done")


def test_an_optional_step_is_owed_only_with_a_deadline_or_once_a_unit_has_begun():
    def state(**records):
        board = progress("2020-03-01", optional={"registration"}, **records)
        return board.rows[0].cell("registration").state, pending(board, "registration")

    assert state() == ("not-needed", [])
    assert state(deadlines=Deadlines(registration=by(3, 10))) == ("open", [(True, False)])
    assert state(steps={("BB", "registration"): {"rx": RX}}) == ("open", [(True, False)])


@pytest.mark.parametrize(("costly", "state"), [((), "not-needed"), ({("AA", "report")}, "missed")])
def test_a_missing_report_that_cost_points_stays_missed_after_the_ranking(costly, state):
    board = progress("2020-12-01", milestones={"ranking": RX, "scoring-closed": RX}, costly=costly)
    assert board.rows[0].cell("report").state == state
    assert pending(board, "report") == []
