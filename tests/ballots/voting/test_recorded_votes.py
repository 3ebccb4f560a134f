"""Votes that are recorded from their finished count pass the same rules as those held step by step."""

import pytest

from services.reporting.read_models.conference.conferences import list_conferences
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Explanation
from services.tools.auditing.facts import CycleEvents, RecordedEvent
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    equal_in_rank,
)
from tests.ballots.remedies.stories import answer, publish, read_models, withdraw
from tests.ballots.secret_ballots.phieu_kin import NAME, drafted
from tests.ballots.voting.recorded_counts import AT, FLAGS, counted, without_board
from tests.ballots.voting.show_of_hands import allowed
from tests.ballots.year_2020 import CHAIR, CYCLE, UNITS, accept, refusal
from thidua.contracts import ballots as b
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase


def test_a_recorded_count_has_the_outcome_of_the_same_ballot_held_step_by_step():
    recorded, stepwise = without_board(), conf.ready()
    accept(recorded, AT, counted(), CHAIR)
    expected = conf.voted_on_paper(stepwise, AT, conf.ballot("co-bo", *FLAGS), FLAGS)
    assert conf.outcome(recorded, "co-bo") == expected
    assert conf.proposed(recorded) == ("LSN", "LCA", "LCH")
    assert recorded.judge.next_deadline(recorded.fold.view(), CYCLE) is None


def test_officers_are_elected_a_year_later_without_nominations():
    story = without_board()
    accept(story, "2021-12-01 08:00", counted({"LSN": 7}, "chair", for_year=2021), CHAIR)
    assert story.fold.cycle("BVHTTDL/BGPB/2021").frame.chair.unit == "LSN"
    both = counted({"LSN": 7}, "deputy", for_year=2021)
    assert refusal(story, "2021-12-01 08:00", both, CHAIR).code is Code.OVERLAP


def test_hands_need_the_rulebooks_permission_and_paper_its_counting_record():
    hands = counted(method="hands", record=None)
    assert refusal(without_board(), AT, hands, CHAIR).facts["state"] == Phrase.NOT_BY_HANDS("co-bo")
    uncited = refusal(allowed(), AT, counted(record=None), CHAIR)
    assert uncited.facts["state"] == Phrase.NO_COUNTING_RECORD
    accept(allowed(), AT, hands, CHAIR)


@pytest.mark.parametrize(
    ("data", "rule"),
    [
        (counted(voters=8), Phrase.P1_ATTENDING),
        (counted(returned=6), Phrase.P2_RETURNED),
        (counted({"LSN": 8}), Phrase.P3_MARKS_OF_NOMINEE),
        (counted(dict.fromkeys(FLAGS, 6)), Phrase.P3_MARKS),
        (counted({"LSN": 5}, method="hands", returned=6, valid=6), Phrase.HANDS_ALL_VALID),
    ],
)
def test_impossible_figures_are_refused(data, rule):
    assert refusal(allowed(), AT, data, CHAIR).facts["rule"] == rule


def test_a_nominee_cannot_have_its_own_vote_where_the_rulebook_forbids_it():
    story = without_board(rulebook=conf.book(self_vote=False))
    assert refusal(story, AT, counted({"LSN": 7}), CHAIR).facts["rule"] == Phrase.P3_OWN_VOTE
    accept(story, AT, counted({"LSN": 6}), CHAIR)


def test_only_the_presiding_unit_records_a_vote():
    assert refusal(without_board(), AT, counted(), "/units/LCA").code is Code.ROLE_REQUIRED


def test_the_quorum_applies_to_those_attending_and_to_those_voting():
    few = counted({"LSN": 4}, voters=4)
    assert refusal(without_board(UNITS[:4]), AT, few, CHAIR).code is Code.NO_QUORUM
    story = without_board()
    accept(story, AT, few, CHAIR)
    assert (story.state.ballots["co-bo"].state, conf.proposed(story)) == ("voided", ())


def test_nobody_passes_without_votes():
    story = without_board()
    accept(story, AT, counted(dict.fromkeys(FLAGS, 0)), CHAIR)
    assert (conf.outcome(story, "co-bo").next, conf.proposed(story)) == ("empty", ())


def test_a_tie_leads_to_a_second_round_and_then_stays_open():
    story = without_board(rulebook=conf.book(conf.question("co-bo", form="agree", places=1)))
    equal_in_rank(story, "HGI", "SLA")
    tied = {"HGI": 6, "SLA": 6}
    accept(story, AT, counted(tied), CHAIR)
    assert conf.outcome(story, "co-bo").next == "revote"
    accept(story, AT, counted(tied, ballot="co-2", previous="co-bo"), CHAIR)
    assert story.state.ballots["co-2"].tied_nominees == ("HGI", "SLA")


def test_a_wrong_count_is_recorded_again_only_after_the_authority_annuls_it():
    story = without_board()
    accept(story, AT, counted(), CHAIR)
    right = counted({**FLAGS, "LCH": 3, "SLA": 5}, ballot="co-2")
    refusal(story, AT, right, CHAIR)
    assert answer(withdraw(story, conf.ballot("co-bo"), CHAIR)) == "ROLE_REQUIRED"
    assert answer(withdraw(story, conf.ballot("co-bo"))) == "recorded"
    accept(story, AT, right, CHAIR)
    assert [proposal.unit for proposal in story.state.proposals] == ["LSN", "LCA", "SLA"]
    with read_models(story) as read:
        shown = [(ballot.state, ballot.recorded.record) for ballot in list_ballots(read, CYCLE)]
    assert shown == [("void", "BB 01"), ("decided", "BB 01")]


def test_explain_recomputes_the_outcome_from_the_recorded_count():
    story = without_board()
    accept(story, AT, counted(), CHAIR)
    history = [RecordedEvent(n, event, event.data) for n, event in enumerate(story.events, 1)]
    chain = Explanation("ballot")
    assert explain_ballot(CycleEvents(CYCLE, history), chain, "co-bo") is not None
    assert chain.findings == []


def test_later_proceedings_replace_earlier_ones_also_after_the_closing():
    notes = b.ProceedingsRecorded(conference=conf.CONFERENCE, discussion="Sai", conclusions="A")
    refusal(conf.convened(), AT, notes, CHAIR)
    story = without_board()
    accept(story, AT, notes, CHAIR)
    accept(story, AT, b.ConferenceClosed(conference=conf.CONFERENCE), CHAIR)
    accept(story, AT, b.ProceedingsRecorded(conference=conf.CONFERENCE, conclusions="B\nC"), CHAIR)
    with read_models(story) as read:
        [conference] = list_conferences(read, CYCLE)
    assert (conference.discussion, conference.conclusions) == (None, "B\nC")


def test_a_recorded_vote_cannot_take_the_name_of_a_secret_ballot():
    story = drafted(story=without_board()).story
    assert refusal(story, AT, counted(ballot=NAME), CHAIR).code is Code.ALREADY_DONE


def test_a_counting_record_is_corrected_without_annulling_the_vote():
    story = without_board()
    accept(story, AT, counted(), CHAIR)
    decided = story.state.ballots

    assert answer(publish(story, counted(record="BB 02"), CHAIR, "Gõ nhầm số")) == "recorded"

    assert story.state.ballots == decided
    assert story.state.recorded_votes["co-bo"].record == "BB 02"


@pytest.mark.parametrize(
    ("corrected", "source", "code"),
    [
        (counted(FLAGS | {"SLA": 7}), CHAIR, "STATE_FORBIDS"),
        (counted(record=None), CHAIR, "STATE_FORBIDS"),
        (counted(about="chair"), CHAIR, "ITEM_UNKNOWN"),
        (counted(record="BB 02"), "/units/LSN", "ROLE_REQUIRED"),
    ],
)
def test_a_correction_changes_no_count(corrected, source, code):
    story = without_board()
    accept(story, AT, counted(), CHAIR)

    assert answer(publish(story, corrected, source, "Gõ nhầm số")) == code


def test_the_file_of_a_counting_record_is_enough_without_its_number():
    accept(conf.ready(), AT, counted(record=None, document="a" * 64), CHAIR)
