"""A unit that left with incomplete scores does not block the closing, from judge version 11."""

from datetime import date

import pytest

from services.units import queries
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept, assert_refused, joined
from tests.units.scoring.years import AT, CHAIR, WHY, agreed, checked, close
from thidua.contracts import units as u
from thidua.refusals import Code
from thidua_server.rules.opaque_state import OpaqueState

LATE = date(2020, 12, 30)
ENDINGS = [
    u.UnitDissolved(unit="NEW", on=LATE, basis="QĐ 9"),
    u.MembershipEnded(cluster="BGPB", unit="NEW", last_day=LATE, basis="QĐ 9"),
]
WITHDRAWAL = u.CycleEventWithdrawn(event="scores-agreed", item={"unit": "NEW"}, reason=WHY)


def scored(criteria, version=None):
    """Return a year in which NEW has points on the first *criteria* of its three."""
    story = checked(version)
    accept(story, AT, year.MINISTRY, year.unit("NEW", "Tỉnh Mới"))
    accept(story, AT, year.MINISTRY, joined("NEW", date(2020, 1, 1)))
    scores = agreed("NEW")
    accept(story, AT, CHAIR, scores.model_copy(update={"scores": scores.scores[:criteria]}))
    return story


@pytest.mark.parametrize("ending", ENDINGS)
@pytest.mark.parametrize("is_withdrawn", [False, True])
def test_a_partly_scored_unit_that_left_is_left_out(ending, is_withdrawn):
    story = scored(1)
    accept(story, AT, year.MINISTRY, ending)
    if is_withdrawn:
        accept(story, AT, CHAIR, WITHDRAWAL)

    assert set(close(story)) == {"LCH", "SLA"}
    assert story.state.ranking.left_out_reasons["NEW"] == "left"


def test_a_fully_scored_unit_that_left_is_still_ranked():
    story = scored(3)
    accept(story, AT, year.MINISTRY, ENDINGS[0])
    assert "NEW" in close(story)


@pytest.mark.parametrize(("version", "last_day"), [(10, LATE), (None, date(2020, 12, 31))])
def test_it_blocks_the_closing_under_version_10_or_if_it_stays_to_the_last_day(version, last_day):
    story = scored(1, version)
    accept(story, AT, year.MINISTRY, ENDINGS[1].model_copy(update={"last_day": last_day}))
    assert_refused(story.when(AT, CHAIR, u.ScoringClosed()), Code.STATE_FORBIDS)


def test_the_activation_does_not_outdate_a_ranking_that_gave_another_reason():
    story = scored(1, 10)
    accept(story, AT, year.MINISTRY, ENDINGS[0])
    accept(story, AT, CHAIR, WITHDRAWAL)
    close(story)
    assert story.state.ranking.left_out_reasons["NEW"] != "left"

    scenarios.under(11, story)

    rx = story.events[-1].rx
    assert not queries.is_ranking_outdated(OpaqueState(story.fold), story.cycle, rx)
