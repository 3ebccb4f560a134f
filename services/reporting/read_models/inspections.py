"""The inspections read model: planned visits to units, their findings, and the corrective actions."""

from dataclasses import dataclass
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    digest_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import pledges as p
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

inspections = define_table(
    "inspections",
    "Kiểm tra phong trào thi đua",
    "Inspections of the movement",
    code_column("cycle", key=True),
    code_column("inspection", key=True),
    json_column("inspected", "các đơn vị được kiểm tra", "units that are visited"),
    code_column("lead", "trưởng đoàn", "head of the team"),
    json_column("members", "các đơn vị trong đoàn", "units of the team"),
    date_column("starts", "từ ngày", "from"),
    text_column("place"),
    json_column("contents"),
    position_column("planned_at", "mục lập kế hoạch", "log position of the plan"),
    date_column("held_on", "ngày kiểm tra", "day of the visit"),
    text_column("result", "kết quả kiểm tra", "findings"),
    json_column("shortcomings", "hạn chế và kiến nghị", "shortcomings and recommendations"),
    digest_column("document"),
    position_column("recorded_at", "mục ghi kết quả", "log position of the result"),
)
remedies = define_table(
    "inspection_remedies",
    "Khắc phục sau kiểm tra",
    "Corrective actions after inspections",
    code_column("cycle", key=True),
    code_column("inspection", key=True),
    code_column("shortcoming", "mã hạn chế", "shortcoming code", key=True),
    code_column("unit"),
    text_column("done"),
    json_column("evidence"),
    timestamp_column("rx"),
    position_column(),
)

INSPECTIONS = Projection(
    "inspections", "Kiểm tra phong trào", "Inspections of the movement", 2, inspections, remedies
)
INSPECTIONS.mirror(p.ShortcomingMended, remedies)
INSPECTIONS.delete_when_withdrawn(p.InspectionPlanned, inspections)


@INSPECTIONS.on(p.InspectionPlanned)
def _on_inspection_planned(
    entry: ProjectedEntry, data: p.InspectionPlanned, rows: BufferedRows
) -> None:
    fields = data.model_dump(mode="json")
    rows.put(inspections, cycle=entry.subject, planned_at=entry.position, **fields)


@INSPECTIONS.on(p.InspectionRecorded)
def _on_inspection_recorded(
    entry: ProjectedEntry, data: p.InspectionRecorded, rows: BufferedRows
) -> None:
    fields = data.model_dump(mode="json", exclude={"unit", "inspection"})
    rows.upsert(inspections, entry.subject, data.inspection, recorded_at=entry.position, **fields)


@INSPECTIONS.on_withdrawn(p.InspectionRecorded)
def _on_inspection_result_withdrawn(
    entry: ProjectedEntry, item: p.InspectionRecorded, rows: BufferedRows
) -> None:
    cleared = dict.fromkeys(("held_on", "result", "shortcomings", "document", "recorded_at"))
    rows.upsert(inspections, entry.subject, item.inspection, **cleared)


@dataclass(frozen=True, slots=True)
class Shortcoming:
    """A shortcoming that an inspection found in a unit, with the recommendation and the corrective action."""

    shortcoming: str
    of: str
    found: str
    recommended: str
    until: str | None
    mended: dict[str, Any] | None


@dataclass(frozen=True, slots=True)
class Inspection:
    """An inspection's plan and, once it has been held, its findings."""

    inspection: str
    inspected: list[str]
    lead: str
    members: list[str]
    starts: str
    place: str
    contents: list[str]
    planned_at: int
    held_on: str | None
    result: str | None
    document: str | None
    recorded_at: int | None
    shortcomings: list[Shortcoming]


def list_inspections(read: ReadSnapshot, cycle: str) -> list[Inspection]:
    """Return a cycle's inspections, sorted by start date."""
    corrections = {
        (row["inspection"], row["shortcoming"]): dict(row)
        for row in read.rows(remedies, cycle=cycle)
    }
    results = []
    for row in read.rows(inspections, cycle=cycle):
        fields = {name: row[name] for name in Inspection.__slots__ if name != "shortcomings"}
        shortcomings = [
            Shortcoming(
                **finding, mended=corrections.get((row["inspection"], finding["shortcoming"]))
            )
            for finding in row["shortcomings"] or []
        ]
        results.append(Inspection(**fields, shortcomings=shortcomings))
    return sorted(results, key=lambda inspection: (inspection.starts, inspection.planned_at))
