"""The presiding unit closes a roll call once everybody present has answered and could check the record."""

import pytest

from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    CALL_ENDS,
    call,
    cast,
    offered,
)
from tests.ballots.voting.show_of_hands import AT, FIVE, NOMINEES, SLA, WHY, allowed, calling, hands
from tests.ballots.year_2020 import CHAIR, accept, refusal
from thidua.contracts import ballots as b
from thidua.contracts.base import Share
from thidua.refusals import Code

CLOSE = b.RollCallClosed(ballot="co-bo")
LATER = "2020-11-21 09:31"


def answered():
    story = calling(present=FIVE)
    accept(story, AT, hands(), CHAIR)
    return story


def test_closing_early_gives_the_result_of_the_deadline_and_ends_the_voting():
    early = answered()
    accept(early, LATER, CLOSE, CHAIR)
    timed = answered()
    timed.due(at=CALL_ENDS)
    assert conf.outcome(early, "co-bo") == conf.outcome(timed, "co-bo")
    assert conf.proposed(early) == ("LSN",)
    assert refusal(early, LATER, cast("co-bo", "LCA"), SLA).code is Code.BALLOT_CLOSED
    assert refusal(early, LATER, CLOSE, CHAIR).code is Code.BALLOT_CLOSED


@pytest.mark.parametrize(
    ("answer", "source"),
    [
        (hands(reason=WHY), CHAIR),
        (cast("co-bo", "LCA"), SLA),
        (b.VoteCorrected(ballot="co-bo", marks={}, reason=WHY), SLA),
        (conf.opinion("co-bo", "HGI", "LSN"), CHAIR),
    ],
    ids=["hands", "vote", "changed vote", "written opinion"],
)
def test_thirty_seconds_must_pass_after_the_last_answer(answer, source):
    story = answered()
    accept(story, LATER, answer, source)
    assert "30 seconds" in refusal(story, f"{LATER}:29", CLOSE, CHAIR).facts["needed"]
    accept(story, f"{LATER}:30", CLOSE, CHAIR)


def test_everybody_present_must_have_answered():
    story = calling(present=(*FIVE, "LSN"))
    accept(story, AT, hands(), CHAIR)
    assert refusal(story, LATER, CLOSE, CHAIR).facts["state"] == "LSN has not voted"


def test_a_remote_unit_must_have_signed_its_own_vote():
    story = answered()
    remote = conf.attendance(FIVE).model_copy(update={"present": FIVE[:4], "remote": ("SLA",)})
    accept(story, AT, remote, CHAIR)
    assert refusal(story, LATER, CLOSE, CHAIR).facts["state"].startswith("SLA attends remotely")
    accept(story, LATER, cast("co-bo", "LSN"), SLA)
    accept(story, f"{LATER}:30", CLOSE, CHAIR)


def test_a_roll_call_that_has_lost_its_quorum_is_not_closed():
    story = calling(present=FIVE)
    accept(story, AT, hands(FIVE[:4]), CHAIR)
    accept(story, AT, conf.attendance(FIVE[:4]), CHAIR)
    assert refusal(story, LATER, CLOSE, CHAIR).code is Code.NO_QUORUM


def test_only_the_presiding_unit_closes():
    story = answered()
    deputy = "/units/LCA"
    assert refusal(story, LATER, CLOSE, deputy).code is Code.ROLE_REQUIRED
    away = b.ConferenceTakenOver(conference=conf.CONFERENCE, chair_absent="Đi công tác")
    accept(story, LATER, away, deputy)
    assert refusal(story, LATER, CLOSE, CHAIR).code is Code.ROLE_REQUIRED
    accept(story, f"{LATER}:30", CLOSE, deputy)


@pytest.mark.parametrize(
    ("opening", "code"),
    [
        (call("co-bo", *NOMINEES, conference=None), Code.STATE_FORBIDS),
        (conf.ballot("co-bo", *NOMINEES), Code.MODE_WRONG),
    ],
    ids=["in writing", "on paper"],
)
def test_no_other_ballot_is_closed_early(opening, code):
    story = allowed()
    accept(story, AT, b.RankingApproved(conference=conf.CONFERENCE, ranking=1), CHAIR)
    accept(story, AT, opening, CHAIR)
    assert refusal(story, LATER, CLOSE, CHAIR).code is code


def test_the_closing_is_offered_once_it_is_allowed():
    story = answered()
    assert offered(story, b.RollCallClosed) == []
    story.given(LATER, SLA, b.NominationSubmitted(about="co-bo", nominee="LCA"))
    assert [offer.data for offer in offered(story, b.RollCallClosed)] == [CLOSE]


def test_a_roll_call_without_a_vote_is_not_closed_even_if_it_needs_no_quorum():
    story = calling(quorum=Share(num=0, den=1))
    accept(story, AT, conf.attendance(()), CHAIR)
    assert refusal(story, LATER, CLOSE, CHAIR).code is Code.NO_QUORUM
