"""A corrected scoring table cannot give the number of a scored criterion to another."""

from tests.units.scenarios import assert_refused
from tests.units.scoring.years import AT, CHAIR, LINES, WHY, checked, correct, rulebook, ruled
from thidua.refusals import Code

FIRST, SECOND, *REST = LINES


def named(line, name):
    return line.model_copy(update={"name_vi": name})


NAMED = (named(FIRST, "Nhiệm vụ"), named(SECOND, "Báo cáo"), *REST)
SWAPPED = (named(FIRST, "Báo cáo"), named(SECOND, "Nhiệm vụ"), *REST)


def with_names(story):
    correct(story, CHAIR, rulebook(NAMED))
    return story


def test_a_scored_number_cannot_pass_to_another_criterion():
    story = with_names(checked(13))
    assert_refused(story.when(AT, CHAIR, rulebook(SWAPPED), correction=WHY), Code.RULEBOOK_INVALID)


def test_scored_criteria_can_change_places_with_their_numbers():
    correct(with_names(checked(13)), CHAIR, rulebook(NAMED[::-1]))


def test_criteria_can_be_renumbered_until_they_are_scored():
    correct(with_names(ruled()), CHAIR, rulebook(SWAPPED))


def test_judge_12_lets_a_scored_number_pass_to_another_criterion():
    correct(with_names(checked(12)), CHAIR, rulebook(SWAPPED))
