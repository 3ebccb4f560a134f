"""Rules for proposing units for a title by consensus of the conference, without a ballot."""

from __future__ import annotations

from services.ballots.domain.conference import ranking_fault
from services.ballots.domain.council import quota_exceeded
from services.ballots.domain.event_context import Matter, member_fault, title_of
from services.ballots.domain.nominations import eligibility_fault
from services.ballots.domain.opening import exclusion_fault, roll_of
from services.ballots.domain.outcome import ranks_of
from services.ballots.domain.state import Conference, Cycle
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Title
from thidua.deciding import Judgement, Own, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_title_agreed(data: b.TitleAgreed, context: Matter, cycle: Cycle) -> Judgement:
    """
    Validate a consensus on a title and derive a proposal for each unit, in ranking order.

    Every attending voter counts as agreeing. The units do not compete, so no proposal departs from the
    ranking.
    """
    conference = cycle.conferences.get(data.conference)
    if conference is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CONFERENCE, "given": data.conference})
    title = title_of(context, data.title)
    if isinstance(title, Refused):
        return title
    roll = roll_of(context, cycle)
    refusal = _check_conference(data, context, cycle, conference, roll) or _check_units(
        data, title, context, cycle
    )
    if refusal is not None:
        return refusal
    ranks = ranks_of(cycle)
    earlier_proposals = sum(proposal.title == data.title for proposal in cycle.proposals)
    ordered = sorted(data.units, key=lambda unit: (ranks[unit], unit))
    places = [ranks[unit] for unit in ordered]
    proposals = (
        b.ProposalRecorded(
            title=data.title,
            unit=unit,
            order=earlier_proposals + places.index(ranks[unit]) + 1,
            ballot=data.ballot,
            votes=len(conference.attending & roll),
            against_ranking=False,
        )
        for unit in ordered
    )
    return Recorded(tuple(Own(recorded, cycle.frame.subject) for recorded in proposals))


def _check_conference(
    data: b.TitleAgreed,
    context: Matter,
    cycle: Cycle,
    conference: Conference,
    roll: frozenset[str],
) -> Refused | None:
    """Check that the presiding unit records the consensus at a quorate conference that accepted the current ranking."""
    if conference.state != "open":
        return state_fault(
            Fact[f"CONFERENCE_{conference.state.upper()}"], b.ConferenceOpened.word()
        )
    if context.event.unit != conference.presiding:
        return Refused(
            Code.ROLE_REQUIRED, {"required": [Fact.PRESIDING], "held": sorted(context.roles)}
        )
    if data.title not in context.organisation.by_consent:
        return state_fault(Fact.TITLE_NOT_BY_CONSENT(data.title), b.BallotOpened.word())
    used_names = {
        *cycle.ballots,
        *cycle.elections,
        *(proposal.ballot for proposal in cycle.proposals),
    }
    if data.ballot in used_names:
        return Refused(Code.ALREADY_DONE, {"what": Fact.BALLOT_NAMED(data.ballot)})
    rulebook = cycle.frame.rulebook
    present = len(conference.attending & roll)
    if rulebook is not None and present < rulebook.voting.quorum.needed(len(roll)):
        needed = rulebook.voting.quorum.needed(len(roll))
        return Refused(Code.NO_QUORUM, {"present": present, "needed": needed})
    return ranking_fault(conference.accepted or 0, cycle)


def _check_units(
    data: b.TitleAgreed, title: Title, context: Matter, cycle: Cycle
) -> Refused | None:
    """Check that the units are distinct, eligible members, fit the quota and are not in line for a conflicting title."""
    if len(set(data.units)) != len(data.units):
        return Refused(Code.OVERLAP, {"what": Fact.NOMINEES})
    for unit in data.units:
        refusal = (
            member_fault(context, unit)
            or eligibility_fault(unit, data.title, context)
            or exclusion_fault(unit, title, context, cycle)
        )
        if refusal is not None:
            return refusal
        if (unit, data.title) in cycle.proposed:
            what = Fact.EVENT_OF_TITLE(b.ProposalRecorded.word(), data.title, unit)
            return Refused(Code.ALREADY_DONE, {"what": what})
    quota = context.decisions.quotas.get(data.title, title.quota)
    proposal_count = len(data.units) + sum(
        proposal.title == data.title for proposal in cycle.proposals
    )
    return (
        None
        if quota is None or proposal_count <= quota
        else quota_exceeded(data.title, quota, proposal_count)
    )
