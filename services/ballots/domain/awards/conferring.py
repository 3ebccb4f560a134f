"""
Rules for conferring, refusing, revoking and downgrading awards.

The cluster only proposes an award (*đề nghị*). Only a decision of the authority (*quyết định*) confers or
revokes it.
"""

from __future__ import annotations

from datetime import date
from fractions import Fraction
from math import ceil

from services.ballots.domain.awards.council import has_council_approved, quota_exceeded_refusal
from services.ballots.domain.decisions import UnitTitle
from services.ballots.domain.event_context import (
    EventContext,
    check_membership,
    check_past_date,
    check_recipient_kind,
    find_title,
    missing_prerequisites_refusal,
)
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Title
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.registry import heirs
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def reward_amount(title: Title, salary: int, step: int) -> int:
    """
    Return the reward in đồng: the title's multiple × base salary × factor, rounded up to a multiple of *step*.

    See NĐ 91/2017 Arts 68-73.
    """
    exact = Fraction(title.multiple) * salary * title.factor
    return max(0, ceil(exact / step)) * step


def validate_national_title_proposal(
    data: b.StateTitleProposed, context: EventContext
) -> Judgement:
    """
    Validate the proposal of a unit for a national (State-level) title.

    Once proposed, the unit cannot receive any title that is incompatible with that one.
    """
    title = find_title(context, data.title, state_level=True)
    if isinstance(title, Refused):
        return title
    may_propose_any_unit = context.roles & {Role.CHAIR, Role.DEPUTY, Role.AUTHORITY}
    if not may_propose_any_unit and context.event.unit != data.unit:
        facts = {"required": [f"{Role.MEMBER} {data.unit}"], "held": sorted(context.roles)}
        return Refused(Code.ROLE_REQUIRED, facts)
    if refusal := check_membership(context, data.unit):
        return refusal
    if (data.unit, data.title) in context.decisions.state_titles:
        return Refused(Code.ALREADY_DONE, {"what": Fact.STATE_TITLE(data.title, data.unit)})
    return (
        check_exclusive_titles(
            context, data.unit, title, context.decisions.titles_held_by(data.unit)
        )
        or Recorded()
    )


def validate_award_decision(data: b.AwardDecided, context: EventContext) -> Judgement:
    """
    Validate the conferral of an award, including its prerequisites, quota and reward amount.

    The cluster must have proposed the unit for some title, not necessarily this one. The council must have
    approved the title that is conferred, unless the regulation requires no council vote for it.
    """
    title = find_title(context, data.award)
    if isinstance(title, Refused):
        return title
    award = (data.unit, data.award)
    if award in context.decisions.awards:
        return Refused(Code.ALREADY_DONE, {"what": f"{data.award} {data.unit}"})
    return (
        check_past_date(context, data.decided_on)
        or check_prerequisites(context, award, data.decided_on)
        or check_recipient_kind(title, "unit")
        or check_not_suspended(context, data.unit)
        or check_exclusive_titles(
            context, data.unit, title, context.decisions.titles_held_by(data.unit)
        )
        or check_quota(context, title)
        or check_reward_amount(context, title, data.decided_on, data.reward)
        or Recorded()
    )


def validate_award_refusal(data: b.AwardRefused, context: EventContext) -> Judgement:
    """Validate the authority's rejection of an award proposal; a conferred award must be revoked instead."""
    proposal = (data.unit, data.title)
    if proposal not in context.cycle.proposed_unit_titles:
        return missing_prerequisites_refusal(data.unit, data.title, b.ProposalRecorded.word())
    if proposal in context.decisions.awards:
        facts = {"state": b.AwardDecided.word(), "needed": b.AwardRevoked.word()}
        return Refused(Code.STATE_FORBIDS, facts)
    if proposal in context.decisions.refused:
        return Refused(
            Code.ALREADY_DONE,
            {"what": Fact.EVENT_OF_TITLE(b.AwardRefused.word(), data.title, data.unit)},
        )
    return Recorded()


def validate_award_revoked_event(data: b.AwardRevoked, context: EventContext) -> Judgement:
    """Validate the revocation of a current award, which is allowed even years later (NĐ 91/2017 Art 78)."""
    return _check_award_correction(context, (data.unit, data.award), data.decided_on) or Recorded()


def validate_award_downgraded_event(data: b.AwardDowngraded, context: EventContext) -> Judgement:
    """Validate the replacement of an award by a lesser one, whose reward is calculated on the new decision's date."""
    if refusal := _check_award_correction(context, (data.unit, data.award), data.decided_on):
        return refusal
    title, lesser = find_title(context, data.award), find_title(context, data.to)
    if isinstance(title, Refused):
        return title
    if isinstance(lesser, Refused):
        return lesser
    if (data.unit, data.to) in context.decisions.awards:
        return Refused(Code.ALREADY_DONE, {"what": f"{data.to} {data.unit}"})
    if lesser.multiple * lesser.factor >= title.multiple * title.factor:
        return state_fault(data.award, Fact.LESSER_TITLE)
    kept = tuple(held for held in context.decisions.titles_held_by(data.unit) if held != data.award)
    return (
        check_exclusive_titles(context, data.unit, lesser, kept)
        or check_recipient_kind(lesser, "unit")
        or check_quota(context, lesser)
        or check_reward_amount(context, lesser, data.decided_on, data.reward)
        or Recorded()
    )


def validate_result_notification(data: b.ResultNotified, context: EventContext) -> Judgement:
    """
    Validate the notification of award results: the authority must have made a decision about each notified unit.

    From version 2 of the decision rules, the successors of merged units may be notified too.
    """
    decided = set(context.decisions.decided)
    if context.version > 1:
        decided.update(*(heirs(context.registry, unit, context.day) for unit in sorted(decided)))
    for unit in data.units:
        if unit not in decided:
            return missing_prerequisites_refusal(unit, "", b.AwardDecided.word())
    return check_past_date(context, data.notified_on) or Recorded()


def check_prerequisites(
    context: EventContext, award: UnitTitle, decided_on: date
) -> Refused | None:
    """
    Refuse an award whose prerequisites are not met.

    An award needs a proposal, a qualified dossier and the council's approval. It cannot be dated before the
    vote.
    """
    unit, title = award
    missing = []
    if all(code != unit for code, _ in context.cycle.proposed_unit_titles):
        missing.append(b.ProposalRecorded.word())
    dossier = context.decisions.dossiers.get(unit)
    if dossier is None or dossier.result != "qualified":
        missing.append(Fact.DOSSIER_APPRAISED_QUALIFIED)
    vote, regulation = context.decisions.council.get(award), context.regulation
    agreed = (
        vote is not None
        and regulation is not None
        and has_council_approved(vote, regulation.council)
    )
    if not agreed and context.needs_council(title):
        missing.append(b.CouncilVoted.word())
    if missing:
        return missing_prerequisites_refusal(unit, title, *missing)
    if vote is not None and decided_on < vote.held_on:
        facts = {"given": str(decided_on), "expected": Fact.DAY_OR_LATER(vote.held_on)}
        return Refused(Code.DATE_INVALID, facts)
    return None


def check_exclusive_titles(
    context: EventContext, unit: str, title: Title, held_titles: tuple[str, ...]
) -> Refused | None:
    """Refuse *title* if it is mutually exclusive with a title that the unit already holds."""
    for other in held_titles:
        other_title = context.titles.get(other)
        if other in title.excludes or (
            other_title is not None and title.code in other_title.excludes
        ):
            facts = {"unit": unit, "title": title.code, "other": other, "holds": other}
            return Refused(Code.EXCLUSIVE_TITLE, facts)
    return None


def check_quota(context: EventContext, title: Title) -> Refused | None:
    """Refuse a further award of *title* if its yearly quota is used up."""
    quota, award_count = context.quota(title.code), context.count_awards(title.code) + 1
    if quota is None or award_count <= quota:
        return None
    return quota_exceeded_refusal(title.code, quota, award_count)


def check_not_suspended(context: EventContext, unit: str) -> Refused | None:
    """
    Refuse a new award to a suspended unit (Decree 152/2025, Art. 4(4)).

    This applies from version 3 of the decision rules, unless the regulation or an exception allows the award.
    The correction of an earlier decision is not a new award.
    """
    suspension, regulation = context.eligibility_facts.suspended.get(unit), context.regulation
    if (
        not context.is_version_3
        or suspension is None
        or context.event.correction is not None
        or (regulation is not None and regulation.suspended != "not-considered")
        or (unit, "not-suspended") in context.eligibility_facts.exceptions
    ):
        return None
    facts = {"nominee": unit, "rule": "not-suspended", "fact": Fact.SUSPENDED(unit)}
    return Refused(Code.NOT_ELIGIBLE, facts)


def check_reward_amount(
    context: EventContext, title: Title, decided_on: date, amount: int
) -> Refused | None:
    """Refuse a reward amount that differs from the regulation's amount for *title* on the decision date."""
    salary, regulation = context.registry.salary(decided_on), context.regulation
    if salary is None or regulation is None:
        facts = {"what": Fact.BASE_SALARY, "given": str(decided_on)}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    expected = reward_amount(title, salary, regulation.reward_step)
    if amount == expected:
        return None
    return Refused(Code.REWARD_MISMATCH, {"expected": expected, "given": amount})


def _check_award_correction(
    context: EventContext, award: UnitTitle, decided_on: date
) -> Refused | None:
    """Refuse a revocation or downgrade if the award is not in force or the decision date is invalid."""
    awarded_on = context.decisions.awards.get(award)
    if awarded_on is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Fact.AWARD, "given": f"{award[1]} {award[0]}"}
        )
    if decided_on < awarded_on:
        facts = {"given": str(decided_on), "expected": Fact.DAY_OR_LATER(awarded_on)}
        return Refused(Code.DATE_INVALID, facts)
    return check_past_date(context, decided_on)
