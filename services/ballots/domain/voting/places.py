"""Rules on how many awards of a title are still available, and on which units may be voted on for them."""

from services.ballots.domain.awards.council import quota_exceeded_refusal
from services.ballots.domain.event_context import EventContext
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.voting.ballot import Ballot
from thidua.contracts import ballots as b
from thidua.deciding import Refused, state_fault
from thidua.deciding.registry import heirs
from thidua.deciding.rule_versions import (
    FREE_PLACES_VOTED_AGAIN_SINCE,
    NOMINEE_VOTED_ON_ONCE_SINCE,
    NOMINEES_DROP_OUT_OF_FURTHER_ROUND_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase


def next_round_nominees(ballot: Ballot | None, context: EventContext) -> tuple[str, ...]:
    """
    Return the nominees for the further voting round that *ballot* ordered.

    From version 2 of the decision rules, some nominees drop out. For an office, these are units that have
    left the cluster. For a title, they are units that are now ineligible or have ceased to exist without a
    successor.
    """
    ordered = ballot.ordered if ballot is not None else None
    if (
        ballot is None
        or ordered is None
        or context.version < NOMINEES_DROP_OUT_OF_FURTHER_ROUND_SINCE
    ):
        return () if ordered is None else ordered.among
    if ballot.about in OFFICES:
        members = context.members_in_year(ballot.for_year)
        return tuple(unit for unit in ordered.among if unit in members)
    return tuple(
        unit
        for unit in ordered.among
        if heirs(context.registry, unit, context.day)
        and context.eligibility_facts.first_failed_rule(unit, ballot.about) is None
    )


def count_awards_proposed_or_reserved(
    title: str, context: EventContext, continued: str | None = None
) -> int:
    """
    Count the awards of *title* that are already proposed or reserved by an unfinished ballot.

    The argument *continued* names a ballot whose next round or tie decision is being validated. Its reserved
    awards are not counted, because that step allocates them.
    """
    proposed = sum(code == title for _, code in context.active_proposals)
    if context.version < FREE_PLACES_VOTED_AGAIN_SINCE:
        return proposed
    ballots = [ballot for ballot in context.cycle.ballots.values() if ballot.about == title]
    followed = {continued, *(ballot.previous for ballot in ballots if ballot.state != "voided")}
    return proposed + sum(
        _count_awards_reserved_by_ballot(ballot, context)
        for ballot in ballots
        if ballot.name not in followed
    )


def _count_awards_reserved_by_ballot(ballot: Ballot, context: EventContext) -> int:
    if ballot.is_in_progress:
        return ballot.places
    if ballot.ordered is not None and next_round_nominees(ballot, context):
        return ballot.ordered.places
    is_eligible = any(
        context.eligibility_facts.is_eligible(unit, ballot.about) for unit in ballot.tied_nominees
    )
    return ballot.tied.places if ballot.tied and ballot.tied.left_to and is_eligible else 0


def check_quota_not_exhausted(
    title: str, wanted: int, context: EventContext, continued: str | None = None
) -> Refused | None:
    """
    Refuse additional award proposals that would exceed the quota of *title*.

    The argument *wanted* is the number of additional proposals.
    """
    quota = context.quota(title)
    total = (
        wanted
        + count_awards_proposed_or_reserved(title, context, continued)
        + context.count_commendations(title)
    )
    return None if quota is None or total <= quota else quota_exceeded_refusal(title, quota, total)


def check_nominee_not_already_voted_on(
    unit: str, title: str, context: EventContext
) -> Refused | None:
    """
    Refuse a nominee that is already proposed for *title*, or that was already voted on for it.

    A new vote is allowed only after a new ranking or a decision of the authority on the title. This prevents
    the cluster from repeating a vote until it likes the result.
    """
    cycle = context.cycle
    if (unit, title) in cycle.proposed_unit_titles:
        what = Phrase.EVENT_OF_TITLE(b.ProposalRecorded.word(), title, unit)
        return Refused(Code.ALREADY_DONE, {"what": what})
    facts = (context.eligibility_facts.ranking_version, context.decisions.revisions.get(title, 0))
    if context.version >= NOMINEE_VOTED_ON_ONCE_SINCE and any(
        ballot.about == title
        and ballot.outcome is not None
        and unit in ballot.nominees
        and (ballot.ranking, ballot.revision) == facts
        for ballot in cycle.ballots.values()
    ):
        return state_fault(Phrase.VOTED_ON_THE_SAME_FACTS(unit, title), Phrase.NEW_FACTS)
    return None
