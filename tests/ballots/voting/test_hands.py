"""A show of hands: recorded by who presides where the rulebook allows, and never over a member's own vote."""

import pytest

from services.ballots.domain import Cycle
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    CALL_ENDS,
    call,
    cast,
    judged_by,
    question,
)
from tests.ballots.remedies.stories import publish
from tests.ballots.voting.show_of_hands import AT, FIVE, NOMINEES, SLA, WHY, allowed, calling, hands
from tests.ballots.year_2020 import CHAIR, CYCLE, UNITS, accept, refusal
from tests.support.story import Story, local
from thidua.contracts import ballots as b
from thidua.deciding import Recorded
from thidua.deciding.offers import offers
from thidua.refusals import Code


def offered(story: Story[Cycle], source: str = CHAIR) -> list[b.HandsRecorded]:
    found = offers(story.judge, story.fold.view(), CYCLE, source, local(AT))
    return [one.data for one in found if isinstance(one.data, b.HandsRecorded)]


def test_hands_signed_votes_and_written_opinions_make_one_tally() -> None:
    story = calling(present=(*FIVE, "LSN"))
    accept(story, AT, cast("co-bo", "LSN"), "/units/LSN")
    accept(story, AT, conf.opinion("co-bo", "HGI", "LSN"), CHAIR)
    accept(story, AT, hands(yes={"LSN": FIVE[:3]}, no={"LSN": ("SLA",)}), CHAIR)
    story.due(at=CALL_ENDS)
    assert conf.tally(story, "co-bo").marks["LSN"] == b.Answers(yes=5, no=1, none=1)
    assert conf.proposed(story) == ("LSN",)


def test_who_is_there_and_takes_no_part_does_not_make_the_quorum() -> None:
    story = calling()
    accept(story, AT, hands(FIVE[:4]), CHAIR)
    story.due(at=CALL_ENDS)
    assert story.state.ballots["co-bo"].state == "voided"


def test_a_later_record_needs_a_reason_and_replaces_the_whole_earlier_one() -> None:
    story = calling()
    accept(story, AT, hands(UNITS), CHAIR)
    assert refusal(story, AT, hands(), CHAIR).code is Code.REASON_REQUIRED
    accept(story, AT, hands(yes={"LCA": FIVE}, reason=WHY), CHAIR)
    story.due(at=CALL_ENDS)
    decided = conf.outcome(story, "co-bo")
    assert (decided.participants, decided.votes["LCA"], decided.votes["LSN"]) == (5, 5, 0)


def test_the_hand_of_who_has_left_since_may_stand_in_a_later_record() -> None:
    story = calling()
    accept(story, AT, hands(UNITS), CHAIR)
    accept(story, AT, conf.attendance(FIVE), CHAIR)
    accept(story, AT, hands(UNITS, reason=WHY), CHAIR)


@pytest.mark.parametrize("repeat", ["first", "last"])
def test_a_member_puts_its_hand_right_and_no_record_overrides_that(repeat: str) -> None:
    story = calling(question("co-bo", repeat=repeat))
    accept(story, AT, hands(), CHAIR)
    accept(story, AT, b.VoteCorrected(ballot="co-bo", marks={"LSN": "no"}, reason=WHY), SLA)
    refused = refusal(story, AT, hands(reason=WHY), CHAIR)
    assert (refused.code, refused.facts) == (Code.ALREADY_COUNTED, {"unit": "SLA"})
    accept(story, AT, hands(FIVE[:4], reason=WHY), CHAIR)
    story.due(at=CALL_ENDS)
    assert conf.tally(story, "co-bo").marks["LSN"] == b.Answers(yes=4, no=1)


def test_who_corrects_its_hand_is_asked_about_every_nominee() -> None:
    story = calling()
    accept(story, AT, hands(), CHAIR)
    found = offers(story.judge, story.fold.view(), CYCLE, SLA, local(AT))
    [marks] = [one.data.marks for one in found if isinstance(one.data, b.VoteCorrected)]
    assert marks == {"LCA": "none", "LCH": "none", "LSN": "yes", "SLA": "none"}


def test_where_first_votes_count_hands_keep_the_ballot_open_until_its_time() -> None:
    story = calling(question("co-bo", repeat="first"), present=FIVE)
    accept(story, AT, hands(FIVE[:4]), CHAIR)
    accept(story, AT, cast("co-bo", "LSN"), SLA)
    assert story.state.ballots["co-bo"].state == "open"
    assert refusal(story, CALL_ENDS, hands(FIVE[:4], reason=WHY), CHAIR).code is Code.BALLOT_CLOSED


@pytest.mark.parametrize(
    ("wrong", "code", "named"),
    [
        (hands((*FIVE, "HGI")), Code.NOT_ON_ROLL, "HGI"),
        (hands((*FIVE, "SLA"), yes={}), Code.OVERLAP, "hands of SLA"),
        (hands(no={"LSN": ("DBN",)}), Code.OVERLAP, "hands of DBN"),
        (hands(no={"LCA": ("HGI",)}), Code.REFERENCE_UNKNOWN, "HGI"),
        (hands(yes={"HGI": ()}), Code.NOT_A_NOMINEE, "HGI"),
        (hands(yes={"SLA": FIVE}), Code.NOT_A_NOMINEE, "SLA"),
        (hands(yes=dict.fromkeys(NOMINEES, ("DBN",))), Code.TOO_MANY_CHOICES, "DBN"),
    ],
    ids=["absent", "twice", "for and against", "no voter", "no nominee", "for itself", "too many"],
)
def test_a_wrong_hand_is_refused_by_name(wrong: b.HandsRecorded, code: Code, named: str) -> None:
    refused = refusal(calling(present=FIVE, self_vote=False), AT, wrong, CHAIR)
    assert refused.code is code
    assert named in refused.facts.values()


@pytest.mark.parametrize(
    ("opening", "code"),
    [
        (call("bang-khen-bo", *NOMINEES), Code.STATE_FORBIDS),
        (call("co-bo", *NOMINEES, conference=None), Code.STATE_FORBIDS),
        (conf.ballot("co-bo", *NOMINEES), Code.MODE_WRONG),
    ],
    ids=["another question", "in writing", "on paper"],
)
def test_hands_count_in_no_other_ballot(opening: b.BallotOpened, code: Code) -> None:
    story = allowed()
    accept(story, AT, b.RankingApproved(conference=conf.CONFERENCE, ranking=1), CHAIR)
    accept(story, AT, opening, CHAIR)
    assert offered(story) == []
    assert refusal(story, AT, hands(ballot=opening.ballot), CHAIR).code is code


def test_who_takes_the_conference_over_is_offered_the_record_as_it_stands() -> None:
    story, deputy = calling(present=FIVE), "/units/LCA"
    accept(story, AT, cast("co-bo", "LSN"), SLA)
    assert refusal(story, AT, hands(FIVE[:3]), deputy).code is Code.ROLE_REQUIRED
    accept(story, AT, hands(FIVE[:3]), CHAIR)
    away = b.ConferenceTakenOver(conference=conf.CONFERENCE, chair_absent="Đi công tác")
    accept(story, AT, away, deputy)
    [again] = offered(story, deputy)
    assert (again.voters, again.yes["LSN"]) == (FIVE[:4], FIVE[:3])
    assert offered(story) == []


def test_no_hand_is_recorded_over_a_written_opinion() -> None:
    story = calling(present=FIVE)
    accept(story, AT, conf.opinion("co-bo", "HGI", "LCA"), "/units/HGI")
    assert refusal(story, AT, hands(("HGI",)), CHAIR).code is Code.ALREADY_COUNTED


def test_before_version_8_a_recorded_hand_keeps_a_roll_call_open_after_the_last_vote() -> None:
    story = judged_by(calling(question("co-bo", repeat="first"), present=FIVE), 7)
    accept(story, AT, hands(FIVE[:4]), CHAIR)
    assert publish(story, cast("co-bo", "LSN"), SLA) == Recorded()
