"""
Actions available to a cluster's chair and deputy.

They adopt the rulebook, plan the cross-check of scores, give bonuses and penalties, resolve protests and
close scoring.
"""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Final

from services.units.domain.classes import available_class_actions
from services.units.domain.member_offers import available_signed_document_actions
from services.units.domain.scoring.replanning import is_plan_stuck, revised_plan
from services.units.domain.scoring.reviews import available_approval_actions
from services.units.domain.scoring.scoring_table import ZERO
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import (
    CriterionV3,
    Question,
    Requirements,
    ScoringTableV3,
    VotingRules,
)
from thidua.deciding.offers import TEXT, Offer, free_name, may_too
from thidua.deciding.registry import regulation_in_force

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.units.domain.event_context import CycleContext
    from thidua.contracts.base import Deadline

_TOTAL_POINTS: Final = Decimal(100)
_MORE_THAN_HALF: Final = Share(num=1, den=2, op="more-than")
_MINIMAL_RULEBOOK: Final = {
    "basis": TEXT,
    "scoring": ScoringTableV3(
        total=_TOTAL_POINTS,
        step=Decimal("0.5"),
        criteria=(CriterionV3(code="I", group="I", name_vi=TEXT, maximum=_TOTAL_POINTS),),
    ),
    "ties": (),
    "voting": VotingRules(
        quorum=_MORE_THAN_HALF,
        self_vote=True,
        written_opinions=True,
        suspended_vote=True,
        questions=(
            Question(
                about="chair", form="agree", threshold=_MORE_THAN_HALF, base="members", places=1
            ),
        ),
    ),
    "requirements": Requirements(),
}
"""Fields of the minimal valid rulebook, used to prefill the form for a cluster that has never had one."""


def available_officer_actions(context: CycleContext, chair: str | None) -> Iterator[Offer]:
    """
    Yield the actions that a cluster's chair or deputy might take.

    They are required tasks for the chair and optional for a deputy. The exception is a protest by the chair's
    own unit, which the deputy must resolve.
    """
    chair_offers = _available_chair_actions(context)
    yield from chair_offers if context.event.unit == chair else may_too(chair_offers)
    yield from _available_protest_resolution_actions(context, chair)
    yield from available_approval_actions(context)
    yield from available_class_actions(context, chair)
    yield from available_signed_document_actions(context, None)


def _available_chair_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield the chair's actions for the year.

    An action that must precede a step with a deadline is given that step's deadline.
    """
    regulation = regulation_in_force(context.registry, context.shared_cycle_state)
    pledge = None if regulation is None else regulation.deadlines.pledge_sent
    report = None if regulation is None else regulation.deadlines.cluster_report
    yield from _available_rulebook_actions(context, pledge)
    yield from _available_mid_year_review_actions(context)
    yield from _available_cross_check_plan_actions(context)
    yield from _available_adjustment_actions(context)
    subject = context.shared_cycle_state.subject
    yield Offer(u.ScoringClosed(), subject, frozenset({"note"}), report, owed=True)
    yield from _available_correction_actions(context)


def _available_rulebook_actions(context: CycleContext, until: Deadline | None) -> Iterator[Offer]:
    """
    Yield the actions that adopt the next version of the cluster's rulebook.

    Each is prefilled with the current rulebook, last year's, or a minimal one.
    """
    current = context.shared_cycle_state.rulebook
    version = 1 if current is None else current.version + 1
    new_fields = {"version": version, "adopted_on": context.day}
    input_fields = frozenset(u.RulebookAdoptedV3.model_fields) - {"version"}
    for base in (current, context.before.rulebook):
        if base is not None:
            adopted = base.model_copy(update=new_fields)
            yield Offer(
                adopted,
                context.shared_cycle_state.subject,
                input_fields,
                until,
                owed=current is None,
            )
    minimal = u.RulebookAdoptedV3.model_validate({**_MINIMAL_RULEBOOK, **new_fields})
    yield Offer(
        minimal, context.shared_cycle_state.subject, input_fields, until, owed=current is None
    )


def _available_mid_year_review_actions(context: CycleContext) -> Iterator[Offer]:
    if context.members:
        reported = (
            context.cycle.report_arrival_time(unit, "half-year", context.version)
            for unit in context.members
        )
        review = u.MidYearReviewHeld(
            held_on=context.day,
            place=TEXT,
            present=context.members,
            reports=sum(report is not None for report in reported),
        )
        yield Offer(
            review, context.shared_cycle_state.subject, frozenset(u.MidYearReviewHeld.model_fields)
        )


def _available_cross_check_plan_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield the actions that plan which teams verify which units' scores.

    One is prefilled with the current plan, if there is one, and one with that plan adjusted to the current
    members. The default plan has two teams that check each other's units.
    """
    plan, members, input_fields = (
        context.cycle.plan,
        context.members,
        frozenset(u.CrossCheckPlanned.model_fields),
    )
    if plan is not None:
        subject, is_stuck = context.shared_cycle_state.subject, is_plan_stuck(plan, context)
        if not is_stuck:
            yield Offer(plan, subject, input_fields)
        yield Offer(revised_plan(plan, context), subject, input_fields, owed=is_stuck)
    half = len(members) // 2
    first, second = members[:half], members[half:]
    teams = tuple(
        u.Team(team=f"doan-{number}", lead=team[0], members=team, checks=checks)
        for number, (team, units) in enumerate(((first, second), (second, first)), 1)
        if team
        and (checks := tuple(unit for unit in units if context.cycle.takes_part_in_scoring(unit)))
    )
    if teams:
        planned = u.CrossCheckPlanned(teams=teams, starts=context.day, ends=context.day)
        yield Offer(planned, context.shared_cycle_state.subject, input_fields, owed=plan is None)


def _available_adjustment_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield one action that gives bonus points and one that gives penalty points, each with an unused identifier."""
    rulebook = context.shared_cycle_state.rulebook
    if rulebook is None:
        return
    used_names = {name for _, name in context.cycle.adjustments}
    input_fields = frozenset({"unit", "points", "reason", "evidence"})
    for unit in context.scored_members[:1]:
        for kind, stem in (("bonus", "thuong"), ("minus", "tru")):
            fields = {"unit": unit, "adjustment": free_name(stem, used_names), "kind": kind}
            adjusted = u.PointsAdjusted.model_validate(
                {**fields, "points": rulebook.scoring.step, "reason": TEXT}
            )
            yield Offer(adjusted, context.shared_cycle_state.subject, input_fields)


def _available_protest_resolution_actions(
    context: CycleContext, chair: str | None
) -> Iterator[Offer]:
    """Yield an action to resolve each open protest."""
    for (unit, name), protest in context.cycle.protests.items():
        if protest.open:
            rejected = u.ProtestResolved(unit=unit, protest=name, outcome="rejected", reason=TEXT)
            input_fields = frozenset({"outcome", "points", "reason"})
            owed = (unit == chair) != (context.event.unit == chair)
            yield Offer(rejected, context.shared_cycle_state.subject, input_fields, owed=owed)


def _available_correction_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield an action that corrects a score after the ranking was published.

    It is prefilled with the first manually scored criterion of another unit.
    """
    ranking = context.cycle.ranking
    rulebook = context.shared_cycle_state.rulebook
    if ranking is None or rulebook is None:
        return
    unit = next((row.unit for row in ranking.rows if row.unit != context.event.unit), None)
    manually_scored = (
        criterion
        for code, criterion in rulebook.scoring.criteria_for_unit(unit or "").items()
        if not criterion.ladder
        and not criterion.bands
        and (unit, "review", code) not in context.cycle.changes
    )
    line = next(manually_scored, None)
    if line is None or unit is None:
        return
    points = ZERO if context.cycle.verified_points(unit).get(line.code) else line.maximum
    corrected = u.ScoreCorrectedV3(
        unit=unit, criterion=line.code, points=points, reason=TEXT, reference=TEXT
    )
    yield Offer(
        corrected, context.shared_cycle_state.subject, frozenset(u.ScoreCorrectedV3.model_fields)
    )
