"""Units' reports, also for a cluster's additional periods, and the points for punctual reporting."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Final, get_args

from services.units.domain.event_context import (
    CycleContext,
    check_publisher,
    check_scoring_open,
    first_duplicate,
)
from services.units.domain.evidence import check_evidence_criterion
from services.units.domain.topic import SharedState, Topic
from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.contracts.rulebook import Deadlines, Ladder
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import Frame, Registry, cycle_date_range, regulation_in_force
from thidua.deciding.rule_versions import (
    REPORTS_CHANGED_AFTER_CROSS_CHECK_SINCE,
    WITHDRAWAL_RESTORES_REPORT_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.corrections import unknown_item_refusal
from thidua_server.rules.joining import exempting_days, owed_since
from thidua_server.rules.points import Reporting, deadline_of_report, points_for_delay
from thidua_server.rules.reports import has_content
from thidua_server.rules.topic import only_generated
lazy from services.units.domain.state import Cycle

_REPORT_KINDS: Final = get_args(u.ReportSubmittedV3.model_fields["kind"].annotation)


@dataclass(frozen=True)
class Report:
    """
    A submitted report: the time that counts as its arrival, and the earlier report of the same kind that it replaced.

    ``event`` is the hash of its latest version, which the unit signed itself if it ``is_own``. ``had_content`` is
    true if any version with this arrival time had content.
    """

    arrived: datetime
    event: str = field(default="", compare=False)
    is_own: bool = field(default=True, compare=False)
    had_content: bool = field(default=False, compare=False)
    replaced: Report | None = None

    @classmethod
    def of(cls, event: Event, replaced: Report | None = None) -> Report:
        is_own = event.onbehalfof is None
        return cls(event.effective, event.hash, is_own, has_content(dict(event.data)), replaced)

    def corrected_by(self, event: Event) -> Report:
        """Return the report after a correction. Only a recorder's can change its date."""
        new = Report.of(event, self.replaced)
        if not new.is_own:
            return new
        return replace(new, arrived=self.arrived, had_content=self.had_content or new.had_content)

    def dated(self, arrived: datetime) -> Report:
        """Return the report with the date of an earlier one that had content."""
        return replace(self, arrived=arrived, had_content=True)


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The units' reports.

    ``reports`` holds the current report by unit and kind, and ``withdrawn`` the keys whose latest event was a
    withdrawal. ``restorable`` holds each withdrawn report until another is submitted.
    """

    reports: Mapping[tuple[str, str], Report | None] = field(default_factory=dict)
    withdrawn: frozenset[tuple[str, str]] = frozenset()
    restorable: Mapping[tuple[str, str], Report | None] = field(default_factory=dict)
    periods: Mapping[tuple[str, str], Report] = field(default_factory=dict)

    def report_arrival_time(self, unit: str, kind: str, version: int) -> datetime | None:
        """
        Return when the current report of *kind* from *unit* arrived, or ``None`` if there is none.

        *version* is the version of the decision rules; in version 1, a withdrawal does not restore the
        previous report.
        """
        if version < WITHDRAWAL_RESTORES_REPORT_SINCE and (unit, kind) in self.withdrawn:
            # In judge version 1, a withdrawal did not restore the earlier report.
            return None
        report = self.reports.get((unit, kind))
        return None if report is None else report.arrived

    def reporting(self, unit: str, registry: Registry, version: int) -> Reporting:
        """Return the facts from which the points of *unit* for punctuality follow."""
        times = {kind: self.report_arrival_time(unit, kind, version) for kind in _REPORT_KINDS}
        return Reporting(
            deadlines_in_force(registry, self.frame),
            {kind: local_day(at) for kind, at in times.items() if at},
            exempting_days(registry, self.frame, version).get(unit),
        )


def decide_report_submitted(data: u.ReportSubmittedV3, context: CycleContext) -> Judgement:
    """
    Validate a unit's report; it may replace the previous one while :func:`check_reports_open` allows.

    A late report is accepted but earns fewer points. A correction keeps the report's original date, so it
    changes no points and is accepted after the cross-check too. The exception is a correction by someone who
    entered the report on the unit's behalf: it may change the date, which that person may have mistyped.
    """
    if refusal := check_publisher(context, data, data.unit):
        return refusal
    if context.event.correction is None:
        refusal = check_reports_open(context, data.unit)
    elif context.event.onbehalfof:
        refusal = _check_restated_date(data, context)
    if refusal:
        return refusal
    if twice := first_duplicate(tuple(evidence.sha256 for evidence in data.evidence)):
        return Refused(Code.OVERLAP, {"what": Phrase.OTHER_EVIDENCE, "given": twice})
    for evidence in data.evidence:
        if refusal := check_evidence_criterion(context, evidence):
            return refusal
    kept = _date_to_keep(context.cycle.reports.get((data.unit, data.kind)), context)
    if kept is None:
        return Recorded()
    dated = u.ReportDateKept(unit=data.unit, kind=data.kind, sent_at=kept)
    return Recorded((DerivedEvent(dated, context.frame.subject),))


def _date_to_keep(replaced: Report | None, context: CycleContext) -> datetime | None:
    """
    Return the arrival time that a unit's report takes over from its own earlier one, if it does.

    An empty report holds no date for a later one, and a recorder's date remains the recorder's to correct.
    """
    event = context.event
    is_replacement = event.correction is None and event.onbehalfof is None
    if context.version < u.ReportDateKept.SINCE or not is_replacement or replaced is None:
        return None
    has_signed_copy = any(signed == replaced.event for signed, _ in context.cycle.signed)
    if replaced.is_own and (replaced.had_content or has_signed_copy):
        return replaced.arrived
    return None


def decide_report_withdrawn(data: u.ReportWithdrawn, context: CycleContext) -> Judgement:
    """Validate a report's withdrawal; the report that it had replaced becomes current again."""
    if refusal := check_publisher(context, data, data.unit) or check_reports_open(
        context, data.unit
    ):
        return refusal
    if context.cycle.report_arrival_time(data.unit, data.kind, context.version) is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.REPORT_OF_KIND(data.kind), "given": data.unit}
        )
    return Recorded()


def points_for_report_punctuality(context: CycleContext, unit: str, ladder: Ladder) -> Decimal:
    """
    Return the points that *unit* earns for submitting its report on time.

    The argument *ladder* maps the number of days late to points. A unit that still owes the report gets
    the minimum.
    """
    return context.cycle.reporting(unit, context.registry, context.version).points(ladder)


def deadlines_in_force(registry: Registry, frame: Frame) -> Deadlines:
    """Return the year's deadlines, with their extensions."""
    regulation = regulation_in_force(registry, frame)
    return Deadlines() if regulation is None else regulation.deadlines


def report_deadline(registry: Registry, frame: Frame, kind: str) -> Deadline | None:
    """Return the year's deadline for reports of *kind*, or ``None`` if the regulation sets none."""
    return deadline_of_report(deadlines_in_force(registry, frame), kind)


def check_reports_open(context: CycleContext, unit: str) -> Refused | None:
    """Refuse to replace or withdraw a report of *unit* once scoring is closed, because points depend on its date."""
    if context.version < REPORTS_CHANGED_AFTER_CROSS_CHECK_SINCE:
        return _check_reports_open_until_cross_check(context, unit)
    return check_scoring_open(context)


def _check_reports_open_until_cross_check(context: CycleContext, unit: str) -> Refused | None:
    """Before judge version 4, a unit's points for punctuality were fixed by its cross-check."""
    closed, checked = check_scoring_open(context), check_not_cross_checked(context, unit)
    return (closed or checked) if context.supports_corrections else (checked or closed)


def check_not_cross_checked(context: CycleContext, unit: str) -> Refused | None:
    """
    Refuse the event if the scores of *unit* have already been cross-checked.

    From version 3 of the decision rules, the refusal explains how to proceed.
    """
    if unit not in context.cycle.checking_teams:
        return None
    needed = (
        Phrase.CROSS_CHECK_WITHDRAWN_FIRST
        if context.supports_corrections
        else Phrase.NOT_CROSS_CHECKED
    )
    return state_fault(Phrase.CROSS_CHECKED(unit), needed(unit))


def _check_restated_date(data: u.ReportSubmittedV3, context: CycleContext) -> Refused | None:
    """
    Refuse to change a report's submission date once other results depend on that date.

    The date can determine the unit's cross-checked points for punctuality, and can break ties in the ranking.
    """
    arrived = context.cycle.report_arrival_time(data.unit, data.kind, context.version)
    if arrived is None or local_day(arrived) == context.day:
        return None
    rulebook = context.frame.rulebook
    deadline = report_deadline(context.registry, context.frame, data.kind)
    if deadline is None or rulebook is None:
        return check_scoring_open(context)
    changes_points = any(
        points_for_delay(line.ladder, deadline.days_late(context.day))
        != points_for_report_punctuality(context, data.unit, line.ladder)
        for line in rulebook.scoring.lines.values()
        if line.ladder is not None and line.ladder.report == data.kind
    )
    return check_reports_open(context, data.unit) if changes_points else check_scoring_open(context)


def decide_period_reported(data: u.PeriodReportedV2, context: CycleContext) -> Judgement:
    """Validate a report on a period that the cluster defines; a later report replaces it while the cycle is open."""
    if refusal := check_publisher(context, data, data.unit):
        return refusal
    periods = context.registry.organised(context.frame.cluster, context.frame.year).periods
    if data.period not in {period.code for period in periods}:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.REPORT_PERIOD, "given": data.period})
    if twice := first_duplicate(tuple(evidence.sha256 for evidence in data.evidence)):
        return Refused(Code.OVERLAP, {"what": Phrase.OTHER_EVIDENCE, "given": twice})
    kept = _date_to_keep(context.cycle.periods.get((data.unit, data.period)), context)
    if kept is None:
        return Recorded()
    dated = u.ReportDateKept(unit=data.unit, kind="period", period=data.period, sent_at=kept)
    return Recorded((DerivedEvent(dated, context.frame.subject),))


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.ReportSubmittedV3(unit=unit, kind=kind) if event.correction is None:
            sent = Report.of(event, cycle.reports.get((unit, kind)))
            return _with_report(cycle, (unit, kind), sent)
        case u.ReportSubmittedV3(unit=unit, kind=kind):
            report = cycle.reports.get((unit, kind))
            corrected = report and report.corrected_by(event)
            return replace(cycle, reports={**cycle.reports, (unit, kind): corrected})
        case u.ReportDateKept() as kept:
            return _with_date_kept(cycle, kept)
        case u.ReportWithdrawn(unit=unit, kind=kind):
            report = cycle.reports.get((unit, kind))
            return replace(
                cycle,
                reports={**cycle.reports, (unit, kind): report and report.replaced},
                withdrawn=cycle.withdrawn | {(unit, kind)},
                restorable={**cycle.restorable, (unit, kind): report},
            )
        case u.PeriodReportedV2(unit=unit, period=period):
            report = cycle.periods.get((unit, period))
            sent = report.corrected_by(event) if report and event.correction else Report.of(event)
            return replace(cycle, periods={**cycle.periods, (unit, period): sent})
        case _:
            return cycle


def _with_date_kept(cycle: Cycle, kept: u.ReportDateKept) -> Cycle:
    key = (kept.unit, kept.period or kept.kind)
    if kept.period:
        return replace(
            cycle, periods={**cycle.periods, key: cycle.periods[key].dated(kept.sent_at)}
        )
    report = cycle.reports[key]
    return _with_report(cycle, key, report and report.dated(kept.sent_at))


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.ReportWithdrawn(unit=unit, kind=kind):
            if (unit, kind) not in context.cycle.restorable:
                return unknown_item_refusal(item)
            return check_reports_open(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.ReportSubmittedV3(unit=unit, kind=kind) if (
            cycle.reports.get((unit, kind)) is not None
        ):
            return cycle
        case u.ReportWithdrawn(unit=unit, kind=kind):
            # An upheld dispute undoes it even after a later report, so _check_withdrawable tests for that.
            return _with_report(cycle, (unit, kind), cycle.restorable.get((unit, kind)))
        case u.PeriodReportedV2(unit=unit, period=period) if (unit, period) in cycle.periods:
            return replace(cycle, periods=omit(cycle.periods, (unit, period)))
        case _:
            return None


def _with_report(cycle: Cycle, key: tuple[str, str], report: Report | None) -> Cycle:
    return replace(
        cycle,
        reports={**cycle.reports, key: report},
        withdrawn=cycle.withdrawn - {key},
        restorable=omit(cycle.restorable, key),
    )


def _member_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    yield from _available_report_actions(context, unit)
    yield from _available_period_report_actions(context, unit)


def _available_report_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield the actions that submit or withdraw a unit's report.

    The yearly report is a required task once the year has begun. So is the half-year report, if the
    regulation sets a deadline for it.
    """
    for kind in _REPORT_KINDS:
        deadline = report_deadline(context.registry, context.frame, kind)
        submitted = context.cycle.report_arrival_time(unit, kind, context.version) is not None
        offer = Offer(
            u.ReportSubmittedV3(unit=unit, kind=kind),
            context.frame.subject,
            frozenset({"summary", "figures", "evidence"}),
            deadline,
            is_required=has_cycle_year_started(context)
            and not submitted
            and (kind == "yearly" or deadline is not None),
        )
        yield owed_since(context.joining_day(unit), offer)
        withdrawn = u.ReportWithdrawn(unit=unit, kind=kind, reason=TEXT)
        yield Offer(withdrawn, context.frame.subject, frozenset({"reason"}))


def _available_period_report_actions(context: CycleContext, unit: str) -> Iterator[Offer]:
    """
    Yield an action to submit a report for each additional reporting period, such as a quarter.

    The reports are required tasks once the year has begun.
    """
    organised = context.registry.organised(context.frame.cluster, context.frame.year)
    for period in organised.periods:
        offer = Offer(
            u.PeriodReportedV2(unit=unit, period=period.code),
            context.frame.subject,
            frozenset({"summary", "figures", "evidence"}),
            organised.due(period, context.frame.year),
            is_required=has_cycle_year_started(context)
            and (unit, period.code) not in context.cycle.periods,
        )
        yield owed_since(context.joining_day(unit), offer)


def has_cycle_year_started(context: CycleContext) -> bool:
    """Return whether the cycle's year has begun; a cycle may be opened in the year before."""
    first_day, _ = cycle_date_range(context.registry, context.frame)
    return context.day >= first_day


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        u.ReportSubmittedV3: decide_report_submitted,
        u.ReportWithdrawn: decide_report_withdrawn,
        u.PeriodReportedV2: decide_period_reported,
        **only_generated(u.ReportDateKept),
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    replacing=(u.ReportSubmittedV3,),
    member_actions=_member_actions,
)
