"""The event handlers that fill the tables of the scores read model."""

from collections.abc import Mapping
from decimal import Decimal
from functools import lru_cache
from typing import Any

from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from services.reporting.read_models.reports.reports import (
    on_report_date_kept,
    on_report_restored,
    on_report_submitted,
    on_report_withdrawn,
    reports,
)
from services.reporting.read_models.rulebook.rules import rulebooks
from services.reporting.read_models.scoring.score_changes import (
    delete_points_changes,
    format_optional_points,
    put_points_change,
)
from services.reporting.read_models.scoring.scores import (
    adjustments,
    assessments,
    claims,
    closings,
    deductions,
    evidence,
    findings,
    point_changes,
    protests,
    sheets,
    teams,
)
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.deciding.rule_versions import CORRECTION_KEEPS_PLACE_SINCE
from thidua_server.rules.points import sum_for_unit
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from thidua.contracts.rulebook import ScoringTableV4

SCORES = Projection(
    "scores",
    "Điểm",
    "Scores",
    4,
    reports,
    evidence,
    sheets,
    findings,
    point_changes,
    assessments,
    closings,
    claims,
    adjustments,
    deductions,
    protests,
    teams,
)
SCORES.on(u.ReportSubmittedV3)(on_report_submitted)
SCORES.on(u.ReportDateKept)(on_report_date_kept)
SCORES.on(u.ReportWithdrawn)(on_report_withdrawn)
SCORES.on_withdrawn(u.ReportWithdrawn)(on_report_restored)
SCORES.delete_when_withdrawn(u.ScoreSheetSubmittedV3, sheets)
SCORES.delete_when_withdrawn(u.PointsAdjusted, adjustments)
SCORES.mirror(s.PointsDeducted, deductions)
SCORES.mirror(s.BonusClaimed, claims)
SCORES.delete_when_withdrawn(u.ScoringClosed, closings)
_Assessment = u.CrossCheckRecordedV3 | s.ScoresAgreed
_ASSESSMENTS: tuple[type[_Assessment], ...] = (u.CrossCheckRecordedV3, s.ScoresAgreed)
_Protest = u.ScoreProtestedV3 | s.AdjustmentProtested
_PROTESTS: tuple[type[_Protest], ...] = (u.ScoreProtestedV3, s.AdjustmentProtested)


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


@SCORES.on(u.EvidenceDeleted)
def _on_evidence_deleted(
    entry: ProjectedEntry, data: u.EvidenceDeleted, rows: BufferedRows
) -> None:
    rows.delete(evidence, entry.subject, data.unit, data.sha256)


@SCORES.on(u.ScoreSheetSubmittedV3)
def _on_score_sheet_submitted(
    entry: ProjectedEntry, data: u.ScoreSheetSubmittedV3, rows: BufferedRows
) -> None:
    rulebook = rows.get(rulebooks, entry.subject, data.rulebook)
    marks = {
        mark.criterion: {
            "points": format_points(mark.points),
            "value": format_optional_points(mark.value),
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
        total=_self_total(rulebook["body"] if rulebook else None, data.unit, marks),
        marks=marks,
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


@SCORES.on(u.RulebookAdoptedV5)
def _on_rulebook_adopted(
    entry: ProjectedEntry, data: u.RulebookAdoptedV5, rows: BufferedRows
) -> None:
    if not entry.correction:
        return
    for sheet in rows.where(sheets, cycle=entry.subject):
        total = _self_total(data.model_dump_json(), sheet["unit"], sheet["marks"])
        rows.put(sheets, **{**sheet, "total": total})


def _self_total(rulebook: str | None, unit: str, marks: Mapping[str, Any]) -> str:
    """Return the total of a sheet's *marks* under the caps of the *rulebook*, which is given as JSON."""
    points = {code: Decimal(mark["points"]) for code, mark in marks.items()}
    if rulebook is None:
        return format_points(sum(points.values(), Decimal(0)))
    return format_points(sum_for_unit(_scoring_table(rulebook), unit, points))


@lru_cache(maxsize=32)
def _scoring_table(rulebook: str) -> ScoringTableV4:
    return u.RulebookAdoptedV5.model_validate_json(rulebook).scoring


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
    _put_assessment(entry, rows, data.unit, "cross-check")
    for one in data.findings:
        key = (data.unit, "cross-check", one.criterion)
        put_points_change(entry, rows, key, one.criterion, one.points, one.value, reason=one.reason)


@SCORES.on(s.ScoresAgreed)
def _on_scores_agreed(entry: ProjectedEntry, data: s.ScoresAgreed, rows: BufferedRows) -> None:
    _put_assessment(entry, rows, data.unit, "agreed")
    for one in data.scores:
        if not one.is_blank:
            key, details = (
                (data.unit, "agreed", one.criterion),
                {"reason": one.reason, "scorer": one.scorer},
            )
            put_points_change(entry, rows, key, one.criterion, one.points, one.value, **details)


def _put_assessment(entry: ProjectedEntry, rows: BufferedRows, unit: str, ground: str) -> None:
    if entry.correction:
        delete_points_changes(entry, rows, unit, ground=ground)
    stamp = {"rx": entry.effective_time, "position": entry.position}
    rows.put(assessments, cycle=entry.subject, unit=unit, ground=ground, **stamp)


@SCORES.on_withdrawn(*_ASSESSMENTS)
def _on_assessment_withdrawn(entry: ProjectedEntry, item: _Assessment, rows: BufferedRows) -> None:
    ground = "agreed" if isinstance(item, s.ScoresAgreed) else "cross-check"
    rows.delete(assessments, entry.subject, item.unit, ground)
    delete_points_changes(entry, rows, item.unit, ground=ground)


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
    if entry.rules_version >= CORRECTION_KEEPS_PLACE_SINCE:
        _apply_upheld_protests(entry, rows, data.unit, data.adjustment)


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
        entry,
        rows,
        key,
        data.criterion,
        data.points,
        data.value,
        reason=data.reason,
        reference=data.basis,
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
    if protest := rows.get(protests, entry.subject, item.unit, item.protest):
        rows.delete(protests, entry.subject, item.unit, item.protest)
        _reset_protested_points(entry, rows, protest)


@SCORES.on(u.ProtestResolvedV2)
def _on_protest_resolved(
    entry: ProjectedEntry, data: u.ProtestResolvedV2, rows: BufferedRows
) -> None:
    protest = rows.get(protests, entry.subject, data.unit, data.protest)
    first_at = (protest and entry.correction and protest["first_answered_at"]) or entry.position
    rows.upsert(
        protests,
        entry.subject,
        data.unit,
        data.protest,
        outcome=data.outcome,
        points=format_optional_points(data.points),
        answer=data.reason,
        answered=entry.effective_time,
        answered_at=entry.position,
        first_answered_at=first_at,
    )
    if protest is None:
        return
    _reset_protested_points(entry, rows, protest)
    if data.outcome == "upheld" and protest["criterion"] is not None:
        upheld = Decimal(protest["claimed"]) if data.points is None else data.points
        key = (data.unit, "protest", data.protest)
        put_points_change(
            entry,
            rows,
            key,
            protest["criterion"],
            upheld,
            data.value,
            reason=data.reason,
            first_at=first_at,
        )


@SCORES.on_withdrawn(u.ProtestResolvedV2)
def _on_protest_resolution_withdrawn(
    entry: ProjectedEntry, item: u.ProtestResolvedV2, rows: BufferedRows
) -> None:
    answer = dict.fromkeys(
        ("outcome", "points", "answer", "answered", "answered_at", "first_answered_at")
    )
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
    else:
        _apply_upheld_protests(entry, rows, unit, name)


def _apply_upheld_protests(entry: ProjectedEntry, rows: BufferedRows, unit: str, name: str) -> None:
    if adjustment := rows.get(adjustments, entry.subject, unit, name):
        upheld = rows.where(
            protests, cycle=entry.subject, unit=unit, adjustment=name, outcome="upheld"
        )
        place = (
            "first_answered_at"
            if entry.rules_version >= CORRECTION_KEEPS_PLACE_SINCE
            else "answered_at"
        )
        latest = max(upheld, key=lambda row: row[place], default=None)
        rows.put(
            adjustments,
            **{**adjustment, "points": latest["points"] if latest else adjustment["given"]},
        )


@SCORES.on(u.RankingConsolidatedV3)
def _on_ranking_consolidated(
    entry: ProjectedEntry, _: u.RankingConsolidatedV3, rows: BufferedRows
) -> None:
    rows.put(closings, cycle=entry.subject, version=entry.rules_version, position=entry.position)


@SCORES.on(u.ScoreCorrectedV4)
def _on_score_corrected(
    entry: ProjectedEntry, data: u.ScoreCorrectedV4, rows: BufferedRows
) -> None:
    key = (data.unit, "correction", data.criterion)
    put_points_change(
        entry,
        rows,
        key,
        data.criterion,
        data.points,
        data.value,
        reason=data.reason,
        reference=data.reference,
    )


@SCORES.on_withdrawn(u.ScoreCorrectedV4)
def _on_score_correction_withdrawn(
    entry: ProjectedEntry, item: u.ScoreCorrectedV4, rows: BufferedRows
) -> None:
    delete_points_changes(entry, rows, item.unit, ground="correction", name=item.criterion)
