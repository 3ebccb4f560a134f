"""What votes and ranking leave equal: nobody passes by its code, and the conference's decision is recorded."""

from datetime import date
from typing import Final

import pytest

from services.ballots.domain import Cycle
from services.ballots.domain.conference.meeting import find_proposals_that_skip_ranking_order
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    CONFERENCE,
    agreement,
    befall,
    book,
    call,
    equal_in_rank,
    judged_by,
    offered,
    organised,
    outcome,
    proposed,
    question,
    recorded_data,
    set_quota,
)
from tests.ballots.remedies.stories import publish, reopen_scoring, vote, withdraw, withdrawal
from tests.ballots.voting.ties import TIES, decision, voted
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept, code_of, refusal
from tests.support.story import Story, local
from tests.units.year_2020 import DEPUTY
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import TieRule, TieRuleV2
from thidua.refusals import Code

AT: Final = "2020-11-21 10:00"


def test_two_nominees_of_equal_votes_and_rank_for_one_place_are_left_to_the_conference() -> None:
    story = voted()
    decided = outcome(story, "co-bo")
    assert (decided.reached, decided.passed) == (("HGI", "SLA"), ())
    assert (decided.tie_by, decided.next) == (None, "empty")
    assert proposed(story) == ()
    (left,) = recorded_data(story, b.TieLeftOpen)
    assert left == b.TieLeftOpen(
        ballot="co-bo", among=("HGI", "SLA"), places=1, left_to="conference"
    )


def test_the_first_judge_version_goes_on_to_take_the_first_by_code() -> None:
    story = voted(version=1)
    decided = outcome(story, "co-bo")
    assert (decided.passed, decided.tie_by, decided.next) == (("HGI",), "ranking", "done")
    assert recorded_data(story, b.TieLeftOpen) == []


def test_whom_the_conference_chooses_is_proposed() -> None:
    story = voted()
    accept(story, AT, decision("SLA"), CHAIR)
    (proposal,) = recorded_data(story, b.ProposalRecorded)
    assert proposal == b.ProposalRecorded(
        title="co-bo", unit="SLA", order=1, ballot="co-bo", votes=7, against_ranking=False
    )
    again = refusal(story, AT, decision("HGI"), CHAIR)
    assert again.code is Code.ALREADY_DONE


def test_the_ranking_settles_what_it_can_and_leaves_only_equals_open() -> None:
    story = voted("co-bo", "CBG", "HGI", "SLA", "LCA", ranked_equal=("HGI", "SLA"))
    assert outcome(story, "co-bo").passed == ("LCA",)
    assert outcome(story, "co-bo").tie_by == "ranking"

    story = voted("co-bo", "CBG", "HGI", "SLA")
    assert outcome(story, "co-bo").passed == ()
    assert outcome(story, "co-bo").tie_by == "ranking"
    assert recorded_data(story, b.TieLeftOpen)[0].among == ("HGI", "SLA")


def test_an_office_stays_free_until_the_conference_has_decided_and_is_filled_once() -> None:
    story = voted("chair", "HGI", "LSN", ranked_equal=("HGI", "LSN"))
    assert recorded_data(story, b.ChairElected) == []
    accept(story, AT, decision("LSN", ballot="chair"), CHAIR)
    (elected,) = recorded_data(story, b.ChairElected)
    assert (elected.unit, elected.for_year, elected.votes) == ("LSN", 2021, 7)


def test_a_new_election_takes_the_place_of_an_undecided_tie() -> None:
    story = voted("chair", "HGI", "LSN", ranked_equal=("HGI", "LSN"))
    anew = call("chair", "HGI", "LSN", ballot="chair-2")
    accept(story, AT, anew, CHAIR)
    assert refusal(story, AT, decision("LSN", ballot="chair"), CHAIR).code is Code.ALREADY_DONE


def test_chair_and_deputy_decide_between_others_and_never_about_themselves() -> None:
    by_officers = decision("SLA", conference=None)
    accept(voted(), AT, by_officers, DEPUTY)
    own = voted("co-bo", "LCA", "SLA", ranked_equal=("LCA", "SLA"))
    assert refusal(own, AT, by_officers, CHAIR).code is Code.STATE_FORBIDS
    accept(own, AT, decision("SLA"), CHAIR)


def test_lots_are_drawn_at_a_conference_and_by_nobody_alone() -> None:
    story = voted(ties=(TieRuleV2(by="base"), TieRuleV2(by="lots")))
    assert recorded_data(story, b.TieLeftOpen)[0].left_to == "lots"
    alone = refusal(story, AT, decision("SLA", conference=None), DEPUTY)
    assert alone.facts["state"] == "lots are drawn at a conference"
    accept(story, AT, decision("SLA", reason="Bốc thăm trước hội nghị"), CHAIR)


def test_where_the_rulebook_names_nobody_who_decides_the_place_stays_empty() -> None:
    story = voted(ties=(TieRule(by="base"),))
    assert recorded_data(story, b.TieLeftOpen)[0].left_to is None
    assert refusal(story, AT, decision("SLA"), CHAIR).code is Code.STATE_FORBIDS


def test_where_the_rulebook_leaves_tied_places_empty_nothing_is_open() -> None:
    story = voted(tie="empty")
    assert (outcome(story, "co-bo").next, recorded_data(story, b.TieLeftOpen)) == ("empty", [])
    assert refusal(story, AT, decision("SLA"), CHAIR).code is Code.REFERENCE_UNKNOWN


@pytest.mark.parametrize(
    ("given", "by", "code"),
    [
        (decision("LCA"), CHAIR, Code.NOT_A_NOMINEE),
        (decision("HGI", "HGI"), CHAIR, Code.OVERLAP),
        (decision("HGI", "SLA"), CHAIR, Code.TOO_MANY_CHOICES),
        (decision("HGI", conference="khac"), CHAIR, Code.REFERENCE_UNKNOWN),
        (decision("HGI"), DEPUTY, Code.ROLE_REQUIRED),
        (decision("HGI"), "/units/SLA", Code.ROLE_REQUIRED),
        (decision("HGI", ballot="khac"), CHAIR, Code.REFERENCE_UNKNOWN),
    ],
    ids=["not-tied", "twice", "too-many", "no-conference", "not-presiding", "member", "no-tie"],
)
def test_a_decision_names_equal_units_within_the_places_and_comes_from_who_decides(
    given: b.TieDecided, by: str, code: Code
) -> None:
    assert refusal(voted(), AT, given, by).code is code


def test_a_conference_that_is_over_decides_nothing_but_a_later_one_does() -> None:
    story = voted()
    accept(story, AT, b.ConferenceClosed(conference=CONFERENCE), CHAIR)
    assert refusal(story, AT, decision("SLA"), CHAIR).code is Code.STATE_FORBIDS
    starts = local("2020-11-28 08:00")
    later = b.ConferenceConvened(conference="bo-sung", starts=starts, place="Lai Châu")
    accept(story, "2020-11-23 08:00", later, CHAIR)
    accept(story, "2020-11-28 08:00", b.ConferenceOpened(conference="bo-sung"), CHAIR)
    present = b.AttendanceRecorded(conference="bo-sung", present=UNITS)
    accept(story, "2020-11-28 08:05", present, CHAIR)
    accept(story, "2020-11-28 08:10", decision("SLA", conference="bo-sung"), CHAIR)
    assert proposed(story) == ("SLA",)


def test_units_of_an_open_tie_are_still_in_the_running_and_nobody_has_passed_them_over() -> None:
    story = voted()
    excluded = call("bang-khen-bo", "SLA")
    assert refusal(story, AT, excluded, CHAIR).code is Code.EXCLUSIVE_TITLE
    assert find_proposals_that_skip_ranking_order(story.state) == frozenset()
    accept(story, AT, decision("HGI"), CHAIR)
    accept(story, AT, excluded, CHAIR)


def test_units_that_pass_with_equal_votes_and_rank_share_their_place_in_the_order() -> None:
    asked = question("co-bo", form="agree", places=3, rounds=1)
    story = conf.ready(rulebook=book(asked))
    equal_in_rank(story, "HGI", "SLA")
    accept(story, "2020-11-21 08:40", call("co-bo", "HGI", "SLA", "CBG"), CHAIR)
    conf.all_cast(story, "2020-11-21 09:00", "co-bo", dict.fromkeys(UNITS, ("HGI", "SLA", "CBG")))
    story.due(at=conf.CALL_ENDS)
    orders = {one.unit: one.order for one in recorded_data(story, b.ProposalRecorded)}
    assert orders == {"HGI": 1, "SLA": 1, "CBG": 3}


def test_a_former_chair_that_presided_decides_nothing_without_a_conference() -> None:
    story = voted()
    accept(story, AT, withdrawal(story.told(b.OfficerCarriedOver)[0]))
    by_post = call("chair", "LSN", conference=None, closes=local("2020-12-01 08:00"))
    for data in (decision("SLA", conference=None), by_post):
        assert refusal(story, AT, data, CHAIR).code is Code.ROLE_REQUIRED
        accept(story, AT, data, DEPUTY)


def tied_election() -> Story[Cycle]:
    return voted("chair", "HGI", "LSN", ranked_equal=("HGI", "LSN"))


def test_version_2_is_the_first_to_leave_a_tie_open() -> None:
    assert voted(version=2).state.ballots["co-bo"].tied_nominees == ("HGI", "SLA")


@pytest.mark.parametrize(("version", "orders"), [(1, [1, 2]), (2, [1, 1])])
def test_version_2_is_the_first_to_give_equal_winners_one_place(version, orders) -> None:
    story = judged_by(conf.ready(), version)
    equal_in_rank(story, "HGI", "SLA")
    vote(story, "co-bo", {"HGI": 7, "SLA": 7})
    assert [one.order for one in recorded_data(story, b.ProposalRecorded)] == orders


@pytest.mark.parametrize(("about", "nominee"), [("co-bo", "CBG"), ("deputy", "LCA")])
def test_a_tie_is_decided_after_a_ballot_on_free_places_or_on_another_office(
    about, nominee
) -> None:
    if about == "deputy":
        story, decided = tied_election(), decision("HGI", ballot="chair")
        accept(story, AT, call(about, nominee), CHAIR)
    else:
        story, decided = voted(version=3), decision("HGI")
        story.given(AT, CHAIR, call(about, nominee, ballot="lan-hai"))
    accept(story, AT, decided, CHAIR)


@pytest.mark.parametrize(("present", "code"), [(4, Code.NO_QUORUM), (5, None)])
def test_exactly_the_quorum_decides_a_tie(present, code) -> None:
    story = voted()
    accept(story, AT, conf.attendance(UNITS[:present]), CHAIR)
    assert code_of(publish(story, decision("HGI"), CHAIR)) is code


def test_where_one_unit_is_a_quorum_the_chair_alone_decides_a_tie_between_others() -> None:
    asked = question("co-bo", form="agree", places=1, rounds=1)
    rules = book(asked, quorum=Share(num=1, den=7)).model_copy(update={"ties": TIES})
    story = conf.ready(rulebook=rules)
    equal_in_rank(story, "HGI", "SLA")
    vote(story, "co-bo", {"HGI": 7, "SLA": 7})
    accept(story, AT, conf.attendance(["LCH"]), CHAIR)
    accept(story, AT, decision("HGI"), CHAIR)


@pytest.mark.parametrize(
    ("version", "fate", "code"),
    [(2, "dissolved", Code.NOT_MEMBER), (3, "suspended", Code.NOT_ELIGIBLE)],
)
def test_a_tied_unit_that_is_dissolved_or_suspended_wins_no_title(version, fate, code) -> None:
    story = voted(version=version)
    befall(story, "HGI", fate)
    assert code_of(publish(story, decision("HGI"), CHAIR)) is code


def test_in_version_2_a_tied_unit_that_merged_still_wins_a_title() -> None:
    story = voted(version=2)
    merged = u.UnitMerged(units=("HGI",), into="LCA", on=date(2020, 11, 22), basis="NQ 202")
    story.given(AT, MINISTRY, merged)
    story.due()
    accept(story, "2020-11-22 08:00", decision("HGI"), CHAIR)


def test_a_tie_gives_an_office_to_one_unit_that_has_not_merged() -> None:
    story = tied_election()
    both = decision("HGI", "LSN", ballot="chair")
    assert refusal(story, AT, both, CHAIR).code is Code.TOO_MANY_CHOICES
    befall(story, "HGI", "merged")
    assert refusal(story, AT, decision("HGI", ballot="chair"), CHAIR).code is Code.UNIT_MERGED


@pytest.mark.parametrize(
    ("elected", "code"),
    [
        (b.ChairElected(unit="LCA", for_year=2021, ballot="khac", votes=7), Code.ALREADY_DONE),
        (b.DeputyElected(unit="HGI", for_year=2021, ballot="khac", votes=7), Code.OVERLAP),
    ],
)
def test_a_tie_fills_no_office_that_is_taken_and_gives_no_unit_both(elected, code) -> None:
    story = tied_election()
    story.given(AT, "/services/ballots", elected)
    assert refusal(story, AT, decision("HGI", ballot="chair"), CHAIR).code is code


@pytest.mark.parametrize(("version", "code"), [(2, None), (3, Code.STATE_FORBIDS)])
def test_from_version_3_no_tie_is_decided_while_scoring_is_reopened(version, code) -> None:
    story = voted(version=version)
    reopen_scoring(story)
    assert code_of(publish(story, decision("HGI"), CHAIR)) is code


def test_a_tie_decision_stays_within_the_quota() -> None:
    story = voted()
    set_quota(story, 0)
    assert refusal(story, AT, decision("HGI"), CHAIR).code is Code.QUOTA_EXCEEDED


def test_a_tied_unit_that_was_proposed_meanwhile_is_not_proposed_again() -> None:
    story = organised(voted(), by_consent=("co-bo",))
    set_quota(story, 4)
    accept(story, AT, agreement("HGI"), CHAIR)
    assert refusal(story, AT, decision("HGI"), CHAIR).code is Code.ALREADY_DONE


@pytest.mark.parametrize(
    ("ties", "suspended", "code"),
    [(TIES, (), Code.QUOTA_EXCEEDED), (TIES[:1], (), None), (TIES, ("HGI", "SLA"), None)],
)
def test_a_tie_holds_its_place_only_while_it_can_be_decided(ties, suspended, code) -> None:
    story = organised(voted(ties=ties), by_consent=("co-bo",))
    set_quota(story, 1)
    for unit in suspended:
        befall(story, unit, "suspended")
    assert code_of(publish(story, agreement("LCA"), CHAIR)) is code


def test_a_tie_decision_passes_over_no_clear_winner_and_its_annulment_leaves_them() -> None:
    rules = book(question("co-bo", form="agree", places=2, rounds=1))
    story = conf.ready(rulebook=rules.model_copy(update={"ties": TIES}))
    equal_in_rank(story, "HGI", "SLA")
    vote(story, "co-bo", {"LCA": 7, "HGI": 6, "SLA": 6})
    for unknown in (decision("HGI"), decision("HGI", ballot="khac")):
        assert code_of(withdraw(story, unknown)) is Code.ITEM_UNKNOWN
    (offer,) = offered(story, b.TieDecided)
    accept(story, AT, offer.data, CHAIR)
    assert [one.against_ranking for one in recorded_data(story, b.ProposalRecorded)] == [False] * 2
    assert code_of(withdraw(story, offer.data)) is None
    assert story.state.proposed_unit_titles == {("LCA", "co-bo")}
