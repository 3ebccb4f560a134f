"""Which ballots an officer is offered, with which nominees, and which of them are tasks."""

from datetime import timedelta

import pytest

from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.conference_2020 import (
    agreement,
    befall,
    call,
    judged_by,
    offered,
    organised,
    ready,
)
from tests.ballots.remedies.stories import MORNING, vote
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from thidua.contracts import ballots as b

ALL = set(UNITS)
OFF_THE_BOARD = ALL - {member.unit for member in conf.BOARD}


def openings(story):
    return {offer.data.about: offer for offer in offered(story, b.BallotOpened)}


def nominees(story):
    return {about: set(offer.data.nominees) for about, offer in openings(story).items()}


def tasks(story):
    return {about for about, offer in openings(story).items() if offer.is_required}


def nominate(story, about, unit, for_year=None):
    nomination = b.NominationSubmitted(about=about, nominee=unit, for_year=for_year)
    accept(story, MORNING, nomination, CHAIR)


def outside_a_conference():
    story = conf.ranked()
    accept(story, MORNING, b.RankingApproved(ranking=1), CHAIR)
    return story


def test_without_nominations_everybody_stands_and_only_the_titles_are_tasks():
    story = ready()
    titles = {"co-bo": ALL, "bang-khen-bo": ALL}
    assert nominees(story) == {**titles, "chair": OFF_THE_BOARD, "deputy": OFF_THE_BOARD}
    assert tasks(story) == titles.keys()


def test_a_nomination_narrows_its_own_ballot_and_makes_an_election_a_task():
    story = ready()
    nominate(story, "co-bo", "LSN")
    nominate(story, "chair", "LCA", 2021)
    assert nominees(story) == {
        "co-bo": {"LSN"},
        "bang-khen-bo": ALL,
        "chair": {"LCA"},
        "deputy": OFF_THE_BOARD,
    }
    assert tasks(story) == {"co-bo", "bang-khen-bo", "chair"}


def test_outside_a_conference_no_first_round_is_a_task():
    story = outside_a_conference()
    nominate(story, "chair", "LCA", 2021)
    assert (len(openings(story)), tasks(story)) == (4, set())


@pytest.mark.parametrize(
    ("given", "duration"),
    [(ready, timedelta(minutes=5)), (outside_a_conference, timedelta(days=1))],
)
def test_a_roll_call_is_short_at_a_conference_and_its_nominees_can_be_changed(given, duration):
    story = given()
    offer = openings(story)["co-bo"]
    assert offer.data.closes == story.events[-1].rx + duration
    assert "nominees" in offer.asked


def test_a_further_round_is_a_task_with_fixed_nominees_even_after_it_was_voided():
    story = outside_a_conference()
    vote(story, "chair", {"LSN": 3, "HGI": 3}, conference=None)
    accept(story, MORNING, openings(story)["chair"].data, CHAIR)
    (void,) = offered(story, b.BallotVoided)
    accept(story, MORNING, void.data, CHAIR)
    further = openings(story)["chair"]
    assert (further.data.previous, further.is_required) == ("chair", True)
    assert "nominees" not in further.asked


def test_a_title_is_a_task_until_a_ballot_on_it_has_an_outcome():
    story = ready()
    vote(story, "co-bo", {"LCA": 0})
    accept(story, MORNING, call("bang-khen-bo"), CHAIR)
    accept(story, MORNING, b.BallotVoided(ballot="bang-khen-bo", reason="Nhầm tên"), CHAIR)
    assert nominees(story)["co-bo"] == ALL - {"LCA"}
    assert tasks(story) == {"bang-khen-bo"}


@pytest.mark.parametrize(
    ("version", "standing", "is_task"), [(2, ALL, True), (3, ALL - {"LCA"}, False)]
)
def test_from_version_3_a_consent_settles_its_units_and_the_task(version, standing, is_task):
    story = judged_by(organised(ready(), by_consent=("co-bo",)), version)
    accept(story, MORNING, agreement("LCA"), CHAIR)
    assert nominees(story)["co-bo"] == standing
    assert ("co-bo" in tasks(story), "bang-khen-bo" in tasks(story)) == (is_task, True)


@pytest.mark.parametrize("fate", ["suspended", "dissolved"])
def test_a_unit_that_cannot_win_a_title_is_not_offered_for_it(fate):
    story = ready()
    befall(story, "HGI", fate)
    assert nominees(story)["co-bo"] == ALL - {"HGI"}


def test_each_unit_is_offered_once_and_not_for_a_title_that_its_proposal_excludes():
    story = ready()
    vote(story, "bang-khen-bo", {"SLA": 7})
    assert sorted(openings(story)["co-bo"].data.nominees) == sorted(ALL - {"SLA"})


def test_a_proposed_unit_is_offered_for_a_title_that_can_be_combined():
    story, regulation = ready(), year.regulation()
    titles = tuple(title.model_copy(update={"excludes": ()}) for title in regulation.titles)
    story.given(MORNING, MINISTRY, regulation.model_copy(update={"titles": titles}))
    vote(story, "bang-khen-bo", {"SLA": 7})
    assert nominees(story)["co-bo"] == ALL


def test_the_elected_chair_is_not_offered_as_deputy():
    story = ready()
    vote(story, "chair", {"LCA": 7})
    assert "chair" not in nominees(story)
    assert nominees(story)["deputy"] == OFF_THE_BOARD - {"LCA"}


def test_no_election_is_offered_if_every_unit_is_on_the_counting_board():
    story = ready()
    board = (b.BoardMember(member=unit.lower(), unit=unit, head=unit == "DBN") for unit in UNITS)
    story.given(MORNING, CHAIR, conf.elected_board(*board))
    assert openings(story).keys() == {"co-bo", "bang-khen-bo"}


def test_a_title_that_the_regulation_lacks_is_not_offered_and_does_not_affect_the_other():
    story, regulation = ready(), year.regulation()
    story.given(MORNING, MINISTRY, regulation.model_copy(update={"titles": regulation.titles[:1]}))
    story.due()
    assert nominees(story) == {"co-bo": ALL, "chair": OFF_THE_BOARD, "deputy": OFF_THE_BOARD}
