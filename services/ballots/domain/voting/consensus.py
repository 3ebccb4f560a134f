"""Rules for proposing units for a title by consensus of the conference, without a ballot."""

from services.ballots.domain.conference.meeting import Conference, check_ranking_approved
from services.ballots.domain.event_context import (
    EventContext,
    check_candidate,
    check_recipient_kind,
    check_scoring_closed,
    find_title,
)
from services.ballots.domain.nominations.nominating import check_eligibility
from services.ballots.domain.voting.opening import check_no_exclusive_title, voter_roll
from services.ballots.domain.voting.outcome import current_ranks
from services.ballots.domain.voting.places import (
    check_nominee_not_already_voted_on,
    check_quota_not_exhausted,
)
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import TitleV3
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle


def decide_title_agreed(data: b.TitleAgreed, context: EventContext) -> Judgement:
    """
    Validate a conference's agreement, without a ballot, to propose units for an award title.

    The result includes one proposal event per unit, in ranking order. Every attending voter counts as
    agreeing. The units do not compete, so no proposal departs from the ranking.
    """
    cycle = context.cycle
    conference = cycle.conferences.get(data.conference)
    if conference is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.CONFERENCE, "given": data.conference}
        )
    title = find_title(context, data.title)
    if isinstance(title, Refused):
        return title
    roll = voter_roll(context, cycle)
    refusal = _check_consensus_allowed(
        data, context, cycle, conference, roll
    ) or _check_consensus_nominees(data, title, context)
    if refusal is not None:
        return refusal
    proposals = consensus_proposals(data, cycle, len(conference.attending & roll))
    return Recorded(tuple(DerivedEvent(recorded, cycle.frame.subject) for recorded in proposals))


def consensus_proposals(
    data: b.TitleAgreed, cycle: Cycle, present: int
) -> list[b.ProposalRecorded]:
    """Return the proposals of an agreement among *present* voters, in ranking order."""
    ranks = current_ranks(cycle)
    earlier_proposals = sum(proposal.title == data.title for proposal in cycle.proposals)
    ordered = sorted(data.units, key=lambda unit: (ranks[unit], unit))
    places = [ranks[unit] for unit in ordered]
    return [
        b.ProposalRecorded(
            title=data.title,
            unit=unit,
            order=earlier_proposals + places.index(ranks[unit]) + 1,
            ballot=data.ballot,
            votes=present,
            against_ranking=False,
        )
        for unit in ordered
    ]


def _check_consensus_allowed(
    data: b.TitleAgreed,
    context: EventContext,
    cycle: Cycle,
    conference: Conference,
    roll: frozenset[str],
) -> Refused | None:
    """
    Check the conference at which a title is agreed by consensus.

    The conference must have a quorum and have accepted the current ranking, and its presiding unit must
    record the consensus.
    """
    if conference.state != "open":
        return state_fault(
            Phrase[f"CONFERENCE_{conference.state.upper()}"], b.ConferenceOpened.word()
        )
    if context.event.unit != conference.presiding:
        return Refused(
            Code.ROLE_REQUIRED, {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
        )
    if data.title not in context.cluster_organisation.by_consent:
        return state_fault(Phrase.TITLE_NOT_BY_CONSENT(data.title), b.BallotOpened.word())
    used_names = {
        *cycle.ballots,
        *cycle.elections,
        *cycle.consents,
        *(proposal.ballot for proposal in cycle.proposals),
    }
    if data.ballot in used_names:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.BALLOT_NAMED(data.ballot)})
    rulebook = cycle.frame.rulebook
    present = len(conference.attending & roll)
    if rulebook is not None and present < rulebook.voting.quorum.needed(len(roll)):
        needed = rulebook.voting.quorum.needed(len(roll))
        return Refused(Code.NO_QUORUM, {"present": present, "needed": needed})
    if cycle.considered.ranking is None:
        # The check of the nominees refuses this, because none is eligible yet.
        return None
    return check_scoring_closed(cycle) or check_ranking_approved(cycle, conference, context.version)


def _check_consensus_nominees(
    data: b.TitleAgreed, title: TitleV3, context: EventContext
) -> Refused | None:
    """
    Check the units that are proposed for a title by consensus.

    They must be distinct, eligible members and fit within the title's quota. None may be a candidate for a
    title that excludes this one.
    """
    if len(set(data.units)) != len(data.units):
        return Refused(Code.OVERLAP, {"what": Phrase.NOMINEES})
    for unit in data.units:
        refusal = (
            check_candidate(context, unit, data.title)
            or check_eligibility(unit, data.title, context)
            or check_no_exclusive_title(unit, title, context)
            or check_nominee_not_already_voted_on(unit, data.title, context)
        )
        if refusal is not None:
            return refusal
    return check_recipient_kind(title, "unit") or check_quota_not_exhausted(
        data.title, len(data.units), context
    )
