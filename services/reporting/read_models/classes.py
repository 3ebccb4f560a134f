"""
The read model of a year's performance classes (*xếp loại*), the rating categories for units.

A unit's class follows from its points or from an explicit decision.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from math import inf
from typing import Any, Literal

from services.reporting.engine.columns import (
    code_column,
    define_table,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.corrections import replacements_at_positions
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.scoring.ranking import find_ranking
from thidua.contracts import classes as c
from thidua.contracts import units as u
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

class_lists = define_table(
    "class_lists",
    "Các mức xếp loại của năm",
    "The classes of a year",
    code_column("cycle", key=True),
    json_column("classes", "các mức, cao nhất đứng trước", "the classes, the highest first"),
    code_column("decided_by", "ai quyết định xếp loại", "body that assigns the classes"),
    text_column("basis"),
    timestamp_column("rx"),
    position_column(),
)
unit_classes = define_table(
    "unit_classes",
    "Xếp loại đơn vị theo quyết định",
    "Classes assigned by decision",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    text_column("unit_class", "mức xếp loại", "class"),
    text_column("reason"),
    timestamp_column("rx"),
    position_column(),
)
former_class_lists = define_table(
    "former_class_lists",
    "Các mức xếp loại tại lúc mở lại việc chấm điểm",
    "The classes at the time when scoring was reopened",
    code_column("cycle", key=True),
    position_column("reopened_at", "mục mở lại", "log position of the reopening", key=True),
    json_column("classes", "các mức, cao nhất đứng trước", "the classes, the highest first"),
    code_column("decided_by", "ai quyết định xếp loại", "body that assigns the classes"),
    text_column("basis"),
    timestamp_column("rx"),
    position_column(),
)

CLASSES = Projection(
    "classes",
    "Xếp loại đơn vị",
    "Classes of units",
    3,
    class_lists,
    unit_classes,
    former_class_lists,
)
CLASSES.mirror(c.ClassesAdopted, class_lists)
CLASSES.mirror(c.UnitClassed, unit_classes)


@CLASSES.on_withdrawn(u.ScoringClosed)
def _on_scoring_reopened(entry: ProjectedEntry, _: u.ScoringClosed, rows: BufferedRows) -> None:
    """Keep the thresholds for the rankings published so far. They can change only while scoring is open."""
    if row := rows.get(class_lists, entry.subject):
        rows.put(former_class_lists, **row, reopened_at=entry.position)


@dataclass(frozen=True, slots=True)
class UnitInClass:
    """A unit's performance class. *position* is the log position of the ranking or decision that determined it."""

    unit: str
    unit_class: str
    ground: Literal["points", "decision"]
    reason: str | None
    position: int


@dataclass(frozen=True, slots=True)
class Classes:
    """A year's performance classes and the classified units, both ordered from the highest class to the lowest."""

    classes: list[dict[str, Any]]
    decided_by: str
    basis: str
    units: list[UnitInClass]
    position: int

    def class_for_unit(self, unit: str) -> UnitInClass | None:
        """Return the performance class of *unit*, or ``None`` if it has none."""
        return next((classified for classified in self.units if classified.unit == unit), None)


def read_performance_classes(
    read: ReadSnapshot, cycle: str, version: int | None = None, before: float = inf
) -> Classes | None:
    """
    Return the rating categories of a year and the units in each, or ``None`` if the cluster uses no categories.

    A unit's category follows from its points in the ranking, unless an explicit decision overrides it. The
    argument *version* selects the version of the ranking, with the categories of its time (default: the latest).
    Only the decisions *before* that log position count.
    """
    ranked, row = find_ranking(read, cycle, version), read.first(class_lists, cycle=cycle)
    # A ranking that is closed again unchanged keeps its version, and takes the corrected classes.
    if ranked and version is not None and (ranked.outdated or not ranked.newest):
        former = read.rows(former_class_lists, cycle=cycle)
        row = next((old for old in former if old["reopened_at"] > ranked.position), row)
    if row is None:
        return None
    levels = tuple(c.UnitClass(**fields) for fields in row["classes"])
    adopted = c.ClassesAdopted(basis=row["basis"], decided_by=row["decided_by"], classes=levels)
    by_unit: dict[str, UnitInClass] = {}
    order = [level.name_vi for level in levels]
    if ranked:
        for line in ranked.rows:
            reached = adopted.reached(Decimal(line.total))
            if reached is not None:
                by_unit[line.unit] = UnitInClass(
                    line.unit, reached, "points", None, ranked.position
                )
    before = min(before, row.get("reopened_at", inf))
    for decision in _decisions_before(read, cycle, before):
        if decision.unit_class in order:
            by_unit[decision.unit] = decision
    units = sorted(by_unit.values(), key=lambda unit: order.index(unit.unit_class))
    return Classes(row["classes"], row["decided_by"], row["basis"], units, row["position"])


def _decisions_before(read: ReadSnapshot, cycle: str, before: float) -> Iterator[UnitInClass]:
    """Yield the decisions on classes before a log position, a unit's last one last."""
    for row in read.rows(unit_classes, cycle=cycle):
        unit = row["unit"]
        if row["position"] < before:
            yield UnitInClass(unit, row["unit_class"], "decision", row["reason"], row["position"])
            continue
        # The table has only a unit's latest decision.
        entries = read.values(
            timeline,
            "position",
            "facts",
            subject=cycle,
            unit=unit,
            type=c.UnitClassed.TYPE,
            outcome="recorded",
        )
        earlier = {position: facts for position, facts in entries if position < before}
        replacements = replacements_at_positions(read, set(earlier))
        undone = {one.original for one in replacements if one.position < before}
        for position in sorted(earlier.keys() - undone):
            facts = earlier[position]
            yield UnitInClass(unit, facts["unit_class"], "decision", facts["reason"], position)
