"""The part of a ranking's explanation that finds each unit's scores, reports and adjustments in the log."""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import Any, Final

from services.tools.auditing.chain import Explanation, format_points_text
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.rulebook import Deadlines, ScoringTableV4
from thidua.deciding.registry import Frame, regulation_in_force
from thidua.deciding.rule_versions import CORRECTION_KEEPS_PLACE_SINCE, POINTS_COMPUTED_SINCE
from thidua.language import Bilingual
from thidua_server.rules.exemption_text import describe_exemption
from thidua_server.rules.joining import exempting_days
from thidua_server.rules.points import Reporting, Score, computed_points, points_of, scores_in_force
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent

ZERO: Final = Decimal(0)
_NO_REPORTS: Final = Reporting(Deadlines(), {})
_Sourced = tuple[Score, "RecordedEvent[Any]"]


def format_formula(first: Decimal, factor: Decimal, divisor: Decimal, result: Decimal) -> Bilingual:
    """Format the calculation ``first × factor ÷ divisor → result`` in Vietnamese and in English number format."""
    vi, en = (
        "{} × {} ÷ {} → {}".format(
            *(
                format_points_text(number, english=english)
                for number in (first, factor, divisor, result)
            )
        )
        for english in (False, True)
    )
    return Bilingual(vi, en)


def explain_points(
    earlier: CycleEvents, chain: Explanation, table: ScoringTableV4, unit: str, judge: int
) -> tuple[dict[str, Decimal], dict[str, Decimal]] | None:
    """Return a unit's self-scores and its verified points under *judge* version, or ``None`` if nobody scored it."""
    check, agreed = (
        next(iter(_events_about_unit(earlier, unit, kind)), None)
        for kind in (u.CrossCheckRecordedV3, s.ScoresAgreed)
    )
    if (check or not agreed) and not chain.add_required_event(
        check, f"chấm điểm chéo của {unit}", f"cross-check of {unit}"
    ):
        return None
    own: list[_Sourced] = []
    for sheet in _events_about_unit(earlier, unit, u.ScoreSheetSubmittedV3):
        chain.add_event(sheet, f"tự chấm điểm của {unit}", f"self-score of {unit}")
        own += [(Score(m.criterion, "self", m.points, m.value), sheet) for m in sheet.data.marks]
    self_points = points_of({score.criterion: score for score, _ in own})
    entered = [*own, *_findings(chain, check, self_points)] if check else []
    if agreed:
        chain.add_event(agreed, f"điểm cụm thống nhất cho {unit}", f"agreed scores of {unit}")
        lines = (line for line in agreed.data.scores if not line.is_blank)
        entered += [
            (Score(one.criterion, "agreed", one.points, one.value), agreed) for one in lines
        ]
    entered += _decisions(earlier, chain, unit, judge)
    entered.sort(key=lambda pair: pair[0].precedence)
    reporting = (
        _explain_punctuality(earlier, chain, table, unit, judge)
        if judge >= POINTS_COMPUTED_SINCE
        else _NO_REPORTS
    )
    _explain_measured_points(chain, table, unit, entered)
    scores = scores_in_force(table, unit, (score for score, _ in entered), reporting, judge)
    return self_points, points_of(scores)


def _findings(
    chain: Explanation, check: RecordedEvent[u.CrossCheckRecordedV3], own: dict[str, Decimal]
) -> Iterator[_Sourced]:
    for finding in check.data.findings:
        before = own.get(finding.criterion)
        if before != finding.points:
            shown = "–" if before is None else format_points_text(before)
            chain.add_figure(
                check,
                f"{finding.criterion}: {shown} → {format_points_text(finding.points)} ({finding.reason or '–'})",
                f"{finding.criterion}: {shown.replace(',', '.')} → {format_points_text(finding.points, english=True)}",
            )
        yield Score(finding.criterion, "cross-check", finding.points, finding.value), check


def _decisions(
    earlier: CycleEvents, chain: Explanation, unit: str, judge: int
) -> Iterator[_Sourced]:
    kinds = (u.ProtestResolvedV2, u.ScoreCorrectedV4, s.ScoreReviewedV2)
    for change in _events_about_unit(earlier, unit, *kinds):
        data, place = change.data, _place(earlier, change, judge)
        if isinstance(data, s.ScoreReviewedV2):
            why = f"cơ quan chủ trì thẩm định điểm của {unit}", f"the authority's review of {unit}"
            chain.add_event(change, *why)
            yield Score(data.criterion, "review", data.points, data.value), change
        elif isinstance(data, u.ScoreCorrectedV4):
            chain.add_event(change, f"đính chính điểm của {unit}", f"correction of {unit}")
            yield Score(data.criterion, "correction", data.points, data.value, place), change
        elif _is_protest_withdrawn(earlier, change):
            continue
        elif chain.add_required_event(
            protest := _find_protest_for_resolution(earlier, data),
            f"kiến nghị {data.protest} của {unit}",
            f"protest {data.protest}",
        ):
            chain.add_event(
                change, f"trả lời kiến nghị của {unit}", f"answer to the protest of {unit}"
            )
            if data.points is not None and isinstance(protest.data, u.ScoreProtestedV3):
                yield (
                    Score(protest.data.criterion, "protest", data.points, data.value, place),
                    change,
                )


def _is_protest_withdrawn(earlier: CycleEvents, answer: RecordedEvent[u.ProtestResolvedV2]) -> bool:
    """Return whether the protest was withdrawn after its *answer*, which only an upheld dispute does."""
    return any(
        isinstance(original.data, u.ScoreProtestedV3 | s.AdjustmentProtested)
        and (original.data.unit, original.data.protest) == (answer.data.unit, answer.data.protest)
        and isinstance(remedy.data, u.CycleEventWithdrawn)
        and remedy.position > answer.position
        for original, remedy in earlier.replacements
    )


def _place(earlier: CycleEvents, decision: RecordedEvent[Any], judge: int) -> int:
    """Return the position by which a decision is ordered. From judge version 4, a correction has that of its original."""
    position = decision.position
    if judge < CORRECTION_KEEPS_PLACE_SINCE:
        return position
    for original, remedy in reversed(earlier.replacements):
        if remedy.position == position:
            position = original.position
    return position


def _explain_measured_points(
    chain: Explanation, table: ScoringTableV4, unit: str, entered: list[_Sourced]
) -> None:
    """Show, at the event that gave each measured value in force, the points that follow from it."""
    values = {one.criterion: (one.value, event) for one, event in entered if one.value is not None}
    for code, line in table.criteria_for_unit(unit).items():
        if code not in values or line.ladder is not None:
            continue
        value, event = values[code]
        if (points := computed_points(table, line, value, _NO_REPORTS)) is None:
            continue
        if line.target is not None:
            vi, en = format_formula(line.maximum, value, line.target, points)
        else:
            vi, en = (
                f"{format_points_text(value, english=english)} → {format_points_text(points, english=english)}"
                for english in (False, True)
            )
        chain.add_figure(event, f"{code}: {vi}", f"{code}: {en}")


def _explain_punctuality(
    earlier: CycleEvents, chain: Explanation, table: ScoringTableV4, unit: str, judge: int
) -> Reporting:
    """Add the reports and deadlines that give a unit's points for punctuality, and return their dates."""
    ladders = {
        code: line.ladder for code, line in table.criteria_for_unit(unit).items() if line.ladder
    }
    regulation = earlier.regulation() if ladders else None
    if regulation is None:
        return _NO_REPORTS
    _add_deadlines(earlier, chain)
    reports = current_reports(earlier, unit)
    reporting = reporting_of(earlier, unit, judge)
    for code, ladder in ladders.items():
        points = reporting.points(ladder)
        vi, en = format_points_text(points), format_points_text(points, english=True)
        if reporting.exempt_deadline(ladder.report):
            chain.add_figure(
                regulation,
                f"{unit} {code}: được miễn xét thời hạn → {vi}",
                f"{unit} {code}: exempt from the deadline → {en}",
            )
        elif ladder.report in reports:
            day, report = reports[ladder.report]
            chain.add_event(report, f"báo cáo của {unit}", f"report of {unit}")
            chain.add_figure(
                report, f"{code}: nộp ngày {day:%d/%m/%Y} → {vi}", f"{code}: sent on {day} → {en}"
            )
        else:
            chain.add_figure(
                regulation,
                f"{unit} {code}: không có báo cáo → {vi}",
                f"{unit} {code}: no report → {en}",
            )
    return reporting


def _extensions_in_force(earlier: CycleEvents) -> list[RecordedEvent[u.DeadlineExtended]]:
    cancelled = {
        one.data.deadline: one.position for one in earlier.all_of_type(u.ExtensionCancelled)
    }
    return [
        one
        for one in earlier.events_in_force(u.DeadlineExtended)
        if one.position > cancelled.get(one.data.deadline, 0)
    ]


def _add_deadlines(earlier: CycleEvents, chain: Explanation) -> None:
    if regulation := earlier.regulation():
        chain.add_event(regulation, "thời hạn báo cáo", "deadlines of reports")
    for extension in _extensions_in_force(earlier):
        if extension.data.deadline in {"half_year_report", "yearly_report"}:
            chain.add_event(extension, "gia hạn báo cáo", "extension of a report's deadline")


def reporting_of(earlier: CycleEvents, unit: str, judge: int) -> Reporting:
    """Return the facts from which the punctuality of *unit* follows under *judge* version."""
    regulation = earlier.regulation()
    if regulation is None:
        return _NO_REPORTS
    extensions = _extensions_in_force(earlier)
    frame = Frame(
        earlier.cycle, extensions={one.data.deadline: one.data.last_day for one in extensions}
    )
    extended = regulation_in_force(earlier.registry, frame) or regulation.data
    days = {kind: day for kind, (day, _) in current_reports(earlier, unit).items()}
    joined = exempting_days(earlier.registry, frame, judge).get(unit)
    return Reporting(extended.deadlines, days, joined)


def explain_exemptions(
    earlier: CycleEvents, chain: Explanation, rules: u.RulebookAdoptedV5, unit: str, judge: int
) -> None:
    """State each deadline from which *unit* is exempt, at the event that says when it joined."""
    cluster = Frame(earlier.cycle).cluster
    for exemption in reporting_of(earlier, unit, judge).exemptions(rules, unit):
        _add_deadlines(earlier, chain)
        for started in earlier.all_of_type(u.MembershipStarted):
            data = started.data
            if (data.cluster, data.unit, data.valid_from) == (cluster, unit, exemption.joined):
                chain.add_event(started, f"ngày tham gia của {unit}", f"the day that {unit} joined")
                chain.add_note("exemption", started, *describe_exemption(exemption, unit))


def current_reports(earlier: CycleEvents, unit: str) -> dict[str, tuple[date, RecordedEvent[Any]]]:
    """Return each kind of report that *unit* has in force, with its date. A withdrawal restores the report before."""
    sent: dict[str, list[tuple[date, RecordedEvent[Any]]]] = {}
    withdrawn: dict[str, list[tuple[date, RecordedEvent[Any]]]] = {}
    for recorded in earlier.history:
        event, data = recorded.event, recorded.data
        item = withdrawn_event_data(data) if isinstance(data, u.CycleEventWithdrawn) else data
        if isinstance(data, u.ReportDateKept) and data.unit == unit and not data.period:
            *older, (_, replacement) = sent[data.kind]
            sent[data.kind] = [*older, (older[-1][0], replacement)]
        if not isinstance(item, u.ReportSubmittedV3 | u.ReportWithdrawn) or item.unit != unit:
            continue
        versions = sent.setdefault(item.kind, [])
        if item is not data:
            versions += withdrawn.pop(item.kind, [])
        elif isinstance(item, u.ReportWithdrawn):
            withdrawn[item.kind] = [versions.pop()] if versions else []
        elif event.correction is not None and versions:
            versions[-1] = (event.day if event.onbehalfof else versions[-1][0], recorded)
        else:
            versions.append((event.day, recorded))
    return {kind: versions[-1] for kind, versions in sent.items() if versions}


def sum_adjustments(
    earlier: CycleEvents, chain: Explanation, unit: str, judge: int
) -> tuple[Decimal, Decimal]:
    """Return a unit's total bonus and penalty points, including successful appeals and the authority's deductions."""
    upheld: dict[str, Decimal] = {}
    answers = _events_about_unit(earlier, unit, u.ProtestResolvedV2)
    for answer in sorted(answers, key=lambda answer: _place(earlier, answer, judge)):
        protest = _find_protest_for_resolution(earlier, answer.data)
        if (
            protest
            and isinstance(protest.data, s.AdjustmentProtested)
            and answer.data.points is not None
        ):
            upheld[protest.data.adjustment] = answer.data.points
    sums, given_at = {"bonus": ZERO, "minus": ZERO}, {}
    for adjustment in _events_about_unit(earlier, unit, u.PointsAdjusted):
        chain.add_event(
            adjustment, f"điểm thưởng, điểm trừ của {unit}", f"bonus or minus points of {unit}"
        )
        name = adjustment.data.adjustment
        sums[adjustment.data.kind] += upheld.get(name, adjustment.data.points)
        given_at[name] = adjustment.position
    for claim in _events_about_unit(earlier, unit, s.BonusClaimed):
        chain.add_event(claim, f"đề nghị điểm thưởng của {unit}", f"bonus claim of {unit}")
    for approval in _events_about_unit(earlier, unit, s.BonusApproved):
        if approval.position > given_at.get(approval.data.adjustment, approval.position):
            chain.add_event(
                approval, f"duyệt điểm thưởng của {unit}", f"approval of a bonus of {unit}"
            )
    for deduction in _events_about_unit(earlier, unit, s.PointsDeducted):
        chain.add_event(
            deduction,
            f"cơ quan chủ trì trừ điểm của {unit}",
            f"the authority's deduction for {unit}",
        )
        sums["minus"] += deduction.data.points
    return sums["bonus"], sums["minus"]


def _find_protest_for_resolution(
    earlier: CycleEvents, answer: u.ProtestResolvedV2
) -> RecordedEvent[Any] | None:
    protests = _events_about_unit(earlier, answer.unit, u.ScoreProtestedV3, s.AdjustmentProtested)
    return next((protest for protest in protests if protest.data.protest == answer.protest), None)


def _events_about_unit(
    earlier: CycleEvents, unit: str, *kinds: type[Any]
) -> list[RecordedEvent[Any]]:
    """Return the events of the given types about *unit* that were not replaced or withdrawn, in log order."""
    events = (
        event
        for kind in kinds
        for event in earlier.events_in_force(kind)
        if event.data.unit == unit
    )
    return sorted(events, key=lambda event: event.position)
