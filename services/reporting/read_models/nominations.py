"""The eligibility read model: which units qualify for which titles, with the supporting rules, facts and events."""

from dataclasses import dataclass
from typing import Any

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    define_table,
    event_hash_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

eligibilities = define_table(
    "eligibilities",
    "Điều kiện xét của đơn vị theo danh hiệu",
    "Eligibility of units by title",
    code_column("cycle", key=True),
    code_column("title", key=True),
    code_column("unit", key=True),
    integer_column("version"),
    integer_column("ranking"),
    boolean_column("eligible", "đủ điều kiện", "eligible"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
eligibility_findings = define_table(
    "eligibility_findings",
    "Từng điều kiện và căn cứ",
    "Eligibility rules checked, with the supporting facts",
    code_column("cycle", key=True),
    code_column("title", key=True),
    code_column("unit", key=True),
    code_column("rule", key=True),
    boolean_column("holds", "đạt điều kiện", "whether the rule is satisfied"),
    text_column("fact", "sự việc", "fact"),
    event_hash_column("event", "mã băm sự kiện căn cứ", "hash of the supporting event"),
)
eligibility_changes = define_table(
    "eligibility_changes",
    "Các lần kết luận về điều kiện xét thay đổi",
    "Each unit's first verdict on a title, and each change to it",
    code_column("cycle", key=True),
    code_column("title", key=True),
    code_column("unit", key=True),
    integer_column("number", "số thứ tự của kết luận", "number of the verdict", key=True),
    boolean_column("eligible", "đủ điều kiện", "eligible"),
    json_column("failed", "các điều kiện không đạt", "rules that are not satisfied"),
    position_column(),
)

ELIGIBILITY = Projection(
    "eligibility",
    "Điều kiện xét",
    "Eligibility",
    2,
    eligibilities,
    eligibility_findings,
    eligibility_changes,
)


@ELIGIBILITY.on(b.EligibilityDeterminedV2)
def _on_eligibility_determined(
    entry: ProjectedEntry, data: b.EligibilityDeterminedV2, rows: BufferedRows
) -> None:
    existing = rows.where(eligibilities, cycle=entry.subject)
    # One determination is published as one event per title, so old rows are deleted only when the version
    # changes.
    if any(old["version"] != data.version for old in existing):
        for old in existing:
            rows.delete(eligibilities, entry.subject, old["title"], old["unit"])
        for old in rows.where(eligibility_findings, cycle=entry.subject):
            rows.delete(eligibility_findings, entry.subject, old["title"], old["unit"], old["rule"])
    for line in data.rows:
        key = {"cycle": entry.subject, "title": line.title, "unit": line.unit}
        earlier = sorted(rows.where(eligibility_changes, **key), key=lambda row: row["number"])
        failed = [finding.rule for finding in line.findings if not finding.holds]
        if not earlier or (earlier[-1]["eligible"], earlier[-1]["failed"]) != (
            line.eligible,
            failed,
        ):
            rows.put(
                eligibility_changes,
                **key,
                number=len(earlier) + 1,
                eligible=line.eligible,
                failed=failed,
                position=entry.position,
            )
        rows.put(
            eligibilities,
            cycle=entry.subject,
            title=line.title,
            unit=line.unit,
            version=data.version,
            ranking=data.ranking,
            eligible=line.eligible,
            rx=entry.rx,
            hash=entry.hash,
            position=entry.position,
        )
        for finding in line.findings:
            rows.put(
                eligibility_findings,
                cycle=entry.subject,
                title=line.title,
                unit=line.unit,
                rule=finding.rule,
                holds=finding.holds,
                fact=finding.fact,
                event=finding.event,
            )


@dataclass(frozen=True, slots=True)
class EligibilityResult:
    """A unit's eligibility for a title. Each finding has the keys ``rule``, ``holds``, ``fact`` and ``event`` (a hash)."""

    title: str
    unit: str
    eligible: bool
    version: int
    ranking: int
    findings: list[dict[str, Any]]
    rx: str
    hash: str
    position: int


def list_eligibility_results(read: ReadSnapshot, cycle: str) -> list[EligibilityResult]:
    """Return a cycle's latest eligibility results, sorted by title and unit."""
    findings: dict[tuple[str, str], list[dict[str, Any]]] = {}
    for row in read.rows(eligibility_findings, cycle=cycle):
        finding = {name: row[name] for name in ("rule", "holds", "fact", "event")}
        findings.setdefault((row["title"], row["unit"]), []).append(finding)
    return [
        EligibilityResult(
            title=row["title"],
            unit=row["unit"],
            eligible=row["eligible"],
            version=row["version"],
            ranking=row["ranking"],
            findings=findings.get((row["title"], row["unit"]), []),
            rx=row["rx"],
            hash=row["hash"],
            position=row["position"],
        )
        for row in read.rows(eligibilities, cycle=cycle)
    ]
