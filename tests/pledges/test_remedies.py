"""Replacing a pledge, signing it late, and correcting or withdrawing the events of the pledges service."""

from datetime import date
from decimal import Decimal

import pytest

from services.ballots.domain.nominations.eligibility import (
    EligibilityFacts,
    apply_event_to_eligibility,
)
from services.pledges.domain.pledge.targets import cycle_with_targets
from tests.pledges.movement_events import movement
from tests.pledges.remedy_events import (
    EXAMPLE,
    PLAN,
    RECORD,
    STEPS,
    multi_year,
    open_next_year,
)
from tests.pledges.scenarios import (
    CHAIR,
    MINISTRY,
    NEXT,
    SIGNING,
    UNITS,
    VISITORS,
    accept,
    answer,
    assert_refused,
    at_version,
    concluded,
    conclusions,
    declined,
    draft,
    opened,
    opened_year,
    result,
    revision,
    signed,
    withdrawal,
)
from tests.units import year_2020 as year
from tests.units.scenarios import joined
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.refusals import Code
from thidua.refusals.catalogue import CATALOGUE

AT = "2020-11-02 08:00"


def signatories(story):
    """Return the units whose signature the ballots service counts."""
    facts = EligibilityFacts()
    for event in story.events:
        facts = apply_event_to_eligibility(facts, event)
    return set(facts.signatures) - (facts.pledge.declined if facts.pledge else set())


def test_every_step_can_be_corrected_and_then_withdrawn_in_reverse_order() -> None:
    story, states = concluded(), []
    for source, data in STEPS:
        assert_refused(story.when(AT, source, data, correction="Sai"), Code.ITEM_UNKNOWN)
        states.append(story.state)
        accept(story, AT, source, data)
        entered = story.state
        assert story.when(AT, source, data, correction="Sai") == Recorded()
        assert story.state == entered
    for needed in (EXAMPLE, PLAN, RECORD):
        assert_refused(story.when(AT, MINISTRY, withdrawal(needed)), Code.STATE_FORBIDS)
    for source, data in reversed(STEPS):
        assert_refused(story.when(AT, "/units/CBG", withdrawal(data)), Code.ROLE_REQUIRED)
        accept(story, AT, source, withdrawal(data))
        assert story.state == states.pop()
        assert_refused(story.when(AT, source, withdrawal(data)), Code.ITEM_UNKNOWN)


def test_an_opened_pledge_is_replaced_from_version_3_and_signed_again() -> None:
    story = opened()
    answer(story, ["LCA"])
    assert_refused(at_version(story, 2).when(SIGNING, CHAIR, draft(2)), Code.STATE_FORBIDS)
    accept(story, SIGNING, CHAIR, draft(2))
    assert signatories(story) == set()
    assert_refused(story.when(SIGNING, "/units/LCA", signed("LCA")), Code.PLEDGE_TEXT_DIFFERS)
    for unit in UNITS:
        accept(story, SIGNING, f"/units/{unit}", signed(unit, 2))
    assert conclusions(story) == [p.PledgeConcluded(version=2, signed=UNITS)]


def test_a_sent_pledge_is_replaced_only_after_the_sending_is_withdrawn() -> None:
    story, sent = concluded(), p.PledgeSent(version=1)
    accept(story, SIGNING, CHAIR, sent)
    assert (
        story.when(AT, CHAIR, p.PledgeSent(version=1, document="a" * 64), correction="Sai tệp")
        == Recorded()
    )
    assert_refused(story.when(AT, CHAIR, draft(2)), Code.STATE_FORBIDS)
    accept(story, AT, CHAIR, withdrawal(sent))
    accept(story, AT, CHAIR, draft(2))


def test_the_refusal_of_a_second_answer_names_the_remedies_that_work() -> None:
    story = opened()
    accept(story, SIGNING, "/units/CBG", signed("CBG"))
    refusal = CATALOGUE[story.when(SIGNING, "/units/CBG", declined("CBG")).code]
    assert "correct it, or withdraw it" in refusal.fix_en
    assert "đính chính, hoặc rút lại" in refusal.fix_vi
    assert story.when(AT, "/units/CBG", signed("CBG"), correction="Sai chức vụ") == Recorded()
    accept(story, AT, "/units/CBG", withdrawal(signed("CBG")))
    accept(story, AT, "/units/CBG", declined("CBG"))


def test_a_unit_that_declined_by_mistake_signs_after_the_conclusion() -> None:
    story = opened()
    accept(story, SIGNING, "/units/CBG", declined("CBG"))
    answer(story, UNITS[1:])
    accept(story, AT, "/units/CBG", withdrawal(declined("CBG")))
    answer(story, ["CBG"], AT)
    assert story.when(AT, "/units/CBG", signed("CBG"), correction="Sai chức vụ") == Recorded()
    assert (signatories(story), len(story.state.signed), len(conclusions(story))) == (
        set(UNITS),
        7,
        1,
    )


@pytest.mark.parametrize(
    "change", [withdrawal(signed("LCH")), draft(2)], ids=["signature", "draft"]
)
def test_signatures_lapse_after_the_ranking_only_if_scoring_is_reopened(change) -> None:
    story = concluded()
    story.given(AT, CHAIR, u.ScoringClosed())
    assert_refused(story.when(AT, CHAIR, change), Code.STATE_FORBIDS)
    story.given(AT, MINISTRY, u.CycleEventWithdrawn(event="scoring-closed", reason="Ký nhầm"))
    accept(story, AT, CHAIR, change)
    assert "LCH" not in signatories(story)


def test_a_new_member_signs_a_running_pledge_and_reports_results_from_version_3() -> None:
    story = concluded()
    story.given(AT, MINISTRY, year.unit("TQU", "Tuyên Quang"))
    story.given(AT, MINISTRY, joined("TQU", date(2020, 7, 1)))
    assert_refused(at_version(story, 2).when(AT, "/units/TQU", signed("TQU")), Code.PLEDGE_NOT_OPEN)
    answer(story, ["TQU"], AT)
    accept(story, AT, "/units/TQU", result("TQU"))


def test_after_the_deadline_signatories_report_and_an_extension_lets_the_chair_send() -> None:
    story = opened()
    answer(story, UNITS[1:])
    assert_refused(at_version(story, 2).when(AT, "/units/SLA", result("SLA")), Code.STATE_FORBIDS)
    accept(story, AT, "/units/SLA", result("SLA"))
    assert_refused(story.when(AT, CHAIR, p.PledgeSent(version=1)), Code.DEADLINE_PASSED)
    story.given(
        AT,
        MINISTRY,
        u.DeadlineExtended(deadline="pledge_sent", last_day=date(2020, 12, 1), reason="Mưa lũ"),
    )
    accept(story, AT, CHAIR, p.PledgeSent(version=1))


def test_a_pledge_that_everybody_declined_does_not_continue_from_version_3() -> None:
    story = multi_year()
    for unit in UNITS:
        accept(story, SIGNING, f"/units/{unit}", declined(unit))
    assert isinstance(open_next_year(at_version(story, 2))[0], p.PledgeContinued)
    assert open_next_year(at_version(story, 3)) == []
    assert open_next_year(story) == []


def test_a_revised_target_stays_revised_until_a_later_year_replaces_the_pledge() -> None:
    story, at = multi_year(), "2021-01-06 08:00"
    answer(story, UNITS)
    accept(story, AT, CHAIR, revision(value="18"))
    open_next_year(story)
    assert cycle_with_targets(story.fold.view(), NEXT).targets[VISITORS].value == Decimal(18)
    assert_refused(
        story.when(at, CHAIR, draft(2)),
        Code.STATE_FORBIDS,
        state="the pledge has continued into 2021",
    )
    accept(story, at, CHAIR, draft(2), NEXT)
    assert not any(isinstance(data, p.PledgeContinued) for data in story.due(NEXT))


def test_only_a_movement_that_was_approved_is_corrected():
    refusal = opened_year().when(AT, MINISTRY, movement(2021), correction="Sai")

    assert_refused(refusal, Code.ITEM_UNKNOWN)


def test_an_approved_movement_is_corrected():
    story = opened_year()
    accept(story, AT, MINISTRY, movement())
    assert story.when(AT, MINISTRY, movement(), correction="Sai") == Recorded()


def test_a_draft_is_not_corrected():
    assert_refused(opened().when(AT, CHAIR, draft(), correction="Sai"), Code.REMEDY_UNAVAILABLE)


def test_the_approval_of_a_movement_is_not_an_event_that_a_year_can_withdraw():
    story = opened_year()
    accept(story, AT, MINISTRY, movement())
    assert_refused(story.when(AT, MINISTRY, withdrawal(movement())), Code.REMEDY_UNAVAILABLE)


def test_a_correction_of_the_sending_names_the_version_that_was_sent():
    story = concluded()
    accept(story, SIGNING, CHAIR, p.PledgeSent(version=1))
    other = story.when(AT, CHAIR, p.PledgeSent(version=2), correction="Sai")
    assert_refused(other, Code.PLEDGE_TEXT_DIFFERS)


def test_a_sending_is_withdrawn_only_in_the_year_in_which_it_took_place():
    story, unsent = multi_year(), withdrawal(p.PledgeSent(version=1))
    answer(story, UNITS)
    assert_refused(story.when(AT, CHAIR, unsent), Code.ITEM_UNKNOWN)
    open_next_year(story)
    assert_refused(story.when("2021-01-06 08:00", CHAIR, unsent, NEXT), Code.ITEM_UNKNOWN)


def test_version_3_is_the_first_to_replace_a_pledge_sign_it_late_or_apply_it_unsent():
    story = at_version(opened(), 3)
    accept(story.branch(), SIGNING, CHAIR, draft(2))
    answer(story, UNITS[1:])
    accept(story, AT, "/units/SLA", result("SLA"))
    answer(story, UNITS[:1], AT)
    accept(story, AT, "/units/SLA", withdrawal(signed("SLA")))
    answer(story, ["SLA"], AT)


def test_a_pledge_of_one_year_is_replaced_although_the_next_year_is_open():
    story = concluded()
    open_next_year(story)
    accept(story, "2021-01-06 08:00", CHAIR, draft(2))
