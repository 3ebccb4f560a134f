"""Inspections of the movement: planned by the chair, told by the team, mended by who was visited."""

from datetime import date

import pytest

from services.pledges.domain import JUDGE, Cycle
from tests.pledges.inspection_events import FOUND, LACK, MENDED, PLAN
from tests.pledges.scenarios import CHAIR, accept, assert_refused, offered, opened_year, withdrawal
from tests.support.story import Story, local
from thidua.contracts import pledges as p
from thidua.contracts.base import Deadline
from thidua.deciding.offers import Offer, offers
from thidua.refusals import Code


def planned() -> Story[Cycle]:
    story = opened_year()
    accept(story, "2020-07-20 09:00", CHAIR, PLAN)
    return story


def recorded() -> Story[Cycle]:
    story = planned()
    accept(story, "2020-08-13 09:00", "/units/SLA", FOUND)
    return story


@pytest.mark.parametrize(
    ("changed", "code"),
    [
        ({"members": ("LCH", "CBG")}, Code.TEAM_OVERLAP),
        ({"lead": "SLA", "members": ("LCH",)}, Code.REFERENCE_UNKNOWN),
        ({"inspected": ("HNO",)}, Code.NOT_MEMBER),
    ],
)
def test_members_visit_members_and_no_unit_inspects_itself(
    changed: dict[str, object], code: Code
) -> None:
    story = opened_year()
    assert_refused(story.when("2020-07-20 09:00", CHAIR, PLAN.model_copy(update=changed)), code)


def test_a_plan_is_changed_until_its_result_is_told() -> None:
    later = PLAN.model_copy(update={"starts": date(2020, 8, 12)})
    accept(planned(), "2020-07-21 09:00", CHAIR, later)
    assert_refused(recorded().when("2020-08-14 09:00", CHAIR, later), Code.ALREADY_DONE)


def test_the_result_is_told_by_the_team_of_a_day_from_the_planned_one_on() -> None:
    story, at = planned(), "2020-08-13 09:00"
    stranger = FOUND.model_copy(update={"unit": "HGI"})
    assert_refused(story.when(at, "/units/HGI", stranger), Code.REFERENCE_UNKNOWN)
    for day in (date(2020, 8, 10), date(2020, 8, 14)):
        wrong = FOUND.model_copy(update={"held_on": day})
        assert_refused(story.when(at, "/units/SLA", wrong), Code.DATE_INVALID)
    elsewhere = FOUND.model_copy(update={"shortcomings": (LACK.model_copy(update={"of": "LSN"}),)})
    assert_refused(story.when(at, "/units/SLA", elsewhere), Code.REFERENCE_UNKNOWN)
    accept(story, at, "/units/SLA", FOUND)


def test_what_is_told_of_an_inspection_that_nobody_planned_changes_nothing() -> None:
    story = opened_year()
    story.given("2020-08-13 09:00", "/units/SLA", FOUND)
    story.given("2020-08-13 09:00", "/units/CBG", MENDED)
    assert story.state.inspections == {}


def test_a_shortcoming_is_mended_by_its_unit_and_stands_from_then_on() -> None:
    story, at = recorded(), "2020-09-10 09:00"
    other = MENDED.model_copy(update={"unit": "LSN"})
    assert_refused(story.when(at, "/units/LSN", other), Code.REFERENCE_UNKNOWN)
    accept(story, at, "/units/CBG", MENDED)
    assert_refused(story.when(at, "/units/SLA", FOUND), Code.ALREADY_DONE)


def test_the_team_owes_its_result_and_the_visited_unit_what_was_recommended_until_its_day() -> None:
    def owed(story: Story[Cycle], source: str, at: str) -> list[Offer]:
        found = offers(JUDGE, story.fold.view(), story.cycle, source, local(at))
        kinds = p.InspectionRecorded | p.ShortcomingMended
        return [one for one in found if one.is_required and isinstance(one.data, kinds)]

    assert owed(planned(), "/units/SLA", "2020-08-10 09:00") == []
    assert len(owed(planned(), "/units/SLA", "2020-08-11 09:00")) == 1
    [due] = owed(recorded(), "/units/CBG", "2020-08-13 09:00")
    assert due.due == Deadline(date=date(2020, 9, 15), kind="at-latest")
    mended = recorded()
    accept(mended, "2020-09-10 09:00", "/units/CBG", MENDED)
    assert owed(mended, "/units/CBG", "2020-09-11 09:00") == []


def test_no_result_is_recorded_for_an_inspection_that_was_not_planned() -> None:
    unplanned = opened_year().when("2020-08-13 09:00", "/units/SLA", FOUND)
    assert_refused(unplanned, Code.REFERENCE_UNKNOWN, given="kiem-tra-1")


def test_two_shortcomings_do_not_share_a_code() -> None:
    story, at = planned(), "2020-08-13 09:00"
    another = LACK.model_copy(update={"found": "Thiếu biên bản."})
    twice = FOUND.model_copy(update={"shortcomings": (LACK, another)})
    assert_refused(story.when(at, "/units/SLA", twice), Code.OVERLAP)
    renamed = another.model_copy(update={"shortcoming": "han-che-2"})
    accept(story, at, "/units/SLA", FOUND.model_copy(update={"shortcomings": (LACK, renamed)}))


@pytest.mark.parametrize("given", [opened_year, planned])
def test_nothing_is_mended_before_an_inspection_has_a_result(given) -> None:
    early = given().when("2020-09-10 09:00", "/units/CBG", MENDED)
    assert_refused(early, Code.REFERENCE_UNKNOWN, given="han-che-1")


def test_a_result_or_a_fix_is_withdrawn_only_in_the_name_of_the_unit_that_reported_it() -> None:
    story, at = recorded(), "2020-09-10 09:00"
    result = withdrawal(FOUND.model_copy(update={"unit": "LCH"}))
    assert_refused(story.when(at, CHAIR, result), Code.ITEM_UNKNOWN)
    accept(story, at, "/units/CBG", MENDED)
    fix = withdrawal(MENDED.model_copy(update={"unit": "LSN"}))
    assert_refused(story.when(at, "/units/LSN", fix), Code.ITEM_UNKNOWN)


def test_the_form_for_a_recorded_result_is_prefilled_with_it() -> None:
    (offer,) = offered(recorded(), "2020-08-14 09:00", "/units/SLA", p.InspectionRecorded)
    assert offer.data == FOUND
