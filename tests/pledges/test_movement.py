"""Good examples: reported by a unit, followed by the chair, taken over by others."""

from services.pledges.domain import JUDGE, Cycle
from tests.pledges.movement_events import DAY, HOMESTAY, LEARNED, NOTED
from tests.pledges.scenarios import CHAIR, accept, assert_refused, opened_year, withdrawal
from tests.support.story import Story, local
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.offers import offers
from thidua.refusals import Code


def reported() -> Story[Cycle]:
    story = opened_year()
    accept(story, DAY, "/units/LCA", HOMESTAY)
    return story


def test_a_unit_tells_its_example_anew_and_nobody_elses() -> None:
    story = reported()
    better = HOMESTAY.model_copy(update={"result": "Thu nhập tăng gấp đôi."})
    accept(story, "2020-10-01 09:00", "/units/LCA", better)
    assert story.state.examples["lca-1"].result == "Thu nhập tăng gấp đôi."
    taken = HOMESTAY.model_copy(update={"unit": "HGI"})
    assert_refused(story.when(DAY, "/units/HGI", taken), Code.OVERLAP)
    assert_refused(story.when(DAY, "/units/HGI", HOMESTAY), Code.ROLE_REQUIRED)


def test_the_chair_follows_an_example_and_a_member_does_not() -> None:
    story = reported()
    accept(story, DAY, CHAIR, NOTED)
    assert_refused(story.when(DAY, "/units/SLA", NOTED), Code.ROLE_REQUIRED)


def test_an_example_is_taken_over_from_another_unit_that_has_reported_it() -> None:
    assert_refused(opened_year().when(DAY, "/units/HGI", LEARNED), Code.REFERENCE_UNKNOWN)
    story = reported()
    accept(story, DAY, "/units/HGI", LEARNED)
    own = LEARNED.model_copy(update={"unit": "LCA"})
    assert_refused(story.when(DAY, "/units/LCA", own), Code.STATE_FORBIDS)


def test_a_unit_is_offered_a_new_example_its_own_to_mend_and_those_of_others_to_take_over() -> None:
    story = reported()

    def offered(source: str) -> list[tuple[str, str]]:
        found = offers(JUDGE, story.fold.view(), story.cycle, source, local(DAY))
        return [
            (one.data.word(), one.data.example)
            for one in found
            if isinstance(one.data, p.ExampleReported | p.ExampleAdopted | p.ExampleFollowed)
        ]

    assert offered("/units/LCA") == [
        ("example-reported", "lca-2"),
        ("example-reported", "lca-1"),
        ("example-followed", "lca-1"),
    ]
    assert ("example-adopted", "lca-1") in offered("/units/HGI")


def test_only_the_unit_that_reported_an_example_corrects_it() -> None:
    taken = HOMESTAY.model_copy(update={"unit": "HGI"})
    assert_refused(reported().when(DAY, "/units/HGI", taken, correction="Sai"), Code.ITEM_UNKNOWN)


def test_a_withdrawn_example_takes_its_own_follow_up_with_it_and_leaves_the_others() -> None:
    story, second = reported(), {"example": "lca-2"}
    accept(story, DAY, "/units/LCA", HOMESTAY.model_copy(update=second))
    accept(story, DAY, "/units/HGI", LEARNED.model_copy(update=second))
    for note in (NOTED, NOTED.model_copy(update=second)):
        accept(story, DAY, CHAIR, note)
    accept(story, DAY, "/units/LCA", withdrawal(HOMESTAY))
    assert story.state.followed == {("lca-2", "recommended")}


def test_an_adoption_is_not_withdrawn_once_scoring_is_closed() -> None:
    story = reported()
    accept(story, DAY, "/units/HGI", LEARNED)
    story.given(DAY, CHAIR, u.ScoringClosed())
    assert_refused(story.when(DAY, "/units/HGI", withdrawal(LEARNED)), Code.STATE_FORBIDS)
