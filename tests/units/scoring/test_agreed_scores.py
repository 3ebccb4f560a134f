"""Agreed scores, outside scorers, claims to a bonus, fixed bonus items, caps and provisional standings."""

from decimal import Decimal

import pytest

from services.units.domain import JUDGE
from services.units.queries import standings
from tests.support.story import local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import withdrawal
from tests.units.scenarios import accept, assert_refused, ranking
from tests.units.scoring.agreed_year import ITEM, agreed_year, claim
from tests.units.scoring.years import (
    AT,
    CHAIR,
    DEPUTY,
    UNIT,
    UNITS,
    WHY,
    agreed,
    check,
    checked,
    close,
    correct,
    line,
    plan,
    regulation,
    rulebook,
    ruled,
    sheet,
)
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding.offers import offers
from thidua.refusals import Code
from thidua_server.rules.opaque_state import OpaqueState

CAPPED = (
    line("1", 50), line("1.1", 30), line("1.1.a", 20), line("1.1.b", 20, exempt=("LCH",)), line("1.2", 30), line("2", 50),
)  # fmt: skip


def bonus(points, name="sang-kien", kind="bonus"):
    return year.adjustment("SLA", name, kind, str(points))


def offered(story, source, kind):
    found = offers(JUDGE, story.fold.view(), story.cycle, source, local(AT))
    return [offer for offer in found if isinstance(offer.data, kind)]


def test_agreed_scores_need_no_registration_sheet_or_plan_and_include_the_chairs_own():
    story = agreed_year()
    accept(story, AT, DEPUTY, agreed("CBG", "40", "100", "80"))

    assert [offer.is_required for offer in offered(story, CHAIR, u.CrossCheckPlanned)] == [False]
    assert [offer.is_required for offer in offered(story, UNIT, u.ScoreSheetSubmitted)] == [False]
    assert {offer.data.unit for offer in offered(story, CHAIR, s.ScoresAgreed)} == {*year.UNITS} - {
        *UNITS,
        "CBG",
    }
    accept(story, AT, UNIT, sheet("SLA", "40"))
    assert close(story) == {"CBG": 85, "LCH": 65, "SLA": 65}


@pytest.mark.parametrize(
    ("source", "data", "code"),
    [
        (UNIT, agreed("SLA"), Code.ROLE_REQUIRED),
        (CHAIR, agreed("LCH"), Code.ALREADY_DONE),
        (CHAIR, agreed("NGOAI"), Code.NOT_MEMBER),
        (CHAIR, agreed("SLA", "41"), Code.CRITERION_OUT_OF_RANGE),
        (CHAIR, agreed("SLA", "30.2"), Code.SCORE_STEP_WRONG),
        (CHAIR, agreed("SLA", band="101"), Code.CRITERION_OUT_OF_RANGE),
        (CHAIR, agreed("SLA", None, value=Decimal(3)), Code.SCORES_INCOMPLETE),
        (CHAIR, agreed("SLA", None, None, None), Code.SCORES_INCOMPLETE),
        (CHAIR, agreed("SLA", scorer="Sở Tài chính"), Code.STATE_FORBIDS),
        (CHAIR, s.ScoresAgreed(unit="SLA", scores=agreed("SLA").scores * 2), Code.OVERLAP),
        (CHAIR, s.ScoresAgreed(unit="SLA", scores=(s.AgreedScore(criterion="9", points=Decimal(1)),)), Code.CRITERION_UNKNOWN),
        (CHAIR, s.ScoresAgreed(unit="SLA", scores=(s.AgreedScore(criterion="3", points=Decimal(1)),)), Code.SCORES_INCOMPLETE),
    ],
)  # fmt: skip
def test_agreed_scores_must_fit_the_table_and_the_cluster(source, data, code):
    story = ruled(agreed_scores=True)
    accept(story, AT, year.MINISTRY, year.unit("NGOAI", "Ngoài cụm"))
    accept(story, AT, CHAIR, agreed("LCH"))
    assert_refused(story.when(AT, source, data), code)


def test_only_a_regulation_allows_agreed_scores_and_those_it_allowed_stay_correctable():
    assert_refused(ruled().when(AT, CHAIR, agreed("SLA")), Code.STATE_FORBIDS)
    story = scenarios.under(4, agreed_year())
    accept(story, AT, year.MINISTRY, regulation())
    correct(story, CHAIR, agreed("SLA", "31"))
    assert close(story)["SLA"] == 66


def test_a_regulation_cannot_end_agreed_scores_while_they_would_still_rank():
    assert_refused(agreed_year().when(AT, year.MINISTRY, regulation()), Code.STATE_FORBIDS)


@pytest.mark.parametrize(("chosen", "proposed"), [({}, True), ({"agreed_scores": False}, False)])
def test_next_years_regulation_proposes_agreed_scores_unless_they_were_turned_down(
    chosen, proposed
):
    story = ruled(late="record", **chosen)
    found = offers(JUDGE, story.fold.view(), year.AUTHORITY, year.MINISTRY, local(AT))
    drafts = [
        one.data
        for one in found
        if isinstance(one.data, u.RegulationIssued) and one.data.year == 2021
    ]
    assert [draft.agreed_scores for draft in drafts] == [proposed]


def test_agreed_scores_fix_the_table_and_end_with_scoring():
    story = agreed_year()
    other = rulebook((line("1", 100),)).model_copy(update={"version": 2})
    assert_refused(story.when(AT, CHAIR, other), Code.STATE_FORBIDS)
    accept(story, AT, CHAIR, u.ScoringClosed())
    for data in (agreed("CBG"), withdrawal(agreed("SLA"))):
        assert_refused(story.when(AT, CHAIR, data), Code.STATE_FORBIDS, state="scoring closed")


def test_partial_scores_have_standings_but_closing_waits_and_takes_nothing_from_the_sheet():
    story = agreed_year()
    accept(story, AT, UNIT, sheet("SLA"))
    correct(story, CHAIR, agreed("SLA", None))
    refused = story.when(AT, CHAIR, u.ScoringClosed())
    assert_refused(
        refused, Code.STATE_FORBIDS, state="points of SLA missing or outside the table on 1"
    )

    draft = [story.event(AT, CHAIR, agreed("CBG", "40", band=None))]
    found = standings(OpaqueState(story.fold), story.cycle, local(AT), draft)

    assert [(row.unit, row.total) for row in found.ranking.rows] == [
        ("LCH", 65),
        ("CBG", 60),
        ("SLA", 35),
    ]
    assert found.scores["CBG"]["4"].points is None
    assert "CBG" not in story.state.checks


@pytest.mark.parametrize("is_checked_last", [False, True])
def test_agreed_scores_override_a_cross_check_in_either_order_until_they_are_withdrawn(
    is_checked_last,
):
    story, partial = checked(), agreed("SLA", "35", None, None)
    accept(story, AT, CHAIR, partial)
    if is_checked_last:
        accept(story, AT, CHAIR, withdrawal(check("SLA")))
        accept(story, AT, CHAIR, check("SLA", ("1", 10)))

    assert close(story.branch())["SLA"] == 74
    accept(story, AT, CHAIR, withdrawal(partial))
    assert close(story)["SLA"] == (49 if is_checked_last else 69)


def test_a_plan_need_not_cover_a_unit_with_agreed_scores():
    story = ruled(agreed_scores=True)
    assert_refused(story.when(AT, CHAIR, plan(SLA="LCH")), Code.SCORES_INCOMPLETE)
    accept(story, AT, CHAIR, agreed("LCH"))
    accept(story, AT, CHAIR, plan(SLA="LCH"))
    assert_refused(story.when(AT, CHAIR, check("SLA", ("1", 30))), Code.STATE_FORBIDS)


def test_a_regulation_lets_a_unit_outside_the_cluster_score_without_a_self_assessment():
    story, outsider, planned = ruled(), "/units/NGOAI", plan(SLA="NGOAI")
    accept(story, AT, year.MINISTRY, year.unit("NGOAI", "Ngoài cụm"))
    assert_refused(story.when(AT, CHAIR, planned), Code.NOT_MEMBER)
    accept(story, AT, year.MINISTRY, regulation(agreed_scores=True, outside_scorers=True))
    accept(story, AT, CHAIR, agreed("LCH", scorer="Sở Tài chính"))
    assert_refused(story.when(AT, CHAIR, plan(SLA="KHONG")), Code.UNIT_UNKNOWN)
    assert_refused(story.when(AT, CHAIR, plan(SLA="LCH", NGOAI="SLA")), Code.NOT_MEMBER)
    accept(story, AT, CHAIR, planned)

    assert [offer.is_required for offer in offered(story, outsider, u.CrossCheckRecorded)] == [True]
    assert not any(offer.is_required for offer in offered(story, CHAIR, u.CrossCheckPlanned))
    assert_refused(story.when(AT, outsider, check("SLA", ("1", 35))), Code.SCORES_INCOMPLETE)
    findings = check("SLA", ("1", 35), ("3", 40, 100), ("4", 5, 10))
    revoked = scenarios.under(4, story.branch())
    accept(revoked, AT, year.MINISTRY, regulation())
    assert_refused(revoked.when(AT, outsider, findings), Code.ROLE_REQUIRED)
    accept(story, AT, outsider, findings)
    assert close(story) == {"SLA": 80, "LCH": 65}


@pytest.mark.parametrize(("given", "total"), [(4, 69), (2, 67), (0, 65)])
def test_a_claim_gives_no_points_and_closing_waits_for_its_answer(given, total):
    story = agreed_year(rulebook(bonus_items=(ITEM,)))
    assert len(offered(story, UNIT, s.BonusClaimed)) == 2
    accept(story, AT, UNIT, claim(4))
    refused = story.when(AT, CHAIR, u.ScoringClosed())
    assert_refused(refused, Code.STATE_FORBIDS, state="unanswered bonus claim sang-kien of SLA")
    assert [
        one.data.adjustment for one in offered(story, CHAIR, u.PointsAdjusted) if one.is_required
    ] == ["sang-kien"]

    accept(story, AT, CHAIR, bonus(given))
    correct(story, UNIT, claim(2))
    accept(story, AT, UNIT, claim(9, "khac"))
    accept(story, AT, UNIT, withdrawal(claim(9, "khac")))

    assert close(story)["SLA"] == total
    for data in (claim(2), withdrawal(claim(2))):
        assert_refused(story.when(AT, UNIT, data), Code.STATE_FORBIDS, state="scoring closed")


@pytest.mark.parametrize(
    ("source", "data", "code"),
    [
        (CHAIR, claim(2), Code.ROLE_REQUIRED),
        (UNIT, claim(0), Code.CRITERION_OUT_OF_RANGE),
        (UNIT, claim(3), Code.LADDER_MISMATCH),
        (UNIT, claim(1, "tru"), Code.OVERLAP),
        (CHAIR, bonus(6), Code.LADDER_MISMATCH),
        (CHAIR, bonus(0), Code.CRITERION_OUT_OF_RANGE),
        (CHAIR, bonus(2, kind="minus"), Code.OVERLAP),
        (CHAIR, bonus(2, "khac", "minus"), Code.OVERLAP),
    ],
)
def test_claims_and_bonuses_must_fit_a_fixed_item(source, data, code):
    story = agreed_year(rulebook(bonus_items=(ITEM,)))
    accept(story, AT, CHAIR, bonus(1, "tru", "minus"))
    accept(story, AT, UNIT, claim(1, "khac"))
    assert_refused(story.when(AT, source, data), code)


def test_a_fixed_item_also_binds_protests_and_a_bonus_given_before_it_was_corrected():
    story = agreed_year(rulebook(bonus_items=(ITEM,)))
    accept(story, AT, CHAIR, bonus(2))
    against = s.AdjustmentProtested(
        unit="SLA", protest="kn", adjustment=ITEM.code, claimed=Decimal(3), reason=WHY
    )
    assert_refused(story.when(AT, UNIT, against), Code.LADDER_MISMATCH, expected="2.0 / 4.0")
    correct(story, CHAIR, rulebook(bonus_items=(ITEM.model_copy(update={"points": Decimal(3)}),)))
    assert_refused(story.when(AT, CHAIR, u.ScoringClosed()), Code.LADDER_MISMATCH, given="2.0")


def test_caps_limit_sections_from_the_inside_out():
    story = ruled(rulebook(CAPPED, capped=("1", "1.1")), agreed_scores=True)
    given = {
        "SLA": {"1.1.a": 20, "1.1.b": 20, "1.2": 15, "2": 40},
        "LCH": {"1.1.a": 20, "1.2": 20, "2": 40},
        "CBG": {"1.1.a": 20, "1.1.b": 20, "1.2": 30, "2": 40},
    }
    for unit, points in given.items():
        scores = tuple(s.AgreedScore(criterion=c, points=Decimal(p)) for c, p in points.items())
        accept(story, AT, CHAIR, s.ScoresAgreed(unit=unit, scores=scores))
    marks = tuple(u.MarkV3(criterion=c, points=Decimal(p)) for c, p in given["CBG"].items())
    accept(story, AT, UNIT, u.ScoreSheetSubmittedV3(unit="SLA", rulebook=1, marks=marks))

    assert close(story) == {"CBG": 90, "SLA": 85, "LCH": 80}
    assert [(row.self_score, row.groups["1"]) for row in ranking(story).rows] == [
        (0, 50),
        (90, 45),
        (0, 40),
    ]


@pytest.mark.parametrize(
    ("rules", "code"),
    [
        (rulebook(CAPPED, capped=("1",)), Code.TABLE_SUM_WRONG),
        (rulebook((line("1", 100), line("1.1", 60)), capped=("1",)), Code.TABLE_SUM_WRONG),
        (rulebook(capped=("1",)), Code.RULEBOOK_INVALID),
        (rulebook(bonus_items=(ITEM, ITEM)), Code.RULEBOOK_INVALID),
        (rulebook(bonus_items=(ITEM.model_copy(update={"points": Decimal(0)}),)), Code.RULEBOOK_INVALID),
        (rulebook(bonus_items=(ITEM.model_copy(update={"points": Decimal("0.2")}),)), Code.RULEBOOK_INVALID),
    ],
)  # fmt: skip
def test_caps_and_bonus_items_must_make_sense(rules, code):
    assert_refused(scenarios.opened().when("2020-03-20 09:00", CHAIR, rules), code)


def test_agreed_scores_and_claims_wait_for_a_rulebook():
    story = scenarios.opened()
    accept(story, "2020-03-12 08:00", year.MINISTRY, regulation(agreed_scores=True))
    accept(story, "2020-03-12 08:00", UNIT, year.participation("SLA"))
    for source, data in ((CHAIR, agreed("SLA")), (UNIT, claim(2))):
        assert_refused(story.when(AT, source, data), Code.STATE_FORBIDS, state="no rulebook")


def test_a_cross_check_holds_its_plan_but_agreed_scores_do_not():
    story, planned = agreed_year(), plan(SLA="LCH")
    assert_refused(checked().when(AT, CHAIR, withdrawal(planned)), Code.STATE_FORBIDS)
    accept(story, AT, CHAIR, planned)
    accept(story, AT, CHAIR, withdrawal(planned))
