"""The units service's state of one cycle, and the function that applies recorded events to it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Final, Literal, get_args

from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import classes as c
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_data
from thidua.deciding._recording_state import signer_code
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import omit, replace
from thidua.deciding.registry import Frame

_PLEDGE_EVENTS: Final = (
    p.PledgeSigned,
    p.ExampleReported,
    p.ExampleAdopted,
    p.PledgeEventWithdrawn,
)
TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(u.UnitsCycleEvent), b.CountingBoardElected, *_PLEDGE_EVENTS}
)
"""Event types whose data changes this service's state, in addition to those that every service tracks."""
_SIGNABLE_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.ParticipationRegistered,
        u.ReportSubmittedV3,
        u.ScoreSheetSubmittedV3,
        u.CrossCheckPlanned,
        u.CrossCheckRecordedV3,
        u.RankingConsolidatedV2,
    }
)


@dataclass(frozen=True)
class Participation:
    """A unit's registration for the year; *women* is the percentage of women that the unit declared."""

    women: Decimal | None
    rx: datetime


@dataclass(frozen=True, slots=True)
class Report:
    """A submitted report: its arrival time and the earlier report of the same kind that it replaced."""

    arrived: datetime
    replaced: Report | None = None


@dataclass(frozen=True, slots=True)
class EventWithDocumentToSign:
    """
    A node in a linked list of the events from which a document is generated for signing.

    Each node also holds the unit that published the event. A year has many such events, and a linked list
    grows without being copied.
    """

    event: str
    unit: str | None
    before: EventWithDocumentToSign | None = field(default=None, repr=False)


@dataclass(frozen=True)
class CrossCheckResult:
    """The result of a unit's cross-check: the checking team and the points and measured values that it verified."""

    team: str
    points: Mapping[str, Decimal]
    values: Mapping[str, Decimal]


@dataclass(frozen=True)
class Adjustment:
    """
    Bonus or penalty points given to a unit.

    ``by`` is the unit of the officer who gave them. ``approved`` is true once a second party has approved
    them.
    """

    kind: str
    points: Decimal
    reason: str
    evidence: tuple[str, ...]
    by: str | None
    approved: bool = field(default=False, compare=False)


@dataclass(frozen=True)
class Protest:
    """
    A unit's protest against its points for one criterion, or against a bonus or penalty.

    ``open`` is true until the protest is resolved.
    """

    criterion: str | None = None
    adjustment: str | None = None
    open: bool = True


RecordState = Literal["recorded", "confirmed", "disputed", "upheld", "rejected"]


@dataclass(frozen=True)
class RecordOnBehalfOfUnit:
    """The state of an event that someone entered on a unit's behalf; ``is_changeable`` is false if it cannot be corrected."""

    unit: str
    recorder: str
    is_changeable: bool
    state: RecordState = "recorded"


Ground = Literal["protest", "adjustment", "correction", "review"]
"""The kind of decision that changed points: an upheld protest on a criterion or an adjustment, a score correction or a review."""


@dataclass(frozen=True)
class Cycle:
    """
    The scoring state of one cluster's year; mappings are keyed by unit code.

    ``last_signable`` is the latest event with a document to sign, and ``signed`` lists the signed files attached
    to such events. ``reports`` holds the current report by unit and kind, and ``withdrawn`` the keys whose
    latest event was a withdrawal. ``adjustments`` and ``protests`` are keyed by unit and the name that the
    publisher chose. ``classed`` holds each unit's manually assigned class. ``examples`` maps each good
    example to its unit, and ``learned`` lists the other units that adopted it.

    ``restorable`` holds each withdrawn report until another is submitted. ``changes`` holds the criterion and
    points of each decision after a cross-check, oldest first, by unit, ground and the decision's name.
    """

    frame: Frame
    exceptions: frozenset[tuple[str, str]] = frozenset()
    suspended: frozenset[str] = frozenset()
    lifted: frozenset[str] = frozenset()
    participations: Mapping[str, Participation] = field(default_factory=dict)
    reports: Mapping[tuple[str, str], Report | None] = field(default_factory=dict)
    withdrawn: frozenset[tuple[str, str]] = frozenset()
    restorable: Mapping[tuple[str, str], Report | None] = field(default_factory=dict)
    evidence: frozenset[tuple[str, str]] = frozenset()
    sheets: Mapping[str, Mapping[str, u.Mark]] = field(default_factory=dict)
    plan: u.CrossCheckPlanned | None = None
    checks: Mapping[str, CrossCheckResult] = field(default_factory=dict)
    changes: Mapping[tuple[str, Ground, str], tuple[str, Decimal]] = field(default_factory=dict)
    adjustments: Mapping[tuple[str, str], Adjustment] = field(default_factory=dict)
    deductions: Mapping[tuple[str, str], Decimal] = field(default_factory=dict)
    protests: Mapping[tuple[str, str], Protest] = field(default_factory=dict)
    scoring_closed: bool = False
    ranking: u.RankingConsolidatedV2 | None = None
    reviewed: bool = False
    committed: frozenset[tuple[str, str]] = frozenset()
    signers: frozenset[tuple[str, str]] = frozenset()
    last_signable: EventWithDocumentToSign | None = None
    signed: frozenset[tuple[str, str]] = frozenset()
    classes: c.ClassesAdopted | None = None
    classed: Mapping[str, str] = field(default_factory=dict)
    periods: frozenset[tuple[str, str]] = frozenset()
    examples: Mapping[str, str] = field(default_factory=dict)
    learned: frozenset[tuple[str, str]] = frozenset()
    records: Mapping[str, RecordOnBehalfOfUnit] = field(default_factory=dict)
    """The records made on a unit's behalf, by event hash."""

    def report_arrival_time(self, unit: str, kind: str, version: int) -> datetime | None:
        """
        Return when the current report of *kind* from *unit* arrived, or ``None`` if there is none.

        *version* is the version of the decision rules; in version 1, a withdrawal does not restore the
        previous report.
        """
        if version == 1 and (unit, kind) in self.withdrawn:
            # In judge version 1, a withdrawal did not restore the earlier report.
            return None
        report = self.reports.get((unit, kind))
        return None if report is None else report.arrived

    def verified_points(self, unit: str) -> dict[str, Decimal]:
        """Return the points of *unit* by criterion: those of its cross-check, with every later decision applied."""
        checked = self.checks.get(unit)
        if checked is None:
            return {}
        later = (
            change
            for key, change in self.changes.items()
            if key[0] == unit and key[1] != "adjustment"
        )
        return {**checked.points, **dict(later)}

    def adjusted_points(self, unit: str, kind: str) -> Decimal:
        """Return the sum of a unit's bonus or penalty points, according to *kind*, after protests and deductions."""
        points = {
            name: adjustment.points
            for (owner, name), adjustment in self.adjustments.items()
            if (owner, adjustment.kind) == (unit, kind)
        }
        for (owner, ground, _), (name, upheld) in self.changes.items():
            if (owner, ground) == (unit, "adjustment") and name in points:
                points[name] = upheld
        deducted = (
            value
            for (owner, _), value in self.deductions.items()
            if (owner, kind) == (unit, "minus")
        )
        return sum((*points.values(), *deducted), Decimal(0))

    def unapproved_bonuses(self) -> dict[tuple[str, str], Adjustment]:
        """Return the bonuses that officers gave their own units and that still await approval by a second party."""
        rulebook = self.frame.rulebook
        if rulebook is None or not rulebook.scoring.own_bonus_approval:
            return {}
        return {
            (unit, name): adjustment
            for (unit, name), adjustment in self.adjustments.items()
            if adjustment.kind == "bonus" and adjustment.by == unit and not adjustment.approved
        }

    def events_with_document_to_sign(self) -> Mapping[str, str | None]:
        """
        Return the events from which a document is generated for signing, oldest first.

        The result maps each event's hash to the unit that published it.
        """
        events, node = list[tuple[str, str | None]](), self.last_signable
        while node is not None:
            events.append((node.event, node.unit))
            node = node.before
        return dict(reversed(events))

    def takes_part_in_scoring(self, unit: str) -> bool:
        """Return whether *unit* takes part in scoring: it registered or was exempted from registering."""
        return unit in self.participations or (unit, "registration") in self.exceptions

    def personal_name_commitments(self, version: int) -> frozenset[tuple[str, str]]:
        """
        Return (unit, hash commitment) for each personal name recorded in the cycle.

        Version 1 of the decision rules includes only the members of counting boards.
        """
        return self.committed if version == 1 else self.committed | self.signers

    def scored_members(self, members: tuple[str, ...]) -> tuple[str, ...]:
        """Return the units in the argument *members* that take part in scoring."""
        return tuple(unit for unit in members if self.takes_part_in_scoring(unit))


def initial_cycle(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(Frame(subject))


def evolve_cycle_state(cycle: Cycle, event: Event) -> Cycle:
    """Return the state of *cycle* after applying *event*, which may belong to any service."""
    frame = evolve_frame(cycle.frame, event)
    if frame is not cycle.frame:
        cycle = replace(cycle, frame=frame)
    if event.onbehalfof is not None and event.subject == frame.subject:
        remedy = REMEDIES.get(type(event.data))
        is_changeable = isinstance(remedy, Remedy) and remedy.correctable
        record = RecordOnBehalfOfUnit(event.onbehalfof, signer_code(event.source), is_changeable)
        cycle = replace(cycle, records={**cycle.records, event.hash: record})
    if type(event.data) in _SIGNABLE_EVENTS:
        cycle = replace(
            cycle,
            last_signable=EventWithDocumentToSign(event.hash, event.unit, cycle.last_signable),
        )
    return _apply_scoring_event(cycle, event) if type(event.data) in TRACKED_EVENTS else cycle


def _apply_scoring_event(cycle: Cycle, event: Event) -> Cycle:  # noqa: C901, PLR0911, PLR0912 - one return per event
    match event.data:
        case u.ExceptionGranted(unit=unit, rule=rule):
            return replace(cycle, exceptions=cycle.exceptions | {(unit, rule)})
        case u.UnitSuspended(unit=unit):
            return replace(cycle, suspended=cycle.suspended | {unit})
        case u.SuspensionLifted(unit=unit):
            return replace(cycle, suspended=cycle.suspended - {unit}, lifted=cycle.lifted | {unit})
        case u.ParticipationRegistered(unit=unit, women_percent=women):
            original = cycle.participations.get(unit)
            participation = Participation(
                women, event.effective if original is None else original.rx
            )
            return replace(cycle, participations={**cycle.participations, unit: participation})
        case u.ReportSubmittedV3(unit=unit, kind=kind) if event.correction is None:
            sent = Report(event.effective, cycle.reports.get((unit, kind)))
            return _with_report(cycle, (unit, kind), sent)
        case u.ReportSubmittedV3(unit=unit, kind=kind) if event.onbehalfof:
            report = cycle.reports.get((unit, kind))
            restated = report and Report(event.effective, report.replaced)
            return replace(cycle, reports={**cycle.reports, (unit, kind): restated})
        case u.ReportWithdrawn(unit=unit, kind=kind):
            report = cycle.reports.get((unit, kind))
            return replace(
                cycle,
                reports={**cycle.reports, (unit, kind): report and report.replaced},
                withdrawn=cycle.withdrawn | {(unit, kind)},
                restorable={**cycle.restorable, (unit, kind): report},
            )
        case u.PeriodReportedV2(unit=unit, period=period):
            return replace(cycle, periods=cycle.periods | {(unit, period)})
        case u.EvidenceDeleted(unit=unit, sha256=sha256):
            return replace(cycle, evidence=cycle.evidence - {(unit, sha256)})
        case u.EvidenceStoredV2(unit=unit, evidence=evidence):
            return replace(cycle, evidence=cycle.evidence | {(unit, evidence.sha256)})
        case u.ScoreSheetSubmittedV3(unit=unit, marks=marks):
            sheet = {mark.criterion: mark for mark in marks}
            return replace(cycle, sheets={**cycle.sheets, unit: sheet})
        case u.CrossCheckPlanned() as plan:
            return replace(cycle, plan=plan)
        case u.CrossCheckRecordedV3() as record:
            return _apply_cross_check(cycle, record)
        case u.PointsAdjusted(unit=unit, adjustment=name) as data:
            adjustment = Adjustment(data.kind, data.points, data.reason, data.evidence, event.unit)
            return replace(cycle, adjustments={**cycle.adjustments, (unit, name): adjustment})
        case u.ScoreProtestedV3(unit=unit, protest=name, criterion=criterion):
            return _with_protest(cycle, (unit, name), Protest(criterion=criterion))
        case s.AdjustmentProtested(unit=unit, protest=name, adjustment=contested):
            return _with_protest(cycle, (unit, name), Protest(adjustment=contested))
        case u.ProtestResolved() as resolved:
            return _apply_protest_resolution(cycle, resolved)
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=True)
        case u.RankingConsolidatedV2() as ranking:
            return replace(cycle, ranking=ranking)
        case u.ScoreCorrectedV3(unit=unit, criterion=criterion, points=points):
            return _with_points_change(cycle, (unit, "correction", criterion), criterion, points)
        case s.BonusApproved(unit=unit, adjustment=name):
            return _set_bonus_approval(cycle, (unit, name), approved=True)
        case s.ScoreReviewed(unit=unit, criterion=criterion, points=points):
            return _with_points_change(cycle, (unit, "review", criterion), criterion, points)
        case s.PointsDeducted(unit=unit, deduction=name, points=points):
            return replace(cycle, deductions={**cycle.deductions, (unit, name): points})
        case u.CycleEventWithdrawn() as withdrawal:
            return cycle_without_event(cycle, withdrawn_event_data(withdrawal))
        case r.RecordConfirmed(record=record):
            return _with_record_state(cycle, record, "confirmed")
        case r.RecordDisputed(record=record):
            return _with_record_state(cycle, record, "disputed")
        case r.DisputeAnswered(record=record, outcome=outcome):
            return _with_record_state(cycle, record, outcome)
        case u.MidYearReviewHeld():
            return replace(cycle, reviewed=True)
        case u.PaperAttached(event=paper, document=document):
            return replace(cycle, signed=cycle.signed | {(paper, document)})
        case c.ClassesAdopted() as adopted:
            return replace(cycle, classes=adopted)
        case c.UnitClassed(unit=unit, unit_class=name):
            return replace(cycle, classed={**cycle.classed, unit: name})
        case p.PledgeSigned(unit=unit, signer=person) if person is not None:
            return replace(cycle, signers=cycle.signers | {(unit, person)})
        case p.ExampleReported(unit=unit, example=name, person=person):
            commitments = set() if person is None else {(unit, person)}
            examples = {**cycle.examples, name: unit}
            return replace(cycle, examples=examples, signers=cycle.signers | commitments)
        case p.ExampleAdopted(unit=unit, example=name):
            return replace(cycle, learned=cycle.learned | {(name, unit)})
        case p.PledgeEventWithdrawn() as withdrawal:
            return _remove_good_practice_example(cycle, withdrawn_event_data(withdrawal))
        case b.CountingBoardElected(members=board):
            commitments = {
                (member.unit, member.commitment)
                for member in board
                if member.commitment is not None
            }
            return replace(cycle, committed=cycle.committed | commitments)
        case _:
            return cycle


def cycle_without_event(cycle: Cycle, item: EventData | None) -> Cycle:  # noqa: C901, PLR0911, PLR0912 - one return per event
    """Return the state of *cycle* with the recorded event *item* undone; only the fields that identify it are read."""
    match item:
        case u.ExceptionGranted(unit=unit, rule=rule):
            return replace(cycle, exceptions=cycle.exceptions - {(unit, rule)})
        case u.UnitSuspended(unit=unit):
            return replace(cycle, suspended=cycle.suspended - {unit})
        case u.SuspensionLifted(unit=unit):
            return replace(cycle, suspended=cycle.suspended | {unit}, lifted=cycle.lifted - {unit})
        case u.ParticipationRegistered(unit=unit):
            return replace(cycle, participations=omit(cycle.participations, unit))
        case u.ReportWithdrawn(unit=unit, kind=kind):
            return _with_report(cycle, (unit, kind), cycle.restorable.get((unit, kind)))
        case u.PeriodReportedV2(unit=unit, period=period):
            return replace(cycle, periods=cycle.periods - {(unit, period)})
        case u.ScoreSheetSubmittedV3(unit=unit):
            return replace(cycle, sheets=omit(cycle.sheets, unit))
        case u.CrossCheckPlanned():
            return replace(cycle, plan=None)
        case u.CrossCheckRecordedV3(unit=unit):
            return replace(cycle, checks=omit(cycle.checks, unit))
        case u.PointsAdjusted(unit=unit, adjustment=name):
            return replace(cycle, adjustments=omit(cycle.adjustments, (unit, name)))
        case u.ScoreProtestedV3() | s.AdjustmentProtested():
            return replace(cycle, protests=omit(cycle.protests, (item.unit, item.protest)))
        case u.ProtestResolved(unit=unit, protest=name):
            return _without_protest_answer(cycle, unit, name, is_open=True)
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=False)
        case u.ScoreCorrectedV3(unit=unit, criterion=criterion):
            return replace(cycle, changes=omit(cycle.changes, (unit, "correction", criterion)))
        case s.BonusApproved(unit=unit, adjustment=name):
            return _set_bonus_approval(cycle, (unit, name), approved=False)
        case s.ScoreReviewed(unit=unit, criterion=criterion):
            return replace(cycle, changes=omit(cycle.changes, (unit, "review", criterion)))
        case s.PointsDeducted(unit=unit, deduction=name):
            return replace(cycle, deductions=omit(cycle.deductions, (unit, name)))
        case u.MidYearReviewHeld():
            return replace(cycle, reviewed=False)
        case u.PaperAttached(event=paper, document=document):
            return replace(cycle, signed=cycle.signed - {(paper, document)})
        case c.ClassesAdopted():
            return replace(cycle, classes=None)
        case c.UnitClassed(unit=unit):
            return replace(cycle, classed=omit(cycle.classed, unit))
        case _:
            return cycle


def _with_record_state(cycle: Cycle, event: str, state: RecordState) -> Cycle:
    if event not in cycle.records:
        return cycle
    return replace(
        cycle, records={**cycle.records, event: replace(cycle.records[event], state=state)}
    )


def _with_report(cycle: Cycle, key: tuple[str, str], report: Report | None) -> Cycle:
    return replace(
        cycle,
        reports={**cycle.reports, key: report},
        withdrawn=cycle.withdrawn - {key},
        restorable=omit(cycle.restorable, key),
    )


def _apply_cross_check(cycle: Cycle, record: u.CrossCheckRecordedV3) -> Cycle:
    scores: tuple[u.Mark | u.Finding, ...] = (
        *cycle.sheets.get(record.unit, {}).values(),
        *record.findings,
    )
    values = {score.criterion: score.value for score in scores if score.value is not None}
    checked = CrossCheckResult(
        record.team, {score.criterion: score.points for score in scores}, values
    )
    return replace(cycle, checks={**cycle.checks, record.unit: checked})


def _set_bonus_approval(cycle: Cycle, key: tuple[str, str], *, approved: bool) -> Cycle:
    if key not in cycle.adjustments:
        return cycle
    adjustment = replace(cycle.adjustments[key], approved=approved)
    return replace(cycle, adjustments={**cycle.adjustments, key: adjustment})


def _with_protest(cycle: Cycle, key: tuple[str, str], protest: Protest) -> Cycle:
    """Return a copy of *cycle* with *protest* added; if the protest corrects an earlier one, the answer is kept."""
    is_open = cycle.protests.get(key, protest).open
    return replace(cycle, protests={**cycle.protests, key: replace(protest, open=is_open)})


def _apply_protest_resolution(cycle: Cycle, resolved: u.ProtestResolved) -> Cycle:
    unit, name = resolved.unit, resolved.protest
    protest = cycle.protests.get((unit, name))
    if protest is None:
        return cycle
    cycle = _without_protest_answer(cycle, unit, name, is_open=False)
    if resolved.outcome == "rejected" or resolved.points is None:
        return cycle
    target = protest.criterion or protest.adjustment or ""
    return _with_points_change(
        cycle, (unit, _protest_change_kind(protest), name), target, resolved.points
    )


def _without_protest_answer(cycle: Cycle, unit: str, name: str, *, is_open: bool) -> Cycle:
    """Return the state *cycle* with the effect on points of an earlier answer to a score protest undone."""
    protest = cycle.protests.get((unit, name))
    if protest is None:
        return cycle
    return replace(
        cycle,
        protests={**cycle.protests, (unit, name): replace(protest, open=is_open)},
        changes=omit(cycle.changes, (unit, _protest_change_kind(protest), name)),
    )


def _protest_change_kind(protest: Protest) -> Ground:
    return "protest" if protest.adjustment is None else "adjustment"


def _with_points_change(
    cycle: Cycle, key: tuple[str, Ground, str], target: str, points: Decimal
) -> Cycle:
    """
    Return a copy of *cycle* with a new decision on a unit's points, which overrides earlier decisions.

    The argument *target* names what the points are for.
    """
    return replace(cycle, changes={**omit(cycle.changes, key), key: (target, points)})


def _remove_good_practice_example(cycle: Cycle, item: EventData | None) -> Cycle:
    """
    Return *cycle* with a good-practice example or its adoption removed.

    The hash commitments to personal names stay, so that the names can still be erased.
    """
    match item:
        case p.ExampleReported(example=name):
            return replace(cycle, examples=omit(cycle.examples, name))
        case p.ExampleAdopted(unit=unit, example=name):
            return replace(cycle, learned=cycle.learned - {(name, unit)})
        case _:
            return cycle
