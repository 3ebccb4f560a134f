"""The classes of a year: adopted before there are scores, reached by points, or given by decision with a reason."""

from decimal import Decimal
from typing import Final

import pytest

from services.units.domain import JUDGE, Cycle
from tests.support.story import Story, local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.classes import CLASSES, EARLY, FIRST, LAST, SECOND
from tests.units.scenarios import accept, assert_refused
from thidua.contracts import classes as c
from thidua.contracts import units as u
from thidua.deciding.offers import Offer, offers
from thidua.refusals import Code

LATE: Final = "2020-11-14 09:00"
CLASSED: Final = c.UnitClassed(
    unit="CBG", unit_class=SECOND.name_vi, reason="Hội nghị thống nhất xếp lại"
)


def ranked(adopted: c.ClassesAdopted = CLASSES) -> Story[Cycle]:
    """The year 2020 with its ranking; the classes were adopted in spring."""
    story = scenarios.initial_scenario()
    for event in scenarios.whole_year()[len(story.events) :]:
        if event.rx > local(EARLY) and story.state.classes is None:
            accept(story, EARLY, year.CHAIR, adopted)
        story.given(event.rx, event.source, event.data, event.subject)
    return story


def test_a_total_reaches_the_highest_class_whose_points_it_has() -> None:
    reached = [CLASSES.reached(Decimal(total)) for total in ("100", "98", "97.99", "97.5", "97.4")]
    assert reached == [FIRST.name_vi, FIRST.name_vi, SECOND.name_vi, SECOND.name_vi, None]


def test_what_takes_points_is_fixed_once_a_unit_has_scored_itself() -> None:
    easier = CLASSES.model_copy(
        update={"classes": (FIRST.model_copy(update={"least": Decimal(90)}), LAST)}
    )
    more = CLASSES.model_copy(
        update={"classes": (*CLASSES.classes, c.UnitClass(name_vi="Không xếp loại"))}
    )
    story = ranked()
    assert_refused(story.when(LATE, year.CHAIR, easier), Code.STATE_FORBIDS)
    accept(story, LATE, year.CHAIR, more)
    earlier = scenarios.under_version(scenarios.scored(), 2)
    assert_refused(earlier.when(LATE, year.CHAIR, CLASSES), Code.STATE_FORBIDS)
    accept(scenarios.scored(), LATE, year.CHAIR, CLASSES)


@pytest.mark.parametrize(
    "classes",
    [(FIRST, FIRST), (SECOND, FIRST), (FIRST, FIRST.model_copy(update={"name_vi": "Khá"}))],
    ids=["twice", "rising", "equal"],
)
def test_classes_have_names_of_their_own_and_take_fewer_points_one_after_the_other(
    classes: tuple[c.UnitClass, ...],
) -> None:
    wrong = CLASSES.model_copy(update={"classes": classes})
    assert_refused(scenarios.ruled().when(EARLY, year.CHAIR, wrong), Code.RULEBOOK_INVALID)


def test_a_unit_is_put_into_a_class_of_the_year_by_an_officer_of_another_unit() -> None:
    story = ranked()
    unknown = CLASSED.model_copy(update={"unit_class": "Xuất sắc"})
    assert_refused(story.when(LATE, year.CHAIR, unknown), Code.REFERENCE_UNKNOWN)
    own = CLASSED.model_copy(update={"unit": "LCH"})
    assert_refused(story.when(LATE, year.CHAIR, own), Code.SELF_SCORING)
    assert_refused(story.when(LATE, "/units/SLA", CLASSED), Code.ROLE_REQUIRED)
    accept(story, LATE, year.CHAIR, CLASSED)
    assert_refused(story.when(LATE, year.DEPUTY, CLASSED), Code.ALREADY_DONE)


def test_a_class_is_corrected_until_the_year_is_closed() -> None:
    story = ranked()
    accept(story, LATE, year.CHAIR, CLASSED)
    accept(story, LATE, year.DEPUTY, CLASSED.model_copy(update={"unit_class": FIRST.name_vi}))
    accept(story, "2021-02-01 09:00", year.MINISTRY, u.CycleClosed())
    assert_refused(story.when("2021-02-02 09:00", year.CHAIR, CLASSED), Code.CYCLE_CLOSED)


def test_a_class_in_which_a_unit_stands_is_not_dropped() -> None:
    by_decision = CLASSES.model_copy(update={"classes": (LAST, c.UnitClass(name_vi="Khá"))})
    story = scenarios.ruled()
    accept(story, EARLY, year.CHAIR, by_decision)
    accept(story, EARLY, year.CHAIR, CLASSED.model_copy(update={"unit_class": "Khá"}))
    without = by_decision.model_copy(update={"classes": (LAST,)})
    assert_refused(story.when(EARLY, year.CHAIR, without), Code.RULEBOOK_INVALID)


def test_where_the_authority_decides_no_officer_does_and_the_other_way_round() -> None:
    story = ranked()
    assert_refused(story.when(LATE, year.MINISTRY, CLASSED), Code.ROLE_REQUIRED)
    story = ranked(CLASSES.model_copy(update={"decided_by": "authority"}))
    assert_refused(story.when(LATE, year.CHAIR, CLASSED), Code.ROLE_REQUIRED)
    assert_refused(story.when(LATE, year.CHAIR, CLASSES), Code.ROLE_REQUIRED)
    accept(story, LATE, year.MINISTRY, CLASSED)


def test_the_chair_owes_a_class_to_whom_points_give_none_and_the_deputy_owes_the_chairs() -> None:
    none = CLASSES.model_copy(update={"classes": (FIRST.model_copy(update={"least": None}), LAST)})

    def owed(story: Story[Cycle], source: str) -> set[str]:
        found: tuple[Offer, ...] = offers(
            JUDGE, story.fold.view(), story.cycle, source, local(LATE)
        )
        return {
            one.data.unit
            for one in found
            if one.is_required and isinstance(one.data, c.UnitClassed)
        }

    story = ranked(none)
    assert owed(story, year.CHAIR) == {*year.UNITS} - {"LCH"}
    assert owed(story, year.DEPUTY) == {"LCH"}
    accept(story, LATE, year.CHAIR, CLASSED.model_copy(update={"unit_class": LAST.name_vi}))
    assert owed(story, year.CHAIR) == {*year.UNITS} - {"LCH", "CBG"}
