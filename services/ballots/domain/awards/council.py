"""Rules for award quotas and for votes of the authority's awards council (*Hội đồng Thi đua - Khen thưởng*)."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from services.ballots.domain.event_context import (
    EventContext,
    UnitTitle,
    check_past_date,
    find_title,
    missing_prerequisites_refusal,
)
from services.ballots.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Council
from thidua.deciding import Judgement, Recorded, Refused
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.awards import CouncilVote, council_votes_in_force
lazy from services.ballots.domain.state import AwardProcessState, Cycle


@dataclass(frozen=True, kw_only=True)
class State:
    """
    The quotas and council votes of a cycle.

    ``revisions`` counts, by title, the authority's decisions that may free a place or change the number of
    places; after each one, the cluster may vote on the title again.
    """

    quotas: Mapping[str, int] = field(default_factory=dict)
    council: Mapping[UnitTitle, CouncilVote] = field(default_factory=dict)
    council_sessions: Mapping[str, tuple[b.CouncilVoted, ...]] = field(default_factory=dict)
    revisions: Mapping[str, int] = field(default_factory=dict)


def decide_quota_set(data: b.QuotaSet, context: EventContext) -> Judgement:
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


def decide_council_voted(data: b.CouncilVoted, context: EventContext) -> Judgement:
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
            {"what": Phrase.REGULATION, "given": context.frame.year},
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
            Code.REFERENCE_UNKNOWN, {"what": Phrase.UNIT_IN_COUNCIL_VOTE, "given": unknown_units[0]}
        )
    return None


def _inconsistent_counts_refusal(rule: str, detail: str, expected: int, given: int) -> Refused:
    facts = {"rule": rule, "detail": detail, "expected": expected, "given": given}
    return Refused(Code.COUNT_ARITHMETIC, facts)


def _check_dossiers_qualified(data: b.CouncilVoted, context: EventContext) -> Refused | None:
    for unit in sorted(data.votes):
        dossier = context.decisions.dossiers.get(unit)
        if dossier is None or dossier.result != "qualified":
            return missing_prerequisites_refusal(
                unit, data.title, Phrase.DOSSIER_APPRAISED_QUALIFIED
            )
    return None


def evolve(cycle: Cycle, event: Event) -> Cycle:
    # A session adds to the earlier ones, so its correction must first undo the original.
    if event.correction is not None and isinstance(event.data, b.CouncilVoted):
        cycle = undo(cycle, event.data) or cycle
    decisions = cycle.decisions
    match event.data:
        case b.QuotaSet(title=title, quota=quota):
            quotas = {**decisions.quotas, title: quota}
            decisions = increment_title_revision(replace(decisions, quotas=quotas), title)
        case b.CouncilVoted(title=title):
            sessions = (*decisions.council_sessions.get(title, ()), event.data)
            decisions = _with_council_sessions(decisions, title, sessions)
        case _:
            return cycle
    return replace(cycle, decisions=decisions)


def increment_title_revision(decisions: AwardProcessState, title: str) -> AwardProcessState:
    """
    Return a copy of *decisions* in which the revision counter of *title* is increased by one.

    A revision is a decision of the authority that may change how many awards are available. After a revision,
    the cluster may vote on the title again.
    """
    revisions = {**decisions.revisions, title: decisions.revisions.get(title, 0) + 1}
    return replace(decisions, revisions=revisions)


def _with_council_sessions(
    decisions: AwardProcessState, title: str, sessions: tuple[b.CouncilVoted, ...]
) -> AwardProcessState:
    """Return the award process state with a new list of the council's voting sessions on *title*."""
    others = {award: vote for award, vote in decisions.council.items() if award[1] != title}
    return replace(
        decisions,
        council={**others, **council_votes_in_force(sessions)},
        council_sessions={**decisions.council_sessions, title: sessions},
    )


def undo(cycle: Cycle, item: EventData) -> Cycle | None:
    decisions = cycle.decisions
    match item:
        case b.QuotaSet(title=title) if title in decisions.quotas:
            earlier = replace(decisions, quotas=omit(decisions.quotas, title))
        case b.CouncilVoted(title=title) if decisions.council_sessions.get(title):
            earlier = _with_council_sessions(
                decisions, title, decisions.council_sessions[title][:-1]
            )
        case _:
            return None
    return replace(cycle, decisions=earlier)


def quota_actions(context: EventContext) -> Iterator[Offer]:
    for title in context.titles.values():
        if not title.state_level:
            awarded = context.count_awards(title.code)
            quota = b.QuotaSet(title=title.code, quota=awarded, basis=TEXT)
            yield Offer(quota, context.frame.subject, frozenset({"quota", "basis"}))


def vote_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield, for each award title, the action that records the awards council's vote.

    The vote covers the proposed units whose dossiers passed the appraisal.
    """
    regulation, decisions = context.regulation, context.decisions
    if regulation is None:
        return
    proposed = set(context.active_proposals)
    present = regulation.council.quorum.needed(regulation.council.members)
    qualified = [
        unit for unit, dossier in decisions.dossiers.items() if dossier.result == "qualified"
    ]
    for title in context.titles:
        units = [unit for unit in qualified if (unit, title) in proposed] or qualified
        if not units or not context.needs_council(title):
            continue
        voted = b.CouncilVoted(
            title=title, held_on=context.day, present=present, votes=dict.fromkeys(units, 0)
        )
        waiting = {
            (unit, title) for unit in units
        } & context.undecided_proposals - decisions.council.keys()
        input_fields = frozenset({"held_on", "present", "votes", "chair_agrees"})
        yield Offer(voted, context.frame.subject, input_fields, is_required=bool(waiting))


QUOTAS: Final[Topic[b.QuotaSet]] = Topic[b.QuotaSet](
    rules={b.QuotaSet: decide_quota_set}, evolve=evolve, undo=undo, authority_actions=quota_actions
)
VOTES: Final[Topic[b.CouncilVoted]] = Topic[b.CouncilVoted](
    rules={b.CouncilVoted: decide_council_voted},
    evolve=evolve,
    undo=undo,
    authority_actions=vote_actions,
)
"""Separate from the quotas, because the dossiers come between them in the authority's work."""
