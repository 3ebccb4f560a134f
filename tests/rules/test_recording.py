"""Recording on a unit's behalf: the grant, its limits, the unit's safeguards and stated dates, in all three judges."""

from datetime import date

import pytest

from tests.pledges.scenarios import declined, draft, signed, target
from tests.rules.recording import (
    CHAIR,
    DEPUTY,
    MARCH,
    MEMBER,
    MINISTRY,
    NOW,
    OTHER,
    PAPER,
    REASON,
    REGISTRATION,
    REPORT,
    RULEBOOK,
    SCAN,
    UNITS,
    log,
    record,
    scored,
    send,
    store_scan,
    withdrawal,
)
from tests.support.story import local
from tests.units import year_2020 as year
from thidua.contracts import CONTRACTS, event_of
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.deciding.offers import offers

__all__ = ["log", "scored"]

EVERY_JUDGE = {
    "units": ("CCC", REPORT),
    "pledges": ("BBB", draft(1, target())),
    "ballots": (
        "BBB",
        b.ConferenceConvened(
            conference="tong-ket", starts=local("2020-11-21 08:00"), place="Sa Pa"
        ),
    ),
}


@pytest.mark.parametrize(("unit", "data"), EVERY_JUDGE.values(), ids=EVERY_JUDGE)
def test_only_the_holder_of_a_grant_records_and_only_until_it_is_ended(log, unit, data):
    assert record(log, unit, data, by=OTHER) == "GRANT_REQUIRED"
    assert record(log, unit, data, by=MINISTRY) == "GRANT_REQUIRED"
    for ender in (MINISTRY, f"/units/{unit}"):
        ended = log.branch()
        assert send(ended, ender, r.RecordingEnded(recorder="AAA", units=(unit,))) == "recorded"
        assert record(ended, unit, data) == "GRANT_REQUIRED"
    assert record(log, unit, data) == "recorded"


def test_a_grant_covers_only_its_units_and_its_year(log):
    log.accepts(NOW, MINISTRY, u.CycleOpened(), "BVHTTDL/BGPB/2021")
    assert record(log, "DDD", u.ReportSubmitted(unit="DDD", kind="yearly")) == "GRANT_REQUIRED"
    assert record(log, "CCC", u.ReportSubmitted(unit="DDD", kind="yearly")) == "ROLE_REQUIRED"
    assert record(log, "CCC", REPORT, subject="BVHTTDL/BGPB/2021") == "GRANT_REQUIRED"


def test_only_the_authority_grants_and_a_unit_ends_a_grant_only_for_itself(log):
    assert send(log, CHAIR, r.RecordingGranted(recorder="AAA", units=("DDD",))) == "ROLE_REQUIRED"
    assert send(log, MINISTRY, r.RecordingGranted(recorder="AAA", units=("ZZZ",))) == "NOT_MEMBER"
    assert send(log, MINISTRY, r.RecordingGranted(recorder="ZZZ", units=("DDD",))) == "NOT_MEMBER"
    assert send(log, MINISTRY, r.RecordingGranted(recorder="AAA", units=("CCC",))) == "ALREADY_DONE"
    assert send(log, MEMBER, r.RecordingEnded(recorder="AAA", units=("BBB",))) == "ROLE_REQUIRED"
    assert send(log, OTHER, r.RecordingEnded(recorder="AAA", units=("DDD",))) == "GRANT_REQUIRED"


def test_the_roles_are_those_of_the_represented_unit(log):
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder="BVHTTDL", units=("CCC",)))
    assert record(log, "CCC", RULEBOOK) == "ROLE_REQUIRED"
    assert record(log, "CCC", u.CycleClosed(), by=MINISTRY) == "ROLE_REQUIRED"
    assert record(log, "BBB", RULEBOOK) == "recorded"


def test_keys_secret_ballots_votes_and_responses_are_never_recorded(log):
    newest = {event_of(name) for name in CONTRACTS}
    secret = [kind for kind in newest if kind.__module__.endswith(".secret_ballots")]
    assert s.SecretVoteCast in secret
    keys = (u.KeyRegisteredV2, u.KeyRotated, u.KeyRevoked, u.DelegateAppointed)
    personal = (b.VoteCast, b.VoteCorrected, r.RecordConfirmed, r.RecordDisputed, r.RecordingEnded)
    events = [kind.model_construct() for kind in (*secret, *keys, *personal)]
    events += [
        b.BallotOpened.model_construct(mode="secret"),
        b.WrittenOpinionReceived.model_construct(member="CCC"),
        u.LetterheadSet(unit="CCC", parent="UBND tỉnh", place="Sa Pa"),
    ]
    assert {record(log, "CCC", data) for data in events} == {"NOT_RECORDABLE"}
    revoked = u.KeyRevoked.model_construct()
    assert send(log, MINISTRY, revoked, document=PAPER, stated=MARCH) == "NOT_RECORDABLE"


def test_a_record_names_its_document_and_a_day_that_has_come(log):
    assert record(log, "CCC", REPORT, document=None) == "SOURCE_REQUIRED"
    assert record(log, "CCC", REPORT, stated=None) == "SOURCE_REQUIRED"
    assert record(log, "CCC", REPORT, stated=date(2021, 6, 2)) == "DATE_INVALID"
    assert record(log, "CCC", REPORT, stated=date.min) == "DATE_INVALID"
    assert record(log, "CCC", REPORT, stated=date(2021, 6, 1)) == "recorded"


def test_a_unit_cannot_backdate_its_own_event(log):
    assert send(log, MEMBER, REGISTRATION, document=PAPER, stated=MARCH) == "GRANT_REQUIRED"
    assert record(log, "CCC", REGISTRATION, by=MEMBER) == "GRANT_REQUIRED"


def test_the_authority_records_its_own_decision_from_paper(log):
    assert send(log, MINISTRY, u.CycleClosed(), stated=date(2021, 3, 1)) == "SOURCE_REQUIRED"
    assert (
        send(log, MINISTRY, u.CycleClosed(), document=PAPER, stated=date(2021, 3, 1)) == "recorded"
    )
    assert {frame.closed_on for frame in log.frames(year.CYCLE)} == {date(2021, 3, 1)}


def test_a_record_about_the_recorder_itself_needs_a_file(scored):
    bonus = year.adjustment("AAA", "thuong-1", "bonus", "1")
    assert record(scored, "AAA", year.participation("AAA")) == "SOURCE_FILE_REQUIRED"
    assert record(scored, "AAA", year.participation("AAA"), document=SCAN) == "SOURCE_FILE_REQUIRED"
    store_scan(scored)
    assert record(scored, "AAA", year.participation("AAA"), document=SCAN) == "recorded"
    assert record(scored, "BBB", bonus) == "SOURCE_FILE_REQUIRED"
    assert record(scored, "BBB", bonus, document=SCAN) == "recorded"
    undone = withdrawal(u.PointsAdjusted, unit="AAA", adjustment="thuong-1")
    assert record(scored, "BBB", undone) == "SOURCE_FILE_REQUIRED"


def test_the_stated_day_decides_lateness(log):
    assert send(log, MEMBER, REGISTRATION) == "DEADLINE_PASSED"
    assert record(log, "CCC", REGISTRATION, stated=date(2020, 3, 25)) == "DEADLINE_PASSED"
    assert record(log, "CCC", REGISTRATION, stated=date(2020, 3, 24)) == "recorded"


def test_the_stated_day_decides_membership_and_a_unit_that_has_ended_records_nothing(log):
    on = date(2020, 7, 1)
    log.accepts(NOW, MINISTRY, u.UnitMerged(units=("CCC",), into="DDD", on=on, basis="NQ 1"))
    assert record(log, "CCC", REPORT, stated=on) == "UNIT_MERGED"
    assert record(log, "CCC", REPORT) == "recorded"
    assert record(log, "BBB", draft(1, target())) == "recorded"
    assert log.told(p.PledgeOpened)[0].members == UNITS
    log.accepts(NOW, MINISTRY, u.UnitMerged(units=("AAA",), into="DDD", on=on, basis="NQ 2"))
    assert record(log, "CCC", REGISTRATION) == "UNIT_MERGED"


def test_the_stated_day_drives_no_timer(log):
    assert record(log, "BBB", RULEBOOK) == "recorded"
    opened = b.BallotOpened(
        ballot="phieu-1",
        about="chair",
        mode="roll-call",
        nominees=("CCC",),
        for_year=2021,
        closes=local("2020-03-21 17:00"),
    )
    assert record(log, "BBB", opened) != "recorded"
    later = opened.model_copy(update={"closes": local("2021-06-02 17:00")})
    assert record(log, "BBB", later) == "recorded"


def test_a_record_never_replaces_or_removes_the_units_own_submission(log):
    assert send(log, MEMBER, REPORT) == "recorded"
    recalled = u.ReportWithdrawn(unit="CCC", kind="yearly", reason=REASON)
    assert record(log, "CCC", REPORT) == "SUBMITTED_BY_UNIT"
    assert record(log, "CCC", REPORT, correction=REASON) == "SUBMITTED_BY_UNIT"
    assert record(log, "CCC", recalled) == "SUBMITTED_BY_UNIT"
    assert record(log, "CCC", u.ReportSubmitted(unit="CCC", kind="half-year")) == "recorded"


def test_an_officer_cannot_make_room_for_a_record_by_withdrawing_the_units_own_sheet(scored):
    [sheet] = scored.told(u.ScoreSheetSubmitted)
    assert send(scored, CHAIR, withdrawal(u.CrossCheckRecorded, unit="CCC")) == "recorded"
    assert send(scored, MEMBER, sheet) == "recorded"
    undone = withdrawal(u.ScoreSheetSubmitted, unit="CCC")
    assert record(scored, "CCC", undone) == "SUBMITTED_BY_UNIT"
    assert send(scored, CHAIR, undone) == "recorded"
    assert record(scored, "CCC", sheet) == "SUBMITTED_BY_UNIT"


def test_the_units_own_submission_supersedes_the_record_even_after_the_deadline(log):
    assert record(log, "BBB", draft(1, target())) == "recorded"
    own = year.participation("CCC", "75")
    for recorded, submitted in ((REGISTRATION, own), (signed("CCC"), signed("CCC"))):
        assert record(log, "CCC", recorded) == "recorded"
        assert send(log, MEMBER, submitted) == "recorded"
        assert send(log, MEMBER, submitted) in {"ALREADY_DONE", "SIGNED_ALREADY"}
        assert record(log, "CCC", recorded, correction=REASON) == "SUBMITTED_BY_UNIT"
    participation = log.stories["units"].state.participations["CCC"]
    assert (participation.women, participation.rx) == (75, local("2020-03-20 00:00"))
    assert log.stories["pledges"].state.signed == ("CCC",)


def test_a_recorded_submission_is_no_longer_a_task_of_the_unit(log):
    fold, at = log.stories["units"].fold, local("2020-03-21 08:00")

    def tasks():
        return {
            item.data.word() for item in offers(fold.judge, fold.view(), year.CYCLE, MEMBER, at)
        }

    before = tasks()
    assert record(log, "CCC", REGISTRATION, at=at) == "recorded"
    assert before - tasks() == {"participation-registered"}


def test_a_new_pledge_text_is_answered_afresh(log):
    assert record(log, "BBB", draft(1, target())) == "recorded"
    assert record(log, "CCC", declined("CCC")) == "recorded"
    assert record(log, "BBB", draft(2, target())) == "recorded"
    assert send(log, MEMBER, declined("CCC", 2)) == "recorded"


def test_a_recorder_corrects_and_withdraws_only_what_it_recorded(log):
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder="BBB", units=("CCC",)))
    undone = withdrawal(u.ParticipationRegistered, unit="CCC")
    assert record(log, "CCC", REGISTRATION) == "recorded"
    assert record(log, "CCC", REGISTRATION, by=DEPUTY, correction=REASON) == "NOT_OWN_RECORD"
    assert record(log, "CCC", undone, by=DEPUTY) == "NOT_OWN_RECORD"
    assert record(log, "CCC", year.participation("CCC", "75"), correction=REASON) == "recorded"
    assert record(log, "CCC", undone) == "recorded"
    assert record(log, "CCC", undone) == "NOT_OWN_RECORD"
    assert record(log, "CCC", REGISTRATION, by=DEPUTY) == "recorded"


def dispute(log, kind=u.ParticipationRegistered):
    event = log.event(kind)
    return r.RecordDisputed(unit=event.unit, record=event.hash, reason=REASON)


def answer(disputed, outcome):
    return r.DisputeAnswered(
        unit=disputed.unit, record=disputed.record, outcome=outcome, reason=REASON
    )


def test_a_recorder_corrects_a_reports_date_until_scoring_closes(log, request):
    assert record(log, "CCC", REPORT) == "recorded"
    request.getfixturevalue("scored")
    earlier = {"correction": REASON, "stated": date(2020, 3, 10)}
    assert record(log, "CCC", REPORT, **earlier) == "recorded"
    assert record(log, "AAA", u.ScoringClosed()) == "recorded"
    assert record(log, "CCC", REPORT, correction=REASON) == "STATE_FORBIDS"
    assert record(log, "CCC", REPORT, **earlier) == "recorded"


def test_a_dispute_blocks_the_ranking_until_a_third_party_answers(scored):
    disputed = dispute(scored)
    rejected = answer(disputed, "rejected")
    assert send(scored, DEPUTY, rejected) == "STATE_FORBIDS"
    assert send(scored, OTHER, disputed) == "ROLE_REQUIRED"
    assert send(scored, OTHER, disputed.model_copy(update={"unit": "DDD"})) == "REFERENCE_UNKNOWN"
    assert send(scored, MEMBER, disputed) == "recorded"
    assert record(scored, "AAA", u.ScoringClosed()) == "STATE_FORBIDS"
    assert {send(scored, party, rejected) for party in (CHAIR, MEMBER)} == {"ROLE_REQUIRED"}
    assert record(scored, "BBB", rejected) == "NOT_RECORDABLE"
    assert send(scored, DEPUTY, rejected) == "recorded"
    assert send(scored, MEMBER, disputed) == "ALREADY_DONE"
    assert record(scored, "AAA", u.ScoringClosed()) == "recorded"
    assert scored.event(u.RankingConsolidated).stated == MARCH


def test_version_3_upholds_a_dispute_after_the_correction_and_only_the_authority_answers_again(
    scored,
):
    scored.add_unvalidated(
        NOW, MINISTRY, u.JudgeActivatedV2(service="units", version=3, at_once=True)
    )
    disputed = dispute(scored)
    assert send(scored, MEMBER, disputed) == "recorded"
    assert send(scored, DEPUTY, answer(disputed, "upheld")) == "STATE_FORBIDS"
    assert send(scored, DEPUTY, answer(disputed, "rejected")) == "recorded"
    assert record(scored, "CCC", year.participation("CCC", "75"), correction=REASON) == "recorded"
    assert send(scored, DEPUTY, answer(disputed, "upheld")) == "ALREADY_DONE"
    assert send(scored, MINISTRY, answer(disputed, "upheld")) == "recorded"


def test_a_confirmation_ends_the_dispute_of_a_record_of_any_service(scored):
    assert record(scored, "BBB", draft(1, target())) == "recorded"
    disputed = dispute(scored, p.PledgeDrafted)
    confirmed = r.RecordConfirmed(unit="BBB", record=disputed.record)
    assert send(scored, DEPUTY, disputed) == "recorded"
    assert send(scored, CHAIR, u.ScoringClosed()) == "STATE_FORBIDS"
    assert send(scored, DEPUTY, confirmed) == "recorded"
    assert send(scored, DEPUTY, confirmed) == "ALREADY_DONE"
    assert send(scored, CHAIR, u.ScoringClosed()) == "recorded"


def test_a_record_of_a_closed_year_can_be_disputed_and_answered(scored):
    scored.accepts(NOW, MINISTRY, u.CycleClosed())
    assert send(scored, MEMBER, dispute(scored)) == "recorded"
    assert send(scored, MINISTRY, answer(dispute(scored), "rejected")) == "recorded"


def test_a_record_is_not_older_than_the_year_before_its_own(log):
    assert record(log, "CCC", REGISTRATION, stated=date(2018, 12, 31)) == "DATE_INVALID"
    assert record(log, "CCC", REGISTRATION, stated=date(2019, 1, 1)) == "recorded"
