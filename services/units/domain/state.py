"""The units service's state of one cycle, and the function that applies recorded events to it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Final, get_args

from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import classes as c
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame

_PLEDGE_EVENTS: Final = (p.PledgeSigned, p.ExampleReported, p.ExampleAdopted)
TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(u.UnitsCycleEvent), b.CountingBoardElected, *_PLEDGE_EVENTS}
)
"""Event types whose data changes this service's state, in addition to those that every service tracks."""
_SIGNABLE_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.ParticipationRegistered,
        u.ReportSubmittedV2,
        u.ScoreSheetSubmittedV2,
        u.CrossCheckPlanned,
        u.CrossCheckRecordedV2,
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
class SignableEvent:
    """
    A node in a linked list of events that have a document to sign, with the publishing unit.

    A year has many such events, and a linked list grows without being copied.
    """

    event: str
    unit: str | None
    before: SignableEvent | None = field(default=None, repr=False)


@dataclass(frozen=True)
class CrossCheckResult:
    """The result of a unit's cross-check: the checking team and the current points, including resolved protests."""

    team: str
    points: Mapping[str, Decimal]


@dataclass(frozen=True)
class Protest:
    """A protest against the points for one criterion; *open* is true until it is resolved."""

    criterion: str
    open: bool = True


@dataclass(frozen=True)
class Cycle:
    """
    The scoring state of one cluster's year; mappings are keyed by unit code.

    ``last_signable`` is the latest event with a document to sign, and ``signed`` lists the signed files attached
    to such events. ``reports`` holds the current report by unit and kind, and ``withdrawn`` the keys whose
    latest event was a withdrawal. ``adjustments`` and ``protests`` are keyed by unit and the name that the
    publisher chose. ``classed`` holds each unit's manually assigned class. ``examples`` maps each good
    example to its unit, and ``learned`` lists the other units that adopted it.
    """

    frame: Frame
    exceptions: frozenset[tuple[str, str]] = frozenset()
    suspended: frozenset[str] = frozenset()
    participations: Mapping[str, Participation] = field(default_factory=dict)
    reports: Mapping[tuple[str, str], Report | None] = field(default_factory=dict)
    withdrawn: frozenset[tuple[str, str]] = frozenset()
    evidence: frozenset[tuple[str, str]] = frozenset()
    sheets: Mapping[str, Mapping[str, u.Mark]] = field(default_factory=dict)
    plan: u.CrossCheckPlanned | None = None
    checks: Mapping[str, CrossCheckResult] = field(default_factory=dict)
    adjustments: Mapping[tuple[str, str], u.PointsAdjusted] = field(default_factory=dict)
    protests: Mapping[tuple[str, str], Protest] = field(default_factory=dict)
    scoring_closed: bool = False
    ranking: u.RankingConsolidatedV2 | None = None
    reviewed: bool = False
    committed: frozenset[tuple[str, str]] = frozenset()
    signers: frozenset[tuple[str, str]] = frozenset()
    last_signable: SignableEvent | None = None
    signed: frozenset[tuple[str, str]] = frozenset()
    classes: c.ClassesAdopted | None = None
    classed: Mapping[str, str] = field(default_factory=dict)
    periods: frozenset[tuple[str, str]] = frozenset()
    examples: Mapping[str, str] = field(default_factory=dict)
    learned: frozenset[tuple[str, str]] = frozenset()

    def reported(self, unit: str, kind: str, version: int) -> datetime | None:
        """Return when the current report of *kind* from *unit* arrived, as judge *version* sees it, or ``None``."""
        if version == 1 and (unit, kind) in self.withdrawn:
            # In judge version 1, a withdrawal did not restore the earlier report.
            return None
        report = self.reports.get((unit, kind))
        return None if report is None else report.arrived

    def signable(self) -> Mapping[str, str | None]:
        """Return the events that have a document to sign, oldest first, as a map from event hash to publishing unit."""
        events, node = list[tuple[str, str | None]](), self.last_signable
        while node is not None:
            events.append((node.event, node.unit))
            node = node.before
        return dict(reversed(events))

    def is_considered(self, unit: str) -> bool:
        """Return whether *unit* takes part in scoring: it registered or was exempted from registering."""
        return unit in self.participations or (unit, "registration") in self.exceptions

    def persons(self, version: int) -> frozenset[tuple[str, str]]:
        """Return the cycle's (unit, commitment) pairs for personal names; judge version 1 counts only counting boards."""
        return self.committed if version == 1 else self.committed | self.signers

    def considered(self, members: tuple[str, ...]) -> tuple[str, ...]:
        """Return those of *members* that take part in scoring."""
        return tuple(unit for unit in members if self.is_considered(unit))


def start(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(Frame(subject))


def evolve(cycle: Cycle, event: Event) -> Cycle:
    """Return the state of *cycle* after applying *event*, which may belong to any service."""
    frame = evolve_frame(cycle.frame, event)
    if frame is not cycle.frame:
        cycle = replace(cycle, frame=frame)
    if type(event.data) in _SIGNABLE_EVENTS:
        cycle = replace(
            cycle, last_signable=SignableEvent(event.hash, event.unit, cycle.last_signable)
        )
    return _apply_scoring_event(cycle, event) if type(event.data) in TRACKED_EVENTS else cycle


def _apply_scoring_event(cycle: Cycle, event: Event) -> Cycle:  # noqa: C901, PLR0911, PLR0912 - one return per event
    match event.data:
        case u.ExceptionGranted(unit=unit, rule=rule):
            return replace(cycle, exceptions=cycle.exceptions | {(unit, rule)})
        case u.UnitSuspended(unit=unit):
            return replace(cycle, suspended=cycle.suspended | {unit})
        case u.SuspensionLifted(unit=unit):
            return replace(cycle, suspended=cycle.suspended - {unit})
        case u.ParticipationRegistered(unit=unit, women_percent=women):
            participation = {unit: Participation(women, event.rx)}
            return replace(cycle, participations={**cycle.participations, **participation})
        case u.ReportSubmittedV2(unit=unit, kind=kind):
            sent = Report(event.rx, cycle.reports.get((unit, kind)))
            return _with_report(cycle, (unit, kind), sent, cycle.withdrawn - {(unit, kind)})
        case u.ReportWithdrawn(unit=unit, kind=kind):
            withdrawn = cycle.reports.get((unit, kind))
            before = None if withdrawn is None else withdrawn.replaced
            return _with_report(cycle, (unit, kind), before, cycle.withdrawn | {(unit, kind)})
        case u.PeriodReported(unit=unit, period=period):
            return replace(cycle, periods=cycle.periods | {(unit, period)})
        case u.EvidenceStoredV2(unit=unit, evidence=evidence):
            return replace(cycle, evidence=cycle.evidence | {(unit, evidence.sha256)})
        case u.ScoreSheetSubmittedV2(unit=unit, marks=marks):
            sheet = {mark.criterion: mark for mark in marks}
            return replace(cycle, sheets={**cycle.sheets, unit: sheet})
        case u.CrossCheckPlanned() as plan:
            return replace(cycle, plan=plan)
        case u.CrossCheckRecordedV2() as record:
            return _apply_cross_check(cycle, record)
        case u.PointsAdjusted(unit=unit, adjustment=name) as adjusted:
            return replace(cycle, adjustments={**cycle.adjustments, (unit, name): adjusted})
        case u.ScoreProtestedV2(unit=unit, protest=name, criterion=criterion):
            return replace(cycle, protests={**cycle.protests, (unit, name): Protest(criterion)})
        case u.ProtestResolved() as resolved:
            return _apply_resolution(cycle, resolved)
        case u.ScoringClosed():
            return replace(cycle, scoring_closed=True)
        case u.RankingConsolidatedV2() as ranking:
            return replace(cycle, ranking=ranking)
        case u.ScoreCorrectedV2(unit=unit, criterion=criterion, points=points):
            return with_points(cycle, unit, criterion, points)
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
        case b.CountingBoardElected(members=board):
            commitments = {
                (member.unit, member.commitment)
                for member in board
                if member.commitment is not None
            }
            return replace(cycle, committed=cycle.committed | commitments)
        case _:
            return cycle


def _with_report(
    cycle: Cycle, key: tuple[str, str], report: Report | None, withdrawn: frozenset[tuple[str, str]]
) -> Cycle:
    return replace(cycle, reports={**cycle.reports, key: report}, withdrawn=withdrawn)


def _apply_cross_check(cycle: Cycle, record: u.CrossCheckRecordedV2) -> Cycle:
    self_scores = {code: mark.points for code, mark in cycle.sheets.get(record.unit, {}).items()}
    findings = {finding.criterion: finding.points for finding in record.findings}
    checked = CrossCheckResult(record.team, {**self_scores, **findings})
    return replace(cycle, checks={**cycle.checks, record.unit: checked})


def _apply_resolution(cycle: Cycle, resolved: u.ProtestResolved) -> Cycle:
    key = (resolved.unit, resolved.protest)
    protest = cycle.protests.get(key)
    if protest is None:
        return cycle
    closed = replace(cycle, protests={**cycle.protests, key: replace(protest, open=False)})
    if resolved.outcome == "rejected" or resolved.points is None:
        return closed
    return with_points(closed, resolved.unit, protest.criterion, resolved.points)


def with_points(cycle: Cycle, unit: str, criterion: str, points: Decimal) -> Cycle:
    """Return *cycle* with the verified points of *unit* for *criterion* set to *points*."""
    checked = cycle.checks.get(unit)
    if checked is None:
        return cycle
    changed = replace(checked, points={**checked.points, criterion: points})
    return replace(cycle, checks={**cycle.checks, unit: changed})
