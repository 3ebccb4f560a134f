"""Queries on the scores read model: a unit's points by criterion, its reports and its evidence files."""

from collections.abc import Container, Iterator
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import groupby
from typing import Any

from services.reporting.read_models.evidence.file_signatures import read_signature_states
from services.reporting.read_models.officers.leadership import judge_versions
from services.reporting.read_models.recording.records import find_recorders_for_unit
from services.reporting.read_models.registry.members import read_joining_days
from services.reporting.read_models.reports.report_queries import find_report, submitted_reports
from services.reporting.read_models.reports.reports import reports
from services.reporting.read_models.rulebook.rules import cycle_regulation, find_rulebook
from services.reporting.read_models.scoring.score_changes import (
    format_optional_points,
    score_of_change,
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
from services.reporting.read_models.takedowns import is_file_attached_to_an_event
from thidua.clock import local_day, parse_instant
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Deadlines, ScoringTableV4
from thidua.deciding.rule_versions import DUTIES_BEGIN_WITH_MEMBERSHIP_SINCE
from thidua.text import display_date, display_number
from thidua.words.codes import WORDS
from thidua_server.rules.points import (
    Exemption,
    Reporting,
    Score,
    deadline_of_report,
    is_measured,
    scores_in_force,
    sum_for_unit,
)
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class ScoredCriterion:
    """
    A unit's self-assessed and current points for one criterion, with the reason for any change.

    ``ground`` is the source of the current points: ``self``, ``cross-check``, ``agreed``, ``protest``,
    ``correction``, ``review``, or ``computed`` if a date or a measured value gives points that nobody entered.
    ``value`` is the measured value, and ``scorer`` the office outside the cluster that gave the score.
    """

    criterion: str
    self_points: str | None
    points: str | None
    ground: str
    reason: str | None
    note: str | None
    position: int | None
    value: str | None = None
    scorer: str | None = None


@dataclass(frozen=True, slots=True)
class Scores:
    """
    One unit's scores in a cycle: points by criterion, adjustments, protests and the authority's deductions.

    ``exempt`` lists the criteria that do not apply to the unit, and ``maximum`` is the sum of the others.
    ``total`` is the sum of the current points before scaling, and ``claims`` are the unit's claims to a bonus.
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
    total: str | None = None
    claims: list[dict[str, Any]] = field(default_factory=list)

    @property
    def unscored(self) -> list[str]:
        """The criteria that the cluster has left without points so far. While there are any, ``total`` is only a part."""
        return [line.criterion for line in self.criteria if line.points is None]


def read_unit_scores(
    read: ReadSnapshot, cycle: str, unit: str, grounds: Container[str] | None = None
) -> Scores:
    """
    Return a unit's scores in a cycle, with the criteria in the order of the scoring table.

    With *grounds*, only those kinds of change to the self-score count.
    """
    sheet, rules = read.first(sheets, cycle=cycle, unit=unit), find_rulebook(read, cycle)
    submitted, position = (sheet["rx"], sheet["position"]) if sheet else (None, None)
    adjusted, protested, deducted, claimed = (
        [dict(row) for row in read.rows(table, cycle=cycle, unit=unit)]
        for table in (adjustments, protests, deductions, claims)
    )
    if rules is None:
        return Scores(unit, None, submitted, position, [], adjusted, protested, deducted)
    table = rules.rules.scoring
    lines = _scored_criteria(read, cycle, unit, table, grounds)
    current = {line.criterion: Decimal(line.points) for line in lines if line.points is not None}
    applicable = table.criteria_for_unit(unit)
    return Scores(
        unit,
        sheet["total"] if sheet else None,
        submitted,
        position,
        lines,
        adjusted,
        protested,
        deducted,
        [code for code in table.lines if code not in applicable],
        format_points(table.maximum_points_for_unit(unit)),
        format_points(sum_for_unit(table, unit, current)) if lines else None,
        claimed,
    )


def has_agreed_scores(read: ReadSnapshot, cycle: str) -> bool:
    """Return whether any unit's points in *cycle* were agreed on, so that they must not be called cross-checked."""
    return read.first(assessments, cycle=cycle, ground="agreed") is not None


def is_scored(read: ReadSnapshot, cycle: str, unit: str) -> bool:
    """Return whether the cluster has cross-checked a unit, or agreed on its points."""
    return read.first(assessments, cycle=cycle, unit=unit) is not None


def score_positions(read: ReadSnapshot, cycle: str) -> set[int]:
    """Return the log positions of the entries that give points in *cycle*."""
    tables = (sheets, assessments, point_changes, adjustments, deductions)
    return {row["position"] for table in tables for row in read.rows(table, cycle=cycle)}


def findings_in_force(read: ReadSnapshot, cycle: str) -> Iterator[Row]:
    """Yield each change to a self-score that counts. An agreed score is a change only if it gives a reason."""
    rows = [
        row
        for row in read.rows(findings, cycle=cycle)
        if row["reason"] or row["ground"] != "agreed"
    ]
    rules = find_rulebook(read, cycle) if rows else None
    if rules is None:
        return
    table = rules.rules.scoring
    for unit, of_unit in groupby(rows, key=lambda row: row["unit"]):
        lines, counted = table.criteria_for_unit(unit), None
        for row in of_unit:
            line = lines.get(row["criterion"])
            if line is not None and (line.ladder or is_measured(line)):
                counted = counted or _scored_criteria(read, cycle, unit, table, None)
                yield from (
                    {**row, "points": one.points}
                    for one in counted
                    if (one.criterion, one.position) == (line.code, row["position"])
                )
            elif line is not None:
                yield row


def computed_changes(read: ReadSnapshot, cycle: str, only: str | None = None) -> Iterator[Row]:
    """
    Yield each change to a self-score that nobody entered, because a report's date or a measured value gives it.

    The reason states that date or value, and the position is that of the report, if there is one.
    With *only*, the other units are left out.
    """
    rules = find_rulebook(read, cycle)
    if rules is None:
        return
    table = rules.rules.scoring
    lines = {line.code: line for line in table.criteria}
    if not any(line.ladder or is_measured(line) for line in lines.values()):
        return
    for unit in dict.fromkeys(row["unit"] for row in read.rows(assessments, cycle=cycle)):
        if only not in {None, unit}:
            continue
        for one in _scored_criteria(read, cycle, unit, table, None):
            line = lines[one.criterion]
            # Without a self-score, a unit is owed a reason for what it lacks of the maximum.
            expected = Decimal(one.self_points or line.maximum)
            if one.ground != "computed" or one.points is None or Decimal(one.points) == expected:
                continue
            if line.ladder is None:
                value = Decimal(str(one.value).removesuffix(".0"))
                reason = f"Số liệu: {display_number(value)}"
                position = None
            else:
                reason = _describe_punctuality(
                    read_reporting(read, cycle, unit), line.ladder.report
                )
                report = find_report(read, cycle, unit, line.ladder.report)
                position = report["position"] if report else None
            yield {
                "unit": unit,
                "criterion": one.criterion,
                "kind": one.ground,
                "points": one.points,
                "reason": reason,
                "position": position,
            }


def _describe_punctuality(reporting: Reporting, kind: str) -> str:
    report = WORDS["report kind"][kind].vi.lower()
    if reporting.exempt_deadline(kind):
        return f"Hạn nộp {report} đã qua trước khi đơn vị là thành viên"
    day = reporting.days.get(kind)
    if day is None:
        return f"Không nộp {report}"
    deadline = deadline_of_report(reporting.deadlines, kind)
    late = deadline.days_late(day) if deadline else 0
    verdict = f"muộn {late} ngày" if late else "đúng hạn"
    return f"Nộp {report} ngày {display_date(day)}, {verdict}"


def _scored_criteria(
    read: ReadSnapshot, cycle: str, unit: str, table: ScoringTableV4, grounds: Container[str] | None
) -> list[ScoredCriterion]:
    """Return the points that count for each criterion. Until the cluster has scored the unit, they are its own."""
    sheet, version = read.first(sheets, cycle=cycle, unit=unit), read_scoring_version(read, cycle)
    marks: dict[str, Any] = sheet["marks"] if sheet else {}
    assessed, changed = (
        [
            row
            for row in read.rows(rows, cycle=cycle, unit=unit)
            if not grounds or row["ground"] in grounds
        ]
        for rows in (assessments, point_changes)
    )
    if not marks and not assessed:
        return []
    changes = [(score_of_change(row, version), row) for row in changed if assessed]
    counts_own = not assessed or any(row["ground"] == "cross-check" for row in assessed)
    own = [
        Score(code, "self", Decimal(mark["points"]), mark["value"] and Decimal(mark["value"]))
        for code, mark in marks.items()
        if counts_own
    ]
    entered = [*own, *(score for score, _ in changes)]
    # Before the cross-check, a band criterion may still lack its measured value.
    scores = (
        scores_in_force(table, unit, entered, read_reporting(read, cycle, unit), version)
        if assessed
        else {score.criterion: score for score in own}
    )
    sources = {(score.criterion, score.ground, score.place): row for score, row in changes}
    lines = []
    for code in table.lines:
        if score := scores.get(code):
            mark, source = marks.get(code, {}), sources.get((code, score.ground, score.place), {})
            lines.append(
                ScoredCriterion(
                    code,
                    mark.get("points"),
                    format_optional_points(score.points),
                    score.ground,
                    source.get("reason"),
                    mark.get("note"),
                    source.get("position"),
                    format_optional_points(score.value),
                    source.get("scorer"),
                )
            )
    return lines


def read_scoring_version(read: ReadSnapshot, cycle: str) -> int:
    """Return the judge version that made the ranking in force, or that would make the next one."""
    row = read.first(closings, cycle=cycle) or read.first(judge_versions, service="units")
    return int(row["version"]) if row else 1


def read_reporting(read: ReadSnapshot, cycle: str, unit: str) -> Reporting:
    regulation = cycle_regulation(read, cycle)
    sent = submitted_reports(read, cycle, unit)
    days = {row["kind"]: local_day(parse_instant(row["rx"])) for row in sent}
    joined = None
    if read_scoring_version(read, cycle) >= DUTIES_BEGIN_WITH_MEMBERSHIP_SINCE:
        joined = read_joining_days(read, cycle).get(unit)
    return Reporting(regulation.deadlines if regulation else Deadlines(), days, joined)


def read_exemptions(read: ReadSnapshot, cycle: str) -> list[Exemption]:
    """Return the reports whose deadlines do not count against new members in the scores in force."""
    book = find_rulebook(read, cycle)
    if book is None:
        return []
    return [
        exemption
        for unit in read_joining_days(read, cycle)
        for exemption in read_reporting(read, cycle, unit).exemptions(book.rules, unit)
    ]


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
        if report["state"] != "submitted":
            continue
        for attachment in report["evidence"]:
            cited[attachment["sha256"]] = attachment
            if attachment["criterion"] is not None:
                criteria.setdefault(attachment["sha256"], set()).add(attachment["criterion"])
    sheet = read.first(sheets, cycle=cycle, unit=unit)
    if sheet:
        for criterion, mark in sheet["marks"].items():
            for sha256 in mark["evidence"]:
                criteria.setdefault(sha256, set()).add(criterion)
    protested = {
        sha256
        for table in (protests, claims)
        for row in read.rows(table, cycle=cycle, unit=unit)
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


def find_self_score_sheet(read: ReadSnapshot, cycle: str, unit: str) -> Row | None:
    """Return a unit's self-score sheet in force, if it has one."""
    return read.first(sheets, cycle=cycle, unit=unit)


def list_self_scored_units(read: ReadSnapshot, cycle: str) -> list[str]:
    """Return the units that have a self-score sheet in force."""
    return [row["unit"] for row in read.rows(sheets, cycle=cycle)]


def list_cross_check_teams(read: ReadSnapshot, cycle: str) -> list[Row]:
    """Return the teams of the year's cross-check plan."""
    return read.rows(teams, cycle=cycle)


def list_cross_checked_units(read: ReadSnapshot, cycle: str) -> list[str]:
    """Return the units whose cross-check has been recorded."""
    return [row["unit"] for row in read.rows(assessments, cycle=cycle, ground="cross-check")]


def list_adjustments(read: ReadSnapshot, cycle: str, unit: str) -> list[Row]:
    """Return the bonus and minus points that a unit was given."""
    return read.rows(adjustments, cycle=cycle, unit=unit)


def list_open_protests(read: ReadSnapshot, cycle: str) -> list[Row]:
    """Return the protests against points that have not been answered."""
    return [row for row in read.rows(protests, cycle=cycle) if row["outcome"] is None]


def find_protest(read: ReadSnapshot, cycle: str, unit: str, protest: str) -> Row | None:
    """Return a unit's protest by its code, whether or not it has been answered."""
    return read.first(protests, cycle=cycle, unit=unit, protest=protest)


def list_uploads_of_file(read: ReadSnapshot, sha256: str) -> list[Row]:
    """Return each record that the evidence store holds the file with this hash, for any unit and year."""
    return read.rows(evidence, sha256=sha256)


def stored_hashes(read: ReadSnapshot, cycle: str) -> set[str]:
    """Return the hashes of a cycle's evidence files that are confirmed as stored."""
    return {row["sha256"] for row in read.rows(evidence, cycle=cycle)}
