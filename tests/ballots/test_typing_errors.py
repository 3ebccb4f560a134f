"""Each condition of a typing error refuses one by itself, and a count keeps its outcome without a confirmation."""

from datetime import date, timedelta
from decimal import Decimal

import pytest

from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.remedies.stories import (
    REASON,
    answer,
    publish,
    rank_again,
    reopen_scoring,
    withdraw,
)
from tests.ballots.voting.recorded_counts import AT, FLAGS, counted, without_board
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from tests.units import scenarios as units_scenarios
from tests.units import year_2020 as units_year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Deadline, Share
from thidua.contracts.rulebook import Deadlines
from thidua.deciding import Recorded
from thidua.refusals.fact_steps import Phrase

STATED = u.TypingErrorStated(original="Bản gốc", values=(u.MistypedValue(label="Số"),))


def given(story, data, source=MINISTRY, correction=None):
    story.given(story.events[-1].rx + timedelta(seconds=1), source, data, correction=correction)
    story.due()


def confirmation_after(story, *changes):
    """Return ``recorded``, or the state that forbids confirming the *changes* as a typing error."""
    given(story, STATED)
    for change in changes:
        change(story)
    judgement = publish(story, b.TypingErrorConfirmed())
    return "recorded" if isinstance(judgement, Recorded) else judgement.facts["state"]


def attend(number):
    return lambda story: given(story, conf.attendance(UNITS[:number]), CHAIR, REASON)


def set_deadline(day):
    deadlines = Deadlines(registration=Deadline(date=date(2020, 3, day), kind="at-latest"))
    return lambda story: given(story, year.regulation(deadlines=deadlines))


def require_total(points):
    rulebook = year.rulebook(minimum_total=Decimal(points))
    return lambda story: given(story, rulebook, CHAIR, REASON)


def name_unit(code, name):
    return lambda story: given(
        story, units_year.unit(code, name, date(2008, 3, 1)), correction=REASON
    )


def name_titles(*names):
    titles = list(year.regulation().titles)
    for index, name in enumerate(names):
        titles[index] = titles[index].model_copy(update={"name_vi": name})
    return lambda story: given(story, year.regulation(titles=tuple(titles)))


def at_version_6(story):
    given(story, units_scenarios.log_opened(sandbox=True))
    given(story, u.JudgeActivatedV2(service="ballots", version=6, at_once=True))
    assert story.fold.version() == 6
    return story


def test_another_ranking_is_no_typing_error():
    assert confirmation_after(conf.ranked()) == "recorded"
    assert confirmation_after(conf.ranked(), rank_again) == Phrase.OUTCOME_CHANGED


def test_an_annulled_vote_is_no_typing_error():
    story = without_board()
    accept(story, AT, counted(), CHAIR)
    assert (
        confirmation_after(story, lambda story: withdraw(story, conf.ballot("co-bo")))
        == Phrase.OUTCOME_CHANGED
    )


def test_a_lost_quorum_is_no_typing_error():
    assert confirmation_after(conf.attended(), attend(5)) == "recorded"
    assert confirmation_after(conf.attended(), attend(4)) == Phrase.OUTCOME_CHANGED


def test_a_step_that_becomes_late_is_no_typing_error():
    story = conf.ranked(year.rulebook(registration=False))
    assert confirmation_after(story, set_deadline(12)) == "recorded"
    assert confirmation_after(story, set_deadline(11)) == Phrase.OUTCOME_CHANGED


def test_a_lost_eligibility_is_no_typing_error():
    story = conf.ranked(year.rulebook())
    assert confirmation_after(story, require_total(1)) == "recorded"
    assert confirmation_after(story, require_total(98)) == Phrase.OUTCOME_CHANGED


def test_a_confirmation_needs_a_statement_of_the_last_hour_and_closed_scoring():
    story = conf.ranked()
    given(story, STATED)
    late = story.when(
        story.events[-1].rx + timedelta(minutes=61), MINISTRY, b.TypingErrorConfirmed()
    )
    assert late.facts["state"] == Phrase.NO_TYPING_ERROR
    assert confirmation_after(story, reopen_scoring) not in {"recorded", Phrase.OUTCOME_CHANGED}


def test_only_an_office_that_files_papers_says_that_they_are_right():
    story = conf.ranked()
    for source, expected in (("/units/SLA", "ROLE_REQUIRED"), (CHAIR, "recorded")):
        given(story, STATED, source)
        assert (
            answer(publish(story, b.TypingErrorConfirmed(filed_originals_right=True), source))
            == expected
        )


def test_swapped_names_are_no_typing_error_from_version_7():
    first, second, *_ = (title.name_vi for title in year.regulation().titles)
    for swap in (
        [name_unit("LCA", "Sơn La"), name_unit("SLA", "LÀO CAI")],
        [name_titles(second, first)],
    ):
        assert confirmation_after(conf.ranked(), *swap) == Phrase.NAME_TAKEN
        assert confirmation_after(at_version_6(conf.ranked()), *swap) == "recorded"


def test_a_name_that_another_unit_or_title_gave_up_is_no_typing_error():
    story = conf.ranked()
    assert confirmation_after(story, name_unit("LCA", "Lào Kai"), name_titles("Cờ")) == "recorded"
    assert confirmation_after(story, name_unit("SLA", "Lào Cai")) == Phrase.NAME_TAKEN
    assert (
        confirmation_after(story, name_titles("Cờ", year.regulation().titles[0].name_vi))
        == Phrase.NAME_TAKEN
    )


@pytest.fixture
def voted():
    story = without_board()
    accept(story, AT, counted(), CHAIR)
    return story


def retype(story, source=CHAIR, **votes):
    given(story, STATED, source)
    return answer(publish(story, counted(FLAGS | votes), source, REASON))


@pytest.mark.parametrize(
    ("votes", "expected"),
    [
        ({"SLA": 2}, "recorded"),
        ({"SLA": 5, "LCH": 3}, "STATE_FORBIDS"),
        ({"LCA": 5, "LCH": 6}, "STATE_FORBIDS"),
    ],
)
def test_an_office_retypes_its_own_count_only_for_the_same_winners_in_the_same_order(
    voted, votes, expected
):
    assert retype(voted, **votes) == expected
    assert voted.state.ballots["co-bo"].outcome.votes == (
        FLAGS | votes if expected == "recorded" else FLAGS
    )


@pytest.mark.parametrize(("recorded", "retyped"), [(6, 5), (5, 6)])
def test_a_count_keeps_its_outcome_under_rules_that_were_corrected_since(recorded, retyped):
    story = without_board()
    accept(story, AT, counted(FLAGS | {"LCA": 7, "LCH": recorded, "SLA": 0}), CHAIR)
    assert retype(story.branch(), LCA=7, LCH=retyped, SLA=0) == "recorded"
    given(story, conf.book(conf.question("co-bo", threshold=Share(num=4, den=5))), CHAIR, REASON)

    assert retype(story, LCA=7, LCH=retyped, SLA=0) == "STATE_FORBIDS"


def test_an_own_count_is_retyped_only_under_a_statement_in_an_open_year_from_version_7(voted):
    assert answer(publish(voted, counted(FLAGS | {"SLA": 2}), CHAIR, REASON)) == "STATE_FORBIDS"
    assert retype(at_version_6(voted.branch()), SLA=2) == "STATE_FORBIDS"
    given(voted, u.CycleClosed.model_construct())
    assert retype(voted, SLA=2) == "CYCLE_CLOSED"


def test_a_count_stays_with_its_signer_when_another_unit_takes_over():
    deputy = "/units/LCA"
    story = conf.ready(by=deputy)
    accept(story, AT, counted(), deputy)
    accept(story, AT, b.ConferenceTakenOver(conference=conf.CONFERENCE), CHAIR)

    assert retype(story, CHAIR, SLA=2) == "STATE_FORBIDS"
    assert retype(story, deputy, SLA=2) == "recorded"
