"""From judge version 13, a report's deadline cannot lie before its year."""

from datetime import date

import pytest

from tests.units import scenarios as units
from tests.units import year_2020 as year
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.base import Deadline
from thidua.contracts.organisation import Organisation
from thidua.contracts.rulebook import Deadlines
from thidua.deciding import Recorded
from thidua.refusals import Code

AT = "2020-12-01 09:00"


def regulation(name, day, basis="HD 5"):
    deadlines = Deadlines(**{name: Deadline(date=day, kind="at-latest")})
    changes = {"year": 2021, "basis": basis, "deadlines": deadlines}
    return upcast(year.regulation()).model_copy(update=changes)


@pytest.mark.parametrize("name", ["yearly_report", "half_year_report"])
def test_a_report_cannot_be_due_before_its_year(name):
    story = units.opened()

    judgement = story.when(AT, year.MINISTRY, regulation(name, date(2020, 12, 31)))

    fault = f"deadline {name}: 2020-12-31 lies before the year 2021 begins"
    units.assert_refused(judgement, Code.RULEBOOK_INVALID, fault=fault)
    units.accept(story, AT, year.MINISTRY, regulation(name, date(2021, 1, 1)))


def test_units_may_have_to_register_before_the_year():
    units.accept(units.opened(), AT, year.MINISTRY, regulation("registration", date(2020, 12, 20)))


def test_a_school_year_begins_in_its_own_month():
    story = units.opened()
    school = Organisation(first_month=9)
    organised = u.ClusterOrganised(cluster="BGPB", year=2021, basis="QĐ 3", organisation=school)
    story.given(AT, year.MINISTRY, organised)

    judgement = story.when(AT, year.MINISTRY, regulation("half_year_report", date(2021, 6, 15)))

    units.assert_refused(judgement, Code.RULEBOOK_INVALID)


@pytest.mark.parametrize("correction", [None, "Sửa căn cứ"])
def test_a_regulation_that_version_12_accepted_can_still_be_amended(correction):
    story = units.under(12, units.opened())
    units.accept(story, AT, year.MINISTRY, regulation("yearly_report", date(2020, 10, 31)))
    amended = regulation("yearly_report", date(2020, 10, 31), basis="HD 6")

    judgement = units.under(13, story).when(AT, year.MINISTRY, amended, correction=correction)

    assert judgement == Recorded()
