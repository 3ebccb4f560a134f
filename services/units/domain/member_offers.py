"""Actions available to a cluster member: registration, reports, self-scoring, cross-checks and protests."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Final, get_args

from services.units.domain.reports import points_for_report_punctuality, report_deadline
from services.units.domain.scoring.scoring_table import ZERO, find_score_band
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.deciding.offers import HASH, TEXT, Offer, free_name
from thidua.deciding.registry import regulation_in_force

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.units.domain.event_context import CycleContext
    from thidua.contracts.rulebook import Band, CriterionV3

_REPORT_KINDS: Final = get_args(u.ReportSubmittedV3.model_fields["kind"].annotation)

MAX_DOCUMENT_OFFERS: Final = 100
"""
Maximum number of documents offered for signing; more than a unit has in a year.

The limit stops a client that resubmits its report every hour from flooding the unit's workspace.
"""


def available_member_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """Yield the candidate actions of *unit*, in the order in which they occur during a year."""
    yield _available_registration_action(context, unit)
    yield from _available_report_actions(context, unit)
    yield from _available_period_report_actions(context, unit)
    yield from _available_score_sheet_actions(context, unit)
    yield from _available_cross_check_actions(context, unit)
    yield from _available_protest_actions(context, unit)
    yield from available_signed_document_actions(context, unit)


def _available_registration_action(context: CycleContext, unit: str) -> Offer:
    regulation = regulation_in_force(context.registry, context.shared_cycle_state)
    titles = () if regulation is None else regulation.titles
    aims = tuple(u.Aim(title=title.code) for title in titles[:1]) or (u.Aim(title="0"),)
    return Offer(
        u.ParticipationRegistered(unit=unit, aims=aims),
        context.shared_cycle_state.subject,
        frozenset({"aims", "goals", "women_percent"}),
        None if regulation is None else regulation.deadlines.registration,
        owed=True,
    )


def _available_report_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield the actions that submit or withdraw a unit's report.

    The yearly report is a required task once the year has begun. So is the half-year report, if the
    regulation sets a deadline for it.
    """
    for kind in _REPORT_KINDS:
        deadline = report_deadline(context.registry, context.shared_cycle_state, kind)
        submitted = context.cycle.report_arrival_time(unit, kind, context.version) is not None
        yield Offer(
            u.ReportSubmittedV3(unit=unit, kind=kind),
            context.shared_cycle_state.subject,
            frozenset({"summary", "figures", "evidence"}),
            deadline,
            owed=_has_cycle_year_started(context)
            and not submitted
            and (kind == "yearly" or deadline is not None),
        )
        withdrawn = u.ReportWithdrawn(unit=unit, kind=kind, reason=TEXT)
        yield Offer(withdrawn, context.shared_cycle_state.subject, frozenset({"reason"}))


def _available_period_report_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield an action to submit a report for each additional reporting period, such as a quarter.

    The reports are required tasks once the year has begun.
    """
    organised = context.registry.organised(
        context.shared_cycle_state.cluster, context.shared_cycle_state.year
    )
    for period in organised.periods:
        yield Offer(
            u.PeriodReportedV2(unit=unit, period=period.code),
            context.shared_cycle_state.subject,
            frozenset({"summary", "figures", "evidence"}),
            organised.due(period, context.shared_cycle_state.year),
            owed=_has_cycle_year_started(context)
            and (unit, period.code) not in context.cycle.periods,
        )


def _available_score_sheet_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield the action with which a unit submits its self-assessed scores.

    It has the same deadline as the yearly report and is prefilled with the unit's current score sheet.
    """
    rulebook = context.shared_cycle_state.rulebook
    if rulebook is None:
        return
    current_sheet = context.cycle.sheets.get(unit)
    lines = rulebook.scoring.criteria_for_unit(unit).values()
    marks = (
        (_prefilled_self_score(context, unit, line) for line in lines)
        if current_sheet is None
        else (u.MarkV3(**dict(mark)) for mark in current_sheet.values())
    )
    yield Offer(
        u.ScoreSheetSubmittedV3(unit=unit, rulebook=rulebook.version, marks=tuple(marks)),
        context.shared_cycle_state.subject,
        frozenset({"marks"}),
        report_deadline(context.registry, context.shared_cycle_state, "yearly"),
        owed=_has_cycle_year_started(context) and current_sheet is None,
    )


def _has_cycle_year_started(context: CycleContext) -> bool:
    """Return whether the cycle's year has begun; a cycle may be opened in the year before."""
    return context.day.year >= context.shared_cycle_state.year


def _prefilled_self_score(context: CycleContext, unit: str, line: CriterionV3) -> u.MarkV3:
    """
    Return the prefilled self-score for a criterion.

    It is zero, unless the criterion scores punctual reporting; the points then follow from the report's
    submission date.
    """
    points = (
        ZERO if line.ladder is None else points_for_report_punctuality(context, unit, line.ladder)
    )
    return u.MarkV3(
        criterion=line.code,
        points=points,
        value=None if line.target is None else ZERO,
        note=TEXT if line.evidence else None,
    )


def _available_cross_check_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    plan = context.cycle.plan
    for team in () if plan is None else plan.teams:
        if plan is None or unit not in team.members:
            continue
        for checked in team.checks:
            findings = tuple(_suggest_score_corrections(context, checked))
            yield Offer(
                u.CrossCheckRecordedV3(unit=checked, team=team.team, findings=findings),
                context.shared_cycle_state.subject,
                frozenset({"findings"}),
                Deadline(date=plan.ends, kind="at-latest"),
                owed=True,
            )


def _suggest_score_corrections(context: CycleContext, unit: str) -> Iterator[u.FindingV3]:
    """
    Yield a suggested correction for each self-assessed score that differs from what the scoring table prescribes.

    The table prescribes points by how late a report was or by the range in which a measured value lies.
    """
    rulebook, sheet = context.shared_cycle_state.rulebook, context.cycle.sheets.get(unit, {})
    for code, line in () if rulebook is None else rulebook.scoring.lines.items():
        mark = sheet.get(code)
        if mark is None:
            continue
        points, value = mark.points, mark.value
        if line.ladder is not None:
            points = points_for_report_punctuality(context, unit, line.ladder)
        elif line.bands:
            band = None if value is None else find_score_band(line.bands, value)
            if band is None:
                band = next(
                    (candidate for candidate in line.bands if candidate.points == points),
                    line.bands[0],
                )
                value = _example_value_in_score_band(band)
            points = band.points
        if (points, value) != (mark.points, mark.value):
            yield u.FindingV3(criterion=code, points=points, value=value, reason=TEXT)


def _example_value_in_score_band(band: Band) -> Decimal:
    """Return an example of a measured value that lies within the scoring range *band*."""
    if band.low_belongs:
        return band.low
    return band.high if band.high_belongs else (band.low + band.high) / 2


def _available_protest_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield the actions with which a unit can protest against its cross-checked points, bonuses and penalties.

    A protest on a criterion is prefilled with the unit's self-assessed points.
    """
    cycle, subject = context.cycle, context.shared_cycle_state.subject
    used_names = {name for owner, name in cycle.protests if owner == unit}
    name, sheet = free_name(f"kn-{unit.lower()}", used_names), cycle.sheets.get(unit, {})
    input_fields = frozenset(
        {"claimed", "reason"} | ({"evidence"} if context.supports_corrections else set())
    )
    for code, checked_points in cycle.verified_points(unit).items():
        points = sheet[code].points if code in sheet else checked_points
        protest = u.ScoreProtestedV3(
            unit=unit, protest=name, criterion=code, claimed=points, reason=TEXT
        )
        yield Offer(protest, subject, input_fields)
    for (owner, contested), adjustment in cycle.adjustments.items():
        if owner == unit:
            claimed = ZERO if adjustment.kind == "minus" else adjustment.points
            against = s.AdjustmentProtested(
                unit=unit, protest=name, adjustment=contested, claimed=claimed, reason=TEXT
            )
            yield Offer(against, subject, input_fields)


def available_signed_document_actions(
    context: CycleContext, publisher: str | None
) -> Iterator[Offer]:
    """
    Yield the actions that attach a signed document to the latest events of *publisher*.

    Pass ``None`` as *publisher* to select the events that the service published itself, such as the ranking.
    """
    events = [
        event
        for event, published_by in context.cycle.events_with_document_to_sign().items()
        if published_by == publisher
    ]
    for event in events[-MAX_DOCUMENT_OFFERS:]:
        attached = u.PaperAttached(event=event, document=HASH)
        yield Offer(attached, context.shared_cycle_state.subject, frozenset({"document"}))
