"""The event handlers that fill the tables of the scores read model."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING

from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from services.reporting.projections.reports.sent_reports import current_report
from services.reporting.projections.scoring.score_changes import (
    delete_points_changes,
    put_points_change,
)
from services.reporting.projections.scoring.scores import (
    adjustments,
    deductions,
    evidence,
    findings,
    point_changes,
    protests,
    reports,
    sheets,
    teams,
)
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import format_points

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows, Row

SCORES = Projection(
    "scores",
    "Điểm",
    "Scores",
    3,
    reports,
    evidence,
    sheets,
    findings,
    point_changes,
    adjustments,
    deductions,
    protests,
    teams,
)
SCORES.delete_when_withdrawn(u.ScoreSheetSubmittedV3, sheets)
SCORES.delete_when_withdrawn(u.PointsAdjusted, adjustments)
SCORES.mirror(s.PointsDeducted, deductions)
_Protest = u.ScoreProtestedV3 | s.AdjustmentProtested
_PROTESTS: tuple[type[_Protest], ...] = (u.ScoreProtestedV3, s.AdjustmentProtested)


def _format_optional_points(points: Decimal | None) -> str | None:
    return None if points is None else format_points(points)


@SCORES.on(u.ReportSubmittedV3)
def _on_report_submitted(
    entry: ProjectedEntry, data: u.ReportSubmittedV3, rows: BufferedRows
) -> None:
    _put_current_report(entry, rows, data.unit, data.kind)


def _put_current_report(entry: ProjectedEntry, rows: BufferedRows, unit: str, kind: str) -> bool:
    """Make a unit's latest report that is not withdrawn its current report, and return whether such a report exists."""
    report = current_report(entry, rows, unit, kind)
    if report is not None:
        rows.put(reports, **report, state="submitted")
    return report is not None


@SCORES.on(u.ReportWithdrawn)
def _on_report_withdrawn(
    entry: ProjectedEntry, data: u.ReportWithdrawn, rows: BufferedRows
) -> None:
    if _put_current_report(entry, rows, data.unit, data.kind):
        return
    rows.upsert(
        reports,
        entry.subject,
        data.unit,
        data.kind,
        state="withdrawn",
        reason=data.reason,
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


@SCORES.on_withdrawn(u.ReportWithdrawn)
def _on_report_restored(entry: ProjectedEntry, item: u.ReportWithdrawn, rows: BufferedRows) -> None:
    _put_current_report(entry, rows, item.unit, item.kind)


@SCORES.on(u.EvidenceStoredV2)
def _on_evidence_stored(
    entry: ProjectedEntry, data: u.EvidenceStoredV2, rows: BufferedRows
) -> None:
    file = data.evidence
    rows.put(
        evidence,
        cycle=entry.subject,
        unit=data.unit,
        sha256=file.sha256,
        name=file.name,
        bytes=file.bytes,
        criterion=file.criterion,
        rx=entry.effective_time,
        position=entry.position,
    )


@SCORES.on(u.EvidenceDeleted, fills=False)
def _on_evidence_deleted(
    entry: ProjectedEntry, data: u.EvidenceDeleted, rows: BufferedRows
) -> None:
    rows.delete(evidence, entry.subject, data.unit, data.sha256)


@SCORES.on(u.ScoreSheetSubmittedV3)
def _on_score_sheet_submitted(
    entry: ProjectedEntry, data: u.ScoreSheetSubmittedV3, rows: BufferedRows
) -> None:
    marks = {
        mark.criterion: {
            "points": format_points(mark.points),
            "value": _format_optional_points(mark.value),
            "note": mark.note,
            "evidence": list(mark.evidence),
        }
        for mark in data.marks
    }
    rows.put(
        sheets,
        cycle=entry.subject,
        unit=data.unit,
        rulebook=data.rulebook,
        total=format_points(sum((mark.points for mark in data.marks[1:]), data.marks[0].points)),
        marks=marks,
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


@SCORES.on_withdrawn(u.CrossCheckPlanned)
def _on_cross_check_plan_withdrawn(
    entry: ProjectedEntry, _: u.CrossCheckPlanned, rows: BufferedRows
) -> None:
    _delete_cross_check_teams(entry, rows)


def _delete_cross_check_teams(entry: ProjectedEntry, rows: BufferedRows) -> None:
    for old in rows.where(teams, cycle=entry.subject):
        rows.delete(teams, entry.subject, old["team"])


@SCORES.on(u.CrossCheckPlanned)
def _on_cross_check_planned(
    entry: ProjectedEntry, data: u.CrossCheckPlanned, rows: BufferedRows
) -> None:
    _delete_cross_check_teams(entry, rows)
    for team in data.teams:
        rows.put(
            teams,
            cycle=entry.subject,
            team=team.team,
            lead=team.lead,
            members=list(team.members),
            checks=list(team.checks),
            starts=format_log_time(data.starts),
            ends=format_log_time(data.ends),
            place=data.place,
            position=entry.position,
        )


@SCORES.on(u.CrossCheckRecordedV3)
def _on_cross_check_recorded(
    entry: ProjectedEntry, data: u.CrossCheckRecordedV3, rows: BufferedRows
) -> None:
    if entry.correction:
        delete_points_changes(entry, rows, data.unit, ground="cross-check")
    for finding in data.findings:
        key = (data.unit, "cross-check", finding.criterion)
        value = _format_optional_points(finding.value)
        put_points_change(
            entry, rows, key, finding.criterion, finding.points, reason=finding.reason, value=value
        )


@SCORES.on_withdrawn(u.CrossCheckRecordedV3)
def _on_cross_check_withdrawn(
    entry: ProjectedEntry, item: u.CrossCheckRecordedV3, rows: BufferedRows
) -> None:
    delete_points_changes(entry, rows, item.unit, ground="cross-check")


@SCORES.on(u.PointsAdjusted)
def _on_points_adjusted(entry: ProjectedEntry, data: u.PointsAdjusted, rows: BufferedRows) -> None:
    rows.put(
        adjustments,
        cycle=entry.subject,
        unit=data.unit,
        adjustment=data.adjustment,
        kind=data.kind,
        points=format_points(data.points),
        given=format_points(data.points),
        by=entry.unit,
        reason=data.reason,
        evidence=list(data.evidence),
        rx=entry.effective_time,
        position=entry.position,
    )


@SCORES.on(s.BonusApproved)
def _on_bonus_approved(entry: ProjectedEntry, data: s.BonusApproved, rows: BufferedRows) -> None:
    rows.upsert(adjustments, entry.subject, data.unit, data.adjustment, approved_at=entry.position)


@SCORES.on_withdrawn(s.BonusApproved)
def _on_bonus_approval_withdrawn(
    entry: ProjectedEntry, item: s.BonusApproved, rows: BufferedRows
) -> None:
    rows.upsert(adjustments, entry.subject, item.unit, item.adjustment, approved_at=None)


@SCORES.on(s.ScoreReviewedV2)
def _on_score_reviewed(entry: ProjectedEntry, data: s.ScoreReviewedV2, rows: BufferedRows) -> None:
    key = (data.unit, "review", data.criterion)
    put_points_change(
        entry, rows, key, data.criterion, data.points, reason=data.reason, reference=data.basis
    )


@SCORES.on_withdrawn(s.ScoreReviewedV2)
def _on_score_review_withdrawn(
    entry: ProjectedEntry, item: s.ScoreReviewedV2, rows: BufferedRows
) -> None:
    delete_points_changes(entry, rows, item.unit, ground="review", name=item.criterion)


@SCORES.on(*_PROTESTS)
def _on_protest_submitted(entry: ProjectedEntry, data: _Protest, rows: BufferedRows) -> None:
    # ``change`` keeps the answer to a protest that is being corrected.
    rows.upsert(
        protests,
        entry.subject,
        data.unit,
        data.protest,
        criterion=data.criterion if isinstance(data, u.ScoreProtestedV3) else None,
        adjustment=data.adjustment if isinstance(data, s.AdjustmentProtested) else None,
        evidence=list(data.evidence),
        claimed=format_points(data.claimed),
        reason=data.reason,
        rx=entry.effective_time,
        position=entry.position,
    )


@SCORES.on_withdrawn(*_PROTESTS)
def _on_protest_withdrawn(entry: ProjectedEntry, item: _Protest, rows: BufferedRows) -> None:
    rows.delete(protests, entry.subject, item.unit, item.protest)


@SCORES.on(u.ProtestResolvedV2)
def _on_protest_resolved(
    entry: ProjectedEntry, data: u.ProtestResolvedV2, rows: BufferedRows
) -> None:
    protest = rows.get(protests, entry.subject, data.unit, data.protest)
    rows.upsert(
        protests,
        entry.subject,
        data.unit,
        data.protest,
        outcome=data.outcome,
        points=_format_optional_points(data.points),
        answer=data.reason,
        answered=entry.effective_time,
        answered_at=entry.position,
    )
    if protest is None:
        return
    _reset_protested_points(entry, rows, protest)
    if data.outcome == "upheld" and protest["criterion"] is not None:
        upheld = Decimal(protest["claimed"]) if data.points is None else data.points
        key = (data.unit, "protest", data.protest)
        put_points_change(entry, rows, key, protest["criterion"], upheld, reason=data.reason)


@SCORES.on_withdrawn(u.ProtestResolvedV2)
def _on_protest_resolution_withdrawn(
    entry: ProjectedEntry, item: u.ProtestResolvedV2, rows: BufferedRows
) -> None:
    answer = dict.fromkeys(("outcome", "points", "answer", "answered", "answered_at"))
    if protest := rows.get(protests, entry.subject, item.unit, item.protest):
        rows.put(protests, **{**protest, **answer})
        _reset_protested_points(entry, rows, protest)


def _reset_protested_points(entry: ProjectedEntry, rows: BufferedRows, protest: Row) -> None:
    """
    Undo the change in points that resulted from an earlier answer to a unit's protest against its score.

    If the protest concerns a bonus or penalty, the points revert to those of the latest upheld protest
    against it. Without such a protest, they revert to their original value.
    """
    unit, name = protest["unit"], protest["adjustment"]
    if name is None:
        delete_points_changes(entry, rows, unit, ground="protest", name=protest["protest"])
    elif adjustment := rows.get(adjustments, entry.subject, unit, name):
        upheld = rows.where(
            protests, cycle=entry.subject, unit=unit, adjustment=name, outcome="upheld"
        )
        latest = max(upheld, key=lambda row: row["answered_at"], default=None)
        rows.put(
            adjustments,
            **{**adjustment, "points": latest["points"] if latest else adjustment["given"]},
        )


@SCORES.on(u.ScoreCorrectedV4)
def _on_score_corrected(
    entry: ProjectedEntry, data: u.ScoreCorrectedV4, rows: BufferedRows
) -> None:
    key = (data.unit, "correction", data.criterion)
    put_points_change(
        entry, rows, key, data.criterion, data.points, reason=data.reason, reference=data.reference
    )


@SCORES.on_withdrawn(u.ScoreCorrectedV4)
def _on_score_correction_withdrawn(
    entry: ProjectedEntry, item: u.ScoreCorrectedV4, rows: BufferedRows
) -> None:
    delete_points_changes(entry, rows, item.unit, ground="correction", name=item.criterion)
