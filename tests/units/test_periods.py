"""Reports of a cluster's own periods are data of its organisation: which there are, and until when they are owed."""

from datetime import date

import pytest

from tests.support.story import local
from tests.units import year_2020 as year
from tests.units.periods import FIRST, by_quarters
from tests.units.scenarios import accept, assert_refused
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV2
from thidua.contracts.organisation import Organisation
from thidua.deciding import Recorded
from thidua.deciding.offers import offers
from thidua.refusals import Code

AT = "2020-04-03 08:00"


def test_a_unit_reports_on_a_period_that_its_cluster_has_and_on_no_other() -> None:
    story = by_quarters()
    accept(story, AT, "/units/LCA", u.PeriodReported(unit="LCA", period="quy-1"))
    other = story.when(AT, "/units/LCA", u.PeriodReported(unit="LCA", period="quy-2"))
    assert_refused(other, Code.REFERENCE_UNKNOWN, given="quy-2")
    anothers = story.when(AT, "/units/HGI", u.PeriodReported(unit="LCA", period="quy-1"))
    assert_refused(anothers, Code.ROLE_REQUIRED)


def test_a_periods_report_is_owed_until_its_day_and_until_it_is_there() -> None:
    story = by_quarters()
    accept(story, AT, "/units/LCA", u.PeriodReported(unit="LCA", period="quy-1"))
    for unit, owed in (("LCA", False), ("HGI", True)):
        view = story.fold.view()
        found = offers(story.judge, view, year.CYCLE, f"/units/{unit}", local(AT))
        (offer,) = (one for one in found if isinstance(one.data, u.PeriodReported))
        assert offer.is_required == owed
    assert Organisation().due(FIRST, 2020).date == date(2020, 4, 10)


@pytest.mark.parametrize(("month", "due"), [(12, date(2025, 1, 10)), (1, date(2025, 2, 10))])
def test_a_period_of_a_school_year_lies_in_the_calendar_year_of_its_month(
    month: int, due: date
) -> None:
    period = FIRST.model_copy(update={"last_month": month})
    assert Organisation(first_month=9).due(period, 2024).date == due


def test_a_periods_report_is_no_task_before_the_year_begins() -> None:
    story, at = by_quarters(), local("2019-12-31 23:59")
    found = offers(story.judge, story.fold.view(), year.CYCLE, "/units/LCA", at)
    (offer,) = (one for one in found if isinstance(one.data, u.PeriodReported))
    assert not offer.is_required


def test_a_file_stands_once_in_a_periods_report() -> None:
    file = EvidenceV2(sha256="ab" * 32, bytes=1024, name="quy-1.pdf")
    twice = u.PeriodReported(unit="LCA", period="quy-1", evidence=(file, file))
    assert_refused(by_quarters().when(AT, "/units/LCA", twice), Code.OVERLAP, given=file.sha256)


def test_only_a_periods_report_that_was_submitted_is_corrected() -> None:
    story, report = by_quarters(), u.PeriodReported(unit="LCA", period="quy-1")
    assert_refused(story.when(AT, "/units/LCA", report, correction="Sai"), Code.ITEM_UNKNOWN)
    accept(story, AT, "/units/LCA", report)
    assert story.when(AT, "/units/LCA", report, correction="Sai") == Recorded()
