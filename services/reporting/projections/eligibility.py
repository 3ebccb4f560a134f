"""The eligibility read model: which units qualify for which titles, with the supporting rules, facts and events."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from services.reporting.columns import (
    code,
    event_hash,
    flag,
    moment,
    number,
    position,
    read_model,
    text,
)
from services.reporting.projection import Projection
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows
    from services.reporting.snapshot import ReadSnapshot

eligibilities = read_model(
    "eligibilities",
    "Điều kiện xét của đơn vị theo danh hiệu",
    "Eligibility of units by title",
    code("cycle", key=True),
    code("title", key=True),
    code("unit", key=True),
    number("version"),
    number("ranking"),
    flag("eligible", "đủ điều kiện", "eligible"),
    moment("rx"),
    event_hash(),
    position(),
)
eligibility_findings = read_model(
    "eligibility_findings",
    "Từng điều kiện và căn cứ",
    "Eligibility rules checked, with the supporting facts",
    code("cycle", key=True),
    code("title", key=True),
    code("unit", key=True),
    code("rule", key=True),
    flag("holds", "đạt điều kiện", "whether the rule is satisfied"),
    text("fact", "sự việc", "fact"),
    event_hash("event", "mã băm sự kiện căn cứ", "hash of the supporting event"),
)

ELIGIBILITY = Projection(
    "eligibility", "Điều kiện xét", "Eligibility", 1, eligibilities, eligibility_findings
)


@ELIGIBILITY.on(b.EligibilityDeterminedV2)
def _on_eligibility_determined(
    entry: ProjectedEntry, data: b.EligibilityDeterminedV2, rows: Rows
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


def eligibility(read: ReadSnapshot, cycle: str) -> list[EligibilityResult]:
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
