"""The cells of a pledge's theme, text and targets."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from services.portal.core.field_names import dumped_field
from thidua.contracts import pledges as p
from thidua.contracts.pass_fail import PASS_FAIL, means_pass
from thidua.deciding.offers import free_name
from thidua.deciding.rule_versions import PASS_FAIL_TARGETS_SINCE
from thidua.words.plurals import format_count
lazy from services.pledges import queries as pledges
lazy from services.portal.core.workspace.cells import Cell, Heading, Kind, Row, Table, format_value
lazy from services.portal.core.workspace.editor import OFFICER, YearEditor
lazy from services.portal.core.workspace.facts import Fact
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts import EventData

IMPORTED_TARGETS: Final = "giao-uoc/chi-tieu"
"""The cell that holds imported targets: the JSON list of ``TargetV2``. Keys below ``chi-tieu/`` edit its rows."""
_SPARE_ROWS: Final = 2
_PASS: Final = "pass-fail"  # noqa: S105 - an option of the Limit column

TEXT_ON_PAPER: Final = "Theo bản giao ước đã ký."
"""What is recorded as the text of a pledge if none is typed."""


class PledgeText:
    """The pledge's text as a draft changes it. A row of ``targets`` without a name and a figure is removed."""

    def __init__(
        self,
        year: YearEditor,
        signed: Mapping[str, RecordedItem[EventData]],
        signatures: Sequence[Cell],
    ) -> None:
        t, state = year.t, year.ledger.pledges
        old = year.recorded.find(p.PledgeDraftedV3)
        # The step keeps the date of the first version.
        self._old = old and old._replace(step=old.step._replace(day=old.event.day))
        self._exists = pledges.has_pledge(state, year.cycle)
        self._version = pledges.next_version(state, year.cycle)
        draft, self.lock_reason = self._old and self._old.data, year.lock_reason(OFFICER, self._old)
        is_own = any(old.signer or year.lock_reason(unit) for unit, old in signed.items())
        if not self.lock_reason and (is_own or (draft is None and self._exists)):
            self.lock_reason = t(
                "Các đơn vị đã tự ký bản này. Muốn thay, hãy dự thảo bản mới ở thẻ Tiến độ; các đơn vị sẽ ký lại.",
                "Units have signed this text themselves. To replace it, draft a new one on the Progress tab; they then sign again.",
            )
        self._cells: list[Cell] = []
        name = year.formatter.terms.year(year.frame.year)
        self.theme = self._cell(
            year,
            "giao-uoc/chu-de",
            "line",
            t("Chủ đề", "Theme"),
            draft and draft.theme,
            default=f"Giao ước thi đua năm {name}",
            needs_tick=False,
            is_prose=True,
        )
        self.text = self._cell(
            year,
            "giao-uoc/noi-dung",
            "text",
            t("Nội dung", "Text"),
            draft and draft.text,
            default=TEXT_ON_PAPER,
            needs_tick=False,
        )
        days = [cell.value for cell in signatures if cell.value]
        self._is_signed, recorded = bool(days), self._old and self._old.day
        first = Cell(
            label=t("ngày ký sớm nhất", "the first signature"),
            value=recorded if self.lock_reason else min(days, default=recorded),
        )
        label = t("Ngày lập bản giao ước", "Date of the pledge's text")
        day = year.date_cell("giao-uoc/ngay-lap", label, OFFICER, self._old, first)
        self._day = year.declare(replace(day, lock_reason=day.lock_reason or self.lock_reason))
        self._listed = self._imported(year) or (draft.targets if draft else ())
        used = {key.split("/")[1] for key in year.draft if key.startswith("chi-tieu/+")}
        is_edited = any(key.startswith("chi-tieu/") for key in year.draft)
        drafts = year.recorded.history(p.PledgeDraftedV3) if is_edited else []
        self._former_names = {x.target: x.name_vi for one in drafts for x in one.targets}
        spare = sorted(used | {f"+{index:03}" for index in range(len(used) + _SPARE_ROWS)})
        self.targets = [self._target(year, item.target, dict(item)) for item in self._listed]
        if not self.lock_reason:
            self.targets += [self._target(year, key, {}) for key in spare]

    def _cell(
        self, year: YearEditor, key: str, kind: Kind, label: str, recorded: object, **options: Any
    ) -> Cell:
        cell = year.cell(
            key, kind, label, recorded, self.lock_reason, recorded_item=self._old, **options
        )
        self._cells.append(cell)
        return cell

    def _imported(self, year: YearEditor) -> tuple[p.TargetV2, ...]:
        # The file may hold the targets that are recorded already.
        label = year.t("Chỉ tiêu", "Targets")
        cell = self._cell(year, IMPORTED_TARGETS, "data", label, None, needs_event=False)
        values = {"version": 1, "theme": cell.label, "text": cell.label, "targets": cell.value}
        draft = year.validate([cell], p.PledgeDraftedV3, values) if cell.value else None
        if draft is None:
            return ()
        count = len(draft.targets)
        summary = year.t(f"{count} chỉ tiêu", format_count(count, "target"))
        self._cells[-1] = year.declare(replace(cell, options={cell.text: summary}))
        return tuple(draft.targets)

    def _target(
        self, year: YearEditor, key: str, old: dict[str, Any]
    ) -> tuple[dict[str, Any], dict[str, Cell]]:
        t = year.t
        senses = {
            "at-least": t("ít nhất", "at least"),
            "at-most": t("không quá", "at most"),
            _PASS: t("đạt/không đạt", "pass/fail"),
        }
        shown = {"name_vi": old["name_vi"], "sense": _PASS} if _is_pass_fail(old) else dict(old)
        columns = _columns(year)
        figure = year.draft.get(f"chi-tieu/{key}/value")
        is_worded = figure is not None and means_pass(figure.typed)
        if is_worded:
            columns["value"] = ("line", columns["value"][1])
            shown["value"] = (
                format_value("number", dumped_field(p.TargetV2, shown, "value")) or None
            )
        cells = {
            name: self._cell(
                year,
                f"chi-tieu/{key}/{name}",
                kind,
                f"{dumped_field(p.TargetV2, old, 'name_vi', t('Chỉ tiêu mới', 'New target'))}: {label}",
                dumped_field(p.TargetV2, shown, name),
                options=senses if name == "sense" else {},
                suggested=_PASS if name == "sense" and is_worded else None,
            )
            for name, (kind, label) in columns.items()
        }
        if cells["sense"].value == _PASS:
            message = t(
                "Chỉ tiêu đạt/không đạt không có số liệu và đơn vị tính: hãy xóa trống ô này.",
                "A pass/fail target has no figure or measure, so empty this cell.",
            )
            for name in ["measure"] if is_worded else ["value", "measure"]:
                if cells[name].text:
                    year.add_error([cells[name]], message)
        elif is_worded:
            year.add_error([cells["sense"]], t("Hãy chọn “đạt/không đạt”.", "Choose “pass/fail”."))
        return old, cells

    def new_draft(self) -> Fact | None:
        """Return the next version of the pledge, if its text or date has changed or the first signatures need one."""
        old, targets, needs = self._old, list[dict[str, Any]](), list[Cell]()
        dropped: set[str] = set()
        for known, cells in self.targets:
            values = {name: cell.value for name, cell in cells.items()}
            is_filled = values["name_vi"] or values["value"] is not None
            if values["sense"] == _PASS:
                values |= PASS_FAIL
            # An interrupted batch may have recorded a new row.
            is_recorded = not known and any(values.items() <= dict(x).items() for x in self._listed)
            if (is_filled or (not known and any(values.values()))) and not is_recorded:
                taken = {item["target"] for item in targets} | {x.target for x in self._listed}
                # Results refer to a target by its code, so a removed one does not pass it to another.
                taken |= {x for x, name in self._former_names.items() if name != values["name_vi"]}
                target = known | values
                # A reported figure is no verdict, nor the reverse.
                if not known or _is_pass_fail(known) != _is_pass_fail(values):
                    target["target"] = free_name("ct", taken)
                targets.append(target)
                needs += [cells["name_vi"]] if _is_pass_fail(values) else cells.values()
            elif known:
                dropped |= {cell.key for cell in cells.values() if cell.text}
        content = {
            "theme": self.theme.value or self.theme.placeholder,
            "text": self.text.value or self.text.placeholder,
            "targets": targets,
        }
        day = self._day
        is_redated = old is not None and not day.lock_reason and day.value != old.day
        is_needed = self._is_signed and not self.lock_reason and not self._exists
        recorded = old and {**dict(old.data), "targets": [*map(dict, old.data.targets)]}
        if not (is_needed or is_redated or any(cell.is_changed for cell in self._cells)):
            return None
        if recorded and recorded == recorded | content and not is_redated:
            return None
        values = content | {"version": self._version}
        return Fact(
            [*(cell for cell in self._cells if cell.key not in dropped), day],
            p.PledgeDraftedV3,
            OFFICER,
            values,
            old,
            day.value,
            required_cells=needs,
            is_prerequisite=True,
            since=PASS_FAIL_TARGETS_SINCE if any(map(_is_pass_fail, targets)) else 1,
        )


def _is_pass_fail(values: Mapping[str, Any]) -> bool:
    return PASS_FAIL.items() <= values.items()


def _columns(year: YearEditor) -> dict[str, tuple[Kind, str]]:
    t = year.t
    return {
        "name_vi": ("line", t("Chỉ tiêu", "Target")),
        "sense": ("choice", t("Mức", "Limit")),
        "value": ("number", t("Số liệu", "Figure")),
        "measure": ("line", t("Đơn vị tính", "Measure")),
    }


def target_table(year: YearEditor, text: PledgeText) -> Table:
    t, rows, whose = year.t, [], ""
    for known, cells in text.targets:
        # Several units may have a target of the same name.
        if (
            names := ", ".join(map(year.formatter.name, dumped_field(p.TargetV2, known, "of", ())))
        ) != whose:
            rows.append(Row(names or t("Mọi đơn vị", "Every unit"), [], "section"))
        whose = names
        years = year.target_wording.counted_years(dumped_field(p.TargetV2, known, "years", "each"))
        noted = cells | {"value": replace(cells["value"], note=years or cells["value"].note)}
        rows.append(Row("", list(noted.values())))
    link = t("Nhập từ tệp", "Import a file"), year.desk_url(f"nhap/chi-tieu/{year.cycle}")
    return Table(
        t("Chỉ tiêu, nếu có", "Targets, if any"),
        rows,
        [[Heading(label) for _, label in _columns(year).values()]],
        links=[] if text.lock_reason else [link],
    )
