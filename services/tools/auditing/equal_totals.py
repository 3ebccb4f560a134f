"""Explanation of how the rulebook's tie-break steps order two units with equal totals."""

from collections.abc import Mapping
from decimal import Decimal
from typing import Any, Final, NamedTuple, cast

from services.tools.auditing.chain import Explanation, format_points_text
from services.tools.auditing.points import ZERO, current_reports, reporting_of
from thidua.clock import format_instant, to_ms
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.registry import Frame
from thidua.deciding.rule_versions import REPORTS_OF_ONE_DAY_EQUAL_SINCE
from thidua.deciding.state import touched
from thidua.language import Bilingual
from thidua.words.codes import WORDS
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent
lazy from thidua.contracts.rulebook import TieRule, TieStepV2

_WOMEN_PERCENT: Final = 70
"""The share of women from which a unit goes first: NĐ 91/2017 Art 3(2)."""
_LEFT_TO_PEOPLE: Final = ("conference", "lots")


class Entrant(NamedTuple):
    """A unit's row in the ranking, with its recomputed points by criterion."""

    row: u.Standing
    points: Mapping[str, Decimal]


class _Figure(NamedTuple):
    """What one step compares for a unit, and the events that give it. The lower ``order`` goes first."""

    order: Decimal | int
    text: Bilingual
    basis: tuple[RecordedEvent[Any], ...] = ()


def explain_equal_totals(
    earlier: CycleEvents,
    chain: Explanation,
    ranking: RecordedEvent[u.RankingConsolidatedV3],
    steps: tuple[TieRule, ...],
    pair: tuple[Entrant, Entrant],
) -> None:
    """Name the step that separates a *pair* of units, in the ranking's order, and check their ranks against it."""
    first, second = (entrant.row for entrant in pair)
    total = _points(first.total)
    vi = [f"{first.unit} và {second.unit} cùng {total.vi} điểm"]
    en = [f"{first.unit} and {second.unit} both have {total.en} points"]
    ahead = None
    for step in steps:
        if step.by in _LEFT_TO_PEOPLE:
            continue
        one, other = (_figure(earlier, step, entrant, ranking.judge) for entrant in pair)
        name, part = WORDS["tie"][step.by], f" {step.group}" if step.group else ""
        for event in (*one.basis, *other.basis):
            chain.add_event(event, f"xét khi bằng điểm: {name.vi}", f"tie-break: {name.en}")
        shown_vi, shown_en = (
            f"{first.unit} {left}, {second.unit} {right}"
            for left, right in zip(one.text, other.text, strict=True)
        )
        if one.order == other.order:
            vi.append(f"{name.vi}{part} không phân định được ({shown_vi})")
            en.append(f"not separated by {name.en}{part} ({shown_en})")
            continue
        ahead = first.unit if one.order < other.order else second.unit
        vi.append(f"{ahead} xếp trên theo {name.vi}{part}: {shown_vi}")
        en.append(f"{ahead} is ahead by {name.en}{part}: {shown_en}")
        break
    else:
        vi.append("quy chế không còn cách tính nào khác nên hai đơn vị đồng hạng")
        en.append("the rulebook has no further step to compute, so they share a rank")
    chain.add_note("tie", ranking, "; ".join(vi), "; ".join(en))
    if ahead != (None if first.rank == second.rank else first.unit):
        chain.add_finding(
            ranking,
            f"hạng của {first.unit}, {second.unit} không theo cách xếp khi bằng điểm của quy chế",
            f"the ranks of {first.unit} and {second.unit} do not follow the rulebook's tie-breaks",
        )


def _points(value: Decimal) -> Bilingual:
    return Bilingual(format_points_text(value), format_points_text(value, english=True))


def _figure(earlier: CycleEvents, step: TieRule, entrant: Entrant, judge: int) -> _Figure:
    row, code = entrant.row, step.group or ""
    match by := cast("TieStepV2", step.by):
        case "minus":
            return _Figure(row.minus, _points(row.minus))
        case "examples":
            return _adopted_examples(earlier, row.unit)
        case "women-share":
            return _share_of_women(earlier, row.unit)
        case "report-date":
            return _report_date(earlier, row.unit, judge)
        case "led-longest-ago":
            return _last_year_as_chair(earlier, row.unit)
        case _:
            points = {
                "base": row.base,
                "bonus": row.bonus,
                "group": row.groups.get(code, ZERO),
                "criterion": entrant.points.get(code, ZERO),
            }[by]
            return _Figure(-points, _points(points))


def _adopted_examples(earlier: CycleEvents, unit: str) -> _Figure:
    owners = {one.data.example: one.data.unit for one in earlier.all_of_type(p.ExampleReported)}
    adoptions = tuple(
        one
        for one in earlier.events_in_force(p.ExampleAdopted)
        if owners.get(one.data.example) == unit
    )
    count = len(adoptions)
    return _Figure(-count, Bilingual(f"{count} lượt", str(count)), adoptions)


def _share_of_women(earlier: CycleEvents, unit: str) -> _Figure:
    registered = earlier.last_of_type(u.ParticipationRegistered, lambda data: data.unit == unit)
    if registered is None or (percent := registered.data.women_percent) is None:
        return _Figure(1, Bilingual("không kê khai", "not declared"))
    is_enough = percent >= _WOMEN_PERCENT
    compared = f"{'≥' if is_enough else '<'} {_WOMEN_PERCENT}%"
    text = Bilingual(*(f"{number}% {compared}" for number in _points(percent)))
    return _Figure(0 if is_enough else 1, text, (registered,))


def _report_date(earlier: CycleEvents, unit: str, judge: int) -> _Figure:
    reporting = reporting_of(earlier, unit, judge)
    if reporting.exempt_deadline("yearly") and (counted := reporting.counted_day("yearly")):
        text = Bilingual(f"được miễn, tính là {counted:%d/%m/%Y}", f"exempt, counted as {counted}")
        return _Figure(counted.toordinal(), text)
    missing = _Figure(Decimal("Infinity"), Bilingual("không có báo cáo", "no report"))
    if (current := current_reports(earlier, unit).get("yearly")) is None:
        return missing
    day, report = current
    if judge >= REPORTS_OF_ONE_DAY_EQUAL_SINCE:
        return _Figure(day.toordinal(), Bilingual(f"{day:%d/%m/%Y}", f"{day}"), (report,))
    # Judge version 1 compares milliseconds, and a withdrawal does not restore the report before.
    withdrawn = earlier.last_of_type(
        u.ReportWithdrawn, lambda data: (data.unit, data.kind) == (unit, "yearly")
    )
    if withdrawn is not None and withdrawn.position > report.position:
        return missing
    instant = format_instant(report.event.effective)
    return _Figure(to_ms(report.event.effective), Bilingual(instant, instant), (report,))


def _last_year_as_chair(earlier: CycleEvents, unit: str) -> _Figure:
    """Return the last year in which *unit* was chair, among the cluster's consecutive years up to this one."""
    events, subject = earlier.with_other_years(), earlier.cycle
    while True:
        frame = Frame(subject)
        for recorded in events:
            if subject in touched(recorded.event):
                frame = evolve_frame(frame, recorded.event)
        chair = frame.chair
        if chair is None and not frame.opened:
            return _Figure(0, Bilingual("chưa từng", "never"))
        terms = [
            officer.by
            for office, officer in frame.appointments
            if (office, officer.unit) == ("chair", unit)
            and (officer.status == "ended" or (officer == chair and officer.is_in_office))
        ]
        if terms:
            basis = tuple(recorded for recorded in events if recorded.event.hash in terms)
            kind = earlier.year_kind(frame.year)
            return _Figure(
                frame.year,
                Bilingual(f"năm {kind.name(frame.year)}", kind.span(frame.year)),
                basis,
            )
        subject = frame.before
