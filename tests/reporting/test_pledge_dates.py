"""A pledge's dates and earlier results do not depend on the order of entry or on corrections."""

import pytest

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.log.corrections import earlier_publications
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.year.milestones import list_milestones
from tests.pledges import scenarios as pledges
from tests.reporting.entries import CYCLE
from tests.reporting.story_models import AT, log_of
from tests.support.empty_read_models import follow
from tests.units import year_2020 as year

RESULT = "/units/LCA", pledges.result("LCA")
CORRECTION = *RESULT, "Sai"
WITHDRAWAL = "/units/LCA", pledges.withdrawal(pledges.result("LCA"))


def test_a_pledge_is_concluded_by_its_latest_answer_which_a_correction_does_not_move(engine):
    log = log_of(pledges.opened())
    log.publish_event("/units/LCA", pledges.signed("LCA"), at="2020-03-25 09:00")
    paper = {"onbehalfof": "CBG", "document": "Số 1", "stated": "2020-03-21"}
    log.publish_event(year.CHAIR, pledges.signed("CBG"), **paper)
    [conclusion] = pledges.conclusions(pledges.concluded())
    log.publish_event("/services/pledges", conclusion, **paper)
    log.publish_event("/units/LCA", pledges.signed("LCA"), at=AT, correction="Sai chức vụ")
    follow(engine, log)

    with read_snapshot(engine) as read:
        pledge = find_pledge(read, CYCLE)
        [reached] = (x for x in list_milestones(read, CYCLE) if x.milestone == "pledge-concluded")

    [signature] = (one for one in pledge.signatures if one.unit == "LCA")
    assert signature.rx.startswith("2020-03-25")
    assert {pledge.concluded, reached.first, reached.last} == {signature.rx}


@pytest.mark.parametrize(
    ("steps", "entries_back"),
    [((RESULT, CORRECTION, RESULT, CORRECTION), [2]), ((RESULT, WITHDRAWAL, RESULT), [])],
)
def test_a_corrected_or_withdrawn_result_is_not_an_earlier_one(engine, steps, entries_back):
    follow(engine, log_of(pledges.concluded(), *steps))
    with read_snapshot(engine) as read:
        earlier = earlier_publications(read, read.position)
    assert [read.position - position for position in earlier] == entries_back
