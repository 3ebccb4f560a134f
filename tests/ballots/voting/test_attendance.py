"""Changing who attends or presides during a roll call takes no right or protection from a unit."""

from collections import Counter
from random import Random
from typing import get_args

import pytest

from services.ballots.domain import JUDGE
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    CALL_ENDS,
    attendance,
    cast,
    question,
)
from tests.ballots.voting.show_of_hands import AT, FIVE, SLA, WHY, calling, hands
from tests.ballots.voting.unruly_hall import BALLOT, NOMINEE, WAIT, UnrulyHall
from tests.ballots.year_2020 import CHAIR, CYCLE, UNITS, accept, refusal
from tests.support.seeds import seeds
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Question
from thidua.deciding import Recorded
from thidua.refusals import Code

CLOSE = b.RollCallClosed(ballot="co-bo")
LATER = "2020-11-21 09:31"
FIRST_COUNTS = question("co-bo", repeat="first")


def five_of_seven_voted(*questions):
    story = calling(*questions)
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(FIVE, ("LSN",)))
    return story


@pytest.mark.parametrize(
    ("change", "correction"),
    [(attendance(FIVE), None), (attendance(FIVE), WHY), (attendance(()), None)],
    ids=["recorded", "corrected", "emptied"],
)
def test_a_unit_that_is_struck_off_has_thirty_seconds_to_vote(change, correction):
    story = five_of_seven_voted()
    assert story.when(LATER, CHAIR, change, correction=correction) == Recorded()
    assert "just changed" in refusal(story, f"{LATER}:29", CLOSE, CHAIR).facts["state"]
    accept(story.branch(), f"{LATER}:29", cast("co-bo", "LCA"), "/units/HGI")
    accept(story, f"{LATER}:30", CLOSE, CHAIR)


def test_before_version_8_only_the_latest_list_counted():
    story = five_of_seven_voted()
    accept(story, LATER, attendance(FIVE), CHAIR)

    def judged(source, data):
        event = story.event(LATER, source, data)
        return JUDGE.judge(event, story.fold.view(version=7), event.rx)

    assert judged("/units/HGI", cast("co-bo", "LCA")).code is Code.NOT_ON_ROLL
    [tally] = [one.data for one in judged(CHAIR, CLOSE).follows if "tally" in one.data.TYPE]
    assert tally.issued == 5


def test_the_base_present_counts_a_unit_that_left_without_voting():
    story = five_of_seven_voted(question("co-bo", base="present"))
    accept(story, LATER, attendance(FIVE), CHAIR)
    story.due(at=CALL_ENDS)
    assert (conf.outcome(story, "co-bo").base, conf.tally(story, "co-bo").issued) == (7, 7)
    assert not story.told(b.ResultRechecked)


def test_a_unit_that_came_only_after_the_closing_is_not_counted():
    story = calling(question("co-bo", base="present"), present=FIVE)
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(FIVE, ("LSN",)))
    accept(story, CALL_ENDS, attendance(UNITS), CHAIR)
    story.due()
    assert conf.outcome(story, "co-bo").base == 5
    assert not story.told(b.ResultRechecked)


def test_an_automatic_closing_that_was_held_back_happens_when_the_wait_ends():
    story = five_of_seven_voted(FIRST_COUNTS)
    accept(story, LATER, attendance((*FIVE, "HGI")), CHAIR)
    accept(story, f"{LATER}:10", cast("co-bo", "LCA"), "/units/HGI")
    assert JUDGE.next_deadline(story.fold.view(), CYCLE) == local(f"{LATER}:30")
    assert story.due(at=f"{LATER}:29") == []
    assert story.due(at=f"{LATER}:30")[0] == b.BallotClosed(ballot="co-bo", reason="all-voted")


def test_striking_everybody_off_does_not_void_a_roll_call():
    story = calling(FIRST_COUNTS)
    accept(story, AT, attendance(()), CHAIR)
    accept(story, LATER, cast("co-bo", "LCA"), SLA)
    assert story.state.ballots["co-bo"].state == "open"


@pytest.mark.parametrize("entered", [hands(("SLA",)), conf.opinion("co-bo", "SLA", "LSN")])
def test_what_another_entered_for_a_unit_that_was_remote_never_suffices(entered):
    story = calling(FIRST_COUNTS)
    others = tuple(unit for unit in UNITS if unit != "SLA")
    accept(story, AT, attendance(others, remote=("SLA",)), CHAIR)
    is_hand = isinstance(entered, b.HandsRecorded)
    accept(story, AT, attendance(UNITS if is_hand else others), CHAIR)
    accept(story, AT, entered, CHAIR)
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(others, ("LSN",)))
    assert "SLA" in refusal(story, LATER, CLOSE, CHAIR).facts["state"]
    accept(story, LATER, cast("co-bo", "LCA"), SLA)
    assert conf.tally(story, "co-bo").marks["LSN"].yes == 6


def test_a_new_hand_needs_a_unit_that_attends_now():
    story = calling()
    accept(story, AT, attendance(unit for unit in UNITS if unit != "SLA"), CHAIR)
    assert refusal(story, AT, hands(), CHAIR).code is Code.NOT_ON_ROLL


def play(hall, seen):
    """Play until the roll call ends, and check each step."""
    for _ in range(40):
        hall.let_time_pass()
        if hall.ballot.state != "open":
            return
        is_waiting = hall.changed_at is not None and hall.now < hall.changed_at + WAIT
        is_complete = hall.attending <= hall.given_as("own") and len(hall.answers) >= 5
        if hall.repeat == "first" and not hall.given_as("hand", "relayed") & hall.attended:
            assert is_waiting or not is_complete, "an automatic closing is overdue"
        own, answered, by_hand = hall.given_as("own"), set(hall.answers), hall.given_as("hand")
        if hall.random.random() < 0.4:
            unit, data, is_recorded = hall.vote()
            is_allowed = hall.repeat == "last" or unit not in own
            if isinstance(data, b.VoteCorrected):
                is_allowed = unit in answered
            assert is_recorded == (unit in hall.attended and is_allowed), (unit, data)
            seen["vote after leaving"] += is_recorded and unit not in hall.attending
            seen["entry replaced"] += is_recorded and unit in answered - own
        elif isinstance(hall.interfere(), b.HandsRecorded):
            assert hall.given_as("hand") - by_hand <= hall.attending
        if hall.ballot.state != "open":
            return


@pytest.mark.search
@pytest.mark.parametrize("repeat", get_args(Question.model_fields["repeat"].annotation))
@pytest.mark.parametrize("base", get_args(Question.model_fields["base"].annotation))
def test_no_sequence_of_the_officers_events_takes_a_right_from_a_unit(repeat, base):
    seen = Counter()
    for seed in seeds(30):
        hall = UnrulyHall(Random(f"{seed} {base}"), repeat, base)
        play(hall, seen)
        is_early = hall.ballot.state != "open"
        hall.story.due(at=CALL_ENDS)
        if not any(one.ballot == BALLOT for one in hall.story.told(b.TallyPublished)):
            assert len(hall.answers) < 5, "a ballot with a quorum was voided"
            continue
        if is_early:
            seen["closed early"] += 1
            assert hall.changed_at is None or hall.ballot.closed_at >= hall.changed_at + WAIT
            assert hall.attending <= hall.given_as("own", "hand")
            assert not hall.were_remote & hall.given_as("hand", "relayed")
        marks = Counter(mark for mark, _ in hall.answers.values())
        tally = conf.tally(hall.story, BALLOT)
        assert tally.marks[NOMINEE] == b.Answers(yes=marks["yes"], no=marks["no"])
        assert tally.issued == len(hall.attended | hall.answers.keys())
        if base == "present" and hall.ballot.outcome is not None:
            assert hall.ballot.outcome.base == tally.issued
    assert all(seen[case] for case in ("closed early", "vote after leaving", "entry replaced")), (
        seen
    )


@pytest.mark.parametrize(
    ("changed_at", "reason"),
    [("10:59:29", "all-voted"), ("10:59:30", "deadline"), ("10:59:31", "deadline")],
)
def test_the_wait_after_a_change_never_outlasts_the_closing_time(changed_at, reason):
    story = five_of_seven_voted(FIRST_COUNTS)
    accept(story, f"2020-11-21 {changed_at}", attendance(FIVE), CHAIR)
    story.due(at=CALL_ENDS)
    assert [closed.reason for closed in story.told(b.BallotClosed)] == [reason]


@pytest.mark.parametrize(("at", "closes"), [("09:30:29", False), ("09:30:30", True)])
def test_the_own_opinion_of_a_unit_that_left_closes_a_roll_call_once_the_wait_is_over(at, closes):
    story = calling(FIRST_COUNTS)
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(FIVE[:4], ("LSN",)))
    accept(story, AT, attendance(FIVE[:4]), CHAIR)
    judgement = story.when(f"2020-11-21 {at}", SLA, conf.opinion("co-bo", "SLA", "LSN"))
    assert bool(judgement.follows) is closes
