"""The tables of the authority's regulation: its titles, its deadlines with their extensions, and how scores are given."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date, timedelta
from decimal import Decimal
from functools import partial
from typing import Any, Final, NamedTuple, get_args

from services.portal.core.field_names import dumped_field
from services.portal.core.signing.findings import Finding, Information, Question
from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Kind,
    Row,
    Table,
    fields,
)
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import AskedInReview, Fact
from services.portal.core.workspace.tabs import Part
from services.portal.features.rulebook.default_rules import default_regulation
from services.portal.features.rulebook.further_rules import OF_REGULATION, RuleCells, folded_table
from services.portal.features.rulebook.stated_rules import stated_regulation
from services.portal.features.rulebook.title_cells import TitleCells
from services.units import queries as units
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.rulebook import DeadlineName, TitleV2
from thidua.deciding.registry import Frame, regulation_in_force
from thidua_server.law import in_force as law
lazy from services.portal.features.rulebook.basis import Basis

_RANKED_BY: Final = ("registration", "half_year_report", "yearly_report")
"""The deadlines on which a ranking depends."""


class _Title(NamedTuple):
    """A title's cells. A ``quota`` with a recorded item is one that the authority set for this cluster alone."""

    data: dict[str, Any]
    quota: Cell
    multiple: Cell


class _RegulationCells:
    """
    The cells of the year's regulation. A new one suggests last year's values, or the template's.

    If the year *is_of_new_kind*, last year's deadlines would fall in the wrong months, so none is suggested.
    """

    def __init__(
        self, year: YearEditor, basis: Basis, template: str | None, *, is_of_new_kind: bool
    ) -> None:
        t, model = year.t, basis.regulation or basis.last_year
        self.basis, self.year = basis, year.frame.year
        self.data = (
            model.model_dump(exclude_none=True)
            if model
            else default_regulation(template or law.USUAL)
        )
        self.deadlines: dict[str, Cell] = {}
        self.extensions: dict[str, Cell] = {}
        for name in get_args(DeadlineName):
            label, old = _deadline_name(year, name), model and getattr(model.deadlines, name)
            last_day = old and (old.last_day if basis.regulation else _a_year_later(old.last_day))
            if is_of_new_kind and not basis.regulation:
                last_day = None
            self.deadlines[name] = due = self._cell(
                year, f"han/{name}", "day", f"{t('Hạn', 'Deadline')}: {label}", last_day
            )
            if basis.regulation:
                self.extensions[name] = _extension_cell(year, name, due)
        self.names = TitleCells(year, self.data["titles"], partial(self._cell, year))
        self.titles = [self._title(year, title) for title in self.names.titles]
        self.agreed = self._cell(
            year,
            "quy-che/diem-thong-nhat",
            "yes",
            t(
                "Ghi thẳng điểm Cụm thống nhất, không cần kế hoạch chấm chéo",
                "Record the cluster's agreed scores without a cross-check plan",
            ),
            dumped_field(u.RegulationIssuedV4, self.data, "agreed_scores"),
        )
        self.further = RuleCells(year, OF_REGULATION, self.data, partial(self._cell, year))
        self.scope = self._own_scope(year)
        """The fields that limit the changed regulation to this cluster, if it cannot change for all."""
        self._correction = None
        if basis.is_starting:
            # Whoever opens a further cluster corrects no mistake, although its values amend the shared regulation.
            self._correction = f"Bổ sung khi mở năm thi đua của cụm {year.frame.cluster}"

    def _own_scope(self, year: YearEditor) -> dict[str, object]:
        """A ranked cluster keeps the deadlines by which it was ranked, so another's new ones need a regulation of its own."""
        shared, frame = self.basis.regulation, year.frame
        is_changed = any(self.deadlines[name].is_changed for name in _RANKED_BY)
        if shared is None or shared.group is not None or not is_changed:
            return {}
        clusters = year.request.ledger.clusters(frame.authority)
        subjects = (f"{frame.authority}/{code}/{frame.year}" for code in clusters)
        ranked = [
            subject
            for subject in subjects
            if regulation_in_force(year.registry, Frame(subject)) is shared
            and units.is_scoring_closed(year.request.ledger.units, subject)
        ]
        if not ranked or year.cycle in ranked:
            return {}
        return {"group": f"cum-{frame.cluster.lower()}", "clusters": [frame.cluster]}

    def _cell(
        self, year: YearEditor, key: str, kind: Kind, label: str, value: object, **options: Any
    ) -> Cell:
        recorded, suggested = (value, None) if self.basis.regulation else (None, value)
        return year.cell(
            key,
            kind,
            label,
            recorded,
            year.lock_reason(AUTHORITY),
            suggested=suggested,
            needs_tick=self.basis.last_year is None,
            **options,
        )

    def _title(self, year: YearEditor, title: dict[str, Any]) -> _Title:
        t, name, key = year.t, title["name_vi"], f"danh-hieu/{title['code']}"
        label, lock = f"{name}: {t('số lượng', 'number')}", year.lock_reason(AUTHORITY)
        if old := year.recorded.find(b.QuotaSet, title=title["code"]):
            quota = year.cell(
                f"{key}/so-luong", "whole", label, old.data.quota, lock, recorded_item=old
            )
        else:
            quota = self._cell(
                year, f"{key}/so-luong", "whole", label, dumped_field(TitleV2, title, "quota")
            )
        label = f"{name}: {t('hệ số tiền thưởng', 'reward multiple')}"
        multiple = Decimal(dumped_field(TitleV2, title, "multiple", 0)) or None
        cell = self._cell(year, f"{key}/he-so", "number", label, multiple)
        factor = dumped_field(TitleV2, title, "factor", 1)
        if factor != 1:
            note = t(f"Tập thể được gấp {factor} lần", f"Times {factor} for a collective")
            cell = year.declare(replace(cell, note=note))
        return _Title(title, quota, cell)

    def facts(self) -> Iterator[Fact]:
        document, is_new = self.basis.document, self.basis.regulation is None
        if document.value is None:
            return
        deadlines = {
            name: self.data["deadlines"].get(name, {})
            | ({"date": due.value, "kind": "at-latest"} if is_new or due.is_changed else {})
            for name, due in self.deadlines.items()
            if due.value
        }
        titles = [
            title
            | {"multiple": multiple.value or Decimal(0)}
            | ({} if quota.recorded_item else {"quota": quota.value})
            for title, quota, multiple in self.titles
        ]
        values = self.further.applied_to(self.data) | {
            "year": self.year,
            "basis": document.value,
            "deadlines": deadlines,
            "titles": [{k: v for k, v in title.items() if v is not None} for title in titles],
            "agreed_scores": bool(self.agreed.value),
        }
        cells = [cell for _, *pair in self.titles for cell in pair]
        at = [document, *self.deadlines.values(), *self.names.cells, *cells, self.agreed]
        at += self.further.cells.values()
        yield Fact(
            at, u.RegulationIssuedV4, AUTHORITY, values | self.scope, correction=self._correction
        )

    def facts_of_this_cluster(self) -> Iterator[Fact]:
        for title, quota, _ in self.titles:
            if quota.recorded_item and quota.value is not None:
                values = {"title": title["code"], "quota": quota.value}
                yield Fact([quota], b.QuotaSet, AUTHORITY, values, quota.recorded_item)
        for name, cell in self.extensions.items():
            if cell.recorded_item or cell.text:
                # Naming the deadline's own day cancels an extension. Without a deadline it has no effect.
                last_day = cell.value or (
                    cell.recorded_item and cell.recorded_item.data_as(u.DeadlineExtended).last_day
                )
                values = {"deadline": name, "last_day": last_day, "reason": AskedInReview.REASON}
                yield Fact([cell], u.DeadlineExtended, AUTHORITY, values, cell.recorded_item)


def regulation_parts(
    year: YearEditor, basis: Basis, template: str | None, *, is_of_new_kind: bool
) -> Iterator[Part]:
    if basis.regulation is None and year.lock_reason(AUTHORITY):
        return
    cells = _RegulationCells(year, basis, template, is_of_new_kind=is_of_new_kind)
    # Under another name, the part leaves the shared regulation as it is.
    name = "own regulation" if cells.scope else "regulation"
    notes = partial(_notes, year, cells, is_of_new_kind=is_of_new_kind)
    yield Part(name, cells.facts, lambda: _tables(year, cells), notes)
    yield Part("quotas and extensions", cells.facts_of_this_cluster)


def _notes(year: YearEditor, cells: _RegulationCells, *, is_of_new_kind: bool) -> Iterator[Finding]:
    if cells.scope:
        yield Information(
            year.t(
                "Đã có nơi khác chốt điểm theo quy định chung, nên từ nay quy định này áp dụng riêng cho Cụm.",
                "Another cluster is ranked under the shared regulation, so this cluster now gets one of its own.",
            )
        )
    # A recorded deadline may be another cluster's too, so it is not emptied.
    kept = [due for due in cells.deadlines.values() if due.value and not due.is_changed]
    if is_of_new_kind and kept:
        lead = year.t(
            "Năm thi đua đổi cách tính, nhưng các hạn đã ký vẫn giữ nguyên",
            "The kind of year changes, but the signed deadlines stay",
        )
        listed = "; ".join(f"{due.label} ({due.text})" for due in kept)
        yield Question(f"{lead}: {listed}.", year.t("Giữ các hạn này", "Keep these deadlines"))


def _extension_if_possible(due: Cell, extension: Cell) -> Cell:
    return extension if due.value or extension.text or extension.recorded_item else Cell()


def _deadline_name(year: YearEditor, name: str) -> str:
    return year.formatter.label("deadline", name).capitalize()


def _a_year_later(day: date) -> date:
    """Return the same day of the next year; 29 February becomes the 28th."""
    return (day - timedelta(days=(day.month, day.day) == (2, 29))).replace(year=day.year + 1)


def _extension_cell(year: YearEditor, name: str, due: Cell) -> Cell:
    last_day = year.frame.extensions.get(name)
    cell = year.copied_cell(
        f"gia-han/{name}",
        "day",
        f"{year.t('Gia hạn', 'Extension')}: {_deadline_name(year, name)}",
        last_day,
        year.lock_reason(AUTHORITY),
        due,
        recorded_item=year.recorded.find(u.DeadlineExtended, deadline=name) if last_day else None,
    )
    return year.declare(replace(cell, placeholder=""))


def _tables(year: YearEditor, cells: _RegulationCells) -> list[Table]:
    t, basis = year.t, cells.basis
    note = (
        t(
            "Áp dụng chung cho các cụm của cơ quan chủ trì.",
            "These apply to all of the authority's clusters.",
        )
        if len(year.registry.clusters) > 1
        else ""
    )
    if cells.scope or (basis.regulation and basis.regulation.clusters == (year.frame.cluster,)):
        note = t("Áp dụng riêng cho Cụm này.", "These apply to this cluster alone.")
    step = year.formatter.money(cells.further.applied_to(cells.data)["reward_step"])
    money = t(
        f"Tiền thưởng bằng hệ số nhân mức lương cơ sở vào ngày quyết định, làm tròn lên đến {step}.",
        f"The reward is the multiple times the base salary on the day of the decision, rounded up to {step}.",
    )
    regimes = {law.regime(date(number, 12, 31)) for number in (cells.year - 1, cells.year)}
    if basis.regulation is None and basis.last_year and len(regimes) > 1:
        money += t(
            " Quy định của pháp luật đã thay đổi từ năm trước: hãy kiểm tra các hệ số.",
            " The law has changed since last year, so check the multiples.",
        )
    titles = (
        t("Danh hiệu", "Title"),
        t("Số lượng", "Number"),
        t("Hệ số tiền thưởng", "Reward multiple"),
    )
    steps = [t("Việc", "Step"), t("Hạn cuối", "Last day")]
    steps += [t("Gia hạn cho Cụm đến", "Extended to")] if cells.extensions else []
    return [
        cells.names.table(year),
        Table(
            t("Danh hiệu", "Titles"),
            [Row(title["name_vi"], pair) for title, *pair in cells.titles],
            [[*map(Heading, titles)]],
            f"{money} {note}",
        ),
        Table(
            t("Thời hạn", "Deadlines"),
            [
                Row(
                    _deadline_name(year, name),
                    [due, _extension_if_possible(due, cells.extensions[name])]
                    if cells.extensions
                    else [due],
                )
                for name, due in cells.deadlines.items()
            ],
            [[*map(Heading, steps)]],
            note,
        ),
        fields(t("Cách chấm điểm", "How scores are given"), cells.agreed),
        folded_table(
            t("Quy định khác của cơ quan chủ trì", "The authority's other rules"),
            [*cells.further.cells.values()],
            "quy-dinh-khac",
        ),
        *stated_regulation(year),
    ]
