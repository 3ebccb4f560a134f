"""The agenda says, for each title or office, which ballots were held and what may follow."""

import pytest

from services.ballots.queries import YearEndState
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    befall,
    book,
    call,
    equal_in_rank,
    offered,
    organised,
    question,
    ready,
    set_quota,
)
from tests.ballots.remedies.stories import MORNING, vote
from tests.ballots.year_2020 import CHAIR, CYCLE, UNITS, accept
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import TieRule
from thidua.refusals import Code
from thidua_server.rules.opaque_state import OpaqueState

TWO_PASS = {"LCA": 7, "LCH": 6, "LSN": 4, "SLA": 4}


def item(story, about="co-bo"):
    state = YearEndState(OpaqueState(story.fold), CYCLE, story.events[-1].rx)
    return state.agenda_item(question(about))


def obstacles(story, about="co-bo"):
    candidates = item(story, about).next_vote.candidates
    return {one.unit: one.obstacle.code for one in candidates if one.obstacle}


def tied(*ties):
    rules = book(question("co-bo", form="agree", places=1, rounds=1))
    story = ready(rulebook=rules.model_copy(update={"ties": ties}))
    equal_in_rank(story, "HGI", "SLA")
    vote(story, "co-bo", {"HGI": 7, "SLA": 7})
    return story


def test_no_vote_follows_while_a_ballot_on_the_same_question_runs():
    story = ready()
    accept(story, MORNING, call("co-bo"), CHAIR)
    assert ([one.name for one in item(story).ballots], item(story).next_vote) == (["co-bo"], None)
    assert (item(story, "chair").ballots, item(story, "chair").next_vote.places) == ((), 1)
    accept(story, MORNING, call("chair", "LCA"), CHAIR)
    assert item(story, "chair").next_vote is None


@pytest.mark.parametrize(
    ("yes", "among", "places", "is_tie"),
    [
        (TWO_PASS, ["LSN", "SLA"], 1, False),
        ({"LCA": 6, "LCH": 5, "LSN": 5, "SLA": 5}, ["LCH", "LSN", "SLA"], 2, True),
    ],
)
def test_an_ordered_round_is_next_even_after_it_was_voided_once(yes, among, places, is_tie):
    story = ready()
    conf.voted_on_paper(story, MORNING, conf.ballot("co-bo", *yes), yes)
    accept(story, MORNING, call("co-bo", *among, ballot="vong-2", previous="co-bo"), CHAIR)
    accept(story, MORNING, b.BallotVoided(ballot="vong-2", reason="Nhầm tên"), CHAIR)
    further = item(story).next_vote
    assert [one.unit for one in further.candidates] == among
    assert (further.round, further.previous) == (2, "co-bo")
    assert (further.places, further.tie) == (places, is_tie)


def test_the_slip_of_a_further_round_has_its_nominees_and_follows_a_lowered_quota():
    story = ready()
    yes = {"LCA": 6, "LCH": 5, "LSN": 5, "SLA": 5}
    conf.voted_on_paper(story, MORNING, conf.ballot("co-bo", *yes), yes)
    accept(story, MORNING, b.QuotaSet(title="co-bo", quota=2, basis="Công văn số 5"))
    slip = YearEndState(OpaqueState(story.fold), CYCLE, story.events[-1].rx).slips()["co-bo"]
    assert (slip.nominees, slip.places, slip.round) == (("LCH", "LSN", "SLA"), 1, 2)
    accept(story, MORNING, call("co-bo", *slip.nominees, ballot="vong-2", previous="co-bo"), CHAIR)
    assert item(story).ballots[-1].places == slip.places


def test_a_first_round_replaces_a_further_one_whose_nominees_have_all_dropped_out():
    story = ready()
    conf.voted_on_paper(story, MORNING, conf.ballot("co-bo", *TWO_PASS), TWO_PASS)
    for unit in ("LSN", "SLA"):
        befall(story, unit, "suspended")
    assert (item(story).next_vote.round, item(story).next_vote.places) == (1, 1)


def test_a_title_without_places_is_listed_only_until_it_is_voted_on():
    story = ready()
    set_quota(story, 0)
    assert item(story).next_vote.places == 0
    set_quota(story, 1)
    vote(story, "co-bo", {"LCA": 7})
    assert item(story).next_vote is None


def test_a_filled_office_has_no_further_vote_and_does_not_affect_the_titles():
    story = ready()
    vote(story, "deputy", {"HGI": 7})
    assert (item(story, "deputy").sitting, item(story, "deputy").next_vote) == (("HGI",), None)
    assert item(story).next_vote.places == 3
    assert obstacles(story, "chair")["HGI"] is Code.OVERLAP


def test_a_sitting_deputy_is_no_candidate_for_the_second_seat():
    story = organised(ready(), deputies=2)
    vote(story, "deputy", {"HGI": 7})
    candidates = item(story, "deputy").next_vote.candidates
    assert {one.unit for one in candidates} == set(UNITS) - {"HGI"}


def test_a_tie_is_open_until_it_is_decided_and_only_if_somebody_may_decide_it():
    assert item(tied(TieRule(by="base"))).open_tie is None
    story = tied(TieRule(by="conference"))
    assert item(story).open_tie.name == "co-bo"
    accept(story, MORNING, offered(story, b.TieDecided)[0].data, CHAIR)
    assert item(story).open_tie is None


def test_each_candidate_for_a_title_has_its_obstacle_and_only_the_others_make_places():
    story = ready()
    vote(story, "bang-khen-bo", {"SLA": 7})
    vote(story, "co-bo", {"LCA": 0, "LCH": 0, "LSN": 0})
    befall(story, "CBG", "suspended")
    befall(story, "DBN", "dissolved")
    assert obstacles(story) == {
        **dict.fromkeys(("LCA", "LCH", "LSN"), Code.STATE_FORBIDS),
        "SLA": Code.EXCLUSIVE_TITLE,
        "DBN": Code.NOT_MEMBER,
        "CBG": Code.NOT_ELIGIBLE,
    }
    assert item(story).next_vote.places == 1
