"""Only the authority annuls a result, what rests on it is outdated, and the cluster cannot repeat a vote at will."""

from datetime import date

import pytest

from services.pledges.domain import JUDGE as PLEDGES
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from services.reporting.read_models.officers.seats import read_officers
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.units.domain import JUDGE as UNITS_JUDGE
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import CONFERENCE
from tests.ballots.remedies.awarded_flag import MINUTES, award_flag, one_flag
from tests.ballots.remedies.stories import (
    CYCLE,
    LATER,
    MORNING,
    REASON,
    answer,
    publish,
    rank_again,
    read_models,
    reopen_scoring,
    vote,
    withdraw,
)
from tests.ballots.secret_ballots.phieu_kin import is_open
from tests.ballots.voting import ties
from tests.ballots.year_2020 import CHAIR, MINISTRY, NEXT, accept
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.deciding.state import Folded

REFUSED = b.AwardRefused(unit="LCA", title="co-bo", reason="Không còn dẫn đầu")
AGREED = b.TitleAgreed(conference=CONFERENCE, ballot="thong-nhat", title="co-bo", units=("LCA",))


def opens(story, *nominees, about="co-bo"):
    return answer(publish(story.branch(), conf.call(about, *nominees, ballot="lai"), CHAIR))


def outdated(story):
    with read_models(story) as read:
        return {
            (item.kind, item.unit, item.cause) for item in outdated_results_and_papers(read, CYCLE)
        }


def test_only_the_authority_annuls_a_counted_ballot_and_its_proposals_lapse():
    story = one_flag()
    opening = vote(story, "co-bo", {"LCA": 7})
    assert answer(withdraw(story, opening, CHAIR)) == "ROLE_REQUIRED"
    assert answer(withdraw(story, opening)) == "recorded"
    assert answer(withdraw(story, opening)) == "ITEM_UNKNOWN"
    assert story.state.proposals == ()
    with read_models(story) as read:
        (ballot,) = list_ballots(read, CYCLE)
        assert (ballot.state, ballot.void_reason, ballot.passed) == ("void", REASON, [])
        assert ballot.annulled
        assert read_awards(read, CYCLE).rows == []
    assert opens(story, "LCA") == "recorded"


def test_annulling_a_running_ballot_voids_it():
    story = one_flag()
    accept(story, MORNING, conf.call("co-bo", "LCA"), CHAIR)
    (voided,) = withdraw(story, conf.call("co-bo", "LCA")).follows
    assert voided.data == b.BallotVoided(ballot="co-bo", reason=REASON)


def test_a_further_round_is_annulled_before_the_ballot_that_ordered_it():
    story = one_flag()
    first = vote(story, "co-bo", {"LCA": 7, "LSN": 7})
    second = vote(story, "co-bo", {"LCA": 4, "LSN": 3}, "co-2", previous="co-bo")
    assert answer(withdraw(story, first)) == "STATE_FORBIDS"
    assert [answer(withdraw(story, opening)) for opening in (second, first)] == ["recorded"] * 2


def test_an_annulled_election_vacates_next_years_office_for_every_judge():
    story = conf.ready()
    opening = vote(story, "chair", {"HGI": 7})
    recognised = b.OfficerRecognised(
        office="chair", unit="HGI", decision="QĐ 9", decided_on=date(2020, 11, 21)
    )
    story.given(MORNING, MINISTRY, recognised, NEXT)
    assert story.fold.cycle(NEXT).frame.chair.unit == "HGI"
    assert answer(withdraw(story, opening)) == "recorded"
    for judge in (story.judge, UNITS_JUDGE, PLEDGES):
        fold = Folded(judge)
        fold.apply_all(event for event in story.events if event.data.TYPE.encode() in fold.wanted)
        assert (fold.cycle(CYCLE).frame.chair.unit, fold.cycle(NEXT).frame.chair) == ("LCH", None)
    with read_models(story) as read:
        assert read_officers(read, NEXT).chair is None
    vote(story, "chair", {"LSN": 7}, "bau-lai")
    assert story.fold.cycle(NEXT).frame.chair.unit == "LSN"


def test_an_annulled_tie_decision_leaves_the_tie_open():
    story = ties.voted()
    assert answer(publish(story, ties.decision("SLA"), CHAIR)) == "recorded"
    assert answer(withdraw(story, ties.decision("SLA"), CHAIR)) == "ROLE_REQUIRED"
    assert answer(withdraw(story, ties.decision("SLA"))) == "recorded"
    assert answer(publish(story, ties.decision("HGI"), CHAIR)) == "recorded"
    assert story.state.proposed_unit_titles == {("HGI", "co-bo")}
    with read_models(story) as read:
        assert [row.unit for row in read_awards(read, CYCLE).rows] == ["HGI"]


def test_an_annulled_consent_is_repeated_under_another_name():
    story = one_flag()
    organisation = Organisation(by_consent=("co-bo",))
    story.given(
        MORNING,
        MINISTRY,
        u.ClusterOrganised(cluster="BGPB", year=2020, basis="QĐ 3", organisation=organisation),
    )
    assert answer(publish(story, AGREED, CHAIR)) == "recorded"
    assert answer(withdraw(story, AGREED, CHAIR)) == "ROLE_REQUIRED"
    assert answer(withdraw(story, AGREED)) == "recorded"
    assert outdated(story) == {("proposal", "LCA", "annulment")}
    assert answer(publish(story, AGREED, CHAIR)) == "ALREADY_DONE"
    assert answer(publish(story, AGREED.model_copy(update={"ballot": "lai"}), CHAIR)) == "recorded"
    assert outdated(story) == set()


def test_what_rests_on_an_annulled_ballot_is_outdated_until_it_is_done_again():
    story = one_flag()
    opening = vote(story, "co-bo", {"LCA": 7})
    award_flag(story)
    assert outdated(story) == set()
    withdraw(story, opening)
    assert ("LCA", "co-bo") in story.state.decisions.awards
    documents = {("minutes", None, "text"), ("cluster-report", None, "text")}
    assert outdated(story) == documents | {
        ("ballot", None, "annulment"),
        ("proposal", "LCA", "annulment"),
        ("award", "LCA", "annulment"),
    }
    other = story.branch()
    vote(other, "co-bo", {"LSN": 7}, "lai")
    assert outdated(other) == documents | {("award", "LCA", "annulment")}
    vote(story, "co-bo", {"LCA": 7}, "lai")
    assert outdated(story) == {("minutes", None, "text")}, "the submission reads as before"
    publish(story, MINUTES, CHAIR)
    assert outdated(story) == set()


def test_a_new_ranking_with_the_same_winners_outdates_only_its_approval():
    story = one_flag()
    vote(story, "co-bo", {"LCA": 7})
    award_flag(story)
    rank_again(story)
    assert outdated(story) == {("approval", None, "ranking")}


def test_after_a_failed_ballot_only_other_units_stand_until_the_facts_change():
    story = one_flag()
    vote(story, "co-bo", {"LCA": 1})
    assert (opens(story, "LCA"), opens(story, "LCA", "LSN"), opens(story, "LSN")) == (
        "STATE_FORBIDS",
        "STATE_FORBIDS",
        "recorded",
    )
    assert opens(conf.judged_by(story, 2), "LSN") == "ALREADY_DONE"
    rank_again(story)
    publish(story, b.ScoresAccepted(conference=CONFERENCE, ranking=2), CHAIR)
    assert opens(story, "LCA") == "recorded"


def test_a_refused_proposal_frees_its_place_and_its_unit():
    story = one_flag()
    vote(story, "co-bo", {"LCA": 7, "LSN": 6})
    assert (opens(story, "HGI"), opens(story, "LCA", about="bang-khen-bo")) == (
        "QUOTA_EXCEEDED",
        "EXCLUSIVE_TITLE",
    )
    publish(story, REFUSED)
    assert (opens(story, "LSN"), opens(story, "LCA")) == ("recorded", "ALREADY_DONE")
    assert [
        opens(conf.judged_by(story, version), "LCA", about="bang-khen-bo") for version in (2, 3)
    ] == ["EXCLUSIVE_TITLE", "recorded"]


def test_a_unit_whose_suspension_is_lifted_stands_for_a_free_place():
    story = conf.ready()
    reasoned = {"unit": "LSN", "reason": "Thanh tra", "basis": "CV 1"}
    story.given(MORNING, MINISTRY, u.UnitSuspended(**reasoned))
    vote(story, "co-bo", {"LCA": 7, "LCH": 7})
    assert opens(story, "LSN") == "NOT_ELIGIBLE"
    story.given(story.events[-1].rx, MINISTRY, u.SuspensionLifted(**reasoned))
    vote(story, "co-bo", {"LSN": 7}, "lai")
    assert (conf.outcome(story, "lai").places, conf.proposed(story)) == (1, ("LCA", "LCH", "LSN"))


@pytest.mark.parametrize(
    "data",
    [
        b.ScoresAccepted(conference=CONFERENCE, ranking=1),
        b.RankingApproved(ranking=1),
        b.ClusterReportSubmitted(ranking=1, document="0" * 64),
        conf.call("co-bo", "LCA"),
    ],
    ids=lambda data: data.word(),
)
def test_no_ranking_is_relied_on_while_scoring_is_reopened(data):
    story = conf.ready()
    reopen_scoring(story)
    assert publish(story, data, CHAIR).facts["state"] == "scoring reopened"
    rank_again(story)
    assert answer(publish(story, b.RankingApproved(ranking=2), CHAIR)) == "recorded"


def test_an_annulled_secret_ballot_takes_no_more_votes_and_is_never_decrypted():
    held = is_open()
    encrypted = held.vote("LCA", "LCA")
    assert answer(withdraw(held.story, held.opening())) == "recorded"
    assert answer(publish(held.story, encrypted, "/units/LCA")) == "BALLOT_CLOSED"
    assert held.story.due(at=LATER) == []
