"""What a member may say in its cluster's year: registration, reports, its own score, cross-checks and protests."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, Final, get_args

from services.units.domain.reports import ladder_points, report_deadline
from services.units.domain.table import ZERO, band_of
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.deciding.offers import HASH, TEXT, Offer, free_name

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.units.domain.event_context import CycleCase
    from thidua.contracts.rulebook import Band, Criterion

_KINDS: Final = get_args(u.ReportSubmittedV2.model_fields["kind"].annotation)

MOST_PAPERS: Final = 100
"""More than a unit has in a year. A program that sends its report again every hour must not flood its people's desk."""


def member_offers(case: CycleCase, unit: str) -> Iterator[Offer]:
    """Candidates of *unit*, in the order of a year."""
    yield _registration(case, unit)
    yield from _reports(case, unit)
    yield from _periods(case, unit)
    yield from _score_sheet(case, unit)
    yield from _cross_checks(case, unit)
    yield from _protests(case, unit)
    yield from signed_papers(case, unit)


def _registration(case: CycleCase, unit: str) -> Offer:
    regulation = case.registry.regulations.get(case.frame.year)
    titles = () if regulation is None else regulation.titles
    aims = tuple(u.Aim(title=title.code) for title in titles[:1]) or (u.Aim(title="0"),)
    return Offer(
        u.ParticipationRegistered(unit=unit, aims=aims),
        case.frame.subject,
        frozenset({"aims", "goals", "women_percent"}),
        None if regulation is None else regulation.deadlines.registration,
        owed=True,
    )


def _reports(case: CycleCase, unit: str) -> Iterator[Offer]:
    """Once the year has begun: a half-year report where the regulation asks for it by a day, a yearly one always."""
    for kind in _KINDS:
        deadline = report_deadline(case.registry, case.frame.year, kind)
        stands = case.cycle.reported(unit, kind, case.version) is not None
        yield Offer(
            u.ReportSubmittedV2(unit=unit, kind=kind),
            case.frame.subject,
            frozenset({"summary", "figures", "evidence"}),
            deadline,
            owed=_begun(case) and not stands and (kind == "yearly" or deadline is not None),
        )
        withdrawn = u.ReportWithdrawn(unit=unit, kind=kind, reason=TEXT)
        yield Offer(withdrawn, case.frame.subject, frozenset({"reason"}))


def _periods(case: CycleCase, unit: str) -> Iterator[Offer]:
    """Reports on the cluster's own periods, each owed from its first day on that the year has begun."""
    organised = case.registry.organised(case.frame.cluster, case.frame.year)
    for period in organised.periods:
        yield Offer(
            u.PeriodReported(unit=unit, period=period.code),
            case.frame.subject,
            frozenset({"summary", "figures", "evidence"}),
            organised.due(period, case.frame.year),
            owed=_begun(case) and (unit, period.code) not in case.cycle.periods,
        )


def _score_sheet(case: CycleCase, unit: str) -> Iterator[Offer]:
    """The self-score goes with the yearly report; what stands of it is filled in."""
    rulebook = case.frame.rulebook
    if rulebook is None:
        return
    stands = case.cycle.sheets.get(unit)
    lines = rulebook.scoring.lines.values()
    marks = (
        (_mark(case, unit, line) for line in lines)
        if stands is None
        else (u.MarkV2(**dict(mark)) for mark in stands.values())
    )
    yield Offer(
        u.ScoreSheetSubmittedV2(unit=unit, rulebook=rulebook.version, marks=tuple(marks)),
        case.frame.subject,
        frozenset({"marks"}),
        report_deadline(case.registry, case.frame.year, "yearly"),
        owed=_begun(case) and stands is None,
    )


def _begun(case: CycleCase) -> bool:
    """Whether there is anything yet to report on: a cycle is opened in the year before."""
    return case.day.year >= case.frame.year


def _mark(case: CycleCase, unit: str, line: Criterion) -> u.MarkV2:
    """Nothing yet, but what a ladder gives for the report that stands."""
    points = ZERO if line.ladder is None else ladder_points(case, unit, line.ladder)
    return u.MarkV2(criterion=line.code, points=points, note=TEXT if line.evidence else None)


def _cross_checks(case: CycleCase, unit: str) -> Iterator[Offer]:
    plan = case.cycle.plan
    for team in () if plan is None else plan.teams:
        if plan is None or unit not in team.members:
            continue
        for checked in team.checks:
            found = tuple(_findings(case, checked))
            yield Offer(
                u.CrossCheckRecordedV2(unit=checked, team=team.team, findings=found),
                case.frame.subject,
                frozenset({"findings"}),
                Deadline(date=plan.ends, kind="at-latest"),
                owed=True,
            )


def _findings(case: CycleCase, unit: str) -> Iterator[u.FindingV2]:
    """Where ladders and bands give other points than the unit gave itself."""
    rulebook, sheet = case.frame.rulebook, case.cycle.sheets.get(unit, {})
    for code, line in () if rulebook is None else rulebook.scoring.lines.items():
        mark = sheet.get(code)
        if mark is None:
            continue
        points, value = mark.points, mark.value
        if line.ladder is not None:
            points = ladder_points(case, unit, line.ladder)
        elif line.bands:
            band = None if value is None else band_of(line.bands, value)
            if band is None:
                band = next((one for one in line.bands if one.points == points), line.bands[0])
                value = _within(band)
            points = band.points
        if (points, value) != (mark.points, mark.value):
            yield u.FindingV2(criterion=code, points=points, value=value, reason=TEXT)


def _within(band: Band) -> Decimal:
    """A value that lies in *band*."""
    if band.low_belongs:
        return band.low
    return band.high if band.high_belongs else (band.low + band.high) / 2


def _protests(case: CycleCase, unit: str) -> Iterator[Offer]:
    """One for each line of the table, once it is cross-checked; what the unit gave itself is claimed."""
    checked = case.cycle.checks.get(unit)
    if checked is None:
        return
    taken = {name for of, name in case.cycle.protests if of == unit}
    name, sheet = free_name(f"kn-{unit.lower()}", taken), case.cycle.sheets.get(unit, {})
    for code, checked_points in checked.points.items():
        points = sheet[code].points if code in sheet else checked_points
        yield Offer(
            u.ScoreProtestedV2(
                unit=unit, protest=name, criterion=code, claimed=points, reason=TEXT
            ),
            case.frame.subject,
            frozenset({"claimed", "reason"}),
        )


def signed_papers(case: CycleCase, speaker: str | None) -> Iterator[Offer]:
    """The signed paper of the latest events that *speaker* published; without one, of what the service itself said."""
    own = [event for event, by in case.cycle.signable().items() if by == speaker]
    for event in own[-MOST_PAPERS:]:
        attached = u.PaperAttached(event=event, document=HASH)
        yield Offer(attached, case.frame.subject, frozenset({"document"}))
