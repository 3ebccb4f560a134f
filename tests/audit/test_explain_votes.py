"""The explanation of a ballot marks the votes that do not count, and concludes in a sentence."""

from itertools import combinations

import pytest

from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Explanation
from services.tools.auditing.conclusions import conclude_with_outcome, conclude_without_outcome
from services.tools.auditing.facts import CycleEvents, RecordedEvent
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import CALL_ENDS, all_cast, cast, opinion, question
from tests.ballots.remedies.stories import publish, withdraw
from tests.ballots.voting.roll_calls import AT, FIVE, LATER, OPENED, calling, corrected
from tests.ballots.voting.show_of_hands import allowed
from tests.ballots.year_2020 import CHAIR, CYCLE, UNITS, accept
from thidua.contracts import ballots as b
from thidua.deciding import Recorded

BALLOT = "co-bo"
FLAGS = ("LCA", "LCH", "LSN", "SLA")


def facts_of(story):
    history = [RecordedEvent(n, event, event.data) for n, event in enumerate(story.events, 1)]
    return CycleEvents(CYCLE, history)


def answers_of(unit, story):
    """Close the ballot, and return what its explanation says about *unit*'s answers, in log order."""
    story.due(at=CALL_ENDS)
    chain = Explanation("ballot")
    assert explain_ballot(facts_of(story), chain, BALLOT) is not None
    assert chain.findings == []
    figures = (figure.en for _, link in sorted(chain.links.items()) for figure in link.figures)
    return [text.removeprefix(f"{unit}: ") for text in figures if text.startswith(f"{unit}: ")]


def replaced(story):
    """Return the remark for a vote that the story's last event replaced."""
    return f"(does not count: replaced by entry {len(story.events)})"


@pytest.mark.parametrize(
    ("repeat", "again"), [("last", cast(BALLOT, "LSN")), ("first", corrected("LSN"))]
)
def test_a_vote_is_marked_if_a_later_vote_or_a_correction_replaced_it(repeat, again):
    story = calling(question(BALLOT, repeat=repeat))
    all_cast(story, AT, BALLOT, dict.fromkeys(FIVE, ("LCA",)))
    accept(story, LATER, again, f"/units/{FIVE[0]}")
    remark = replaced(story)

    assert answers_of(FIVE[0], story) == [f"for LCA {remark}", "for LSN"]
    assert answers_of(FIVE[1], story) == ["for LCA"]


def test_a_written_opinion_is_marked_if_it_was_corrected_or_withdrawn():
    story, absent = calling(present=FIVE), UNITS[6]
    all_cast(story, AT, BALLOT, dict.fromkeys(FIVE, ("LCA",)))
    accept(story, AT, opinion(BALLOT, absent, "LCA"), CHAIR)
    assert isinstance(publish(story, opinion(BALLOT, absent, "LCH"), CHAIR, "Nhầm"), Recorded)
    correction = replaced(story)
    assert isinstance(withdraw(story, opinion(BALLOT, absent, "LCH"), CHAIR), Recorded)
    withdrawal = replaced(story)
    accept(story, LATER, opinion(BALLOT, absent, "LSN"), CHAIR)

    assert answers_of(absent, story) == [
        f"for LCA {correction}",
        f"for LCH {withdrawal}",
        "for LSN",
    ]


def test_a_hand_is_marked_if_a_new_record_or_the_units_own_vote_replaced_it():
    story = allowed()
    accept(story, OPENED, conf.call(BALLOT, *FLAGS), CHAIR)
    accept(story, AT, b.HandsRecorded(ballot=BALLOT, voters=UNITS, yes={"LCA": UNITS}), CHAIR)
    again = b.HandsRecorded(ballot=BALLOT, voters=FIVE, yes={"LCH": FIVE}, reason="Ghi nhầm")
    accept(story, AT, again, CHAIR)
    record = replaced(story)
    accept(story, LATER, corrected("LSN"), f"/units/{FIVE[0]}")
    own_vote = replaced(story)

    assert answers_of(FIVE[0], story) == [f"for LCA {record}", f"for LCH {own_vote}", "for LSN"]
    assert answers_of(FIVE[1], story) == [f"for LCA {record}", "for LCH"]
    assert answers_of(UNITS[6], story) == [f"for LCA {record}"]


def conclusion_of(story, ballot=BALLOT):
    story.due(at=CALL_ENDS)
    return conclude_with_outcome(facts_of(story), conf.outcome(story, ballot))


TIED = [*combinations(FLAGS, 3), FLAGS[:3], FLAGS[1:], (FLAGS[0], FLAGS[3])]
"""Seven votes that give each nominee five."""


@pytest.mark.parametrize(
    ("votes", "result", "rest"),
    [
        ([()] * 7, "No unit was proposed for “{title}”.", " This leaves 3 places empty."),
        ([FLAGS[:1]] * 7, "{LCA} was proposed for “{title}”.", " This leaves 2 places empty."),
        ([FLAGS[:3]] * 7, "{LCA}, {LCH} and {LSN} were proposed for “{title}”.", ""),
        (
            TIED,
            "No unit was proposed for “{title}” in round 1.",
            " Round 2 was ordered for 3 places, with {LCA}, {LCH}, {LSN} and {SLA}.",
        ),
    ],
    ids=["none", "one", "all", "tie"],
)
def test_the_conclusion_names_those_proposed_and_the_places_left(votes, result, rest):
    story = calling()
    all_cast(story, AT, BALLOT, dict(zip(UNITS, votes, strict=True)))
    sentence = result + rest
    facts = facts_of(story)
    names = {unit: facts.unit_name(unit).short_vi for unit in UNITS}
    [title] = [one for one in facts.regulation().data.titles if one.code == BALLOT]

    assert conclusion_of(story).en == sentence.format(title=title.name_en or title.name_vi, **names)


def test_the_conclusion_says_that_an_office_stays_empty():
    story = conf.ready()
    accept(story, OPENED, conf.call("chair", "LCA", for_year=2021), CHAIR)
    all_cast(story, AT, "chair", dict.fromkeys(UNITS, ()))

    assert conclusion_of(story, "chair") == (
        "Không đơn vị nào được bầu làm Cụm trưởng năm 2021. Còn 1 vị trí để khuyết.",
        "No unit was elected chair for 2021. This leaves 1 place empty.",
    )


def test_the_conclusion_says_why_a_ballot_has_no_outcome():
    story = calling()
    still_open = conclude_without_outcome(facts_of(story), BALLOT)
    accept(story, AT, b.BallotVoided(ballot=BALLOT, reason="Mất điện."), CHAIR)
    void = conclude_without_outcome(facts_of(story), BALLOT)

    assert still_open.en == "The ballot co-bo has no outcome yet."
    assert void.en == "The ballot co-bo is void and has no outcome: Mất điện."
