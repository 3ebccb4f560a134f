"""
Corrections of a conference's opening and of a vote's counting record, from judge version 5.

Later events rest on both, so neither is decided as if the original had never been recorded.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.ballots.domain.recheck.recount import retyped_count
from services.ballots.domain.voting.counting import check_count_totals
from services.ballots.domain.voting.recorded_votes import check_voters, check_voting_method
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding._steps import step_key, steps_out_of_order, with_step
from thidua.deciding.corrections import unknown_item_refusal
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase

if TYPE_CHECKING:
    from services.ballots.domain.event_context import EventContext

Events = b.ConferenceOpened | b.VoteRecorded


def judge_correction(item: Events, context: EventContext) -> Judgement:
    event, cycle = context.event, context.cycle
    step = cycle.frame.recording.steps.get(step_key(item))
    conference = cycle.conferences.get(item.conference)
    if step is None or conference is None:
        return unknown_item_refusal(item)
    is_record = step.is_dated_by_record and step.signed is None
    if event.onbehalfof is not None and not is_record:
        return Refused(Code.SUBMITTED_BY_UNIT, {"unit": conference.presiding or ""})
    # Only the record of an opening can name another presiding unit.
    may_differ = event.onbehalfof is not None and isinstance(item, b.ConferenceOpened)
    if event.unit != conference.presiding and not may_differ:
        facts = {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
        return Refused(Code.ROLE_REQUIRED, facts)
    if isinstance(item, b.VoteRecorded):
        return _judge_count(item, context)
    if conference.resumed:
        return state_fault(Phrase.CONFERENCE_RESUMED, b.ConferenceAdjourned.word())
    if Role.CHAIR not in context.roles and item.chair_absent is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/chair_absent"})
    return _check_moved_acts(context) or Recorded()


def _judge_count(item: b.VoteRecorded, context: EventContext) -> Judgement:
    """Decide the correction of a counting record's number or scan, or of figures that were mistyped."""
    recorded = context.cycle.recorded_votes.get(item.ballot)
    if recorded is None or context.cycle.ballots[item.ballot].state == "voided":
        return unknown_item_refusal(item)
    cited = {"record", "document"}
    if item.model_dump(exclude=cited) != recorded.model_dump(exclude=cited):
        if _may_retype(item, recorded, context):
            return _judge_retyped_count(item, context)
        return state_fault(
            b.VoteRecorded.word(), Phrase.UNDONE_BY_THE_AUTHORITY(b.BallotOpened.word())
        )
    if item.method == "paper" and item.record is None and item.document is None:
        return state_fault(Phrase.NO_COUNTING_RECORD, Phrase.COUNTING_RECORD)
    return Recorded()


def _may_retype(item: b.VoteRecorded, recorded: b.VoteRecorded, context: EventContext) -> bool:
    """Return whether the authority, which alone may undo a vote, is correcting a typing error about the same question."""
    event, cycle = context.event, context.cycle
    question = {"conference", "about", "for_year", "previous"}
    return (
        event.signer == f"/authorities/{cycle.frame.authority}"
        and cycle.typing_errors.statement_of(event.signer, event.rx) is not None
        and item.model_dump(include=question) == recorded.model_dump(include=question)
        and item.marks.keys() == recorded.marks.keys()
    )


def _judge_retyped_count(item: b.VoteRecorded, context: EventContext) -> Judgement:
    cycle = context.cycle
    ballot = cycle.ballots[item.ballot]
    if refusal := (
        check_voting_method(item, ballot, cycle)
        or check_count_totals(item, ballot, item.issued)
        or check_voters(item, ballot, ballot.roll & cycle.conferences[item.conference].attending)
    ):
        return refusal
    figures = retyped_count(item, context)
    if figures is None:
        return state_fault(Phrase.OUTCOME_CHANGED, Phrase.ORDINARY_CORRECTION)
    return Recorded(tuple(DerivedEvent(data, cycle.frame.subject) for data in figures))


def _check_moved_acts(context: EventContext) -> Refused | None:
    """Refuse a date that would put an act of the conference before a step on which it depends, such as the ranking."""
    before = context.cycle.frame.recording.steps
    after = with_step(before, context.event)
    for act, earlier in sorted(steps_out_of_order(after) - steps_out_of_order(before)):
        if after[act] != before[act]:
            expected = Phrase.DAY_OF_STEP_OR_LATER(after[earlier].day, earlier[0])
            return Refused(
                Code.DATE_INVALID, {"given": str(context.event.day), "expected": expected}
            )
    return None
