"""Rules for award quotas and for votes of the authority's awards council (*Hội đồng Thi đua - Khen thưởng*)."""

from __future__ import annotations

from services.ballots.domain.decisions import CouncilVote
from services.ballots.domain.event_context import (
    EventContext,
    check_past_date,
    find_title,
    missing_prerequisites_refusal,
)
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Council
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def has_council_approved(vote: CouncilVote, council: Council) -> bool:
    """
    Return whether the council approved an award.

    The threshold is a share of all council members, present or not. If the share must be exceeded, a vote
    exactly at the share is a tie, which the council's chair breaks if the regulation allows it (TT 07/2019
    Art 26(4)).
    """
    share = council.threshold
    if share.reached(vote.votes, council.members):
        return True
    tie = vote.votes * share.den == share.num * council.members
    return tie and council.tie == "chair-decides" and vote.chair_agrees


def validate_quota_change(data: b.QuotaSet, context: EventContext) -> Judgement:
    """Validate a title's yearly quota, which cannot be lower than the number of awards already conferred."""
    title = find_title(context, data.title)
    if isinstance(title, Refused):
        return title
    awarded = context.count_awards(data.title)
    if awarded > data.quota:
        return quota_exceeded_refusal(data.title, data.quota, awarded)
    return Recorded()


def quota_exceeded_refusal(title: str, quota: int, given: int) -> Refused:
    """Return the refusal for exceeding a title's award quota."""
    facts = {"title": title, "quota": quota, "max": quota, "given": given}
    return Refused(Code.QUOTA_EXCEEDED, facts)


def validate_council_vote(data: b.CouncilVoted, context: EventContext) -> Judgement:
    """Validate a council vote, which needs a quorum and qualified dossiers and may be repeated."""
    title = find_title(context, data.title)
    if isinstance(title, Refused):
        return title
    if refusal := check_past_date(context, data.held_on):
        return refusal
    council = context.regulation.council if context.regulation is not None else None
    if council is None:
        return Refused(
            Code.REFERENCE_UNKNOWN,
            {"what": Fact.REGULATION, "given": context.shared_cycle_state.year},
        )
    return (
        _check_vote_counts(data, council) or _check_dossiers_qualified(data, context) or Recorded()
    )


def _check_vote_counts(data: b.CouncilVoted, council: Council) -> Refused | None:
    if data.present > council.members:
        return _inconsistent_counts_refusal(
            "present", "present <= members", council.members, data.present
        )
    if not council.quorum.reached(data.present, council.members):
        needed = council.quorum.needed(council.members)
        return Refused(Code.NO_QUORUM, {"present": data.present, "needed": needed})
    for unit, votes in sorted(data.votes.items()):
        if votes > data.present:
            return _inconsistent_counts_refusal(
                "votes", f"{unit}: votes <= present", data.present, votes
            )
    unknown_units = sorted(set(data.chair_agrees) - set(data.votes))
    if unknown_units:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.UNIT_IN_COUNCIL_VOTE, "given": unknown_units[0]}
        )
    return None


def _inconsistent_counts_refusal(rule: str, detail: str, expected: int, given: int) -> Refused:
    facts = {"rule": rule, "detail": detail, "expected": expected, "given": given}
    return Refused(Code.COUNT_ARITHMETIC, facts)


def _check_dossiers_qualified(data: b.CouncilVoted, context: EventContext) -> Refused | None:
    for unit in sorted(data.votes):
        dossier = context.decisions.dossiers.get(unit)
        if dossier is None or dossier.result != "qualified":
            return missing_prerequisites_refusal(unit, data.title, Fact.DOSSIER_APPRAISED_QUALIFIED)
    return None
