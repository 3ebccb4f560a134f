"""Reports, evidence, score sheets, bonus and minus: what units and the secretariat put in."""

from datetime import date
from decimal import Decimal

import pytest

from tests.support.story import local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept, assert_refused
from tests.units.scoring.evidence_files import AT, SHA, STORE, file
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.contracts.rulebook import Deadlines
from thidua.deciding import Recorded
from thidua.deciding.offers import offers
from thidua.refusals import Code


def report(unit: str = "LCA", kind: str = "yearly", **changed: object) -> u.ReportSubmitted:
    return u.ReportSubmitted.model_validate({"unit": unit, "kind": kind, **changed})


def withdrawn(unit: str = "LCA") -> u.ReportWithdrawn:
    return u.ReportWithdrawn(unit=unit, kind="yearly", reason="Số liệu chưa đủ")


def test_a_late_report_is_taken() -> None:
    accept(scenarios.registered(), "2020-12-24 08:00", "/units/LCA", report())


def test_a_report_is_handed_in_by_its_own_unit() -> None:
    judgement = scenarios.registered().when(AT, "/units/LCH", report("LCA"))

    assert_refused(judgement, Code.ROLE_REQUIRED, required=["member LCA"])


def test_a_report_may_be_replaced_and_withdrawn_until_it_is_cross_checked() -> None:
    story = scenarios.reported()

    accept(story, AT, "/units/LCA", report())
    for _ in range(2):
        accept(story, AT, "/units/LCA", withdrawn())
    again = story.when(AT, "/units/LCA", withdrawn())
    assert_refused(again, Code.REFERENCE_UNKNOWN, what="yearly report", given="LCA")


@pytest.mark.parametrize("data", [report(), withdrawn()])
def test_under_judge_3_a_cross_checked_units_report_stays_as_it_is(data: u.ReportSubmitted) -> None:
    judgement = scenarios.under(3, scenarios.checked()).when("2020-11-10 08:00", "/units/LCA", data)

    assert_refused(judgement, Code.STATE_FORBIDS, state="LCA cross-checked")


def test_after_scoring_is_closed_nobody_reports() -> None:
    six = tuple(code for code in year.UNITS if code != "CBG")

    judgement = scenarios.closed(six).when("2020-11-14 08:00", "/units/CBG", report("CBG"))

    assert_refused(judgement, Code.STATE_FORBIDS, state="scoring closed")


def test_a_replaced_or_withdrawn_report_counts_its_days_late_anew() -> None:
    story = scenarios.reported()
    accept(story, "2020-11-02 07:00", "/units/LCA", withdrawn())
    accept(story, "2020-11-02 08:00", "/units/LCA", report())
    accept(story, AT, "/units/LCA", year.sheet("LCA"))

    accept(story, "2020-11-07 09:00", "/units/HGI", year.check("LCA"))
    assert scenarios.points(story, "LCA")["III.3"] == 4


@pytest.mark.parametrize(("version", "expected"), [(1, "0.0"), (2, "5.0")])
def test_a_withdrawal_restores_the_report_that_was_replaced_and_its_day_of_arrival(
    version: int, expected: str
) -> None:
    story = scenarios.reported()
    accept(story, AT, "/units/LCA", year.sheet("LCA"))
    accept(story, AT, "/units/LCA", report())
    accept(story, AT, "/units/LCA", withdrawn())
    story.given(AT, year.MINISTRY, scenarios.activated(version))

    sheet = year.check("LCA")
    punctual = u.Finding(criterion="III.3", points=Decimal("2.5"), reason="Theo ngày gửi")
    findings = (*(one for one in sheet.findings if one.criterion != "III.3"), punctual)
    wrong = sheet.model_copy(update={"findings": findings})
    judgement = story.when("2020-11-07 09:00", "/units/HGI", wrong)

    assert_refused(judgement, Code.LADDER_MISMATCH, criterion="III.3", expected=expected)


def test_evidence_names_a_criterion_of_the_table_and_stands_once_in_a_report() -> None:
    story = scenarios.registered()

    unknown = story.when(AT, "/units/LCA", report(evidence=(file("IX"),)))
    assert_refused(unknown, Code.CRITERION_UNKNOWN, criterion="IX")
    twice = story.when(AT, "/units/LCA", report(evidence=(file(), file())))
    assert_refused(twice, Code.OVERLAP, given=SHA)
    accept(story, AT, "/units/LCA", report(evidence=(file("I.5"),)))


def test_only_the_store_says_that_it_holds_a_file_and_once_for_each_unit() -> None:
    story = scenarios.registered()
    stored = u.EvidenceStored(unit="LCA", evidence=file("I.5"))
    unknown = u.EvidenceStored(unit="LCA", evidence=file("IX"))

    for stranger in ("/units/LCA", year.CHAIR, year.MINISTRY, "/services/ballots"):
        assert_refused(story.when(AT, stranger, stored), Code.ROLE_REQUIRED)
    assert_refused(story.when(AT, STORE, unknown), Code.CRITERION_UNKNOWN)
    accept(story, AT, STORE, stored)
    assert_refused(story.when(AT, STORE, stored), Code.ALREADY_DONE)
    accept(story, AT, STORE, u.EvidenceStored(unit="LCH", evidence=file("I.5")))


def test_only_the_store_records_verdicts_and_only_on_files_that_it_holds() -> None:
    story = scenarios.registered()
    checks = (u.SignatureCheck(validity="valid", changes="none"),)
    verdict = u.EvidenceChecked(unit="LCA", sha256=file().sha256, signatures=checks)

    assert_refused(story.when(AT, STORE, verdict), Code.STATE_FORBIDS)
    accept(story, AT, STORE, u.EvidenceStored(unit="LCA", evidence=file()))
    assert_refused(story.when(AT, "/units/LCA", verdict), Code.ROLE_REQUIRED)
    accept(story, AT, STORE, verdict)
    accept(story, AT, STORE, verdict.model_copy(update={"signatures": ()}))


def test_a_file_is_stored_for_members_of_the_cluster_alone() -> None:
    story = scenarios.registered()
    stranger = u.EvidenceStored(unit="XXX", evidence=file())
    assert_refused(story.when(AT, STORE, stranger), Code.UNIT_UNKNOWN)


def test_the_authority_keeps_files_in_its_cycles_from_judge_version_2_on() -> None:
    story = scenarios.registered()
    accept(story, AT, STORE, u.EvidenceStored(unit=year.AUTHORITY, evidence=file()))

    story.given(AT, year.MINISTRY, scenarios.activated(1), year.AUTHORITY)
    other = u.EvidenceStored(unit=year.AUTHORITY, evidence=file("I.5"))
    assert_refused(story.when(AT, STORE, other), Code.UNIT_UNKNOWN)


def without_note(*hashes: str) -> u.ScoreSheetSubmitted:
    whole = year.sheet("LCA")
    marks = tuple(
        mark.model_copy(update={"note": None, "evidence": hashes})
        if mark.criterion == "I.5"
        else mark
        for mark in whole.marks
    )
    return whole.model_copy(update={"marks": marks})


def test_a_criterion_that_asks_for_evidence_needs_a_file_or_a_note() -> None:
    story = scenarios.reported()

    bare = story.when(AT, "/units/LCA", without_note())
    assert_refused(bare, Code.EVIDENCE_MISSING, criterion="I.5")
    accept(story, AT, "/units/LCA", without_note(SHA))
    accept(story, AT, "/units/LCA", year.sheet("LCA"))


def test_a_score_sheet_has_every_criterion_once() -> None:
    story = scenarios.reported()
    whole = year.sheet("LCA")
    short = whole.model_copy(update={"marks": whole.marks[:-2]})
    double = whole.model_copy(update={"marks": (*whole.marks, whole.marks[0])})

    missing = story.when(AT, "/units/LCA", short)
    assert_refused(missing, Code.SCORES_INCOMPLETE, missing=["IV.2", "IV.3"])
    assert_refused(story.when(AT, "/units/LCA", double), Code.OVERLAP, given="I.1")


@pytest.mark.parametrize(
    ("points", "code"),
    [
        ("10.5", Code.CRITERION_OUT_OF_RANGE),
        ("-0.5", Code.CRITERION_OUT_OF_RANGE),
        ("9.75", Code.SCORE_STEP_WRONG),
    ],
)
def test_points_lie_in_range_and_on_a_step(points: str, code: Code) -> None:
    judgement = scenarios.reported().when(AT, "/units/LCA", year.sheet("LCA", I_1=points))

    assert_refused(judgement, code, criterion="I.1")


def test_a_criterion_outside_the_table_is_unknown() -> None:
    judgement = scenarios.reported().when(AT, "/units/LCA", year.sheet("LCA", V="1"))

    assert_refused(judgement, Code.CRITERION_UNKNOWN, criterion="V")


def test_a_self_score_may_claim_what_the_ladder_will_not_give() -> None:
    accept(scenarios.reported(), AT, "/units/SLA", year.sheet("SLA", III_3="5"))


def test_a_score_sheet_names_the_rulebook_in_force() -> None:
    story = scenarios.reported()
    other = year.sheet("LCA").model_copy(update={"rulebook": 2})

    judgement = story.when(AT, "/units/LCA", other)

    assert_refused(judgement, Code.REFERENCE_UNKNOWN, what="rulebook in force", given="2")


def test_an_unregistered_unit_hands_in_no_score_sheet() -> None:
    story = scenarios.registered(("LCA", "LCH"))

    judgement = story.when(AT, "/units/CBG", year.sheet("CBG"))

    assert_refused(judgement, Code.NOT_REGISTERED, unit="CBG")


def test_a_score_sheet_is_replaced_until_it_is_cross_checked() -> None:
    story = scenarios.scored()
    accept(story, AT, "/units/LCA", year.sheet("LCA", I_1="9"))
    accept(story, "2020-11-07 09:00", "/units/HGI", year.check("LCA"))

    judgement = story.when("2020-11-07 10:00", "/units/LCA", year.sheet("LCA"))

    assert_refused(judgement, Code.STATE_FORBIDS, state="LCA cross-checked")


def test_adjustments_have_names_of_their_own_in_each_unit() -> None:
    story = scenarios.registered()
    first = year.adjustment("LCA", "thuong-1", "bonus", "1")

    accept(story, AT, year.CHAIR, first)
    assert_refused(story.when(AT, year.DEPUTY, first), Code.ALREADY_DONE)
    accept(story, AT, year.CHAIR, year.adjustment("LCH", "thuong-1", "bonus", "1"))


@pytest.mark.parametrize(
    ("points", "code"),
    [
        ("0", Code.CRITERION_OUT_OF_RANGE),
        ("-1", Code.CRITERION_OUT_OF_RANGE),
        ("10000.5", Code.CRITERION_OUT_OF_RANGE),
        ("0.75", Code.SCORE_STEP_WRONG),
    ],
)
def test_an_adjustment_is_above_zero_and_on_a_step(points: str, code: Code) -> None:
    data = year.adjustment("LCA", "tru-1", "minus", points)

    assert_refused(scenarios.registered().when(AT, year.CHAIR, data), code, criterion="minus")


def test_adjustments_need_a_rulebook_a_registration_and_open_scoring() -> None:
    data = year.adjustment("CBG", "thuong-9", "bonus", "1")

    early = scenarios.opened()
    accept(early, "2020-03-12 08:00", "/units/CBG", year.participation("CBG"))
    assert_refused(early.when(AT, year.CHAIR, data), Code.STATE_FORBIDS, needed="rulebook")
    outside = scenarios.registered(("LCA",)).when(AT, year.CHAIR, data)
    assert_refused(outside, Code.NOT_REGISTERED, unit="CBG")
    late = scenarios.closed().when("2020-11-14 08:00", year.CHAIR, data)
    assert_refused(late, Code.STATE_FORBIDS, state="scoring closed")


def test_a_member_gives_no_bonus() -> None:
    data = year.adjustment("CBG", "thuong-9", "bonus", "1")

    judgement = scenarios.registered().when(AT, "/units/CBG", data)

    assert_refused(judgement, Code.ROLE_REQUIRED, required=["chair LCH", "deputy LCA"])


def test_totals_add_up_exactly_in_decimal_tenths() -> None:
    lines = tuple(year.criterion(f"I.{number}", "0.1") for number in range(1, 4))
    table = year.table(total=Decimal("0.3"), step=Decimal("0.1"), criteria=lines)
    rulebook = year.rulebook(scoring=table, ties=())
    story = scenarios.registered(("LCA",), rulebook)
    marks = tuple(u.Mark(criterion=line.code, points=Decimal("0.1")) for line in lines)
    accept(story, AT, "/units/LCA", u.ScoreSheetSubmitted(unit="LCA", rulebook=1, marks=marks))
    accept(story, AT, year.CHAIR, scenarios.planned(("LCA",)))
    check = u.CrossCheckRecorded(unit="LCA", team="doan-2", findings=())
    accept(story, "2020-11-07 09:00", "/units/HGI", check)

    accept(story, "2020-11-13 10:00", year.CHAIR, u.ScoringClosed())

    assert scenarios.totals(story) == {"LCA": "0.3"}


def test_a_units_bonus_points_add_up_to_at_most_10000() -> None:
    story = scenarios.registered()
    accept(story, AT, year.CHAIR, year.adjustment("LCA", "thuong-1", "bonus", "9999.5"))
    more = year.adjustment("LCA", "thuong-2", "bonus", "1")

    judgement = story.when(AT, year.CHAIR, more)

    assert_refused(judgement, Code.CRITERION_OUT_OF_RANGE, max="0.5", given="1.0")
    accept(story, AT, year.CHAIR, year.adjustment("LCA", "tru-1", "minus", "1"))


AFTER_CHECK = "2020-11-11 08:00"
WITH_HALF_YEAR = year.regulation().deadlines.model_copy(
    update={"half_year_report": Deadline(date=date(2020, 10, 15), kind="before")}
)


def redated(story, kind, day, *, is_closed=False):
    """Enter Lào Cai's report of 10 October from paper, and return the judgement on correcting its date to *day*."""
    accept(
        story,
        AFTER_CHECK,
        year.MINISTRY,
        r.RecordingGranted(recorder=year.AUTHORITY, units=("LCA",)),
    )
    paper, data = {"onbehalfof": "LCA", "document": "CV 1"}, report(kind=kind)
    story.given(AFTER_CHECK, year.MINISTRY, data, stated=date(2020, 10, 10), **paper)
    if is_closed:
        story.given(AFTER_CHECK, year.CHAIR, u.ScoringClosed())
    return story.when(AFTER_CHECK, year.MINISTRY, data, correction="Sai", stated=day, **paper)


@pytest.mark.parametrize(
    ("kind", "day"),
    [
        ("yearly", date(2020, 10, 11)),
        ("yearly", date(2020, 11, 2)),
        ("half-year", date(2020, 10, 11)),
    ],
)
def test_once_scoring_is_closed_a_recorded_report_is_corrected_only_with_its_date(kind, day):
    assert redated(scenarios.checked(), kind, date(2020, 10, 10), is_closed=True) == Recorded()
    moved = redated(scenarios.checked(), kind, day, is_closed=True)
    assert_refused(moved, Code.STATE_FORBIDS, state="scoring closed")


@pytest.mark.parametrize(
    ("kind", "day", "deadlines", "is_recorded"),
    [
        ("yearly", date(2020, 10, 30), WITH_HALF_YEAR, True),
        ("yearly", date(2020, 10, 31), WITH_HALF_YEAR, False),
        ("half-year", date(2020, 10, 31), WITH_HALF_YEAR, True),
        ("yearly", date(2020, 10, 31), Deadlines(), True),
    ],
)
def test_under_judge_3_a_cross_checked_report_gets_another_date_only_if_its_points_stay(
    kind, day, deadlines, is_recorded
):
    story = scenarios.under(3, scenarios.checked())
    story.given(AFTER_CHECK, year.MINISTRY, year.regulation(deadlines=deadlines))
    assert (redated(story, kind, day) == Recorded()) is is_recorded


def test_a_recorded_report_gets_another_date_before_there_is_a_rulebook():
    assert redated(scenarios.opened(), "yearly", date(2020, 11, 2)) == Recorded()


def test_a_report_is_withdrawn_by_its_own_unit():
    assert_refused(scenarios.reported().when(AT, "/units/SLA", withdrawn()), Code.ROLE_REQUIRED)


def test_judge_4_is_the_first_to_take_a_report_after_the_cross_check():
    accept(scenarios.under(4, scenarios.checked()), AFTER_CHECK, "/units/LCA", report())


@pytest.mark.parametrize(
    ("version", "given", "state"),
    [
        (2, scenarios.checked, "LCA cross-checked"),
        (3, scenarios.checked, "scoring closed"),
        (2, scenarios.scored, "scoring closed"),
    ],
)
def test_a_report_after_the_closing_is_refused_for_the_closing_first_from_judge_3(
    version, given, state
):
    story = scenarios.under(version, given())
    story.given(AFTER_CHECK, year.CHAIR, u.ScoringClosed())
    assert_refused(story.when(AFTER_CHECK, "/units/LCA", report()), Code.STATE_FORBIDS, state=state)


def test_a_withdrawn_report_is_not_restored_once_scoring_is_closed():
    story = scenarios.reported()
    accept(story, AT, "/units/LCA", withdrawn())
    story.given(AT, year.CHAIR, u.ScoringClosed())
    restoring = u.CycleEventWithdrawn(
        event="report-withdrawn", item={"unit": "LCA", "kind": "yearly"}, reason="Rút nhầm"
    )
    assert_refused(
        story.when(AT, "/units/LCA", restoring), Code.STATE_FORBIDS, state="scoring closed"
    )


@pytest.mark.parametrize(
    ("given", "at", "deadlines", "kinds"),
    [
        (scenarios.opened, AT, Deadlines(), {"yearly"}),
        (scenarios.opened, AT, WITH_HALF_YEAR, {"yearly", "half-year"}),
        (scenarios.reported, AT, WITH_HALF_YEAR, {"half-year"}),
        (scenarios.opened, "2019-12-31 23:59", WITH_HALF_YEAR, set()),
    ],
)
def test_in_its_year_a_missing_report_is_a_task_if_it_is_the_yearly_one_or_has_a_deadline(
    given, at, deadlines, kinds
):
    story = given()
    story.given(at, year.MINISTRY, year.regulation(deadlines=deadlines))
    available = offers(story.judge, story.fold.view(), year.CYCLE, "/units/LCA", local(at))
    reports = [offer for offer in available if isinstance(offer.data, u.ReportSubmitted)]
    assert len(reports) == 2
    assert {offer.data.kind for offer in reports if offer.is_required} == kinds


def test_a_logged_withdrawal_of_a_report_that_is_not_in_force_leaves_none():
    story = scenarios.opened()
    story.given(AT, "/services/units", withdrawn())
    assert story.state.report_arrival_time("LCA", "yearly", story.judge.version) is None
