"""One unit's two columns of the score grid, and the facts that their values state."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from textwrap import shorten
from typing import Any, Final, NamedTuple, cast

from services.portal.core.field_names import event_field
from services.portal.core.workspace.assumed_dates import with_deadline
from services.portal.core.workspace.cells import Cell, format_value, stored_file
from services.portal.core.workspace.editor import ANSWER_LENGTH, OFFICER, YearEditor
from services.portal.core.workspace.facts import AskedInReview, Fact, Fault
from services.portal.features.scoring.score_reasons import NO_REASON, Difference, answers_in_person
from services.units import queries as units
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.words.codes import Word
from thidua_server.rules.points import is_measured
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts import EventData
lazy from thidua.contracts.rulebook import CriterionV3, ScoringTableV5

OWN, AGREED = "tu-cham", "cum-cham"
"""A cell's key is one of these, the unit, and the code of a criterion or the name of a bonus or penalty."""
_EVIDENCE: Final = "minh-chung"
_REASON: Final = "ly-do-cham"
CRITERION_KEYS: Final = (f"{OWN}/", f"{AGREED}/", "ghi-chu/", f"{_EVIDENCE}/", f"{_REASON}/")
"""The beginnings of the keys that end in a criterion's code."""
_LATER_DECISIONS: Final = frozenset({"protest", "review"})


class AdjustmentRow(NamedTuple):
    """A row of bonus or minus points; *name* identifies it in the events, and *maximum* limits an item of the table."""

    name: str
    kind: str
    label: str
    maximum: Decimal | None = None
    is_general: bool = False
    """Whether the label says only what kind of points these are, and so is no reason for them."""


class _Evidence:
    """The first file of a mark or a claim. Further files, which only the form attaches, are kept."""

    def __init__(
        self,
        year: YearEditor,
        unit: str,
        name: str,
        row: str,
        files: Sequence[str],
        old: RecordedItem[EventData] | None,
    ) -> None:
        first, self._further = next(iter(files), None), files[1:]
        label = _label(year, unit, row, year.t("minh chứng", "evidence"))
        self.cell = year.cell(
            f"{_EVIDENCE}/{unit}/{name}",
            "file",
            label,
            stored_file(first),
            year.lock_reason(unit, old),
            recorded_item=old,
        )

    @property
    def files(self) -> tuple[str, ...]:
        return (*([self.cell.value.sha256] if self.cell.value else []), *self._further)


def _label(year: YearEditor, unit: str, row: str, what: str) -> str:
    return _labeller(year, unit, what)(row)


def _labeller(year: YearEditor, unit: str, what: str) -> Callable[[str], str]:
    """Return a function that labels the cells of one column by their rows, without translating for each."""
    words = {OWN: year.t("tự chấm", "self-score"), AGREED: year.t("Cụm chấm", "agreed score")}
    name, word = year.formatter.name(unit), words.get(what, what)
    return lambda row: f"{name}, {row}: {word}"


def _prescribed_points(
    year: YearEditor, unit: str, line: CriterionV3, cell: Cell | None
) -> Decimal | None:
    state, value = year.ledger.units, cell.value if cell else None
    return units.prescribed_points(state, year.cycle, unit, line, value)


def _misfits(
    table: ScoringTableV5,
    lines: Mapping[str, CriterionV3],
    cells: Mapping[str, Cell],
    *,
    is_sent: bool = True,
) -> Iterator[Fault]:
    """Yield the points that the table does not allow and that the judge will not see. It sees the changed ones if their event *is_sent*."""
    for code, cell in cells.items():
        line = lines.get(code)
        if line is None or is_measured(line) or cell.value is None or (cell.is_changed and is_sent):
            continue
        if not 0 <= cell.value <= line.maximum or cell.value % table.step:
            most, step = (format_value("number", one) for one in (line.maximum, table.step))
            message = Word(
                f"Theo bảng chấm điểm, điểm này không âm, tối đa là {most} và lẻ đến {step}.",
                f"The scoring table allows 0 to {most} points here, in steps of {step}.",
            )
            yield Fault(cell, message)


class Sheet:
    """
    A unit's self-assessment. ``cells``, ``notes`` and ``evidence`` are keyed by criterion.

    A measured criterion's cell takes the measured value, and one for punctuality has no cell.
    """

    def __init__(self, year: YearEditor, table: ScoringTableV5, unit: str, scored_on: Cell) -> None:
        t, old = year.t, year.recorded.find(u.ScoreSheetSubmittedV3, unit=unit)
        self.old, self._table, self._unit, self._lines = (
            old,
            table,
            unit,
            table.criteria_for_unit(unit),
        )
        self._marks = {mark.criterion: mark for mark in old.data.marks} if old else {}
        self._rulebook = year.frame.rulebook.version if year.frame.rulebook else 1
        lock = year.lock_reason(unit, old)
        self.cells: dict[str, Cell] = {}
        self.notes: dict[str, Cell] = {}
        self.evidence: dict[str, _Evidence] = {}
        label_of = _labeller(year, unit, OWN)
        for code, line in self._lines.items():
            if line.ladder is not None:
                continue
            mark, key = self._marks.get(code), f"ghi-chu/{unit}/{code}"
            self.cells[code] = year.cell(
                f"{OWN}/{unit}/{code}",
                "number",
                label_of(code),
                mark and (mark.value if is_measured(line) else mark.points),
                lock,
                recorded_item=old,
            )
            if year.unit == unit or key in year.draft:
                label = _label(year, unit, code, t("thuyết minh", "note"))
                self.notes[code] = year.cell(
                    key,
                    "line",
                    label,
                    mark and mark.note,
                    lock,
                    recorded_item=old,
                    is_prose=True,
                )
            if year.unit == unit or f"{_EVIDENCE}/{unit}/{code}" in year.draft:
                files = mark.evidence if mark else ()
                self.evidence[code] = _Evidence(year, unit, code, code, files, old)
        self._remarks = [*self.notes.values(), *(one.cell for one in self.evidence.values())]
        self._is_edited = any(cell.is_changed for cell in (*self.cells.values(), *self._remarks))
        self._computed = {
            code: self._computed_cell(year, code, lock)
            for code, line in self._lines.items()
            if (old or self._is_edited) and (line.ladder is not None or is_measured(line))
        }
        self._removed = {
            code: year.orphaned_cell(
                f"{OWN}/{unit}/{code}",
                "number",
                _label(year, unit, code, OWN),
                mark.points,
                lock,
                old,
            )
            for code, mark in self._marks.items()
            if code not in self._lines
        }
        label = (
            f"{year.formatter.name(unit)}: {t('ngày nhận bảng tự chấm', 'self-score received on')}"
        )
        received = year.date_cell(f"ngay-tu-cham/{unit}", label, unit, old, scored_on)
        self.received = with_deadline(year, received, unit, "yearly_report")

    def _computed_cell(self, year: YearEditor, code: str, lock: str) -> Cell:
        mark, cell = self._marks.get(code), self.cells.get(code)
        points = _prescribed_points(year, self._unit, self._lines[code], cell)
        # A mark of an older sheet can have points without a measured value.
        is_given = mark is not None and cell is not None and cell.value is None
        source = Cell(
            label=year.t("theo bảng chấm điểm", "as the scoring table gives"),
            value=mark.points if mark and is_given else points,
        )
        computed = year.copied_cell(
            f"diem-tinh/{self._unit}/{code}",
            "number",
            _label(year, self._unit, code, OWN),
            mark and mark.points,
            lock,
            source,
            recorded_item=self.old if mark else None,
        )
        # The judge accepts a changed sheet only with the points that its measured values give.
        if cell is not None and self._is_edited and not computed.is_changed:
            return year.declare(replace(computed, value=source.value))
        return computed

    @property
    def is_filled(self) -> bool:
        is_emptied = any(cell.is_changed for cell in self.cells.values())
        has_values = any(cell.value is not None for cell in self.cells.values())
        has_notes = any(cell.is_changed and cell.value for cell in self._remarks)
        return has_values or has_notes or (self.old is not None and not is_emptied)

    def marks(self) -> list[dict[str, Any]]:
        marks = []
        for code in (
            *self._lines,
            *(x for x, cell in self._removed.items() if cell.value is not None),
        ):
            mark: dict[str, object] = (
                dict(self._marks[code]) if code in self._marks else {"criterion": code}
            )
            cell, computed = self.cells.get(code), self._computed.get(code)
            if computed is not None:
                mark |= {"points": computed.value, "value": cell.value if cell else None}
            elif cell is not None:
                mark["points"] = cell.value
            mark |= {"note": self.notes[code].value} if code in self.notes else {}
            if code in self.evidence and self.evidence[code].cell.is_changed:
                mark["evidence"] = self.evidence[code].files
            marks.append({name: value for name, value in mark.items() if value is not None})
        return marks

    def misfits(self) -> Iterator[Fault]:
        is_complete = all(cell.value is not None for cell in self.cells.values())
        return _misfits(self._table, self._lines, self.cells, is_sent=is_complete)

    def facts(self) -> Iterator[Fact | Fault]:
        if not self.is_filled:
            return
        yield from (fault for fault in self.misfits() if not fault.cell.lock_reason)
        groups = (self.cells, self._computed, self._removed)
        yield Fact(
            [*(cell for cells in groups for cell in cells.values()), *self._remarks, self.received],
            u.ScoreSheetSubmittedV3,
            self._unit,
            {"unit": self._unit, "rulebook": self._rulebook, "marks": self.marks()},
            self.old,
            self.received.value,
            required_cells=[
                cell
                for code, cell in self.cells.items()
                if code not in self._marks or cell.is_changed
            ],
        )


class AgreedScores:
    """The cluster's scores for a unit, by criterion. A score that came from a cross-check is changed by the cluster's correction."""

    def __init__(
        self, year: YearEditor, table: ScoringTableV5, unit: str, scored_on: Cell, sheet: Sheet
    ) -> None:
        t, old = year.t, year.recorded.find(s.ScoresAgreed, unit=unit)
        self.old, self._table, self._unit, self._lines = (
            old,
            table,
            unit,
            table.criteria_for_unit(unit),
        )
        self.counted = units.counted_scores(year.request.ledger.units, year.cycle, unit)
        self._scores = {line.criterion: line for line in old.data.scores} if old else {}
        is_allowed = old is not None or bool(year.regulation and year.regulation.agreed_scores)
        lock = year.lock_reason(OFFICER, old)
        is_officer = not lock
        if not (is_allowed or self.counted):
            lock = lock or t(
                "Quy chế yêu cầu chấm chéo. Hãy lập kế hoạch rồi ghi biên bản chấm chéo ở thẻ Tiến độ. Chỉ cơ quan chủ trì mới cho phép ghi thẳng điểm được, ở thẻ Quy chế.",
                "The regulation requires a cross-check. Plan it and record it on the Progress tab. Only the authority can allow agreed scores, on the Rules tab.",
            )
        elif not (is_allowed or units.published_ranking(year.request.ledger.units, year.cycle)):
            lock = lock or t(
                "Điểm này lấy từ biên bản chấm chéo; đoàn chấm đính chính biên bản đó ở mục Sửa sai sót.",
                "The cross-check set this; its team corrects that record on the corrections page.",
            )
        decided = t(
            "Điểm này do trả lời kiến nghị hoặc thẩm định quyết định; hãy đính chính nội dung đó ở mục Sửa sai sót.",
            "An answer to a protest or a review set this; correct that on the corrections page.",
        )
        self.cells: dict[str, Cell] = {}
        self._corrections: dict[str, dict[str, Decimal | None]] = {}
        self._corrected = {}
        label_of = _labeller(year, unit, AGREED)
        for code, line in self._lines.items():
            if line.ladder is not None:
                continue
            score = self.counted.get(code) or self._scores.get(code)
            ground = self.counted[code].ground if code in self.counted else ""
            is_correction = ground == "correction" or not is_allowed
            self.cells[code] = cell = year.cell(
                f"{AGREED}/{unit}/{code}",
                "number",
                label_of(code),
                score and (score.value if is_measured(line) else score.points),
                decided if ground in _LATER_DECISIONS and is_officer else lock,
                recorded_item=old,
                is_required=is_correction or code not in self._scores,
            )
            if is_correction:
                self._corrected[code] = year.recorded.find(
                    u.ScoreCorrectedV4, unit=unit, criterion=code
                )
                self._corrections[code] = (
                    {"points": _prescribed_points(year, unit, line, cell), "value": cell.value}
                    if is_measured(line) and cell.is_changed
                    else {"points": cell.value}
                    if cell.is_changed
                    else {}
                )
        self._removed = {
            code: year.orphaned_cell(
                f"{AGREED}/{unit}/{code}",
                "number",
                _label(year, unit, code, AGREED),
                line.value if line.points is None else line.points,
                lock,
                old,
            )
            for code, line in self._scores.items()
            if code not in self._lines
        }
        label = f"{year.formatter.name(unit)}: {t('ngày chấm điểm', 'scored on')}"
        self._day = year.date_cell(f"ngay-cham/{unit}", label, OFFICER, old, scored_on)
        self._claimed = sheet.cells
        self._is_in_person = answers_in_person(year, sheet.old)
        self._reasons = dict(self._reason_cells(year))
        self._changed = [
            code
            for code, cell in self.cells.items()
            if cell.is_changed and code not in self._corrections
        ]
        self._correction = self._evident_reason()

    def _differs(self, code: str) -> bool:
        claimed, given = self._claimed[code].value, self.cells[code].value
        return claimed is not None and given is not None and claimed != given

    def _reason_cells(self, year: YearEditor) -> Iterator[tuple[str, Cell]]:
        """Yield a cell for each score that has or needs a reason. A cross-check and a correction carry their own."""
        label_of = _labeller(year, self._unit, year.t("lý do Cụm chấm", "the cluster's reason"))
        for code, cell in self.cells.items():
            key, line = f"{_REASON}/{self._unit}/{code}", self._scores.get(code)
            is_agreed = (line or cell.is_changed) and code not in self._corrections
            recorded = line and line.reason
            if recorded or key in year.draft or (is_agreed and self._differs(code)):
                reason = year.cell(
                    key,
                    "line",
                    label_of(code),
                    recorded,
                    cell.lock_reason,
                    recorded_item=self.old if line else None,
                    is_prose=True,
                )
                yield code, reason

    def _typed_reason(self, code: str) -> str | None:
        reason = self._reasons.get(code)
        return reason.value if reason and reason.is_changed else None

    def _evident_reason(self) -> str | None:
        """Return why the recorded scores change, if the draft only continues them or says why in its cells."""
        others = (self._day, *self._removed.values())
        if any(cell.is_changed or cell.changes_with_source for cell in others):
            return None
        codes = [*self._changed, *(x for x, cell in self._reasons.items() if cell.is_changed)]
        corrected = [code for code in dict.fromkeys(codes) if code in self._scores]
        if not corrected:
            return "Chấm tiếp các tiêu chí còn lại" if codes else None
        if not all(map(self._typed_reason, corrected)):
            return None
        text = "; ".join(f"Tiêu chí {code}: {self._typed_reason(code)}" for code in corrected)
        return text if len(text) in ANSWER_LENGTH else None

    def _reason_of(self, code: str) -> str | AskedInReview | None:
        """Return the reason to record. An officer's new points take the reason for its correction, and not that for the old points."""
        cell = self._reasons[code]
        if cell.is_changed or code not in self._changed or not self._is_in_person:
            return cast("str | None", cell.value)
        if self.old and self._correction is None and self._differs(code):
            return AskedInReview.REASON
        return None

    def differences(self) -> Iterator[Difference]:
        for code, reason in self._reasons.items():
            is_owed = self._is_in_person and code in self._changed and self._differs(code)
            yield Difference(
                reason.label.rpartition(": ")[0],
                self._claimed[code],
                self.cells[code],
                reason,
                is_unexplained=is_owed and self._reason_of(code) is None,
            )

    def facts(self) -> Iterator[Fact | Fault]:
        unit, scores = self._unit, {code: dict(line) for code, line in self._scores.items()}
        yield from (
            x for x in _misfits(self._table, self._lines, self.cells) if not x.cell.lock_reason
        )
        for code, cell in (self.cells | self._removed).items():
            if cell.value is None and (cell.is_changed or cell.changes_with_source):
                scores.pop(code, None)
            elif cell.is_changed and code in self.cells and code not in self._corrections:
                is_value = is_measured(self._lines[code])
                given = (
                    {"points": None, "value": cell.value} if is_value else {"points": cell.value}
                )
                scores[code] = {**scores.get(code, {}), "criterion": code, **given}
        explained = [code for code in self._reasons if code in scores]
        for code in explained:
            scores[code]["reason"] = self._reason_of(code)
        lines = [
            {name: value for name, value in scores[code].items() if value is not None}
            for code in (*self._lines, *self._removed)
            if code in scores
        ]
        if lines:
            at = [*self.cells.values(), *self._removed.values(), self._day]
            at += (self._reasons[code] for code in explained)
            values: dict[str, object] = {"unit": unit, "scores": lines}
            yield Fact(
                at,
                s.ScoresAgreed,
                OFFICER,
                values,
                self.old,
                self._day.value,
                correction=self._correction,
            )
        for code, points in self._corrections.items():
            old = self._corrected[code]
            if old or points:
                why = (
                    {}
                    if old
                    else {"reason": AskedInReview.REASON, "reference": AskedInReview.SOURCE}
                )
                values = {"unit": unit, "criterion": code, **points, **why}
                day = None if old else self._day.value
                yield Fact([self.cells[code]], u.ScoreCorrectedV4, OFFICER, values, old, day)


class Adjustment:
    """A unit's bonus or minus points: what it claims, with a reason, and what the cluster gives."""

    def __init__(self, year: YearEditor, unit: str, row: AdjustmentRow, scored_on: Cell) -> None:
        t, key = year.t, f"{unit}/{row.name}"
        self.item = {"unit": unit, "adjustment": row.name}
        given = year.recorded.find(u.PointsAdjusted, **self.item)
        claim = year.recorded.find(s.BonusClaimed, **self.item)
        own_lock, lock = year.lock_reason(unit, claim), year.lock_reason(OFFICER, given)
        # An officer cannot change a penalty that another gave its unit, so that stays the other's act.
        giver = given.event.onbehalfof if given and given.data.kind == "minus" else None
        self._by = giver if giver and year.actor_code(OFFICER) == unit else OFFICER
        labels = {what: _label(year, unit, row.label, what) for what in (OWN, AGREED)}

        def points_cell(
            side: str, old: RecordedItem[u.PointsAdjusted | s.BonusClaimed] | None, lock: str
        ) -> Cell:
            # If the item changes between bonus and minus, its points go unless they are entered again.
            is_left = old and event_field(old.data, "kind", "bonus") != row.kind
            name, points = f"{side}/{key}", old and old.data.points
            if is_left:
                return year.orphaned_cell(name, "number", labels[side], points, lock, old)
            return year.cell(name, "number", labels[side], points, lock, recorded_item=old)

        self.given = points_cell(AGREED, given, lock)
        self._kind = given.data.kind if given and self.given.key not in year.draft else row.kind
        self.claim = points_cell(OWN, claim, own_lock) if claim or row.kind == "bonus" else Cell()
        self.evidence = None
        if row.kind == "bonus" and (year.unit == unit or f"{_EVIDENCE}/{key}" in year.draft):
            files = claim.data.evidence if claim else ()
            self.evidence = _Evidence(year, unit, row.name, row.label, files, claim)
        first, why = claim or given, t("lý do", "reason")
        # An item's name can be too short for a reason, and a general row's is in the page's language.
        general = "Điểm thưởng" if row.kind == "bonus" else "Điểm trừ"
        is_named = not row.is_general and len(row.label) >= ANSWER_LENGTH.start
        usual = row.label if is_named else general
        self.note = year.cell(
            f"ghi-chu/{key}",
            "line",
            _label(year, unit, row.label, why),
            first and first.data.reason,
            own_lock if claim else lock and (own_lock if self.claim.key else lock),
            recorded_item=first,
            placeholder=usual if self.claim.value or self.given.value else "",
            # A new claim takes the reason that the cluster gave for its points.
            is_assumed=bool(given and not claim and self.claim.value)
            and f"ghi-chu/{key}" not in year.draft,
            is_prose=True,
        )
        self._reason = replace(self.note, value=self.note.value or usual)
        self._name = f"{year.formatter.name(unit)}, {row.label}"
        self._differs = bool(self.claim.value) and self.given.value not in {None, self.claim.value}
        self._is_in_person = answers_in_person(year, claim)
        self._given_reason = year.copied_cell(
            f"ly-do-diem/{key}",
            "line",
            f"{labels[AGREED]}, {why}",
            given and given.data.reason,
            lock,
            self._usual_answer(usual, is_units_own=bool(claim and claim.signer)),
            recorded_item=given,
            is_prose=True,
        )
        when = t("ngày", "date")
        self._claimed_on = year.date_cell(
            f"ngay-de-nghi/{key}", f"{labels[OWN]}, {when}", unit, claim, scored_on
        )
        self._given_on = year.date_cell(
            f"ngay-cho-diem/{key}", f"{labels[AGREED]}, {when}", OFFICER, given, scored_on
        )

    def _usual_answer(self, usual: str, *, is_units_own: bool) -> Cell:
        """Return the source of the cluster's reason. A unit's words are quoted as the unit's, and only for the points that they claim."""
        words = self._reason.value
        if not self.claim.value or words == usual:
            return self._reason
        if self._differs:
            return Cell(label=NO_REASON, value=NO_REASON)
        if is_units_own:
            quoted = shorten(
                f"Theo đề nghị của đơn vị: {words}", ANSWER_LENGTH[-1], placeholder="…"
            )
            return replace(self._reason, value=quoted)
        return self._reason

    @property
    def _awaits_reason(self) -> bool:
        """Whether an officer gives other points than the unit claimed, and has typed no reason for them."""
        is_typed = self._given_reason.is_changed and self._given_reason.text
        return self._is_in_person and self._differs and self.given.is_changed and not is_typed

    def differences(self) -> Iterator[Difference]:
        if self._differs:
            is_unexplained = self._awaits_reason and self.given.recorded_item is None
            yield Difference(self._name, self.claim, self.given, self._given_reason, is_unexplained)

    def facts(self) -> Iterator[Fact | Fault]:
        claim, given, note = self.claim, self.given, self.note
        if claim.value:
            at, values = (
                [claim, note, self._claimed_on],
                {"points": claim.value, "reason": self._reason.value},
            )
            if self.evidence and self.evidence.cell.is_changed:
                at, values = [*at, self.evidence.cell], values | {"evidence": self.evidence.files}
            unit = self.item["unit"]
            yield Fact(
                at,
                s.BonusClaimed,
                unit,
                self.item | values,
                claim.recorded_item,
                self._claimed_on.value,
            )
        elif self.evidence and self.evidence.cell.is_changed and self.evidence.cell.value:
            message = Word(
                "Hãy ghi số điểm thưởng đề nghị.", "Enter the bonus that the unit claims."
            )
            yield Fault(self.evidence.cell, message)
        # A zero answers a claim, and is otherwise the same as a blank.
        if given.value or (given.value is not None and claim.value):
            at = [given, self._given_reason, self._given_on]
            values = {
                "kind": self._kind,
                "points": given.value,
                "reason": self._given_reason.value,
            }
            if self._awaits_reason and given.recorded_item:
                values["reason"] = AskedInReview.REASON
            yield Fact(
                at,
                u.PointsAdjusted,
                self._by,
                self.item | values,
                given.recorded_item,
                self._given_on.value,
                replace_if_changed=self._kind,
            )
        elif note.is_changed and note.value and not claim.value:
            yield Fault(
                note, Word("Hãy ghi số điểm cho lý do này.", "Enter the points for this reason.")
            )


class ScoreColumn:
    """The cells of one unit, by criterion or adjustment: ``own`` for its self-assessment and ``agreed`` for the cluster's scores."""

    def __init__(
        self,
        year: YearEditor,
        table: ScoringTableV5,
        unit: str,
        rows: list[AdjustmentRow],
        scored_on: Cell,
    ) -> None:
        self.unit, self.lines = unit, table.criteria_for_unit(unit)
        self.sheet = Sheet(year, table, unit, scored_on)
        self.scores = AgreedScores(year, table, unit, scored_on, self.sheet)
        self.adjustments = {row.name: Adjustment(year, unit, row, scored_on) for row in rows}
        items = self.adjustments.items()
        self.own = self.sheet.cells | {name: one.claim for name, one in items if one.claim.key}
        self.agreed = self.scores.cells | {name: one.given for name, one in items}
        self.notes = self.sheet.notes | {name: one.note for name, one in items}
        evidence = self.sheet.evidence | {name: one.evidence for name, one in items if one.evidence}
        self.evidence = {name: one.cell for name, one in evidence.items()}

    @property
    def unscored(self) -> list[str]:
        """The criteria that are still blank, once the cluster has scored any."""
        blank = [code for code, cell in self.scores.cells.items() if cell.value is None]
        return [] if len(blank) == len(self.scores.cells) else blank

    def differences(self) -> Iterator[Difference]:
        """Yield the rows in which the cluster's points have or need a reason."""
        yield from self.scores.differences()
        for adjustment in self.adjustments.values():
            yield from adjustment.differences()

    def facts(self) -> Iterator[Fact | Fault]:
        # Agreed scores make a unit take part. A sheet that exists already must precede them in time.
        order = (self.sheet, self.scores) if self.scores.counted else (self.scores, self.sheet)
        for group in (*order, *self.adjustments.values()):
            yield from group.facts()
