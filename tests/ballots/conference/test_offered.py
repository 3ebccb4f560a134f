"""What is offered to whoever presides fits those who are there."""

from tests.ballots.conference_2020 import attended
from tests.ballots.year_2020 import CHAIR, UNITS
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.deciding.offers import offers


def test_a_counting_board_is_offered_of_units_that_are_there_without_who_presides() -> None:
    away = set(UNITS[:2]) - {"LCH"}
    there = {unit for unit in UNITS if unit not in away}
    story = attended(sorted(there))
    found = offers(story.judge, story.fold.view(), story.cycle, CHAIR, local("2020-11-21 08:10"))
    [board] = [one.data for one in found if isinstance(one.data, b.CountingBoardElected)]
    assert {member.unit for member in board.members} <= there - {"LCH"}
