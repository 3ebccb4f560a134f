"""Points follow from the dates, values and decisions in force, and a correction keeps its original's place."""

from datetime import date
from decimal import Decimal

import pytest

from services.reporting.read_models.scoring.score_queries import read_unit_scores
from services.units.domain.scoring.ranking import MAX_MEMBERS
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import AGAINST, MINUS, UPHELD, withdrawal
from tests.units.scenarios import accept, assert_refused
from tests.units.scoring.agreed_year import EXTENDED, protest
from tests.units.scoring.years import (
    AT,
    CHAIR,
    LINES,
    UNIT,
    UNITS,
    WHY,
    agreed,
    check,
    checked,
    close,
    correct,
    line,
    number,
    plan,
    read_models,
    rulebook,
    ruled,
    sheet,
)
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding.offers import offers
from thidua.refusals import Code

PAPER = {"document": "CV 1", "stated": date(2020, 11, 7)}


def answer(name, points=None, value=None):
    outcome = "rejected" if points is None else "upheld"
    return u.ProtestResolvedV2(
        unit="SLA",
        protest=name,
        outcome=outcome,
        points=number(points),
        value=number(value),
        reason=WHY,
    )


def review(criterion, points, value=None):
    return s.ScoreReviewedV2(
        unit="SLA",
        criterion=criterion,
        points=Decimal(points),
        value=number(value),
        reason=WHY,
        basis="TB 1",
    )


def correction(criterion, points, value=None):
    return u.ScoreCorrectedV4(
        unit="SLA",
        criterion=criterion,
        points=Decimal(points),
        value=number(value),
        reason=WHY,
        reference="BB 2",
    )


def reopened(story):
    accept(story, AT, CHAIR, u.ScoringClosed())
    scenarios.reopen_scoring(story, AT)
    return story


@pytest.mark.parametrize("version", [None, 3])
def test_an_extended_deadline_lifts_the_penalty_that_the_team_recorded(version):
    story = reopened(checked(version))
    assert scenarios.totals(story)["SLA"] == "69.0"
    accept(story, AT, year.MINISTRY, EXTENDED)
    scenarios.under(4, story)

    assert close(story) == {"LCH": 70, "SLA": 70}
    scenarios.reopen_scoring(story, AT)
    correct(story, CHAIR, check("SLA", ("1", 31), ("2", 4)))
    assert close(story)["SLA"] == 71


def test_a_ranking_of_judge_3_is_shown_with_the_points_that_it_used():
    story = checked(3)
    accept(story, AT, year.MINISTRY, EXTENDED)
    assert close(story)["SLA"] == 69
    scenarios.under(4, story)

    with read_models(story) as read:
        assert read_unit_scores(read, story.cycle, "SLA").total == "69.0"


def test_punctuality_follows_reports_that_change_after_the_cross_check():
    story, withdrawn = checked(), u.ReportWithdrawn(unit="SLA", kind="yearly", reason=WHY)
    accept(story, AT, UNIT, u.ReportSubmitted(unit="SLA", kind="yearly"))
    assert close(story.branch())["SLA"] == Decimal("67.5")
    accept(story, AT, UNIT, withdrawn)
    assert close(story.branch())["SLA"] == 69
    accept(story, AT, UNIT, withdrawn)
    assert close(story.branch())["SLA"] == 65
    accept(story, AT, UNIT, withdrawal(withdrawn))
    assert close(story)["SLA"] == 69
    assert_refused(story.when(AT, UNIT, withdrawn), Code.STATE_FORBIDS, state="scoring closed")


def test_a_recorded_report_is_dated_anew_after_the_unit_is_scored():
    story = checked()
    yearly = u.ReportSubmitted(unit="LCA", kind="yearly")
    accept(story, AT, year.MINISTRY, r.RecordingGranted(recorder=year.AUTHORITY, units=("LCA",)))
    story.given(AT, year.MINISTRY, yearly, onbehalfof="LCA", **PAPER)
    accept(story, AT, CHAIR, agreed("LCA"))
    correct(
        story, year.MINISTRY, yearly, onbehalfof="LCA", document="CV 1", stated=date(2020, 10, 7)
    )

    assert close(story)["LCA"] == 70


@pytest.mark.parametrize("decide", ["answer", "correction", "review", "finding", "agreed"])
@pytest.mark.parametrize(
    ("criterion", "points", "value", "total"),
    [("3", 40, 120, 89), ("4", 5, 80, 59), ("2", 5, None, None)],
)
def test_nobody_types_over_computed_points_but_anybody_corrects_the_value(
    decide, criterion, points, value, total
):
    story = reopened(checked())
    if decide == "answer":
        accept(story, AT, UNIT, protest("kn", criterion))

    def decided(value):
        line = s.AgreedScore(criterion=criterion, points=Decimal(points), value=number(value))
        source, data = {
            "answer": (CHAIR, answer("kn", points, value)),
            "correction": (CHAIR, correction(criterion, points, value)),
            "review": (year.MINISTRY, review(criterion, points, value)),
            "finding": (CHAIR, check("SLA", (criterion, points, value))),
            "agreed": (CHAIR, s.ScoresAgreed(unit="SLA", scores=(line,))),
        }[decide]
        return story.when(AT, source, data, correction=WHY if decide == "finding" else None)

    assert_refused(decided(None), Code.LADDER_MISMATCH, criterion=criterion)
    if value is not None:
        decided(value)
        assert close(story)["SLA"] == total


def test_a_value_is_corrected_even_if_its_points_stay_and_a_rejection_corrects_none():
    story = reopened(checked())
    assert_refused(story.when(AT, CHAIR, correction("4", 15, 95)), Code.ALREADY_DONE)
    accept(story, AT, CHAIR, correction("4", 15, 97))
    assert_refused(story.when(AT, CHAIR, correction("4", 15, 101)), Code.CRITERION_OUT_OF_RANGE)
    accept(story, AT, UNIT, protest("kn", "3"))
    assert_refused(story.when(AT, CHAIR, answer("kn", None, 100)), Code.STATE_FORBIDS)


def test_judge_4_ignores_what_was_typed_over_computed_points_before():
    story = reopened(checked(3))
    accept(story, AT, CHAIR, correction("3", 40))
    assert close(story.branch())["SLA"] == 89
    assert close(scenarios.under(4, story))["SLA"] == 69


@pytest.mark.parametrize("first", [None, 31])
@pytest.mark.parametrize("later", ["answer", "correction", "review"])
def test_a_corrected_answer_stays_behind_a_later_decision(first, later):
    story = reopened(checked())
    accept(story, AT, UNIT, protest("kn-1", "1"))
    accept(story, AT, CHAIR, answer("kn-1", first))
    source, decision = {
        "answer": (CHAIR, answer("kn-2", 35)),
        "correction": (CHAIR, correction("1", 35)),
        "review": (year.MINISTRY, review("1", 35)),
    }[later]
    if later == "answer":
        accept(story, AT, UNIT, protest("kn-2", "1"))
        correct(story, UNIT, protest("kn-1", "1"))
    accept(story, AT, source, decision)

    correct(story, CHAIR, answer("kn-1", 33))
    correct(story, CHAIR, answer("kn-1", 32))
    correct(story, UNIT, protest("kn-1", "1"))

    assert close(story.branch())["SLA"] == 74
    accept(story, AT, source, withdrawal(decision))
    if later == "answer":
        accept(story, AT, UNIT, withdrawal(protest("kn-2", "1")))
    assert close(story)["SLA"] == 71


@pytest.mark.parametrize(("version", "total"), [(3, 72), (4, 74)])
def test_a_corrected_score_correction_keeps_its_place_from_judge_4(version, total):
    story = reopened(checked(3))
    accept(story, AT, CHAIR, correction("1", 31))
    accept(story, AT, UNIT, protest("kn", "1"))
    accept(story, AT, CHAIR, answer("kn", 35))
    correct(scenarios.under(version, story), CHAIR, correction("1", 33))

    assert close(story)["SLA"] == total


def test_a_penalty_is_corrected_beneath_the_answers_to_its_protests():
    story, second = checked(), {"protest": "kn-2", "points": Decimal(3)}
    for source, data in ((CHAIR, MINUS), (UNIT, AGAINST), (CHAIR, UPHELD)):
        accept(story, AT, source, data)
    accept(story, AT, UNIT, AGAINST.model_copy(update={"protest": "kn-2"}))
    accept(story, AT, CHAIR, UPHELD.model_copy(update=second))

    correct(story, CHAIR, UPHELD.model_copy(update={"points": Decimal(1)}))
    correct(story, CHAIR, MINUS.model_copy(update={"points": Decimal(10)}))

    as_bonus = story.when(AT, CHAIR, MINUS.model_copy(update={"kind": "bonus"}), correction=WHY)
    assert_refused(as_bonus, Code.STATE_FORBIDS)
    assert close(story)["SLA"] == 66


def test_a_sheet_is_corrected_after_its_cross_check_but_a_unit_does_not_raise_its_own_points():
    story = checked()
    assert_refused(story.when(AT, UNIT, sheet("SLA", "29")), Code.STATE_FORBIDS)
    for raised, code in ((sheet("SLA", "31"), "1"), (sheet("SLA", "20", "60"), "3")):
        refused = story.when(AT, UNIT, raised, correction=WHY)
        assert_refused(
            refused, Code.STATE_FORBIDS, state=f"cross-check accepted fewer points on {code}"
        )

    correct(story, UNIT, sheet("SLA", "29", "25"))
    assert close(story.branch())["SLA"] == 58

    correct(story, CHAIR, check("SLA", ("1", 33)))
    correct(story, UNIT, sheet("SLA", "40", "25"))
    assert close(story)["SLA"] == 62


def test_a_recorder_corrects_a_mistyped_sheet_upwards_unless_it_is_its_own():
    story = ruled()
    accept(story, AT, year.MINISTRY, r.RecordingGranted(recorder="LCH", units=UNITS))
    stored = {"sha256": "ab" * 32, "bytes": 1, "name": "tu-cham.pdf"}
    story.given(
        AT, "/services/door", u.EvidenceStored.model_validate({"unit": "LCH", "evidence": stored})
    )
    paper = PAPER | {"document": "ab" * 32}
    for unit in UNITS:
        story.given(AT, CHAIR, sheet(unit, "3"), onbehalfof=unit, **paper)
    for source, data in (
        (CHAIR, plan(LCH="SLA", SLA="LCH")),
        (UNIT, check("LCH")),
        (CHAIR, check("SLA")),
    ):
        accept(story, AT, source, data)

    correct(story, CHAIR, sheet("SLA"), onbehalfof="SLA", **paper)
    own = story.when(AT, CHAIR, sheet("LCH"), correction=WHY, onbehalfof="LCH", **paper)

    assert_refused(
        own, Code.STATE_FORBIDS, needed="a protest, or a corrected or withdrawn cross-check"
    )
    assert close(story.branch()) == {"SLA": 65, "LCH": 38}
    correct(story, year.MINISTRY, sheet("LCH"), onbehalfof="LCH", **paper)
    assert close(story)["LCH"] == 65


def test_an_upheld_dispute_of_a_protest_takes_its_answer_away():
    story = checked()
    accept(story, AT, year.MINISTRY, r.RecordingGranted(recorder="LCH", units=UNITS))
    record = story.given(AT, CHAIR, protest("kn", "1"), onbehalfof="SLA", **PAPER).hash
    accept(story, AT, CHAIR, answer("kn", 5))
    accept(story, AT, UNIT, r.RecordDisputed(unit="SLA", record=record, reason=WHY))
    accept(
        story,
        AT,
        year.MINISTRY,
        r.DisputeAnswered(unit="SLA", record=record, outcome="upheld", reason=WHY),
    )
    assert close(story.branch())["SLA"] == 69

    accept(story, AT, UNIT, protest("kn", "3"))
    accept(story, AT, UNIT, withdrawal(protest("kn", "3")))
    accept(story, AT, UNIT, protest("kn", "1"))
    accept(story, AT, CHAIR, answer("kn", 31))
    assert close(story)["SLA"] == 70


def test_the_table_is_corrected_at_once_and_closing_waits_for_the_scores_that_no_longer_fit():
    story = checked()
    correct(
        story, CHAIR, rulebook((line("1", 40), LINES[1], line("3", 40, target=Decimal(50))), 85)
    )
    assert close(story.branch()) == {"LCH": 75, "SLA": 74}

    correct(story, CHAIR, rulebook((line("1", 25), *LINES[1:], line("5", 15))))
    misfit = story.when(AT, CHAIR, u.ScoringClosed())
    assert_refused(
        misfit, Code.STATE_FORBIDS, state="points of LCH missing or outside the table on 1, 5"
    )
    partly = story.when(AT, UNIT, check("LCH", ("1", 25)), correction=WHY)
    assert_refused(partly, Code.SCORES_INCOMPLETE, missing=["5"])

    for source, unit in ((UNIT, "LCH"), (CHAIR, "SLA")):
        correct(story, source, check(unit, ("1", 25), ("5", 10)))
    assert close(story) == {"LCH": 75, "SLA": 74}


def test_a_review_is_repeated_only_with_another_value():
    story = checked()
    accept(story, AT, year.MINISTRY, review("4", 15, 96))
    assert_refused(story.when(AT, year.MINISTRY, review("4", 15, 96)), Code.ALREADY_DONE)
    accept(story, AT, year.MINISTRY, review("4", 15, 97))


def test_a_review_needs_the_cross_check():
    story = ruled()
    accept(story, AT, UNIT, sheet("SLA"))
    refused = story.when(AT, year.MINISTRY, review("1", 35))
    assert_refused(refused, Code.STATE_FORBIDS, needed="SLA cross-checked")


@pytest.mark.parametrize(
    ("version", "criterion", "points", "code"),
    [
        (None, "1", 41, Code.CRITERION_OUT_OF_RANGE),
        (None, "9", 1, Code.CRITERION_UNKNOWN),
        (3, "2", 5, Code.LADDER_MISMATCH),
    ],
)
def test_a_review_gives_only_points_that_the_table_allows(version, criterion, points, code):
    assert_refused(checked(version).when(AT, year.MINISTRY, review(criterion, points)), code)


def test_deducted_points_and_those_of_an_answer_keep_to_the_scoring_step():
    story, odd = checked(), {"points": Decimal("1.3")}
    deduction = s.PointsDeducted(unit="SLA", deduction="d", reason=WHY, basis="KL 1", **odd)
    assert_refused(story.when(AT, year.MINISTRY, deduction), Code.SCORE_STEP_WRONG)
    accept(story, AT, CHAIR, MINUS)
    accept(story, AT, UNIT, AGAINST)
    assert_refused(story.when(AT, CHAIR, UPHELD.model_copy(update=odd)), Code.SCORE_STEP_WRONG)


def test_points_that_a_protest_settled_are_withdrawn_only_after_its_answer():
    story = checked()
    for source, data in ((CHAIR, MINUS), (UNIT, AGAINST), (CHAIR, UPHELD)):
        accept(story, AT, source, data)
    assert_refused(story.when(AT, CHAIR, withdrawal(MINUS)), Code.STATE_FORBIDS)


def test_a_correction_cannot_move_an_answered_protest_to_another_criterion():
    story = checked()
    accept(story, AT, UNIT, protest("kn", "1"))
    correct(story.branch(), UNIT, protest("kn", "4"))
    accept(story, AT, CHAIR, answer("kn"))
    assert_refused(story.when(AT, UNIT, protest("kn", "4"), correction=WHY), Code.STATE_FORBIDS)


def test_a_cross_check_is_withdrawn_neither_by_its_unit_nor_by_another_team():
    story = scenarios.scored()
    accept(
        story,
        AT,
        CHAIR,
        plan(**dict(zip(year.UNITS, (*year.UNITS[1:], year.UNITS[0]), strict=True))),
    )
    team = story.state.plan.teams[year.UNITS.index("LCH")]
    other = next(unit for unit in year.UNITS if unit not in {"LCH", "LCA", team.lead})
    accept(story, AT, f"/units/{team.lead}", check("LCH"))
    assert_refused(story.when(AT, CHAIR, withdrawal(check("LCH"))), Code.SELF_SCORING)
    assert_refused(story.when(AT, f"/units/{other}", withdrawal(check("LCH"))), Code.ROLE_REQUIRED)


def test_a_sheet_is_not_prefilled_with_points_that_the_corrected_table_forbids():
    story = ruled()
    accept(story, AT, UNIT, sheet("SLA"))
    correct(story, CHAIR, rulebook((line("1", 25), *LINES[1:]), 85))
    offered = offers(story.judge, story.fold.view(), story.cycle, UNIT, story.events[-1].rx)
    [marks] = [one.data.marks for one in offered if isinstance(one.data, u.ScoreSheetSubmitted)]
    assert marks[0].points <= 25
    assert marks[2].value == 50


def test_judge_3_does_not_rank_a_review_that_exceeds_the_corrected_table():
    story = checked(3)
    accept(story, AT, year.MINISTRY, review("1", 40))
    correct(story, CHAIR, rulebook((line("1", 35), *LINES[1:]), 95))
    assert_refused(story.when(AT, CHAIR, u.ScoringClosed()), Code.CRITERION_OUT_OF_RANGE)


def test_judge_3_keeps_a_target_that_a_finding_was_measured_against():
    story = scenarios.under(3, ruled())
    accept(story, AT, UNIT, sheet("SLA", reached="0"))
    accept(story, AT, CHAIR, plan(LCH="SLA", SLA="LCH"))
    lower = rulebook((*LINES[:2], line("3", 40, target=Decimal(80)), LINES[3]))
    correct(story.branch(), CHAIR, lower)
    accept(story, AT, CHAIR, check("SLA", ("2", 0), ("3", 20, 50)))
    assert_refused(story.when(AT, CHAIR, lower, correction=WHY), Code.STATE_FORBIDS)


def test_former_members_cannot_make_a_ranking_too_large_for_the_log():
    story = ruled(agreed_scores=True)
    added = [f"U{number}" for number in range(MAX_MEMBERS + 1 - len(year.UNITS))]
    for unit in year.UNITS:
        accept(story, AT, CHAIR, agreed(unit))
    left = u.MembershipEnded(
        cluster=year.CLUSTER, unit="SLA", last_day=date(2020, 11, 7), basis="QĐ 5"
    )
    later = "2020-11-08 09:00"
    accept(story, later, year.MINISTRY, left)
    for unit in added:
        accept(story, later, year.MINISTRY, year.unit(unit, unit))
        accept(story, later, year.MINISTRY, scenarios.joined(unit, date(2020, 11, 8)))
        accept(story, later, CHAIR, agreed(unit))
    assert_refused(story.when(later, CHAIR, u.ScoringClosed()), Code.STATE_FORBIDS)
    accept(story, later, CHAIR, withdrawal(agreed(added[0])))
    accept(story, later, CHAIR, u.ScoringClosed())


def test_the_authority_does_not_review_a_unit_that_left_before_it_was_scored():
    story = checked()
    left = u.MembershipEnded(
        cluster=year.CLUSTER, unit="SLA", last_day=date(2020, 6, 30), basis="QĐ 5"
    )
    accept(story, AT, year.MINISTRY, left)
    assert_refused(story.when(AT, year.MINISTRY, review("1", 35)), Code.NOT_MEMBER)
