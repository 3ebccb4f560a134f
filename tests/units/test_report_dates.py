"""From judge version 13, a report that replaces the unit's own keeps the date of the first one with content."""

from datetime import date

import pytest

from tests.support.story import local
from tests.units import scenarios as units
from tests.units import year_2020 as year
from tests.units.periods import by_quarters
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingGranted
from thidua.deciding import Recorded
from thidua.refusals import Code

LCA = "/units/LCA"
EMPTY = u.ReportSubmittedV3(unit="LCA", kind="yearly")
FULL = u.ReportSubmittedV3(unit="LCA", kind="yearly", summary="Báo cáo năm")
TAKE_BACK = u.ReportWithdrawn(unit="LCA", kind="yearly", reason="Gửi nhầm")


def day_after(story, *events, first_day=10):
    """Publish *events* on days that follow each other, and return the day from which the report counts."""
    for day, data in enumerate(events, first_day):
        units.accept(story, f"2020-10-{day} 09:00", LCA, data)
    return local_day(story.state.report_arrival_time("LCA", "yearly", 13)).day


@pytest.mark.parametrize(
    ("events", "day"),
    [
        ((FULL, FULL, FULL), 10),
        ((EMPTY, FULL, FULL), 11),
        ((FULL, EMPTY, FULL), 10),
        ((EMPTY, EMPTY), 11),
        ((FULL, TAKE_BACK, FULL), 12),
        ((FULL, FULL, TAKE_BACK, FULL), 10),
        ((EMPTY, FULL, TAKE_BACK, FULL), 13),
    ],
)
def test_a_replacement_keeps_the_date_of_the_first_report_with_content(events, day):
    assert day_after(units.registered(), *events) == day


def test_version_12_dates_a_replacement_anew_and_activating_13_does_not_move_it():
    story = units.under(12, units.registered())
    assert day_after(story, FULL, FULL) == 11

    assert day_after(units.under(13, story), FULL, first_day=12) == 11


def test_content_that_a_correction_added_holds_the_date():
    story = units.registered()
    day_after(story, EMPTY)
    assert story.when("2020-10-11 09:00", LCA, FULL, correction="Thêm tóm tắt") == Recorded()

    assert day_after(story, FULL, first_day=12) == 10


def test_a_signed_copy_is_content():
    story = units.registered()
    day_after(story, EMPTY)
    signed = u.PaperAttached(event=story.events[-1].hash, document="1" * 64)

    assert day_after(story, signed, FULL, first_day=11) == 10


def test_a_report_does_not_take_the_date_that_a_recorder_stated():
    story = units.registered()
    grant = RecordingGranted(recorder=year.AUTHORITY, units=("LCA",))
    story.given("2020-10-05 09:00", year.MINISTRY, grant)
    for stated in (date(2020, 10, 1), date(2020, 10, 2)):
        paper = {"onbehalfof": "LCA", "document": "Báo cáo số 5", "stated": stated}
        assert story.when("2020-10-05 09:00", year.MINISTRY, FULL, **paper) == Recorded()

    assert day_after(story, FULL) == 10


def test_a_report_on_a_period_keeps_its_date_too():
    story = by_quarters()
    report = u.PeriodReportedV2(unit="LCA", period="quy-1", summary="Báo cáo quý")
    for day in (10, 11, 12):
        units.accept(story, f"2020-10-{day} 09:00", LCA, report)

    kept = u.ReportDateKept(
        unit="LCA", kind="period", period="quy-1", sent_at=local("2020-10-10 09:00")
    )
    assert story.told(u.ReportDateKept) == [kept, kept]


def test_a_unit_cannot_state_its_own_date():
    kept = u.ReportDateKept(unit="LCA", kind="yearly", sent_at=local("2020-10-01 09:00"))

    judgement = units.reported().when("2020-11-10 09:00", LCA, kept)

    units.assert_refused(judgement, Code.ROLE_REQUIRED)
