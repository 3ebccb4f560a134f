"""The tables of a cluster's rulebook: its scoring table, and its rules for voting and eligibility."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final

from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Kind,
    Row,
    Table,
    fields,
    format_value,
)
from services.portal.core.workspace.editor import ANSWER_LENGTH, OFFICER
from services.portal.features.rulebook.default_rules import default_rulebook
from thidua.contracts import units as u
from thidua.contracts.rulebook import ScoringTableV4, parents

if TYPE_CHECKING:
    from services.portal.core.workspace.planner import Planner

IMPORTED_TABLE: Final = "quy-che/bang-diem"
"""The cell that holds an imported scoring table: the JSON of a ``ScoringTableV4``. Keys below ``tieu-chi/`` edit its rows."""
_SPARE_ROWS: Final = 2
_FINEST_STEP: Final = Decimal("0.01")


def rulebook_tables(year: Planner, basis: Cell, day: Cell, *, is_starting: bool) -> list[Table]:
    """Return the rulebook's tables, and plan its adoption or correction."""
    editor = _RulebookEditor(year, is_starting=is_starting)
    tables = [editor.criteria_table(), *editor.rule_tables()]
    is_changed = any(cell.is_changed for cell in editor.cells) or (
        editor.old is not None and day.is_changed
    )
    if not (is_changed and year.frame.opened):
        return tables
    scoring, old = editor.rules["scoring"], editor.old
    if not scoring["criteria"]:
        year.fail(
            editor.cells, year.t("Hãy nhập bảng chấm điểm trước.", "Enter the scoring table first.")
        )
    elif year.require(day, *([] if old else [basis])):
        named = {
            "group": {line["group"] for line in scoring["criteria"]},
            "criterion": {line["code"] for line in scoring["criteria"]},
        }
        values = editor.rules | {
            "version": old.data.version if old else 1,
            "adopted_on": day.value,
            "basis": old.data.basis if old else basis.value,
            # A tie-break rule cannot name a part that the table lacks.
            "ties": [
                rule
                for rule in editor.rules["ties"]
                if "group" not in rule or rule["group"] in named[rule["by"]]
            ],
        }
        with year.citing(None if old or len(basis.value) not in ANSWER_LENGTH else basis.value):
            year.replace(
                [*editor.cells, day],
                old,
                u.RulebookAdoptedV4,
                OFFICER,
                day.value if old is None or day.is_changed else None,
                **values,
            )
    return tables


class _RulebookEditor:
    """The rulebook as a draft changes it. It starts from the recorded one, last year's, or the defaults."""

    def __init__(self, year: Planner, *, is_starting: bool) -> None:
        current, ledger = year.frame.rulebook, year.plan.ledger
        self.year = year
        self.old = (
            year.recorded.find(u.RulebookAdoptedV4, version=current.version) if current else None
        )
        self.lock = year.lock(OFFICER, self.old)
        self.cells: list[Cell] = []
        self.reuse: Cell | None = None
        last_year = ledger.shared_cycle_state(year.frame.before).rulebook
        if current is None and last_year is not None and not self.lock:
            label = year.t(
                "Dùng lại bảng chấm điểm, cách biểu quyết của năm trước",
                "Keep last year's scoring table and voting rules",
            )
            self.reuse = self._cell(
                "quy-che/nhu-nam-truoc", "yes", label, None, suggested=is_starting or None
            )
        model = current or (last_year if self.reuse and self.reuse.value else None)
        self.rules: dict[str, Any] = (
            model.model_dump(exclude_none=True) if model else default_rulebook(ledger, year.cycle)
        )
        if model is not None and current is None:
            self._fit_to_this_year()
        self.rules["scoring"] = {"criteria": [], "step": _FINEST_STEP, **self.rules["scoring"]}
        imported = self._cell(
            IMPORTED_TABLE, "data", year.t("Bảng chấm điểm", "Scoring table"), None
        )
        if imported.value is not None and (
            table := year.build([imported], ScoringTableV4, imported.value)
        ):
            self.rules["scoring"] |= {
                "capped": (),
                **table.model_dump(exclude_none=True, exclude_unset=True),
            }
            count, total = len(table.lines), format_value("number", table.total)
            imported.options = {
                imported.text: year.t(
                    f"{count} tiêu chí, {total} điểm", f"{count} criteria, {total} points"
                )
            }

    def _fit_to_this_year(self) -> None:
        """Drop the exemptions of former members, and let a title's number of places follow this year's quota."""
        year = self.year
        members, regulation = set(year.members), year.regulation
        quotas = {title.code: title.quota for title in regulation.titles} if regulation else {}
        for line in self.rules["scoring"]["criteria"]:
            line["exempt"] = [unit for unit in line["exempt"] if unit in members]
        for question in self.rules["voting"]["questions"]:
            if "places" in question and quotas.get(question["about"]):
                question["places"] = quotas[question["about"]]

    def _cell(self, key: str, kind: Kind, label: str, recorded: object, **options: Any) -> Cell:
        self.cells.append(
            self.year.cell(key, kind, label, recorded, self.lock, version=self.old, **options)
        )
        return self.cells[-1]

    def criteria_table(self) -> Table:
        """Return the scoring table. A row without a name and points is removed, and a heading's points cap its rows."""
        t, scoring = self.year.t, self.rules["scoring"]
        name_label, points_label = t("Nội dung", "Criterion"), t("Điểm tối đa", "Maximum")
        headings = {parent for line in scoring["criteria"] for parent in parents(line["code"])}
        capped, rows, lines = set(scoring.get("capped", ())), [], []
        for line in scoring["criteria"]:
            code = line["code"]
            is_sum = code in headings and code not in capped
            name = self._cell(
                f"tieu-chi/{code}/ten", "line", f"{code}: {name_label}", line["name_vi"]
            )
            points = self._cell(
                f"tieu-chi/{code}/diem",
                "number",
                f"{code}: {points_label}",
                None if is_sum else line["maximum"],
            )
            rows.append(Row(code, [name, points], "section" if code in headings else ""))
            if name.value or points.value is not None:
                lines.append((line, name, points))
        for index in range(0 if self.lock else _spare_rows(self.year)):
            key, label = f"tieu-chi/+{index}", t("Tiêu chí mới", "New criterion")
            code_cell = self._cell(
                f"{key}/ma",
                "line",
                f"{label}: {t('số', 'number')}",
                None,
                placeholder=t("Số mới", "New no."),
            )
            name = self._cell(f"{key}/ten", "line", f"{label}: {name_label}", None)
            points = self._cell(f"{key}/diem", "number", f"{label}: {points_label}", None)
            rows.append(Row("", [code_cell, name, points]))
            if (name.value or points.value is not None or code_cell.value) and self.year.require(
                code_cell
            ):
                code = code_cell.value.rstrip(".")
                if any(
                    (line["code"], known.value) == (code, name.value) for line, known, _ in lines
                ):
                    continue
                family = [
                    place
                    for place, (line, *_) in enumerate(lines)
                    if f"{line['code']}.".startswith(f"{code.rpartition('.')[0]}.")
                ]
                lines.insert(
                    family[-1] + 1 if family else len(lines),
                    ({"code": code, "group": code.partition(".")[0]}, name, points),
                )
        scoring |= self._add_up(lines)
        total = Row(
            t("Tổng", "Total"),
            [Cell(), Cell(format_value("number", scoring["total"]), "number")],
            "total",
        )
        links = (
            []
            if self.lock
            else [
                (
                    t("Nhập từ tệp", "Import a file"),
                    self.year.desk_url(f"nhap/bang-diem/{self.year.cycle}"),
                )
            ]
        )
        columns = [[Heading(t("Số", "No.")), Heading(name_label), Heading(points_label)]]
        return Table(
            t("Bảng chấm điểm", "Scoring table"),
            [*rows, total] if rows else [],
            columns,
            links=links,
        )

    def _add_up(self, lines: list[tuple[dict[str, Any], Cell, Cell]]) -> dict[str, Any]:
        """Return the criteria, caps and total of the edited rows."""
        headings = {parent for line, *_ in lines for parent in parents(line["code"])}
        sums: dict[str, Decimal] = {}
        known, capped, criteria = {line["code"] for line, *_ in lines}, [], []
        for line, name, points in reversed(lines):
            code, maximum = line["code"], points.value
            if code in headings:
                below = sums.get(code, Decimal(0))
                points.placeholder = format_value("number", below)
                capped += [code] if maximum is not None and maximum != below else []
                maximum = below if maximum is None else maximum
            if self.year.require(name, *([] if code in headings else [points])):
                criteria.append(line | {"name_vi": name.value, "maximum": maximum})
                parent = next((parent for parent in reversed(parents(code)) if parent in known), "")
                sums[parent] = sums.get(parent, Decimal(0)) + maximum
        return {
            "criteria": criteria[::-1],
            "capped": capped[::-1],
            "total": sums.get("", Decimal(0)),
        }

    def rule_tables(self) -> list[Table]:
        """Return the fields for the bonus cap, the step of points, voting and eligibility."""
        t, rules = self.year.t, self.rules
        scoring, voting, required = (
            rules["scoring"],
            rules["voting"],
            {"registration": True, "pledge": True, **rules["requirements"]},
        )
        if not scoring["criteria"]:
            return (
                [fields(t("Quy chế của Cụm", "The cluster's rules"), self.reuse)]
                if self.reuse
                else []
            )
        step = self._cell(
            "quy-che/buoc-diem", "number", t("Điểm lẻ đến", "Step of points"), scoring["step"]
        )
        cap = self._cell(
            "quy-che/thuong-toi-da",
            "number",
            t("Điểm thưởng tối đa", "Bonus at most"),
            scoring.get("bonus_cap"),
        )
        quorum = self._cell(
            "quy-che/tuc-so",
            "share",
            t("Tỷ lệ đơn vị phải dự họp", "Share of members that must attend"),
            _share(voting["quorum"]),
        )
        shares = {_share(question["threshold"]) for question in voting["questions"]}
        threshold = self._cell(
            "quy-che/tan-thanh",
            "share",
            t("Tỷ lệ tán thành để thông qua", "Share of votes needed to pass"),
            next(iter(shares)) if len(shares) == 1 else None,
        )
        registered = self._cell(
            "quy-che/can-dang-ky",
            "yes",
            t("Chỉ xét đơn vị đã đăng ký thi đua", "Only registered units are eligible"),
            required["registration"],
        )
        signed = self._cell(
            "quy-che/can-giao-uoc",
            "yes",
            t("Chỉ xét đơn vị đã ký giao ước", "Only units that signed the pledge are eligible"),
            required["pledge"],
        )
        label = t("Cho phép biểu quyết giơ tay", "A show of hands is allowed")
        hands = self._cell("quy-che/gio-tay", "yes", label, bool(rules.get("by_hands")))
        if hands.is_changed:
            rules["by_hands"] = [
                question["about"] for question in voting["questions"] if hands.value
            ]
        self.year.require(step, quorum)
        scoring |= {"step": step.value, "bonus_cap": cap.value}
        rules["scoring"] = {name: value for name, value in scoring.items() if value is not None}
        rules["requirements"] = required | {
            "registration": bool(registered.value),
            "pledge": bool(signed.value),
        }
        changed = [
            (voting["quorum"], quorum),
            *((question["threshold"], threshold) for question in voting["questions"]),
        ]
        for share, cell in changed:
            if cell.is_changed and cell.value:
                share["num"], share["den"] = cell.value
        cells = [
            *([self.reuse] if self.reuse else []),
            step,
            cap,
            quorum,
            threshold,
            hands,
            registered,
            signed,
        ]
        return [fields(t("Quy chế của Cụm", "The cluster's rules"), *cells)]


def _spare_rows(year: Planner) -> int:
    """Return how many rows for new criteria to show: those in the draft, and some blank ones."""
    numbers = (key.split("/")[1][1:] for key in year.draft if key.startswith("tieu-chi/+"))
    used = max(
        (int(number) + 1 for number in numbers if re.fullmatch("[0-9]{1,3}", number)),
        default=0,
    )
    return used + _SPARE_ROWS


def _share(share: dict[str, Any]) -> tuple[int, int]:
    return share["num"], share["den"]
