"""Proportional points, criteria that do not apply, the second approval of a bonus, and the authority's review."""

from decimal import Decimal

import pytest

from services.units.domain import JUDGE
from tests.support.story import local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import AGAINST, DEPUTY, MINUS, UPHELD, WHY, withdrawal
from tests.units.scenarios import accept, assert_refused, ranking
from tests.units.scoring.scoring_table_v3 import (
    AT,
    DEDUCTION,
    OWN_BONUS,
    REVIEW,
    UNITS,
    checked,
    closed,
    explained,
    rulebook,
    sheet,
    totals,
)
from thidua.contracts import scoring as s
from thidua.contracts import taken_by, upcast
from thidua.contracts import units as u
from thidua.contracts.rulebook import proportional_points
from thidua.deciding import Recorded
from thidua.deciding.offers import offers
from thidua.refusals import Code

APPROVAL = s.BonusApproved(unit="LCH", adjustment="thuong-1", points=Decimal(2))


@pytest.mark.parametrize(
    ("value", "rounding", "points"),
    [
        ("62", "half-up", "6"),
        ("62.5", "half-up", "6.5"),
        ("64.99", "down", "6"),
        ("60.01", "up", "6.5"),
        ("60", "up", "6"),
        ("140", "up", "10"),
        ("0", "up", "0"),
        ("-5", "down", "0"),
    ],
)
def test_points_are_the_share_of_the_target_rounded_to_the_step(value, rounding, points) -> None:
    given = proportional_points(Decimal(10), Decimal(100), Decimal(value), Decimal("0.5"), rounding)
    assert given == Decimal(points)


def test_a_sheet_needs_the_measured_value_and_its_points() -> None:
    story = scenarios.reported(UNITS, rulebook())

    assert_refused(
        story.when(AT, "/units/SLA", sheet("SLA", "30")), Code.LADDER_MISMATCH, expected="18.5"
    )
    assert_refused(story.when(AT, "/units/SLA", sheet("SLA", value=None)), Code.SCORES_INCOMPLETE)
    assert_refused(story.when(AT, "/units/SLA", sheet("SLA", None)), Code.SCORES_INCOMPLETE)
    assert_refused(story.when(AT, "/units/CBG", sheet("CBG")), Code.STATE_FORBIDS)


def test_the_points_of_an_exempt_unit_are_scaled_to_the_total() -> None:
    story = closed()

    assert totals(story) == {
        "CBG": Decimal("92.86"),
        "LCH": Decimal("83.5"),
        "SLA": Decimal("83.5"),
    }
    assert "65.0 × 100.0 ÷ 70.0 → 92.86" in explained(story)
    assert "30.0 × 745000.0 ÷ 1200000.0 → 18.5" in explained(story)


@pytest.mark.parametrize("tourism", [{"target": Decimal(0)}, {"exempt": ("XXX",)}])
def test_a_target_is_positive_and_an_exempt_unit_exists(tourism) -> None:
    assert_refused(
        scenarios.opened().when(AT, year.CHAIR, rulebook(**tourism)), Code.RULEBOOK_INVALID
    )


@pytest.mark.parametrize("approver", [DEPUTY, year.MINISTRY])
def test_an_officers_own_bonus_needs_a_second_approval(approver) -> None:
    story = checked()
    accept(story, AT, year.CHAIR, OWN_BONUS)
    assert_refused(story.when(AT, year.CHAIR, u.ScoringClosed()), Code.STATE_FORBIDS)
    assert_refused(story.when(AT, year.CHAIR, APPROVAL), Code.SELF_SCORING)
    assert_refused(
        story.when(AT, year.CHAIR, rulebook(approval=False), correction=WHY), Code.STATE_FORBIDS
    )
    available = offers(JUDGE, story.fold.view(), year.CYCLE, approver, local(AT))
    assert APPROVAL in [offer.data for offer in available]

    accept(story, AT, approver, APPROVAL)

    raised = story.branch()
    accept(raised, AT, year.CHAIR, year.adjustment("LCH", "thuong-1", "bonus", "5"))
    assert_refused(raised.when(AT, year.CHAIR, u.ScoringClosed()), Code.STATE_FORBIDS)
    assert_refused(raised.when(AT, approver, APPROVAL), Code.REFERENCE_UNKNOWN)
    accept(story, AT, year.CHAIR, u.ScoringClosed())
    assert totals(story)["LCH"] == Decimal("85.5")
    assert "approval of a bonus of LCH" in explained(story)


@pytest.mark.parametrize(("approval", "officer"), [(False, year.CHAIR), (True, DEPUTY)])
def test_no_approval_is_needed_without_the_option_or_from_another_officer(
    approval, officer
) -> None:
    story = checked(rulebook(approval=approval))
    accept(story, AT, officer, OWN_BONUS)

    accept(story, AT, year.CHAIR, u.ScoringClosed())


@pytest.mark.parametrize(("decision", "total"), [(REVIEW, "75"), (DEDUCTION, "75.5")])
def test_the_authority_changes_points_before_or_after_the_ranking(decision, total) -> None:
    before, after = checked(), closed()
    assert_refused(after.when(AT, year.CHAIR, decision), Code.ROLE_REQUIRED)

    assert accept(before, AT, year.MINISTRY, decision).follows == ()
    accept(before, AT, year.CHAIR, u.ScoringClosed())
    accept(after, AT, year.MINISTRY, decision)

    assert (ranking(before).version, ranking(after).version) == (1, 2)
    assert totals(before)["SLA"] == totals(after)["SLA"] == Decimal(total)
    assert "the authority's" in explained(after)
    changed = decision.model_copy(update={"points": decision.points + 1})
    assert isinstance(after.when(AT, year.MINISTRY, changed, correction=WHY), Recorded)
    accept(after, AT, year.MINISTRY, withdrawal(decision))
    assert (ranking(after).version, totals(after)) == (4, totals(closed()))
    assert "the authority's" not in explained(after)


def test_the_cluster_cannot_change_points_that_the_authority_set() -> None:
    story = closed()
    accept(story, AT, year.MINISTRY, REVIEW)
    scenarios.reopen_scoring(story, AT)
    corrected = u.ScoreCorrectedV4(
        unit="SLA", criterion="I.5.d", points=Decimal(30), reason=WHY, reference="BB 2"
    )

    assert_refused(
        story.when(AT, year.CHAIR, corrected), Code.STATE_FORBIDS, needed="withdrawn review"
    )


def test_the_explanation_follows_replaced_and_protested_adjustments() -> None:
    story = scenarios.reopen_scoring(closed(), AT)
    accept(story, AT, year.CHAIR, MINUS)
    accept(story, AT, year.CHAIR, year.adjustment("SLA", "tre-han", "minus", "2"))
    accept(story, AT, "/units/SLA", AGAINST)
    accept(story, AT, year.CHAIR, UPHELD.model_copy(update={"points": Decimal(1)}))
    accept(story, AT, year.CHAIR, u.ScoringClosed())

    assert "SLA: 83.5 + 0.0 − 1.0 = 82.5" in explained(story)
    assert "the authority reopened scoring" in explained(story)


@pytest.mark.parametrize("version", [1, 2])
def test_a_rulebook_offered_under_an_earlier_judge_has_none_of_the_new_fields(version) -> None:
    earlier = taken_by(upcast(year.rulebook()), version)

    assert version == earlier.SINCE
    assert type(earlier).model_validate_json(earlier.model_dump_json()).version == 1
