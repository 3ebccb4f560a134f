"""The cells of a scoring table's criteria."""

from collections.abc import Callable, Mapping
from decimal import Decimal
from typing import Any, NamedTuple

from services.portal.core.field_names import dumped_field
from services.portal.features.rulebook.spare_rows import spare_keys
from thidua.contracts.rulebook import ScoringTableV5, parents
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.core.workspace.editor import YearEditor


class Criterion(NamedTuple):
    """A criterion's other fields, and its cells."""

    data: dict[str, Any]
    name: Cell
    points: Cell


class CriteriaCells:
    """The rows of a scoring table. A row without a name and points is removed, and a heading's points cap its rows."""

    def __init__(
        self, year: YearEditor, scoring: Mapping[str, Any], cell: Callable[..., Cell], lock: str
    ) -> None:
        t = year.t
        self.labels = name_label, points_label = (
            t("Nội dung", "Criterion"),
            t("Điểm tối đa", "Maximum"),
        )
        self.headings = {parent for line in scoring["criteria"] for parent in parents(line["code"])}
        sums = self.headings - set(dumped_field(ScoringTableV5, scoring, "capped", ()))
        self.rows = [
            Criterion(
                line,
                cell(f"tieu-chi/{code}/ten", "line", f"{code}: {name_label}", line["name_vi"]),
                cell(
                    f"tieu-chi/{code}/diem",
                    "number",
                    f"{code}: {points_label}",
                    None if code in sums else line["maximum"],
                ),
            )
            for line in scoring["criteria"]
            for code in [line["code"]]
        ]
        label, hint = t("Tiêu chí mới", "New criterion"), t("Số mới", "New no.")
        self.spare = [
            (
                cell(f"{key}/ma", "line", f"{label}: {t('số', 'number')}", None, placeholder=hint),
                cell(f"{key}/ten", "line", f"{label}: {name_label}", None),
                cell(f"{key}/diem", "number", f"{label}: {points_label}", None),
            )
            for key in spare_keys(year, "tieu-chi", lock)
        ]
        self.lines = [row for row in self.rows if row.name.value or row.points.value is not None]
        """The rows that the table has with the draft, in order."""
        for code, name, points in self.spare:
            if any(one.value is not None for one in (code, name, points)) and year.require(code):
                self._insert(code.value.rstrip("."), name, points)
        headings = {parent for line, *_ in self.lines for parent in parents(line["code"])}
        self.lines = [
            row
            for row in self.lines
            if year.require(row.name, *([] if row.data["code"] in headings else [row.points]))
        ]

    def _insert(self, code: str, name: Cell, points: Cell) -> None:
        """Add a new criterion after those with the same parent, unless an interrupted batch has recorded it."""
        if any((line["code"], known.value) == (code, name.value) for line, known, _ in self.lines):
            return
        family = [
            place
            for place, (line, *_) in enumerate(self.lines)
            if f"{line['code']}.".startswith(f"{code.rpartition('.')[0]}.")
        ]
        row = Criterion({"code": code, "group": code.partition(".")[0]}, name, points)
        self.lines.insert(family[-1] + 1 if family else len(self.lines), row)

    def sums(self) -> dict[str, Decimal]:
        """Return the points of the rows directly below each heading. The total has an empty code."""
        sums: dict[str, Decimal] = {}
        known = {line["code"] for line, *_ in self.lines}
        for line, _, points in reversed(self.lines):
            code = line["code"]
            maximum = sums.get(code, Decimal(0)) if points.value is None else points.value
            parent = next((parent for parent in reversed(parents(code)) if parent in known), "")
            sums[parent] = sums.get(parent, Decimal(0)) + maximum
        return sums

    def values(self) -> dict[str, Any]:
        """Return the table's criteria, caps and total."""
        sums, criteria, capped = self.sums(), [], []
        for line, name, points in self.lines:
            below = sums.get(line["code"], Decimal(0))
            maximum = below if points.value is None else points.value
            capped += [line["code"]] if line["code"] in sums and maximum != below else []
            criteria.append(line | {"name_vi": name.value, "maximum": maximum})
        return {"criteria": criteria, "capped": capped, "total": sums.get("", Decimal(0))}
