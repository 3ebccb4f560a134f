"""A pledge over several years: signed once, in force in each of them, with results of its own every year."""

from datetime import date
from typing import Final

import pytest

from services.pledges.domain import Cycle
from tests.pledges.pledge.over_years import AT, drafted
from tests.pledges.scenarios import (
    BORDER,
    CHAIR,
    MINISTRY,
    NEXT,
    UNITS,
    accept,
    answer,
    assert_refused,
    at_version,
    carried,
    draft,
    left,
    offered,
    opened_year,
    result,
    signed,
    target,
)
from tests.support.story import Story
from tests.units import year_2020 as year
from tests.units.scenarios import joined
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.refusals import Code

NEW_YEAR: Final = "2021-01-04 08:00"


def agreed(until: int = 2022) -> Story[Cycle]:
    """All seven have signed for several years."""
    story = opened_year()
    accept(story, AT, CHAIR, drafted(until))
    story.due(at=AT)
    answer(story, UNITS)
    return story


def goes_on(story: Story[Cycle], subject: str, at: str) -> list[type]:
    """What the service says when a further year is opened."""
    story.given(at, MINISTRY, u.CycleOpened(), subject)
    return [type(data) for data in story.due(subject, at)]


def test_a_pledge_holds_in_every_year_of_its_term_and_in_none_after_it() -> None:
    story = agreed(until=2022)
    following = [
        goes_on(story, f"BVHTTDL/BGPB/{later}", f"{later}-01-04 08:00")
        for later in (2021, 2022, 2023)
    ]
    assert following == [[p.PledgeContinued, p.PledgeConcluded]] * 2 + [[]]
    last = [one for one in story.told(p.PledgeContinued) if isinstance(one, p.PledgeContinued)][-1]
    assert (last.first, last.until, last.signed) == (2020, 2022, UNITS)


def test_a_pledge_of_one_year_ends_with_it() -> None:
    story = opened_year()
    one_year = drafted(2021).model_copy(update={"until": None})
    accept(story, AT, CHAIR, one_year)
    story.due(at=AT)
    answer(story, UNITS)
    assert goes_on(story, NEXT, NEW_YEAR) == []


def test_who_joined_since_signs_in_the_new_year_and_who_left_is_not_waited_for() -> None:
    story = agreed()
    left(story, "SLA", date(2020, 12, 31))
    story.given("2020-12-30 08:00", MINISTRY, year.unit("TQU", "Tuyên Quang"))
    story.given("2020-12-30 08:00", MINISTRY, joined("TQU"))
    assert goes_on(story, NEXT, NEW_YEAR) == [p.PledgeContinued]
    accept(story, "2021-01-05 08:00", "/units/TQU", signed("TQU"), NEXT)
    concluded = story.told(p.PledgeConcluded)[-1]
    assert isinstance(concluded, p.PledgeConcluded)
    assert {*concluded.signed} == {*UNITS, "TQU"} - {"SLA"}


def test_each_year_has_results_of_its_own_and_no_other_pledge() -> None:
    story = agreed()
    goes_on(story, NEXT, NEW_YEAR)
    for office, unit in (("chair", "LCH"), ("deputy", "LCA")):
        story.given(NEW_YEAR, MINISTRY, carried(office, unit), NEXT)
    accept(story, "2020-11-02 08:00", "/units/LCA", result("LCA"))
    ahead = result("LCA", as_of=date(2021, 3, 31))
    accept(story, "2021-04-01 08:00", "/units/LCA", ahead, NEXT)
    unknown = result("LCA", "muc-khac", as_of=date(2021, 3, 31))
    assert_refused(story.when("2021-04-01 08:00", "/units/LCA", unknown, NEXT), Code.TARGET_UNKNOWN)
    another = at_version(story, 2).when("2021-04-01 08:00", CHAIR, drafted(2023), NEXT)
    assert_refused(another, Code.STATE_FORBIDS, state="pledge opened")


@pytest.mark.parametrize("until", [2019, 2020])
def test_a_pledge_over_several_years_has_a_year_after_its_first(until: int) -> None:
    judged = opened_year().when(AT, CHAIR, drafted(until))
    assert_refused(judged, Code.DATE_INVALID, given=str(until), expected="a year after 2020")


@pytest.mark.parametrize(
    ("until", "then"), [(2022, [p.PledgeContinued, p.PledgeConcluded]), (None, [])]
)
def test_a_pledge_redrafted_while_the_next_year_is_withdrawn_replaces_the_old_one_there(
    until, then
):
    story = agreed()
    goes_on(story, NEXT, NEW_YEAR)
    again = drafted(2022).model_copy(update={"version": 2, "until": until})
    assert_refused(story.when(NEW_YEAR, CHAIR, again), Code.STATE_FORBIDS)
    story.given(
        NEW_YEAR, MINISTRY, u.CycleEventWithdrawn(event="cycle-opened", reason="Mở nhầm"), NEXT
    )
    assert_refused(at_version(story.branch(), 3).when(NEW_YEAR, CHAIR, again), Code.STATE_FORBIDS)
    accept(story, NEW_YEAR, CHAIR, again)
    for unit in UNITS:
        accept(story, NEW_YEAR, f"/units/{unit}", signed(unit, 2))

    assert goes_on(story, NEXT, NEW_YEAR) == [p.PledgeDiscontinued, *then]
    assert story.fold.cycle(NEXT).pledge_version == (2 if until else 0)


def test_a_pledge_needs_no_numeric_target():
    story = opened_year()
    accept(story, AT, CHAIR, p.PledgeDraftedV3(version=1, theme="Đoàn kết", text="Cam kết"))
    answer(story, UNITS)
    assert story.state.concluded


def test_a_pledge_that_never_came_into_force_does_not_continue() -> None:
    story = opened_year()
    accept(story, AT, CHAIR, drafted(2022))
    answer(story, UNITS[1:])
    assert goes_on(story, NEXT, NEW_YEAR) == []


def test_a_pledge_does_not_continue_in_a_year_without_members() -> None:
    story = agreed()
    for unit in UNITS:
        left(story, unit, date(2020, 12, 31))
    assert goes_on(story, NEXT, NEW_YEAR) == []


@pytest.mark.parametrize(("version", "then"), [(3, []), (4, [p.PledgeDiscontinued])])
def test_a_continued_pledge_follows_a_new_draft_of_its_first_year_from_version_4(version, then):
    story = agreed()
    goes_on(story, NEXT, NEW_YEAR)
    unopened = u.CycleEventWithdrawn(event="cycle-opened", reason="Mở nhầm")
    story.given(NEW_YEAR, MINISTRY, unopened, NEXT)
    story = at_version(story, 4)
    accept(story, NEW_YEAR, CHAIR, drafted(2022).model_copy(update={"version": 2}))
    assert goes_on(at_version(story, version), NEXT, NEW_YEAR) == then


def test_a_draft_is_prefilled_with_the_current_one_or_last_years_without_its_term() -> None:
    story = opened_year()
    shared = draft(1, target(BORDER, "LCA", "LSN"))
    accept(story, AT, CHAIR, upcast(shared).model_copy(update={"until": 2022}))
    left(story, "LSN", date(2020, 12, 31))
    goes_on(story, NEXT, NEW_YEAR)

    (current,) = offered(story, AT, CHAIR, p.PledgeDrafted)
    (following,) = offered(story, NEW_YEAR, CHAIR, p.PledgeDrafted, NEXT)

    assert (current.data.until, current.data.targets[0].of) == (2022, ("LCA", "LSN"))
    assert (following.data.until, following.data.targets[0].of) == (None, ("LCA",))
