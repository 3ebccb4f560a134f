"""An event replaces no value that was signed after it, and no other than the one that it names."""

from datetime import date, timedelta
from decimal import Decimal

import pytest

from tests.ballots import conference_2020 as conference
from tests.pledges import scenarios as pledges
from tests.support.story import local
from tests.units import scenarios as units
from tests.units import year_2020 as year
from tests.units.periods import by_quarters
from tests.units.scoring import years as scoring
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.remedies import identifying_fields
from thidua.deciding import Recorded
from thidua.refusals import Code, problem

LCA = "/units/LCA"
EARLIER, CLERK, LATER, DELIVERY = (f"2020-10-{day} 09:00" for day in (20, 21, 22, 23))
REPORT = u.ReportSubmittedV3(unit="LCA", kind="yearly", summary="Báo cáo")
TAKE_BACK = u.ReportWithdrawn(unit="LCA", kind="yearly", reason="Gửi nhầm")


def deliver(story, data, signed, at=DELIVERY, kid="LCA/program", source=LCA, **attributes):
    """Decide an event that was *signed* at another time than it arrives, and return its refusal, if any."""
    time = local(signed) if isinstance(signed, str) else signed
    event = story.event(at, source, data)._replace(time=time, kid=kid, **attributes)
    judgement = story.judge.judge(event, story.fold.view(), event.rx)
    if isinstance(judgement, Recorded):
        story._record_event(event)
        return None
    return judgement


def withdrawal(data):
    return u.CycleEventWithdrawn(
        event=data.word(), item=identifying_fields(data), reason="Gửi nhầm"
    )


RESULT = pledges.result("LCA", as_of=date(2020, 10, 1))
PERIOD = u.PeriodReportedV2(unit="LCA", period="quy-1")
SHEET = upcast(year.sheet("LCA"))
KINDS = {
    "report": (units.registered, REPORT, TAKE_BACK),
    "period": (by_quarters, PERIOD, withdrawal(PERIOD)),
    "self-score": (units.registered, SHEET, withdrawal(SHEET)),
    "target": (pledges.concluded, RESULT, pledges.withdrawal(RESULT)),
}


@pytest.fixture(params=KINDS)
def kind(request):
    return KINDS[request.param]


@pytest.fixture(params=["again", "correction", "withdrawal"])
def change(request, kind):
    """Return a story in which the clerk's value is in force, and a function that delivers a change of it."""
    start, data, withdrawn = kind
    story = start()
    sent = withdrawn if request.param == "withdrawal" else data
    correction = "Sửa số liệu" if request.param == "correction" else None

    def after_clerk(signed, clerks_clock=CLERK, version=12, **options):
        assert deliver(story, data, clerks_clock, at=CLERK, kid="LCA/clerk") is None
        judged = story.branch()
        judged.fold.version = lambda: version
        return deliver(judged, sent, signed, correction=correction, **options)

    return after_clerk


def test_an_event_signed_before_another_keys_value_is_refused_with_both_times(change):
    refusal = change(EARLIER)

    assert refusal.code is Code.NEWER_IN_FORCE
    told = problem(refusal.code, refusal.facts)
    assert "09 giờ 00 ngày 20/10/2020" in told["detail_vi"]
    assert "09 giờ 00 ngày 21/10/2020" in told["detail_vi"]


@pytest.mark.parametrize("signed", [CLERK, LATER])
def test_an_event_that_is_not_older_is_recorded_however_long_it_waited(change, signed):
    assert change(signed) is None


def test_a_clock_that_is_ahead_blocks_nobody(change):
    assert change(LATER, clerks_clock="2021-10-21 09:00") is None


def test_a_key_whose_clock_was_set_back_replaces_its_own_value(change):
    assert change(EARLIER, kid="LCA/clerk") is None


@pytest.mark.parametrize(("seconds", "is_refused"), [(0, False), (300, False), (301, True)])
def test_version_13_lets_a_keys_clock_step_back_only_a_little(change, seconds, is_refused):
    signed = local(CLERK) - timedelta(seconds=seconds)

    refusal = change(signed, kid="LCA/clerk", version=13)

    assert (refusal and refusal.code) == (Code.NEWER_IN_FORCE if is_refused else None)


@pytest.mark.parametrize(("signed", "is_refused"), [("08:58", True), ("09:00", False)])
def test_an_event_from_before_a_restore_does_not_replace_its_keys_newer_one(signed, is_refused):
    story = units.registered()
    restored = u.LogRestored(position=3, reason="Khôi phục từ bản sao lưu")
    story.given("2020-10-21 08:59", year.MINISTRY, restored)
    assert deliver(story, REPORT, "2020-10-21 09:01", at="2020-10-21 09:01") is None

    assert bool(deliver(story, REPORT, f"2020-10-21 {signed}")) == is_refused


def test_a_value_from_before_the_logs_clock_was_corrected_can_be_replaced():
    story = units.registered()
    assert deliver(story, REPORT, "2020-12-30 09:00", at="2020-12-30 09:00") is None

    assert deliver(story, REPORT, CLERK, at=CLERK) is None


SALARY = u.BaseSalarySet(amount=1_600_000, valid_from=date(2020, 7, 1), basis="NĐ 1")
RAISED = SALARY.model_copy(update={"amount": 1_700_000})
REGULATION = upcast(year.regulation()).model_copy(update={"basis": "HD 2"})
REGISTRY_CHANGES = {
    "regulation": (REGULATION, REGULATION.model_copy(update={"basis": "HD 3"}), None),
    "correction": (SALARY, RAISED, "Sửa số liệu"),
    "withdrawal": (
        SALARY,
        u.RegistryEventWithdrawn(event=SALARY.word(), item=identifying_fields(SALARY), reason="Gửi nhầm"),
        None,
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", REGISTRY_CHANGES)
@pytest.mark.parametrize(
    ("version", "signed", "is_refused"),
    [(12, EARLIER, False), (13, EARLIER, True), (13, LATER, False)],
)
def test_a_late_delivery_replaces_nothing_newer_in_the_registry(name, version, signed, is_refused):
    data, sent, correction = REGISTRY_CHANGES[name]
    story = units.under(version, units.registered())
    assert deliver(story, data, CLERK, CLERK, "BVHTTDL/clerk", year.MINISTRY) is None

    refusal = deliver(
        story, sent, signed, DELIVERY, "BVHTTDL/program", year.MINISTRY, correction=correction
    )

    assert (refusal and refusal.code) == (Code.NEWER_IN_FORCE if is_refused else None)


@pytest.mark.parametrize("name", REGISTRY_CHANGES)
def test_a_change_in_the_registry_replaces_only_the_entry_that_it_names(name):
    data, sent, correction = REGISTRY_CHANGES[name]
    story = units.registered()
    read = story.given(EARLIER, year.MINISTRY, data)
    colleagues = story.given(CLERK, year.MINISTRY, data, correction="Sửa căn cứ")

    def change(seen):
        named = {"correction": correction, "replaces": seen.hash}
        return deliver(story, sent, LATER, source=year.MINISTRY, **named)

    assert change(read).code is Code.ENTRY_REPLACED
    assert change(colleagues) is None


@pytest.mark.parametrize("correction", [None, "Sửa số liệu"])
def test_a_years_event_replaces_only_the_entry_that_it_names(kind, correction):
    start, data, _ = kind
    story = start()
    read = story.given(EARLIER, LCA, data)
    colleagues = story.given(CLERK, LCA, data, correction="Sửa số liệu")

    refusal = deliver(story, data, LATER, correction=correction, replaces=read.hash)

    assert refusal.code is Code.ENTRY_REPLACED
    assert deliver(story, data, LATER, correction=correction, replaces=colleagues.hash) is None


def test_an_entry_that_was_withdrawn_cannot_be_replaced(kind):
    start, data, withdrawn = kind
    story = start()
    read = story.given(EARLIER, LCA, data)
    story.given(CLERK, LCA, withdrawn)

    assert deliver(story, data, LATER, replaces=read.hash).code is Code.ENTRY_REPLACED


def test_only_version_13_knows_an_event_that_names_what_it_replaces():
    event = units.registered().event(LATER, LCA, REPORT)

    assert event._replace(replaces="A" * 43).since == 13


def test_version_11_lets_the_last_arrival_count(change):
    assert change(EARLIER, version=11) is None


def test_an_item_that_was_withdrawn_refuses_nothing(kind):
    start, data, withdrawn = kind
    story = start()
    for sent in (data, withdrawn):
        assert deliver(story, sent, LATER, at=LATER, kid="LCA/clerk") is None

    assert deliver(story, data, EARLIER) is None


def test_a_correction_makes_the_value_newer(kind):
    start, data, _ = kind
    story = start()
    assert deliver(story, data, EARLIER, at=EARLIER) is None
    assert deliver(story, data, LATER, at=LATER, kid="LCA/clerk", correction="Sửa số liệu") is None

    assert deliver(story, data, CLERK).code is Code.NEWER_IN_FORCE


@pytest.mark.parametrize(("signed", "is_refused"), [("2020-10-19 09:00", True), (CLERK, False)])
def test_a_report_that_a_withdrawal_restored_counts_with_its_own_time(signed, is_refused):
    story = units.registered()
    for data, at in ((REPORT, EARLIER), (REPORT, LATER), (TAKE_BACK, LATER)):
        assert deliver(story, data, at, at=at, kid="LCA/clerk") is None

    assert bool(deliver(story, REPORT, signed)) == is_refused


def test_undoing_a_withdrawal_does_not_replace_a_report_that_was_corrected_since():
    story = units.registered()
    for data in (REPORT, REPORT, TAKE_BACK):
        assert deliver(story, data, EARLIER, at=EARLIER) is None
    assert (
        deliver(story, REPORT, LATER, at=LATER, kid="LCA/clerk", correction="Sửa số liệu") is None
    )

    assert deliver(story, withdrawal(TAKE_BACK), CLERK).code is Code.NEWER_IN_FORCE


@pytest.mark.parametrize(("signed", "is_refused"), [(CLERK, True), (DELIVERY, False)])
def test_a_record_counts_from_its_signing_and_not_from_its_papers_date(signed, is_refused):
    story = units.registered()
    story.given(EARLIER, year.MINISTRY, RecordingGranted(recorder=year.AUTHORITY, units=("LCA",)))
    paper = {"onbehalfof": "LCA", "document": "Báo cáo số 5", "stated": date(2020, 10, 1)}
    assert story.when(LATER, year.MINISTRY, REPORT, **paper) == Recorded()

    assert bool(deliver(story, REPORT, signed)) == is_refused


def test_another_refusal_comes_first_because_signing_anew_would_not_help():
    story = units.closed()

    assert (
        deliver(story, REPORT, "2020-01-01 09:00", at="2020-11-20 09:00").code is Code.STATE_FORBIDS
    )


AGREED = scoring.agreed("SLA")
BONUS = u.PointsAdjusted(
    unit="SLA", adjustment="sang-kien", kind="bonus", points=Decimal(1), reason="Sáng kiến"
)
ATTENDANCE = conference.attendance(year.UNITS)
OFFICERS_CHANGES = {
    "corrected score": (lambda: scoring.ruled(agreed_scores=True), AGREED, AGREED, "Sửa số liệu"),
    "withdrawn score": (lambda: scoring.ruled(agreed_scores=True), AGREED, withdrawal(AGREED), None),
    "bonus": (units.scored, BONUS, BONUS.model_copy(update={"points": Decimal(2)}), None),
    "attendance": (conference.ready, ATTENDANCE, ATTENDANCE, None),
    "corrected attendance": (conference.ready, ATTENDANCE, ATTENDANCE, "Ghi nhầm"),
}  # fmt: skip


@pytest.mark.parametrize("name", OFFICERS_CHANGES)
def test_an_officers_older_change_does_not_replace_the_newer_value(name):
    start, data, sent, correction = OFFICERS_CHANGES[name]
    story = start()
    older, newer, later = (story.events[-1].rx + timedelta(minutes=n) for n in (1, 2, 3))

    def deliver_as_chair(data, signed, kid, correction=None):
        return deliver(story, data, signed, later, kid, year.CHAIR, correction=correction)

    assert deliver_as_chair(data, newer, "LCH/clerk") is None
    assert deliver_as_chair(sent, older, "LCH/program", correction).code is Code.NEWER_IN_FORCE
    assert deliver_as_chair(sent, later, "LCH/program", correction) is None


BEFORE_VOTE, VOTE, AFTER_VOTE = (f"2020-11-21 10:{minute}" for minute in (10, 20, 30))
YES = conference.cast("co-bo", "LSN")
NO = b.VoteCorrected(ballot="co-bo", marks={"LSN": "no"}, reason="Đổi ý kiến")


def roll_call(**voting):
    story = conference.ready(rulebook=conference.book(**voting))
    opened = story.when("2020-11-21 10:00", year.CHAIR, conference.call("co-bo", "LSN"))
    assert isinstance(opened, Recorded)
    return story


@pytest.mark.parametrize(("version", "is_refused"), [(11, False), (12, True)])
def test_a_vote_that_waited_does_not_replace_the_units_newer_one(version, is_refused):
    story = conference.judged_by(roll_call(), version)
    assert deliver(story, YES, VOTE, at=VOTE, kid="LCA/clerk") is None

    refusal = deliver(story, NO, BEFORE_VOTE, at=AFTER_VOTE)

    assert (refusal and refusal.code) == (Code.NEWER_IN_FORCE if is_refused else None)
    assert deliver(story, NO, AFTER_VOTE, at=AFTER_VOTE) is None


def test_a_hand_that_the_secretary_recorded_refuses_no_vote():
    story = roll_call()
    hands = b.HandsRecorded(ballot="co-bo", voters=("LCA",), yes={"LSN": ("LCA",)}, no={})
    story.given(VOTE, year.CHAIR, hands)

    assert deliver(story, NO, BEFORE_VOTE, at=AFTER_VOTE) is None
    assert story.state.ballots["co-bo"].votes["LCA"] == {"LSN": "no"}


@pytest.mark.parametrize(
    ("restored", "is_refused"), [("11-20 09:00", True), ("11-21 10:15", False)]
)
def test_a_lost_vote_does_not_count_in_a_ballot_that_was_opened_after_the_restore(
    restored, is_refused
):
    story = roll_call()
    restore = u.LogRestored(position=3, reason="Khôi phục từ bản sao lưu")
    story._record_event(story.event(f"2020-{restored}", year.MINISTRY, restore))

    refusal = deliver(story, YES, "2020-11-19 09:00", at=AFTER_VOTE)

    assert (refusal and refusal.code) == (Code.NEWER_IN_FORCE if is_refused else None)
