"""The scores read model: units' reports and self-assessments, and the cross-checks, adjustments and protests."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.columns import (
    code,
    day,
    digest,
    document,
    event_hash,
    moment,
    number,
    points,
    position,
    read_model,
    text,
)
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from services.reporting.projections.sent_reports import latest_active_report
from thidua.contracts import units as u
from thidua.contracts.base import format_points

if TYPE_CHECKING:
    from decimal import Decimal

    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows

reports = read_model(
    "reports",
    "Báo cáo của đơn vị",
    "Units' reports",
    code("cycle", key=True),
    code("unit", key=True),
    code("kind", key=True),
    code("state"),
    text("summary"),
    document("figures"),
    document("evidence"),
    text("reason"),
    moment("rx"),
    event_hash(),
    position(),
)
evidence = read_model(
    "evidence",
    "Tài liệu minh chứng, theo mã băm",
    "Evidence files, by hash",
    code("cycle", key=True),
    code("unit", key=True),
    digest("sha256", "mã băm tệp", "SHA-256 of the file", key=True),
    text("name", "tên tệp", "file name"),
    number("bytes", "cỡ tệp, byte", "size in bytes"),
    code("criterion"),
    moment("rx"),
    position(),
)
sheets = read_model(
    "sheets",
    "Bảng tự chấm điểm",
    "Self-score sheets",
    code("cycle", key=True),
    code("unit", key=True),
    number("rulebook"),
    points("total"),
    document("marks", "điểm theo tiêu chí", "marks by criterion"),
    moment("rx"),
    event_hash(),
    position(),
)
findings = read_model(
    "findings",
    "Điểm từng tiêu chí và căn cứ",
    "Points by criterion, with their source",
    code("cycle", key=True),
    code("unit", key=True),
    code("criterion", key=True),
    points("points"),
    points("value"),
    text("reason"),
    code("ground", "căn cứ của điểm", "source of the points"),
    text("reference", "tham chiếu", "reference"),
    moment("rx"),
    position(),
)
adjustments = read_model(
    "adjustments",
    "Điểm thưởng, điểm trừ",
    "Bonus and minus points",
    code("cycle", key=True),
    code("unit", key=True),
    code("adjustment", "mã điểm thưởng, điểm trừ", "code of the adjustment", key=True),
    code("kind"),
    points("points"),
    text("reason"),
    document("evidence"),
    moment("rx"),
    position(),
)
protests = read_model(
    "protests",
    "Kiến nghị về điểm",
    "Protests against points",
    code("cycle", key=True),
    code("unit", key=True),
    code("protest", "mã kiến nghị", "protest", key=True),
    code("criterion"),
    points("claimed", "điểm kiến nghị", "points claimed"),
    text("reason"),
    code("outcome"),
    points("points"),
    text("answer"),
    moment("rx"),
    moment("answered", "lúc trả lời", "when answered"),
    position(),
    position("answered_at", "mục trả lời", "log position of the answer"),
)
teams = read_model(
    "teams",
    "Tổ chấm chéo",
    "Cross-check teams",
    code("cycle", key=True),
    code("team", "tổ", "team", key=True),
    code("lead", "đơn vị trưởng tổ", "lead of the team"),
    document("members", "các thành viên của tổ", "members of the team"),
    document("checks", "đơn vị được chấm", "units that are checked"),
    text("starts"),
    day("ends", "ngày cuối", "last day"),
    text("place"),
    position(),
)

SCORES = Projection(
    "scores", "Điểm", "Scores", 2, reports, evidence, sheets, findings, adjustments, protests, teams
)


def _format_optional_points(points: Decimal | None) -> str | None:
    return None if points is None else format_points(points)


@SCORES.on(u.ReportSubmittedV2)
def _on_report_submitted(entry: ProjectedEntry, data: u.ReportSubmittedV2, rows: Rows) -> None:
    rows.put(
        reports,
        cycle=entry.subject,
        unit=data.unit,
        kind=data.kind,
        state="submitted",
        summary=data.summary,
        figures={name: format_points(value) for name, value in data.figures.items()},
        evidence=[
            {"sha256": f.sha256, "bytes": f.bytes, "name": f.name, "criterion": f.criterion}
            for f in data.evidence
        ],
        reason=None,
        rx=entry.rx,
        hash=entry.hash,
        position=entry.position,
    )


@SCORES.on(u.ReportWithdrawn)
def _on_report_withdrawn(entry: ProjectedEntry, data: u.ReportWithdrawn, rows: Rows) -> None:
    standing = latest_active_report(rows, entry.subject, data.unit, data.kind)
    if standing is not None:
        rows.put(reports, **standing, state="submitted")
        return
    rows.change(
        reports,
        entry.subject,
        data.unit,
        data.kind,
        state="withdrawn",
        reason=data.reason,
        rx=entry.rx,
        hash=entry.hash,
        position=entry.position,
    )


@SCORES.on(u.EvidenceStoredV2)
def _on_evidence_stored(entry: ProjectedEntry, data: u.EvidenceStoredV2, rows: Rows) -> None:
    file = data.evidence
    rows.put(
        evidence,
        cycle=entry.subject,
        unit=data.unit,
        sha256=file.sha256,
        name=file.name,
        bytes=file.bytes,
        criterion=file.criterion,
        rx=entry.rx,
        position=entry.position,
    )


@SCORES.on(u.ScoreSheetSubmittedV2)
def _on_score_sheet_submitted(
    entry: ProjectedEntry, data: u.ScoreSheetSubmittedV2, rows: Rows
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
        rx=entry.rx,
        hash=entry.hash,
        position=entry.position,
    )


@SCORES.on(u.CrossCheckPlanned)
def _on_cross_check_planned(entry: ProjectedEntry, data: u.CrossCheckPlanned, rows: Rows) -> None:
    for old in rows.where(teams, cycle=entry.subject):
        rows.delete(teams, entry.subject, old["team"])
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


@SCORES.on(u.CrossCheckRecordedV2)
def _on_cross_check_recorded(
    entry: ProjectedEntry, data: u.CrossCheckRecordedV2, rows: Rows
) -> None:
    for old in rows.where(findings, cycle=entry.subject, unit=data.unit, ground="cross-check"):
        rows.delete(findings, entry.subject, data.unit, old["criterion"])
    for finding in data.findings:
        _put_finding(entry, rows, data.unit, finding.criterion, "cross-check", finding)


@SCORES.on(u.PointsAdjusted)
def _on_points_adjusted(entry: ProjectedEntry, data: u.PointsAdjusted, rows: Rows) -> None:
    rows.put(
        adjustments,
        cycle=entry.subject,
        unit=data.unit,
        adjustment=data.adjustment,
        kind=data.kind,
        points=format_points(data.points),
        reason=data.reason,
        evidence=list(data.evidence),
        rx=entry.rx,
        position=entry.position,
    )


@SCORES.on(u.ScoreProtestedV3)
def _on_score_protested(entry: ProjectedEntry, data: u.ScoreProtestedV3, rows: Rows) -> None:
    rows.put(
        protests,
        cycle=entry.subject,
        unit=data.unit,
        protest=data.protest,
        criterion=data.criterion,
        claimed=format_points(data.claimed),
        reason=data.reason,
        rx=entry.rx,
        position=entry.position,
    )


@SCORES.on(u.ProtestResolved)
def _on_protest_resolved(entry: ProjectedEntry, data: u.ProtestResolved, rows: Rows) -> None:
    protest = rows.get(protests, entry.subject, data.unit, data.protest)
    rows.change(
        protests,
        entry.subject,
        data.unit,
        data.protest,
        outcome=data.outcome,
        points=_format_optional_points(data.points),
        answer=data.reason,
        answered=entry.rx,
        answered_at=entry.position,
    )
    points = data.points if data.points is not None or protest is None else None
    if data.outcome == "upheld" and protest is not None:
        rows.put(
            findings,
            cycle=entry.subject,
            unit=data.unit,
            criterion=protest["criterion"],
            points=_format_optional_points(points) or protest["claimed"],
            reason=data.reason,
            ground="protest",
            rx=entry.rx,
            position=entry.position,
        )


@SCORES.on(u.ScoreCorrectedV2)
def _on_score_corrected(entry: ProjectedEntry, data: u.ScoreCorrectedV2, rows: Rows) -> None:
    rows.put(
        findings,
        cycle=entry.subject,
        unit=data.unit,
        criterion=data.criterion,
        points=format_points(data.points),
        reason=data.reason,
        reference=data.reference,
        ground="correction",
        rx=entry.rx,
        position=entry.position,
    )


def _put_finding(
    entry: ProjectedEntry, rows: Rows, unit: str, criterion: str, ground: str, finding: u.Finding
) -> None:
    rows.put(
        findings,
        cycle=entry.subject,
        unit=unit,
        criterion=criterion,
        points=format_points(finding.points),
        value=_format_optional_points(finding.value),
        reason=finding.reason,
        ground=ground,
        rx=entry.rx,
        position=entry.position,
    )
