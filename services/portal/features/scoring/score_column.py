"""One unit's two columns of the score grid, and the events that record changes to them."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.core.workspace.cells import Cell, format_value
from services.portal.core.workspace.editor import AUTHORITY, OFFICER
from services.units import queries as units
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding._points import is_measured
from thidua.deciding.registry import members_since

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import date
    from decimal import Decimal

    from services.portal.core.workspace.planner import Planner
    from thidua.contracts import EventData
    from thidua.contracts.rulebook import CriterionV3, ScoringTableV4

OWN, AGREED = "tu-cham", "cum-cham"
"""A cell's key is one of these, the unit, and the code of a criterion or the name of a bonus or penalty."""
BONUS, MINUS = "thuong-nhap-thay", "tru-nhap-thay"
"""The names of a unit's bonus and minus points that belong to no fixed item."""
_LATER_DECISIONS: Final = frozenset({"protest", "review"})


class AdjustmentRow(NamedTuple):
    """A row of bonus or minus points; *name* identifies it in the events."""

    name: str
    kind: str
    label: str


class ScoreColumn:
    """
    The cells of one unit, by criterion or adjustment: ``own`` for its self-assessment and ``agreed`` for the cluster's scores.

    A cell of a measured criterion takes the measured value, and one for punctuality only shows the points.
    """

    def __init__(
        self, year: Planner, table: ScoringTableV4, unit: str, adjustments: list[AdjustmentRow]
    ) -> None:
        self.year, self.table, self.unit, self.adjustments = year, table, unit, adjustments
        self.lines = table.criteria_for_unit(unit)
        self.sheet = year.recorded.find(u.ScoreSheetSubmittedV3, unit=unit)
        self.scores = year.recorded.find(s.ScoresAgreed, unit=unit)
        self.counted = units.counted_scores(year.request.ledger.folds["units"], year.cycle, unit)
        self.marks = {mark.criterion: mark for mark in self.sheet.data.marks} if self.sheet else {}
        self.own: dict[str, Cell] = {}
        self.agreed: dict[str, Cell] = {}
        self.notes: dict[str, Cell] = {}
        self.refused: list[EventData] = []
        """The events that the judge refused, whose valid points still count in the provisional totals."""
        self._name = year.formatter.name(unit)
        self._add_criterion_cells()
        for row in adjustments:
            self._add_adjustment_cells(row)
        self.received: Cell | None = None
        """The date of a sheet that is recorded from paper."""
        if unit != year.request.code and (
            self.sheet or any(cell.is_changed for cell in self.own.values())
        ):
            label = f"{self._name}: {year.t('ngày nhận bảng tự chấm', 'self-score received on')}"
            sheet = self.sheet
            self.received = year.cell(
                f"ngay-tu-cham/{unit}",
                "day",
                label,
                sheet and sheet.day,
                year.lock(unit, sheet),
                version=sheet,
                placeholder=year.t("như ngày chấm điểm", "as the scores"),
            )

    def _label(self, column: str, row: str) -> str:
        t = self.year.t
        return f"{self._name}, {row}: {t('tự chấm', 'self-score') if column == OWN else t('Cụm chấm', 'agreed score')}"

    def _add_criterion_cells(self) -> None:
        year, unit = self.year, self.unit
        own_lock, lock = year.lock(unit, self.sheet), self._agreed_lock()
        decided = year.t(
            "Điểm này do trả lời kiến nghị hoặc thẩm định quyết định; hãy đính chính nội dung đó.",
            "An answer to a protest or a review set this; correct that instead.",
        )
        agreed = {line.criterion: line for line in self.scores.data.scores} if self.scores else {}
        for code, line in self.lines.items():
            if line.ladder is not None:
                continue
            field = "value" if is_measured(line) else "points"
            mark, score = self.marks.get(code), self.counted.get(code) or agreed.get(code)
            self.own[code] = year.cell(
                f"{OWN}/{unit}/{code}",
                "number",
                self._label(OWN, code),
                getattr(mark, field, None),
                own_lock,
                version=self.sheet,
            )
            is_decided = getattr(score, "ground", "") in _LATER_DECISIONS
            self.agreed[code] = year.cell(
                f"{AGREED}/{unit}/{code}",
                "number",
                self._label(AGREED, code),
                getattr(score, field, None),
                lock or (decided if is_decided else ""),
                version=self.scores,
            )
            key = f"ghi-chu/{unit}/{code}"
            if year.unit == unit or key in year.draft:
                label = f"{self._name}, {code}: {year.t('thuyết minh', 'note')}"
                self.notes[code] = year.cell(
                    key, "line", label, mark and mark.note, own_lock, version=self.sheet
                )

    def _agreed_lock(self) -> str:
        year = self.year
        if self._allows_agreed_scores or self.counted:
            return year.lock(OFFICER, self.scores)
        return year.lock(OFFICER) or year.t(
            "Quy chế yêu cầu chấm chéo. Hãy ghi biên bản chấm chéo ở thẻ Tiến độ, hoặc cho phép ghi thẳng điểm ở thẻ Quy chế.",
            "The regulation requires a cross-check. Record it on the Progress tab, or allow agreed scores on the Rules tab.",
        )

    @property
    def _allows_agreed_scores(self) -> bool:
        return self.scores is not None or bool(
            self.year.regulation and self.year.regulation.agreed_scores
        )

    def _add_adjustment_cells(self, row: AdjustmentRow) -> None:
        year, unit, item = self.year, self.unit, {"unit": self.unit, "adjustment": row.name}
        given = year.recorded.find(u.PointsAdjusted, **item)
        given = given if given and given.data.kind == row.kind else None
        self.agreed[row.name] = year.cell(
            f"{AGREED}/{unit}/{row.name}",
            "number",
            self._label(AGREED, row.label),
            given and given.data.points,
            year.lock(OFFICER, given),
            version=given,
        )
        if row.kind == "bonus":
            claim = year.recorded.find(s.BonusClaimed, **item)
            lock = year.lock(unit, claim)
            self.own[row.name] = year.cell(
                f"{OWN}/{unit}/{row.name}",
                "number",
                self._label(OWN, row.label),
                claim and claim.data.points,
                lock,
                version=claim,
            )
            key = f"ghi-chu/{unit}/{row.name}"
            if year.unit == unit or key in year.draft:
                label = f"{self._name}, {row.label}: {year.t('lý do', 'reason')}"
                self.notes[row.name] = year.cell(
                    key, "line", label, claim and claim.data.reason, lock, version=claim
                )

    @property
    def has_new_record(self) -> bool:
        """Whether a change needs the date of the scores, because it records a new item on somebody's behalf."""
        year, code = self.year, self.year.request.code
        columns = ((self.own, self.unit), (self.agreed, year.actor(OFFICER)))
        return any(
            cell.is_changed and cell.version is None
            for cells, by in columns
            if by != code
            for cell in cells.values()
        )

    def plan(self, day: date | None, *, is_redated: bool) -> None:
        """Plan the changes. New items bear the date *day*; with *is_redated*, the recorded ones get it too."""
        is_first, year = not self.counted, self.year
        if is_redated and day and self.unit not in members_since(year.registry, year.frame, day):
            # Nothing can be recorded for a unit as of a day after it left.
            is_redated, cells = False, [cell for _, cell in self._entered(self.agreed)]
            if (
                self.scores
                and self.scores.day > day
                and any(cell.value is not None for cell in cells)
            ):
                year.fail(
                    cells,
                    year.t(
                        "Đơn vị đã rời cụm trước ngày chấm điểm: hãy xóa điểm của đơn vị.",
                        "This unit left before the date of the scores, so clear its points.",
                    ),
                )
        # Agreed scores make a unit take part. A sheet that exists already must precede them in time.
        steps = (
            (self._plan_agreed, self._plan_sheet)
            if is_first
            else (self._plan_sheet, self._plan_agreed)
        )
        for step in steps:
            step(day, is_redated=is_redated)
        for row in self.adjustments:
            self._plan_adjustment(row, day)
            self._plan_approval(row)

    def _entered(self, cells: dict[str, Cell]) -> Iterator[tuple[CriterionV3, Cell]]:
        return ((line, cells[code]) for code, line in self.lines.items() if code in cells)

    def _plan_agreed(self, day: date | None, *, is_redated: bool) -> None:
        year, old, unit = self.year, self.scores, self.unit
        cells = [cell for _, cell in self._entered(self.agreed)]
        kept = (
            {
                line.criterion: dict(line)
                for line in old.data.scores
                if line.criterion in self.agreed
            }
            if old
            else {}
        )
        is_stale = (
            old is not None
            and len(kept) < len(old.data.scores)
            and any(cell.is_changed for cell in cells)
        )
        is_changed = is_stale or (is_redated and old is not None and old.signer is None)
        for line, cell in self._entered(self.agreed):
            if not cell.is_changed:
                continue
            is_corrected = (
                line.code in self.counted and self.counted[line.code].ground == "correction"
            )
            if is_corrected or not self._allows_agreed_scores:
                self._plan_score_correction(line, cell, day)
            elif cell.value is None:
                is_changed |= kept.pop(line.code, None) is not None or not year.require(cell)
            else:
                given = (
                    {"points": None, "value": cell.value}
                    if is_measured(line)
                    else {"points": cell.value}
                )
                kept[line.code], is_changed = (
                    {**kept.get(line.code, {}), "criterion": line.code, **given},
                    True,
                )
        if not is_changed:
            return
        scores = [
            {name: value for name, value in kept[code].items() if value is not None}
            for code in self.lines
            if code in kept
        ]
        if not scores:
            year.withdraw(cells, old)
        elif not year.replace(
            cells,
            old,
            s.ScoresAgreed,
            OFFICER,
            day if old is None or is_redated else None,
            unit=unit,
            scores=scores,
        ):
            self._keep_refused(cells, s.ScoresAgreed, scores=scores)

    def _plan_score_correction(self, line: CriterionV3, cell: Cell, day: date | None) -> None:
        """Plan the cluster's correction of a cross-checked score."""
        year = self.year
        if year.require(cell):
            item = {"unit": self.unit, "criterion": line.code}
            old = year.recorded.find(u.ScoreCorrectedV4, **item)
            why = {} if old else {"reason": year.reason, "reference": year.source}
            year.replace(
                [cell],
                old,
                u.ScoreCorrectedV4,
                OFFICER,
                None if old else day,
                **item,
                **self._points(line, cell),
                **why,
            )

    def _points(self, line: CriterionV3, cell: Cell | None) -> dict[str, Decimal | None]:
        """Return a criterion's points and, if they follow from it, its measured value."""
        value = cell.value if cell else None
        if line.ladder is None and not is_measured(line):
            return {"points": value}
        points = units.prescribed_points(
            self.year.plan.ledger.folds["units"], self.year.cycle, self.unit, line, value
        )
        return {"points": points, "value": value}

    def _plan_sheet(self, day: date | None, *, is_redated: bool) -> None:
        year, old = self.year, self.sheet
        cells = [cell for _, cell in self._entered(self.own)]
        notes = [cell for _, cell in self._entered(self.notes)]
        # A sheet cannot be later than the scores that rest on it.
        is_late = (
            is_redated
            and old is not None
            and old.signer is None
            and day is not None
            and old.day > day
        )
        received = [self.received] if self.received and self.received.is_changed else []
        if not (is_late or received or any(cell.is_changed for cell in (*cells, *notes))):
            return
        if all(cell.value is None for cell in cells):
            year.withdraw(cells, old)
            return
        if not year.require(
            *(
                cell
                for code, cell in self.own.items()
                if code in self.lines and not self._is_kept(code)
            )
        ):
            return
        marks = [self._mark(line) for line in self.lines.values()]
        rulebook = year.frame.rulebook.version if year.frame.rulebook else 1
        dated = (received and received[0].value) or (day if old is None or is_late else None)
        year.replace(
            [*received, *cells, *notes],
            old,
            u.ScoreSheetSubmittedV3,
            self.unit,
            dated,
            unit=self.unit,
            rulebook=rulebook,
            marks=marks,
        )

    def _is_kept(self, code: str) -> bool:
        """Return whether a recorded mark stays as it is. One of an older sheet can have points without a measured value."""
        return code in self.marks and not (code in self.own and self.own[code].is_changed)

    def _mark(self, line: CriterionV3) -> dict[str, Any]:
        code = line.code
        mark = dict(self.marks[code]) if code in self.marks else {"criterion": code}
        mark |= {} if self._is_kept(code) else self._points(line, self.own.get(code))
        mark |= {"note": self.notes[code].value} if code in self.notes else {}
        return {name: value for name, value in mark.items() if value is not None}

    def _plan_adjustment(self, row: AdjustmentRow, day: date | None) -> None:
        year, item = self.year, {"unit": self.unit, "adjustment": row.name}
        claim, note, given = self.own.get(row.name), self.notes.get(row.name), self.agreed[row.name]
        claimed = claim.version if claim else None
        reason = (note and note.value) or (claimed and claimed.data.reason) or row.label
        if claim is not None and (claim.is_changed or (note is not None and note.is_changed)):
            old, at = claim.version, [claim, *([note] if note else [])]
            if claim.value:
                year.replace(
                    at,
                    old,
                    s.BonusClaimed,
                    self.unit,
                    None if old else day,
                    **item,
                    points=claim.value,
                    reason=reason,
                )
            else:
                year.withdraw(at, old)
        if not given.is_changed:
            return
        # A zero answers a claim, and is otherwise the same as a blank.
        if given.value is None or not (given.value or (claim and claim.value)):
            year.withdraw([given], given.version)
            return
        new = {} if given.version else {"kind": row.kind, "reason": reason}
        year.replace(
            [given],
            given.version,
            u.PointsAdjusted,
            OFFICER,
            None if given.version else day,
            **item,
            points=given.value,
            **new,
        )

    def _plan_approval(self, row: AdjustmentRow) -> None:
        """Approve a bonus that the authority itself typed for the unit on whose behalf it is recorded."""
        year, given = self.year, self.agreed[row.name]
        is_typed = year.is_authority and given.key in year.draft and given.value and not given.error
        if is_typed and units.awaits_approval(
            year.plan.ledger.folds["units"], year.cycle, self.unit, row.name
        ):
            year.publish(
                [given],
                s.BonusApproved(unit=self.unit, adjustment=row.name, points=given.value),
                AUTHORITY,
            )

    def _keep_refused(self, cells: list[Cell], kind: type[EventData], **values: object) -> None:
        if data := self.year.build(cells, kind, {"unit": self.unit, **values}):
            self.refused.append(data)

    def own_points(self) -> dict[str, Decimal]:
        """Return the self-assessed points by criterion, as far as they are entered."""
        if all(cell.value is None for _, cell in self._entered(self.own)) and not self.marks:
            return {}
        points = {code: self._mark(line).get("points") for code, line in self.lines.items()}
        return {code: value for code, value in points.items() if value is not None}

    def note_computed_points(self, own: dict[str, Decimal], agreed: dict[str, Decimal]) -> None:
        """Show under each measured value the points that it gives."""
        for cells, points in ((self.own, own), (self.agreed, agreed)):
            for line, cell in self._entered(cells):
                if is_measured(line) and line.code in points:
                    cell.note = f"= {format_value('number', points[line.code])} {self.year.t('điểm', 'points')}"
