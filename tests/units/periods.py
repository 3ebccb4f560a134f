"""A cluster with a reporting period of its own."""

from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation, Period
lazy from services.units.domain import Cycle
lazy from tests.support.story import Story

FIRST = Period(code="quy-1", name_vi="Quý I", last_month=3, days=10)


def by_quarters() -> Story[Cycle]:
    """The cluster of 2020, whose authority asks for a report on the first quarter."""
    story = scenarios.registered()
    said = u.ClusterOrganised(
        cluster="BGPB", year=2020, basis="QĐ 3", organisation=Organisation(periods=(FIRST,))
    )
    accept(story, "2020-03-31 08:00", year.MINISTRY, said, year.AUTHORITY)
    return story
