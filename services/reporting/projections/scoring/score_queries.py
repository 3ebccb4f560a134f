"""Queries on the scores read model: a unit's points by criterion, its reports and its evidence files."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from services.reporting.projections.evidence.file_signatures import read_signature_states
from services.reporting.projections.recording.records import find_recorders_for_unit
from services.reporting.projections.rulebook.rules import find_rulebook
from services.reporting.projections.scoring.scores import (
    adjustments,
    deductions,
    evidence,
    findings,
    protests,
    reports,
    sheets,
)
from services.reporting.projections.takedowns import is_file_attached_to_an_event
from thidua.contracts.base import format_points

if TYPE_CHECKING:
    from services.reporting.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class ScoredCriterion:
    """
    A unit's self-assessed and current points for one criterion, with the reason for any change.

    ``ground`` is the source of the current points: ``self``, ``cross-check``, ``protest``, ``correction``
    or ``review``. ``value`` is the measured value, if the points are based on one.
    """

    criterion: str
    self_points: str | None
    points: str | None
    ground: str
    reason: str | None
    note: str | None
    position: int | None
    value: str | None = None


@dataclass(frozen=True, slots=True)
class Scores:
    """
    One unit's scores in a cycle: points by criterion, adjustments, protests and the authority's deductions.

    ``exempt`` lists the criteria that do not apply to the unit, and ``maximum`` is the sum of the others.
    """

    unit: str
    self_total: str | None
    submitted: str | None
    position: int | None
    criteria: list[ScoredCriterion]
    adjustments: list[dict[str, Any]]
    protests: list[dict[str, Any]]
    deductions: list[dict[str, Any]] = field(default_factory=list)
    exempt: list[str] = field(default_factory=list)
    maximum: str | None = None


def read_unit_scores(read: ReadSnapshot, cycle: str, unit: str) -> Scores:
    """Return a unit's scores in a cycle, with the criteria in the order of the scoring table."""
    sheet = read.first(sheets, cycle=cycle, unit=unit)
    marks: dict[str, Any] = sheet["marks"] if sheet else {}
    findings_by_criterion = {
        row["criterion"]: row for row in read.rows(findings, cycle=cycle, unit=unit)
    }
    lines = []
    rules = find_rulebook(read, cycle)
    table_order = (
        {definition.code: index for index, definition in enumerate(rules.rules.scoring.criteria)}
        if rules
        else {}
    )
    for criterion in sorted(
        {*marks, *findings_by_criterion},
        key=lambda code: (table_order.get(code, len(table_order)), code),
    ):
        mark, finding = marks.get(criterion), findings_by_criterion.get(criterion)
        self_points = mark["points"] if mark else None
        lines.append(
            ScoredCriterion(
                criterion,
                self_points,
                finding["points"] if finding else self_points,
                finding["ground"] if finding else "self",
                finding["reason"] if finding else None,
                mark["note"] if mark else None,
                finding["position"] if finding else None,
                (finding["value"] if finding else None) or (mark["value"] if mark else None),
            )
        )
    table = rules.rules.scoring if rules else None
    applicable = table.criteria_for_unit(unit) if table else {}
    return Scores(
        unit,
        sheet["total"] if sheet else None,
        sheet["rx"] if sheet else None,
        sheet["position"] if sheet else None,
        lines,
        [dict(row) for row in read.rows(adjustments, cycle=cycle, unit=unit)],
        [dict(row) for row in read.rows(protests, cycle=cycle, unit=unit)],
        [dict(row) for row in read.rows(deductions, cycle=cycle, unit=unit)],
        [code for code in table.lines if code not in applicable] if table else [],
        format_points(table.maximum_points_for_unit(unit)) if table else None,
    )


def list_reports(read: ReadSnapshot, cycle: str, unit: str | None = None) -> list[dict[str, Any]]:
    """Return a cycle's reports with their figures and evidence, optionally only those of *unit*."""
    filters = {} if unit is None else {"unit": unit}
    return [dict(row) for row in read.rows(reports, cycle=cycle, **filters)]


@dataclass(frozen=True, slots=True)
class EvidenceFile:
    """
    An evidence file that a unit cited in a cycle.

    ``position`` is the log position at which the evidence store confirmed the file, or ``None`` if it has
    not. ``criteria`` lists the criteria that cite the file. ``also`` lists the other (cycle, unit) pairs that
    use the same file. ``signatures`` contains the verification status of each embedded digital signature, or
    is ``None`` if they were not checked.
    """

    sha256: str
    name: str | None
    bytes: int | None
    criteria: list[str]
    position: int | None
    also: list[tuple[str, str]]
    signatures: list[str] | None = None


def list_evidence_files(read: ReadSnapshot, cycle: str, unit: str) -> list[EvidenceFile]:
    """Return the files that a unit has cited in a cycle, sorted by hash. Its other uploads are private."""
    uploaded = read.rows(evidence, cycle=cycle, unit=unit)
    stored = {
        row["sha256"]: row
        for row in uploaded
        if is_file_attached_to_an_event(read, row["sha256"], unit)
    }
    cited: dict[str, dict[str, Any]] = {}
    criteria: dict[str, set[str]] = {}
    for report in read.rows(reports, cycle=cycle, unit=unit):
        for attachment in report["evidence"] if report["state"] == "submitted" else ():
            cited[attachment["sha256"]] = attachment
            if attachment["criterion"] is not None:
                criteria.setdefault(attachment["sha256"], set()).add(attachment["criterion"])
    sheet = read.first(sheets, cycle=cycle, unit=unit)
    for criterion, mark in (sheet["marks"] if sheet else {}).items():
        for sha256 in mark["evidence"]:
            criteria.setdefault(sha256, set()).add(criterion)
    protested = {
        sha256
        for row in read.rows(protests, cycle=cycle, unit=unit)
        for sha256 in row["evidence"] or ()
    }
    files, signatures = [], read_signature_states(read, cycle)
    uploaders = {unit, *find_recorders_for_unit(read, cycle, unit)}
    for sha256 in sorted({*stored, *cited, *criteria, *protested}):
        uploads = read.rows(evidence, sha256=sha256)
        # A recorder uploads a unit's files under its own code.
        own = [item for item in uploads if item["cycle"] == cycle and item["unit"] in uploaders]
        row = stored.get(sha256) or next(iter(own), None)
        metadata: dict[str, Any] = cited.get(sha256) or dict(row or {})
        uses = [
            (upload["cycle"], upload["unit"])
            for upload in uploads
            if upload not in own and is_file_attached_to_an_event(read, sha256, upload["unit"])
        ]
        files.append(
            EvidenceFile(
                sha256,
                metadata.get("name"),
                row["bytes"] if row else metadata.get("bytes"),
                sorted(criteria.get(sha256, ())),
                row["position"] if row else None,
                uses,
                signatures.get(sha256),
            )
        )
    return files
