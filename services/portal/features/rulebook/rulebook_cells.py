"""The cells of a cluster's rulebook: its scoring table, and its rules for voting and eligibility."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import partial
from typing import Any, Final, NamedTuple

from pydantic import ValidationError
from pydantic_core import to_json

from services.portal.core.desk.task_cells import KEEPS_RULEBOOK_KEY
from services.portal.core.field_names import dumped_field
from services.portal.core.workspace.cells import Cell, Kind, Threshold, format_value
from services.portal.core.workspace.editor import ANSWER_LENGTH, OFFICER, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.features.rulebook.criteria_cells import CriteriaCells
from services.portal.features.rulebook.default_rules import default_questions, default_rulebook
from services.portal.features.rulebook.further_rules import (
    OF_RULEBOOK,
    RuleCells,
    TieCells,
    with_share,
)
from services.portal.features.rulebook.item_cells import ItemCells
from services.portal.features.rulebook.kept_numbers import with_kept_numbers
from services.portal.features.rulebook.table_size import TableSize
from services.units import queries as units
from thidua.contracts import units as u
from thidua.contracts.rulebook import CriterionV3, Question, ScoringTableV5
from thidua.refusals import Code
from thidua.words.codes import Word
from thidua.words.plurals import format_count
from thidua_server.rules.revised_tables import names_by_code, successors
lazy from services.portal.features.rulebook.basis import Basis

IMPORTED_TABLE: Final = "quy-che/bang-diem"
"""The cell that holds an imported scoring table: the JSON of a ``ScoringTableV5``. Keys below ``tieu-chi/`` edit its rows."""
_FINEST_STEP: Final = Decimal("0.01")
_TYPED_FIELDS: Final = ("code", "group", "section", "name_vi", "maximum")
"""The fields of a criterion that belong to the row in which it is typed."""
_BY_QUESTION: Final = "by-question"
_DECIDING_RULES: Final = frozenset({"quy-che/tuc-so", "quy-che/tan-thanh", "quy-che/tinh-tren"})
"""The settings that decide who wins a vote. The review asks about them apart from the others."""


class _Question(NamedTuple):
    """A title or office, with whether the conference votes on it and for how many places."""

    data: dict[str, Any]
    is_voted: Cell
    places: Cell


class Settings(NamedTuple):
    step: Cell
    cap: Cell
    quorum: Cell
    threshold: Cell
    hands: Cell
    repeat: Cell
    registered: Cell
    signed: Cell


class RulebookCells:
    """The rulebook as a draft changes it. It starts from the recorded one, last year's, or the defaults."""

    def __init__(self, year: YearEditor, basis: Basis, *, expects_chair: bool) -> None:
        t, current = year.t, year.frame.rulebook
        self._basis, self._old = basis, basis.rulebook
        self.lock_reason = year.lock_reason(OFFICER, self._old)
        self._cells: list[Cell] = []
        cell = partial(self._cell, year)
        self.reuse: Cell | None = None
        last_year = year.ledger.frame(year.frame.before).rulebook
        model = current
        if current is None and last_year is not None and not self.lock_reason:
            model = last_year
            label = t(
                "Thông qua quy chế năm nay như dưới đây",
                "Adopt this year's rules as shown below",
            )
            # Adopting the rulebook is the chair's act.
            suggested = (basis.is_starting and expects_chair) or None
            self.reuse = cell(KEEPS_RULEBOOK_KEY, "yes", label, None, suggested=suggested)
        self._rules: dict[str, Any] = (
            model.model_dump(exclude_none=True)
            if model
            else default_rulebook(year.ledger, year.cycle)
        )
        if model is not None and current is None:
            self._fit_to_this_year(year)
        self._earlier = model.scoring.criteria if model else ()
        self._listed: Sequence[CriterionV3] = self._earlier
        """The criteria whose rows the tab shows."""
        self._used = units.criteria_in_use(year.request.ledger.units, year.cycle)
        self._scoring = {"criteria": [], "step": _FINEST_STEP, **self._rules["scoring"]}
        self._scoring |= self._imported_table(year)
        self.criteria = CriteriaCells(year, self._scoring, cell, self.lock_reason)
        self.items = ItemCells(year, self._scoring, cell, self.lock_reason)
        self._questions = list(self._question_cells(year))
        self.settings: Settings | None = None
        self.further: list[Cell] = []
        if self.criteria.lines:
            self.settings = self._setting_cells(year)
            setting = partial(self._setting, year)
            self._ties = TieCells(year, self._rules["ties"], setting)
            self._further = RuleCells(year, OF_RULEBOOK, self._rules, setting)
            self._base = self._base_cell(year)
            self.further = [*self._ties.cells, self._base, *self._further.cells.values()]
        label = t("Quy chế của Cụm", "The cluster's rules")
        self._document = basis.copy(year, "quy-che-cum", label, self.lock_reason, self._old)

    @property
    def follows_last_year(self) -> bool:
        """Whether the draft adopts rules that start from last year's, as they are or with changes."""
        return self.reuse is not None and any(cell.is_changed for cell in self._cells)

    def _cell(
        self, year: YearEditor, key: str, kind: Kind, label: str, recorded: object, **options: Any
    ) -> Cell:
        cell = year.cell(
            key, kind, label, recorded, self.lock_reason, recorded_item=self._old, **options
        )
        self._cells.append(cell)
        return cell

    def _setting(self, year: YearEditor, key: str, *declared: Any, **options: Any) -> Cell:
        """Return the cell of a setting. A new rulebook assumes its value, which alone is no reason to record one."""
        is_assumed = self._old is None and key not in year.draft
        if key in _DECIDING_RULES:
            options["assumption"] = year.t(
                "Các tỷ lệ này đúng với quy chế của Cụm",
                "These shares are those of the cluster's rules",
            )
        is_new = self.reuse is None
        return self._cell(year, key, *declared, is_assumed=is_assumed, needs_tick=is_new, **options)

    def _base_cell(self, year: YearEditor) -> Cell:
        bases = {question["base"] for question in self._rules["voting"]["questions"]}
        return self._setting(
            year,
            "quy-che/tinh-tren",
            "choice",
            year.t("Tỷ lệ tán thành tính trên", "The votes needed are a share of"),
            next(iter(bases)) if len(bases) == 1 else None,
            options={x: year.formatter.label("base", x) for x in ("members", "present", "valid")},
            is_required=True,
        )

    def _repeat_cell(self, year: YearEditor) -> Cell:
        """Return whether a vote can be changed. Questions that differ keep their own rules until one is chosen."""
        t = year.t
        options = {
            "last": t("Có: hội nghị chờ hết giờ", "Yes: the hall waits until time is up"),
            "first": t("Không: đủ phiếu là đóng hòm", "No: it closes once all have voted"),
        }
        usual = Question.model_fields["repeat"].default
        rules = {
            dumped_field(Question, question, "repeat", usual)
            for question in self._rules["voting"]["questions"]
        }
        rule = next(iter(rules), usual)
        if len(rules) > 1:
            rule = _BY_QUESTION
            options[rule] = t("Tùy từng nội dung", "It depends on the question")
        label = t(
            "Được bỏ phiếu lại để đổi ý (nếu có, hòm phiếu kín điện tử không đóng sớm)",
            "A vote can be changed (if so, a secret electronic ballot cannot close early)",
        )
        return self._setting(
            year, "quy-che/bo-phieu-lai", "choice", label, rule, options=options, is_required=True
        )

    def _fit_to_this_year(self, year: YearEditor) -> None:
        """Drop the exemptions of former members, and let a title's number of places follow this year's quota."""
        members, regulation = set(year.members), year.regulation
        quotas = {title.code: title.quota for title in regulation.titles} if regulation else {}
        for question in self._rules["voting"]["questions"]:
            if "places" in question and quotas.get(question["about"]):
                question["places"] = quotas[question["about"]]
        for line in self._rules["scoring"]["criteria"]:
            line["exempt"] = [unit for unit in line["exempt"] if unit in members]

    def _imported_table(self, year: YearEditor) -> dict[str, Any]:
        t = year.t
        cell = self._cell(year, IMPORTED_TABLE, "data", t("Bảng chấm điểm", "Scoring table"), None)
        table = None if cell.value is None else year.validate([cell], ScoringTableV5, cell.value)
        if table is None:
            return {}
        self._listed = table.criteria
        count, total = len(table.lines), format_value("number", table.total)
        summary = t(
            f"{count} tiêu chí, {total} điểm", f"{format_count(count, 'criterion')}, {total} points"
        )
        self._cells[-1] = year.declare(replace(cell, options={cell.text: summary}))
        return {
            "capped": (),
            "adjustment_items": (),
            **table.model_dump(exclude_none=True, exclude_unset=True),
        }

    def _question_cells(self, year: YearEditor) -> Iterator[_Question]:
        """Yield the questions, which follow the titles' quotas and the organisation. A copy of last year's follows what has changed since."""
        t, old = year.t, self._old
        listed = {item["about"]: item for item in self._rules["voting"]["questions"]}
        usual = default_questions(year.ledger, year.cycle)
        is_reused = old is None and self.reuse is not None
        earlier = default_questions(year.ledger, year.frame.before) if is_reused else {}
        names = {office: year.formatter.label("office", office) for office in ("chair", "deputy")}
        # The review still names a recorded question whose title this draft removes.
        for regulation in (old and year.unedited.regulation, year.regulation):
            if regulation:
                names |= {title.code: title.name_vi for title in regulation.titles}
        listed = {about: item for about, item in listed.items() if about in names}
        is_usual = list(listed) == [about for about in usual if about in listed]
        for about in usual if is_usual else listed | usual:
            name = names[about]
            own, wanted = listed.get(about), usual.get(about)
            if is_reused and wanted == earlier.get(about):
                wanted = own
            voted = Cell(label=t("theo cách tổ chức", "as organised"), value=bool(wanted) or None)
            number = Cell(
                label=t("theo số lượng", "as many as there are"),
                value=dumped_field(Question, wanted or own or {}, "places"),
            )
            yield _Question(
                own or usual[about],
                year.copied_cell(
                    f"bieu-quyet/{about}/co",
                    "yes",
                    f"{name}: {t('biểu quyết tại hội nghị', 'voted on at the conference')}",
                    old and (bool(own) or None),
                    self.lock_reason,
                    voted,
                    recorded_item=old,
                ),
                year.copied_cell(
                    f"bieu-quyet/{about}/so-cho",
                    "whole",
                    f"{name}: {t('số đơn vị được chọn khi biểu quyết', 'places in the vote')}",
                    old and own and dumped_field(Question, own, "places"),
                    self.lock_reason,
                    number,
                    recorded_item=own and old,
                ),
            )

    def _setting_cells(self, year: YearEditor) -> Settings:
        t, cell, voting = year.t, partial(self._setting, year), self._rules["voting"]
        required = {"registration": True, "pledge": True, **self._rules["requirements"]}
        shares = {Threshold(**question["threshold"]) for question in voting["questions"]}
        if len(shares) > 1:
            shares = {share._replace(op=None) for share in shares}
        return Settings(
            cell(
                "quy-che/buoc-diem",
                "number",
                t("Điểm lẻ đến", "Step of points"),
                self._scoring["step"],
                is_required=True,
            ),
            cell(
                "quy-che/thuong-toi-da",
                "number",
                t("Điểm thưởng tối đa", "Bonus at most"),
                dumped_field(ScoringTableV5, self._scoring, "bonus_cap"),
            ),
            cell(
                "quy-che/tuc-so",
                "share",
                t("Tỷ lệ đơn vị phải dự họp", "Share of members that must attend"),
                Threshold(**voting["quorum"]),
                is_required=True,
            ),
            cell(
                "quy-che/tan-thanh",
                "share",
                t("Tỷ lệ tán thành để thông qua", "Share of votes needed to pass"),
                next(iter(shares)) if len(shares) == 1 else None,
                is_required=True,
            ),
            cell(
                "quy-che/gio-tay",
                "yes",
                t("Cho phép biểu quyết giơ tay", "A show of hands is allowed"),
                bool(dumped_field(u.RulebookAdoptedV5, self._rules, "by_hands")),
            ),
            self._repeat_cell(year),
            cell(
                "quy-che/can-dang-ky",
                "yes",
                t("Chỉ xét đơn vị đã đăng ký thi đua", "Only registered units are eligible"),
                required["registration"],
            ),
            cell(
                "quy-che/can-giao-uoc",
                "yes",
                t(
                    "Chỉ xét đơn vị đã ký giao ước",
                    "Only units that signed the pledge are eligible",
                ),
                required["pledge"],
            ),
        )

    def facts(self) -> Iterator[Fact | Fault]:
        old, basis, settings = self._old, self._basis, self.settings
        changed = [cell for cell in self._cells if cell.is_changed]
        if old is None and not changed:
            return
        if settings is None:
            message = Word("Hãy nhập bảng chấm điểm trước.", "Enter the scoring table first.")
            yield Fault(changed[0], message)
            return
        typed = self._scoring | self.criteria.values()
        numbered, moves = self._revised(typed) if changed else (typed, {})
        resumes_with: dict[str, str | None] = {}
        if numbered is not typed:
            # The typed rows are keyed by numbers that the recorded table gives to other criteria.
            resumes_with = {cell.key: None for cell in changed if cell.key.startswith("tieu-chi/")}
            resumes_with[IMPORTED_TABLE] = to_json(numbered).decode()
        scoring = numbered | self.items.values()
        ties = [
            {**rule, "group": moves.get(rule["group"], rule["group"])} if "group" in rule else rule
            for rule in self._ties.values()
        ]
        scoring |= {"step": settings.step.value, "bonus_cap": settings.cap.value}
        named = {
            "group": {line["group"] for line in scoring["criteria"]},
            "criterion": {line["code"] for line in scoring["criteria"]},
        }
        document = self._document.value
        values = (
            self._rules
            | self._voting(settings)
            | {
                "version": old.data.version if old else 1,
                "adopted_on": basis.day.value,
                "basis": document,
                "scoring": {name: value for name, value in scoring.items() if value is not None},
                "requirements": self._rules["requirements"]
                | {
                    "registration": bool(settings.registered.value),
                    "pledge": bool(settings.signed.value),
                },
                # A tie-break rule cannot name a part that the table lacks.
                "ties": [
                    rule
                    for rule in ties
                    if "group" not in rule or rule["group"] in named[rule["by"]]
                ],
            }
        )
        copies = [cell for _, *pair in self._questions for cell in pair]
        is_source = old is None or old.event.document == old.data.basis
        yield Fact(
            [*self._cells, basis.day, self._document, *copies],
            u.RulebookAdoptedV5,
            OFFICER,
            self._further.applied_to(values),
            old,
            basis.day.value,
            document if is_source and len(document or "") in ANSWER_LENGTH else None,
            required_cells=[basis.day, *([] if document else [basis.document])],
            refusal_advice=(Code.TOO_LARGE, TableSize.of(scoring).excess),
            resumes_with=resumes_with,
        )

    def _revised(self, typed: dict[str, Any]) -> tuple[dict[str, Any], dict[str, str]]:
        """
        Return the table in which the criteria with points keep their numbers, and the new number of each earlier criterion.

        That is empty if the criterion is gone and another has taken its number.
        """
        try:
            table = ScoringTableV5.model_validate_json(to_json(typed, exclude_none=True))
        except ValidationError:
            # The planner shows the fault at its cell.
            return typed, {}
        kept = with_kept_numbers(table, self._earlier, self._used)
        same = successors(names_by_code(self._earlier), names_by_code(kept.criteria))
        moves = dict.fromkeys(same.values(), "") | same
        if kept is table:
            return typed, moves
        values = kept.model_dump(exclude_none=True)
        rows = {line["code"]: line for line in self._scoring["criteria"]}
        # A name that is typed into another row takes its guidance and its way of scoring along.
        origins = successors(names_by_code(self._listed), names_by_code(kept.criteria))
        sources = {now: rows[code] for code, now in origins.items() if code in rows}
        values["criteria"] = [
            {
                name: value
                for name, value in sources.get(line["code"], line).items()
                if name not in _TYPED_FIELDS
            }
            | {name: line[name] for name in _TYPED_FIELDS if name in line}
            for line in values["criteria"]
        ]
        return values, moves

    def _voting(self, settings: Settings) -> dict[str, Any]:
        """Return the rulebook's fields ``voting`` and ``by_hands``."""
        voting, questions = self._rules["voting"], []
        for question, is_voted, places in self._questions:
            if is_voted.value:
                is_same_form = (places.value is None) == ("places" not in question)
                form = question["form"] if is_same_form else "choose" if places.value else "agree"
                threshold = with_share(question["threshold"], settings.threshold)
                values = question | {"form": form, "places": places.value, "threshold": threshold}
                values["base"] = self._base.value or question["base"]
                if settings.repeat.value not in {None, _BY_QUESTION}:
                    values["repeat"] = settings.repeat.value
                questions.append({name: v for name, v in values.items() if v is not None})
        listed = {question["about"] for question in voting["questions"]}
        by_paper = (
            set()
            if settings.hands.is_changed
            else listed - {*dumped_field(u.RulebookAdoptedV5, self._rules, "by_hands", ())}
        )
        abouts = [question["about"] for question in questions if settings.hands.value]
        quorum = with_share(voting["quorum"], settings.quorum)
        return {
            "voting": voting | {"quorum": quorum, "questions": questions},
            "by_hands": [about for about in abouts if about not in by_paper],
        }
