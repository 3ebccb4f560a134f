"""From judge version 4, stated dates keep the order of the steps, who is ranked follows from the facts, and every record can be put right."""

from datetime import date
from decimal import Decimal

import pytest

from tests.pledges.scenarios import draft, signed, target
from tests.rules.recording import (  # noqa: F401 - the fixtures
    CHAIR,
    DEPUTY,
    MARCH,
    MEMBER,
    MINISTRY,
    NOW,
    PAPER,
    REASON,
    REGISTRATION,
    REPORT,
    RULEBOOK,
    SCAN,
    log,
    record,
    scored,
    send,
    store_scan,
    withdrawal,
)
from tests.support.story import local
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u

# ruff: noqa: F811 - arguments that name the imported fixtures

EARLIER, LATER = date(2020, 3, 10), date(2020, 11, 20)
CONVENED = b.ConferenceConvened(conference="hn", starts=local("2020-11-21 08:00"), place="Sa Pa")
OPENED = b.ConferenceOpened(conference="hn")


def ranked(log):
    ranking = log.event(u.RankingConsolidated).data
    return [row.unit for row in ranking.rows], ranking.left_out_reasons


def close_again(log):
    log.accepts(NOW, MINISTRY, withdrawal(u.ScoringClosed))
    log.accepts(NOW, CHAIR, u.ScoringClosed())


def membership_ended(unit, last_day):
    return u.MembershipEnded(cluster=year.CLUSTER, unit=unit, last_day=last_day, basis="QĐ 5")


def uphold(log, kind):
    """Let the unit dispute the latest record of a type, and return the outcome of the authority's upholding."""
    event = log.event(kind)
    about = {"unit": event.onbehalfof, "record": event.hash, "reason": REASON}
    log.accepts(NOW, f"/units/{event.onbehalfof}", r.RecordDisputed(**about))
    return send(log, MINISTRY, r.DisputeAnswered(outcome="upheld", **about))


def derived_withdrawals(log):
    return [
        getattr(event.data, "event", event.data.word())
        for event in log.events
        if event.source.startswith("/services/") and event.data.word().endswith("withdrawn")
    ]


def test_a_stated_date_cannot_precede_a_step_that_it_depends_on(scored):
    assert record(scored, "AAA", u.ScoringClosed(), stated=EARLIER) == "DATE_INVALID"
    assert record(scored, "AAA", u.ScoringClosed(), stated=LATER) == "recorded"
    assert record(scored, "AAA", CONVENED, stated=EARLIER) == "recorded"
    assert record(scored, "AAA", OPENED, stated=MARCH) == "recorded"
    present = b.AttendanceRecorded(conference="hn", present=("AAA", "BBB", "CCC", "DDD"))
    store_scan(scored)
    assert record(scored, "AAA", present, stated=EARLIER) == "DATE_INVALID"
    assert record(scored, "AAA", present, stated=MARCH) == "recorded"
    accepted = b.ScoresAccepted(conference="hn", ranking=1)
    assert record(scored, "AAA", accepted, stated=MARCH) == "DATE_INVALID"
    assert record(scored, "AAA", accepted, stated=LATER) == "recorded"


def test_only_the_same_units_steps_limit_a_stated_date(scored):
    assert record(scored, "BBB", year.participation("BBB"), stated=EARLIER) == "recorded"
    marks = (u.Mark(criterion="A", points=Decimal(9)),)
    sheet = u.ScoreSheetSubmitted(unit="BBB", rulebook=1, marks=marks)
    assert record(scored, "BBB", sheet, stated=date(2020, 3, 9)) == "DATE_INVALID"
    assert record(scored, "BBB", sheet, stated=EARLIER) == "recorded"


def test_a_registration_may_precede_the_year_but_a_report_may_not(log):
    assert record(log, "CCC", REGISTRATION, stated=date(2019, 12, 20)) == "recorded"
    assert record(log, "CCC", REPORT, stated=date(2019, 12, 20)) == "DATE_INVALID"


def test_a_unit_that_leaves_after_it_was_scored_is_ranked_by_every_closing(scored):
    scored.accepts(NOW, MINISTRY, membership_ended("CCC", date(2020, 12, 15)))
    scored.accepts(NOW, MINISTRY, membership_ended("DDD", date(2020, 2, 1)))
    assert record(scored, "AAA", u.ScoringClosed(), stated=LATER) == "recorded"
    first = ranked(scored)
    close_again(scored)

    reasons = {"AAA": "not-registered", "BBB": "not-registered", "DDD": "left"}
    assert ranked(scored) == first == (["CCC"], reasons)


def test_a_unit_whose_membership_ended_before_it_was_scored_is_not_ranked(scored):
    scored.accepts(NOW, MINISTRY, membership_ended("CCC", EARLIER))
    assert send(scored, CHAIR, u.ScoringClosed()) == "SCORES_INCOMPLETE"


def test_a_unit_that_registers_after_a_closing_does_not_hold_up_the_next(scored):
    scored.accepts(NOW, CHAIR, u.ScoringClosed())
    assert record(scored, "BBB", year.participation("BBB")) == "recorded"
    close_again(scored)
    assert ranked(scored)[1]["BBB"] == "not-scored"


def test_the_authority_needs_no_grant_to_correct_a_record_but_one_to_make_it(log):
    assert record(log, "CCC", REPORT, by=MINISTRY, correction=REASON) == "GRANT_REQUIRED"
    assert record(log, "CCC", REPORT) == "recorded"
    log.accepts(NOW, MEMBER, r.RecordingEnded(recorder="AAA", units=("CCC",)))
    assert record(log, "CCC", REPORT, by=MINISTRY, correction=REASON, stated=EARLIER) == "recorded"
    assert log.stories["units"].state.reports["CCC", "yearly"].arrived == local("2020-03-10 00:00")


def test_the_authority_corrects_the_recorded_date_but_not_the_content_that_the_unit_signed(log):
    own = REPORT.model_copy(update={"summary": "Đơn vị tự viết"})
    assert record(log, "CCC", REPORT) == "recorded"
    assert send(log, MEMBER, own, correction=REASON) == "recorded"
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder=year.AUTHORITY, units=("CCC",)))
    earlier = {"correction": REASON, "stated": EARLIER}

    assert record(log, "CCC", own, **earlier) == "SUBMITTED_BY_UNIT"
    assert record(log, "CCC", own, by=MINISTRY, **earlier) == "recorded"
    assert record(log, "CCC", REPORT, by=MINISTRY, **earlier) == "SUBMITTED_BY_UNIT"
    assert uphold(log, u.ReportSubmitted) == "recorded"
    assert log.stories["units"].state.reports["CCC", "yearly"].arrived == local("2020-03-10 00:00")


def test_the_authority_cannot_redate_what_a_unit_submitted_itself(log):
    log.accepts(NOW, MEMBER, REPORT)
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder=year.AUTHORITY, units=("CCC",)))
    assert record(log, "CCC", REPORT, by=MINISTRY, correction=REASON) == "SUBMITTED_BY_UNIT"


def test_a_recorder_closes_scoring_that_the_chair_had_closed_itself(scored):
    scored.accepts(NOW, CHAIR, u.ScoringClosed())
    scored.accepts(NOW, MINISTRY, r.RecordingGranted(recorder="DDD", units=("AAA",)))
    scored.accepts(NOW, MINISTRY, withdrawal(u.ScoringClosed))
    assert record(scored, "AAA", u.ScoringClosed(), by="/units/DDD", stated=LATER) == "recorded"


def test_an_upheld_dispute_of_an_input_reopens_scoring_and_withdraws_the_record(scored):
    assert record(scored, "BBB", year.adjustment("CCC", "thuong-1", "bonus", "1")) == "recorded"
    scored.accepts(NOW, CHAIR, u.ScoringClosed())

    assert uphold(scored, u.PointsAdjusted) == "recorded"

    assert derived_withdrawals(scored) == ["scoring-closed", "points-adjusted"]
    scored.accepts(NOW, CHAIR, u.ScoringClosed())
    assert scored.event(u.RankingConsolidated).data.rows[0].bonus == 0


def test_upheld_reports_are_withdrawn_one_after_the_other(log):
    assert record(log, "CCC", REPORT, stated=EARLIER) == "recorded"
    first = log.event(u.ReportSubmitted).hash
    assert record(log, "CCC", REPORT) == "recorded"
    about = {"unit": "CCC", "record": first, "reason": REASON}
    log.accepts(NOW, MEMBER, r.RecordDisputed(**about))
    log.accepts(NOW, MINISTRY, r.DisputeAnswered(outcome="upheld", **about))
    assert derived_withdrawals(log) == []

    assert uphold(log, u.ReportSubmitted) == "recorded"

    assert derived_withdrawals(log) == ["report-withdrawn"] * 2
    assert log.stories["units"].state.reports["CCC", "yearly"] is None


def test_an_upheld_signature_of_the_pledge_is_withdrawn_by_the_pledges_service(log):
    log.accepts(NOW, CHAIR, draft(1, target()))
    assert record(log, "CCC", signed("CCC")) == "recorded"
    assert uphold(log, p.PledgeSigned) == "recorded"
    assert log.stories["pledges"].state.signed == ()


def test_an_upheld_step_of_a_conference_is_withdrawn_once_no_later_step_rests_on_it(log):
    assert record(log, "BBB", CONVENED) == "recorded"
    log.accepts(NOW, CHAIR, OPENED)
    assert uphold(log, b.ConferenceConvened) == "recorded"
    assert derived_withdrawals(log) == []

    undone = b.BallotEventWithdrawn(event=OPENED.word(), item={"conference": "hn"}, reason=REASON)
    log.accepts(NOW, MINISTRY, undone)

    assert derived_withdrawals(log) == ["conference-convened"]


def test_a_rulebook_is_corrected_before_its_dispute_is_upheld(scored):
    assert uphold(scored, u.RulebookAdopted) == "STATE_FORBIDS"


def test_a_closed_year_is_reopened_before_a_dispute_is_upheld(scored):
    scored.accepts(NOW, MINISTRY, u.CycleClosed())
    assert uphold(scored, u.CrossCheckRecorded) == "CYCLE_CLOSED"


@pytest.mark.parametrize(
    "kind",
    [u.ParticipationRegistered, u.ScoreSheetSubmitted, u.CrossCheckPlanned, u.CrossCheckRecorded],
)
def test_an_upheld_record_is_withdrawn_whatever_was_entered_after_it(scored, kind):
    assert uphold(scored, kind) == "recorded"
    assert derived_withdrawals(scored) == [kind.word()]


def test_a_unit_and_an_authority_cannot_share_a_code(log):
    second = u.AuthorityEstablished(authority="TINH", name_vi="Tỉnh")
    assert send(log, MINISTRY, second.model_copy(update={"authority": "AAA"})) == "ALREADY_DONE"
    assert send(log, MINISTRY, second) == "recorded"
    assert send(log, MINISTRY, year.unit("TINH", "TINH", MARCH)) == "ALREADY_DONE"


@pytest.mark.parametrize(("version", "outcome"), [(3, "REMEDY_UNAVAILABLE"), (4, "recorded")])
def test_the_authority_withdraws_a_movement_approved_for_the_wrong_year(log, version, outcome):
    log.add_unvalidated(
        NOW, MINISTRY, u.JudgeActivatedV2(service="units", version=version, at_once=True)
    )
    approved = p.MovementApproved(
        year=2021, theme="Đoàn kết", contents=(), basis="QĐ 3", decided_on=MARCH
    )
    undone = u.RegistryEventWithdrawn(event=approved.word(), item={"year": "2021"}, reason=REASON)
    log.accepts(NOW, MINISTRY, approved)
    assert send(log, MINISTRY, undone) == outcome
    assert (send(log, MINISTRY, approved) == "recorded") == (outcome == "recorded")


def approve_own_bonus(log, points, by):
    """Let the chair give itself a bonus, and return the outcome of recording the deputy's approval."""
    log.accepts(NOW, CHAIR, year.adjustment("AAA", "thuong", "bonus", points))
    approval = s.BonusApproved(unit="AAA", adjustment="thuong", points=Decimal(points))
    return record(log, "BBB", approval, by=by, stated=date(2021, 6, 1), document=SCAN)


@pytest.fixture
def approved(log):
    """A year in which the authority has recorded the deputy's approval of the chair's own bonus."""
    rules = RULEBOOK.model_dump()
    rules["scoring"]["own_bonus_approval"] = True
    log.accepts(NOW, CHAIR, u.RulebookAdoptedV3.model_validate(rules))
    store_scan(log)
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder=year.AUTHORITY, units=("BBB",)))
    assert record(log, "AAA", year.participation("AAA"), document=SCAN) == "recorded"
    assert approve_own_bonus(log, "2", MINISTRY) == "recorded"
    return log


def test_the_lapsed_approval_of_a_replaced_bonus_does_not_hold_up_another_recorder(approved):
    assert approve_own_bonus(approved, "1", CHAIR) == "recorded"


def test_an_upheld_dispute_does_not_withdraw_an_approval_that_lapsed_with_its_bonus(approved):
    approved.accepts(NOW, CHAIR, withdrawal(u.PointsAdjusted, unit="AAA", adjustment="thuong"))
    assert uphold(approved, s.BonusApproved) == "recorded"
    assert derived_withdrawals(approved) == []


def test_another_recorder_enters_a_report_anew_after_an_upheld_dispute(log):
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder="BBB", units=("CCC",)))
    assert record(log, "CCC", REPORT) == "recorded"
    assert record(log, "CCC", REPORT, by=DEPUTY, stated=EARLIER) == "NOT_OWN_RECORD"
    assert uphold(log, u.ReportSubmitted) == "recorded"
    assert record(log, "CCC", REPORT, by=DEPUTY, stated=EARLIER) == "recorded"


@pytest.mark.parametrize(
    "remedy", [REPORT, u.ReportWithdrawn(unit="CCC", kind="yearly", reason=REASON)]
)
def test_the_authority_puts_right_a_record_that_the_units_withdrawal_restored(log, remedy):
    fix = {"by": MINISTRY, "stated": EARLIER, "correction": REASON if remedy is REPORT else None}
    assert record(log, "CCC", REPORT) == "recorded"
    log.accepts(NOW, MEMBER, REPORT)
    assert record(log, "CCC", remedy, **fix) != "recorded"
    log.accepts(NOW, MEMBER, u.ReportWithdrawn(unit="CCC", kind="yearly", reason=REASON))
    assert record(log, "CCC", remedy, **fix) == "recorded"
