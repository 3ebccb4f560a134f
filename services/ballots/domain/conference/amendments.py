"""
Corrections of a conference's opening and of a vote's counting record, from judge version 5.

Later events rest on both, so neither is decided as if the original had never been recorded.
"""

from services.ballots.domain.officers import check_moved_elections, redate_elections
from services.ballots.domain.recheck.comparison import recount_all
from services.ballots.domain.recheck.recount import retyped_count
from services.ballots.domain.voting.counting import check_count_totals
from services.ballots.domain.voting.recorded_votes import MODES, check_voters, check_voting_method
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.rule_versions import RETYPED_COUNT_RECOUNTED_SINCE
from thidua.deciding.steps import step_key, steps_out_of_order, with_step
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.corrections import unknown_item_refusal
lazy from services.ballots.domain.event_context import EventContext
lazy from services.ballots.domain.state import Cycle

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
    # The record of an opening can name another presiding unit, and a count stays with the unit that signed it.
    if event.onbehalfof is not None:
        may_differ = isinstance(item, b.ConferenceOpened)
    else:
        may_differ = cycle.typing_errors.is_own_count(event, context.version)
    if event.unit != conference.presiding and not may_differ:
        facts = {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
        return Refused(Code.ROLE_REQUIRED, facts)
    if isinstance(item, b.VoteRecorded):
        return _with_redated_elections(_judge_count(item, context), context)
    if conference.resumed:
        return state_fault(Phrase.CONFERENCE_RESUMED, b.ConferenceAdjourned.word())
    if Role.CHAIR not in context.roles and item.chair_absent is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/chair_absent"})
    return _check_moved_acts(context) or _with_redated_elections(Recorded(), context)


def _with_redated_elections(judgement: Judgement, context: EventContext) -> Judgement:
    if isinstance(judgement, Refused):
        return judgement
    return Recorded((*judgement.follows, *redate_elections(context, _moved_cycle(context))))


def _moved_cycle(context: EventContext) -> Cycle:
    """Return the cycle with the days that its steps have after the correction."""
    frame = context.frame
    steps = with_step(frame.recording.steps, context.event)
    moved = replace(frame, recording=replace(frame.recording, steps=steps))
    return replace(context.cycle, frame=moved)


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
    """Return whether the authority or the count's own signer is correcting a typing error about the same question."""
    event, cycle = context.event, context.cycle
    question = {"conference", "about", "for_year", "previous"}
    is_authority = event.signer == f"/authorities/{cycle.frame.authority}"
    return (
        (is_authority or cycle.typing_errors.is_own_count(event, context.version))
        and cycle.typing_errors.statement_of(event.signer or event.source, event.rx) is not None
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
    if figures is None or not _keeps_present_outcome(item, *figures, context):
        return state_fault(Phrase.OUTCOME_CHANGED, Phrase.ORDINARY_CORRECTION)
    return Recorded(tuple(DerivedEvent(data, cycle.frame.subject) for data in figures))


def _keeps_present_outcome(
    item: b.VoteRecorded, tally: b.TallyPublished, outcome: b.OutcomeDecided, context: EventContext
) -> bool:
    """
    Return whether the retyped count also gives the same result under the facts that were corrected since the vote.

    This cannot wait for the confirmation, because a correction stays in force when that is refused.
    """
    if context.version < RETYPED_COUNT_RECOUNTED_SINCE:
        return True
    event = context.event
    cycle = context.cycle
    name = item.ballot
    rechecks = replace(
        cycle.rechecks,
        counts={**cycle.rechecks.counts, name: item},
        occasions={
            **cycle.rechecks.occasions,
            name: replace(cycle.rechecks.occasions[name], tally=tally),
        },
    )
    ballot = replace(cycle.ballots[name], mode=MODES[item.method], outcome=outcome)
    retyped = replace(cycle, rechecks=rechecks, ballots={**cycle.ballots, name: ballot})
    before = recount_all(context)[name]
    after = recount_all(replace(context, cycle=retyped))[name]
    if before.cause == after.cause:
        orders = [
            {unit: one.order for unit, one in recount.proposals.items()}
            for recount in (before, after)
        ]
        return orders[0] == orders[1]
    # An earlier correction under the same statement, such as that of the attendance, may have marked the vote.
    statement = cycle.typing_errors.statement_of(event.signer or event.source, event.rx)
    mark = statement.then.rechecks.found.get(("ballot", name, None)) if statement else None
    return after.cause is None and (mark is None or mark.cause is None)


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
    return check_moved_elections(context, _moved_cycle(context))
